//! The settings of the web view that have to be made before it starts.
//!
//! WebKitGTK shows an empty window with some drivers unless its DMA-BUF renderer is off: with
//! NVIDIA's that is known beforehand, with others it shows when the window stays empty. Without
//! a graphics card it emulates one, which costs seconds at start and tens of MiB of memory.
//!
//! The variables have to be in the environment before the first GTK call, and a program may not
//! change its own environment safely, so it starts itself anew with them. A value that the
//! person chose is respected, whatever it is, and so no variable causes a second restart.

#[cfg(target_os = "linux")]
use std::ffi::OsString;
#[cfg(target_os = "linux")]
use std::path::Path;
use std::time::Duration;

/// The variable that switches the renderer off.
#[cfg(target_os = "linux")]
const VARIABLE: &str = "WEBKIT_DISABLE_DMABUF_RENDERER";

/// Names and values for the environment.
#[cfg(target_os = "linux")]
type Variables = &'static [(&'static str, &'static str)];

/// Lists the variables that this program has set for itself, with a space before each.
#[cfg(target_os = "linux")]
const ADDED: &str = "SEALPOST_ADDED_VARIABLES";

#[cfg(target_os = "linux")]
const EVERYWHERE: Variables = &[
    // WebKit's watch over memory is more than half of all that the app does in the tray. It is made
    // for pages that grow without a bound, and this one holds a few thousand rows.
    ("WEBKIT_DISABLE_MEMORY_PRESSURE_MONITOR", "1"),
    // Otherwise glibc gives each thread a heap, and each heap keeps what a burst of messages freed.
    ("MALLOC_ARENA_MAX", "1"),
];

/// The renderer that works with every driver.
#[cfg(target_os = "linux")]
const FALLBACK: Variables = &[(VARIABLE, "1")];

/// The processor draws, and this process loads no graphics driver.
#[cfg(target_os = "linux")]
const WITHOUT_CARD: Variables = &[
    (VARIABLE, "1"),
    ("WEBKIT_SKIA_ENABLE_CPU_RENDERING", "1"),
    ("GDK_GL", "disable"),
];

/// Unless it is told a device, WebKit loads the driver only to ask it for one. This isn't for
/// Wayland, where WebKitGTK 2.50 then draws a second web view at the wrong scale.
#[cfg(target_os = "linux")]
const WITHOUT_CARD_ON_X11: Variables = &[("WEBKIT_WEB_RENDER_DEVICE_FILE", "/dev/null")];

/// Starts the program anew with the variables that this computer needs, unless it has them.
#[cfg(target_os = "linux")]
pub fn prepare() {
    let is_chosen = std::env::var_os(VARIABLE).is_some();
    let renderer = variables_for(Path::new("/"), is_chosen).unwrap_or_default();
    let is_x11 = std::env::var_os("WAYLAND_DISPLAY").is_none()
        || std::env::var_os("GDK_BACKEND").is_some_and(|backend| backend == "x11");
    let device = match renderer == WITHOUT_CARD && is_x11 {
        true => WITHOUT_CARD_ON_X11,
        false => &[],
    };
    restart_with(
        &[EVERYWHERE, renderer, device].concat(),
        std::env::args_os().skip(1).collect(),
    );
}

/// Gives another program the environment that this one was started with.
#[cfg(target_os = "linux")]
pub fn take_back(command: &mut std::process::Command) {
    let added = std::env::var(ADDED).unwrap_or_default();
    for name in added.split_whitespace().chain([ADDED]) {
        command.env_remove(name);
    }
}

/// What the computer whose files are under `root` needs, if anything.
#[cfg(target_os = "linux")]
fn variables_for(root: &Path, is_chosen: bool) -> Option<Variables> {
    if is_chosen {
        return None;
    }
    if root.join("sys/module/nvidia").exists() {
        return Some(FALLBACK);
    }
    (!has_card(root)).then_some(WITHOUT_CARD)
}

/// A device without a render node, as many virtual machines have, shows pictures and draws none.
#[cfg(target_os = "linux")]
fn has_card(root: &Path) -> bool {
    const CARD_OF_WINDOWS: &str = "dev/dxg";

    let nodes = root.join("dev/dri").read_dir().into_iter().flatten();
    let mut names = nodes.flatten().map(|node| node.file_name());
    names.any(|name| name.as_encoded_bytes().starts_with(b"renderD"))
        || root.join(CARD_OF_WINDOWS).exists()
}

/// Whether there is another renderer to try.
#[cfg(target_os = "linux")]
pub fn has_fallback() -> bool {
    // A window that WebDriver drives is not to be taken away from it.
    let is_driven = std::env::var_os("TAURI_WEBVIEW_AUTOMATION").is_some();
    !is_driven && std::env::var_os(VARIABLE).is_none()
}

/// Waits until the window was shown and then for its first picture. Whether there is none
/// after all of `timeout`.
pub async fn stays_blank(
    shown: impl Future<Output = ()>,
    timeout: Duration,
    is_alive: impl Fn() -> bool,
) -> bool {
    shown.await;
    tokio::time::sleep(timeout).await;
    !is_alive()
}

/// The arguments for a restart of an app that is already running. Its window comes back as it is
/// now, and the clipboard, which has changed since the start, isn't sent again.
#[cfg(target_os = "linux")]
fn repeated(arguments: impl Iterator<Item = OsString>, is_shown: bool) -> Vec<OsString> {
    let kept = arguments.filter(|one| one != "--hidden" && one != "--send-clipboard");
    let hidden = (!is_shown).then(|| "--hidden".into());
    hidden.into_iter().chain(kept).collect()
}

/// Starts the program anew with the other renderer. Comes back only when it can't be started;
/// then it goes on as it is.
#[cfg(target_os = "linux")]
pub fn restart_with_fallback(is_shown: bool) {
    restart_with(FALLBACK, repeated(std::env::args_os().skip(1), is_shown));
}

#[cfg(target_os = "linux")]
fn restart_with(variables: &[(&str, &str)], arguments: Vec<OsString>) {
    use std::os::unix::process::CommandExt as _;

    let is_unset = |(name, _): &(&str, &str)| std::env::var_os(name).is_none();
    let unset: Vec<_> = variables.iter().copied().filter(is_unset).collect();
    let Some(program) = std::env::current_exe().ok().filter(|_| !unset.is_empty()) else {
        return;
    };
    let mut added = std::env::var(ADDED).unwrap_or_default();
    added.extend(unset.iter().flat_map(|(name, _)| [" ", name]));
    let mut command = std::process::Command::new(program);
    // The name that it was started by is what an entry for the login is written with.
    if let Some(name) = std::env::args_os().next() {
        command.arg0(name);
    }
    let error = command.args(arguments).envs(unset).env(ADDED, added).exec();
    tracing::warn!(kind = ?error.kind(), "the web view could not be set up");
}

/// Nothing to do on this system.
#[cfg(not(target_os = "linux"))]
pub fn prepare() {}

/// Nothing to do on this system.
#[cfg(not(target_os = "linux"))]
pub fn has_fallback() -> bool {
    false
}

/// Nothing to do on this system.
#[cfg(not(target_os = "linux"))]
pub fn restart_with_fallback(_is_shown: bool) {}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;

    /// One millisecond stands for the seconds of a person.
    const PATIENCE: Duration = Duration::from_millis(1);

    #[tokio::test]
    async fn only_a_window_that_was_shown_and_says_nothing_counts_as_blank() {
        assert!(stays_blank(async {}, PATIENCE, || false).await);
        assert!(!stays_blank(async {}, PATIENCE, || true).await);
        // A window that is hidden draws nothing, however long that is.
        let hidden = stays_blank(std::future::pending(), PATIENCE, || false);
        let waited = tokio::time::timeout(PATIENCE * 20, hidden).await;
        assert!(waited.is_err(), "a hidden window was taken for a blank one");
        // It is asked once the timeout is over, and not before.
        let is_shown = AtomicBool::new(false);
        let shown = async { is_shown.store(true, Ordering::SeqCst) };
        let is_alive = || is_shown.load(Ordering::SeqCst);
        assert!(!stays_blank(shown, PATIENCE, is_alive).await);
    }

    #[test]
    fn restart_keeps_the_window_as_it_is_and_sends_no_clipboard() {
        let again = |line: &str, is_shown| repeated(line.split(' ').map(Into::into), is_shown);
        assert_eq!(again("--hidden --profile a", true), ["--profile", "a"]);
        assert_eq!(again("--hidden", false), ["--hidden"]);
        assert_eq!(again("--send-clipboard", false), ["--hidden"]);
        assert!(again("--send-clipboard", true).is_empty());
    }

    #[test]
    fn the_renderer_suits_the_computer_unless_the_person_chose_one() {
        let computers: [(&[&str], _); 6] = [
            (&["dev/dri/card0", "dev/dri/renderD128"], None),
            (&["dev/dxg"], None),
            (&["dev/dri/renderD128", "sys/module/nvidia"], Some(FALLBACK)),
            (&["sys/module/nvidia"], Some(FALLBACK)),
            (&["dev/dri/card0"], Some(WITHOUT_CARD)),
            (&[], Some(WITHOUT_CARD)),
        ];
        for (files, expected) in computers {
            let root = tempfile::tempdir().unwrap();
            for file in files {
                std::fs::create_dir_all(root.path().join(file)).unwrap();
            }
            assert_eq!(variables_for(root.path(), false), expected, "{files:?}");
            assert_eq!(variables_for(root.path(), true), None, "{files:?}");
        }
    }
}
