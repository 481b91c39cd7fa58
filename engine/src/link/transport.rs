//! How a link reaches its mailbox.
//!
//! Owns the trait that a way to a relay implements: over HTTP ([`super::HttpTransport`]) or in
//! the same process, as the relay inside the app is reached. A transport repeats nothing and
//! remembers nothing; what follows from an answer is decided by the machine
//! ([`crate::core::link`]).
//!
//! Invariant: dropping what [`LinkTransport::watch`] returned ends the watch.

use std::sync::Arc;

use sealpost_protocol::link::key::{Direction, LinkToken, MailboxId};

use crate::actor::BoxFuture;
use crate::core::link::{Answer, LinkRequest, WatchEvent};
use crate::net::LinkFailure;

/// A mailbox, and what shows its relay that one may use it. Opens no envelope.
#[derive(Clone, PartialEq, Eq)]
pub struct LinkAddress {
    /// The mailbox.
    pub mailbox: MailboxId,
    /// The token that claimed it.
    pub token: LinkToken,
}

redacted_debug!(LinkAddress);

/// Where a watch tells what it sees. Tells nothing once nobody listens.
pub type WatchSink = Arc<dyn Fn(WatchEvent) + Send + Sync>;

/// A way to one relay.
pub trait LinkTransport: Send + Sync + 'static {
    /// Makes one request. Whether it happened isn't known after a failure.
    fn perform(
        &self,
        address: LinkAddress,
        request: LinkRequest,
    ) -> BoxFuture<Result<Answer, LinkFailure>>;

    /// Watches a direction, and tells `sink` what it sees. Ends when the watch has ended, after
    /// it told so.
    fn watch(&self, address: LinkAddress, direction: Direction, sink: WatchSink) -> BoxFuture<()>;

    /// The network has changed: connections that are kept are of no use any more.
    fn renew(&self) {}
}
