//! The program `sealpost`, started by a test.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    reason = "a test that can't go on has failed"
)]

use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};

use sealpost_client::rpc::Connection;
use sealpost_client::{Mode, Setup};
use sealpost_testkit::settle::{Settled, settle_programs};
use sealpost_testkit::template::{Template, claim_relay_ports};
use sealpost_testkit::wait::within;
use serde_json::Value;

/// The program on a data directory, outside of any desktop and network.
pub(crate) fn program(folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_sealpost"));
    command
        .arg("--data-dir")
        .arg(folder)
        .env("SEALPOST_DISCOVERY", "off")
        .env_remove("DBUS_SESSION_BUS_ADDRESS");
    command
}

/// Names a command in the test's output, which then shows where a test hung.
#[expect(clippy::print_stderr, reason = "it is the test's output")]
fn announce(profile: &str, arguments: &[&str]) {
    eprintln!("{profile}: {:.200}", arguments.join(" "));
}

/// The program while it runs.
pub(crate) struct Running {
    pub(crate) child: Child,
    output: BufReader<ChildStdout>,
}

impl Running {
    /// Starts it with JSON on its output.
    pub(crate) fn start(folder: &Path, profile: &str, arguments: &[&str]) -> Self {
        Self::start_with(folder, profile, arguments, &[])
    }

    /// As [`Self::start`], in an environment with these variables.
    pub(crate) fn start_with(
        folder: &Path,
        profile: &str,
        arguments: &[&str],
        variables: &[(&str, &str)],
    ) -> Self {
        announce(profile, arguments);
        Self::spawn(
            program(folder)
                .args(["--json", "--profile", profile])
                .args(arguments)
                .envs(variables.iter().copied()),
        )
    }

    /// Starts a command that prints JSON.
    pub(crate) fn spawn(command: &mut Command) -> Self {
        Self::spawn_with_errors(command, Stdio::inherit())
    }

    /// Like [`Self::spawn`], with the error output going to `errors`.
    pub(crate) fn spawn_with_errors(command: &mut Command, errors: Stdio) -> Self {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(errors)
            .spawn()
            .expect("the program starts");
        let output = BufReader::new(child.stdout.take().expect("the output is a pipe"));
        Self { child, output }
    }

    /// The next object that is wanted.
    #[track_caller]
    pub(crate) fn wait_for(&mut self, mut is_wanted: impl FnMut(&Value) -> bool) -> Value {
        let mut line = String::new();
        while self
            .output
            .read_line(&mut line)
            .expect("the output is text")
            > 0
        {
            let object: Value = serde_json::from_str(&line).expect("each line is JSON");
            if is_wanted(&object) {
                return object;
            }
            line.clear();
        }
        panic!("the command ended before it said what was wanted");
    }

    /// Ends it the hard way, and returns what it had said and nobody had read.
    pub(crate) fn kill(mut self) -> Vec<Value> {
        self.child.kill().expect("it runs");
        let mut objects = Vec::new();
        let mut line = String::new();
        while self
            .output
            .read_line(&mut line)
            .is_ok_and(|bytes| bytes > 0)
        {
            // The last line may have been cut off.
            objects.extend(serde_json::from_str(&line).ok());
            line.clear();
        }
        objects
    }

    /// Types a line.
    pub(crate) fn type_line(&mut self, line: &str) {
        let input = self.child.stdin.as_mut().expect("the input is a pipe");
        let written = input.write_all(format!("{line}\n").as_bytes());
        written.expect("the command reads");
    }

    /// Types texts into `tail --stdin`, and waits until they are queued.
    pub(crate) fn queue(&mut self, text: &str, count: usize) {
        // Lines that arrive together share a commit. The output is read before its pipe is full.
        for batch in vec![text; count].chunks(16) {
            self.type_line(&batch.join("\n"));
            for _ in batch {
                self.wait_for_type("queued");
            }
        }
    }

    /// The next object of this type.
    #[track_caller]
    pub(crate) fn wait_for_type(&mut self, wanted: &str) -> Value {
        self.wait_for(|object| object["type"] == wanted)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Waits until the programs that hold `profiles` can do nothing more. Each of them must have printed
/// a line since it opened its profile.
pub(crate) fn settle(folder: &Path, profiles: &[&str]) {
    let connect = async |profile: &str| {
        let setup = Setup::new(folder.to_owned(), profile.to_owned(), Mode::Command);
        let api = Connection::open(setup, Box::new(|| None)).await.unwrap();
        assert!(!api.is_holder().await, "no program holds {profile}");
        api
    };
    let settle = || {
        let mut builder = tokio::runtime::Builder::new_current_thread();
        let runtime = builder.enable_all().build().unwrap();
        let holders = Vec::from_iter(profiles.iter().map(|one| runtime.block_on(connect(one))));
        let ask = |api: &Connection| runtime.block_on(within("the holder settles", api.settle()));
        settle_programs(|| {
            let answers = holders.iter().map(|api| ask(api).unwrap());
            answers.fold(Settled::default(), Settled::and)
        });
    };
    // The test's own thread may be inside a runtime, where no other can block.
    std::thread::scope(|scope| scope.spawn(settle).join().unwrap());
}

/// A relay, and its address.
pub(crate) fn relay(folder: &Path) -> (Running, String) {
    let (relay, running) = relay_on(folder, &["0", "0"]);
    (relay, running["address"].as_str().unwrap().to_owned())
}

/// A relay on a receive port and a push port, and its `relay_running` object.
pub(crate) fn relay_on(folder: &Path, ports: &[impl AsRef<str>; 2]) -> (Running, Value) {
    let [receive, push] = ports.each_ref().map(AsRef::as_ref);
    let ports = ["--receive-port", receive, "--push-port", push];
    let run = ["relay", "run", "--host", "127.0.0.1"];
    let files = ["--files-max-bytes", "1000000000"];
    let mut relay = Running::start(folder, "relay", &[&run[..], &ports, &files].concat());
    let running = relay.wait_for_type("relay_running");
    (relay, running)
}

/// A relay with a group on it, of the profiles `host` and `guest`.
pub(crate) fn paired(folder: &Path) -> Running {
    paired_with_ports(folder).0
}

/// Like [`paired`], but also returns the relay's ports. `folder` must be empty.
pub(crate) fn paired_with_ports(folder: &Path) -> (Running, [String; 2]) {
    prepared(folder, "commands", || {})
}

/// Like [`paired_with_ports`], after `prepare` has run commands in `folder`. Its result is kept as
/// the template `name`, so it runs in only one of the tests that use this name.
pub(crate) fn prepared(folder: &Path, name: &str, prepare: impl Fn()) -> (Running, [String; 2]) {
    assert_eq!(folder.read_dir().unwrap().count(), 0);
    let Some(ports) = claim_relay_ports() else {
        let paired = pair_on(folder, &["0", "0"]);
        prepare();
        return paired;
    };
    let ports = ports.map(|port| port.to_string());
    let template = Template::lock(name);
    if !template.copy_to(folder) {
        let relay = pair_on(folder, &ports);
        prepare();
        drop(relay);
        template.store(folder);
    }
    drop(template);
    (relay_on(folder, &ports).0, ports)
}

/// Starts a relay and pairs `host` and `guest` on it. Returns the relay and the ports that it got.
fn pair_on(folder: &Path, ports: &[impl AsRef<str>; 2]) -> (Running, [String; 2]) {
    let (relay, running) = relay_on(folder, ports);
    let address = running["address"].as_str().unwrap();
    for profile in ["host", "guest"] {
        let init = Ended::run(folder, profile, &["init", "--key-store", "file"]);
        assert_eq!(init.exit, 0, "{init:?}");
    }
    let new = ["group", "new", "Home", "--relay", address];
    assert_eq!(Ended::run(folder, "host", &new).exit, 0);
    let mut pair = Running::start(folder, "host", &["pair", "--accept"]);
    let link = pair.wait_for_type("invitation")["link"].clone();
    let join = Ended::run(folder, "guest", &["join", link.as_str().unwrap(), "--yes"]);
    assert_eq!(join.exit, 0, "{join:?}");
    pair.wait_for_type("accepted");
    assert!(pair.child.wait().unwrap().success());
    let ports = ["receive_port", "push_port"].map(|port| running[port].to_string());
    (relay, ports)
}

/// The databases of a profile's groups, oldest first.
pub(crate) fn databases(folder: &Path, profile: &str) -> Vec<PathBuf> {
    let entries = folder.join(profile).read_dir().unwrap();
    let mut paths = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
    paths.retain(|path| {
        let name = path.file_name().unwrap().to_string_lossy();
        name.starts_with("trueseal_") && path.extension().is_some_and(|end| end == "db")
    });
    paths.sort();
    paths
}

/// Runs a command that must succeed, and returns its output.
#[track_caller]
pub(crate) fn succeed(folder: &Path, profile: &str, arguments: &[&str]) -> Vec<Value> {
    let ended = Ended::run(folder, profile, arguments);
    assert_eq!(ended.exit, 0, "{ended:?}");
    ended.said
}

/// What the program said and how it ended.
#[derive(Debug)]
pub(crate) struct Ended {
    pub(crate) exit: i32,
    pub(crate) said: Vec<Value>,
    pub(crate) errors: Vec<Value>,
}

impl Ended {
    /// Runs it to its end with JSON on both outputs.
    pub(crate) fn run(folder: &Path, profile: &str, arguments: &[&str]) -> Self {
        announce(profile, arguments);
        let output = program(folder)
            .args(["--json", "--profile", profile])
            .args(arguments)
            .stdin(Stdio::null())
            .output()
            .expect("the program starts");
        let Some(exit) = output.status.code() else {
            panic!("{arguments:?} ended by {}: {output:?}", output.status);
        };
        let objects = |bytes: Vec<u8>| {
            String::from_utf8(bytes)
                .unwrap()
                .lines()
                .map(|line| serde_json::from_str(line).expect("each line is JSON"))
                .collect()
        };
        Self {
            exit,
            said: objects(output.stdout),
            errors: objects(output.stderr),
        }
    }

    /// The code of the only error or note.
    #[track_caller]
    pub(crate) fn only_code(&self) -> &str {
        let [error] = self.errors.as_slice() else {
            panic!("not one error: {:?}", self.errors);
        };
        error["code"].as_str().unwrap()
    }
}
