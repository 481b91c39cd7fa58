//! The engine's own delays and bounds. Those of the protocol are in `protocol::limit`.

/// The first delay after a failed push.
pub(crate) const BACKOFF_FIRST_MS: u64 = 1_000;

/// The longest delay after failed pushes.
pub const BACKOFF_MAX_MS: u64 = 300_000;

/// The jitter of the push backoff, in per cent in either direction.
pub(crate) const JITTER_PERCENT: u64 = 20;

/// How many pushes or batches may be unanswered on one relay, over all recipients.
pub(crate) const PUSHES_IN_FLIGHT_MAX: usize = 32;

/// How many copies one step may remove from the outbox. A body can have 60 KiB, so clearing a full
/// outbox in one step would make a very large transaction.
pub(crate) const COPIES_REMOVED_AT_ONCE_MAX: usize = 200;

/// How long pushes pause after the relay refused the Transport Version. The refusal isn't
/// authenticated, so it is not treated as final.
pub(crate) const VERSION_RETRY_MS: u64 = 300_000;

/// After this many temporary refusals of a copy that must be sent first (a newcomer's manifest),
/// other manifests stop waiting for it. Otherwise one full inbox could block the group.
pub(crate) const FIRST_COPY_REFUSALS_MAX: u32 = 4;

/// How long a device waits before acknowledging its own run marker. The relay deletes an
/// acknowledged blob, so this gives a clone that uses the same keys time to read the marker too.
pub(crate) const MARKER_HOLD_MS: u64 = 5_000;

/// How long after connecting outgoing messages may wait for the inbox to be read.
pub(crate) const CATCH_UP_MS_MAX: u64 = 30_000;

/// How long outgoing messages wait for a relay to connect once another relay's inbox is read.
pub(crate) const CONNECTING_RELAY_WAIT_MS: u64 = 2_000;

/// Replaces [`CONNECTING_RELAY_WAIT_MS`] for a relay that has connected but delivers nothing, and
/// while only this device's own relay is read, which says nothing about the network's speed.
pub(crate) const SILENT_RELAY_WAIT_MS: u64 = 4_000;

/// How long a disappearing message's timer may be deferred because the app hasn't listed it yet.
pub(crate) const UNLISTED_MS_MAX: u64 = sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

/// The interval between sweeps for expired outbox entries, deduplication rows and held blobs.
pub(crate) const SWEEP_INTERVAL_MS: u64 = 3_600_000;

/// How long a retired or dropped relay stays a route. No relay keeps a blob for longer.
pub(crate) const RETIRED_RELAY_MS: u64 = sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

/// How long a member that has announced nothing is assumed to use several relays.
pub(crate) const UNANNOUNCED_MEMBER_MS: u64 = sealpost_protocol::limit::OUTBOX_LIFE_MS;

/// How often an unchanged statement about relays is sent again, so that a member that returns after
/// months finds one that hasn't expired.
pub(crate) const RELAY_STATEMENT_RENEWAL_MS: u64 = 25 * 24 * 3_600_000;

/// How long after its admission a device lets its admitter pass on the other members' servers.
pub(crate) const RELAY_PASS_ON_MS: u64 = 24 * 3_600_000;

/// The least time between the history's entries that a member stopped and resumed standing in.
pub(crate) const STAND_IN_NOTE_PAUSE_MS: u64 = 3_600_000;

/// The delay after a message handler's first failure. It doubles with each further failure.
pub(crate) const HANDLER_DELAY_FIRST_MS: u64 = 1_000;

/// The longest delay between two attempts of a message handler.
pub(crate) const HANDLER_DELAY_MAX_MS: u64 = 8_000;

/// How long a handler call that began in an earlier session may block the current session's blobs
/// before it is abandoned as hung. The relay delivers older blobs first, so the call's own blob, if
/// it still exists, is redelivered before then.
pub(crate) const RUN_IN_THE_WAY_MS: u64 = 60_000;

/// `heldForUpgrade` is raised at most once per version in this time.
pub(crate) const HELD_ISSUE_INTERVAL_MS: u64 = 60_000;

/// How many versions [`HELD_ISSUE_INTERVAL_MS`] is tracked for. Further versions raise no issue.
pub(crate) const HELD_ISSUE_VERSIONS_MAX: usize = 16;

/// How long a pairing window stays open. The front end that shows the code (the app or the command
/// line) closes it after this time; the state machine never does.
pub const PAIRING_WINDOW_MS: u64 = 600_000;

/// How many secrets of closed pairing windows are kept, to distinguish late requests from guesses.
pub(crate) const SPENT_WINDOWS_MAX: usize = 8;

/// How many requests with the secret of one closed window are answered with a refusal.
pub(crate) const LATE_REQUESTS_MAX: usize = 16;

/// The timeout for rechecking a relay's current address after it has answered at another one.
pub(crate) const FINDING_RECHECK_MS: u64 = 1_000;

/// How long a local address may take to answer when the relay also has a public one.
pub(crate) const FINDING_LOCAL_TRIAL_MS: u64 = 1_500;

/// How many public addresses of a relay are tried. Only a dishonest member sends a second one.
pub(crate) const FINDING_PUBLIC_MAX: usize = 4;

/// The head start that each of a relay's addresses has over the next when they are tried together.
pub(crate) const FINDING_HEAD_START_MS: u64 = 150;

/// How long a listing of the relays waits for a missing one to announce itself.
pub(crate) const FINDING_ONCE_MS: u64 = 1_500;

/// How long the members have to answer a roll call, without the allowance for a proxy.
pub(crate) const ROLL_CALL_MS: u64 = 3_000;

/// How long a short-lived program that reaches no relay searches for another member's.
pub(crate) const FINDING_STAND_IN_MS: u64 = 3_000;

/// How many join requests may be open at once.
pub(crate) const JOIN_REQUESTS_MAX: usize = 32;

/// How many dismissed join requests are remembered, so that a duplicate doesn't prompt again.
pub(crate) const JOIN_REQUESTS_DISMISSED_MAX: usize = 256;

/// How long after an admission leaving asks for confirmation. If two members each admit a device
/// and leave at the same time, the group splits, and no rule can repair that. After this time the
/// others have usually learnt of each other.
pub const LEAVING_WARNING_MS: u64 = 10 * 60 * 1_000;

/// The longest group name that is accepted from another member, in bytes.
pub(crate) const GROUP_NAME_BYTES_MAX: usize = 256;

/// The greatest version of a group's name is this plus the Unix time in ms.
pub(crate) const GROUP_NAME_VERSION_MAX: u64 = (1 << 53) - 1;

/// How long a relay must be unreachable before other addresses are tried.
pub(crate) const SILENT_BEFORE_FINDING_MS: u64 = 3_000;

/// The initial backoff before a relay address that failed is tried again.
pub(crate) const FINDING_PAUSE_FIRST_MS: u64 = 5_000;
/// The limit up to which [`FINDING_PAUSE_FIRST_MS`] doubles.
pub(crate) const FINDING_PAUSE_MAX_MS: u64 = 60_000;

/// The initial backoff shared by all announced addresses after any of them fails. It stops a flood
/// of mDNS announcements from raising the rate of connection attempts.
pub(crate) const FINDING_ANY_PAUSE_FIRST_MS: u64 = 1_000;
/// The limit up to which [`FINDING_ANY_PAUSE_FIRST_MS`] doubles.
pub(crate) const FINDING_ANY_PAUSE_MAX_MS: u64 = 5_000;

/// How many failed relay addresses are remembered for their backoff.
pub(crate) const FINDING_FAILED_MAX: usize = 256;

/// How many connection attempts of a liveness probe must fail before other addresses are tried. A
/// relay is probed when a session with it seems to be up, but mDNS lists it only elsewhere.
///
/// With a single attempt, one refused connection would make a device leave a live relay.
pub(crate) const FINDING_DOUBTS: u32 = 3;
/// The interval between the connection attempts of one liveness probe.
pub(crate) const FINDING_DOUBTS_APART_MS: u64 = 1_500;

/// The minimum time between the last attempt of one liveness probe and the start of the next.
pub(crate) const FINDING_DOUBT_AGAIN_MS: u64 = 60_000;

/// How many other addresses are tried after the relay has failed a liveness probe.
pub(crate) const FINDING_DOUBT_TRIALS_MAX: usize = 8;

/// How long reconnecting may take after a network change before the relay's configured address is
/// tried in parallel.
pub(crate) const FINDING_AFTER_CHANGE_MS: u64 = 1_000;

/// How long after a network change a failure to reach the relay is attributed to that change.
pub(crate) const FINDING_CHANGE_LASTS_MS: u64 = 15_000;

/// How long to wait for an mDNS announcement before offering other ways to choose a relay.
pub(crate) const QUIET_AFTER_MS: u64 = 8_000;

/// The relay test's timeout for connecting to one port. It allows for the TCP retransmissions after
/// one and three seconds.
pub(crate) const RELAY_TEST_PORT_MS: u64 = 7_000;

/// The timeout for every other step of the relay test, which must report a fault within 15 s.
pub(crate) const RELAY_TEST_STEP_MS: u64 = 8_000;

/// The relay test's timeout for the handshake. A relay responds immediately, so this is short
/// enough to leave time for identifying another program on the port within the test's 15 s.
pub(crate) const RELAY_TEST_GREETING_MS: u64 = 5_000;

/// The relay test's timeout for reading the relay's clock from its web port.
pub(crate) const RELAY_TEST_WEB_MS: u64 = 4_000;

/// The relay test's timeout for a probe that identifies another program on a relay's port.
pub(crate) const RELAY_TEST_PROGRAM_MS: u64 = 1_000;

/// How many announced relays are listed.
pub(crate) const ANNOUNCED_RELAYS_MAX: usize = 64;

/// How many addresses of one announced relay are listed.
pub(crate) const ANNOUNCED_ADDRESSES_MAX: usize = 8;

/// How many mDNS services are kept for each relay key that a group uses. They don't count towards
/// [`ANNOUNCED_RELAYS_MAX`].
pub(crate) const ANNOUNCED_SERVICES_MAX: usize = 16;

/// How many addresses of one service are kept.
pub(crate) const ANNOUNCED_SERVICE_ADDRESSES_MAX: usize = 16;

/// The delay before the next attempt of a message handler: 1, 2, 4, 8 s.
#[must_use]
pub(crate) fn handler_delay_ms(attempts_failed: u32) -> u64 {
    doubled_ms(
        HANDLER_DELAY_FIRST_MS,
        attempts_failed.saturating_sub(1),
        HANDLER_DELAY_MAX_MS,
    )
}

/// The delay before a failed push is retried, without jitter.
#[must_use]
pub(crate) fn backoff_ms(failures: u32) -> u64 {
    doubled_ms(BACKOFF_FIRST_MS, failures, BACKOFF_MAX_MS)
}

/// The first delay before a transfer tries again.
pub(crate) const TRANSFER_RETRY_FIRST_MS: u64 = 250;

/// The limit up to which [`TRANSFER_RETRY_FIRST_MS`] doubles.
pub(crate) const TRANSFER_RETRY_MAX_MS: u64 = 10_000;

/// After this many failed attempts, a transfer waits [`TRANSFER_RETRY_LATE_MS`] between them.
pub(crate) const TRANSFER_QUICK_RETRIES: u32 = 60;

/// The retry delay of a transfer that has used up its [`TRANSFER_QUICK_RETRIES`].
pub(crate) const TRANSFER_RETRY_LATE_MS: u64 = 120_000;

/// The jitter of a transfer's retry delays, in per cent in either direction.
pub(crate) const TRANSFER_RETRY_JITTER_PERCENT: u64 = 20;

/// How long a device waits for a member's answer or next chunk before it also asks another member.
pub(crate) const MEMBER_WAIT_MS: u64 = 15_000;

/// How long a device waits for an upload that the author has promised before it asks again.
pub(crate) const FIRST_UPLOAD_WAIT_MS: u64 = 600_000;

/// The longest time until a member is asked again whose upload is on a relay out of reach.
pub(crate) const UNREACHED_UPLOAD_WAIT_MS_MAX: u64 = 86_400_000;

/// The shortest time between two reports of a transfer's progress.
pub(crate) const TRANSFER_PROGRESS_MS: u64 = 200;

/// The time over which a transfer's speed is averaged.
pub(crate) const TRANSFER_SPEED_WINDOW_MS: u64 = 5_000;

/// How long a receipt is delayed, so that it can cover further messages.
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

/// How many consecutive receipt requests go to a member that isn't known to support receipts.
pub(crate) const RECEIPT_PROBES_MAX: u32 = 12;

/// How many messages one read receipt marks.
pub(crate) const READ_RECEIPT_MESSAGES_MAX: u64 = 1_000;

/// How many times a lost message is resent.
pub(crate) const RESEND_ATTEMPTS_MAX: u32 = 8;

/// How many resent messages may be in flight to one member at once.
pub(crate) const RESENDS_AT_ONCE_MAX: usize = 128;

/// How many of the latest messages are sent again if they are lost.
pub(crate) const RESEND_HISTORY_MAX: u64 = 10_000;

/// How long copies may go without a confirmation before they are pushed to all reachable relays.
pub(crate) const SPREAD_AFTER_MS: u64 = 5_000;

/// A member that is heard on two relays within this time is written to on the preferred one.
pub(crate) const HEARD_TOGETHER_MS: u64 = 2_000;

/// How long a member counts as answering on a relay after it was heard there.
pub(crate) const HEARD_LATELY_MS: u64 = 3_600_000;

/// The precision with which the time of a member's last envelope is stored.
pub(crate) const CONTACT_PRECISION_MS: u64 = 3_600_000;

/// How long a member may leave a copy unanswered before others stop waiting for it.
pub(crate) const ANSWER_OVERDUE_MS: u64 = 24 * 3_600_000;

/// How long a member may leave a copy unanswered before the user is told.
pub(crate) const SILENT_AFTER_MS: u64 = 7 * 24 * 3_600_000;

/// The least time between finding an answer overdue and telling the user.
pub(crate) const SILENCE_RECHECK_MS: u64 = 3_600_000;

/// How often a device whose uploads find no room tells the other members.
pub(crate) const NO_ROOM_NOTICE_INTERVAL_MS: u64 = 3_600_000;

/// After how many copies a query follows, whatever its backoff.
pub(crate) const COPIES_PER_QUERY: u32 = 64;

/// How many successive losses on a relay lengthen the backoff of its queries, to about 5 minutes.
pub(crate) const QUERY_LOSSES_MAX: u32 = 4;

/// How many answers for one member are held while this device catches up.
pub(crate) const HELD_ANSWERS_MAX: usize = 512;

/// How many copies must be queued for one recipient and relay before batches are worth asking for.
pub(crate) const BACKLOG_COPIES_MIN: usize = 4;

/// How often an ending group tries a connected relay with copies that another relay already has.
pub(crate) const ENDING_ATTEMPTS_MAX: u32 = 3;

/// How long a member may leave a message unconfirmed before its files give way on a full relay.
pub(crate) const ABSENT_AFTER_MS: u64 = 60_000;

/// How long a recipient leaves a large transfer to its user before it downloads it: a week.
pub(crate) const CUSTODY_DELAY_MS: u64 = 7 * 24 * 3_600_000;

/// How often a copy that didn't fit on the disk is tried again.
pub(crate) const CUSTODY_RETRY_MS: u64 = 3_600_000;

/// How long the profile keeps its copy of files that also exist as ordinary files: 30 days.
pub(crate) const COPY_KEPT_MS: u64 = 30 * 24 * 60 * 60 * 1_000;

/// How often the copies that couldn't be dropped are looked at again.
pub(crate) const COPY_SWEEP_INTERVAL_MS: u64 = COPY_KEPT_MS;

/// How long an actor pauses after the first failure of its store, and at most.
pub(crate) const STORE_BACKOFF_FIRST_MS: u64 = 1_000;
pub(crate) const STORE_BACKOFF_MAX_MS: u64 = 60_000;

/// Exponential backoff: `first_ms` doubled `times` times, but at most `most_ms`.
pub(crate) fn doubled_ms(first_ms: u64, times: u32, most_ms: u64) -> u64 {
    let factor = 1_u64.checked_shl(times).unwrap_or(u64::MAX);
    first_ms.saturating_mul(factor).min(most_ms)
}

/// Applies jitter of up to `percent` per cent in either direction, derived from `random`.
pub(crate) const fn jittered_ms(delay_ms: u64, percent: u64, random: u64) -> u64 {
    let spread_ms = delay_ms.saturating_mul(percent) / 100;
    let offset_ms = random % spread_ms.saturating_mul(2).saturating_add(1);
    delay_ms.saturating_sub(spread_ms).saturating_add(offset_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An overflow after many failures must not turn the backoff into rapid retries.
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
