//! Lasting wormholes: servers that lose data, errors that stop a wormhole, and ending one.

use super::super::step::{WormholeEnd, WormholeEvent};
use super::super::{SendError, WormholeTrouble, timing};
use super::filter::{lasting, say};
use super::peer::{Peer, run};
use super::server::Server;

const LATER_MS: u64 = 100_000;

/// Time passes in steps, as it does where somebody looks at the timers.
fn pass(server: &mut Server, peers: &mut [&mut Peer], from_ms: u64) {
    for step in 0..LATER_MS / 20_000 {
        run(server, peers, from_ms + step * 20_000);
    }
}

fn numbers(peer: &Peer) -> Vec<u64> {
    peer.store.arrived.iter().map(|row| row.0).collect()
}

#[test]
fn what_a_forgetful_server_lost_is_sent_again() {
    let (mut server, mut a, mut b) = lasting();
    say(&mut server, &mut a, 2);
    run(&mut server, &mut [&mut a, &mut b], 0);
    b.lose(&mut server, 0);
    say(&mut server, &mut a, 3);
    run(&mut server, &mut [&mut a], 0);
    assert!(!a.machine.is_sending(), "the server had all of it");
    let kept = a.store.outbox.clone();
    a.lose(&mut server, 0);
    server.forget();
    pass(&mut server, &mut [&mut a], LATER_MS);
    assert!(a.events.contains(&WormholeEvent::Forgotten));
    // The same bytes, under the same numbers.
    let hex = |body: &[u8]| body.iter().map(|byte| format!("{byte:02x}")).collect();
    let before: Vec<(_, String)> = kept
        .iter()
        .map(|row| (row.seqnum, hex(&row.body)))
        .collect();
    let again = server
        .stored
        .iter()
        .map(|row| (row.3.unwrap(), row.2.clone()));
    assert_eq!(again.collect::<Vec<_>>(), before);
    a.say(&mut server, b"after", 2 * LATER_MS).unwrap();
    pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
    assert_eq!(numbers(&b), [0, 1, 2, 3, 4, 5]);
    assert_eq!(server.stored, []);
    // It is forgotten here once the peer is known to have it.
    assert_eq!(a.store.outbox, []);
    assert!(a.events.contains(&WormholeEvent::Taken { number: 5 }));
}

#[test]
fn a_slow_upload_is_not_interrupted_to_ask_how_far_the_peer_is() {
    let (mut server, mut a, mut b) = lasting();
    pass(&mut server, &mut [&mut a, &mut b], 0);
    say(&mut server, &mut a, 100);
    let line = a.line;
    let mut now_ms = LATER_MS;
    for _ in 0..10 {
        now_ms += timing::LOOK_FIRST_MS;
        assert!(a.take(&mut server, 0, now_ms));
        a.tick(&mut server, now_ms);
        assert_eq!(a.line, line);
    }
    pass(&mut server, &mut [&mut a, &mut b], now_ms);
    assert_eq!(b.store.arrived.len(), 100);
    assert_eq!(a.store.outbox, []);
}

#[test]
fn nothing_is_kept_for_a_server_without_numbers() {
    let (mut server, mut a, mut b) = lasting();
    for peer in [&mut a, &mut b] {
        peer.lose(&mut server, 0);
    }
    server.is_ours = false;
    pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
    a.say(&mut server, b"one", LATER_MS).unwrap();
    pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
    assert_eq!(a.store.outbox, []);
    assert_eq!(numbers(&b), [0]);
}

#[test]
fn what_neither_side_has_any_more_is_said_to_be_missing() {
    let (mut server, mut a, mut b) = lasting();
    let old = b.store.row.clone();
    say(&mut server, &mut a, 3);
    pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
    assert_eq!(a.store.outbox, []);
    // The reader is set back, and the server has forgotten what it knew of that.
    for peer in [&mut a, &mut b] {
        peer.lose(&mut server, LATER_MS);
    }
    server.forget();
    b.store.row = old;
    b.store.arrived.clear();
    b.restart(&mut server, LATER_MS);
    pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
    a.say(&mut server, b"after", 2 * LATER_MS).unwrap();
    pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
    assert!(b.events.contains(&WormholeEvent::Missed { count: 3 }));
    assert_eq!(b.store.missed, 3, "whoever looks later sees it too");
    assert_eq!(numbers(&b), [3]);
}

#[test]
fn what_stopped_says_nothing_to_the_server_and_is_there_after_a_restart() {
    let (mut server, mut a, mut b) = lasting();
    let old = a.store.row.clone();
    say(&mut server, &mut a, 2);
    run(&mut server, &mut [&mut a, &mut b], 0);
    a.store.row = old;
    a.store.outbox.clear();
    for _ in 0..2 {
        a.restart(&mut server, 0);
        pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
        assert_eq!(a.end(), Some(WormholeEnd::SetBack));
        assert!(!a.store.is_removed && server.moods.is_empty());
        assert_eq!((a.line, a.machine.next_timer()), (None, None));
        assert_eq!(a.say(&mut server, b"x", LATER_MS), Err(SendError::Ended));
    }
    // Trying again finds the same, and changes nothing.
    a.machine.try_again(LATER_MS, &mut a.rng);
    a.run_step(&mut server, LATER_MS);
    assert_eq!(a.end(), None);
    pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
    assert_eq!(a.end(), Some(WormholeEnd::SetBack));
}

#[test]
fn an_end_comes_behind_everything_that_was_said_and_both_sides_leave() {
    let (mut server, mut a, mut b) = lasting();
    b.lose(&mut server, 0);
    say(&mut server, &mut a, 3);
    a.machine.say_goodbye(0, &mut a.rng).unwrap();
    a.run_step(&mut server, 0);
    assert_eq!(a.say(&mut server, b"x", 0), Err(SendError::Ended));
    pass(&mut server, &mut [&mut a], LATER_MS);
    assert_eq!(a.end(), None, "the peer doesn't know yet");
    a.restart(&mut server, LATER_MS);
    // What the peer still says is of no interest any more.
    b.say(&mut server, b"too late", LATER_MS).unwrap();
    pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
    assert_eq!(numbers(&b), [0, 1, 2]);
    assert_eq!(b.end(), Some(WormholeEnd::ByPeer));
    assert!(b.store.is_removed && b.store.outbox.is_empty());
    pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
    assert_eq!(a.end(), Some(WormholeEnd::Done));
    assert!(a.store.is_removed && a.store.arrived.is_empty());
    assert_eq!(server.moods, ["happy", "happy"]);
}

/// The peer ends it, and this side says something before it knows.
#[test]
fn what_the_peer_did_not_read_any_more_is_not_said_to_be_taken() {
    // Whether the connection goes before this side hears of the end; or it was off.
    for cut in [None, Some(false), Some(true)] {
        let (mut server, mut a, mut b) = lasting();
        a.machine.greet("Anna", &mut a.rng).unwrap();
        a.run_step(&mut server, 0);
        say(&mut server, &mut a, 1);
        pass(&mut server, &mut [&mut a, &mut b], 0);
        assert!(a.events.contains(&WormholeEvent::Taken { number: 1 }));
        if cut.is_none() {
            a.lose(&mut server, LATER_MS);
        }
        b.machine.say_goodbye(LATER_MS, &mut b.rng).unwrap();
        b.run_step(&mut server, LATER_MS);
        run(&mut server, &mut [&mut b], LATER_MS);
        for _ in 0..2 {
            a.say(&mut server, b"too late", LATER_MS).unwrap();
        }
        run(&mut server, &mut [&mut b], LATER_MS);
        if cut == Some(true) {
            a.lose(&mut server, LATER_MS);
        }
        pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
        assert_eq!(a.end(), Some(WormholeEnd::ByPeer));
        assert_eq!((numbers(&b), a.store.untaken), (vec![1], 2), "{cut:?}");
        let is_later =
            |event: &WormholeEvent| matches!(event, WormholeEvent::Taken { number } if *number > 1);
        assert!(!a.events.iter().any(is_later), "{cut:?}");
        assert!(a.store.is_removed && b.store.is_removed);
        assert_eq!((a.store.outbox.len(), b.store.untaken), (0, 0));
    }
}

/// Nothing that was passed over is acknowledged by leaving, however it is left.
#[test]
fn what_is_passed_over_while_it_is_ended_is_never_acknowledged() {
    for is_answered in [true, false] {
        let (mut server, mut a, mut b) = lasting();
        say(&mut server, &mut b, 1);
        pass(&mut server, &mut [&mut a, &mut b], 0);
        a.machine.say_goodbye(0, &mut a.rng).unwrap();
        b.machine.set_taking(false, 0, &mut b.rng);
        say(&mut server, &mut b, 2);
        run(&mut server, &mut [&mut a, &mut b], 0);
        assert_eq!(server.acked.values().collect::<Vec<_>>(), [&0]);
        // It leaves because the peer knows, or because it doesn't in all that time.
        if is_answered {
            b.machine.set_taking(true, LATER_MS, &mut b.rng);
            b.run_step(&mut server, LATER_MS);
            pass(&mut server, &mut [&mut b, &mut a], LATER_MS);
            pass(&mut server, &mut [&mut b, &mut a], 2 * LATER_MS);
            assert_eq!(a.end(), Some(WormholeEnd::Done));
        } else {
            b.lose(&mut server, LATER_MS);
            pass(&mut server, &mut [&mut a], timing::ENDING_MAX_MS);
            assert_eq!(a.end(), Some(WormholeEnd::Cancelled));
            pass(&mut server, &mut [&mut b], 2 * timing::ENDING_MAX_MS);
        }
        assert!(a.store.is_removed && numbers(&a) == [0]);
        let side = &b.store.row.as_ref().unwrap().side;
        assert_eq!(server.acked.get(side.as_str()), Some(&0), "{is_answered}");
        let is_later =
            |event: &WormholeEvent| matches!(event, WormholeEvent::Taken { number } if *number > 0);
        assert!(!b.events.iter().any(is_later));
    }
}

#[test]
fn both_may_end_it_at_once() {
    let (mut server, mut a, mut b) = lasting();
    for peer in [&mut a, &mut b] {
        peer.machine.say_goodbye(0, &mut peer.rng).unwrap();
    }
    run(&mut server, &mut [&mut a, &mut b], 0);
    pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
    for peer in [&a, &b] {
        assert!(peer.store.is_removed && peer.end().is_some());
    }
}

#[test]
fn a_peer_that_is_gone_is_not_waited_for_for_ever() {
    let (mut server, mut a, mut b) = lasting();
    b.lose(&mut server, 0);
    a.machine.greet("Anna", &mut a.rng).unwrap();
    say(&mut server, &mut a, 2);
    a.machine.say_goodbye(0, &mut a.rng).unwrap();
    run(&mut server, &mut [&mut a], timing::ENDING_MAX_MS - 1);
    assert_eq!(a.end(), None);
    pass(&mut server, &mut [&mut a], timing::ENDING_MAX_MS);
    assert_eq!(a.end(), Some(WormholeEnd::Cancelled));
    // Nobody says that the peer has them: they are counted, and neither greeting nor end is.
    assert_eq!(a.store.untaken, 2);
    let is_taken = |event: &WormholeEvent| matches!(event, WormholeEvent::Taken { .. });
    assert!(!a.events.iter().any(is_taken));
    assert!(a.store.is_removed);
}

#[test]
fn a_peer_says_what_it_is_called_before_anything_else() {
    let (mut server, mut a, mut b) = lasting();
    a.machine.greet("Anna", &mut a.rng).unwrap();
    a.run_step(&mut server, 0);
    say(&mut server, &mut a, 1);
    run(&mut server, &mut [&mut a, &mut b], 0);
    assert_eq!(b.store.peer_name.as_deref(), Some("Anna"));
    assert_eq!(numbers(&b), [1]);
}

#[test]
fn what_is_not_taken_stays_at_the_server_and_comes_in_order_later() {
    let (mut server, mut a, mut b) = lasting();
    b.machine.set_taking(false, 0, &mut b.rng);
    say(&mut server, &mut a, 3);
    run(&mut server, &mut [&mut a, &mut b], 0);
    assert_eq!((b.store.arrived.len(), server.stored.len()), (0, 3));
    b.machine.set_taking(true, 0, &mut b.rng);
    b.run_step(&mut server, 0);
    run(&mut server, &mut [&mut a, &mut b], 0);
    assert_eq!(numbers(&b), [0, 1, 2]);
    assert_eq!(server.stored, []);
}

/// A message is held, and what comes before it isn't taken: that is no gap.
#[test]
fn what_was_passed_over_is_never_said_to_be_missing() {
    for early in 1..4 {
        let (mut server, mut a, mut b) = lasting();
        say(&mut server, &mut a, 4);
        assert!(b.take(&mut server, early, 0));
        assert!(b.machine.is_holding());
        b.machine.set_taking(false, 0, &mut b.rng);
        b.run_step(&mut server, 0);
        assert!(!b.machine.is_holding());
        run(&mut server, &mut [&mut a, &mut b], 0);
        assert_eq!((numbers(&b), server.stored.len()), (vec![], 4));
        b.machine.set_taking(true, 0, &mut b.rng);
        b.run_step(&mut server, 0);
        pass(&mut server, &mut [&mut a, &mut b], 0);
        assert_eq!(numbers(&b), [0, 1, 2, 3]);
        let is_gap = |event: &WormholeEvent| matches!(event, WormholeEvent::Missed { .. });
        assert!(!b.events.iter().any(is_gap));
    }
}

#[test]
fn a_server_that_refuses_is_tried_again_later_and_later() {
    let (mut server, mut a, _) = lasting();
    let mut now_ms = 0;
    let mut waits = Vec::new();
    for _ in 0..10 {
        let waiting = server.waiting(a.line.unwrap()).unwrap();
        waiting.push(r#"{"type":"error","error":"mailbox full","orig":null}"#.to_owned());
        while a.line.is_some() && a.take(&mut server, 0, now_ms) {}
        assert_eq!((a.line, a.end()), (None, None));
        assert_eq!(a.machine.trouble(), Some(WormholeTrouble::MailboxFull));
        let next_ms = a.machine.next_timer().unwrap();
        waits.push(next_ms - now_ms);
        now_ms = next_ms;
        a.tick(&mut server, now_ms);
    }
    assert!(waits.iter().max().unwrap() <= &(2 * timing::RECONNECT_MAX_MS));
    assert!(waits[9] >= timing::RECONNECT_MAX_MS / 2, "{waits:?}");
    a.say(&mut server, b"x", now_ms).unwrap();
    while a.take(&mut server, 0, now_ms) {}
    assert_eq!(a.machine.trouble(), None);
}

#[test]
fn an_unwelcome_puts_it_off_and_ends_nothing() {
    let (mut server, mut a, _) = lasting();
    a.lose(&mut server, 0);
    a.tick(&mut server, LATER_MS);
    let waiting = server.waiting(a.line.unwrap()).unwrap();
    waiting[0] = r#"{"type":"welcome","welcome":{"error":"closed for today"}}"#.to_owned();
    a.take(&mut server, 0, LATER_MS);
    assert_eq!((a.line, a.end()), (None, None));
    assert_eq!(a.machine.trouble(), Some(WormholeTrouble::Unwelcome));
    assert!(!a.store.is_removed);
}

#[test]
#[ignore = "slow"]
fn too_much_that_the_peer_has_not_fetched_is_refused_and_not_lost() {
    let (mut server, mut a, mut b) = lasting();
    b.lose(&mut server, 0);
    let mut sent = 0;
    while a.say(&mut server, b"x", 0).is_ok() {
        sent += 1;
        if sent % 500 == 0 {
            run(&mut server, &mut [&mut a], 0);
        }
    }
    assert_eq!(sent, timing::KEPT_ROWS_MAX);
    assert_eq!(a.say(&mut server, b"x", 0), Err(SendError::Full));
    pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
    pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
    assert_eq!(b.store.arrived.len(), sent);
    assert!(a.say(&mut server, b"x", 2 * LATER_MS).is_ok());
}

/// What is queued before the server was asked isn't known there, and proves nothing.
#[test]
fn a_state_that_was_set_back_stops_whatever_is_said_before_it_finds_out() {
    let (mut server, mut a, mut b) = lasting();
    let old = a.store.row.clone();
    say(&mut server, &mut a, 2);
    run(&mut server, &mut [&mut a, &mut b], 0);
    a.store.row = old;
    a.store.outbox.clear();
    a.restart(&mut server, 0);
    for _ in 0..5 {
        a.say(&mut server, b"of another past", 0).unwrap();
        a.restart(&mut server, 0);
    }
    run(&mut server, &mut [&mut a, &mut b], LATER_MS);
    assert_eq!(a.end(), Some(WormholeEnd::SetBack));
    assert_eq!(numbers(&b), [0, 1]);
    // The same on the other side, which doesn't know its peer any more.
    b.store.row.as_mut().unwrap().peer = None;
    b.store.row.as_mut().unwrap().done = None;
    b.restart(&mut server, LATER_MS);
    run(&mut server, &mut [&mut b], LATER_MS);
    assert_eq!(b.end(), Some(WormholeEnd::SetBack));
}

/// The one history that a state which was set back doesn't find out by itself, as the threat
/// model says: nobody but the reader knows better, and it takes what comes for a repetition.
#[test]
fn a_sender_set_back_with_the_mailbox_stops_unless_it_has_sent_as_much_again() {
    for again in 1..5 {
        let (mut server, mut a, mut b) = lasting();
        say(&mut server, &mut a, 1);
        pass(&mut server, &mut [&mut a, &mut b], 0);
        let old = a.store.row.clone();
        say(&mut server, &mut a, 3);
        pass(&mut server, &mut [&mut a, &mut b], LATER_MS);
        for peer in [&mut a, &mut b] {
            peer.lose(&mut server, LATER_MS);
        }
        server.forget();
        a.store.row = old;
        a.store.outbox.clear();
        a.restart(&mut server, LATER_MS);
        say(&mut server, &mut a, again);
        pass(&mut server, &mut [&mut a, &mut b], 2 * LATER_MS);
        pass(&mut server, &mut [&mut a, &mut b], 3 * LATER_MS);
        let is_found_out = again < 3;
        assert_eq!(a.end(), is_found_out.then_some(WormholeEnd::SetBack));
        // What has a number of the past is never read.
        let read = if again > 3 { 0..5 } else { 0..4 };
        assert_eq!((b.end(), numbers(&b)), (None, read.collect()));
    }
}

/// A server that makes up a side must not make this one take it for the peer.
#[test]
fn only_who_has_the_seed_is_the_peer() {
    let (mut server, mut a, mut b) = lasting();
    let made_up = r#"{"type":"message","side":"made up","phase":"0","body":"00","seqnum":0}"#;
    let waiting = b.line.and_then(|line| server.waiting(line)).unwrap();
    waiting.push(made_up.to_owned());
    b.take(&mut server, 0, 0);
    assert_eq!(b.end(), Some(WormholeEnd::Damaged));
    b.machine.try_again(0, &mut b.rng);
    b.run_step(&mut server, 0);
    say(&mut server, &mut a, 1);
    pass(&mut server, &mut [&mut a, &mut b], 0);
    assert_eq!((b.end(), numbers(&b)), (None, vec![0]));
}

/// The numbers of the mailbox aren't sealed, the phases are.
#[test]
fn a_server_can_not_hide_a_message_behind_the_number_of_another() {
    let (mut server, mut a, mut b) = lasting();
    b.lose(&mut server, 0);
    say(&mut server, &mut a, 3);
    run(&mut server, &mut [&mut a], 0);
    server.stored.remove(1);
    server.stored[1].3 = Some(1);
    pass(&mut server, &mut [&mut b], LATER_MS);
    assert_eq!(
        (b.end(), numbers(&b)),
        (Some(WormholeEnd::Damaged), vec![0])
    );
}
