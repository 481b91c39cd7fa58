//! The file in a profile's folder by which `pair --cancel` stops a running `pair`.
//!
//! `pair` creates and locks it, and ends when it is gone. A file rather than the socket, so that
//! cancelling needs no passphrase.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::failure::{Exit, Failure};
use crate::invocation::POLL_INTERVAL;

const MARK: &str = "invitation-open";

/// How long a running `pair` may take to end.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(20);

/// The mark of an invitation that this process shows. The last one to be dropped removes the file.
pub(crate) struct OpenInvitation {
    path: PathBuf,
    file: File,
}

impl OpenInvitation {
    pub(crate) fn mark(folder: &Path) -> Result<Self, Failure> {
        let path = folder.join(MARK);
        let file = File::create(&path).map_err(|error| not_marked(&error))?;
        file.lock_shared().map_err(|error| not_marked(&error))?;
        Ok(Self { path, file })
    }

    pub(crate) fn is_withdrawn(&self) -> bool {
        matches!(self.path.try_exists(), Ok(false))
    }
}

impl Drop for OpenInvitation {
    fn drop(&mut self) {
        let _ = self.file.unlock();
        if self.file.try_lock().is_ok() {
            let _ = fs::remove_file(&self.path);
        }
    }
}

/// Removes the mark, and waits until the commands that held it have closed their invitations.
/// Returns whether any was still running.
pub(crate) async fn withdraw(folder: &Path) -> Result<bool, Failure> {
    let path = folder.join(MARK);
    let file = match File::open(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            return Err(Failure::new("no-invitation-open", Exit::Group));
        }
        opened => opened.map_err(|error| not_marked(&error))?,
    };
    let was_running = file.try_lock().is_err();
    // Whoever removed it just now had the same aim.
    if let Err(error) = remove_while_open(&path)
        && error.kind() != io::ErrorKind::NotFound
    {
        return Err(not_marked(&error));
    }
    let released = async {
        // On Windows, a second lock would conflict with this handle's own.
        while was_running && file.try_lock().is_err() {
            sleep(POLL_INTERVAL).await;
        }
        was_running
    };
    timeout(CANCEL_TIMEOUT, released)
        .await
        .map_err(|_| Failure::new("invitation-still-open", Exit::TimedOut))
}

/// Renames the file first: without POSIX deletion, as on FAT and network drives, Windows keeps
/// the name of a removed file until its last handle is closed.
fn remove_while_open(path: &Path) -> io::Result<()> {
    let aside = path.with_extension(std::process::id().to_string());
    fs::rename(path, &aside)?;
    fs::remove_file(aside)
}

fn not_marked(error: &io::Error) -> Failure {
    Failure::new("invitation-mark", Exit::Data).with_system(error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_invitation_is_withdrawn_once() {
        let folder = tempfile::tempdir().unwrap();
        let cancel = async || {
            withdraw(folder.path())
                .await
                .map_err(|failure| failure.code)
        };
        let none_open = Err("no-invitation-open".to_owned());
        assert_eq!(cancel().await, none_open);

        let open = OpenInvitation::mark(folder.path()).unwrap();
        drop(OpenInvitation::mark(folder.path()).unwrap());
        assert!(!open.is_withdrawn(), "the end of another pair cancelled it");
        let pair = async move {
            while !open.is_withdrawn() {
                sleep(POLL_INTERVAL).await;
            }
            drop(open);
        };
        assert_eq!(tokio::join!(cancel(), pair).0, Ok(true));
        assert_eq!(cancel().await, none_open);

        drop(OpenInvitation::mark(folder.path()).unwrap());
        assert_eq!(cancel().await, none_open);
    }
}
