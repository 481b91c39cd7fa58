//! Checks the message bodies against `vectors.json`, which the phone page's tests also read.

use serde_json::{Value, json};

use super::*;
use crate::link::feed::{Annotated, Annotations, FromDesktop, FromPhone};

fn vector(name: &str) -> Value {
    let vectors: Value = serde_json::from_str(include_str!("vectors.json")).unwrap();
    vectors[name].clone()
}

fn bytes_of(name: &str) -> Vec<u8> {
    let text = vector(name);
    URL_SAFE_NO_PAD.decode(text.as_str().unwrap()).unwrap()
}

fn check(body: &Value) -> Option<(TransferSeed, FileOffer)> {
    match FileRequest::decode(body.to_string().as_bytes())? {
        FileRequest::OfferFiles { offer, .. } => offer.check(),
        _ => None,
    }
}

fn empty_tail() -> FromDesktop {
    FromDesktop::Tail {
        group: "home".to_owned(),
        from: None,
        messages: Vec::new(),
    }
}

#[test]
fn offer_of_the_page_becomes_the_details_that_the_page_reads() {
    let (_, offer) = check(&vector("offer")).unwrap();
    let files = vec![Files::new(7, &offer, FileState::WaitingForPhone)];
    let tail = Annotated::new(
        empty_tail(),
        Annotations {
            files,
            ..Annotations::default()
        },
    );
    let parse = |bytes: Vec<u8>| serde_json::from_slice::<Value>(&bytes).unwrap();
    assert_eq!(parse(tail.encode()), vector("tail"));
    assert_eq!(Annotated::decode(&tail.encode()), Some(tail));
    let thumbnail = ThumbnailAnswer::new("home", &offer).unwrap();
    assert_eq!(parse(thumbnail.encode()), vector("thumbnail"));
}

#[test]
fn chunk_sealed_by_the_page_opens() {
    let (_, offer) = check(&vector("offer")).unwrap();
    let mut chunk = bytes_of("chunk");
    let (listing, content) = offer.access.open(0, &mut chunk).unwrap();
    assert!(offer.describes(&Listing::decode(listing).unwrap()));
    assert_eq!(content, b"Hello, phone");
}

#[test]
fn released_decoders_ignore_what_was_added() {
    let text = |name| vector(name).to_string().into_bytes();
    assert_eq!(FromDesktop::decode(&text("tail")), Some(empty_tail()));
    let thumbnail = FromDesktop::decode(&text("thumbnail"));
    assert_eq!(thumbnail, Some(FromDesktop::Unknown));
    assert_eq!(FromPhone::decode(&text("offer")), Some(FromPhone::Unknown));
    let without_files = Annotated::new(empty_tail(), Annotations::default());
    assert_eq!(without_files.encode(), empty_tail().encode());
}

#[test]
fn malformed_or_oversized_offer_is_rejected() {
    let long_jpeg = base64url::encode(&vec![0; THUMBNAIL_BYTES_MAX + 1]);
    for (pointer, value) in [
        ("/seed", json!("AAAA")),
        ("/listing", json!("")),
        ("/listing", json!("not base64")),
        ("/caption", json!("x".repeat(CAPTION_BYTES_MAX + 1))),
        ("/thumbnail/jpeg", json!(long_jpeg)),
    ] {
        let mut body = vector("offer");
        *body.pointer_mut(pointer).unwrap() = value;
        assert!(check(&body).is_none(), "{pointer}");
    }
}
