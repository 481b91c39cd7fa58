//! Relay programs on a PostgreSQL server of their own. The rules of the endpoints are tested on it
//! by `scripts/test-cluster`.

mod accidents;
mod bucket;
mod faults;
mod manual;
mod migration;
mod pooler;
mod psql;
mod startup;

use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{bail, ensure};
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::NoiseSecret;
use sealpost_testkit::wait::{TIMEOUT, within};
use sealpost_tests::fixtures::cluster::{Cluster, member};
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::postgres::{PASSWORD, Postgres};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use sealpost_tests::fixtures::relay_session::RelaySession;
use sealpost_tests::fixtures::soak::{Plan, run_cluster};

fn key() -> NoiseSecret {
    NoiseSecret::from_bytes([7; 32])
}

fn device() -> NoiseSecret {
    NoiseSecret::from_bytes([9; 32])
}

fn start(dsn: &str) -> anyhow::Result<RelayProcess> {
    let mut relay = member(dsn, &key(), &FILES_ON)?;
    relay.resume()?;
    Ok(relay)
}

/// Runs a command of the relay's program; its output, or its error output if it fails.
fn run(relay: &RelayProcess, arguments: &[&str]) -> Result<String, String> {
    let output = relay
        .command(arguments)
        .output()
        .expect("the program starts");
    let [out, errors] =
        [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
    assert!(
        !out.contains(PASSWORD) && !errors.contains(PASSWORD),
        "{out}{errors}"
    );
    if output.status.success() {
        Ok(out)
    } else {
        Err(errors)
    }
}

/// Checks that a command fails with `cause`, and ends a relay that starts instead.
fn expect_refusal(relay: &RelayProcess, arguments: &[&str], cause: &str) -> anyhow::Result<()> {
    let (mut command, log) = (relay.command(arguments), tempfile::NamedTempFile::new()?);
    command
        .stdout(log.as_file().try_clone()?)
        .stderr(log.as_file().try_clone()?);
    let mut process = OwnedProcess::start("sealpost-relay", command.stdin(Stdio::null()))?;
    let output = wait_until("the command", || {
        let has_ended = !process.is_running();
        let output = std::fs::read_to_string(&log).ok()?;
        (has_ended || output.contains("Stop it with")).then_some(output)
    })?;
    ensure!(output.contains(cause), "{arguments:?}: {output}");
    ensure!(!process.wait(TIMEOUT)?.success());
    Ok(())
}

async fn push(relay: &RelayProcess, envelope: &[u8]) -> anyhow::Result<Result<(), Refusal>> {
    let mut session = RelaySession::push(relay.ports()[1], key().public()).await?;
    let recipient = device().public();
    session
        .say(&Frame::Push {
            recipient,
            envelope,
        })
        .await?;
    match Frame::decode(&within("an answer", session.hear()).await?)? {
        Frame::Ack => Ok(Ok(())),
        Frame::Error(refusal) => Ok(Err(refusal)),
        other => bail!("{other:?}"),
    }
}

async fn receive(relay: &RelayProcess) -> anyhow::Result<RelaySession> {
    Ok(RelaySession::receive(relay.ports()[0], key().public(), &device()).await?)
}

/// The id of the next blob, which must be `expected`.
async fn expect_blob(session: &mut RelaySession, expected: &[u8]) -> anyhow::Result<u64> {
    match Frame::decode(&within("a blob", session.hear()).await?)? {
        Frame::Deliver { blob_id, envelope } if envelope == expected => Ok(blob_id),
        other => bail!("{other:?} instead of {}", expected.escape_ascii()),
    }
}

#[test]
#[ignore = "slow"]
fn cluster_under_load_survives_kills_and_a_failover() {
    let plan = Plan {
        seed: 7,
        time: Duration::from_secs(8),
        between_kills: [300, 900].map(Duration::from_millis),
    };
    let tally = run_cluster(&plan, &mut |line| println!("{line}")).unwrap();
    assert!(tally.is_exact() && tally.acknowledged > 50, "{tally}");
}

#[test]
fn file_arrives_through_rolling_restarts() -> anyhow::Result<()> {
    let mut cluster = Cluster::start(&FILES_ON)?;
    let (sender, recipient) = (Device::new("cli", "Anna")?, Device::new("cli", "Ben")?);
    pair(&sender, &recipient, "Home", &cluster.address.to_text())?;
    let (outbox, inbox) = (tempfile::tempdir()?, tempfile::tempdir()?);
    let (source, target) = (outbox.path().join("film"), inbox.path().join("film"));
    write_random(&source, 64 << 20)?;
    let _receiving = recipient.start(&["tail", "--save-to", &inbox.path().to_string_lossy()])?;
    let mut sending =
        sender.start(&["send", "--file", &source.to_string_lossy(), "--wait", "600"])?;
    wait_until("the first chunk", || {
        let count = cluster.primary.relay_sql("SELECT count(*) FROM chunks");
        count.ok().filter(|count| count != "0")
    })?;
    // Otherwise the transfer could end before its relay's turn.
    sending.freeze(true)?;
    for index in 0..3 {
        ensure!(!target.exists(), "the transfer ended before the restart");
        cluster.restart(index)?;
    }
    sending.freeze(false)?;
    (0..3).try_for_each(|index| cluster.restart(index))?;
    ensure!(sending.wait()?.success(), "{:?}", sending.error()?);
    wait_until("the file", || target.exists().then_some(()))?;
    ensure!(digest(&target)? == digest(&source)?, "the file differs");
    expect_no_chunk_stays(&mut cluster)
}

/// A stopping relay's last writes may land after its upload's chunks were deleted. Those go in a
/// second pass, ten minutes later.
fn expect_no_chunk_stays(cluster: &mut Cluster) -> anyhow::Result<()> {
    wait_until_empty(cluster, "uploads")?;
    wait_until_empty(cluster, "garbage WHERE due_ms = 0")?;
    let late_write = "INSERT INTO chunks SELECT upload, first, '' FROM garbage LIMIT 1
        ON CONFLICT (upload, position) DO UPDATE SET chunk = '' RETURNING 'written'";
    let written = cluster.primary.relay_sql(late_write)?;
    ensure!(written.contains("written"), "no second pass is planned");
    let ten_minutes_later = "UPDATE garbage SET due_ms = due_ms - 600000";
    cluster.primary.relay_sql(ten_minutes_later)?;
    // A relay collects garbage when it starts.
    cluster.restart(0)?;
    wait_until_empty(cluster, "garbage")?;
    wait_until_empty(cluster, "chunks")
}

fn wait_until_empty(cluster: &Cluster, rows: &str) -> anyhow::Result<()> {
    let query = format!("SELECT count(*) FROM {rows}");
    wait_until(&format!("the deletion of {rows}"), || {
        (cluster.primary.relay_sql(&query).ok()? == "0").then_some(())
    })
}
