//! The hidden messages that a member can send, including its announcement
//! (`docs/wire/app-message.md`).

use sealpost_protocol::access::MemberToken;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::control_message::{ControlMessage, DeviceInfo, MemberAnnouncement};
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::NAME_BYTES_MAX;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::wrapper::PrekeyStatus;

use crate::wrapper::{GENUINE, SECRET};

/// What is decoded survives its own encoding and hides no text. An announcement has a usable key
/// and name.
pub(crate) fn run(bytes: &[u8]) {
    let Some(message) = ControlMessage::decode(bytes) else {
        return;
    };
    let kind = AppMessage::decode(bytes).map(|message| message.kind);
    assert!(!matches!(kind, Ok(AppMessageKind::Text(_))));
    if let ControlMessage::Announcement(announcement) = &message {
        assert!(!announcement.noise.is_low_order());
        assert!((1..=NAME_BYTES_MAX).contains(&announcement.name.as_str().len()));
    }
    let encoded = message.encode_with_id([0; _]);
    assert_eq!(ControlMessage::decode(&encoded), Some(message));
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let key = NoisePublic::from_bytes([9; 32]);
    let mut messages = Vec::new();
    for name in ["Laptop", "Zoë’s 电脑 👩‍💻"]
        .into_iter()
        .filter_map(DeviceName::of_phone)
    {
        let mut announcement = MemberAnnouncement::new(key, name.clone());
        messages.push(ControlMessage::Announcement(announcement.clone()));
        announcement.member_token = Some((key, MemberToken::from_bytes([3; 32])));
        messages.push(ControlMessage::Announcement(announcement.clone()));
        announcement.noise = NoisePublic::from_bytes([0; 32]);
        messages.push(ControlMessage::Announcement(announcement));
        messages.push(ControlMessage::DeviceInfo(DeviceInfo::new(
            Some(key),
            [name.as_str()],
        )));
    }
    let encode = |message: &ControlMessage| message.encode_with_id([7; _]);
    let mut seeds: Vec<_> = messages.iter().map(encode).collect();
    // An announcement that also has a text.
    seeds.extend(
        messages
            .first()
            .map(|first| [&encode(first), &b"\x12\x02hi"[..]].concat()),
    );
    let status = PrekeyStatus::new(Some((1, SECRET.public().id())), true);
    let query = CopyControl::Query(vec![5, 6], Some(status));
    seeds.push(encode(&ControlMessage::Copies(query)));
    if let Some(ControlMessage::Announcement(mut announcement)) = messages.into_iter().next() {
        announcement.prekey = Some((2, SECRET.public().clone()));
        announcement.prekey_status = status;
        seeds.push(encode(&ControlMessage::Announcement(announcement)));
    }
    let (encapsulation, _) = GENUINE.clone().split();
    seeds.push(encode(&ControlMessage::Encapsulation(encapsulation)));
    seeds
}
