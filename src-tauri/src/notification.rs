//! Shows the client's notifications with the system's notification service.

pub mod board;
pub mod server;
#[cfg(any(windows, test))]
mod toast;

use sealpost_client::notification::{Subject, words};
