//! Requests and responses of an extension session (`docs/wire/extensions.md`).

use sealpost_protocol::access::{AccessToken, DeliveryToken, InboxProof, MemberToken, TokenHash};
use sealpost_protocol::extension::{Rejection, RelayInfo, Request, Response};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::{CHUNK_BYTES, EXTENSION_KEYS_MAX};
use sealpost_protocol::transfer::{PayloadKey, ReleaseToken, UploadSecret};

/// What is decoded survives its own encoding, and lists and announced payloads are bounded.
pub(crate) fn run(bytes: &[u8]) {
    match Request::decode(bytes) {
        Ok(request) => {
            let listed = match &request {
                Request::SetGroup { keys, .. } | Request::AddKeys { keys, .. } => keys.len(),
                Request::SetDeliveryTokens { tokens, .. } => tokens.len(),
                Request::Upload { recipients, .. } => recipients.len(),
                _ => 0,
            };
            assert!(listed <= EXTENSION_KEYS_MAX);
            assert_eq!(Request::decode(&request.encode()), Ok(request));
        }
        Err(rejection) => assert!(matches!(
            rejection,
            Rejection::Malformed | Rejection::Unsupported
        )),
    }
    if let Some(response) = Response::decode(bytes) {
        if let Response::Chunk { bytes, .. } = response {
            assert!(bytes as usize <= CHUNK_BYTES);
        }
        assert_eq!(Response::decode(&response.encode()), Some(response));
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let (key, hash) = (
        NoisePublic::from_bytes([9; 32]),
        TokenHash::from_bytes([2; 32]),
    );
    let (access, member) = (
        AccessToken::from_bytes([1; 32]),
        MemberToken::from_bytes([3; 32]),
    );
    let requests = [
        Request::Info { token: None },
        Request::Info {
            token: Some(access.clone()),
        },
        Request::SetGroup {
            token: access,
            holder: key,
            member_token: hash,
            keys: vec![key; 2],
        },
        Request::AddKeys {
            token: member.clone(),
            keys: vec![key],
        },
        Request::SetDeliveryTokens {
            inbox: key,
            proof: InboxProof::from_bytes([4; 32]),
            tokens: vec![hash; 2],
        },
        Request::Push {
            recipient: key,
            envelope: b"envelope".to_vec(),
            delivery_token: Some(DeliveryToken::from_bytes([5; 32])),
            member_token: Some(member),
        },
    ];
    let mut info = RelayInfo::default();
    (info.features, info.is_private, info.full_inboxes) = (u64::MAX, true, 3);
    let responses = [
        Response::Done,
        Response::Info(info),
        Response::Rejected(Rejection::ByteQuota),
    ];
    let mut seeds: Vec<_> = requests.iter().map(Request::encode).collect();
    seeds.extend(responses.iter().map(Response::encode));
    // An unknown request, an unknown rejection, and a token of one byte.
    seeds.extend([vec![0x7a, 0], vec![0x18, 0x7f], vec![0x0a, 3, 0x0a, 1, 0]]);
    seeds.extend(transfer_seeds(key, hash));
    seeds
}

fn transfer_seeds(sender: NoisePublic, recipient: TokenHash) -> Vec<Vec<u8>> {
    let (secret, key) = (
        UploadSecret::from_bytes([6; 32]),
        PayloadKey::from_bytes([7; 32]),
    );
    let (id, token) = (secret.id(), ReleaseToken::from_bytes([8; 32]));
    let requests = [
        Request::Upload {
            secret: secret.clone(),
            sealed_bytes: 5_000_000,
            recipients: vec![recipient; 2],
            sender: Some((sender, InboxProof::from_bytes([4; 32]))),
        },
        Request::PutChunk { index: 3, key },
        Request::GetChunk { id, index: 3 },
        Request::Release { id, token },
        Request::Delete { secret },
    ];
    let bytes = CHUNK_BYTES as u32;
    let responses = [
        Response::Stored { chunks: 4 },
        Response::Chunk { key, bytes },
        Response::Pending,
    ];
    let requests = requests.iter().map(Request::encode);
    requests
        .chain(responses.iter().map(Response::encode))
        .collect()
}
