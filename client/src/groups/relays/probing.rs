//! Finds out which of a group's relays answer, also in a command that isn't connected to them.

use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::{OptionFuture, join_all, select_ok};
use sealpost_engine::core::status::{ConnectFailure, Connection};
use sealpost_engine::group::{Engine, GroupRelay, GroupRelays, RelayKind};
use sealpost_engine::{net, probe_relay};
use sealpost_protocol::address::RelayAddress;
use tokio::time::{sleep, timeout};

use crate::error::Error;
use crate::groups::Groups;

/// How long a listing waits for a relay that doesn't answer.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
const PROBE_TIMEOUT_BY_PROXY: Duration = Duration::from_secs(20);

/// How long a member's relay has to answer at its address, before it is looked for elsewhere too.
const HEAD_START: Duration = Duration::from_millis(300);

/// Where `relay` may be tested. `own` is the address of the embedded relay on this computer, which is
/// used instead of the one that the group has for it.
pub(crate) fn address_to_test(
    engine: &Engine,
    relay: &GroupRelay,
    own: Option<&RelayAddress>,
) -> Option<RelayAddress> {
    match own.filter(|own| *own.public_key() == relay.key) {
        Some(own) => Some(own.clone()),
        None if relay.needs_approval => None,
        None => engine.dial_address(relay.key),
    }
}

impl Groups {
    /// Lists a group's relays after probing those that aren't connected, at their [`address_to_test`].
    pub(crate) async fn probe_relays(
        &self,
        group: &str,
        own: Option<RelayAddress>,
    ) -> Result<GroupRelays, Error> {
        let engine = self.engine(group)?;
        let mut unconnected = engine.relays().relays;
        unconnected.retain(|relay| relay.connection != Connection::Connected);
        let probes = unconnected.iter().map(|relay| {
            let address = address_to_test(&engine, relay, own.as_ref());
            self.probe(group, relay, address)
        });
        let answers = join_all(probes).await;
        // A relay that was found elsewhere has another address now.
        let mut list = engine.relays();
        for (probed, answer) in unconnected.iter().zip(answers) {
            let relay = list.relays.iter_mut().find(|relay| relay.key == probed.key);
            if let Some((relay, answer)) = relay.zip(answer) {
                relay.connection = answer;
                relay.suggests_approval &= answer != Connection::Connected;
            }
        }
        Ok(list)
    }

    /// Returns `None` if the relay has no address, and isn't found either.
    async fn probe(
        &self,
        group: &str,
        relay: &GroupRelay,
        address: Option<RelayAddress>,
    ) -> Option<Connection> {
        let is_proxied = match &address {
            Some(address) => net::is_proxied(address.host()),
            None => net::proxy_in_use().is_some(),
        };
        let limit = match is_proxied {
            true => PROBE_TIMEOUT_BY_PROXY,
            false => PROBE_TIMEOUT,
        };
        let locate = self.with(group, |group| {
            Some(group.finder.as_ref()?.0.locate(relay.key))
        });
        let silent = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
        let mut answer = address.is_some().then_some(silent);
        let searches = [
            async {
                answer = OptionFuture::from(address.as_ref().map(probe_relay)).await;
                answer
                    .filter(|answer| *answer == Connection::Connected)
                    .map(drop)
                    .ok_or(())
            }
            .boxed(),
            async {
                let locate = locate
                    .flatten()
                    .filter(|_| relay.kind == RelayKind::Hosted && !relay.is_own)
                    .ok_or(())?;
                sleep(HEAD_START).await;
                locate.await.then_some(()).ok_or(())
            }
            .boxed(),
        ];
        let is_found = matches!(timeout(limit, select_ok(searches)).await, Ok(Ok(_)));
        is_found.then_some(Connection::Connected).or(answer)
    }
}
