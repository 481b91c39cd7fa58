//! Checks prefix, frames and Message IDs against TrueSeal's `sync-v1.json`, which is not part of
//! this repository. `SEALPOST_TRUESEAL_VECTORS` holds its path.

use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::version::{Dialect, PREFIX_ACCEPTED, Prefix, Unsupported};
use sealpost_testkit::skip;
use serde_json::Value;

#[test]
fn prefix_frames_and_message_id_match() {
    let Some(path) = std::env::var_os("SEALPOST_TRUESEAL_VECTORS") else {
        skip::even_if_required("SEALPOST_TRUESEAL_VECTORS doesn't name TrueSeal's sync-v1.json");
        return;
    };
    let vectors: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    let text = |pointer: &str| vectors.pointer(pointer).unwrap().as_str().unwrap();
    let bytes = |pointer: &str| hex::decode(text(pointer)).unwrap();
    let key = |pointer: &str| bytes(pointer).try_into().unwrap();

    let prefix = Prefix::Transport(Dialect::TrueSeal).bytes();
    assert_eq!(prefix, bytes("/transportVersionPrefix/clientPrefixHex"));
    assert_eq!(
        bytes("/transportVersionPrefix/acceptReplyHex"),
        [PREFIX_ACCEPTED]
    );
    let line = text("/transportVersionPrefix/refusalExample/line");
    assert_eq!(
        Unsupported::parse(line.as_bytes()),
        Some(Unsupported { min: 2, max: 4 })
    );

    let recipient = NoisePublic::from_bytes(key("/keys/recipientNoisePub"));
    let envelope = &bytes("/sealedEnvelope/envelopeProtoHex");
    let blob_id = u64::from_str_radix(text("/frames/deliver/blobIdHex"), 16).unwrap();
    for (name, frame) in [
        (
            "push",
            Frame::Push {
                recipient,
                envelope,
            },
        ),
        ("deliver", Frame::Deliver { blob_id, envelope }),
        ("heartbeat", Frame::Heartbeat),
        ("ack", Frame::Ack),
        ("deliverAck", Frame::DeliverAck { blob_id }),
    ] {
        let expected = bytes(&format!("/frames/{name}/frameHex"));
        assert_eq!(frame.encode(Dialect::TrueSeal), expected, "{name}");
        assert_eq!(Frame::decode(&expected), Ok(frame), "{name}");
    }
    // An Error without a code must count as temporary.
    let error = bytes("/frames/error/frameHex");
    assert_eq!(
        Frame::decode(&error),
        Ok(Frame::Error(Refusal::InternalError))
    );

    let author = SigningPublic::from_bytes(key("/messageId/authorSigningPub"));
    let sequence = vectors["messageId"]["sequence"].as_u64().unwrap();
    assert_eq!(
        MessageId::derive(&author, sequence).to_text(),
        text("/messageId/id")
    );
}
