//! CPU time from the kernel's per-thread counters, which are precise enough for idle programs.

use std::collections::BTreeMap;
use std::time::Duration;

/// The name and the CPU time in nanoseconds of each thread of a process, by thread id.
pub fn threads(of: u32) -> BTreeMap<String, (String, u64)> {
    let tasks = std::fs::read_dir(format!("/proc/{of}/task"));
    let read = |task: std::fs::DirEntry| {
        let name = std::fs::read_to_string(task.path().join("comm")).ok()?;
        let account = std::fs::read_to_string(task.path().join("schedstat")).ok()?;
        let worked = account.split_whitespace().next()?.parse().ok()?;
        let thread = task.file_name().to_string_lossy().into_owned();
        Some((thread, (name.trim().to_owned(), worked)))
    };
    let tasks = tasks.into_iter().flatten().flatten();
    tasks.filter_map(read).collect()
}

/// Converts CPU time to a percentage of one core.
pub fn percent(nanoseconds: u64, of: Duration) -> f64 {
    Duration::from_nanos(nanoseconds).as_secs_f64() / of.as_secs_f64() * 100.0
}
