use serde_json::Value;

use super::*;
use crate::control_message::{ControlMessage, MemberAnnouncement};
use crate::envelope::{MessageTag, Received, Sealing, seal};
use crate::limit::{BODY_BYTES_LIMIT_MIN, BODY_BYTES_MAX, KEY_BYTES, PREKEY_BYTES};
use crate::vectors;
use crate::vectors::system_rng;

/// What every relay accepts above its body limit.
const RELAY_ALLOWANCE_BYTES: usize = 464;

fn vector(name: &str) -> Vec<u8> {
    let file = include_str!("../../tests/vectors/wrapper.json");
    let file: Value = serde_json::from_str(file).unwrap();
    hex::decode(file[name].as_str().unwrap()).unwrap()
}

/// The keys of the vector, in which device A writes to device B.
struct Keys {
    secret: PrekeySecret,
    recipient: NoisePublic,
    author: SigningPublic,
}

impl Keys {
    fn new() -> Self {
        Self {
            secret: PrekeySecret::from_bytes(&[0x77; KEY_BYTES]),
            recipient: vectors::device("b").keys().noise,
            author: vectors::device("a").keys().signing,
        }
    }

    fn seal(&self, body: &[u8]) -> Vec<u8> {
        let sealing = Sealing {
            author: &vectors::device("a").signing,
            recipient: &self.recipient,
            sequence: 1,
            timestamp_ms: 1,
            tag: MessageTag::Sync,
            body,
        };
        seal(&sealing, &mut system_rng()).unwrap()
    }

    fn wrapping(&self) -> Wrapping {
        let prekey = self.secret.public();
        Wrapping::new(prekey, &self.recipient, &self.author, &mut system_rng()).unwrap()
    }

    fn wrap(&self, envelope: &[u8]) -> Result<Wrapped, WrapperError> {
        self.wrapping().wrap(envelope)
    }

    fn open(&self, wrapper: &Wrapper<'_>) -> Result<Vec<u8>, WrapperError> {
        let envelope = wrapper.open(&self.secret, &self.recipient, &self.author)?;
        Ok(envelope.to_vec())
    }
}

#[test]
fn documented_wrapper_opens_and_encodes_to_the_same_bytes() {
    let (keys, blob) = (Keys::new(), vector("blob"));
    assert_eq!(vector("prekey_id"), keys.secret.public().id().as_bytes());
    assert_eq!(vector("info"), info(&keys.recipient, &keys.author));
    let wrapper = Wrapper::parse(&blob).unwrap();
    assert_eq!(
        keys.open(&wrapper),
        Ok(vectors::bytes("/envelope/envelope"))
    );
    let wrapped = Wrapped {
        nonce: wrapper.nonce,
        ciphertext: wrapper.ciphertext.to_vec(),
        encapsulation: wrapper.encapsulation.unwrap(),
    };
    assert_eq!(wrapped.whole(), blob);
}

#[test]
fn both_forms_round_trip_with_every_size_of_length_field() {
    let keys = Keys::new();
    for length in [TAG_BYTES, 127, 128, 16_383, 16_384] {
        let envelope = vec![7; length - TAG_BYTES];
        let wrapped = keys.wrap(&envelope).unwrap();
        let whole = wrapped.whole();
        let (encapsulation, split) = wrapped.split();
        let [whole, split] = [&whole, &split].map(|blob| Wrapper::parse(blob).unwrap());
        for wrapper in [whole, split.joined(&encapsulation).unwrap()] {
            assert!(!wrapper.is_split() && wrapper.is_for(&keys.secret.public().id()));
            assert_eq!(keys.open(&wrapper).unwrap(), envelope);
        }
    }
}

#[test]
fn batches_share_an_encapsulation_but_no_nonce_and_open_in_any_order() {
    let keys = Keys::new();
    let [one, other] = [(); 2].map(|()| {
        let mut wrapping = keys.wrapping();
        [(); 2].map(|()| wrapping.wrap(b"same").unwrap())
    });
    assert_eq!(one[0].encapsulation, one[1].encapsulation);
    assert_eq!(one[1].nonce, [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);
    assert_ne!(one[0].ciphertext, one[1].ciphertext);
    assert_ne!(one[0].ciphertext, other[0].ciphertext);
    for blob in [&one[1], &other[0], &other[1], &one[0]].map(Wrapped::whole) {
        assert_eq!(keys.open(&Wrapper::parse(&blob).unwrap()).unwrap(), b"same");
    }
}

#[test]
fn nonces_never_start_over() {
    let mut wrapping = Keys::new().wrapping();
    wrapping.count = u32::MAX;
    assert_eq!(wrapping.wrap(b"").err(), Some(WrapperError::Encryption));
}

#[test]
fn split_wrapper_opens_only_with_its_own_encapsulation() {
    let keys = Keys::new();
    let [(own, blob), (other, _)] = [(); 2].map(|()| keys.wrap(b"same").unwrap().split());
    let wrapper = Wrapper::parse(&blob).unwrap();
    assert_eq!(wrapper.hint(), own.hint());
    assert!(wrapper.is_split() && !wrapper.is_for(&keys.secret.public().id()));
    assert_eq!(keys.open(&wrapper), Err(WrapperError::Split));
    assert!(wrapper.joined(&other).is_none());
    let mixed = wrapper.joined(&Encapsulation::new(own.hint(), other.sealed_key()));
    assert_eq!(keys.open(&mixed.unwrap()), Err(WrapperError::OtherPrekey));
}

#[test]
fn wrapper_is_bound_to_its_prekey_recipient_and_author() {
    let blob = vector("blob");
    let mut wrapper = Wrapper::parse(&blob).unwrap();
    let mut keys = Keys::new();
    let [a, b] = ["a", "b"].map(|name| vectors::device(name).keys());
    // The other cases must not find the content key that this caches.
    assert!(keys.open(&wrapper).is_ok());
    for other in [a, b] {
        let opened = wrapper.open(&keys.secret, &other.noise, &other.signing);
        assert_eq!(opened.err(), Some(WrapperError::Decryption));
    }
    keys.secret = PrekeySecret::generate(&mut system_rng());
    assert_eq!(keys.open(&wrapper), Err(WrapperError::OtherPrekey));

    // The encryption keeps another prekey out even if the hint names it.
    let encapsulation = wrapper.encapsulation.as_mut().unwrap();
    *encapsulation =
        Encapsulation::for_prekey(&keys.secret.public().id(), encapsulation.sealed_key());
    assert_eq!(keys.open(&wrapper), Err(WrapperError::Decryption));
}

#[test]
fn no_changed_or_truncated_wrapper_opens() {
    let (keys, blob) = (Keys::new(), vector("blob"));
    for at in 0..blob.len() {
        assert!(Wrapper::parse(&blob[..at]).is_none(), "{at}");
        let mut changed = blob.clone();
        changed[at] ^= 1;
        let wrapper = Wrapper::parse(&changed);
        assert!(wrapper.is_none_or(|it| keys.open(&it).is_err()), "{at}");
    }
}

#[test]
fn only_the_exact_encoding_is_a_wrapper() {
    for (field, is_wrapper) in [
        (&b"\x6a\x02ab"[..], true),
        (b"\x6a\x02abc", false),
        (b"\x6a\x82\x00ab", false),
        (b"\x6a\x82\x00a", false),
        (b"\x6a\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", false),
    ] {
        let blob = [
            PREFIX,
            &[0; WRAPPER_HINT_BYTES],
            NONCE_HEADER,
            &[0; NONCE_BYTES],
            field,
        ]
        .concat();
        assert_eq!(Wrapper::parse(&blob).is_some(), is_wrapper, "{field:?}");
    }
    assert!(Wrapper::parse(&vectors::bytes("/envelope/envelope")).is_none());
}

#[test]
fn wrapper_with_its_recipient_opens_and_nothing_else_gets_that_field() {
    let (keys, blob) = (Keys::new(), vector("blob"));
    let recipient = NoisePublic::from_bytes([7; KEY_BYTES]);
    let named = with_recipient(&blob, &recipient).unwrap();
    assert_eq!(named, [&[0x1a, 0x20], &[7; KEY_BYTES][..], &blob].concat());
    let envelope = vectors::bytes("/envelope/envelope");
    assert_eq!(
        keys.open(&Wrapper::parse(&named).unwrap()),
        Ok(envelope.clone())
    );
    assert!((0..named.len()).all(|at| Wrapper::parse(&named[..at]).is_none()));

    assert_eq!(with_recipient(&named, &recipient), None);
    assert_eq!(with_recipient(&envelope, &recipient), None);
}

#[test]
fn envelope_decoder_reads_both_forms_as_a_newer_version() {
    let wrapped = Keys::new().wrap(b"hello").unwrap();
    for blob in [wrapped.whole(), wrapped.split().1] {
        assert_eq!(
            Received::decode(&blob),
            Ok(Received::Newer { version: 21_328 })
        );
    }
}

#[test]
fn largest_body_of_any_relay_fits_when_split() {
    let keys = Keys::new();
    for limit in [BODY_BYTES_LIMIT_MIN, BODY_BYTES_MAX] {
        let (encapsulation, blob) = keys.wrap(&keys.seal(&vec![0; limit])).unwrap().split();
        let ahead =
            keys.seal(&ControlMessage::Encapsulation(encapsulation).encode(&mut system_rng()));
        assert!(blob.len().max(ahead.len()) <= limit + RELAY_ALLOWANCE_BYTES);
    }
}

#[test]
fn sizes_are_as_documented() {
    let keys = Keys::new();
    let envelope = keys.seal(&vec![0; 60_469]);
    let whole = keys.wrap(&envelope).unwrap().whole();
    assert_eq!(whole.len(), BODY_BYTES_MAX + RELAY_ALLOWANCE_BYTES);
    assert_eq!(whole.len(), envelope.len() + WHOLE_OVERHEAD_BYTES_MAX);

    let mut largest = vec![0; ENVELOPE_BYTES_MAX - 56];
    assert_eq!(
        keys.wrap(&largest).unwrap().split().1.len(),
        ENVELOPE_BYTES_MAX
    );
    largest.push(0);
    assert_eq!(keys.wrap(&largest).err(), Some(WrapperError::TooLarge));
}

#[test]
fn keys_round_trip_and_are_not_printed() {
    let secret = PrekeySecret::generate(&mut system_rng());
    let prekey = secret.public();
    assert_ne!(PrekeySecret::generate(&mut system_rng()), secret);
    assert_eq!(PrekeySecret::from_bytes(&secret.to_bytes()), secret);
    assert_eq!(Prekey::from_bytes(prekey.as_bytes()).as_ref(), Some(prekey));
    let printed = format!("{secret:?} {prekey:?} {:?}", prekey.id());
    assert_eq!(printed, "PrekeySecret Prekey PrekeyId");
}

#[test]
fn malformed_and_weak_prekeys_are_rejected() {
    let valid = *Keys::new().secret.public().as_bytes();
    let [mut above_modulus, mut low_order] = [valid; 2];
    above_modulus[..2].fill(0xff);
    low_order[PREKEY_BYTES - KEY_BYTES..].fill(0);
    let long = [&valid[..], &[9]].concat();
    for bytes in [&valid[1..], &long, &above_modulus, &low_order] {
        assert_eq!(Prekey::from_bytes(bytes), None);
    }
}

#[test]
fn encapsulation_message_has_the_documented_bytes() {
    let (hint, sealed_key) = ([1; WRAPPER_HINT_BYTES], [2; SEALED_KEY_BYTES]);
    let header = [&[0x0a, 0x10][..], &[0xab; 16], &[0x1a, 0x00, 0xd2, 0x01]].concat();
    let bytes = [&header[..], &[0xa0, 0x09], &hint, &sealed_key].concat();
    let message =
        ControlMessage::Encapsulation(Encapsulation::new(Hint::from_bytes(hint), &sealed_key));
    assert_eq!(message.encode_with_id([0xab; 16]), bytes);
    assert_eq!(ControlMessage::decode(&bytes), Some(message));
    let short = [&header[..], &[0x9f, 0x09], &hint, &sealed_key[1..]].concat();
    assert_eq!(ControlMessage::decode(&short), None);
}

#[test]
fn announcement_appends_its_prekey_fields_and_survives_an_invalid_prekey() {
    let (member, keys) = (vectors::member("b"), Keys::new());
    let prekey = keys.secret.public();
    let mut announcement = MemberAnnouncement::new(member.keys.noise, member.name);
    let plain = ControlMessage::Announcement(announcement.clone()).encode(&mut system_rng());
    assert!(plain.ends_with(announcement.name.as_str().as_bytes()));

    announcement.prekey = Some((2, prekey.clone()));
    announcement.prekey_status = PrekeyStatus::new(Some((3, PrekeyId::from_bytes([5; 32]))), true);
    let message = ControlMessage::Announcement(announcement.clone());
    let mut bytes = message.encode(&mut system_rng());
    let fields = [
        &[0x3a, 0xc0, 0x09][..],
        prekey.as_bytes(),
        &[0x40, 0x02, 0x4a, 0x26, 0x08, 0x03, 0x12, 0x20],
        &[5; 32],
        &[0x18, 0x01],
    ]
    .concat();
    assert!(bytes.ends_with(&fields));
    assert_eq!(ControlMessage::decode(&bytes), Some(message));

    let prekey_at = bytes.len() - fields.len() + 3;
    bytes[prekey_at..][..PREKEY_BYTES].fill(0xff);
    announcement.prekey = None;
    let expected = ControlMessage::Announcement(announcement);
    assert_eq!(ControlMessage::decode(&bytes), Some(expected));
}
