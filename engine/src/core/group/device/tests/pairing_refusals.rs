//! What a joiner learns when its request will never be accepted.

use sealpost_protocol::control_message::{ControlMessage, JoinRefusal, RefusalReason};
use sealpost_protocol::envelope::MessageTag;

use super::pairing::{ask, open_window, pair, stranger};
use super::pairing_adversaries::{accept_first, asking};
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::tests::rig::{Rig, issues, pushes};
use crate::core::timing::LATE_REQUESTS_MAX;

#[test]
fn closed_invitation_is_reported_and_remembered_across_a_restart() {
    let (mut post, _) = asking();
    assert_eq!(post.rigs[1].device.join_refusal(), None);
    post.rigs[0].device.handle_cancel_pairing();
    post.run_until_idle(0);
    post.rigs[1].restart();
    let refusal = post.rigs[1].device.join_refusal();
    assert_eq!(refusal, Some(RefusalReason::Closed));
}

#[test]
fn dismissed_request_is_reported_as_declined() {
    let (mut post, _) = asking();
    let inviter = &mut post.rigs[0].device;
    inviter.handle_dismiss(inviter.pairing().window.unwrap().requests[0].id);
    post.run_until_idle(0);
    let refusal = post.rigs[1].device.join_refusal();
    assert_eq!(refusal, Some(RefusalReason::Declined));
}

#[test]
fn used_invitation_is_reported_to_a_later_joiner() {
    let (mut post, token) = asking();
    accept_first(&mut post, 0);
    let late = &mut post.rigs[2];
    late.device.handle_join(&token, late.now_ms).unwrap();
    post.run_until_idle(2);
    let refusal = post.rigs[2].device.join_refusal();
    assert_eq!(refusal, Some(RefusalReason::Used));
}

#[test]
fn refusal_from_another_holder_of_the_invitation_is_unauthorized() {
    let (mut post, token) = asking();
    let joiner = &mut post.rigs[1];
    let refusal = JoinRefusal::new(token.secret(), RefusalReason::Closed);
    let body = ControlMessage::JoinRefusal(refusal).encode(&mut joiner.rng);
    let envelope = joiner.new_envelope_from(&stranger(9), MessageTag::Sync, &body);
    let effects = joiner.deliver(&envelope);
    assert_eq!(issues(&effects), vec![DeliveryIssue::Unauthorized]);
    assert_eq!(joiner.device.join_refusal(), None);
}

#[test]
fn replayed_request_gets_a_bounded_number_of_refusals() {
    let mut rig = Rig::new(1, "inviter");
    rig.connect();
    let (token, joiner) = (open_window(&mut rig), stranger(9));
    let request = ask(&mut rig, &token, &joiner).unwrap();
    let envelope = pair(&mut rig, &token, &joiner.keys(), &joiner);
    let refusals_of_replays = |rig: &mut Rig| -> usize {
        rig.drain();
        let replays = 0..LATE_REQUESTS_MAX * 2;
        replays.map(|_| pushes(&rig.deliver(&envelope)).len()).sum()
    };
    rig.device.handle_dismiss(request);
    assert_eq!(refusals_of_replays(&mut rig), LATE_REQUESTS_MAX);
    rig.device.handle_cancel_pairing();
    assert_eq!(refusals_of_replays(&mut rig), LATE_REQUESTS_MAX);
}
