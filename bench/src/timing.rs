//! Timing whole runs of the programs.

/// Formats the median, the range and the number of the runs.
#[must_use]
pub fn summary(seconds: &[f64]) -> String {
    let (runs, median) = (seconds.len(), median(seconds));
    let (least, most) = (quantile(seconds, 0.0), quantile(seconds, 1.0));
    format!("{median:6.2} s ({least:.2} to {most:.2}, n = {runs})")
}

/// The median, or infinity if there are no values.
#[must_use]
pub fn median(values: &[f64]) -> f64 {
    quantile(values, 0.5)
}

/// The value that `share` of the values are below, or infinity if there are none.
#[must_use]
pub fn quantile(values: &[f64], share: f64) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    let rank = sorted.len().saturating_sub(1) as f64 * share;
    let at = |rank: f64| sorted.get(rank as usize).copied().unwrap_or(f64::INFINITY);
    at(rank.floor()).midpoint(at(rank.ceil()))
}

/// Times `work` in seconds, on a disk that has nothing left to write.
///
/// # Errors
///
/// The sync or the work fails.
pub fn timed(work: impl FnOnce() -> anyhow::Result<()>) -> anyhow::Result<f64> {
    rustix::fs::syncfs(std::fs::File::open(std::env::temp_dir())?)?;
    let start = std::time::Instant::now();
    work()?;
    Ok(start.elapsed().as_secs_f64())
}
