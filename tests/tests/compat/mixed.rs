//! Old and new devices together, on an old and on a new relay.

use sealpost_tests::fixtures::device_process::{Device, admit, pair};
use sealpost_tests::fixtures::kept_data::{keep_wormhole, link};
use serde_json::Value;

use crate::version::Version::{self, New, Old};

#[test]
fn old_device_founds_mixed_group_on_old_relay() {
    mixed_group(Old, Old);
}

#[test]
fn old_device_founds_mixed_group_on_new_relay() {
    mixed_group(Old, New);
}

#[test]
fn new_device_founds_mixed_group_on_old_relay() {
    mixed_group(New, Old);
}

#[test]
fn new_device_founds_mixed_group_on_new_relay() {
    mixed_group(New, New);
}

#[test]
fn links_and_wormholes_connect_both_versions_on_old_relay() {
    links_and_wormholes(Old);
}

#[test]
fn links_and_wormholes_connect_both_versions_on_new_relay() {
    links_and_wormholes(New);
}

/// The old devices are given no token. The new founder registers their keys, the third
/// device's when it hears of the admission.
#[test]
fn old_devices_join_and_admit_on_a_private_relay() {
    let relay = New.relay();
    relay.operate(&["make-private"]);
    let (anna, ben, cleo) = (New.device("Anna"), Old.device("Ben"), Old.device("Cleo"));
    let token = anna.folder().join("token");
    std::fs::write(&token, relay.operate(&["token", "new", "Family"])).unwrap();
    let new_group = ["group", "new", "Home", "--relay", &relay.address];
    let token_file = ["--token-file", token.to_str().unwrap()];
    anna.run_well(&[&new_group[..], &token_file].concat())
        .unwrap();
    admit(&anna, &ben).unwrap();
    exchange(&[&anna, &ben], "two members");
    assert_only_texts(&ben, 2);

    let mut registering = anna.start(&["tail"]).unwrap();
    admit_and_stay_online(&ben, &cleo);
    registering.terminate().unwrap();
    let all = [&anna, &ben, &cleo];
    for device in all {
        device.wait_for_members(3).unwrap();
    }
    exchange(&all, "three members");
    assert_only_texts(&ben, 5);
    // Anna's hidden messages can overtake Ben's delayed admission, and release 0.1 reports that.
    let issues = cleo.run_well(&["issues"]).unwrap();
    let is_unauthorized = |issue: &Value| issue["issue"] == "unauthorized";
    assert!(issues.iter().all(is_unauthorized), "{issues:#?}");
    assert_eq!(cleo.run_well(&["messages"]).unwrap().len(), 3);
}

/// An old `pair` exits while the relay still refuses the admission, so `tail` has to retry it.
fn admit_and_stay_online(host: &Device, guest: &Device) {
    let mut inviting = host.start(&["pair", "--accept"]).unwrap();
    let invitation = inviting.wait_for("invitation").unwrap();
    let link = invitation["link"].as_str().unwrap();
    let mut joining = guest.start(&["join", link, "--yes"]).unwrap();
    assert!(inviting.wait().unwrap().success());
    let mut retrying = host.start(&["tail"]).unwrap();
    joining.wait_for("joined").unwrap();
    assert!(joining.wait().unwrap().success());
    retrying.terminate().unwrap();
}

/// A new device's announcement arrives before its first text, and must leave no trace.
pub(crate) fn assert_only_texts(device: &Device, count: usize) {
    let rows = device.run_well(&["messages"]).unwrap();
    assert_eq!(rows.len(), count, "{rows:#?}");
    assert!(rows.iter().all(|row| row["text"].is_string()), "{rows:#?}");
    assert_eq!(device.run_well(&["issues"]).unwrap(), [] as [Value; 0]);
}

/// The founder admits a device of the other version, which admits one of the founder's version.
fn mixed_group(founder: Version, relay: Version) {
    let relay = relay.relay();
    let anna = founder.device("Anna");
    let ben = founder.other().device("Ben");
    let cleo = founder.device("Cleo");
    pair(&anna, &ben, "Home", &relay.address).unwrap();
    admit_by_code(&ben, &cleo, &relay.web_url);
    let all = [&anna, &ben, &cleo];
    for device in all {
        device.wait_for_members(3).unwrap();
    }

    ben.run_well(&["group", "rename", "Family"]).unwrap();
    exchange(&all, "three members");
    let members = all.map(|device| device.run_well(&["members"]).unwrap());
    let hashes = members.map(|lines| lines.last().unwrap()["hash"].as_str().unwrap().to_owned());
    assert!(hashes.iter().all(|hash| *hash == hashes[0]), "{hashes:?}");
    for device in all {
        let groups = device.run_well(&["group", "list"]).unwrap();
        assert_eq!(groups[0]["name"], "Family");
        assert_only_texts(device, 3);
    }

    ben.run_well(&["remove", "Cleo", "--yes"]).unwrap();
    anna.wait_for_members(2).unwrap();
    assert_eq!(wait_for_exclusion(&cleo), "removed");
    exchange(&[&anna, &ben], "two members");

    anna.run_well(&["group", "destroy", "--yes"]).unwrap();
    assert_eq!(wait_for_exclusion(&ben), "destroyed");
}

fn links_and_wormholes(relay: Version) {
    let relay = relay.relay();
    for initiator in [Old, New] {
        let (anna, ben) = (initiator.device("Anna"), initiator.other().device("Ben"));
        link(&anna, &ben, &relay.web_url).unwrap();
        keep_wormhole(&anna, &ben, &relay.web_url).unwrap();
        exchange_by_link_and_wormhole(&anna, &ben);
    }
}

fn admit_by_code(host: &Device, guest: &Device, web_url: &str) {
    let pair = ["pair", "--accept", "--code", "--web", web_url];
    let mut inviting = host.start(&pair).unwrap();
    let code = inviting.wait_for("wormhole_code").unwrap();
    let code = code["code"].as_str().unwrap();
    let join = ["join", code, "--web", web_url, "--yes"];
    guest.run_well(&join).unwrap();
    assert!(inviting.wait().unwrap().success());
}

/// Waits until the device is no longer in its group, and returns the reason.
fn wait_for_exclusion(device: &Device) -> Value {
    let mut tail = device.start(&["tail"]).unwrap();
    loop {
        let status = tail.wait_for("status").unwrap();
        if status["status"] == "notJoined" {
            return status["reason"].clone();
        }
    }
}

/// Every device sends a text to its first group and receives those of all the others.
pub(crate) fn exchange(devices: &[&Device], topic: &str) {
    let texts: Vec<_> = (0..devices.len())
        .map(|sender| format!("{topic}, from {sender}: äöü 漢字 🥖"))
        .collect();
    for (device, text) in devices.iter().zip(&texts) {
        let send = ["send", text, "--group", "1", "--wait", "60"];
        device.run_well(&send).unwrap();
    }
    for device in devices {
        let mut missing = texts.clone();
        let mut tail = device.start(&["tail", "--group", "1"]).unwrap();
        while !missing.is_empty() {
            let message = tail.wait_for("message").unwrap();
            missing.retain(|text| message["text"] != text.as_str());
        }
        tail.terminate().unwrap();
    }
}

/// Sends a text in each direction over the devices' link and over their wormhole.
pub(crate) fn exchange_by_link_and_wormhole(first: &Device, second: &Device) {
    for (from, to, text) in [(first, second, "There"), (second, first, "And back")] {
        for (command, kind) in [
            (&["link"][..], "link_message"),
            (&["wormhole", "keep"], "kept_message"),
        ] {
            let mut tail = to.start(&[command, &["tail"]].concat()).unwrap();
            let send = [command, &["send", text, "--wait", "60"]].concat();
            from.run_well(&send).unwrap();
            assert_eq!(tail.wait_for(kind).unwrap()["text"], text);
            tail.terminate().unwrap();
        }
    }
}

/// Sends a message, and returns its Message ID.
pub(crate) fn send(device: &Device, arguments: &[&str]) -> String {
    let said = device
        .run_well(&[&["send", "--wait", "30"], arguments].concat())
        .unwrap();
    said[0]["message_id"].as_str().unwrap().to_owned()
}

/// Admits `guest` with the whole history.
pub(crate) fn admit_with_history(host: &Device, guest: &Device) {
    let mut inviting = host
        .start(&["pair", "--accept", "--history", "all"])
        .unwrap();
    let invitation = inviting.wait_for("invitation").unwrap();
    guest
        .run_well(&["join", invitation["link"].as_str().unwrap(), "--yes"])
        .unwrap();
    assert_eq!(inviting.wait_for("history_sent").unwrap()["uploaded"], true);
    assert!(inviting.wait().unwrap().success());
}
