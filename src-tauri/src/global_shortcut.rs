//! The shortcut that works while another program has the keyboard.
//!
//! Wayland lets no program listen for keys. There the user binds `sealpost-app --send-clipboard` in
//! the desktop's own settings.

use std::cell::RefCell;

use global_hotkey::hotkey::HotKey;
use global_hotkey::{GlobalHotKeyEvent, GlobalHotKeyManager, HotKeyState};
use sealpost_client::{Error, ErrorCode};
use tauri::AppHandle;

thread_local! {
    /// The registered shortcut. Windows and macOS need it on the thread of the event loop. Without
    /// one there is no manager, whose thread on X11 wakes up twenty times a second.
    static REGISTERED: RefCell<Option<(GlobalHotKeyManager, HotKey)>> = const { RefCell::new(None) };
}

/// Calls back for each press. Only the first call has an effect.
pub fn listen(on_press: impl Fn() + Send + Sync + 'static) {
    GlobalHotKeyEvent::set_event_handler(Some(move |event: GlobalHotKeyEvent| {
        if event.state == HotKeyState::Pressed {
            on_press();
        }
    }));
}

/// Replaces or removes the shortcut. Blocks.
///
/// # Errors
///
/// As [`sealpost_client::window::Window::set_clipboard_shortcut`].
pub fn set(app: &AppHandle, shortcut: Option<&str>) -> Result<(), Error> {
    let refused = |reason| Error::new(ErrorCode::ClipboardUnavailable).with_reason(reason);
    if shortcut.is_some()
        && cfg!(target_os = "linux")
        && std::env::var_os("WAYLAND_DISPLAY").is_some()
    {
        return Err(refused("shortcutUnsupported"));
    }
    let wanted = shortcut.map(str::parse::<HotKey>).transpose();
    let wanted = wanted.map_err(|_| refused("shortcutTaken"))?;
    match crate::main_thread::call(app, move || replace(wanted).is_ok()) {
        Some(true) => Ok(()),
        _ => Err(refused("shortcutTaken")),
    }
}

fn replace(wanted: Option<HotKey>) -> global_hotkey::Result<()> {
    REGISTERED.with_borrow_mut(|registered| {
        match (registered.as_mut(), wanted) {
            (None, None) => {}
            (None, Some(new)) => {
                let manager = GlobalHotKeyManager::new()?;
                manager.register(new)?;
                *registered = Some((manager, new));
            }
            (Some((manager, old)), Some(new)) => {
                manager.register(new)?;
                manager.unregister(std::mem::replace(old, new))?;
            }
            (Some((manager, old)), None) => {
                manager.unregister(*old)?;
                *registered = None;
            }
        }
        Ok(())
    })
}
