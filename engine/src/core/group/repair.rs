//! The state with which members compare what they must agree on, and repair a difference.
//!
//! Each query and answer carries a *summary* of the members, removals, relays, phones, timer and
//! names. A device that sees a difference requests the signed manifests and records that it lacks,
//! and repeats what it has said about itself. The rules are in `docs/wire/repair.md`.
//!
//! Invariants:
//! - Nothing is sent in response to a device that isn't a member.
//! - A summary causes at most one request and one repetition, and no timer causes either. A
//!   difference that can't be repaired therefore doesn't keep an idle group busy.

use std::collections::BTreeMap;

use prost::Message as _;
use sealpost_protocol::signed_record::SignedRecord;

pub(in crate::core) use self::comparisons::Comparisons;
pub(in crate::core) use self::device_infos::DeviceInfos;
use self::peer::Peer;
pub(in crate::core) use self::records::Records;
pub(in crate::core) use self::setting::{Source, Verdict};
pub(in crate::core) use self::shared_state::SharedState;

mod comparisons;
mod device_infos;
mod peer;
mod records;
mod setting;
mod shared_state;

/// What a device stores in order to compare and repair the group's state.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct RepairState {
    peers: BTreeMap<u64, Peer>,
    pub(super) records: Records,
    pub(super) timer: Source,
    pub(super) group_name: Source,
}

redacted_debug!(RepairState(..));

impl RepairState {
    /// Reads the stored value. What can't be decoded is dropped, because the members restore it.
    pub(crate) fn decode(bytes: &[u8]) -> Self {
        let stored = StoredState::decode(bytes).unwrap_or_default();
        let mut records = Records::default();
        for record in stored
            .records
            .iter()
            .filter_map(|of| SignedRecord::decode(of))
        {
            records.insert(&record);
        }
        Self {
            peers: stored.peers,
            records,
            timer: stored.timer,
            group_name: stored.group_name,
        }
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let records = self.records.iter();
        let stored = StoredState {
            peers: self.peers.clone(),
            records: records.map(|record| record.as_bytes().to_vec()).collect(),
            timer: self.timer,
            group_name: self.group_name,
        };
        stored.encode_to_vec()
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct StoredState {
    #[prost(btree_map = "fixed64, message", tag = "1")]
    peers: BTreeMap<u64, Peer>,
    #[prost(bytes = "vec", repeated, tag = "2")]
    records: Vec<Vec<u8>>,
    #[prost(message, required, tag = "3")]
    timer: Source,
    #[prost(message, required, tag = "4")]
    group_name: Source,
}
