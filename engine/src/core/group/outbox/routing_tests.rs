//! Tests of the outbox's lanes that need exact control over relays and outcomes.

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng;
use sealpost_protocol::frame::Refusal;

use super::*;
use crate::core::group::relays::relay_list::RelayRole::{self, Active, Dropped};
use crate::core::group::step::PushOutcome;

const RELAY: NoisePublic = NoisePublic::from_bytes([1; 32]);
const MEMBER: DeviceKeys = DeviceKeys {
    noise: NoisePublic::from_bytes([2; 32]),
    signing: SigningPublic::from_bytes([3; 32]),
};
const SYNC: OutboxKind = OutboxKind::Sync { sent_at_ms: 0 };

/// Runs a step for a member that has only this device's own relay, which isn't home.
fn route(outbox: &mut Outbox, role: RelayRole) -> Step {
    route_in(outbox, role, Stage::Running)
}

fn route_in(outbox: &mut Outbox, role: RelayRole, stage: Stage) -> Step {
    let topology = Topology {
        relays: vec![Relay {
            key: RELAY,
            role,
            may_dial: true,
            is_up: true,
            is_home: false,
            counts: false,
        }],
        members: [(
            MEMBER.noise,
            Recipient {
                keys: MEMBER,
                is_current: true,
            },
        )]
        .into(),
        stage,
        last_sequence: outbox.messages.keys().last().copied().unwrap_or(0),
    };
    let mut step = Step::default();
    outbox.route(topology, 0);
    outbox.apply_marks(0, &mut step);
    outbox.end_step();
    step
}

fn add(outbox: &mut Outbox, sequence: u64, kind: OutboxKind) {
    let message = OutboxMessage {
        sequence,
        kind,
        first: None,
        reported: Vec::new(),
    };
    let id = MessageId::derive(&MEMBER.signing, sequence);
    outbox.add(message, id, Vec::new(), &[MEMBER], &mut Step::default());
}

fn acknowledge(outbox: &mut Outbox, push: PushId) {
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    outbox.handle_outcome(push, PushOutcome::Stored, 0, &mut rng, &mut Step::default());
}

fn push_all(outbox: &mut Outbox) -> Vec<u64> {
    Vec::from_iter(std::iter::from_fn(|| {
        let copy = outbox.ready(0, |_| false).pop()?;
        let push = outbox.start(&copy);
        acknowledge(outbox, push);
        Some(copy.sequence)
    }))
}

fn with_marked(count: u64) -> Outbox {
    let mut outbox = Outbox::default();
    (1..=count).for_each(|sequence| add(&mut outbox, sequence, SYNC));
    route(&mut outbox, Active);
    assert_eq!(push_all(&mut outbox), Vec::from_iter(1..=count));
    outbox
}

#[test]
fn own_relay_counts_once_the_recipient_is_heard_there_and_steps_stay_bounded() {
    let mut outbox = with_marked(300);
    assert!(route(&mut outbox, Active).is_empty());
    assert_eq!(outbox.waiting_copies(|_| true), 300);
    outbox.note_heard(MEMBER, RELAY, 0);
    assert_eq!(
        route(&mut outbox, Active).changes.len(),
        timing::COPIES_REMOVED_AT_ONCE_MAX
    );
    assert_eq!(outbox.next_timer_ms(), Some(0));
    route(&mut outbox, Active);
    assert_eq!(
        (outbox.waiting_copies(|_| true), outbox.next_timer_ms()),
        (0, None)
    );
}

#[test]
fn acknowledgement_in_flight_does_not_skip_a_copy_that_was_reported_missing() {
    let mut outbox = with_marked(2);
    add(&mut outbox, 3, SYNC);
    let push = outbox.start(&outbox.ready(0, |_| false)[0]);
    outbox.handle_answer(&MEMBER.noise, RELAY, &[1, 99], &[2, 0]);
    acknowledge(&mut outbox, push);
    assert_eq!(push_all(&mut outbox), [2, 3]);
}

#[test]
fn dropped_relay_gets_a_removal_with_its_list_but_no_text_or_later_manifest() {
    let mut outbox = with_marked(0);
    add(&mut outbox, 1, SYNC);
    add(&mut outbox, 2, SYNC);
    add(&mut outbox, 3, OutboxKind::GroupManifest);
    assert_eq!(outbox.copies_before_control(), [(MEMBER.noise, 2)]);
    outbox.treat_as_control(&MEMBER.noise, 2);
    route(&mut outbox, Dropped);
    add(&mut outbox, 4, OutboxKind::GroupManifest);
    route(&mut outbox, Dropped);
    assert_eq!(push_all(&mut outbox), [2, 3]);
}

#[test]
fn dropped_relay_cannot_fail_a_removal_by_refusing_it() {
    let mut outbox = with_marked(0);
    add(&mut outbox, 1, OutboxKind::GroupManifest);
    route(&mut outbox, Dropped);
    let push = outbox.start(&outbox.ready(0, |_| false)[0]);
    let refused = PushOutcome::Refused(Refusal::TooLarge);
    let mut rng = ChaCha8Rng::seed_from_u64(1);
    outbox.handle_outcome(push, refused, 0, &mut rng, &mut Step::default());
    route(&mut outbox, Dropped);
    assert_eq!(outbox.waiting_copies(|_| true), 1);
}

#[test]
fn host_of_the_only_relay_can_leave_without_hearing_anybody() {
    let mut outbox = with_marked(0);
    add(&mut outbox, 1, OutboxKind::GroupManifest);
    assert_eq!(push_all(&mut outbox), [1]);
    route(&mut outbox, Active);
    assert!(outbox.has_deliverable(false));
    route_in(&mut outbox, Active, Stage::Ending);
    assert!(!outbox.has_deliverable(false));
}

#[test]
fn newcomer_gets_its_copies_on_every_relay_even_once_it_is_heard_on_one() {
    let home = NoisePublic::from_bytes([9; 32]);
    let route_to_newcomer = |outbox: &mut Outbox| {
        let relay = |key| Relay {
            key,
            role: Active,
            may_dial: true,
            is_up: true,
            is_home: key == home,
            counts: true,
        };
        let member = Recipient {
            keys: MEMBER,
            is_current: false,
        };
        let topology = Topology {
            relays: vec![relay(RELAY), relay(home)],
            members: [(MEMBER.noise, member)].into(),
            stage: Stage::Running,
            last_sequence: 0,
        };
        outbox.route(topology, 0);
        outbox.apply_marks(0, &mut Step::default());
    };
    let mut outbox = with_marked(0);
    add(&mut outbox, 1, SYNC);
    route_to_newcomer(&mut outbox);
    assert_eq!(push_all(&mut outbox), [1, 1]);
    route_to_newcomer(&mut outbox);
    assert!(outbox.is_unconfirmed(&MEMBER.noise, 1));
    assert!(!outbox.is_everybody_heard_on(&[home]));

    outbox.note_heard(MEMBER, RELAY, 0);
    add(&mut outbox, 2, SYNC);
    route_to_newcomer(&mut outbox);
    assert_eq!(push_all(&mut outbox), [2, 2]);
}
