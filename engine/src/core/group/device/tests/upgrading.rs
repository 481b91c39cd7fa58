//! Stores that earlier releases have written without prekeys, kept copies or even pins.

use sealpost_protocol::wrapper::Wrapper;

use crate::core::group::prekeys::Protection;
use crate::core::group::tests::rig::{Announces, Post, pushes};

const EARLIER: [Announces; 2] = [Announces::Nothing, Announces::OneRelay];

#[test]
fn upgraded_devices_get_forward_secrecy() {
    for announces in EARLIER {
        let mut post = Post::group_of(&[announces; 2]);
        (0..2).for_each(|index| post.upgrade(index));
        post.confirm_copies();
        for rig in &post.rigs {
            let protection = Vec::from_iter(rig.device.protection(rig.now_ms).into_values());
            assert_eq!(protection, [Protection::Protected], "{announces:?}");
        }
        let rig = &mut post.rigs[0];
        rig.device
            .handle_send(b"text".to_vec(), rig.now_ms)
            .unwrap();
        assert!(Wrapper::parse(&pushes(&rig.drain())[0].envelope).is_some());
    }
}

#[test]
fn copies_that_were_queued_before_the_upgrade_arrive_in_order() {
    for announces in EARLIER {
        let mut post = Post::group_of(&[announces; 2]);
        let rig = &mut post.rigs[0];
        rig.upgrade();
        for text in [b"one", b"two"] {
            rig.device.handle_send(text.to_vec(), rig.now_ms).unwrap();
            let step = rig.device.drain_sends().unwrap();
            rig.store.commit(step.changes);
        }
        post.restart(0);
        post.upgrade(1);
        assert_eq!(post.rigs[1].bodies(), [b"one", b"two"], "{announces:?}");
    }
}
