//! Calls that the system allows only on the main thread.

use tauri::AppHandle;

/// Runs `call` on the main thread, at once if that is this one, and waits for its result. Returns
/// `None` if the app is ending.
pub fn call<T: Send + 'static>(
    app: &AppHandle,
    call: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    let (sender, result) = std::sync::mpsc::channel();
    app.run_on_main_thread(move || drop(sender.send(call())))
        .ok()?;
    result.recv().ok()
}
