//! The inbox: queues the blobs that the relays delivered, to be processed one at a time.
//!
//! It tracks the current *run* (one call of the message handler), and checks each envelope's
//! version, signature and age. [`super::device`] then acts on the message according to its tag.
//!
//! Invariants:
//! - The blobs of a session are processed in the order of delivery. Each relay has at most one
//!   session, and all sessions share one queue.
//! - Every processed blob is acknowledged or held, and only after the result has been committed.
//! - When a session ends, its blobs are dropped, because the relay delivers them again. A running
//!   handler continues. If it succeeds, the redelivered blob is treated as a duplicate.
//! - Such a run is abandoned only if the same relay redelivers its message first, or if it blocks
//!   other blobs for too long. The relay may then have dropped the blob, so the message is retried
//!   from memory.
//! - A message whose handler succeeded or gave up is recorded before its blob is acknowledged, and
//!   is never passed to the handler again while a copy of it could pass the Replay Window.
//!
//! The rules are in `docs/wire/delivery.md`.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use sealpost_protocol::envelope::{MessageTag, OpenedEnvelope, Received};
use sealpost_protocol::key::{NoisePublic, NoiseSecret, SigningPublic};
use sealpost_protocol::limit::{HANDLER_ATTEMPTS_MAX, REPLAY_WINDOW_MS};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::wrapper::PrekeyId;
use sha2::{Digest as _, Sha256};

pub(in crate::core) use self::deferred::Deferred;
pub(in crate::core) use self::duplicates::Novelty;
use super::issue::{DeliveryIssue, HandlerError, Unreadable};
use super::message::Message;
use super::receipts::member_clock::is_too_old;
use super::step::{Change, Effect, HandlerRun, Lookup, LookupError, SessionId, Step};
use crate::core::timing;

mod deferred;
mod duplicates;
pub(super) mod held;

#[derive(Default)]
pub(in crate::core) struct Inbox {
    has_handler: bool,
    /// The sessions that are up.
    sessions: BTreeMap<NoisePublic, SessionId>,
    waiting: VecDeque<Blob>,
    /// How many blobs at the front of `waiting` have been checked by `check_redelivery`.
    searched: usize,
    running: Option<Running>,
    last_run: u64,
    /// The messages marked as handled in the pending step, which the store doesn't show yet.
    recorded: BTreeSet<MessageId>,
}

pub(in crate::core) struct Blob {
    pub(super) at: BlobRef,
    pub(super) envelope: Vec<u8>,
    pub(super) outcome: ReadOutcome,
}

/// The session and blob id needed to acknowledge a delivered blob.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::core) struct BlobRef {
    pub(super) session: SessionId,
    pub(super) blob: u64,
}

/// The message that the handler is processing, or that is waiting for a retry.
struct Running {
    run: HandlerRun,
    /// The blob to acknowledge, or `None` once the session that delivered it has ended.
    at: Option<BlobRef>,
    /// The relay that delivered the message.
    relay: Option<NoisePublic>,
    message: Message,
    attempts: u32,
    /// When to retry after a failed attempt. `None` while an attempt is running.
    retry_at_ms: Option<u64>,
    /// When this run, left over from an ended session, began to block other sessions' blobs.
    blocking_since_ms: Option<u64>,
}

/// The result of decrypting and checking a blob, before any membership check.
pub(crate) enum ReadOutcome {
    /// The envelope has a newer protocol version than this device supports, or is still wrapped.
    Newer { version: u32 },
    /// The envelope is malformed, has expired or has an outdated version.
    Unusable(Unreadable),
    /// The envelope was decrypted and has a valid signature. The id is that of its wrapper's prekey.
    Opened(OpenedEnvelope, Option<PrekeyId>),
}

/// A message whose handler has succeeded or has failed its last attempt.
pub(in crate::core) struct Handled {
    pub(super) message: Message,
    /// The blob to acknowledge, if the session that delivered it is still up.
    pub(super) at: Option<BlobRef>,
    /// The last error, if the handler gave up.
    pub(super) gave_up: Option<HandlerError>,
}

/// Decrypts an envelope and checks its version and signature. This is about half the work of
/// receiving and needs no state, so the session does it while the actor stores earlier blobs.
pub(crate) fn read(envelope: &[u8], secret: &NoiseSecret) -> ReadOutcome {
    let malformed = ReadOutcome::Unusable(Unreadable::Malformed);
    match Received::decode(envelope) {
        Err(_) => malformed,
        Ok(Received::Newer { version }) => ReadOutcome::Newer { version },
        Ok(Received::Older) => ReadOutcome::Unusable(Unreadable::SenderOutdated),
        Ok(Received::Current(sealed)) => sealed
            .open(secret)
            .map_or(malformed, |opened| ReadOutcome::Opened(opened, None)),
    }
}

impl ReadOutcome {
    /// Rejects an envelope that is older than the Replay Window.
    pub(super) fn check_age(self, now_ms: u64) -> Self {
        match self {
            Self::Opened(opened, _) if is_too_old(opened.timestamp_ms, now_ms) => {
                Self::Unusable(Unreadable::Expired)
            }
            outcome => outcome,
        }
    }
}

/// Returns when a deduplication record may be deleted: once a replay would be rejected as too old.
pub(super) fn keep_until_ms(handled_at_ms: u64, timestamp_ms: u64) -> u64 {
    handled_at_ms
        .max(timestamp_ms)
        .saturating_add(REPLAY_WINDOW_MS)
}

/// Returns the key under which the deduplication table records a control message with this `detail`.
pub(super) fn control_key(id: &MessageId, detail: &[u8]) -> MessageId {
    let hash = Sha256::new()
        .chain_update(id.as_bytes())
        .chain_update(detail);
    MessageId::from_bytes(hash.finalize().into())
}

/// Returns the key that tells a control message from others with its id. The record outlives a
/// deletion, so it must not depend on a `Sync`'s content. Manifests are stamped anew at each push.
fn repeat_key(opened: &OpenedEnvelope) -> MessageId {
    let id = opened.message_id();
    match opened.tag {
        MessageTag::Sync => control_key(&id, &opened.timestamp_ms.to_be_bytes()),
        _ => control_key(&id, &opened.body),
    }
}

impl Inbox {
    pub(super) const fn set_handler(&mut self, is_set: bool) {
        self.has_handler = is_set;
    }

    pub(super) const fn has_handler(&self) -> bool {
        self.has_handler
    }

    /// Starts a session with `relay`, which replaces any earlier one.
    pub(super) fn start_session(&mut self, relay: NoisePublic, session: SessionId) {
        if let Some(earlier) = self.session_on(relay) {
            self.end_session(earlier);
        }
        self.sessions.insert(relay, session);
    }

    /// Ends `session` and drops its unprocessed blobs. A running handler continues.
    pub(super) fn end_session(&mut self, session: SessionId) {
        let Some(relay) = self.relay_of(session) else {
            return;
        };
        self.sessions.remove(&relay);
        self.waiting.retain(|blob| blob.at.session != session);
        self.searched = 0;
        if let Some(running) = &mut self.running {
            running.at.take_if(|at| at.session == session);
            if self.waiting.is_empty() {
                running.blocking_since_ms = None;
            }
        }
    }

    /// Ends every session that is up.
    pub(super) fn end_any_session(&mut self) {
        while let Some(&session) = self.sessions.values().next() {
            self.end_session(session);
        }
    }

    /// Asks the shell for a new session, so that unacknowledged blobs are redelivered in order.
    pub(super) fn restart_session(&mut self, session: SessionId, step: &mut Step) {
        if self.is_up(session) {
            self.end_session(session);
            step.effects.push(Effect::RestartSession(session));
        }
    }

    /// Queues a delivered blob. A blob from an ended session is dropped, as the relay redelivers
    /// it.
    pub(super) fn add(&mut self, at: BlobRef, envelope: Vec<u8>, outcome: ReadOutcome) {
        if self.is_up(at.session) {
            self.waiting.push_back(Blob {
                at,
                envelope,
                outcome,
            });
        }
    }

    /// Searches newly delivered blobs for the message whose handler run has outlived its session.
    /// If that message is waiting for a retry, the new blob becomes the one to acknowledge. If the
    /// handler is still running, it is assumed to hang: the run is abandoned and the blob starts a
    /// new one. Call this after a batch of inputs, so that a handler result in the batch counts.
    ///
    /// Another relay's copy of the message is no sign of a hung handler, and waits for its turn.
    pub(super) fn check_redelivery(&mut self, step: &mut Step) {
        let from = std::mem::replace(&mut self.searched, self.waiting.len());
        let Some(running) = self.running.as_mut().filter(|running| running.at.is_none()) else {
            return;
        };
        let id = running.message.id;
        let session = running.relay.and_then(|relay| self.sessions.get(&relay));
        let is_match = |blob: &Blob| match &blob.outcome {
            ReadOutcome::Opened(opened, _) => {
                session == Some(&blob.at.session) && opened.message_id() == id
            }
            _ => false,
        };
        let Some(place) = self.waiting.iter().skip(from).position(is_match) else {
            return;
        };
        if running.retry_at_ms.is_some() {
            let found = self.waiting.remove(from.saturating_add(place));
            running.at = found.map(|blob| blob.at);
            self.searched = self.waiting.len();
        } else {
            step.effects.push(Effect::AbandonHandler(running.run));
            self.running = None;
        }
    }

    /// Takes the next blob, unless the previous message is still being handled.
    pub(super) fn take_next(&mut self) -> Option<Blob> {
        if self.running.is_some() {
            return None;
        }
        self.searched = self.searched.saturating_sub(1);
        self.waiting.pop_front()
    }

    pub(super) fn run_handler(&mut self, at: BlobRef, message: Message, step: &mut Step) {
        debug_assert!(self.running.is_none(), "one run at a time");
        let run = self.next_run();
        step.effects.push(Effect::StartHandler {
            run,
            message: message.clone(),
        });
        self.running = Some(Running {
            run,
            at: Some(at),
            relay: self.relay_of(at.session),
            message,
            attempts: 1,
            retry_at_ms: None,
            blocking_since_ms: None,
        });
    }

    /// Records a handler result. Returns the message if it succeeded or has no attempts left, and
    /// otherwise schedules a retry. The result of an abandoned run is ignored.
    pub(super) fn handle_outcome(
        &mut self,
        run: HandlerRun,
        outcome: Result<(), HandlerError>,
        now_ms: u64,
    ) -> Option<Handled> {
        let running = self.running.as_mut()?;
        if running.run != run || running.retry_at_ms.is_some() {
            return None;
        }
        if outcome.is_err() && running.attempts < HANDLER_ATTEMPTS_MAX {
            let delay_ms = timing::handler_delay_ms(running.attempts);
            running.retry_at_ms = Some(now_ms.saturating_add(delay_ms));
            return None;
        }
        let Running { at, message, .. } = self.running.take()?;
        Some(Handled {
            message,
            at,
            gave_up: outcome.err(),
        })
    }

    /// Reschedules a run that found no handler registered, without counting it as an attempt.
    pub(super) fn handle_missing_handler(&mut self, run: HandlerRun) {
        let waits = |running: &&mut Running| running.run == run && running.retry_at_ms.is_none();
        if let Some(running) = self.running.as_mut().filter(waits) {
            running.attempts = running.attempts.saturating_sub(1);
            running.retry_at_ms = Some(0);
        }
    }

    /// Retries the handler if its backoff has elapsed, or if it has blocked a new session for too
    /// long. Returns the message if the blocking run was its last attempt.
    pub(super) fn handle_wakeup(&mut self, now_ms: u64, step: &mut Step) -> Option<Handled> {
        let given_up = self.abandon_blocking_run(now_ms, step);
        self.retry(now_ms, step);
        if self.is_blocking_session()
            && let Some(running) = &mut self.running
        {
            running.blocking_since_ms.get_or_insert(now_ms);
        }
        given_up
    }

    /// Whether a handler run from an ended session is blocking other sessions' blobs.
    fn is_blocking_session(&self) -> bool {
        let is_left_over =
            |running: &Running| running.at.is_none() && running.retry_at_ms.is_none();
        !self.waiting.is_empty() && self.running.as_ref().is_some_and(is_left_over)
    }

    fn abandon_blocking_run(&mut self, now_ms: u64, step: &mut Step) -> Option<Handled> {
        let is_blocking_session = self.is_blocking_session();
        let running = self.running.as_mut().filter(|_| is_blocking_session)?;
        let since_ms = running.blocking_since_ms?;
        if since_ms > now_ms {
            // The clock was set back.
            running.blocking_since_ms = Some(now_ms);
        }
        if now_ms.saturating_sub(since_ms) < timing::RUN_IN_THE_WAY_MS {
            return None;
        }
        step.effects.push(Effect::AbandonHandler(running.run));
        running.blocking_since_ms = None;
        if running.attempts < HANDLER_ATTEMPTS_MAX {
            running.retry_at_ms = Some(now_ms);
            return None;
        }
        let Running { at, message, .. } = self.running.take()?;
        Some(Handled {
            message,
            at,
            gave_up: Some(HandlerError::new("it doesn't come to an end")),
        })
    }

    fn retry(&mut self, now_ms: u64, step: &mut Step) {
        let Some(running) = &self.running else { return };
        let Some(retry_at_ms) = running.retry_at_ms else {
            return;
        };
        // A retry further away than the maximum delay means that the clock was set back.
        let is_due = now_ms >= retry_at_ms
            || retry_at_ms.saturating_sub(now_ms) > timing::HANDLER_DELAY_MAX_MS;
        if !is_due {
            return;
        }
        let run = self.next_run();
        if let Some(running) = &mut self.running {
            running.run = run;
            running.attempts = running.attempts.saturating_add(1);
            running.retry_at_ms = None;
            step.effects.push(Effect::StartHandler {
                run,
                message: running.message.clone(),
            });
        }
    }

    /// Drops the message being handled and acknowledges its blob, because the group is ending.
    pub(super) fn discard_running(&mut self, step: &mut Step) {
        if let Some(running) = self.running.take() {
            if running.retry_at_ms.is_none() {
                step.effects.push(Effect::AbandonHandler(running.run));
            }
            if let Some(at) = running.at {
                acknowledge(at, step);
            }
        }
    }

    /// Adds a message to the deduplication table.
    pub(super) fn record(
        &mut self,
        id: MessageId,
        timestamp_ms: u64,
        now_ms: u64,
        step: &mut Step,
    ) {
        let keep_until_ms = keep_until_ms(now_ms, timestamp_ms);
        self.recorded.insert(id);
        step.changes
            .push(Change::MessageHandled { id, keep_until_ms });
    }

    /// Whether the store or the pending step records the message as handled.
    pub(super) fn is_handled(
        &self,
        id: &MessageId,
        lookup: &impl Lookup,
    ) -> Result<bool, LookupError> {
        Ok(self.recorded.contains(id) || lookup.is_handled(id)?)
    }

    /// Records a message that needs no handler. A restored or copied author may use its Message ID
    /// for another message too, so the id itself stays free: one row recognises this very message,
    /// and one without a detail answers queries.
    pub(super) fn record_control(&mut self, opened: &OpenedEnvelope, now_ms: u64, step: &mut Step) {
        for key in [repeat_key(opened), control_key(&opened.message_id(), &[])] {
            self.record(key, opened.timestamp_ms, now_ms, step);
        }
    }

    /// Whether [`Self::record_control`] has recorded this message.
    pub(super) fn is_repeated_control(
        &self,
        opened: &OpenedEnvelope,
        lookup: &impl Lookup,
    ) -> Result<bool, LookupError> {
        self.is_handled(&repeat_key(opened), lookup)
    }

    /// Whether a message of any kind has been recorded with this id.
    pub(super) fn has_arrived(
        &self,
        id: &MessageId,
        lookup: &impl Lookup,
    ) -> Result<bool, LookupError> {
        Ok(self.is_handled(id, lookup)? || self.is_handled(&control_key(id, &[]), lookup)?)
    }

    /// Divides an author's sequence numbers into those that have arrived and those that haven't.
    pub(super) fn partition(
        &self,
        author: &SigningPublic,
        sequences: Vec<u64>,
        lookup: &impl Lookup,
    ) -> Result<(Vec<u64>, Vec<u64>), LookupError> {
        let (mut handled, mut missing) = (Vec::new(), Vec::new());
        for sequence in sequences {
            match self.has_arrived(&MessageId::derive(author, sequence), lookup)? {
                true => handled.push(sequence),
                false => missing.push(sequence),
            }
        }
        Ok((handled, missing))
    }

    /// Clears `recorded` after a drain. The shell commits those records before the next input.
    pub(super) fn forget_recorded(&mut self) {
        self.recorded.clear();
    }

    /// Returns the number of unprocessed blobs, including the one being handled.
    pub(super) fn waiting(&self) -> usize {
        self.waiting
            .len()
            .saturating_add(usize::from(self.running.is_some()))
    }

    /// Like [`Self::waiting`], for the blobs of one relay.
    pub(super) fn waiting_on(&self, relay: NoisePublic) -> usize {
        let session = self.session_on(relay);
        let queued = self
            .waiting
            .iter()
            .filter(|blob| Some(blob.at.session) == session);
        let running = self
            .running
            .iter()
            .filter(|running| running.relay == Some(relay));
        queued.count().saturating_add(running.count())
    }

    pub(super) fn is_up(&self, session: SessionId) -> bool {
        self.relay_of(session).is_some()
    }

    pub(super) fn is_connected_to(&self, relay: NoisePublic) -> bool {
        self.sessions.contains_key(&relay)
    }

    pub(super) fn session_on(&self, relay: NoisePublic) -> Option<SessionId> {
        self.sessions.get(&relay).copied()
    }

    /// Returns the relay of `session`, or `None` if the session has ended.
    pub(super) fn relay_of(&self, session: SessionId) -> Option<NoisePublic> {
        let mut sessions = self.sessions.iter();
        sessions.find_map(|(relay, up)| (*up == session).then_some(*relay))
    }

    /// Returns when the handler is next retried, or when a run that blocks the session times out.
    pub(super) fn next_wakeup(&self) -> Option<u64> {
        let running = self.running.as_ref()?;
        if self.is_blocking_session() {
            let timeout_ms = timing::RUN_IN_THE_WAY_MS;
            let since_ms = running.blocking_since_ms;
            return Some(since_ms.map_or(0, |since_ms| since_ms.saturating_add(timeout_ms)));
        }
        running.retry_at_ms
    }

    const fn next_run(&mut self) -> HandlerRun {
        self.last_run = self.last_run.saturating_add(1);
        HandlerRun(self.last_run)
    }
}

/// Acknowledges a blob once the step is durable.
pub(super) fn acknowledge(at: BlobRef, step: &mut Step) {
    step.effects.push(Effect::Acknowledge {
        session: at.session,
        blob: at.blob,
    });
}

/// Records a rejection, then acknowledges the blob.
pub(super) fn reject(at: BlobRef, issue: DeliveryIssue, now_ms: u64, step: &mut Step) {
    raise(issue, now_ms, step);
    acknowledge(at, step);
}

/// Stores a delivery issue and reports it to the listeners.
pub(super) fn raise(issue: DeliveryIssue, now_ms: u64, step: &mut Step) {
    step.changes.push(Change::IssueAdded {
        at_ms: now_ms,
        issue: issue.clone(),
    });
    step.effects.push(Effect::Raise(issue));
}

#[cfg(test)]
mod tests;
