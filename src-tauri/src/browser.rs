//! The user's programs for links and files.

use std::ffi::OsStr;
use std::io;

/// Like [`open`], for a file. On Windows it runs on the main thread, because the programs for some
/// file types need a thread that has initialised COM.
///
/// # Errors
///
/// Those of [`open`].
pub fn open_file(app: &tauri::AppHandle, path: &std::path::Path) -> io::Result<()> {
    if !cfg!(windows) {
        return open(path);
    }
    let path = path.to_owned();
    crate::main_thread::call(app, || open(path)).ok_or(io::ErrorKind::Interrupted)?
}

/// Opens an address or an absolute path that was checked, and doesn't wait for the program.
///
/// # Errors
///
/// When the system has no program that opens addresses.
#[cfg(target_os = "linux")]
pub fn open(target: impl AsRef<OsStr>) -> io::Result<()> {
    use std::os::unix::process::CommandExt as _;
    use std::process::Stdio;

    let started = open::commands(target).into_iter().find_map(|mut command| {
        // What was set for this app's web view would hold for a browser's, too.
        crate::rendering::take_back(&mut command);
        command.stdin(Stdio::null());
        command.stdout(Stdio::null()).stderr(Stdio::null());
        // Ctrl+C in the app's terminal is not meant for the browser.
        command.process_group(0).spawn().ok()
    });
    let mut opener = started.ok_or(io::ErrorKind::NotFound)?;
    let reaper = std::thread::Builder::new().name("browser".to_owned());
    reaper.spawn(move || opener.wait()).map(drop)
}

/// Opens an address or an absolute path that was checked, and doesn't wait for the program.
///
/// # Errors
///
/// When the system has no program that opens addresses.
#[cfg(not(target_os = "linux"))]
pub fn open(target: impl AsRef<OsStr>) -> io::Result<()> {
    open::that_detached(target)
}
