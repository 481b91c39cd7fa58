//! `make keep-data`: saves data written by this version, which every later version must open.
//!
//! `SEALPOST_PROGRAMS` names a folder with the programs of another version.

use std::path::PathBuf;
use std::process::ExitCode;

use sealpost_tests::fixtures::kept_data::keep;
use sealpost_tests::fixtures::program::{Program, target_folder};
use sealpost_tests::fixtures::terminal::conclude;

fn main() -> ExitCode {
    let kept = programs().and_then(|programs| keep(&programs));
    let kept = kept.map(|folder| format!("kept in {}", folder.display()));
    conclude("keep-data", kept, |_| true)
}

fn programs() -> anyhow::Result<PathBuf> {
    match std::env::var_os("SEALPOST_PROGRAMS") {
        Some(folder) => Ok(std::path::absolute(folder)?),
        None => Program::Client.built().and_then(|_| target_folder()),
    }
}
