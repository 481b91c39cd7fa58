//! Links, wormholes and phones.

use std::fs;

use axum::Router;
use axum::routing::post;
use sealpost_protocol::wormhole::code::WormholeCode;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::port::free_ports;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use super::device;
use super::transcript::Transcript;
use crate::pinned::Relay;

#[test]
#[ignore = "slow"]
fn output_remains() {
    let t = Transcript::default();
    t.play(links);
    t.play(wormholes);
    t.play(kept_wormholes);
    t.play(files_by_code);
    t.play(phone_settings);
    t.play(phones);
    t.assert_includes("links.txt");
}

fn links(t: &Transcript) {
    let relay = Relay::start();
    let [anna, ben] = ["Anna", "Ben"].map(device);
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
    let relay = Relay::start();
    let url = relay.web_url.as_str();
    let [anna, ben] = ["Anna", "Ben"].map(device);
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
    let relay = Relay::start();
    let url = relay.web_url.as_str();
    let [anna, ben] = ["Anna", "Ben"].map(device);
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

fn files_by_code(t: &Transcript) {
    let relay = Relay::start();
    let (transit, url) = (&relay.transit, &relay.web_url);
    let [anna, ben] = ["Anna", "Ben"].map(device);
    let path = |name| anna.folder().join(name).to_str().unwrap().to_owned();
    let [file, inbox] = ["file", "inbox"].map(path);
    fs::write(&file, "contents").unwrap();
    let send = "wormhole send --file {} --relay {} --transit {} --no-direct";
    let mut sender = t.start(&anna, send, &[&file, url, transit]);
    let code = sender.expect_field("wormhole_code", "code");
    let receive = "wormhole receive {} --to {} --relay {} --transit {} --no-direct";
    let mut recipient = t.start(&ben, receive, &[&code, &inbox, url, transit]);
    recipient.expect("wormhole_offer");
    recipient.answer("yes");
    recipient.expect("wormhole_connected");
    recipient.expect("wormhole_saved");
    recipient.finish();
    sender.expect("wormhole_received");
    sender.finish();
}

fn phone_settings(t: &Transcript) {
    let (server, _daemon) = server();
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
fn phones(t: &Transcript) {
    let relay = Relay::start();
    let ((server, _daemon), phone) = (server(), device("Pixel"));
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
        "phone open",
        "members",
        "status",
        "phone rename Pixel Pixel",
        "phone share Pixel --none",
        "phone unpair Nobody --yes",
        "phone unpair Pixel",
        "phone unpair Pixel --yes",
    ] {
        t.run(&server, line, &[]);
    }
}

/// A device and its daemon, which phones reach on loopback.
fn server() -> (Device, RunningCommand) {
    let server = device("Server");
    let daemon = server.start(&["daemon", "--relay-host", "127.0.0.1"]);
    let mut daemon = daemon.unwrap();
    daemon.wait_for("daemon_running").unwrap();
    (server, daemon)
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
