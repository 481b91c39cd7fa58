//! Parsers for the kinds of values that settings have.

use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

use bytesize::ParseOptions;

use crate::config::{AccessMode, Reason, check_body, check_deadline, check_range, everywhere};

pub(super) const COUNT: RangeInclusive<u64> = 1..=1_000_000_000;
pub(super) const BYTES_MAX: u64 = 1 << 50;
pub(super) const QUOTA_BYTES: RangeInclusive<u64> = 65_536..=BYTES_MAX;

pub(super) fn number<T: TryFrom<u64>>(text: &str, range: RangeInclusive<u64>) -> Result<T, Reason> {
    if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err("a whole number is expected".into());
    }
    size(text, range)
}

/// A number of bytes, which may have a unit. `1G` is refused, because it could mean GB or GiB.
pub(super) fn size<T: TryFrom<u64>>(text: &str, range: RangeInclusive<u64>) -> Result<T, Reason> {
    let size = ParseOptions::default().reject_short_units().parse(text);
    let value = size
        .map_err(|_| "a size is expected, such as \"500MiB\" or \"2GB\"")?
        .as_u64();
    check_range(value, *range.start(), *range.end())?;
    value.try_into().map_err(|_| "it is too large".into())
}

pub(super) fn body_bytes(text: &str) -> Result<usize, Reason> {
    checked(size(text, 0..=u64::MAX)?, check_body).map(|bytes| bytes as usize)
}

pub(super) fn duration(text: &str) -> Result<Duration, Reason> {
    // `humantime` would read `7 20h` as 720 hours.
    let mut gaps = text.trim().split(|c: char| c.is_ascii_digit());
    let has_gap = gaps.any(|gap| !gap.is_empty() && gap.trim().is_empty());
    let duration = humantime::parse_duration(text).ok().filter(|_| !has_gap);
    duration.ok_or_else(|| "a duration is expected, such as 30d, 1h30m or 250ms".into())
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_have_their_documented_values() {
        for (text, nanoseconds) in [
            ("0", 0),
            ("0ns", 0),
            ("7ns", 7),
            ("3us", 3_000),
            ("3µs", 3_000),
            ("250ms", 250_000_000),
            ("1000ms", 1_000_000_000),
            ("1.5s", 1_500_000_000),
            ("75s", 75_000_000_000),
            ("11m", 660_000_000_000),
            ("1h30m", 5_400_000_000_000),
            ("1.500h", 5_400_000_000_000),
            ("720h", 2_592_000_000_000_000),
            ("30d", 2_592_000_000_000_000),
            ("8760h", 31_536_000_000_000_000),
        ] {
            assert_eq!(
                duration(text),
                Ok(Duration::from_nanos(nanoseconds)),
                "{text}"
            );
        }
        for text in [
            "",
            "10",
            "h",
            "1.2.3s",
            "-1s",
            "1s m",
            "7 20h",
            "0.5ns",
            "99999999999999999999h",
        ] {
            assert!(duration(text).unwrap_err().contains("a duration"), "{text}");
        }
    }

    #[test]
    fn sizes_have_their_documented_values() {
        let size = |text| size::<u64>(text, 0..=BYTES_MAX);
        for (text, bytes) in [
            ("0", 0),
            ("85899345920", 85_899_345_920),
            ("7B", 7),
            ("2kB", 2_000),
            ("2KB", 2_000),
            ("2MB", 2_000_000),
            ("2 GB", 2_000_000_000),
            ("2TB", 2_000_000_000_000),
            ("2KiB", 2 << 10),
            ("500 mib", 500 << 20),
            ("50GiB", 50 << 30),
            ("1.5GiB", 3 << 29),
            ("1024TiB", 1 << 50),
        ] {
            assert_eq!(size(text), Ok(bytes), "{text}");
        }
        for text in ["", "GiB", "-1", "1G", "1 000 000", "٣MiB"] {
            assert!(size(text).unwrap_err().contains("a size"), "{text}");
        }
        for text in ["1025TiB", "99999999999TiB", "999999999999999999999999"] {
            assert!(size(text).unwrap_err().contains("from 0 to"), "{text}");
        }
    }
}
