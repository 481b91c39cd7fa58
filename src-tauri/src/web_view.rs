//! What WebKitGTK has to be told that the other systems' web views do by themselves.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

/// The addresses of the last drag, as its source wrote them. Tauri reports them as paths, with their
/// escapes decoded, which changes a link's meaning.
static DRAGGED: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Sets the minimum size, switches spell checking on for the user's languages, and follows drags.
#[cfg(target_os = "linux")]
pub fn set_up(window: &tauri::WebviewWindow) {
    use gtk::prelude::WidgetExt as _;
    use webkit2gtk::{WebContextExt as _, WebViewExt as _};

    let _ = window.with_webview(|view| {
        let view = view.inner();
        // On Wayland, the window's own minimum includes its title bar and its shadow.
        let (width, height) = crate::window_frame::SIZE_MIN;
        view.set_size_request(width.cast_signed(), height.cast_signed());
        if let Some(context) = view.context() {
            let names = gtk::glib::language_names();
            context.set_spell_checking_languages(&dictionaries(
                names.iter().map(|name| name.as_str()),
            ));
            context.set_spell_checking_enabled(true);
        }
        view.connect_drag_data_received(|_, _, _, _, data, _, _| {
            let uris = Vec::from_iter(data.uris().into_iter().map(String::from));
            if !uris.is_empty() {
                *DRAGGED.lock().unwrap_or_else(PoisonError::into_inner) = uris;
            }
        });
    });
}

/// Nothing to do on this system.
#[cfg(not(target_os = "linux"))]
pub fn set_up(_: &tauri::WebviewWindow) {}

/// Has the screen reader speak `text`, because WebKitGTK doesn't tell it about live regions.
#[cfg(target_os = "linux")]
pub fn announce(webview: &tauri::Webview, text: &str) {
    use gtk::glib::subclass::SignalId;
    use gtk::prelude::{ObjectExt as _, WidgetExt as _};

    let text = text.replace('\0', "");
    let _ = webview.with_webview(move |view| {
        let Some(accessible) = view.inner().accessible() else {
            return;
        };
        // ATK has this signal since 2.46.
        if let Some(signal) = SignalId::lookup("announcement", accessible.type_()) {
            accessible.emit::<()>(signal, &[&text]);
        }
    });
}

/// This system's web view announces live regions by itself.
#[cfg(not(target_os = "linux"))]
pub fn announce(_: &tauri::Webview, _: &str) {}

/// The links that were dropped, one on each line, if `paths` doesn't name files.
pub fn dropped_links(paths: &[PathBuf]) -> Option<String> {
    let dragged = std::mem::take(&mut *DRAGGED.lock().unwrap_or_else(PoisonError::into_inner));
    let has_file = paths.iter().any(|path| path.is_absolute());
    (!has_file && !dragged.is_empty()).then(|| dragged.join("\n"))
}

/// The names of dictionaries among GLib's names for the locale, which also come with encodings.
#[cfg(any(target_os = "linux", test))]
fn dictionaries<'a>(locales: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let is_language = |name: &&str| !name.contains(['.', '@']) && !["C", "POSIX"].contains(name);
    let found = Vec::from_iter(locales.filter(is_language));
    if found.is_empty() {
        vec!["en_US"]
    } else {
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dictionaries_are_those_of_the_locale() {
        let of = |names: &'static str| dictionaries(names.split(' '));
        assert_eq!(of("de_DE.UTF-8 de_DE de.UTF-8 de C"), ["de_DE", "de"]);
        assert_eq!(of("C.UTF-8 C"), ["en_US"]);
    }
}
