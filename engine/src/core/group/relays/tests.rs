use sealpost_protocol::key::NoiseSecret;

use super::relay_list::{AddedServers, RelayListError};
use super::*;
use crate::core::group::tests::rig::{START_MS, context, take_writes};

fn key(relay: u8) -> NoisePublic {
    NoiseSecret::from_bytes([relay; 32]).public()
}

fn address(relay: u8) -> RelayAddress {
    RelayAddress::new(key(relay), "203.0.113.9", 1, 2).unwrap()
}

/// Returns the relays of a device whose home is relay 1.
fn restore(cx: &mut Context, list: RelayList) -> Relays {
    let mut relays = Relays::restore(cx, list, None, START_MS);
    relays.set_home(cx, Some(&address(1)));
    relays
}

fn roles(relays: &Relays) -> Vec<(NoisePublic, RelayRole)> {
    Vec::from_iter(relays.routes().iter().map(|route| (route.key, route.role)))
}

#[test]
fn retired_server_becomes_a_fallback_unless_it_is_the_last() {
    let cx = &mut context(2);
    let mut relays = restore(cx, RelayList::NEW);
    let retired = relays.retire_server(cx, key(1), START_MS);
    assert_eq!(retired, Err(RelayListError::LastRelay));
    relays.add_server(cx, address(2), None, START_MS).unwrap();
    relays.retire_server(cx, key(1), START_MS).unwrap();
    let expected = [(key(2), RelayRole::Active), (key(1), RelayRole::Fallback)];
    assert_eq!(roles(&relays), expected);
}

#[test]
fn stored_list_gives_the_same_routes() {
    let cx = &mut context(2);
    let mut earlier = restore(cx, RelayList::NEW);
    earlier.add_server(cx, address(2), None, START_MS).unwrap();

    let relays = restore(cx, earlier.list.clone());
    assert_eq!(roles(&relays), roles(&earlier));
    assert_eq!(relays.routes().len(), 2);
}

#[test]
fn several_changes_in_a_step_save_the_list_once() {
    let cx = &mut context(2);
    let mut relays = restore(cx, RelayList::NEW);
    relays.add_server(cx, address(2), None, START_MS).unwrap();
    relays.prefer_server(cx, key(2), START_MS).unwrap();
    let writes = take_writes(cx);
    assert_eq!(
        writes.iter().filter(|of| *of == "RelayListSaved").count(),
        1
    );
}

#[test]
fn statement_queued_after_adding_once_until_the_list_changes() {
    let cx = &mut context(2);
    let mut relays = restore(cx, RelayList::NEW);
    let mut queued_after_adding = |relays: &mut Relays, server| {
        relays
            .add_server(cx, address(server), None, START_MS)
            .unwrap();
        relays.share(cx, START_MS);
        take_writes(cx);
        relays.schedule_statement();
        relays.share(cx, START_MS);
        cx.outbox.waiting_copies(|_| true)
    };
    assert_eq!(
        [2, 3].map(|server| queued_after_adding(&mut relays, server)),
        [1, 2]
    );
}

#[test]
fn removing_a_member_that_lists_no_relay_writes_nothing() {
    let cx = &mut context(2);
    let mut relays = restore(cx, RelayList::NEW);
    let member = cx.members.other_keys()[0].signing;
    relays.remove_member(cx, member, AddedServers::Drop, START_MS);
    assert!(take_writes(cx).is_empty());
}
