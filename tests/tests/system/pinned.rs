//! Holds today's programs to what the user docs of release 0.4 show, as recorded in `tests/pinned`.
//!
//! Remove something from those files only together with an upgrade step in `CHANGELOG.md`.
//! `examples.rs` runs the pinned examples.

mod api;
mod commands;
mod output;

use std::path::PathBuf;

use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::port::free_ports;
use sealpost_tests::fixtures::program::workspace_folder;
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};

fn path(name: &str) -> PathBuf {
    workspace_folder().join("tests/pinned").join(name)
}

/// The lines of a pinned file, without its comments.
fn lines(name: &str) -> Vec<String> {
    let text = std::fs::read_to_string(path(name)).unwrap();
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let lines = Vec::from_iter(lines.map(str::to_owned));
    assert!(!lines.is_empty(), "{name} is empty");
    lines
}

#[track_caller]
fn assert_no_breaks(breaks: &[String]) {
    assert!(breaks.is_empty(), "\n{}", breaks.join("\n"));
}

/// A running relay with files, a web port and a transit relay.
struct Relay {
    process: RelayProcess,
    address: String,
    web_url: String,
    transit: String,
}

impl Relay {
    fn start() -> Self {
        let [web, transit] = free_ports()
            .unwrap()
            .map(|port| format!("127.0.0.1:{port}"));
        let mut process = RelayProcess::stopped(&FILES_ON).unwrap();
        process.configure(&[
            ("TRUESEAL_RELAY_LISTEN_WEB", &web),
            ("TRUESEAL_RELAY_TRANSIT_LISTEN", &transit),
        ]);
        process.resume().unwrap();
        wait_for_readiness(&process, true).unwrap();
        Self {
            address: process.address().unwrap(),
            web_url: format!("http://{web}"),
            transit,
            process,
        }
    }

    /// Runs a command of the relay's program, and returns its output.
    fn operate(&self, arguments: &[&str]) -> String {
        let output = self.process.command(arguments).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    }
}
