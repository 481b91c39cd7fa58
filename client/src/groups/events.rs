//! Handles engine events by updating the cached group state and publishing client events.

use std::sync::Arc;

use sealpost_engine::core::event::{AdmissionDropped, Event as EngineEvent, Spent};
use sealpost_engine::core::status::{Connection, StatusReason as EngineReason};
use sealpost_engine::discovery::{Discovery, Finder, FoundAgain};
use sealpost_engine::group::{ConversationEvent, Engine};

use super::relays::relay_error;
use super::{Group, GroupState, Groups};
use crate::error::{Error, ErrorCode};
use crate::profile::settings::ENDED_GROUPS;
use crate::runtime::blocking;
use crate::view::event::Event;
use crate::view::{DroppedAdmissionView, DroppedReason, SpentCode, StaleRequestView, StatusReason};

impl GroupState {
    /// Returns whether the group uses mDNS to search for its relay when that is unreachable.
    pub(super) fn browses(&self) -> bool {
        self.finder.as_ref().is_some_and(|(_, browses)| *browses)
    }
}

impl Groups {
    pub(super) fn listen(&self, open: &Group) {
        let (group, engine) = (&open.scope.id, &open.scope.engine);
        // The subscription handles can be dropped: callbacks stay active until the engine closes.
        engine.on_event(self.callback(group, Self::handle_event));
        engine.on_conversation_event(self.callback(group, Self::handle_conversation_event));
        engine.on_delivery_issue(self.callback(group, Self::handle_issue));
        self.follow_relay_state(group, engine);
        self.follow_relays(engine);
        open.files.start_cleanup();
        if self.context.is_resident() {
            open.start_receiving();
            open.auto_save.start();
            open.copies.start();
        }
        self.handle_messages(group, engine);
    }

    /// Starts a task that searches for an unreachable relay at its other known addresses and, if
    /// the user allows it, through mDNS. Returns the task and whether it uses mDNS.
    pub(super) fn finder(&self, group: &str, engine: &Engine) -> (Finder, bool) {
        let (setup, browses) = (&self.context.setup, self.context.preferences().find_relays);
        let discovery = match browses {
            true => setup.discovery.clone(),
            false => Discovery::off(),
        };
        let found = self.callback(group, Self::handle_relay_found);
        let finder = Finder::begin(engine.clone(), discovery, Arc::clone(&setup.clock), found);
        (finder, browses)
    }

    /// Restarts each group's relay search after the `find_relays` preference has changed.
    pub(crate) fn update_finders(&self) {
        let is_wanted = self.context.preferences().find_relays;
        for (group, engine) in self.engines() {
            if self.with(&group, |group| group.browses()) != Some(is_wanted) {
                let finder = self.finder(&group, &engine);
                self.with(&group, |group| group.finder = Some(finder));
            }
        }
    }

    /// Dismisses the notice that a group's relay was found at a new address.
    pub(crate) fn note_found_again(&self, group: &str) -> Result<(), Error> {
        self.with(group, |group| group.found_again = None)
            .ok_or(ErrorCode::GroupUnknown)?;
        self.context.changed();
        Ok(())
    }

    /// Wraps `handle` as an engine callback. It holds `self` weakly, to avoid a reference cycle.
    fn callback<T>(&self, group: &str, handle: fn(&Self, &str, T)) -> impl Fn(T) + use<T> {
        let (this, group) = (self.this.clone(), group.to_owned());
        move |value| {
            if let Some(this) = this.upgrade() {
                handle(&this, &group, value);
            }
        }
    }

    fn handle_relay_found(&self, id: &str, found: FoundAgain) {
        let host = found.places.current().host().to_owned();
        self.visit(id, |group| {
            // Show no notice if the relay has a public address, because switching between that and
            // its local address is routine.
            let has_public =
                group.devices.has_public_relay() || found.places.current().is_public_only();
            group.state().found_again = (!has_public).then(|| host.clone());
        });
        self.context.publish(&Event::RelayFound {
            group: id.to_owned(),
            host,
        });
    }

    fn connection_event(&self, group: String, connection: Connection) -> Event {
        let relay = self.engine(&group).ok().and_then(|engine| engine.relay());
        let error = relay_error(
            connection,
            relay.as_ref(),
            self.relay_owner(&group).is_some(),
        );
        Event::Connection {
            group,
            connection: connection.into(),
            error,
        }
    }

    pub(crate) fn handle_event(&self, id: &str, event: EngineEvent) {
        let group = id.to_owned();
        let event = match event {
            EngineEvent::MessageStored { position } => {
                self.visit(id, |group| {
                    group.state().stored_from.get_or_insert(position);
                    group.conversation.expire_summary();
                });
                Event::Message { group, position }
            }
            EngineEvent::MessageChanged { id } => Event::MessageChanged {
                group,
                id: id.to_text(),
            },
            EngineEvent::StatusChanged { status, reason } => {
                let reason = reason.map(StatusReason::from);
                if let Some(reason) = reason {
                    self.note_status_reason(id, reason);
                }
                self.visit(id, |group| {
                    group.files.clean_up();
                    // A group restored from a backup has no relay until it rejoins, so check again.
                    group.files.refresh();
                });
                Event::Status {
                    group,
                    status: status.into(),
                    reason,
                }
            }
            EngineEvent::ConnectionChanged(connection) => self.connection_event(group, connection),
            EngineEvent::StaleRequest { name, spent } => {
                let request = StaleRequestView {
                    name: name.as_str().to_owned(),
                    spent: spent.into(),
                };
                self.visit(id, |group| {
                    group.issues.expect_stale();
                    group.invitations.note_stale_request(request.clone());
                });
                Event::StaleRequest { group, request }
            }
            EngineEvent::AdmissionDropped { name, reason } => {
                let admission = DroppedAdmissionView {
                    name: name.as_str().to_owned(),
                    reason: reason.into(),
                };
                self.visit(id, |group| {
                    group.invitations.note_dropped_admission(admission.clone());
                });
                Event::AdmissionDropped { group, admission }
            }
            EngineEvent::MembersChanged(_) => {
                self.visit(id, Group::handle_members_changed);
                return self.context.changed();
            }
            EngineEvent::PairingChanged
            | EngineEvent::JoinRequested(_)
            | EngineEvent::GroupRenamed => return self.context.changed(),
        };
        self.context.publish(&event);
    }

    fn handle_conversation_event(&self, id: &str, event: ConversationEvent) {
        let group = id.to_owned();
        let event = match event {
            ConversationEvent::Deleted {
                position,
                id: message,
                ..
            } => {
                // Clean up even after deleting a text, because a pending transfer of the chat
                // history to a new member may contain it.
                self.visit(id, |group| group.files.clean_up());
                Event::MessageDeleted {
                    group,
                    position,
                    id: message.to_text(),
                }
            }
            ConversationEvent::Edited(position) => Event::MessageEdited { group, position },
            ConversationEvent::Reacted(position) => Event::MessageReacted { group, position },
            ConversationEvent::Confirmed(position) => {
                return self
                    .context
                    .notify(&Event::MessageConfirmed { group, position });
            }
            ConversationEvent::PassedOn(from) => {
                self.visit(id, |group| group.files.revisit(from));
                Event::HistoryAdded { group, from }
            }
            ConversationEvent::FileRequestsChanged => {
                self.visit(id, |group| group.files.clean_up());
                return self.visit(id, |group| group.files.refresh());
            }
            ConversationEvent::FilesOffered(_) => {
                return self.visit(id, |group| group.files.refresh());
            }
            ConversationEvent::FileRequestAnswered(_) => return,
            _ => {
                self.visit(id, |group| group.files.refresh());
                return self.context.changed();
            }
        };
        self.visit(id, |group| group.conversation.expire_summary());
        self.context.publish(&event);
    }

    /// Records why the status changed. This runs in an engine callback, which must not block, so
    /// [`Self::save_ends`] writes the reason to disk later.
    fn note_status_reason(&self, group: &str, reason: StatusReason) {
        self.with(group, |group| group.status_reason = Some(reason));
        let mut state = self.state();
        if reason == StatusReason::Joined {
            state.newly_joined.push(group.to_owned());
        }
        let end = Some(reason).filter(|reason| reason.is_end());
        state.unsaved_ends.insert(group.to_owned(), end);
    }

    /// Persists why this device's memberships ended, which the engine forgets on a restart.
    pub(crate) async fn save_ends(&self) {
        let _saving = self.saving_ends.lock().await;
        let ends = std::mem::take(&mut self.state().unsaved_ends);
        if let Some(profile) = self.context.profile().filter(|_| !ends.is_empty()) {
            // Ignore write errors: the reason is still shown from memory until the program exits.
            let _ = blocking(move || {
                for (group, end) in ends {
                    let _ = ENDED_GROUPS.update(&profile, |ends| match end {
                        Some(end) => ends.insert(group, end),
                        None => ends.remove(&group),
                    });
                }
            })
            .await;
        }
    }
}

impl Group {
    fn handle_members_changed(&self) {
        let mut state = self.state();
        state.members_are_current = false;
        state.history_revision = state.history_revision.wrapping_add(1);
        self.issues.invalidate();
        self.conversation.expire_summary();
        self.files.clean_up();
    }
}

impl StatusReason {
    /// Returns whether this reason means that the device's membership has ended.
    pub fn is_end(self) -> bool {
        match self {
            Self::Left
            | Self::Removed
            | Self::AdmissionVoid
            | Self::GroupFull
            | Self::Destroyed
            | Self::StoreReset
            | Self::Restored
            | Self::Separated => true,
            Self::Created | Self::Joined => false,
        }
    }
}

impl From<Spent> for SpentCode {
    fn from(spent: Spent) -> Self {
        match spent {
            Spent::Accepted => Self::Accepted,
            Spent::Closed => Self::Closed,
        }
    }
}

impl From<AdmissionDropped> for DroppedReason {
    fn from(reason: AdmissionDropped) -> Self {
        match reason {
            AdmissionDropped::GroupFull => Self::GroupFull,
            AdmissionDropped::Removed => Self::Removed,
        }
    }
}

impl From<EngineReason> for StatusReason {
    fn from(reason: EngineReason) -> Self {
        match reason {
            EngineReason::Created => Self::Created,
            EngineReason::Joined => Self::Joined,
            EngineReason::Left => Self::Left,
            EngineReason::Removed => Self::Removed,
            EngineReason::AdmissionVoid => Self::AdmissionVoid,
            EngineReason::GroupFull => Self::GroupFull,
            EngineReason::Destroyed => Self::Destroyed,
            EngineReason::StoreReset => Self::StoreReset,
        }
    }
}
