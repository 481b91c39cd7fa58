//! Shows a file in the system's file manager. The file itself is never opened.

use std::io;
use std::path::Path;

/// How long a file manager may take to start and answer.
#[cfg(target_os = "linux")]
const ANSWER_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(10);

/// Selects an absolute path in its folder, or only opens the folder where the file manager has no
/// D-Bus interface. Blocks.
///
/// # Errors
///
/// When the system has no program for folders.
#[cfg(target_os = "linux")]
pub fn show(path: &Path) -> io::Result<()> {
    const NAME: &str = "org.freedesktop.FileManager1";
    let url = |path| tauri::Url::from_file_path(path).map_err(|()| io::ErrorKind::InvalidInput);
    let item = url(path)?;
    let select = || {
        crate::session_bus::connect(ANSWER_TIMEOUT)?.call_method(
            Some(NAME),
            "/org/freedesktop/FileManager1",
            Some(NAME),
            "ShowItems",
            &(vec![item.as_str()], ""),
        )
    };
    if select().is_ok() {
        return Ok(());
    }
    let folder = path.parent().ok_or(io::ErrorKind::InvalidInput)?;
    crate::browser::open(url(folder)?.as_str())
}

/// Selects an absolute path in the Finder. Blocks.
///
/// # Errors
///
/// When the Finder can't be asked.
#[cfg(target_os = "macos")]
pub fn show(path: &Path) -> io::Result<()> {
    let mut open = std::process::Command::new("/usr/bin/open");
    match open.arg("-R").arg(path).status()?.success() {
        true => Ok(()),
        false => Err(io::ErrorKind::NotFound.into()),
    }
}

/// Selects an absolute path in the Explorer.
///
/// # Errors
///
/// When the Explorer can't be started.
#[cfg(windows)]
pub fn show(path: &Path) -> io::Result<()> {
    use std::os::windows::process::CommandExt as _;

    // By its full path, because a search could find a downloaded program of that name.
    let windows = std::env::var_os("SystemRoot").ok_or(io::ErrorKind::NotFound)?;
    let mut explorer = std::process::Command::new(Path::new(&windows).join("explorer.exe"));
    // The Explorer splits its arguments at commas, so the path is always quoted. No path has quotes.
    let mut argument = std::ffi::OsString::from("/select,\"");
    argument.push(path);
    argument.push("\"");
    explorer.raw_arg(argument).spawn().map(drop)
}
