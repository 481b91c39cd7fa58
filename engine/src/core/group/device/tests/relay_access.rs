//! What a device plans to tell its relay, and what it reports about rejected copies.

use sealpost_protocol::access::{AccessToken, DeliveryToken, MemberToken};
use sealpost_protocol::extension::{Rejection, Request};
use sealpost_protocol::key::NoisePublic;

use crate::core::group::relays::relay_access::RelayState;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::group::step::PushOutcome;
use crate::core::group::tests::rig::{HOME, Post, Rig, SECOND_MS, pushes};

fn member_tokens(rig: &Rig, relay: NoisePublic) -> Vec<MemberToken> {
    let plan = rig.device.access_plan(relay);
    plan.registrations()
        .map(|(_, token)| token.clone())
        .collect()
}

fn remove_last(post: &mut Post, by: usize) {
    let member = post.rigs.last().unwrap().device.me().id;
    let rig = &mut post.rigs[by];
    rig.device
        .handle_remove(&member, AddedServers::Drop, rig.now_ms)
        .unwrap();
}

#[test]
fn members_get_a_token_that_adds_keys_and_a_removal_replaces_it() {
    let mut post = Post::group(3);
    post.rigs[0]
        .device
        .handle_access_token(HOME, AccessToken::from_bytes([1; 32]));
    post.run_until_idle(0);
    post.restart(1);
    let first = member_tokens(&post.rigs[0], HOME);
    assert_eq!(first.len(), 1);
    let plan = post.rigs[1].device.access_plan(HOME);
    let (request, token) = plan.registrations().next().unwrap();
    assert!(matches!(request, Request::AddKeys { keys, .. } if keys.len() == 3));
    assert_eq!(*token, first[0]);

    remove_last(&mut post, 1);
    post.run_until_idle(1);
    let second = member_tokens(&post.rigs[0], HOME);
    assert_ne!(second, first);
    assert_eq!(member_tokens(&post.rigs[1], HOME), second);
    for rig in &post.rigs {
        assert_eq!(member_tokens(rig, NoisePublic::from_bytes([8; 32])), []);
    }
}

#[test]
fn a_removal_revokes_only_that_members_delivery_token() {
    let mut post = Post::group(3);
    let inbox = post.rigs[0].store.secrets.noise.clone();
    let [staying, removed] = [1, 2].map(|sender| {
        let sender = &post.rigs[sender].store.secrets.noise;
        DeliveryToken::to_recipient(sender, &inbox.public(), &HOME)
            .unwrap()
            .hash()
    });
    let tokens = |post: &Post| {
        post.rigs[0]
            .device
            .access_plan(HOME)
            .delivery_tokens(&inbox)
    };
    assert!(tokens(&post).contains(&staying) && tokens(&post).contains(&removed));
    remove_last(&mut post, 1);
    post.run_until_idle(1);
    assert_eq!(tokens(&post), [staying]);
}

#[test]
fn a_rejected_removal_is_reported_until_the_relay_takes_it() {
    let mut post = Post::group(3);
    let full = post.rigs[1].noise();
    remove_last(&mut post, 0);
    let rig = &mut post.rigs[0];
    let effects = rig.drain();
    assert_eq!(rig.device.relay_state().waiting.len(), 2);
    for push in pushes(&effects) {
        let (now_ms, rng) = (rig.now_ms, &mut rig.rng);
        if push.recipient == full {
            rig.device
                .handle_push_rejection(push.id, Rejection::ByteQuota, now_ms, rng);
        } else {
            rig.device
                .handle_push_outcome(push.id, PushOutcome::Stored, now_ms, rng);
        }
    }
    rig.drain();
    let [waiting] = &rig.device.relay_state().waiting[..] else {
        panic!("one recipient");
    };
    assert_eq!(waiting.name.as_ref().unwrap().as_str(), "device 1");
    assert_eq!(
        (waiting.has_manifest, waiting.rejection),
        (true, Some(Rejection::ByteQuota))
    );
    rig.now_ms += 2 * SECOND_MS;
    post.run_until_idle(0);
    let unobstructed = RelayState {
        inbox: InboxState::Current,
        ..RelayState::default()
    };
    assert_eq!(post.rigs[0].device.relay_state(), unobstructed);
}

#[test]
fn a_holder_that_leaves_keeps_the_member_token_valid() {
    let mut post = Post::group(2);
    post.rigs[0]
        .device
        .handle_access_token(HOME, AccessToken::from_bytes([1; 32]));
    post.run_until_idle(0);
    let token = member_tokens(&post.rigs[0], HOME);
    let rig = &mut post.rigs[0];
    rig.device.handle_leave(rig.now_ms).unwrap();
    assert_eq!(member_tokens(rig, HOME), []);
    post.run_until_idle(0);
    assert_eq!(member_tokens(&post.rigs[1], HOME), token);
    let rig = &mut post.rigs[0];
    assert!(
        rig.device.access_plan(HOME).is_empty(),
        "the new key uses no quota"
    );
    rig.device
        .handle_start_pairing(rig.now_ms, &mut rig.rng)
        .unwrap();
    assert_eq!(member_tokens(rig, HOME).len(), 1);
}
