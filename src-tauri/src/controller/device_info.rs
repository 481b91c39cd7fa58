//! Exchanges device info with the other members: which phones go through each computer, and
//! whose app runs the group's relay.

use std::collections::BTreeSet;

use sealpost_engine::core::message::Message;
use sealpost_engine::core::status::Status;
use sealpost_engine::engine::Engine;
use sealpost_protocol::control_message::DeviceInfo;
use sealpost_protocol::key::MemberId;

use super::group::{GROUPS_ON_RELAY_HERE, Group};
use super::{Controller, State};
use crate::settings::Settings as _;

/// This device's info and the members that have it, this device included: its id changes when
/// it joins again.
pub(super) type Published = (DeviceInfo, Vec<MemberId>);

impl Controller {
    /// Sends this device's info in each group where it or the members have changed.
    pub(super) async fn publish_device_info(&self) {
        for (group, engine) in self.engines() {
            let Some(due) = self.state().unpublished_info(&group) else {
                continue;
            };
            // After a failure, the next change tries again.
            if engine.publish_device_info(due.0.clone()).await.is_ok()
                && let Some(group) = self.state().groups.get_mut(&group)
            {
                group.published = Some(due);
            }
        }
    }

    /// Stores the device info in a received message, if it is one. It is only displayed, so a
    /// failure is no reason to hold up the inbox.
    pub(super) async fn record_device_info(&self, group: &str, message: Message) {
        let Ok(engine) = self.engine(group) else {
            return;
        };
        if engine.record_device_info(message).await == Ok(true) {
            self.load_device_infos(group, &engine).await;
        }
    }

    /// Loads the latest device info of each member.
    pub(super) async fn load_device_infos(&self, group: &str, engine: &Engine) {
        let infos = engine.device_infos().await;
        if let (Ok(infos), Some(group)) = (infos, self.state().groups.get_mut(group)) {
            group.device_infos = infos;
        }
        self.changed();
    }
}

impl State {
    /// The groups that use this computer's relay, whether or not it runs.
    pub(super) fn groups_on_relay_here(&self) -> BTreeSet<String> {
        let profile = self.profile.as_ref();
        let mut groups = profile
            .map(|one| one.listed(GROUPS_ON_RELAY_HERE))
            .unwrap_or_default();
        if let Some(key) = self.relay.public_key() {
            let is_here = |group: &Group| {
                group
                    .engine
                    .relay()
                    .is_some_and(|at| *at.public_key() == key)
            };
            let here = self.groups.iter().filter(|(_, group)| is_here(group));
            groups.extend(here.map(|(id, _)| id.clone()));
        }
        groups
    }

    fn unpublished_info(&self, id: &str) -> Option<Published> {
        let group = self.groups.get(id)?;
        let engine = Some(&group.engine).filter(|engine| engine.status() == Status::Member)?;
        let relay = engine
            .relay()
            .filter(|_| self.groups_on_relay_here().contains(id));
        let phones = self.phones.names_in(id)?;
        let info = DeviceInfo::new(
            relay.map(|relay| *relay.public_key()),
            phones.iter().map(String::as_str),
        );
        let others = engine.members().into_iter().map(|one| one.id);
        let due = (info, others.chain([engine.me().id]).collect());
        (group.published.as_ref() != Some(&due)).then_some(due)
    }
}

impl Group {
    /// The name of the other member whose app runs the group's relay, if one does.
    pub(super) fn relay_owner(&self) -> Option<String> {
        let key = *self.engine.relay()?.public_key();
        let hosts = |info: &DeviceInfo| info.hosted_relay == Some(key);
        let mut members = self.engine.members().into_iter();
        let owner = members.find(|one| self.device_infos.get(&one.id).is_some_and(hosts))?;
        Some(owner.name.as_str().to_owned())
    }

    /// The names of the phones that go through another member.
    pub(super) fn phones_of(&self, member: &MemberId) -> Vec<String> {
        let phones = self
            .device_infos
            .get(member)
            .into_iter()
            .flat_map(|info| &info.phones);
        phones.map(|name| name.as_str().to_owned()).collect()
    }
}
