//! The group's name: setting it, receiving it and sending it to newcomers.
//!
//! [`GroupName`] decides which of two names wins. A name is sent to every member when it is set.
//! Each later newcomer gets it from its admitter, and also from the device that set it, because the
//! admitter may not have received it yet.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::repair::{Setting, digest};

use super::GroupName;
use crate::core::error::EngineError;
use crate::core::group::context::Context;
use crate::core::group::event::Event;
use crate::core::group::repair::{Source, Verdict};
use crate::core::group::step::Change;

pub(in crate::core) struct Naming {
    name: Option<GroupName>,
    /// Whether the name was set on this device.
    is_own: bool,
    source: Source,
}

impl Naming {
    pub(crate) const fn restore(name: Option<GroupName>, is_own: bool, source: Source) -> Self {
        Self {
            name,
            is_own,
            source,
        }
    }

    pub(crate) fn text(&self) -> Option<&str> {
        self.name.as_ref().map(|name| name.text.as_str())
    }

    pub(crate) const fn is_own(&self) -> bool {
        self.is_own
    }

    pub(crate) const fn source(&self) -> Source {
        self.source
    }

    pub(crate) const fn source_mut(&mut self) -> &mut Source {
        &mut self.source
    }

    /// Sets the user's new name, and sends it to all members.
    pub(crate) fn rename(
        &mut self,
        cx: &mut Context,
        text: &str,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        let name = GroupName::given(text, self.name.as_ref()).ok_or(EngineError::GroupNameEmpty)?;
        if self.shared().is_none_or(|known| known.text != name.text) {
            cx.identity.next_sequence(now_ms)?;
            self.set(cx, name, true);
            self.send(cx, &cx.members.other_keys(), now_ms);
        }
        Ok(())
    }

    /// Adopts a member's name for the group if it outranks the current one.
    pub(crate) fn receive(&mut self, cx: &mut Context, from: &SigningPublic, name: GroupName) {
        if Some(&name) > self.name.as_ref() {
            self.set(cx, name, false);
            self.source = Source::of(from);
        }
    }

    /// Reuses the name left over from an earlier group for the group that this device is creating.
    pub(crate) fn reuse(&mut self, cx: &mut Context) {
        let left = self.name.as_ref().filter(|name| name.version == 0);
        if let Some(name) = left.and_then(|left| GroupName::given(&left.text, Some(left))) {
            self.set(cx, name, true);
        }
    }

    /// Resets the local name to version 0, so that any name from a member outranks it.
    pub(crate) fn demote(&mut self, cx: &mut Context) {
        if let Some(name) = self.shared().cloned() {
            self.set(cx, name.left_over(), false);
        }
    }

    /// Keeps the name only as a left-over, as [`Change::GroupWiped`] does in the store.
    pub(crate) fn wipe(&mut self) {
        let left = self.name.take().map(GroupName::left_over);
        *self = Self::restore(left, false, Source::default());
    }

    /// Queues the group's name for `to`, unless it is only left over from an earlier group.
    pub(crate) fn send(&self, cx: &mut Context, to: &[DeviceKeys], now_ms: u64) {
        if let Some(name) = self.shared().filter(|_| cx.is_member())
            && let Ok(id) = cx.identity.next_body_id(now_ms)
        {
            let kind = AppMessageKind::GroupName {
                name: name.text.clone(),
                version: name.version,
            };
            let via = None;
            cx.send(AppMessage { id, kind, via }.encode(), to, now_ms);
        }
    }

    /// Describes the name for a summary.
    pub(crate) fn describe(&self) -> Setting {
        let describe = |of: &GroupName| self.source.describe(of.version, digest([&of.text]));
        self.shared().map(describe).unwrap_or_default()
    }

    /// Compares the name in a member's summary, and returns whether to send it this device's.
    pub(crate) fn compare(
        &mut self,
        cx: &mut Context,
        to: &SigningPublic,
        theirs: Setting,
    ) -> bool {
        let ours = self.describe();
        match self.source.compare(ours, theirs, to) {
            Verdict::Same => false,
            Verdict::Keep => ours.version > 0,
            // No message can take a name away, so a group's only name stays even if it is orphaned.
            Verdict::Yield if theirs.version > 0 => {
                self.demote(cx);
                false
            }
            Verdict::Yield | Verdict::ByVersion => ours.version >= theirs.version,
        }
    }

    /// The name, unless it is only left over from an earlier group.
    fn shared(&self) -> Option<&GroupName> {
        self.name.as_ref().filter(|name| name.version > 0)
    }

    fn set(&mut self, cx: &mut Context, name: GroupName, is_mine: bool) {
        let is_changed = self.text() != Some(&name.text);
        *self = Self::restore(Some(name.clone()), is_mine, Source::default());
        cx.save(Change::GroupNamed { name, is_mine });
        if is_changed {
            cx.emit(Event::GroupRenamed);
        }
    }
}
