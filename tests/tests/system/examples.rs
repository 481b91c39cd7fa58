//! Runs the libraries' examples.

use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::program::{target_folder, workspace_folder};

fn example(name: &str) -> Result<Command> {
    let path = target_folder()?.join("examples").join(name);
    anyhow::ensure!(path.is_file(), "run `cargo build --examples` first");
    Ok(Command::new(path))
}

#[test]
fn two_devices_pair_and_confirm_a_text() -> Result<()> {
    let output = example("two_devices")?.stderr(Stdio::inherit()).output()?;
    assert!(output.status.success());
    let expected = "The desktop received and confirmed \"laptop: Hello!\"\n";
    assert_eq!(String::from_utf8(output.stdout)?, expected);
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
fn echo_bot_answers_each_text_once_through_the_embedded_relay() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut command = example("embedded_relay")?;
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
        let _bot = OwnedProcess::start("bot", example("echo_bot")?.arg(echo.data()).arg("echo"))?;
        assert_eq!(next_answer()?, format!("echo: before run {run}"));
        anna.run_well(&["send", &format!("during run {run}")])?;
        assert_eq!(next_answer()?, format!("echo: during run {run}"));
    }
    Ok(())
}
