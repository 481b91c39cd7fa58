//! `proxy` and `relay outside`: how this computer reaches relays, and how others reach its own.

use std::time::Duration;

use sealpost_client::view::{
    OutsideState, OutsideView, SetOutsideAddress, SetProxy, SetRelayOutside,
};
use tokio::time::Instant;

use crate::arguments::Switch;
use crate::failure::Failure;
use crate::invocation::{Invocation, poll_until};
use crate::report::Report;

/// How long a router may take to answer one of the three protocols.
const ROUTER_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) async fn proxy(cli: &Invocation, url: Option<&str>) -> Result<(), Failure> {
    let api = cli.api().await?;
    if let Some(url) = url {
        let url = unless_off(url);
        api.set_proxy(SetProxy { url }).await?;
    }
    let proxy = api.proxy().await?;
    let source = match &proxy {
        None => "none",
        Some(proxy) if proxy.is_from_environment => "environment",
        Some(_) => "profile",
    };
    let url = proxy.and_then(|proxy| proxy.url);
    cli.output.print(Report::Proxy { source, url })
}

pub(super) async fn outside(
    cli: &Invocation,
    switch: Option<Switch>,
    address: Option<&str>,
) -> Result<(), Failure> {
    let api = cli.api().await?;
    if let Some(address) = address {
        api.set_outside_address(SetOutsideAddress {
            address: unless_off(address),
        })
        .await?;
    }
    if let Some(switch) = switch {
        let on = switch == Switch::On;
        api.set_relay_outside(SetRelayOutside { on }).await?;
    }
    let read = async || Ok(api.state().await?.relay.outside);
    let is_answered = |view: &OutsideView| view.state != OutsideState::Asking;
    let view = poll_until(api, Instant::now() + ROUTER_TIMEOUT, read, is_answered).await?;
    cli.output.print(Report::RelayOutside {
        state: view.state,
        address: view.address,
        chosen_address: api.outside_address().await?,
    })?;
    view.failure.map_or(Ok(()), |error| Err(error.into()))
}

fn unless_off(value: &str) -> Option<String> {
    (!value.eq_ignore_ascii_case("off")).then(|| value.to_owned())
}
