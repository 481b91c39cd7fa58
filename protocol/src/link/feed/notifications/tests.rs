//! Checks the message bodies against `vectors.json`, which the phone page's tests also read.

use serde::de::DeserializeOwned;
use serde_json::{Value, from_value, json, to_value};

use super::*;
use crate::link::feed::{ABILITIES, Annotated, FromDesktop, FromPhone, TextPart, TextRequest};

fn vectors(name: &str) -> Vec<Value> {
    let vectors: Value = serde_json::from_str(include_str!("vectors.json")).unwrap();
    match &vectors[name] {
        Value::Array(all) => all.clone(),
        one => vec![one.clone()],
    }
}

fn decoded<T: DeserializeOwned>(name: &str) -> Vec<T> {
    from_value(Value::Array(vectors(name))).unwrap()
}

fn assert_round_trip<T: DeserializeOwned + Serialize>(name: &str) {
    let encoded = to_value(decoded::<T>(name)).unwrap();
    assert_eq!(encoded, Value::Array(vectors(name)));
}

#[test]
fn every_field_of_the_vectors_survives_decoding_and_encoding() {
    assert_round_trip::<Annotated>("groups");
    assert_round_trip::<NotificationRequest>("requests");
    assert_round_trip::<NotificationAnswer>("answers");
    assert_round_trip::<TextRequest>("wholeText");
    assert_round_trip::<TextPart>("textParts");
    assert_eq!(vectors("groups")[0]["abilities"], json!(ABILITIES));
}

#[test]
fn released_decoders_ignore_what_was_added() {
    let groups = decoded::<FromDesktop>("groups");
    assert!(matches!(groups[0], FromDesktop::Groups { .. }));
    for request in ["requests", "wholeText"].map(decoded::<FromPhone>).concat() {
        assert_eq!(request, FromPhone::Unknown);
    }
    for answer in ["answers", "textParts"]
        .map(decoded::<FromDesktop>)
        .concat()
    {
        assert_eq!(answer, FromDesktop::Unknown);
    }
}

#[test]
fn a_missing_or_unknown_level_shows_no_text() {
    let show = |settings: Value| from_value::<PushSettings>(settings).unwrap().show;
    assert_eq!(show(json!({})), Show::Names);
    assert_eq!(show(json!({ "show": "pictures" })), Show::Nothing);
}

#[test]
fn a_text_part_counts_bytes_and_needs_its_type() {
    let part = TextPart::new("home", 7, 99, 7, Some("Grüße, Anna"));
    let mut vector = vectors("textParts").remove(1);
    assert_eq!(to_value(part).unwrap(), vector);
    vector["type"] = json!("other");
    assert_eq!(TextPart::decode(vector.to_string().as_bytes()), None);
}
