//! Applies signed records to the pins and the relay list, and selects those to forward.

use sealpost_protocol::internal::repair::RepairFields;
use sealpost_protocol::internal::signed_record::{Record, SignedRecord};
use sealpost_protocol::key::NoisePublic;

use crate::core::device::Device;

impl Device {
    /// Appends this device's records about `servers` to a message. `None` stands for its name.
    pub(in crate::core::device) fn add_own_records(
        &self,
        body: Vec<u8>,
        servers: impl IntoIterator<Item = Option<NoisePublic>>,
    ) -> Vec<u8> {
        let (me, records) = (&self.keys.signing, &self.repairs.state.records);
        let own = servers.into_iter().filter_map(|key| records.get(me, key));
        let fields = RepairFields {
            records: own.map(|record| record.as_bytes().to_vec()).collect(),
            ..RepairFields::default()
        };
        fields.add_to(body)
    }

    /// Applies the records that are valid and new, including those of this device.
    pub(super) fn receive_records(&mut self, encoded: &[Vec<u8>], now_ms: u64) {
        let mut choices = Vec::new();
        for signed in encoded.iter().filter_map(|of| SignedRecord::decode(of)) {
            if !self.has_authority(&signed) || !self.repairs.state.records.insert(&signed) {
                continue;
            }
            match signed.record().clone() {
                Record::Name { name, .. } => self.adopt_name(*signed.author(), name, now_ms),
                Record::Server(choice) => choices.push((*signed.author(), choice)),
            }
        }
        if !choices.is_empty() {
            self.merge_choices(choices, now_ms);
        }
    }

    /// Returns the records that all members should have. Those about a dropped server are left out,
    /// because they would lead a member there that never knew the server's removed adder.
    pub(in crate::core::device) fn shared_records(&self) -> impl Iterator<Item = &SignedRecord> {
        self.repairs.state.records.iter().filter(|signed| {
            self.has_authority(signed)
                && match signed.record() {
                    Record::Name { .. } => true,
                    Record::Server(choice) => {
                        let server = *choice.address.public_key();
                        !self.relay_list().is_dropped(server, self.home())
                    }
                }
        })
    }

    /// Returns the shared records that aren't `known`, and subtracts their size from `room`. They
    /// take half of it at most.
    pub(super) fn records_beyond(&self, known: &[u64], room: &mut usize) -> Vec<Vec<u8>> {
        let reserved = *room / 2;
        let lacking = self.shared_records().filter(|of| !known.contains(&of.id()));
        let fitting = lacking.map(SignedRecord::as_bytes).map_while(|bytes| {
            *room = room
                .checked_sub(bytes.len())
                .filter(|left| *left >= reserved)?;
            Some(bytes.to_vec())
        });
        fitting.collect()
    }

    /// Whether a record counts. As in the relay list, a member's choices outlast its leave.
    fn has_authority(&self, signed: &SignedRecord) -> bool {
        self.membership.as_ref().is_some_and(|membership| {
            let is_member = membership.view().contains_key(signed.author());
            match signed.record() {
                Record::Name { .. } => is_member,
                Record::Server(_) => {
                    self.uses_several_relays()
                        && (is_member
                            || self.relay_list().has_left(*signed.author())
                            || membership.has_left(signed.author()))
                }
            }
        })
    }
}
