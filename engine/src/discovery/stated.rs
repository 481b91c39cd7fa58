//! Tries the addresses that members have stated for a relay, whenever that relay is missing.
//!
//! The tasks do the I/O for [`StatedFinding`], which decides when. The relay list decides which
//! addresses may be tried.

use std::time::Duration;

use futures_util::future::select_ok;
use sealpost_protocol::address::RelayAddress;
use tokio::time::sleep;

use super::per_relay::{Followed, Search};
use super::stand_ins;
use crate::core::discovery::finding::StatedFinding;
use crate::core::group::relays::relay_list::{RelayRole, RelayRoute};
use crate::core::status::Connection;
use crate::core::timing::FINDING_HEAD_START_MS;
use crate::net::probe::probe_endpoints;

/// Selects the active relays that have other addresses to try. Home is among them if a member hosts
/// it.
pub(super) fn is_searched(route: &RelayRoute) -> bool {
    let is_hosted_home = route.is_home && route.host.is_some() && route.role == RelayRole::Active;
    !route.alternatives.is_empty() && (is_hosted_home || stand_ins::is_searched(route))
}

pub(super) async fn follow(mut search: Search, mut relay: Followed) {
    let mut finding = StatedFinding::default();
    while let Some((route, connection)) = relay.read() {
        finding.handle_connection(connection, relay.now_ms());
        finding.handle_addresses(&route.alternatives);
        let is_due = finding.start_round(relay.now_ms());
        tokio::select! {
            () = relay.wait(finding.next_wakeup()), if !is_due => {}
            found = first_to_answer(addresses(&route)), if is_due => match found {
                Some(address) if Some(&address) != route.guarded_address().as_ref() => {
                    search.move_to(address).await;
                }
                Some(_) => search.engine.actor().hurry_relay(route.key),
                None => {}
            },
            Ok(()) = search.network_changes.changed() => finding.handle_network_change(),
        }
    }
}

/// The addresses of a round. The current one comes first, because a relay that has restarted answers
/// at all of them and hasn't moved.
pub(super) fn addresses(route: &RelayRoute) -> Vec<RelayAddress> {
    let current = route.guarded_address().into_iter();
    current.chain(route.alternatives.iter().cloned()).collect()
}

/// Returns the first address at which the relay proves its key. Earlier ones have a head start.
pub(super) async fn first_to_answer(addresses: Vec<RelayAddress>) -> Option<RelayAddress> {
    if addresses.is_empty() {
        return None;
    }
    let trials = addresses.into_iter().zip(0..).map(|(address, place)| {
        Box::pin(async move {
            sleep(Duration::from_millis(FINDING_HEAD_START_MS) * place).await;
            let answers = probe_endpoints(&address).await == Connection::Connected;
            answers.then_some(address).ok_or(())
        })
    });
    let (address, _others) = select_ok(trials).await.ok()?;
    Some(address)
}
