//! The settings of the wormhole endpoint.

use std::ops::RangeInclusive;

use super::value::{COUNT, QUOTA_BYTES, milliseconds, number, size, switch, unless, words};
use super::web::even;
use super::{Reason, Setting, settings};
use crate::config::web::MINUTE;

/// The shortest life of a mailbox: clients come back after a minute at most.
const LIFE_MS: RangeInclusive<u64> = 60_000..=365 * 24 * 3_600_000;

/// Bytes of a frame; the largest is what a browser or a program can be expected to hold.
const FRAME_BYTES: RangeInclusive<u64> = 4_096..=64 * 1_024 * 1_024;

fn life(text: &str) -> Result<u64, Reason> {
    let life_ms = Some(milliseconds(text)?).filter(|life_ms| LIFE_MS.contains(life_ms));
    Ok(life_ms.ok_or("it must be from 1m to 8760h")?)
}

pub(super) const SETTINGS: &[Setting] = settings! { |to, text|
    "wormhole.on", "TRUESEAL_RELAY_WORMHOLE_ON" =>
        to.web.has_wormhole = switch(text)?;
    "wormhole.mailbox_life", "TRUESEAL_RELAY_WORMHOLE_MAILBOX_LIFE" =>
        to.web.wormhole().rules.life_ms = life(text)?;
    "wormhole.listing", "TRUESEAL_RELAY_WORMHOLE_LISTING" =>
        to.web.wormhole().listing = switch(text)?;
    "wormhole.motd", "TRUESEAL_RELAY_WORMHOLE_MOTD" =>
        to.web.wormhole().welcome.motd = words(text);
    "wormhole.current_cli_version", "TRUESEAL_RELAY_WORMHOLE_CURRENT_CLI_VERSION" =>
        to.web.wormhole().welcome.current_cli_version = words(text);
    "wormhole.welcome_error", "TRUESEAL_RELAY_WORMHOLE_WELCOME_ERROR" =>
        to.web.wormhole().welcome.error = words(text);
    "wormhole.usage", "TRUESEAL_RELAY_WORMHOLE_USAGE" =>
        to.web.wormhole().rules.usage_blur_ms = unless(text, "off", milliseconds)?;
    "wormhole.connection_rate", "TRUESEAL_RELAY_WORMHOLE_CONNECTION_RATE" =>
        to.web.wormhole().rates.connections = even(text, MINUTE)?;
    "wormhole.claim_rate", "TRUESEAL_RELAY_WORMHOLE_CLAIM_RATE" =>
        to.web.wormhole().rates.claims = even(text, MINUTE)?;
    "wormhole.max_mailboxes", "TRUESEAL_RELAY_WORMHOLE_MAX_MAILBOXES" =>
        to.web.wormhole().rules.limits.mailboxes_max = number(text, COUNT)?;
    "wormhole.max_messages", "TRUESEAL_RELAY_WORMHOLE_MAX_MESSAGES" =>
        to.web.wormhole().rules.limits.messages_max = number(text, COUNT)?;
    "wormhole.max_bytes", "TRUESEAL_RELAY_WORMHOLE_MAX_BYTES" =>
        to.web.wormhole().rules.limits.bytes_max = size(text, QUOTA_BYTES)?;
    "wormhole.max_frame_bytes", "TRUESEAL_RELAY_WORMHOLE_MAX_FRAME_BYTES" =>
        to.web.wormhole().rules.limits.frame_bytes_max = size(text, FRAME_BYTES)?;
};
