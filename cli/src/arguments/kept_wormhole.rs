//! What can be typed after `sealpost wormhole keep`.

use clap::{Args, Subcommand};

// Arguments of `wormhole keep`.
#[derive(Debug, Subcommand)]
pub(crate) enum KeepCommand {
    /// Print a code for the other side, and make a wormhole with it that stays.
    New(KeepNew),
    /// Make one with the code that the other side has printed.
    Join(KeepJoin),
    /// List the wormholes of this profile.
    List,
    /// Send a text through one.
    Send(KeepSend),
    /// Print what comes through one, and what had come before.
    Tail(KeepTail),
    /// End one on both sides, behind everything that was sent.
    End(KeepEnd),
    /// Try one again that has stopped.
    Retry(OnWormhole),
    /// Look for one's relay at another address from now on.
    Move(KeepMove),
}

// Where the relay is, and how long the other side is waited for.
#[derive(Args, Clone, Debug)]
pub(crate) struct KeepAt {
    /// Web port of the relay that both sides use: http://HOST:PORT or https://HOST.
    #[arg(long, value_name = "URL", env = "SEALPOST_WEB_DOOR")]
    pub(crate) relay: String,
}

// Arguments of `wormhole keep new`.
#[derive(Args, Debug)]
pub(crate) struct KeepNew {
    #[command(flatten)]
    pub(crate) at: KeepAt,
}

// Arguments of `wormhole keep join`.
#[derive(Args, Debug)]
pub(crate) struct KeepJoin {
    /// The code, as the other side says it.
    pub(crate) code: String,
    #[command(flatten)]
    pub(crate) at: KeepAt,
}

// The wormhole that a command is about.
#[derive(Args, Clone, Debug)]
pub(crate) struct OnWormhole {
    /// Wormhole, by the other side's name or by its own in `wormhole keep list`; needed when
    /// there are several.
    #[arg(long)]
    pub(crate) wormhole: Option<String>,
}

// Arguments of `wormhole keep send`.
#[derive(Args, Debug)]
pub(crate) struct KeepSend {
    /// The text; `-` reads it from the input.
    pub(crate) text: String,
    #[command(flatten)]
    pub(crate) on: OnWormhole,
    /// Wait up to this many seconds for the other side to have it, and fail if it doesn't.
    #[arg(long, value_name = "SECONDS")]
    pub(crate) wait: Option<u32>,
}

// Arguments of `wormhole keep tail`.
#[derive(Args, Debug)]
pub(crate) struct KeepTail {
    #[command(flatten)]
    pub(crate) on: OnWormhole,
    /// Send each line of the input as a text.
    #[arg(long)]
    pub(crate) stdin: bool,
}

// Arguments of `wormhole keep end`.
#[derive(Args, Debug)]
pub(crate) struct KeepEnd {
    #[command(flatten)]
    pub(crate) on: OnWormhole,
    /// Forget it at once, without telling the other side.
    #[arg(long)]
    pub(crate) forget: bool,
}

// Arguments of `wormhole keep move`.
#[derive(Args, Debug)]
pub(crate) struct KeepMove {
    /// The new address of the web port of the same relay.
    pub(crate) relay: String,
    #[command(flatten)]
    pub(crate) on: OnWormhole,
}
