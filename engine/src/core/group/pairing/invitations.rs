//! The inviting side of pairing: the *window* (an open invitation) and its join requests.
//!
//! This module holds the pairing secrets and the words that users compare. The device issues the
//! manifests. A window exists only in memory, so a restart closes it and invalidates its secret.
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

use rand_core::CryptoRng;
use sealpost_protocol::control_message::{JoinRefusal, RefusalReason};
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::pair::PairBody;
use sealpost_protocol::token::{PairingSecret, PairingToken};

use crate::core::group::context::Context;
use crate::core::group::event::{Event, JoinRequest, JoinRequestId, PairingWindow, Spent};
use crate::core::group::relays::Relays;
use crate::core::group::relays::relay_list::{RelayRole, RelayRoute};
use crate::core::group::sessions::Sessions;
use crate::core::group::step::{Effect, WordsRequest, WordsTarget};
use crate::core::status::Phase;
use crate::core::timing;

#[derive(Default)]
pub(in crate::core) struct Invitations {
    window: Option<Window>,
    /// The window that the last acceptance closed, kept to be reopened if the commit fails.
    accepted: Option<AcceptedWindow>,
    /// The recently closed windows, oldest first.
    spent: VecDeque<SpentWindow>,
    /// Refusals that are yet to be sent, with their recipients.
    refusals: Vec<(DeviceKeys, JoinRefusal)>,
    last_request: u64,
    /// The relay that an invitation names, once one is usable.
    relay: Option<NoisePublic>,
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
    relay: NoisePublic,
}

impl Invitations {
    /// Moves the windows over from the machine being replaced. The open window is kept only if the
    /// keys are unchanged and the device may invite. A window closed by an acceptance is reopened if
    /// the accepted device isn't a member, which means that the commit failed.
    pub(in crate::core) fn take_over(
        &mut self,
        cx: &mut Context,
        last: &mut Self,
        is_joining: bool,
    ) {
        (self.last_request, self.relay) = (last.last_request, last.relay);
        self.spent = std::mem::take(&mut last.spent);
        let accepted = last.accepted.take();
        let undone = accepted.filter(|of| cx.members.all().all(|member| member.keys != of.keys));
        if let Some(undone) = &undone {
            let token = &undone.window.token;
            self.spent.retain(|past| past.token != *token);
        }
        let may_invite = matches!(cx.phase(), Phase::NotJoined | Phase::Member) && !is_joining;
        let window = last.window.take().or(undone.map(|undone| undone.window));
        self.window = window.filter(|of| may_invite && of.token.keys() == cx.identity.keys());
        if let Some(window) = &self.window {
            let open = window.requests.iter().filter(|(_, of)| of.wants_words());
            let words = open.map(|(id, request)| window.words_of(*id, request.keys));
            cx.step.effects.extend(words.map(Effect::ComputeWords));
        }
    }

    /// Returns whether the pairing words for a request still need to be computed.
    pub(in crate::core) fn wants_words(&self, id: JoinRequestId) -> bool {
        let request = self.window.as_ref().and_then(|of| of.requests.get(&id));
        request.is_some_and(Request::wants_words)
    }

    /// Opens a window with a new secret, closing any open window first.
    pub(in crate::core) fn open(
        &mut self,
        me: DeviceKeys,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> PairingToken {
        self.close(Spent::Closed);
        self.relay = None;
        let token = PairingToken::new(me, PairingSecret::generate(rng));
        self.window = Some(Window {
            token: token.clone(),
            opened_at_ms: now_ms,
            requests: BTreeMap::new(),
            repeated_requests: 0,
        });
        token
    }

    pub(in crate::core) const fn is_open(&self) -> bool {
        self.window.is_some()
    }

    /// Closes the window and invalidates its secret. Returns whether a window was open.
    pub(in crate::core) fn close(&mut self, spent: Spent) -> bool {
        let Some(window) = self.window.take() else {
            return false;
        };
        self.refuse_waiting(&window, spent, None);
        self.spend(window.token, spent);
        true
    }

    /// Closes the window after admitting `keys`, but keeps it until the admission is committed.
    pub(in crate::core) fn close_accepted(&mut self, keys: DeviceKeys) {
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
    pub(in crate::core) fn note_drained(&mut self) {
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

    pub(in crate::core) fn take_refusals(&mut self) -> Vec<(DeviceKeys, JoinRefusal)> {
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

    /// Handles a join request that `author` has signed, and returns whether it is acceptable. One
    /// from a member that isn't for the open window is ignored, because it is a redelivery of the
    /// request with which that member joined.
    pub(in crate::core) fn handle_pair(
        &mut self,
        cx: &mut Context,
        author: SigningPublic,
        body: PairBody,
        relay: NoisePublic,
    ) -> bool {
        let keys = body.keys;
        let shared_keys = |of: DeviceKeys| (of.noise == keys.noise, of.signing == keys.signing);
        let is_own = shared_keys(cx.identity.keys()) != (false, false);
        let members = || cx.members.all().map(|member| shared_keys(member.keys));
        if keys.signing != author || is_own || members().any(|(noise, signing)| noise != signing) {
            return false;
        }
        let is_proven = |window: &&mut Window| is_proven(&body, &window.token);
        let Some(window) = self.window.as_mut().filter(is_proven) else {
            return cx.members.contains(&author) || self.handle_late_pair(cx, body);
        };
        if let Some(known) = window.requests.values().find(|one| one.keys == body.keys) {
            if known.is_dismissed && window.repeated_requests < timing::LATE_REQUESTS_MAX {
                window.repeated_requests = window.repeated_requests.saturating_add(1);
                let refusal = JoinRefusal::new(window.token.secret(), RefusalReason::Declined);
                self.refusals.push((body.keys, refusal));
            }
            return true;
        }
        let dismissed = window
            .requests
            .values()
            .filter(|request| request.is_dismissed)
            .count();
        if window.requests.len().saturating_sub(dismissed) >= timing::JOIN_REQUESTS_MAX
            || dismissed >= timing::JOIN_REQUESTS_DISMISSED_MAX
        {
            return false;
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
        cx.step.effects.push(Effect::ComputeWords(words));
        true
    }

    /// Handles a Pair that isn't for the open window. Only the first one for each closed window
    /// is reported, so that whoever holds an old invitation can't keep disturbing the person.
    fn handle_late_pair(&mut self, cx: &mut Context, body: PairBody) -> bool {
        let past = self.spent.iter_mut().find(|of| is_proven(&body, &of.token));
        let Some(past) = past.filter(|past| past.late_requests < timing::LATE_REQUESTS_MAX) else {
            return false;
        };
        past.late_requests = past.late_requests.saturating_add(1);
        let refusal = JoinRefusal::new(past.token.secret(), refusal_reason(past.spent));
        self.refusals.push((body.keys, refusal));
        if past.late_requests > 1 {
            return true;
        }
        let (name, spent) = (body.name, past.spent);
        cx.emit(Event::StaleRequest { name, spent });
        false
    }

    /// Stores a request's pairing words, and shows it to the user with any name of this device or a
    /// member that could be confused with the requester's.
    pub(in crate::core) fn set_words(
        &mut self,
        cx: &mut Context,
        id: JoinRequestId,
        words: [String; 4],
    ) {
        let request = self.window.as_mut().and_then(|of| of.requests.get_mut(&id));
        let Some(request) = request.filter(|request| request.wants_words()) else {
            return;
        };
        request.words = Some(words);
        let members = cx.members.all().map(|member| (member.keys, &member.name));
        request.looks_like = std::iter::once((cx.identity.keys(), cx.identity.name()))
            .chain(members)
            .find(|(keys, name)| *keys != request.keys && name.looks_like(&request.name))
            .map(|(_, name)| name.clone());
        if let Some(request) = request.shown(id) {
            cx.emit(Event::JoinRequested(request));
            cx.emit(Event::PairingChanged);
        }
    }

    /// Returns the relay through which a request has arrived.
    pub(in crate::core) fn relay_of(&self, id: JoinRequestId) -> Option<NoisePublic> {
        Some(self.window.as_ref()?.requests.get(&id)?.relay)
    }

    /// Returns the requester's keys and name, unless the request is dismissed or has no words yet.
    pub(in crate::core) fn requester(&self, id: JoinRequestId) -> Option<(DeviceKeys, DeviceName)> {
        let request = self.window.as_ref()?.requests.get(&id)?;
        request.shown(id)?;
        Some((request.keys, request.name.clone()))
    }

    /// Dismisses a request and queues a refusal. Returns whether the user could see the request.
    pub(in crate::core) fn dismiss(&mut self, id: JoinRequestId) -> bool {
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

    /// Chooses the first active relay that is connected. An open window keeps its relay until that
    /// fails, because another relay means another invitation.
    pub(in crate::core) fn choose_relay(
        &mut self,
        cx: &mut Context,
        relays: &Relays,
        sessions: &Sessions,
    ) {
        let is_up = |relay: &NoisePublic| cx.inbox.is_connected_to(*relay);
        let is_active = |route: &&RelayRoute| route.role == RelayRole::Active;
        let active = relays.routes().iter().filter(is_active);
        // The newcomer trusts the address, and only a session shows that it has passed vetting.
        let usable = active
            .filter(|route| route.is_home || !route.has_zone())
            .filter(|route| route.is_address_trusted || is_up(&route.key));
        let mut usable = Vec::from_iter(usable);
        relays.sort_for_newcomer(cx, &mut usable);
        let mut active = usable.iter().map(|route| route.key);
        let is_open = self.is_open();
        let current = active
            .clone()
            .find(|relay| is_open && Some(*relay) == self.relay);
        let has_not_failed = |relay: &NoisePublic| sessions.may_connect_to(*relay);
        let chosen = current
            .filter(has_not_failed)
            .or_else(|| active.clone().find(is_up))
            .or(current)
            .or_else(|| active.find(has_not_failed));
        let before = std::mem::replace(&mut self.relay, chosen);
        if is_open && before.or(relays.home()) != chosen.or(relays.home()) {
            cx.emit(Event::PairingChanged);
        }
    }

    /// The relay that an invitation names, once one is usable.
    pub(in crate::core) const fn relay(&self) -> Option<NoisePublic> {
        self.relay
    }

    /// Returns the open window for display.
    pub(in crate::core) fn describe(&self) -> Option<PairingWindow> {
        self.window.as_ref().map(|window| PairingWindow {
            token: window.token.clone(),
            opened_at_ms: window.opened_at_ms,
            requests: window
                .requests
                .iter()
                .filter_map(|(id, request)| request.shown(*id))
                .collect(),
        })
    }
}

fn is_proven(body: &PairBody, token: &PairingToken) -> bool {
    body.is_proven(&token.keys(), token.secret())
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
    const fn wants_words(&self) -> bool {
        self.words.is_none() && !self.is_dismissed
    }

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
