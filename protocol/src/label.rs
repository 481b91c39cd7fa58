//! All domain-separation labels of the protocol.
//!
//! A label precedes whatever is hashed, signed, keyed or authenticated, so that bytes made for one
//! purpose never verify for another. Each ends in a zero byte that its text can't contain, which
//! makes the set prefix-free; the exceptions are [`LINK_SALT`], a salt, and the labels
//! that Magic Wormhole defines. A label is never reused or changed; a new meaning gets a new text.
//! The pages in `docs/wire/` show where each is used.

/// Prefixes the input to an envelope's signature.
pub(crate) const ENVELOPE_SIGNATURE: &[u8] = b"trueseal-sync envelope signature v1\0";

/// Prefixes the HKDF info that derives an envelope's encryption key.
pub(crate) const ADDRESSED_ENCRYPTION: &[u8] = b"trueseal-sync addressed encryption v1\0";

/// Prefixes the associated data of an envelope's ciphertext.
pub(crate) const ENVELOPE_AAD: &[u8] = b"trueseal-sync envelope aad v1\0";

/// Prefixes a prekey in the hash that is its id.
pub(crate) const PREKEY_ID: &[u8] = b"sealpost prekey id v1\0";

/// Prefixes the recipient's and the author's keys in a wrapper's HPKE info.
pub(crate) const WRAPPER: &[u8] = b"sealpost wrapper v1\0";

/// Prefixes the author's key and the sequence number, which are hashed into a message id.
pub(crate) const MESSAGE_ID: &[u8] = b"trueseal-message-id-v1\0";

/// Prefixes the input to a pairing token's checksum.
pub(crate) const PAIRING_TOKEN: &[u8] = b"trueseal-sync pairing token v1\0";

/// Prefixes the input to the proof that a joining device knows the pairing token.
pub const PAIR_PROOF: &[u8] = b"trueseal-sync pair proof v1\0";

/// Prefixes the Argon2id password that derives the words which users compare while pairing.
pub(crate) const PAIRING_WORDS: &[u8] = b"trueseal-sync pairing words v1\0";

/// Prefixes the pairing secret when the Argon2id salt for the pairing words is computed.
pub(crate) const PAIRING_SALT: &[u8] = b"trueseal-sync pairing salt v1\0";

/// Prefixes the pairing secret in the hash that identifies the invitation in a join refusal.
pub(crate) const JOIN_REFUSAL: &[u8] = b"sealpost join refusal v1\0";

/// Prefixes the author's key and the app message id in the hash that derives the id of a message
/// imported from another member's history.
pub const PASSED_ON_ID: &[u8] = b"sealpost passed-on message id v1\0";

/// Prefixes the mailbox id and nonce that are hashed into the id of a message written on a phone.
pub const PHONE_MESSAGE_ID: &[u8] = b"sealpost phone message id v1\0";

/// Prefixes a token in the hash that a relay stores instead of the token.
pub(crate) const TOKEN_HASH: &[u8] = b"sealpost token hash v1\0";

/// Prefixes the HMAC input that derives a member token from an access token.
pub(crate) const MEMBER_TOKEN: &[u8] = b"sealpost member token v1\0";

/// Prefixes the relay's, recipient's and sender's keys in the HMAC that derives a delivery token.
pub(crate) const DELIVERY_TOKEN: &[u8] = b"sealpost delivery token v1\0";

/// Prefixes the input to the HMAC that proves possession of an inbox's private key.
pub(crate) const INBOX_PROOF: &[u8] = b"sealpost inbox proof v1\0";

/// Prefixes the input to the HMAC with which a member proves that it holds a relay's private key.
pub(crate) const HOST_PROOF: &[u8] = b"sealpost host proof v1\0";

/// The HMAC input that derives the owner's access token from an embedded relay's private key.
pub(crate) const OWNER_TOKEN: &[u8] = b"sealpost owner token v1\0";

/// Prefixes two members' keys in the code that their users compare to verify each other.
pub(crate) const COMPARE_CODE: &[u8] = b"trueseal-sync compare code v1\0";

/// Prefixes the input to a manifest's signature.
pub(crate) const MANIFEST_SIGNATURE: &[u8] = b"trueseal-sync manifest signature v1\0";

/// Prefixes the input to a manifest's hash.
pub(crate) const MANIFEST_HASH: &[u8] = b"trueseal-sync manifest hash v1\0";

/// Prefixes the input to the signature of a member's record about its name or a server.
pub(crate) const RECORD_SIGNATURE: &[u8] = b"sealpost record signature v1\0";

/// Prefixes the input to the digests with which members compare their state.
pub(crate) const STATE_DIGEST: &[u8] = b"sealpost state digest v1\0";

/// The HKDF salt for a link's key derivations, which is the name of the link protocol.
pub(crate) const LINK_SALT: &[u8] = b"paired-mailbox/1";

/// Prefixes the link id in the HKDF info that derives the link's mailbox id.
pub(crate) const LINK_MAILBOX_ID: &[u8] = b"mailbox-id\0";

/// Prefixes the link id in the HKDF info that derives the token for the link's mailbox.
pub(crate) const LINK_TOKEN: &[u8] = b"token\0";

/// Prefixes the link id in the HKDF info that derives the key for messages from device A to B.
pub(crate) const LINK_KEY_A_TO_B: &[u8] = b"key a2b\0";

/// Prefixes the link id in the HKDF info that derives the key for messages from device B to A.
pub(crate) const LINK_KEY_B_TO_A: &[u8] = b"key b2a\0";

/// Prefixes the link id in the HKDF info that derives the first seed of the chain from A to B.
pub(crate) const LINK_SEED_A_TO_B: &[u8] = b"seed a2b\0";

/// Prefixes the link id in the HKDF info that derives the first seed of the chain from B to A.
pub(crate) const LINK_SEED_B_TO_A: &[u8] = b"seed b2a\0";

/// The HKDF info that derives the first secret of a block of link epochs from its seed.
pub(crate) const LINK_EPOCH_FIRST: &[u8] = b"epoch first\0";

/// The HKDF info that derives the seed of the next block of link epochs.
pub(crate) const LINK_EPOCH_SEED: &[u8] = b"epoch seed\0";

/// The HKDF info that derives the secret of the next link epoch within a block.
pub(crate) const LINK_EPOCH_NEXT: &[u8] = b"epoch next\0";

/// The HKDF info that derives a link epoch's envelope key from its secret.
pub(crate) const LINK_EPOCH_KEY: &[u8] = b"epoch key\0";

/// Prefixes the associated data of a link's envelope.
pub(crate) const LINK_ENVELOPE: &[u8] = b"paired-mailbox/1 envelope\0";

/// Prefixes the joining device's public key in the commitment that it sends while pairing a link.
pub(crate) const LINK_COMMITMENT: &[u8] = b"paired-mailbox/1 commit\0";

/// Prefixes the transcript of the key exchange that rotates a link's key.
pub(crate) const LINK_ROTATION: &[u8] = b"paired-mailbox/1 rotate\0";

/// Prefixes the transcript in the HKDF info that derives a link's new key in a key rotation.
pub(crate) const LINK_ROTATED_KEY: &[u8] = b"link-key\0";

/// Prefixes the transcript in the HKDF info that derives a link's new id in a key rotation.
pub(crate) const LINK_ROTATED_ID: &[u8] = b"link-id\0";

/// Prefixes the transcript in the HKDF info that derives the six digits which users compare.
pub(crate) const LINK_DIGITS: &[u8] = b"sas\0";

/// Prefixes the transcript in the HKDF info for the key that authenticates a `welcome` message.
pub(crate) const LINK_CONFIRMATION_KEY: &[u8] = b"confirm\0";

/// Prefixes the input to the key confirmation in a link pairing's `welcome` message.
pub(crate) const LINK_WELCOME: &[u8] = b"paired-mailbox/1 welcome\0";

/// Prefixes the side and phase in the HKDF info that derives a wormhole message's key. Magic
/// Wormhole defines this label, so it has no trailing zero byte.
pub(crate) const WORMHOLE_PHASE: &[u8] = b"wormhole:phase:";

/// Magic Wormhole's HKDF info for a file transfer's transit key.
pub(crate) const WORMHOLE_TRANSIT: &[u8] = b"lothar.com/wormhole/text-or-file-xfer/transit-key";

/// Magic Wormhole's HKDF info for the sender's transit handshake.
pub(crate) const TRANSIT_SENDER: &[u8] = b"transit_sender";

/// Magic Wormhole's HKDF info for the recipient's transit handshake.
pub(crate) const TRANSIT_RECEIVER: &[u8] = b"transit_receiver";

/// Magic Wormhole's HKDF info for the token by which a transit relay pairs two connections.
pub(crate) const TRANSIT_RELAY_TOKEN: &[u8] = b"transit_relay_token";

/// Magic Wormhole's HKDF info for the key of the sender's records.
pub(crate) const TRANSIT_SENDER_RECORDS: &[u8] = b"transit_record_sender_key";

/// Magic Wormhole's HKDF info for the key of the recipient's records.
pub(crate) const TRANSIT_RECEIVER_RECORDS: &[u8] = b"transit_record_receiver_key";

/// The HKDF info that derives the mailbox id of a lasting (persistent) wormhole.
pub(crate) const WORMHOLE_MAILBOX: &[u8] = b"sealpost wormhole mailbox v1\0";

/// The HKDF info that derives a lasting (persistent) wormhole's seed from the initial wormhole key.
pub const WORMHOLE_SEED: &[u8] = b"sealpost wormhole seed v1\0";

/// Derives an upload secret from a transfer's seed.
pub(crate) const TRANSFER_UPLOAD: &[u8] = b"sealpost transfer upload secret v1\0";

/// Derives a content key from a transfer's seed.
pub(crate) const TRANSFER_KEY: &[u8] = b"sealpost transfer content key v1\0";

/// Derives a one-time signing key from a transfer's seed.
pub(crate) const TRANSFER_SIGNER: &[u8] = b"sealpost transfer signing key v1\0";

/// Derives a transfer's id from its upload secret.
pub(crate) const TRANSFER_ID: &[u8] = b"sealpost transfer id v1\0";

/// Prefixes the transfer id and the recipient's key in the HMAC that derives a release token.
pub(crate) const TRANSFER_RELEASE: &[u8] = b"sealpost transfer release token v1\0";

/// Starts the input of the HMAC with which a member proves that it holds an offer.
pub(crate) const OFFER_PROOF: &[u8] = b"sealpost offer proof v1\0";

/// Prefixes the content key in the hash that derives the key for a transfer's local records.
pub const TRANSFER_RECORD: &[u8] = b"sealpost transfer record v1\0";

/// Prefixes a chunk's salt in the HMAC that derives the chunk's encryption key.
pub(crate) const CHUNK_KEY: &[u8] = b"sealpost transfer chunk key v1\0";

/// Prefixes the input to a chunk's signature.
pub(crate) const CHUNK_SIGNATURE: &[u8] = b"sealpost transfer chunk signature v1\0";

/// Prefixes both public keys in the HKDF info for a push's key material. RFC 8291 defines it.
pub(crate) const WEB_PUSH_INFO: &[u8] = b"WebPush: info\0";

/// The HKDF info that derives a push's encryption key. RFC 8188 defines it.
pub(crate) const WEB_PUSH_KEY: &[u8] = b"Content-Encoding: aes128gcm\0";

/// The HKDF info that derives a push's nonce. RFC 8188 defines it.
pub(crate) const WEB_PUSH_NONCE: &[u8] = b"Content-Encoding: nonce\0";

/// Prefixes a group's id in the HKDF info that derives a push's `Topic` header.
pub(crate) const WEB_PUSH_TOPIC: &[u8] = b"sealpost web push topic v1\0";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_label_is_a_prefix_of_another() {
        let labels = [
            ENVELOPE_SIGNATURE,
            ADDRESSED_ENCRYPTION,
            ENVELOPE_AAD,
            PREKEY_ID,
            WRAPPER,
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
            HOST_PROOF,
            OWNER_TOKEN,
            COMPARE_CODE,
            MANIFEST_SIGNATURE,
            MANIFEST_HASH,
            RECORD_SIGNATURE,
            STATE_DIGEST,
            LINK_MAILBOX_ID,
            LINK_TOKEN,
            LINK_KEY_A_TO_B,
            LINK_KEY_B_TO_A,
            LINK_SEED_A_TO_B,
            LINK_SEED_B_TO_A,
            LINK_EPOCH_FIRST,
            LINK_EPOCH_SEED,
            LINK_EPOCH_NEXT,
            LINK_EPOCH_KEY,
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
            OFFER_PROOF,
            TRANSFER_RECORD,
            CHUNK_KEY,
            CHUNK_SIGNATURE,
            WEB_PUSH_INFO,
            WEB_PUSH_KEY,
            WEB_PUSH_NONCE,
            WEB_PUSH_TOPIC,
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
