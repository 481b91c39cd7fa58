//! What can be typed after `sealpost group relays`.

use clap::{Args, Subcommand};

use super::TokenSource;

// Arguments of `group relays`.
#[derive(Args, Debug)]
pub(crate) struct GroupRelays {
    /// Group, by its name or by its number in `group list`; needed when there are several.
    #[arg(long, global = true)]
    pub(crate) group: Option<String>,
    /// Print who changed the list, newest first, instead of the list.
    #[arg(long)]
    pub(crate) history: bool,
    #[command(subcommand)]
    pub(crate) change: Option<RelayChange>,
}

// A change to a group's relays.
#[derive(Debug, Subcommand)]
pub(crate) enum RelayChange {
    /// Add a server, for everybody.
    Add {
        /// The server's address, as `sealpost-relay address` prints it.
        address: String,
        /// Also make it the relay that members try first.
        #[arg(long)]
        prefer: bool,
        #[command(flatten)]
        token: TokenSource,
    },
    /// Make a server the relay that members try first.
    Prefer(ListedRelay),
    /// Stop using a server or this computer's relay, for everybody. It remains a fallback.
    Retire(ListedRelay),
    /// Let this device try a relay's addresses that came from a member and may be private.
    Approve(ListedRelay),
    /// Let this computer's relay serve the group, whenever the app or the daemon runs.
    StandIn,
}

// The relay that a change is about.
#[derive(Args, Debug)]
pub(crate) struct ListedRelay {
    /// The relay, by its name, key or address in `group relays`.
    pub(crate) relay: String,
}
