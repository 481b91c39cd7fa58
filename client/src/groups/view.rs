//! Builds the [`GroupView`] snapshots that subscribers see.
//!
//! Values that need a database query are cached until they change.

use sealpost_engine::core::event::{JoinProgress as EngineProgress, Member, PairingState};
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::{ConnectFailure, Connection, Status};
use sealpost_engine::group::{Cohesion, Engine, StoredMessage};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::RefusalReason;

use super::conversation::max_text_bytes;
use super::device_info::Devices;
use super::membership::known_members;
use super::relay_state::waiting_views;
use super::relays::relay_error;
use super::{Group, GroupState, Groups, ListedPhone, fingerprint};
use crate::error::Error;
use crate::view::{
    CohesionView, ConnectReason, ConnectionState, ConnectionView, GroupStatus, GroupView,
    JoinProgress, JoinRefusal, JoinView, ManifestView, MemberView, StatusReason,
};

/// The maximum number of new messages that one view scans for member activity and clock skew.
const NEW_MESSAGES_MAX: usize = 500;

impl Groups {
    pub(crate) async fn views(&self) -> Vec<GroupView> {
        let mut views = Vec::new();
        for group in self.ids() {
            views.extend(self.view(&group).await);
        }
        views
    }

    pub(crate) async fn view(&self, id: &str) -> Result<GroupView, Error> {
        let group = self.get(id)?;
        let counting = self.counting.lock().await;
        group.read_store().await;
        drop(counting);
        Ok(group_view(&*self.get(id)?))
    }
}

impl Group {
    /// Rechecks the warnings that can end without an event: membership problems and a wrong clock.
    pub(crate) fn poll(&self) {
        let now_ms = self.scope.context.now_ms();
        let is_clock_fixed = {
            let state = self.state();
            state.shows_clock_warning && state.clock.off_ms(now_ms).is_none()
        };
        // An envelope of a newer version stops counting as junk once a member announces that
        // version. The engine emits no event for this, so count such issues again.
        if self.issues.expire_held_junk()
            || is_clock_fixed
            || self.conversation.summary().cohesion != CohesionView::Whole
        {
            self.conversation.invalidate_summary();
        }
    }

    /// Loads the draft and the device infos on first use, so commands without a view skip the work.
    pub(super) async fn load_details(&self) {
        if !std::mem::replace(&mut self.state().has_details, true) {
            self.conversation.load_draft().await;
            self.load_device_infos().await;
        }
    }

    /// Reloads what the other members have said about their phones and relays.
    pub(super) async fn load_device_infos(&self) {
        let members = self.scope.engine.members().into_iter();
        let before = members.map(|one| (self.devices.phones_of(one.id.as_str()), one.id));
        let before = Vec::from_iter(before);
        self.devices.load_infos().await;
        for (before, member) in before {
            let phones = self.devices.phones_of(member.as_str());
            // After a failure, the permissions by name stay off until the next load.
            let upgraded = self.clipboard.upgrade(member.as_str(), &phones, &before);
            let _ = upgraded.await;
        }
    }

    /// Reloads the stale parts of the cache. Each "current" flag is set before its query runs, so
    /// that a concurrent change clears the flag again and isn't missed.
    async fn read_store(&self) {
        let engine = &self.scope.engine;
        self.load_details().await;
        self.issues.recount().await;
        self.devices.read_capabilities().await;
        self.devices.read_protection().await;
        let history = self.files.history_transfer().await;
        self.state().history_transfer = history;
        if !std::mem::replace(&mut self.state().members_are_current, true) {
            let members = known_members(engine).await;
            self.state().members = members;
        }
        let stored_from = self.state().stored_from.take();
        if let Some(from) = stored_from {
            let rows = engine.messages_after(from.saturating_sub(1), NEW_MESSAGES_MAX);
            for row in rows.await.iter().flatten() {
                self.state().observe(row);
            }
        }
        self.conversation.read_summary().await;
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

/// Converts the membership's health. `None` (not in a group) is shown as having no problem.
pub(crate) fn cohesion_view(cohesion: Option<Cohesion>) -> CohesionView {
    match cohesion {
        None | Some(Cohesion::Whole) => CohesionView::Whole,
        Some(Cohesion::Unlisted) => CohesionView::Unlisted,
        Some(Cohesion::AdmissionVoid) => CohesionView::AdmissionVoid,
        Some(Cohesion::CutOff) => CohesionView::CutOff,
    }
}

/// Builds a group's view. The client adds the fields that depend on its other parts.
fn group_view(parts: &Group) -> GroupView {
    let (engine, devices) = (&parts.scope.engine, &parts.devices);
    let (relay_owner, invited_to) = (devices.relay_owner(), parts.invitation_relay());
    let group = &mut *parts.state();
    let clock_off_ms = group.clock.off_ms(parts.scope.context.now_ms());
    group.shows_clock_warning = clock_off_ms.is_some();
    let (summary, outcome) = (parts.conversation.summary(), parts.invitations.outcome());
    let (relay, relay_state) = (engine.relay(), engine.relay_state());
    let PairingState { window, join } = engine.pairing();
    GroupView {
        id: parts.scope.id.clone(),
        name: engine.group_name().unwrap_or_default(),
        status: group_status(engine, group.status_reason),
        status_reason: group.status_reason,
        connection: engine.connection().into(),
        connection_error: relay_error(engine.connection(), relay.as_ref(), relay_owner.is_some()),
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
        relay_owner,
        me: member_view(&engine.me(), true, group, devices),
        members: engine
            .members()
            .iter()
            .map(|member| member_view(member, false, group, devices))
            .collect(),
        max_body_bytes: u32::try_from(max_text_bytes(engine)).unwrap_or(u32::MAX),
        unread: summary.unread,
        last_position: summary.last_position,
        last_message: summary.last_message,
        read_position: summary.read_position,
        issue_count: parts.issues.count(),
        draft: parts.conversation.draft(),
        clock_off_ms,
        fetches_all_files: parts.files.fetches_all(),
        muted: parts.preferences.is_muted(),
        timer_seconds: engine.options().lifetime_s,
        cleared_at_ms: summary.cleared_at_ms,
        history_revision: group.history_revision,
        history_transfer: group.history_transfer.clone(),
        cohesion: summary.cohesion,
        pairing_closed: outcome.closed,
        stale_request: outcome.stale_request,
        dropped_admission: outcome.dropped_admission,
        join: join.map(|join| JoinView {
            words: join.words.map(Vec::from).unwrap_or_default(),
            confirmed: join.confirmed,
            progress: join_progress(join.progress),
            refusal: engine.join_refusal().map(refusal_view),
        }),
        pairing: window.and_then(|window| parts.invitations.view(&window, invited_to)),
        last_passed_on_by: summary.last_passed_on_by,
        unread_from_phones: Some(summary.from_phones.count).filter(|count| *count > 0),
        first_unread_from_phones: summary.from_phones.first,
        ..GroupView::default()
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

fn member_view(member: &Member, is_me: bool, group: &GroupState, devices: &Devices) -> MemberView {
    let known = group.members.get(&member.id).cloned().unwrap_or_default();
    MemberView {
        id: member.id.as_str().to_owned(),
        name: member.name.as_str().to_owned(),
        fingerprint: fingerprint(member.keys.signing.as_bytes()),
        relay_key: hex::encode(member.keys.noise.as_bytes()),
        is_me,
        phones: ListedPhone::names(devices.phones_of(member.id.as_str())),
        added_by: known.added_by,
        added_at_ms: known.added_at_ms,
        last_message_at_ms: known.last_message_at_ms,
        receives_files: is_me || devices.is_current(&member.id),
        applies_changes: is_me || devices.is_current(&member.id),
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
