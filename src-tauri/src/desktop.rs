//! The window and the tray of a desktop: what [`Window`] means there.
//!
//! Owns the Tauri handles. It decides nothing; the controller does.

use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use image::RgbaImage;
use sealpost_client::notification::Subject;
use sealpost_client::notification::words::Words;
use sealpost_client::texts::CurrentCatalogue;
use sealpost_client::view::{
    AppView, DRAG_POSITION_EVENT, FILE_DRAG_EVENT, FileDrag, MESSAGES_EVENT, MessagesChanged,
    RELAY_TEST_EVENT, RelayTestView, SUSPEND_EVENT, TRANSFER_EVENT, Theme, TransferChanged,
    VIEW_EVENT,
};
use sealpost_client::window::{Closing, FileProposal, LoginStart, Pick, TrayView, Window};
use sealpost_client::{Error, ErrorCode};
use serde::Serialize;
use tauri::{AppHandle, Manager as _};
use tauri_plugin_dialog::{DialogExt as _, FileDialogBuilder, MessageDialogKind};

use crate::clipboard::Clipboard;
use crate::event_queue::EventQueue;
use crate::keep_awake::KeepAwake;
use crate::main_window::MainWindow;
use crate::notification::board::{Answer, Board, Topic};
use crate::start_at_login::LoginEntry;
use crate::tray::{self, Tray, TrayEvent};
use crate::window_frame::FrameFile;
use crate::{browser, drag, file_manager, global_shortcut};

/// A desktop with one window and perhaps a tray.
pub struct Desktop {
    app: AppHandle,
    catalogue: Arc<CurrentCatalogue>,
    tray: OnceLock<Tray>,
    board: OnceLock<Board>,
    login_entry: Option<LoginEntry>,
    window: Arc<MainWindow>,
    clipboard: Clipboard,
    events: EventQueue,
    keep_awake: OnceLock<KeepAwake>,
    /// Whether a later start of the app can reach this one.
    is_reachable: bool,
}

impl Desktop {
    /// A desktop without anything on it yet.
    pub fn new(
        app: &AppHandle,
        catalogue: Arc<CurrentCatalogue>,
        login_entry: Option<LoginEntry>,
        frame_file: FrameFile,
        is_reachable: bool,
    ) -> Self {
        Self {
            app: app.clone(),
            catalogue,
            tray: OnceLock::new(),
            board: OnceLock::new(),
            login_entry,
            window: MainWindow::new(app, frame_file),
            clipboard: Clipboard::default(),
            events: EventQueue::default(),
            keep_awake: OnceLock::new(),
            is_reachable,
        }
    }

    /// The events that wait for the window's page.
    pub fn events(&self) -> &EventQueue {
        &self.events
    }

    /// The window.
    pub const fn window(&self) -> &Arc<MainWindow> {
        &self.window
    }

    /// Stores what has to outlive the program: the window's frame, and what is on the clipboard.
    pub fn prepare_exit(&self) {
        self.window.store_frame();
        self.clipboard.close();
    }

    /// Puts the icon into the tray, where there can be one.
    pub fn add_tray(&self, on_choice: impl Fn(TrayEvent) + Send + Sync + 'static) {
        if let Some(tray) = Tray::new(&self.app, self.catalogue.get(), on_choice) {
            // It is added once, while the app is set up.
            let _ = self.tray.set(tray);
        }
    }

    /// Begins to show notifications.
    pub fn add_board(&self, on_answer: impl Fn(Answer) + Send + Sync + 'static) {
        let open = self.catalogue.get().text("tray-show");
        let _ = self.board.set(Board::new(open, on_answer));
    }

    /// Says in a dialogue of the system that the window can't show anything.
    pub fn report_page_lost(&self) {
        let catalogue = self.catalogue.get();
        self.app
            .dialog()
            .message(catalogue.attribute("page-lost", "about"))
            .title(catalogue.text("page-lost"))
            .kind(MessageDialogKind::Error)
            .show(|_| {});
    }

    /// Tells the page where a drag is. A drop also takes the keyboard from the program that the
    /// files came from, so that Enter sends them.
    pub fn follow_drag(&self, event: &tauri::DragDropEvent) {
        let Some(window) = self.window.window() else {
            return;
        };
        if let Some(position) = drag::position(&window, event) {
            self.emit(DRAG_POSITION_EVENT, &position);
        }
        if matches!(event, tauri::DragDropEvent::Drop { .. }) {
            let _ = window.set_focus();
            #[cfg(target_os = "linux")]
            crate::activation::focus_through_dialog(&window);
        }
    }

    /// A new page asks for the whole state, so events are kept only while there is one.
    fn emit(&self, name: &str, payload: &impl Serialize) {
        if self.window.has_page() {
            self.events.push(name, payload);
        }
    }

    fn copy(
        &self,
        write: impl FnOnce(arboard::Set<'_>) -> Result<(), arboard::Error>,
    ) -> Result<(), Error> {
        let copied = self.clipboard.replace(write);
        copied.ok_or_else(|| ErrorCode::ClipboardUnavailable.into())
    }

    fn show_notification(&self, topic: Topic, words: Words, button: Option<String>) {
        if let Some(board) = self.board.get() {
            board.show(topic, words, button);
        }
    }

    fn withdraw_notification(&self, topic: Topic) {
        if let Some(board) = self.board.get() {
            board.withdraw(topic);
        }
    }

    fn dialog(&self, proposal: &FileProposal) -> FileDialogBuilder<tauri::Wry> {
        let dialog = self.file_dialog().set_title(&proposal.kind);
        dialog.add_filter(&proposal.kind, &[proposal.extension])
    }

    fn save_dialog(&self, title: &'static str) -> FileDialogBuilder<tauri::Wry> {
        let dialog = self.file_dialog();
        let dialog = dialog.set_title(self.catalogue.get().text(title));
        match self.downloads_folder() {
            Some(folder) => dialog.set_directory(folder),
            None => dialog,
        }
    }

    fn file_dialog(&self) -> FileDialogBuilder<tauri::Wry> {
        let dialog = self.app.dialog().file();
        match self.window.window() {
            Some(window) => dialog.set_parent(&window),
            None => dialog,
        }
    }
}

impl Window for Desktop {
    fn emit_view(&self, view: &AppView) {
        self.emit(VIEW_EVENT, view);
    }

    fn emit_messages(&self, change: &MessagesChanged) {
        self.emit(MESSAGES_EVENT, change);
    }

    fn emit_relay_test(&self, test: &RelayTestView) {
        self.emit(RELAY_TEST_EVENT, test);
    }

    fn emit_file_drag(&self, drag: FileDrag) {
        self.emit(FILE_DRAG_EVENT, &drag);
    }

    fn emit_transfer(&self, change: &TransferChanged) {
        self.emit(TRANSFER_EVENT, change);
    }

    fn set_tray_devices(&self, devices: sealpost_client::window::TrayDevices) {
        if let Some(tray) = self.tray.get() {
            tray.set_devices(devices);
        }
    }

    fn update_tray(&self, view: TrayView) {
        let app = self.app.clone();
        let _ = self.app.run_on_main_thread(move || {
            let Some(desktop) = app.try_state::<Arc<Self>>() else {
                return;
            };
            if let Some(tray) = desktop.tray.get() {
                tray.update(view, desktop.catalogue.get());
            }
        });
    }

    fn emit_suspend(&self) {
        // On macOS the page stays: wry keeps a destroyed web view until its pending call is
        // answered, and may crash when another thread then frees it.
        if !cfg!(target_os = "macos") {
            self.emit(SUSPEND_EVENT, &());
        }
    }

    fn drop_page(&self) {
        self.window.drop_if_hidden();
    }

    fn show(&self) {
        self.withdraw_notification(Topic::Background);
        self.window.show();
    }

    fn hide(&self) {
        self.window.hide();
    }

    fn report_closed(&self, what: Closing) {
        // This is reported only without a session bus, where there are no notifications.
        if what == Closing::Ended {
            return;
        }
        let key = match self.has_tray() {
            true => "tray-hidden",
            false => "running-in-background",
        };
        let catalogue = self.catalogue.get();
        let words = Words {
            title: catalogue.text(key),
            body: catalogue.attribute(key, "about"),
        };
        self.show_notification(Topic::Background, words, Some(catalogue.text("quit")));
    }

    fn notify(&self, subject: &Subject, words: &Words) {
        self.show_notification(Topic::Subject(subject.clone()), words.clone(), None);
    }

    fn notify_with_action(&self, subject: &Subject, words: &Words, action: &str) {
        let (topic, button) = (Topic::Subject(subject.clone()), action.to_owned());
        self.show_notification(topic, words.clone(), Some(button));
    }

    fn announce(&self, words: &Words) {
        self.announce_with_names(words, words);
    }

    fn announce_with_names(&self, words: &Words, unnamed: &Words) {
        if let Some(board) = self.board.get() {
            board.announce(words, unnamed);
        }
    }

    fn conceal_names(&self) {
        if let Some(board) = self.board.get() {
            board.conceal_names();
        }
    }

    fn withdraw(&self, subject: &Subject) {
        self.withdraw_notification(Topic::Subject(subject.clone()));
    }

    fn set_theme(&self, theme: Theme) {
        self.window.set_theme(theme);
    }

    fn set_zoom(&self, percent: u16) {
        self.window.set_zoom(percent);
    }

    fn set_start_at_login(&self, start: LoginStart) -> Result<(), Error> {
        let entry = self.login_entry.as_ref();
        let refused = || Error::from(ErrorCode::StartAtLoginUnavailable);
        entry.ok_or_else(refused)?.set(start).map_err(|_| refused())
    }

    fn repair_start_at_login(&self, start: LoginStart) -> Result<bool, Error> {
        let entry = self.login_entry.as_ref();
        let refused = || Error::from(ErrorCode::StartAtLoginUnavailable);
        entry
            .ok_or_else(refused)?
            .repair(start)
            .map_err(|_| refused())
    }

    fn open_link(&self, url: &str) -> Result<(), Error> {
        browser::open(url).map_err(|_| ErrorCode::LinkRefused.into())
    }

    fn choose_new_file(&self, proposal: &FileProposal) -> Option<PathBuf> {
        let dialog = self.dialog(proposal).set_file_name(&proposal.name);
        dialog.blocking_save_file()?.into_path().ok()
    }

    fn choose_file(&self, proposal: &FileProposal) -> Option<PathBuf> {
        let dialog = self.dialog(proposal);
        dialog.blocking_pick_file()?.into_path().ok()
    }

    fn pick(&self, pick: Pick) -> Vec<PathBuf> {
        let dialog = |title| {
            self.file_dialog()
                .set_title(self.catalogue.get().text(title))
        };
        let picked = match pick {
            Pick::Files => dialog("file-dialog-files").blocking_pick_files(),
            // GTK would start in "Recent", where it refuses a folder whose path is typed.
            Pick::Folders => dialog("file-dialog-folders")
                .set_directory(std::env::home_dir().unwrap_or_default())
                .blocking_pick_folders(),
        };
        let paths = picked.into_iter().flatten();
        paths.filter_map(|path| path.into_path().ok()).collect()
    }

    fn choose_save_file(&self, name: &str) -> Option<PathBuf> {
        let dialog = self.save_dialog("file-dialog-save").set_file_name(name);
        dialog.blocking_save_file()?.into_path().ok()
    }

    fn choose_save_folder(&self) -> Option<PathBuf> {
        let dialog = self.save_dialog("file-dialog-save-folder");
        dialog.blocking_pick_folder()?.into_path().ok()
    }

    fn downloads_folder(&self) -> Option<PathBuf> {
        let user = directories::UserDirs::new()?;
        // The home folder stands for "none" in `user-dirs.dirs`. A received `.profile` there would run.
        let folder = match user.download_dir() {
            Some(folder) if folder != user.home_dir() => folder.to_owned(),
            _ => user.home_dir().join("Downloads"),
        };
        std::fs::create_dir_all(&folder).ok().map(|()| folder)
    }

    fn show_in_folder(&self, path: &Path) -> Result<(), Error> {
        file_manager::show(path).map_err(|_| ErrorCode::FileManagerUnavailable.into())
    }

    fn open_file(&self, path: &Path) -> Result<(), Error> {
        browser::open_file(&self.app, path).map_err(|_| ErrorCode::FileManagerUnavailable.into())
    }

    fn copy_text(&self, text: &str) -> Result<(), Error> {
        self.copy(|clipboard| clipboard.text(text))
    }

    fn copy_image(&self, image: RgbaImage) -> Result<(), Error> {
        let image = arboard::ImageData {
            width: image.width() as usize,
            height: image.height() as usize,
            bytes: image.into_raw().into(),
        };
        self.copy(|clipboard| clipboard.image(image))
    }

    fn copy_files(&self, paths: &[PathBuf]) -> Result<(), Error> {
        self.copy(|clipboard| clipboard.file_list(paths))
    }

    fn set_clipboard_shortcut(&self, shortcut: Option<&str>) -> Result<(), Error> {
        global_shortcut::set(&self.app, shortcut)
    }

    fn clipboard_image(&self) -> Option<RgbaImage> {
        let image = self.clipboard.access(arboard::Clipboard::get_image)?;
        let (width, height) = (image.width.try_into().ok()?, image.height.try_into().ok()?);
        RgbaImage::from_raw(width, height, image.bytes.into_owned())
    }

    fn clipboard_text(&self) -> Option<String> {
        self.clipboard.access(arboard::Clipboard::get_text)
    }

    fn clipboard_files(&self) -> Vec<PathBuf> {
        let files = self
            .clipboard
            .access(|clipboard| clipboard.get().file_list());
        files.unwrap_or_default()
    }

    fn has_tray(&self) -> bool {
        self.tray.get().is_some() && tray::host_is_present()
    }

    fn reopens_on_start(&self) -> bool {
        self.is_reachable
    }

    fn keep_awake(&self, is_needed: bool) {
        let reason = is_needed.then(|| self.catalogue.get().text("keep-awake-reason"));
        self.keep_awake.get_or_init(KeepAwake::start).set(reason);
    }

    fn exit(&self) {
        self.prepare_exit();
        self.app.exit(0);
    }
}
