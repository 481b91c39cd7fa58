//! Files where a device or the relay is of a release without them.

use sealpost_tests::fixtures::device_process::{admit, pair};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::program::Program;
use serde_json::Value;

use crate::mixed::exchange;
use crate::version::Version::{New, Old};

#[test]
fn a_new_device_saves_the_file_and_an_old_one_sees_a_hint() {
    let relay = New.relay();
    let (anna, ben, cleo) = (New.device("Anna"), Old.device("Ben"), New.device("Cleo"));
    pair(&anna, &ben, "Home", &relay.address).unwrap();
    admit(&anna, &cleo).unwrap();
    ben.wait_for_members(3).unwrap();
    let source = anna.folder().join("Grüße.pdf");
    write_random(&source, 3 << 20).unwrap();
    let send = [
        "send",
        "--file",
        source.to_str().unwrap(),
        "The report",
        "--wait",
        "60",
    ];
    anna.run_well(&send).unwrap();

    let inbox = cleo.folder().join("inbox");
    cleo.run_well(&["save", "--to", inbox.to_str().unwrap(), "--wait", "60"])
        .unwrap();
    let saved = digest(&inbox.join("Grüße.pdf")).unwrap();
    assert_eq!(saved, digest(&source).unwrap());

    let mut tail = ben.start(&["tail"]).unwrap();
    let hint = "Grüße.pdf (3.0 MiB)\nThe report\nUpdate Sealpost to receive files.";
    assert_eq!(tail.wait_for("message").unwrap()["text"], hint);
    tail.terminate().unwrap();
    exchange(&[&anna, &ben, &cleo], "after the file");
    assert_eq!(ben.run_well(&["issues"]).unwrap(), [] as [Value; 0]);
}

#[test]
fn a_device_that_is_updated_later_saves_the_file() {
    let relay = New.relay();
    let (anna, mut ben) = (New.device("Anna"), Old.device("Ben"));
    pair(&anna, &ben, "Home", &relay.address).unwrap();
    let source = anna.folder().join("photo.jpg");
    write_random(&source, 100_000).unwrap();
    anna.run_well(&["send", "--file", source.to_str().unwrap(), "--wait", "60"])
        .unwrap();
    let mut tail = ben.start(&["tail"]).unwrap();
    tail.wait_for("message").unwrap();
    tail.terminate().unwrap();

    ben.use_program(&New.program(Program::Client));
    let inbox = ben.folder().join("inbox");
    ben.run_well(&["save", "--to", inbox.to_str().unwrap(), "--wait", "30"])
        .unwrap();
    let saved = digest(&inbox.join("photo.jpg")).unwrap();
    assert_eq!(saved, digest(&source).unwrap());
}

#[test]
fn an_old_relay_is_named_as_the_reason_and_nothing_is_queued() {
    let relay = Old.relay();
    let (anna, ben) = (New.device("Anna"), New.device("Ben"));
    pair(&anna, &ben, "Home", &relay.address).unwrap();
    let source = anna.folder().join("photo.jpg");
    write_random(&source, 100_000).unwrap();
    let outcome = anna
        .run(&["send", "--file", source.to_str().unwrap()])
        .unwrap();
    assert_eq!(outcome.status.code(), Some(8));
    assert_eq!(outcome.error.unwrap()["code"], "relay-too-old-for-files");
    assert_eq!(anna.run_well(&["messages"]).unwrap(), [] as [Value; 0]);
    exchange(&[&anna, &ben], "texts still work");
}
