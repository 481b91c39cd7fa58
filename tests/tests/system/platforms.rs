//! What Windows and macOS need, as far as Linux can check it.

use std::fs;
use std::process::{Command, Stdio};

use anyhow::Result;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::workspace_folder;
use serde_json::Value;

use crate::source_files;

#[test]
fn daemon_raises_the_file_limit_that_macos_starts_it_with() -> Result<()> {
    let device = Device::new("mac", "Mac")?;
    let daemon = device.command(&["daemon"]);
    let mut command = Command::new("prlimit");
    command.arg("--nofile=256:1000").arg(daemon.get_program());
    command.args(daemon.get_args()).env_clear();
    command.envs(
        daemon
            .get_envs()
            .filter_map(|(name, value)| Some((name, value?))),
    );
    command.stdout(Stdio::null()).stderr(Stdio::null());
    let process = OwnedProcess::start("the daemon", &mut command)?;
    wait_until("the raised limit", || {
        let limits = fs::read_to_string(format!("/proc/{}/limits", process.id())).ok()?;
        let (_, values) = limits.split_once("Max open files")?;
        (values.split_whitespace().next()? == "1000").then_some(())
    })
}

#[test]
fn every_sync_has_the_fallback_for_network_shares() -> Result<()> {
    for part in ["engine", "relay", "client", "cli", "src-tauri"] {
        for path in source_files::files(&workspace_folder().join(part).join("src"), &["rs"]) {
            let code = fs::read_to_string(&path)?;
            let calls = [".sync_all(", ".sync_data(", "File::sync_"];
            assert!(
                path.ends_with("fsync.rs") || !calls.iter().any(|call| code.contains(call)),
                "{} must sync with the crate's `fsync` module, or it fails on macOS's SMB shares",
                path.display()
            );
        }
    }
    Ok(())
}

#[test]
fn packages_have_the_command_under_a_name_that_the_app_does_not_take() -> Result<()> {
    let read = |path: &str| fs::read_to_string(workspace_folder().join(path));
    let workflow = read(".github/workflows/package.yml")?;
    let app: Value = serde_json::from_str(&read("tauri.conf.json")?)?;
    let app_name = app["mainBinaryName"].as_str().unwrap_or("sealpost-app");
    // Both systems ignore case, so an app named `Sealpost` would collide.
    assert!(!app_name.eq_ignore_ascii_case("sealpost"));

    let path = "packaging/app/bundle-macos.json";
    assert!(workflow.contains(&format!("--config {path}")));
    let config: Value = serde_json::from_str(&read(path)?)?;
    assert!(config["bundle"]["macOS"]["files"]["MacOS/sealpost"].is_string());

    assert!(workflow.contains("platform: [windows"));
    assert!(workflow.contains("make package-${{ matrix.platform }}\n"));
    let installed = read("packaging/app/windows/files.nsh")?;
    for file in [&format!("{app_name}.exe"), r"bin\sealpost.exe"] {
        assert!(installed.contains(&format!("File /oname={file}.new")));
    }
    Ok(())
}
