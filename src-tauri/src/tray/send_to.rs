//! The submenus of the tray's menu that send the clipboard or a file to one device.

use std::sync::{Mutex, PoisonError};

use sealpost_client::texts::Catalogue;
use sealpost_client::view::Place;
use sealpost_client::window::TrayAddressee;
use tauri::Wry;
use tauri::menu::{Menu, MenuId, MenuItem, Submenu};

use super::TrayChoice;

/// The key of each submenu's text, and where its items lead.
pub(super) const SUBMENUS: [(&str, Place); 2] = [
    ("tray-send-clipboard-to", Place::SendClipboard),
    ("tray-send-file-to", Place::SendFile),
];

/// A device that the user has picked in a submenu.
#[derive(Clone, PartialEq, Eq)]
pub struct SendTo {
    /// What is to be sent.
    pub place: Place,
    /// The device's group.
    pub group: String,
    /// The device's id.
    pub addressee: String,
}

impl SendTo {
    /// An item's id names its device, so a click is never applied to a list that has changed since.
    pub(super) fn of(item: &MenuId) -> Option<Self> {
        let mut parts = item.as_ref().splitn(3, ' ');
        let key = parts.next()?;
        let (_, place) = SUBMENUS.into_iter().find(|(own, _)| *own == key)?;
        Some(Self {
            place,
            addressee: parts.next()?.to_owned(),
            group: parts.next()?.to_owned(),
        })
    }
}

/// The submenus. They are in the menu only while there are devices to choose from.
pub(super) struct SendToMenus {
    menu: Menu<Wry>,
    shown: Mutex<Shown>,
}

#[derive(Default)]
struct Shown {
    devices: Vec<TrayAddressee>,
    titles: [String; 2],
    submenus: Vec<Submenu<Wry>>,
}

impl SendToMenus {
    pub(super) fn new(menu: Menu<Wry>) -> Self {
        let shown = Mutex::default();
        Self { menu, shown }
    }

    /// Builds the submenus again if anything in them has changed. To be called on the main thread.
    pub(super) fn show(&self, devices: &[TrayAddressee], catalogue: &Catalogue) {
        let titles = SUBMENUS.map(|(key, _)| catalogue.text(key));
        let mut shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        if shown.devices == devices && shown.titles == titles {
            return;
        }
        for submenu in shown.submenus.drain(..) {
            let _ = self.menu.remove(&submenu);
        }
        if !devices.is_empty() {
            // Each is inserted at the same place, so the last one comes first.
            for ((key, _), title) in SUBMENUS.iter().zip(&titles).rev() {
                shown.submenus.extend(self.insert(key, title, devices).ok());
            }
        }
        (shown.devices, shown.titles) = (devices.to_vec(), titles);
    }

    /// Inserts a submenu below the item that sends a file.
    fn insert(
        &self,
        key: &str,
        title: &str,
        devices: &[TrayAddressee],
    ) -> tauri::Result<Submenu<Wry>> {
        let app = self.menu.app_handle();
        let submenu = Submenu::new(app, title, true)?;
        for device in devices {
            let id = format!("{key} {} {}", device.id, device.group);
            // A single ampersand in a name would mark an access key.
            let text = device.label.replace('&', "&&");
            let item = MenuItem::with_id(app, id, text, !device.is_outdated, None::<&str>)?;
            submenu.append(&item)?;
        }
        let (items, above) = (self.menu.items()?, TrayChoice::SendFile.key());
        let above = items.iter().position(|item| item.id() == above);
        self.menu.insert(&submenu, above.map_or(0, |at| at + 1))?;
        Ok(submenu)
    }
}
