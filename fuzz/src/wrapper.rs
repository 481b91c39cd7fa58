//! Wrappers from a relay, and prekeys and encapsulations from a member (`docs/wire/wrapper.md`).

use std::sync::LazyLock;

use sealpost_protocol::envelope::Received;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::wrapper::{Encapsulation, Prekey, PrekeySecret, Wrapped, Wrapper, wrap};

use crate::seeded;

const RECIPIENT: NoisePublic = NoisePublic::from_bytes([1; 32]);
const AUTHOR: SigningPublic = SigningPublic::from_bytes([2; 32]);

pub(crate) static SECRET: LazyLock<PrekeySecret> =
    LazyLock::new(|| PrekeySecret::from_bytes(&[3; 32]));

/// The only wrapper that was ever made for [`SECRET`].
pub(crate) static GENUINE: LazyLock<Wrapped> = LazyLock::new(|| wrap_for(SECRET.public()));

fn wrap_for(prekey: &Prekey) -> Wrapped {
    wrap(
        b"envelope",
        prekey,
        &RECIPIENT,
        &AUTHOR,
        &mut seeded::rng(1),
    )
    .expect("every valid prekey can be used")
}

/// Only the genuine wrapper opens, and whatever parses as one is an envelope of a newer version.
/// Prekeys and encapsulations have exactly one encoding.
pub(crate) fn run(bytes: &[u8]) {
    if let Some(prekey) = Prekey::from_bytes(bytes) {
        assert_eq!(prekey.as_bytes(), bytes);
        assert!(wrap_for(&prekey).split().0.is_for(&prekey.id()));
    }
    if let Some(encapsulation) = Encapsulation::from_bytes(bytes) {
        assert_eq!(encapsulation.to_bytes(), bytes);
    }
    let Some(mut wrapper) = Wrapper::parse(bytes) else {
        return;
    };
    assert!(matches!(
        Received::decode(bytes),
        Ok(Received::Newer { .. })
    ));
    let (encapsulation, split) = GENUINE.clone().split();
    if wrapper.is_split() {
        wrapper = wrapper.joined(&encapsulation).unwrap_or(wrapper);
    }
    let opens = wrapper.open(&SECRET, &RECIPIENT, &AUTHOR).is_ok();
    // `parse` has checked that nothing but the recipient's field can precede a wrapper.
    let is_genuine = bytes.ends_with(&split) || bytes.ends_with(&GENUINE.whole());
    assert_eq!(opens, is_genuine);
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let (encapsulation, split) = GENUINE.clone().split();
    let prekey = SECRET.public().as_bytes().to_vec();
    vec![GENUINE.whole(), split, encapsulation.to_bytes(), prekey]
}
