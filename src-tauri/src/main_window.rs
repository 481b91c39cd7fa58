//! The app's one window, which exists only while it is wanted.
//!
//! A hidden start makes none, and one that stays closed is destroyed with its web view. So this
//! remembers what a new window has to be given: its frame, theme and zoom.

use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use sealpost_client::view::Theme;
use tauri::utils::config::{BackgroundThrottlingPolicy, WindowConfig};
use tauri::webview::NewWindowResponse;
use tauri::{
    AppHandle, LogicalPosition, LogicalSize, Manager as _, Url, WebviewWindow, WebviewWindowBuilder,
};
use tokio::sync::Notify;

use crate::options::PRODUCT_NAME;
use crate::window_frame::{self, Frame, FrameFile};
use crate::{failure, web_process, web_view};

/// The label of the only window, which the capabilities name.
const WINDOW_LABEL: &str = "main";

/// The window, or what is needed to make it.
pub struct MainWindow {
    app: AppHandle,
    frame_file: FrameFile,
    /// The frame of the window while it doesn't fill the screen, and whether it last did.
    frame: Mutex<Option<Frame>>,
    state: Mutex<State>,
    shown: Notify,
    on_page_lost: OnceLock<Arc<dyn Fn() + Send + Sync>>,
}

#[derive(Default)]
struct State {
    life: Life,
    /// Whether it was asked for while it was being destroyed.
    is_wanted: bool,
    /// Set until the main thread destroys the window. Showing the window takes it back.
    is_drop_due: bool,
    theme: Theme,
    zoom_percent: Option<u16>,
    /// Lets the window take the focus on Wayland when it is next shown.
    activation_token: Option<String>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Life {
    #[default]
    Absent,
    Opening,
    Present,
    Closing,
}

impl MainWindow {
    /// Makes no window yet.
    pub fn new(app: &AppHandle, frame_file: FrameFile) -> Arc<Self> {
        Arc::new(Self {
            app: app.clone(),
            frame: Mutex::new(frame_file.load()),
            frame_file,
            state: Mutex::default(),
            shown: Notify::new(),
            on_page_lost: OnceLock::new(),
        })
    }

    /// Sets who is told when the window can't be made again, or when loading the page anew doesn't
    /// keep its process alive.
    pub fn on_page_lost(&self, callback: impl Fn() + Send + Sync + 'static) {
        let _ = self.on_page_lost.set(Arc::new(callback));
    }

    /// Makes and shows the window while the app is set up. It talks to the app at once, so the app
    /// has to be there before.
    ///
    /// # Errors
    ///
    /// Whatever the system refuses a window with.
    pub fn open(&self) -> tauri::Result<()> {
        self.build(true)?;
        self.state().life = Life::Present;
        self.shown.notify_one();
        Ok(())
    }

    /// Brings the window to the front. It is made if there is none.
    pub fn show(self: &Arc<Self>) {
        let mut state = self.state();
        state.is_drop_due = false;
        if state.life == Life::Present {
            drop(state);
            return self.present();
        }
        state.is_wanted = state.life == Life::Closing;
        if state.life == Life::Absent {
            state.life = Life::Opening;
            let this = Arc::clone(self);
            // On Windows, making a window from one of the event loop's handlers would deadlock.
            tauri::async_runtime::spawn_blocking(move || this.reopen());
        }
    }

    /// Hides the window.
    pub fn hide(&self) {
        self.store_frame();
        if let Some(window) = self.window() {
            let _ = window.hide();
        }
    }

    /// Destroys the window with its web view, unless it is shown.
    pub fn drop_if_hidden(self: &Arc<Self>) {
        self.state().is_drop_due = true;
        let this = Arc::clone(self);
        let _ = self.app.run_on_main_thread(move || {
            let Some(window) = this.window().filter(|_| this.is_hidden()) else {
                return;
            };
            let mut state = this.state();
            if std::mem::take(&mut state.is_drop_due) && state.life == Life::Present {
                state.life = Life::Closing;
                drop(state);
                let _ = window.destroy();
            }
        });
    }

    /// Handles that the last window is gone, and returns whether [`Self::drop_if_hidden`] did that.
    pub fn handle_gone(self: &Arc<Self>) -> bool {
        let mut state = self.state();
        if state.life != Life::Closing {
            return false;
        }
        state.life = Life::Absent;
        let is_wanted = state.is_wanted;
        drop(state);
        if is_wanted {
            self.show();
        }
        true
    }

    /// Whether a page may be there to take events.
    pub fn has_page(&self) -> bool {
        matches!(self.state().life, Life::Opening | Life::Present)
    }

    /// Whether the window is absent or hidden. A minimised one is neither.
    pub fn is_hidden(&self) -> bool {
        let window = self.window();
        window.is_none_or(|window| window.is_visible().is_ok_and(|visible| !visible))
    }

    /// Waits until the window was shown for the first time.
    pub async fn until_shown(&self) {
        self.shown.notified().await;
    }

    /// Keeps the token with which a Wayland compositor lets the window take the focus.
    pub fn set_activation_token(&self, token: String) {
        self.state().activation_token = Some(token);
    }

    /// Gives the frame its colours.
    pub fn set_theme(&self, theme: Theme) {
        let previous = std::mem::replace(&mut self.state().theme, theme);
        let Some(window) = self.window() else { return };
        let _ = match theme {
            Theme::Light => window.set_theme(Some(tauri::Theme::Light)),
            Theme::Dark => window.set_theme(Some(tauri::Theme::Dark)),
            // A new window follows the system by itself.
            Theme::System if previous == Theme::System => Ok(()),
            Theme::System => follow_system_theme(&window),
        };
    }

    /// Draws everything in the window so large.
    pub fn set_zoom(&self, percent: u16) {
        self.state().zoom_percent = Some(percent);
        let Some(window) = self.window() else { return };
        let zoom = f64::from(percent) / 100.0;
        let _ = window.set_zoom(zoom);
        // Pages scroll down and never sideways, so only the least width grows with them.
        let (width, height) = window_frame::SIZE_MIN;
        let least = LogicalSize::new(f64::from(width) * zoom.max(1.0), height.into());
        let _ = window.set_min_size(Some(least));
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

    fn lock_frame(&self) -> MutexGuard<'_, Option<Frame>> {
        self.frame.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The window, while there is one.
    pub fn window(&self) -> Option<WebviewWindow> {
        self.app.get_webview_window(WINDOW_LABEL)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn build(&self, is_visible: bool) -> tauri::Result<()> {
        let screens = self.app.available_monitors().unwrap_or_default();
        let screens: Vec<Frame> = screens.iter().map(screen_frame).collect();
        let opening = window_frame::opening(*self.lock_frame(), &screens);
        let (size, least) = (opening.size, window_frame::SIZE_MIN);
        let mut builder = WebviewWindowBuilder::from_config(&self.app, &window_config())?
            .inner_size(size.0.into(), size.1.into())
            .min_inner_size(least.0.into(), least.1.into())
            .maximized(opening.maximised && is_visible)
            .visible(is_visible)
            .on_navigation(is_own_page)
            .on_new_window(|_, _| NewWindowResponse::Deny);
        if let Some((x, y)) = opening.position {
            builder = builder.position(x.into(), y.into());
        }
        let window = builder.build()?;
        web_view::set_up(&window);
        if let Some(on_page_lost) = self.on_page_lost.get().cloned() {
            web_process::watch(&window, move || on_page_lost());
        }
        Ok(())
    }

    /// Makes the window while the app runs. Blocks.
    fn reopen(&self) {
        let built = self.build(false);
        let mut state = self.state();
        state.life = if built.is_ok() {
            Life::Present
        } else {
            Life::Absent
        };
        let (theme, zoom_percent) = (state.theme, state.zoom_percent);
        drop(state);
        if let Err(error) = built {
            let cause = failure::without_text(&error);
            tracing::error!(cause, "the window could not be made");
            if let Some(on_page_lost) = self.on_page_lost.get() {
                on_page_lost();
            }
            return;
        }
        self.set_theme(theme);
        if let Some(percent) = zoom_percent {
            self.set_zoom(percent);
        }
        self.present();
    }

    fn present(&self) {
        let Some(window) = self.window() else { return };
        #[cfg(target_os = "linux")]
        self.ask_for_focus(&window);
        self.unhide(&window);
        let _ = window.unminimize();
        let _ = window.set_focus();
        self.shown.notify_one();
    }

    #[cfg(target_os = "linux")]
    fn ask_for_focus(&self, window: &WebviewWindow) {
        let token = self.state().activation_token.take();
        if let Some(token) = token {
            crate::activation::use_token(window, token);
        }
        if !self.is_hidden() {
            crate::activation::remap_unless_focused(window);
        }
    }
}

fn follow_system_theme(window: &WebviewWindow) -> tauri::Result<()> {
    window.set_theme(None)?;
    // On Linux that makes the window light, although `theme` then returns the desktop's preference.
    if cfg!(target_os = "linux") {
        window.set_theme(Some(window.theme()?))?;
    }
    Ok(())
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
    let size = size_of(window)?;
    Some(Frame {
        x: position.x,
        y: position.y,
        width: size.width,
        height: size.height,
        maximised: false,
    })
}

/// The size that a new window needs to look the same. Where GTK draws the title bar and the shadow
/// itself, as on Wayland, `inner_size` includes them, although a size that is set doesn't.
#[cfg(target_os = "linux")]
fn size_of(window: &WebviewWindow) -> Option<LogicalSize<u32>> {
    use gtk::prelude::GtkWindowExt as _;

    let measured = window.clone();
    let measure = move || measured.gtk_window().map(|window| window.size()).ok();
    let (width, height) = crate::main_thread::call(window.app_handle(), measure)??;
    Some(LogicalSize::new(width, height).cast())
}

#[cfg(not(target_os = "linux"))]
fn size_of(window: &WebviewWindow) -> Option<LogicalSize<u32>> {
    let scale = window.scale_factor().ok()?;
    Some(window.inner_size().ok()?.to_logical(scale))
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
