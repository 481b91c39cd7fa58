//! Both sides of a file exchange, joined by their encoded messages.

use proptest::prelude::*;
use zeroize::Zeroizing;

use super::FileFailure::*;
use super::*;
use crate::core::wormhole::WormholeEnd;

fn offer() -> Offer {
    Offer::file("a.txt".to_owned(), 3)
}

fn hear(side: &mut FileExchange, message: &[u8]) {
    let (number, plaintext) = (0, Zeroizing::new(message.to_vec()));
    side.handle_event(&WormholeEvent::Arrived { number, plaintext }, 0);
}

/// Delivers the messages among a side's actions, and returns the actions.
fn deliver(from: &mut FileExchange, to: &mut FileExchange) -> Vec<Action> {
    let actions = from.drain();
    for action in &actions {
        let message = match action {
            Action::Listen(_) => FileMessage::Transit(Hints::default()).encode(),
            Action::Send(message) => message.encode(),
            Action::SendError(reason) => Transfer::Refused((*reason).to_owned()).encode(),
            Action::Start(_) | Action::Stop => continue,
        };
        hear(to, &message);
    }
    actions
}

fn offered() -> [FileExchange; 2] {
    let (mut sender, mut recipient) = (FileExchange::sender(offer()), FileExchange::recipient());
    sender.handle_event(&WormholeEvent::PeerFound, 0);
    assert_eq!(sender.drain(), []);
    sender.handle_event(&WormholeEvent::Confirmed, 0);
    recipient.handle_event(&WormholeEvent::Confirmed, 0);
    let expected = [
        Action::Listen(Role::Sender),
        Action::Send(FileMessage::Offer(offer())),
    ];
    assert_eq!(deliver(&mut sender, &mut recipient), expected);
    [sender, recipient]
}

fn running() -> [FileExchange; 2] {
    let [mut sender, mut recipient] = offered();
    recipient.accept();
    deliver(&mut recipient, &mut sender);
    assert_eq!(sender.drain(), [Action::Start(Hints::default())]);
    [sender, recipient]
}

#[test]
fn recipient_reveals_and_dials_nothing_before_it_accepts() {
    let [_, mut recipient] = offered();
    hear(&mut recipient, &FileMessage::Accepted.encode());
    assert_eq!(recipient.drain(), []);
    recipient.accept();
    let expected = [
        Action::Listen(Role::Receiver),
        Action::Send(FileMessage::Accepted),
        Action::Start(Hints::default()),
    ];
    assert_eq!(recipient.drain(), expected);
}

#[test]
fn second_offer_does_not_replace_the_one_that_was_shown() {
    let [_, mut recipient] = offered();
    let other = FileMessage::Offer(Offer::file("b.exe".to_owned(), 9));
    hear(&mut recipient, &other.encode());
    assert_eq!(recipient.open_offer(), Some(&offer()));
}

#[test]
fn text_is_left_to_the_hand_over_and_an_unknown_offer_is_refused() {
    let mut recipient = FileExchange::recipient();
    hear(&mut recipient, br#"{"offer":{"message":"hello"}}"#);
    hear(&mut recipient, br#"{"error":"no"}"#);
    assert_eq!(recipient.state(), State::Watching);
    hear(&mut recipient, br#"{"offer":{"stream":{}}}"#);
    assert_eq!(
        recipient.state(),
        State::Ended(Ok(HandOverEnd::UnusableHere))
    );
    assert_eq!(recipient.drain(), [Action::SendError(UNKNOWN_OFFER)]);
}

#[test]
fn unanswered_offer_expires_on_both_sides() {
    let [mut sender, mut recipient] = offered();
    sender.handle_timer(OFFER_LIFE_MS - 1);
    assert_eq!(sender.next_timer(), Some(OFFER_LIFE_MS));
    sender.handle_timer(OFFER_LIFE_MS);
    deliver(&mut sender, &mut recipient);
    for side in [sender, recipient] {
        assert_eq!(side.state(), State::Ended(Ok(HandOverEnd::Silent)));
    }
}

#[test]
fn end_of_the_wormhole_ends_an_offer_but_no_transfer() {
    for end in WormholeEnd::ALL {
        for mut side in offered() {
            side.handle_event(&WormholeEvent::Ended(end), 0);
            assert!(matches!(side.state(), State::Ended(Ok(end)) if end != HandOverEnd::Done));
        }
        for mut side in running() {
            side.handle_event(&WormholeEvent::Ended(end), 0);
            side.handle_timer(u64::MAX);
            assert_eq!((side.state(), side.drain()), (State::Running, vec![]));
        }
    }
}

#[test]
fn both_sides_report_the_cause_whichever_notices_first() {
    for (here, there) in [
        (DiskFull, PeerDiskFull),
        (WrongDigest, WrongDigest),
        (Damaged, Damaged),
        (TooLarge, TooLarge),
        (Source, FailedAtPeer),
        (Destination, FailedAtPeer),
    ] {
        for is_loss_first in [false, true] {
            let [mut peer, mut failing] = running();
            if is_loss_first {
                peer.handle_job_end(Err(ConnectionLost), 0);
                deliver(&mut peer, &mut failing);
            }
            failing.handle_job_end(Err(here), 0);
            deliver(&mut failing, &mut peer);
            if !is_loss_first {
                assert_eq!(peer.drain(), [Action::Stop]);
                peer.handle_job_end(Err(ConnectionLost), 0);
            }
            assert_eq!(failing.state(), State::Ended(Err(here)));
            assert_eq!(peer.state(), State::Ended(Err(there)));
        }
    }
}

#[test]
fn refusal_of_release_0_2_counts_as_declined() {
    assert_eq!(
        FileFailure::of_peer("only texts are received here"),
        Declined
    );
}

#[test]
fn lost_connection_is_reported_when_no_reason_comes() {
    let [mut sender, _] = running();
    sender.handle_job_end(Err(ConnectionLost), 0);
    assert_eq!(sender.next_timer(), Some(REASON_TIMEOUT_MS));
    sender.handle_timer(REASON_TIMEOUT_MS);
    assert_eq!(sender.state(), State::Ended(Err(ConnectionLost)));
}

#[test]
fn cancelling_after_the_files_are_saved_still_reports_success() {
    let [_, mut recipient] = running();
    recipient.cancel();
    recipient.handle_job_end(Ok(()), 0);
    assert_eq!(recipient.state(), State::Ended(Ok(HandOverEnd::Done)));
}

proptest! {
    #[test]
    fn job_starts_once_and_the_exchange_outlives_it(
        is_sender: bool,
        inputs in prop::collection::vec(0..8_u8, 0..12),
    ) {
        let [sender, recipient] = offered();
        let mut side = if is_sender { sender } else { recipient };
        let mut starts = 0;
        for input in inputs {
            let before = side.state();
            match input {
                0 => side.accept(),
                1 => side.refuse(Declined),
                2 => side.cancel(),
                3 => side.handle_timer(u64::MAX),
                4 => hear(&mut side, &FileMessage::Accepted.encode()),
                5 => hear(&mut side, &FileMessage::Offer(offer()).encode()),
                6 => hear(&mut side, br#"{"error":"no"}"#),
                _ => hear(&mut side, &Transfer::Received.encode()),
            }
            let actions = side.drain();
            starts += actions.iter().filter(|one| matches!(one, Action::Start(_))).count();
            let has_job = matches!(side.state(), State::Running | State::Stopping(_));
            prop_assert_eq!(starts, usize::from(has_job));
            if matches!(before, State::Ended(_)) {
                prop_assert!(side.state() == before && actions.is_empty());
            }
        }
    }
}
