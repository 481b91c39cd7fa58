//! The id and the secrets of a transfer.

use super::TransferAccess;
use crate::access::{TokenHash, derive};
use crate::key::{NoisePublic, NoiseSecret, SigningPublic, SigningSecret};
use crate::label;
use crate::limit::{HASH_BYTES, KEY_BYTES};
use crate::secret::secret_bytes;

/// Identifies a transfer on a relay. Anyone who knows the id can download the encrypted chunks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TransferId([u8; HASH_BYTES]);

opaque_bytes!(TransferId, HASH_BYTES);

/// The sender's secret, from which the keys of one transfer are derived.
#[derive(Clone)]
pub struct TransferSeed([u8; KEY_BYTES]);

secret_bytes!(TransferSeed);

impl TransferSeed {
    /// Derives the secret that authorises the sender to upload and delete the transfer.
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
    /// Derives the transfer's id. The derivation is one-way, so the id doesn't allow uploading.
    #[must_use]
    pub fn id(&self) -> TransferId {
        TransferId(derive(&self.0, &[label::TRANSFER_ID]))
    }
}

/// Decrypts the chunks of one transfer. Every recipient has it, and the relay doesn't.
#[derive(Clone)]
pub struct ContentKey([u8; KEY_BYTES]);

secret_bytes!(ContentKey);

/// Proves that the member that requests a transfer holds its offer.
#[derive(Clone)]
pub struct OfferProof([u8; KEY_BYTES]);

secret_bytes!(OfferProof);

impl OfferProof {
    /// Derives the proof for `requester` and the new `upload`. It is useless for any other.
    #[must_use]
    pub fn new(access: &TransferAccess, requester: &SigningPublic, upload: &TransferId) -> Self {
        let input = [
            label::OFFER_PROOF,
            access.id.as_bytes(),
            requester.as_bytes(),
            upload.as_bytes(),
        ];
        Self(derive(&access.key.0, &input))
    }
}

/// Lets one recipient tell the relay that it no longer needs a transfer.
///
/// The sender and the recipient derive it by key agreement. It therefore needn't be in the offer,
/// which all recipients share, and no recipient can release the transfer on another's behalf.
#[derive(Clone)]
pub struct ReleaseToken([u8; KEY_BYTES]);

secret_bytes!(ReleaseToken);

impl ReleaseToken {
    /// Derives the token on the sender's side. Returns `None` if `recipient` is a low-order key.
    #[must_use]
    pub fn for_recipient(
        sender: &NoiseSecret,
        recipient: &NoisePublic,
        id: &TransferId,
    ) -> Option<Self> {
        let shared = sender.agree(recipient)?;
        Some(Self::derive(&shared, id, recipient))
    }

    /// Derives the token on the recipient's side. Returns `None` if `sender` is a low-order key.
    #[must_use]
    pub fn from_sender(
        recipient: &NoiseSecret,
        sender: &NoisePublic,
        id: &TransferId,
    ) -> Option<Self> {
        let shared = recipient.agree(sender)?;
        Some(Self::derive(&shared, id, &recipient.public()))
    }

    /// Returns the hash that a relay stores instead of the token itself.
    #[must_use]
    pub fn hash(&self) -> TokenHash {
        TokenHash::of(&self.0)
    }

    fn derive(shared: &[u8; KEY_BYTES], id: &TransferId, recipient: &NoisePublic) -> Self {
        let input = [label::TRANSFER_RELEASE, id.as_bytes(), recipient.as_bytes()];
        Self(derive(shared, &input))
    }
}
