//! Data of every version that was kept, opened by the programs of today.

mod schema;
mod since_0_3;
mod since_0_4;

use sealpost_protocol::address::RelayAddress;
use sealpost_tests::fixtures::counting_proxy::CountingProxy;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::kept_data::{
    GROUP, KEPT_FILE, KeptData, KeptFile, NOTES, PASSPHRASE, UNFINISHED_FILE, contains, receive,
    texts,
};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use serde_json::{Value, json};

/// For later versions, `finish_transfer` makes the same checks.
#[test]
fn kept_group_of_0_1_delivers_what_was_under_way() {
    let kept = KeptData::all().unwrap().remove(0);
    let devices = open_devices(&kept);
    let relay = kept.relay().unwrap();
    continue_group(&kept, devices, &relay.address().unwrap());
}

#[test]
fn links_and_wormholes_of_every_kept_version_deliver_what_was_under_way() {
    for kept in KeptData::all().unwrap() {
        let _relay = kept.relay_with_web_port(None).unwrap();
        continue_link_and_wormhole(&kept);
    }
}

#[test]
fn kept_edits_reactions_timers_and_files_are_read_without_a_relay() {
    for kept in KeptData::since("0.2.0").unwrap() {
        let phone = kept.device("phone").unwrap();
        let then = Value::from(kept.contents().unwrap().phone_messages);
        let now = Value::from(phone.run_well(&["messages"]).unwrap());
        assert!(contains(&now, &then), "{then:#}\nbecame {now:#}");
        assert_saves(&phone, KEPT_FILE);
        let unfinished = transfer(&phone, UNFINISHED_FILE);
        assert!(
            unfinished["done_bytes"] != 0 && unfinished["state"] != "done",
            "{unfinished}"
        );
    }
}

#[test]
fn kept_group_delivers_what_was_under_way_and_finishes_its_transfer() {
    for kept in KeptData::since("0.2.0").unwrap() {
        finish_transfer(&kept, open_devices(&kept), &kept.relay().unwrap());
    }
}

#[test]
#[ignore = "slow"]
fn kept_postgres_dump_stays_private_and_delivers_what_was_under_way() {
    for kept in KeptData::since("0.2.0").unwrap() {
        let devices = open_devices(&kept);
        let database = kept.database().unwrap();
        let relay = kept.relay_with_web_port(Some(&database)).unwrap();
        let new_group = ["group", "new", GROUP, "--relay", &relay.address().unwrap()];
        let stranger = kept.new_device().unwrap().run(&new_group).unwrap();
        assert_eq!(stranger.error.unwrap()["code"], "access-token-needed");
        finish_transfer(&kept, devices, &relay);
        continue_link_and_wormhole(&kept);
    }
}

/// Also checks that the first chunk doesn't travel again.
fn finish_transfer(kept: &KeptData, devices: [Device; 2], relay: &RelayProcess) {
    let [receive, push, _] = relay.ports();
    let proxy = CountingProxy::start(push).unwrap();
    let key = *RelayAddress::parse(&relay.address().unwrap())
        .unwrap()
        .public_key();
    let counted = RelayAddress::new(key, "127.0.0.1", receive, proxy.port()).unwrap();
    let [laptop, phone] = continue_group(kept, devices, &counted.to_text());
    laptop
        .run_well(&["files", "resume", "--group", GROUP, "--wait", "50"])
        .unwrap();
    assert_saves(&phone, UNFINISHED_FILE);
    assert!(
        proxy.bytes().iter().all(|bytes| *bytes < 1 << 20),
        "{proxy:?}"
    );
}

fn transfer(device: &Device, file: KeptFile) -> Value {
    let mut all = device
        .run_well(&["files", "--group", "1"])
        .unwrap()
        .into_iter();
    all.find(|one| one["items"][0]["name"] == file.name)
        .unwrap()
}

fn assert_saves(device: &Device, file: KeptFile) {
    let position = transfer(device, file)["position"].to_string();
    let folder = device.folder().to_str().unwrap();
    device
        .run_well(&[
            "save", &position, "--group", "1", "--to", folder, "--wait", "50",
        ])
        .unwrap();
    let saved = std::fs::read(device.folder().join(file.name)).unwrap();
    assert!(saved == file.contents(), "{} differs", file.name);
}

/// Checks what the devices had stored. Call it before the relay starts: that may get the ports that
/// the devices remember, and would then deliver more.
fn open_devices(kept: &KeptData) -> [Device; 2] {
    let contents = kept.contents().unwrap();
    let [laptop, phone] = ["laptop", "phone"].map(|profile| kept.device(profile).unwrap());
    assert_eq!(texts(&laptop, GROUP).unwrap(), contents.laptop, "{kept:?}");
    assert_eq!(texts(&phone, GROUP).unwrap(), contents.phone, "{kept:?}");
    assert_eq!(texts(&laptop, NOTES).unwrap(), contents.notes, "{kept:?}");
    [laptop, phone]
}

fn continue_group(kept: &KeptData, [laptop, phone]: [Device; 2], address: &str) -> [Device; 2] {
    let contents = kept.contents().unwrap();
    let under_way = &contents.under_way;
    for device in [&laptop, &phone] {
        device
            .run_well(&["group", "relay", address, "--group", GROUP])
            .unwrap();
    }

    // What was on the relay and in the outbox then still arrives.
    let before = contents.phone.len();
    // The laptop is still off, so it can't replace a blob that is lost or doesn't open.
    receive(&phone, GROUP, before + 1).unwrap();
    let mut waiting = laptop.start(&["tail", "--group", GROUP]).unwrap();
    receive(&phone, GROUP, before + 2).unwrap();
    waiting.terminate().unwrap();
    let arrived = texts(&phone, GROUP).unwrap().split_off(before);
    assert_eq!(
        arrived,
        [&under_way.on_relay, &under_way.in_outbox].map(String::clone)
    );

    // The same keys and the same group: they still write to each other, and show it once.
    for (from, to, text) in [
        (&laptop, &phone, "From the laptop"),
        (&phone, &laptop, "From the phone"),
    ] {
        let send = ["send", text, "--group", GROUP, "--wait", "20"];
        let before = texts(to, GROUP).unwrap().len();
        from.run_well(&send).unwrap();
        receive(to, GROUP, before + 1).unwrap();
        let now = texts(to, GROUP).unwrap();
        assert_eq!(
            (now.len(), now.last().unwrap().as_str()),
            (before + 1, text)
        );
    }
    [laptop, phone]
}

fn continue_link_and_wormhole(kept: &KeptData) {
    let under_way = kept.contents().unwrap().under_way;
    let [laptop, phone] = ["laptop", "phone"].map(|profile| kept.device(profile).unwrap());
    for (tail, kind, text) in [
        (&["link", "tail"][..], "link_message", &under_way.in_link),
        (
            &["wormhole", "keep", "tail"],
            "kept_message",
            &under_way.in_wormhole,
        ),
    ] {
        let mut tail = phone.start(tail).unwrap();
        assert_eq!(
            tail.wait_for(kind).unwrap()["text"],
            text.as_str(),
            "{kept:?}"
        );
        tail.terminate().unwrap();
    }
    // And both sides go on with them.
    let sent = laptop.run_well(&["link", "list"]).unwrap();
    assert_eq!((sent.len(), &sent[0]["state"]), (1, &"active".into()));
    let mut tail = laptop.start(&["wormhole", "keep", "tail"]).unwrap();
    phone
        .run_well(&["wormhole", "keep", "send", "From the phone", "--wait", "20"])
        .unwrap();
    let text = &tail.wait_for("kept_message").unwrap()["text"];
    assert_eq!(text, "From the phone");
}

#[test]
fn a_backup_of_every_kept_version_is_restored() {
    for kept in KeptData::all().unwrap() {
        let contents = kept.contents().unwrap();
        let device = kept.new_device().unwrap();
        let passphrase = device.folder().join("passphrase");
        std::fs::write(&passphrase, PASSPHRASE).unwrap();
        let backup = kept.backup();
        device
            .run_well(&[
                "restore",
                backup.to_str().unwrap(),
                "--passphrase-file",
                passphrase.to_str().unwrap(),
            ])
            .unwrap();
        assert_eq!(texts(&device, GROUP).unwrap(), contents.laptop, "{kept:?}");
        assert_eq!(texts(&device, NOTES).unwrap(), contents.notes, "{kept:?}");
        if kept.is_since("0.3.0") {
            assert_saves(&device, KEPT_FILE);
            assert_saves(&device, UNFINISHED_FILE);
        }
        if kept.is_since("0.4.0") {
            let messages = device.run_well(&["messages", "--group", GROUP]).unwrap();
            let addressed = messages.iter().find(|one| one["text"] == "For the phone");
            assert_eq!(addressed.unwrap()["to"], json!([{ "name": "Phone" }]));
        }
    }
}
