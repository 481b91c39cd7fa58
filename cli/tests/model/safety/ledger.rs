//! What was sent, what its sender was told, and who has to keep it.
//!
//! Devices and messages are numbered in the order of their creation.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use crate::model::Marker;

/// The exit code of a command that has queued its message, and then timed out.
pub(super) const STILL_WAITING: i32 = 10;

#[derive(Default)]
pub(super) struct Ledger {
    pub(super) sent: Vec<Sent>,
}

pub(super) struct Sent {
    pub(super) author: usize,
    /// The other computers that must show it, unless somebody is told that they don't.
    pub(super) audience: BTreeSet<usize>,
    pub(super) exit_code: i32,
    /// Whether its command has said that it wasn't sent.
    pub(super) is_refused: bool,
    pub(super) sent_at_ms: u64,
    pub(super) file: Option<SentFile>,
}

#[derive(Default)]
pub(super) struct SentFile {
    /// The computers that have had a copy in their profile, and so must keep it.
    pub(super) keepers: BTreeSet<usize>,
    /// Those whose user has freed that copy, and was told that an ordinary file replaces it.
    pub(super) reliant: BTreeSet<usize>,
    /// Those that have ever had its bytes.
    pub(super) downloaded: BTreeSet<usize>,
    /// The original or the saved file on each computer, until its user deletes it.
    pub(super) ordinary: BTreeMap<usize, PathBuf>,
    /// Whether its upload may have made room on a full relay.
    pub(super) may_have_given_way: bool,
}

impl SentFile {
    pub(super) fn holders(&self) -> impl Iterator<Item = usize> {
        self.keepers.union(&self.reliant).copied()
    }

    pub(super) fn lose(&mut self, computer: usize) {
        self.keepers.remove(&computer);
        self.reliant.remove(&computer);
    }
}

impl Ledger {
    pub(super) const fn next_marker(&self) -> Marker {
        Self::marker(self.sent.len())
    }

    pub(super) const fn marker(message: usize) -> Marker {
        Marker {
            message,
            version: 0,
        }
    }

    pub(super) fn files(&self) -> impl Iterator<Item = (usize, &SentFile)> {
        let all = self.sent.iter().enumerate();
        all.filter_map(|(number, sent)| Some((number, sent.file.as_ref()?)))
    }

    pub(super) fn files_mut(&mut self) -> impl Iterator<Item = &mut SentFile> {
        self.sent.iter_mut().filter_map(|sent| sent.file.as_mut())
    }

    pub(super) fn file(&mut self, number: usize) -> &mut SentFile {
        self.sent[number].file.as_mut().unwrap()
    }

    /// The user has deleted all messages on a computer, or removed it.
    pub(super) fn forget(&mut self, computer: usize) {
        for sent in &mut self.sent {
            sent.audience.remove(&computer);
        }
        self.files_mut().for_each(|file| file.lose(computer));
    }

    /// Nobody can be told any more that a message of `author` is missing, nor can it be resent.
    pub(super) fn excuse(&mut self, author: usize) {
        for sent in self.sent.iter_mut().filter(|sent| sent.author == author) {
            sent.audience.clear();
        }
    }
}
