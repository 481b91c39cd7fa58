//! Files, a history and changes to messages, between an old and a new device.

use sealpost_tests::fixtures::device_process::pair;
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use serde_json::Value;

use crate::mixed::{admit_with_history, exchange, send};
use crate::version::Version::{self, New, Old};

#[test]
fn files_cross_versions_on_either_relay() {
    for relay in [Old, New].map(Version::relay) {
        let (anna, ben) = (New.device("Anna"), Old.device("Ben"));
        pair(&anna, &ben, "Home", &relay.address).unwrap();
        for (from, to) in [(&anna, &ben), (&ben, &anna)] {
            let (source, inbox) = (from.folder().join("Grüße.pdf"), to.folder().join("inbox"));
            write_random(&source, 3 << 20).unwrap();
            send(from, &["--file", source.to_str().unwrap()]);
            let save = ["save", "--to", inbox.to_str().unwrap(), "--wait", "60"];
            to.run_well(&save).unwrap();
            assert_eq!(
                digest(&inbox.join("Grüße.pdf")).unwrap(),
                digest(&source).unwrap()
            );
        }
    }
}

#[test]
fn old_device_gets_the_history_and_changes_of_a_new_one() {
    history_and_changes(New);
}

#[test]
fn new_device_gets_the_history_and_changes_of_an_old_one() {
    history_and_changes(Old);
}

fn history_and_changes(author: Version) {
    let relay = New.relay();
    let (anna, ben) = (author.device("Anna"), author.other().device("Ben"));
    anna.run_well(&["group", "new", "Home", "--relay", &relay.address])
        .unwrap();
    let earlier = send(&anna, &["before Ben"]);
    admit_with_history(&anna, &ben);
    // A current author offers the history once Ben has announced himself, which may follow `join`.
    let mut offering = anna.start(&["tail"]).unwrap();
    let mut tail = ben.start(&["tail"]).unwrap();
    let mut next = |kind| tail.wait_for(kind).unwrap();
    assert_eq!(next("message")["passed_on_by"], "Anna");
    offering.terminate().unwrap();

    let question = send(&anna, &["question", "--delivered"]);
    assert_eq!(next("message")["text"], "question");
    for id in [&earlier, &question] {
        anna.run_well(&["edit", id, "edited"]).unwrap();
        assert_eq!(next("message_edited")["text"], "edited");
    }
    anna.run_well(&["react", &question, "👍"]).unwrap();
    assert_eq!(next("message_reacted")["reactions"][0]["emoji"], "👍");
    anna.run_well(&["group", "timer", "1h"]).unwrap();
    send(&anna, &["answer", "--reply", &question]);
    let answer = next("message");
    assert_eq!(answer["reply_to"]["message_id"], *question);
    assert!(answer["disappears_at_ms"].is_u64(), "{answer}");
    anna.run_well(&["delete", &question]).unwrap();
    assert_eq!(next("message_deleted")["message_id"], *question);
    tail.terminate().unwrap();

    exchange(&[&anna, &ben], "afterwards");
    for device in [&anna, &ben] {
        assert_eq!(device.run_well(&["issues"]).unwrap(), [] as [Value; 0]);
    }
}
