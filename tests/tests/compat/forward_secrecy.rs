//! Wrappers on an old relay, and in a group whose members upgrade one after the other.

use anyhow::{Result, ensure};
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::kept_data::{receive, texts};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::relay_store::{RelayStore, wrappers};
use sealpost_tests::fixtures::stolen_profile::StolenProfile;

use crate::mixed::{assert_only_texts, exchange, send};
use crate::version::Version::{New, Old};

/// The text that fills a body, beside the message's id and the fields' headers.
const TEXT_BYTES_MAX: usize = BODY_BYTES_MAX - 22;

#[test]
fn upgrade_in_mid_conversation_loses_nothing_and_starts_wrapping() -> Result<()> {
    let relay = Old.relay();
    let store = RelayStore::recording(&relay.process)?;
    let (mut anna, mut ben) = (Old.device("Anna"), Old.device("Ben"));
    pair(&anna, &ben, "Home", &relay.address)?;
    exchange(&[&anna, &ben], "both old");
    send(&ben, &["waits for Anna's upgrade"]);
    anna.use_program(&New.program(Program::Client));
    // Ben reads Anna's announcement now, and discards the prekey in it.
    exchange(&[&anna, &ben], "one old");
    send(&anna, &["waits for Ben's upgrade"]);
    assert_eq!(wrappers(&store.recorded()?).len(), 0);
    assert!(!has_protected_member(&anna));

    ben.use_program(&New.program(Program::Client));
    let devices = [&anna, &ben];
    exchange(&devices, "both new");
    let daemons = [anna.start_daemon()?, ben.start_daemon()?];
    wait_until("the exchange of prekeys", || {
        devices.into_iter().all(has_protected_member).then_some(())
    })?;
    drop(daemons);
    let earlier = StolenProfile::of(&ben)?.bare_contents(&store.recorded()?);
    assert!(earlier.iter().any(|content| content.contains("one old")));

    store.start_recording()?;
    exchange(&devices, "protected");
    assert!(wrappers(&store.recorded()?).len() >= 2);
    for device in devices {
        assert_only_texts(device, 10);
        assert_all_wrapped(&store, device)?;
    }
    Ok(())
}

#[test]
fn full_body_is_wrapped_through_an_old_relay() -> Result<()> {
    let relay = Old.relay();
    let store = RelayStore::recording(&relay.process)?;
    let (anna, ben) = (New.device("Anna"), New.device("Ben"));
    pair(&anna, &ben, "Home", &relay.address)?;
    let refused = anna.run(&["send", &"x".repeat(TEXT_BYTES_MAX + 1)])?;
    assert_eq!(refused.error.unwrap_or_default()["code"], "text-too-large");

    // The first two sizes are on either side of the largest whole wrapper.
    let written = [60_400, 60_600, TEXT_BYTES_MAX, 1].map(|bytes| "x".repeat(bytes));
    for text in &written {
        send(&anna, &[text]);
    }
    receive(&ben, "Home", written.len())?;
    ensure!(
        texts(&ben, "Home")? == written,
        "texts are lost or out of order"
    );
    assert!(wrappers(&store.recorded()?).len() >= written.len());
    for device in [&anna, &ben] {
        assert_only_texts(device, written.len());
    }
    assert_all_wrapped(&store, &ben)
}

fn has_protected_member(device: &Device) -> bool {
    let members = device.run_well(&["members"]).unwrap();
    members
        .iter()
        .any(|member| member["is_me"] == false && member["protection"] == "protected")
}

fn assert_all_wrapped(store: &RelayStore, recipient: &Device) -> Result<()> {
    let bare = StolenProfile::of(recipient)?.bare_contents(&store.recorded()?);
    ensure!(bare.is_empty(), "{} messages are not wrapped", bare.len());
    Ok(())
}
