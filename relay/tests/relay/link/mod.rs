//! The link endpoint over real sockets on the loopback interface: what `docs/wire/link.md` requires
//! of a relay, as a client sees it. The rules themselves are tested without sockets, in
//! `store::mailbox_conformance`.

mod answers;
pub(crate) mod client;
mod envelopes;
mod files;
mod forwarding;
mod front_end;
mod limits;
mod order;
mod page;
mod restored;
mod session;
mod sites;
mod slow;
mod tls;
mod watch;
pub(crate) mod web_relay;
