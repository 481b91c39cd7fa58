//! Tracks what the user is viewing, and handles requests from outside the window to navigate in it.

use std::collections::VecDeque;

use super::session::{State, WindowSession};
use crate::view::{DestinationView, Place, Showing};

/// Links that nobody has answered yet; what comes beyond them is dropped.
const DESTINATIONS_MAX: usize = 8;

/// The longest link that is taken, in bytes: far more than an invitation has.
const LINK_BYTES_MAX: usize = 4_096;

/// The scheme of an invitation.
const LINK_SCHEME: &str = "trueseal:";

/// Where the window is asked to go, in order.
#[derive(Default)]
pub(crate) struct Destinations {
    waiting: VecDeque<DestinationView>,
    last_id: u32,
}

impl Destinations {
    fn push(&mut self, place: Place, group: Option<String>, invitation: Option<String>) {
        // Where the window is led for the second time it need not be led twice.
        let is_known = self.waiting.back().is_some_and(|last| {
            (last.place, &last.group, &last.invitation) == (place, &group, &invitation)
        });
        if is_known || self.waiting.len() >= DESTINATIONS_MAX {
            return;
        }
        self.last_id = self.last_id.wrapping_add(1);
        self.waiting.push_back(DestinationView {
            id: self.last_id,
            place,
            group,
            invitation,
        });
    }

    pub(crate) fn next(&self) -> Option<DestinationView> {
        self.waiting.front().cloned()
    }
}

impl WindowSession {
    /// Keeps which group's newest messages the window shows, or whether it shows the delivery
    /// issues.
    pub(super) fn note_shown(&self, args: Showing) {
        tracing::debug!(
            shows_group = args.group.is_some(),
            "the page reports what it shows"
        );
        let mut state = self.state();
        state.last_group = args.group.clone().or(state.last_group.take());
        (state.shown_group, state.shows_issues) = (args.group, args.issues);
        self.note_look(state);
    }

    /// Keeps whether the window has the keyboard.
    pub fn handle_focus(&self, is_focused: bool) {
        self.note_use();
        let mut state = self.state();
        state.is_focused = is_focused;
        self.note_look(state);
    }

    fn note_look(&self, mut state: std::sync::MutexGuard<'_, State>) {
        let (group, is_focused) = (state.shown_group.clone(), state.is_focused);
        let issues = state.shows_issues;
        state.notifications.handle_look(group, issues, is_focused);
        drop(state);
        self.notifications_due.notify_one();
    }

    /// Handles that the window has gone where it was asked to go.
    pub(super) fn note_arrival(&self, id: u32) {
        self.state().destinations.waiting.retain(|one| one.id != id);
        self.context.changed();
    }

    /// Shows the window at a place.
    pub fn lead_to(&self, place: Place, group: Option<String>) {
        self.state().destinations.push(place, group, None);
        self.context.changed();
        self.show();
    }

    /// Opens a link that another program handed over. What is not an invitation by its
    /// looks only shows the window; the window reads the rest.
    pub fn open_invitation(&self, link: &str) {
        let link = link.trim();
        let begins = link.get(..LINK_SCHEME.len());
        let is_ours = begins.is_some_and(|scheme| scheme.eq_ignore_ascii_case(LINK_SCHEME));
        if is_ours && link.len() <= LINK_BYTES_MAX {
            let invitation = Some(link.to_owned());
            let mut state = self.state();
            state.destinations.push(Place::Join, None, invitation);
            drop(state);
            self.context.changed();
        }
        self.show();
    }

    /// Leads to the pairing code of a group that admits devices: of the only one, or of the
    /// first; without any the window shows how to begin.
    pub async fn lead_to_pairing(&self) {
        let view = self.view().await;
        let group = view.groups.into_iter().find(|group| group.admits());
        match group {
            Some(group) => self.lead_to(Place::Pair, Some(group.id)),
            None => self.show(),
        }
    }
}
