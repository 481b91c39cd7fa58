//! The table `device_info`: the latest device info of each member.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::params;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};
use sealpost_protocol::key::MemberId;

use super::Store;
use crate::core::error::StorageFault;
use crate::db::Queries as _;

#[derive(Default)]
pub(crate) struct StoredDeviceInfo {
    pub(crate) info: DeviceInfo,
    /// For this device's own info, the members that it was sent to.
    pub(crate) sent_to: BTreeSet<MemberId>,
}

impl Store {
    /// Reads all rows, skipping any that can't be decoded.
    pub(crate) fn device_infos(
        &self,
    ) -> Result<BTreeMap<MemberId, StoredDeviceInfo>, StorageFault> {
        let sql = "SELECT member, body, sent_to FROM device_info";
        let rows: Vec<(String, Vec<u8>, String)> = self.connection.tuples(sql)?;
        let mut infos = BTreeMap::new();
        for (member, body, sent_to) in rows {
            if let Some(member) = MemberId::parse(&member)
                && let BodyKind::Control(ControlMessage::DeviceInfo(info)) =
                    Body::decode(&body).kind
            {
                let sent_to = sent_to.split(' ').filter_map(MemberId::parse).collect();
                infos.insert(member, StoredDeviceInfo { info, sent_to });
            }
        }
        Ok(infos)
    }

    pub(crate) fn set_device_info(
        &self,
        member: &MemberId,
        body: &[u8],
        sent_to: &BTreeSet<MemberId>,
    ) -> Result<(), StorageFault> {
        let sent_to: Vec<&str> = sent_to.iter().map(MemberId::as_str).collect();
        let sql = "INSERT OR REPLACE INTO device_info (member, body, sent_to) VALUES (?1, ?2, ?3)";
        let values = params![member.as_str(), body, sent_to.join(" ")];
        self.connection.write(sql, values)
    }
}
