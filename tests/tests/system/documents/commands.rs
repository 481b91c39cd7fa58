//! Checks the commands in the manual against the built programs.

use std::collections::BTreeMap;
use std::fs::File;
use std::process::{Command, Stdio};

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::program::{Program, listed_subcommands, target_folder};

use super::page::Page;
use super::{assert_none, read, root};
use crate::source_files::files;

#[test]
fn every_client_command_and_exit_code_is_documented() {
    let page = Page::read("docs/cli.md");
    let help = Help::of(Program::Client, &[]);
    let mut missing = help.commands();
    assert!(missing.contains(&"wormhole keep send".to_owned()));
    missing.retain(|command| !page.code.iter().any(|code| starts_with(code, command)));
    assert_none(&missing);

    let (_, exit_codes) = help.text.split_once("Exit codes:\n").unwrap();
    for line in exit_codes.lines().take_while(|line| !line.is_empty()) {
        let code = line.split_whitespace().next().unwrap();
        assert!(page.text.contains(&format!("\n| {code} |")), "{line}");
    }
}

#[test]
fn every_relay_command_is_documented() {
    let pages = files(&root().join("docs/relay"), &["md"]);
    let text: String = pages.iter().map(read).collect();
    let mut missing = Help::of(Program::Relay, &[]).commands();
    assert!(missing.contains(&"check-config".to_owned()));
    missing.retain(|command| !text.contains(&format!("sealpost-relay {command}")));
    assert_none(&missing);
}

/// Covers the examples that need root, a server or a second computer, and so aren't run.
#[test]
fn examples_use_only_existing_commands_and_options() {
    let programs = [Program::Client, Program::Relay];
    let programs = programs.map(|program| (program.file_name(), Help::of(program, &[])));
    let makefile = read(root().join("Makefile"));
    let is_known = |words: &[&str]| match words {
        ["make", target, ..] => makefile.contains(&format!("\n{target}:")),
        [name, arguments @ ..] => (programs.iter())
            .filter(|(program, _)| program == name)
            .all(|(_, help)| help.accepts(arguments)),
        [] => true,
    };
    let mut unknown = Vec::new();
    for page in Page::all() {
        let blocks = page.shell_blocks.iter().map(|(_, block)| block);
        for text in blocks.chain(&page.code) {
            let text = text.replace("\\\n", " ");
            for command in text.split(['\n', '|', ';', '&', '#', '(', ')']) {
                let words: Vec<&str> = command.split_whitespace().collect();
                if !is_known(&words) {
                    unknown.push(format!("{page}: {command}"));
                }
            }
        }
    }
    assert_none(&unknown);
}

#[test]
fn example_with_a_server_delivers_a_message() {
    let script: String = (Page::read("docs/cli.md").shell_blocks.into_iter())
        .filter_map(|(heading, block)| (heading == "try-a-server").then_some(block))
        .collect();
    Program::Client.built().unwrap();
    let home = tempfile::tempdir().unwrap();
    let (stdout, stderr) = (home.path().join("stdout"), home.path().join("stderr"));
    let path = format!("{}:/usr/bin:/bin", target_folder().unwrap().display());
    let mut bash = Command::new("bash");
    bash.args(["-e", "-c", &script])
        .current_dir(home.path())
        .env_clear()
        .env("HOME", home.path())
        .env("PATH", path)
        .env("SEALPOST_DISCOVERY", "off")
        .stdin(Stdio::null())
        .stdout(File::create(&stdout).unwrap())
        .stderr(File::create(&stderr).unwrap());
    let status = OwnedProcess::start("bash", &mut bash).and_then(|mut bash| bash.wait(TIMEOUT));
    let (stdout, stderr) = (read(stdout), read(stderr));
    assert!(
        status.is_ok_and(|status| status.success()),
        "{stdout}\n{stderr}"
    );
    assert!(stdout.contains("Milk, please"), "{stdout}\n{stderr}");
}

/// Whether `text` begins with these whole words.
fn starts_with(text: &str, words: &str) -> bool {
    text.strip_prefix(words)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
}

/// The help of a command and of all its subcommands.
struct Help {
    text: String,
    subcommands: BTreeMap<String, Self>,
}

impl Help {
    fn of(program: Program, path: &[&str]) -> Self {
        let mut command = Command::new(program.built().unwrap());
        let output = command.args(path).arg("--help").output().unwrap();
        assert!(output.status.success(), "{path:?}");
        let text = String::from_utf8(output.stdout).unwrap();
        let subcommands = listed_subcommands(&text)
            .map(|name| {
                let help = Self::of(program, &[path, &[name]].concat());
                (name.to_owned(), help)
            })
            .collect();
        Self { text, subcommands }
    }

    /// The commands that can be run, such as `group new`.
    fn commands(&self) -> Vec<String> {
        let mut commands = Vec::new();
        for (name, help) in &self.subcommands {
            if help.subcommands.is_empty() {
                commands.push(name.clone());
            }
            commands.extend(help.commands().iter().map(|rest| format!("{name} {rest}")));
        }
        commands
    }

    /// Whether the subcommands and long options in `arguments` exist. Values aren't checked.
    fn accepts(&self, arguments: &[&str]) -> bool {
        match arguments {
            [] | ["--", ..] => true,
            [option, rest @ ..] if option.starts_with("--") => {
                let takes_value = self.text.contains(&format!(" {option} <"));
                let rest = rest.get(usize::from(takes_value)..).unwrap_or_default();
                self.text.split_whitespace().any(|word| word == *option) && self.accepts(rest)
            }
            [_, rest @ ..] if self.subcommands.is_empty() => self.accepts(rest),
            [name, rest @ ..] => match self.subcommands.get(*name) {
                Some(help) => help.accepts(rest),
                // A placeholder, such as `COMMAND`.
                None => !name.starts_with(char::is_lowercase),
            },
        }
    }
}
