//! Links under faults: the same seeds for each combination of faults.
//!
//! `SEALPOST_LINK_HISTORIES=n` sets how many, `SEALPOST_LINK_FIRST=n` from which seed on.
//! `make sim-link` runs for long.

use sealpost_testkit::tier::number_from;

use crate::tests::simulations::histories::Histories;
use crate::tests::simulations::link::{Account, Mutation, Row, Rules, Secrecy, run_many};

const HISTORIES: Histories = Histories {
    gate: 10,
    full: 400,
};

/// Trying the keys makes these histories slower.
const MOVING_KEYS_HISTORIES: Histories = Histories {
    gate: 10,
    full: 200,
};

/// A bound of one in a thousand messages needs several thousand of them to tolerate a few losses.
const RESTORED_HISTORIES: Histories = Histories {
    gate: 20,
    full: 400,
};

/// The first seed: the same histories in every run, so that a red test says something new.
const FIRST_SEED: u64 = 1;

const ENGINE_RULES: [Rules; 2] = [Rules::Product, Rules::MovingKeys];

fn account(row: Row, rules: Rules) -> Account {
    let histories = match rules {
        Rules::MovingKeys if row == Row::ClientsRestored => RESTORED_HISTORIES,
        Rules::MovingKeys => MOVING_KEYS_HISTORIES,
        _ => HISTORIES,
    };
    let histories = histories.count("SEALPOST_LINK_HISTORIES");
    let first = number_from("SEALPOST_LINK_FIRST").unwrap_or(FIRST_SEED);
    let account = run_many(row, rules, first, histories);
    assert_secrecy(rules, &account);
    account
}

/// Links between shells announce no epochs. On the others, copied keys open only what is current.
fn assert_secrecy(rules: Rules, account: &Account) {
    let (line, secrecy) = (account.line(), &account.sum.secrecy);
    assert_eq!(account.sum.unreadable, 0, "{line}");
    if rules == Rules::Product {
        assert_eq!((secrecy.announcing, secrecy.moves), (0, 0), "{line}");
    } else {
        assert!(!secrecy.is_broken(), "{line}");
        assert!(secrecy.moves > 4 * account.histories, "{line}");
        assert!(secrecy.erased > 50 * account.histories, "{line}");
        assert!(secrecy.current_opened > 0, "{line}");
    }
}

/// Nothing lost, nothing stuck, nothing twice, and enough happened to say so.
fn assert_nothing_lost(row: Row) {
    for rules in ENGINE_RULES {
        let account = account(row, rules);
        let line = account.line();
        assert!(account.broken.is_empty(), "{}: {line}", row.name());
        assert_eq!(account.sum.lost, 0, "{}: {line}", row.name());
        assert_eq!(account.sum.repeated, 0, "{}: {line}", row.name());
        assert!(account.sum.sent > 20 * account.histories, "{line}");
        assert!(account.sum.crashes > account.histories, "{line}");
    }
}

#[test]
fn nothing_is_lost_when_requests_are_lost_and_devices_crash() {
    assert_nothing_lost(Row::Plain);
}

#[test]
fn nothing_is_lost_when_the_mailbox_vanishes() {
    assert_nothing_lost(Row::Vanishing);
}

#[test]
fn nothing_is_lost_when_the_relay_is_restored() {
    assert_nothing_lost(Row::RelayRestored);
}

#[test]
fn nothing_is_lost_when_the_mailbox_vanishes_and_the_relay_is_restored() {
    assert_nothing_lost(Row::Both);
}

/// What a device had, and lost by being set back to a copy without it, is gone. Of the rest
/// nothing is, but for what a device wrote under numbers of its past while the relay had been
/// set back as well: the other device can't tell it from what it has long had.
#[test]
fn hardly_more_than_a_device_forgot_is_lost_when_devices_are_restored() {
    for rules in ENGINE_RULES {
        let account = account(Row::ClientsRestored, rules);
        let (line, sum) = (account.line(), &account.sum);
        assert_eq!((sum.stuck, sum.waiting, sum.failed), (0, 0, 0), "{line}");
        assert!(sum.set_back > 0, "{line}");
        assert!(sum.lost - sum.set_back <= sum.sent / 1_000, "{line}");
    }
}

#[test]
fn erased_keys_cost_no_message_when_one_device_is_restored() {
    let account = account(Row::OneClientRestored, Rules::MovingKeys);
    let (line, sum) = (account.line(), &account.sum);
    assert_eq!((sum.stuck, sum.waiting, sum.failed), (0, 0, 0), "{line}");
    assert!(sum.set_back > 0, "{line}");
    assert_eq!((sum.lost, sum.repeated), (sum.set_back, 0), "{line}");
}

fn mutated(mutation: Mutation) -> Secrecy {
    let account = run_many(Row::Plain, Rules::Mutated(mutation), FIRST_SEED, 3);
    assert!(!account.broken.is_empty(), "{mutation:?}");
    account.sum.secrecy
}

#[test]
fn the_check_fails_when_keys_are_not_erased() {
    for mutation in [
        Mutation::KeepsLinkKey,
        Mutation::KeepsOldChains,
        Mutation::KeepsOldSecrets,
    ] {
        assert!(mutated(mutation).erased_opened > 0, "{mutation:?}");
    }
}

#[test]
fn the_check_fails_when_keys_do_not_advance() {
    assert!(mutated(Mutation::NeverAdvances).overdue_opened > 0);
}

/// The naive baseline client under the same faults, to show that they can lose messages.
mod first_rules {
    use super::{Account, FIRST_SEED, HISTORIES, Row, Rules, run_many};

    /// The gate's histories are too few to leave a slot taken.
    fn account(row: Row) -> Account {
        run_many(row, Rules::Seed, FIRST_SEED, HISTORIES.full)
    }

    fn assert_lost_and_stuck(row: Row) {
        let account = account(row);
        assert!(account.sum.lost > account.histories, "{}", account.line());
        assert!(account.sum.stuck > 0, "{}", account.line());
    }

    #[test]
    #[ignore = "slow"]
    fn lose_nothing_when_requests_are_lost_and_devices_crash() {
        let account = account(Row::Plain);
        assert_eq!(account.sum.lost, 0, "{}", account.line());
    }

    #[test]
    #[ignore = "slow"]
    fn lose_messages_when_the_mailbox_vanishes() {
        assert_lost_and_stuck(Row::Vanishing);
    }

    #[test]
    #[ignore = "slow"]
    fn lose_messages_when_the_relay_is_restored() {
        assert_lost_and_stuck(Row::RelayRestored);
    }

    #[test]
    #[ignore = "slow"]
    fn lose_messages_when_the_mailbox_vanishes_and_the_relay_is_restored() {
        assert_lost_and_stuck(Row::Both);
    }

    #[test]
    #[ignore = "slow"]
    fn lose_messages_when_devices_are_restored() {
        assert_lost_and_stuck(Row::ClientsRestored);
    }
}

#[test]
fn the_same_seed_gives_the_same_history() {
    for rules in [Rules::Product, Rules::MovingKeys, Rules::Seed] {
        let [one, other] = [0; 2].map(|_| run_many(Row::ClientsRestored, rules, 7, 3).line());
        assert_eq!(one, other);
    }
}
