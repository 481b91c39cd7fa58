//! The messages, links and records of a wormhole's file transfer (`docs/wire/wormhole-files.md`).

use sealpost_protocol::limit::{TRANSIT_DIRECT_HINTS_MAX, TRANSIT_RELAY_HINTS_MAX};
use sealpost_protocol::wormhole::files::{FileMessage, Offer, StreamDigest};
use sealpost_protocol::wormhole::frame::transit_port;
use sealpost_protocol::wormhole::hints::{Endpoint, Hints};
use sealpost_protocol::wormhole::transit::{RecordCipher, Role, TransitKey};
use sealpost_protocol::wormhole::uri::TransferUri;

pub(crate) fn run(bytes: &[u8]) {
    check_message(bytes);
    check_records(bytes);
    let _ = StreamDigest::default().matches(bytes);
    let text = String::from_utf8_lossy(bytes);
    assert_ne!(transit_port(&text), Some(0));
    Endpoint::parse(&text).iter().for_each(check_endpoint);
    if let Ok(uri) = TransferUri::parse(&text) {
        // Normalising a code can make it too long to be read again.
        assert!(
            TransferUri::parse(&uri.to_text())
                .ok()
                .is_none_or(|again| again == uri)
        );
    }
}

/// Hints are bounded, and an offer survives encoding.
fn check_message(bytes: &[u8]) {
    match FileMessage::decode(bytes) {
        Some(FileMessage::Transit(hints)) => {
            assert!(hints.direct.len() <= TRANSIT_DIRECT_HINTS_MAX);
            assert!(hints.relays.len() <= TRANSIT_RELAY_HINTS_MAX);
            hints
                .direct
                .iter()
                .chain(&hints.relays)
                .for_each(check_endpoint);
        }
        Some(message) => assert_eq!(FileMessage::decode(&message.encode()), Some(message)),
        None => {}
    }
}

/// A host can't add anything to a request to a proxy.
fn check_endpoint(endpoint: &Endpoint) {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-._:%~".contains(&byte);
    assert!(endpoint.host().bytes().all(is_plain) && endpoint.port() != 0);
}

/// Only the exact bytes that the sender would write are opened.
fn check_records(bytes: &[u8]) {
    let (mut sender, mut receiver) = (cipher(Role::Sender), cipher(Role::Receiver));
    let (mut received, mut written) = (bytes.into(), Vec::new());
    while let Ok(Some(plaintext)) = receiver.open(&mut received) {
        written.extend(seal(&mut sender, &plaintext));
    }
    assert!(bytes.starts_with(&written));
    let record = seal(&mut cipher(Role::Receiver), bytes);
    assert_eq!(
        sender.open(&mut record[..].into()),
        Ok(Some(bytes.to_vec()))
    );
}

fn cipher(role: Role) -> RecordCipher {
    TransitKey::from_bytes([7; 32]).into_cipher(role)
}

fn seal(cipher: &mut RecordCipher, plaintext: &[u8]) -> Vec<u8> {
    let mut record = Vec::new();
    assert_eq!(cipher.seal(plaintext, &mut record), Ok(()));
    record
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let endpoints = |text| Vec::from_iter(Endpoint::parse(text));
    let messages = [
        FileMessage::Transit(Hints::new(
            endpoints("[2001:db8::1]:5000"),
            endpoints("a.example:4001"),
        )),
        FileMessage::Offer(Offer::file("a.txt".to_owned(), 1)),
        FileMessage::Offer(Offer::folder("a".to_owned(), 200, 10, 2)),
        FileMessage::Accepted,
    ];
    let mut sender = cipher(Role::Sender);
    let mut seeds = vec![
        [seal(&mut sender, b"one"), seal(&mut sender, b"")].concat(),
        StreamDigest::default().acknowledgement(),
    ];
    seeds.extend(messages.map(|message| message.encode().to_vec()));
    seeds
}
