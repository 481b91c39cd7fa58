//! The addressed messages, dropped copies, unfinished repair and passphrase in the kept data.

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::kept_data::office::{
    ADDRESSED_TEXT, DROPPED_FILE, HELD_TEXT, OrdinaryFiles, holds_messages, run_until_settled,
};
use sealpost_tests::fixtures::kept_data::{
    KeptData, NOTES, PASSPHRASE, SECRET_NOTE, VAULT, contains, texts,
};
use serde_json::{Value, json};

use super::{assert_saves, transfer};

#[test]
fn kept_key_file_opens_only_with_its_passphrase() -> Result<()> {
    for kept in KeptData::since("0.4.0")? {
        let mut vault = kept.device(VAULT)?;
        vault.set_variable("SEALPOST_PASSPHRASE", "not that passphrase");
        let error = vault.run(&["messages"])?.error.context("it opened")?;
        assert_eq!(error["code"], "wrong-passphrase");
        vault.set_variable("SEALPOST_PASSPHRASE", PASSPHRASE);
        assert_eq!(texts(&vault, NOTES)?, [SECRET_NOTE]);
    }
    Ok(())
}

#[test]
fn kept_file_without_a_copy_is_read_from_its_original_and_its_save() -> Result<()> {
    let _files = OrdinaryFiles::restore()?;
    for kept in KeptData::since("0.4.0")? {
        for profile in ["desk", "server"] {
            let device = kept.device(profile)?;
            assert_eq!(transfer(&device, DROPPED_FILE)["is_kept"], false);
            assert_saves(&device, DROPPED_FILE);
            let storage = device.run_well(&["storage"])?.pop();
            assert_eq!(storage.context("no sums")?["keep_once"], true);
        }
    }
    Ok(())
}

#[test]
fn kept_repair_finishes_and_its_texts_reach_only_the_server() -> Result<()> {
    for kept in KeptData::since("0.4.0")? {
        let office = kept.contents()?.office.context("no second group")?;
        let (desk, server) = (kept.device("desk")?, kept.device("server")?);
        let stored = office.server.len();
        for (device, then) in [(&desk, office.desk), (&server, office.server)] {
            let now = serde_json::to_string(&device.run_well(&["messages"])?)?;
            // Whether the attempt to reach the stopped relay has failed yet is a race.
            let now = now.replace(r#""sending""#, r#""waiting""#);
            let (then, now) = (then.into(), serde_json::from_str(&now)?);
            assert!(contains(&now, &then), "{then:#}\nbecame {now:#}");
        }

        // The server stays off, so only the stored report can hold the tablet's copy back.
        let relay = kept.office_relay()?;
        let use_relay = ["group", "relay", &relay.address()?];
        desk.run_well(&use_relay)?;
        run_until_settled(&[&desk])?;
        assert!(holds_messages(&desk)? && desk.member_count()? == 3);
        assert_eq!(on_relay_for(&desk, HELD_TEXT)?, ["Server"]);
        assert_eq!(on_relay_for(&desk, ADDRESSED_TEXT)?, ["Server"]);

        server.run_well(&use_relay)?;
        run_until_settled(&[&desk, &server])?;
        assert!(!holds_messages(&desk)? && desk.member_count()? == 2);
        let arrived = server.run_well(&["messages"])?.split_off(stored);
        let arrived = Vec::from_iter(arrived.iter().map(|one| json!([one["text"], one["to"]])));
        let expected = [
            json!([HELD_TEXT, null]),
            json!([ADDRESSED_TEXT, [{ "name": "Server" }]]),
        ];
        assert_eq!(arrived, expected);
    }
    Ok(())
}

/// The names of the recipients for which a relay has the device's `text`.
fn on_relay_for(device: &Device, text: &str) -> Result<Vec<Value>> {
    let messages = device.run_well(&["messages"])?;
    let message = messages.iter().find(|message| message["text"] == text);
    let copies = message.and_then(|message| message["deliveries"].as_array());
    let copies = copies.context("no such text")?.iter();
    let on_relay = copies.filter(|copy| copy["state"] == "on_relay");
    Ok(on_relay.map(|copy| copy["name"].clone()).collect())
}
