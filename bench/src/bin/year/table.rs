//! The figures of both versions at both sizes, and their goals.

use std::fmt;

use sealpost_bench::timing::median;

use crate::pair::{ROLES, Version};

/// How many times as much something may cost at ten times the size.
const GROWTH_MAX: f64 = 2.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Size {
    Tenth,
    Full,
}

impl Size {
    pub(crate) const ALL: [Self; 2] = [Self::Tenth, Self::Full];

    pub(crate) const fn of(self, full: u32) -> u32 {
        match self {
            Self::Tenth => full / 10,
            Self::Full => full,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Column {
    pub(crate) version: Version,
    pub(crate) size: Size,
}

impl Column {
    pub(crate) const ALL: [Self; 4] = [
        Self::new(Version::Release, Size::Tenth),
        Self::new(Version::Release, Size::Full),
        Self::new(Version::Current, Size::Tenth),
        Self::new(Version::Current, Size::Full),
    ];

    const fn new(version: Version, size: Size) -> Self {
        Self { version, size }
    }
}

impl fmt::Display for Column {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(match (self.version, self.size) {
            (Version::Release, Size::Tenth) => "baseline, tenth",
            (Version::Release, Size::Full) => "baseline, full",
            (Version::Current, Size::Tenth) => "now, tenth",
            (Version::Current, Size::Full) => "now, full",
        })
    }
}

/// A limit for this version's figure at the full size.
#[derive(Clone, Copy)]
pub(crate) enum Goal {
    None,
    AtMost(f64),
    /// At most [`GROWTH_MAX`] times its figure at a tenth of the size.
    Flat,
    /// At most this share of the release's figure.
    ShareOfRelease(f64),
}

/// One measurement. A figure is the median of the samples with its name.
pub(crate) struct Sample {
    name: String,
    goal: Goal,
    value: f64,
}

impl Sample {
    pub(crate) fn new(name: &str, goal: Goal, value: f64) -> Self {
        let name = name.to_owned();
        Self { name, goal, value }
    }

    /// The sender's sample and the recipient's.
    pub(crate) fn each(name: &str, goal: Goal, values: [f64; 2]) -> [Self; 2] {
        [0, 1].map(|role| Self::new(&format!("{name}, {}", ROLES[role]), goal, values[role]))
    }
}

struct Row {
    name: String,
    goal: Goal,
    values: Vec<(Column, f64)>,
}

impl Row {
    fn figure(&self, column: Column) -> Option<f64> {
        let values = self.values.iter().filter(|(own, _)| *own == column);
        let values = Vec::from_iter(values.map(|(_, value)| *value));
        (!values.is_empty()).then(|| median(&values))
    }

    /// Whether the goal is met, and a description. `None` without a goal or its figures.
    fn verdict(&self) -> Option<(bool, String)> {
        let figure = |version, size| self.figure(Column::new(version, size));
        let own = figure(Version::Current, Size::Full)?;
        let ratio = |other: f64, name: &str, limit: f64| {
            let ratio = own / other;
            let description = format!("{ratio:.2} × {name} (limit {limit})");
            (ratio <= limit, description)
        };
        Some(match self.goal {
            Goal::None => return None,
            Goal::AtMost(limit) => (own <= limit, format!("limit {limit}")),
            Goal::Flat => ratio(figure(Version::Current, Size::Tenth)?, "tenth", GROWTH_MAX),
            Goal::ShareOfRelease(limit) => {
                ratio(figure(Version::Release, Size::Full)?, "baseline", limit)
            }
        })
    }

    fn is_missed(&self) -> bool {
        self.verdict().is_some_and(|(is_met, _)| !is_met)
    }
}

#[derive(Default)]
pub(crate) struct Table {
    rows: Vec<Row>,
}

impl Table {
    pub(crate) fn add(&mut self, column: Column, samples: Vec<Sample>) {
        for Sample { name, goal, value } in samples {
            match self.rows.iter_mut().find(|row| row.name == name) {
                Some(row) => row.values.push((column, value)),
                None => {
                    let values = vec![(column, value)];
                    self.rows.push(Row { name, goal, values });
                }
            }
        }
    }

    /// The names of the figures that miss their goal.
    pub(crate) fn misses(&self) -> Vec<&str> {
        let missed = self.rows.iter().filter(|row| row.is_missed());
        missed.map(|row| row.name.as_str()).collect()
    }
}

impl fmt::Display for Table {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let width = self.rows.iter().map(|row| row.name.len()).max();
        let width = width.unwrap_or_default();
        write!(out, "{:width$}", "")?;
        for column in Column::ALL {
            write!(out, "{column:>12}")?;
        }
        for row in &self.rows {
            write!(out, "\n{:width$}", row.name)?;
            for column in Column::ALL {
                match row.figure(column) {
                    Some(figure) => write!(out, "{figure:12.2}")?,
                    None => write!(out, "{:>12}", "-")?,
                }
            }
            if let Some((is_met, description)) = row.verdict() {
                let word = if is_met { "met" } else { "MISSED" };
                write!(out, "  {word:6} {description}")?;
            }
        }
        Ok(())
    }
}
