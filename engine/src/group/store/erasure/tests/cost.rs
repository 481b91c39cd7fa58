//! How many bytes one deletion or expiry writes, including the idle maintenance that follows.

use rand_chacha::ChaCha20Rng;
use rand_core::{Rng as _, SeedableRng as _};

use super::*;

/// How many messages of each kind are erased, one at a time and spread over the history.
const SAMPLES: u64 = 10;

/// How many sentences a long text has.
const LONG: u64 = 16;

/// How many bytes this thread has passed to `write` calls.
fn bytes_written() -> u64 {
    let counters = std::fs::read_to_string("/proc/thread-self/io").unwrap();
    let mut lines = counters.lines();
    let written = lines.find_map(|line| line.strip_prefix("wchar: "));
    written.unwrap().parse().unwrap()
}

/// A text of about 60 bytes. Its words are random, so that its trigrams are all over the index.
fn sentence(rng: &mut ChaCha20Rng) -> String {
    let mut letter = || char::from(b"etaoinshrdlucmfwypvbgk"[rng.next_u32() as usize % 22]);
    let words = (0..10).map(|_| String::from_iter([(); 5].map(|()| letter())));
    Vec::from_iter(words).join(" ")
}

/// The mean number of bytes that erasing one text writes.
#[derive(Debug)]
struct Costs {
    deletion: u64,
    long_deletion: u64,
    expiry: u64,
}

fn costs_among(count: u64) -> Costs {
    let (home, author) = (Home::new(), Author::new());
    let (mut store, mut rng) = (home.open(), ChaCha20Rng::seed_from_u64(1));
    let spacing = count / SAMPLES;
    let (short, long, expiring) = (1, 2, 3);
    let texts = (1..=count).map(|number| {
        let sentences = if number % spacing == long { LONG } else { 1 };
        let text = String::from_iter((0..sentences).map(|_| sentence(&mut rng)));
        let (mut row, mut attributes) = (author.text(number, &text), Attributes::default());
        attributes.lifetime_s = (number % spacing == expiring).then_some(5);
        row.body = attributes.add_to(&row.body);
        Change::MessageStored(row)
    });
    apply_all(&mut store, texts);
    idle(&mut store);
    let mut cost = |kind| {
        let before = bytes_written();
        for position in (0..SAMPLES).map(|sample| sample * spacing + kind) {
            store.next_vacuum = None;
            apply_all(&mut store, [Change::MessageDeleted { position }]);
            idle(&mut store);
        }
        (bytes_written() - before) / SAMPLES
    };
    Costs {
        deletion: cost(short),
        long_deletion: cost(long),
        expiry: cost(expiring),
    }
}

fn assert_at_most_doubled_at_ten_times(count: u64) {
    let (small, large) = (costs_among(count), costs_among(10 * count));
    println!("{small:?}, and at ten times the size {large:?}");
    assert!(large.deletion <= 2 * small.deletion);
    assert!(large.expiry <= 2 * small.expiry);
    // Each trigram rewrites one leaf of the index, and in a small index many share a leaf. So the
    // cost of a long text may grow more with the history, but never beyond that of its sentences.
    assert!(large.long_deletion <= LONG * small.deletion);
}

#[test]
fn erasing_writes_at_most_twice_as_much_among_10_000_texts_as_among_1_000() {
    assert_at_most_doubled_at_ten_times(1_000);
}

#[test]
#[ignore = "slow"]
fn erasing_writes_at_most_twice_as_much_among_50_000_texts_as_among_5_000() {
    assert_at_most_doubled_at_ten_times(5_000);
}
