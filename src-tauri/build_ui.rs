//! Builds `ui/dist`, which the app embeds, so that cargo alone can build the app from a checkout.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::Command;
use std::time::SystemTime;

use anyhow::{Context as _, bail, ensure};

/// The files and directories that the bundle is built from.
const SOURCES: [&str; 7] = [
    "icons/icon.svg",
    "locales",
    "package-lock.json",
    "ui/index.html",
    "ui/src",
    "ui/svelte.config.js",
    "ui/vite.config.ts",
];

/// The bundle's entry point. Its modification time stands for the whole bundle.
const ENTRY: &str = "ui/dist/index.html";

/// Runs npm if the bundle is missing or older than its sources.
pub(crate) fn update() -> anyhow::Result<()> {
    println!("cargo:rerun-if-changed={ENTRY}");
    let mut newest = SystemTime::UNIX_EPOCH;
    for source in SOURCES {
        println!("cargo:rerun-if-changed={source}");
        let modified = last_modified(Path::new(source));
        newest = newest.max(modified.with_context(|| format!("cannot read {source}"))?);
    }
    if last_modified(Path::new(ENTRY)).is_ok_and(|built| built >= newest) {
        return Ok(());
    }
    // npm writes this file last, so an interrupted installation is repeated.
    let installed = last_modified(Path::new("node_modules/.package-lock.json"));
    let locked = last_modified(Path::new("package-lock.json"))?;
    if !installed.is_ok_and(|installed| installed >= locked) {
        npm(&["ci", "--include=dev", "--no-audit", "--no-fund"])?;
    }
    npm(&["run", "build"])?;
    // Cargo reruns a build script whose input is newer than the start of its last run.
    let entry = File::options().write(true).open(ENTRY)?;
    Ok(entry.set_modified(newest)?)
}

/// The latest modification time of `path` and of everything below it.
fn last_modified(path: &Path) -> io::Result<SystemTime> {
    let metadata = path.metadata()?;
    let mut newest = metadata.modified()?;
    if metadata.is_dir() {
        for entry in fs::read_dir(path)? {
            newest = newest.max(last_modified(&entry?.path())?);
        }
    }
    Ok(newest)
}

fn npm(arguments: &[&str]) -> anyhow::Result<()> {
    let program = if cfg!(windows) { "npm.cmd" } else { "npm" };
    // Cargo reads a build script's standard output as instructions.
    let status = Command::new(program)
        .args(arguments)
        .stdout(io::stderr())
        .status();
    let status = match status {
        Err(error) if error.kind() == ErrorKind::NotFound => bail!(
            "npm was not found. The app's window is built with Node.js: \
             install version 26 or later, then run this again."
        ),
        status => status.context("cannot start npm")?,
    };
    ensure!(status.success(), "`npm {}` failed", arguments.join(" "));
    Ok(())
}
