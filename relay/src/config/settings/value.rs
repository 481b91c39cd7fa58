//! Parsers for the kinds of values that settings have.

use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

use crate::config::{
    AccessMode, Reason, check_body, check_deadline, check_range, everywhere, parse_duration,
    parse_size,
};

pub(super) const COUNT: RangeInclusive<u64> = 1..=1_000_000_000;
pub(super) const BYTES_MAX: u64 = 1 << 50;
pub(super) const QUOTA_BYTES: RangeInclusive<u64> = 65_536..=BYTES_MAX;

pub(super) fn number<T: TryFrom<u64>>(text: &str, range: RangeInclusive<u64>) -> Result<T, Reason> {
    if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err("a whole number is expected".into());
    }
    size(text, range)
}

/// A number of bytes, which may have a unit.
pub(super) fn size<T: TryFrom<u64>>(text: &str, range: RangeInclusive<u64>) -> Result<T, Reason> {
    let value = parse_size(text).ok_or("a size is expected, such as \"500MiB\" or \"2GB\"")?;
    check_range(value, *range.start(), *range.end())?;
    value.try_into().map_err(|_| "it is too large".into())
}

pub(super) fn body_bytes(text: &str) -> Result<usize, Reason> {
    checked(size(text, 0..=u64::MAX)?, check_body).map(|bytes| bytes as usize)
}

pub(super) fn duration(text: &str) -> Result<Duration, Reason> {
    parse_duration(text).map_err(|error| error.to_string())
}

pub(super) fn milliseconds(text: &str) -> Result<u64, Reason> {
    Ok(u64::try_from(duration(text)?.as_millis()).unwrap_or(u64::MAX))
}

pub(super) fn deadline(text: &str) -> Result<Duration, Reason> {
    checked(duration(text)?, check_deadline)
}

pub(super) fn path(text: &str) -> Result<PathBuf, Reason> {
    Ok(words(text).ok_or("a path is expected")?.into())
}

/// Free text; `None` if it is empty.
pub(super) fn words(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

/// `host:port`, or `:port` for every interface.
pub(super) fn address(text: &str) -> Result<SocketAddr, Reason> {
    let address = match text.strip_prefix(':') {
        Some(port) => number(port, 0..=u16::MAX.into()).map(everywhere).ok(),
        None => text.parse().ok(),
    };
    let reason =
        "an IP address and a port are expected, such as 127.0.0.1:7700, [::1]:7700 or :7700";
    Ok(address.ok_or(reason)?)
}

pub(super) fn switch(text: &str) -> Result<bool, Reason> {
    match text {
        "1" | "true" => Ok(true),
        "0" | "false" | "" => Ok(false),
        _ => Err("1, true, 0 or false is expected".into()),
    }
}

pub(super) fn access(text: &str) -> Result<AccessMode, Reason> {
    let mut modes = [AccessMode::Open, AccessMode::Private].into_iter();
    let mode = modes.find(|mode| mode.as_str() == text);
    Ok(mode.ok_or("open or private is expected")?)
}

/// `None` if the text is `none`, otherwise the parsed value.
pub(super) fn unless<T>(
    text: &str,
    none: &str,
    parse: fn(&str) -> Result<T, Reason>,
) -> Result<Option<T>, Reason> {
    (text != none).then(|| parse(text)).transpose()
}

pub(super) fn checked<T: Copy>(value: T, check: fn(T) -> Result<(), Reason>) -> Result<T, Reason> {
    check(value).map(|()| value)
}
