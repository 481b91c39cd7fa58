//! What a second start of the same profile asks of the running app, and how it gets there.
//!
//! Tauri's single-instance plug-in receives the arguments, which then wait in a channel until there
//! is a session. It also sends them, except on Linux, where its call has no time limit and leaves
//! out the activation token.

use std::ffi::OsString;
use std::fmt;
use std::path::{Path, PathBuf};

use crate::options::{Options, PRODUCT_NAME, is_link};

/// Marks an activation token that travels in place of the program's name. The plug-in's call has
/// no room for one, and nothing reads that name.
const TOKEN_PREFIX: &str = "activation-token=";

/// How long the running app may take to answer, and to quit.
#[cfg(target_os = "linux")]
const ANSWER_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(10);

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
    /// To quit.
    Quit,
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
            None if options.quit => Self::Quit,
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

/// The token among the arguments of a second start, with which the window may take the focus.
pub fn activation_token(arguments: &[String]) -> Option<String> {
    Some(arguments.first()?.strip_prefix(TOKEN_PREFIX)?.to_owned())
}

/// The outcome of [`hand_over`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HandOver {
    /// The running app has this start's arguments.
    Done,
    /// This start goes on, and later ones can reach it.
    Continue,
    /// This start goes on, but no later one will reach it, because there is no session bus.
    Impossible,
}

/// The running app hangs.
#[derive(Debug)]
pub struct NotAnswering {
    process: u32,
}

impl fmt::Display for NotAnswering {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let process = self.process;
        write!(
            formatter,
            "{PRODUCT_NAME} is already running, but not answering (process {process})"
        )
    }
}

impl std::error::Error for NotAnswering {}

/// Gives this start's arguments to the app that runs as `instance`, if there is one.
///
/// # Errors
///
/// That app doesn't answer in time.
#[cfg(target_os = "linux")]
pub fn hand_over(instance: &str) -> Result<HandOver, NotAnswering> {
    let Ok(bus) = crate::session_bus::connect(ANSWER_TIMEOUT) else {
        return Ok(HandOver::Impossible);
    };
    let token = ["XDG_ACTIVATION_TOKEN", "DESKTOP_STARTUP_ID"]
        .into_iter()
        .find_map(|name| std::env::var(name).ok().filter(|token| !token.is_empty()));
    let first = token.map_or_else(String::new, |token| format!("{TOKEN_PREFIX}{token}"));
    let rest = std::env::args_os().skip(1);
    let rest = rest.map(|argument| argument.to_string_lossy().into_owned());
    let arguments = Vec::from_iter(std::iter::once(first).chain(rest));
    let directory = std::env::current_dir().unwrap_or_default();
    let name = bus_name(instance);
    let called = bus.call_method(
        Some(name.as_str()),
        format!("/{}", name.replace('.', "/")),
        Some("org.SingleInstance.DBus"),
        "ExecuteCallback",
        &(arguments, directory.to_string_lossy()),
    );
    if called.is_ok() {
        return Ok(HandOver::Done);
    }
    match (called, process_of(&bus, instance)) {
        (Err(zbus::Error::InputOutput(_)), Some(process)) => Err(NotAnswering { process }),
        // An app that has started meanwhile is found by the plug-in.
        _ => Ok(HandOver::Continue),
    }
}

/// Waits until no app runs as `instance`, so that the next start isn't handed to one that is ending.
///
/// # Errors
///
/// There is no session bus, or the app doesn't end in time.
#[cfg(target_os = "linux")]
pub fn wait_for_end(instance: &str) -> anyhow::Result<()> {
    use anyhow::Context as _;

    let bus = crate::session_bus::connect(ANSWER_TIMEOUT)
        .context("a running app can't be reached without a session bus")?;
    let begun = std::time::Instant::now();
    while let Some(process) = process_of(&bus, instance) {
        anyhow::ensure!(begun.elapsed() < ANSWER_TIMEOUT, NotAnswering { process });
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    Ok(())
}

/// The name under which the plug-in serves `instance`.
#[cfg(target_os = "linux")]
fn bus_name(instance: &str) -> String {
    format!("{instance}.SingleInstance")
}

/// The process that runs as `instance`. The bus itself answers, so one that hangs is found too.
#[cfg(target_os = "linux")]
fn process_of(bus: &zbus::blocking::Connection, instance: &str) -> Option<u32> {
    let bus = zbus::blocking::fdo::DBusProxy::new(bus).ok()?;
    let name = bus_name(instance).try_into().ok()?;
    bus.get_connection_unix_process_id(name).ok()
}

/// Leaves it to the plug-in. On Windows its call has a time limit and passes on the right to take
/// the focus. On macOS a link or a click reaches the running app without a second start.
///
/// # Errors
///
/// None on this system.
#[cfg(not(target_os = "linux"))]
pub fn hand_over(_instance: &str) -> Result<HandOver, NotAnswering> {
    Ok(HandOver::Continue)
}

#[cfg(test)]
mod tests {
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
        assert_eq!(request(&["--quit"]), Request::Quit);
        let open = Request::Open("trueseal://x".to_owned());
        assert_eq!(request(&["trueseal://x"]), open);
        assert_eq!(request(&["--hidden", "trueseal://x"]), open);
        assert_eq!(request(&["trueseal://x", "--help"]), open);
        assert_eq!(request(&["trueseal://x", "--quit"]), open);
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
    fn token_in_place_of_the_programs_name_changes_no_request() {
        let arguments = [format!("{TOKEN_PREFIX}7_TIME9"), "--hidden".to_owned()];
        assert_eq!(activation_token(&arguments).as_deref(), Some("7_TIME9"));
        assert_eq!(activation_token(&arguments[1..]), None);
        assert_eq!(Request::of(arguments, Path::new("/")), Request::Nothing);
    }
}
