//! The icon in the tray and its menu.
//!
//! Owns the menu. Everything in it can be reached in the window too, because many desktops
//! have no tray. The first lines say how things stand and can't be chosen; a click on the
//! icon does nothing that the menu doesn't, because Linux reports no such click.
//!
//! Building the icon needs a system library that may be missing, and the crate below panics
//! then. That panic ends here, and the app goes on without a tray.

mod device_lines;
mod icon;
mod send_to;

use std::panic::{self, AssertUnwindSafe, catch_unwind};
use std::sync::{Mutex, PoisonError};

use fluent_bundle::FluentArgs;
use tauri::menu::{CheckMenuItem, Menu, MenuEvent, MenuItem, PredefinedMenuItem};
use tauri::tray::{TrayIcon, TrayIconBuilder};
use tauri::{AppHandle, Wry};

use crate::options::PRODUCT_NAME;
use sealpost_client::texts::Catalogue;
use sealpost_client::window::{TrayDevices, TrayStatus, TrayView};

use device_lines::DeviceLines;
use icon::{IconState, Mark};
pub use send_to::SendTo;
use send_to::SendToMenus;

const ICON_ID: &str = "main";

/// What a person chose in the menu or in a submenu.
pub enum TrayEvent {
    /// An item that the menu always has.
    Choice(TrayChoice),
    /// A device to send to.
    SendTo(SendTo),
}

/// What a person chose in the menu.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrayChoice {
    /// Show the window.
    Show,
    /// Show what is on the clipboard, ready to be sent.
    SendClipboard,
    /// Pick files, and show them ready to be sent.
    SendFile,
    /// Switch the relay on this computer.
    SwitchRelay,
    /// Show the pairing code of a group.
    Pair,
    /// Show the code that opens the page on a paired phone.
    OpenOnPhone,
    /// Show the delivery issues.
    Issues,
    /// Show no notifications, or show them again.
    SwitchMute,
    /// End the program.
    Quit,
}

impl TrayChoice {
    const ALL: [Self; 9] = [
        Self::Show,
        Self::SendClipboard,
        Self::SendFile,
        Self::SwitchRelay,
        Self::Pair,
        Self::OpenOnPhone,
        Self::Issues,
        Self::SwitchMute,
        Self::Quit,
    ];

    /// The key of its words, which is its name in the menu too.
    const fn key(self) -> &'static str {
        match self {
            Self::Show => "tray-show",
            Self::SendClipboard => "tray-send-clipboard",
            Self::SendFile => "tray-send-file",
            Self::SwitchRelay => "tray-relay",
            Self::Pair => "tray-pair",
            Self::OpenOnPhone => "tray-open-on-phone",
            Self::Issues => "tray-issues",
            Self::SwitchMute => "tray-mute",
            Self::Quit => "tray-quit",
        }
    }

    fn of(event: &MenuEvent) -> Option<Self> {
        let key = event.id().as_ref();
        Self::ALL.into_iter().find(|choice| choice.key() == key)
    }
}

/// The icon and the parts of its menu that change.
pub struct Tray {
    icon: TrayIcon<Wry>,
    shown: Mutex<IconState>,
    status: MenuItem<Wry>,
    devices: DeviceLines,
    send_to: SendToMenus,
    show: MenuItem<Wry>,
    send_clipboard: MenuItem<Wry>,
    send_file: MenuItem<Wry>,
    relay: CheckMenuItem<Wry>,
    pair: MenuItem<Wry>,
    open_on_phone: MenuItem<Wry>,
    issues: MenuItem<Wry>,
    mute: CheckMenuItem<Wry>,
    quit: MenuItem<Wry>,
}

impl Tray {
    /// Puts the icon into the tray. Nothing when this computer can't show one.
    pub fn new(
        app: &AppHandle,
        catalogue: &Catalogue,
        on_choice: impl Fn(TrayEvent) + Send + Sync + 'static,
    ) -> Option<Self> {
        let hook = panic::take_hook();
        // A missing library is no fault of ours that anybody should read a trace of.
        panic::set_hook(Box::new(|_| {}));
        let built = catch_unwind(AssertUnwindSafe(|| Self::build(app, catalogue, on_choice)));
        panic::set_hook(hook);
        match built {
            Ok(Ok(tray)) => Some(tray),
            Ok(Err(_)) | Err(_) => {
                tracing::warn!("there is no tray icon: the system's library for it is missing");
                None
            }
        }
    }

    fn build(
        app: &AppHandle,
        catalogue: &Catalogue,
        on_choice: impl Fn(TrayEvent) + Send + Sync + 'static,
    ) -> tauri::Result<Self> {
        let starting = status_text(catalogue, TrayStatus::Starting);
        let status = MenuItem::with_id(app, "status", starting, false, None::<&str>)?;
        let item = |choice: TrayChoice, enabled: bool| {
            let text = catalogue.text(choice.key());
            MenuItem::with_id(app, choice.key(), text, enabled, None::<&str>)
        };
        let check = |choice: TrayChoice| {
            let text = catalogue.text(choice.key());
            CheckMenuItem::with_id(app, choice.key(), text, false, false, None::<&str>)
        };
        let (show, quit) = (item(TrayChoice::Show, true)?, item(TrayChoice::Quit, true)?);
        let (relay, mute) = (
            check(TrayChoice::SwitchRelay)?,
            check(TrayChoice::SwitchMute)?,
        );
        let send_clipboard = item(TrayChoice::SendClipboard, false)?;
        let send_file = item(TrayChoice::SendFile, false)?;
        let pair = item(TrayChoice::Pair, false)?;
        let open_on_phone = item(TrayChoice::OpenOnPhone, false)?;
        let (key, text) = (TrayChoice::Issues.key(), issues_text(catalogue, 0));
        let issues = MenuItem::with_id(app, key, text, false, None::<&str>)?;
        let line = || PredefinedMenuItem::separator(app);
        let menu = Menu::with_items(app, &[&status, &show, &send_clipboard, &send_file])?;
        menu.append_items(&[&line()?, &relay, &pair, &open_on_phone])?;
        menu.append_items(&[&issues, &mute, &line()?, &quit])?;
        let builder = TrayIconBuilder::with_id(ICON_ID)
            .icon(IconState::default().draw())
            .menu(&menu)
            .tooltip(PRODUCT_NAME)
            .show_menu_on_left_click(true)
            .on_menu_event(move |_, event| {
                if let Some(choice) = TrayChoice::of(&event) {
                    on_choice(TrayEvent::Choice(choice));
                } else if let Some(device) = SendTo::of(event.id()) {
                    on_choice(TrayEvent::SendTo(device));
                }
            });
        Ok(Self {
            icon: builder.build(app)?,
            shown: Mutex::default(),
            status,
            send_to: SendToMenus::new(menu.clone()),
            devices: DeviceLines::new(menu),
            show,
            send_clipboard,
            send_file,
            relay,
            pair,
            open_on_phone,
            issues,
            mute,
            quit,
        })
    }

    /// Sets what the next [`Self::update`] says about the devices.
    pub fn set_devices(&self, devices: TrayDevices) {
        self.devices.set(devices);
    }

    /// Brings the menu up to date. To be called on the main thread.
    pub fn update(&self, view: TrayView, catalogue: &Catalogue) {
        let headline = self.devices.show();
        self.send_to.show(&self.devices.addressees(), catalogue);
        let status = headline.unwrap_or_else(|| status_text(catalogue, view.status));
        if set_text(&self.status, status.clone()) {
            let _ = self.icon.set_tooltip(Some(status));
        }
        for (item, choice) in [
            (&self.show, TrayChoice::Show),
            (&self.send_clipboard, TrayChoice::SendClipboard),
            (&self.send_file, TrayChoice::SendFile),
            (&self.pair, TrayChoice::Pair),
            (&self.open_on_phone, TrayChoice::OpenOnPhone),
            (&self.quit, TrayChoice::Quit),
        ] {
            set_text(item, catalogue.text(choice.key()));
        }
        set_text(&self.issues, issues_text(catalogue, view.issues));
        for item in [&self.send_clipboard, &self.send_file, &self.pair] {
            set_enabled(item, view.may_pair);
        }
        for item in [&self.open_on_phone, &self.issues] {
            set_enabled(item, view.relay_ready);
        }
        let relay = catalogue.text(TrayChoice::SwitchRelay.key());
        set_check(&self.relay, relay, view.relay_on, view.relay_ready);
        let mute = catalogue.text(TrayChoice::SwitchMute.key());
        set_check(&self.mute, mute, view.muted, view.relay_ready);
        self.set_icon(IconState {
            relay_on: view.relay_on,
            mark: match (view.issues, view.unread) {
                (0, 0) => Mark::None,
                (0, _) => Mark::Unread,
                _ => Mark::Issue,
            },
        });
    }

    fn set_icon(&self, state: IconState) {
        let mut shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        if std::mem::replace(&mut *shown, state) != state {
            let _ = self.icon.set_icon(Some(state.draw()));
        }
    }
}

// A menu that can't be changed is one that is going away. What it shows is compared, because
// a click has moved the tick already, whatever came of it.

fn set_text(item: &MenuItem<Wry>, text: String) -> bool {
    let is_new = item.text().ok().as_ref() != Some(&text);
    if is_new {
        let _ = item.set_text(text);
    }
    is_new
}

fn set_enabled(item: &MenuItem<Wry>, enabled: bool) {
    if item.is_enabled().ok() != Some(enabled) {
        let _ = item.set_enabled(enabled);
    }
}

fn set_check(item: &CheckMenuItem<Wry>, text: String, checked: bool, enabled: bool) {
    if item.text().ok().as_ref() != Some(&text) {
        let _ = item.set_text(text);
    }
    if item.is_checked().ok() != Some(checked) {
        let _ = item.set_checked(checked);
    }
    if item.is_enabled().ok() != Some(enabled) {
        let _ = item.set_enabled(enabled);
    }
}

fn issues_text(catalogue: &Catalogue, issues: u64) -> String {
    let mut arguments = FluentArgs::new();
    arguments.set("count", issues);
    plain(&catalogue.text_with(TrayChoice::Issues.key(), &arguments))
}

/// A text without the marks that hold a number apart from its surroundings: a menu may draw
/// them, and a number turns nothing around.
fn plain(text: &str) -> String {
    text.replace(['\u{2068}', '\u{2069}'], "")
}

fn status_text(catalogue: &Catalogue, status: TrayStatus) -> String {
    let mut arguments = FluentArgs::new();
    let key = match status {
        TrayStatus::Starting => "tray-status-closed",
        TrayStatus::NeedsAttention => "tray-status-attention",
        TrayStatus::NoGroup => "tray-status-no-group",
        TrayStatus::Connected => "tray-status-ready",
        TrayStatus::NotConnected => "tray-status-waiting",
        TrayStatus::PartlyConnected { connected, groups } => {
            arguments.set("connected", connected);
            arguments.set("groups", groups);
            "tray-status-partly"
        }
    };
    plain(&catalogue.text_with(key, &arguments))
}

/// The name on the session bus of what shows tray icons.
#[cfg(target_os = "linux")]
const WATCHER: &str = "org.kde.StatusNotifierWatcher";

/// Whether something on this computer shows tray icons now.
///
/// On Linux that is the owner of a name on the session bus, which comes and goes with the
/// desktop's panel. The call blocks for as long as the bus takes to answer.
#[cfg(target_os = "linux")]
pub fn host_is_present() -> bool {
    let ask = || -> zbus::Result<bool> {
        let bus = zbus::blocking::Connection::session()?;
        let bus = zbus::blocking::fdo::DBusProxy::new(&bus)?;
        Ok(bus.name_has_owner(WATCHER.try_into()?)?)
    };
    ask().unwrap_or(false)
}

/// Calls back whenever what shows tray icons comes or goes. Returns when the bus ends; the
/// icon itself is registered anew by the library that made it.
#[cfg(target_os = "linux")]
pub fn watch_host(on_change: impl Fn()) {
    let watch = || -> zbus::Result<()> {
        let bus = zbus::blocking::Connection::session()?;
        let bus = zbus::blocking::fdo::DBusProxy::new(&bus)?;
        for _ in bus.receive_name_owner_changed_with_args(&[(0, WATCHER)])? {
            on_change();
        }
        Ok(())
    };
    if watch().is_err() {
        tracing::debug!("there is no session bus to watch for a tray on");
    }
}

/// Whether something on this computer shows tray icons now: these systems always do.
#[cfg(not(target_os = "linux"))]
pub fn host_is_present() -> bool {
    true
}

/// Nothing comes or goes on this system.
#[cfg(not(target_os = "linux"))]
pub fn watch_host(_on_change: impl Fn()) {}

#[cfg(test)]
mod tests {
    use super::*;
    use sealpost_client::texts::Language;

    #[test]
    fn every_line_of_the_menu_has_words_in_each_language() {
        let states = [
            TrayStatus::Starting,
            TrayStatus::NeedsAttention,
            TrayStatus::NoGroup,
            TrayStatus::Connected,
            TrayStatus::NotConnected,
            TrayStatus::PartlyConnected {
                connected: 1,
                groups: 3,
            },
        ];
        for language in [Language::English, Language::German] {
            let catalogue = Catalogue::new(language);
            for key in ["tray-hidden", "running-in-background"] {
                assert_ne!(catalogue.text(key), key);
                assert_ne!(catalogue.attribute(key, "about"), key);
            }
            for choice in TrayChoice::ALL {
                assert_ne!(catalogue.text(choice.key()), choice.key());
            }
            for (key, _) in send_to::SUBMENUS {
                assert_ne!(catalogue.text(key), key);
            }
            assert!(issues_text(&catalogue, 7).contains("(7)"));
            for state in states {
                let text = status_text(&catalogue, state);
                assert!(!text.starts_with("tray-"), "{text}");
            }
        }
        let some = TrayStatus::PartlyConnected {
            connected: 1,
            groups: 3,
        };
        let text = status_text(&Catalogue::new(Language::English), some);
        assert!(text.contains('1') && text.contains('3'), "{text}");
    }
}
