//! Reports failures that the window can't show: in a dialog of the system, and in the log.

use std::fmt::Debug;
use std::path::{Path, PathBuf};

use fluent_bundle::FluentArgs;
use sealpost_client::notification::words::Words;
use sealpost_client::texts::{Catalogue, Language};

use crate::second_start::NotAnswering;

/// Reports why the app can't start, and returns once the user has seen it. Must be called on the
/// main thread.
#[expect(
    clippy::print_stderr,
    reason = "the start ends here, whatever is logged"
)]
pub fn report_failed_start(error: &anyhow::Error, log: Option<&Path>) {
    eprintln!("{error:#}");
    // The outermost message is the app's own, and names nothing.
    let (version, cause) = (env!("CARGO_PKG_VERSION"), without_text(&error.root_cause()));
    tracing::error!(version, cause, "the start failed: {error}");
    let catalogue = Catalogue::new(Language::of_system());
    if error.is::<NotAnswering>() {
        return show(&Words {
            title: catalogue.text("already-running"),
            body: catalogue.attribute("already-running", "about"),
        });
    }
    let mut body = format!("{error:#}");
    if let Some(log) = log.filter(|log| log.exists()) {
        let arguments = FluentArgs::from_iter([("file", log.display().to_string())]);
        body = format!(
            "{body}\n\n{}",
            catalogue.text_with("start-failed-log", &arguments)
        );
    }
    let title = catalogue.text("start-failed");
    show(&Words { title, body });
}

/// Describes an error for the log. Its debug form is cut before the first quotation mark, because
/// that is where names and paths begin.
pub fn without_text(error: &impl Debug) -> String {
    let described = format!("{error:?}");
    described.split('"').next().unwrap_or_default().to_owned()
}

/// Logs where a panic happened. Its message may quote anything, so only the error output gets that.
pub fn log_panics() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        report(panic);
        if let Some(location) = panic.location() {
            let file = last_parts(Path::new(location.file()));
            let (version, line) = (env!("CARGO_PKG_VERSION"), location.line());
            tracing::error!(version, file = %file.display(), line, "panic");
        }
    }));
}

/// Drops the start of a source path, which names the home folder of whoever built the app.
fn last_parts(path: &Path) -> PathBuf {
    let count = path.components().count();
    path.components().skip(count.saturating_sub(3)).collect()
}

/// Uses GTK directly, because `rfd` runs it on a second thread, which blocks once Tauri has
/// started it on this one.
#[cfg(target_os = "linux")]
fn show(words: &Words) {
    use gtk::prelude::{DialogExt as _, WidgetExt as _};

    if gtk::init().is_err() {
        return crate::notification::server::show_without_app(words);
    }
    let dialog = gtk::MessageDialog::builder()
        .title(crate::options::PRODUCT_NAME)
        .message_type(gtk::MessageType::Error)
        .buttons(gtk::ButtonsType::Close)
        .text(&words.title)
        .secondary_text(&words.body)
        .build();
    dialog.run();
    dialog.hide();
}

#[cfg(not(target_os = "linux"))]
fn show(words: &Words) {
    rfd::MessageDialog::new()
        .set_level(rfd::MessageLevel::Error)
        .set_title(&words.title)
        .set_description(&words.body)
        .show();
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;

    #[test]
    fn logged_error_keeps_its_kind_and_loses_its_text() {
        let error = io::Error::new(io::ErrorKind::NotFound, "/home/anna/x");
        assert_eq!(
            without_text(&tauri::Error::Io(error)),
            "Io(Custom { kind: NotFound, error: "
        );
    }

    #[test]
    fn logged_source_path_has_no_home_folder() {
        let path = Path::new("/home/anna/.cargo/registry/src/index/tao-0.37.2/src/lib.rs");
        assert_eq!(last_parts(path), Path::new("tao-0.37.2/src/lib.rs"));
    }
}
