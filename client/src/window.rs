//! The desktop app's session, and its interface to the window and the desktop.
//!
//! [`WindowSession`] adds the state and the commands that only a window has (notifications, focus,
//! file dialogs, the clipboard, the automatic lock) to those of the API. It doesn't depend on Tauri:
//! the app implements [`Window`] with a real window, and the tests with a fake that records calls.

mod attachments;
mod attention;
mod auto_lock;
mod by_code;
mod clipboard;
mod commands;
mod emission;
mod files;
mod images;
mod keep_awake;
mod links;
mod notifying;
mod preferences;
mod received;
mod session;
mod support;
mod suspension;
mod tray_devices;
pub(crate) mod view;

use std::path::{Path, PathBuf};

use image::RgbaImage;

pub use self::session::WindowSession;
pub use crate::api::json::read_parameters;
use crate::error::{Error, ErrorCode};
use crate::notification::Subject;
use crate::notification::words::Words;
use crate::texts::Language;
use crate::view::{AppView, FileDrag, MessagesChanged, RelayTestView, Theme, TransferChanged};

/// The effects of a [`WindowSession`]. All of them return at once.
pub trait Window: Send + Sync + 'static {
    /// Hands a new state to the window.
    fn emit_view(&self, view: &AppView);

    /// Tells the window that rows of messages changed.
    fn emit_messages(&self, change: &MessagesChanged);

    /// Tells the window how far the test of a relay is.
    fn emit_relay_test(&self, test: &RelayTestView);

    /// Tells the window about files that are dragged over it.
    fn emit_file_drag(&self, drag: FileDrag);

    /// Hands the window a transfer's new status.
    fn emit_transfer(&self, change: &TransferChanged);

    /// Brings the tray's menu up to date.
    fn update_tray(&self, tray: TrayView);

    /// Brings the devices' states in the tray's menu up to date. [`Self::update_tray`] follows.
    fn set_tray_devices(&self, _devices: TrayDevices) {}

    /// Brings the window to the front.
    fn show(&self);

    /// Hides the window; the app keeps running.
    fn hide(&self);

    /// Says outside of the window what closing it did. May take a while.
    fn report_closed(&self, what: Closing);

    /// Shows a notification, in place of the one about the same subject.
    fn notify(&self, subject: &Subject, words: &Words);

    /// Like [`Self::notify`], with a button called `action` where the system has buttons. A press
    /// of it goes to [`WindowSession::act_on_notification`].
    fn notify_with_action(&self, subject: &Subject, words: &Words, _action: &str) {
        self.notify(subject, words);
    }

    /// Shows a notification that leads nowhere. May take a while.
    fn announce(&self, _words: &Words) {}

    /// Like [`Self::announce`]. `unnamed` says the same without naming a group or a member.
    fn announce_with_names(&self, words: &Words, _unnamed: &Words) {
        self.announce(words);
    }

    /// Replaces what [`Self::announce_with_names`] still shows by its unnamed form, for a lock.
    fn conceal_names(&self) {}

    /// Takes the notification about a subject away.
    fn withdraw(&self, subject: &Subject);

    /// Gives the frame of the window its colours.
    fn set_theme(&self, theme: Theme);

    /// Draws everything in the window so large.
    fn set_zoom(&self, percent: u16);

    /// Writes or removes the entry that starts the app at login. May take a while.
    ///
    /// # Errors
    ///
    /// `start-at-login-unavailable`.
    fn set_start_at_login(&self, start: LoginStart) -> Result<(), Error>;

    /// Mends an entry that leads to nothing. Whether it is in force: not when somebody has
    /// switched it off outside of the app. May take a while.
    ///
    /// # Errors
    ///
    /// `start-at-login-unavailable`.
    fn repair_start_at_login(&self, start: LoginStart) -> Result<bool, Error>;

    /// Opens an address in the program that the person has for it. It was checked before.
    ///
    /// # Errors
    ///
    /// `link-refused` when there is no such program.
    fn open_link(&self, url: &str) -> Result<(), Error>;

    /// Asks the person where to save a file; nothing when they choose none. Takes as long as
    /// the person does.
    fn choose_new_file(&self, proposal: &FileProposal) -> Option<PathBuf>;

    /// Asks the person for a file of the kind of the proposal. Takes as long as the person does.
    fn choose_file(&self, proposal: &FileProposal) -> Option<PathBuf>;

    /// Asks the user for files or folders to send. Takes as long as the user does.
    fn pick(&self, pick: Pick) -> Vec<PathBuf>;

    /// Asks where to save a received file, starting in the downloads folder, and whether to replace
    /// a file that is there. Takes as long as the user does.
    fn choose_save_file(&self, name: &str) -> Option<PathBuf>;

    /// Asks for a folder to save received files in, likewise.
    fn choose_save_folder(&self) -> Option<PathBuf>;

    /// The user's downloads folder, which exists on return. May take a while.
    fn downloads_folder(&self) -> Option<PathBuf>;

    /// Shows a file or folder in the file manager, without opening it. May take a while.
    ///
    /// # Errors
    ///
    /// `file-manager-unavailable`.
    fn show_in_folder(&self, path: &Path) -> Result<(), Error>;

    /// Puts a text on the clipboard.
    ///
    /// # Errors
    ///
    /// `clipboard-unavailable` when the system has none or refuses.
    fn copy_text(&self, text: &str) -> Result<(), Error>;

    /// Puts an image on the clipboard. May take a while.
    ///
    /// # Errors
    ///
    /// As [`Self::copy_text`].
    fn copy_image(&self, _image: RgbaImage) -> Result<(), Error> {
        Err(ErrorCode::ClipboardUnavailable.into())
    }

    /// Puts files on the clipboard, as a file manager does. May take a while.
    ///
    /// # Errors
    ///
    /// As [`Self::copy_text`].
    fn copy_files(&self, _paths: &[PathBuf]) -> Result<(), Error> {
        Err(ErrorCode::ClipboardUnavailable.into())
    }

    /// Opens a file in the system's program for it. Its type was checked. May take a while.
    ///
    /// # Errors
    ///
    /// `file-manager-unavailable` when the system can't be asked.
    fn open_file(&self, _path: &Path) -> Result<(), Error> {
        Err(ErrorCode::FileManagerUnavailable.into())
    }

    /// Sets or removes the global shortcut for [`WindowSession::send_clipboard`], written as in
    /// `Control+Alt+KeyC`. If it fails, the one before stays. May take a while.
    ///
    /// # Errors
    ///
    /// `clipboard-unavailable`, with the reason `shortcutTaken` or `shortcutUnsupported`.
    fn set_clipboard_shortcut(&self, _shortcut: Option<&str>) -> Result<(), Error> {
        Err(Error::new(ErrorCode::ClipboardUnavailable).with_reason("shortcutUnsupported"))
    }

    /// Asks the page of a hidden window to hand its state to the command `suspend`.
    fn emit_suspend(&self) {}

    /// Frees the web view, unless the window is shown. [`Self::show`] makes a new one.
    fn drop_page(&self) {}

    /// The image on the clipboard, if there is one. May take a while.
    fn clipboard_image(&self) -> Option<RgbaImage>;

    /// The text on the clipboard, if there is one. May take a while.
    fn clipboard_text(&self) -> Option<String>;

    /// The files and folders that were copied in a file manager. May take a while.
    fn clipboard_files(&self) -> Vec<PathBuf>;

    /// Whether a tray shows the app's icon, so that a hidden window can be found again.
    fn has_tray(&self) -> bool;

    /// Whether starting the app again shows a hidden window, so that it needs no tray.
    fn reopens_on_start(&self) -> bool {
        false
    }

    /// Keeps the computer from falling asleep by itself, or allows that again. The screen may
    /// still lock.
    fn keep_awake(&self, _is_needed: bool) {}

    /// Ends the program. Everything is closed already.
    fn exit(&self);
}

/// What a dialog lets the user pick. Only macOS has one for both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pick {
    /// Any number of files.
    Files,
    /// Any number of folders.
    Folders,
}

/// What closing the window did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Closing {
    /// The app keeps running, in the tray if there is one.
    Hidden,
    /// The app ended, because its window couldn't be found again.
    Ended,
}

/// Whether and how the app starts at login.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoginStart {
    /// Not at all.
    Never,
    /// With its window.
    Shown,
    /// Without its window.
    Hidden,
}

/// A file that the person is asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileProposal {
    /// The name of a new file.
    pub name: String,
    /// What files of this kind are called, in the person's language.
    pub kind: String,
    /// How their names end.
    pub extension: &'static str,
}

/// What the tray shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrayView {
    /// The first line of its menu.
    pub status: TrayStatus,
    /// Whether the relay on this computer is switched on.
    pub relay_on: bool,
    /// Whether it can be switched now.
    pub relay_ready: bool,
    /// How many messages were not read yet, in all groups that aren't muted.
    pub unread: u64,
    /// How many delivery issues there are, in all groups.
    pub issues: u64,
    /// Whether there is a group that devices can be admitted to and files sent to.
    pub may_pair: bool,
    /// Whether notifications are shown at the moment.
    pub muted: bool,
    /// The language of its words.
    pub language: Language,
}

/// What the tray's menu says about the devices, in the user's language.
#[derive(Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct TrayDevices {
    /// What waits on this computer. It replaces [`TrayView::status`], unless a relay has trouble.
    pub headline: Option<String>,
    /// The lines below the first, one for each device.
    pub lines: Vec<String>,
    /// The devices that the user can send to singly.
    pub addressees: Vec<TrayAddressee>,
}

/// A device in the tray's submenus for sending.
#[derive(Clone, PartialEq, Eq)]
pub struct TrayAddressee {
    /// Its group.
    pub group: String,
    /// Its id in that group.
    pub id: String,
    /// Its name, with those of its computer and its group where they tell devices apart.
    pub label: String,
    /// Whether it can't be chosen, because its computer may need an update.
    pub is_outdated: bool,
}

/// The first line of the tray's menu.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrayStatus {
    /// The app is coming up.
    Starting,
    /// The app can't go on without the person.
    NeedsAttention,
    /// There is no group yet.
    NoGroup,
    /// All groups reach their relays.
    Connected,
    /// Some do not.
    PartlyConnected {
        /// How many do.
        connected: usize,
        /// How many groups there are.
        groups: usize,
    },
    /// None does.
    NotConnected,
}
