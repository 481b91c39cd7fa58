//! Members that stop answering. Device 0 runs alone, and nothing that it pushes is delivered.

use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::frame::Refusal;

use crate::core::group::contact::{Contact, MemberIssue};
use crate::core::group::prekeys::Protection;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{Change, PushOutcome};
use crate::core::group::tests::rig::{Post, Rig, START_MS, pushes};
use crate::core::status::Status;

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;
const STORED: PushOutcome = PushOutcome::Stored;
const FULL: PushOutcome = PushOutcome::Refused(Refusal::InboxFull);

/// Lets time pass and answers every push. Returns the envelopes.
fn pass(rig: &mut Rig, ms: u64, outcome: PushOutcome) -> Vec<Vec<u8>> {
    rig.now_ms += ms;
    rig.device.handle_wakeup(rig.now_ms, &mut rig.rng);
    let mut envelopes = Vec::new();
    loop {
        let effects = rig.drain();
        if pushes(&effects).is_empty() {
            return envelopes;
        }
        for push in pushes(&effects) {
            rig.device
                .handle_push_outcome(push.id, outcome, rig.now_ms, &mut rig.rng);
            envelopes.push(push.envelope.clone());
        }
    }
}

fn pass_days(rig: &mut Rig, days: u64, outcome: PushOutcome) {
    for _ in 0..days {
        pass(rig, DAY_MS, outcome);
    }
}

fn send(rig: &mut Rig, outcome: PushOutcome) -> Vec<Vec<u8>> {
    rig.device
        .handle_send(b"text".to_vec(), rig.now_ms)
        .unwrap();
    pass(rig, 0, outcome)
}

fn silent(rig: &Rig) -> usize {
    rig.device.member_issues().len()
}

#[test]
fn silence_begins_after_a_week_and_ends_with_a_fresh_envelope_only() {
    let mut rigs = Post::group(2).rigs;
    let (mut desk, rig) = (rigs.remove(1), &mut rigs[0]);
    let old = send(&mut desk, STORED).remove(0);
    pass_days(rig, 1, STORED);
    send(rig, STORED);
    pass_days(rig, 6, STORED);
    let protection = rig.device.protection(rig.now_ms)[&desk.device.me().id];
    assert!(matches!(protection, Protection::Silent { since_ms } if since_ms <= START_MS));
    assert_eq!(silent(rig), 0);
    pass_days(rig, 1, STORED);
    rig.restart_online();
    rig.receive(&old);
    assert_eq!(silent(rig), 1);
    desk.now_ms = rig.now_ms;
    for envelope in send(&mut desk, STORED) {
        rig.receive(&envelope);
    }
    assert!(silent(rig) == 0 && rig.device.unanswering_members().is_empty());
}

#[test]
fn idle_group_has_no_silent_member() {
    let rig = &mut Post::group(2).rigs[0];
    pass_days(rig, 40, STORED);
    send(rig, STORED);
    assert!(rig.device.unanswering_members().is_empty());
}

#[test]
fn own_absence_or_a_clock_jump_makes_nobody_silent() {
    for days in [10, 365] {
        let rig = &mut Post::group(2).rigs[0];
        send(rig, STORED);
        rig.restart();
        pass(rig, days * DAY_MS, STORED);
        assert!(
            rig.device.unanswering_members().is_empty(),
            "the inbox is unread"
        );
        rig.connect();
        send(rig, STORED);
        assert_eq!(silent(rig), 0);
        pass(rig, HOUR_MS, STORED);
        assert_eq!(silent(rig), 1, "it has had time to answer");
        rig.now_ms = START_MS;
        pass(rig, HOUR_MS, STORED);
        assert!(rig.device.unanswering_members().is_empty());
    }
}

#[test]
fn dismissed_silence_stays_hidden_after_a_restart() {
    let rig = &mut Post::group(2).rigs[0];
    let desk = rig.device.members().remove(0).id;
    send(rig, FULL);
    pass_days(rig, 8, FULL);
    assert_eq!(rig.device.stalled_copies(), rig.device.waiting_copies());
    rig.device.handle_dismiss_member_issue(&desk);
    pass_days(rig, 1, FULL);
    rig.restart_online();
    assert!(silent(rig) == 0 && !rig.device.reports_expiries_of(&desk));
}

#[test]
fn clock_issue_can_be_dismissed() {
    let (mut contact, issue) = (Contact::default(), MemberIssue::ClockDiffers { by_ms: -1 });
    assert_eq!(contact.issue(Some(-1)), Some((issue, false)));
    contact.dismiss(true);
    assert_eq!(contact.issue(Some(-1)), Some((issue, true)));
}

#[test]
fn expiry_is_always_raised_but_attributed_only_to_a_full_inbox() {
    for outcome in [FULL, PushOutcome::Unanswered] {
        let rig = &mut Post::group(2).rigs[0];
        send(rig, outcome);
        rig.now_ms += 31 * DAY_MS;
        rig.device.handle_wakeup(rig.now_ms, &mut rig.rng);
        let step = rig.take_step();
        let issues = crate::core::group::tests::rig::issues(&step.effects);
        assert!(
            issues
                .iter()
                .any(|issue| issue.code() == "sendFailed.expired")
        );
        let is_attributed = step
            .changes
            .iter()
            .any(|change| matches!(change, Change::ExpiryAttributed(_)));
        assert_eq!(is_attributed, outcome == FULL);
    }
}

#[test]
fn destroy_waits_until_a_full_inbox_has_room() {
    let rig = &mut Post::group(2).rigs[0];
    rig.device.handle_destroy(rig.now_ms).unwrap();
    pass_days(rig, 10, FULL);
    assert_ne!(rig.device.status(), Status::NotJoined);
    pass_days(rig, 1, STORED);
    assert_eq!(rig.device.status(), Status::NotJoined);
}

#[test]
fn leave_skips_a_full_inbox_but_not_an_unavailable_relay() {
    for outcome in [
        FULL,
        PushOutcome::Refused(Refusal::Unavailable),
        PushOutcome::Unanswered,
    ] {
        let rig = &mut Post::group(2).rigs[0];
        rig.device.handle_leave(rig.now_ms).unwrap();
        for _ in 0..3 {
            assert_ne!(rig.device.status(), Status::NotJoined);
            pass(rig, HOUR_MS, outcome);
        }
        assert_eq!(rig.device.status() == Status::NotJoined, outcome == FULL);
    }
}

#[test]
fn leave_waits_a_day_for_a_full_inbox_that_also_lacks_a_removal() {
    let rig = &mut Post::group(3).rigs[0];
    let removed = rig.device.members().remove(0).id;
    rig.device
        .handle_remove(&removed, AddedServers::Drop, rig.now_ms)
        .unwrap();
    rig.device.handle_leave(rig.now_ms).unwrap();
    for _ in 0..20 {
        pass(rig, HOUR_MS, FULL);
    }
    assert_ne!(rig.device.status(), Status::NotJoined);
    pass_days(rig, 1, FULL);
    assert_eq!(rig.device.status(), Status::NotJoined);
}

#[test]
fn leave_counts_its_day_from_the_full_inbox_and_not_from_the_silence() {
    let rig = &mut Post::group(3).rigs[0];
    send(rig, STORED);
    pass_days(rig, 2, STORED);
    let removed = rig.device.members().remove(0).id;
    rig.device
        .handle_remove(&removed, AddedServers::Drop, rig.now_ms)
        .unwrap();
    rig.device.handle_leave(rig.now_ms).unwrap();
    for _ in 0..20 {
        pass(rig, HOUR_MS, FULL);
    }
    assert_ne!(rig.device.status(), Status::NotJoined);
    rig.rebuild();
    for _ in 0..10 {
        pass(rig, HOUR_MS, FULL);
    }
    assert_eq!(rig.device.status(), Status::NotJoined);
}

#[test]
fn replay_of_an_envelope_from_the_future_ends_no_silence() {
    let mut rigs = Post::group(2).rigs;
    let (desk, rig) = (rigs.remove(1), &mut rigs[0]);
    let ahead_ms = rig.now_ms + 20 * DAY_MS;
    let (secrets, tag) = (&desk.store.secrets, MessageTag::Sync);
    let envelope = rig.envelope_from(secrets, tag, ahead_ms, ahead_ms, b"text");
    rig.receive(&envelope);
    send(rig, STORED);
    pass_days(rig, 8, STORED);
    rig.restart_online();
    assert_eq!(silent(rig), 1);
    rig.receive(&envelope);
    assert_eq!(silent(rig), 1);
}
