use sealpost_protocol::key::NoisePublic;

use super::*;

const PROVEN: Connection = Connection::Connected;
const NO_ANSWER: Connection = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
const HOME: &str = "192.168.1.7";
const PUBLIC: &str = "203.0.113.9";

fn at(host: &str) -> RelayAddress {
    RelayAddress::new(NoisePublic::from_bytes([7; 32]), host, 7_700, 7_701).unwrap()
}

/// A device that has started, and is connected at `found` or at home.
fn started(found: Option<&str>) -> Finding {
    let (given, found) = (at(HOME), found.map(at));
    let mut finding = Finding::new(RelayPlaces { given, found });
    let foreign = RelayAddress::new(NoisePublic::from_bytes([8; 32]), "203.0.113.66", 1, 2);
    finding.handle_public([foreign.unwrap(), at(PUBLIC)]);
    finding.handle_connection(PROVEN, 0);
    finding
}

/// Such a device, whose network changes at time 0.
fn after_a_move(found: Option<&str>) -> Finding {
    let mut finding = started(found);
    if found == Some(PUBLIC) {
        assert_eq!(
            finding.next_trial(0),
            Some(at(HOME)),
            "it may have started at home"
        );
        finding.handle_tried(NO_ANSWER, 0);
    }
    assert_eq!(finding.next_trial(0), None);
    finding.handle_network_change(0);
    finding.handle_connection(Connection::Connecting, 0);
    finding
}

#[test]
fn leaving_home_tries_local_addresses_briefly_and_then_the_public_one() {
    let mut finding = after_a_move(Some("192.168.1.8"));
    assert_eq!(finding.next_trial(0), None);
    assert_eq!(finding.next_trial(1_000), Some(at(HOME)));
    assert!(finding.trial_limit_ms(&at(HOME)).is_some());
    assert_eq!(finding.handle_tried(NO_ANSWER, 2_500), None);
    assert_eq!(finding.next_trial(2_500), Some(at(PUBLIC)));
    assert_eq!(finding.trial_limit_ms(&at(PUBLIC)), None);
    let places = finding.handle_tried(PROVEN, 2_600).unwrap();
    assert_eq!((places.given, places.found), (at(HOME), Some(at(PUBLIC))));
    finding.handle_connection(PROVEN, 2_700);
    assert_eq!(finding.next_trial(100_000), None);
}

#[test]
fn public_address_that_fails_is_not_used_and_backs_off() {
    let mut finding = after_a_move(None);
    finding.handle_connection(NO_ANSWER, 0);
    assert_eq!(finding.next_trial(1_000), Some(at(PUBLIC)));
    let wrong_key = Connection::Disconnected(Some(ConnectFailure::WrongKey));
    assert_eq!(finding.handle_tried(wrong_key, 1_000), None);
    assert_eq!(finding.next_trial(5_999), None);
    assert_eq!(finding.next_trial(6_000), Some(at(PUBLIC)));
}

#[test]
fn working_public_address_is_left_only_if_the_local_one_answers() {
    for (answer, expected) in [(PROVEN, HOME), (NO_ANSWER, PUBLIC)] {
        let mut finding = after_a_move(Some(PUBLIC));
        finding.handle_connection(PROVEN, 100);
        // The trial that failed at the start has caused a pause.
        let due_ms = FINDING_ANY_PAUSE_FIRST_MS;
        assert_eq!(finding.next_trial(due_ms), Some(at(HOME)));
        finding.handle_tried(answer, due_ms);
        assert_eq!(*finding.places().current(), at(expected));
        finding.handle_connection(PROVEN, due_ms);
        assert_eq!(finding.next_trial(100_000), None);
    }
}
