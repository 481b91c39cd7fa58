//! The relay of the simulation: an inbox per key, in the order of arrival.

use std::collections::BTreeMap;

use sealpost_protocol::key::NoisePublic;

use crate::core::group::step::Push;

/// The relay's inboxes, and the delayed pushes that haven't reached it yet.
#[derive(Debug, Default)]
pub(super) struct Relay {
    inboxes: BTreeMap<NoisePublic, BTreeMap<u64, Vec<u8>>>,
    last_blob: u64,
    /// Batches whose sender stopped waiting, but which may still arrive.
    pub(super) late: Vec<Vec<Push>>,
}

impl Relay {
    /// Stores a blob.
    pub(super) fn store(&mut self, recipient: NoisePublic, envelope: Vec<u8>) {
        self.last_blob += 1;
        self.inboxes
            .entry(recipient)
            .or_default()
            .insert(self.last_blob, envelope);
    }

    /// Returns the recipient's first blob with an id above `cursor`.
    pub(super) fn next(&self, recipient: &NoisePublic, cursor: u64) -> Option<(u64, Vec<u8>)> {
        let inbox = self.inboxes.get(recipient)?;
        let (blob, envelope) = inbox.range(cursor + 1..).next()?;
        Some((*blob, envelope.clone()))
    }

    /// Deletes a blob that its recipient has acknowledged.
    pub(super) fn delete(&mut self, recipient: &NoisePublic, blob: u64) {
        if let Some(inbox) = self.inboxes.get_mut(recipient) {
            inbox.remove(&blob);
        }
    }

    /// How many blobs wait for a device.
    pub(super) fn waiting(&self, recipient: &NoisePublic) -> usize {
        self.inboxes.get(recipient).map_or(0, BTreeMap::len)
    }
}
