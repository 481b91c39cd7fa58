//! The history that an admitter passes on to a new device (`docs/wire/conversation.md`).

use sealpost_engine::fuzzing::import_history;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::conversation::{Attributes, MessageRef};
use sealpost_protocol::key::SigningPublic;

use crate::protobuf::{delimited, field, number};
use crate::{file_offer, listing};

/// No file makes the import fail. What it adds is readable, marked as passed on, within the offered
/// number and never this device's own, and a second import changes nothing.
pub(crate) fn run(bytes: &[u8]) {
    import(bytes);
}

fn import(bytes: &[u8]) -> usize {
    import_history(tempfile::tempdir().expect("a folder").path(), bytes)
}

pub(crate) fn member_id(device: u8) -> Vec<u8> {
    let id = SigningPublic::from_bytes([device; 32]).member_id();
    id.as_str().into()
}

/// The records of a text, an edited reply and a file offer by `device`.
pub(crate) fn messages(device: u8) -> [Vec<u8>; 3] {
    let text = |id| AppMessage {
        id: [id; 16],
        kind: AppMessageKind::Text("Grüße".to_owned()),
        via: None,
    };
    let (mut reply, author) = (
        Attributes::default(),
        SigningPublic::from_bytes([device; 32]),
    );
    (reply.reply_to, reply.version) = (
        Some(MessageRef {
            author,
            id: [1; 16],
        }),
        7,
    );
    let offer = file_offer::offer_of(&listing::examples()[0]).expect("an offer");
    let reaction = [field(1, member_id(3)), field(2, "Cleo"), field(3, "👍")].concat();
    let bodies = [
        text(1).encode(),
        reply.add_to(&text(2).encode()),
        offer.to_body([3; 16], None),
    ];
    bodies.map(|body| {
        let author = [field(4, member_id(device)), field(5, "Ben")].concat();
        let times = [number(8, 1_000), number(9, 2_000), number(12, 9_000)].concat();
        [author, field(7, body), times, field(14, &reaction)].concat()
    })
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let [own, others] = [1, 2].map(|device| messages(device).map(delimited));
    assert_eq!(import(&others.concat()), 3, "the seeds reach the store");
    let mut seeds = vec![others.concat(), own[0].clone()];
    seeds.extend(others);
    seeds
}
