//! The window and the tray of a desktop: what [`Window`] means there.
//!
//! Owns the Tauri handles. It decides nothing; the controller does.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use image::RgbaImage;
use tauri::utils::config::{BackgroundThrottlingPolicy, WindowConfig};
use tauri::webview::NewWindowResponse;
use tauri::{
    AppHandle, LogicalPosition, LogicalSize, Manager as _, Url, WebviewWindow, WebviewWindowBuilder,
};
use tauri_plugin_clipboard_manager::ClipboardExt as _;
use tauri_plugin_dialog::{DialogExt as _, FileDialogBuilder, MessageDialogKind};
use tokio::sync::Notify;

use crate::event_queue::EventQueue;
use crate::notification::board::{Answer, Board};
use crate::notification::server;
use crate::options::PRODUCT_NAME;
use crate::start_at_login::LoginEntry;
use crate::tray::{self, Tray, TrayChoice};
use crate::web_process;
use crate::window_frame::{self, Frame, FrameFile};
use crate::{browser, file_manager};
use sealpost_client::notification::Subject;
use sealpost_client::notification::words::Words;
use sealpost_client::texts::CurrentCatalogue;
use sealpost_client::view::{
    AppView, FILE_DRAG_EVENT, FileDrag, MESSAGES_EVENT, MessagesChanged, RELAY_TEST_EVENT,
    RelayTestView, TRANSFER_EVENT, Theme, TransferChanged, VIEW_EVENT,
};
use sealpost_client::window::{Closing, FileProposal, LoginStart, Pick, TrayView, Window};
use sealpost_client::{Error, ErrorCode};

/// The label of the only window, which the capabilities name.
const WINDOW_LABEL: &str = "main";

/// A desktop with one window and perhaps a tray.
pub struct Desktop {
    app: AppHandle,
    catalogue: Arc<CurrentCatalogue>,
    tray: OnceLock<Tray>,
    board: OnceLock<Board>,
    login_entry: Option<LoginEntry>,
    frame_file: FrameFile,
    /// The frame of the window while it doesn't fill the screen, and whether it last did.
    frame: Mutex<Option<Frame>>,
    shown: Notify,
    events: EventQueue,
}

impl Desktop {
    /// A desktop without anything on it yet.
    pub fn new(
        app: &AppHandle,
        catalogue: Arc<CurrentCatalogue>,
        login_entry: Option<LoginEntry>,
        frame_file: FrameFile,
    ) -> Self {
        Self {
            app: app.clone(),
            catalogue,
            tray: OnceLock::new(),
            board: OnceLock::new(),
            login_entry,
            frame: Mutex::new(frame_file.load()),
            frame_file,
            shown: Notify::new(),
            events: EventQueue::default(),
        }
    }

    /// The events that wait for the window's page.
    pub fn events(&self) -> &EventQueue {
        &self.events
    }

    /// Makes the window. It talks to the app at once, so the app has to be there before.
    ///
    /// # Errors
    ///
    /// Whatever the system refuses a window with.
    pub fn open_window(&self, hidden: bool) -> tauri::Result<()> {
        let screens = self.app.available_monitors().unwrap_or_default();
        let screens: Vec<Frame> = screens.iter().map(screen_frame).collect();
        let opening = window_frame::opening(*self.lock_frame(), &screens);
        let (size, least) = (opening.size, window_frame::SIZE_MIN);
        let mut builder = WebviewWindowBuilder::from_config(&self.app, &window_config())?
            .inner_size(size.0.into(), size.1.into())
            .min_inner_size(least.0.into(), least.1.into())
            .maximized(opening.maximised && !hidden)
            .visible(!hidden)
            .on_navigation(is_own_page)
            .on_new_window(|_, _| NewWindowResponse::Deny);
        if let Some((x, y)) = opening.position {
            builder = builder.position(x.into(), y.into());
        }
        builder.build()?;
        if !hidden {
            self.shown.notify_one();
        }
        Ok(())
    }

    /// Puts the icon into the tray, where there can be one.
    pub fn add_tray(&self, on_choice: impl Fn(TrayChoice) + Send + Sync + 'static) {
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

    /// Hands GTK the token with which a Wayland compositor lets the window take the focus. GTK uses
    /// it at once, or when a hidden window is next shown.
    pub fn set_activation_token(&self, token: String) {
        #[cfg(target_os = "linux")]
        if let Some(window) = self.window() {
            use webkit2gtk::glib::ObjectExt as _;

            let _ = self.app.run_on_main_thread(move || {
                if let Ok(window) = window.gtk_window() {
                    window.set_property("startup-id", token);
                }
            });
        }
        #[cfg(not(target_os = "linux"))]
        drop(token);
    }

    /// Shows the window as an entry of the task bar only.
    pub fn show_minimised(&self) {
        if let Some(window) = self.window() {
            let _ = window.minimize();
            self.unhide(&window);
        }
    }

    /// Whether the person can't find the window without a tray.
    pub fn is_hidden(&self) -> bool {
        let window = self.window();
        window.is_some_and(|window| window.is_visible().is_ok_and(|visible| !visible))
    }

    /// Loads the page anew when its process ends, and calls `on_hopeless` where that is no
    /// help.
    pub fn watch_page(&self, on_hopeless: impl Fn() + Send + 'static) {
        if let Some(window) = self.window() {
            web_process::watch(&window, on_hopeless);
        }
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

    /// Waits until the window was shown for the first time.
    pub async fn until_shown(&self) {
        self.shown.notified().await;
    }

    /// Keeps where the window is, for the next start.
    pub fn note_frame(&self) {
        let Some(window) = self.window() else { return };
        // Of a window that isn't on the screen, systems tell what they like.
        let is_seen =
            !window.is_minimized().unwrap_or(true) && window.is_visible().unwrap_or(false);
        if !is_seen || window.is_fullscreen().unwrap_or(true) {
            return;
        }
        let (Ok(maximised), Some(now)) = (window.is_maximized(), frame_of(&window)) else {
            return;
        };
        let mut frame = self.lock_frame();
        let plain = frame.filter(|_| maximised).unwrap_or(now);
        *frame = Some(Frame { maximised, ..plain });
    }

    /// Writes where the window is to its file.
    pub fn store_frame(&self) {
        self.note_frame();
        if let Some(frame) = *self.lock_frame() {
            self.frame_file.store(frame);
        }
    }

    /// Shows the window as it was last seen. Maximising would show a hidden one, so it waits
    /// until now.
    fn unhide(&self, window: &WebviewWindow) {
        let was_maximised = self.lock_frame().is_some_and(|frame| frame.maximised);
        if was_maximised && self.is_hidden() {
            let _ = window.maximize();
        }
        let _ = window.show();
    }

    fn lock_frame(&self) -> std::sync::MutexGuard<'_, Option<Frame>> {
        self.frame.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn window(&self) -> Option<WebviewWindow> {
        self.app.get_webview_window(WINDOW_LABEL)
    }

    fn dialog(&self, proposal: &FileProposal) -> FileDialogBuilder<tauri::Wry> {
        let dialog = self.file_dialog();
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
        match self.window() {
            Some(window) => dialog.set_parent(&window),
            None => dialog,
        }
    }
}

fn screen_frame(monitor: &tauri::Monitor) -> Frame {
    let scale = monitor.scale_factor();
    let position: LogicalPosition<i32> = monitor.position().to_logical(scale);
    let size: LogicalSize<u32> = monitor.size().to_logical(scale);
    Frame {
        x: position.x,
        y: position.y,
        width: size.width,
        height: size.height,
        maximised: false,
    }
}

fn frame_of(window: &WebviewWindow) -> Option<Frame> {
    let scale = window.scale_factor().ok()?;
    let position: LogicalPosition<i32> = window.outer_position().ok()?.to_logical(scale);
    let size: LogicalSize<u32> = window.inner_size().ok()?.to_logical(scale);
    Some(Frame {
        x: position.x,
        y: position.y,
        width: size.width,
        height: size.height,
        maximised: false,
    })
}

/// The settings of the window that don't depend on the screen.
fn window_config() -> WindowConfig {
    WindowConfig {
        label: WINDOW_LABEL.to_owned(),
        title: PRODUCT_NAME.to_owned(),
        // A debug build would add "Inspect Element" to the context menu of fields.
        devtools: Some(false),
        // WebView2 would store what is typed into fields, outside the profile, and suggest it later.
        general_autofill_enabled: false,
        // macOS would suspend a hidden page, which then wouldn't learn that the app has locked.
        background_throttling: Some(BackgroundThrottlingPolicy::Throttle),
        ..WindowConfig::default()
    }
}

/// Whether an address is one of the interface's own pages: nothing else is ever loaded.
fn is_own_page(url: &Url) -> bool {
    let is_own = matches!(
        (url.scheme(), url.host_str()),
        ("tauri", Some("localhost")) | ("http" | "https", Some("tauri.localhost"))
    );
    // Only Windows serves the pages under a web address; elsewhere any local server could have it.
    is_own && url.port().is_none() && (url.scheme() == "tauri" || cfg!(windows))
}

impl Window for Desktop {
    fn emit_view(&self, view: &AppView) {
        self.events.push(VIEW_EVENT, view);
    }

    fn emit_view_json(&self, _view: &AppView, json: &serde_json::Value) {
        self.events.push(VIEW_EVENT, json);
    }

    fn emit_messages(&self, change: &MessagesChanged) {
        self.events.push(MESSAGES_EVENT, change);
    }

    fn emit_relay_test(&self, test: &RelayTestView) {
        self.events.push(RELAY_TEST_EVENT, test);
    }

    fn emit_file_drag(&self, drag: FileDrag) {
        self.events.push(FILE_DRAG_EVENT, &drag);
    }

    fn emit_transfer(&self, change: &TransferChanged) {
        self.events.push(TRANSFER_EVENT, change);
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

    fn show(&self) {
        if let Some(window) = self.window() {
            self.unhide(&window);
            let _ = window.unminimize();
            let _ = window.set_focus();
            self.shown.notify_one();
        }
    }

    fn hide(&self) {
        self.store_frame();
        if let Some(window) = self.window() {
            let _ = window.hide();
        }
    }

    fn report_closed(&self, what: Closing) {
        let key = match what {
            Closing::Hidden => "tray-hidden",
            Closing::Ended => "tray-ended",
        };
        let catalogue = self.catalogue.get();
        server::show_once(&Words {
            title: catalogue.text(key),
            body: catalogue.attribute(key, "about"),
        });
    }

    fn notify(&self, subject: &Subject, words: &Words) {
        if let Some(board) = self.board.get() {
            board.show(subject.clone(), words.clone());
        }
    }

    fn withdraw(&self, subject: &Subject) {
        if let Some(board) = self.board.get() {
            board.withdraw(subject.clone());
        }
    }

    fn set_theme(&self, theme: Theme) {
        if let Some(window) = self.window() {
            let _ = window.set_theme(match theme {
                Theme::System => None,
                Theme::Light => Some(tauri::Theme::Light),
                Theme::Dark => Some(tauri::Theme::Dark),
            });
        }
    }

    fn set_zoom(&self, percent: u16) {
        let Some(window) = self.window() else { return };
        let zoom = f64::from(percent) / 100.0;
        let _ = window.set_zoom(zoom);
        // Pages scroll down and never sideways, so only the least width grows with them.
        let (width, height) = window_frame::SIZE_MIN;
        let least = LogicalSize::new(f64::from(width) * zoom.max(1.0), height.into());
        let _ = window.set_min_size(Some(least));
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

    fn copy_text(&self, text: &str) -> Result<(), Error> {
        self.app
            .clipboard()
            .write_text(text)
            .map_err(|_| ErrorCode::ClipboardUnavailable.into())
    }

    fn clipboard_image(&self) -> Option<RgbaImage> {
        let image = self.app.clipboard().read_image().ok()?;
        RgbaImage::from_raw(image.width(), image.height(), image.rgba().to_vec())
    }

    fn clipboard_text(&self) -> Option<String> {
        self.app.clipboard().read_text().ok()
    }

    fn clipboard_files(&self) -> Vec<PathBuf> {
        // The plugin doesn't expose this part of the library that it wraps.
        let files = arboard::Clipboard::new().and_then(|mut clipboard| clipboard.get().file_list());
        files.unwrap_or_default()
    }

    fn has_tray(&self) -> bool {
        self.tray.get().is_some() && tray::host_is_present()
    }

    fn exit(&self) {
        self.store_frame();
        self.app.exit(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn webview_stores_nothing_that_is_typed() {
        assert!(!window_config().general_autofill_enabled);
    }

    #[test]
    fn only_the_own_pages_are_loaded() {
        let own = |text: &str| is_own_page(&text.parse().expect("an address"));
        assert!(own("tauri://localhost/index.html"));
        assert_eq!(own("http://tauri.localhost/"), cfg!(windows));
        assert!(!own("http://tauri.localhost:8080/"));
        assert!(!own("http://localhost/"));
        assert!(!own("https://localhost:8443/"));
        assert!(!own("https://example.org/"));
        assert!(!own("https://localhost.example.org/"));
        assert!(!own("file:///etc/passwd"));
        assert!(!own("data:text/html,x"));
    }
}
