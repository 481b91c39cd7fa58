use sealpost_protocol::token::PairingSecret;

use super::*;
use crate::core::group::tests::rig::{Rig, START_MS, context, take_writes};

fn token(seed: u64) -> PairingToken {
    let mut inviter = Rig::new(seed, "inviter");
    let secret = PairingSecret::generate(&mut inviter.rng);
    PairingToken::new(inviter.device.keys(), secret)
}

fn words() -> [String; 4] {
    ["one", "two", "three", "four"].map(String::from)
}

fn started(token: &PairingToken) -> (Context, Joining) {
    let (mut cx, mut joining) = (context(1), Joining::default());
    joining.start(&mut cx, token, START_MS).unwrap();
    take_writes(&mut cx);
    (cx, joining)
}

#[test]
fn words_cannot_be_confirmed_before_they_are_computed() {
    let (mut cx, mut joining) = started(&token(7));
    joining.confirm(&mut cx);
    assert!(!joining.is_confirmed());
    joining.set_words(&mut cx, 1, words());
    joining.confirm(&mut cx);
    assert!(joining.is_confirmed() && joining.is_active());
    assert_eq!(take_writes(&mut cx), ["JoinSaved"]);
}

#[test]
fn new_attempt_replaces_the_request_and_ignores_the_earlier_words() {
    let (mut cx, mut joining) = started(&token(7));
    joining.start(&mut cx, &token(8), START_MS).unwrap();
    joining.set_words(&mut cx, 1, words());
    assert!(joining.wants_words(2) && !joining.wants_words(1));
    assert_eq!(joining.awaited_admitter(&cx), Some(token(8).keys()));
    assert_eq!(cx.outbox.waiting_copies(|_| true), 1);
}

#[test]
fn only_the_refusal_of_this_invitation_withdraws_the_request() {
    let (mut cx, mut joining) = started(&token(7));
    let mut refuse = |seed| {
        let refusal = JoinRefusal::new(token(seed).secret(), RefusalReason::Declined);
        joining.handle_refusal(&mut cx, &refusal);
        (joining.refusal(&cx), joining.progress(&cx))
    };
    assert_eq!(refuse(8), (None, JoinProgress::Queued));
    let declined = Some(RefusalReason::Declined);
    assert_eq!(refuse(7), (declined, JoinProgress::Refused));
}

#[test]
fn member_cannot_start_a_join() {
    let (mut cx, mut joining) = (context(2), Joining::default());
    let started = joining.start(&mut cx, &token(7), START_MS);
    assert_eq!(started, Err(EngineError::AlreadyInGroup));
    assert!(!joining.is_active() && cx.step.is_empty());
}
