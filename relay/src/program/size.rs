//! Parses and formats human-readable byte counts.

const BINARY: [(&str, u64); 4] = [
    ("TiB", 1 << 40),
    ("GiB", 1 << 30),
    ("MiB", 1 << 20),
    ("KiB", 1 << 10),
];

/// Parses a quota such as `500MiB`. The smallest one still holds the largest envelope.
pub(super) fn parse_quota(text: &str) -> Result<u64, &'static str> {
    let bytes = sealpost_relay::parse_size(text)
        .ok_or("expected a whole number of bytes or of a unit, such as 500MiB or 2GB")?;
    Some(bytes)
        .filter(|bytes| (1 << 16..=1 << 50).contains(bytes))
        .ok_or("it must be from 64KiB to 1024TiB")
}

/// Formats in the largest binary unit that fits, rounded down to one decimal place.
pub(super) fn format(bytes: u64) -> String {
    let fitting = BINARY.into_iter().find(|(_, unit)| bytes >= *unit);
    let (name, unit) = fitting.unwrap_or(("B", 1));
    match (bytes / unit, bytes % unit * 10 / unit) {
        (whole, 0) => format!("{whole} {name}"),
        (whole, tenths) => format!("{whole}.{tenths} {name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quota_is_parsed_with_or_without_a_unit() {
        for (text, bytes) in [
            ("65536", 65_536),
            ("64KiB", 65_536),
            (" 500 mib ", 500 << 20),
            ("2GB", 2_000_000_000),
            ("1024TiB", 1 << 50),
        ] {
            assert_eq!(parse_quota(text), Ok(bytes), "{text}");
        }
    }

    #[test]
    fn invalid_quota_names_its_cause() {
        for text in ["", "GiB", "1.5GiB", "-1", "1G", "1 000 000", "٣MiB"] {
            assert!(parse_quota(text).unwrap_err().contains("whole"), "{text}");
        }
        for text in ["0", "65535", "1025TiB", "99999999999TiB", &"9".repeat(30)] {
            assert!(parse_quota(text).unwrap_err().contains("from"), "{text}");
        }
    }

    #[test]
    fn size_is_never_rounded_up() {
        let sizes = [0, 1_023, 1_536, (1 << 30) - 1, 1 << 30].map(format);
        assert_eq!(sizes, ["0 B", "1023 B", "1.5 KiB", "1023.9 MiB", "1 GiB"]);
    }
}
