//! Members that have come to disagree, after a restore or a long absence, agree again.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};
use sealpost_protocol::key::NoisePublic;

use self::household::Household;
use crate::core::group::conversation::Receipts;
use crate::core::group::device::Device;
use crate::core::group::relays::relay_list::ListedState;

mod household;

const ALICE: usize = 0;
const BOB: usize = 1;
const CAROL: usize = 2;

const SERVER: NoisePublic = NoisePublic::from_bytes([7; 32]);

/// Bob has seen Carol's removal, is restored to before it, and is off. Carol has missed it.
fn bob_has_forgotten_a_removal_by(remover: usize) -> Household {
    let mut house = Household::new(3);
    let backup = house.back_up(BOB);
    house.remove(remover, CAROL);
    assert_eq!(house.view(BOB), [ALICE, BOB]);
    house.restore(BOB, backup);
    house.empty_inbox(CAROL);
    house
}

/// Lets a device change everything that it can. The server's address is private, so only this
/// device would dial it.
fn change_everything(house: &mut Household, index: usize) {
    let address = RelayAddress::new(SERVER, "192.168.0.9", 1, 2).unwrap();
    house.act(index, |device, now| device.handle_rename("Desk", now));
    house.act(index, |device, now| device.handle_rename_group("Home", now));
    house.act(index, |device, now| device.handle_set_timer(Some(60), now));
    house.act(index, |device, now| {
        device.handle_add_server(address, None, now)
    });
    house.act(index, |device, now| {
        device.handle_prefer_server(SERVER, now)
    });
}

fn server_state(device: &Device) -> Option<ListedState> {
    let mut relays = device.group_relays().relays.into_iter();
    Some(relays.find(|relay| relay.key == SERVER)?.state)
}

#[track_caller]
fn assert_knows_all_changes(house: &Household, index: usize, author: usize) {
    let (device, author) = (&house.rigs[index].device, house.rigs[author].device.keys());
    assert_eq!(
        device
            .cx
            .members
            .get(&author.signing)
            .unwrap()
            .name
            .as_str(),
        "Desk"
    );
    assert_eq!(device.group_name(), Some("Home"));
    assert_eq!(device.options().lifetime_s, Some(60));
    assert_eq!(server_state(device), Some(ListedState::Preferred));
}

#[test]
fn restored_device_relearns_a_removal_at_its_start_and_the_group_falls_silent() {
    for remover in [ALICE, BOB] {
        let mut house = bob_has_forgotten_a_removal_by(remover);
        house.switch_on(BOB);
        assert_eq!(house.view(BOB), [ALICE, BOB]);
        house.empty_inbox(CAROL);
        house.write(BOB, "private");
        assert!(house.has_text(ALICE, "private"));
        assert_eq!(house.empty_inbox(CAROL), 0);
        house.pass_days(1);
        house.pushes = 0;
        house.pass_days(90);
        assert_eq!(house.pushes, 0);
    }
}

#[test]
fn restored_device_relearns_the_others_phones_and_they_forget_its_own() {
    let mut house = Household::new(2);
    let backup = house.back_up(BOB);
    let digests = |house: &Household, viewer: usize| {
        let infos = &house.rigs[viewer].device.infos;
        [ALICE, BOB].map(|of| infos.digest_of(&house.rigs[of].device.keys().signing))
    };
    let [without_phones, _] = digests(&house, ALICE);
    for (index, phone) in [(ALICE, "Pixel"), (BOB, "iPhone")] {
        let info = ControlMessage::DeviceInfo(DeviceInfo::new(None, [phone]));
        let body = info.encode(&mut house.rigs[index].rng);
        house.act(index, |device, now| device.handle_send(body, now));
    }
    let [pixel, iphone] = digests(&house, ALICE);
    assert!(pixel != without_phones && iphone != without_phones);
    house.restore(BOB, backup);
    house.switch_on(BOB);
    house.pass_days(1);
    for viewer in [ALICE, BOB] {
        assert_eq!(digests(&house, viewer), [pixel, without_phones]);
    }
    house.pushes = 0;
    house.pass_days(90);
    assert_eq!(house.pushes, 0);
}

#[test]
fn reported_removal_holds_texts_even_while_the_reporter_is_off() {
    let mut house = bob_has_forgotten_a_removal_by(ALICE);
    house.write(ALICE, "good night");
    house.switch_off(ALICE);
    for _ in 0..2 {
        house.switch_on(BOB);
        house.write(BOB, "private");
    }
    assert_eq!(house.rigs[BOB].device.waiting_copies(), 0);
    house.switch_on(CAROL);
    house.switch_on(ALICE);
    assert!(!house.has_text(CAROL, "private"));
    assert_eq!(house.view(BOB), [ALICE, BOB]);
    assert!(house.has_text(ALICE, "private"));
}

/// A command stops waiting once the stalled copies are as many as the waiting ones.
#[test]
fn copies_that_a_reported_removal_holds_do_not_count_as_stalled() {
    let mut house = bob_has_forgotten_a_removal_by(ALICE);
    let counts = |device: &Device| (device.waiting_copies(), device.stalled_copies());
    house.switch_off(ALICE);
    house.full.push(house.rigs[CAROL].noise());
    house.switch_on(BOB);
    house.write(BOB, "private");
    house.pass_days(2);
    assert!(matches!(counts(&house.rigs[BOB].device), (1.., 1..)));
    // Alice reports the removal, but never receives the request for its proof.
    house.full.push(house.rigs[ALICE].noise());
    house.switch_on(ALICE);
    assert_eq!(house.view(BOB), [ALICE, BOB, CAROL]);
    assert_eq!(counts(&house.rigs[BOB].device).1, 0);
}

#[test]
fn device_that_was_off_for_months_learns_who_replaced_the_only_member_it_knew() {
    for (days, replacements) in [(35, 1), (100, 1), (35, 3)] {
        let mut house = Household::new(2);
        house.switch_off(BOB);
        let mut laptop = ALICE;
        for _ in 0..replacements {
            let new = house.admit(laptop);
            house.remove(new, laptop);
            laptop = new;
        }
        house.pass_days(days);
        house.switch_off(laptop);
        house.switch_on(BOB);
        assert_eq!(house.view(BOB), [BOB, laptop], "{days} {replacements}");
        house.write(BOB, "back again");
        assert_eq!(house.empty_inbox(ALICE), 0);
        house.switch_on(laptop);
        house.write(laptop, "welcome");
        assert!(house.has_text(laptop, "back again") && house.has_text(BOB, "welcome"));
    }
}

#[test]
fn restored_device_that_knows_no_present_member_is_told_by_one_that_writes() {
    let mut house = Household::new(2);
    let backup = house.back_up(BOB);
    let laptop = house.admit(ALICE);
    house.remove(laptop, ALICE);
    house.restore(BOB, backup);
    house.switch_on(BOB);
    house.write(laptop, "hello");
    assert_eq!(house.view(BOB), [BOB, laptop]);
    assert!(house.has_text(BOB, "hello"));
}

#[test]
fn restored_device_relearns_its_own_changes_and_reverts_none() {
    let mut house = Household::new(2);
    let backup = house.back_up(BOB);
    let newcomer = house.admit(BOB);
    change_everything(&mut house, BOB);
    house.restore(BOB, backup);
    house.switch_on(BOB);
    house.write(BOB, "hello");
    for index in [ALICE, BOB, newcomer] {
        assert_eq!(house.view(index), [ALICE, BOB, newcomer]);
        assert_knows_all_changes(&house, index, BOB);
        assert!(house.has_text(index, "hello"));
    }
}

#[test]
fn changes_of_a_member_that_is_gone_reach_a_device_that_missed_them() {
    let mut house = Household::new(3);
    house.switch_off(BOB);
    change_everything(&mut house, CAROL);
    house.switch_off(CAROL);
    house.pass_days(35);
    house.switch_on(BOB);
    assert_knows_all_changes(&house, BOB, CAROL);
}

#[test]
fn missed_server_is_passed_on_after_its_adder_has_left_but_not_after_its_removal() {
    for leaves in [true, false] {
        let mut house = Household::new(3);
        let backup = house.back_up(BOB);
        change_everything(&mut house, CAROL);
        match leaves {
            true => house.act(CAROL, Device::handle_leave),
            false => house.remove(ALICE, CAROL),
        }
        house.restore(BOB, backup);
        house.switch_on(BOB);
        assert_eq!(house.rigs[BOB].device.members().len(), 1);
        let expected = leaves.then_some(ListedState::Preferred);
        assert_eq!(server_state(&house.rigs[BOB].device), expected);
    }
}

#[test]
fn members_agree_on_a_dropped_server_that_is_added_again() {
    let mut house = Household::new(3);
    let address = RelayAddress::new(SERVER, "192.168.0.9", 1, 2).unwrap();
    let add = |device: &mut Device, now| device.handle_add_server(address.clone(), None, now);
    house.act(CAROL, add);
    house.act(BOB, |device, now| device.handle_prefer_server(SERVER, now));
    house.remove(ALICE, CAROL);
    house.pass_days(60);
    house.switch_off(BOB);
    house.act(ALICE, add);
    house.switch_off(ALICE);
    house.switch_on(BOB);
    let [ours, theirs] = [ALICE, BOB].map(|at| server_state(&house.rigs[at].device));
    assert!(ours.is_some_and(|state| state <= ListedState::Active));
    assert_eq!(ours, theirs);
}

#[test]
fn forgotten_announcement_is_repeated() {
    let mut house = Household::new(2);
    let backup = house.back_up(BOB);
    house.rigs[ALICE].device.handle_receipts(Receipts::Off);
    house.restore(BOB, backup);
    let expected = house.rigs[BOB].device.capabilities();
    house.switch_on(BOB);
    assert_eq!(house.rigs[BOB].device.capabilities(), expected);
}

#[test]
fn removed_device_changes_nothing_through_a_restored_one() {
    let mut house = Household::new(3);
    house.act(ALICE, |device, now| device.handle_rename_group("Ours", now));
    let backup = house.back_up(BOB);
    house.remove(ALICE, CAROL);
    house.restore(BOB, backup);
    house.empty_inbox(CAROL);
    house.switch_off(ALICE);
    house.switch_on(BOB);
    house.switch_on(CAROL);
    change_everything(&mut house, CAROL);
    assert_knows_all_changes(&house, BOB, CAROL);
    house.switch_on(ALICE);
    house.write(ALICE, "hello");
    for index in [ALICE, BOB] {
        let device = &house.rigs[index].device;
        assert_eq!(device.group_name(), Some("Ours"));
        assert_eq!(device.options().lifetime_s, None);
        assert!(server_state(device).is_none_or(|state| state == ListedState::Dropped));
    }
}

#[test]
fn removed_devices_timer_does_not_reach_a_newcomer_through_a_restored_one() {
    let mut house = Household::new(2);
    let backup = house.back_up(BOB);
    let laptop = house.admit(ALICE);
    house.remove(laptop, ALICE);
    house.restore(BOB, backup);
    house.empty_inbox(ALICE);
    house.switch_on(BOB);
    house.switch_off(laptop);
    house.switch_on(ALICE);
    house.act(ALICE, |device, now| device.handle_set_timer(Some(5), now));
    assert_eq!(house.rigs[BOB].device.options().lifetime_s, Some(5));
    house.switch_off(ALICE);
    house.switch_on(laptop);
    house.write(laptop, "hello");
    for index in [BOB, laptop] {
        assert_eq!(house.rigs[index].device.options().lifetime_s, None);
    }
}

#[test]
fn removed_device_that_asks_is_told_nothing() {
    let mut house = bob_has_forgotten_a_removal_by(ALICE);
    house.switch_on(BOB);
    [ALICE, BOB].into_iter().for_each(|at| house.switch_off(at));
    house.switch_on(CAROL);
    house.write(CAROL, "anybody there?");
    house.switch_off(CAROL);
    [ALICE, BOB].into_iter().for_each(|at| house.switch_on(at));
    assert_eq!(house.empty_inbox(CAROL), 0);
    assert_eq!(house.view(BOB), [ALICE, BOB]);
}
