//! A group's relays, this computer's relay, and outages.

use std::fs;

use super::transcript::Transcript;
use super::{device, group_of_two};
use crate::pinned::Relay;

#[test]
#[ignore = "slow"]
fn output_remains() {
    let t = Transcript::default();
    t.play(relays);
    t.play(relay_outage);
    t.play(access);
    t.play(group_relays);
    t.play(own_relay);
    t.assert_includes("relays.txt");
}

fn relays(t: &Transcript) {
    let [anna, ben] = ["Anna", "Ben"].map(device);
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

fn relay_outage(t: &Transcript) {
    let (mut relay, anna, _ben) = group_of_two();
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
    t.run(&anna, "leave --yes --drop-unsent", &[]);
    t.run(&anna, "forget", &[]);
    t.run(&anna, "forget --yes", &[]);
    t.run(&anna, "link new --relay {}", &[&relay.web_url]);
}

fn access(t: &Transcript) {
    let (relay, anna) = (Relay::start(), device("Anna"));
    for line in [
        "proxy",
        "proxy ftp://127.0.0.1",
        "proxy off",
        "relay outside off",
        "relay make-private",
        "relay allow Friends",
        "relay allow Friends",
        "relay users",
        "relay revoke Friends",
        "relay revoke Friends",
        "relay make-open",
    ] {
        t.run(&anna, line, &[]);
    }
    t.run(&anna, "group new Home --relay {}", &[&relay.address]);
    relay.operate(&["make-private", "--drop-devices"]);
    let token = anna.folder().join("token");
    for contents in ["no token", &relay.operate(&["token", "new", "Family"])] {
        fs::write(&token, contents).unwrap();
        t.run(
            &anna,
            "group token --token-file {}",
            &[token.to_str().unwrap()],
        );
    }
}

fn group_relays(t: &Transcript) {
    let (first, second) = (Relay::start(), Relay::start());
    let anna = device("Anna");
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

fn own_relay(t: &Transcript) {
    let (relay, anna) = (Relay::start(), device("Anna"));
    t.run(&anna, "relay replace-key", &[]);
    t.run(&anna, "phone list", &[]);
    t.run(&anna, "group new Home --relay {}", &[&relay.address]);
    t.run(&anna, "group relays stand-in", &[]);
    let mut daemon = t.start(&anna, "daemon --stand-in --relay-host 127.0.0.1", &[]);
    daemon.expect("daemon_running");
    daemon.stop();
    t.run(&anna, "relay replace-key", &[]);
}
