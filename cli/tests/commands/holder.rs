//! Several programs on one profile: one holds it, and serves the others on its socket.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};

use sealpost_testkit::wait::blocking_until;
use serde_json::{Value, json};

use crate::program::{Ended, Running, paired, program, relay};

#[cfg(unix)]
type Stream = std::os::unix::net::UnixStream;
#[cfg(windows)]
type Stream = fs::File;

/// A client of the socket that shares no code with the product.
struct Caller(BufReader<Stream>);

impl Caller {
    #[cfg(unix)]
    fn connect(socket: &Path) -> Self {
        let stream = Stream::connect(fs::canonicalize(socket).unwrap()).unwrap();
        Self(BufReader::new(stream))
    }

    #[cfg(windows)]
    fn connect(socket: &Path) -> Self {
        const ERROR_PIPE_BUSY: i32 = 231;
        let text = fs::read_to_string(socket).unwrap();
        let name = text.lines().next().unwrap();
        loop {
            match Stream::options().read(true).write(true).open(name) {
                // The holder has yet to create the pipe's next instance.
                Err(error) if error.raw_os_error() == Some(ERROR_PIPE_BUSY) => {}
                stream => return Self(BufReader::new(stream.unwrap())),
            }
        }
    }

    fn send(&mut self, line: &str) -> Value {
        writeln!(self.0.get_mut(), "{line}").unwrap();
        self.read()
    }

    fn read(&mut self) -> Value {
        let mut answer = String::new();
        self.0.read_line(&mut answer).unwrap();
        serde_json::from_str(&answer).unwrap()
    }

    fn call(&mut self, method: &str, params: &Value) -> Value {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        self.send(&request.to_string())
    }
}

/// A daemon and its socket.
fn daemon(folder: &Path, profile: &str) -> (Running, PathBuf) {
    let mut daemon = Running::start(folder, profile, &["daemon"]);
    let socket = daemon.wait_for_type("daemon_running")["socket"].clone();
    (daemon, socket.as_str().unwrap().into())
}

fn init(folder: &Path, profile: &str) {
    let init = Ended::run(folder, profile, &["init", "--key-store", "file"]);
    assert_eq!(init.exit, 0, "{init:?}");
}

#[test]
fn payload_is_never_run_as_a_request() {
    let folder = tempfile::tempdir().unwrap();
    init(folder.path(), "host");
    let (_daemon, socket) = daemon(folder.path(), "host");
    let mut caller = Caller::connect(&socket);
    let contents = json!({ "id": 2, "method": "list_groups" }).to_string();
    let mut spool = |spool: &str, length: usize| {
        let params = json!({ "spool": spool, "offset": 0, "payloadBytes": length });
        let request = json!({ "id": 1, "method": "spool_bytes", "params": params });
        let bytes = format!("{request}\n{contents}\n").into_bytes();
        caller.0.get_mut().write_all(&bytes).unwrap();
        let answer = caller.read();
        assert_eq!(answer["id"], 1);
        answer["error"]["code"].as_i64()
    };
    let (id, length) = ("0".repeat(32), contents.len() + 1);
    assert_eq!(spool(&id, length), None);
    assert_eq!(spool("not an id", length), Some(-32602));
    assert_eq!(spool(&id, usize::MAX), Some(-32600));
    assert_eq!(caller.read()["method"], "closing");

    let without_method = json!({ "id": 1, "params": { "payloadBytes": length } }).to_string();
    for malformed in [
        without_method.as_str(),
        without_method.trim_end_matches('}'),
    ] {
        let mut caller = Caller::connect(&socket);
        let bytes = format!("{malformed}\n{contents}\n").into_bytes();
        caller.0.get_mut().write_all(&bytes).unwrap();
        assert!(caller.read()["error"].is_object());
        assert_eq!(caller.read()["method"], "closing");
    }
}

fn numbered(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("{number:03}")).collect()
}

/// Sends a last text, and returns the sorted texts that the guest gets before it.
fn received(folder: &Path) -> Vec<String> {
    assert_eq!(Ended::run(folder, "host", &["send", "last"]).exit, 0);
    let mut tail = Running::start(folder, "guest", &["tail"]);
    let texts = std::iter::repeat_with(|| tail.wait_for_type("message")["text"].clone());
    let texts = texts.map(|text| text.as_str().unwrap().to_owned());
    let mut texts: Vec<_> = texts.take_while(|text| text != "last").collect();
    texts.sort();
    texts
}

fn start_sends(folder: &Path, texts: &[String]) -> Vec<Running> {
    let send = |text: &String| Running::start(folder, "host", &["send", text]);
    texts.iter().map(send).collect()
}

fn assert_all_succeed(commands: Vec<Running>) {
    for mut command in commands {
        assert!(command.child.wait().unwrap().success());
    }
}

#[test]
fn twenty_sends_at_once_arrive_once_without_a_holder() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    assert_all_succeed(start_sends(folder.path(), &numbered(20)));
    assert_eq!(received(folder.path()), numbered(20));
}

#[test]
fn twenty_sends_at_once_arrive_once_and_tail_prints_them() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let mut tail = Running::start(folder.path(), "host", &["tail"]);
    tail.wait_for_type("connection");
    assert_all_succeed(start_sends(folder.path(), &numbered(20)));
    let mut printed: Vec<_> = (0..20)
        .map(|_| tail.wait_for_type("message")["text"].to_string())
        .collect();
    printed.sort();
    printed.dedup();
    assert_eq!(printed.len(), 20);
    assert_eq!(
        Ended::run(folder.path(), "host", &["messages"]).said.len(),
        20
    );
    assert_eq!(received(folder.path()), numbered(20));
}

#[test]
fn killing_the_holder_loses_and_repeats_no_message() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let (daemon, _) = daemon(folder.path(), "host");
    let texts = numbered(60);
    let mut stream = Running::start(folder.path(), "host", &["tail", "--stdin"]);
    texts[..50].iter().for_each(|text| stream.type_line(text));
    let sends = start_sends(folder.path(), &texts[50..]);
    for _ in 0..10 {
        stream.wait_for_type("queued");
    }
    daemon.kill();
    for _ in 10..50 {
        stream.wait_for_type("queued");
    }
    assert_all_succeed(sends);
    assert_eq!(received(folder.path()), texts);
}

#[test]
fn a_send_repeated_at_the_next_holder_is_stored_once() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let mut ids = Vec::new();
    for _ in 0..2 {
        let (daemon, socket) = daemon(folder.path(), "host");
        let mut caller = Caller::connect(&socket);
        let group = caller.call("find_group", &Value::Null)["result"].clone();
        let params = json!({ "group": group, "text": "once", "id": "5a".repeat(16) });
        ids.push(caller.call("send_message", &params)["result"]["id"].clone());
        daemon.kill();
    }
    assert!(ids[0].is_string() && ids[0] == ids[1], "{ids:?}");
    assert_eq!(received(folder.path()), ["once"]);
}

#[test]
fn a_message_event_has_its_message_unless_the_subscriber_omits_it() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let (_daemon, socket) = daemon(folder.path(), "host");
    let subscribers = [Value::Null, json!({ "omitMessages": true })].map(|params| {
        let mut caller = Caller::connect(&socket);
        assert_eq!(caller.call("subscribe", &params)["error"], Value::Null);
        caller
    });
    assert_eq!(Ended::run(folder.path(), "host", &["send", "hi"]).exit, 0);
    let [whole, short] = subscribers.map(|mut caller| {
        let mut events = std::iter::repeat_with(|| caller.read());
        events.find(|event| event["method"] == "message").unwrap()["params"].take()
    });
    assert_eq!(whole["message"]["position"], whole["position"]);
    assert_eq!(
        short,
        json!({ "group": whole["group"], "position": whole["position"] })
    );
}

#[test]
fn a_daemon_takes_the_profile_from_tail_but_not_from_a_daemon() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let mut tail = Running::start(folder.path(), "host", &["tail"]);
    tail.wait_for_type("connection");
    let (daemon, _) = daemon(folder.path(), "host");
    assert_eq!(Ended::run(folder.path(), "guest", &["send", "hi"]).exit, 0);
    assert_eq!(tail.wait_for_type("message")["text"], "hi");

    let second = Ended::run(folder.path(), "host", &["daemon"]);
    assert_eq!((second.exit, second.only_code()), (5, "profile-in-use"));
    let holder = format!("process {}", daemon.child.id());
    assert!(second.errors[0].to_string().contains(&holder), "{second:?}");
}

#[cfg(unix)]
#[test]
fn another_user_gets_nothing_from_the_socket() {
    use std::fs::Permissions;
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
    use std::os::unix::process::CommandExt as _;
    use std::process::Command;

    const NOBODY: u32 = 65_534;
    let folder = tempfile::tempdir().unwrap();
    init(folder.path(), "cli");
    let (_daemon, socket) = daemon(folder.path(), "cli");
    let metadata = fs::metadata(&socket).unwrap();
    assert_eq!(metadata.mode() & 0o777, 0o600);
    if metadata.uid() != 0 {
        return sealpost_testkit::skip::because("only root can become another user");
    }
    let script = r#"
import socket, sys
s = socket.socket(socket.AF_UNIX)
try:
    s.connect(sys.argv[1]); s.sendall(b'{"id":1,"method":"profile"}\n')
    print("answered" if s.recv(1) else "closed")
except PermissionError: print("denied")
except ConnectionError: print("closed")
"#;
    let call_as = |user: u32| {
        let mut python = Command::new("/usr/bin/python3");
        let output = python.args(["-c", script]).arg(&socket).uid(user).output();
        String::from_utf8(output.unwrap().stdout).unwrap()
    };
    let open = |path: &Path| fs::set_permissions(path, Permissions::from_mode(0o777)).unwrap();
    assert_eq!(call_as(0), "answered\n");
    open(folder.path());
    open(socket.parent().unwrap());
    assert_eq!(call_as(NOBODY), "denied\n");
    open(&socket);
    assert_eq!(call_as(NOBODY), "closed\n");
}

#[cfg(windows)]
#[test]
fn keys_in_the_credential_manager_open_the_profile_in_later_processes() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, address) = relay(folder.path());
    let run = |arguments: &[&str]| {
        let ended = Ended::run(folder.path(), "cli", arguments);
        assert_eq!(ended.exit, 0, "{ended:?}");
        ended.said
    };
    run(&["init", "--key-store", "keychain"]);
    run(&["group", "new", "Kept", "--relay", &address]);
    let (_daemon, socket) = daemon(folder.path(), "cli");
    assert!(!socket.with_file_name("keys").exists());
    assert!(run(&["group", "list"])[0].to_string().contains("Kept"));
}

#[test]
fn a_held_profile_still_asks_for_its_passphrase() {
    let folder = tempfile::tempdir().unwrap();
    let start = |arguments: &[&str], passphrase: &str| {
        let variables = [("SEALPOST_PASSPHRASE", passphrase)];
        Running::start_with(folder.path(), "cli", arguments, &variables)
    };
    let exit = |mut command: Running| command.child.wait().unwrap().code();
    let init = ["init", "--key-store", "passphrase"];
    assert_eq!(exit(start(&init, "four plain words")), Some(0));
    let mut daemon = start(&["daemon"], "four plain words");
    let socket = daemon.wait_for_type("daemon_running")["socket"].clone();

    let mut caller = Caller::connect(Path::new(socket.as_str().unwrap()));
    let wrong = caller.call("authenticate", &json!({ "passphrase": "other words" }));
    assert_eq!(wrong["error"]["message"], "passphrase-wrong");
    for method in ["list_groups", "subscribe"] {
        let refused = caller.call(method, &Value::Null);
        assert_eq!(refused["error"]["message"], "passphrase-needed");
    }
    assert_ne!(exit(start(&["group", "list"], "other words")), Some(0));
    assert_eq!(exit(start(&["group", "list"], "four plain words")), Some(0));
}

#[test]
fn bad_requests_get_json_rpc_errors_and_the_connection_goes_on() {
    let folder = tempfile::tempdir().unwrap();
    init(folder.path(), "cli");
    let (_daemon, socket) = daemon(folder.path(), "cli");
    let mut caller = Caller::connect(&socket);
    for (line, code) in [
        ("{", -32700),
        (r#"{"id":1}"#, -32600),
        ("[]", -32600),
        (r#"{"id":1,"method":"fly"}"#, -32601),
        (r#"{"id":1,"method":"group","params":{"group":7}}"#, -32602),
    ] {
        assert_eq!(caller.send(line)["error"]["code"], code, "{line}");
    }
    assert_eq!(
        caller.call("list_groups", &Value::Null)["result"],
        json!([])
    );
}

#[cfg(unix)]
#[test]
fn a_long_path_gets_a_short_socket_that_the_next_holder_removes() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path().join("long ".repeat(30));
    init(&data, "cli");
    let (daemon, socket) = daemon(&data, "cli");
    let short = fs::read_link(&socket).unwrap();
    assert!(Caller::connect(&socket).call("profile", &Value::Null)["result"].is_object());
    daemon.kill();
    assert_eq!(Ended::run(&data, "cli", &["group", "list"]).exit, 0);
    assert!(!short.parent().unwrap().exists());
    assert!(fs::symlink_metadata(&socket).is_err());
}

#[cfg(unix)]
#[test]
fn holder_and_caller_may_name_the_folder_differently() {
    let folder = tempfile::tempdir().unwrap();
    let (short, long) = (folder.path().join("s"), folder.path().join("l".repeat(150)));
    for (real, link) in [(&short, &long), (&long, &short)] {
        init(real, "cli");
        std::os::unix::fs::symlink(real, link).unwrap();
        let (mut daemon, _) = daemon(&short, "cli");
        assert_eq!(Ended::run(&long, "cli", &["group", "list"]).exit, 0);
        daemon.child.kill().unwrap();
        daemon.child.wait().unwrap();
        assert_eq!(Ended::run(&long, "cli", &["group", "list"]).exit, 0);
        fs::remove_file(link).unwrap();
        fs::remove_dir_all(real).unwrap();
    }
}

#[test]
fn the_apps_profile_is_used_also_after_init() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, address) = relay(folder.path());
    init(folder.path(), "default");
    let new = ["group", "new", "Of the app", "--relay", &address];
    assert_eq!(Ended::run(folder.path(), "default", &new).exit, 0);
    let run = |arguments: &[&str]| {
        let output = program(folder.path()).args(arguments).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    assert!(run(&["group", "list"]).contains("Of the app"));
    let mut failed = program(folder.path());
    failed
        .args(["init", "--key-store", "passphrase"])
        .env("SEALPOST_PASSPHRASE", "short");
    assert!(!failed.output().unwrap().status.success());
    assert!(run(&["group", "list"]).contains("Of the app"));
    run(&["init", "--key-store", "file"]);
    assert!(run(&["group", "list"]).contains("Of the app"));
    assert!(!folder.path().join("cli").exists());
}

#[cfg(unix)]
#[test]
fn the_documented_bot_answers() {
    use std::process::{Command, Stdio};

    let (_, rest) = include_str!("../../../docs/api.md")
        .split_once("```python\n")
        .unwrap();
    let (script, _) = rest.split_once("```").unwrap();
    assert!(script.lines().count() <= 10);
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let (daemon, socket) = daemon(folder.path(), "host");
    let mut python = Command::new("python3");
    python.args(["-c", script]).arg(socket).stdin(Stdio::null());
    let mut bot = python.spawn().unwrap();
    // Nothing shows when the bot has subscribed.
    blocking_until("the bot answers", || {
        assert_eq!(
            Ended::run(folder.path(), "guest", &["send", "ping"]).exit,
            0
        );
        let messages = Ended::run(folder.path(), "host", &["messages"]).said;
        messages
            .iter()
            .any(|message| message["text"] == "echo: ping")
    });
    let mut tail = Running::start(folder.path(), "guest", &["tail"]);
    tail.wait_for(|object| object["text"] == "echo: ping");
    daemon.kill();
    bot.wait().unwrap();
}

#[test]
fn export_through_a_holder_leaves_its_database_locked() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let (daemon, _) = daemon(folder.path(), "host");
    assert_eq!(Ended::run(folder.path(), "host", &["send", "kept"]).exit, 0);
    let locks = || sealpost_testkit::locks::held_by(daemon.child.id()).len();
    let before = locks();
    if cfg!(target_os = "linux") {
        assert_ne!(before, 0);
    }
    let export = Ended::run(folder.path(), "host", &["export"]);
    assert_eq!(
        (&export.said[0]["messages"], &export.said[1]["text"]),
        (&json!(1), &json!("kept"))
    );
    assert_eq!(locks(), before);
}

#[test]
fn a_pair_that_ends_waits_for_the_pair_that_runs_through_it() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, address) = relay(folder.path());
    init(folder.path(), "host");
    init(folder.path(), "guest");
    let invite = |name: &str| {
        let new = ["group", "new", name, "--relay", &address];
        assert_eq!(Ended::run(folder.path(), "host", &new).exit, 0);
        let mut pair = Running::start(
            folder.path(),
            "host",
            &["pair", "--accept", "--group", name],
        );
        let link = pair.wait_for_type("invitation")["link"].clone();
        (pair, link)
    };
    let mut pairs = Vec::new();
    for (mut pair, link) in ["First", "Second"].map(invite) {
        let join = Ended::run(
            folder.path(),
            "guest",
            &["join", link.as_str().unwrap(), "--yes"],
        );
        assert_eq!(join.exit, 0, "{join:?}");
        pair.wait_for_type("accepted");
        pairs.push(pair);
    }
    assert_all_succeed(pairs);
}

#[test]
fn cancel_closes_the_invitation_that_a_killed_pair_left_in_the_holder() {
    let folder = tempfile::tempdir().unwrap();
    let _relay = paired(folder.path());
    let (_daemon, socket) = daemon(folder.path(), "host");
    let is_open = || {
        Caller::connect(&socket).call("state", &Value::Null)["result"]["groups"][0]["pairing"]
            .is_object()
    };
    let mut pair = Running::start(folder.path(), "host", &["pair"]);
    pair.wait_for_type("invitation");
    pair.kill();
    assert!(is_open());
    assert_eq!(
        Ended::run(folder.path(), "host", &["pair", "--cancel"]).exit,
        0
    );
    assert!(!is_open());
}

#[test]
fn an_inbox_has_one_reader_at_a_time() {
    let folder = tempfile::tempdir().unwrap();
    init(folder.path(), "cli");
    let (_daemon, socket) = daemon(folder.path(), "cli");
    let is_refused = |caller: &mut Caller, link: &str| {
        caller.call("link_inbox", &json!({ "link": link }))["error"]["data"]["reason"] == "reader"
    };
    let [mut first, mut second] = [(); 2].map(|()| Caller::connect(&socket));
    assert!(!is_refused(&mut first, "one") && !is_refused(&mut first, "one"));
    assert!(is_refused(&mut second, "one") && !is_refused(&mut second, "two"));
    drop(first);
    blocking_until("the inbox is free", || !is_refused(&mut second, "one"));
}
