//! Replies, reactions, edits, deletions, timers, receipts and a history, beside a device without them.

use sealpost_tests::fixtures::device_process::pair;
use serde_json::{Value, json};

use crate::mixed::{admit_with_history, assert_only_texts, exchange, send};
use crate::version::Version::{New, Old};

#[test]
fn an_old_device_sees_every_text_and_reply_and_nothing_else() {
    let relay = New.relay();
    let (anna, ben, cleo) = (New.device("Anna"), Old.device("Ben"), New.device("Cleo"));
    pair(&anna, &cleo, "Home", &relay.address).unwrap();
    send(&anna, &["before Ben"]);
    admit_with_history(&anna, &ben);
    cleo.wait_for_members(3).unwrap();
    cleo.run_well(&["receipts", "read"]).unwrap();
    let mut confirming = cleo.start(&["tail"]).unwrap();

    let question = send(&anna, &["question", "--delivered"]);
    cleo.run_well(&["react", &question, "👍"]).unwrap();
    send(&cleo, &["answer", "--reply", &question]);
    let edited = anna.run_well(&["edit", &question, "edited"]).unwrap();
    assert_eq!(edited[0]["kept_by"], json!(["Ben"]));
    anna.run_well(&["delete", &question]).unwrap();
    anna.run_well(&["group", "timer", "1h"]).unwrap();
    anna.run_well(&["rename", "Annabel"]).unwrap();
    send(&anna, &["with a timer"]);
    confirming.terminate().unwrap();

    let mut tail = ben.start(&["tail"]).unwrap();
    let texts: Vec<Value> = (0..3)
        .map(|_| tail.wait_for("message").unwrap()["text"].clone())
        .collect();
    assert_eq!(texts, ["question", "answer", "with a timer"]);
    tail.terminate().unwrap();
    exchange(&[&anna, &ben, &cleo], "afterwards");
    assert_only_texts(&ben, 6);
    assert_eq!(ben.run_well(&["group", "list"]).unwrap()[0]["name"], "Home");
    let rows = anna.run_well(&["messages"]).unwrap();
    let from_ben = rows.iter().find(|row| row["author_name"] == "Ben").unwrap();
    assert!(from_ben["disappears_at_ms"].is_u64(), "{from_ben}");
}
