//! `backup`: copies the store, whether or not the relay is running.

use std::time::{Duration, Instant};

use bytesize::ByteSize;
use sealpost_relay::store::{BackupError, BackupProgress, back_up};

use super::arguments::BackupOptions;
use super::explanation::Explanation;
use super::setup::{Setup, check_path};
use super::{print, shown, store_choice};

/// Between two lines about a backup that takes long.
const REPORT_INTERVAL: Duration = Duration::from_secs(2);

/// Copies the store that the configuration names.
pub(crate) fn back_up_store(options: &BackupOptions) -> Result<(), Explanation> {
    check_path(&options.file)?;
    let setup = Setup::load(&options.place, &[])?;
    store_choice::check_not_moved(&setup)?;
    if setup.cluster.is_some() {
        return Err(Explanation::new(
            "No backup was made.",
            "this command copies a SQLite store, and the relay uses PostgreSQL.",
            "back the database up with its own tools, such as pg_dump.",
        ));
    }
    let store = setup.config.store_path;
    let mut report_at = Instant::now() + REPORT_INTERVAL;
    let copied = back_up(&store, &options.file, |progress| {
        if Instant::now() >= report_at {
            report_at = Instant::now() + REPORT_INTERVAL;
            // A backup that nobody watches goes on.
            let _ = print(format!("  {}", words(progress)));
        }
    });
    let copied = copied.map_err(|error| explain(options, &store, error))?;
    let done = format!(
        "Copied {} to {}.",
        ByteSize(copied.bytes_total),
        shown(&options.file)
    );
    print(format!(
        "{done}\nThe relay's key is not in it; keep a copy of the key file too.\n\
         Files that wait for their recipients are not in it either."
    ))
    .map_err(|error| error.with_summary(format!("{done} Only the report failed.")))
}

fn words(progress: BackupProgress) -> String {
    let percent = progress.bytes.saturating_mul(100) / progress.bytes_total.max(1);
    format!("{percent} % of {}", ByteSize(progress.bytes_total))
}

fn explain(options: &BackupOptions, store: &std::path::Path, error: BackupError) -> Explanation {
    let what = format!(
        "The backup of {} failed; the store is unchanged.",
        store.display()
    );
    let advice = match error {
        BackupError::Missing => {
            "start the relay once, or name its folder with --data-dir or its configuration with \
             --config."
                .to_owned()
        }
        BackupError::Exists => format!(
            "name a file that doesn't exist yet, or move {} away.",
            options.file.display()
        ),
        BackupError::NotWritable(_) => format!(
            "check that the folder of {} exists, that this user may write there, and that it \
             has room.",
            options.file.display()
        ),
        BackupError::NotReadable(_) => {
            "run this as root or as the user that the relay runs as.".to_owned()
        }
        BackupError::Damaged => {
            "keep your last backup. Restart the relay: it reports whether it can \
             still use its store."
                .to_owned()
        }
        BackupError::Store(_) => {
            "run this as root or as the user that the relay runs as, with the same release and \
             the same configuration."
                .to_owned()
        }
    };
    Explanation::new(what, format!("{error}."), advice)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_is_told_in_whole_percent() {
        let describe = |bytes, bytes_total| words(BackupProgress { bytes, bytes_total });
        assert_eq!(describe(4_096, 4_096), "100 % of 4.0 KiB");
        assert_eq!(describe(1, 3 << 20), "0 % of 3.0 MiB");
        assert_eq!(describe(0, 0), "0 % of 0 B");
    }
}
