//! The groups as subscribers see them, built from the engines each time.
//!
//! What has to be read from a store is cached until it changes: counting fifty thousand unread
//! messages takes longer than all the rest.

use sealpost_engine::core::event::{
    JoinProgress as EngineProgress, JoinRequest, Member, PairingState, PairingWindow,
};
use sealpost_engine::core::history::{StoredMessage, UnreadFromPhones};
use sealpost_engine::core::membership::Cohesion;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::{ConnectFailure, Connection, Status};
use sealpost_engine::group::Engine;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{Capabilities, RefusalReason};

use super::membership::known_members;
use super::messages::max_text_bytes;
use super::pairing::{DrawnCode, request_text};
use super::relay_state::waiting_views;
use super::{Group, GroupState, Groups, fingerprint};
use crate::error::{Error, ErrorCode, connection_error};
use crate::timeline::last_message;
use crate::view::{
    CohesionView, ConnectReason, ConnectionState, ConnectionView, GroupStatus, GroupView,
    JoinProgress, JoinRefusal, JoinRequestView, JoinView, LastMessage, ManifestView, MemberView,
    PairingView, StatusReason,
};

/// How many of the newest messages are looked at after a burst.
const NEW_MESSAGES_MAX: usize = 500;

/// What of a group has to be asked from its store.
#[derive(Clone, Default)]
pub(crate) struct Counted {
    unread: u64,
    pub(super) from_phones: UnreadFromPhones,
    read_position: u64,
    last_position: u64,
    last_message: Option<LastMessage>,
    last_has_timer: bool,
    last_passed_on_by: Option<String>,
    cleared_at_ms: u64,
    pub(crate) cohesion: CohesionView,
}

impl Groups {
    /// The views of all open groups.
    pub(crate) async fn views(&self) -> Vec<GroupView> {
        let mut views = Vec::new();
        for group in self.ids() {
            views.extend(self.view(&group).await);
        }
        views
    }

    pub(crate) async fn view(&self, id: &str) -> Result<GroupView, Error> {
        self.read_store(id, &self.engine(id)?).await;
        let now_ms = self.context.now_ms();
        let mut state = self.state();
        let group = state.open.get_mut(id).ok_or(ErrorCode::GroupUnknown)?;
        Ok(group_view(id.to_owned(), group, now_ms))
    }

    /// The device that passed on the newest message of a group's last view.
    pub(crate) fn last_passed_on_by(&self, id: &str) -> Option<String> {
        self.with(id, |group| group.counted.last_passed_on_by.clone())?
    }

    /// Marks what was counted in a group's store as stale.
    pub(super) fn recount(&self, group: &str) {
        self.with(group, |group| group.counted_is_current = false);
        self.context.changed();
    }

    /// Notices what changes without an event: a group's cohesion, and a clock that was corrected.
    pub(crate) fn poll(&self) {
        let now_ms = self.context.now_ms();
        for id in self.ids() {
            let is_stale = |group: &mut GroupState| {
                group.counted.cohesion != CohesionView::Whole
                    || (group.clock_shown_off && group.clock.off_ms(now_ms).is_none())
            };
            // A member's announcement can turn junk into a held blob, and has no event.
            let has_held_junk = self.with(&id, |group| group.issues.expire_held_junk());
            if has_held_junk == Some(true) || self.with(&id, is_stale) == Some(true) {
                self.recount(&id);
            }
        }
    }

    /// Reads, once, what is kept up to date from then on. A command that shows no view needs none of it.
    pub(super) async fn load_details(&self, id: &str, engine: &Engine) {
        if self.set_flag(id, |group| &mut group.has_details) {
            self.load_draft(id, engine).await;
            self.load_device_infos(id, engine).await;
        }
    }

    /// Each flag is set before its read, so that a change during the read clears it again.
    async fn read_store(&self, id: &str, engine: &Engine) {
        let _counting = self.counting.lock().await;
        self.load_details(id, engine).await;
        self.count_issues(id, engine).await;
        self.read_capabilities(id, engine).await;
        let history = self.history_transfer(id).await;
        self.with(id, |group| group.history_transfer = history);
        if self.set_flag(id, |group| &mut group.members_known) {
            let members = known_members(engine).await;
            self.with(id, |group| group.members = members);
        }
        if let Some(from) = self.with(id, |group| group.stored_from.take()).flatten() {
            let rows = engine
                .messages_after(from.saturating_sub(1), NEW_MESSAGES_MAX)
                .await;
            self.with(id, |group| {
                rows.iter().flatten().for_each(|row| group.observe(row))
            });
        }
        // The engine reports an expiry only once it has deleted the message.
        let may_expire = self.with(id, |group| group.counted.last_has_timer) == Some(true);
        if self.set_flag(id, |group| &mut group.counted_is_current) || may_expire {
            let counted = count(engine).await;
            self.with(id, |group| group.counted = counted);
        }
    }
}

impl GroupState {
    fn observe(&mut self, row: &StoredMessage) {
        self.members
            .entry(row.author.clone())
            .or_default()
            .last_message_at_ms = Some(row.stored_at_ms);
        if !row.own {
            self.clock
                .handle(&row.author, row.sent_at_ms, row.stored_at_ms);
        }
    }
}

impl GroupView {
    /// The number of the group with this id; it follows the order of creation.
    pub fn number(id: &str) -> Option<u32> {
        Namespace::parse(id).ok()?.place()
    }

    /// Whether `wanted` is a group's id or its number.
    pub fn is_called(id: &str, wanted: &str) -> bool {
        id == wanted
            || wanted
                .trim()
                .parse()
                .is_ok_and(|number| Self::number(id) == Some(number))
    }

    /// Whether this device can admit others to the group.
    pub(crate) fn admits(&self) -> bool {
        matches!(self.status, GroupStatus::New | GroupStatus::Member)
    }
}

impl From<Connection> for ConnectionView {
    fn from(connection: Connection) -> Self {
        let (state, reason) = match connection {
            Connection::Connecting => (ConnectionState::Connecting, None),
            Connection::Connected => (ConnectionState::Connected, None),
            Connection::Disconnected(failure) => (ConnectionState::Disconnected, failure),
            Connection::RelayVersionUnsupported { .. } => (ConnectionState::Unsupported, None),
        };
        Self {
            state,
            reason: reason.and_then(connect_reason),
        }
    }
}

impl From<Status> for GroupStatus {
    fn from(status: Status) -> Self {
        match status {
            Status::NotJoined => Self::NotJoined,
            Status::PendingJoin => Self::PendingJoin,
            Status::Member => Self::Member,
            Status::Leaving => Self::Leaving,
            Status::Destroying => Self::Destroying,
        }
    }
}

/// A device that is in no group has either started this one and admitted nobody yet, or was in it
/// before. A group that an earlier version restored is recognised by its reason.
fn group_status(engine: &Engine, reason: Option<StatusReason>) -> GroupStatus {
    match engine.status() {
        Status::NotJoined if reason.is_none() && engine.is_group_of_one() => GroupStatus::New,
        status => status.into(),
    }
}

/// A store that can't be read now counts as having nothing new; its error shows elsewhere.
async fn count(engine: &Engine) -> Counted {
    // In this order, so that reading up to `last_position` clears every message that was counted.
    let unread = engine.unread().await.unwrap_or_default();
    let from_phones = engine.unread_from_phones().await.unwrap_or_default();
    let newest = engine
        .messages_before(None, 1)
        .await
        .unwrap_or_default()
        .pop();
    let details = engine.details(newest.iter().map(|row| row.position).collect());
    let details = details.await.unwrap_or_default().into_values().next();
    let details = details.unwrap_or_default();
    Counted {
        unread,
        from_phones,
        last_has_timer: details.expires_at_ms.is_some(),
        last_passed_on_by: details.passed_on_by,
        read_position: engine.read_position().await.unwrap_or_default(),
        last_position: newest.as_ref().map_or(0, |message| message.position),
        last_message: newest.map(last_message),
        cleared_at_ms: engine.cleared_at_ms().await.unwrap_or_default(),
        cohesion: cohesion_view(engine.cohesion().await.ok().flatten()),
    }
}

/// Nothing is wrong outside a group.
pub(crate) fn cohesion_view(cohesion: Option<Cohesion>) -> CohesionView {
    match cohesion {
        None | Some(Cohesion::Whole) => CohesionView::Whole,
        Some(Cohesion::Unlisted) => CohesionView::Unlisted,
        Some(Cohesion::AdmissionVoid) => CohesionView::AdmissionVoid,
        Some(Cohesion::CutOff) => CohesionView::CutOff,
    }
}

/// The client adds what the relay and the phones contribute.
fn group_view(id: String, group: &mut Group, now_ms: u64) -> GroupView {
    let relay_owner = group.relay_owner();
    let Group {
        engine,
        state: group,
        ..
    } = group;
    let clock_off_ms = group.clock.off_ms(now_ms);
    group.clock_shown_off = clock_off_ms.is_some();
    let counted = group.counted.clone();
    let (relay, relay_state) = (engine.relay(), engine.relay_state());
    let PairingState { window, join } = engine.pairing();
    GroupView {
        id,
        name: engine.group_name().unwrap_or_default(),
        status: group_status(engine, group.status_reason),
        status_reason: group.status_reason,
        connection: engine.connection().into(),
        connection_error: connection_error(engine.connection(), relay.as_ref()),
        rejection: relay_state.rejection.map(Into::into),
        waiting: waiting_views(&relay_state),
        relay_address: engine
            .relay_places()
            .map(|places| places.current().to_text()),
        manifest: engine.manifest().map(|(version, hash)| ManifestView {
            version,
            hash: hex::encode(hash.as_bytes()),
        }),
        relay_host: relay.iter().map(RelayAddress::host).collect(),
        relay_found_host: engine
            .relay_places()
            .filter(|places| places.current() != places.for_others())
            .map(|places| places.current().host().to_owned()),
        found_again: group.found_again.clone(),
        relay_is_here: false,
        relay_owner,
        me: member_view(&engine.me(), true, group),
        members: engine
            .members()
            .iter()
            .map(|member| member_view(member, false, group))
            .collect(),
        max_body_bytes: u32::try_from(max_text_bytes(engine)).unwrap_or(u32::MAX),
        unread: counted.unread,
        last_position: counted.last_position,
        last_message: counted.last_message,
        read_position: counted.read_position,
        issue_count: group.issues.count,
        draft: group.draft.clone(),
        clock_off_ms,
        fetches_all_files: group.fetches_all_files,
        muted: group.is_muted,
        timer_seconds: engine.options().lifetime_s,
        cleared_at_ms: counted.cleared_at_ms,
        history_revision: group.history_revision,
        history_transfer: group.history_transfer.clone(),
        cohesion: counted.cohesion,
        pairing_closed: group.pairing_closed,
        stale_request: group.stale_request.clone(),
        dropped_admission: group.dropped_admission.clone(),
        join: join.map(|join| JoinView {
            words: join.words.map(Vec::from).unwrap_or_default(),
            confirmed: join.confirmed,
            progress: join_progress(join.progress),
            refusal: engine.join_refusal().map(refusal_view),
        }),
        pairing: window.and_then(|window| pairing_view(&mut group.drawn_code, &window, relay)),
    }
}

/// Shows the open window; its code is drawn again only when it is another one.
fn pairing_view(
    drawn: &mut Option<DrawnCode>,
    window: &PairingWindow,
    relay: Option<RelayAddress>,
) -> Option<PairingView> {
    let link = DrawnCode::link(window, relay)?;
    if drawn.as_ref().is_none_or(|drawn| drawn.link != link) {
        *drawn = DrawnCode::new(link);
    }
    let drawn = drawn.as_ref()?;
    Some(PairingView {
        link: drawn.link.clone(),
        qr_svg: drawn.svg.clone(),
        expires_at_ms: window.closes_at_ms(),
        requests: window.requests.iter().map(request_view).collect(),
    })
}

fn request_view(request: &JoinRequest) -> JoinRequestView {
    JoinRequestView {
        id: request_text(request.id),
        name: request.name.as_str().to_owned(),
        words: request.words.to_vec(),
        looks_like: request
            .looks_like
            .as_ref()
            .map(|name| name.as_str().to_owned()),
    }
}

fn join_progress(progress: EngineProgress) -> JoinProgress {
    match progress {
        EngineProgress::Queued => JoinProgress::Queued,
        EngineProgress::Sending => JoinProgress::Sending,
        EngineProgress::OnRelay => JoinProgress::OnRelay,
        EngineProgress::Refused => JoinProgress::Refused,
        EngineProgress::Admitted => JoinProgress::Admitted,
    }
}

fn refusal_view(reason: RefusalReason) -> JoinRefusal {
    match reason {
        RefusalReason::Used => JoinRefusal::Used,
        RefusalReason::Declined => JoinRefusal::Declined,
        _ => JoinRefusal::Closed,
    }
}

fn member_view(member: &Member, is_me: bool, group: &GroupState) -> MemberView {
    let known = group.members.get(&member.id).cloned().unwrap_or_default();
    MemberView {
        id: member.id.as_str().to_owned(),
        name: member.name.as_str().to_owned(),
        fingerprint: fingerprint(member.keys.signing.as_bytes()),
        relay_key: hex::encode(member.keys.noise.as_bytes()),
        is_me,
        phones: group.phones_of(&member.id),
        added_by: known.added_by,
        added_at_ms: known.added_at_ms,
        last_message_at_ms: known.last_message_at_ms,
        receives_files: is_me || group.has_announced(&member.id, Capabilities::FILES),
        applies_changes: is_me || group.has_announced(&member.id, Capabilities::CONVERSATION),
    }
}

fn connect_reason(failure: ConnectFailure) -> Option<ConnectReason> {
    match failure {
        ConnectFailure::NameNotFound => Some(ConnectReason::NameNotFound),
        ConnectFailure::Refused => Some(ConnectReason::Refused),
        ConnectFailure::NoAnswer => Some(ConnectReason::NoAnswer),
        ConnectFailure::SomethingElse => Some(ConnectReason::SomethingElse),
        ConnectFailure::WrongKey => Some(ConnectReason::WrongKey),
        ConnectFailure::Unavailable => Some(ConnectReason::Unavailable),
        ConnectFailure::Lost => Some(ConnectReason::Lost),
        ConnectFailure::NoRelay => Some(ConnectReason::NoRelay),
        // The group isn't receiving, which is no fault.
        ConnectFailure::NoHandler => None,
    }
}
