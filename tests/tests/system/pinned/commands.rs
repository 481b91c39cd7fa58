//! The pinned commands and options, and the relay's settings and metrics.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::process::Command;

use sealpost_tests::fixtures::program::Program;

use super::{Relay, assert_no_breaks, lines, path};

#[test]
fn commands_and_options_remain() {
    let mut breaks = Vec::new();
    for line in lines("commands.txt") {
        let (options, words): (Vec<_>, Vec<_>) = line.split(' ').partition(|w| w.starts_with('-'));
        let mut programs = [Program::Client, Program::Relay].into_iter();
        let program = programs.find(|program| program.file_name() == words[0]);
        let mut command = Command::new(program.unwrap().built().unwrap());
        let output = command.args(&words[1..]).arg("--help").output().unwrap();
        let (name, help) = (words.join(" "), String::from_utf8(output.stdout).unwrap());
        if !help.contains(&format!("Usage: {name}")) {
            breaks.push(format!("`{name}` is gone"));
        }
        let listed = Vec::from_iter(help.lines().flat_map(leading_options));
        let lost = options.iter().filter(|option| !listed.contains(option));
        breaks.extend(lost.map(|option| format!("`{name}` lacks {option}")));
    }
    assert_no_breaks(&breaks);
}

fn leading_options(line: &str) -> impl Iterator<Item = &str> {
    let words = line.split_whitespace();
    let words = words.map(|word| word.trim_end_matches(','));
    words.take_while(|word| word.starts_with('-'))
}

/// `check-config` prints every setting that the relay knows.
#[test]
fn relay_settings_remain() {
    let file = path("relay.toml");
    let printed = Relay::start().operate(&["check-config", "--config", file.to_str().unwrap()]);
    let known = keys(printed.lines());
    let mut lost = keys(lines("relay.toml").iter().map(String::as_str));
    lost.retain(|key| !known.contains(key));
    assert_no_breaks(&lost);
}

/// The keys in the lines of a configuration file, each with its section.
fn keys<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<String> {
    let (mut section, mut keys) = ("", Vec::new());
    for line in lines {
        if line.starts_with('[') {
            section = line;
        } else if let Some((key, _)) = line.split_once(" = ") {
            keys.push(format!("{section} {key}"));
        }
    }
    keys
}

#[test]
fn relay_health_route_and_metrics_remain() {
    let relay = Relay::start();
    let [_, _, port] = relay.process.ports();
    get(port, "/healthz");
    let metrics = get(port, "/metrics");
    let mut lost = lines("metrics.txt");
    lost.retain(|metric| !metrics.contains(&format!("# TYPE {metric}\n")));
    assert_no_breaks(&lost);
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
