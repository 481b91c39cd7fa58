//! Options for the two-server comparisons.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context as _;

/// The options of a run.
pub(crate) struct Knobs {
    pub(crate) rounds: usize,
    pub(crate) seconds: Duration,
    pub(crate) folder: PathBuf,
}

impl Knobs {
    /// Reads `ROUNDS` (default 3), `SECONDS_EACH` (3) and `BENCH_FOLDER` (`target`).
    pub(crate) fn read() -> anyhow::Result<Self> {
        let text = |name: &str| std::env::var(name).ok().filter(|text| !text.is_empty());
        let seconds: f64 = text("SECONDS_EACH").map_or(Ok(3.0), |text| text.parse())?;
        Ok(Self {
            rounds: text("ROUNDS").map_or(Ok(3), |text| text.parse())?,
            seconds: Duration::try_from_secs_f64(seconds).context("SECONDS_EACH")?,
            folder: PathBuf::from(text("BENCH_FOLDER").unwrap_or("target".to_owned())),
        })
    }
}
