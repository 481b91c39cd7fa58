//! Builds blobs for a test device in the name of any author.

use rand_core::Rng as _;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::wrapper::Wrapping;

use super::Rig;

impl Rig {
    /// Seals an envelope for this device, without a wrapper.
    pub(crate) fn envelope_from(
        &mut self,
        author: &DeviceSecrets,
        tag: MessageTag,
        sequence: u64,
        timestamp_ms: u64,
        body: &[u8],
    ) -> Vec<u8> {
        let sealing = Sealing {
            author: &author.signing,
            recipient: &self.noise(),
            sequence,
            timestamp_ms,
            tag,
            body,
        };
        seal(&sealing, &mut self.rng).expect("it can be sealed")
    }

    /// Like [`Self::envelope_from`], under a new sequence number, so that it is no duplicate.
    pub(crate) fn new_envelope_from(
        &mut self,
        author: &DeviceSecrets,
        tag: MessageTag,
        body: &[u8],
    ) -> Vec<u8> {
        let sequence = self.rng.next_u32().into();
        self.envelope_from(author, tag, sequence, self.now_ms, body)
    }

    /// Seals a `Sync`, and wraps it to the prekey that this device has for the member `author`.
    pub(crate) fn wrapper_from(
        &mut self,
        author: &DeviceSecrets,
        sequence: u64,
        timestamp_ms: u64,
        body: &[u8],
    ) -> Vec<u8> {
        let envelope = self.envelope_from(author, MessageTag::Sync, sequence, timestamp_ms, body);
        let (author, recipient) = (author.keys().signing, self.noise());
        let prekey = self.store.prekeys[&author].current.secret.public();
        let mut wrapping = Wrapping::new(prekey, &recipient, &author, &mut self.rng).unwrap();
        wrapping.wrap(&envelope).unwrap().whole()
    }
}
