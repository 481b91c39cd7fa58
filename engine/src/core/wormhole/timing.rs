//! The wormhole client's own delays and bounds.

const SECOND_MS: u64 = 1_000;

/// The first delay before a lost connection is opened again; each next one is half longer.
pub(crate) const RECONNECT_FIRST_MS: u64 = SECOND_MS;

/// The longest of these delays.
pub(crate) const RECONNECT_MAX_MS: u64 = 60 * SECOND_MS;

/// How often the server is asked whether it is still there.
pub(crate) const PING_INTERVAL_MS: u64 = 30 * SECOND_MS;

/// How long a connection may be silent.
pub(crate) const SILENCE_MS: u64 = 75 * SECOND_MS;

/// How often leaving a mailbox is tried; the server forgets it anyhow.
pub(crate) const CLOSE_ATTEMPTS_MAX: u32 = 3;

/// The most own messages whose echo hasn't come.
pub(crate) const OUTBOX_ROWS_MAX: usize = 1_024;

/// The most own messages of a lasting wormhole that the peer isn't known to have.
pub(crate) const KEPT_ROWS_MAX: usize = 4_096;

/// The most bytes of them: they are in memory too.
pub(crate) const KEPT_BYTES_MAX: usize = 8 << 20;

/// So many new ones at the server, and it is asked which of them the peer has.
pub(crate) const LOOK_ROWS: usize = 512;

/// After so long it is asked anyhow; each time that nothing new is learnt, twice as long.
pub(crate) const LOOK_FIRST_MS: u64 = 2 * SECOND_MS;

/// The longest of these times.
pub(crate) const LOOK_MAX_MS: u64 = 60 * 60 * SECOND_MS;

/// How long the peer is waited for at the end of a lasting wormhole; it isn't told after that.
pub(crate) const ENDING_MAX_MS: u64 = 30 * 24 * 60 * 60 * SECOND_MS;

/// The most messages that are held until their turn; the server still has the rest.
pub(crate) const HELD_MESSAGES_MAX: usize = 1_000;

/// The most bytes of them.
pub(crate) const HELD_BYTES_MAX: usize = 4 << 20;

/// What a frame around a body takes.
pub(crate) const FRAME_OVERHEAD_BYTES: usize = 1_024;

/// How long a typed code is good for, as long as the window behind it.
pub const CODE_LIFE_MS: u64 = 10 * 60 * SECOND_MS;

/// How long a relay that was reached may take to replay the first message of an invitation's giver.
pub(crate) const GIVER_TIMEOUT_MS: u64 = 8 * SECOND_MS;

/// How long an offer of files waits for the recipient's decision.
pub(crate) const OFFER_LIFE_MS: u64 = 10 * 60 * SECOND_MS;

/// How long a side whose transit connection has failed waits for the peer to give a reason.
pub(crate) const REASON_TIMEOUT_MS: u64 = 5 * SECOND_MS;
