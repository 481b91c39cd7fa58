//! Gets a window to the front on Linux, where a Wayland compositor decides whether it may.

use std::time::Duration;

use gtk::gdk::prelude::DisplayExtManual as _;
use gtk::glib;
use gtk::prelude::{GtkWindowExt as _, ObjectExt as _, WidgetExt as _};
use tauri::WebviewWindow;

/// How long the compositor may take to give the window the focus.
const FOCUS_TIMEOUT: Duration = Duration::from_millis(500);

/// Gives GTK a launcher's permission to take the focus. It uses that at once, or when a hidden
/// window is next shown.
pub fn use_token(window: &WebviewWindow, token: String) {
    with_gtk(window, |window| window.set_property("startup-id", token));
}

/// Hides and shows a covered window on Wayland, unless it gets the focus soon. Compositors put a
/// new window in front, although it may lose its position. A terminal and a tray's menu pass on no
/// token, and KWin 6.3 refuses the one from Dolphin's context menu.
pub fn remap_unless_focused(window: &WebviewWindow) {
    with_gtk(window, |window| {
        if !window.display().backend().is_wayland() {
            return;
        }
        let window = window.downgrade();
        glib::timeout_add_local_once(FOCUS_TIMEOUT, move || {
            let is_covered =
                |window: &gtk::ApplicationWindow| window.is_visible() && !window.is_active();
            if let Some(window) = window.upgrade().filter(is_covered) {
                window.hide();
                window.show();
            }
        });
    });
}

/// Gives a visible window the keyboard on Wayland, without moving it. A drop brings no token, but a
/// compositor focuses a new dialog, and then its parent when the dialog closes.
pub fn focus_through_dialog(window: &WebviewWindow) {
    with_gtk(window, |window| {
        if !window.display().backend().is_wayland() || window.is_active() {
            return;
        }
        let dialog = gtk::Window::builder()
            .title("")
            .transient_for(&window)
            .decorated(false)
            .default_width(1)
            .default_height(1)
            .opacity(0.0)
            .build();
        dialog.connect_is_active_notify(gtk::Window::close);
        dialog.show();
        let dialog = dialog.downgrade();
        glib::timeout_add_local_once(FOCUS_TIMEOUT, move || {
            if let Some(dialog) = dialog.upgrade() {
                dialog.close();
            }
        });
    });
}

fn with_gtk(window: &WebviewWindow, call: impl FnOnce(gtk::ApplicationWindow) + Send + 'static) {
    let same = window.clone();
    let _ = window.run_on_main_thread(move || drop(same.gtk_window().map(call)));
}
