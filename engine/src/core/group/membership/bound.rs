//! The limits and delays of the membership rule (`docs/wire/membership.md`).
//!
//! Limits of the wire format (32 members, 2^63-1) are in `sealpost_protocol::limit`.

const SECOND_MS: u64 = 1_000;
pub(super) const DAY_MS: u64 = 24 * 60 * 60 * SECOND_MS;

/// Compaction starts when more manifests than this are stored, whether accepted or parked.
///
/// In measurements of an earlier form of the rule, keeping 24 lost nothing, but keeping 12 did.
pub(super) const KNOWN_MAX: usize = 256;

/// How many manifests remain after a compaction.
pub(super) const KNOWN_KEPT: usize = 192;

/// Once this many manifests are parked (stored but not accepted), non-members can't add more.
pub(super) const PARKED_MAX: usize = 64;

/// How many manifests from authors other than its admitter a device buffers before it is admitted.
///
/// This leaves room for 64 from members, and 32 more for authors that flood.
pub(crate) const BUFFERED_MANIFESTS_MAX: usize = 96;

/// How many buffered manifests may come from one author: enough for two merges and their ancestors.
/// With a limit of eight, a joiner missed its own removal in one of 1,654 stress simulations.
pub(super) const BUFFERED_PER_AUTHOR_MAX: usize = 16;

/// How many manifests from its admitter a joining device buffers, in addition to the others.
pub(super) const BUFFERED_BY_ADMITTER_MAX: usize = 16;

/// How many ancestors of its admission manifest a newcomer is sent.
pub(super) const ANCESTORS_MAX: usize = 4;

/// How many ancestors follow a new manifest to a member that was never sent them.
pub(super) const UNSENT_ANCESTORS_MAX: usize = 8;

/// For how many of the most recently removed keys a proof of removal is kept and sent to newcomers.
pub(super) const PROVEN_KEYS_MAX: usize = 16;

/// Once a group has removed this many keys, it admits no more devices.
pub(super) const TOMBS_MAX: usize = 4_096;

/// How many removals of one key by other devices are recorded.
pub(super) const REMOVALS_PER_KEY_MAX: usize = 64;

/// How many leaves are recorded for one key. An honest device leaves only once.
pub(super) const LEAVES_PER_KEY_MAX: usize = 16;

/// How many keys that were ever listed are remembered, to check who may destroy the group.
pub(super) const KEYS_HELD_MAX: usize = 16_384;

/// By how much a received manifest's version may exceed the highest accepted version.
pub(super) const VERSION_JUMP_MAX: u64 = 10_000;

/// The maximum number of merges issued each time the merge timer fires.
pub(super) const MERGES_PER_FIRING_MAX: usize = 6;

/// How many unconfirmed keys a device removes in 24 hours; a restart resets the count. A single
/// merge may exceed this if its parent lists more, and is then the only such merge that day.
pub(super) const CLOSINGS_PER_DAY_MAX: usize = 16;

/// How many unconfirmed keys a device queries in 24 hours; a restart resets the count.
pub(super) const QUESTIONS_PER_DAY_MAX: usize = 16;

/// The merge delay for each member ranked before this device, and also the range of the jitter.
pub(super) const MERGE_DELAY_MS: u64 = 20 * SECOND_MS;

/// How long a key must be unconfirmed before it is queried.
pub(super) const ASK_AFTER_MS: u64 = DAY_MS / 2;

/// How long a key must be unconfirmed before a merge may remove it.
pub(super) const CLOSE_AFTER_MS: u64 = DAY_MS;

/// The range of the per-device offset that is added to [`ASK_AFTER_MS`] and [`CLOSE_AFTER_MS`].
pub(super) const CLOSE_SPREAD_MS: u64 = DAY_MS / 2;

/// How many manifests, besides its anchor, a queried device sends as evidence of its membership.
pub(super) const EVIDENCE_MAX: usize = 8;

/// The grace period after a device's removal, during which its manifests are still processed.
pub(super) const REMOVED_ISSUER_GRACE_MS: u64 = 30 * DAY_MS;

/// How long a device stays unconfirmed before it leaves. This allows for a delayed admission, but
/// ends well within its removed admitter's grace period, after which its leave would be ignored.
pub(super) const GIVE_UP_AFTER_MS: u64 = REMOVED_ISSUER_GRACE_MS / 2;

/// How long since its start an unconfirmed device must have been online with an empty inbox before
/// it leaves. By then it has read any admission that was waiting on the relay.
pub(super) const GIVE_UP_DRAINED_MS: u64 = 6 * DRAINED_STEP_MS;

/// The most that one timer call counts towards [`GIVE_UP_DRAINED_MS`], in case the clock jumps.
pub(super) const DRAINED_STEP_MS: u64 = 60 * 60 * SECOND_MS;
