//! A small copy of the log, for an app that was started from an icon and has no error output.

use std::fs::{self, DirBuilder, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// The size at which the file replaces the previous one and starts again.
const BYTES_MAX: u64 = 64 * 1024;

/// The log of all profiles in a data folder. The file exists only once something was logged.
#[derive(Clone, Debug)]
pub struct LogFile {
    folder: PathBuf,
}

impl LogFile {
    /// Opens nothing yet.
    pub fn new(data_dir: &Path) -> Self {
        Self {
            folder: data_dir.to_owned(),
        }
    }

    /// Where the newest lines are. No profile can have this name, because of the dot.
    pub fn path(&self) -> PathBuf {
        self.folder.join("app.log")
    }

    /// Opens the file for each line, so that the apps of several profiles can share it.
    fn append(&self, line: &[u8]) -> io::Result<()> {
        let (mut folder, mut file) = (DirBuilder::new(), OpenOptions::new());
        #[cfg(unix)]
        {
            use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};

            folder.mode(0o700);
            file.mode(0o600);
        }
        folder.recursive(true).create(&self.folder)?;
        let path = self.path();
        if fs::metadata(&path).is_ok_and(|file| file.len() >= BYTES_MAX) {
            fs::rename(&path, path.with_extension("log.old"))?;
        }
        file.create(true).append(true).open(path)?.write_all(line)
    }
}

impl Write for LogFile {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        // The line is on the error output too, and there is nowhere else to report a failure.
        let _ = self.append(line);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_stays_small_and_keeps_the_newest_lines() {
        let parent = tempfile::tempdir().unwrap();
        let folder = parent.path().join("data");
        let mut log = LogFile::new(&folder);
        assert!(!folder.exists());
        for number in 0..1_000 {
            log.write_all(format!("{number:>999}\n").as_bytes())
                .unwrap();
        }
        let files = fs::read_dir(&folder).unwrap();
        let sizes = Vec::from_iter(files.map(|file| file.unwrap().metadata().unwrap().len()));
        assert_eq!(sizes.len(), 2);
        assert!(sizes.iter().all(|size| *size < BYTES_MAX + 1_000));
        assert!(fs::read_to_string(log.path()).unwrap().ends_with(" 999\n"));
    }

    #[test]
    fn no_profile_can_take_the_name_of_the_log() {
        let path = LogFile::new(Path::new("")).path();
        assert!(sealpost_client::profile::check_name(path.to_str().unwrap()).is_err());
    }
}
