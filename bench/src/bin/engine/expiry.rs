//! The CPU time of expiring many messages at once, beside that of clearing as many.

use std::fs;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_engine::Engine;
use sealpost_engine::clock::SteppedClock;
use sealpost_engine::group::ConversationEvent;
use sealpost_testkit::devices::Home;
use tokio::sync::mpsc;

use crate::log_size::log_bytes;
use crate::report::Report;
use crate::{ROUNDS, median, progress};

const LIFETIME_S: u32 = 60;
const TEXT_BYTES: usize = 60;

/// How many messages with a timer are written in a row.
const BATCH: usize = 100;

pub(crate) async fn measure(report: &mut Report) {
    let few = filled(2_000, 0).await;
    let many = filled(20_000, 0).await;
    let mixed = filled(2_000, 10).await;
    for (name, count, cleared, expired) in [
        ("2,000", 2_000, &few, &few),
        ("20,000", 20_000, &many, &many),
        ("2,000 among 20,000 that stay", 2_000, &few, &mixed),
    ] {
        let (mut clearing, mut expiring) = (Vec::new(), Vec::new());
        for _ in 0..ROUNDS {
            clearing.push(time_deletion(cleared, count, false).await);
            expiring.push(time_deletion(expired, count, true).await);
        }
        let (clearing, expiring) = (median(&mut clearing), median(&mut expiring));
        report.note(&format!("CPU to expire {name}"), expiring);
        report.ratio("  relative to clearing as many", 4.0, expiring, clearing);
        progress(&format!(
            "expiry of {name}: {expiring:.2?}, clearing {clearing:.2?}"
        ));
    }
    let engine = many.try_open(None).await.unwrap();
    engine.unread().await.unwrap();
    let before = cpu_time();
    engine.search("absent", None, 50).await.unwrap();
    report.note(
        "CPU to search 20,000 messages with a timer",
        cpu_time().saturating_sub(before),
    );
    engine.close().await;
}

/// A closed group with `expiring` messages that have a timer, and `factor` times as many without.
async fn filled(expiring: usize, factor: usize) -> Home {
    let (mut home, mut rng) = (Home::new("Laptop"), ChaCha8Rng::seed_from_u64(1));
    home.clock = Arc::new(SteppedClock::new(home.clock.now_ms()));
    let engine = home.try_open(None).await.unwrap();
    for _ in 0..expiring / BATCH {
        for (lifetime_s, count) in [(Some(LIFETIME_S), BATCH), (None, factor * BATCH)] {
            engine.set_timer(lifetime_s).await.unwrap();
            write(&engine, count, &mut rng).await;
        }
    }
    // The WAL is truncated once the search index is complete.
    while log_bytes(&home.database()) > 0 {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    engine.close().await;
    home
}

async fn write(engine: &Engine, count: usize, rng: &mut ChaCha8Rng) {
    let mut letter = || char::from(b"etaoinshrdlcum  "[rng.next_u32() as usize % 16]);
    let text = |_| (0..TEXT_BYTES).map(|_| letter()).collect();
    let texts: Vec<String> = (0..count).map(text).collect();
    let written = texts.iter().map(|text| engine.write_text(text));
    try_join_all(written).await.unwrap();
}

/// Deletes `count` messages in a copy of `home`, by their timer or by clearing the history.
async fn time_deletion(home: &Home, count: usize, expires: bool) -> Duration {
    let mut home = home.copy(true);
    let clock = Arc::new(SteppedClock::new(home.clock.now_ms()));
    home.clock = Arc::<SteppedClock>::clone(&clock);
    let engine = home.try_open(None).await.unwrap();
    let (deleted, mut deletions) = mpsc::unbounded_channel();
    engine.on_conversation_event(move |event| {
        if matches!(event, ConversationEvent::Deleted { .. }) {
            deleted.send(()).unwrap();
        }
    });
    engine.unread().await.unwrap();
    let before = cpu_time();
    if expires {
        clock.advance(u64::from(LIFETIME_S) * 1_000);
        engine.wake();
    } else {
        engine.clear_history().await.unwrap();
    }
    for _ in 0..count {
        deletions.recv().await.unwrap();
    }
    let time = cpu_time().saturating_sub(before);
    engine.close().await;
    time
}

/// The time that the threads of the open groups have run, as Linux reports it.
fn cpu_time() -> Duration {
    let threads = fs::read_dir("/proc/self/task").unwrap().flatten();
    let nanos = threads.filter_map(|thread| {
        let read = |file| fs::read_to_string(thread.path().join(file)).ok();
        read("comm").filter(|name| name.trim() == "sealpost-group")?;
        read("schedstat")?.split(' ').next()?.parse::<u64>().ok()
    });
    Duration::from_nanos(nanos.sum())
}
