//! Marks saved files as downloaded, so that the operating system can warn before running one.
//!
//! The mark names no sender, group or relay. A file system that can't store it is no reason to
//! fail a save, so errors are ignored.

use std::fs::File;
use std::path::PathBuf;

/// Sets the origin that Chromium gives to downloads whose source it doesn't record.
#[cfg(target_os = "linux")]
pub(super) fn as_downloaded(file: &File, _path: impl FnOnce() -> PathBuf) {
    set_attribute(file, "user.xdg.origin.url", "about:internet");
}

/// Sets the quarantine flags for a download that the user hasn't approved yet.
#[cfg(target_os = "macos")]
pub(super) fn as_downloaded(file: &File, _path: impl FnOnce() -> PathBuf) {
    let now = std::time::UNIX_EPOCH.elapsed().unwrap_or_default();
    let value = format!("0081;{:08x};Sealpost;", now.as_secs());
    set_attribute(file, "com.apple.quarantine", &value);
}

/// Assigns the file to the Internet zone, in an alternate data stream.
#[cfg(windows)]
pub(super) fn as_downloaded(_file: &File, path: impl FnOnce() -> PathBuf) {
    let mut stream = path().into_os_string();
    stream.push(":Zone.Identifier");
    drop(std::fs::write(stream, "[ZoneTransfer]\r\nZoneId=3\r\n"));
}

/// Other systems have no such mark.
#[cfg(not(any(target_os = "linux", target_os = "macos", windows)))]
pub(super) fn as_downloaded(_file: &File, _path: impl FnOnce() -> PathBuf) {}

#[cfg(any(target_os = "linux", target_os = "macos"))]
fn set_attribute(file: &File, name: &str, value: &str) {
    let flags = rustix::fs::XattrFlags::empty();
    rustix::fs::fsetxattr(file, name, value.as_bytes(), flags).ok();
}
