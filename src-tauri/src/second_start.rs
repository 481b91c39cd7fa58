//! What a second start of the same profile means, and what it does when nobody answers.
//!
//! Owns the way from the arguments of a second start to the app that runs: they wait in
//! a channel until there is a session. And owns the end of a second start whose first one hangs:
//! the call to it has no limit of its own.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use crate::options::{Options, is_link};

/// How long the first start may take to answer the second.
pub const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

/// How many requests wait for the session; further ones are dropped.
pub const WAITING_MAX: usize = 16;

/// What a second start asks of the first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// To show its window.
    Show,
    /// To open an invitation.
    Open(String),
    /// To show the preview of files and folders.
    Send(Vec<PathBuf>),
    /// To send the clipboard.
    SendClipboard,
    /// Nothing: it is the login's, which the person didn't ask for.
    Nothing,
}

impl Request {
    /// Reads the arguments of a second start in `directory`. Whoever mistypes them wants to see
    /// something.
    pub fn of(arguments: impl IntoIterator<Item = String>, directory: &Path) -> Self {
        Options::read(arguments).map_or(Self::Show, |options| Self::of_options(&options, directory))
    }

    /// What a start in `directory` asks for.
    pub fn of_options(options: &Options, directory: &Path) -> Self {
        match Self::of_items(&options.items, directory) {
            Some(request) => request,
            None if options.send_clipboard => Self::SendClipboard,
            None if options.hidden => Self::Nothing,
            None => Self::Show,
        }
    }

    /// An invitation, or else paths and `file:` URLs. Nothing is sent beside an invitation, because
    /// a web page may have written that command line.
    pub fn of_items(items: &[OsString], directory: &Path) -> Option<Self> {
        if let Some(link) = items.iter().find(is_link) {
            return Some(Self::Open(link.to_string_lossy().into_owned()));
        }
        let path = |item: &OsString| {
            let url = item.to_str().filter(|item| item.starts_with("file://"));
            let named = url.and_then(|url| tauri::Url::parse(url).ok()?.to_file_path().ok());
            named.unwrap_or_else(|| directory.join(item))
        };
        (!items.is_empty()).then(|| Self::Send(items.iter().map(path).collect()))
    }
}

/// Ends a start that is not answered in time, unless it turns out to be the first.
pub struct Watchdog {
    is_first: Arc<AtomicBool>,
}

impl Watchdog {
    /// Calls back after a time, on a thread of its own, unless it is stopped before.
    pub fn start(timeout: Duration, on_silence: impl FnOnce() + Send + 'static) -> Self {
        let is_first = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&is_first);
        let thread = std::thread::Builder::new().name("second-start".to_owned());
        // Without the thread it waits for as long as the first start likes.
        let _ = thread.spawn(move || {
            std::thread::sleep(timeout);
            if !stopped.load(Ordering::SeqCst) {
                on_silence();
            }
        });
        Self { is_first }
    }

    /// The app runs: there is nobody to wait for.
    pub fn stop(&self) {
        self.is_first.store(true, Ordering::SeqCst);
    }
}

/// The process that has a name on the session bus; nothing when nobody has it. The bus
/// itself answers, so a process that hangs is found too.
#[cfg(target_os = "linux")]
pub fn process_of(name: &str) -> Option<u32> {
    let bus = zbus::blocking::Connection::session().ok()?;
    let proxy = zbus::blocking::fdo::DBusProxy::new(&bus).ok()?;
    proxy
        .get_connection_unix_process_id(name.try_into().ok()?)
        .ok()
}

/// Nobody needs to be found: on Windows the call has a limit of its own, and on macOS a link or
/// a click goes to the app that runs without a second start.
#[cfg(not(target_os = "linux"))]
pub fn process_of(_name: &str) -> Option<u32> {
    None
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    fn request(arguments: &[&str]) -> Request {
        let all = std::iter::once(&"sealpost-app").chain(arguments);
        Request::of(all.map(|one| (*one).to_owned()), Path::new("/home"))
    }

    #[test]
    fn a_second_start_shows_the_window_unless_it_is_hidden() {
        assert_eq!(request(&[]), Request::Show);
        assert_eq!(request(&["--no-such-flag"]), Request::Show);
        assert_eq!(request(&["--hidden"]), Request::Nothing);
        let open = Request::Open("trueseal://x".to_owned());
        assert_eq!(request(&["trueseal://x"]), open);
        assert_eq!(request(&["--hidden", "trueseal://x"]), open);
        assert_eq!(request(&["trueseal://x", "--help"]), open);
    }

    #[test]
    fn paths_are_relative_to_the_second_start_and_never_go_with_a_link() {
        let send = |paths: &[&str]| Request::Send(paths.iter().map(PathBuf::from).collect());
        assert_eq!(request(&["a.pdf", "/b"]), send(&["/home/a.pdf", "/b"]));
        assert_eq!(
            request(&["--hidden", "--", "--hidden"]),
            send(&["/home/--hidden"])
        );
        #[cfg(unix)]
        assert_eq!(request(&["file:///a%20b"]), send(&["/a b"]));
        assert_eq!(request(&["--send-clipboard"]), Request::SendClipboard);
        let open = Request::Open("trueseal://x".to_owned());
        assert_eq!(request(&["--hidden", "trueseal://x", "/secret"]), open);
        assert_eq!(request(&["trueseal://x", "--send-clipboard"]), open);
    }

    #[test]
    fn a_start_that_is_not_answered_ends_and_the_first_one_stays() {
        let (said, heard) = mpsc::channel();
        let dog = Watchdog::start(Duration::ZERO, move || {
            said.send(()).expect("somebody listens");
        });
        heard.recv().expect("it barks");
        drop(dog);
        let (said, heard) = mpsc::channel::<()>();
        let dog = Watchdog::start(Duration::from_millis(100), move || {
            said.send(()).expect("somebody listens");
        });
        dog.stop();
        // The thread ends, and its end of the channel with it.
        assert!(heard.recv().is_err(), "it barked at the first start");
    }
}
