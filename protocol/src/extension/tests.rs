use super::*;
use crate::limit::{BATCH_BYTES_MAX, BATCH_COPIES_MAX, EXTENSION_KEYS_MAX, FRAME_BYTES_MAX};

fn key(byte: u8) -> NoisePublic {
    NoisePublic::from_bytes([byte; 32])
}

fn add_keys(count: usize) -> Request {
    Request::AddKeys {
        token: MemberToken::from_bytes([1; 32]),
        keys: vec![key(2); count],
    }
}

fn batch_bytes(envelopes: Vec<Vec<u8>>) -> Vec<u8> {
    Request::PushBatch(Batch::new(key(2), envelopes)).encode()
}

fn batch_stored(count: u32, rejection: Option<Rejection>) -> Response {
    Response::BatchStored { count, rejection }
}

#[test]
fn every_request_round_trips() {
    let token = AccessToken::from_bytes([1; 32]);
    let hash = TokenHash::from_bytes([3; 32]);
    let secret = UploadSecret::from_bytes([8; 32]);
    let requests = [
        Request::Info { token: None },
        Request::Info {
            token: Some(token.clone()),
        },
        Request::SetGroup {
            token,
            holder: key(2),
            member_token: hash,
            keys: vec![key(4), key(5)],
        },
        add_keys(EXTENSION_KEYS_MAX),
        Request::SetDeliveryTokens {
            inbox: key(2),
            proof: InboxProof::from_bytes([6; 32]),
            tokens: vec![hash],
        },
        Request::Push {
            recipient: key(2),
            envelope: b"env".to_vec(),
            delivery_token: Some(DeliveryToken::from_bytes([7; 32])),
            member_token: None,
        },
        Request::Upload {
            secret: secret.clone(),
            sealed_bytes: 4_192,
            recipients: vec![hash],
            sender: Some((key(2), InboxProof::from_bytes([6; 32]))),
        },
        Request::PutChunk {
            index: 3,
            key: PayloadKey::from_bytes([9; 32]),
        },
        Request::GetChunk {
            id: secret.id(),
            index: 0,
        },
        Request::Release {
            id: secret.id(),
            token: ReleaseToken::from_bytes([5; 32]),
        },
        Request::Delete { secret },
    ];
    for request in requests {
        assert_eq!(Request::decode(&request.encode()), Ok(request));
    }
}

#[test]
fn responses_have_the_documented_bytes() {
    let info = RelayInfo {
        features: 3,
        envelope_bytes_max: 61_904,
        is_private: true,
        is_full: false,
        full_inboxes: 2,
        ..RelayInfo::default()
    };
    for (response, bytes) in [
        (Response::Done, "0a00"),
        (Response::Info(info), "120a080310d0e30318012802"),
        (Response::Rejected(Rejection::NotRegistered), "1808"),
        (Response::Stored { chunks: 0 }, "2000"),
        (Response::Pending, "3200"),
        (batch_stored(64, None), "3a020840"),
        (batch_stored(2, Some(Rejection::InboxFull)), "3a0408021005"),
    ] {
        assert_eq!(hex::encode(response.encode()), bytes);
        assert_eq!(Response::decode(&response.encode()), Some(response));
    }
}

#[test]
fn bad_requests_are_rejected_by_kind() {
    let too_many = add_keys(EXTENSION_KEYS_MAX + 1).encode();
    let short_token = [0x0a, 0x03, 0x0a, 0x01, 0xff];
    for malformed in [&too_many[..], &short_token, &[0xff]] {
        assert_eq!(Request::decode(malformed), Err(Rejection::Malformed));
    }
    for unknown in [&[][..], &[0x7a, 0x00]] {
        assert_eq!(Request::decode(unknown), Err(Rejection::Unsupported));
    }
}

#[test]
fn unknown_response_is_never_success_or_permanent() {
    assert_eq!(Response::decode(&[]), None);
    assert_eq!(Response::decode(&[0x7a, 0x00]), None);
    let unknown = Response::decode(&[0x18, 0x63]);
    assert_eq!(unknown, Some(Response::Rejected(Rejection::Unavailable)));
    assert!(!Rejection::Unsupported.refusal().is_permanent());
}

#[test]
fn pending_says_whether_the_sender_is_uploading() {
    for (is_uploading, bytes) in [(false, vec![0x32, 0]), (true, vec![0x32, 2, 0x08, 1])] {
        assert_eq!(Response::encode_pending(is_uploading), bytes);
        assert_eq!(Response::decode(&bytes), Some(Response::Pending));
        assert_eq!(Response::is_sender_uploading(&bytes), is_uploading);
    }
}

#[test]
fn anonymous_batch_holds_only_its_recipient_and_envelopes() {
    let bytes = batch_bytes(vec![vec![0xaa], vec![0xbb, 0xcc]]);
    let recipient = "02".repeat(32);
    let expected = format!("5a2f0a20{recipient}120b00000001aa00000002bbcc");
    assert_eq!(hex::encode(bytes), expected);
}

#[test]
fn largest_batch_round_trips_in_one_noise_message() {
    let request = Request::PushBatch(Batch {
        recipient: key(2),
        envelopes: vec![vec![7; BATCH_BYTES_MAX / BATCH_COPIES_MAX]; BATCH_COPIES_MAX],
        delivery_token: Some(DeliveryToken::from_bytes([3; 32])),
        member_token: Some(MemberToken::from_bytes([4; 32])),
    });
    assert!(request.encode().len() <= FRAME_BYTES_MAX);
    assert_eq!(Request::decode(&request.encode()), Ok(request));
}

#[test]
fn empty_overlong_and_truncated_batches_are_malformed() {
    let overlong = batch_bytes(vec![Vec::new(); BATCH_COPIES_MAX + 1]);
    let mut truncated = batch_bytes(vec![Vec::new()]);
    *truncated.last_mut().unwrap() = 1;
    for bytes in [batch_bytes(Vec::new()), overlong, truncated] {
        assert_eq!(Request::decode(&bytes), Err(Rejection::Malformed));
    }
}
