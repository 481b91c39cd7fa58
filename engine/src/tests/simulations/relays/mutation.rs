//! Deliberate faults in the devices' behaviour, which show that the judge can fail.

use std::ops::RangeInclusive;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::envelope::{MessageTag, OpenedEnvelope, Sealing, seal};

use super::scenario::World;
use crate::core::group::prekeys::Exchange;
use crate::core::group::step::{Change, Push};
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::key_log::open;
use crate::tests::simulations::world::network::Path;

/// The fields of an app message with which members compare and repair their state.
const REPAIR_FIELDS: RangeInclusive<usize> = 27..=30;

/// A rule that every device breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mutation {
    /// A text that one relay has acknowledged is skipped on the others, though it is unconfirmed.
    SkipsUnconfirmedCopies,
    /// Everything is pushed to a dropped relay, once there is one.
    UsesDroppedRelay,
    /// The store keeps a replaced prekey after the member has confirmed the new one.
    NeverErases,
    /// The founders keep their first prekeys.
    NeverRotates,
    /// The founders forget each other's prekeys.
    ForgetsPrekeys,
    /// Messages lack the fields with which members compare and repair their state.
    NeverRepairs,
}

impl World {
    /// Whether the push is left out, while its sender carries on as if it had been stored.
    pub(super) fn mutation_skips(&self, push: &Push) -> bool {
        match self.mutation {
            Some(Mutation::SkipsUnconfirmedCopies) => {
                let copy = (self.open(push).message_id(), push.recipient);
                self.acknowledged.contains(&copy)
            }
            _ => false,
        }
    }

    /// Returns what the relay stores in place of a push, if that differs.
    pub(super) fn mutate_push(&mut self, from: usize, push: &Push) -> Option<Push> {
        if self.mutation != Some(Mutation::NeverRepairs) {
            return None;
        }
        let recipient = &self.nodes[self.node_of(push.recipient)];
        let opened = open(&recipient.secret, &push.envelope)?;
        let body = without_repair_fields(&opened.body)
            .filter(|body| opened.tag == MessageTag::Sync && *body != opened.body)?;
        let sealing = Sealing {
            author: &self.nodes[from].disk.secrets.signing,
            recipient: &push.recipient,
            sequence: opened.sequence,
            timestamp_ms: opened.timestamp_ms,
            tag: opened.tag,
            body: &body,
        };
        let envelope = seal(&sealing, &mut self.rng).expect("it has only become shorter");
        Some(Push { envelope, ..*push })
    }

    pub(super) fn note_acknowledged(&mut self, push: &Push) {
        if self.mutation == Some(Mutation::SkipsUnconfirmedCopies) {
            let opened = self.open(push);
            if matches!(Body::decode(&opened.body).kind, BodyKind::Text(_)) {
                self.acknowledged
                    .insert((opened.message_id(), push.recipient));
            }
        }
    }

    /// The path that pushes take when the machine has chosen `path`.
    pub(super) fn mutate_path(&self, path: Path) -> Path {
        if self.mutation != Some(Mutation::UsesDroppedRelay) {
            return path;
        }
        let mut paths = (0..self.relays.len()).map(|relay| Path { relay, ..path });
        paths.find(|other| self.is_dropped(*other)).unwrap_or(path)
    }

    /// Alters the founders' prekeys, and restarts the devices with them.
    pub(super) fn mutate_stores(&mut self) -> Verdict {
        let alter: fn(&mut Exchange) = match self.mutation {
            // The last generation has no successor.
            Some(Mutation::NeverRotates) => |exchange| exchange.current.generation = u64::MAX,
            Some(Mutation::ForgetsPrekeys) => |exchange| exchange.theirs = None,
            _ => return Ok(()),
        };
        for node in 0..self.nodes.len() {
            self.nodes[node].disk.prekeys.values_mut().for_each(alter);
            self.start(node);
        }
        self.apply_reach()
    }

    /// Alters the changes that a device is about to commit.
    pub(super) fn mutate_changes(&self, node: usize, changes: &mut [Change]) {
        let stored = &self.nodes[node].disk.prekeys;
        for change in changes {
            if let (Some(Mutation::NeverErases), Change::PrekeysSaved { prekeys, .. }) =
                (self.mutation, change)
            {
                for (member, exchange) in prekeys.iter_mut().filter(|(_, of)| of.previous.is_none())
                {
                    exchange.previous = stored.get(member).and_then(|of| of.previous.clone());
                }
            }
        }
    }

    pub(super) fn open(&self, push: &Push) -> OpenedEnvelope {
        let opened = self.read(self.node_of(push.recipient), &push.envelope);
        opened.expect("devices push no junk").0
    }
}

/// Copies the other fields of a Protocol Buffers message. Returns `None` if it is no app message.
fn without_repair_fields(mut rest: &[u8]) -> Option<Vec<u8>> {
    let mut kept = Vec::new();
    while !rest.is_empty() {
        let field = rest;
        let (key, value) = (take_varint(&mut rest)?, take_varint(&mut rest)?);
        match key & 7 {
            0 => {}
            2 => rest = rest.get(value..)?,
            _ => return None,
        }
        if !REPAIR_FIELDS.contains(&(key >> 3)) {
            kept.extend(&field[..field.len() - rest.len()]);
        }
    }
    Some(kept)
}

fn take_varint(rest: &mut &[u8]) -> Option<usize> {
    let last = rest.iter().position(|byte| *byte < 0x80)?;
    let bytes = rest.split_off(..=last)?.iter().rev();
    Some(bytes.fold(0, |value, byte| value << 7 | usize::from(byte & 0x7f)))
}
