//! The person's browser, for links in messages.

use std::io;

/// Opens an address that was checked, and doesn't wait for the browser.
///
/// # Errors
///
/// When the system has no program that opens addresses.
#[cfg(target_os = "linux")]
pub fn open(url: &str) -> io::Result<()> {
    use std::os::unix::process::CommandExt as _;
    use std::process::Stdio;

    let started = open::commands(url).into_iter().find_map(|mut command| {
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

/// Opens an address that was checked, and doesn't wait for the browser.
///
/// # Errors
///
/// When the system has no program that opens addresses.
#[cfg(not(target_os = "linux"))]
pub fn open(url: &str) -> io::Result<()> {
    open::that_detached(url)
}
