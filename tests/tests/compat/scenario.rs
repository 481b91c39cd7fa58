//! Scripts that run every command of the command line. `json` runs each with both versions.
//!
//! A scenario asserts nothing: what the old version does is the expected result. It must not
//! depend on timing, and those in this file can use only what release 0.1 has.

mod added_in_0_2;
mod added_in_0_3;

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use sealpost_protocol::wormhole::code::WormholeCode;
use sealpost_tests::fixtures::device_process::{Device, pair};

use crate::transcript::Transcript;
use crate::version::{PROFILE, Relay};

pub(crate) const SINCE_0_1: [fn(&Transcript); 12] = [
    profiles,
    bad_arguments,
    pairing,
    failed_pairing,
    messages,
    departures,
    relay_outage,
    backups,
    relays,
    links,
    wormholes,
    kept_wormholes,
];

pub(crate) const SINCE_0_2: [fn(&Transcript); 6] = [
    added_in_0_2::daemon,
    added_in_0_2::conversation,
    added_in_0_2::history,
    added_in_0_2::files,
    added_in_0_2::access,
    added_in_0_2::manuals,
];

pub(crate) const SINCE_0_3: [fn(&Transcript); 8] = [
    added_in_0_3::group_changes,
    added_in_0_3::group_relays,
    added_in_0_3::own_relay,
    added_in_0_3::stored_files,
    added_in_0_3::confirmed_download,
    added_in_0_3::files_by_code,
    added_in_0_3::phone_settings,
    added_in_0_3::phones,
];

/// Those that neither change a profile's files nor need a device to be offline.
pub(crate) const WITH_DAEMON: [fn(&Transcript); 7] = [
    bad_arguments,
    pairing,
    backups,
    added_in_0_2::conversation,
    added_in_0_2::history,
    added_in_0_2::files,
    added_in_0_2::access,
];

/// The same of [`SINCE_0_3`], as far as their commands call a daemon.
pub(crate) const WITH_DAEMON_SINCE_0_3: [fn(&Transcript); 6] = [
    added_in_0_3::group_changes,
    added_in_0_3::group_relays,
    added_in_0_3::stored_files,
    added_in_0_3::confirmed_download,
    added_in_0_3::phone_settings,
    added_in_0_3::phones,
];

fn profile_file(device: &Device, name: &str) -> PathBuf {
    device.data().join(PROFILE).join(name)
}

/// A relay, and Anna and Ben in a group on it.
fn group_of_two(t: &Transcript) -> (Relay, Device, Device) {
    let relay = t.version.relay();
    let (anna, ben) = (t.device("Anna"), t.device("Ben"));
    pair(&anna, &ben, "Home", &relay.address).unwrap();
    (relay, anna, ben)
}

fn profiles(t: &Transcript) {
    let relay = t.version.relay();
    let anna = t.version.bare_device();
    t.run(&anna, "group list", &[]);
    t.run(&anna, "init --name {} --key-store file", &[" "]);
    t.run(&anna, "init --name Anna --key-store file", &[]);
    t.run(&anna, "init --key-store passphrase", &[]);
    t.run(&anna, "messages", &[]);
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "send milk", &[]);
    t.run(&anna, "compare", &[]);
    t.run_with_full_output(&anna, &["group", "list"]);

    let mut tail = t.start(&anna, "tail", &[]);
    tail.expect_where("connection", |line| line["state"] == "connected");
    tail.stop();
    // A holder that serves no socket, as release 0.1 is.
    let lock = fs::File::open(anna.data().join(PROFILE).join("lock")).unwrap();
    lock.lock().unwrap();
    t.run(&anna, "group list", &[]);
    drop(lock);

    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "messages", &[]);
    t.run(&anna, "messages --group Notes", &[]);
    t.run(&anna, "messages --group 7", &[]);

    let keys = profile_file(&anna, "keys");
    fs::set_permissions(&keys, fs::Permissions::from_mode(0o644)).unwrap();
    t.run(&anna, "messages --group 1", &[]);
    fs::set_permissions(&keys, fs::Permissions::from_mode(0o600)).unwrap();
    fs::write(&keys, "not a key file").unwrap();
    t.run(&anna, "messages --group 1", &[]);
    fs::remove_file(&keys).unwrap();
    t.run(&anna, "messages --group 1", &[]);
    for contents in [r#"{"format":9999}"#, "not JSON"] {
        fs::write(profile_file(&anna, "profile.json"), contents).unwrap();
        t.run(&anna, "group list", &[]);
    }
}

fn bad_arguments(t: &Transcript) {
    let anna = t.device("Anna");
    for line in [
        "no-such-command",
        "pair --cancel",
        "join",
        "join not-an-invitation",
        "join 7-zzzzzz-qqqqqq",
        "group new Home --relay example.invalid",
        "group new Home --relay trueseal://127.0.0.1",
        "group new Home --relay trueseal://zz@127.0.0.1",
        "link new --relay ftp://127.0.0.1",
        "link join http://127.0.0.1/",
        "link send hello",
        "link send hello --link nobody",
        "wormhole receive 7 --relay http://127.0.0.1",
        "wormhole keep send hello",
        "wormhole keep send hello --wormhole nobody",
        "send -",
    ] {
        t.run(&anna, line, &[]);
    }
}

fn pairing(t: &Transcript) {
    let relay = t.version.relay();
    let [anna, ben, twin] = ["Anna", "Ben", "Ben"].map(|name| t.device(name));
    t.run(&anna, "group new Home --relay {}", &[&relay.address]);
    let mut host = t.start(&anna, "pair", &[]);
    let link = host.expect_field("invitation", "link");
    let mut guest = t.start(&ben, "join {}", &[&link]);
    guest.expect("relay");
    guest.answer("yes");
    guest.expect("words");
    guest.answer("same");
    guest.expect_where("join_progress", |line| line["state"] == "on_relay");
    host.expect("join_request");
    host.answer("yes");
    host.expect("accepted");
    guest.expect("joined");
    host.finish();
    guest.finish();
    t.run(&ben, "join {} --yes", &[&link]);

    // By a typed code, with a name that a member already has.
    let mut host = t.start(&anna, "pair --code --web {}", &[&relay.web_url]);
    let code = host.expect_field("wormhole_code", "code");
    let mut guest = t.start(&twin, "join {} --web {}", &[&code, &relay.web_url]);
    guest.answer("no");
    let link = guest.expect_field("code_invitation", "link");
    guest.finish();
    host.expect("code_used");
    t.run(&twin, "join {} --yes --no-wait", &[&link]);
    host.expect("join_request");
    host.answer("no");
    host.expect("dismissed");
    t.run(&anna, "pair --cancel", &[]);
    host.finish();
    t.run(&twin, "group list", &[]);
    t.run(&twin, "join --cancel", &[]);
}

fn failed_pairing(t: &Transcript) {
    let relay = t.version.relay();
    let [anna, ben] = ["Anna", "Ben"].map(|name| t.device(name));
    t.run(&anna, "group new Home --relay {}", &[&relay.address]);
    let mut host = t.start(&anna, "pair --good-for 1", &[]);
    let link = host.expect_field("invitation", "link");
    host.finish();
    t.run(&anna, "join {} --yes", &[&link]);
    t.run(&ben, "join {}", &[&link]);

    let mut guest = t.start(&ben, "join {}", &[&link]);
    guest.answer("yes");
    guest.answer("different");
    guest.expect("cancelled");
    guest.finish();
    let mut tail = t.start(&anna, "tail", &[]);
    tail.expect("issue");
    tail.stop();
}

fn messages(t: &Transcript) {
    let (relay, anna, ben) = group_of_two(t);
    t.run(&anna, "group rename Family", &[]);
    t.run(&anna, "group rename {}", &[" "]);
    t.run(&anna, "send hello --wait 60", &[]);
    t.run(&anna, "send {}", &[&"x".repeat(100_000)]);
    let mut tail = t.start(&ben, "tail --members", &[]);
    tail.expect("membership");
    tail.expect("message");
    tail.stop();
    for line in [
        "messages",
        "members",
        "members --history",
        "compare",
        "status",
        "export",
    ] {
        t.run(&anna, line, &[]);
    }
    t.run(&anna, "group relay {}", &[&relay.address]);

    // A database that is replaced by an earlier copy causes a delivery issue.
    let files = fs::read_dir(profile_file(&anna, "")).unwrap();
    let mut paths = files.map(|entry| entry.unwrap().path());
    let database = paths.find(|path| path.extension().is_some_and(|end| end == "db"));
    let database = database.unwrap();
    let copy = fs::read(&database).unwrap();
    t.run(&anna, "send lost --wait 60", &[]);
    fs::write(&database, copy).unwrap();
    t.run(&anna, "issues", &[]);
    t.run(&anna, "issues dismiss 999", &[]);
    t.run(&anna, "issues dismiss --all", &[]);
    fs::write(&database, [7; 8192]).unwrap();
    t.run(&anna, "messages", &[]);
}

fn departures(t: &Transcript) {
    let (_relay, anna, ben) = group_of_two(t);
    t.run(&anna, "forget --yes", &[]);
    t.run(&anna, "remove Nobody --yes", &[]);
    t.run(&anna, "remove Ben", &[]);
    t.run(&anna, "remove Ben --yes", &[]);
    let mut tail = t.start(&ben, "tail", &[]);
    tail.expect_where("status", |line| line["status"] == "notJoined");
    tail.stop();
    t.run(&ben, "send hello", &[]);
    t.run(&anna, "members --history", &[]);
    t.run(&anna, "group destroy", &[]);
    t.run(&anna, "group destroy --yes", &[]);
}

fn relay_outage(t: &Transcript) {
    let (mut relay, anna, _ben) = group_of_two(t);
    relay.process.stop().unwrap();
    t.run(&anna, "send later", &[]);
    t.run(&anna, "send later --wait 1", &[]);
    t.run(&anna, "status", &[]);
    t.run(
        &anna,
        "doctor {} --web {}",
        &[&relay.address, &relay.web_url],
    );
    let mut tail = t.start(&anna, "tail", &[]);
    tail.expect_where("connection", |line| line["reason"] == "refused");
    tail.stop();
    t.run(&anna, "leave", &[]);
    t.run(&anna, "leave --yes", &[]);
    t.run(&anna, "forget", &[]);
    t.run(&anna, "forget --yes", &[]);
    t.run(&anna, "link new --relay {}", &[&relay.web_url]);
}

fn backups(t: &Transcript) {
    let relay = t.version.relay();
    let anna = t.device("Anna");
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "send milk", &[]);
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [backup, right, wrong, short, missing] =
        ["backup", "right", "wrong", "short", "missing"].map(path);
    fs::write(&right, "the passphrase of this backup").unwrap();
    fs::write(&wrong, "some other long passphrase").unwrap();
    fs::write(&short, "x").unwrap();
    t.run(
        &anna,
        "backup {} --passphrase-file {}",
        &[&backup, &missing],
    );
    t.run(&anna, "backup {} --passphrase-file {}", &[&backup, &short]);
    t.run(&anna, "backup {} --passphrase-file {}", &[&backup, &right]);
    t.run(&anna, "restore {} --passphrase-file {}", &[&backup, &wrong]);
    t.run(
        &anna,
        "restore {} --passphrase-file {}",
        &[&missing, &right],
    );
    t.run(&anna, "restore {} --passphrase-file {}", &[&wrong, &right]);
    t.run(&anna, "restore {} --passphrase-file {}", &[&backup, &right]);
}

fn relays(t: &Transcript) {
    let [anna, ben] = ["Anna", "Ben"].map(|name| t.device(name));
    let run = "relay run --host 127.0.0.1 --receive-port 0 --push-port 0 --health-port 0 \
               --web-port 0";
    let mut relay = t.start(&anna, run, &[]);
    let running = relay.expect("relay_running");
    let [address, web_url] = ["address", "web_url"].map(|name| running[name].as_str().unwrap());
    t.run(&ben, "relay test {} --web {}", &[address, web_url]);
    let taken = running["push_port"].to_string();
    t.run(&ben, "relay run --receive-port 0 --push-port {}", &[&taken]);
    relay.command.terminate().unwrap();
    relay.expect("relay_stopped");
    relay.finish();
    t.run(&ben, "relays --wait 1", &[]);
}

fn links(t: &Transcript) {
    let relay = t.version.relay();
    let [anna, ben] = ["Anna", "Ben"].map(|name| t.device(name));
    let mut host = t.start(&anna, "link new --relay {}", &[&relay.web_url]);
    let url = host.expect_field("link_code", "url");
    let mut guest = t.start(&ben, "link join {}", &[&url]);
    guest.expect("link_relay");
    guest.answer("yes");
    guest.expect("link_digits");
    guest.answer("yes");
    guest.expect("link_confirmed");
    host.answer("yes");
    for mut side in [host, guest] {
        side.expect("link_paired");
        side.finish();
    }

    t.run(&anna, "link rename Benjamin", &[]);
    t.run(&anna, "link send hello --key greeting", &[]);
    t.run(&anna, "link send unread --wait 1", &[]);
    t.run(&anna, "link outbox", &[]);
    let mut tail = t.start(&ben, "link tail", &[]);
    t.run(&anna, "link send again --key other --wait 60", &[]);
    tail.expect("link_message");
    t.run(&anna, "link list", &[]);
    t.run(&anna, "link messages", &[]);
    t.run(&anna, "link unpair", &[]);
    t.run(&anna, "link unpair --yes", &[]);
    tail.expect("link_ended");
    tail.finish();
    t.run(&ben, "link list", &[]);
}

fn wormholes(t: &Transcript) {
    let relay = t.version.relay();
    let url = relay.web_url.as_str();
    let [anna, ben] = ["Anna", "Ben"].map(|name| t.device(name));
    let mut sender = t.start(&anna, "wormhole send hello --relay {}", &[url]);
    let code = sender.expect_field("wormhole_code", "code");
    // One letter too many, chosen so that the correction is unambiguous.
    let mut typos = ('a'..='z').map(|letter| format!("{code}{letter}"));
    let is_corrected = |typo: &String| {
        WormholeCode::read_typed(typo).is_ok_and(|read| *read.code.to_text() == code)
    };
    let mistyped = typos.find(is_corrected).unwrap();
    t.run(&ben, "wormhole receive {} --relay {}", &[&mistyped, url]);
    sender.expect("wormhole_received");
    sender.finish();

    let mut sender = t.start(&anna, "wormhole send hello --relay {}", &[url]);
    let code = sender.expect_field("wormhole_code", "code");
    let wrong = format!("{code}-zzzzzz");
    t.run(&ben, "wormhole receive {} --relay {}", &[&wrong, url]);
    sender.finish();
}

fn kept_wormholes(t: &Transcript) {
    let relay = t.version.relay();
    let url = relay.web_url.as_str();
    let [anna, ben] = ["Anna", "Ben"].map(|name| t.device(name));
    let mut host = t.start(&anna, "wormhole keep new --relay {}", &[url]);
    let code = host.expect_field("kept_code", "code");
    let mut guest = t.start(&ben, "wormhole keep join {} --relay {}", &[&code, url]);
    host.expect("kept_made");
    guest.expect("kept_made");
    host.finish();
    guest.finish();

    t.run(&anna, "wormhole keep send unread --wait 1", &[]);
    let mut tail = t.start(&ben, "wormhole keep tail", &[]);
    t.run(&anna, "wormhole keep send hello --wait 60", &[]);
    tail.expect("kept_message");
    t.run(&anna, "wormhole keep list", &[]);
    t.run(&anna, "wormhole keep retry", &[]);
    t.run(&anna, "wormhole keep move {}", &[url]);
    t.run(&anna, "wormhole keep end", &[]);
    tail.finish();
}
