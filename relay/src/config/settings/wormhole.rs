//! The settings of the wormhole endpoint.

use super::web::even;
use super::{Apply, BYTES_MAX, COUNT_MAX, Reason, Settings, duration, number, number_in, switch};
use crate::config::web::MINUTE;

/// The shortest life of a mailbox: clients come back after a minute at most.
const LIFE_MS: std::ops::RangeInclusive<u64> = 60_000..=365 * 24 * 3_600_000;

/// Bytes of a frame; the largest is what a browser or a program can be expected to hold.
const FRAME_BYTES: std::ops::RangeInclusive<u64> = 4_096..=64 * 1_024 * 1_024;

fn set_life(to: &mut Settings, text: &str) -> Result<(), Reason> {
    let life_ms = u64::try_from(duration(text)?.as_millis()).unwrap_or(u64::MAX);
    super::check_range(life_ms, *LIFE_MS.start(), *LIFE_MS.end())
        .map_err(|_| Reason::DurationTooShort { seconds_min: 60 })
        .map(|()| to.web.wormhole().rules.life_ms = life_ms)
}

/// `off`, or the multiple to which moments are rounded down.
fn set_usage(to: &mut Settings, text: &str) -> Result<(), Reason> {
    to.web.wormhole().rules.usage_blur_ms = match text {
        "off" => None,
        _ => Some(u64::try_from(duration(text)?.as_millis()).unwrap_or(u64::MAX)),
    };
    Ok(())
}

fn words(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

pub(super) const KEYS: &[(&str, Apply)] = &[
    ("wormhole.on", |to, text| {
        switch(text).map(|is_on| to.web.has_wormhole = is_on)
    }),
    ("wormhole.mailbox_life", set_life),
    ("wormhole.listing", |to, text| {
        switch(text).map(|listing| to.web.wormhole().listing = listing)
    }),
    ("wormhole.motd", |to, text| {
        to.web.wormhole().welcome.motd = words(text);
        Ok(())
    }),
    ("wormhole.current_cli_version", |to, text| {
        to.web.wormhole().welcome.current_cli_version = words(text);
        Ok(())
    }),
    ("wormhole.welcome_error", |to, text| {
        to.web.wormhole().welcome.error = words(text);
        Ok(())
    }),
    ("wormhole.usage", set_usage),
    ("wormhole.connection_rate", |to, text| {
        even(text, MINUTE).map(|rate| to.web.wormhole().rates.connections = rate)
    }),
    ("wormhole.claim_rate", |to, text| {
        even(text, MINUTE).map(|rate| to.web.wormhole().rates.claims = rate)
    }),
    ("wormhole.max_mailboxes", |to, text| {
        number(text, 1, COUNT_MAX).map(|max| to.web.wormhole().rules.limits.mailboxes_max = max)
    }),
    ("wormhole.max_messages", |to, text| {
        number(text, 1, COUNT_MAX).map(|max| to.web.wormhole().rules.limits.messages_max = max)
    }),
    ("wormhole.max_bytes", |to, text| {
        number(text, 65_536, BYTES_MAX).map(|max| to.web.wormhole().rules.limits.bytes_max = max)
    }),
    ("wormhole.max_frame_bytes", |to, text| {
        number_in(text, FRAME_BYTES).map(|max| to.web.wormhole().rules.limits.frame_bytes_max = max)
    }),
];
