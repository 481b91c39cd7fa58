//! Fuzz targets for the untrusted input of relays and devices, from the network or from disk.
//!
//! Each target is a function that takes bytes and panics if an invariant is broken, and comes with
//! seed inputs. This crate contains no fuzzer: `make fuzz` runs the targets under libFuzzer. The
//! crate's tests replay `fuzz/corpus/`, so that every finding becomes a regression test.
//!
//! A target must be deterministic: the same bytes give the same result on every machine.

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
mod notification;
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
mod wormhole_files;
mod wrapper;
mod zip;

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
pub const TARGETS: [Target; 28] = [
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
    Target {
        name: "notification",
        run: notification::run,
        seeds: notification::seeds,
    },
    Target {
        name: "wrapper",
        run: wrapper::run,
        seeds: wrapper::seeds,
    },
    Target {
        name: "wormhole_files",
        run: wormhole_files::run,
        seeds: wormhole_files::seeds,
    },
    Target {
        name: "zip",
        run: zip::run,
        seeds: zip::seeds,
    },
];

/// The target of that name.
#[must_use]
pub fn target(name: &str) -> Option<&'static Target> {
    TARGETS.iter().find(|target| target.name == name)
}
