//! `make bench NAME=link`: compares the relay's phone mailboxes with etcd in one run.
//!
//! Both servers are children of this process, with their data on the measured disk. `ROUNDS` and
//! `SECONDS_EACH` set the length of the run.
//!
//! etcd does the same work as a mailbox: it answers an HTTP put only once it is on disk, shares a
//! sync among waiting puts, notifies watchers and serves the value. ntfy is the more obvious peer,
//! but it doesn't wait for the disk and isn't packaged for the systems that this runs on.
//!
//! To keep the comparison fair:
//! - each put in flight has its own connection and mailbox (in etcd, a key prefix);
//! - mailboxes are pruned after every [`PRUNE_EVERY`] puts, within the measured time;
//! - the servers take turns within each round, and results are medians of the rounds.

mod etcd;
mod http;
mod relay;
mod watching;

use std::io::Write as _;
use std::time::{Duration, Instant};

use rand_core::Rng as _;
use tokio::task::JoinSet;

use self::etcd::Etcd;
use self::relay::Relay;
use crate::figures::{Cell, column, ratio, spread};
use crate::knobs::Knobs;
use crate::queue::process::Start;
use crate::system_rng;

/// Payloads of 300 B and 60 KiB, as the envelopes that carry them: padded to 256, and 50 more.
const SIZES: [(&str, usize); 2] = [("300 B", 562), ("60 KiB", 61_746)];

/// Concurrent puts.
const DEPTHS: [usize; 3] = [1, 16, 64];

/// Half of what a direction holds.
const PRUNE_EVERY: u64 = 32;

/// One connection that puts into a mailbox of its own.
trait Writer: Send + Sized + 'static {
    /// Stores a body under the next number; it is durable when this returns.
    fn put(&mut self, number: u64, body: &[u8]) -> impl Future<Output = anyhow::Result<()>> + Send;

    /// Deletes everything up to a number.
    fn prune(&mut self, through: u64) -> impl Future<Output = anyhow::Result<()>> + Send;
}

/// A server that is measured.
trait Target {
    /// Its name in the table.
    const NAME: &'static str;
    type Writer: Writer;

    /// A writer whose mailbox nobody used before.
    fn writer(&self) -> impl Future<Output = anyhow::Result<Self::Writer>>;

    /// Latencies from the start of a put until a watcher has fetched it.
    fn watched(
        &self,
        body: &[u8],
        times: usize,
    ) -> impl Future<Output = anyhow::Result<Vec<Duration>>>;
}

/// Measures both servers and prints the table.
///
/// # Errors
///
/// Fails if a server can't be started or measured.
pub fn run() -> anyhow::Result<()> {
    let knobs = Knobs::read()?;
    let runtime = tokio::runtime::Runtime::new()?;
    runtime.block_on(compare(&knobs))
}

async fn compare(knobs: &Knobs) -> anyhow::Result<()> {
    std::fs::create_dir_all(&knobs.folder)?;
    let folder = tempfile::Builder::new()
        .prefix("bench-link-")
        .tempdir_in(knobs.folder.canonicalize()?)?;
    let start = |name| Start {
        name,
        folder: folder.path(),
        is_traced: false,
    };
    let (_relay_server, relay) = Relay::start(&start("relay"))?;
    let (_etcd_server, etcd) = Etcd::start(&start("etcd"))?;
    say(&format!(
        "{:<24} {:<36} {:<36} {}",
        "put, durable before told",
        Relay::NAME,
        Etcd::NAME,
        "ratio of puts"
    ))?;
    for (size, bytes) in SIZES {
        let mut body = vec![0; bytes];
        system_rng().fill_bytes(&mut body);
        for depth in DEPTHS {
            let (mut ours, mut theirs) = (Vec::new(), Vec::new());
            for _ in 0..knobs.rounds {
                ours.push(load(&relay, &body, depth, knobs.seconds).await?);
                theirs.push(load(&etcd, &body, depth, knobs.seconds).await?);
            }
            say(&format!(
                "{:<24} {:<36} {:<36} {:.2}",
                format!("{size}, {depth} in flight"),
                column(&ours),
                column(&theirs),
                ratio(&ours, &theirs),
            ))?;
        }
    }
    watch(&relay, &etcd).await
}

/// How many puts are timed through to a watcher.
const WATCHED: usize = 100;

async fn watch(relay: &Relay, etcd: &Etcd) -> anyhow::Result<()> {
    let mut body = vec![0; SIZES[0].1];
    system_rng().fill_bytes(&mut body);
    let ours = relay.watched(&body, WATCHED).await?;
    let theirs = etcd.watched(&body, WATCHED).await?;
    let text = |times: Vec<Duration>| {
        let (p50, p99) = spread(times);
        format!("p50 {p50:.1} ms, p99 {p99:.1} ms")
    };
    say(&format!(
        "{:<24} {:<36} {:<36}",
        "put, frame, fetched",
        text(ours),
        text(theirs)
    ))
}

/// Puts as fast as they are answered, `depth` at a time.
async fn load<T: Target>(
    target: &T,
    body: &[u8],
    depth: usize,
    time: Duration,
) -> anyhow::Result<Cell> {
    let mut writers = Vec::new();
    for _ in 0..depth {
        writers.push(target.writer().await?);
    }
    let begin = Instant::now();
    let mut writing = JoinSet::new();
    for writer in writers {
        writing.spawn(write(writer, body.to_vec(), begin + time));
    }
    let mut times = Vec::new();
    while let Some(written) = writing.join_next().await {
        times.extend(written??);
    }
    Ok(Cell::new(times, begin.elapsed().as_secs_f64()))
}

async fn write(
    mut writer: impl Writer,
    body: Vec<u8>,
    until: Instant,
) -> anyhow::Result<Vec<Duration>> {
    let mut times = Vec::new();
    let mut number = 0;
    while Instant::now() < until {
        number += 1;
        let begin = Instant::now();
        writer.put(number, &body).await?;
        times.push(begin.elapsed());
        if number % PRUNE_EVERY == 0 {
            writer.prune(number).await?;
        }
    }
    Ok(times)
}

fn say(line: &str) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{line}")?;
    Ok(out.flush()?)
}
