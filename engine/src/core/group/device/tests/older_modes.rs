//! What the older modes do differently, and how they work with the one that ships.

use sealpost_protocol::frame::Refusal;
use sealpost_protocol::wrapper::Wrapper;

use crate::core::group::issue::SendFailure;
use crate::core::group::message::DeliveryState;
use crate::core::group::prekeys::Protection;
use crate::core::group::step::PushOutcome;
use crate::core::group::tests::rig::{Mode, Post, pushes};
use crate::core::status::Status;

/// What can be seen of a mode when its device sends a message.
#[derive(Debug, PartialEq, Eq)]
enum Feature {
    Announces,
    CatchesUpWithoutHandler,
    Wraps,
    KeepsCopies,
}

/// Sends a message from device 0 to device 1 across a restart, and returns what that shows.
fn features(post: &mut Post) -> Vec<Feature> {
    let [from, to] = post.rigs.get_disjoint_mut([0, 1]).unwrap();
    from.device
        .handle_send(b"text".to_vec(), from.now_ms)
        .unwrap();
    from.drain();
    let mut effects = from.restart();
    let has_waited = pushes(&effects).is_empty();
    effects.extend(from.connect());
    let [push] = pushes(&effects)[..] else {
        panic!("one push");
    };
    from.device
        .handle_push_outcome(push.id, PushOutcome::Stored, from.now_ms, &mut from.rng);
    from.drain();
    to.receive(&push.envelope);
    assert_eq!(to.bodies(), [b"text"]);
    let features = [
        (!to.device.capabilities().is_empty()).then_some(Feature::Announces),
        has_waited.then_some(Feature::CatchesUpWithoutHandler),
        (!from.store.bodies.is_empty()).then_some(Feature::KeepsCopies),
        Wrapper::parse(&push.envelope).map(|_| Feature::Wraps),
    ];
    features.into_iter().flatten().collect()
}

#[test]
fn device_without_a_roster_announces_nothing_and_pushes_bare_envelopes_at_once() {
    let mut post = Post::group_in(&[Mode::WithoutRoster, Mode::Shipped]);
    assert_eq!(features(&mut post), []);
}

#[test]
fn device_with_one_relay_announces_itself_but_keeps_no_copies() {
    let mut post = Post::group_in(&[Mode::OneRelay, Mode::Shipped]);
    assert_eq!(features(&mut post), [Feature::Announces]);
}

#[test]
fn device_without_prekeys_keeps_its_copies_but_wraps_none() {
    let mut post = Post::group_in(&[Mode::WithoutPrekeys, Mode::Shipped]);
    assert_eq!(
        features(&mut post),
        [
            Feature::Announces,
            Feature::CatchesUpWithoutHandler,
            Feature::KeepsCopies
        ]
    );
}

#[test]
fn group_of_each_older_mode_gains_every_feature_by_upgrading() {
    for mode in Mode::OLDER {
        let mut post = Post::group_in(&[mode; 2]);
        (0..2).for_each(|index| post.restart_as_shipped(index));
        post.confirm_copies();
        for rig in &post.rigs {
            let protection = rig.device.protection(rig.now_ms);
            assert!(
                protection.into_values().eq([Protection::Protected]),
                "{mode:?}"
            );
        }
        let all = [
            Feature::Announces,
            Feature::CatchesUpWithoutHandler,
            Feature::KeepsCopies,
            Feature::Wraps,
        ];
        assert_eq!(features(&mut post), all, "{mode:?}");
    }
}

#[test]
fn permanent_refusal_fails_the_copy_in_each_older_mode() {
    for mode in Mode::OLDER {
        let rig = &mut Post::group_in(&[mode; 2]).rigs[0];
        let id = rig
            .device
            .handle_send(b"text".to_vec(), rig.now_ms)
            .unwrap();
        let push = pushes(&rig.drain())[0].id;
        let refused = PushOutcome::Refused(Refusal::TooLarge);
        rig.device
            .handle_push_outcome(push, refused, rig.now_ms, &mut rig.rng);
        rig.drain();
        let state = rig.store.delivery(&id, &rig.device.members()[0].id);
        assert_eq!(
            state,
            Some(DeliveryState::Failed(SendFailure::TooLarge)),
            "{mode:?}"
        );
        assert!(rig.store.bodies.is_empty(), "{mode:?}");
    }
}

#[test]
fn leaving_removing_and_destroying_work_in_each_older_mode() {
    let members = |post: &Post| {
        let is_in = |index: &usize| post.rigs[*index].device.status() != Status::NotJoined;
        Vec::from_iter((0..4).filter(is_in))
    };
    for mode in Mode::OLDER {
        let mut post = Post::group_in(&[mode; 4]);
        let (now_ms, third) = (post.rigs[0].now_ms, post.rigs[2].device.me().id);
        post.rigs[3].device.handle_leave(now_ms).unwrap();
        post.run_until_idle(3);
        post.rigs[0].device.handle_remove(&third, now_ms).unwrap();
        post.run_until_idle(0);
        assert_eq!(members(&post), [0, 1], "{mode:?}");
        assert_eq!(
            post.rigs[1].device.members(),
            [post.rigs[0].device.me()],
            "{mode:?}"
        );
        post.rigs[1].device.handle_destroy(now_ms).unwrap();
        post.run_until_idle(1);
        assert!(members(&post).is_empty(), "{mode:?}");
    }
}
