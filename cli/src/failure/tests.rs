//! Holds the client's table of errors to what was released, and to the code that uses it.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use sealpost_client::{Error, ErrorCode, ErrorRow};
use serde_json::json;

use super::{Exit, Failure};

/// The lines of `released.txt`: code, reason, script code and exit status.
fn released() -> impl Iterator<Item = [&'static str; 4]> {
    let lines = include_str!("released.txt").lines();
    lines
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .map(|line| Vec::from_iter(line.split(' ')).try_into().unwrap())
}

/// The Rust sources in a folder of the repository, without tests and the table of errors.
fn sources(folder: impl AsRef<Path>) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("..")
        .join(folder);
    let paths = folder.read_dir().unwrap();
    paths
        .map(|entry| entry.unwrap().path())
        .filter(|path| !path.ends_with("error/table.rs"))
        .filter(|path| path.file_stem().is_some_and(|stem| stem != "tests"))
        .map(|path| match path.extension() {
            None => sources(path),
            Some(extension) if extension == "rs" => {
                let source = fs::read_to_string(path).unwrap();
                source.split("\nmod tests {").next().unwrap().to_owned()
            }
            Some(_) => String::new(),
        })
        .collect()
}

fn rows() -> impl Iterator<Item = &'static ErrorRow> {
    ErrorCode::ALL.iter().flat_map(|(code, _)| code.rows())
}

const EXITS: [(&str, Exit); 11] = [
    ("Exit::Other", Exit::Other),
    ("Exit::Usage", Exit::Usage),
    ("Exit::Input", Exit::Input),
    ("Exit::Refused", Exit::Refused),
    ("Exit::Profile", Exit::Profile),
    ("Exit::Data", Exit::Data),
    ("Exit::Keys", Exit::Keys),
    ("Exit::Relay", Exit::Relay),
    ("Exit::Group", Exit::Group),
    ("Exit::TimedOut", Exit::TimedOut),
    ("Exit::Interrupted", Exit::Interrupted),
];

/// The script code and exit status of each call of `Failure::new`. The status is `None` where the
/// call takes it from a variable.
fn own_failures() -> BTreeSet<(String, Option<u8>)> {
    const CALL: &str = "Failure::new";
    let source = sources("cli/src").replace("Self::new(\"", &format!("{CALL}(\""));
    let mut failures = BTreeSet::new();
    for call in source.split(&format!("{CALL}(")).skip(1) {
        let (code, rest) = call.split_once(',').unwrap();
        let exit = EXITS.iter().find(|(name, _)| rest.trim().starts_with(name));
        let codes = match code.trim() {
            "OUTPUT_CLOSED" => "output-closed",
            "code" => "join-removed join-void join-group-full join-destroyed join-over",
            literal => literal.trim_matches('"'),
        };
        for code in codes.split(' ') {
            assert!(source.contains(&format!("\"{code}\"")), "unknown: {code}");
            failures.insert((code.to_owned(), exit.map(|&(_, exit)| exit as u8)));
        }
    }
    failures
}

#[test]
fn released_errors_of_the_client_keep_their_script_code_and_exit_status() {
    for [code, reason, script_code, exit] in released().filter(|[code, ..]| *code != "-") {
        let error = Error::new(serde_json::from_value(json!(code)).unwrap());
        let error = error.with_reason(reason.trim_matches('-'));
        let is_listed = reason == "-" || error.row().reasons.contains(&reason);
        assert!(is_listed, "{code} {reason} is gone");
        let failure = Failure::from(error);
        assert_eq!(
            (failure.code.as_str(), failure.exit as u8),
            (script_code, exit.parse().unwrap()),
            "{code} {reason}"
        );
    }
}

#[test]
fn released_errors_of_the_command_line_keep_their_exit_status() {
    let mut failures = own_failures();
    failures.extend(rows().map(|row| (row.script_code.to_owned(), Some(row.exit as u8))));
    for [_, _, script_code, exit] in released().filter(|[code, ..]| *code == "-") {
        let failure = (script_code.to_owned(), exit.parse().ok());
        assert!(failures.contains(&failure), "{failure:?} is gone");
    }
}

#[test]
fn reasons_in_the_code_are_in_the_table() {
    let source = ["client/src", "cli/src", "src-tauri/src"]
        .map(sources)
        .concat();
    let listed = BTreeSet::from_iter(rows().flat_map(|row| row.reasons.iter().copied()));
    for function in [
        ".with_reason",
        ".because",
        ".of_kind",
        " invalid",
        "(invalid",
        "unavailable",
    ] {
        for call in source.split(&format!("{function}(\"")).skip(1) {
            let (reason, _) = call.split_once('"').unwrap();
            assert!(listed.contains(reason), "the table lacks {reason}");
        }
    }
}

/// Notices a reason that is renamed or removed where it arises. The engine spells some of them.
#[test]
fn reasons_in_the_table_are_in_the_code() {
    let source = [
        "client/src",
        "cli/src",
        "src-tauri/src",
        "engine/src",
        "protocol/src",
    ]
    .map(sources)
    .concat();
    let is_spelled = |word: &str| source.contains(&format!("\"{word}\""));
    for reason in rows().flat_map(|row| row.reasons) {
        let is_used = is_spelled(reason) || reason.split('.').all(is_spelled);
        assert!(is_used, "nothing returns {reason}");
    }
}
