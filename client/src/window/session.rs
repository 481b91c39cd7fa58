//! The state and lifecycle of a window: starting, hiding and quitting.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use sealpost_protocol::message_id::MessageId;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::attachments::{Attachments, PreviewQueue};
use super::attention::Destinations;
use super::emission::ChangedRows;
use super::keep_awake::KeepAwake;
use super::notifying::Action;
use super::suspension::Suspension;
use super::{Closing, TrayStatus, Window};
use crate::api::session::Session;
use crate::client::Client;
use crate::context::{Context, Stage};
use crate::error::Error;
use crate::notification::Notifications;
use crate::profile::settings::{BACKGROUND_REPORTED, ENDING_REPORTED, HIDING_REPORTED, Key};
use crate::profile::setup::Setup;
use crate::rpc::Server;
use crate::runtime::{blocking, lock};
use crate::view::AppView;
use crate::view::event::{Event, Listener};

/// A client with a window. Dereferences to the [`Session`] with the commands of every front end.
pub struct WindowSession {
    session: Session,
    server: Arc<Server>,
    /// For work that goes on in the background.
    pub(super) this: Weak<Self>,
    pub(crate) context: Arc<Context>,
    pub(super) window: Arc<dyn Window>,
    /// How long exiting waits for the notification that says so.
    notice_timeout: Duration,
    state: Mutex<State>,
    /// Wakes the task that shows notifications.
    pub(super) notifications_due: Arc<Notify>,
    pub(super) previews: PreviewQueue,
    /// Held while attachments are sent.
    pub(super) sending: tokio::sync::Mutex<()>,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) has_tray: bool,
    pub(super) is_focused: bool,
    /// Whether the window has drawn its first frame.
    pub(super) is_alive: bool,
    /// When the user last used the window.
    pub(super) used_at_ms: u64,
    /// The group whose newest messages the window shows.
    pub(super) shown_group: Option<String>,
    /// The group that it showed last.
    pub(super) last_group: Option<String>,
    pub(super) shows_issues: bool,
    pub(super) changed_rows: BTreeMap<String, ChangedRows>,
    pub(super) notifications: Notifications,
    /// By group: the position of the last message that arrived while notifications were muted.
    pub(super) muted_through: BTreeMap<String, u64>,
    pub(super) destinations: Destinations,
    /// The files that were last dropped on the window, until the page asks for them.
    pub(super) dropped: Vec<PathBuf>,
    /// The same for dropped links.
    pub(super) dropped_text: Option<String>,
    /// The files that another program handed over, until the page asks for them.
    pub(super) handed: Vec<PathBuf>,
    /// Whether the window is still to be led to the preview of those.
    pub(super) has_new_handed: bool,
    pub(super) attachments: Attachments,
    /// By group: what a button may do with the newest message that raised a notification.
    pub(super) next_actions: BTreeMap<String, Action>,
    /// By group: what the button of the notification on the screen does.
    pub(super) shown_actions: BTreeMap<String, Action>,
    /// The groups whose trouble with automatic saving was announced.
    pub(super) announced_folders: BTreeSet<String>,
    /// Whether the partial files of a lost code were removed from the downloads folder.
    pub(super) has_cleaned_downloads: bool,
    /// The messages whose files are being saved in order to open them.
    pub(super) opening: BTreeSet<(String, u64)>,
    /// When the keys last became available. What was written earlier is a backlog.
    pub(super) unlocked_at_ms: u64,
    /// The latest message for the clipboard, so that a slow image doesn't replace a later text.
    pub(super) clipboard_message: Option<MessageId>,
    pub(super) suspension: Suspension,
    pub(super) keep_awake: KeepAwake,
    /// The backup that was chosen to be restored.
    pub(super) chosen_backup: Option<PathBuf>,
}

impl WindowSession {
    /// A client that has opened nothing yet. Must be called inside a tokio runtime.
    pub fn new(setup: Setup, window: Arc<dyn Window>, notice_timeout: Duration) -> Arc<Self> {
        let client = Client::new(setup);
        let this = Arc::new_cyclic(|this: &Weak<Self>| Self {
            context: Arc::clone(&client.context),
            server: Server::new(Arc::clone(&client)),
            session: Session::new(client, this.clone()),
            this: this.clone(),
            window,
            notice_timeout,
            state: Mutex::default(),
            notifications_due: Arc::default(),
            previews: PreviewQueue::default(),
            sending: tokio::sync::Mutex::default(),
        });
        let tasks = &this.context.tasks;
        tasks.spawn(super::notifying::run(
            Arc::downgrade(&this),
            Arc::clone(&this.notifications_due),
        ));
        tasks.spawn(super::auto_lock::run(Arc::downgrade(&this)));
        tasks.spawn(super::emission::run(
            Arc::downgrade(&this),
            this.context.watch(),
        ));
        this
    }

    /// Opens the profile and all that is in it, or shows the screen that says why not.
    pub async fn start(&self) {
        self.server.start().await;
        self.repair_login_entry().await;
        self.restore_shortcut().await;
    }

    /// The whole state of the window, but for the messages.
    pub async fn view(&self) -> AppView {
        let mut view = self.snapshot().await;
        let state = self.state();
        (view.has_tray, view.settings.tray_present) = (state.has_tray, state.has_tray);
        view.destination = state.destinations.next();
        view
    }

    /// Whether the app can't go on without the user.
    pub async fn needs_attention(&self) -> bool {
        self.view().await.tray().status == TrayStatus::NeedsAttention
    }

    /// Brings the window to the front.
    pub fn show(&self) {
        self.handle_hidden(false);
        self.window.show();
    }

    /// Handles that the window was hidden or shown: a list that nobody sees asks no network.
    pub fn handle_hidden(&self, is_hidden: bool) {
        self.relay_list(|list| list.is_hidden = is_hidden);
        let now_ms = self.context.now_ms();
        self.state().suspension.handle_hidden(is_hidden, now_ms);
    }

    /// Handles that the user closed the window. It is hidden if it can be found again, and otherwise
    /// the app exits. The window is told which, the first time.
    pub async fn handle_window_closed(&self) {
        let has_tray = self.ask_for_tray().await;
        // An app that couldn't open its profile serves nobody, and would stay unnoticed.
        let may_stay = self.window.reopens_on_start() && self.context.profile().is_some();
        if has_tray || may_stay {
            self.window.hide();
            self.handle_hidden(true);
            let reported = match has_tray {
                true => HIDING_REPORTED,
                false => BACKGROUND_REPORTED,
            };
            if self.mark_reported(reported).await {
                self.report_closing(Closing::Hidden).await;
            }
        } else {
            let is_first = self.mark_reported(ENDING_REPORTED).await;
            // Everything is closed before anything waits for the notification service.
            self.close().await;
            if is_first {
                let _ = timeout(self.notice_timeout, self.report_closing(Closing::Ended)).await;
            }
            self.window.exit();
        }
    }

    /// Asks whether there is a tray, which comes and goes on some systems.
    pub async fn ask_for_tray(&self) -> bool {
        let has_tray = self
            .on_desktop(|window| window.has_tray())
            .await
            .unwrap_or(false);
        self.state().has_tray = has_tray;
        self.context.changed();
        has_tray
    }

    /// Whether the window has drawn its first frame.
    pub fn is_window_alive(&self) -> bool {
        self.state().is_alive
    }

    /// Switches the embedded relay to what it isn't.
    ///
    /// # Errors
    ///
    /// Those of `set_relay_running`.
    pub async fn switch_relay(&self) -> Result<(), Error> {
        self.client.switch_relay(None).await
    }

    /// Closes everything and exits.
    pub async fn quit(&self) {
        self.close().await;
        self.window.exit();
    }

    /// Closes everything, so that all of it is on disk.
    pub async fn close(&self) {
        self.server.close().await;
    }

    /// Whether [`Self::close`] has closed the app, or is closing it.
    pub fn is_closed(&self) -> bool {
        matches!(self.context.stage(), Stage::Closed)
    }

    /// Runs an effect that may block.
    pub(super) async fn on_desktop<T: Send + 'static>(
        &self,
        effect: impl FnOnce(&dyn Window) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let window = Arc::clone(&self.window);
        blocking(move || effect(&*window)).await
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Stores that the user is told something, and returns whether this is the first time.
    async fn mark_reported(&self, key: Key<bool>) -> bool {
        let Some(profile) = self.context.profile() else {
            return false;
        };
        let mark = move || key.update(&profile, |known| std::mem::replace(known, true));
        // What can't be stored would be reported for ever.
        matches!(blocking(mark).await, Ok(Ok(false)))
    }

    async fn report_closing(&self, what: Closing) {
        // A notification that can't be shown is not worth an error.
        let _ = self
            .on_desktop(move |window| window.report_closed(what))
            .await;
    }
}

impl Deref for WindowSession {
    type Target = Session;

    fn deref(&self) -> &Session {
        &self.session
    }
}

impl Listener for WindowSession {
    fn handle(&self, event: &Event) {
        self.note_rows(event);
        self.update_notifications(event);
        match event {
            Event::RelayTest(test) => self.window.emit_relay_test(test),
            Event::SettingsChanged => self.apply_preferences(),
            Event::Transfer(change) if self.context.is_unlocked() => {
                self.window.emit_transfer(change);
            }
            Event::Unlocked => {
                self.note_use();
                self.state().unlocked_at_ms = self.context.now_ms();
            }
            Event::Locked => {
                let mut state = self.state();
                state.attachments.clear();
                state.suspension.forget_page();
            }
            _ => {}
        }
    }
}
