//! The actor's state for a pairing in progress.
//!
//! A pairing itself isn't stored, except for a note to erase its mailbox. The link that it creates
//! is stored, and the two coexist until the pairing ends. A failed pairing stays in the list until
//! the user has seen the reason.

use sealpost_protocol::link::key::Role;

use super::Actor;
use super::entry::{address, not_reached, place};
use super::traffic::Traffic;
use crate::core::error::StorageFault;
use crate::core::link::pairing::{
    LinkPairing, PairingEffect, PairingFailure, PairingMailbox, PairingPhase, PairingStep,
};
use crate::core::link::{LinkChange, LinkName, WatchEvent};
use crate::link::error::LinksError;
use crate::link::info::{LinkEnd, LinkInfo, LinkState, PairingInfo, PairingUrl};
use crate::link::store::{EndRecord, Of};
use crate::link::transport::LinkAddress;
use crate::net::LinkFailure;
use crate::os::system_rng;

/// A pairing, until the person has seen how it ended.
pub(super) struct PairingEntry {
    pub(super) of: Of,
    pub(super) role: Role,
    pub(super) machine: LinkPairing,
    pub(super) traffic: Traffic,
    pub(super) failure: Option<LinkFailure>,
    /// The code, on A.
    url: Option<PairingUrl>,
    /// Whether the relay ever made its mailbox.
    is_claimed: bool,
    end: Option<LinkEnd>,
}

impl PairingEntry {
    pub(super) fn new(
        of: Of,
        role: Role,
        run: u64,
        machine: LinkPairing,
        url: Option<PairingUrl>,
    ) -> Self {
        Self {
            of,
            role,
            machine,
            traffic: Traffic::new(run),
            failure: None,
            url,
            is_claimed: false,
            end: None,
        }
    }

    /// When the state machine's next timer is due.
    pub(super) fn next_timer(&self) -> Option<u64> {
        self.machine.next_timer()
    }

    /// Whether it came to nothing.
    pub(super) const fn is_over(&self) -> bool {
        self.end.is_some()
    }

    /// Its mailboxes, where they are on the relay in this program.
    pub(super) fn here(&self) -> Vec<LinkAddress> {
        if self.of.relay.is_some() || self.is_over() {
            return Vec::new();
        }
        let both = [PairingMailbox::Code, PairingMailbox::Link];
        let keys = both.into_iter().filter_map(|one| self.machine.keys(one));
        keys.map(address).collect()
    }

    /// How it shows.
    pub(super) fn info(&self) -> LinkInfo {
        let view = self.machine.view();
        let state = self.end.map_or_else(
            || {
                let is_shown = matches!(view.phase, PairingPhase::Waiting);
                LinkState::Pairing(PairingInfo {
                    phase: view.phase,
                    digits: view.digits.map(|digits| digits.to_text()),
                    is_confirmed: view.is_confirmed,
                    url: self.url.clone().filter(|_| is_shown),
                    expires_at_ms: view.expires_ms,
                })
            },
            LinkState::Ended,
        );
        let trouble = (view.is_unanswered && !self.is_over()).then(|| not_reached(self.failure));
        LinkInfo {
            name: self.of.name.clone(),
            role: self.role,
            peer_name: view.peer_name,
            place: place(self.of.relay.as_deref()),
            state,
            made_at_ms: self.of.made_at_ms,
            last_contact_ms: None,
            waiting: 0,
            arrived: 0,
            has_looked: false,
            passed_over: 0,
            passed_over_at_ms: None,
            trouble,
        }
    }
}

impl Actor {
    /// Feeds a pairing and runs the effects. One that can't be written has ended.
    pub(super) fn feed_pairing(
        &mut self,
        name: &LinkName,
        feed: impl FnOnce(&mut LinkPairing, u64),
    ) {
        if let Err(error) = self.call_pairing(name, feed) {
            tracing::warn!(%error, "a pairing ended");
        }
    }

    /// As [`Self::feed_pairing`], for somebody who waits for what becomes of it.
    pub(super) fn call_pairing(
        &mut self,
        name: &LinkName,
        feed: impl FnOnce(&mut LinkPairing, u64),
    ) -> Result<(), LinksError> {
        let now_ms = self.now_ms;
        let Some(entry) = self.pairings.get_mut(name) else {
            return Err(LinksError::NotPairing);
        };
        feed(&mut entry.machine, now_ms);
        self.commit_pairing(name)
    }

    pub(super) fn watch_pairing(&mut self, name: &LinkName, event: WatchEvent) {
        self.feed_pairing(name, |pairing, now_ms| {
            pairing.handle_watch(event, now_ms, &mut system_rng());
        });
    }

    /// Commits what the machine decided, and runs its effects.
    pub(super) fn commit_pairing(&mut self, name: &LinkName) -> Result<(), LinksError> {
        let Some(entry) = self.pairings.get_mut(name) else {
            return Ok(());
        };
        let step = entry.machine.drain();
        let applied = self
            .store
            .apply(&entry.of, &step.changes, None, &[], EndRecord::Nothing);
        if let Err(fault) = applied {
            self.fail_pairing(name, fault);
            return Err(fault.into());
        }
        entry.is_claimed |= entry.machine.view().phase != PairingPhase::Claiming
            && !matches!(entry.machine.view().phase, PairingPhase::Failed(_));
        self.run_pairing_effects(name, step);
        self.show();
        Ok(())
    }

    /// Ends a pairing whose step couldn't be committed. Its mailbox is still erased, because an
    /// earlier step stored that task.
    fn fail_pairing(&mut self, name: &LinkName, fault: StorageFault) {
        if let Some(entry) = self.pairings.get_mut(name) {
            entry.end = Some(LinkEnd::Storage(fault));
            entry.traffic.end();
        }
        self.emit_changed(name);
        self.erase_code(name);
        self.show();
    }

    fn run_pairing_effects(&mut self, name: &LinkName, step: PairingStep) {
        let is_added = step.changes.iter().any(is_link_added);
        for effect in step.effects {
            let Some(entry) = self.pairings.get_mut(name) else {
                return;
            };
            match effect {
                PairingEffect::Request {
                    mailbox,
                    id,
                    request,
                } => {
                    let Some(keys) = entry.machine.keys(mailbox) else {
                        continue;
                    };
                    let (relay, address) = (entry.of.relay.as_deref(), address(keys));
                    let traffic = &mut entry.traffic;
                    self.transports.ask(traffic, relay, address, id, request);
                }
                PairingEffect::OpenWatch(direction) => {
                    if let Some(keys) = entry.machine.keys(PairingMailbox::Code) {
                        let (relay, address) = (entry.of.relay.as_deref(), address(keys));
                        let traffic = &mut entry.traffic;
                        self.transports.watch(traffic, relay, address, direction);
                    }
                }
                PairingEffect::Changed => self.emit_changed(name),
                PairingEffect::Begin if is_added => self.begin_link(name),
                PairingEffect::Begin => {}
                // The link was there already, and the other device won't come over to it.
                PairingEffect::Withdraw => {
                    if let Err(error) = self.end_link(name) {
                        tracing::warn!(%error, "a link that came to nothing stays");
                    }
                }
                PairingEffect::End => self.end_pairing(name),
            }
        }
    }

    fn end_pairing(&mut self, name: &LinkName) {
        let now_ms = self.now_ms;
        self.erase_code(name);
        let Some(entry) = self.pairings.get_mut(name) else {
            return;
        };
        entry.traffic.end();
        let view = entry.machine.view();
        match view.phase {
            // The person knows.
            PairingPhase::Failed(PairingFailure::Cancelled) | PairingPhase::Done => {
                self.pairings.remove(name);
            }
            PairingPhase::Failed(failure) => {
                let is_refused = failure == PairingFailure::Expired
                    && entry.role == Role::A
                    && !entry.is_claimed
                    && now_ms < view.expires_ms;
                entry.end = Some(if is_refused {
                    LinkEnd::ClaimsClosed
                } else {
                    LinkEnd::Pairing(failure)
                });
            }
            _ => {}
        }
    }

    /// Starts erasing the pairing code's mailbox, if the store lists that as this side's task.
    fn erase_code(&mut self, name: &LinkName) {
        let Some(entry) = self.pairings.get(name) else {
            return;
        };
        let relay = entry.of.relay.clone();
        let keys = entry.machine.keys(PairingMailbox::Code);
        let Some(mailbox) = keys.map(|keys| keys.mailbox()) else {
            return;
        };
        match self.store.erasing() {
            Ok(rows) => {
                let row = rows
                    .into_iter()
                    .find(|record| record.row.mailbox == mailbox);
                if let Some(record) = row {
                    self.start_erasing(relay, record.row);
                }
            }
            // The task stays in the store, so it runs when the links are next opened.
            Err(fault) => tracing::debug!(%fault, "a code's mailbox can't be erased now"),
        }
    }
}

fn is_link_added(change: &LinkChange) -> bool {
    matches!(change, LinkChange::LinkAdded(_))
}
