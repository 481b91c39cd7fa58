use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use sealpost_protocol::relay_statement::ServerState;

use super::ListedState::{Active, Dropped, Retired, Standby};
use super::*;
use crate::core::timing::GROUP_NAME_VERSION_MAX;

const fn member(number: u8) -> SigningPublic {
    SigningPublic::from_bytes([number; 32])
}

const fn key(number: u8) -> NoisePublic {
    NoisePublic::from_bytes([number; 32])
}

fn choice(server: u8, state: ServerState, version: u64) -> ServerChoice {
    let address = RelayAddress::new(key(server), "relay.example", 1, 2).unwrap();
    ServerChoice::new(address, state, version)
}

fn states(list: &RelayList) -> BTreeMap<NoisePublic, ListedState> {
    list.select(None)
        .iter()
        .map(|relay| (relay.key, relay.state))
        .collect()
}

fn merged(choices: &[(u8, ServerChoice)]) -> RelayList {
    let mut list = RelayList::NEW;
    for (author, choice) in choices {
        list.merge(member(*author), choice.clone(), 0);
    }
    list
}

fn any_choices() -> impl Strategy<Value = Vec<(u8, ServerChoice)>> {
    let parts = (1..4_u8, 1..6_u8, 1..4_u32, 1..5_u64, any::<bool>());
    let one = parts.prop_map(|(author, server, state, version, is_adder)| {
        let mut choice = choice(server, ServerState::from_number(state).unwrap(), version);
        choice.is_adder = is_adder;
        (author, choice)
    });
    prop::collection::vec(one, 0..20)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn order_and_repetition_of_choices_do_not_matter(
        (choices, shuffled) in any_choices().prop_flat_map(|choices| {
            let twice = [choices.clone(), choices.clone()].concat();
            (Just(choices), Just(twice).prop_shuffle())
        }),
    ) {
        let (mut one, mut other) = (merged(&choices), merged(&shuffled));
        prop_assert_eq!(states(&one), states(&other));
        for list in [&mut one, &mut other] {
            list.remove(member(2), member(1), AddedServers::Drop, None);
        }
        prop_assert_eq!(states(&one), states(&other));
    }

    #[test]
    fn a_newcomer_derives_its_admitters_states(choices in any_choices()) {
        let (admitter, mut newcomer) = (merged(&choices), RelayList::NEW);
        for (author, choice) in admitter.choices_for_newcomer(None) {
            newcomer.merge(author, choice, 0);
        }
        prop_assert_eq!(states(&newcomer), states(&admitter));
    }

    #[test]
    fn a_removal_that_keeps_the_servers_changes_no_state(choices in any_choices()) {
        let mut list = merged(&choices);
        let before = states(&list);
        list.remove(member(2), member(1), AddedServers::Keep, None);
        prop_assert_eq!(states(&list), before);
    }
}

#[test]
fn the_four_earliest_hosts_serve_and_the_fifth_takes_a_free_place() {
    let mut list = RelayList::NEW;
    for number in 1..=5 {
        let hosted = HostedRelay::new(key(number), None, u64::from(10 - number));
        list.add_owner(member(number), key(number));
        list.set_hosted(member(number), Some(&hosted));
    }
    assert!(
        states(&list)
            .into_values()
            .eq([Standby, Active, Active, Active, Active])
    );
    list.record(member(4), 0).departure = Some(Departure::Left);
    // Switching a relay off doesn't save it from its host's removal.
    list.set_hosted(member(5), None);
    list.remove(member(1), member(5), AddedServers::Keep, None);
    assert!(
        states(&list)
            .into_values()
            .eq([Active, Active, Active, Retired, Dropped])
    );
}

#[test]
fn a_flood_of_servers_is_bounded_and_displaces_none() {
    let mut list = merged(&[(1, choice(200, ServerState::Active, 1))]);
    for server in 1..200 {
        list.merge(member(2), choice(server, ServerState::Active, 2), 0);
    }
    let states = states(&list);
    assert_eq!(
        (states.len(), states[&key(200)]),
        (RELAYS_PER_MEMBER_MAX + 1, Active)
    );
    assert_eq!(states.values().filter(|state| **state == Active).count(), 8);
}

#[test]
fn the_highest_accepted_version_can_be_outranked_a_moment_later() {
    let retirements = [GROUP_NAME_VERSION_MAX, u64::MAX]
        .map(|version| (1, choice(1, ServerState::Retired, version)));
    let (mut sender, mut recipient) = (merged(&retirements), merged(&retirements));
    assert_eq!(states(&recipient)[&key(1)], Retired);
    sender
        .choose(member(2), choice(1, ServerState::Active, 0))
        .unwrap();
    let sent = sender.own_choices(member(2)).remove(0);
    assert_eq!(sent.version, GROUP_NAME_VERSION_MAX + 1);
    recipient.merge(member(2), sent, 1);
    assert_eq!(states(&recipient)[&key(1)], Active);
}

#[test]
fn a_newcomer_keeps_the_original_server_when_the_member_that_preferred_it_is_removed() {
    let home = choice(1, ServerState::Preferred, 2);
    let admitter = merged(&[(1, choice(2, ServerState::Active, 1)), (1, home.clone())]);
    let mut newcomer = RelayList::NEW;
    for (author, choice) in admitter.choices_for_newcomer(Some(&home.address)) {
        newcomer.merge(author, choice, 0);
    }
    newcomer.remove(member(2), member(1), AddedServers::Drop, None);
    assert!(states(&newcomer).into_values().eq([Active, Dropped]));
}
