//! The trait through which a link reaches its mailbox on a relay.
//!
//! A transport uses HTTP ([`super::HttpTransport`]), or calls the embedded relay directly. Retries
//! and the interpretation of responses are left to the state machine ([`crate::core::link`]).
//!
//! Dropping the future that [`LinkTransport::watch`] returns ends the watch.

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

    /// Watches one direction of a mailbox and passes its events to `sink`. The future completes
    /// after it has reported the end of the watch.
    fn watch(&self, address: LinkAddress, direction: Direction, sink: WatchSink) -> BoxFuture<()>;

    /// The network has changed: connections that are kept are of no use any more.
    fn renew(&self) {}
}
