//! Compares the messages that a phone holds with the stored ones.
//!
//! A phone checks whenever its group's revision changes. The result depends only on what is stored,
//! so it also covers changes for which no event reached the feed.

use std::collections::BTreeMap;

use sealpost_protocol::link::feed::{
    ConversationAnswer, DeliveryState, Details, FileState, Files, Message,
};
use sha2::{Digest as _, Sha256};

/// How many messages of a group a phone keeps, and so lists in a check.
pub(crate) const HELD_MAX: usize = 3_000;

/// No history reaches this position. Ignoring greater ones keeps the answer within a body.
const POSITION_MAX: u64 = 1 << 40;

/// A stored message that a phone holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Current {
    /// Its [`tag`].
    pub tag: u32,
    /// The position of the message before it.
    pub previous: Option<u64>,
}

impl Current {
    /// A message with `tag` that follows the one at `previous`.
    #[must_use]
    pub const fn new(tag: u32, previous: Option<u64>) -> Self {
        Self { tag, previous }
    }
}

/// A digest of everything about a message that can change. It is 0 for a complete message without
/// details, so that a phone keeps those that it stored without a tag.
#[must_use]
pub fn tag(message: &Message, files: Option<&Files>, details: &Details) -> u32 {
    let mut details = details.clone();
    (details.position, details.tag) = (0, 0);
    let unsettled = message
        .delivery
        .as_ref()
        .filter(|delivery| !matches!(delivery.state, DeliveryState::OnRelay | DeliveryState::Kept));
    let transfer = files.map(|files| files.state);
    let transfer = transfer.filter(|state| *state != FileState::Ready);
    if details == Details::default() && unsettled.is_none() && transfer.is_none() {
        return 0;
    }
    let all = serde_json::to_vec(&(&message.text, unsettled, transfer, details));
    let hash = Sha256::digest(all.unwrap_or_default());
    u32::from_be_bytes(*hash.first_chunk().unwrap_or(&[0; 4])).max(1)
}

/// The tags of a check's messages, by position.
#[must_use]
pub fn held(steps: &[(u64, u32)]) -> BTreeMap<u64, u32> {
    let steps = steps.iter().take(HELD_MAX);
    let held = steps.scan(0_u64, |position, (step, tag)| {
        *position = position.saturating_add(*step);
        (*position <= POSITION_MAX).then_some((*position, *tag))
    });
    held.collect()
}

/// The answer to a check. `stored` has those of the `held` messages that still exist.
#[must_use]
pub fn checked(
    group: &str,
    revision: u32,
    held: &BTreeMap<u64, u32>,
    stored: &BTreeMap<u64, Current>,
) -> ConversationAnswer {
    let (mut differing, mut gaps) = (Vec::new(), Vec::new());
    let (mut last_differing, mut last_gap) = (0, 0);
    let step = |last: &mut u64, to: u64| to.saturating_sub(std::mem::replace(last, to));
    for (&position, &tag) in held {
        match stored.get(&position) {
            Some(current) if current.tag == tag => {
                if current.previous.is_some_and(|at| !held.contains_key(&at)) {
                    gaps.push(step(&mut last_gap, position));
                }
            }
            other => {
                let tag = other.map(|current| current.tag);
                differing.push((step(&mut last_differing, position), tag));
            }
        }
    }
    ConversationAnswer::Checked {
        group: group.to_owned(),
        revision,
        differing,
        gaps,
    }
}
