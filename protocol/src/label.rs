//! Every domain-separation label, each in this one place.
//!
//! A label precedes whatever is hashed, signed, keyed or authenticated, so that bytes made for one
//! purpose never verify for another. Each ends in a zero byte that its text can't contain, which
//! makes the set prefix-free; the exceptions are [`LINK_SALT`], a salt, and [`WORMHOLE_PHASE`],
//! which Magic Wormhole defines. A label is never reused or changed; a new meaning gets a new text.
//! The pages in `docs/wire/` show where each is used.

/// In front of what an Envelope's signature covers.
pub const ENVELOPE_SIGNATURE: &[u8] = b"trueseal-sync envelope signature v1\0";

/// The HKDF info of Addressed Encryption.
pub const ADDRESSED_ENCRYPTION: &[u8] = b"trueseal-sync addressed encryption v1\0";

/// The associated data of an Envelope's ciphertext.
pub const ENVELOPE_AAD: &[u8] = b"trueseal-sync envelope aad v1\0";

/// In front of author and sequence in a Message ID.
pub const MESSAGE_ID: &[u8] = b"trueseal-message-id-v1\0";

/// In front of what a pairing token's check covers.
pub const PAIRING_TOKEN: &[u8] = b"trueseal-sync pairing token v1\0";

/// In front of what the proof in a `Pair` covers.
pub const PAIR_PROOF: &[u8] = b"trueseal-sync pair proof v1\0";

/// The Argon2id password of the pairing words.
pub const PAIRING_WORDS: &[u8] = b"trueseal-sync pairing words v1\0";

/// In front of the secret in the Argon2id salt of the pairing words.
pub const PAIRING_SALT: &[u8] = b"trueseal-sync pairing salt v1\0";

/// In front of the pairing secret in the hash that names a refused invitation.
pub const JOIN_REFUSAL: &[u8] = b"sealpost join refusal v1\0";

/// In front of an author and an app id in the Message ID of a passed-on message.
pub const PASSED_ON_ID: &[u8] = b"sealpost passed-on message id v1\0";

/// In front of a mailbox and a nonce in the id of a message that is written on a phone.
pub const PHONE_MESSAGE_ID: &[u8] = b"sealpost phone message id v1\0";

/// In front of a token in the hash that a relay stores.
pub const TOKEN_HASH: &[u8] = b"sealpost token hash v1\0";

/// In front of what a member token is derived from.
pub const MEMBER_TOKEN: &[u8] = b"sealpost member token v1\0";

/// In front of the three keys that a delivery token is derived from.
pub const DELIVERY_TOKEN: &[u8] = b"sealpost delivery token v1\0";

/// In front of what the proof of an inbox key covers.
pub const INBOX_PROOF: &[u8] = b"sealpost inbox proof v1\0";

/// What the access token of an embedded relay's owner is derived from.
pub const OWNER_TOKEN: &[u8] = b"sealpost owner token v1\0";

/// In front of both members' keys in a compare code.
pub const COMPARE_CODE: &[u8] = b"trueseal-sync compare code v1\0";

/// In front of what a manifest's signature covers.
pub const MANIFEST_SIGNATURE: &[u8] = b"trueseal-sync manifest signature v1\0";

/// In front of the signing input in a manifest's hash.
pub const MANIFEST_HASH: &[u8] = b"trueseal-sync manifest hash v1\0";

/// The salt under which everything of a link is derived: the protocol's name.
pub const LINK_SALT: &[u8] = b"paired-mailbox/1";

/// The HKDF info of a link's mailbox id, in front of the link's id.
pub const LINK_MAILBOX_ID: &[u8] = b"mailbox-id\0";

/// The HKDF info of a link's token, in front of the link's id.
pub const LINK_TOKEN: &[u8] = b"token\0";

/// The HKDF info of the key of what A writes, in front of the link's id.
pub const LINK_KEY_A_TO_B: &[u8] = b"key a2b\0";

/// The HKDF info of the key of what B writes, in front of the link's id.
pub const LINK_KEY_B_TO_A: &[u8] = b"key b2a\0";

/// In front of the associated data of a link's envelope.
pub const LINK_ENVELOPE: &[u8] = b"paired-mailbox/1 envelope\0";

/// In front of the public key in a joiner's commitment.
pub const LINK_COMMITMENT: &[u8] = b"paired-mailbox/1 commit\0";

/// In front of a rotation's transcript.
pub const LINK_ROTATION: &[u8] = b"paired-mailbox/1 rotate\0";

/// The HKDF info of the key after a rotation, in front of the transcript.
pub const LINK_ROTATED_KEY: &[u8] = b"link-key\0";

/// The HKDF info of the id after a rotation, in front of the transcript.
pub const LINK_ROTATED_ID: &[u8] = b"link-id\0";

/// The HKDF info of the six digits, in front of the transcript.
pub const LINK_DIGITS: &[u8] = b"sas\0";

/// The HKDF info of the key that confirms a `welcome`, in front of the transcript.
pub const LINK_CONFIRMATION_KEY: &[u8] = b"confirm\0";

/// In front of what a `welcome`'s confirmation covers.
pub const LINK_WELCOME: &[u8] = b"paired-mailbox/1 welcome\0";

/// In front of side and phase in the HKDF info of a message's key: as every magic-wormhole
/// client has it, and so without a zero byte.
pub const WORMHOLE_PHASE: &[u8] = b"wormhole:phase:";

/// The HKDF info of a lasting wormhole's mailbox.
pub const WORMHOLE_MAILBOX: &[u8] = b"sealpost wormhole mailbox v1\0";

/// The HKDF info of a lasting wormhole's seed, from the key of the wormhole it begins with.
pub const WORMHOLE_SEED: &[u8] = b"sealpost wormhole seed v1\0";

/// Derives an upload secret from a transfer's seed.
pub const TRANSFER_UPLOAD: &[u8] = b"sealpost transfer upload secret v1\0";

/// Derives a content key from a transfer's seed.
pub const TRANSFER_KEY: &[u8] = b"sealpost transfer content key v1\0";

/// Derives a one-time signing key from a transfer's seed.
pub const TRANSFER_SIGNER: &[u8] = b"sealpost transfer signing key v1\0";

/// Derives a transfer's id from its upload secret.
pub const TRANSFER_ID: &[u8] = b"sealpost transfer id v1\0";

/// In front of the transfer and the recipient in a release token.
pub const TRANSFER_RELEASE: &[u8] = b"sealpost transfer release token v1\0";

/// In front of the content key, in the key of a device's own records of a transfer.
pub const TRANSFER_RECORD: &[u8] = b"sealpost transfer record v1\0";

/// In front of the salt in a chunk's key.
pub const CHUNK_KEY: &[u8] = b"sealpost transfer chunk key v1\0";

/// In front of what a chunk's signature covers.
pub const CHUNK_SIGNATURE: &[u8] = b"sealpost transfer chunk signature v1\0";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_label_is_a_prefix_of_another() {
        let labels = [
            ENVELOPE_SIGNATURE,
            ADDRESSED_ENCRYPTION,
            ENVELOPE_AAD,
            MESSAGE_ID,
            PAIRING_TOKEN,
            PAIR_PROOF,
            PAIRING_WORDS,
            PAIRING_SALT,
            JOIN_REFUSAL,
            PASSED_ON_ID,
            PHONE_MESSAGE_ID,
            TOKEN_HASH,
            MEMBER_TOKEN,
            DELIVERY_TOKEN,
            INBOX_PROOF,
            OWNER_TOKEN,
            COMPARE_CODE,
            MANIFEST_SIGNATURE,
            MANIFEST_HASH,
            LINK_MAILBOX_ID,
            LINK_TOKEN,
            LINK_KEY_A_TO_B,
            LINK_KEY_B_TO_A,
            LINK_ENVELOPE,
            LINK_COMMITMENT,
            LINK_ROTATION,
            LINK_ROTATED_KEY,
            LINK_ROTATED_ID,
            LINK_DIGITS,
            LINK_CONFIRMATION_KEY,
            LINK_WELCOME,
            WORMHOLE_MAILBOX,
            WORMHOLE_SEED,
            TRANSFER_UPLOAD,
            TRANSFER_KEY,
            TRANSFER_SIGNER,
            TRANSFER_ID,
            TRANSFER_RELEASE,
            TRANSFER_RECORD,
            CHUNK_KEY,
            CHUNK_SIGNATURE,
        ];
        for (i, one) in labels.iter().enumerate() {
            assert_eq!(one.iter().filter(|byte| **byte == 0).count(), 1);
            assert_eq!(one.last(), Some(&0));
            for other in labels.iter().skip(i + 1) {
                assert!(!one.starts_with(other) && !other.starts_with(one));
            }
        }
    }
}
