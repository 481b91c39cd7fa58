//! The latest device info of each member, which names its phones. It is kept here only to be
//! compared, and the table `device_info` stores it.

use std::collections::BTreeMap;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};
use sealpost_protocol::key::{DeviceKeys, MemberId, SigningPublic};
use sealpost_protocol::repair::digest;

use crate::core::group::context::Context;

/// Includes this device's own info. A member without an entry has the default.
#[derive(Default)]
pub(in crate::core) struct DeviceInfos(BTreeMap<MemberId, DeviceInfo>);

impl DeviceInfos {
    pub(crate) const fn restore(stored: BTreeMap<MemberId, DeviceInfo>) -> Self {
        Self(stored)
    }

    pub(crate) fn insert(&mut self, author: &SigningPublic, info: DeviceInfo) {
        self.0.insert(author.member_id(), info);
    }

    pub(crate) fn digest_of(&self, member: &SigningPublic) -> u64 {
        let info = self.of(member);
        let relay = info.hosted_relay.map(|key| key.as_bytes().to_vec());
        let address = info.public_address.as_ref().map(RelayAddress::to_text);
        let ids = info.phone_ids.iter().flat_map(|id| id.to_be_bytes());
        let fixed = [
            relay.unwrap_or_default(),
            address.unwrap_or_default().into_bytes(),
            ids.collect(),
        ];
        let names = info.phones.iter().map(|name| name.as_str().as_bytes());
        digest(fixed.iter().map(Vec::as_slice).chain(names))
    }

    /// Queues this device's info for one member.
    pub(crate) fn repeat_own(&self, cx: &mut Context, to: DeviceKeys, now_ms: u64) {
        if let Ok(id) = cx.identity.next_body_id(now_ms) {
            let body = ControlMessage::DeviceInfo(self.of(&cx.own_key())).encode_with_id(id);
            cx.send(body, &[to], now_ms);
        }
    }

    fn of(&self, member: &SigningPublic) -> DeviceInfo {
        self.0.get(&member.member_id()).cloned().unwrap_or_default()
    }
}
