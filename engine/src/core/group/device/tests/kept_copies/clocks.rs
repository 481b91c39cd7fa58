//! Wrong clocks, reused sequence numbers, and kept copies that expire unconfirmed.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{Action, MessageRef};
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::limit::SEQUENCE_MAX;
use sealpost_protocol::message_id::MessageId;

use super::network::{Behaviour, Network};
use super::{set_all, state};
use crate::core::group::contact::MemberIssue;
use crate::core::group::conversation::Receipts;
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::message::{DeliveryState, MessageHandle};
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::tests::rig::{Announces, Post};
use crate::core::timing::RESENDS_AT_ONCE_MAX;

const DAY_MS: u64 = 86_400_000;
const UNDELIVERED: DeliveryState = DeliveryState::Failed(SendFailure::Expired);

fn with_receipts(receipts: Receipts) -> Network {
    let mut network = Network::new();
    network.rigs[1].device.handle_receipts(receipts);
    network.run(5);
    network
}

fn write(network: &mut Network, from: usize, text: &str) -> MessageId {
    let rig = &mut network.rigs[from];
    let body = AppMessage::new(AppMessageKind::Text(text.to_owned()), &mut rig.rng).encode();
    let id = rig.device.handle_compose(body, None, rig.now_ms).unwrap();
    network.run_steps(from);
    id
}

/// The texts that the second device has received.
fn received(network: &Network) -> Vec<String> {
    let rows = network.rigs[1].store.rows.values().filter(|row| !row.own);
    rows.filter_map(|row| match Body::decode(&row.body).kind {
        BodyKind::Text(text) => Some(text),
        _ => None,
    })
    .collect()
}

fn is_on_relay(network: &Network, id: &MessageId) -> bool {
    matches!(state(network, id), DeliveryState::OnRelay { .. })
}

/// Moves a device's clock while its program isn't running.
fn shift_clock(network: &mut Network, index: usize, days: i64) {
    let rig = &mut network.rigs[index];
    rig.now_ms = rig
        .now_ms
        .saturating_add_signed(days * DAY_MS.cast_signed());
    network.restart(index);
}

/// By how many days each device reports the other's clock to be ahead.
fn named(network: &Network) -> [Option<i64>; 2] {
    let day_ms = DAY_MS.cast_signed();
    [0, 1].map(
        |index| match network.rigs[index].device.member_issues().pop_first()?.1 {
            MemberIssue::ClockDiffers { by_ms } => Some((by_ms + day_ms / 2).div_euclid(day_ms)),
            _ => None,
        },
    )
}

/// Lets 31 days pass in which the relays lose everything, and then repairs them.
fn lose_a_month(network: &mut Network) {
    pass_a_month(network, Behaviour::Discards);
}

fn pass_a_month(network: &mut Network, behaviour: Behaviour) {
    set_all(network, behaviour);
    network.tick(16 * DAY_MS);
    network.tick(15 * DAY_MS);
    network.run(1);
    network.restart(0);
    network.relays = Default::default();
}

#[test]
fn refused_text_is_undelivered_and_arrives_once_either_clock_is_corrected() {
    for receipts in [Receipts::Off, Receipts::Delivery] {
        for (wrong, days) in [(0, -70), (1, 70)] {
            let mut network = with_receipts(receipts);
            shift_clock(&mut network, wrong, days);
            let ids = ["one", "two"].map(|text| write(&mut network, 0, text));
            network.run(10);
            network.restart(0);
            network.restart(1);
            assert_eq!(ids.map(|id| state(&network, &id)), [UNDELIVERED; 2]);
            assert_eq!(named(&network), [Some(70), Some(-70)]);
            assert!(received(&network).is_empty());

            shift_clock(&mut network, wrong, -days);
            network.run(30);
            assert_eq!(received(&network), ["one", "two"], "{receipts:?} {wrong}");
            assert!(ids.iter().all(|id| is_on_relay(&network, id)));
            assert_eq!(named(&network), [None; 2]);
            let delivered = network.rigs[0].store.delivered.len();
            assert_eq!(delivered, if receipts == Receipts::Off { 0 } else { 2 });
        }
    }
}

#[test]
fn device_whose_clock_fell_behind_knows_it_before_any_member_answers() {
    let mut network = Network::new();
    shift_clock(&mut network, 0, -70);
    let id = write(&mut network, 0, "one");
    assert_eq!(state(&network, &id), UNDELIVERED);
}

#[test]
fn lasting_difference_causes_no_loop() {
    let mut network = Network::new();
    shift_clock(&mut network, 1, 70);
    write(&mut network, 0, "one");
    (0..200).for_each(|_| network.tick(5_000));
    network.recorded.clear();
    network.run(60);
    assert_eq!(network.recorded.len(), 0);
}

#[test]
fn replayed_blobs_name_no_clock_and_cause_no_loop() {
    let mut network = Network::new();
    let id = write(&mut network, 0, "one");
    network.run(5);
    let old = network.recorded.clone();
    for days in [1, 25, 25, 25] {
        network.tick(days * DAY_MS);
        network.run(10);
    }
    network.restart(1);
    for round in 0..3 {
        network.recorded.clear();
        network.relays[0].inboxes[1].extend(old.clone());
        network.tick(100);
        assert_eq!(named(&network), [None; 2]);
        network.run(5);
        assert!(round == 0 || network.recorded.is_empty());
    }
    assert!(is_on_relay(&network, &id));
}

#[test]
fn text_is_not_shown_again_after_a_clock_jump_has_purged_its_record() {
    let mut network = Network::new();
    network.forget_prekey(0);
    let id = write(&mut network, 0, "one");
    network.run(5);
    let old = network.recorded.clone();
    shift_clock(&mut network, 1, 365);
    network.run(1);
    assert!(!network.rigs[1].store.handled.contains_key(&id));
    shift_clock(&mut network, 1, -365);
    network.relays[0].inboxes[1].extend(old);
    network.run(1);
    assert_eq!(received(&network), ["one"]);
    assert_eq!(network.rigs[1].store.repeats, 0);
}

#[test]
fn expired_copies_are_undelivered_and_are_resent_in_order_when_their_member_is_heard() {
    for receipts in [Receipts::Off, Receipts::Delivery] {
        let mut network = with_receipts(receipts);
        set_all(&mut network, Behaviour::Discards);
        let texts = Vec::from_iter((0..RESENDS_AT_ONCE_MAX + 2).map(|number| number.to_string()));
        let ids = Vec::from_iter(texts.iter().map(|text| write(&mut network, 0, text)));
        lose_a_month(&mut network);
        assert!(ids.iter().all(|id| state(&network, id) == UNDELIVERED));
        let mut issues = network.rigs[0].store.issues.iter();
        assert!(!issues.any(|issue| matches!(issue, DeliveryIssue::SendFailed { .. })));

        write(&mut network, 1, "back");
        network.run(20);
        assert_eq!(received(&network), texts);
        assert!(ids.iter().all(|id| is_on_relay(&network, id)));
        let store = &network.rigs[0].store;
        assert_eq!(store.resends.len(), ids.len());
        assert!(receipts == Receipts::Off || store.delivered.len() == ids.len());
    }
}

#[test]
fn expired_deletion_is_resent_but_no_deleted_or_confirmed_text() {
    check_expired_deletion(Behaviour::Discards);
}

#[test]
fn deletion_that_expires_before_it_reaches_a_relay_is_resent() {
    check_expired_deletion(Behaviour::Refuses(Refusal::InboxFull));
}

fn check_expired_deletion(behaviour: Behaviour) {
    let mut network = with_receipts(Receipts::Off);
    let id = write(&mut network, 0, "regretted");
    write(&mut network, 0, "confirmed");
    network.run(5);
    set_all(&mut network, Behaviour::Discards);
    write(&mut network, 0, "disappearing");
    let rig = &mut network.rigs[0];
    let target = MessageRef {
        author: rig.device.keys().signing,
        id: rig.store.rows[&1].app_id.unwrap(),
    };
    let handle = MessageHandle {
        position: 1,
        ids: vec![id],
        body: Vec::new(),
        failed: Vec::new(),
        has_left: true,
    };
    rig.device
        .handle_delete_for_everyone(target, &handle, rig.now_ms)
        .unwrap();
    rig.device.handle_expired([3]);
    pass_a_month(&mut network, behaviour);
    write(&mut network, 1, "back");
    network.run(10);
    assert_eq!(received(&network), ["confirmed"]);
    assert!(network.rigs[0].store.resends.is_empty());
}

#[test]
fn text_that_a_clock_jump_expires_is_resent_unasked() {
    let mut network = with_receipts(Receipts::Off);
    set_all(&mut network, Behaviour::Discards);
    write(&mut network, 0, "one");
    set_all(&mut network, Behaviour::Works);
    network.rigs[0].now_ms += 40 * DAY_MS;
    network.run(10);
    assert_eq!(received(&network), ["one"]);
}

#[test]
fn member_that_announces_itself_after_more_than_30_days_gets_what_it_missed() {
    let mut network = Network::new();
    network.rigs = Post::group_of(&[Announces::Everything, Announces::Nothing]).rigs;
    network.restart(0);
    network.restart(1);
    set_all(&mut network, Behaviour::Discards);
    let early = write(&mut network, 0, "kept");
    lose_a_month(&mut network);
    set_all(&mut network, Behaviour::Discards);
    write(&mut network, 0, "parked");
    assert!(is_on_relay(&network, &early), "it may confirm nothing");

    set_all(&mut network, Behaviour::Works);
    network.rigs[1].upgrade();
    network.rigs[1].store.conversation.options.receipts = Receipts::Off;
    network.restart(1);
    network.run(20);
    // An expired copy is resent under a new number, and so follows the later one.
    assert_eq!(received(&network), ["parked", "kept"]);
}

#[test]
fn restored_counter_that_is_ahead_of_the_clock_repeats_no_number() {
    let mut post = Post::group(2);
    let rig = &mut post.rigs[0];
    let ahead_ms = rig.now_ms + 365 * DAY_MS;
    rig.device.handle_send(vec![0], ahead_ms).unwrap();
    rig.drain();
    let (backup, mut used) = (rig.store.clone(), std::collections::BTreeSet::new());
    for pause_ms in [1_000, 1_000, DAY_MS, DAY_MS] {
        (rig.store, rig.now_ms) = (backup.clone(), rig.now_ms + pause_ms);
        rig.restart();
        for _ in 0..10 {
            assert!(used.insert(rig.device.handle_send(vec![1], rig.now_ms).unwrap()));
        }
    }
}

#[test]
fn removal_and_text_that_share_a_number_both_take_effect_in_either_order() {
    for is_text_first in [true, false] {
        let mut post = Post::group(3);
        let [author, reader, removed] = post.rigs.get_disjoint_mut([0, 1, 2]).unwrap();
        let now_ms = author.now_ms;
        author
            .device
            .handle_remove(&removed.device.me().id, AddedServers::Drop, now_ms)
            .unwrap();
        let manifest = author.device.cx.members.membership().unwrap().current();
        let mut bodies = [
            (MessageTag::GroupManifest, manifest.encode()),
            (MessageTag::Sync, b"text".to_vec()),
        ];
        bodies.rotate_left(is_text_first.into());
        for (tag, body) in bodies {
            let envelope = reader.envelope_from(&author.store.secrets, tag, 7, now_ms, &body);
            reader.receive(&envelope);
        }
        assert_eq!(reader.device.members().len(), 1);
        assert_eq!(reader.bodies(), [b"text"]);
    }
}

#[test]
fn device_that_is_restored_to_before_its_clock_was_ahead_can_rename_itself() {
    let mut network = Network::new();
    let rename = |network: &mut Network, name: &str| {
        let rig = &mut network.rigs[0];
        rig.device.handle_rename(name, rig.now_ms).unwrap();
        network.run(10);
        assert_eq!(network.rigs[1].device.members()[0].name.as_str(), name);
    };
    let backup = network.rigs[0].store.clone();
    shift_clock(&mut network, 0, 365);
    rename(&mut network, "Ahead");
    let forgotten = std::mem::replace(&mut network.rigs[0].store, backup).sequence;
    shift_clock(&mut network, 0, -365);
    write(&mut network, 0, "back");
    network.run(10);
    rename(&mut network, "Restored");
    assert!(network.rigs[0].store.sequence > forgotten);
    assert_eq!(named(&network), [None; 2]);
}

#[test]
fn member_that_reports_the_highest_number_exhausts_nothing() {
    let mut network = Network::new();
    let [author, reader] = network.rigs.get_disjoint_mut([0, 1]).unwrap();
    let envelope = reader.wrapper_from(&author.store.secrets, SEQUENCE_MAX, author.now_ms, b"x");
    network.relays[0].inboxes[1].push_back(envelope);
    for text in ["one", "two"] {
        write(&mut network, 0, text);
        network.run(20);
    }
    assert_eq!(received(&network), ["one", "two"]);
    assert!(network.rigs[0].store.sequence < 1 << 53);
    network.recorded.clear();
    network.run(60);
    assert!(network.recorded.is_empty());
}

#[test]
fn record_of_an_edit_does_not_depend_on_its_text() {
    let mut post = Post::group(2);
    let [author, reader] = post.rigs.get_disjoint_mut([0, 1]).unwrap();
    let before = reader.store.clone();
    let [first, second] = ["yes", "no"].map(|text| {
        reader.store = before.clone();
        reader.restart_online();
        let (id, text) = ([1; 16], text.to_owned());
        let body = Action::Edit { id, text }.to_body([2; 16]);
        let envelope = reader.wrapper_from(&author.store.secrets, 7, author.now_ms, &body);
        reader.receive(&envelope);
        Vec::from_iter(reader.store.handled.keys().copied())
    });
    assert_eq!(first.len(), before.handled.len() + 2);
    assert_eq!(first, second);
}

#[test]
fn refused_text_raises_an_issue_if_the_correction_ends_its_timer() {
    for (days, is_lost) in [(7, true), (100, false)] {
        let mut network = Network::new();
        let rig = &mut network.rigs[0];
        rig.device
            .handle_set_timer(Some(days * 86_400), rig.now_ms)
            .unwrap();
        network.run(10);
        shift_clock(&mut network, 0, -70);
        let id = write(&mut network, 0, "one");
        network.run(10);
        let rig = &mut network.rigs[0];
        let position = rig.store.rows.keys().copied().next_back();
        rig.now_ms += 70 * DAY_MS;
        rig.device.handle_expired(position.filter(|_| is_lost));
        network.run(30);
        let issues = network.rigs[0].store.issues.iter();
        let raised = issues.filter(|issue| issue.message() == Some(&id));
        assert_eq!(raised.count(), usize::from(is_lost));
        assert_eq!(received(&network).is_empty(), is_lost);
    }
}

#[test]
fn replay_releases_no_resends() {
    let mut network = Network::new();
    network.forget_prekey(1);
    write(&mut network, 1, "old");
    let old = network.recorded.clone();
    network.run(5);
    set_all(&mut network, Behaviour::Discards);
    write(&mut network, 0, "one");
    lose_a_month(&mut network);
    network.blobs_per_tick = 0;
    network.relays[0].inboxes[0].extend(old);
    network.tick(100);
    assert!(network.rigs[0].store.resends.is_empty());
}
