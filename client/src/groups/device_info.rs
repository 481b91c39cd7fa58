//! Exchanges device info with the other members: which phones are paired with each computer, whose
//! app hosts the group's relay, who is up to date, and who has forward secrecy.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use sealpost_engine::core::status::Status;
use sealpost_engine::group::{Engine, RelayKind};
use sealpost_protocol::addressing::Endpoint;
use sealpost_protocol::control_message::DeviceInfo;
use sealpost_protocol::key::{MemberId, NoisePublic};

use super::Directory;
use super::relays::listed;
use super::scope::Scope;
use crate::runtime::lock;
use crate::view::DeviceProtection;

/// A phone, as its computer lists it to a group.
#[derive(Clone)]
pub(crate) struct ListedPhone {
    pub(crate) name: String,
    /// Survives renaming it and pairing it again. It is optional in a device info.
    pub(crate) id: Option<u64>,
}

impl ListedPhone {
    pub(crate) fn names(phones: Vec<Self>) -> Vec<String> {
        phones.into_iter().map(|phone| phone.name).collect()
    }
}

/// What the devices of one group have announced about themselves.
pub(crate) struct Devices {
    scope: Arc<Scope>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    infos: BTreeMap<MemberId, DeviceInfo>,
    /// The members that are known to be up to date.
    current: BTreeSet<MemberId>,
    protection: Vec<DeviceProtection>,
    /// The device info that was last sent, and the group's members at that time. The list includes
    /// this device, whose id changes when it rejoins, so that rejoining sends the info again.
    published: Option<(DeviceInfo, Vec<MemberId>)>,
}

impl Devices {
    pub(super) fn new(scope: Arc<Scope>) -> Self {
        let state = Mutex::default();
        Self { scope, state }
    }

    /// Sends this device's info if it or the member list has changed, unless `info_of` has none.
    pub(crate) async fn publish(&self, info_of: impl Fn(&str, &Engine) -> Option<DeviceInfo>) {
        let engine = &self.scope.engine;
        let is_member = engine.status() == Status::Member && self.scope.check_open().is_ok();
        let Some(info) = info_of(&self.scope.id, engine).filter(|_| is_member) else {
            return;
        };
        let others = engine.members().into_iter().map(|one| one.id);
        let due = Some((info.clone(), others.chain([engine.me().id]).collect()));
        // Record only a successful send, so that the next call retries a failed one.
        if self.state().published != due && engine.publish_device_info(info).await.is_ok() {
            self.state().published = due;
        }
    }

    pub(super) async fn load_infos(&self) {
        if let Ok(infos) = self.scope.engine.device_infos().await {
            self.state().infos = infos;
        }
        self.scope.context.changed();
    }

    /// Like [`Self::read_capabilities`], but leaves the engine alone while all are up to date.
    pub(crate) async fn poll_capabilities(&self) {
        let mut members = self.scope.engine.members().into_iter();
        if !members.all(|one| self.is_current(&one.id)) {
            self.read_capabilities().await;
        }
    }

    /// Reloads which members are up to date.
    pub(super) async fn read_capabilities(&self) {
        let Ok(mut announced) = self.scope.engine.capabilities().await else {
            return;
        };
        announced.retain(|_, stated| stated.is_current());
        self.update(|state| &mut state.current, announced.into_keys().collect());
    }

    /// Reloads the members' protection, which changes without an event.
    pub(crate) async fn read_protection(&self) {
        let engine = &self.scope.engine;
        let members = engine.protection().await.unwrap_or_default().into_iter();
        let unanswering = engine.unanswering_members().await.unwrap_or_default();
        let current = members.map(|(id, one)| DeviceProtection {
            silent_since_ms: unanswering.get(&id).copied(),
            ..DeviceProtection::of_member(id.as_str().to_owned(), one)
        });
        self.update(|state| &mut state.protection, current.collect());
    }

    /// Returns each other member's protection, as [`Self::read_protection`] last found it.
    pub(crate) fn protection(&self) -> Vec<DeviceProtection> {
        self.state().protection.clone()
    }

    pub(super) fn is_current(&self, member: &MemberId) -> bool {
        self.state().current.contains(member)
    }

    /// Whether any member's relay can be reached from outside its network.
    pub(super) fn has_public_relay(&self) -> bool {
        let state = self.state();
        state
            .infos
            .values()
            .any(|info| info.public_address.is_some())
    }

    /// Returns the phones that the member with this id has reported as paired with it.
    pub(crate) fn phones_of(&self, member: &str) -> Vec<ListedPhone> {
        let state = self.state();
        let Some((_, info)) = state.infos.iter().find(|(id, _)| id.as_str() == member) else {
            return Vec::new();
        };
        let phones = info.phones.iter().enumerate();
        let listed = phones.map(|(index, name)| ListedPhone {
            name: name.as_str().to_owned(),
            id: info.phone_ids.get(index).copied(),
        });
        listed.collect()
    }

    /// Lists this computer with `own_phones`, and then the other members with theirs.
    pub(crate) fn directory(&self, own_phones: Vec<ListedPhone>) -> Directory {
        let (engine, mut directory) = (&self.scope.engine, Directory::default());
        directory.add(&engine.me(), own_phones, false);
        let mut members = engine.members();
        members.sort_by_cached_key(|member| member.name.as_str().to_lowercase());
        for member in members {
            let is_outdated = !self.is_current(&member.id);
            directory.add(&member, self.phones_of(member.id.as_str()), is_outdated);
        }
        directory
    }

    pub(crate) fn own_endpoint(&self) -> Endpoint {
        Endpoint::computer(self.scope.engine.me().keys.signing)
    }

    /// The relay that a member has reported as running in its app.
    pub(super) fn relay_of(&self, member: &MemberId) -> Option<NoisePublic> {
        self.state().infos.get(member)?.hosted_relay
    }

    /// The name of the other member whose app runs the group's relay, if one does.
    pub(super) fn relay_owner(&self) -> Option<String> {
        let engine = &self.scope.engine;
        let key = *engine.relay()?.public_key();
        // A member that stands in names its relay only in the list, and an old one only in its
        // info.
        let hosted = listed(engine, key).filter(|relay| relay.kind == RelayKind::Hosted);
        let host = hosted.and_then(|relay| relay.member);
        let hosts = |info: &DeviceInfo| info.hosted_relay == Some(key);
        let owner = engine.members().into_iter().find(|one| match &host {
            Some(host) => one.id == host.id,
            None => self.state().infos.get(&one.id).is_some_and(hosts),
        })?;
        Some(owner.name.as_str().to_owned())
    }

    /// Stores a value, and marks the subscribers' views as stale if it has changed.
    fn update<T: PartialEq>(&self, field: fn(&mut State) -> &mut T, value: T) {
        let mut state = self.state();
        if std::mem::replace(field(&mut state), value) != *field(&mut state) {
            self.scope.context.changed();
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}
