//! Builds the [`GroupView`] snapshots that subscribers see.
//!
//! Values that need a database query are cached until they change, because counting 50,000 unread
//! messages takes longer than building the rest of the view.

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

use super::conversation::max_text_bytes;
use super::membership::known_members;
use super::pairing::{DrawnCode, request_text};
use super::relay_state::waiting_views;
use super::{Group, GroupState, Groups, fingerprint};
use crate::error::{Error, ErrorCode, connection_error};
use crate::view::timeline::last_message;
use crate::view::{
    CohesionView, ConnectReason, ConnectionState, ConnectionView, GroupStatus, GroupView,
    JoinProgress, JoinRefusal, JoinRequestView, JoinView, LastMessage, ManifestView, MemberView,
    PairingView, StatusReason,
};

/// The maximum number of new messages that one view scans for member activity and clock skew.
const NEW_MESSAGES_MAX: usize = 500;

/// The parts of a group's view that need database queries, and are therefore cached.
#[derive(Clone, Default)]
pub(crate) struct StoreSummary {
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

    /// If the newest message came from a shared history, returns the name of the sharing device.
    pub(crate) fn last_passed_on_by(&self, id: &str) -> Option<String> {
        self.with(id, |group| group.summary.last_passed_on_by.clone())?
    }

    /// Invalidates a group's cached [`StoreSummary`], so that the next view reloads it.
    pub(super) fn invalidate_summary(&self, group: &str) {
        self.with(group, |group| group.summary_is_current = false);
        self.context.changed();
    }

    /// Rechecks the warnings that can end without an event: membership problems and a wrong clock.
    pub(crate) fn poll(&self) {
        let now_ms = self.context.now_ms();
        for id in self.ids() {
            let is_stale = |group: &mut GroupState| {
                group.summary.cohesion != CohesionView::Whole
                    || (group.shows_clock_warning && group.clock.off_ms(now_ms).is_none())
            };
            // An envelope of a newer version stops counting as junk once a member announces that
            // version. The engine emits no event for this, so count such issues again.
            let has_held_junk = self.with(&id, |group| group.issues.expire_held_junk());
            if has_held_junk == Some(true) || self.with(&id, is_stale) == Some(true) {
                self.invalidate_summary(&id);
            }
        }
    }

    /// Loads the draft and the device infos on first use, so commands without a view skip the work.
    pub(super) async fn load_details(&self, id: &str, engine: &Engine) {
        if self.set_flag(id, |group| &mut group.has_details) {
            self.load_draft(id, engine).await;
            self.load_device_infos(id, engine).await;
        }
    }

    /// Reloads the stale parts of a group's cache. Each "current" flag is set before its query
    /// runs, so that a concurrent change clears the flag again and isn't missed.
    async fn read_store(&self, id: &str, engine: &Engine) {
        let _counting = self.counting.lock().await;
        self.load_details(id, engine).await;
        self.count_issues(id, engine).await;
        self.read_capabilities(id, engine).await;
        self.read_protection(id, engine).await;
        let history = self.history_transfer(id).await;
        self.with(id, |group| group.history_transfer = history);
        if self.set_flag(id, |group| &mut group.members_are_current) {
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
        // Always reload if the newest message can expire, because its deletion event may lag.
        let may_expire = self.with(id, |group| group.summary.last_has_timer) == Some(true);
        if self.set_flag(id, |group| &mut group.summary_is_current) || may_expire {
            let summary = load_summary(engine).await;
            self.with(id, |group| group.summary = summary);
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

/// Distinguishes a new group that has no other members yet from one that this device has left. A
/// group restored by an earlier release looks new to the engine, but has a `reason`.
fn group_status(engine: &Engine, reason: Option<StatusReason>) -> GroupStatus {
    match engine.status() {
        Status::NotJoined if reason.is_none() && engine.is_group_of_one() => GroupStatus::New,
        status => status.into(),
    }
}

/// Queries the store for a group's summary. Errors yield defaults, and are reported elsewhere.
async fn load_summary(engine: &Engine) -> StoreSummary {
    // Count the unread messages before reading the newest one, so that marking everything up to
    // `last_position` as read always clears the count.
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
    StoreSummary {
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

/// Converts the membership's health. `None` (not in a group) is shown as having no problem.
pub(crate) fn cohesion_view(cohesion: Option<Cohesion>) -> CohesionView {
    match cohesion {
        None | Some(Cohesion::Whole) => CohesionView::Whole,
        Some(Cohesion::Unlisted) => CohesionView::Unlisted,
        Some(Cohesion::AdmissionVoid) => CohesionView::AdmissionVoid,
        Some(Cohesion::CutOff) => CohesionView::CutOff,
    }
}

/// Builds a group's view. The fields for the embedded relay and own phones are filled in later.
fn group_view(id: String, group: &mut Group, now_ms: u64) -> GroupView {
    let (relay_owner, invited_to) = (group.relay_owner(), group.invitation_relay());
    let Group {
        engine,
        state: group,
        ..
    } = group;
    let clock_off_ms = group.clock.off_ms(now_ms);
    group.shows_clock_warning = clock_off_ms.is_some();
    let summary = group.summary.clone();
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
        unread: summary.unread,
        last_position: summary.last_position,
        last_message: summary.last_message,
        read_position: summary.read_position,
        issue_count: group.issues.count,
        draft: group.draft.clone(),
        clock_off_ms,
        fetches_all_files: group.fetches_all_files,
        muted: group.is_muted,
        timer_seconds: engine.options().lifetime_s,
        cleared_at_ms: summary.cleared_at_ms,
        history_revision: group.history_revision,
        history_transfer: group.history_transfer.clone(),
        cohesion: summary.cohesion,
        pairing_closed: group.pairing_closed,
        stale_request: group.stale_request.clone(),
        dropped_admission: group.dropped_admission.clone(),
        join: join.map(|join| JoinView {
            words: join.words.map(Vec::from).unwrap_or_default(),
            confirmed: join.confirmed,
            progress: join_progress(join.progress),
            refusal: engine.join_refusal().map(refusal_view),
        }),
        pairing: window.and_then(|window| pairing_view(&mut group.drawn_code, &window, invited_to)),
    }
}

/// Builds the view of an open pairing. The QR code is rendered again only if the link has changed.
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
        // The group hasn't started receiving, which is not an error to show.
        ConnectFailure::NoHandler => None,
    }
}
