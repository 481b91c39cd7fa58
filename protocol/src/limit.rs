//! The protocol's versions, default ports, size limits and timeouts.
//!
//! These are the constants that more than one program has to agree on. Settings that affect only
//! one side are defined there: quotas in the relay, and retry delays and timers in the engine.

/// The version of the Device-to-Relay protocol that this build speaks.
pub const TRANSPORT_VERSION: u16 = 1;

/// The version of the Device-to-Device protocol that this build speaks.
pub const END_TO_END_VERSION: u16 = 1;

/// The port on which a relay accepts Receive Sessions, unless its address says otherwise.
pub const RECEIVE_PORT: u16 = 7700;

/// The port on which a relay accepts Push Sessions, unless its address says otherwise.
pub const PUSH_PORT: u16 = 7701;

/// The port of a relay's health endpoint.
pub const HEALTH_PORT: u16 = 7702;

/// The default port of a relay's HTTP and WebSocket endpoints.
pub const WEB_PORT: u16 = 7703;

/// The URL path on the web port that tunnels a Receive Session over a WebSocket.
pub const RECEIVE_SESSION_PATH: &str = "/v1/sessions/receive";

/// The URL path on the web port that tunnels a Push Session over a WebSocket.
pub const PUSH_SESSION_PATH: &str = "/v1/sessions/push";

/// The path at which a relay reports what its HTTPS front end passes on (`docs/wire/link.md`).
pub const FRONT_END_PATH: &str = "/v1/front-end";

/// The maximum size of a WebSocket message when the WebSocket tunnels a byte stream.
pub const STREAM_MESSAGE_BYTES_MAX: usize = 65_536;

/// The maximum size of a message body, also called the Protocol Size Limit.
pub const BODY_BYTES_MAX: usize = 61_440;

/// The lowest body size limit that a relay's operator may set. The largest manifest still fits.
pub const BODY_BYTES_LIMIT_MIN: usize = 8_192;

/// The maximum size of a Noise message, which follows from its two-byte length prefix.
pub(crate) const NOISE_MESSAGE_BYTES_MAX: usize = 65_535;

/// The size of the authentication tag that ends every Noise and envelope ciphertext.
pub const TAG_BYTES: usize = 16;

/// The size of a frame's header: one type byte and a four-byte length.
pub const FRAME_HEADER_BYTES: usize = 5;

/// The maximum size of a frame, which must fit in a Noise message with the authentication tag.
pub const FRAME_BYTES_MAX: usize = NOISE_MESSAGE_BYTES_MAX - TAG_BYTES;

/// The maximum size of an encoded envelope, which must fit in a `Push` frame.
pub const ENVELOPE_BYTES_MAX: usize = FRAME_BYTES_MAX - FRAME_HEADER_BYTES - KEY_BYTES;

/// The maximum size that an envelope adds to its body: 208 bytes, plus up to eight parent hashes.
pub const ENVELOPE_OVERHEAD_BYTES_MAX: usize = 208 + PARENTS_MAX * HASH_BYTES;

/// Bytes of a public key, a private key or a seed.
pub const KEY_BYTES: usize = 32;

/// Bytes of a SHA-256 hash.
pub const HASH_BYTES: usize = 32;

/// Bytes of an Ed25519 signature.
pub const SIGNATURE_BYTES: usize = 64;

/// The size of a public prekey: an ML-KEM-768 key, followed by an X25519 key.
pub(crate) const PREKEY_BYTES: usize = 1_216;

/// The size of an X-Wing ciphertext, which RFC 9180 calls `enc`.
pub(crate) const KEM_CIPHERTEXT_BYTES: usize = 1_120;

/// The size of a sealed content key: the X-Wing ciphertext, the encrypted key and its tag.
pub(crate) const SEALED_KEY_BYTES: usize = KEM_CIPHERTEXT_BYTES + KEY_BYTES + TAG_BYTES;

/// The size of the hint that names a wrapper's prekey.
pub const WRAPPER_HINT_BYTES: usize = 16;

/// The maximum number of parent hashes in an envelope. The field is reserved and always sent empty.
pub(crate) const PARENTS_MAX: usize = 8;

/// The maximum number of members in a group, including this device.
pub const GROUP_MEMBERS_MAX: usize = 32;

/// The maximum number of keys or delivery tokens in an extension request. It leaves headroom
/// because devices that join concurrently can briefly take a group above [`GROUP_MEMBERS_MAX`].
pub const EXTENSION_KEYS_MAX: usize = 2 * GROUP_MEMBERS_MAX;

/// The maximum number of envelopes in a batch.
pub const BATCH_COPIES_MAX: usize = 64;

/// The total size of the envelopes that a device puts into a batch. It takes 2 s at 128 kbit/s.
pub const BATCH_BYTES_MAX: usize = 32 * 1024;

/// The longest device name, in bytes of UTF-8.
pub const NAME_BYTES_MAX: usize = 64;

/// The maximum number of consecutive Unicode combining marks in a sanitised name.
pub const NAME_MARKS_MAX: usize = 4;

/// The maximum size of the TXT record in a relay's mDNS announcement.
pub const ANNOUNCEMENT_BYTES_MAX: usize = 1_024;

/// The maximum sequence number and timestamp, which is the largest integer that SQLite can store.
pub const SEQUENCE_MAX: u64 = i64::MAX.unsigned_abs();

/// The maximum manifest version, which is the largest integer that SQLite can store.
pub const MANIFEST_VERSION_MAX: u64 = SEQUENCE_MAX;

/// The maximum number of envelopes with a newer protocol version that a device leaves on its relay,
/// to be read after an upgrade.
pub const HELD_BLOBS_MAX: usize = 100;

/// The maximum number of times that the handler is called for a message, including the first call.
pub const HANDLER_ATTEMPTS_MAX: u32 = 5;

/// The number of malformed frames after which a relay closes the session.
pub const MALFORMED_FRAMES_MAX: u32 = 16;

/// The size of an application message's random id.
pub const APP_MESSAGE_ID_BYTES: usize = 16;

/// The maximum number of paired phones that a member lists in its `DeviceInfo` message.
pub(crate) const DEVICE_INFO_PHONES_MAX: usize = 32;

/// The maximum number of members whose relays serve a group at a time.
pub const GROUP_HOSTS_MAX: usize = 4;

/// The maximum number of servers that a group uses at a time.
pub const GROUP_SERVERS_MAX: usize = 8;

/// The maximum number of choices in a statement about relays, and of member tokens.
pub const RELAY_STATEMENT_ENTRIES_MAX: usize = 2 * GROUP_SERVERS_MAX;

/// The maximum number of addresses that a host states for its relay, besides the outside one.
pub const HOST_ADDRESSES_MAX: usize = 8;

/// The maximum number of ports that a host states besides those for messages.
pub(crate) const HOST_WEB_PORTS_MAX: usize = 2;

/// The maximum size of a message's text: the body limit minus the id and the protobuf headers.
pub const TEXT_BYTES_MAX: usize = BODY_BYTES_MAX - (2 + APP_MESSAGE_ID_BYTES) - (1 + 3);

/// The longest reaction. The longest emoji of Unicode 16 has 35 bytes.
pub(crate) const REACTION_BYTES_MAX: usize = 64;

/// The shortest lifetime of a disappearing message, in seconds.
pub const LIFETIME_S_MIN: u32 = 5;

/// The longest lifetime of a disappearing message, in seconds.
pub const LIFETIME_S_MAX: u32 = 365 * 24 * 60 * 60;

/// The maximum number of message ranges that one receipt acknowledges.
pub const RECEIPT_RANGES_MAX: usize = 128;

/// The most ranges of counters in the holdings beside a query or an answer.
pub const HOLDINGS_RANGES_MAX: usize = 32;

/// The maximum number of sequence numbers in a query or an answer.
pub const QUERY_SEQUENCES_MAX: usize = 256;

/// The maximum number of messages that one `HistoryNotice` lists.
pub(crate) const HISTORY_NOTICE_MESSAGES_MAX: usize = 1_000;

/// The maximum number of earlier messages that are shared with a newly admitted device.
pub const HISTORY_MESSAGES_MAX: u32 = 1_000_000;

/// The version of a link's envelopes in epoch 0.
pub const LINK_ENVELOPE_VERSION: u8 = 1;

/// The version of a link's envelopes after epoch 0.
pub(crate) const LINK_EPOCH_ENVELOPE_VERSION: u8 = 2;

/// The number of link epochs that derive from one seed.
pub const LINK_EPOCH_BLOCK: u32 = 1_024;

/// The most epochs that a link's key moves forward at once.
pub(crate) const LINK_EPOCH_JUMP_MAX: u32 = 1 << 20;

/// Bytes of a link's id, of a mailbox's id and of a payload's id.
pub(crate) const LINK_ID_BYTES: usize = 16;

/// The number of envelopes that a relay stores for each direction of a link's mailbox.
pub const LINK_SLOTS: usize = 64;

/// The maximum number of envelopes that a relay returns for one read of a link's mailbox.
pub const LINK_PAGE_ENVELOPES_MAX: usize = 16;

/// A link's payload is padded to a multiple of this.
pub(crate) const LINK_PADDING_BYTES: usize = 256;

/// The minimum size of a link envelope: one padding block, plus 50 bytes of header and tag.
pub const LINK_ENVELOPE_BYTES_MIN: usize = LINK_PADDING_BYTES + 50;

/// The maximum size of a link envelope that a relay accepts.
pub const LINK_ENVELOPE_BYTES_MAX: usize = 65_536;

/// The maximum size of a link payload: 255 padding blocks, minus the byte that marks its end.
pub const LINK_PAYLOAD_BYTES_MAX: usize = 255 * LINK_PADDING_BYTES - 1;

/// The maximum size of the JSON header in a link payload.
pub(crate) const LINK_HEADER_BYTES_MAX: usize = 2_048;

/// The maximum size of the body in a link payload. It leaves room for the largest header.
pub const LINK_BODY_BYTES_MAX: usize = BODY_BYTES_MAX;

/// The maximum size of a collapse key. A state update replaces an unsent one with the same key.
pub const LINK_COLLAPSE_BYTES_MAX: usize = 128;

/// The maximum sequence number of a link, which is JavaScript's `Number.MAX_SAFE_INTEGER`.
pub const LINK_SEQUENCE_MAX: u64 = (1 << 53) - 1;

/// The highest value that a device accepts when a relay reports a mailbox's last sequence number.
pub const LINK_LAST_MAX: u64 = 1 << 52;

/// The largest step between consecutive sequence numbers that a relay accepts in a link's mailbox.
pub const LINK_JUMP_MAX: u64 = 1 << 24;

/// The longest name in a pairing code, in characters.
pub(crate) const LINK_CODE_NAME_CHARS_MAX: usize = 24;

/// The maximum size of a frame exchanged with a Magic Wormhole mailbox server.
pub const WORMHOLE_FRAME_BYTES_MAX: usize = 4 << 20;

/// The maximum size of Magic Wormhole's app id, side, phase, mailbox id and message id strings.
pub const WORMHOLE_STRING_BYTES_MAX: usize = 256;

/// The maximum number of digits in a nameplate, the number at the start of a wormhole code.
pub(crate) const WORMHOLE_NAMEPLATE_DIGITS_MAX: usize = 40;

/// The maximum sequence number of a wormhole message: JavaScript's `Number.MAX_SAFE_INTEGER`.
pub const WORMHOLE_SEQNUM_MAX: u64 = (1 << 53) - 1;

/// The size of the random nonce that precedes an encrypted wormhole message.
pub(crate) const WORMHOLE_NONCE_BYTES: usize = 24;

/// The number of words in a wormhole code, whether it pairs two devices or transfers a text.
pub(crate) const WORMHOLE_CODE_WORDS: usize = 3;

/// The maximum size of the name in a wormhole's offer of a file or a folder.
pub(crate) const WORMHOLE_OFFER_NAME_BYTES_MAX: usize = 4_096;

/// The maximum number of direct hints that are read. wormhole-rs sends two for each address.
pub const TRANSIT_DIRECT_HINTS_MAX: usize = 32;

/// The maximum number of transit relay endpoints that are read from the other side's hints.
pub const TRANSIT_RELAY_HINTS_MAX: usize = 4;

/// The maximum plaintext of a received transit record. Other clients send 16 KiB.
pub(crate) const TRANSIT_RECORD_BYTES_MAX: usize = 1 << 20;

/// The size of an encrypted chunk of a file transfer. Only the last chunk may be shorter.
pub const CHUNK_BYTES: usize = 1 << 20;

/// The size of the random salt at the start of an encrypted chunk.
pub(crate) const CHUNK_SALT_BYTES: usize = 16;

/// The size that encryption adds to a chunk: the salt, the authentication tag and the signature.
pub(crate) const CHUNK_OVERHEAD_BYTES: usize = CHUNK_SALT_BYTES + TAG_BYTES + SIGNATURE_BYTES;

/// The number of plaintext bytes in a full chunk.
pub const CHUNK_STREAM_BYTES: usize = CHUNK_BYTES - CHUNK_OVERHEAD_BYTES;

/// The maximum number of chunks sent but not yet durable. Only these are resent after a crash.
pub const CHUNKS_IN_FLIGHT_MAX: u32 = 12;

/// The maximum total size of the files in one transfer.
pub const TRANSFER_BYTES_MAX: u64 = 64 << 30;

/// The maximum number of files and folders in one transfer.
pub const TRANSFER_ENTRIES_MAX: usize = 100_000;

/// How deeply the folders of a transfer may be nested.
pub const TRANSFER_DEPTH_MAX: usize = 100;

/// The maximum encoded size of a transfer's list of files and folders.
pub const LISTING_BYTES_MAX: usize = 16 << 20;

/// The maximum size of a file name in a listing, enough for 255 four-byte UTF-8 characters.
pub(crate) const ENTRY_NAME_BYTES_MAX: usize = 1_020;

/// The maximum size of a saved file's name, chosen so that every common file system accepts it.
pub const FILE_NAME_BYTES_MAX: usize = 255;

/// The maximum number of top-level files and folders that a file offer lists by name.
pub const OFFER_ITEMS_MAX: usize = 64;

/// The maximum size of a file offer's caption.
pub const CAPTION_BYTES_MAX: usize = 8 * 1024;

/// The maximum size of a file offer's JPEG thumbnail.
pub const THUMBNAIL_BYTES_MAX: usize = 16 * 1024;

/// The maximum encoded size of a file offer's attributes. The largest offer still fits a message.
pub(crate) const FILE_ATTRIBUTES_BYTES_MAX: usize = 8 * 1024;

const SECOND_MS: u64 = 1_000;
const DAY_MS: u64 = 24 * 60 * 60 * SECOND_MS;

/// How long a `Sync` message stays in the outbox before it counts as failed.
pub const OUTBOX_LIFE_MS: u64 = 30 * DAY_MS;

/// The maximum age of a message that a recipient accepts, measured by the recipient's clock.
pub const REPLAY_WINDOW_MS: u64 = 60 * DAY_MS;

/// The default and maximum time for which a relay stores an undelivered envelope.
pub const RELAY_LIFE_MS_MAX: u64 = 30 * DAY_MS;

/// How long a relay keeps a transfer unless its operator chooses otherwise.
pub const TRANSFER_LIFE_MS: u64 = 30 * DAY_MS;

/// The longest time that a relay keeps a transfer.
pub const TRANSFER_LIFE_MS_MAX: u64 = 30 * DAY_MS;

/// The longest time that the timer of a disappearing message waits for its files.
pub const FILE_TIMER_WAIT_MS_MAX: u64 = 7 * DAY_MS;

/// How long a member's request for files is valid. A member that still wants them then asks again.
pub const FILE_REQUEST_LIFE_MS: u64 = 7 * DAY_MS;

/// How many requests for files a device keeps for each member. It ignores further ones.
pub const FILE_REQUESTS_MAX: u32 = 10_000;

/// How often a device sends a Heartbeat.
pub const HEARTBEAT_INTERVAL_MS: u64 = 25 * SECOND_MS;

/// How long a Receive Session may be silent before either side closes it.
pub const RECEIVE_IDLE_MS: u64 = 75 * SECOND_MS;

/// The timeout for the version prefix and the Noise handshake, on the push and receive ports.
pub const HANDSHAKE_MS: u64 = 10 * SECOND_MS;

/// The maximum duration of a Push Session, measured from accepting the connection.
pub const PUSH_SESSION_MS: u64 = 30 * SECOND_MS;

/// The time after which a link's mailbox expires. Storing an envelope or claiming it renews it.
pub const LINK_MAILBOX_LIFE_MS: u64 = 30 * DAY_MS;

/// How long a link's pairing code is valid, which also limits the duration of the pairing.
pub const LINK_PAIRING_MS: u64 = 5 * 60 * SECOND_MS;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_follow_from_the_noise_message() {
        assert_eq!(FRAME_BYTES_MAX, 65_519);
        assert_eq!(ENVELOPE_BYTES_MAX, 65_482);
        assert_eq!(ENVELOPE_OVERHEAD_BYTES_MAX, 464);
        assert_eq!(SEQUENCE_MAX, (1 << 63) - 1);
        assert_eq!(LINK_PAYLOAD_BYTES_MAX, 65_279);
        assert_eq!(LINK_ENVELOPE_BYTES_MIN, 306);
        const {
            assert!(LINK_BODY_BYTES_MAX + 2 + LINK_HEADER_BYTES_MAX <= LINK_PAYLOAD_BYTES_MAX);
        }
        const { assert!(BODY_BYTES_MAX + ENVELOPE_OVERHEAD_BYTES_MAX <= ENVELOPE_BYTES_MAX) };
    }
}
