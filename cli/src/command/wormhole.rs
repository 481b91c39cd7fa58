//! `wormhole`: hands a text over by a code, to or from every magic-wormhole client.
//!
//! Handing a text over needs no profile and stores nothing: a text that was received is printed, and only then is
//! the other side told that it has arrived.

mod keep;

use std::time::Duration;

use sealpost_engine::core::hand_over::{Contents, Parcel};
use sealpost_engine::link::RelayUrl;
use sealpost_protocol::wormhole::WormholeCode;
use zeroize::Zeroizing;

use super::hand_over::HandOver;
use super::send;
use super::typed_code;
use crate::arguments::{AtServer, Global, WormholeCommand, WormholeReceive, WormholeSend};
use crate::explanation::relay_url_error;
use crate::failure::Failure;
use crate::output::Output;
use crate::report::WormholeReport;

pub(super) async fn run(
    global: &Global,
    command: &WormholeCommand,
    output: Output,
) -> Result<(), Failure> {
    match command {
        WormholeCommand::Send(send) => self::send(send, output).await,
        WormholeCommand::Receive(receive) => self::receive(receive, output).await,
        WormholeCommand::Keep(keep) => keep::run(global, keep, output).await,
    }
}

async fn send(send: &WormholeSend, output: Output) -> Result<(), Failure> {
    let text = Parcel::Text(Zeroizing::new(send::text(&send.text)?));
    let (url, life) = at(&send.server)?;
    let mut hand_over = HandOver::give(text, url, life, output);
    let outcome = hand_over.go_on_until_interrupted().await;
    let outcome = outcome.and_then(|_| hand_over.say(WormholeReport::WormholeReceived));
    hand_over.leave().await;
    outcome
}

async fn receive(receive: &WormholeReceive, output: Output) -> Result<(), Failure> {
    let code = read_code(&receive.code, output)?;
    let (url, life) = at(&receive.server)?;
    let mut hand_over = HandOver::take(Contents::Text, code, url, life, output);
    let printed = match hand_over.go_on_until_interrupted().await {
        Ok(arrived) => {
            let text = arrived.map(|parcel| parcel.text().to_owned());
            let text = text.unwrap_or_default();
            hand_over.say(WormholeReport::WormholeText { text })
        }
        Err(failure) => Err(failure),
    };
    match printed {
        Ok(()) => hand_over.keep().await,
        Err(failure) => {
            hand_over.leave().await;
            Err(failure)
        }
    }
}

fn read_code(typed: &str, output: Output) -> Result<WormholeCode, Failure> {
    typed_code::understood(WormholeCode::read_any(typed), output)
}

fn at(server: &AtServer) -> Result<(RelayUrl, Option<Duration>), Failure> {
    let url = RelayUrl::read_typed(&server.relay).map_err(relay_url_error)?;
    let said = server
        .wait
        .map(|seconds| Duration::from_secs(seconds.into()));
    Ok((url, Some(said.unwrap_or(typed_code::CODE_LIFE))))
}
