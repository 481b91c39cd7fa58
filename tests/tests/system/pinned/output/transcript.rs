//! Records what a script can observe of the command line, without values that differ by run.

use std::any::type_name_of_val;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::ExitStatus;

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use serde_json::Value;

use crate::pinned::{assert_no_breaks, lines};

/// Fields whose values are identifiers that scripts compare with.
const ENUMERATED: [&str; 14] = [
    "answers",
    "cannot",
    "cause",
    "cohesion",
    "failure",
    "issue",
    "key_store",
    "question",
    "reason",
    "relay_reason",
    "role",
    "state",
    "status",
    "step",
];

/// Types whose appearance depends on timing. They are recorded only where a script waits for
/// them.
const TRANSIENT: [&str; 5] = [
    "connection",
    "join_progress",
    "progress",
    "transfer_progress",
    "wormhole_confirmed",
];

/// The facts about each step, such as `exit=0`, and about each type, such as `name=string`.
#[derive(Default)]
struct Observed(BTreeMap<String, BTreeSet<String>>);

impl Observed {
    fn add(&mut self, subject: &str, fact: String) {
        self.0.entry(subject.to_owned()).or_default().insert(fact);
    }

    fn add_object(&mut self, step: &str, object: &Value) {
        let kind = object["type"].as_str().unwrap();
        match kind {
            "error" => self.add(step, format!("error={}", object["code"])),
            "note" => {}
            _ => self.add(step, kind.to_owned()),
        }
        for (name, value) in object.as_object().unwrap() {
            if name != "type" {
                self.add_value(kind, name, value);
            }
        }
    }

    fn add_value(&mut self, kind: &str, path: &str, value: &Value) {
        let field = path.rsplit('.').next().unwrap().trim_end_matches("[]");
        let description = match value {
            Value::Null => "null",
            Value::Bool(_) => "boolean",
            Value::Number(number) if number.is_f64() => "fraction",
            Value::Number(_) => "integer",
            Value::String(_) if ENUMERATED.contains(&field) => &value.to_string(),
            Value::String(_) => "string",
            Value::Array(items) => {
                let path = format!("{path}[]");
                (items.iter()).for_each(|item| self.add_value(kind, &path, item));
                "array"
            }
            Value::Object(fields) => {
                for (name, value) in fields {
                    self.add_value(kind, &format!("{path}.{name}"), value);
                }
                "object"
            }
        };
        self.add(kind, format!("{path}={description}"));
    }

    fn add_end(&mut self, step: &str, status: ExitStatus, stderr: &str) {
        self.add(step, format!("exit={}", status.code().unwrap_or(-1)));
        for line in stderr.lines().filter(|line| line.starts_with('{')) {
            let object: Value = serde_json::from_str(line).unwrap();
            if !is_transient(&object) {
                self.add_object(step, &object);
            }
        }
    }
}

fn is_transient(object: &Value) -> bool {
    TRANSIENT.iter().any(|kind| object["type"] == *kind)
}

/// Runs commands and records them.
///
/// A command line is split at spaces, and each `{}` is replaced by the next of the given values.
#[derive(Default)]
pub(super) struct Transcript {
    /// The name of the current script, and how many steps it has taken.
    position: Cell<(&'static str, u32)>,
    observed: RefCell<Observed>,
}

impl Transcript {
    pub(super) fn play(&self, script: impl Fn(&Self)) {
        let name = type_name_of_val(&script).rsplit("::").next().unwrap();
        self.position.set((name, 0));
        script(self);
    }

    /// Fails unless all facts in a file of `tests/pinned/output` were observed. Writes what was
    /// observed to `target/tmp`, in the same format.
    pub(super) fn assert_includes(self, file: &str) {
        let Observed(observed) = self.observed.into_inner();
        let mut text = String::new();
        for (subject, facts) in &observed {
            let facts = Vec::from_iter(facts.iter().map(String::as_str));
            text.extend([subject, " -> ", &facts.join(", "), "\n"]);
        }
        std::fs::write(Path::new(env!("CARGO_TARGET_TMPDIR")).join(file), text).unwrap();

        let mut breaks = Vec::new();
        for line in lines(&format!("output/{file}")) {
            let (subject, facts) = line.split_once(" -> ").unwrap();
            let found = observed.get(subject).cloned().unwrap_or_default();
            let lost = facts.split(", ").filter(|fact| !found.contains(*fact));
            breaks.extend(lost.map(|fact| format!("{subject} lacks {fact} in {found:?}")));
        }
        assert_no_breaks(&breaks);
    }

    fn next_step(&self, line: &str) -> String {
        let (script, steps) = self.position.get();
        self.position.set((script, steps + 1));
        format!("{script} {:02} `{line}`", steps + 1)
    }

    /// Runs a command with empty input and returns its output. The command may fail.
    pub(super) fn run(&self, device: &Device, line: &str, values: &[&str]) -> Vec<Value> {
        let mut step = self.start(device, line, values);
        step.command.end_input();
        let mut objects = Vec::new();
        while let Some(object) = step.command.next(TIMEOUT).unwrap() {
            if !is_transient(&object) {
                self.observed.borrow_mut().add_object(&step.name, &object);
                objects.push(object);
            }
        }
        step.finish();
        objects
    }

    /// Runs a command whose standard output is a full disk.
    pub(super) fn run_with_full_output(&self, device: &Device, arguments: &[&str]) {
        let full = std::fs::File::options().write(true).open("/dev/full");
        let output = device.command(arguments).stdout(full.unwrap()).output();
        let output = output.unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr);
        let step = self.next_step(&format!("{} >/dev/full", arguments.join(" ")));
        let mut observed = self.observed.borrow_mut();
        observed.add_end(&step, output.status, &stderr);
    }

    /// Starts a command. Of its output, only the objects that are waited for are recorded.
    pub(super) fn start(&self, device: &Device, line: &str, values: &[&str]) -> Step<'_> {
        let mut values = values.iter();
        let mut fill = |word| match word {
            "{}" => *values.next().unwrap(),
            word => word,
        };
        let arguments: Vec<_> = line.split(' ').map(&mut fill).collect();
        Step {
            transcript: self,
            name: self.next_step(line),
            command: device.start(&arguments).unwrap(),
        }
    }
}

/// A running command of a script.
pub(super) struct Step<'a> {
    transcript: &'a Transcript,
    name: String,
    pub(super) command: RunningCommand,
}

impl Step<'_> {
    pub(super) fn expect(&mut self, kind: &str) -> Value {
        self.expect_where(kind, |_| true)
    }

    /// Waits for an object and returns one of its string fields.
    pub(super) fn expect_field(&mut self, kind: &str, field: &str) -> String {
        let object = self.expect(kind);
        let value = object[field].as_str();
        let value = value.unwrap_or_else(|| panic!("{}: no {field} in {object}", self.name));
        value.to_owned()
    }

    pub(super) fn expect_where(&mut self, kind: &str, matches: impl Fn(&Value) -> bool) -> Value {
        loop {
            let object = self.command.wait_for(kind);
            let object = object.unwrap_or_else(|e| panic!("{}: {e:#}", self.name));
            if matches(&object) {
                let mut observed = self.transcript.observed.borrow_mut();
                observed.add_object(&self.name, &object);
                return object;
            }
        }
    }

    /// Waits for a question and answers it.
    pub(super) fn answer(&mut self, answer: &str) {
        self.expect("question");
        self.command.type_line(answer).unwrap();
    }

    /// Waits for the command to exit.
    pub(super) fn finish(mut self) {
        let status = self.command.wait().unwrap();
        let stderr = self.command.logged().unwrap();
        let mut observed = self.transcript.observed.borrow_mut();
        observed.add_end(&self.name, status, &stderr);
    }

    /// Sends SIGTERM and waits for the command to exit. The exit status is not recorded: it
    /// depends on whether the command has installed its signal handler yet.
    pub(super) fn stop(mut self) {
        self.command.terminate().unwrap();
    }
}
