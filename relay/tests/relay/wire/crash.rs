//! Kills the relay program at random times during pushes and deliveries. Every acknowledged blob
//! must survive, and be delivered in order and only to its recipient.
//!
//! `SEALPOST_CRASH_ROUNDS` kills more often; `SEALPOST_CRASH_SEED` chooses other moments and sizes.
//! A seed doesn't determine how the system schedules them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use sealpost_protocol::key::NoisePublic;
use sealpost_relay::key_file;
use sealpost_testkit::tier::number_from;
use sealpost_testkit::wait::until;

use super::program::{Running, run_command};
use crate::peer::client::{Said, Session, device, envelope, number_of};

const ROUNDS: u64 = 8;
const SENDERS: u64 = 4;
const RECIPIENTS: u8 = 4;

/// This recipient is connected when the relay is killed, and acknowledges every other blob.
const TAKER: u8 = 0;

/// The size of the range of envelope numbers that each sender gets in each round.
const NUMBERS_PER_SENDER: u64 = 1_000_000;

/// The minimum number of acknowledged pushes before a kill, so that each round is meaningful.
const ACKNOWLEDGED_PER_ROUND_MIN: usize = 250;

/// How many pushes a sender pipelines, which is the same as for a real device.
const IN_FLIGHT: u64 = 32;

type Numbers = BTreeMap<u8, BTreeSet<u64>>;

/// The numbers of the envelopes that were acknowledged, sent and delivered, by recipient.
#[derive(Default)]
struct Ledger {
    acknowledged: Numbers,
    sent: Numbers,
    delivered: Numbers,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_acknowledged_blob_is_lost_when_the_relay_is_killed() {
    let rounds = number_from("SEALPOST_CRASH_ROUNDS").unwrap_or(ROUNDS);
    let seed = number_from("SEALPOST_CRASH_SEED").unwrap_or(1);
    println!("SEALPOST_CRASH_SEED={seed} SEALPOST_CRASH_ROUNDS={rounds}");
    let mut rng = Rng::new(seed);
    let folder = tempfile::tempdir().unwrap();
    let mut ledger = Ledger::default();
    for round in 0..rounds {
        run_and_kill(folder.path(), round, &mut rng, &mut ledger).await;
    }
    let acknowledged = count(&ledger.acknowledged);
    println!("{acknowledged} acknowledged in {rounds} rounds");
    let expected = rounds as usize * ACKNOWLEDGED_PER_ROUND_MIN;
    assert!(acknowledged >= expected, "only {acknowledged} were pushed");
    drain(folder.path(), &mut ledger).await;
    for (to, acknowledged) in &ledger.acknowledged {
        let lost: Vec<_> = acknowledged.difference(&ledger.delivered[to]).collect();
        assert!(lost.is_empty(), "lost by recipient {to}: {lost:?}");
    }
}

async fn run_and_kill(folder: &Path, round: u64, rng: &mut Rng, ledger: &mut Ledger) {
    let mut running = start(folder);
    let key = relay_key(folder);
    let answered = Arc::new(AtomicUsize::new(0));
    let senders: Vec<_> = (0..SENDERS)
        .map(|sender| {
            let first = (round * SENDERS + sender) * NUMBERS_PER_SENDER;
            let rng = Rng::new(rng.next());
            let answered = Arc::clone(&answered);
            tokio::spawn(push_until_killed(
                running.push_port,
                key,
                first,
                rng,
                answered,
            ))
        })
        .collect();
    let taker = tokio::spawn(take_until_killed(running.receive_port, key));
    // Wait for a count instead of a time, so that a slow disk is tested just as thoroughly.
    let enough = ACKNOWLEDGED_PER_ROUND_MIN + rng.next() as usize % ACKNOWLEDGED_PER_ROUND_MIN;
    until("enough is acknowledged", || {
        answered.load(Relaxed) >= enough
    })
    .await;
    tokio::time::sleep(Duration::from_millis(rng.next() % 300)).await;
    running.child.kill().unwrap();
    running.child.wait().unwrap();
    for sender in senders {
        let (acknowledged, sent) = sender.await.unwrap();
        merge(&mut ledger.acknowledged, acknowledged);
        merge(&mut ledger.sent, sent);
    }
    let taken = taker.await.unwrap();
    assert_sent_to(ledger, TAKER, &taken);
    ledger.delivered.entry(TAKER).or_default().extend(taken);
}

fn start(folder: &Path) -> Running {
    let mut command = run_command(folder);
    command
        .env("TRUESEAL_RELAY_PUSH_RATE", "1000000")
        .env("TRUESEAL_RELAY_PUSH_BURST", "1000000");
    command.env("TRUESEAL_RELAY_INBOX_MAX_BLOBS", "10000000");
    Running::start(&mut command)
}

/// The key is made by the first start and stays the same over every kill.
fn relay_key(folder: &Path) -> NoisePublic {
    let key = key_file::load(&folder.join("data/keypair.hex"));
    key.unwrap().public()
}

/// Keeps pushes in flight to changing recipients until the connection breaks.
async fn push_until_killed(
    port: u16,
    key: NoisePublic,
    first: u64,
    mut rng: Rng,
    counter: Arc<AtomicUsize>,
) -> (Numbers, Numbers) {
    let (mut acknowledged, mut sent) = (Numbers::new(), Numbers::new());
    let Ok(mut session) = Session::push_to(port, key).await else {
        return (acknowledged, sent);
    };
    let recipient_of = |number: u64| (number % u64::from(RECIPIENTS)) as u8;
    for number in first.. {
        let to = recipient_of(number);
        sent.entry(to).or_default().insert(number);
        // Mostly small, and now and then as large as they come.
        let bytes = match rng.next() % 32 {
            0 => 61_000,
            _ => rng.next() % 4_000,
        };
        let blob = envelope(number, bytes as usize);
        if session.say_push(device(to).public(), &blob).await.is_err() {
            break;
        }
        let Some(answered) = number.checked_sub(IN_FLIGHT).filter(|n| *n >= first) else {
            continue;
        };
        match session.hear().await {
            Ok(answer) => assert_eq!(answer, Said::Ack),
            Err(_) => break,
        }
        let to = recipient_of(answered);
        acknowledged.entry(to).or_default().insert(answered);
        counter.fetch_add(1, Relaxed);
    }
    (acknowledged, sent)
}

/// Receives until the connection breaks, and acknowledges every other blob.
async fn take_until_killed(port: u16, key: NoisePublic) -> BTreeSet<u64> {
    let mut taken = BTreeSet::new();
    let Ok(mut session) = Session::receive_from(port, key, &device(TAKER)).await else {
        return taken;
    };
    let mut order = Order::default();
    while let Ok(said) = session.hear().await {
        let Said::Deliver(blob_id, blob) = said else {
            panic!("a blob was expected, not {said:?}");
        };
        let number = number_of(&blob);
        order.assert_next(blob_id, number);
        taken.insert(number);
        let acknowledgement = sealpost_protocol::frame::Frame::DeliverAck { blob_id };
        if taken.len() % 2 == 0 && session.say(&acknowledgement).await.is_err() {
            break;
        }
    }
    taken
}

/// Reads every inbox to its end, so that unexpected blobs are detected too.
async fn drain(folder: &Path, ledger: &mut Ledger) {
    let running = start(folder);
    let key = relay_key(folder);
    for to in 0..RECIPIENTS {
        let mut session = Session::receive_from(running.receive_port, key, &device(to))
            .await
            .unwrap();
        let mut delivered = BTreeSet::new();
        let mut order = Order::default();
        // A push may have been stored without being acknowledged, so the ledger can't show where
        // the inbox ends. A sentinel blob marks the end.
        let last = close_inbox(&running, key, to).await;
        loop {
            let (blob_id, blob) = session.hear_blob().await;
            let number = number_of(&blob);
            if number == last {
                break;
            }
            order.assert_next(blob_id, number);
            delivered.insert(number);
        }
        assert_sent_to(ledger, to, &delivered);
        ledger.delivered.entry(to).or_default().extend(delivered);
    }
}

/// Pushes a sentinel blob to the end of the inbox, and returns its number.
async fn close_inbox(running: &Running, key: NoisePublic, to: u8) -> u64 {
    let mut session = Session::push_to(running.push_port, key).await.unwrap();
    let last = envelope(u64::MAX, 8);
    assert_eq!(session.store(device(to).public(), &last).await, Said::Ack);
    u64::MAX
}

/// Arrival order within one session: ids grow, and each sender's numbers too.
#[derive(Default)]
struct Order {
    last_id: Option<u64>,
    last_of_sender: BTreeMap<u64, u64>,
}

impl Order {
    fn assert_next(&mut self, blob_id: u64, number: u64) {
        let last = self.last_id.replace(blob_id);
        assert!(last.is_none_or(|last| last < blob_id), "ids out of order");
        let sender = number / NUMBERS_PER_SENDER;
        let last = self.last_of_sender.insert(sender, number);
        assert!(
            last.is_none_or(|last| last < number),
            "{number} is repeated or out of order"
        );
    }
}

fn assert_sent_to(ledger: &Ledger, to: u8, delivered: &BTreeSet<u64>) {
    let nothing = BTreeSet::new();
    let sent = ledger.sent.get(&to).unwrap_or(&nothing);
    let foreign: Vec<_> = delivered.difference(sent).collect();
    assert!(foreign.is_empty(), "recipient {to} got {foreign:?}");
}

fn merge(all: &mut Numbers, more: Numbers) {
    for (to, numbers) in more {
        all.entry(to).or_default().extend(numbers);
    }
}

fn count(numbers: &Numbers) -> usize {
    numbers.values().map(BTreeSet::len).sum()
}

/// Xorshift: the same numbers for the same seed everywhere.
struct Rng(u64);

impl Rng {
    fn new(seed: u64) -> Self {
        Self(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1)
    }

    fn next(&mut self) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0
    }
}
