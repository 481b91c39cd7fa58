//! What can be typed after `sealpost wormhole`.

use std::path::PathBuf;

use clap::{Args, Subcommand};

use super::kept_wormhole::KeepCommand;

const RELAY_VARIABLE: &str = "SEALPOST_WEB_DOOR";

// Arguments of `wormhole`.
#[derive(Debug, Subcommand)]
pub(crate) enum WormholeCommand {
    /// Send a text or files to whoever gets the code that is printed.
    Send(WormholeSend),
    /// Receive the text or the files that a code stands for.
    Receive(WormholeReceive),
    /// Keep a wormhole open to another device for as long as both want it.
    #[command(subcommand)]
    Keep(KeepCommand),
}

// Arguments of `wormhole send`.
#[derive(Args, Debug)]
pub(crate) struct WormholeSend {
    /// The text; `-` reads it from the input.
    #[arg(required_unless_present = "file")]
    pub(crate) text: Option<String>,
    /// File or folder to send instead of a text. Several arrive as one folder.
    #[arg(long, value_name = "PATH", num_args = 1.., conflicts_with = "text")]
    pub(crate) file: Vec<PathBuf>,
    /// Leave out files that can't be read or whose names aren't valid Unicode, and name them.
    #[arg(long, conflicts_with = "text")]
    pub(crate) skip_unreadable: bool,
    #[command(flatten)]
    pub(crate) server: AtServer,
}

// Arguments of `wormhole receive`.
#[derive(Args, Debug)]
pub(crate) struct WormholeReceive {
    /// The code, with hyphens or spaces, or a `wormhole-transfer:` link.
    #[arg(required = true)]
    pub(crate) code: Vec<String>,
    /// Folder to save files into, created if it is missing; the current one when left out.
    #[arg(long, value_name = "DIR")]
    pub(crate) to: Option<PathBuf>,
    /// Accept files without asking, as a script that gives no input must.
    #[arg(long)]
    pub(crate) accept: bool,
    #[command(flatten)]
    pub(crate) server: AtServer,
}

// The server that both sides use.
#[derive(Args, Clone, Debug)]
pub(crate) struct AtServer {
    /// Web port of the relay that both sides use: a host, http://HOST:PORT or https://HOST.
    /// `public` uses the Magic Wormhole project's servers, as other clients do by default. Without
    /// it, the sender's computer is the relay, and the recipient looks for it on this network.
    #[arg(long, value_name = "URL", env = RELAY_VARIABLE)]
    pub(crate) relay: Option<String>,
    /// Transit relay for files that can't go directly; the relay's own when left out.
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) transit: Option<String>,
    /// Move files only through a transit relay.
    #[arg(long)]
    pub(crate) no_direct: bool,
    /// Give up when nobody has come for so long: ten minutes, if nothing is said.
    #[arg(long, value_name = "SECONDS")]
    pub(crate) wait: Option<u32>,
}

impl AtServer {
    /// Whether `--relay` names another relay than the default from the environment.
    pub(crate) fn is_relay_typed(&self) -> bool {
        self.relay.is_some() && self.relay != std::env::var(RELAY_VARIABLE).ok()
    }
}
