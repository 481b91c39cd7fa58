//! Tells the app that embeds a relay what the relay holds for the app's own group members.

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::transfer::TransferId;

use super::Relay;
use crate::limits::InboxUsage;

/// See the module. A cluster's node knows none of this.
pub trait HoldingsExt {
    /// Returns how many blobs wait for a device, and whether it is connected.
    fn inbox_usage(&self, device: NoisePublic) -> Option<InboxUsage>;

    /// Whether the relay has a whole transfer that the owner of `token` has yet to release.
    fn awaits_release(&self, id: &TransferId, token: &TokenHash) -> bool;
}

impl HoldingsExt for Relay {
    fn inbox_usage(&self, device: NoisePublic) -> Option<InboxUsage> {
        self.store.usage(device)
    }

    fn awaits_release(&self, id: &TransferId, token: &TokenHash) -> bool {
        self.endpoint.transfers().awaits_release(id, token)
    }
}
