use sealpost_protocol::key::SigningPublic;

use super::AskingStep::*;
use super::RequestState::*;
use super::*;

/// Two members, of which the second is the author.
struct Group([MemberId; 2]);

impl Group {
    fn new() -> Self {
        Self([1, 2].map(|byte| SigningPublic::from_bytes([byte; 32]).member_id()))
    }

    fn at<'a>(&'a self, now_ms: u64, requests: &'a [SentRequest]) -> Asking<'a> {
        Asking {
            author: &self.0[1],
            members: self.0.iter().collect(),
            requests,
            first_chunk: 5,
            may_still_arrive: false,
            now_ms,
        }
    }
}

fn request(member: &MemberId, state: RequestState, since_ms: u64) -> SentRequest {
    SentRequest {
        member: member.clone(),
        upload: TransferId::from_bytes([0; 32]),
        first_chunk: 5,
        state,
        since_ms,
    }
}

#[test]
fn the_author_is_asked_first_and_the_next_member_after_silence_a_refusal_or_a_stall() {
    let group = Group::new();
    let [other, author] = &group.0;
    assert_eq!(group.at(0, &[]).next_step(), Ask(author));
    let silent = [request(author, Unanswered, 0)];
    assert_eq!(
        group.at(14_000, &silent).next_step(),
        AwaitAnswer(author, 1_000)
    );
    assert_eq!(group.at(15_000, &silent).next_step(), Ask(other));
    for state in [Unavailable, Stalled] {
        assert_eq!(
            group.at(0, &[request(author, state, 0)]).next_step(),
            Ask(other)
        );
    }
    let before_clock_change = [request(author, Unanswered, 3_600_000)];
    assert_eq!(group.at(0, &before_clock_change).next_step(), Ask(other));
}

#[test]
fn a_device_gives_up_only_when_every_member_has_refused() {
    let group = Group::new();
    let [other, author] = &group.0;
    let mut requests = [
        request(author, Unavailable, 0),
        request(other, Unanswered, 0),
    ];
    assert_eq!(group.at(60_000, &requests).next_step(), AwaitMember(other));
    requests[1].state = Unavailable;
    assert_eq!(group.at(60_000, &requests).next_step(), GiveUp);
}

#[test]
fn a_running_upload_is_preferred_and_stalled_ones_take_turns() {
    let group = Group::new();
    let [other, author] = &group.0;
    let mut requests = [request(author, Stalled, 1), request(other, Uploading, 2)];
    assert_eq!(group.at(9, &requests).next_step(), Download(&requests[1]));
    requests[1].state = Stalled;
    assert_eq!(group.at(9, &requests).next_step(), Download(&requests[0]));
}

#[test]
fn other_members_are_stopped_once_one_uploads() {
    let group = Group::new();
    let [other, author] = &group.0;
    for state in [Unanswered, Uploading] {
        let requests = [request(author, Uploading, 0), request(other, state, 0)];
        assert_eq!(group.at(9, &requests).next_step(), Withdraw(&requests[1]));
    }
}

#[test]
fn nobody_else_is_asked_while_the_first_upload_is_to_come() {
    let group = Group::new();
    let requests = [request(&group.0[1], Postponed, 0)];
    let mut asking = group.at(60_000, &requests);
    assert_eq!(asking.next_step(), Withdraw(&requests[0]));
    asking.may_still_arrive = true;
    assert_eq!(asking.next_step(), AwaitFirstUpload);
    (asking.members, asking.requests) = (Vec::new(), &[]);
    assert_eq!(asking.next_step(), AwaitFirstUpload);
}

#[test]
fn a_request_is_withdrawn_when_it_is_old_starts_too_late_or_has_lost_its_member() {
    let group = Group::new();
    let requests = [request(&group.0[1], Uploading, 0)];
    let changes: [fn(&mut Asking<'_>); 3] = [
        |asking| asking.now_ms = FILE_REQUEST_LIFE_MS,
        |asking| asking.first_chunk = 4,
        |asking| asking.members.truncate(1),
    ];
    for change in changes {
        let mut asking = group.at(0, &requests);
        change(&mut asking);
        assert_eq!(asking.next_step(), Withdraw(&requests[0]));
    }
}
