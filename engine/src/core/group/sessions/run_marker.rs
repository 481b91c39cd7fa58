//! Detects a copied profile, whose two instances would consume each other's messages.
//!
//! Each *run* (one start of the device) generates a random marker and sends it, encrypted, to its
//! own inbox. Another connected instance with the same keys receives it too, and doesn't recognise
//! it. The copy is only reported, because only the user can decide which instance to keep.
//!
//! A run that a restore has replaced may have left its marker in the inbox. Only a run that answers
//! with a second one is still active.

use std::collections::{BTreeMap, BTreeSet};

use rand_core::CryptoRng;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::NoisePublic;

use crate::core::group::context::Context;
use crate::core::group::inbox::{BlobRef, acknowledge, reject};
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::step::{SessionId, Step};
use crate::core::timing;

/// The prefix of a run marker's body. It is invalid protobuf, so no app message starts with it.
const BODY_LABEL: &[u8] = b"\xff\xff\xff\xff\xffsealpost run v1";

/// A random id for one run of a device, from start-up to exit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RunMarker([u8; 16]);

impl RunMarker {
    pub(in crate::core) fn to_body(self) -> Vec<u8> {
        [BODY_LABEL, &self.0].concat()
    }

    /// Parses a message body as a run marker. Returns `None` for any other body.
    pub(in crate::core) fn of_body(body: &[u8]) -> Option<Self> {
        let marker = body.strip_prefix(BODY_LABEL)?;
        marker.try_into().ok().map(Self)
    }
}

random_id!(pub(crate) RunMarker);

/// The state for distinguishing this device's run markers from those of a copied profile.
#[derive(Default)]
pub(in crate::core) struct OwnRuns {
    current: Option<RunMarker>,
    /// The markers of earlier runs on this store. If the profile was copied while in use, one of
    /// those runs may still be active elsewhere.
    earlier: BTreeSet<RunMarker>,
    /// The sequence number with which each session first delivered the marker of another run.
    suspected: BTreeMap<(RunMarker, SessionId), u64>,
    /// The markers of copies that have already been reported.
    reported: BTreeSet<RunMarker>,
    /// Whether the marker is to be sent to all relays in use.
    is_due: bool,
    /// The individual relays to which the marker is to be sent.
    due_on: BTreeSet<NoisePublic>,
    /// The last used sequence number at start-up. Numbers are committed before they are used, so no
    /// earlier run on this store can have sent a higher one, regardless of its clock.
    startup_sequence: u64,
    /// The sequence number with which this run's marker was last sent to each relay.
    last_sent: BTreeMap<NoisePublic, u64>,
    /// The blob in which each relay returned this run's marker, and when to acknowledge it.
    held: BTreeMap<NoisePublic, (BlobRef, u64)>,
    /// How many times this run's latest marker message has come back from the relay.
    returns: u64,
}

impl OwnRuns {
    pub(in crate::core) const fn new(
        current: RunMarker,
        earlier: BTreeSet<RunMarker>,
        startup_sequence: u64,
    ) -> Self {
        Self {
            current: Some(current),
            earlier,
            suspected: BTreeMap::new(),
            reported: BTreeSet::new(),
            is_due: false,
            due_on: BTreeSet::new(),
            startup_sequence,
            last_sent: BTreeMap::new(),
            held: BTreeMap::new(),
            returns: 0,
        }
    }

    pub(in crate::core) const fn returns(&self) -> u64 {
        self.returns
    }

    pub(in crate::core) const fn schedule_send(&mut self) {
        self.is_due = true;
    }

    pub(in crate::core) fn schedule_send_on(&mut self, relay: NoisePublic) {
        self.due_on.insert(relay);
    }

    /// Pushes this run's marker to the device's own inboxes, where it is due. Of several `sources`,
    /// only the connected ones get it.
    pub(in crate::core) fn push_marker(
        &mut self,
        cx: &mut Context,
        sources: impl ExactSizeIterator<Item = NoisePublic>,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        let is_only = sources.len() == 1;
        let in_use = sources.filter(|relay| is_only || cx.inbox.is_connected_to(*relay));
        let Some((marker, relays)) = cx.is_member().then(|| self.take_due(in_use)).flatten() else {
            return;
        };
        let (me, body) = (cx.identity.keys().noise, marker.to_body());
        for relay in relays {
            if let Some(sequence) = cx.push_untracked(relay, me, &body, now_ms, rng) {
                self.sent(relay, sequence);
            }
        }
    }

    /// Handles a `Sync` signed with this device's key. Its marker may reveal a copied profile.
    pub(in crate::core) fn receive(
        &mut self,
        at: BlobRef,
        opened: &OpenedEnvelope,
        now_ms: u64,
        step: &mut Step,
    ) {
        match RunMarker::of_body(&opened.body) {
            Some(marker) if self.check_marker(marker, at.session, opened.sequence) => {
                if let Some(at) = self.hold(marker, at, opened.sequence, now_ms) {
                    acknowledge(at, step);
                }
            }
            Some(_) => reject(at, DeliveryIssue::DeviceCopied, now_ms, step),
            None => reject(at, DeliveryIssue::Unauthorized, now_ms, step),
        }
    }

    /// Returns this run's marker and the relays to send it to, if a send has been scheduled, and
    /// clears that request.
    fn take_due(
        &mut self,
        in_use: impl IntoIterator<Item = NoisePublic>,
    ) -> Option<(RunMarker, BTreeSet<NoisePublic>)> {
        let mut relays = std::mem::take(&mut self.due_on);
        if std::mem::take(&mut self.is_due) {
            relays.extend(in_use);
        }
        self.current.zip((!relays.is_empty()).then_some(relays))
    }

    /// Records the sequence number with which the marker was sent to `relay`.
    fn sent(&mut self, relay: NoisePublic, sequence: u64) {
        self.last_sent.insert(relay, sequence);
    }

    /// Delays the acknowledgement of this run's latest marker, so that a copy has time to receive
    /// it too. Returns any other marker blob, which can be acknowledged now. Both the marker and
    /// the sequence number must match, because two instances can use the same numbers.
    fn hold(
        &mut self,
        marker: RunMarker,
        at: BlobRef,
        sequence: u64,
        now_ms: u64,
    ) -> Option<BlobRef> {
        let sent = self.last_sent.iter().find(|(_, sent)| **sent == sequence);
        let Some((&relay, _)) = sent.filter(|_| self.current == Some(marker)) else {
            return Some(at);
        };
        self.returns = self.returns.saturating_add(1);
        let until_ms = now_ms.saturating_add(timing::MARKER_HOLD_MS);
        self.held
            .insert(relay, (at, until_ms))
            .map(|(earlier, _)| earlier)
    }

    /// Returns a held marker blob once it is time to acknowledge it.
    pub(in crate::core) fn take_held(&mut self, now_ms: u64) -> Option<BlobRef> {
        let mut due = self
            .held
            .extract_if(.., |_, (_, until_ms)| *until_ms <= now_ms);
        due.next().map(|(_, (at, _))| at)
    }

    /// Returns when the next held marker blob is due to be acknowledged.
    pub(in crate::core) fn next_wakeup(&self) -> Option<u64> {
        self.held.values().map(|(_, until_ms)| *until_ms).min()
    }

    /// Returns `false` the first time that a marker reveals a copy. A marker is foreign if it is
    /// unknown, or if it belongs to an earlier run that has kept sending since this run started.
    /// The first two are answered with this run's marker, and the second reveals the copy.
    fn check_marker(&mut self, marker: RunMarker, session: SessionId, sequence: u64) -> bool {
        // A run that couldn't record a marker of its own can't recognise copies.
        if self.current.is_none_or(|own| own == marker) {
            return true;
        }
        let is_before = sequence <= self.startup_sequence;
        if (self.earlier.contains(&marker) && is_before) || self.reported.contains(&marker) {
            return true;
        }
        self.schedule_send();
        let first = *self.suspected.entry((marker, session)).or_insert(sequence);
        first == sequence || !self.reported.insert(marker)
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::app_message::AppMessage;

    use super::*;
    use crate::core::group::tests::rig::HOME;

    #[test]
    fn marker_round_trips_and_other_bodies_are_not_markers() {
        let marker = RunMarker::from_bytes([7; 16]);
        let body = marker.to_body();
        assert!(RunMarker::of_body(&body) == Some(marker));
        assert!(RunMarker::of_body(&body[..body.len() - 1]).is_none());
        assert!(RunMarker::of_body(b"").is_none());
        assert!(AppMessage::decode(&body).is_err());
        assert_eq!(format!("{marker:?}"), "RunMarker");
    }

    const AT: BlobRef = BlobRef {
        session: SessionId(1),
        blob: 1,
    };

    fn markers() -> [RunMarker; 3] {
        [1, 2, 3].map(|byte| RunMarker::from_bytes([byte; 16]))
    }

    #[test]
    fn unknown_marker_is_answered_and_reported_once_its_run_answers() {
        let ([own, earlier, unknown], session) = (markers(), AT.session);
        let mut runs = OwnRuns::new(own, BTreeSet::from([earlier]), 4);
        assert!(runs.check_marker(own, session, 5) && runs.check_marker(earlier, session, 4));
        assert!(runs.take_due([HOME]).is_none());
        // A run that has ended can leave one marker on each relay.
        assert!(runs.check_marker(unknown, session, 4));
        assert!(runs.check_marker(unknown, SessionId(2), 5));
        assert!(runs.take_due([HOME]) == Some((own, [HOME].into())));
        assert!(!runs.check_marker(unknown, session, 6));
        assert!(runs.take_due([HOME]) == Some((own, [HOME].into())));
        assert!(runs.check_marker(unknown, session, 7));
        assert!(runs.take_due([HOME]).is_none());
    }

    #[test]
    fn earlier_marker_reveals_a_copy_only_above_the_startup_sequence() {
        let [own, earlier, _] = markers();
        // The other instance's clock may be behind, so its sequence numbers can be far below this
        // run's and still above the last one in the store.
        for sent in [None, Some(10), Some(1_000_000)] {
            let mut runs = OwnRuns::new(own, BTreeSet::from([earlier]), 9);
            if let Some(sequence) = sent {
                runs.sent(HOME, sequence);
                assert_eq!(runs.hold(own, AT, sequence, 0), None);
            }
            let passes = [8, 9, 10, 11, 12].map(|at| runs.check_marker(earlier, AT.session, at));
            assert_eq!(passes, [true, true, true, false, true]);
            assert!(runs.take_due([HOME]) == Some((own, [HOME].into())));
        }
    }

    #[test]
    fn other_marker_with_the_same_sequence_does_not_replace_the_held_one() {
        let [own, earlier, _] = markers();
        let mut runs = OwnRuns::new(own, BTreeSet::from([earlier]), 9);
        runs.sent(HOME, 10);
        assert_eq!(runs.hold(own, AT, 10, 0), None);
        let other = BlobRef { blob: 2, ..AT };
        assert_eq!(runs.hold(earlier, other, 10, 1), Some(other));
        assert_eq!(runs.take_held(timing::MARKER_HOLD_MS), Some(AT));
    }
}
