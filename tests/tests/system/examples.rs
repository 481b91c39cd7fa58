//! Runs the libraries' examples, and the pinned copies of those of release 0.4.

use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::{target_folder, workspace_folder};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::settle::Holder as _;
use sha2::{Digest as _, Sha256};

fn example(name: &str) -> Result<Command> {
    let path = target_folder()?.join("examples").join(name);
    anyhow::ensure!(path.is_file(), "run `cargo build --examples` first");
    Ok(Command::new(path))
}

#[test]
fn two_devices_pair_and_confirm_a_text() -> Result<()> {
    for name in ["two_devices", "pinned_two_devices"] {
        let output = example(name)?.stderr(Stdio::inherit()).output()?;
        assert!(output.status.success(), "{name}");
        let expected = "The desktop received and confirmed \"laptop: Hello!\"\n";
        assert_eq!(String::from_utf8(output.stdout)?, expected);
    }
    Ok(())
}

#[test]
fn code_on_the_sdk_page_is_the_whole_example() -> Result<()> {
    let read = |path| std::fs::read_to_string(workspace_folder().join(path));
    let (page, example) = (
        read("docs/sdk.md")?,
        read("engine/examples/two_devices.rs")?,
    );
    let blocks = page.split("```rust\n").skip(1);
    let blocks: Vec<_> = blocks.filter_map(|rest| rest.split("```").next()).collect();
    let start = example.find("use std::").context("no imports")?;
    assert_eq!(blocks.join("\n"), example.split_at(start).1);
    Ok(())
}

#[test]
fn pinned_examples_are_unchanged() -> Result<()> {
    for (name, digest) in [
        ("engine/examples/pinned_two_devices.rs", "edf31e1a50ea79f6"),
        (
            "relay/examples/pinned_embedded_relay.rs",
            "ebfd46b09a82b7a0",
        ),
        ("client/examples/pinned_echo_bot.rs", "30363cbae196fceb"),
        ("tests/pinned/echo_bot.py.txt", "54b7b21e857cdd2f"),
    ] {
        let bytes = std::fs::read(workspace_folder().join(name))?;
        assert_eq!(hex::encode(&Sha256::digest(bytes)[..8]), digest, "{name}");
    }
    Ok(())
}

#[test]
fn pinned_python_bot_answers_through_the_socket() -> Result<()> {
    let relay = RelayProcess::start()?;
    let (anna, echo) = (Device::new("anna", "Anna")?, Device::new("echo", "Echo")?);
    pair(&anna, &echo, "Group", &relay.address()?)?;
    let _daemons = (anna.start_daemon()?, echo.start_daemon()?);
    let mut python = Command::new("python3");
    python.arg(workspace_folder().join("tests/pinned/echo_bot.py.txt"));
    let _bot = OwnedProcess::start("bot", python.arg(echo.profile_folder().join("api.sock")))?;
    // The bot misses the texts that arrive before it has subscribed.
    wait_until("the answer", || {
        anna.run_well(&["send", "ping"]).ok()?;
        anna.lists("echo: ping").ok()?.then_some(())
    })
}

#[test]
fn echo_bot_answers_each_text_once_through_the_embedded_relay() -> Result<()> {
    check_echo_bot("echo_bot", "embedded_relay")
}

#[test]
fn pinned_echo_bot_answers_each_text_once_through_the_pinned_relay() -> Result<()> {
    check_echo_bot("pinned_echo_bot", "pinned_embedded_relay")
}

fn check_echo_bot(bot: &str, relay: &str) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut command = example(relay)?;
    let mut relay =
        OwnedProcess::start("relay", command.arg(folder.path()).stdout(Stdio::piped()))?;
    let output = BufReader::new(relay.child().stdout.take().context("no output")?);
    let address = output.lines().next().context("no address")??;
    let (anna, echo) = (Device::new("anna", "Anna")?, Device::new("echo", "Echo")?);
    pair(&anna, &echo, "Group", &address)?;

    // The answer to this text would exceed the size limit.
    anna.run_well(&["send", &"x".repeat(61_418)])?;
    let mut tail = anna.start(&["tail"])?;
    let mut next_answer = || loop {
        let message = tail.wait_for("message")?;
        if message["own"] != true {
            return anyhow::Ok(message["text"].clone());
        }
    };
    for run in 1..=2 {
        anna.run_well(&["send", &format!("before run {run}")])?;
        // Dropping the process kills it.
        let _bot = OwnedProcess::start("bot", example(bot)?.arg(echo.data()).arg("echo"))?;
        assert_eq!(next_answer()?, format!("echo: before run {run}"));
        anna.run_well(&["send", &format!("during run {run}")])?;
        assert_eq!(next_answer()?, format!("echo: during run {run}"));
    }
    Ok(())
}
