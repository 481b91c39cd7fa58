//! Each way in which a wormhole ends, and what it reports to the server.

use sealpost_protocol::wormhole::{Application, WormholeCode};

use super::super::step::{Start, WormholeEffect, WormholeEnd, WormholeEvent};
use super::super::{SendError, timing};
use super::peer::{Peer, run, two};
use super::server::Server;

fn guess(server: &mut Server, code: &str, seed: u64, others: &mut [&mut Peer]) -> Peer {
    let code = WormholeCode::parse(code).unwrap();
    let mut peer = Peer::new(Application::Transfer, Start::Code(code), seed);
    let mut all: Vec<&mut Peer> = others.iter_mut().map(|peer| &mut **peer).collect();
    all.push(&mut peer);
    run(server, &mut all, 0);
    peer
}

#[test]
fn the_same_code_leads_to_messages_in_both_directions_and_a_free_nameplate() {
    for is_ours in [true, false] {
        let (mut server, mut a, mut b) = two(is_ours);
        assert!(server.is_released);
        assert_eq!(a.machine.seed(), b.machine.seed());
        assert!(a.machine.seed().is_some());
        assert_eq!(a.say(&mut server, b"one", 0), Ok(0));
        assert_eq!(b.say(&mut server, b"two", 0), Ok(0));
        run(&mut server, &mut [&mut a, &mut b], 0);
        assert_eq!(a.store.arrived, [(0, b"two".to_vec())]);
        assert_eq!(b.store.arrived, [(0, b"one".to_vec())]);
        assert!(a.events.contains(&WormholeEvent::Stored { number: 0 }));
    }
}

#[test]
fn one_wrong_guess_spends_the_code_and_both_sides_say_so() {
    let mut server = Server::default();
    let mut a = Peer::new(Application::Transfer, Start::Allocate, 1);
    run(&mut server, &mut [&mut a], 0);
    let b = guess(&mut server, "4-wrong-guess-here", 2, &mut [&mut a]);
    for peer in [&a, &b] {
        assert_eq!(peer.end(), Some(WormholeEnd::WrongCode));
        let ended = WormholeEvent::Ended(WormholeEnd::WrongCode);
        assert_eq!(peer.events.iter().filter(|e| **e == ended).count(), 1);
        assert!(peer.store.is_removed && peer.store.arrived.is_empty());
    }
    assert_eq!(server.moods, ["scary", "scary"]);
    // The right code is of no use afterwards: a third side.
    let late = guess(&mut server, &a.code().unwrap().to_text(), 3, &mut []);
    assert_eq!(late.end(), Some(WormholeEnd::Crowded));
}

#[test]
fn three_sides_on_one_code_end_it_for_all_of_them() {
    let (mut server, mut a, mut b) = two(true);
    let code = a.code().unwrap().to_text();
    let third = guess(&mut server, &code, 3, &mut [&mut a, &mut b]);
    for peer in [&third, &a, &b] {
        assert_eq!(peer.end(), Some(WormholeEnd::Crowded));
        let ended = WormholeEvent::Ended(WormholeEnd::Crowded);
        assert_eq!(peer.events.iter().filter(|e| **e == ended).count(), 1);
    }
}

/// A server that doesn't say it ends it for the third, and for whoever comes back.
#[test]
fn a_third_side_that_is_not_said_ends_it_for_whoever_comes_back() {
    let (mut server, mut a, mut b) = two(false);
    let code = a.code().unwrap().to_text();
    let third = guess(&mut server, &code, 3, &mut [&mut a, &mut b]);
    assert_eq!(third.end(), Some(WormholeEnd::Crowded));
    assert_eq!((a.end(), b.end()), (None, None));
    for peer in [&mut a, &mut b] {
        peer.restart(&mut server, 0);
        run(&mut server, &mut [&mut *peer], 0);
        assert_eq!(peer.end(), Some(WormholeEnd::Crowded));
    }
}

/// While a nameplate is held a third side may come, so nothing but the key exchange is said.
#[test]
fn nothing_is_handed_over_before_the_nameplate_is_released() {
    for is_ours in [true, false] {
        let mut server = Server::new(is_ours);
        server.keeps_nameplates = true;
        let mut a = Peer::new(Application::Transfer, Start::Allocate, 1);
        run(&mut server, &mut [&mut a], 0);
        let code = a.code().unwrap().to_text();
        let mut b = guess(&mut server, &code, 2, &mut [&mut a]);
        let is_said = |phase: &str| server.stored.iter().any(|row| row.1 == phase);
        assert!(!is_said("version"));
        assert_eq!(
            a.say(&mut server, b"secret", 0),
            Err(SendError::NotConfirmed)
        );
        if is_ours {
            let third = guess(&mut server, &code, 3, &mut [&mut a, &mut b]);
            for peer in [&third, &a, &b] {
                assert_eq!(peer.end(), Some(WormholeEnd::Crowded));
                assert!(peer.store.arrived.is_empty());
            }
        }
        assert!(server.stored.iter().all(|row| row.1 == "pake"));
    }
}

/// Whoever finds it out may lose the connection in that moment: the other side is shown all the
/// same, on the next one.
#[test]
fn a_wrong_code_is_said_on_both_sides_whenever_a_connection_breaks() {
    for is_ours in [true, false] {
        for (lead, breaks_behind) in (0..80).map(|case| (20 * (case % 2), case / 2)) {
            let mut server = Server::new(is_ours);
            let mut a = Peer::new(Application::Transfer, Start::Allocate, 1);
            run(&mut server, &mut [&mut a], 0);
            let code = WormholeCode::parse("4-wrong-guess-here").unwrap();
            let mut b = Peer::new(Application::Transfer, Start::Code(code), 2);
            // The one may have said everything before the other looks.
            for step in 0..200 {
                b.tick(&mut server, 0);
                b.take(&mut server, 0, 0);
                if step < lead {
                    continue;
                }
                a.tick(&mut server, 0);
                if step - lead == breaks_behind {
                    // What it decides now is saved, and never sent.
                    a.crash = Some(super::peer::Crash::BehindCommit);
                }
                a.take(&mut server, 0, 0);
            }
            for later_ms in [60_000, 120_000] {
                run(&mut server, &mut [&mut a, &mut b], later_ms);
            }
            for peer in [&a, &b] {
                assert_eq!(peer.end(), Some(WormholeEnd::WrongCode), "{breaks_behind}");
                assert!(peer.store.is_removed);
            }
            assert!(server.moods.iter().all(|mood| mood == "scary"));
        }
    }
}

/// Nobody who types the code comes to the mailbox any more: it isn't shown as good.
#[test]
fn a_code_that_the_server_has_forgotten_is_over() {
    for is_ours in [true, false] {
        for is_restarted in [true, false] {
            let mut server = Server::new(is_ours);
            let mut a = Peer::new(Application::Transfer, Start::Allocate, 1);
            run(&mut server, &mut [&mut a], 0);
            // A lost connection alone ends nothing.
            a.lose(&mut server, 0);
            run(&mut server, &mut [&mut a], 60_000);
            assert_eq!(a.end(), None);
            a.lose(&mut server, 60_000);
            server.forget();
            if is_restarted {
                a.restart(&mut server, 60_000);
            }
            run(&mut server, &mut [&mut a], 120_000);
            assert_eq!(a.end(), Some(WormholeEnd::TimedOut), "{is_ours}");
            assert!(a.store.is_removed);
        }
    }
}

/// A wormhole that lasts is made when the server has this side's proof of the code: else the
/// other side never finds out. Until the code is over it is tried again.
#[test]
fn a_wormhole_that_lasts_begins_when_the_other_side_can_find_out() {
    let deadline_ms = timing::CODE_LIFE_MS;
    for is_late in [true, false] {
        let mut server = Server::new(true);
        let mut a = Peer::new(Application::Lasting, Start::Allocate, 1);
        (a.deadline_ms, a.drops_versions) = (Some(deadline_ms), true);
        run(&mut server, &mut [&mut a], 0);
        a.restart(&mut server, 0);
        run(&mut server, &mut [&mut a], 0);
        let start = Start::Code(a.code().unwrap());
        let mut b = Peer::new(Application::Lasting, start, 2);
        // What it says doesn't reach the server from the moment on that it knows the code.
        let mut now_ms = 0;
        for _ in 0..100 {
            a.tick(&mut server, now_ms);
            run(&mut server, &mut [&mut b], now_ms);
            a.take(&mut server, 0, now_ms);
        }
        assert!(a.machine.row().is_confirmed && !a.machine.is_met());
        // Far more than three attempts.
        for _ in 0..8 {
            now_ms += 60_000;
            a.lose(&mut server, now_ms);
            run(&mut server, &mut [&mut a], now_ms);
            assert_eq!((a.end(), a.machine.is_met()), (None, false));
        }
        assert!(!b.machine.row().is_confirmed);
        if is_late {
            run(&mut server, &mut [&mut a], deadline_ms);
            assert_eq!(a.end(), Some(WormholeEnd::TimedOut));
            continue;
        }
        a.drops_versions = false;
        a.lose(&mut server, now_ms);
        for later_ms in [70_000, 100_000] {
            run(&mut server, &mut [&mut a, &mut b], now_ms + later_ms);
        }
        assert!(a.machine.is_met() && b.machine.is_met());
        assert_eq!(
            a.machine.next_timer().map(|at| at > deadline_ms),
            Some(true)
        );
    }
}

/// Three parties on one code are refused on all, whatever it is for.
#[test]
fn three_sides_on_the_code_of_a_wormhole_that_lasts_make_none() {
    let mut server = Server::new(true);
    server.keeps_nameplates = true;
    let mut a = Peer::new(Application::Lasting, Start::Allocate, 1);
    run(&mut server, &mut [&mut a], 0);
    let start = || Start::Code(a.code().unwrap());
    let (start_b, start_c) = (start(), start());
    let mut b = Peer::new(Application::Lasting, start_b, 2);
    run(&mut server, &mut [&mut a, &mut b], 0);
    let mut c = Peer::new(Application::Lasting, start_c, 3);
    run(&mut server, &mut [&mut a, &mut b, &mut c], 0);
    for peer in [&a, &b, &c] {
        assert_eq!(peer.end(), Some(WormholeEnd::Crowded));
        assert!(!peer.machine.is_met());
    }
}

#[test]
fn nobody_comes_in_time() {
    let mut server = Server::default();
    let mut a = Peer::new(Application::Transfer, Start::Allocate, 1);
    run(&mut server, &mut [&mut a], 0);
    let snapshot = super::super::step::WormholeSnapshot {
        row: a.store.row.clone().unwrap(),
        outbox: a.store.outbox.clone(),
    };
    let deadline_ms = Some(timing::CODE_LIFE_MS);
    a.machine = super::super::Wormhole::restore(snapshot, deadline_ms, 0);
    run(&mut server, &mut [&mut a], timing::CODE_LIFE_MS - 1);
    assert_eq!(a.end(), None);
    assert_eq!(
        a.machine.next_timer().map(|at| at <= timing::CODE_LIFE_MS),
        Some(true)
    );
    run(&mut server, &mut [&mut a], timing::CODE_LIFE_MS);
    assert_eq!(a.end(), Some(WormholeEnd::TimedOut));
    assert_eq!(server.moods, ["lonely"]);
    assert_eq!(a.say(&mut server, b"x", 0), Err(SendError::Ended));
}

#[test]
fn cancelling_leaves_at_once_and_done_only_behind_the_last_echo() {
    let (mut server, mut a, mut b) = two(true);
    a.say(&mut server, b"last", 0).unwrap();
    a.close(&mut server, WormholeEnd::Done, 0);
    assert!(server.moods.is_empty(), "the echo hasn't come yet");
    run(&mut server, &mut [&mut a, &mut b], 0);
    assert_eq!(server.moods, ["happy"]);
    assert_eq!(b.store.arrived.len(), 1);
    b.close(&mut server, WormholeEnd::Cancelled, 0);
    assert_eq!(server.moods, ["happy", "errory"]);
}

/// Lets each connection fail, until the wormhole is over; how many there were.
fn count_failed_dials(peer: &mut Peer, now_ms: u64) -> usize {
    let is_connect = |effect: &WormholeEffect| *effect == WormholeEffect::Connect;
    let mut dialled = 0;
    for _ in 0..1_000 {
        let effects = peer.machine.drain().effects;
        dialled += effects.iter().filter(|effect| is_connect(effect)).count();
        if peer.machine.is_over() {
            return dialled;
        }
        peer.machine.handle_lost(now_ms, &mut peer.rng);
        peer.machine.handle_online(now_ms, &mut peer.rng);
    }
    panic!("it dials for ever");
}

/// A server that doesn't answer is dialled for a wormhole that has ended a few times at most,
/// and not at all where there is nothing to leave, whatever the line was doing then.
#[test]
fn a_server_that_does_not_answer_is_not_dialled_for_ever() {
    let ends = [
        WormholeEnd::Cancelled,
        WormholeEnd::TimedOut,
        WormholeEnd::Done,
    ];
    let attempts_max = usize::try_from(timing::CLOSE_ATTEMPTS_MAX).unwrap();
    for end in ends {
        for is_dialling in [true, false] {
            let mut unreached = Peer::new(Application::Transfer, Start::Allocate, 1);
            if is_dialling {
                unreached.machine.handle_timer(0, &mut unreached.rng);
                drop(unreached.machine.drain());
            }
            unreached.machine.close(end, 0, &mut unreached.rng);
            let dialled = count_failed_dials(&mut unreached, 0);
            assert_eq!(dialled, 0, "{end:?} {is_dialling}");
        }
        for is_lost in [true, false] {
            let mut server = Server::default();
            let mut met = Peer::new(Application::Transfer, Start::Allocate, 1);
            run(&mut server, &mut [&mut met], 0);
            assert!(met.machine.row().mailbox.is_some());
            if is_lost {
                met.lose(&mut server, 0);
            }
            met.machine.close(end, 0, &mut met.rng);
            let dialled = count_failed_dials(&mut met, 0);
            assert!((1..=attempts_max).contains(&dialled), "{end:?} {dialled}");
        }
    }
}

#[test]
fn a_server_that_is_not_to_be_used_is_left() {
    let mut rng_peer = Peer::new(Application::Transfer, Start::Allocate, 1);
    let mut server = Server::default();
    rng_peer.tick(&mut server, 0);
    let waiting = server.waiting(rng_peer.line.unwrap()).unwrap();
    waiting[0] = r#"{"type":"welcome","welcome":{"error":"closed for today"}}"#.to_owned();
    rng_peer.take(&mut server, 0, 0);
    let ended = WormholeEvent::Ended(WormholeEnd::Unwelcome);
    assert!(rng_peer.events.contains(&ended));
    assert!(rng_peer.store.is_removed);
}
