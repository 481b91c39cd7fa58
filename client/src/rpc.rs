//! The API as JSON-RPC 2.0 on a local socket, one message per line. See `docs/api.md`.
//!
//! The process that holds a profile's lock (the *holder*) serves all others. A [`Connection`]
//! connects to the holder or becomes it, and does so again when the holder exits.

mod caller_files;
mod channel;
mod connection;
pub(crate) mod fuzzing;
mod payload;
mod server;
mod socket;

pub use sealpost_engine::transfer::Spool;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::io::{AsyncRead, AsyncWrite};

pub use self::caller_files::{Access, CallerFiles, EarlierSave};
pub use self::connection::{Connection, PassphraseSource};
pub(crate) use self::server::Server;
pub use self::socket::path as socket_path;
use crate::error::{Error, ErrorCode};

/// How many events may wait for a slow subscriber before it gets `resync` instead. They
/// wait in boxes, because a queue allocates all its slots at once.
const EVENTS_MAX: usize = 1_024;

/// The last notification of a holder that has answered every request that it ran.
const CLOSING: &str = "closing";

/// The method that returns the holder's [`Version`], also while the profile is locked.
const VERSION: &str = "version";

/// The internal method behind [`Connection::settle`].
const SETTLE: &str = "settle";

/// The version of a program.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Version {
    major: u32,
    minor: u32,
    patch: u32,
}

impl Version {
    fn own() -> Self {
        let number = |text: &str| text.parse().expect("Cargo sets a number");
        Self {
            major: number(env!("CARGO_PKG_VERSION_MAJOR")),
            minor: number(env!("CARGO_PKG_VERSION_MINOR")),
            patch: number(env!("CARGO_PKG_VERSION_PATCH")),
        }
    }
}

trait Stream: AsyncRead + AsyncWrite + Send + Unpin + 'static {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin + 'static> Stream for T {}

/// Adds the protocol's version to a message and frames it.
fn frame(mut message: Value) -> Vec<u8> {
    message["jsonrpc"] = "2.0".into();
    format!("{message}\n").into_bytes()
}

fn unavailable(reason: &str) -> Error {
    Error::new(ErrorCode::ApiUnavailable).with_reason(reason)
}
