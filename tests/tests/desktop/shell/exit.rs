//! No program runs exit handlers: those of SQLCipher and OpenSSL crash other threads
//! (`docs/design/storage.md#exiting`). That race is lost too seldom to be waited for, so the loader
//! is asked what it ran.

use std::path::Path;
use std::process::{Command, ExitStatus};

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::program::Program;

use super::stage::Stage;

/// Runs a program until `end` has seen it go. Returns its exit code, and whether it ran handlers.
fn traced(
    command: &mut Command,
    end: impl FnOnce(&mut OwnedProcess) -> anyhow::Result<ExitStatus>,
) -> anyhow::Result<(Option<i32>, bool)> {
    let folder = tempfile::tempdir()?;
    let trace = folder.path().join("trace");
    command
        .env("LD_DEBUG", "files")
        .env("LD_DEBUG_OUTPUT", &trace);
    let mut process = OwnedProcess::start("the traced program", command)?;
    let status = end(&mut process)?;
    let trace = std::fs::read_to_string(trace.with_extension(process.id().to_string()))?;
    // Other libraries may be unloaded on the way; this one only at the end.
    let is_last = |line: &str| line.contains("calling fini") && line.contains("/libc.so");
    Ok((status.code(), trace.lines().any(is_last)))
}

#[test]
fn client_and_relay_end_without_exit_handlers_whether_they_fail_or_not() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let run = |program: &Path, arguments: &str| {
        let mut command = Command::new(program);
        command.args(arguments.split(' '));
        command.arg("--data-dir").arg(folder.path());
        traced(&mut command, |process| process.wait(TIMEOUT))
    };
    assert_eq!(run(Path::new("true"), "")?, (Some(0), true), "the control");
    let (client, relay) = (Program::Client.built()?, Program::Relay.built()?);
    for (program, arguments, code) in [
        (&client, "group list", 5),
        (&client, "init --key-store file", 0),
        (&relay, "run --config missing.toml", 1),
        (&relay, "check-config --no-config", 0),
    ] {
        assert_eq!(run(program, arguments)?, (Some(code), false), "{arguments}");
    }
    Ok(())
}

#[tokio::test]
async fn the_app_ends_without_exit_handlers() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let ended = traced(&mut stage.command(&[]), |app| {
        stage.until_on_screen(true)?;
        app.terminate(TIMEOUT)
    })?;
    assert_eq!(ended, (Some(0), false));
    Ok(())
}
