//! Wraps the outbox's copies to their recipients' prekeys.
//!
//! A wrapper that is too large for its relay is *split*. Its encapsulation is pushed first, in a
//! message of its own, and the rest follows after the `Ack`. To the outbox, both are attempts to
//! push the same copy, so nothing else on that lane comes between them.

use std::collections::BTreeMap;

use rand_core::CryptoRng;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::{BODY_BYTES_MAX, ENVELOPE_OVERHEAD_BYTES_MAX};
use sealpost_protocol::wrapper::{Prekey, WHOLE_OVERHEAD_BYTES_MAX, Wrapping};

use super::Exchanges;
use crate::core::group::context::Context;
use crate::core::group::outbox::{Outbox, Ready};
use crate::core::group::step::{OutboxKind, PushId, PushOutcome};

/// The largest envelope whose whole wrapper fits a relay with the default limit.
const WHOLE_ENVELOPE_BYTES_MAX: usize =
    BODY_BYTES_MAX + ENVELOPE_OVERHEAD_BYTES_MAX - WHOLE_OVERHEAD_BYTES_MAX;

impl Exchanges {
    /// Whether the copy, which is sealed in `envelope`, takes two pushes.
    pub(crate) fn needs_split(&self, cx: &Context, copy: &Ready, envelope: &[u8]) -> bool {
        (envelope.len() > WHOLE_ENVELOPE_BYTES_MAX || self.splits.get(copy).is_some())
            && self.prekey_for(cx, copy).is_some()
    }

    /// Returns the blob for a copy that takes one push. The copies of a batch share `wrapping`.
    pub(crate) fn wrap_whole(
        &self,
        cx: &Context,
        copy: &Ready,
        envelope: Vec<u8>,
        wrapping: &mut Option<Wrapping>,
        rng: &mut impl CryptoRng,
    ) -> Option<Vec<u8>> {
        let Some(prekey) = self.prekey_for(cx, copy) else {
            return Some(envelope);
        };
        if wrapping.is_none() {
            *wrapping = Wrapping::new(prekey, &copy.recipient.noise, &cx.own_key(), rng).ok();
        }
        Some(wrapping.as_mut()?.wrap(&envelope).ok()?.whole())
    }

    /// Returns the next blob for a copy that takes two pushes.
    pub(crate) fn wrap_split(
        &mut self,
        cx: &mut Context,
        copy: &Ready,
        envelope: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Option<Vec<u8>> {
        if let Some(Split::Continued(rest)) = self.splits.get(copy) {
            return Some(rest.clone());
        }
        let (prekey, recipient) = (self.prekey_for(cx, copy)?, copy.recipient.noise);
        let mut wrapping = Wrapping::new(prekey, &recipient, &cx.own_key(), rng).ok()?;
        let (encapsulation, rest) = wrapping.wrap(envelope).ok()?.split();
        let body = ControlMessage::Encapsulation(encapsulation).encode(rng);
        let (_, first_part) = cx.seal_untracked(recipient, &body, now_ms, rng)?;
        self.splits.set(copy, Split::Started(Some(rest)));
        Some(first_part)
    }

    /// Applies a push's outcome to its split. Returns `true` if the copy just needs another push,
    /// and `false` if the outcome is the copy's own.
    pub(crate) fn continues_split(
        &mut self,
        cx: &Context,
        push: PushId,
        outcome: PushOutcome,
    ) -> bool {
        let Some(copy) = cx.outbox.copy_of(push) else {
            return false;
        };
        let is_wrapped = || self.prekey_for(cx, &copy).is_some();
        let (next, continues) = match (self.splits.get(&copy), outcome) {
            (None, PushOutcome::Refused(Refusal::TooLarge)) if is_wrapped() => {
                (Split::Needed, true)
            }
            (Some(Split::Started(rest)), PushOutcome::Stored) => {
                (rest.clone().map_or(Split::Needed, Split::Continued), true)
            }
            // After a refusal, only the rest is retried, or first parts would fill the inbox.
            (None, _) | (Some(Split::Continued(_)), PushOutcome::Refused(_)) => return false,
            (Some(_), _) => (Split::Needed, false),
        };
        self.splits.set(&copy, next);
        continues
    }

    pub(crate) fn forget_finished_splits(&mut self, outbox: &Outbox) {
        let Splits(splits) = &mut self.splits;
        splits
            .retain(|_, (copy, split)| outbox.contains(copy) || matches!(split, Split::Started(_)));
    }

    /// Returns the prekey to wrap a copy to. Announcements stay bare so that they can replace a lost
    /// prekey, and lists of relays so that they can accompany a removal.
    fn prekey_for(&self, cx: &Context, copy: &Ready) -> Option<&Prekey> {
        let (_, prekey) = self.stored.get(&copy.recipient.signing)?.theirs.as_ref()?;
        let body = cx.outbox.cached_body(copy.sequence);
        let stays_bare = !matches!(copy.kind, OutboxKind::Sync { .. })
            || matches!(
                body.map(|body| Body::decode(body).kind),
                Some(BodyKind::Control(
                    ControlMessage::Announcement(_) | ControlMessage::Relays(_)
                ))
            );
        (!stays_bare).then_some(prekey)
    }
}

/// The last split copy of each lane, by recipient and relay.
#[derive(Default)]
pub(super) struct Splits(BTreeMap<(NoisePublic, NoisePublic), (Ready, Split)>);

enum Split {
    /// The copy's next push is a new encapsulation.
    Needed,
    /// The encapsulation is in flight. The value is the rest, unless the prekey has changed since.
    Started(Option<Vec<u8>>),
    /// The relay has the encapsulation, and gets this rest next.
    Continued(Vec<u8>),
}

impl Splits {
    /// Discards what was wrapped for a recipient whose prekey has changed.
    pub(super) fn restart(&mut self, recipient: &NoisePublic) {
        let splits = self.0.values_mut();
        for (_, split) in splits.filter(|(copy, _)| copy.recipient.noise == *recipient) {
            *split = match split {
                Split::Started(_) => Split::Started(None),
                Split::Needed | Split::Continued(_) => Split::Needed,
            };
        }
    }

    fn get(&self, copy: &Ready) -> Option<&Split> {
        let (of, split) = self.0.get(&(copy.recipient.noise, copy.relay))?;
        (of == copy).then_some(split)
    }

    fn set(&mut self, copy: &Ready, split: Split) {
        let lane = (copy.recipient.noise, copy.relay);
        self.0.insert(lane, (copy.clone(), split));
    }
}
