//! Handles a phone's replies, reactions, edits, deletions and checks for outdated messages.

use sealpost_protocol::link::feed::{ConversationAction, ConversationRequest};

use super::{Refusal, Standing};

/// What to do about a [`ConversationRequest`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Do it.
    Do,
    /// Leave it where it is: the group can't be asked at the moment.
    Wait,
    /// Tell the phone why it can't be done.
    Refuse(Refusal),
}

/// Decides on a request, where `standing` says how a group stands with the phone.
#[must_use]
pub fn judge(request: &ConversationRequest, standing: impl Fn(&str) -> Standing) -> Verdict {
    let is_empty = matches!(
        &request.action,
        ConversationAction::Reply { text, .. } | ConversationAction::Edit { text, .. }
            if text.trim().is_empty()
    );
    match standing(&request.group) {
        Standing::Closed => Verdict::Wait,
        Standing::NotShared => Verdict::Refuse(Refusal::NotShared),
        Standing::Gone => Verdict::Refuse(Refusal::GroupGone),
        Standing::Shared if is_empty => Verdict::Refuse(Refusal::Empty),
        Standing::Shared => Verdict::Do,
    }
}
