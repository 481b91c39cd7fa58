//! The durable state of a simulated device.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::link::key::{Direction, LinkId, LinkKey, LinkKeys, Role};
use sealpost_protocol::link::payload::PayloadId;

use super::mutation::Mutation;
use super::recording::renumbered;
use crate::core::link::{Link, LinkChange, LinkRow, LinkSnapshot, LinkTables, OutboxRow, RowKind};

/// The tables of one link, and what the app made of them.
#[derive(Clone)]
pub(super) struct ModelStore {
    keys: StoredKeys,
    /// What a [`Mutation`] has failed to erase.
    leftover: Option<LinkKeys>,
    pub(super) role: Role,
    row: LinkRow,
    outbox: BTreeMap<PayloadId, OutboxRow>,
    accepted: Vec<PayloadId>,
    /// What arrived, in order, repetitions included.
    pub(super) arrived: Vec<PayloadId>,
    /// What this device queued and hasn't been set back before.
    pub(super) queued: Vec<PayloadId>,
    /// States that a newer one replaced; they needn't arrive.
    pub(super) superseded: BTreeSet<PayloadId>,
    /// Whether the link is over.
    pub(super) is_forgotten: bool,
}

impl ModelStore {
    pub(super) fn new(key: LinkKey, id: LinkId, role: Role) -> Self {
        Self {
            keys: StoredKeys::Fixed(key, id),
            leftover: None,
            role,
            row: LinkRow {
                is_established: true,
                last_contact_ms: Some(0),
                ..LinkRow::default()
            },
            outbox: BTreeMap::new(),
            accepted: Vec::new(),
            arrived: Vec::new(),
            queued: Vec::new(),
            superseded: BTreeSet::new(),
            is_forgotten: false,
        }
    }

    /// One transaction.
    pub(super) fn commit(&mut self, changes: &[LinkChange]) {
        for change in changes {
            match change {
                LinkChange::RowSaved(row) => self.row = *row,
                LinkChange::OutboxAdded(row) => {
                    self.queued.push(row.id);
                    self.outbox.insert(row.id, row.clone());
                }
                LinkChange::OutboxStored { id, stored } => {
                    if let Some(row) = self.outbox.get_mut(id) {
                        row.stored = *stored;
                    }
                }
                LinkChange::OutboxRebased { id, queued_ms } => {
                    if let Some(row) = self.outbox.get_mut(id) {
                        row.queued_ms = *queued_ms;
                    }
                }
                LinkChange::OutboxRemoved { id } => {
                    if let Some(row) = self.outbox.remove(id) {
                        self.note_superseded(&row);
                    }
                }
                LinkChange::Arrived(row) => self.arrived.push(row.id),
                LinkChange::Accepted { id } => self.accepted.push(*id),
                LinkChange::AcceptedForgotten { id } => self.accepted.retain(|other| other != id),
                LinkChange::Forgotten => self.is_forgotten = true,
                LinkChange::LinkAdded(_)
                | LinkChange::EraseQueued(_)
                | LinkChange::EraseRemoved { .. } => {}
            }
        }
    }

    /// A state that goes while a newer one under its key waits needn't arrive.
    fn note_superseded(&mut self, gone: &OutboxRow) {
        let is_newer = |row: &OutboxRow| row.kind == gone.kind && row.position > gone.position;
        if gone.kind != RowKind::Msg && self.outbox.values().any(is_newer) {
            self.superseded.insert(gone.id);
        }
    }

    /// Replaces the link key or the previous chains.
    pub(super) fn commit_keys(&mut self, keys: LinkKeys, mutation: Option<Mutation>) {
        let epochs = Direction::ALL.map(|direction| keys.epoch(direction));
        let replaced = std::mem::replace(&mut self.keys, StoredKeys::Moving(keys));
        match (mutation, &replaced) {
            (Some(Mutation::KeepsLinkKey), StoredKeys::Fixed(..))
            | (Some(Mutation::KeepsOldChains), StoredKeys::Moving(_)) => {
                self.leftover = Some(replaced.derive());
            }
            (Some(Mutation::KeepsOldSecrets), StoredKeys::Moving(old)) => {
                self.leftover = Some(renumbered(old, epochs));
            }
            _ => {}
        }
    }

    /// Builds the machine, as a starting process does.
    pub(super) fn load(&self, now_ms: u64) -> Link {
        let (role, row) = (self.role, self.row);
        let outbox: Vec<_> = self.outbox.values().cloned().collect();
        let accepted = self.accepted.clone();
        match self.keys.clone() {
            StoredKeys::Fixed(key, id) => {
                let snapshot = LinkSnapshot {
                    key,
                    id,
                    role,
                    row,
                    outbox,
                    accepted,
                };
                Link::restore(snapshot, now_ms)
            }
            StoredKeys::Moving(keys) => {
                Link::resume(keys, LinkTables::new(role, row, outbox, accepted), now_ms)
            }
        }
    }

    pub(super) fn all_keys(&self) -> Vec<LinkKeys> {
        let mut keys = vec![self.keys.derive()];
        keys.extend(self.leftover.clone());
        keys
    }

    pub(super) const fn unreadable(&self) -> u64 {
        self.row.passed_over
    }

    pub(super) fn waiting(&self) -> usize {
        self.outbox.len()
    }
}

#[derive(Clone)]
enum StoredKeys {
    Fixed(LinkKey, LinkId),
    Moving(LinkKeys),
}

impl StoredKeys {
    fn derive(&self) -> LinkKeys {
        match self {
            Self::Fixed(key, id) => LinkKeys::derive(key, id),
            Self::Moving(keys) => keys.clone(),
        }
    }
}
