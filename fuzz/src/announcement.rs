//! The port and TXT record of a relay's mDNS announcement, which any host on the local network can
//! send.

use sealpost_protocol::announcement::{AnnouncedPorts, Announcement};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::ANNOUNCEMENT_BYTES_MAX;

/// What is read is read again from its own bytes, and those are no longer than a reader takes.
pub(crate) fn run(bytes: &[u8]) {
    let Some((port, txt)) = bytes.split_first_chunk::<2>() else {
        return;
    };
    let port = u16::from_be_bytes(*port);
    let Ok(read) = Announcement::parse(port, txt) else {
        return;
    };
    assert!(!read.public_key().is_low_order());
    assert!(read.receive_port() != 0 && read.push_port() != 0 && read.web_port() != Some(0));
    let written = read.to_txt();
    assert!(written.len() <= ANNOUNCEMENT_BYTES_MAX);
    assert_eq!(Announcement::parse(port, &written), Ok(read));
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let key = NoisePublic::from_bytes([9; 32]);
    let with = |web, name| {
        let ports = AnnouncedPorts {
            receive: 7_700,
            push: 7_701,
            web,
        };
        let made = Announcement::new(key, ports, name);
        let txt = made.map(|made| made.to_txt()).unwrap_or_default();
        [&7_700_u16.to_be_bytes()[..], &txt].concat()
    };
    let full = with(Some(7_703), Some("Attic"));
    let cut = full.split_last().map(|(_, rest)| rest.to_vec());
    let mut seeds = vec![vec![], vec![0, 0], with(None, None), full];
    seeds.extend(cut);
    seeds.push([&[0x1e, 0x14, 9][..], b"txtvers=2"].concat());
    seeds
}
