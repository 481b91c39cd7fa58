use proptest::prelude::*;
use sealpost_protocol::key::NoisePublic;

use super::*;
use crate::core::discovery::uplink::CHANGES_APART_MS;

const LATER: u64 = 1_000_000;

const PROVEN: Connection = Connection::Connected;
const NO_ANSWER: Connection = Connection::Disconnected(Some(ConnectFailure::NoAnswer));

fn at(host: &str) -> RelayAddress {
    at_port(host, 7_700)
}

fn at_port(host: &str, port: u16) -> RelayAddress {
    RelayAddress::new(NoisePublic::from_bytes([7; 32]), host, port, 7_701).unwrap()
}

fn finding(given: &str) -> Finding {
    Finding::new(RelayPlaces {
        given: at(given),
        found: None,
    })
}

fn announce(finding: &mut Finding, hosts: &[&str]) {
    finding.handle_announced(vec![service("own", hosts.iter().map(|host| at(host)))]);
}

fn service(name: &str, addresses: impl IntoIterator<Item = RelayAddress>) -> AnnouncedService {
    AnnouncedService {
        name: name.to_owned(),
        addresses: addresses.into_iter().collect(),
    }
}

fn silence(finding: &mut Finding, now_ms: u64) {
    finding.handle_connection(NO_ANSWER, now_ms);
}

/// Fails every attempt during `moments`, and returns the time and address of each.
fn failed_attempts(
    finding: &mut Finding,
    moments: std::ops::Range<u64>,
    mut before: impl FnMut(&mut Finding, u64),
) -> Vec<(u64, RelayAddress)> {
    let mut tried = Vec::new();
    for now_ms in moments.step_by(100) {
        before(finding, now_ms);
        if let Some(address) = finding.next_trial(now_ms) {
            assert_eq!(finding.handle_tried(NO_ANSWER, now_ms), None);
            tried.push((now_ms, address));
        }
    }
    tried
}

#[test]
fn a_relay_that_moved_is_tried_where_it_is_announced_after_some_seconds_of_silence() {
    let mut finding = finding("192.168.1.7");
    assert_eq!(finding.look(0), Look::Listen);
    silence(&mut finding, 0);
    announce(&mut finding, &["192.168.1.9"]);
    assert_eq!(finding.next_trial(SILENT_BEFORE_FINDING_MS - 1), None);
    assert_eq!(finding.look(SILENT_BEFORE_FINDING_MS - 1), Look::Listen);
    let due = finding.next_wakeup(0);
    assert_eq!(due, Some(SILENT_BEFORE_FINDING_MS));
    assert_eq!(finding.look(SILENT_BEFORE_FINDING_MS), Look::Ask);
    let trial = finding.next_trial(SILENT_BEFORE_FINDING_MS);
    assert_eq!(trial, Some(at("192.168.1.9")));
    // One at a time.
    assert_eq!(finding.next_trial(SILENT_BEFORE_FINDING_MS), None);
    let places = finding.handle_tried(PROVEN, 3_100).unwrap();
    assert_eq!(places.current(), &at("192.168.1.9"));
    assert_eq!(places.for_others(), &at("192.168.1.9"));
    assert_eq!(finding.look(3_100), Look::Listen);
    assert_eq!(finding.next_trial(LATER), None);
}

#[test]
fn a_name_or_a_public_address_is_kept_beside_where_the_relay_was_found() {
    for given in ["relay.example", "203.0.113.9", "2001:db8::1"] {
        let mut finding = finding(given);
        assert_eq!(finding.look(0), Look::Away, "nothing is heard for it");
        silence(&mut finding, 0);
        announce(&mut finding, &["192.168.1.9"]);
        assert_eq!(finding.next_trial(LATER), Some(at("192.168.1.9")));
        let places = finding.handle_tried(PROVEN, LATER).unwrap();
        assert_eq!(places.given, at(given));
        assert_eq!(places.current(), &at("192.168.1.9"));
        assert_eq!(places.for_others(), &at(given));
        // Elsewhere, where that leads to nobody, the name works again.
        finding.handle_connection(Connection::Connected, LATER);
        silence(&mut finding, LATER);
        announce(&mut finding, &[]);
        let then = LATER + SILENT_BEFORE_FINDING_MS;
        assert_eq!(finding.next_trial(then), Some(at(given)));
        let places = finding.handle_tried(PROVEN, then).unwrap();
        assert_eq!(
            places,
            RelayPlaces {
                given: at(given),
                found: None
            }
        );
    }
}

#[test]
fn the_given_address_of_another_network_is_tried_again_however_often_the_relay_moved() {
    for given in ["10.8.0.5", "fd00::5", "169.254.3.4"] {
        let mut finding = finding(given);
        let mut now_ms = LATER;
        for found in ["192.168.1.7", "192.168.1.9", "192.168.1.10"] {
            silence(&mut finding, now_ms);
            announce(&mut finding, &[found]);
            now_ms += SILENT_BEFORE_FINDING_MS;
            if finding.places().found.is_some() {
                assert_eq!(finding.next_trial(now_ms), Some(at(given)), "first");
                assert_eq!(finding.handle_tried(NO_ANSWER, now_ms), None);
            }
            assert_eq!(finding.next_trial(now_ms), Some(at(found)));
            let places = finding.handle_tried(PROVEN, now_ms).unwrap();
            assert_eq!((&places.given, places.current()), (&at(given), &at(found)));
            finding.handle_connection(Connection::Connected, now_ms);
        }
        // Back in the network of the first one, where nothing is announced.
        announce(&mut finding, &[]);
        silence(&mut finding, now_ms);
        now_ms += SILENT_BEFORE_FINDING_MS;
        assert_eq!(finding.next_trial(now_ms), Some(at(given)));
        let places = finding.handle_tried(PROVEN, now_ms).unwrap();
        assert_eq!(
            (places.current(), places.found.as_ref()),
            (&at(given), None)
        );
    }
}

#[test]
fn an_address_that_did_not_prove_itself_is_tried_again_after_growing_pauses() {
    let mut finding = finding("192.168.1.7");
    silence(&mut finding, 0);
    announce(&mut finding, &["192.168.1.9"]);
    let mut now_ms = SILENT_BEFORE_FINDING_MS;
    let mut pauses = Vec::new();
    for _ in 0..6 {
        assert_eq!(finding.next_trial(now_ms), Some(at("192.168.1.9")));
        assert_eq!(finding.handle_tried(NO_ANSWER, now_ms), None);
        assert_eq!(finding.next_trial(now_ms), None);
        let due = finding.next_wakeup(now_ms).unwrap();
        assert_eq!(finding.next_trial(due - 1), None);
        pauses.push(due - now_ms);
        now_ms = due;
    }
    assert_eq!(pauses, [5_000, 10_000, 20_000, 40_000, 60_000, 60_000]);
    // Announced anew, it is tried no sooner.
    announce(&mut finding, &[]);
    announce(&mut finding, &["192.168.1.9"]);
    assert_eq!(finding.next_trial(now_ms - 1), None);
    assert!(finding.next_trial(now_ms).is_some());
}

#[test]
fn the_addresses_are_tried_in_the_order_in_which_they_are_given() {
    let orders = [
        ["192.168.1.9", "2001:db8::1", "169.254.3.4"],
        ["2001:db8::1", "169.254.3.4", "192.168.1.9"],
    ];
    for order in orders {
        let mut finding = finding("192.168.1.7");
        silence(&mut finding, 0);
        announce(&mut finding, &order);
        let tried = failed_attempts(&mut finding, LATER..LATER + 5_000, |_, _| ());
        // The first ones at once, the next after a pause that grows.
        let times = [LATER, LATER + 1_000, LATER + 3_000];
        let expected: Vec<_> = times.into_iter().zip(order.map(at)).collect();
        assert_eq!(tried, expected);
        // Another order alone is no news of the relay.
        announce(&mut finding, &[order[2], order[1], order[0]]);
        assert_eq!(finding.next_trial(LATER + 4_000), None);
    }
}

#[test]
fn every_silence_counts_and_no_answer_of_a_relay_does() {
    use ConnectFailure as Failure;
    for failure in [
        Failure::NameNotFound,
        Failure::Refused,
        Failure::NoAnswer,
        Failure::SomethingElse,
        Failure::WrongKey,
        Failure::Lost,
    ] {
        let mut finding = finding("192.168.1.7");
        finding.handle_connection(Connection::Disconnected(Some(failure)), 0);
        finding.handle_connection(Connection::Connecting, 1_000);
        finding.handle_connection(Connection::Disconnected(Some(failure)), 2_000);
        assert_eq!(finding.look(3_000), Look::Ask, "{failure:?}");
    }
    for connection in [
        Connection::Disconnected(Some(Failure::Unavailable)),
        Connection::Disconnected(Some(Failure::NoRelay)),
        Connection::Disconnected(Some(Failure::NoHandler)),
        Connection::Disconnected(None),
        Connection::RelayVersionUnsupported { min: 2, max: 2 },
        Connection::Connected,
    ] {
        let mut finding = finding("192.168.1.7");
        silence(&mut finding, 0);
        finding.handle_connection(connection, 2_000);
        announce(&mut finding, &["192.168.1.9", "192.168.1.7"]);
        assert_eq!(finding.next_trial(LATER), None, "{connection:?}");
    }
}

/// A search whose relay has a session up, but is announced only at another address.
fn needing_probe(now_ms: u64) -> Finding {
    let mut finding = finding("192.168.1.20");
    finding.handle_connection(Connection::Connected, now_ms);
    announce(&mut finding, &["192.168.1.66"]);
    finding
}

#[test]
fn a_relay_that_announces_itself_elsewhere_is_asked_where_it_was_first() {
    let mut finding = finding("192.168.1.7");
    finding.handle_connection(Connection::Connected, 0);
    announce(&mut finding, &["192.168.1.7", "192.168.1.8"]);
    assert_eq!(finding.next_trial(LATER), None, "it is where it was, too");
    announce(&mut finding, &["192.168.1.9"]);
    assert_eq!(finding.next_trial(LATER), Some(at("192.168.1.7")));
    assert_eq!(finding.handle_tried(PROVEN, LATER), None);
    assert_eq!(finding.next_trial(2 * LATER), None, "it is still there");
    announce(&mut finding, &["192.168.1.10"]);
    let mut now_ms = 2 * LATER;
    for _ in 0..FINDING_DOUBTS {
        assert_eq!(finding.next_trial(now_ms), Some(at("192.168.1.7")));
        assert_eq!(finding.handle_tried(NO_ANSWER, now_ms), None);
        now_ms = finding.next_wakeup(now_ms).unwrap();
    }
    let elsewhere = finding.next_trial(now_ms);
    assert_eq!(elsewhere, Some(at("192.168.1.10")), "at once");
    assert!(finding.handle_tried(PROVEN, now_ms).is_some());
    // Within the time that people wait for it.
    assert!(now_ms <= 2 * LATER + 5_000);
}

#[test]
fn hearing_the_other_address_family_first_does_not_delay_finding_a_moved_relay() {
    for (current, other_family, moved) in [
        ("192.168.1.7", "fd00::7", "192.168.1.9"),
        ("fd00::7", "192.168.1.7", "fd00::9"),
    ] {
        let mut finding = finding(current);
        finding.handle_connection(Connection::Connected, 0);
        announce(&mut finding, &[other_family]);
        assert_eq!(finding.next_trial(LATER), None);
        announce(&mut finding, &[current, other_family]);
        assert_eq!(finding.next_trial(LATER), None);
        announce(&mut finding, &[moved, other_family]);
        assert_eq!(finding.next_trial(LATER), Some(at(current)));
    }
}

#[test]
fn a_relay_that_withdraws_its_only_address_of_a_family_is_checked() {
    let mut finding = finding("192.168.1.7");
    finding.handle_connection(Connection::Connected, 0);
    announce(&mut finding, &["192.168.1.7", "fd00::7"]);
    announce(&mut finding, &["fd00::7"]);
    assert_eq!(finding.next_trial(LATER), Some(at("192.168.1.7")));
}

#[test]
fn a_relay_with_a_session_is_left_only_after_it_kept_silent_several_times() {
    use ConnectFailure as Failure;
    let silent = |failure| Connection::Disconnected(Some(failure));
    let there = [
        PROVEN,
        silent(Failure::Unavailable),
        Connection::RelayVersionUnsupported { min: 2, max: 2 },
    ];
    for failure in [Failure::Refused, Failure::NoAnswer, Failure::SomethingElse] {
        for failures in 0..FINDING_DOUBTS {
            for answer in there {
                let mut finding = needing_probe(LATER);
                let mut now_ms = LATER;
                for _ in 0..failures {
                    assert_eq!(finding.next_trial(now_ms), Some(at("192.168.1.20")));
                    assert_eq!(finding.handle_tried(silent(failure), now_ms), None);
                    let again = finding.next_wakeup(now_ms).unwrap();
                    assert!(again >= now_ms + FINDING_DOUBTS_APART_MS);
                    assert_eq!(finding.next_trial(again - 1), None);
                    now_ms = again;
                }
                assert_eq!(finding.next_trial(now_ms), Some(at("192.168.1.20")));
                assert_eq!(finding.handle_tried(answer, now_ms), None);
                assert_eq!(finding.next_trial(2 * LATER), None, "it is there");
            }
        }
    }
}

#[test]
fn session_is_kept_when_a_liveness_probe_finds_no_other_address() {
    let mut finding = needing_probe(LATER);
    let mut later = |from, until| failed_attempts(&mut finding, from..until, |_, _| ());
    let tried = later(LATER, 10 * LATER);
    let hosts: Vec<&str> = tried.iter().map(|(_, address)| address.host()).collect();
    let own = ["192.168.1.20"; FINDING_DOUBTS as usize];
    assert_eq!(hosts, [&own[..], &["192.168.1.66"]].concat());
    // One that comes up late proves nothing against a session that is up.
    announce(&mut finding, &["192.168.1.67"]);
    assert_eq!(finding.next_trial(10 * LATER), Some(at("192.168.1.20")));
    assert_eq!(finding.handle_tried(PROVEN, 10 * LATER), None);
    // A silence begins the search as ever.
    silence(&mut finding, 11 * LATER);
    let begins = 11 * LATER + SILENT_BEFORE_FINDING_MS;
    assert_eq!(finding.next_trial(begins), Some(at("192.168.1.67")));
}

#[test]
fn a_session_that_came_up_during_a_trial_is_kept() {
    for given in ["192.168.1.20", "relay.example"] {
        let mut finding = finding(given);
        silence(&mut finding, 0);
        announce(&mut finding, &["192.168.1.66"]);
        assert_eq!(finding.next_trial(LATER), Some(at("192.168.1.66")));
        finding.handle_connection(Connection::Connected, LATER);
        assert_eq!(finding.handle_tried(PROVEN, LATER), None);
        assert_eq!(finding.places().current(), &at(given));
    }
}

#[test]
fn announcing_without_end_decides_neither_how_often_nor_that_others_wait() {
    for is_up in [true, false] {
        let mut finding = Finding::new(RelayPlaces {
            given: at("10.8.0.5"),
            found: Some(at("192.168.1.20")),
        });
        let first = if is_up {
            Connection::Connected
        } else {
            NO_ANSWER
        };
        finding.handle_connection(first, 0);
        // Another port ten times a second, under one name or under ever new ones.
        let flood = |finding: &mut Finding, now_ms: u64| {
            let port = u16::try_from(now_ms / 100 % 60_000).unwrap() + 1;
            let under = [("00", 1), ("zz", 1), (&*format!("{now_ms:09}"), 2)];
            let forged = under.map(|(name, last)| {
                let hosts = (0..16).map(|more| format!("192.168.{last}.{}", 100 + more));
                service(name, hosts.map(|host| at_port(&host, port)))
            });
            let own = service("own", [at("192.168.1.9")]);
            finding.handle_announced(forged.into_iter().chain([own]).collect());
        };
        let minutes = 10;
        let tried = failed_attempts(&mut finding, 0..minutes * 60_000, flood);
        let of = |wanted: &str| -> Vec<u64> {
            let of = tried.iter().filter(|(_, address)| address.host() == wanted);
            of.map(|(at, _)| *at).collect()
        };
        let (given, current, own) = (of("10.8.0.5"), of("192.168.1.20"), of("192.168.1.9"));
        if is_up {
            let asked = usize::try_from(minutes).unwrap() * FINDING_DOUBTS as usize;
            assert!(current.len() <= asked, "{}", current.len());
        } else {
            assert_eq!(given[0], SILENT_BEFORE_FINDING_MS, "at once");
            assert!(own[0] <= 40_000, "after {}", own[0]);
            assert!(own.len() >= 8 && given.len() >= 8);
        }
        let elsewhere = tried.len() - given.len() - current.len();
        assert!(elsewhere <= 130, "{elsewhere} in ten minutes");
        assert!(finding.failed.len() <= FINDING_FAILED_MAX);
    }
}

#[test]
fn what_failed_is_remembered_within_bounds() {
    let mut finding = finding("192.168.1.20");
    silence(&mut finding, 0);
    let ever_other = |finding: &mut Finding, now_ms: u64| {
        let port = u16::try_from(now_ms / 5_000 % 60_000).unwrap() + 1;
        finding.handle_announced(vec![service("a", [at_port("192.168.1.66", port)])]);
    };
    let tried = failed_attempts(&mut finding, 0..4_000_000, ever_other);
    assert!(tried.len() > 2 * FINDING_FAILED_MAX);
    assert_eq!(finding.failed.len(), FINDING_FAILED_MAX);
}

#[test]
#[ignore = "slow"]
fn every_service_has_its_turn_whatever_the_others_are_called() {
    for count in [9, 15, 64] {
        let mut finding = finding("192.168.1.20");
        silence(&mut finding, 0);
        let forged = (0..count).map(|number| {
            let hosts = (1..17).map(|last| at(&format!("10.0.{number}.{last}")));
            service(&format!("{number:02}"), hosts)
        });
        let own = service("own", [at("192.168.1.9")]);
        finding.handle_announced(forged.chain([own]).collect());
        let tried = failed_attempts(&mut finding, 0..400_000, |_, _| ());
        let own = tried
            .iter()
            .position(|(_, one)| one.host() == "192.168.1.9");
        assert_eq!(own, Some(count));
    }
}

/// A device that found its relay at home, and is elsewhere now.
fn away() -> Finding {
    Finding::new(RelayPlaces {
        given: at("home.example"),
        found: Some(at("192.168.1.9")),
    })
}

#[test]
fn who_leaves_home_tries_the_given_address_beside_the_session_at_once() {
    for first in [None, Some(Connection::Connecting), Some(NO_ANSWER)] {
        let mut finding = away();
        finding.handle_connection(Connection::Connected, 0);
        finding.handle_network_change(LATER);
        // The session is made anew, and dials into nothing for ten seconds.
        finding.handle_connection(Connection::Connecting, LATER);
        first
            .into_iter()
            .for_each(|first| finding.handle_connection(first, LATER + 100));
        let due = finding.next_wakeup(LATER + 100).unwrap();
        assert!(due <= LATER + 1_000);
        assert_eq!(finding.next_trial(due), Some(at("home.example")));
        let places = finding.handle_tried(PROVEN, due + 2_000).unwrap();
        assert_eq!(places.current(), &at("home.example"));
        assert_eq!(finding.next_trial(due + 3_000), None);
    }
}

#[test]
fn a_session_that_is_up_again_in_a_moment_leaves_the_given_address_alone() {
    let mut finding = away();
    finding.handle_connection(Connection::Connected, 0);
    finding.handle_network_change(LATER);
    finding.handle_connection(Connection::Connecting, LATER + 10);
    assert_eq!(finding.next_trial(LATER + 500), None);
    finding.handle_connection(Connection::Connected, LATER + 500);
    let tried = failed_attempts(&mut finding, LATER + 500..LATER + 600_000, |_, _| ());
    assert_eq!(tried, []);
    // A change that the session outlives says nothing of a silence that comes later.
    finding.handle_network_change(2 * LATER);
    silence(&mut finding, 2 * LATER + 600_000);
    assert_eq!(finding.next_trial(2 * LATER + 600_100), None);
}

#[test]
fn who_comes_home_finds_the_relay_while_its_name_still_leads_nowhere() {
    let mut finding = finding("home.example");
    finding.handle_network_change(LATER);
    finding.handle_connection(Connection::Connecting, LATER);
    let begins = LATER + SILENT_BEFORE_FINDING_MS;
    assert_eq!(finding.look(begins - 1), Look::Away);
    assert_eq!(finding.next_wakeup(LATER), Some(begins));
    assert_eq!(finding.look(begins), Look::Ask);
    announce(&mut finding, &["192.168.1.9"]);
    assert_eq!(finding.next_trial(begins), Some(at("192.168.1.9")));
    assert!(finding.handle_tried(PROVEN, begins).is_some());
}

#[test]
fn a_network_that_goes_to_and_fro_makes_no_storm() {
    let mut finding = away();
    finding.handle_connection(NO_ANSWER, 0);
    announce(&mut finding, &["192.168.1.10", "192.168.1.11"]);
    let to_and_fro = |finding: &mut Finding, now_ms: u64| {
        if now_ms.is_multiple_of(CHANGES_APART_MS) {
            finding.handle_network_change(now_ms);
            finding.handle_connection(Connection::Connecting, now_ms);
        }
    };
    let tried = failed_attempts(&mut finding, 0..60_000, to_and_fro);
    let changes = usize::try_from(60_000 / CHANGES_APART_MS).unwrap();
    let given = tried.iter().filter(|(_, one)| one.host() == "home.example");
    assert_eq!(given.count(), changes);
    assert!(tried.len() <= 2 * changes + 3, "{}", tried.len());
    // A trial that is under way ends with its network.
    let mut finding = away();
    silence(&mut finding, 0);
    assert!(finding.next_trial(LATER).is_some());
    finding.handle_network_change(LATER);
    assert_eq!(finding.handle_tried(PROVEN, LATER), None);
    assert!(finding.next_trial(LATER).is_some());
}

/// A device that found its relay at an address that only its own interface leads to.
fn linked(given: &str) -> Finding {
    let mut finding = finding(given);
    silence(&mut finding, 0);
    announce(&mut finding, &["fe80::1%eth0"]);
    assert_eq!(finding.next_trial(LATER), Some(at("fe80::1%eth0")));
    let places = finding.handle_tried(PROVEN, LATER).unwrap();
    assert_eq!(places.current(), &at("fe80::1%eth0"));
    finding.handle_connection(Connection::Connected, LATER);
    finding
}

#[test]
fn an_address_with_an_interface_of_this_computer_is_given_to_nobody() {
    for (given, found, for_others) in [
        ("192.168.1.7", Some("fe80::1%eth0"), "192.168.1.7"),
        ("fe80::1%eth0", Some("192.168.1.7"), "192.168.1.7"),
        ("relay.example", Some("fe80::1%eth0"), "relay.example"),
        ("192.168.1.7", Some("192.168.1.9"), "192.168.1.9"),
    ] {
        let found = found.map(at);
        let given = at(given);
        let places = RelayPlaces { given, found };
        assert_eq!(places.for_others(), &at(for_others), "{:?}", places.given);
    }
}

#[test]
fn an_address_with_an_interface_gives_way_to_one_that_others_can_use() {
    // The one that was given is announced, too, or another one.
    for given in ["192.168.1.7", "192.168.1.20", "fe80::2%eth0"] {
        for announced in [&["192.168.1.7"][..], &["fe80::1%eth0", "192.168.1.7"]] {
            let mut finding = linked(given);
            assert_eq!(finding.next_trial(LATER), None, "there is no other");
            announce(&mut finding, announced);
            let mut now_ms = LATER;
            if given == "192.168.1.20" {
                assert_eq!(finding.next_trial(now_ms), Some(at(given)), "first");
                assert_eq!(finding.handle_tried(NO_ANSWER, now_ms), None);
            }
            now_ms = finding.next_wakeup(now_ms).unwrap();
            assert_eq!(finding.next_trial(now_ms), Some(at("192.168.1.7")));
            let places = finding.handle_tried(PROVEN, now_ms).unwrap();
            assert_eq!(places.for_others(), &at("192.168.1.7"));
            finding.handle_connection(Connection::Connected, now_ms);
            announce(&mut finding, &["fe80::1%eth0", "192.168.1.7"]);
            assert_eq!(finding.next_trial(2 * now_ms), None, "there is none better");
        }
    }
}

#[test]
fn an_address_with_an_interface_is_kept_while_nothing_else_proves_itself() {
    let mut finding = linked("relay.example");
    let port = |now_ms: u64| u16::try_from(now_ms / 100 % 60_000).unwrap() + 1;
    let ever_other = |finding: &mut Finding, now_ms: u64| {
        let other = at_port("192.168.1.66", port(now_ms));
        finding.handle_announced(vec![service("a", [at("fe80::1%eth0"), other])]);
    };
    let minutes = 10;
    let until = LATER + minutes * FINDING_DOUBT_AGAIN_MS;
    let tried = failed_attempts(&mut finding, LATER..until, ever_other);
    // The given one and what is announced, once a minute.
    assert_eq!(tried.len(), usize::try_from(2 * minutes).unwrap());
    assert_eq!(finding.places().current(), &at("fe80::1%eth0"));
}

#[test]
fn liveness_probe_interrupted_by_sleep_still_delays_the_next() {
    let mut finding = finding("192.168.1.7");
    finding.handle_connection(Connection::Connected, 0);
    announce(&mut finding, &["192.168.1.9"]);
    let question = Some(at("192.168.1.7"));
    assert_eq!(finding.next_trial(0), question);
    let awake = FINDING_DOUBT_AGAIN_MS;
    finding.handle_tried(NO_ANSWER, awake);
    assert_eq!(finding.next_trial(awake), question);
    finding.handle_network_change(awake);
    let next_probe_ms = awake + FINDING_DOUBT_AGAIN_MS;
    assert_eq!(finding.next_trial(next_probe_ms - 1), None);
    assert_eq!(finding.next_trial(next_probe_ms), question);
}

#[test]
fn local_announcements_cause_no_probe_of_a_working_public_address() {
    let mut finding = finding("203.0.113.9");
    finding.handle_connection(Connection::Connected, 0);
    announce(&mut finding, &["192.168.1.9"]);
    assert_eq!(finding.next_trial(LATER), None);
}

#[test]
fn other_addresses_of_the_same_relay_keep_what_is_known_and_another_relay_does_not() {
    let mut finding = finding("192.168.1.7");
    announce(&mut finding, &["192.168.1.9"]);
    finding.handle_places(RelayPlaces {
        given: at("192.168.1.8"),
        found: None,
    });
    silence(&mut finding, 0);
    assert_eq!(finding.next_trial(LATER), Some(at("192.168.1.9")));
    let other = NoisePublic::from_bytes([9; 32]);
    let other = RelayAddress::new(other, "192.168.1.8", 1, 2).unwrap();
    finding.handle_places(RelayPlaces {
        given: other,
        found: None,
    });
    silence(&mut finding, LATER);
    assert_eq!(finding.next_trial(2 * LATER), None);
    assert_eq!(
        finding.handle_tried(PROVEN, 2 * LATER),
        None,
        "of the one before"
    );
}

#[test]
fn for_a_relay_on_this_computer_no_network_is_asked() {
    for given in ["127.0.0.1", "::1", "localhost"] {
        let mut finding = finding(given);
        assert_eq!(finding.look(0), Look::Away, "{given}");
        silence(&mut finding, 0);
        assert_eq!(finding.look(LATER), Look::Away, "{given}");
    }
}

/// Something that happens to a search.
#[derive(Clone, Debug)]
enum Event {
    Connection(u8),
    Announced(BTreeSet<u8>),
    Tried(bool),
    Network,
    Later(u64),
}

fn events() -> impl Strategy<Value = Vec<Event>> {
    let one = prop_oneof![
        (0..4_u8).prop_map(Event::Connection),
        proptest::collection::btree_set(1..6_u8, 0..4).prop_map(Event::Announced),
        any::<bool>().prop_map(Event::Tried),
        Just(Event::Network),
        prop_oneof![0..3_000_u64, 0..120_000_u64].prop_map(Event::Later),
    ];
    proptest::collection::vec(one, 0..120)
}

proptest! {
    /// Whatever happens: only what was given or announced is tried, one at a time and not
    /// without pauses, and nothing is remembered that didn't prove itself.
    #[test]
    fn nothing_is_tried_that_nobody_named(events in events(), is_name in any::<bool>()) {
        let first = if is_name { "relay.example" } else { "10.0.0.1" };
        let mut finding = finding(first);
        let mut now_ms = 0;
        let mut named = BTreeSet::from([at(first)]);
        let mut trial: Option<RelayAddress> = None;
        let mut backoffs = BTreeMap::new();
        let (mut shared_backoff, mut probe) = (0, None);
        for event in events {
            match event {
                Event::Connection(0) => {
                    finding.handle_connection(Connection::Connected, now_ms);
                    backoffs.clear();
                }
                Event::Connection(1) => finding.handle_connection(Connection::Connecting, now_ms),
                Event::Connection(_) => silence(&mut finding, now_ms),
                Event::Announced(hosts) => {
                    let list: Vec<_> = hosts.iter().map(|n| at(&format!("10.0.0.{n}"))).collect();
                    named.extend(list.iter().cloned());
                    // One service for each, so that they come and go.
                    let list = list.into_iter().map(|one| service(one.host(), [one.clone()]));
                    finding.handle_announced(list.collect());
                }
                Event::Network => {
                    finding.handle_network_change(now_ms);
                    backoffs.clear();
                    trial = None;
                }
                Event::Tried(has_proven) => {
                    let answer = if has_proven { PROVEN } else { NO_ANSWER };
                    let places = finding.handle_tried(answer, now_ms);
                    if let Some(address) = trial.clone().filter(|_| !has_proven) {
                        if address != at(first) && address != *finding.places().current() {
                            shared_backoff = now_ms + FINDING_ANY_PAUSE_FIRST_MS;
                        }
                        backoffs.insert(address, now_ms + FINDING_PAUSE_FIRST_MS);
                    }
                    if let Some(places) = places {
                        backoffs.clear();
                        prop_assert!(has_proven);
                        prop_assert_eq!(Some(places.current()), trial.as_ref());
                        prop_assert_eq!(&places.given, &at(first));
                    }
                    trial = None;
                }
                Event::Later(passed) => now_ms += passed,
            }
            if let Some(address) = finding.next_trial(now_ms) {
                prop_assert!(trial.is_none());
                prop_assert!(named.contains(&address));
                if address == *finding.places().current() {
                    // A liveness probe makes a limited number of attempts per minute.
                    let (began, asked) = probe.filter(|(began, _)| {
                        now_ms < began + FINDING_DOUBT_AGAIN_MS
                    }).unwrap_or((now_ms, 0));
                    prop_assert!(asked < FINDING_DOUBTS);
                    probe = Some((began, asked + 1));
                } else {
                    prop_assert!(backoffs.get(&address).is_none_or(|until| *until <= now_ms));
                    prop_assert!(address == at(first) || shared_backoff <= now_ms);
                }
                trial = Some(address);
            }
            if trial.is_none() && let Some(due) = finding.next_wakeup(now_ms) {
                // What is due later comes up then; nothing is due now.
                prop_assert!(due > now_ms || finding.look(now_ms) != Look::Ask);
            }
        }
    }
}

#[test]
fn dropped_relay_is_not_searched_for_after_a_network_change() {
    for (is_dropped, look) in [(false, Look::Ask), (true, Look::Away)] {
        let mut finding = finding("192.168.1.7");
        finding.set_dropped(is_dropped);
        finding.handle_network_change(0);
        announce(&mut finding, &["192.168.1.8"]);
        let now_ms = SILENT_BEFORE_FINDING_MS;
        assert_eq!(finding.look(now_ms), look);
        assert_eq!(finding.next_trial(now_ms).is_none(), is_dropped);
    }
}
