//! Exchanges device info with the other members: which phones go through each computer, whose
//! app runs the group's relay, and who receives files.

use sealpost_engine::core::message::Message;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::Engine;
use sealpost_protocol::control_message::{Capabilities, DeviceInfo};
use sealpost_protocol::key::MemberId;

use super::{Group, GroupState, Groups};

/// This device's info and the members that have it, this device included: its id changes when
/// it joins again.
pub(crate) type Published = (DeviceInfo, Vec<MemberId>);

impl Groups {
    /// Sends this device's info in each group where it or the members have changed.
    /// `info_of` returns nothing while the info isn't known.
    pub(crate) async fn publish_device_info(
        &self,
        info_of: impl Fn(&str, &Engine) -> Option<DeviceInfo>,
    ) {
        for (group, engine) in self.engines() {
            let is_member = engine.status() == Status::Member;
            let Some(info) = info_of(&group, &engine).filter(|_| is_member) else {
                continue;
            };
            let others = engine.members().into_iter().map(|one| one.id);
            let due = Some((info.clone(), others.chain([engine.me().id]).collect()));
            // After a failure, the next change tries again.
            if self.with(&group, |group| group.published != due) == Some(true)
                && engine.publish_device_info(info).await.is_ok()
            {
                self.with(&group, |group| group.published = due);
            }
        }
    }

    /// The name of the other member whose app runs a group's relay, if one does.
    pub(crate) fn relay_owner(&self, group: &str) -> Option<String> {
        self.state().open.get(group)?.relay_owner()
    }

    /// Stores the device info in a received message, if it is one. Delivery works without it, so a
    /// failure is no reason to hold up the inbox.
    pub(crate) async fn record_device_info(&self, group: &str, engine: &Engine, message: Message) {
        if engine.record_device_info(message).await == Ok(true) {
            self.load_device_infos(group, engine).await;
        }
    }

    /// Asks what the members support, as long as one isn't known to be up to date.
    pub(crate) async fn read_capabilities(&self, group: &str, engine: &Engine) {
        let members = engine.members();
        let is_known = |group: &mut GroupState| {
            members
                .iter()
                .all(|one| group.has_announced(&one.id, Capabilities::CONVERSATION))
        };
        if self.with(group, is_known) != Some(false) {
            return;
        }
        let Ok(announced) = engine.capabilities().await else {
            return;
        };
        let features = announced
            .into_iter()
            .map(|(id, one)| (id, one.features))
            .collect();
        let replace = |group: &mut GroupState| {
            std::mem::replace(&mut group.features, features) != group.features
        };
        if self.with(group, replace) == Some(true) {
            self.context.changed();
        }
    }

    /// Loads the latest device info of each member.
    pub(crate) async fn load_device_infos(&self, group: &str, engine: &Engine) {
        if let Ok(infos) = engine.device_infos().await {
            self.with(group, |group| group.device_infos = infos);
        }
        self.context.changed();
    }
}

impl Group {
    /// The name of the other member whose app runs the group's relay, if one does.
    pub(crate) fn relay_owner(&self) -> Option<String> {
        let key = *self.engine.relay()?.public_key();
        let hosts = |info: &DeviceInfo| info.hosted_relay == Some(key);
        let mut members = self.engine.members().into_iter();
        let owner = members.find(|one| self.state.device_infos.get(&one.id).is_some_and(hosts))?;
        Some(owner.name.as_str().to_owned())
    }
}

impl GroupState {
    /// The names of the phones that go through another member.
    pub(crate) fn phones_of(&self, member: &MemberId) -> Vec<String> {
        let phones = self
            .device_infos
            .get(member)
            .into_iter()
            .flat_map(|info| &info.phones);
        phones.map(|name| name.as_str().to_owned()).collect()
    }
}
