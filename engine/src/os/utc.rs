//! Formats and parses timestamps in UTC.
//!
//! Reading the local time zone would need code that the workspace forbids, so formatted times are
//! always in UTC and end in `Z`.

use std::time::{Duration, UNIX_EPOCH};

use time::OffsetDateTime;

/// The Gregorian calendar repeats every 400 years, which have this many milliseconds.
const CYCLE_MS: u64 = 146_097 * 86_400_000;

/// Writes Unix milliseconds as `2026-11-30 02:30:12Z`.
#[must_use]
pub fn to_text(unix_ms: u64) -> String {
    // The `time` crate stops at the year 9999, but a peer can send any timestamp. So convert the
    // time within its 400-year cycle, and add the whole cycles to the year.
    let at = OffsetDateTime::UNIX_EPOCH + Duration::from_millis(unix_ms % CYCLE_MS);
    let year = u64::from(at.year().unsigned_abs()) + unix_ms / CYCLE_MS * 400;
    let (month, day) = (u8::from(at.month()), at.day());
    let (hour, minute, second) = at.to_hms();
    format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}Z")
}

/// Parses an HTTP date such as `Sun, 06 Nov 1994 08:49:37 GMT` into Unix milliseconds. Returns
/// `None` for any other format and for dates before 1970.
#[must_use]
pub(crate) fn from_http(text: &str) -> Option<u64> {
    // `httpdate` also reads the two obsolete formats, which have no comma in this position.
    if text.trim().find(',') != Some(3) {
        return None;
    }
    let at = httpdate::parse_http_date(text).ok()?;
    u64::try_from(at.duration_since(UNIX_EPOCH).ok()?.as_millis()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_timestamps_are_formatted_correctly() {
        assert_eq!(to_text(0), "1970-01-01 00:00:00Z");
        assert_eq!(to_text(951_782_400_000), "2000-02-29 00:00:00Z");
        assert_eq!(to_text(1_790_812_800_000), "2026-10-01 00:00:00Z");
        assert_eq!(to_text(1_798_761_599_999), "2026-12-31 23:59:59Z");
        assert_eq!(to_text(4_107_542_400_000), "2100-03-01 00:00:00Z");
    }

    #[test]
    fn timestamps_beyond_the_year_9999_are_formatted() {
        assert!(to_text(u64::MAX).ends_with('Z'));
        assert_eq!(to_text(253_402_300_800_000), "10000-01-01 00:00:00Z");
    }

    #[test]
    fn only_valid_http_dates_in_the_current_format_are_parsed() {
        let read = |text: &str| from_http(text).map(to_text);
        for (text, utc) in [
            ("Sun, 06 Nov 1994 08:49:37 GMT", "1994-11-06 08:49:37Z"),
            ("Thu, 29 Feb 2024 23:59:59 GMT", "2024-02-29 23:59:59Z"),
            ("Thu, 01 Jan 1970 00:00:00 GMT", "1970-01-01 00:00:00Z"),
            (" Sat, 28 Feb 2099 00:00:01 GMT ", "2099-02-28 00:00:01Z"),
        ] {
            assert_eq!(read(text).as_deref(), Some(utc), "{text}");
        }
        for text in [
            "",
            "Sunday, 06-Nov-94 08:49:37 GMT",
            "Sun Nov  6 08:49:37 1994",
            "Sun, 06 Nov 1994 08:49:37 CET",
            "Sun, 06 Nov 1994 24:49:37 GMT",
            "Sun, 06 Now 1994 08:49:37 GMT",
            "Wed, 31 Dec 1969 23:59:59 GMT",
            "Sun, 06 Nov 99999999999999999999 08:49:37 GMT",
            "Sun, 0 Nov 1994 08:49:37 GMT",
        ] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
