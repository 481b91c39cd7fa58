//! Sends state updates to the window, at a limited rate.
//!
//! Changes are coalesced into at most one update every [`PACE`], so that a burst of thousands of
//! messages causes only a few. The first change after an idle period is sent immediately.

use std::collections::BTreeSet;
use std::sync::Weak;
use std::time::Duration;

use sealpost_engine::tasks::{pause, timeout};
use sealpost_protocol::message_id::MessageId;
use tokio::sync::watch;

use super::session::WindowSession;
use super::{TrayStatus, TrayView};
use crate::texts::Language;
use crate::view::event::Event;
use crate::view::{AppView, ConnectionState, GroupView, MessagesChanged, RelayState, Screen};

/// The shortest time between two views.
const PACE: Duration = Duration::from_millis(50);

/// The same while messages pour in. Each view then replaces every row on the screen, faster than
/// anybody reads, and the window needs its time for the keys that are pressed.
const BURST_PACE: Duration = Duration::from_millis(250);

/// The longest time between two views, because the tray says how long ago a device was heard.
const IDLE_PACE: Duration = Duration::from_secs(60);

/// So many new messages for one view are a burst.
const BURST_MIN: usize = 8;

/// More changed rows than this are told as "all".
const CHANGED_IDS_MAX: usize = 256;

/// The rows of a group's messages that the window has not been told of.
#[derive(Default)]
pub(crate) struct ChangedRows {
    from: Option<u64>,
    /// The first row that is new, and not only changed.
    stored_from: Option<u64>,
    /// How many rows are new.
    stored: usize,
    /// Rows whose position has to be looked up.
    ids: BTreeSet<MessageId>,
}

impl ChangedRows {
    fn add_position(&mut self, position: u64) {
        self.from = Some(self.from.map_or(position, |from| from.min(position)));
    }

    fn add_id(&mut self, id: MessageId) {
        if self.ids.len() < CHANGED_IDS_MAX {
            self.ids.insert(id);
        } else {
            self.add_position(0);
        }
    }
}

/// Sends the window each change, until the app is gone.
pub(super) async fn run(this: Weak<WindowSession>, mut changes: watch::Receiver<()>) {
    let mut last = None;
    while !matches!(timeout(IDLE_PACE, changes.changed()).await, Some(Err(_))) {
        let Some(this) = this.upgrade() else { return };
        let stored = this.emit(&mut last).await;
        drop(this);
        pause(if stored < BURST_MIN { PACE } else { BURST_PACE }).await;
    }
}

impl WindowSession {
    /// Remembers which rows of messages an event changes.
    pub(super) fn note_rows(&self, event: &Event) {
        let change = |group: &String, change: &dyn Fn(&mut ChangedRows)| {
            change(self.state().changed_rows.entry(group.clone()).or_default());
        };
        match event {
            Event::Message { group, position } => change(group, &|rows| {
                rows.add_position(*position);
                rows.stored_from.get_or_insert(*position);
                rows.stored += 1;
            }),
            Event::MessageChanged { group, id } => change(group, &|rows| {
                MessageId::parse(id)
                    .into_iter()
                    .for_each(|id| rows.add_id(id))
            }),
            Event::RelayState { group } => change(group, &|rows| rows.add_position(0)),
            Event::MessageDeleted {
                group, position, ..
            }
            | Event::HistoryAdded {
                group,
                from: position,
            } => {
                change(group, &|rows| rows.add_position(*position));
            }
            _ => {}
        }
    }

    /// Sends the window and the tray all that changed since the last view, and returns how many
    /// messages were new.
    async fn emit(&self, last: &mut Option<AppView>) -> usize {
        let mut changed_rows = std::mem::take(&mut self.state().changed_rows);
        for id in self.client.groups.ids() {
            let group = self.client.groups.get(&id);
            if let Some(from) = group
                .ok()
                .and_then(|group| group.presence.take_stale_from())
            {
                changed_rows.entry(id).or_default().add_position(from);
            }
        }
        let stored = changed_rows.values().map(|rows| rows.stored).sum();
        for (group, rows) in &changed_rows {
            if let Some(from) = rows.stored_from {
                self.handle_stored(group, from).await;
            }
        }
        self.client.refresh().await;
        let view = self.view().await;
        // A group's end is on disk before it is shown.
        self.client.groups.save_ends().await;
        self.window.set_tray_devices(self.tray_devices(&view));
        self.window.update_tray(view.tray());
        self.announce_folder_trouble(&view);
        self.announce_code_outcomes(&view);
        self.clean_up_lost_code(&view);
        self.lead_to_handed(&view);
        if last.as_ref() != Some(&view) {
            self.window.emit_view(last.insert(view));
        }
        for (group, rows) in changed_rows {
            if let Some(from) = self.lowest_position(&group, rows).await {
                self.window.emit_messages(&MessagesChanged { group, from });
            }
        }
        stored
    }

    async fn lowest_position(&self, group: &str, mut rows: ChangedRows) -> Option<u64> {
        let engine = self.client.groups.engine(group).ok()?;
        for id in std::mem::take(&mut rows.ids) {
            if let Ok(Some(message)) = engine.message(id).await {
                rows.add_position(message.position);
            }
        }
        rows.from
    }
}

impl AppView {
    /// What the tray shows of it.
    pub(crate) fn tray(&self) -> TrayView {
        let unmuted = self.groups.iter().filter(|group| !group.muted);
        TrayView {
            status: self.tray_status(),
            relay_on: matches!(self.relay.state, RelayState::On | RelayState::Starting),
            relay_ready: matches!(self.screen, Screen::FirstStart | Screen::Ready)
                && self.relay.state != RelayState::Starting,
            unread: unmuted
                .map(|group| group.unread + group.unread_from_phones.unwrap_or(0))
                .sum(),
            issues: self.issue_count,
            may_pair: self.groups.iter().any(GroupView::admits),
            muted: self.settings.muted_until_ms.is_some(),
            language: Language::for_tag(&self.language),
        }
    }

    fn tray_status(&self) -> TrayStatus {
        match self.screen {
            Screen::Starting => return TrayStatus::Starting,
            Screen::Keychain | Screen::Passphrase | Screen::Failed => {
                return TrayStatus::NeedsAttention;
            }
            Screen::FirstStart => return TrayStatus::NoGroup,
            Screen::Ready => {}
        }
        let is_connected =
            |group: &&GroupView| group.connection.state == ConnectionState::Connected;
        let (connected, groups) = (
            self.groups.iter().filter(is_connected).count(),
            self.groups.len(),
        );
        match connected {
            0 => TrayStatus::NotConnected,
            all if all == groups => TrayStatus::Connected,
            connected => TrayStatus::PartlyConnected { connected, groups },
        }
    }
}
