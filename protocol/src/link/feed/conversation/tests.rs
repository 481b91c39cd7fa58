//! Checks the message bodies against `vectors.json`, which the phone page's tests also read.

use serde_json::Value;

use super::*;
use crate::link::feed::{Annotated, FromDesktop, FromPhone};
use crate::link::payload::PayloadId;

fn vector(name: &str) -> Value {
    let vectors: Value = serde_json::from_str(include_str!("vectors.json")).unwrap();
    vectors[name].clone()
}

fn bytes(value: &Value) -> Vec<u8> {
    value.to_string().into_bytes()
}

fn parse(bytes: &[u8]) -> Value {
    serde_json::from_slice(bytes).unwrap()
}

#[test]
fn every_field_of_the_vectors_survives_decoding_and_encoding() {
    let tail = vector("tail");
    let decoded = Annotated::decode(&bytes(&tail)).unwrap();
    assert_eq!(parse(&decoded.encode()), tail);
    for request in vector("requests").as_array().unwrap() {
        let decoded = ConversationRequest::decode(&bytes(request)).unwrap();
        assert_eq!(parse(&decoded.encode()), *request);
    }
    for answer in vector("answers").as_array().unwrap() {
        let decoded = ConversationAnswer::decode(&bytes(answer)).unwrap();
        assert_eq!(parse(&decoded.encode()), *answer);
    }
}

#[test]
fn released_decoders_ignore_what_was_added() {
    let tail = FromDesktop::decode(&bytes(&vector("tail")));
    assert!(matches!(tail, Some(FromDesktop::Tail { messages, .. }) if messages.len() == 1));
    for request in vector("requests").as_array().unwrap() {
        assert_eq!(FromPhone::decode(&bytes(request)), Some(FromPhone::Unknown));
    }
    let answers = vector("answers");
    let answers = answers.as_array().unwrap().iter().map(bytes);
    for answer in answers.chain([ERASED_BODY.to_vec()]) {
        assert_eq!(FromDesktop::decode(&answer), Some(FromDesktop::Unknown));
    }
}

#[test]
fn marked_id_belongs_to_one_mailbox() {
    let mailbox = MailboxId::parse(vector("mailbox").as_str().unwrap()).unwrap();
    let id = PayloadId::parse(vector("id").as_str().unwrap()).unwrap();
    assert!(is_written_on(id.as_bytes(), &mailbox));
    let other = MailboxId::from_bytes([4; 16]);
    assert!(!is_written_on(id.as_bytes(), &other));
    assert!(!is_written_on(&[1; 16], &mailbox));
}
