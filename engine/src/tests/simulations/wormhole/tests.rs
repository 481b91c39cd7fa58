//! Lasting wormholes under faults: the same seeds for each combination of faults.
//!
//! `SEALPOST_WORMHOLE_HISTORIES=n` sets how many, `SEALPOST_WORMHOLE_FIRST=n` from which seed
//! on. A history that goes wrong is told with its seed.

use sealpost_testkit::tier::number_from;

use crate::tests::simulations::histories::Histories;
use crate::tests::simulations::say;
use crate::tests::simulations::wormhole::{Account, Row, run_many};

const HISTORIES: Histories = Histories { gate: 4, full: 40 };

/// The first seed: the same histories in every run, so that a red test says something new.
const FIRST_SEED: u64 = 1;

fn account(row: Row) -> Account {
    let histories = HISTORIES.count("SEALPOST_WORMHOLE_HISTORIES");
    let first = number_from("SEALPOST_WORMHOLE_FIRST").unwrap_or(FIRST_SEED);
    run_many(row, first, histories)
}

fn assert_kept(row: Row) -> Account {
    let account = account(row);
    let line = account.line();
    say(&format!("{}: {line}", row.name()));
    assert!(account.broken.is_empty(), "{}: {line}", row.name());
    assert!(account.sum.said > 20 * account.histories, "{line}");
    assert!(account.sum.crashes > account.histories, "{line}");
    account
}

#[test]
fn each_message_is_handled_once_and_in_order_when_connections_are_lost_and_processes_end() {
    let account = assert_kept(Row::Plain);
    assert_eq!(account.sum.said, account.sum.handled);
}

#[test]
fn each_message_is_handled_once_and_in_order_when_the_mailbox_is_pruned() {
    let account = assert_kept(Row::Pruned);
    assert!(account.sum.forgotten > account.histories);
    assert_eq!(account.sum.said, account.sum.handled);
}

#[test]
fn each_message_is_handled_once_and_in_order_when_the_relay_is_restored() {
    let account = assert_kept(Row::RelayRestored);
    assert!(account.sum.forgotten > account.histories);
    assert_eq!(account.sum.said, account.sum.handled);
}

#[test]
fn each_message_is_handled_once_and_in_order_when_everything_happens_to_the_relay() {
    let account = assert_kept(Row::Both);
    assert_eq!(account.sum.said, account.sum.handled);
}

/// A message that is refused holds up those behind it: nothing overtakes it.
#[test]
fn each_message_is_handled_once_and_in_order_when_there_is_no_room() {
    let account = assert_kept(Row::Full);
    assert!(account.sum.refused > account.histories);
    assert_eq!(account.sum.said, account.sum.handled);
}

#[test]
fn a_side_that_was_set_back_stops_or_has_lost_nothing_that_anybody_saw() {
    let account = assert_kept(Row::SideRestored);
    assert!(account.sum.stopped > 0, "{}", account.line());
}

#[test]
fn the_same_seed_gives_the_same_history() {
    let [one, other] = [0; 2].map(|_| run_many(Row::Both, 7, 3).line());
    assert_eq!(one, other);
}
