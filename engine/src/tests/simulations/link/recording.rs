//! Records every envelope, and tries a copy of a device's keys on them.
//!
//! Which keys must be gone follows from the traffic and the outbox, never from the copied keys. The
//! rules are in `docs/wire/link-keys.md`.

use std::collections::BTreeMap;

use sealpost_protocol::link::envelope;
use sealpost_protocol::link::key::{Direction, LinkKeys, Role};
use sealpost_protocol::link::payload::{Kind, Payload};

use super::account::Secrecy;
use super::device::Device;

/// All envelopes that left a device, whether or not the relay got them.
#[derive(Default)]
pub(super) struct Recording {
    envelopes: Vec<Recorded>,
    /// The latest epochs that each device has named since it was last restored.
    epochs: BTreeMap<(Role, Direction), u32>,
    pub(super) secrecy: Secrecy,
}

struct Recorded {
    direction: Direction,
    slot: u64,
    epoch: u32,
    bytes: Vec<u8>,
    /// Whether it holds a message or state, and its writer hasn't been restored since. A restored
    /// device can't know which of its keys it has used.
    is_known_message: bool,
}

impl Recording {
    /// Adds an envelope. `first_keys` are those of epoch 0, which open everything.
    pub(super) fn record(&mut self, first_keys: &LinkKeys, writer: Role, slot: u64, bytes: &[u8]) {
        let direction = writer.writes();
        let epoch = envelope::epoch(slot, bytes).expect("an envelope names its epoch");
        let opened = envelope::open_forward(first_keys, direction, slot, None, bytes)
            .expect("every key follows from the first");
        let (payload, read_epoch) =
            Payload::decode(&opened.payload).expect("a device writes valid payloads");
        self.note_epoch(writer, direction, epoch);
        self.note_epoch(writer, writer.reads(), read_epoch.unwrap_or(0));
        self.secrecy.announcing += u64::from(read_epoch.is_some());
        self.envelopes.push(Recorded {
            direction,
            slot,
            epoch,
            bytes: bytes.to_vec(),
            is_known_message: matches!(payload.header.kind, Kind::Msg | Kind::State),
        });
    }

    /// The device was set back to an older copy, and has that copy's keys again.
    pub(super) fn note_restored(&mut self, role: Role) {
        self.epochs.retain(|(other, _), _| *other != role);
        for recorded in &mut self.envelopes {
            recorded.is_known_message &= recorded.direction != role.writes();
        }
    }

    /// Tries every key in the device's memory and on its disk on all envelopes so far. Once the link
    /// `is_idle`, they must open no message in either direction.
    pub(super) fn try_copy_of(&mut self, device: &Device, is_idle: bool) {
        let (role, copied) = (device.store.role, device.all_keys());
        let is_acknowledged = device.store.waiting() == 0 && self.epoch(role, role.writes()) > 0;
        for recorded in &self.envelopes {
            let opens = copied.iter().any(|keys| recorded.opens_with(keys));
            let is_past = is_idle || (is_acknowledged && recorded.direction == role.writes());
            if recorded.epoch < self.epoch(role, recorded.direction) {
                self.secrecy.erased += 1;
                self.secrecy.erased_opened += u64::from(opens);
            } else if is_past && recorded.is_known_message {
                self.secrecy.overdue_opened += u64::from(opens);
            } else {
                self.secrecy.current_opened += u64::from(opens);
            }
        }
    }

    fn note_epoch(&mut self, role: Role, direction: Direction, epoch: u32) {
        let known = self.epochs.entry((role, direction)).or_default();
        self.secrecy.moves += u64::from(epoch > *known && direction == role.writes());
        *known = epoch.max(*known);
    }

    fn epoch(&self, role: Role, direction: Direction) -> u32 {
        self.epochs.get(&(role, direction)).copied().unwrap_or(0)
    }
}

impl Recorded {
    /// A reader refuses an earlier epoch by its number alone. To reach the cipher, the secrets are
    /// also tried as those of the envelope's epoch, and as the start of the chain.
    fn opens_with(&self, keys: &LinkKeys) -> bool {
        [keys.epoch(self.direction), self.epoch, 0]
            .into_iter()
            .any(|epoch| {
                let keys = renumbered(keys, [epoch; 2]);
                envelope::open_forward(&keys, self.direction, self.slot, None, &self.bytes).is_ok()
            })
    }
}

/// The same secrets under other epochs, in the order of [`Direction::ALL`].
pub(super) fn renumbered(keys: &LinkKeys, epochs: [u32; 2]) -> LinkKeys {
    let mut chains = keys.chains();
    let chain_bytes = chains.len() / epochs.len();
    for (chain, epoch) in chains.chunks_mut(chain_bytes).zip(epochs) {
        chain[..size_of::<u32>()].copy_from_slice(&epoch.to_be_bytes());
    }
    LinkKeys::restore(keys.mailbox(), keys.token().clone(), &chains)
        .expect("the chains keep their length")
}
