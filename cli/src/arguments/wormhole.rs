//! What can be typed after `sealpost wormhole`.

use clap::{Args, Subcommand};

use super::kept_wormhole::KeepCommand;

// Arguments of `wormhole`.
#[derive(Debug, Subcommand)]
pub(crate) enum WormholeCommand {
    /// Send a text to whoever gets the code that is printed.
    Send(WormholeSend),
    /// Receive the text that a code stands for.
    Receive(WormholeReceive),
    /// Keep a wormhole open to another device for as long as both want it.
    #[command(subcommand)]
    Keep(KeepCommand),
}

// Arguments of `wormhole send`.
#[derive(Args, Debug)]
pub(crate) struct WormholeSend {
    /// The text; `-` reads it from the input.
    pub(crate) text: String,
    #[command(flatten)]
    pub(crate) server: AtServer,
}

// Arguments of `wormhole receive`.
#[derive(Args, Debug)]
pub(crate) struct WormholeReceive {
    /// The code, as the other side says it.
    pub(crate) code: String,
    #[command(flatten)]
    pub(crate) server: AtServer,
}

// The server that both sides use.
#[derive(Args, Clone, Debug)]
pub(crate) struct AtServer {
    /// Web port of the relay that both sides use: a host, http://HOST:PORT or https://HOST.
    #[arg(long, value_name = "URL", env = "SEALPOST_WEB_DOOR")]
    pub(crate) relay: String,
    /// Give up when nobody has come for so long: ten minutes, if nothing is said.
    #[arg(long, value_name = "SECONDS")]
    pub(crate) wait: Option<u32>,
}
