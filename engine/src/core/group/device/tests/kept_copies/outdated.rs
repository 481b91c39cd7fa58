//! The second device needs an update.

use sealpost_protocol::frame::Refusal;
use sealpost_protocol::limit::OUTBOX_LIFE_MS;

use super::network::{Behaviour, Network};
use super::{set_all, state};
use crate::core::group::contact::MemberIssue;
use crate::core::group::conversation::Receipts;
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::message::{DeliveryState, MessageHandle};
use crate::core::group::prekeys::Protection;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::tests::rig::{Announces, Post, Rig};
use crate::core::status::Status;
use crate::core::timing::UNANNOUNCED_MEMBER_MS;

const OUTDATED: [Announces; 2] = [Announces::OneRelay, Announces::NoAddressing];

fn is_shown_as_outdated(network: &Network) -> bool {
    let Rig { device, now_ms, .. } = &network.rigs[0];
    let protection = device.protection(*now_ms).pop_first().unwrap().1;
    let issue = device.member_issues().pop_first().map(|(_, issue)| issue);
    let is_outdated = issue == Some(MemberIssue::NeedsUpdate);
    assert_eq!(protection == Protection::TooOld, is_outdated);
    is_outdated
}

fn update(network: &mut Network) {
    network.rigs[1].upgrade();
    network.restart(1);
    network.run(20);
    assert!(!is_shown_as_outdated(network));
}

fn rename(network: &mut Network, name: &str) {
    let rig = &mut network.rigs[0];
    rig.device.handle_rename(name, rig.now_ms).unwrap();
    network.run(10);
}

#[test]
fn texts_wait_while_announcements_overtake_them_and_arrive_in_order_after_the_update() {
    for (announces, restarts) in OUTDATED.into_iter().flat_map(|of| [(of, 0), (of, 3)]) {
        let mut network = Network::with_second(announces);
        let first = network.send();
        rename(&mut network, "Renamed");
        network.send();
        network.run(10);
        assert!(is_shown_as_outdated(&network));
        assert_eq!(network.rigs[1].device.members()[0].name.as_str(), "Renamed");
        let pushed = network.copies();
        for _ in 0..restarts {
            network.restart(0);
            network.run(1);
        }
        assert_eq!(network.copies(), pushed, "a restart pushes nothing again");
        assert_eq!(network.rigs[1].bodies().len(), 0);
        assert_eq!(state(&network, &first), DeliveryState::Waiting);
        assert_eq!(network.rigs[0].device.waiting_copies(), 0);

        update(&mut network);
        assert!(network.has_all_arrived(), "{announces:?}");
        assert_eq!(network.unconfirmed(), 0);
    }
}

#[test]
fn texts_arrive_if_the_update_was_announced_while_their_author_was_off() {
    let mut network = Network::with_second(Announces::NoAddressing);
    network.send();
    rename(&mut network, "Renamed");
    network.rigs[1].upgrade();
    network.restart(1);
    network.restart(0);
    network.run(1);
    assert!(network.has_all_arrived());
}

#[test]
fn what_it_sends_is_shown() {
    for announces in OUTDATED {
        let mut network = Network::with_second(announces);
        let rig = &mut network.rigs[1];
        rig.device.handle_send(vec![7], rig.now_ms).unwrap();
        network.run(1);
        assert_eq!(network.rigs[0].bodies(), [[7]]);
    }
}

#[test]
fn waiting_text_expires_after_30_days_with_an_issue() {
    let mut network = Network::with_second(Announces::NoAddressing);
    let message = network.send();
    rename(&mut network, "Renamed");
    network.tick(OUTBOX_LIFE_MS);
    let failure = SendFailure::Expired;
    assert_eq!(state(&network, &message), DeliveryState::Failed(failure));
    let issue = DeliveryIssue::SendFailed { message, failure };
    assert!(network.rigs[0].store.issues.contains(&issue));
    update(&mut network);
    assert_eq!(network.rigs[1].bodies().len(), 0);
}

#[test]
fn discarded_message_is_withdrawn_unless_another_member_has_it() {
    for has_left in [false, true] {
        let mut network = Network::with_second(Announces::NoAddressing);
        let id = network.send();
        rename(&mut network, "Renamed");
        network.rigs[0]
            .device
            .handle_discard_message(MessageHandle {
                position: 1,
                ids: vec![id],
                body: Vec::new(),
                failed: Vec::new(),
                has_left,
            });
        network.run(1);
        update(&mut network);
        assert_eq!(network.rigs[1].bodies().len(), usize::from(has_left));
    }
}

#[test]
fn it_learns_of_its_removal_and_of_the_groups_end_without_getting_the_texts() {
    for (announces, destroys) in OUTDATED
        .into_iter()
        .flat_map(|of| [(of, false), (of, true)])
    {
        let mut network = Network::with_second(announces);
        network.send();
        network.run(1);
        let (member, rig) = (network.rigs[1].device.me().id, &mut network.rigs[0]);
        match destroys {
            true => rig.device.handle_destroy(rig.now_ms).unwrap(),
            false => rig
                .device
                .handle_remove(&member, AddedServers::Keep, rig.now_ms)
                .unwrap(),
        }
        network.run(20);
        assert_eq!(network.rigs[1].device.status(), Status::NotJoined);
        assert_eq!(network.rigs[1].bodies().len(), 0);
        assert_eq!(network.unconfirmed(), 0);
    }
}

#[test]
fn two_updated_members_find_out_even_if_both_announcements_are_lost() {
    let mut network = Network::new();
    network.rigs = Post::group_of(&[Announces::NoAddressing; 2]).rigs;
    set_all(&mut network, Behaviour::Discards);
    for index in 0..2 {
        network.rigs[index].upgrade();
        network.restart(index);
    }
    network.tick(OUTBOX_LIFE_MS - 60_000);
    network.send();
    let rig = &mut network.rigs[1];
    rig.device.handle_send(vec![7], rig.now_ms).unwrap();
    network.tick(24 * 3_600_000);
    set_all(&mut network, Behaviour::Works);
    for _ in 0..3 {
        network.tick(24 * 3_600_000);
        network.run(10);
    }
    assert!(network.rigs[1].bodies().contains(&network.sent[0]));
    assert!(network.rigs[0].bodies().contains(&vec![7]));
}

#[test]
fn member_that_announces_nothing_gets_texts_for_30_days() {
    let mut network = Network::new();
    network.rigs = Post::group_of(&[Announces::Everything, Announces::Nothing]).rigs;
    (0..2).for_each(|index| network.restart(index));
    network.tick(UNANNOUNCED_MEMBER_MS - 60_000);
    network.send();
    network.run(10);
    assert!(network.has_all_arrived() && !is_shown_as_outdated(&network));
    network.run(60);
    network.send();
    network.run(10);
    assert!(!network.has_all_arrived() && is_shown_as_outdated(&network));
    update(&mut network);
    assert!(network.has_all_arrived());
}

#[test]
fn text_that_no_relay_has_taken_waits_once_its_recipient_turns_out_to_be_outdated() {
    let mut network = Network::new();
    network.rigs = Post::group_of(&[Announces::Everything, Announces::Nothing]).rigs;
    set_all(&mut network, Behaviour::Refuses(Refusal::InboxFull));
    (0..2).for_each(|index| network.restart(index));
    network.tick(UNANNOUNCED_MEMBER_MS - 60_000);
    network.send();
    network.run(70);
    set_all(&mut network, Behaviour::Works);
    network.restart(0);
    network.run(10);
    assert!(!network.has_all_arrived() && is_shown_as_outdated(&network));
}

#[test]
fn member_with_receipts_off_is_up_to_date() {
    let mut network = Network::new();
    network.rigs[1].device.handle_receipts(Receipts::Off);
    network.run(5);
    network.send();
    network.run(1);
    assert!(network.has_all_arrived() && !is_shown_as_outdated(&network));
}

#[test]
fn device_that_never_receives_holds_nothing_back() {
    let mut network = Network::with_second(Announces::NoAddressing);
    network.rigs[0].rebuild();
    network.rigs[0].device.allow_sending_without_handler();
    network.send();
    network.run(1);
    assert!(network.has_all_arrived());
}
