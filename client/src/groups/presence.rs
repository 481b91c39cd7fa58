//! Works out which members are reachable, and which messages haven't left this computer.
//!
//! It only reads what the engine and the embedded relay know anyway. The rules are in
//! `docs/devices.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use sealpost_engine::core::event::Member;
use sealpost_engine::core::status::{Connection, Status};
use sealpost_engine::group::{GroupRelay, ListedState, MemberBacklog, RelayKind};
use sealpost_engine::transfer::{FinishedUpload, TransferError};
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::key::{MemberId, NoisePublic};
use sealpost_protocol::transfer::TransferId;
use sealpost_relay::InboxUsage;

use super::device_info::Devices;
use super::files::{Files, upload_state};
use super::scope::Scope;
use crate::error::Error;
use crate::runtime::lock;
use crate::view::{DeliveryState, DeviceState, DeviceStates, Reach};

/// A member that is connected but confirms nothing for this long has probably gone to sleep. Its
/// connection would take over a minute to time out.
const UNANSWERED_MS: u64 = 10_000;

/// For each message that hasn't left this computer, the members that still need it.
pub(crate) type WaitingHere = BTreeMap<u64, BTreeSet<MemberId>>;

/// The embedded relay, as far as it concerns one group.
pub(crate) struct LocalRelay {
    /// Its key, if the group uses it. It may be off, or run in another program.
    pub(crate) key: Option<NoisePublic>,
    pub(crate) holdings: Arc<dyn Holdings>,
}

/// What the embedded relay holds. Each method returns `None` unless it runs in this program.
pub(crate) trait Holdings: Send + Sync {
    fn inbox_usage(&self, device: NoisePublic) -> Option<InboxUsage>;

    /// Whether it has a whole transfer that the owner of `token` has yet to release.
    fn awaits_release(&self, id: &TransferId, token: &TokenHash) -> Option<bool>;
}

/// The states of one group's other members.
pub(crate) struct Presence {
    scope: Arc<Scope>,
    files: Arc<Files>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// What [`Presence::refresh`] last found.
    states: DeviceStates,
    waiting_here: WaitingHere,
    /// The first position at which `waiting_here` has changed since the window last asked.
    stale_from: Option<u64>,
    /// When each member was last found reachable.
    reached_ms: BTreeMap<MemberId, u64>,
    /// The oldest message that each connected member has yet to confirm, and since when it is that.
    unanswered: BTreeMap<MemberId, (u64, u64)>,
    /// The last message that each member which confirms nothing is known to have collected.
    collected: BTreeMap<MemberId, u64>,
    /// The finished uploads that some recipient hasn't reported as downloaded, by position.
    uploads: BTreeMap<u64, Arc<FinishedUpload>>,
}

impl Presence {
    pub(super) fn new(scope: Arc<Scope>, files: Arc<Files>) -> Self {
        let state = Mutex::default();
        Self {
            scope,
            files,
            state,
        }
    }

    /// Returns what [`Self::refresh`] last found.
    pub(crate) fn states(&self) -> DeviceStates {
        self.state().states.clone()
    }

    /// Works the states out again, and tells the subscribers if they have changed. `relays` is
    /// `None` if the connections to them aren't known.
    pub(crate) async fn refresh(
        &self,
        local: &LocalRelay,
        relays: Option<&[GroupRelay]>,
        devices: &Devices,
    ) -> Result<DeviceStates, Error> {
        let (mut backlogs, waiting_here) = self.read(local).await?;
        let mut states = DeviceStates {
            devices: Vec::new(),
            waiting_here: waiting_here.len() as u64,
        };
        for member in self.scope.engine.members() {
            if let Some(backlog) = backlogs.remove(&member.id) {
                let reach = reach(&member, local, relays, devices.relay_of(&member.id));
                let reach = self.check_answers(&member.id, reach, &backlog);
                let state = self.member_state(&member, reach, backlog, &waiting_here);
                states.devices.push(state);
            }
        }
        self.publish(&states, waiting_here);
        Ok(states)
    }

    /// Finds out which messages haven't left this computer.
    pub(crate) async fn waiting_here(&self, local: &LocalRelay) -> Result<WaitingHere, Error> {
        let waiting = self.read(local).await?.1;
        // The caller may show these, so the next refresh must notice if they have left by then.
        let shown = &mut self.state().waiting_here;
        for (position, members) in &waiting {
            shown.entry(*position).or_default().extend(members.clone());
        }
        Ok(waiting)
    }

    async fn read(
        &self,
        local: &LocalRelay,
    ) -> Result<(BTreeMap<MemberId, MemberBacklog>, WaitingHere), Error> {
        let engine = &self.scope.engine;
        if engine.status() != Status::Member {
            return Ok(Default::default());
        }
        let mut backlogs = engine.backlogs(local.key).await?;
        let mut waiting = self.files_waiting_here(local).await?;
        for member in engine.members() {
            let Some(backlog) = backlogs.get_mut(&member.id) else {
                continue;
            };
            if !backlog.confirms {
                self.drop_collected(&member, &mut backlog.on_own_relay, local);
            }
            for position in backlog.in_outbox.iter().chain(&backlog.on_own_relay) {
                let members = waiting.entry(*position).or_default();
                members.insert(member.id.clone());
            }
        }
        Ok((backlogs, waiting))
    }

    /// Drops the positions of the messages that a member has collected from the embedded relay.
    fn drop_collected(&self, member: &Member, positions: &mut Vec<u64>, local: &LocalRelay) {
        let inbox = local.holdings.inbox_usage(member.keys.noise);
        let left = inbox.and_then(|inbox| usize::try_from(inbox.blobs).ok());
        // An inbox is read in order, so only its newest messages can still be there. It also holds
        // other blobs, so remember how far it has been read.
        let newest = positions.iter().rev().nth(left.unwrap_or(usize::MAX));
        let mut state = self.state();
        let through = state.collected.entry(member.id.clone()).or_default();
        *through = newest.map_or(*through, |newest| (*newest).max(*through));
        positions.retain(|position| *position > *through);
    }

    /// Finds the files that aren't uploaded yet, or that the embedded relay holds for a member.
    async fn files_waiting_here(&self, local: &LocalRelay) -> Result<WaitingHere, Error> {
        let (transfers, mut waiting) = (self.files.transfers(), WaitingHere::new());
        let members = BTreeSet::from_iter(self.scope.engine.members().into_iter().map(|of| of.id));
        for (position, member) in transfers.undownloaded().await? {
            if members.contains(&member) {
                waiting.entry(position).or_default().insert(member);
            }
        }
        (self.state().uploads).retain(|position, _| waiting.contains_key(position));
        if waiting.is_empty() {
            return Ok(waiting);
        }
        let now_ms = self.scope.context.now_ms();
        for (position, members) in &mut waiting {
            match self.upload(*position).await {
                Ok(Upload::Unfinished) => {}
                Ok(Upload::Finished(upload)) => members.retain(|member| {
                    let may_be_here = upload.relay == local.key && now_ms < upload.expires_at_ms;
                    upload.tokens.get(member).is_some_and(|token| {
                        let is_here = local.holdings.awaits_release(&upload.id, token);
                        is_here.unwrap_or(may_be_here)
                    })
                }),
                Ok(Upload::Stopped) | Err(TransferError::Unknown) => members.clear(),
                Err(error) => return Err(error.into()),
            }
        }
        waiting.retain(|_, members| !members.is_empty());
        Ok(waiting)
    }

    async fn upload(&self, position: u64) -> Result<Upload, TransferError> {
        let transfers = self.files.transfers();
        if let Some(upload) = self.state().uploads.get(&position) {
            return Ok(Upload::Finished(Arc::clone(upload)));
        }
        let status = transfers.status(position).await?;
        Ok(match upload_state(&status) {
            _ if status.is_cancelled => Upload::Stopped,
            Some(DeliveryState::Failed) => Upload::Stopped,
            Some(_) => Upload::Unfinished,
            None => {
                let upload = Arc::new(transfers.finished_upload(position).await?);
                self.state().uploads.insert(position, Arc::clone(&upload));
                Upload::Finished(upload)
            }
        })
    }

    /// Overrules an open connection if the member leaves a message unconfirmed.
    fn check_answers(&self, member: &MemberId, reach: Reach, backlog: &MemberBacklog) -> Reach {
        let (now_ms, unanswered) = (self.scope.context.now_ms(), &mut self.state().unanswered);
        let oldest = backlog.elsewhere.iter().chain(&backlog.on_own_relay).min();
        let before = unanswered.remove(member);
        let Some(oldest) = oldest.filter(|_| reach == Reach::Reachable && backlog.confirms) else {
            return reach;
        };
        let before = before.filter(|(position, _)| position == oldest);
        let since_ms = before.map_or(now_ms, |(_, since_ms)| since_ms.min(now_ms));
        unanswered.insert(member.clone(), (*oldest, since_ms));
        match now_ms - since_ms >= UNANSWERED_MS {
            true => Reach::Unreachable,
            false => reach,
        }
    }

    fn member_state(
        &self,
        member: &Member,
        reach: Reach,
        backlog: MemberBacklog,
        waiting_here: &WaitingHere,
    ) -> DeviceState {
        let (now_ms, reached_ms) = (self.scope.context.now_ms(), &mut self.state().reached_ms);
        if reach == Reach::Reachable {
            reached_ms.insert(member.id.clone(), now_ms);
        }
        let heard_ms = backlog.heard_ms.max(reached_ms.get(&member.id).copied());
        let is_needed = |members: &BTreeSet<MemberId>| members.contains(&member.id);
        let here = waiting_here.values().filter(|of| is_needed(of)).count();
        let elsewhere = backlog.elsewhere.iter();
        let elsewhere = elsewhere.filter(|at| !waiting_here.get(at).is_some_and(is_needed));
        DeviceState {
            member: Some(member.id.as_str().to_owned()),
            name: member.name.as_str().to_owned(),
            reach,
            last_heard_ms: heard_ms.filter(|_| reach != Reach::Reachable),
            waiting: (here + elsewhere.count()) as u64,
            waiting_here: here as u64,
            unconfirmed_removals: backlog.removals,
        }
    }

    fn publish(&self, states: &DeviceStates, waiting_here: WaitingHere) {
        let mut state = self.state();
        let before = std::mem::replace(&mut state.waiting_here, waiting_here);
        let is_changed = |position: &&u64| before.get(position) != state.waiting_here.get(position);
        let positions = before.keys().chain(state.waiting_here.keys());
        let from = positions.filter(is_changed).min().copied();
        let is_news = std::mem::replace(&mut state.states, states.clone()) != *states;
        if let Some(from) = from {
            state.stale_from = Some(state.stale_from.map_or(from, |stale| stale.min(from)));
        }
        drop(state);
        if is_news || from.is_some() {
            self.scope.context.changed();
        }
    }

    /// Returns the first message that has left or begun to wait since the last call. The engine
    /// has no event for that.
    pub(crate) fn take_stale_from(&self) -> Option<u64> {
        self.state().stale_from.take()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

enum Upload {
    Unfinished,
    Finished(Arc<FinishedUpload>),
    /// It has failed or was cancelled, so nothing waits.
    Stopped,
}

/// `stated` is the relay that the member's device info names, in case the list lacks it.
fn reach(
    member: &Member,
    local: &LocalRelay,
    relays: Option<&[GroupRelay]>,
    stated: Option<NoisePublic>,
) -> Reach {
    let inbox = local.holdings.inbox_usage(member.keys.noise);
    if inbox.is_some_and(|inbox| inbox.is_watched) {
        return Reach::Reachable;
    }
    let Some(relays) = relays else {
        return Reach::Unknown;
    };
    let mut connected = relays.iter().filter(|relay| {
        relay.connection == Connection::Connected
            && relay.state != ListedState::Dropped
            && Some(relay.key) != local.key
    });
    let is_its_own = |relay: &GroupRelay| {
        let host = relay
            .member
            .as_ref()
            .filter(|_| relay.kind == RelayKind::Hosted);
        host.map_or(stated == Some(relay.key), |host| host.id == member.id)
    };
    if connected.clone().any(is_its_own) {
        Reach::Reachable
    } else if connected.next().is_some() {
        Reach::Unknown
    } else {
        Reach::Unreachable
    }
}
