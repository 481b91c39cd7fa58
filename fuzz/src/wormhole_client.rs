//! The untrusted input of a wormhole client: frames from the mailbox server, one per line, the
//! peer's bodies inside them, and codes as people type them (`docs/wire/wormhole.md`).
//!
//! Every input must be either parsed unambiguously or refused. What the client builds from it must
//! stay within the limits and be readable by a server.

use rand_chacha::ChaCha20Rng;
use rand_core::SeedableRng as _;
use sealpost_protocol::limit::{WORMHOLE_SEQNUM_MAX, WORMHOLE_STRING_BYTES_MAX};
use sealpost_protocol::wormhole::body::{self, Invite, Transfer};
use sealpost_protocol::wormhole::frame::{
    ClientFrame, MailboxMessage, Mood, ServerFrame, WormholeMailbox,
};
use sealpost_protocol::wormhole::{Application, PakeSecret, Phase, Side, WormholeCode};
use sealpost_relay::wormhole::MemoryServer;
use serde_json::Value;

pub(crate) fn run(bytes: &[u8]) {
    let Ok(text) = std::str::from_utf8(bytes) else {
        return;
    };
    let mut server = MemoryServer::new(ChaCha20Rng::seed_from_u64(1));
    for line in text.split('\n') {
        read_code(line);
        let Ok(frame) = ServerFrame::decode(line) else {
            continue;
        };
        let fields: Value = serde_json::from_str(line).unwrap_or_default();
        assert!(fields["type"].is_string(), "a frame has a type");
        match frame {
            ServerFrame::Allocated(nameplate) => {
                assert!(nameplate.as_str().bytes().all(|byte| byte.is_ascii_digit()));
                say(&mut server, &[ClientFrame::Claim(nameplate.clone())]);
                say(&mut server, &[ClientFrame::Release(nameplate)]);
            }
            ServerFrame::Claimed(mailbox) => {
                assert!(mailbox.as_str().len() <= WORMHOLE_STRING_BYTES_MAX);
                let mood = Mood::Happy;
                let close = ClientFrame::Close {
                    mailbox: mailbox.clone(),
                    mood,
                };
                say(&mut server, &[ClientFrame::Open(mailbox), close]);
            }
            ServerFrame::Message(message) => read_message(&mut server, message),
            ServerFrame::Welcome(_)
            | ServerFrame::Released
            | ServerFrame::Opened { .. }
            | ServerFrame::Closed
            | ServerFrame::Pong(_)
            | ServerFrame::Refused(_)
            | ServerFrame::Nameplates(_)
            | ServerFrame::Other => {}
        }
    }
}

/// A message is acknowledged in every form, and its body is read as each phase has it.
fn read_message(server: &mut MemoryServer<ChaCha20Rng>, message: MailboxMessage) {
    let MailboxMessage {
        side,
        phase,
        body,
        seqnum,
    } = message;
    assert!(side.as_str().len() <= WORMHOLE_STRING_BYTES_MAX);
    assert!(seqnum.is_none_or(|seqnum| seqnum <= WORMHOLE_SEQNUM_MAX));
    assert_eq!(Phase::parse(&phase.to_text()), phase);
    let body = body.unwrap_or_default();
    let Some(mailbox) = WormholeMailbox::parse("m") else {
        return;
    };
    let add = ClientFrame::Add {
        phase: phase.clone(),
        body: body.clone(),
        seqnum,
    };
    let delete = ClientFrame::Delete {
        side: side.clone(),
        phase,
    };
    let mut frames = vec![ClientFrame::Open(mailbox), add, delete];
    frames.extend(seqnum.map(|seqnum| ClientFrame::Acknowledge { side, seqnum }));
    say(server, &frames);
    let _ = (body::is_version(&body), Invite::decode(&body));
    // `OfferOfFiles` only classifies a received offer, and is never written.
    if let Some(transfer) = Transfer::decode(&body).filter(|of| *of != Transfer::OfferOfFiles) {
        let again = Transfer::decode(&transfer.encode());
        assert!(
            again == Some(transfer),
            "a transfer is read as it is written"
        );
    }
    let code = WormholeCode::parse("4-purple-sausages");
    if let (Ok(code), Some(theirs)) = (code, body::read_pake(&body)) {
        let secret = PakeSecret::generate(&mut ChaCha20Rng::seed_from_u64(2));
        let _ = secret.finish(Application::Transfer, &code, &theirs);
    }
}

/// What a client sends is understood: none of it is refused for what it looks like, but for a
/// phase of more bytes than this relay takes.
fn say(server: &mut MemoryServer<ChaCha20Rng>, frames: &[ClientFrame]) {
    let client = server.connect();
    let side = Side::generate(&mut ChaCha20Rng::seed_from_u64(3));
    let app = Application::Transfer;
    let bind = ClientFrame::Bind { app, side };
    for frame in [&bind].into_iter().chain(frames) {
        let text = frame.encode(1);
        assert!(server.handle(client, text.as_bytes()), "{frame:?}");
        let sent = server.take(client).concat();
        assert!(sent.starts_with('{') && sent.contains(r#""type":"ack""#));
        for words in [
            "must be a string",
            "must be an integer",
            "must be 1 to",
            "requires",
            "missing",
        ] {
            assert!(!sent.contains(words), "{frame:?}: {words}");
        }
    }
    server.disconnect(client);
}

/// A code that is read is read again as the same, and what was put right needs no putting right.
fn read_code(text: &str) {
    if let Ok(code) = WormholeCode::parse(text) {
        let again = WormholeCode::parse(&code.to_text());
        assert!(again.is_ok_and(|again| again == code));
    }
    if let Ok(typed) = WormholeCode::read_typed(text) {
        let again = WormholeCode::read_typed(&typed.code.to_text());
        assert!(again.is_ok_and(|again| again.code == typed.code && again.corrected.is_empty()));
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let conversation = r#"{"type":"welcome","welcome":{"mailbox-abilities":["message-delete-v1","message-seqnum-v1"],"motd":"hi"},"server_tx":1.5}
{"type":"ack","id":"1","server_tx":1.5}
{"type":"allocated","nameplate":"4"}
{"type":"claimed","mailbox":"abcdefghijkl2"}
{"type":"opened","mailbox":"m","seqnums":{"a":3},"acked":{"b":0}}
{"type":"message","side":"b","phase":"pake","body":"7b2270616b655f7631223a2235336666227d","id":null,"server_rx":1.0,"seqnum":0}
{"type":"message","side":"b","phase":"0","body":"7b226f66666572223a7b226d657373616765223a2268227d7d","seqnum":9007199254740991}
{"type":"released"}
{"type":"pong","pong":7}
{"type":"error","error":"crowded","orig":null}
{"type":"closed"}"#;
    let odd = [
        r#"{"type":"message","side":"","phase":"","body":"0","seqnum":1.0}"#,
        r#"{"type":"message","side":"b","phase":"00","body":"XY","seqnum":-1}"#,
        r#"{"type":"opened","seqnums":[],"acked":{"b":"x"}}"#,
        r#"{"type":"welcome","welcome":{"error":7,"permission-required":{"hashcash":{}}}}"#,
        "7-violet-harbour-lantern\n 7 Violet harbor lantern \n4-\n-\n٤-x-y-z",
    ];
    let odd = odd.iter().map(|text| text.as_bytes().to_vec());
    odd.chain([conversation.as_bytes().to_vec()]).collect()
}
