//! `make bench NAME=wormhole`: compares the relay with the Python mailbox server in one run.
//!
//! Both servers are children of this process, with their databases on the measured disk. `ROUNDS`
//! and `SECONDS_EACH` set the length of the run.
//!
//! To keep the comparison fair:
//! - in each mailbox, one side adds a message of [`BODY_BYTES`] and waits until both sides have
//!   it, in a loop;
//! - the clients use less CPU than either server: they build frames without a library and read no
//!   more of a response than they need;
//! - the servers take turns within each round, and results are medians of the rounds.

mod client;

use std::io::Write as _;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use tokio::task::JoinSet;

use self::client::Client;
use crate::figures::{Cell, column, ratio};
use crate::knobs::Knobs;
use crate::queue::process::{self, Server, Start};

/// Numbers of mailboxes, each with one message in flight.
const MAILBOXES: [usize; 4] = [1, 16, 64, 256];

/// Bytes of a message; twice as many as hex, as clients send them.
const BODY_BYTES: usize = 150;

/// Idle connections.
const IDLE: [usize; 2] = [1_000, 10_000];

/// Raised limits, so that those meant for one user don't throttle the load.
const RAISED: [(&str, &str); 6] = [
    ("WEB_MAX_CONNECTIONS", "20000"),
    ("WEB_MAX_CONNECTIONS_PER_ADDRESS", "20000"),
    ("WORMHOLE_CONNECTION_RATE", "1000000"),
    ("WORMHOLE_CLAIM_RATE", "1000000"),
    ("STORE_MAX_BYTES", "1000000000000"),
    ("STORE_MIN_FREE_BYTES", "0"),
];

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
        .prefix("bench-wormhole-")
        .tempdir_in(knobs.folder.canonicalize()?)?;
    let start = |name| Start {
        name,
        folder: folder.path(),
        is_traced: false,
    };
    let (relay, ours) = relay(&start("relay"))?;
    let (python, theirs) = python(&start("python"))?;
    say(&format!(
        "{:<28} {:<36} {:<36} {}",
        "added until both have it", "Sealpost relay", "Python server", "ratio of messages"
    ))?;
    for mailboxes in MAILBOXES {
        let (mut our, mut their) = (Vec::new(), Vec::new());
        for round in 0..knobs.rounds {
            our.push(load(ours, (mailboxes, round), knobs.seconds).await?);
            their.push(load(theirs, (mailboxes, round), knobs.seconds).await?);
        }
        say(&format!(
            "{:<28} {:<36} {:<36} {:.1}",
            format!("300 B, {mailboxes} mailboxes"),
            column(&our),
            column(&their),
            ratio(&our, &their),
        ))?;
    }
    // Use fresh servers, so that memory left over from the load isn't counted.
    drop((relay, python));
    let (server, port) = self::relay(&start("relay-bound"))?;
    idle("the relay, bound", &server, (port, false)).await?;
    let (server, port) = self::relay(&start("relay-open"))?;
    idle("the relay, with a mailbox each", &server, (port, true)).await?;
    // Opening 10,000 mailboxes would take the Python server minutes.
    let (server, port) = self::python(&start("python-bound"))?;
    idle("the Python server, bound", &server, (port, false)).await
}

fn relay(start: &Start<'_>) -> anyhow::Result<(Server, u16)> {
    let own = std::env::current_exe()?;
    let port = process::free_port()?;
    let mut command = Command::new(own.with_file_name("sealpost-relay"));
    command.args(["run", "--no-config", "--listen-health", "off"]);
    command.args(["--log", "error", "--listen-receive", "127.0.0.1:0"]);
    command.args(["--listen-push", "127.0.0.1:0"]);
    command.arg("--data-dir").arg(start.folder.join(start.name));
    command.env("TRUESEAL_RELAY_LISTEN_WEB", format!("127.0.0.1:{port}"));
    for (name, value) in RAISED {
        command.env(format!("TRUESEAL_RELAY_{name}"), value);
    }
    let mut server = Server::start(&command, start)?;
    server.wait_for(port)?;
    Ok((server, port))
}

fn python(start: &Start<'_>) -> anyhow::Result<(Server, u16)> {
    let port = process::free_port()?;
    let mut command = Command::new("twist");
    command.args(["wormhole-mailbox", "--port"]);
    command.arg(format!("tcp:{port}:interface=127.0.0.1"));
    let database = start.folder.join(format!("{}.db", start.name));
    command.arg(format!("--channel-db={}", database.display()));
    let mut server = Server::start(&command, start).context("the Python server isn't installed")?;
    server.wait_for(port)?;
    Ok((server, port))
}

/// Two sides that have a mailbox open.
async fn pair(port: u16, name: &str) -> anyhow::Result<(Client, Client)> {
    let mut author = Client::connect(port).await?;
    author.settle("author", Some(name)).await?;
    let mut reader = Client::connect(port).await?;
    reader.settle("reader", Some(name)).await?;
    Ok((author, reader))
}

async fn load(
    port: u16,
    (mailboxes, round): (usize, usize),
    time: Duration,
) -> anyhow::Result<Cell> {
    let mut pairs = Vec::new();
    for number in 0..mailboxes {
        pairs.push(pair(port, &format!("{mailboxes} {round} {number}")).await?);
    }
    let begin = Instant::now();
    let mut working = JoinSet::new();
    for (author, reader) in pairs {
        working.spawn(exchange(author, reader, begin + time));
    }
    let mut times = Vec::new();
    while let Some(done) = working.join_next().await {
        times.extend(done??);
    }
    Ok(Cell::new(times, begin.elapsed().as_secs_f64()))
}

async fn exchange(
    mut author: Client,
    mut reader: Client,
    until: Instant,
) -> anyhow::Result<Vec<Duration>> {
    let body = "00".repeat(BODY_BYTES);
    let mut times = Vec::new();
    while Instant::now() < until {
        let phase = times.len();
        let add = format!(r#"{{"type":"add","phase":"{phase}","body":"{body}"}}"#);
        let begin = Instant::now();
        author.say(&add).await?;
        reader.hear(b"\"message\"").await?;
        times.push(begin.elapsed());
        author.hear(b"\"message\"").await?;
    }
    Ok(times)
}

async fn idle(name: &str, server: &Server, (port, is_open): (u16, bool)) -> anyhow::Result<()> {
    // Warm up, so that shared allocations aren't counted.
    let mut clients = Vec::new();
    for number in 0..32 {
        clients.push(pair(port, &format!("first {number}")).await?.0);
    }
    let before = server.probe.usage().resident_bytes;
    let mut idle = Vec::new();
    for count in IDLE {
        while idle.len() < count {
            let number = idle.len();
            let mut client = Client::connect(port).await?;
            let side = number.to_string();
            let mailbox = is_open.then(|| format!("idle {number}"));
            client.settle(&side, mailbox.as_deref()).await?;
            idle.push(client);
        }
        let after = server.probe.usage().resident_bytes;
        #[expect(clippy::cast_precision_loss, reason = "a figure of three digits")]
        let each = after.saturating_sub(before) as f64 / count as f64 / 1_024.0;
        say(&format!(
            "{count:>6} idle connections of {name}: {each:.1} KiB each"
        ))?;
    }
    Ok(())
}

fn say(line: &str) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{line}")?;
    Ok(out.flush()?)
}
