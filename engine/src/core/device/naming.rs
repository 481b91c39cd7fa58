//! The group's name: setting it, receiving it and sending it to newcomers.
//!
//! [`GroupName`] decides which of two names wins. A name is sent to every member when it is set.
//! Each later newcomer gets it from its admitter, and also from the device that set it, because the
//! admitter may not have received it yet.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::key::{DeviceKeys, MemberId};
use sealpost_protocol::limit::APP_MESSAGE_ID_BYTES;
use sealpost_protocol::manifest::Member;
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::error::EngineError;
use crate::core::event::Event;
use crate::core::group_name::GroupName;
use crate::core::membership::Attribution;
use crate::core::repair::Source;
use crate::core::status::Phase;
use crate::core::step::{Change, OutboxKind};

impl Device {
    /// Renames the group for all members.
    ///
    /// # Errors
    ///
    /// `groupNameEmpty` if `text` has no visible characters; `storage` if sequence numbers ran out.
    pub fn handle_rename_group(&mut self, text: &str, now_ms: u64) -> Result<(), EngineError> {
        let known = self.group_name.as_ref();
        let name = GroupName::given(text, known).ok_or(EngineError::GroupNameEmpty)?;
        if known.is_some_and(|known| known.version > 0 && known.text == name.text) {
            return Ok(());
        }
        self.next_sequence(now_ms)?;
        self.set_group_name(name, true);
        let others: Vec<DeviceKeys> = self.members().iter().map(|other| other.keys).collect();
        self.send_group_name(&others, now_ms);
        Ok(())
    }

    /// Adopts a group name received from a member if it is valid and outranks the current one.
    pub(super) fn receive_group_name(
        &mut self,
        from: &MemberId,
        text: &str,
        version: u64,
        now_ms: u64,
    ) {
        let received = GroupName::received_at(text, version, now_ms);
        if let Some(name) = received.filter(|name| Some(name) > self.group_name.as_ref()) {
            self.set_group_name(name, false);
            if let Some(from) = from.signing_key() {
                self.repairs.state.group_name = Source::of(&from);
            }
        }
    }

    /// Reuses the name left over from an earlier group for the group that this device is creating.
    pub(super) fn keep_group_name(&mut self) {
        let left = self.group_name.as_ref().filter(|name| name.version == 0);
        if let Some(name) = left.and_then(|left| GroupName::given(&left.text, Some(left))) {
            self.set_group_name(name, true);
        }
    }

    /// Resets the local name to version 0, so that any name from a member outranks it.
    pub(super) fn demote_group_name(&mut self) {
        if let Some(name) = self.group_name.clone().filter(|name| name.version > 0) {
            self.set_group_name(name.left_over(), false);
        }
    }

    /// Queues the group's name for `recipients`, unless it is only left over from an earlier group.
    pub(super) fn send_group_name(&mut self, recipients: &[DeviceKeys], now_ms: u64) {
        let Some(name) = self.group_name.clone().filter(|name| name.version > 0) else {
            return;
        };
        if recipients.is_empty() || self.phase != Phase::Member {
            return;
        }
        if let Ok(sequence) = self.next_sequence(now_ms) {
            let id = self.take_sequence(sequence);
            let body = AppMessage {
                id: app_id(&id),
                kind: AppMessageKind::GroupName {
                    name: name.text,
                    version: name.version,
                },
                via: None,
            };
            let kind = OutboxKind::Sync { sent_at_ms: now_ms };
            self.queue(sequence, kind, None, body.encode(), recipients);
        }
    }

    /// Returns whether this device set the group's name and another member admitted `newcomer`.
    /// That member may not have received the name yet, so this device sends it too.
    pub(super) fn must_send_name(&self, newcomer: &Member, by: Option<&Attribution>) -> bool {
        let me = self.keys.signing;
        self.gave_name && newcomer.keys.signing != me && by.is_none_or(|by| by.issuer != me)
    }

    fn set_group_name(&mut self, name: GroupName, is_mine: bool) {
        let is_changed = self.group_name.as_ref().map(|known| &known.text) != Some(&name.text);
        self.step.changes.push(Change::GroupNamed {
            name: name.clone(),
            is_mine,
        });
        self.group_name = Some(name);
        self.gave_name = is_mine;
        self.repairs.state.group_name = Source::default();
        if is_changed {
            self.emit(Event::GroupRenamed);
        }
    }
}

/// Derives a unique body id for an engine-generated message by truncating its Message ID.
pub(super) fn app_id(id: &MessageId) -> [u8; APP_MESSAGE_ID_BYTES] {
    let mut short = [0; APP_MESSAGE_ID_BYTES];
    for (to, from) in short.iter_mut().zip(id.as_bytes()) {
        *to = *from;
    }
    short
}
