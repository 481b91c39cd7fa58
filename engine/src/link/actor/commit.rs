//! Commits a state machine's step, then runs its effects and publishes the new state.

use sealpost_protocol::link::payload::PayloadId;

use super::Actor;
use super::call::View;
use super::entry::{Entry, Machine, address};
use super::pairing::PairingEntry;
use super::traffic::Traffic;
use crate::core::error::StorageFault;
use crate::core::link::pairing::{HELLO_BODY, HELLO_KEY, LinkPairing};
use crate::core::link::{
    LinkChange, LinkEffect, LinkEvent, LinkName, LinkStep, RowFailure, RowKind,
};
use crate::core::timing::{STORE_BACKOFF_FIRST_MS, STORE_BACKOFF_MAX_MS};
use crate::link::error::LinksError;
use crate::link::event::LinksEvent;
use crate::link::info::LinkEnd;
use crate::link::store::{EndRecord, LinkRecord, Of};
use crate::os::system_rng;

impl Actor {
    /// Begins: builds every machine, and goes on with what is to be erased.
    pub(super) fn begin(&mut self) {
        for name in self.names_where(|_| true) {
            self.start_link(&name);
        }
        match self.store.erasing() {
            Ok(rows) => {
                for record in rows {
                    self.start_erasing(record.relay, record.row);
                }
            }
            Err(fault) => tracing::warn!(%fault, "mailboxes that are to be erased can't be read"),
        }
        self.show();
    }

    /// Puts what is stored of a link on the thread.
    pub(super) fn enter(&mut self, record: LinkRecord) -> Result<(), StorageFault> {
        let now_ms = self.now_ms;
        let link = self.store.machine(&record, now_ms)?;
        let arrived = self.store.arrived_count(record.position)?;
        let machine = link.map_or(Machine::Ended(LinkEnd::ByPeer), |mut link| {
            link.set_unhandled(arrived, now_ms, &mut system_rng());
            Machine::Link(Box::new(link))
        });
        let name = record.name.clone();
        let entry = Entry {
            of: Of {
                position: Some(record.position),
                name: record.name,
                relay: record.relay,
                made_at_ms: record.made_at_ms,
            },
            role: record.role,
            peer_name: record.peer_name,
            machine,
            traffic: Traffic::new(self.transports.count()),
            failure: None,
            arrived,
        };
        self.links.insert(name, entry);
        Ok(())
    }

    /// Lets a machine begin.
    fn start_link(&mut self, name: &LinkName) {
        let now_ms = self.now_ms;
        self.feed_link(name, |link| link.start(now_ms, &mut system_rng()));
    }

    /// A pairing has made this link.
    pub(super) fn begin_link(&mut self, name: &LinkName) {
        match self.rebuild(name) {
            Ok(()) => self.start_link(name),
            // It is there at the next start.
            Err(fault) => tracing::warn!(%fault, "a new link can't be read back"),
        }
    }

    /// Commits what the machine decided, and runs its effects. What can't be written didn't
    /// happen.
    pub(super) fn commit(&mut self, name: &LinkName) -> Result<(), LinksError> {
        let Some(entry) = self.links.get_mut(name) else {
            return Ok(());
        };
        let Some(link) = entry.machine.link() else {
            return Ok(());
        };
        let (mut step, keys) = (link.drain(), link.drain_keys());
        step.changes.retain(|change| !is_first_state(change));
        let end = end_of(&step);
        let failures = failures_of(&step);
        let applied = self
            .store
            .apply(&entry.of, &step.changes, keys.as_ref(), &failures, end);
        if let Err(fault) = applied {
            self.fall(name, fault);
            return Err(fault.into());
        }
        if !step.changes.is_empty() {
            self.backoff.failures = 0;
        }
        self.count_arrived(name, &step);
        self.run_effects(name, step, end);
        self.finish_pairing_on_contact(name);
        self.show();
        Ok(())
    }

    /// As [`Self::commit`], where nobody waits for what becomes of it.
    pub(super) fn commit_or_back_off(&mut self, name: &LinkName) {
        if let Err(error) = self.commit(name) {
            tracing::warn!(%error, "a link rests");
        }
    }

    fn count_arrived(&mut self, name: &LinkName, step: &LinkStep) {
        let is_arrival = |change: &LinkChange| matches!(change, LinkChange::Arrived(_));
        if let Some(entry) = self.links.get(name)
            && let Some(position) = entry.of.position
            && step.changes.iter().any(is_arrival)
            && let Ok(arrived) = self.store.arrived_count(position)
        {
            self.set_arrived(name, arrived);
        }
    }

    /// What arrived and wasn't handled is bounded: the machine has to know how much it is.
    pub(super) fn set_arrived(&mut self, name: &LinkName, arrived: u64) {
        let now_ms = self.now_ms;
        let Some(entry) = self.links.get_mut(name) else {
            return;
        };
        entry.arrived = arrived;
        if let Some(link) = entry.machine.link() {
            link.set_unhandled(arrived, now_ms, &mut system_rng());
        }
    }

    fn run_effects(&mut self, name: &LinkName, step: LinkStep, end: EndRecord) {
        let relay = self
            .links
            .get(name)
            .and_then(|entry| entry.of.relay.clone());
        for change in step.changes {
            if let LinkChange::EraseQueued(row) = change {
                self.start_erasing(relay.clone(), row);
            }
        }
        for effect in step.effects {
            let Some(entry) = self.links.get_mut(name) else {
                return;
            };
            match (effect, &mut entry.machine) {
                (LinkEffect::Request { id, request }, Machine::Link(link)) => {
                    let (relay, address) = (entry.of.relay.as_deref(), address(link.keys()));
                    self.transports
                        .ask(&mut entry.traffic, relay, address, id, request);
                }
                (LinkEffect::OpenWatch(direction), Machine::Link(link)) => {
                    let (relay, address) = (entry.of.relay.as_deref(), address(link.keys()));
                    self.transports
                        .watch(&mut entry.traffic, relay, address, direction);
                }
                (LinkEffect::CloseWatch(direction), _) => entry.traffic.close_watch(direction),
                (LinkEffect::Tell(event), _) => self.emit(name, event),
                (LinkEffect::Forget, _) => self.forget(name, end),
                (LinkEffect::Request { .. } | LinkEffect::OpenWatch(_), _) => {}
            }
        }
    }

    fn emit(&self, name: &LinkName, event: LinkEvent) {
        let name = name.clone();
        let event = match event {
            LinkEvent::Arrived(_) => LinksEvent::Arrived(name),
            LinkEvent::RowStored(_)
            | LinkEvent::RowCollected(_)
            | LinkEvent::RowReceived(_)
            | LinkEvent::RowSuperseded(_)
            | LinkEvent::RowFailed { .. } => LinksEvent::Sent(name),
            LinkEvent::ConditionChanged | LinkEvent::PeerUnpaired => LinksEvent::Changed(name),
            LinkEvent::Restored => LinksEvent::Restored(name),
        };
        self.shared.listeners.emit(&event);
    }

    /// The link is over: its keys are gone from the store already.
    fn forget(&mut self, name: &LinkName, end: EndRecord) {
        match end {
            EndRecord::Nothing => drop(self.links.remove(name)),
            EndRecord::WhatArrived => {
                if let Some(entry) = self.links.get_mut(name) {
                    entry.machine = Machine::Ended(LinkEnd::ByPeer);
                    entry.traffic.end();
                }
            }
        }
        self.emit_changed(name);
    }

    /// On the inviting side (role A), ends the pairing once the peer has used the new link.
    fn finish_pairing_on_contact(&mut self, name: &LinkName) {
        if !self.pairings.contains_key(name) {
            return;
        }
        let entry = self.links.get_mut(name);
        let link = entry.and_then(|entry| entry.machine.link());
        if link.is_some_and(|link| link.condition().last_contact_ms.is_some()) {
            self.feed_pairing(name, LinkPairing::handle_link_heard);
        }
    }

    /// What the machine decided couldn't be written: it goes, with everything in flight, and is
    /// built anew after a backoff.
    fn fall(&mut self, name: &LinkName, fault: StorageFault) {
        if let Some(entry) = self.links.get_mut(name) {
            entry.machine = Machine::Stale(fault);
            entry.traffic = Traffic::new(self.transports.count());
        }
        self.backoff
            .fail(STORE_BACKOFF_FIRST_MS, STORE_BACKOFF_MAX_MS, self.now_ms);
        self.changed(name);
    }

    /// Builds those machines anew whose backoff is over.
    pub(super) fn revive(&mut self) {
        let now_ms = self.now_ms;
        if self.backoff.lasts(STORE_BACKOFF_MAX_MS, now_ms) {
            return;
        }
        self.backoff.hurry();
        let stale = self.names_where(|entry| matches!(entry.machine, Machine::Stale(_)));
        for name in stale {
            match self.rebuild(&name) {
                Ok(()) => self.start_link(&name),
                Err(fault) => self.fall(&name, fault),
            }
        }
    }

    fn rebuild(&mut self, name: &LinkName) -> Result<(), StorageFault> {
        let mut records = self.store.links()?.into_iter();
        match records.find(|record| record.name == *name) {
            Some(record) => self.enter(record),
            None => {
                self.links.remove(name);
                Ok(())
            }
        }
    }

    /// Makes the committed state visible.
    pub(super) fn show(&self) {
        let mut links: Vec<_> = self.pairings.values().map(PairingEntry::info).collect();
        let is_shown_already = |name: &LinkName| self.pairings.contains_key(name);
        let others = self.links.values();
        links.extend(
            others
                .filter(|entry| !is_shown_already(&entry.of.name))
                .map(Entry::info),
        );
        links.sort_by_key(|link| (link.made_at_ms, link.name.clone()));
        let here = self.links.values().filter_map(Entry::here);
        let pairing = self.pairings.values().flat_map(PairingEntry::here);
        let paired = self.links.iter();
        let paired = paired.filter_map(|(name, entry)| Some((name.clone(), entry.address()?)));
        let protection = self.links.iter();
        let protection =
            protection.filter_map(|(name, entry)| Some((name.clone(), entry.protection()?)));
        let view = View {
            protection: protection.collect(),
            paired: paired.collect(),
            here: here.chain(pairing).collect(),
            erasing: self.erasing.len(),
            links,
        };
        self.shared.set_view(view);
    }
}

/// The state with which a device comes over from its pairing says nothing to the app.
fn is_first_state(change: &LinkChange) -> bool {
    let LinkChange::Arrived(row) = change else {
        return false;
    };
    let has_key = |key: &str| matches!(&row.kind, RowKind::State { collapse } if collapse == key);
    has_key(HELLO_KEY) && row.body == HELLO_BODY
}

/// What is left of a link that this step ends.
fn end_of(step: &LinkStep) -> EndRecord {
    let by_peer = |effect: &LinkEffect| matches!(effect, LinkEffect::Tell(LinkEvent::PeerUnpaired));
    if step.effects.iter().any(by_peer) {
        EndRecord::WhatArrived
    } else {
        EndRecord::Nothing
    }
}

fn failures_of(step: &LinkStep) -> Vec<(PayloadId, RowFailure)> {
    let failed = step.effects.iter().filter_map(|effect| match effect {
        LinkEffect::Tell(LinkEvent::RowFailed { id, reason }) => Some((*id, *reason)),
        _ => None,
    });
    failed.collect()
}
