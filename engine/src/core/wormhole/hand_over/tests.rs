//! Each way that a hand-over can go, on both sides.

use super::*;

const TOKEN: &str = "tsp1_e06Qm75__kTEZaIgA31gjuNYl9Me-XLwf3SJLLD3PxOgmqX0emdZgC_5VfjcLSoU\
                     pcmdI76X-GQSf_k4NFWk8Lu7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7Y2K1ZA";

fn invitation() -> Parcel {
    Parcel::Invitation(Zeroizing::new(TOKEN.to_owned()))
}

fn text() -> Parcel {
    Parcel::Text(Zeroizing::new("grüß dich".to_owned()))
}

fn arrived(plaintext: &[u8]) -> WormholeEvent {
    WormholeEvent::Arrived {
        number: 0,
        plaintext: Zeroizing::new(plaintext.to_vec()),
    }
}

/// A side to which the other one has shown that it has the same code.
fn confirmed(role: Role) -> (HandOver, Vec<Action>) {
    let mut side = HandOver::new(role, Some(1_000));
    side.handle_reached();
    assert_eq!(side.handle_event(&WormholeEvent::PeerFound), vec![]);
    assert_eq!(side.stage(), Stage::Met);
    let actions = side.handle_event(&WormholeEvent::Confirmed);
    assert_eq!(side.stage(), Stage::Passing);
    (side, actions)
}

fn said(actions: &[Action]) -> &[u8] {
    match actions.first() {
        Some(Action::Say(said)) => said,
        other => panic!("it says nothing: {other:?}"),
    }
}

#[test]
fn both_sides_hand_over_and_know_it() {
    for parcel in [invitation(), text()] {
        let contents = parcel.contents();
        let (mut gives, offer) = confirmed(Role::Gives(parcel.clone()));
        let (mut takes, nothing) = confirmed(Role::Takes(contents));
        assert_eq!(nothing, vec![], "only the giving side speaks first");
        assert_eq!(takes.handle_event(&arrived(said(&offer))), vec![]);
        assert_eq!(takes.stage(), Stage::Arrived);
        assert_eq!(takes.arrived(), Some(&parcel));
        // Only what is kept is acknowledged.
        let answer = takes.keep();
        assert_eq!(answer.last(), Some(&Action::Leave(WormholeEnd::Done)));
        assert_eq!(takes.stage(), Stage::Over(HandOverEnd::Done));
        assert_eq!(takes.keep(), vec![], "it is told once");
        assert_eq!(takes.arrived(), None, "it is kept elsewhere");
        let left = gives.handle_event(&arrived(said(&answer)));
        assert_eq!(left, vec![Action::Leave(WormholeEnd::Done)]);
        assert_eq!(gives.stage(), Stage::Over(HandOverEnd::Done));
    }
}

#[test]
fn nothing_is_said_before_the_other_side_has_the_same_code() {
    let mut gives = HandOver::new(Role::Gives(text()), None);
    for event in [
        WormholeEvent::PeerFound,
        WormholeEvent::Stored { number: 0 },
    ] {
        assert_eq!(gives.handle_event(&event), vec![]);
    }
    assert_eq!(gives.keep(), vec![]);
}

#[test]
fn what_cannot_be_used_is_said_on_both_sides() {
    let (mut takes, _) = confirmed(Role::Takes(Contents::Invitation));
    let broken = Invite::Invitation(Zeroizing::new("trueseal://broken".to_owned()));
    let answer = takes.handle_event(&arrived(&broken.encode()));
    assert_eq!(takes.stage(), Stage::Over(HandOverEnd::UnusableHere));
    assert_eq!(takes.arrived(), None);
    let (mut gives, _) = confirmed(Role::Gives(invitation()));
    gives.handle_event(&arrived(said(&answer)));
    assert_eq!(gives.stage(), Stage::Over(HandOverEnd::RefusedThere));

    let (mut takes, _) = confirmed(Role::Takes(Contents::Text));
    let file = br#"{"offer":{"file":{"filename":"a","filesize":1}}}"#;
    let answer = takes.handle_event(&arrived(file));
    assert_eq!(takes.stage(), Stage::Over(HandOverEnd::NotAText));
    let (mut gives, _) = confirmed(Role::Gives(text()));
    gives.handle_event(&arrived(said(&answer)));
    assert_eq!(gives.stage(), Stage::Over(HandOverEnd::RefusedThere));
}

#[test]
fn what_says_nothing_of_meaning_changes_nothing() {
    for role in [
        Role::Gives(invitation()),
        Role::Gives(text()),
        Role::Takes(Contents::Invitation),
        Role::Takes(Contents::Text),
    ] {
        for nonsense in [&b"{}"[..], b"\xff", br#"{"transit":{}}"#] {
            let (mut side, _) = confirmed(role.clone());
            assert_eq!(side.handle_event(&arrived(nonsense)), vec![]);
            assert_eq!(side.stage(), Stage::Passing, "{role:?}");
        }
    }
}

#[test]
fn a_second_parcel_is_not_taken() {
    let (mut takes, _) = confirmed(Role::Takes(Contents::Text));
    let (_, offer) = confirmed(Role::Gives(text()));
    takes.handle_event(&arrived(said(&offer)));
    let other = Transfer::Offer(Zeroizing::new("another".to_owned()));
    takes.handle_event(&arrived(&other.encode()));
    assert_eq!(takes.arrived(), Some(&text()));
}

#[test]
fn time_runs_out_differently_where_somebody_had_come() {
    let alone = HandOver::new(Role::Gives(text()), Some(1_000));
    let (passing, _) = confirmed(Role::Gives(text()));
    let (taking, _) = confirmed(Role::Takes(Contents::Text));
    for (mut side, end) in [
        (alone, HandOverEnd::TimedOut),
        (passing, HandOverEnd::Silent),
        (taking, HandOverEnd::Silent),
    ] {
        assert_eq!(side.next_timer(), Some(1_000));
        assert_eq!(side.handle_timer(999), vec![]);
        assert_eq!(
            side.handle_timer(1_000),
            vec![Action::Leave(WormholeEnd::TimedOut)]
        );
        assert_eq!(side.stage(), Stage::Over(end));
        assert_eq!(side.next_timer(), None);
    }
}

#[test]
fn what_has_arrived_waits_for_the_person_however_long() {
    let (mut takes, _) = confirmed(Role::Takes(Contents::Text));
    let (_, offer) = confirmed(Role::Gives(text()));
    takes.handle_event(&arrived(said(&offer)));
    assert_eq!(
        (takes.next_timer(), takes.handle_timer(9_999)),
        (None, vec![])
    );
    assert_eq!(takes.stage(), Stage::Arrived);
}

#[test]
fn every_end_of_the_wormhole_is_an_end_here_and_the_first_one_counts() {
    for end in WormholeEnd::ALL {
        let mut side = HandOver::new(Role::Takes(Contents::Invitation), None);
        side.handle_event(&WormholeEvent::Ended(end));
        let Stage::Over(first) = side.stage() else {
            panic!("{end:?} is no end");
        };
        assert_ne!(first, HandOverEnd::Done, "nothing was handed over");
        side.handle_event(&WormholeEvent::Ended(WormholeEnd::Crowded));
        assert_eq!((side.stage(), side.cancel()), (Stage::Over(first), vec![]));
    }
}

#[test]
fn a_text_that_is_too_long_is_an_end_of_its_own() {
    let (mut gives, _) = confirmed(Role::Gives(text()));
    let left = gives.handle_send_error(SendError::TooLarge);
    assert_eq!(left, vec![Action::Leave(WormholeEnd::Cancelled)]);
    assert_eq!(gives.stage(), Stage::Over(HandOverEnd::TooLarge));
}

#[test]
fn received_content_is_dropped_however_the_hand_over_ends() {
    let ended = WormholeEvent::Ended(WormholeEnd::Refused);
    let ends: [fn(&mut HandOver) -> Vec<Action>; 3] = [HandOver::keep, HandOver::cancel, |takes| {
        takes.handle_send_error(SendError::Ended)
    }];
    for (number, end) in ends.into_iter().enumerate() {
        let mut takes = arrived_text();
        end(&mut takes);
        assert_eq!(takes.arrived(), None, "end {number}");
    }
    let mut takes = arrived_text();
    takes.handle_event(&ended);
    assert_eq!(takes.arrived(), None);
}

fn arrived_text() -> HandOver {
    let (mut takes, _) = confirmed(Role::Takes(Contents::Text));
    let (_, offer) = confirmed(Role::Gives(text()));
    takes.handle_event(&arrived(said(&offer)));
    assert_eq!(takes.arrived(), Some(&text()));
    takes
}

#[test]
fn every_end_has_a_name_of_its_own() {
    let names: std::collections::BTreeSet<_> = HandOverEnd::ALL
        .into_iter()
        .map(HandOverEnd::code)
        .collect();
    assert_eq!(names.len(), HandOverEnd::ALL.len());
}

#[test]
fn nothing_that_is_handed_over_prints_itself() {
    let shown = format!("{:?} {:?}", text(), Role::Gives(invitation()));
    assert!(
        !shown.contains("dich") && !shown.contains("tsp1"),
        "{shown}"
    );
}

#[test]
fn only_a_typed_invitation_code_gives_up_when_nobody_answers() {
    for (contents, due) in [
        (Contents::Invitation, Some(5 + GIVER_TIMEOUT_MS)),
        (Contents::Text, None),
    ] {
        let mut side = HandOver::new(Role::Takes(contents), None);
        side.handle_connection(true, 5);
        assert_eq!(side.next_timer(), due);
        side.handle_connection(false, 6);
        assert_eq!(side.next_timer(), None);
    }
}
