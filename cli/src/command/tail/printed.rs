//! What `tail` has printed of each message, so that it finds changes that no event reported.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, RandomState};
use std::ops::RangeInclusive;

use sealpost_client::view::MessageView;

use crate::report::Report;

/// A part of a message that can change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Content,
    Reactions,
    Receipts,
}

impl Part {
    const ALL: [Self; 3] = [Self::Content, Self::Reactions, Self::Receipts];
}

struct Fingerprint {
    id: String,
    is_passed_on: bool,
    /// A hash of each [`Part`]. No text is kept, because it may be deleted.
    hashes: [u64; 3],
}

#[derive(Default)]
pub(super) struct Printed {
    hasher: RandomState,
    messages: BTreeMap<u64, Fingerprint>,
    /// The deletions that [`Self::compare`] found. Their events may still be queued.
    found_deleted: BTreeSet<u64>,
}

impl Printed {
    /// Records a new message, and returns its report.
    pub(super) fn add(&mut self, message: MessageView) -> Report {
        let fingerprint = Fingerprint {
            id: message.id.clone(),
            is_passed_on: message.passed_on_by.is_some(),
            hashes: Part::ALL.map(|part| self.hash(&message, part)),
        };
        self.messages.insert(message.position, fingerprint);
        message.into()
    }

    /// Whether the message at `position` was printed, and not only as a passed-on copy.
    pub(super) fn has_authors_copy(&self, position: u64) -> bool {
        self.messages
            .get(&position)
            .is_some_and(|known| !known.is_passed_on)
    }

    /// Records a change, and returns its report.
    pub(super) fn change(&mut self, message: MessageView, part: Part) -> Report {
        let hash = self.hash(&message, part);
        if let Some(known) = self.messages.get_mut(&message.position) {
            known.id.clone_from(&message.id);
            known.hashes[part as usize] = hash;
        }
        match part {
            Part::Content => Report::MessageEdited(message.into()),
            Part::Reactions => Report::MessageReacted(message.into()),
            Part::Receipts => Report::Delivered(message.into()),
        }
    }

    /// Records a deletion, and returns its report unless that was printed before.
    pub(super) fn delete(&mut self, position: u64, message_id: String) -> Option<Report> {
        self.messages.remove(&position);
        (!self.found_deleted.remove(&position)).then_some(Report::MessageDeleted {
            position,
            message_id,
        })
    }

    /// Records `stored`, which is all that exists at `positions`, and returns the differences.
    pub(super) fn compare(
        &mut self,
        positions: RangeInclusive<u64>,
        stored: Vec<MessageView>,
    ) -> Vec<Report> {
        let present: BTreeSet<_> = stored.iter().map(|message| message.position).collect();
        let mut reports = Vec::new();
        let is_gone = |position: &u64, _: &mut Fingerprint| !present.contains(position);
        for (position, known) in self.messages.extract_if(positions, is_gone) {
            self.found_deleted.insert(position);
            reports.push(Report::MessageDeleted {
                position,
                message_id: known.id,
            });
        }
        for message in stored {
            let Some(known) = self.messages.get_mut(&message.position) else {
                reports.push(self.add(message));
                continue;
            };
            known.is_passed_on = message.passed_on_by.is_some();
            let hashes = known.hashes;
            for part in Part::ALL {
                if hashes[part as usize] != self.hash(&message, part) {
                    reports.push(self.change(message.clone(), part));
                }
            }
        }
        reports
    }

    fn hash(&self, message: &MessageView, part: Part) -> u64 {
        match part {
            Part::Content => self
                .hasher
                .hash_one((message.content.plain_text(), &message.passed_on_by)),
            Part::Reactions => {
                let reactions = message.reactions.iter().map(|one| (&one.emoji, &one.names));
                self.hasher.hash_one(Vec::from_iter(reactions))
            }
            Part::Receipts => {
                let delivery = message.delivery.as_ref();
                let counts = delivery.map_or((0, 0), |all| (all.delivered, all.read));
                self.hasher.hash_one(counts)
            }
        }
    }
}
