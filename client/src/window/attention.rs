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
    /// Each has the id of the device that the user wants to send to, if any.
    waiting: VecDeque<(DestinationView, Option<String>)>,
    last_id: u32,
}

impl Destinations {
    fn push(&mut self, place: Place, group: Option<String>, invitation: Option<String>) {
        self.push_for(None, place, group, invitation);
    }

    fn push_for(
        &mut self,
        addressee: Option<String>,
        place: Place,
        group: Option<String>,
        invitation: Option<String>,
    ) {
        // Where the window is led for the second time it need not be led twice.
        let is_known = self.waiting.back().is_some_and(|(last, to)| {
            (last.place, &last.group, &last.invitation) == (place, &group, &invitation)
                && *to == addressee
        });
        if is_known || self.waiting.len() >= DESTINATIONS_MAX {
            return;
        }
        self.last_id = self.last_id.wrapping_add(1);
        let destination = DestinationView {
            id: self.last_id,
            place,
            group,
            invitation,
        };
        self.waiting.push_back((destination, addressee));
    }

    pub(crate) fn next(&self) -> Option<DestinationView> {
        self.waiting.front().map(|(next, _)| next.clone())
    }

    /// The device that the user wants to send to at the destination `id`, if any.
    pub(super) fn addressee(&self, id: u32) -> Option<String> {
        let found = self.waiting.iter().find(|(one, _)| one.id == id);
        found?.1.clone()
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
        self.state()
            .destinations
            .waiting
            .retain(|(one, _)| one.id != id);
        self.context.changed();
    }

    /// Shows the window at a place.
    pub fn lead_to(&self, place: Place, group: Option<String>) {
        self.state().destinations.push(place, group, None);
        self.context.changed();
        self.show();
    }

    /// Shows the window at [`Place::SendClipboard`] or [`Place::SendFile`], for the device with the
    /// id `addressee` in `group`.
    pub fn lead_to_addressee(&self, place: Place, group: String, addressee: String) {
        let (to, group) = (Some(addressee), Some(group));
        self.state().destinations.push_for(to, place, group, None);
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
