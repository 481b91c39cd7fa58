//! Putting the app together and running it.
//!
//! Owns the order at the start: log, hand-over to a running app, renderer, runtime, window, session.
//! The window is on the screen before anything is opened, and its thread never waits for a
//! file, a key or a socket.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::Context as _;
use sealpost_client::view::Place;
use sealpost_client::window::WindowSession;
use sealpost_client::{Mode, Setup, log};
use sha2::{Digest as _, Sha256};
// The exit handlers of SQLCipher would crash other threads (`docs/design/storage.md#exiting`).
use signal_hook::low_level::exit;
use tauri::{AppHandle, DragDropEvent, Manager as _, RunEvent, WindowEvent};
use tokio::sync::{mpsc, watch};

use crate::desktop::Desktop;
use crate::log_file::LogFile;
use crate::notification::board::{Answer, Topic};
use crate::options::{IDENTIFIER, Options};
use crate::second_start::{self, HandOver, Request};
use crate::start_at_login::LoginEntry;
use crate::tray::{TrayChoice, TrayEvent};
use crate::window_frame::FrameFile;
use crate::{commands, failure, global_shortcut, rendering, screen_lock, tray, web_view};

/// Runs the app until it is quit. A failure before there is a window is shown in a dialog, and ends
/// the process; every later one has a screen.
pub fn run(options: Options) {
    // The app's own relay uses SQLite, too, and may come first.
    sealpost_client::settle_cipher();
    let data_dir = data_dir_of(&options).unwrap_or_else(|error| fail(&error, None));
    let log_file = LogFile::new(&data_dir);
    log::start_with_copy(options.log_level, log_file.clone());
    failure::log_panics();
    if let Err(error) = run_in(data_dir, options) {
        fail(&error, Some(&log_file));
    }
}

fn data_dir_of(options: &Options) -> anyhow::Result<PathBuf> {
    let data_dir = options
        .data_dir()
        .context("this user has no home folder: use --data-dir")?;
    std::path::absolute(data_dir).context("the data folder has no name")
}

fn fail(error: &anyhow::Error, log_file: Option<&LogFile>) -> ! {
    failure::report_failed_start(error, log_file.map(LogFile::path).as_deref());
    exit(1)
}

fn run_in(data_dir: PathBuf, options: Options) -> anyhow::Result<()> {
    let instance = instance_id(&data_dir, &options.profile);
    let hand_over = second_start::hand_over(&instance)?;
    #[cfg(target_os = "linux")]
    if Request::of_options(&options, Path::new("")) == Request::Quit {
        second_start::wait_for_end(&instance)?;
        exit(0);
    }
    if hand_over == HandOver::Done {
        exit(0);
    }
    // macOS starts programs with 256 descriptors, which a few groups and a relay use up.
    let _ = rlimit::increase_nofile_limit(10_240);
    rendering::prepare();
    #[cfg(target_os = "linux")]
    start_gtk()?;
    #[cfg(target_os = "macos")]
    let _activity = crate::keep_awake::prevent_app_nap();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
        .context("no threads could be started")?;
    tauri::async_runtime::set(runtime.handle().clone());
    let (requests, received) = mpsc::channel(second_start::WAITING_MAX);
    let mut context = tauri::generate_context!();
    name_instance(context.config_mut(), &instance);
    let app = tauri::Builder::default()
        .plugin(single_instance(&instance, requests.clone()))
        .plugin(tauri_plugin_dialog::init())
        .invoke_handler(commands::handle)
        .setup(move |app| {
            // Whoever gets here is the first start, so there is nothing to quit.
            if options.quit {
                exit(0);
            }
            let log_file = LogFile::new(&data_dir);
            let is_reachable = hand_over != HandOver::Impossible;
            // Tauri would panic on an error.
            set_up(app.handle(), &options, data_dir, is_reachable, received)
                .context("the window could not be made")
                .or_else(|error| fail(&error, Some(&log_file)))
        })
        .on_window_event(|window, event| handle_window_event(window.app_handle(), event))
        .build(context)
        .context("the window could not be made")?;
    app.run(move |app, event| {
        let is_last = matches!(event, RunEvent::Exit);
        handle_run_event(app, event, &requests);
        if is_last {
            // As Tauri would go on, but without exit handlers.
            app.cleanup_before_exit();
            exit(0);
        }
    });
    Ok(())
}

/// Starts GTK before Tauri does, which would panic without a display.
#[cfg(target_os = "linux")]
fn start_gtk() -> anyhow::Result<()> {
    // This becomes the window's app id, by which KDE finds the menu entry and its icon.
    gtk::glib::set_prgname(Some(crate::options::DESKTOP_ENTRY));
    gtk::init().context("no display could be opened")
}

/// Names the running app for the starts that come after it: one name for each profile, so
/// that two profiles can run at once and one profile can't.
fn instance_id(data_dir: &Path, profile: &str) -> String {
    let hash = Sha256::new()
        .chain_update(data_dir.as_os_str().as_encoded_bytes())
        .chain_update([0])
        .chain_update(profile)
        .finalize();
    let digits: String = hash
        .iter()
        .take(8)
        .map(|byte| format!("{byte:02x}"))
        .collect();
    format!("{IDENTIFIER}.profile{digits}")
}

/// On Windows and macOS the name is made from the identifier, which on Linux goes into other
/// names too.
fn name_instance(config: &mut tauri::Config, instance: &str) {
    if !cfg!(target_os = "linux") {
        instance.clone_into(&mut config.identifier);
    }
}

/// A second start of the same profile hands its arguments over and ends. It may bring an
/// invitation or something to send; everything else about the running app was decided when that one started.
fn single_instance(
    id: &str,
    requests: mpsc::Sender<Request>,
) -> tauri::plugin::TauriPlugin<tauri::Wry> {
    tauri_plugin_single_instance::Builder::new()
        .dbus_id(id)
        .callback(move |app, arguments, directory| {
            let token = second_start::activation_token(&arguments);
            if let (Some(token), Some(desktop)) = (token, app.try_state::<Arc<Desktop>>()) {
                desktop.window().set_activation_token(token);
            }
            drop(requests.try_send(Request::of(arguments, Path::new(&directory))));
        })
        .build()
}

/// `is_reachable` says whether a later start can reach this one.
fn set_up(
    app: &AppHandle,
    options: &Options,
    data_dir: PathBuf,
    is_reachable: bool,
    mut requests: mpsc::Receiver<Request>,
) -> tauri::Result<()> {
    let handle = tauri::async_runtime::handle();
    let _inside_the_runtime = handle.inner().enter();
    let frame_file = FrameFile::new(&data_dir, &options.profile);
    let setup = Setup {
        relay_host: options.relay_host.clone(),
        ..Setup::new(data_dir, options.profile.clone(), Mode::Resident)
    };
    let login_entry = LoginEntry::of_this_run(options);
    let catalogue = Arc::clone(&setup.catalogue);
    let desktop = Desktop::new(app, catalogue, login_entry, frame_file, is_reachable);
    let desktop = Arc::new(desktop);
    let session = WindowSession::new(setup, Arc::<Desktop>::clone(&desktop), NOTICE_TIMEOUT);
    app.manage(Arc::clone(&desktop));
    app.manage(session.clone());
    // Before the window is seen.
    let ending = end_on_signal(session.clone());
    let first = Request::of_options(options, &std::env::current_dir().unwrap_or_default());
    let hidden = matches!(first, Request::Nothing | Request::SendClipboard);
    let (watching, telling) = (session.clone(), Arc::clone(&desktop));
    desktop
        .window()
        .on_page_lost(move || give_page_up(&watching, &telling));
    if !hidden {
        desktop.window().open()?;
    }
    session.handle_hidden(hidden);
    connect(&session, &desktop);
    let (started, has_started) = watch::channel(false);
    let answering = session.clone();
    tokio::spawn(async move {
        if first != Request::Show {
            answer(&answering, first, &has_started);
        }
        while let Some(request) = requests.recv().await {
            answer(&answering, request, &has_started);
        }
    });
    tokio::spawn(ending);
    tokio::spawn(restart_if_blank(session.clone(), Arc::clone(&desktop)));
    tokio::spawn(async move {
        let can_be_found = session.ask_for_tray().await || is_reachable;
        session.start().await;
        started.send_replace(true);
        // Nobody would know that a hidden app waits for them.
        if hidden && (!can_be_found || session.needs_attention().await) {
            session.show();
        }
    });
    Ok(())
}

/// Does what a start of the app asks for.
fn answer(session: &Arc<WindowSession>, request: Request, has_started: &watch::Receiver<bool>) {
    match request {
        Request::Open(link) => session.open_invitation(&link),
        Request::Send(paths) => session.send_paths(paths),
        Request::SendClipboard => {
            let (session, mut has_started) = (session.clone(), has_started.clone());
            tokio::spawn(async move {
                let _ = has_started.wait_for(|has_started| *has_started).await;
                session.send_clipboard().await;
            });
        }
        Request::Show => session.show(),
        Request::Quit => choose(session.clone(), TrayChoice::Quit),
        Request::Nothing => {}
    }
}

/// Leads what the person does outside of the window to the session.
fn connect(session: &Arc<WindowSession>, desktop: &Arc<Desktop>) {
    let chooser = session.clone();
    desktop.add_tray(move |event| match event {
        TrayEvent::Choice(choice) => choose(chooser.clone(), choice),
        TrayEvent::SendTo(to) => chooser.lead_to_addressee(to.place, to.group, to.addressee),
    });
    let (answered, raised) = (session.clone(), Arc::clone(desktop));
    desktop.add_board(move |answer| handle_answer(&answered, &raised, answer));
    let sender = session.clone();
    global_shortcut::listen(move || {
        let session = sender.clone();
        tauri::async_runtime::spawn(async move { session.send_clipboard().await });
    });
    let (locked, handle) = (session.clone(), tokio::runtime::Handle::current());
    screen_lock::watch(move || handle.block_on(locked.handle_screen_lock()));
    let (asking, handle) = (session.clone(), tokio::runtime::Handle::current());
    // It waits on the bus for as long as the app runs.
    let watch = std::thread::Builder::new().name("tray-host".to_owned());
    let _ = watch.spawn(move || {
        tray::watch_host(|| {
            handle.block_on(asking.ask_for_tray());
        });
    });
}

/// Does what the user has asked for with a notification.
fn handle_answer(session: &Arc<WindowSession>, desktop: &Desktop, answer: Answer) {
    match answer {
        Answer::Chosen(topic, token) => {
            if let Some(token) = token {
                desktop.window().set_activation_token(token);
            }
            match topic {
                Topic::Subject(subject) => session.answer_notification(subject),
                Topic::Notice { .. } | Topic::Background => session.show(),
            }
        }
        Answer::Action(Topic::Subject(subject)) => {
            let session = session.clone();
            tauri::async_runtime::spawn(async move { session.act_on_notification(subject).await });
        }
        Answer::Action(Topic::Background) => choose(session.clone(), TrayChoice::Quit),
        Answer::Gone(Topic::Subject(subject)) => session.forget_notification(&subject),
        Answer::Action(_) | Answer::Gone(_) => {}
    }
}

/// How long the session waits for [`Desktop`] to take note that closing has ended the app.
const NOTICE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long an end that can't be put off waits for the stores; Windows gives five seconds.
const EXIT_TIMEOUT: Duration = Duration::from_secs(4);

/// How long the window may take from being shown to its first picture.
const BLANK_TIMEOUT: Duration = Duration::from_secs(5);

/// Starts the app once more with the other renderer when its window stays empty.
async fn restart_if_blank(session: Arc<WindowSession>, desktop: Arc<Desktop>) {
    if !rendering::has_fallback() {
        return;
    }
    let is_alive = || session.is_window_alive();
    if rendering::stays_blank(desktop.window().until_shown(), BLANK_TIMEOUT, is_alive).await {
        tracing::warn!("the window stays empty: once more with the other renderer");
        restart_with_other_renderer(&session, !desktop.window().is_hidden()).await;
    }
}

async fn restart_with_other_renderer(session: &Arc<WindowSession>, is_shown: bool) {
    static HAS_BEGUN: AtomicBool = AtomicBool::new(false);
    // A window that stays empty and a page that ends may both ask for it.
    if HAS_BEGUN.swap(true, Ordering::Relaxed) {
        return;
    }
    session.close().await;
    rendering::restart_with_fallback(is_shown);
    session.quit().await;
}

/// The window can't be made, or its page can't be shown however often it is loaded.
fn give_page_up(session: &Arc<WindowSession>, desktop: &Desktop) {
    if !rendering::has_fallback() || desktop.window().window().is_none() {
        return desktop.report_page_lost();
    }
    let (session, is_shown) = (session.clone(), !desktop.window().is_hidden());
    tauri::async_runtime::spawn(
        async move { restart_with_other_renderer(&session, is_shown).await },
    );
}

fn choose(session: Arc<WindowSession>, choice: TrayChoice) {
    tauri::async_runtime::spawn(async move {
        match choice {
            TrayChoice::Show => session.show(),
            TrayChoice::SendClipboard => session.lead_to_sending(Place::SendClipboard).await,
            TrayChoice::SendFile => session.lead_to_sending(Place::SendFile).await,
            TrayChoice::Pair => session.lead_to_pairing().await,
            TrayChoice::OpenOnPhone => session.lead_to(Place::Pair, None),
            TrayChoice::Issues => session.lead_to(Place::Issues, None),
            TrayChoice::Quit => session.quit().await,
            TrayChoice::SwitchMute => {
                let _ = session.switch_mute().await;
            }
            TrayChoice::SwitchRelay => {
                // What goes wrong is shown with the relay in the window.
                if session.switch_relay().await.is_err() {
                    session.lead_to(Place::Relay, None);
                }
            }
        }
    });
}

fn handle_window_event(app: &AppHandle, event: &WindowEvent) {
    let (Some(session), Some(desktop)) = (
        app.try_state::<Arc<WindowSession>>(),
        app.try_state::<Arc<Desktop>>(),
    ) else {
        return;
    };
    if let WindowEvent::DragDrop(drag) = event {
        desktop.follow_drag(drag);
    }
    match event {
        WindowEvent::CloseRequested { api, .. } => {
            api.prevent_close();
            let session = session.inner().clone();
            tauri::async_runtime::spawn(async move { session.handle_window_closed().await });
        }
        WindowEvent::Focused(is_focused) => session.handle_focus(*is_focused),
        WindowEvent::DragDrop(DragDropEvent::Enter { paths, .. }) if !paths.is_empty() => {
            session.handle_drag(true);
        }
        WindowEvent::DragDrop(DragDropEvent::Leave) => session.handle_drag(false),
        WindowEvent::DragDrop(DragDropEvent::Drop { paths, .. }) if !paths.is_empty() => {
            match web_view::dropped_links(paths) {
                Some(links) => session.handle_dropped_text(links),
                None => session.handle_drop(paths.clone()),
            }
        }
        WindowEvent::Moved(_) | WindowEvent::Resized(_) => desktop.window().note_frame(),
        _ => {}
    }
}

fn handle_run_event(app: &AppHandle, event: RunEvent, requests: &mpsc::Sender<Request>) {
    if let Some(request) = request_of(&event) {
        return drop(requests.try_send(request));
    }
    let Some(session) = app.try_state::<Arc<WindowSession>>() else {
        return;
    };
    match event {
        // Without a code, the last window is gone or the system wants the app to end.
        RunEvent::ExitRequested {
            code: None, api, ..
        } => {
            api.prevent_exit();
            if app.state::<Arc<Desktop>>().window().handle_gone() {
                return;
            }
            let session = session.inner().clone();
            tauri::async_runtime::spawn(async move { session.quit().await });
        }
        // Quit on macOS and the end of a session on Windows don't ask first.
        RunEvent::Exit if !session.is_closed() => {
            app.state::<Arc<Desktop>>().prepare_exit();
            let closing = async { tokio::time::timeout(EXIT_TIMEOUT, session.close()).await };
            if tauri::async_runtime::block_on(closing).is_err() {
                tracing::warn!("the app ends before everything is closed");
            }
        }
        _ => {}
    }
}

/// What macOS asks of the app that runs, where other systems start it a second time. A link or
/// files that the app was started with come this way too, before the app is set up.
#[cfg(target_os = "macos")]
fn request_of(event: &RunEvent) -> Option<Request> {
    match event {
        RunEvent::Opened { urls } => {
            let items = Vec::from_iter(urls.iter().map(|url| url.as_str().into()));
            Request::of_items(&items, Path::new("/"))
        }
        // Somebody clicked on the icon in the dock.
        RunEvent::Reopen { .. } => Some(Request::Show),
        _ => None,
    }
}

/// Other systems start the app a second time.
#[cfg(not(target_os = "macos"))]
fn request_of(_event: &RunEvent) -> Option<Request> {
    None
}

/// Ends the app in order when the system asks for it. A signal counts from this call on, also
/// where the future is polled later.
#[cfg(unix)]
fn end_on_signal(session: Arc<WindowSession>) -> impl Future<Output = ()> {
    use tokio::signal::unix::{SignalKind, signal};

    let signals = [SignalKind::terminate(), SignalKind::interrupt()].map(signal);
    async move {
        let [Ok(mut terminate), Ok(mut interrupt)] = signals else {
            return;
        };
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        session.quit().await;
    }
}

/// Ends the app in order when the system asks for it.
#[cfg(not(unix))]
async fn end_on_signal(session: Arc<WindowSession>) {
    if tokio::signal::ctrl_c().await.is_ok() {
        session.quit().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_profile_of_each_folder_has_its_own_name_on_the_bus() {
        let id = |folder: &str, profile: &str| instance_id(Path::new(folder), profile);
        assert_eq!(id("/a", "default"), id("/a", "default"));
        assert_ne!(id("/a", "default"), id("/a", "work"));
        assert_ne!(id("/a", "default"), id("/b", "default"));
        assert_ne!(id("/a", "bc"), id("/ab", "c"));
        let name = id("/a", "default");
        assert!(
            name.chars().all(|c| c.is_ascii_alphanumeric() || c == '.'),
            "{name}"
        );
    }
}
