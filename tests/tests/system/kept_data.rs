//! Data of every version that was kept, opened by the programs of today.

use sealpost_tests::kept_data::{GROUP, KeptData, NOTES, PASSPHRASE, receive, texts};

#[test]
fn devices_and_a_relay_of_every_kept_version_go_on_with_what_they_had() {
    for kept in KeptData::all().unwrap() {
        let contents = kept.contents().unwrap();
        let relay = kept.relay().unwrap();
        let address = relay.address().unwrap();
        let under_way = &contents.under_way;
        let [laptop, phone] = ["laptop", "phone"].map(|profile| kept.device(profile).unwrap());
        for device in [&laptop, &phone] {
            device
                .run_well(&["group", "relay", &address, "--group", GROUP])
                .unwrap();
        }
        assert_eq!(texts(&laptop, GROUP).unwrap(), contents.laptop, "{kept:?}");
        assert_eq!(texts(&phone, GROUP).unwrap(), contents.phone, "{kept:?}");
        assert_eq!(texts(&laptop, NOTES).unwrap(), contents.notes, "{kept:?}");

        // What was on the relay and in the outbox then still arrives.
        let before = contents.phone.len();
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
            from.run_well(&send).unwrap();
            let before = texts(to, GROUP).unwrap().len();
            receive(to, GROUP, before + 1).unwrap();
            let now = texts(to, GROUP).unwrap();
            assert_eq!(
                (now.len(), now.last().unwrap().as_str()),
                (before + 1, text)
            );
        }
    }
}

#[test]
fn links_and_wormholes_of_every_kept_version_deliver_what_was_under_way() {
    for kept in KeptData::all().unwrap() {
        let under_way = kept.contents().unwrap().under_way;
        let _relay = kept.relay_with_web_door().unwrap();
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
}

#[test]
fn a_backup_of_every_kept_version_is_restored() {
    for kept in KeptData::all().unwrap() {
        let contents = kept.contents().unwrap();
        let device = sealpost_tests::device_process::Device::new("new", "Laptop").unwrap();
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
    }
}
