//! Checks the token derivations against vectors computed in Python from the definitions in
//! `docs/wire/extensions.md`.

use sealpost_protocol::access::{AccessToken, DeliveryToken, InboxProof};
use sealpost_protocol::key::{NoiseSecret, SigningSecret};
use serde_json::{Value, json};

#[test]
fn tokens_match_their_vectors() {
    let [a, b, relay] = [0x11, 0x33, 0x55].map(|byte| NoiseSecret::from_bytes([byte; 32]));
    let removed = SigningSecret::from_bytes([0x44; 32]).public();
    let owner = AccessToken::of_owner(&relay);
    let delivery = DeliveryToken::to_recipient(&a, &b.public(), &relay.public()).unwrap();
    let proof = InboxProof::new(&b, &relay.public(), &[0xdd; 32]).unwrap();
    let derived = json!({
        "owner": hex::encode(owner.as_bytes()),
        "owner_text": owner.to_text(),
        "owner_hash": hex::encode(owner.hash().as_bytes()),
        "member": hex::encode(owner.member_token(&a.public(), [&removed]).as_bytes()),
        "delivery": hex::encode(delivery.as_bytes()),
        "inbox_proof": hex::encode(proof.as_bytes()),
    });
    let expected: Value = serde_json::from_str(include_str!("../vectors/tokens.json")).unwrap();
    assert_eq!(derived, expected);
}
