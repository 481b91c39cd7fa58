//! What reaches the relay: every kind of message wrapped, large bodies, and nothing while idle.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::repair::RepairFields;
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::kept_data::{receive, texts};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::FILES_ON;
use sealpost_tests::fixtures::relay_store::wrappers;
use sealpost_tests::fixtures::stepped_clock::DAY;

use super::{ROTATION_MINUTES, Scene, send};

/// A silence that outlasts the delays of receipts, queries and run markers.
const QUIET: Duration = Duration::from_secs(7);

#[test]
fn commands_wrap_texts_edits_files_and_history() -> Result<()> {
    every_kind_is_wrapped(false)
}

#[test]
#[ignore = "slow"]
fn daemons_wrap_texts_edits_files_and_history() -> Result<()> {
    every_kind_is_wrapped(true)
}

fn every_kind_is_wrapped(has_daemons: bool) -> Result<()> {
    let scene = Scene::unpaired(&FILES_ON)?;
    let daemons = has_daemons.then(|| scene.start_daemons()).transpose()?;
    let [anna, ben] = &scene.devices;
    anna.run_well(&["group", "new", "Home", "--relay", &scene.relay.address()?])?;
    send(anna, "before Ben")?;
    let mut inviting = anna.start(&["pair", "--accept", "--history", "all"])?;
    let invitation = inviting.wait_for("invitation")?;
    ben.run_well(&[
        "join",
        invitation["link"].as_str().context("no link")?,
        "--yes",
    ])?;
    ensure!(inviting.wait()?.success(), "pairing failed");
    receive(ben, "Home", 1)?;

    send(ben, "question")?;
    anna.run_well(&["edit", &send(anna, "answer")?, "corrected"])?;
    let file = anna.folder().join("report.pdf");
    write_random(&file, 10_000)?;
    anna.run_well(&["send", "--file", &file.to_string_lossy()])?;
    ben.assert_saves(&file)?;
    assert_eq!(
        texts(ben, "Home")?[..3],
        ["before Ben", "question", "corrected"]
    );
    drop(daemons);

    scene.assert_all_wrapped()?;
    let ([anna, ben], blobs) = (scene.steal()?, scene.store.recorded()?);
    let wrapped = ben.wrapped_contents(&blobs, &scene.secrets(&ben)?, &anna);
    for content in ["history", "text answer", "edit corrected", "files"] {
        assert!(wrapped.contains(content), "{content} is not in {wrapped:?}");
    }
    scene.assert_no_issues()
}

#[test]
#[ignore = "slow"]
fn relay_with_the_lowest_size_limit_carries_bodies_up_to_it() -> Result<()> {
    let scene = Scene::paired(&[("TRUESEAL_RELAY_MAX_BODY_BYTES", "8192")])?;
    let [anna, ben] = &scene.devices;
    // A whole wrapper fits up to about 7,200 bytes of text, and a split one beyond the limit.
    let fitting = [7_000, 7_500, 8_192, 8_360, 1].map(|bytes| "x".repeat(bytes));
    for text in &fitting {
        send(anna, text)?;
    }
    receive(ben, "Home", fitting.len())?;
    scene.assert_no_issues()?;

    let refused = anna.run(&["send", &"x".repeat(9_000), "--wait", "50"])?;
    assert_eq!(refused.error.unwrap_or_default()["code"], "send-failed");
    let issues = anna.run_well(&["issues"])?;
    let issues: Vec<_> = issues.iter().map(|issue| &issue["issue"]).collect();
    assert_eq!(issues, ["sendFailed.tooLarge"]);
    send(anna, "afterwards")?;
    receive(ben, "Home", fitting.len() + 1)?;
    let mut received = texts(ben, "Home")?;
    assert_eq!(received.pop().as_deref(), Some("afterwards"));
    ensure!(received == fitting, "texts are lost or out of order");
    assert!(ben.run_well(&["issues"])?.is_empty());
    scene.assert_all_wrapped()
}

#[test]
#[ignore = "slow"]
fn idle_group_sends_only_one_probe_per_start() -> Result<()> {
    let mut scene = Scene::paired(&[])?;
    scene.both_send("the last text")?;
    // An unconfirmed text would be wrapped again to the new prekey, which is then replaced too.
    run_until_quiet(&scene)?;
    // The used prekeys are replaced once.
    scene.step_clocks(ROTATION_MINUTES)?;
    run_until_quiet(&scene)?;

    scene.store.start_recording()?;
    for minutes in [3 * ROTATION_MINUTES, 2 * DAY] {
        scene.step_clocks(minutes)?;
        run_until_quiet(&scene)?;
    }
    let blobs = scene.store.recorded()?;
    assert_eq!(wrappers(&blobs).len(), 0);
    // A daemon can't tell whether its folder was restored, so each of its two starts has to ask.
    for profile in scene.steal()? {
        let mut received = Vec::from_iter(profile.bare_envelopes(&blobs).iter().map(purpose));
        received.sort_unstable();
        assert_eq!(received, ["answer", "answer", "probe", "probe"]);
    }
    scene.assert_no_issues()
}

fn purpose(envelope: &OpenedEnvelope) -> &'static str {
    let fields = RepairFields::of_body(&envelope.body);
    match Body::decode(&envelope.body).kind {
        _ if fields.request.is_some() || fields.repair.is_some() => "repair",
        BodyKind::Control(ControlMessage::Copies(control)) => match control {
            CopyControl::Query(copies, None) if copies.is_empty() => "probe",
            CopyControl::Answer { .. } => "answer",
            _ => "query",
        },
        _ => "other",
    }
}

fn run_until_quiet(scene: &Scene) -> Result<()> {
    let mut daemons = scene.start_daemons()?;
    let (mut count, mut since) = (0, Instant::now());
    wait_until("the end of the traffic", || {
        let recorded = scene.store.recorded().ok()?.len();
        if recorded != count {
            (count, since) = (recorded, Instant::now());
        }
        (since.elapsed() >= QUIET).then_some(())
    })?;
    daemons
        .iter_mut()
        .try_for_each(|daemon| daemon.terminate().map(drop))
}
