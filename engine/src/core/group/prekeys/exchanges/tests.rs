use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;

use super::*;
use crate::core::group::members::Members;
use crate::core::group::tests::rig::{START_MS, context, take_writes};

fn rng() -> ChaCha8Rng {
    ChaCha8Rng::seed_from_u64(1)
}

fn started(cx: &mut Context) -> Exchanges {
    let mut exchanges = Exchanges::default();
    exchanges.follow_members(cx, START_MS, &mut rng());
    exchanges
}

#[test]
fn each_other_member_gets_a_prekey_that_is_saved_once() {
    let cx = &mut context(3);
    let mut exchanges = started(cx);
    let others = cx.members.others().map(|member| &member.keys.signing);
    assert!(exchanges.stored.keys().eq(others));
    assert!(exchanges.keyring().is_some());
    for _ in 0..2 {
        exchanges.save(&mut cx.step);
        exchanges.follow_members(cx, START_MS, &mut rng());
    }
    assert_eq!(take_writes(cx), ["PrekeysSaved"]);
}

#[test]
fn announcement_that_arrives_before_the_own_prekey_is_made_counts_afterwards() {
    let cx = &mut context(2);
    let member = cx.members.other_keys()[0].signing;
    let theirs = Exchange::new(START_MS, &mut ChaCha8Rng::seed_from_u64(2));
    let mut exchanges = Exchanges::default();
    exchanges.handle_announcement(cx, member, theirs.offer(), theirs.status());
    exchanges.follow_members(cx, START_MS, &mut rng());
    assert!(exchanges.stored[&member].theirs == Some(theirs.offer()));
}

#[test]
fn prekey_of_a_device_that_cannot_return_leaves_the_keyring_and_the_store() {
    let cx = &mut context(2);
    let mut exchanges = started(cx);
    cx.members = Members::default();
    exchanges.follow_members(cx, START_MS, &mut rng());
    exchanges.save(&mut cx.step);
    assert!(exchanges.keyring().is_none());
    assert!(matches!(
        &cx.step.changes[..],
        [Change::PrekeysSaved { prekeys, has_erased: true }] if prekeys.is_empty()
    ));
}

#[test]
fn history_offer_is_held_only_for_a_member_that_has_not_announced_itself() {
    let cx = &mut context(2);
    let member = cx.members.other_keys()[0].signing;
    let mut exchanges = started(cx);
    assert!(!exchanges.hold_offer(cx, &member, 7));
    cx.members = Members::restore(cx.members.membership().cloned(), BTreeMap::new());
    assert!(exchanges.hold_offer(cx, &member, 7));
    assert_eq!(exchanges.held_offer(&member), Some(7));
}
