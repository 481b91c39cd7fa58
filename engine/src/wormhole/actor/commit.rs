//! Commits the steps of a wormhole's state machines, runs the effects and publishes the new state.

use std::sync::Arc;

use sealpost_protocol::name;
use sealpost_protocol::wormhole::Application;

use super::Actor;
use super::connection::{Connection, Reporter};
use super::entry::{Entry, Machine};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::error::StorageFault;
use crate::core::timing::{STORE_BACKOFF_FIRST_MS, STORE_BACKOFF_MAX_MS};
use crate::core::wormhole::{
    Start, Wormhole, WormholeChange, WormholeEffect, WormholeEnd, WormholeEvent, WormholeStep,
};
use crate::os::system_rng;
use crate::wormhole::event::WormholesEvent;
use crate::wormhole::name::WormholeName;
use crate::wormhole::store::{Amount, Batch, WormholeRecord};

/// What both machines of a wormhole want done, and how it ends if it does.
#[derive(Default)]
struct Decided {
    code: WormholeStep,
    lasting: WormholeStep,
    ended: Option<WormholeEnd>,
    /// The wormhole goes altogether: nobody needs to see that it ended.
    is_gone: bool,
}

impl Actor {
    /// Commits what was decided since the last time, and runs its effects.
    pub(super) fn commit_all(&mut self) {
        let fed = self.wormholes.iter().filter(|(_, entry)| entry.is_fed);
        let names: Vec<_> = fed.map(|(name, _)| name.clone()).collect();
        let mut committed = Vec::new();
        for name in names {
            let outcome = self.commit(&name);
            if let Err(fault) = outcome {
                tracing::warn!(%fault, "a wormhole rests");
                self.fall(&name, fault);
            }
            committed.push((name, outcome));
        }
        // Publish the state first, so that it is current when a reply or an event is received.
        if !committed.is_empty() {
            self.show();
        }
        for (name, outcome) in committed {
            self.answer_sends(&name, outcome);
        }
        self.shared.listeners.publish();
    }

    fn answer_sends(&mut self, name: &WormholeName, committed: Result<(), StorageFault>) {
        for sent in self.sends.extract_if(.., |sent| sent.name == *name) {
            let answer = committed.map(|()| sent.number).map_err(Into::into);
            // Whoever sent it doesn't wait any more: it stands all the same.
            let _ = sent.answer.send(answer);
        }
    }

    fn commit(&mut self, name: &WormholeName) -> Result<(), StorageFault> {
        let now_ms = self.now_ms();
        let Some(entry) = self.wormholes.get_mut(name) else {
            return Ok(());
        };
        entry.is_fed = false;
        if entry.stale.is_some() {
            return Ok(());
        }
        let mut decided = decide(entry, now_ms);
        let batches = batches(entry, &mut decided);
        let ended = decided.ended.filter(|_| !decided.is_gone);
        let is_new = entry.of.position.is_none();
        let position = self.store.apply(&entry.of, &batches, ended, now_ms)?;
        entry.of.position = position;
        if batches.iter().any(|batch| !batch.changes.is_empty()) {
            self.backoff.failures = 0;
        }
        entry.ended = entry.ended.or(ended);
        note_changes(entry, &batches);
        entry.bound_arrived(now_ms);
        if is_new {
            let changed = WormholesEvent::Changed(name.clone());
            self.shared.listeners.emit(&changed);
        }
        self.run_effects(name, decided);
        Ok(())
    }

    fn run_effects(&mut self, name: &WormholeName, decided: Decided) {
        for (is_lasting, step) in [(false, decided.code), (true, decided.lasting)] {
            for effect in step.effects {
                match effect {
                    WormholeEffect::Tell(event) => self.emit(name, &event),
                    effect => self.run_effect(name, is_lasting, effect),
                }
            }
        }
        let Some(entry) = self.wormholes.get_mut(name) else {
            return;
        };
        let is_left = |machine: &Machine| {
            let end = machine.wormhole.row().end;
            machine.wormhole.is_over() && !end.is_some_and(WormholeEnd::is_stop)
        };
        entry.code.take_if(|machine| machine.wormhole.is_over());
        entry.lasting.take_if(|machine| is_left(machine));
        if (decided.is_gone && entry.lasting.is_none() || entry.is_done_with())
            && let Err(fault) = self.remove(name)
        {
            // The keys are already deleted. A later `forget` removes the remaining rows.
            tracing::warn!(%fault, "an ended wormhole stays for now");
        }
    }

    fn run_effect(&mut self, name: &WormholeName, is_lasting: bool, effect: WormholeEffect) {
        let run = self.count();
        let Some(entry) = self.wormholes.get_mut(name) else {
            return;
        };
        let machine = if is_lasting {
            &mut entry.lasting
        } else {
            &mut entry.code
        };
        let Some(machine) = machine else {
            return;
        };
        match effect {
            WormholeEffect::Connect => {
                let (shared, room) = (Arc::clone(&self.shared), Arc::clone(&self.room));
                let (url, reporter) = (entry.url.clone(), Reporter { run, shared, room });
                machine.run = run;
                machine.connection = Some(Connection::open(&self.runtime, url, reporter));
            }
            WormholeEffect::Disconnect => machine.connection = None,
            WormholeEffect::Send(frame) => {
                if let Some(connection) = &mut machine.connection {
                    connection.send(&frame);
                }
            }
            WormholeEffect::Tell(_) => {}
        }
    }

    fn emit(&self, name: &WormholeName, event: &WormholeEvent) {
        let name = name.clone();
        let event = match event {
            WormholeEvent::Arrived { .. } => WormholesEvent::Arrived(name),
            WormholeEvent::Stored { .. } | WormholeEvent::Taken { .. } => {
                WormholesEvent::Sent(name)
            }
            WormholeEvent::Missed { count } => WormholesEvent::Missed(name, *count),
            _ => WormholesEvent::Changed(name),
        };
        self.shared.listeners.emit(&event);
    }

    /// Takes a wormhole off, with everything that is stored of it. What its machines have to
    /// say last is said on the connections that are open.
    pub(super) fn remove(&mut self, name: &WormholeName) -> Result<(), StorageFault> {
        let Some(entry) = self.wormholes.get_mut(name) else {
            return Ok(());
        };
        if let Some(position) = entry.of.position {
            self.store.remove(position)?;
        }
        for machine in entry.machines_mut() {
            let effects = machine.wormhole.drain().effects;
            for effect in effects {
                if let (WormholeEffect::Send(frame), Some(connection)) =
                    (effect, &mut machine.connection)
                {
                    connection.send(&frame);
                }
            }
        }
        self.wormholes.remove(name);
        let changed = WormholesEvent::Changed(name.clone());
        self.shared.listeners.emit(&changed);
        self.show();
        Ok(())
    }

    /// What was decided couldn't be written: the machines go, with their connections, and are
    /// built anew after a backoff.
    pub(super) fn fall(&mut self, name: &WormholeName, fault: StorageFault) {
        if let Some(entry) = self.wormholes.get_mut(name) {
            (entry.code, entry.lasting) = (None, None);
            entry.stale = Some(fault);
        }
        self.backoff
            .fail(STORE_BACKOFF_FIRST_MS, STORE_BACKOFF_MAX_MS, self.now_ms());
        let changed = WormholesEvent::Changed(name.clone());
        self.shared.listeners.emit(&changed);
    }

    /// Builds those machines anew whose backoff is over.
    pub(super) fn revive(&mut self) {
        let now_ms = self.now_ms();
        if self.backoff.lasts(STORE_BACKOFF_MAX_MS, now_ms) {
            return;
        }
        self.backoff.hurry();
        let stale = self.wormholes.iter().filter(|(_, e)| e.stale.is_some());
        let names: Vec<_> = stale.map(|(name, _)| name.clone()).collect();
        for name in names {
            if let Err(fault) = self.rebuild(&name) {
                self.fall(&name, fault);
            }
        }
    }

    fn rebuild(&mut self, name: &WormholeName) -> Result<(), StorageFault> {
        let mut records = self.store.wormholes()?.into_iter();
        if let Some(record) = records.find(|record| record.of.name == *name) {
            // If that fails, the stale entry stays: its calls fail, and it is tried again.
            return self.enter(record);
        }
        // It was never written.
        self.wormholes.remove(name);
        let changed = WormholesEvent::Changed(name.clone());
        self.shared.listeners.emit(&changed);
        self.show();
        Ok(())
    }

    /// Puts what is stored of a wormhole on the thread, in place of what was there.
    pub(super) fn enter(&mut self, record: WormholeRecord) -> Result<(), StorageFault> {
        let now_ms = self.now_ms();
        let position = record.of.position.ok_or(StorageFault::Damaged)?;
        let url = RelayUrl::parse(&record.of.relay).map_err(|_| StorageFault::Damaged)?;
        let mut entry = Entry {
            url,
            peer_name: record.peer_name,
            code: None,
            lasting: None,
            ended: record.ended,
            untaken: record.untaken,
            missed: record.missed,
            arrived: self.store.arrived_amount(position)?,
            is_fed: true,
            stale: None,
            of: record.of,
        };
        for mailbox in self.store.mailboxes(position)? {
            let wormhole = Wormhole::restore(mailbox.snapshot, mailbox.deadline_ms, now_ms);
            let machine = Machine::new(wormhole, mailbox.deadline_ms);
            if mailbox.is_lasting {
                entry.lasting = Some(machine);
            } else {
                entry.code = Some(machine);
            }
        }
        entry.bound_arrived(now_ms);
        self.wormholes.insert(entry.of.name.clone(), entry);
        Ok(())
    }

    /// Makes the committed state visible.
    pub(super) fn show(&self) {
        let entries = self.wormholes.values();
        let written = entries.filter(|entry| entry.of.position.is_some());
        let mut view: Vec<_> = written.map(Entry::info).collect();
        view.sort_by(|one, other| {
            (one.made_at_ms, &one.name).cmp(&(other.made_at_ms, &other.name))
        });
        self.shared.set_view(view);
    }
}

/// Drains both machines. A code that both sides have makes the wormhole, in the same step.
fn decide(entry: &mut Entry, now_ms: u64) -> Decided {
    let mut decided = Decided::default();
    let unhandled = entry.has_unhandled();
    if let Some(machine) = &mut entry.code {
        decided.code = machine.wormhole.drain();
        // Not before this side's proof was echoed: if the connection were lost earlier, the peer
        // could never make its half of the lasting wormhole.
        if machine.wormhole.is_met() && entry.lasting.is_none() {
            entry.lasting = make(&machine.wormhole, &entry.of.own_name, now_ms);
            machine
                .wormhole
                .close(WormholeEnd::Done, now_ms, &mut system_rng());
            let WormholeStep { changes, effects } = machine.wormhole.drain();
            decided.code.changes.extend(changes);
            decided.code.effects.extend(effects);
        } else if let Some(end) = ended(&decided.code)
            && entry.lasting.is_none()
        {
            decided.ended = Some(end);
        }
    }
    if let Some(machine) = &mut entry.lasting {
        decided.lasting = machine.wormhole.drain();
        let removed = decided.lasting.changes.contains(&WormholeChange::Removed);
        match machine.wormhole.row().end {
            Some(WormholeEnd::ByPeer) if entry.ended.is_none() => {
                decided.ended = Some(WormholeEnd::ByPeer);
            }
            // The other side never came for what was said: a person is to know.
            Some(WormholeEnd::Cancelled) if entry.ended.is_none() && dropped(&decided.lasting) => {
                decided.ended = Some(WormholeEnd::Cancelled);
            }
            _ if entry.ended.is_some() => {}
            // What has come and was said to be here is still to be read.
            Some(end) if removed && !end.is_stop() && unhandled => decided.ended = Some(end),
            // Nobody is waiting to see that what was ended here has ended.
            Some(end) if removed && !end.is_stop() => decided.is_gone = true,
            _ => {}
        }
    }
    decided
}

/// The wormhole that a confirmed code leads to.
fn make(code: &Wormhole, own_name: &str, now_ms: u64) -> Option<Machine> {
    let start = Start::Seed(code.seed()?);
    let mut wormhole = Wormhole::new(Application::Lasting, start, None, now_ms, &mut system_rng());
    let greeted = wormhole.greet(own_name, &mut system_rng());
    debug_assert!(greeted.is_ok(), "nothing waits in a new one");
    Some(Machine::new(wormhole, None))
}

fn ended(step: &WormholeStep) -> Option<WormholeEnd> {
    step.effects.iter().find_map(|effect| match effect {
        WormholeEffect::Tell(WormholeEvent::Ended(end)) => Some(*end),
        _ => None,
    })
}

/// Whether own messages were dropped that the other side isn't known to have.
fn dropped(step: &WormholeStep) -> bool {
    let mut changes = step.changes.iter();
    changes.any(|change| matches!(change, WormholeChange::Untaken { .. }))
}

fn batches(entry: &Entry, decided: &mut Decided) -> [Batch; 2] {
    let deadline = |machine: &Option<Machine>| machine.as_ref().and_then(|one| one.deadline_ms);
    [
        Batch {
            is_lasting: false,
            deadline_ms: deadline(&entry.code),
            changes: std::mem::take(&mut decided.code.changes),
        },
        Batch {
            is_lasting: true,
            deadline_ms: None,
            changes: cleaned(std::mem::take(&mut decided.lasting.changes)),
        },
    ]
}

/// What the peer is called is shown to people: nothing that can't be seen stays in it.
fn cleaned(changes: Vec<WormholeChange>) -> Vec<WormholeChange> {
    let clean = |change| match change {
        WormholeChange::PeerNamed(raw) => {
            WormholeChange::PeerNamed(name::clean(&raw).unwrap_or_default())
        }
        other => other,
    };
    changes.into_iter().map(clean).collect()
}

pub(super) fn note_changes(entry: &mut Entry, batches: &[Batch]) {
    for change in batches.iter().flat_map(|batch| &batch.changes) {
        match change {
            WormholeChange::Arrived { plaintext, .. } => {
                let bytes = u64::try_from(plaintext.len()).unwrap_or(u64::MAX);
                let Amount { rows, bytes: all } = &mut entry.arrived;
                *rows = rows.saturating_add(1);
                *all = all.saturating_add(bytes);
            }
            WormholeChange::Untaken { count } => {
                entry.untaken = entry.untaken.saturating_add(*count);
            }
            WormholeChange::Missed { count } => {
                entry.missed = entry.missed.saturating_add(*count);
            }
            WormholeChange::PeerNamed(name) => entry.peer_name.clone_from(name),
            _ => {}
        }
    }
}
