//! Messages that the server refuses because it is full or they are too long.

use sealpost_protocol::wormhole::Application;

use super::super::step::{Start, WormholeEnd, WormholeEvent};
use super::super::{WormholeTrouble, timing};
use super::filter::{lasting, say};
use super::peer::{Peer, run, two};

/// Time passes until everything that was put off was tried again.
fn pass(server: &mut super::server::Server, peers: &mut [&mut Peer], from_ms: u64) {
    for step in 0..4 {
        run(server, peers, from_ms + step * 2 * timing::RECONNECT_MAX_MS);
    }
}

fn texts(peer: &Peer) -> Vec<u64> {
    peer.store.arrived.iter().map(|row| row.0).collect()
}

/// There is no room for one, and there is for those behind it.
#[test]
fn nothing_overtakes_a_message_that_there_was_no_room_for() {
    for room in 0..4 {
        let (mut server, mut a, mut b) = lasting();
        b.lose(&mut server, 0);
        server.rows_max = Some(room);
        say(&mut server, &mut a, room + 1);
        server.rows_max = None;
        say(&mut server, &mut a, 2);
        assert_eq!(server.refused, 3, "one had no room, and two came behind it");
        while a.take(&mut server, 0, 0) {}
        assert_eq!(a.machine.trouble(), Some(WormholeTrouble::MailboxFull));
        pass(&mut server, &mut [&mut a, &mut b], timing::RECONNECT_MAX_MS);
        let all: Vec<_> = (0..room as u64 + 3).collect();
        assert_eq!((texts(&b), b.store.missed), (all, 0));
        assert_eq!(a.machine.trouble(), None);
    }
}

#[test]
fn trouble_clears_when_the_echo_of_the_retried_message_is_lost() {
    let (mut server, mut a, mut b) = lasting();
    b.lose(&mut server, 0);
    server.rows_max = Some(0);
    say(&mut server, &mut a, 1);
    while a.take(&mut server, 0, 0) {}
    assert_eq!(a.machine.trouble(), Some(WormholeTrouble::MailboxFull));

    server.rows_max = None;
    let now_ms = a.machine.next_timer().unwrap();
    let stored = server.stored.len();
    a.tick(&mut server, now_ms);
    while server.stored.len() == stored {
        assert!(a.take(&mut server, 0, now_ms));
    }
    a.lose(&mut server, now_ms);
    assert_eq!(a.machine.trouble(), Some(WormholeTrouble::MailboxFull));

    pass(&mut server, &mut [&mut a, &mut b], now_ms);
    assert_eq!((texts(&b), a.machine.trouble()), (vec![0], None));
}

/// What is too long is named, is tried again, and nothing is lost or given up for it.
#[test]
fn a_message_that_the_server_never_takes_is_named_and_kept() {
    let (mut server, mut a, mut b) = lasting();
    say(&mut server, &mut a, 2);
    run(&mut server, &mut [&mut a, &mut b], 0);
    let too_large = Some(WormholeTrouble::TooLarge { number: 2 });
    let mut now_ms = 0;
    let mut waits = Vec::new();
    for by_words in [true, false, true, false, false, false, false, false] {
        // It says so, or goes.
        if by_words {
            server.too_long_from = Some(2);
        }
        if waits.is_empty() {
            say(&mut server, &mut a, 3);
        }
        if by_words {
            while a.line.is_some() && a.take(&mut server, 0, now_ms) {}
        } else {
            a.machine.handle_too_large(now_ms, &mut a.rng);
            a.run_step(&mut server, now_ms);
        }
        assert_eq!((a.line, a.machine.trouble()), (None, too_large));
        let next_ms = a.machine.next_timer().unwrap();
        waits.push(next_ms - now_ms);
        now_ms = next_ms;
        a.tick(&mut server, now_ms);
    }
    assert!(waits[7] >= timing::RECONNECT_MAX_MS / 2, "{waits:?}");
    assert_eq!((a.end(), a.store.outbox.len()), (None, 3));
    assert_eq!(texts(&b), [0, 1], "nothing overtakes it");
    // The server is set otherwise.
    server.too_long_from = None;
    a.lose(&mut server, now_ms);
    pass(&mut server, &mut [&mut a, &mut b], 2 * now_ms);
    assert_eq!(texts(&b), [0, 1, 2, 3, 4]);
    assert_eq!(a.machine.trouble(), None);
}

#[test]
fn by_code_a_message_that_is_too_long_is_an_end_of_its_own() {
    for by_words in [true, false] {
        let (mut server, mut a, mut b) = two(true);
        server.too_long_from = by_words.then_some(0);
        a.say(&mut server, b"long", 0).unwrap();
        if !by_words {
            a.machine.handle_too_large(0, &mut a.rng);
        }
        run(&mut server, &mut [&mut a, &mut b], 0);
        pass(&mut server, &mut [&mut a, &mut b], timing::RECONNECT_MAX_MS);
        assert_eq!(a.end(), Some(WormholeEnd::TooLarge));
        let ended = WormholeEvent::Ended(WormholeEnd::TooLarge);
        assert_eq!(a.events.iter().filter(|e| **e == ended).count(), 1);
        assert!(a.store.is_removed);
        assert_eq!(server.moods, ["errory"]);
    }
    // Before there is a mailbox there is nothing to be too long, and it ends all the same.
    let mut alone = Peer::new(Application::Transfer, Start::Allocate, 1);
    alone.machine.handle_too_large(0, &mut alone.rng);
    assert!(alone.machine.is_over());
}
