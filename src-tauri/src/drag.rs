//! Tells the page where dragged files are, so that they can be dropped on one device.
//!
//! Tauri takes over drags from other programs, so the page gets no reliable events of its own.

use tauri::{DragDropEvent, Webview, WebviewWindow};

/// Returns the pointer's distance from the top left corner, as fractions of the page's width and
/// height. Unlike pixels, those don't depend on the zoom or the screen.
pub fn position(window: &WebviewWindow, event: &DragDropEvent) -> Option<[f64; 2]> {
    let (DragDropEvent::Enter { position, .. }
    | DragDropEvent::Over { position }
    | DragDropEvent::Drop { position, .. }) = event
    else {
        return None;
    };
    let view: &Webview = window.as_ref();
    // Despite its type, the position is in logical pixels everywhere but on Windows.
    let scale = match cfg!(windows) {
        true => 1.0,
        false => window.scale_factor().ok()?,
    };
    let size = view.size().ok()?.to_logical::<f64>(scale);
    (size.width > 0.0 && size.height > 0.0)
        .then(|| [position.x / size.width, position.y / size.height])
}
