//! The engine's own delays and bounds. Those of the protocol are in `protocol::limit`.

/// The first delay after a failed push.
pub const BACKOFF_FIRST_MS: u64 = 1_000;

/// The longest delay after failed pushes.
pub const BACKOFF_MAX_MS: u64 = 300_000;

/// How far a delay is moved at random, in per cent to either side.
pub const JITTER_PERCENT: u64 = 20;

/// How many pushes may be unanswered at once, over all recipients.
pub const PUSHES_IN_FLIGHT_MAX: usize = 32;

/// How many copies are given up or taken back in one step, for whatever reasons. Each takes its rows with it, and a
/// body has up to 60 KiB: all of a full outbox at once would be a transaction as large as that.
pub const COPIES_REMOVED_AT_ONCE_MAX: usize = 200;

/// How long pushes pause after the relay refused the Transport Version. The refusal isn't
/// authenticated, so it is not treated as final.
pub const VERSION_RETRY_MS: u64 = 300_000;

/// After how many temporary refusals of the copy that goes first the others stop waiting for
/// it: a newcomer whose inbox is full mustn't hold up a group.
pub const FIRST_COPY_REFUSALS_MAX: u32 = 4;

/// How long the marker of this run stays unacknowledged: whoever else is connected under the
/// same key reads it meanwhile, and the relay deletes it at the first acknowledgement.
pub const MARKER_HOLD_MS: u64 = 5_000;

/// How long messages wait for the inbox to be read, from the start of a Receive Session.
pub const CATCH_UP_MS_MAX: u64 = 30_000;

/// How long a message's timer waits for its first listing: as long as a relay could have kept it.
pub(crate) const UNLISTED_MS_MAX: u64 = sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

/// How often expired entries, dedup rows and held blobs are looked for.
pub const SWEEP_INTERVAL_MS: u64 = 3_600_000;

/// The delay after the first failed attempt of a message handler; it doubles with each.
pub const HANDLER_DELAY_FIRST_MS: u64 = 1_000;

/// The longest delay between two attempts of a message handler.
pub const HANDLER_DELAY_MAX_MS: u64 = 8_000;

/// How long a run of the message handler that outlived its session may hold up the blobs of
/// the next one, before it is taken to hang. The relay delivers what waits first, so its own
/// blob comes before that if there still is one.
pub const RUN_IN_THE_WAY_MS: u64 = 60_000;

/// `heldForUpgrade` is raised at most once per version in this time.
pub const HELD_ISSUE_INTERVAL_MS: u64 = 60_000;

/// For how many versions that interval is remembered; beyond it nothing is raised.
pub const HELD_ISSUE_VERSIONS_MAX: usize = 16;

/// How many delivered blobs may wait for their decision before the shell stops reading.
pub const INBOX_WAITING_MAX: usize = 256;

/// How long a pairing window stays open. The front end that shows the code (the app or the command
/// line) closes it after this time; the state machine never does.
pub const PAIRING_WINDOW_MS: u64 = 600_000;

/// How many spent pairing secrets are remembered, to tell who comes too late from who guesses.
pub const SPENT_WINDOWS_MAX: usize = 8;

/// How many requests with the secret of one closed window are answered with a refusal.
pub(crate) const LATE_REQUESTS_MAX: usize = 16;

/// How long a relay that answered at another address is given to answer at its present one.
pub(crate) const FINDING_RECHECK_MS: u64 = 1_000;

/// How long a local address may take to answer when the relay also has a public one.
pub(crate) const FINDING_LOCAL_TRIAL_MS: u64 = 1_500;

/// How many public addresses of a relay are tried. Only a dishonest member sends a second one.
pub(crate) const FINDING_PUBLIC_MAX: usize = 4;

/// How many join requests may be open at once.
pub const JOIN_REQUESTS_MAX: usize = 32;

/// How many dismissed join requests a window remembers, so that a repeated blob doesn't ask
/// again.
pub const JOIN_REQUESTS_DISMISSED_MAX: usize = 256;

/// How long after an admission leaving asks for confirmation. If two members each admit a device
/// and leave at the same time, the group splits, and no rule can repair that. After this time the
/// others have usually learnt of each other.
pub const LEAVING_WARNING_MS: u64 = 10 * 60 * 1_000;

/// The longest name of a group that is taken from another member, in bytes.
pub const GROUP_NAME_BYTES_MAX: usize = 256;

/// The greatest version of a group's name that release 0.1 accepts. Later releases add the Unix
/// time in ms to it.
pub const GROUP_NAME_VERSION_MAX: u64 = (1 << 53) - 1;

/// How long a relay is silent before it is looked for elsewhere.
pub const SILENT_BEFORE_FINDING_MS: u64 = 3_000;

/// How long after a trial of an address in vain the next one follows, at first and at most.
pub const FINDING_PAUSE_FIRST_MS: u64 = 5_000;
/// See [`FINDING_PAUSE_FIRST_MS`].
pub const FINDING_PAUSE_MAX_MS: u64 = 60_000;

/// How long after a trial of any announced address in vain the next announced one is tried, at
/// first and at most: whoever announces without end decides where to, and not how often.
pub const FINDING_ANY_PAUSE_FIRST_MS: u64 = 1_000;
/// See [`FINDING_ANY_PAUSE_FIRST_MS`].
pub const FINDING_ANY_PAUSE_MAX_MS: u64 = 5_000;

/// How many addresses that were tried in vain are remembered.
pub const FINDING_FAILED_MAX: usize = 256;

/// How often in a row a relay with which a session is up has to keep silent before it is looked
/// for elsewhere, and how far apart.
///
/// With a single probe, one refused connection would make a device leave a live relay.
pub const FINDING_DOUBTS: u32 = 3;
/// See [`FINDING_DOUBTS`].
pub const FINDING_DOUBTS_APART_MS: u64 = 1_500;

/// How long after the last question of one liveness probe the next liveness probe may begin.
pub const FINDING_DOUBT_AGAIN_MS: u64 = 60_000;

/// How many addresses are tried after a liveness probe that held.
pub const FINDING_DOUBT_TRIALS_MAX: usize = 8;

/// How long after a change of the network a session may take before the address that was given
/// is tried beside it.
pub const FINDING_AFTER_CHANGE_MS: u64 = 1_000;

/// For how long a change of the network explains that the relay isn't reached.
pub const FINDING_CHANGE_LASTS_MS: u64 = 15_000;

/// After how long without any announcement the local network counts as quiet, so that other
/// ways are offered.
pub const QUIET_AFTER_MS: u64 = 8_000;

/// How long connecting to one port of a relay may take while it is tested. A system asks after
/// one and three seconds again.
pub const RELAY_TEST_PORT_MS: u64 = 7_000;

/// How long every other step of testing a relay may take. The whole has to name one fault
/// within fifteen seconds.
pub const RELAY_TEST_STEP_MS: u64 = 8_000;

/// How long whatever answers at a port of a relay may take to greet. A relay does so at once, and
/// who doesn't is asked what else it is within the same fifteen seconds.
pub const RELAY_TEST_GREETING_MS: u64 = 5_000;

/// How long the web door of a relay may take to say what time it is.
pub const RELAY_TEST_WEB_MS: u64 = 4_000;

/// How long a program that isn't a relay gets to say what it is.
pub const RELAY_TEST_PROGRAM_MS: u64 = 1_000;

/// How many announced relays are listed.
pub const ANNOUNCED_RELAYS_MAX: usize = 64;

/// How many addresses of one announced relay are listed.
pub const ANNOUNCED_ADDRESSES_MAX: usize = 8;

/// How many services with the key of one relay that a group looks for are kept, beside those of
/// all others.
pub const ANNOUNCED_SERVICES_MAX: usize = 16;

/// How many addresses of one service are kept.
pub const ANNOUNCED_SERVICE_ADDRESSES_MAX: usize = 16;

/// The delay before the next attempt of a message handler: 1, 2, 4, 8 s.
#[must_use]
pub fn handler_delay_ms(attempts_failed: u32) -> u64 {
    doubled_ms(
        HANDLER_DELAY_FIRST_MS,
        attempts_failed.saturating_sub(1),
        HANDLER_DELAY_MAX_MS,
    )
}

/// The delay before the next push, before it is moved at random.
#[must_use]
pub fn backoff_ms(failures: u32) -> u64 {
    doubled_ms(BACKOFF_FIRST_MS, failures, BACKOFF_MAX_MS)
}

/// The first delay before a transfer tries again.
pub(crate) const TRANSFER_RETRY_FIRST_MS: u64 = 250;

/// The delay doubles up to this.
pub(crate) const TRANSFER_RETRY_MAX_MS: u64 = 10_000;

/// After this many failed attempts, a transfer waits [`TRANSFER_RETRY_LATE_MS`] between them.
pub(crate) const TRANSFER_QUICK_RETRIES: u32 = 60;

/// The delay of a transfer that has been stuck for long.
pub(crate) const TRANSFER_RETRY_LATE_MS: u64 = 120_000;

/// How far those delays are moved at random, to either side.
pub(crate) const TRANSFER_RETRY_JITTER_PERCENT: u64 = 20;

/// The shortest time between two reports of a transfer's progress.
pub(crate) const TRANSFER_PROGRESS_MS: u64 = 200;

/// The time over which a transfer's speed is averaged.
pub(crate) const TRANSFER_SPEED_WINDOW_MS: u64 = 5_000;

/// How long a receipt waits for further messages.
pub(crate) const RECEIPT_DELAY_MS: u64 = 200;

/// The shortest time between two receipts to one author.
pub(crate) const RECEIPT_INTERVAL_MS: u64 = 2_000;

/// How many ranges of a receipt the next one repeats, in case it was lost.
pub(crate) const RECEIPT_RANGES_REPEATED: usize = 16;

/// How long an author waits before it asks for a receipt. The delay grows fourfold with each
/// unanswered request.
pub(crate) const RECEIPT_REQUEST_FIRST_MS: u64 = 5_000;

/// The longest delay between two requests for a receipt.
pub(crate) const RECEIPT_REQUEST_MAX_MS: u64 = 24 * 60 * 60 * 1_000;

/// How many requests in a row a member gets that hasn't announced whether it sends receipts.
pub(crate) const RECEIPT_PROBES_MAX: u32 = 12;

/// How many messages one read receipt marks.
pub(crate) const READ_RECEIPT_MESSAGES_MAX: u64 = 1_000;

/// How often a lost message is sent again.
pub(crate) const RESEND_ATTEMPTS_MAX: u32 = 8;

/// How many lost messages are on their way to one member at once.
pub(crate) const RESENDS_AT_ONCE_MAX: usize = 128;

/// How many of the latest messages are sent again if they are lost.
pub(crate) const RESEND_HISTORY_MAX: u64 = 10_000;

/// Exponential backoff: `first_ms` doubled `times` times, but at most `most_ms`.
pub(crate) fn doubled_ms(first_ms: u64, times: u32, most_ms: u64) -> u64 {
    let factor = 1_u64.checked_shl(times).unwrap_or(u64::MAX);
    first_ms.saturating_mul(factor).min(most_ms)
}

/// Moves a delay by up to `percent` per cent in either direction, as `random` selects.
pub(crate) const fn jittered_ms(delay_ms: u64, percent: u64, random: u64) -> u64 {
    let spread_ms = delay_ms.saturating_mul(percent) / 100;
    let offset_ms = random % spread_ms.saturating_mul(2).saturating_add(1);
    delay_ms.saturating_sub(spread_ms).saturating_add(offset_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A number of failures that overflows is no reason to hammer.
    #[test]
    fn a_delay_never_shrinks_however_often_it_is_doubled() {
        let delays: Vec<_> = (0..300)
            .map(|times| doubled_ms(1_000, times, 600_000))
            .collect();
        assert!(delays.is_sorted());
        assert_eq!(delays[..3], [1_000, 2_000, 4_000]);
        assert_eq!(delays[299], 600_000);
    }
}
