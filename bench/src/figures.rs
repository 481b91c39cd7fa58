//! Summary statistics.

use std::time::Duration;

/// The median; for an even count, the mean of the two middle values.
pub(crate) fn median(numbers: &[f64]) -> f64 {
    let mut sorted: Vec<f64> = numbers
        .iter()
        .copied()
        .filter(|one| !one.is_nan())
        .collect();
    sorted.sort_by(f64::total_cmp);
    let at = |index: usize| sorted.get(index).copied().unwrap_or(f64::NAN);
    f64::midpoint(at(sorted.len().saturating_sub(1) / 2), at(sorted.len() / 2))
}

/// The median and the 99th percentile, in milliseconds.
pub(crate) fn spread(mut times: Vec<Duration>) -> (f64, f64) {
    times.sort_unstable();
    let at = |of_hundred: usize| {
        let time = times.get(times.len() * of_hundred / 100);
        time.map_or(f64::NAN, |time| time.as_secs_f64() * 1_000.0)
    };
    (at(50), at(99))
}

/// What one server did under one load in one round.
pub(crate) struct Cell {
    pub(crate) per_second: f64,
    pub(crate) p50: f64,
    pub(crate) p99: f64,
}

impl Cell {
    /// Summarises the latencies of the operations that completed in `seconds`.
    pub(crate) fn new(times: Vec<Duration>, seconds: f64) -> Self {
        let count = u32::try_from(times.len()).unwrap_or(u32::MAX);
        let (p50, p99) = spread(times);
        Self {
            per_second: f64::from(count) / seconds,
            p50,
            p99,
        }
    }
}

/// The rounds of one server under one load, as a column of a table.
pub(crate) fn column(cells: &[Cell]) -> String {
    let of = |value: fn(&Cell) -> f64| median(&cells.iter().map(value).collect::<Vec<_>>());
    format!(
        "{:>6.0}/s p50 {:>5.1} p99 {:>5.1} ms",
        of(|cell| cell.per_second),
        of(|cell| cell.p50),
        of(|cell| cell.p99)
    )
}

/// The median over the rounds of the ratio of two rates.
pub(crate) fn ratio(ours: &[Cell], theirs: &[Cell]) -> f64 {
    let rounds = ours.iter().zip(theirs);
    let ratios: Vec<f64> = rounds
        .map(|(our, their)| our.per_second / their.per_second)
        .collect();
    median(&ratios)
}
