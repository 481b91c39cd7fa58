//! The arguments of the commands that change messages.

use std::time::Duration;

use clap::{Args, ValueEnum};

use super::InGroup;

// The message that a command is about.
#[derive(Args, Debug)]
pub(crate) struct OfMessage {
    /// The message, by its Message ID or its position in `messages`.
    pub(crate) id: String,
    #[command(flatten)]
    pub(crate) group: InGroup,
}

// Arguments of `react`.
#[derive(Args, Debug)]
pub(crate) struct React {
    #[command(flatten)]
    pub(crate) message: OfMessage,
    /// One emoji. It replaces this device's earlier reaction.
    #[arg(required_unless_present = "remove")]
    pub(crate) emoji: Option<String>,
    /// Take this device's reaction back.
    #[arg(long, conflicts_with = "emoji")]
    pub(crate) remove: bool,
}

// Arguments of `edit`.
#[derive(Args, Debug)]
pub(crate) struct Edit {
    #[command(flatten)]
    pub(crate) message: OfMessage,
    /// The new text; `-` reads it from the input.
    pub(crate) text: String,
}

// Arguments of `delete`.
#[derive(Args, Debug)]
pub(crate) struct Delete {
    #[command(flatten)]
    pub(crate) message: OfMessage,
    /// Delete it on this device only. It is still sent, and can't be deleted for everybody
    /// afterwards.
    #[arg(long)]
    pub(crate) local: bool,
}

// Arguments of `group timer`.
#[derive(Args, Debug)]
pub(crate) struct GroupTimer {
    /// A time such as 30s, 5m, 8h, 1d or 4w, or `off`.
    #[arg(value_name = "TIME", value_parser = Lifetime::parse)]
    pub(crate) lifetime: Option<Lifetime>,
    #[command(flatten)]
    pub(crate) group: InGroup,
}

/// How many seconds messages are kept; `None` for ever.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lifetime(pub(crate) Option<u32>);

impl Lifetime {
    const UNITS: [(u32, &str); 5] = [
        (604_800, "weeks"),
        (86_400, "days"),
        (3_600, "hours"),
        (60, "minutes"),
        (1, "seconds"),
    ];

    /// A number alone is seconds.
    fn parse(text: &str) -> Result<Self, &'static str> {
        let text = text.trim().to_lowercase();
        if text == "off" || text == "0" {
            return Ok(Self(None));
        }
        let time = text.parse().map(Duration::from_secs);
        let time = time.or_else(|_| humantime::parse_duration(&text)).ok();
        // `humantime` would read `1 30m` as 130 minutes.
        let has_gap = text
            .split(|c: char| c.is_ascii_digit())
            .any(|between| !between.is_empty() && between.trim().is_empty());
        let time = time.filter(|time| time.subsec_nanos() == 0 && !has_gap);
        let time = time.ok_or("expected a time such as 30s, 5m, 8h, 1d or 4w, or `off`")?;
        Ok(Self(Some(time.as_secs().try_into().unwrap_or(u32::MAX))))
    }

    /// `seconds` in the largest unit that divides it.
    pub(crate) fn in_units(seconds: u32) -> (u32, &'static str) {
        let found = Self::UNITS
            .into_iter()
            .find(|(unit, _)| seconds.is_multiple_of(*unit));
        found.map_or((seconds, "seconds"), |(unit, name)| (seconds / unit, name))
    }
}

/// Which receipts a device sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReceiptKind {
    /// None. Senders then don't see whether their messages were delivered.
    Off,
    /// That a message is stored here.
    Delivery,
    /// Also that it was read.
    Read,
}

/// Which earlier messages a new device gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum History {
    /// None.
    None,
    /// Those of the last 30 days.
    #[value(name = "30d")]
    Month,
    /// All.
    All,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lifetimes_are_read_as_people_type_them() {
        for (text, seconds) in [
            ("30s", 30),
            ("90", 90),
            ("5 min", 300),
            (" 8H ", 28_800),
            ("1 day", 86_400),
            ("1h30m", 5_400),
            ("1.5h", 5_400),
            ("4w", 2_419_200),
            ("99999w", u32::MAX),
        ] {
            assert_eq!(Lifetime::parse(text), Ok(Lifetime(Some(seconds))), "{text}");
        }
        assert_eq!(Lifetime::parse("Off"), Ok(Lifetime(None)));
        for text in ["", "h", "-1h", "500ms", "1 fortnight", "1 30m", "５m"] {
            assert!(Lifetime::parse(text).is_err(), "{text}");
        }
    }
}
