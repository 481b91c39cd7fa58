//! The commands and JSON types that release 0.3 added.

use std::fs;

use axum::Router;
use axum::routing::post;
use sealpost_testkit::wait::blocking_until;
use sealpost_tests::fixtures::port::free_ports;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use super::group_of_two;
use crate::transcript::Transcript;

pub(super) fn group_changes(t: &Transcript) {
    let (relay, anna) = (t.version.relay(), t.device("Anna"));
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "send milk", &[]);
    let mut tail = t.start(&anna, "tail", &[]);
    tail.expect("message");
    t.run(&anna, "group rename Shopping", &[]);
    tail.expect("group_renamed");
    tail.stop();
}

pub(super) fn group_relays(t: &Transcript) {
    let (first, second) = (t.version.relay(), t.version.relay());
    let anna = t.device("Anna");
    t.run(&anna, "group new Home --relay {}", &[&first.address]);
    t.run(&anna, "group relays retire {}", &[&first.address]);
    t.run(&anna, "group relays prefer {}", &[&second.address]);
    t.run(&anna, "group relays add {}", &[&second.address]);
    t.run(&anna, "group relays approve {}", &[&second.address]);
    t.run(&anna, "group relays prefer {}", &[&second.address]);
    t.run(&anna, "status", &[]);
    t.run(&anna, "group relays retire {}", &[&first.address]);
    t.run(&anna, "group relays", &[]);
    t.run(&anna, "group relays --history", &[]);
}

pub(super) fn own_relay(t: &Transcript) {
    let (relay, anna) = (t.version.relay(), t.device("Anna"));
    t.run(&anna, "relay replace-key", &[]);
    t.run(&anna, "phone list", &[]);
    t.run(&anna, "group new Home --relay {}", &[&relay.address]);
    t.run(&anna, "group relays stand-in", &[]);
    let mut daemon = t.start(&anna, "daemon --stand-in --relay-host 127.0.0.1", &[]);
    daemon.expect("daemon_running");
    daemon.stop();
    t.run(&anna, "relay replace-key", &[]);
}

pub(super) fn stored_files(t: &Transcript) {
    let (relay, anna) = (t.version.relay(), t.device("Anna"));
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [small, large, inbox, backup, passphrase] =
        ["small", "large", "inbox", "backup", "passphrase"].map(path);
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "group save-to {}", &[&inbox]);
    t.run(&anna, "group save-to --off", &[]);

    fs::write(&small, "contents").unwrap();
    // The profile keeps no copy of a file of this size, so the backup will lack it.
    fs::File::create(&large).unwrap().set_len(26 << 20).unwrap();
    for file in [&small, &large] {
        t.start(&anna, "send --files {} --caption hello", &[file])
            .finish();
    }
    fs::remove_file(large).unwrap();
    fs::write(&passphrase, "the passphrase of this backup").unwrap();
    let values = [backup.as_str(), &passphrase];
    t.run(
        &anna,
        "backup {} --with-files --passphrase-file {}",
        &values,
    );
    t.run(&anna, "restore {} --passphrase-file {}", &values);
}

/// Other scenarios list a download only if its confirmation happens to arrive in time.
pub(super) fn confirmed_download(t: &Transcript) {
    let (_relay, anna, ben) = group_of_two(t);
    let file = anna.folder().join("file");
    fs::write(&file, "contents").unwrap();
    anna.run_well(&["send", "--file", file.to_str().unwrap(), "--wait", "60"])
        .unwrap();
    ben.assert_saves(&file).unwrap();
    // Without a daemon, Ben sends the confirmation only while a command runs.
    let _tail = ben.start(&["tail"]).unwrap();
    blocking_until("the confirmation of the download", || {
        anna.run_well(&["files"]).unwrap()[0]["downloaded_by"][0].is_string()
    });
    t.run(&anna, "files", &[]);
}

pub(super) fn files_by_code(t: &Transcript) {
    let mut relay = t.version.relay();
    let (transit, url) = (relay.enable_transit(), &relay.web_url);
    let [anna, ben] = ["Anna", "Ben"].map(|name| t.device(name));
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [file, inbox] = ["file", "inbox"].map(path);
    fs::write(&file, "contents").unwrap();
    let send = "wormhole send --file {} --relay {} --transit {} --no-direct";
    let mut sender = t.start(&anna, send, &[&file, url, &transit]);
    let code = sender.expect_field("wormhole_code", "code");
    let receive = "wormhole receive {} --to {} --relay {} --transit {} --no-direct";
    let mut recipient = t.start(&ben, receive, &[&code, &inbox, url, &transit]);
    recipient.expect("wormhole_offer");
    recipient.answer("yes");
    recipient.expect("wormhole_connected");
    recipient.expect("wormhole_saved");
    recipient.finish();
    sender.expect("wormhole_received");
    sender.finish();
}

pub(super) fn phone_settings(t: &Transcript) {
    let server = t.device_for_phones("Server");
    let [port] = free_ports().unwrap().map(|port| port.to_string());
    t.run(
        &server,
        "phone address https://127.0.0.1 --port {}",
        &[&port],
    );
    for line in [
        "phone address http://127.0.0.1",
        "phone address --off",
        "phone push-hosts push.test",
        "phone push-hosts a/b",
        "phone push-hosts --default",
    ] {
        t.run(&server, line, &[]);
    }
}

/// `link join` plays the phone.
pub(super) fn phones(t: &Transcript) {
    let relay = t.version.relay();
    let (server, phone) = (t.device_for_phones("Server"), t.version.device("Pixel"));
    t.run(&server, "group new Home --relay {}", &[&relay.address]);
    let [port] = free_ports().unwrap().map(|port| port.to_string());
    let mut host = t.start(&server, "phone pair --port {}", &[&port]);
    let url = host.expect_field("phone_code", "url");
    let mut guest = t.start(&phone, "link join {}", &[&url]);
    guest.answer("yes");
    host.expect("phone_digits");
    host.answer("yes");
    host.expect("phone_confirmed");
    guest.answer("yes");
    host.expect("phone_paired");
    host.finish();
    guest.finish();

    let (_ntfy, topic) = start_ntfy();
    t.run(&server, "phone notify Pixel --ntfy {} --test", &[&topic]);
    for line in [
        "phone notify Pixel --no-ntfy --test",
        "phone list",
        "members",
        "phone share Pixel --none",
        "phone unpair Nobody --yes",
        "phone unpair Pixel",
        "phone unpair Pixel --yes",
    ] {
        t.run(&server, line, &[]);
    }
}

/// Returns the URL of a topic that accepts notifications until the runtime is dropped.
fn start_ntfy() -> (Runtime, String) {
    let runtime = Runtime::new().unwrap();
    let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
    let url = format!("http://{}/topic", listener.local_addr().unwrap());
    let routes = Router::new().route("/topic", post(|_body: String| async {}));
    runtime.spawn(axum::serve(listener, routes).into_future());
    (runtime, url)
}
