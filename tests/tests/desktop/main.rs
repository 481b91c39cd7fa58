//! Tests of the real app in a desktop of its own, driven by WebDriver.

mod journeys;
mod phone;
mod shell;
mod typed_code;
mod window;

use tokio::sync::Mutex;

/// Held by each test under `cargo test`: windows are rendered in software, so two tests at once
/// would only slow each other down.
static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());
