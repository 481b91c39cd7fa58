//! Joining, changing and leaving a group.

use super::transcript::Transcript;
use super::{device, group_of_two};
use crate::pinned::Relay;

#[test]
#[ignore = "slow"]
fn output_remains() {
    let t = Transcript::default();
    t.play(pairing);
    t.play(failed_pairing);
    t.play(history);
    t.play(group_changes);
    t.play(departures);
    t.assert_includes("groups.txt");
}

fn pairing(t: &Transcript) {
    let relay = Relay::start();
    let [anna, ben, twin] = ["Anna", "Ben", "Ben"].map(device);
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
    let relay = Relay::start();
    let [anna, ben] = ["Anna", "Ben"].map(device);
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

fn history(t: &Transcript) {
    let relay = Relay::start();
    let [anna, ben] = ["Anna", "Ben"].map(device);
    t.run(&anna, "group new Home --relay {}", &[&relay.address]);
    t.run(&anna, "send earlier", &[]);
    let mut host = t.start(&anna, "pair --accept --history all", &[]);
    let link = host.expect_field("invitation", "link");
    t.start(&ben, "join {} --yes", &[&link]).finish();
    host.expect("history_sent");
    host.finish();
    let mut tail = t.start(&ben, "tail", &[]);
    tail.expect("message");
    tail.stop();
}

fn group_changes(t: &Transcript) {
    let (relay, anna) = (Relay::start(), device("Anna"));
    t.run(&anna, "group new Notes --relay {}", &[&relay.address]);
    t.run(&anna, "send milk", &[]);
    let mut tail = t.start(&anna, "tail", &[]);
    tail.expect("message");
    t.run(&anna, "group rename Shopping", &[]);
    tail.expect("group_renamed");
    tail.stop();
}

fn departures(t: &Transcript) {
    let (_relay, anna, ben) = group_of_two();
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
