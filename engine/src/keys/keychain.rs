//! The keychain of the operating system.
//!
//! On Linux and the BSDs this is the Secret Service on the session bus, through `keyring-core`.
//! Each call connects if necessary, so a keychain that starts after this program is found.
//! Elsewhere `keyring` selects Keychain Services or the Credential Manager. The kernel keyring is
//! never used. Failures are classified as *missing*, *locked* or *dismissed*.
//!
//! Invariants:
//! - Items are written only to a persistent collection.
//! - A call waits for the user to answer a prompt until its timeout, but fails if the keychain exits.
//! - The platform's error messages are discarded, because they may contain sensitive data.

#[cfg_attr(
    all(unix, not(target_os = "macos")),
    path = "keychain/secret_service.rs"
)]
#[cfg_attr(any(target_os = "macos", windows), path = "keychain/native.rs")]
mod platform;

use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use self::platform::Platform;
use super::{KeyItem, KeyItemName, KeyStore, KeyStoreError};

/// The service name under which the items stand.
const SERVICE: &str = "sealpost";

/// Keeps items in the keychain of the operating system.
///
/// A keychain may lose an item if the user logs out soon after it was saved. Wrap it in
/// [`ProfileKeys`](super::ProfileKeys), which makes up for that.
pub struct KeychainStore {
    platform: Arc<Platform>,
    timeout: Duration,
    on_wait: Box<dyn Fn() + Send + Sync>,
}

impl KeychainStore {
    /// Makes the store. Nothing is asked of the keychain before the first call.
    #[must_use]
    pub fn new() -> Self {
        Self::with_timeout(Duration::MAX, || {})
    }

    /// Makes a store whose calls fail with [`KeyStoreError::Locked`] after `timeout`. `on_wait` runs
    /// when a call has had no answer for a second.
    #[must_use]
    pub fn with_timeout(timeout: Duration, on_wait: impl Fn() + Send + Sync + 'static) -> Self {
        Self {
            platform: Arc::default(),
            // The Credential Manager never prompts, and an abandoned call would block its thread.
            timeout: if cfg!(windows) {
                Duration::MAX
            } else {
                timeout
            },
            on_wait: Box::new(on_wait),
        }
    }

    /// Makes the keychain ready for use. It may ask the user to unlock it, or to create its first
    /// collection.
    ///
    /// # Errors
    ///
    /// [`KeyStoreError::Missing`] only if there is no keychain at all. Otherwise
    /// [`KeyStoreError::Locked`], [`KeyStoreError::Dismissed`] or [`KeyStoreError::Failed`].
    pub fn check(&self) -> Result<(), KeyStoreError> {
        self.ask(self.timeout, Platform::unlock)
    }
}

impl Default for KeychainStore {
    fn default() -> Self {
        Self::new()
    }
}

impl KeyStore for KeychainStore {
    fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError> {
        let name = name.clone();
        self.ask(self.timeout, move |platform| platform.load(&name))
    }

    fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError> {
        let (name, item) = (name.clone(), item.clone());
        self.ask(self.timeout, move |platform| platform.save(&name, &item))
    }

    fn remove(&self, name: &KeyItemName) -> Result<(), KeyStoreError> {
        let name = name.clone();
        self.ask(self.timeout, move |platform| platform.remove(&name))
    }

    fn probe(&self) -> Result<(), KeyStoreError> {
        self.ask(self.timeout.min(PROBE_TIMEOUT), Platform::probe)
    }
}

/// How long a call that shows no prompt may take.
const PROBE_TIMEOUT: Duration = Duration::from_secs(if cfg!(windows) { 600 } else { 10 });

/// How often it is looked whether the keychain is still there, while its answer is awaited.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// How many polls may find no keychain before a call fails. A keychain needs time to start.
const ABSENT_POLLS_MAX: u32 = 30;

impl KeychainStore {
    /// Asks the keychain on another thread, as the answer to a question that nobody shows
    /// any more never comes. Such a thread is left behind.
    fn ask<T: Send + 'static>(
        &self,
        timeout: Duration,
        call: impl Fn(&Platform) -> Result<T, KeyStoreError> + Send + 'static,
    ) -> Result<T, KeyStoreError> {
        let platform = Arc::clone(&self.platform);
        let (sender, answer) = channel();
        let job = Box::new(move || drop(sender.send(platform.run(call))));
        if cfg!(windows) {
            run_on_shared_thread(job)?;
        } else {
            spawn(job)?;
        }
        let (mut watch, began, mut is_waiting) = (Watch::default(), Instant::now(), false);
        loop {
            match answer.recv_timeout(POLL_INTERVAL) {
                Ok(result) => return result,
                Err(RecvTimeoutError::Disconnected) => return Err(KeyStoreError::Failed),
                Err(RecvTimeoutError::Timeout) if watch.is_gone(Platform::holder()) => {
                    tracing::debug!("the keychain ended while its answer was awaited");
                    self.platform.forget();
                    return Err(KeyStoreError::Missing);
                }
                Err(RecvTimeoutError::Timeout) if began.elapsed() >= timeout => {
                    return Err(KeyStoreError::Locked);
                }
                Err(RecvTimeoutError::Timeout) => {
                    if !std::mem::replace(&mut is_waiting, true) {
                        (self.on_wait)();
                    }
                }
            }
        }
    }
}

type Job = Box<dyn FnOnce() + Send>;

fn spawn(job: Job) -> Result<(), KeyStoreError> {
    let thread = std::thread::Builder::new().name("keychain".to_owned());
    thread
        .spawn(job)
        .map(drop)
        .map_err(|_| KeyStoreError::Failed)
}

/// Runs the jobs of the whole process in order on one thread. The Credential Manager may not find
/// an item that another thread has just written. It never prompts, so no job blocks the others.
fn run_on_shared_thread(job: Job) -> Result<(), KeyStoreError> {
    static JOBS: LazyLock<Result<Sender<Job>, KeyStoreError>> = LazyLock::new(|| {
        let (sender, jobs) = channel::<Job>();
        spawn(Box::new(|| jobs.into_iter().for_each(|job| job()))).map(|()| sender)
    });
    let jobs = JOBS.as_ref().map_err(|error| *error)?;
    jobs.send(job).map_err(|_| KeyStoreError::Failed)
}

/// Sorts the result codes of macOS's Keychain Services that `keyring` leaves unsorted.
#[cfg(any(target_os = "macos", test))]
const fn sort_os_status(status: i32) -> KeyStoreError {
    const USER_CANCELED: i32 = -128;
    const AUTH_FAILED: i32 = -25_293;
    const INTERACTION_NOT_ALLOWED: i32 = -25_308;
    match status {
        USER_CANCELED | AUTH_FAILED => KeyStoreError::Dismissed,
        // No prompt can be shown, as in an SSH session.
        INTERACTION_NOT_ALLOWED => KeyStoreError::Locked,
        _ => KeyStoreError::Failed,
    }
}

/// Tells a keychain that has ended from one that takes its time.
#[derive(Debug, Default)]
struct Watch {
    holder: Option<String>,
    absent: u32,
}

impl Watch {
    /// Whether the keychain that was asked is there no more, given who holds its name now.
    fn is_gone(&mut self, holder: Option<String>) -> bool {
        let Some(now) = holder else {
            self.absent += 1;
            return self.holder.is_some() || self.absent > ABSENT_POLLS_MAX;
        };
        let before = self.holder.get_or_insert_with(|| now.clone());
        *before != now
    }
}

/// A question that is gone sooner than this was seen by nobody: where no prompt can be shown,
/// the Secret Service says that it was dismissed, too.
const SEEN: Duration = Duration::from_millis(400);

/// Tells a question that a person dismissed from one that could not be asked. `call` is the
/// question alone: on a busy machine, connecting takes as long as a person does.
fn timed<T>(call: impl FnOnce() -> Result<T, KeyStoreError>) -> Result<T, KeyStoreError> {
    let began = Instant::now();
    match call() {
        Err(KeyStoreError::Dismissed) if began.elapsed() < SEEN => Err(KeyStoreError::Locked),
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keychain_that_ended_or_was_replaced_is_gone_and_one_that_waits_is_not() {
        let held = |by: &str| Some(by.to_owned());
        let mut watch = Watch::default();
        for _ in 0..10_000 {
            assert!(!watch.is_gone(held(":1.7")));
        }
        assert!(watch.is_gone(None));
        assert!(watch.is_gone(held(":1.8")));
        let mut watch = Watch::default();
        let absent = (0..).take_while(|_| !watch.is_gone(None)).count();
        assert_eq!(u32::try_from(absent), Ok(ABSENT_POLLS_MAX));
    }

    #[test]
    fn calls_of_all_stores_share_a_thread_only_on_windows() {
        let thread =
            || KeychainStore::new().ask(Duration::MAX, |_| Ok(std::thread::current().id()));
        assert_eq!(thread().unwrap() == thread().unwrap(), cfg!(windows));
    }

    #[test]
    fn denied_macos_prompt_is_not_a_missing_keychain() {
        assert_eq!(sort_os_status(-128), KeyStoreError::Dismissed);
        assert_eq!(sort_os_status(-25_293), KeyStoreError::Dismissed);
        assert_eq!(sort_os_status(-25_308), KeyStoreError::Locked);
        assert_eq!(sort_os_status(-50), KeyStoreError::Failed);
    }
}
