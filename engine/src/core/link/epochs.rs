//! The rules that move a link's keys forward, numbered as in `docs/wire/link-keys.md`.
//!
//! Invariant: every outbox row that counts as stored was sealed in the current write epoch. So an
//! acknowledgement never covers an envelope whose key the other device had already erased.

use sealpost_protocol::link::key::LinkKeys;

use super::machine::Link;
use super::timing;
use crate::core::group::prekeys::Protection;

/// How far the two devices are in agreeing to move their keys.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Agreement {
    /// This device only answers an announcement.
    #[default]
    Silent,
    /// This device announces, and has had no answer.
    Offered,
    /// The chains have replaced the link key.
    Agreed,
}

/// The rules' state. Only the keys are stored.
#[derive(Default)]
pub(super) struct Epochs {
    pub(super) agreement: Agreement,
    /// Whether the outbox has held a row during the current write epoch.
    is_used: bool,
    /// The rows that were acknowledged during it, since the process started.
    pub(super) acknowledged: usize,
    is_unsaved: bool,
}

impl Link {
    /// Offers to move the keys forward, as the page for phones does. Without this call, a machine
    /// only answers such an offer. An unanswered offer isn't stored.
    pub(crate) fn announce_epochs(&mut self) {
        if self.epochs.agreement == Agreement::Silent {
            self.epochs.agreement = Agreement::Offered;
            self.owe_epochs();
        }
    }

    /// Returns the keys if they have changed. Commit them with the step of [`Link::drain`], in
    /// place of the link key or the previous keys, and use [`Link::resume`] from then on.
    pub(crate) fn drain_keys(&mut self) -> Option<LinkKeys> {
        let is_unsaved = std::mem::take(&mut self.epochs.is_unsaved);
        (is_unsaved && !self.is_over).then(|| self.keys.clone())
    }

    /// Whether the keys of both directions have begun to move, or why not.
    #[must_use]
    pub(crate) fn protection(&self) -> Protection {
        if self.read_epoch() > 0 && self.write_epoch() > 0 {
            Protection::Protected
        } else if self.has_epochs() || self.row.last_contact_ms.is_none() {
            Protection::Waiting
        } else {
            Protection::TooOld
        }
    }

    pub(super) fn has_epochs(&self) -> bool {
        self.epochs.agreement == Agreement::Agreed
    }

    /// The epoch that this device's payloads announce.
    pub(super) fn announced_epoch(&self) -> Option<u32> {
        (self.epochs.agreement != Agreement::Silent).then(|| self.read_epoch())
    }

    /// Rules 1 to 3, for an authentic envelope of the epoch `sealed_in`.
    pub(super) fn take_epochs(&mut self, sealed_in: u32, peer_reads: u32) {
        if !self.has_epochs() {
            self.epochs.agreement = Agreement::Agreed;
            self.note_keys_changed();
            self.owe_epochs();
        }
        if self.keys.advance(self.role.reads(), sealed_in) {
            self.note_keys_changed();
        }
        if peer_reads > self.write_epoch() {
            self.move_write_epoch(peer_reads.saturating_add(1));
        } else if peer_reads < self.write_epoch() {
            self.owe_epochs();
        }
    }

    /// Rule 4. It runs after every input, so the key goes in the same commit as the last row.
    pub(super) fn advance_epoch(&mut self) {
        let is_done = self.outbox.is_empty() && (self.epochs.is_used || self.write_epoch() == 0);
        if self.has_epochs() && (is_done || self.epochs.acknowledged >= timing::EPOCH_ROWS_MAX) {
            self.move_write_epoch(self.write_epoch().saturating_add(1));
            self.move_write_epoch(self.read_epoch());
        }
        self.epochs.is_used |= !self.outbox.is_empty();
    }

    /// Rule 5. Anybody can name an erased epoch, so the envelope has no say in how far to move.
    pub(super) fn answer_erased(&mut self) {
        self.move_write_epoch(self.read_epoch());
        self.owe_epochs();
    }

    pub(super) const fn read_epoch(&self) -> u32 {
        self.keys.epoch(self.role.reads())
    }

    const fn write_epoch(&self) -> u32 {
        self.keys.epoch(self.role.writes())
    }

    fn move_write_epoch(&mut self, epoch: u32) {
        if self.keys.advance(self.role.writes(), epoch) {
            self.epochs.is_used = false;
            self.epochs.acknowledged = 0;
            self.outbox.requeue_all(&mut self.step);
            self.note_keys_changed();
            self.owe_epochs();
        }
    }

    const fn note_keys_changed(&mut self) {
        self.epochs.is_unsaved = true;
        self.is_condition_changed = true;
    }

    /// Any envelope that is sealed from now on tells the other device both epochs.
    fn owe_epochs(&mut self) {
        self.sending.pending = None;
        self.owe_ack(self.now_ms.saturating_add(timing::ACK_DELAY_MS));
    }
}
