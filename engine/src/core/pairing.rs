//! Pairing state: the inviting device's *window* (an open invitation), and the other device's join.
//!
//! This module holds the pairing secrets, the join requests and the words that users compare. The
//! device issues the manifests and queues the messages. A window exists only in memory, so a
//! restart closes it and invalidates its secret. A join survives restarts.
//!
//! Invariants:
//! - A secret admits one device. Accepting, cancelling, joining or opening a new window spends it.
//! - A window holds one request per pair of keys, however often the request is delivered.
//! - A request can be accepted only after its words have been computed for display.
//! - Request ids are never reused, so accepting a request from an old window fails.
//! - If an acceptance fails to commit, its window stays open.
//! - A dismissed device can't ask again in the same window, but can with a new window's token.
//! - A request that will never be accepted is answered with a refusal, if it proves that it knows
//!   the secret of an open or recently closed window.
//! - The work that strangers can cause is bounded: there are limits on requests, remembered windows
//!   and refusals, and words are computed only once for each request that can still be shown.
//!
//! The protocol is described in `docs/wire/pairing.md`.

use std::collections::{BTreeMap, VecDeque};

use rand_core::CryptoRngCore;
use sealpost_protocol::control_message::{JoinRefusal, RefusalReason};
use sealpost_protocol::key::DeviceKeys;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::pair::PairBody;
use sealpost_protocol::token::{PairingSecret, PairingToken};

use super::catch_up::RelaySlot;
use super::event::{
    JoinProgress, JoinRequest, JoinRequestId, PairingJoin, PairingState, PairingWindow, Spent,
};
use super::step::{JoinRecord, WordsRequest, WordsTarget};
use super::timing;

/// One device's pairing state, both as an inviter and as a joiner.
#[derive(Default)]
pub(super) struct Pairing {
    window: Option<Window>,
    join: Option<Join>,
    /// The window that the last acceptance closed, kept to be reopened if the commit fails.
    accepted: Option<AcceptedWindow>,
    /// The recently closed windows, oldest first.
    spent: VecDeque<SpentWindow>,
    /// Refusals that are yet to be sent, with their recipients.
    refusals: Vec<(DeviceKeys, JoinRefusal)>,
    last_request: u64,
    last_join: u64,
}

/// A closed pairing window, remembered so that late requests can be answered with a refusal.
struct SpentWindow {
    token: PairingToken,
    spent: Spent,
    /// How many late requests were answered.
    late_requests: usize,
}

struct AcceptedWindow {
    window: Window,
    /// The keys of the admitted device.
    keys: DeviceKeys,
    /// Whether the step with the acceptance has been returned to the shell to be committed.
    is_drained: bool,
}

/// An open invitation and the join requests received for it.
struct Window {
    token: PairingToken,
    opened_at_ms: u64,
    requests: BTreeMap<JoinRequestId, Request>,
    /// How many repeated requests from dismissed devices have been answered with a refusal.
    repeated_requests: usize,
}

/// A join request. It is kept after being dismissed, so that the device can't ask again.
struct Request {
    keys: DeviceKeys,
    name: DeviceName,
    words: Option<[String; 4]>,
    looks_like: Option<DeviceName>,
    is_dismissed: bool,
    /// The relay that brought it, which is the only one that the device reads.
    relay: RelaySlot,
}

/// This device's attempt to join another device's group.
struct Join {
    number: u64,
    record: JoinRecord,
    words: Option<[String; 4]>,
}

/// The result of handling a join request (`Pair`).
pub(super) enum PairOutcome {
    /// A new request; its words have to be computed before it is shown.
    New(WordsRequest),
    /// Nothing to report: the device asked before, is in the group, or is sent a refusal.
    Known,
    /// The first request that arrives with the secret of a particular closed window.
    Stale { name: DeviceName, spent: Spent },
    /// The request proves no known secret, has unacceptable keys or exceeds a limit.
    Refused,
}

impl Pairing {
    /// Restores the stored join, if there is one. Pairing windows aren't stored.
    pub(super) fn restore(record: Option<JoinRecord>) -> Self {
        let mut pairing = Self::default();
        if let Some(record) = record {
            pairing.join(record);
        }
        pairing
    }

    /// Moves the windows and the request counter over from the machine being replaced. The open
    /// window is kept only if `fits` accepts its owner's keys. A window closed by an acceptance is
    /// reopened if `members` lacks the accepted device, which means that the commit failed. Returns
    /// the computations for the requests that still lack their pairing words.
    pub(super) fn take_over(
        &mut self,
        last: &mut Self,
        fits: impl Fn(DeviceKeys) -> bool,
        members: &[DeviceKeys],
    ) -> Vec<WordsRequest> {
        self.last_request = last.last_request;
        self.spent = std::mem::take(&mut last.spent);
        let accepted = last.accepted.take();
        let undone = accepted.filter(|accepted| !members.contains(&accepted.keys));
        if let Some(undone) = &undone {
            let token = &undone.window.token;
            self.spent.retain(|past| past.token != *token);
        }
        let window = last.window.take().or(undone.map(|undone| undone.window));
        self.window = window.filter(|window| self.join.is_none() && fits(window.token.keys()));
        let Some(window) = &self.window else {
            return Vec::new();
        };
        let lacks = |request: &&Request| request.words.is_none() && !request.is_dismissed;
        let open = window.requests.iter().map(|(id, request)| (*id, request));
        open.filter(|(_, request)| lacks(request))
            .map(|(id, request)| window.words_of(id, request.keys))
            .collect()
    }

    /// Returns whether the pairing words for `target` still need to be computed.
    pub(super) fn wants_words(&self, target: WordsTarget) -> bool {
        match target {
            WordsTarget::Request(id) => self
                .window
                .as_ref()
                .and_then(|window| window.requests.get(&id))
                .is_some_and(|request| request.words.is_none() && !request.is_dismissed),
            WordsTarget::Join(number) => self
                .join
                .as_ref()
                .is_some_and(|join| join.number == number && join.words.is_none()),
        }
    }

    /// Opens a window with a new secret, closing any open window first.
    pub(super) fn open(
        &mut self,
        me: DeviceKeys,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> PairingToken {
        self.close(Spent::Closed);
        let token = PairingToken::new(me, PairingSecret::generate(rng));
        self.window = Some(Window {
            token: token.clone(),
            opened_at_ms: now_ms,
            requests: BTreeMap::new(),
            repeated_requests: 0,
        });
        token
    }

    pub(super) const fn is_open(&self) -> bool {
        self.window.is_some()
    }

    /// Closes the window and invalidates its secret. Returns whether a window was open.
    pub(super) fn close(&mut self, spent: Spent) -> bool {
        let Some(window) = self.window.take() else {
            return false;
        };
        self.refuse_waiting(&window, spent, None);
        self.spend(window.token, spent);
        true
    }

    /// Closes the window after admitting `keys`, but keeps it until the admission is committed.
    pub(super) fn close_accepted(&mut self, keys: DeviceKeys) {
        let Some(window) = self.window.take() else {
            return;
        };
        self.refuse_waiting(&window, Spent::Accepted, Some(keys));
        self.spend(window.token.clone(), Spent::Accepted);
        self.accepted = Some(AcceptedWindow {
            window,
            keys,
            is_drained: false,
        });
    }

    /// Drops the accepted window at the second drain after the acceptance. By then the first step
    /// has been committed, because a failed commit would have replaced this machine.
    pub(super) fn note_drained(&mut self) {
        self.accepted = self.accepted.take().filter(|accepted| !accepted.is_drained);
        if let Some(accepted) = &mut self.accepted {
            accepted.is_drained = true;
        }
    }

    /// Refuses the requests that still wait in a closing window.
    fn refuse_waiting(&mut self, window: &Window, spent: Spent, accepted: Option<DeviceKeys>) {
        let refusal = JoinRefusal::new(window.token.secret(), refusal_reason(spent));
        let requests = window.requests.values();
        let waiting = requests.filter(|one| !one.is_dismissed && Some(one.keys) != accepted);
        self.refusals
            .extend(waiting.map(|one| (one.keys, refusal.clone())));
    }

    pub(super) fn take_refusals(&mut self) -> Vec<(DeviceKeys, JoinRefusal)> {
        std::mem::take(&mut self.refusals)
    }

    fn spend(&mut self, token: PairingToken, spent: Spent) {
        if self.spent.len() >= timing::SPENT_WINDOWS_MAX {
            self.spent.pop_front();
        }
        self.spent.push_back(SpentWindow {
            token,
            spent,
            late_requests: 0,
        });
    }

    /// Handles a join request. The caller must have checked that its sender owns the signing key in
    /// it. A request from a current member (`is_member`) that isn't for the open window is ignored,
    /// because it is a redelivery of the request with which that member joined.
    pub(super) fn handle_pair(
        &mut self,
        body: PairBody,
        is_member: bool,
        relay: RelaySlot,
    ) -> PairOutcome {
        let is_proven = |token: &PairingToken| body.is_proven(&token.keys(), token.secret());
        let Some(window) = self
            .window
            .as_mut()
            .filter(|window| is_proven(&window.token))
        else {
            if is_member {
                return PairOutcome::Known;
            }
            return self.handle_late_pair(body);
        };
        if let Some(known) = window.requests.values().find(|one| one.keys == body.keys) {
            if known.is_dismissed && window.repeated_requests < timing::LATE_REQUESTS_MAX {
                window.repeated_requests = window.repeated_requests.saturating_add(1);
                let refusal = JoinRefusal::new(window.token.secret(), RefusalReason::Declined);
                self.refusals.push((body.keys, refusal));
            }
            return PairOutcome::Known;
        }
        let dismissed = window
            .requests
            .values()
            .filter(|request| request.is_dismissed)
            .count();
        if window.requests.len().saturating_sub(dismissed) >= timing::JOIN_REQUESTS_MAX
            || dismissed >= timing::JOIN_REQUESTS_DISMISSED_MAX
        {
            return PairOutcome::Refused;
        }
        self.last_request = self.last_request.saturating_add(1);
        let id = JoinRequestId(self.last_request);
        let words = window.words_of(id, body.keys);
        let request = Request {
            keys: body.keys,
            name: body.name,
            words: None,
            looks_like: None,
            is_dismissed: false,
            relay,
        };
        window.requests.insert(id, request);
        PairOutcome::New(words)
    }

    /// Handles a Pair that isn't for the open window. Only the first one for each closed window
    /// is reported, so that whoever holds an old invitation can't keep disturbing the person.
    fn handle_late_pair(&mut self, body: PairBody) -> PairOutcome {
        let is_proven = |token: &PairingToken| body.is_proven(&token.keys(), token.secret());
        let past = self.spent.iter_mut().find(|past| is_proven(&past.token));
        let Some(past) = past.filter(|past| past.late_requests < timing::LATE_REQUESTS_MAX) else {
            return PairOutcome::Refused;
        };
        past.late_requests = past.late_requests.saturating_add(1);
        let refusal = JoinRefusal::new(past.token.secret(), refusal_reason(past.spent));
        self.refusals.push((body.keys, refusal));
        if past.late_requests > 1 {
            return PairOutcome::Known;
        }
        PairOutcome::Stale {
            name: body.name,
            spent: past.spent,
        }
    }

    /// Stores a request's pairing words, and checks whether its name resembles a member's. Returns
    /// the request if it has now become ready to show to the user.
    pub(super) fn set_request_words(
        &mut self,
        id: JoinRequestId,
        words: [String; 4],
        look_alike: impl FnOnce(&DeviceKeys, &DeviceName) -> Option<DeviceName>,
    ) -> Option<JoinRequest> {
        let request = self.window.as_mut()?.requests.get_mut(&id)?;
        if request.words.is_some() || request.is_dismissed {
            return None;
        }
        request.words = Some(words);
        request.looks_like = look_alike(&request.keys, &request.name);
        request.shown(id)
    }

    /// Returns the relay through which a request has arrived, if the device uses several.
    pub(super) fn relay_of(&self, id: JoinRequestId) -> RelaySlot {
        self.window.as_ref()?.requests.get(&id)?.relay
    }

    /// Returns the requester's keys and name, unless the request is dismissed or has no words yet.
    pub(super) fn requester(&self, id: JoinRequestId) -> Option<(DeviceKeys, DeviceName)> {
        let request = self.window.as_ref()?.requests.get(&id)?;
        request.shown(id)?;
        Some((request.keys, request.name.clone()))
    }

    /// Dismisses a request and queues a refusal. Returns whether the user could see the request.
    pub(super) fn dismiss(&mut self, id: JoinRequestId) -> bool {
        let Some(window) = &mut self.window else {
            return false;
        };
        let Some(request) = window.requests.get_mut(&id) else {
            return false;
        };
        let was_shown = request.shown(id).is_some();
        if !request.is_dismissed {
            let refusal = JoinRefusal::new(window.token.secret(), RefusalReason::Declined);
            self.refusals.push((request.keys, refusal));
        }
        request.is_dismissed = true;
        was_shown
    }

    /// Starts a join, replacing any join in progress and closing any open window.
    pub(super) fn join(&mut self, record: JoinRecord) {
        self.close(Spent::Closed);
        self.last_join = self.last_join.saturating_add(1);
        self.join = Some(Join {
            number: self.last_join,
            record,
            words: None,
        });
    }

    /// Returns the inputs for computing the join's pairing words, unless the words are known.
    pub(super) fn wanted_words(&self, me: DeviceKeys) -> Option<WordsRequest> {
        let join = self.join.as_ref()?;
        if join.words.is_some() {
            return None;
        }
        Some(WordsRequest {
            target: WordsTarget::Join(join.number),
            admitter: join.record.admitter,
            joiner: me,
            secret: join.record.secret.clone(),
        })
    }

    /// Stores the pairing words of join `number`. Returns `false` if that join is no longer
    /// current.
    pub(super) fn set_join_words(&mut self, number: u64, words: [String; 4]) -> bool {
        match &mut self.join {
            Some(join) if join.number == number => {
                join.words = Some(words);
                true
            }
            _ => false,
        }
    }

    /// Marks the pairing words as confirmed and returns the record to save. Returns `None` if they
    /// were already confirmed, or aren't computed yet and so can't have been compared.
    pub(super) fn confirm(&mut self) -> Option<&JoinRecord> {
        let join = self.join.as_mut()?;
        if join.record.confirmed || join.words.is_none() {
            return None;
        }
        join.record.confirmed = true;
        Some(&join.record)
    }

    /// Marks the join request as permanently refused by the relay, and returns the record to save.
    pub(super) fn refuse_join(&mut self) -> Option<&JoinRecord> {
        let join = self.join.as_mut()?;
        join.record.is_refused = true;
        Some(&join.record)
    }

    /// Applies the inviter's refusal if it is for the current join, and returns the record to save.
    pub(super) fn handle_refusal(&mut self, refusal: &JoinRefusal) -> Option<&JoinRecord> {
        let join = self.join.as_mut();
        let join = join.filter(|join| refusal.is_for(&join.record.secret))?;
        join.record.refusal = Some(refusal.reason);
        Some(&join.record)
    }

    /// Whether the relay or the inviting device has permanently refused the join request.
    pub(super) fn is_join_refused(&self) -> bool {
        self.join_record()
            .is_some_and(|record| record.is_refused || record.refusal.is_some())
    }

    /// Forgets the join, whether it succeeded or not. Returns whether there was one.
    pub(super) fn end_join(&mut self) -> bool {
        self.join.take().is_some()
    }

    pub(super) fn join_record(&self) -> Option<&JoinRecord> {
        self.join.as_ref().map(|join| &join.record)
    }

    /// Returns the pairing state for display, with `progress` as the progress of the join.
    pub(super) fn state(&self, progress: JoinProgress) -> PairingState {
        PairingState {
            window: self.window.as_ref().map(|window| PairingWindow {
                token: window.token.clone(),
                opened_at_ms: window.opened_at_ms,
                requests: window
                    .requests
                    .iter()
                    .filter_map(|(id, request)| request.shown(*id))
                    .collect(),
            }),
            join: self.join.as_ref().map(|join| PairingJoin {
                words: join.words.clone(),
                confirmed: join.record.confirmed,
                progress,
                admitter: join.record.admitter,
            }),
        }
    }
}

const fn refusal_reason(spent: Spent) -> RefusalReason {
    match spent {
        Spent::Accepted => RefusalReason::Used,
        Spent::Closed => RefusalReason::Closed,
    }
}

impl Window {
    fn words_of(&self, id: JoinRequestId, joiner: DeviceKeys) -> WordsRequest {
        WordsRequest {
            target: WordsTarget::Request(id),
            admitter: self.token.keys(),
            joiner,
            secret: self.token.secret().clone(),
        }
    }
}

impl Request {
    fn shown(&self, id: JoinRequestId) -> Option<JoinRequest> {
        if self.is_dismissed {
            return None;
        }
        let words = self.words.clone()?;
        Some(JoinRequest {
            id,
            name: self.name.clone(),
            words,
            looks_like: self.looks_like.clone(),
        })
    }
}
