//! The notification server of the system.
//!
//! Owns what is said to it: the desktop's own on Linux, toasts on Windows, the notification
//! centre on macOS. Each shows one text in the place of another, takes one away, and tells what
//! the person did with it; where there is no server, nothing is shown. Decides nothing.

#[cfg(target_os = "linux")]
mod freedesktop;
#[cfg(any(target_os = "macos", test))]
mod permission;
#[cfg(target_os = "macos")]
mod user_center;
#[cfg(windows)]
mod windows_toast;

#[cfg(target_os = "linux")]
pub(super) use freedesktop::{Handle, Server};
#[cfg(target_os = "macos")]
pub(super) use user_center::{Handle, Server};
#[cfg(windows)]
pub(super) use windows_toast::{Handle, Server};

use std::sync::Arc;

#[cfg(target_os = "linux")]
pub use freedesktop::show_without_app;

use super::words::Words;

/// The id of a notification's button.
pub(super) const BUTTON: &str = "button";

/// What a notification shows.
pub(super) struct Content {
    pub(super) words: Words,
    /// The label of its button.
    pub(super) button: Option<String>,
    /// Whether it reports new messages. Windows and macOS play a sound only for those.
    pub(super) is_message: bool,
}

/// What the person clicked on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Choice {
    Nothing,
    Notification,
    Button,
}

/// A notification is not on the screen any more.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct End {
    /// The number that it was shown with.
    pub(super) number: u32,
    pub(super) choice: Choice,
    /// Lets the window take the focus on Wayland.
    pub(super) activation_token: Option<String>,
}

impl End {
    pub(super) const fn new(number: u32, choice: Choice) -> Self {
        Self {
            number,
            choice,
            activation_token: None,
        }
    }
}

/// Who is told. Servers tell it on threads of their own.
pub(super) type OnEnd = Arc<dyn Fn(End) + Send + Sync>;
