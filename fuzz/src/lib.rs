//! What strangers can send to a relay or a device, or leave on a disk, as functions of bytes.
//!
//! Owns: one function per target, which panics when a rule is broken, and the bytes that each
//! search starts from. Never does: search. `make fuzz` runs the targets under libFuzzer, and
//! `cargo test -p sealpost-fuzz` replays `fuzz/corpus/`, so that what was found once stays
//! found.
//!
//! Invariant: a target does the same for the same bytes, whenever and wherever it runs.

mod access_token;
mod announcement;
mod api_line;
mod backup;
mod chunk;
mod control_message;
mod conversation;
mod extension;
mod file_name;
mod file_offer;
mod frame;
mod handshake;
mod history;
mod link;
mod listing;
mod phone_files;
mod photo;
mod prefix;
mod protobuf;
mod record;
mod seeded;
mod store_opener;
mod transit;
mod web_request;
mod wormhole;
mod wormhole_client;

/// One thing that takes bytes from outside.
pub struct Target {
    /// Its name, and that of its folder in `fuzz/corpus/`.
    pub name: &'static str,
    /// Takes any bytes and panics when a rule is broken.
    pub run: fn(&[u8]),
    /// What a search starts from: real messages, and what is known to be near them.
    pub seeds: fn() -> Vec<Vec<u8>>,
}

/// All targets.
pub const TARGETS: [Target; 24] = [
    Target {
        name: "announcement",
        run: announcement::run,
        seeds: announcement::seeds,
    },
    Target {
        name: "prefix",
        run: prefix::run,
        seeds: prefix::seeds,
    },
    Target {
        name: "handshake",
        run: handshake::run,
        seeds: handshake::seeds,
    },
    Target {
        name: "frame",
        run: frame::run,
        seeds: frame::seeds,
    },
    Target {
        name: "extension",
        run: extension::run,
        seeds: extension::seeds,
    },
    Target {
        name: "access_token",
        run: access_token::run,
        seeds: access_token::seeds,
    },
    Target {
        name: "control_message",
        run: control_message::run,
        seeds: control_message::seeds,
    },
    Target {
        name: "conversation",
        run: conversation::run,
        seeds: conversation::seeds,
    },
    Target {
        name: "record",
        run: record::run,
        seeds: record::seeds,
    },
    Target {
        name: "store_opener",
        run: store_opener::run,
        seeds: store_opener::seeds,
    },
    Target {
        name: "web_request",
        run: web_request::run,
        seeds: web_request::seeds,
    },
    Target {
        name: "link",
        run: link::run,
        seeds: link::seeds,
    },
    Target {
        name: "wormhole",
        run: wormhole::run,
        seeds: wormhole::seeds,
    },
    Target {
        name: "wormhole_client",
        run: wormhole_client::run,
        seeds: wormhole_client::seeds,
    },
    Target {
        name: "transit",
        run: transit::run,
        seeds: transit::seeds,
    },
    Target {
        name: "file_offer",
        run: file_offer::run,
        seeds: file_offer::seeds,
    },
    Target {
        name: "listing",
        run: listing::run,
        seeds: listing::seeds,
    },
    Target {
        name: "chunk",
        run: chunk::run,
        seeds: chunk::seeds,
    },
    Target {
        name: "file_name",
        run: file_name::run,
        seeds: file_name::seeds,
    },
    Target {
        name: "history",
        run: history::run,
        seeds: history::seeds,
    },
    Target {
        name: "backup",
        run: backup::run,
        seeds: backup::seeds,
    },
    Target {
        name: "photo",
        run: photo::run,
        seeds: photo::seeds,
    },
    Target {
        name: "api_line",
        run: api_line::run,
        seeds: api_line::seeds,
    },
    Target {
        name: "phone_files",
        run: phone_files::run,
        seeds: phone_files::seeds,
    },
];

/// The target of that name.
#[must_use]
pub fn target(name: &str) -> Option<&'static Target> {
    TARGETS.iter().find(|target| target.name == name)
}
