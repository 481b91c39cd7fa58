//! The lines of the tray's menu that say how each device stands.

use std::sync::{Mutex, PoisonError};

use sealpost_client::window::{TrayAddressee, TrayDevices};
use tauri::Wry;
use tauri::menu::{Menu, MenuItem};

use super::{plain, set_text};

/// The lines below the menu's first.
pub(super) struct DeviceLines {
    menu: Menu<Wry>,
    wanted: Mutex<TrayDevices>,
    shown: Mutex<Vec<MenuItem<Wry>>>,
}

impl DeviceLines {
    pub(super) fn new(menu: Menu<Wry>) -> Self {
        Self {
            menu,
            wanted: Mutex::default(),
            shown: Mutex::default(),
        }
    }

    pub(super) fn set(&self, devices: TrayDevices) {
        *self.wanted.lock().unwrap_or_else(PoisonError::into_inner) = devices;
    }

    pub(super) fn addressees(&self) -> Vec<TrayAddressee> {
        let wanted = self.wanted.lock().unwrap_or_else(PoisonError::into_inner);
        wanted.addressees.clone()
    }

    /// Brings the lines up to date, and returns the headline. To be called on the main thread.
    pub(super) fn show(&self) -> Option<String> {
        let wanted = self
            .wanted
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone();
        let mut shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        let kept = wanted.lines.len().min(shown.len());
        for item in shown.drain(kept..) {
            let _ = self.menu.remove(&item);
        }
        for (index, line) in wanted.lines.iter().enumerate() {
            // A single ampersand in a name would mark an access key.
            let text = plain(line).replace('&', "&&");
            if let Some(item) = shown.get(index) {
                set_text(item, text);
            } else if let Ok(item) =
                MenuItem::new(self.menu.app_handle(), text, false, None::<&str>)
                && self.menu.insert(&item, shown.len() + 1).is_ok()
            {
                shown.push(item);
            }
        }
        wanted.headline.as_deref().map(plain)
    }
}
