//! The id and the secrets of a transfer.

use crate::access::{TokenHash, derive};
use crate::key::{NoisePublic, NoiseSecret, SigningSecret};
use crate::label;
use crate::limit::{HASH_BYTES, KEY_BYTES};
use crate::secret::secret_bytes;

/// Names a transfer on a relay. Whoever knows it can fetch the sealed chunks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TransferId([u8; HASH_BYTES]);

opaque_bytes!(TransferId, HASH_BYTES);

/// The sender's secret, from which the keys of one transfer are derived.
#[derive(Clone)]
pub struct TransferSeed([u8; KEY_BYTES]);

secret_bytes!(TransferSeed);

impl TransferSeed {
    /// The secret that the sender shows to the relay.
    #[must_use]
    pub fn upload_secret(&self) -> UploadSecret {
        UploadSecret(derive(&self.0, &[label::TRANSFER_UPLOAD]))
    }

    pub(super) fn content_key(&self) -> ContentKey {
        ContentKey(derive(&self.0, &[label::TRANSFER_KEY]))
    }

    pub(super) fn signing_secret(&self) -> SigningSecret {
        SigningSecret::from_bytes(derive(&self.0, &[label::TRANSFER_SIGNER]))
    }
}

/// Lets the sender create, continue and delete a transfer on a relay.
#[derive(Clone)]
pub struct UploadSecret([u8; KEY_BYTES]);

secret_bytes!(UploadSecret);

impl UploadSecret {
    /// The transfer's id. It can't be reversed, so nobody else can upload under it.
    #[must_use]
    pub fn id(&self) -> TransferId {
        TransferId(derive(&self.0, &[label::TRANSFER_ID]))
    }
}

/// Decrypts the chunks of one transfer. Every recipient has it, and the relay doesn't.
#[derive(Clone)]
pub struct ContentKey([u8; KEY_BYTES]);

secret_bytes!(ContentKey);

/// Lets one recipient tell the relay that it no longer needs a transfer.
///
/// Sender and recipient derive it from their noise keys, so one offer serves all recipients and
/// none can release for another.
#[derive(Clone)]
pub struct ReleaseToken([u8; KEY_BYTES]);

secret_bytes!(ReleaseToken);

impl ReleaseToken {
    /// The token of `recipient`, as the sender computes it; `None` for an unusable key.
    #[must_use]
    pub fn for_recipient(
        sender: &NoiseSecret,
        recipient: &NoisePublic,
        id: &TransferId,
    ) -> Option<Self> {
        let shared = sender.agree(recipient)?;
        Some(Self::derive(&shared, id, recipient))
    }

    /// The same token, as the recipient computes it.
    #[must_use]
    pub fn from_sender(
        recipient: &NoiseSecret,
        sender: &NoisePublic,
        id: &TransferId,
    ) -> Option<Self> {
        let shared = recipient.agree(sender)?;
        Some(Self::derive(&shared, id, &recipient.public()))
    }

    /// What a relay stores.
    #[must_use]
    pub fn hash(&self) -> TokenHash {
        TokenHash::of(&self.0)
    }

    fn derive(shared: &[u8; KEY_BYTES], id: &TransferId, recipient: &NoisePublic) -> Self {
        let input = [label::TRANSFER_RELEASE, id.as_bytes(), recipient.as_bytes()];
        Self(derive(shared, &input))
    }
}
