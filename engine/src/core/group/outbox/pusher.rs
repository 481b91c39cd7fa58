//! Seals the outbox's copies into envelopes, and pushes them to the relays in batches.

use rand_core::CryptoRng;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::limit::{BATCH_BYTES_MAX, BATCH_COPIES_MAX};

use super::holds::Holds;
use super::{Ready, is_expired};
use crate::core::group::context::Context;
use crate::core::group::issue::SendFailure;
use crate::core::group::prekeys::Exchanges;
use crate::core::group::step::{Lookup, OutboxKind, Push};

/// What pushing needs during one drain.
pub(in crate::core) struct Pusher<'a, R, L> {
    pub(crate) cx: &'a mut Context,
    pub(crate) exchanges: &'a mut Exchanges,
    pub(crate) holds: &'a Holds,
    pub(crate) now_ms: u64,
    pub(crate) rng: &'a mut R,
    pub(crate) lookup: &'a L,
}

/// Why a copy wasn't sealed.
enum SealError {
    /// The store couldn't be read, which may be temporary.
    Unreadable,
    Failed(SendFailure),
}

impl<R: CryptoRng, L: Lookup> Pusher<'_, R, L> {
    /// Seals and pushes every copy that is ready. Expired copies are failed instead; if they exceed
    /// the per-step removal limit, the remaining work is left for the next step.
    pub(crate) fn push_ready(mut self) {
        let mut has_room = true;
        while has_room {
            let is_held = |to: &_| self.holds.holds_copies(to);
            let ready = self.cx.outbox.ready(self.now_ms, is_held);
            if ready.is_empty() {
                return;
            }
            for copy in ready {
                if self.cx.outbox.contains(&copy) {
                    has_room &= self.push_batch(copy);
                }
            }
        }
    }

    /// Pushes a copy and those that fit behind it, postpones it if its body can't be read, or fails
    /// it. Returns `false` if it should fail but the per-step removal limit has been reached.
    fn push_batch(&mut self, mut copy: Ready) -> bool {
        let envelope = match self.seal(&copy) {
            Ok(envelope) => envelope,
            Err(SealError::Unreadable) => {
                self.cx.outbox.postpone(&copy, false, self.now_ms, self.rng);
                return true;
            }
            Err(SealError::Failed(failure)) => return self.give_up(&copy, failure),
        };
        let (cx, exchanges, mut wrapping) = (&mut *self.cx, &mut *self.exchanges, None);
        let is_split = exchanges.needs_split(cx, &copy, &envelope);
        let blob = match is_split {
            true => exchanges.wrap_split(cx, &copy, &envelope, self.now_ms, self.rng),
            false => exchanges.wrap_whole(cx, &copy, envelope, &mut wrapping, self.rng),
        };
        let Some(blob) = blob else {
            return self.give_up(&copy, SendFailure::Malformed);
        };
        let (is_held, mut bytes) = (self.holds.holds_copies(&copy.recipient), blob.len());
        let mut pushes = vec![self.start(&copy, blob)];
        // A copy that can't be sealed or is split ends the batch, and is dealt with when it is first.
        while !is_split
            && pushes.len() < BATCH_COPIES_MAX
            && bytes < BATCH_BYTES_MAX
            && let Some(next) = self.cx.outbox.follower(&copy, is_held)
            && let Ok(envelope) = self.seal(&next)
            && !self.exchanges.needs_split(self.cx, &next, &envelope)
            && let Some(blob) =
                self.exchanges
                    .wrap_whole(self.cx, &next, envelope, &mut wrapping, self.rng)
            && bytes + blob.len() <= BATCH_BYTES_MAX
        {
            bytes += blob.len();
            pushes.push(self.start(&next, blob));
            copy = next;
        }
        self.cx.push(copy.relay, pushes);
        true
    }

    fn seal(&mut self, copy: &Ready) -> Result<Vec<u8>, SealError> {
        if is_expired(copy.kind, self.now_ms) {
            return Err(SealError::Failed(SendFailure::Expired));
        }
        let body = self.cx.outbox.load_body(copy.sequence, self.lookup);
        let (tag, timestamp_ms) = stamp(copy.kind, self.now_ms);
        let sealing = Sealing {
            author: &self.cx.identity.secrets().signing,
            recipient: &copy.recipient.noise,
            sequence: copy.sequence,
            timestamp_ms,
            tag,
            body: body.ok_or(SealError::Unreadable)?,
        };
        seal(&sealing, self.rng).map_err(|_| SealError::Failed(SendFailure::Malformed))
    }

    fn start(&mut self, copy: &Ready, envelope: Vec<u8>) -> Push {
        Push {
            id: self.cx.outbox.start(copy),
            recipient: copy.recipient.noise,
            envelope,
        }
    }

    fn give_up(&mut self, copy: &Ready, failure: SendFailure) -> bool {
        let Context { outbox, step, .. } = self.cx;
        outbox.give_up(copy, failure, self.now_ms, step)
    }
}

/// Returns an envelope's tag and timestamp. A `Sync` keeps its original time; others use `now_ms`.
const fn stamp(kind: OutboxKind, now_ms: u64) -> (MessageTag, u64) {
    match kind {
        OutboxKind::Pair => (MessageTag::Pair, now_ms),
        OutboxKind::Sync { sent_at_ms } => (MessageTag::Sync, sent_at_ms),
        OutboxKind::Revoke => (MessageTag::Revoke, now_ms),
        OutboxKind::GroupManifest => (MessageTag::GroupManifest, now_ms),
    }
}
