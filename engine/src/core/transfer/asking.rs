//! Decides which member to ask for a transfer that the relay doesn't have.
//!
//! Members are asked one after another, so that usually only one uploads. A request stays open when
//! the next member is asked, because its recipient may only be offline.

use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::FILE_REQUEST_LIFE_MS;
use sealpost_protocol::transfer::TransferId;

use crate::core::timing::{FIRST_UPLOAD_WAIT_MS, MEMBER_WAIT_MS};

/// A request that this device has sent to a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SentRequest {
    pub(crate) member: MemberId,
    /// The id under which the member uploads.
    pub(crate) upload: TransferId,
    /// The chunk of the transfer with which that upload begins.
    pub(crate) first_chunk: u32,
    pub(crate) state: RequestState,
    /// When the request entered its state.
    pub(crate) since_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestState {
    Unanswered,
    Uploading,
    /// The member began to upload, but its next chunk didn't come in time or is out of reach.
    Stalled,
    /// The member is to be asked again: its first upload is to come, or its new one has expired.
    Postponed,
    /// The member refused, or sent a bad chunk.
    Unavailable,
}

impl RequestState {
    /// The stable name, for the store.
    pub(crate) const fn code(self) -> &'static str {
        match self {
            Self::Unanswered => "unanswered",
            Self::Uploading => "uploading",
            Self::Stalled => "stalled",
            Self::Postponed => "postponed",
            Self::Unavailable => "unavailable",
        }
    }

    pub(crate) fn from_code(code: &str) -> Self {
        let open = [
            Self::Unanswered,
            Self::Uploading,
            Self::Stalled,
            Self::Postponed,
        ];
        let found = open.into_iter().find(|state| state.code() == code);
        found.unwrap_or(Self::Unavailable)
    }
}

/// What a device knows about one transfer that it wants.
pub(crate) struct Asking<'a> {
    pub(crate) author: &'a MemberId,
    /// The members that can be asked, in order of preference.
    pub(crate) members: Vec<&'a MemberId>,
    /// The requests so far, oldest first. There is at most one for each member.
    pub(crate) requests: &'a [SentRequest],
    /// The first chunk that this device lacks.
    pub(crate) first_chunk: u32,
    /// Whether the author's first upload may still reach the relay.
    pub(crate) may_still_arrive: bool,
    pub(crate) now_ms: u64,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum AskingStep<'a> {
    /// Withdraw a request that can no longer help. Its member may then be asked again.
    Withdraw(&'a SentRequest),
    Download(&'a SentRequest),
    Ask(&'a MemberId),
    /// Give a member this many more milliseconds to answer.
    AwaitAnswer(&'a MemberId, u64),
    /// Everybody has been asked, and this member may yet upload.
    AwaitMember(&'a MemberId),
    AwaitFirstUpload,
    /// No member has the files.
    GiveUp,
}

impl<'a> Asking<'a> {
    pub(crate) fn next_step(&self) -> AskingStep<'a> {
        use RequestState::{Postponed, Stalled, Unanswered, Unavailable, Uploading};

        let requests = || self.requests.iter();
        let in_state = |state| requests().filter(move |request| request.state == state);
        let is_fresh = |request: &&SentRequest| self.age_ms(request) < MEMBER_WAIT_MS;
        if let Some(request) = requests().find(|request| self.is_obsolete(request)) {
            AskingStep::Withdraw(request)
        } else if let Some(request) = in_state(Uploading).next() {
            // One upload is enough. The others are asked again if it stalls.
            let mut rivals = in_state(Uploading).skip(1).chain(in_state(Unanswered));
            rivals
                .next()
                .map_or(AskingStep::Download(request), AskingStep::Withdraw)
        } else if self.may_still_arrive && self.state_of(self.author) == Some(Postponed) {
            AskingStep::AwaitFirstUpload
        } else if let Some(request) = in_state(Unanswered).find(is_fresh) {
            AskingStep::AwaitAnswer(&request.member, MEMBER_WAIT_MS - self.age_ms(request))
        } else if let Some(member) = self.next_member() {
            AskingStep::Ask(member)
        } else if let Some(request) = in_state(Stalled).max_by_key(|one| self.age_ms(one)) {
            AskingStep::Download(request)
        } else if let Some(request) = requests().find(|request| request.state != Unavailable) {
            AskingStep::AwaitMember(&request.member)
        } else if self.may_still_arrive && self.state_of(self.author).is_none() {
            // The author runs a release that can't be asked.
            AskingStep::AwaitFirstUpload
        } else {
            AskingStep::GiveUp
        }
    }

    fn next_member(&self) -> Option<&'a MemberId> {
        let members = self.members.iter().copied();
        let unasked = members.filter(|member| self.state_of(member).is_none());
        unasked.min_by_key(|member| *member != self.author)
    }

    fn state_of(&self, member: &MemberId) -> Option<RequestState> {
        let found = self.requests.iter().find(|one| one.member == *member);
        found.map(|request| request.state)
    }

    fn is_obsolete(&self, request: &SentRequest) -> bool {
        let life_ms = match request.state {
            RequestState::Postponed if self.may_still_arrive => FIRST_UPLOAD_WAIT_MS,
            RequestState::Postponed => MEMBER_WAIT_MS,
            _ => FILE_REQUEST_LIFE_MS,
        };
        self.age_ms(request) >= life_ms
            || request.first_chunk > self.first_chunk
            || !self.members.contains(&&request.member)
    }

    /// A clock that was set back makes a request older too, so that no wait becomes endless.
    const fn age_ms(&self, request: &SentRequest) -> u64 {
        self.now_ms.abs_diff(request.since_ms)
    }
}

#[cfg(test)]
mod tests;
