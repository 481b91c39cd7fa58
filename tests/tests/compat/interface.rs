//! Subcommands, flags, relay settings and the relay's monitoring routes are still there.

use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Command, Output};

use sealpost_tests::fixtures::program::{Program, listed_subcommands};

use crate::version::Version::{self, New, Old};

/// A subcommand, or the program itself, with the flags that its help lists.
pub(crate) struct Subcommand {
    pub(crate) path: Vec<String>,
    flags: Vec<String>,
}

/// Runs `PROGRAM PATH... [FLAG] --help`.
fn help(version: Version, program: Program, path: &[String], flag: Option<&str>) -> Output {
    let mut command = Command::new(version.program(program));
    command
        .args(path)
        .args(flag)
        .arg("--help")
        .output()
        .unwrap()
}

/// Walks a program's `--help` pages.
pub(crate) fn commands(version: Version, program: Program) -> Vec<Subcommand> {
    let (mut found, mut pending) = (Vec::new(), vec![Vec::new()]);
    while let Some(path) = pending.pop() {
        let text = String::from_utf8(help(version, program, &path, None).stdout).unwrap();
        for name in listed_subcommands(&text) {
            pending.push([&path[..], &[name.to_owned()]].concat());
        }
        let flags = listed_flags(&text);
        found.push(Subcommand { path, flags });
    }
    found
}

fn listed_flags(page: &str) -> Vec<String> {
    let leading_flags = |line| {
        let words = str::split_whitespace(line).map(|word| word.trim_end_matches(','));
        words.take_while(|word| word.starts_with('-') && word.len() > 1)
    };
    page.lines()
        .flat_map(leading_flags)
        .map(str::to_owned)
        .collect()
}

/// A flag that the new help doesn't list is tried, so hidden aliases count.
#[test]
fn old_subcommands_and_flags_are_accepted() {
    let mut lost = Vec::new();
    for program in [Program::Client, Program::Relay] {
        let commands = commands(Old, program);
        assert!(commands.len() > 1, "no subcommands found in the help");
        for Subcommand { path, flags } in commands {
            let name = format!("{} {}", program.file_name(), path.join(" "));
            assert!(!flags.is_empty(), "no flags found in the help of {name}");
            let page = help(New, program, &path, None);
            if !page.status.success() {
                lost.push(name);
                continue;
            }
            let page = String::from_utf8(page.stdout).unwrap();
            let listed = listed_flags(&page);
            for flag in flags.into_iter().filter(|flag| !listed.contains(flag)) {
                let output = help(New, program, &path, Some(&flag));
                if String::from_utf8_lossy(&output.stderr).contains("unexpected argument") {
                    lost.push(format!("{name} {flag}"));
                }
            }
        }
    }
    assert!(lost.is_empty(), "no longer accepted: {lost:#?}");
}

/// `check-config` prints every setting as a configuration file.
#[test]
fn old_relay_configuration_is_accepted() {
    let mut relay = Old.relay().process;
    let file = relay.folder().join("old.toml");
    let settings = |mut command: Command| {
        let output = command.output().unwrap();
        assert!(output.status.success(), "{output:?}");
        let text = String::from_utf8(output.stdout).unwrap();
        format!("[relay]{}", text.split_once("[relay]").unwrap().1)
    };
    let old = settings(relay.command(&["check-config", "--no-config"]));
    std::fs::write(&file, &old).unwrap();
    relay.use_program(&New.program(Program::Relay));
    let new = settings(relay.command(&["check-config", "--config", file.to_str().unwrap()]));
    for line in old.lines() {
        assert!(new.lines().any(|it| it == line), "{line} is not in\n{new}");
    }
}

#[test]
fn old_health_route_and_metrics_remain() {
    let [old, new] = [Old, New].map(|version| {
        let relay = version.relay();
        let [_, _, port] = relay.process.ports();
        get(port, "/healthz");
        let metrics = get(port, "/metrics");
        let types = metrics.lines().filter(|line| line.starts_with("# TYPE "));
        types.map(str::to_owned).collect::<BTreeSet<_>>()
    });
    assert!(!old.is_empty(), "no metrics found");
    let lost: Vec<_> = old.difference(&new).collect();
    assert!(lost.is_empty(), "no longer reported: {lost:#?}");
}

fn get(port: u16, route: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    let request = format!("GET {route} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    assert!(response.starts_with("HTTP/1.1 200"), "{route}: {response}");
    response
}
