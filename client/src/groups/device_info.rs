//! Exchanges device info with the other members: which phones are paired with each computer, whose
//! app hosts the group's relay, and which features each member supports.

use sealpost_engine::core::message::Message;
use sealpost_engine::core::relay_list::RelayKind;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::Engine;
use sealpost_protocol::control_message::{Capabilities, DeviceInfo};
use sealpost_protocol::key::MemberId;

use super::relays::listed;
use super::{Group, GroupState, Groups};

/// The device info that was last sent, and the group's members at that time. The list includes this
/// device, whose id changes when it rejoins, so that rejoining sends the info again.
pub(crate) type Published = (DeviceInfo, Vec<MemberId>);

impl Groups {
    /// Sends this device's info to each group in which the info or the member list has changed.
    /// Groups for which `info_of` returns `None` are skipped.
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
            // Record only a successful send, so that the next call retries a failed one.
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

    /// Stores the sender's device info if `message` contains one. Errors are ignored, because the
    /// info isn't needed for delivery and must not block the inbox.
    pub(crate) async fn record_device_info(&self, group: &str, engine: &Engine, message: Message) {
        if engine.record_device_info(message).await == Ok(true) {
            self.load_device_infos(group, engine).await;
        }
    }

    /// Reloads the members' features, unless all of them are known to support `CONVERSATION`.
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

    pub(crate) async fn load_device_infos(&self, group: &str, engine: &Engine) {
        if let Ok(infos) = engine.device_infos().await {
            self.with(group, |group| group.device_infos = infos);
        }
        self.context.changed();
    }
}

impl Group {
    pub(crate) fn relay_owner(&self) -> Option<String> {
        let home = self.engine.relay()?;
        let key = *home.public_key();
        // A member that stands in names its relay only in the list, and an old one only in its
        // info.
        let hosted = listed(&self.engine, &home).filter(|relay| relay.kind == RelayKind::Hosted);
        let host = hosted.and_then(|relay| relay.member);
        let hosts = |info: &DeviceInfo| info.hosted_relay == Some(key);
        let mut members = self.engine.members().into_iter();
        let owner = members.find(|one| match &host {
            Some(host) => one.id == host.id,
            None => self.state.device_infos.get(&one.id).is_some_and(hosts),
        })?;
        Some(owner.name.as_str().to_owned())
    }
}

impl GroupState {
    /// Returns the names of the phones that `member` has reported as paired with it.
    pub(crate) fn phones_of(&self, member: &MemberId) -> Vec<String> {
        let phones = self
            .device_infos
            .get(member)
            .into_iter()
            .flat_map(|info| &info.phones);
        phones.map(|name| name.as_str().to_owned()).collect()
    }
}
