//! Frees the web view of a window that stays hidden.
//!
//! The web page is first asked for the state that it needs to restore itself later. A page that is
//! busy doesn't respond, and is asked again later.

use super::session::WindowSession;
use super::view::PageState;
use crate::view::Showing;

/// How long the window is hidden before its page is asked, and between two such requests.
const SUSPEND_AFTER_MS: u64 = 60_000;

#[derive(Default)]
pub(super) struct Suspension {
    /// When the page is asked next; `None` while the window is shown.
    due_at_ms: Option<u64>,
    /// What the last page left for the next one. It may hold unsent text, so it stays in memory.
    page: Option<PageState>,
}

impl Suspension {
    pub(super) fn handle_hidden(&mut self, is_hidden: bool, now_ms: u64) {
        self.due_at_ms = is_hidden.then(|| now_ms.saturating_add(SUSPEND_AFTER_MS));
    }

    pub(super) fn forget_page(&mut self) {
        self.page = None;
    }
}

impl WindowSession {
    pub(crate) fn ask_page_if_due(&self) {
        let now_ms = self.context.now_ms();
        let mut state = self.state();
        if state.suspension.due_at_ms.is_some_and(|due| due <= now_ms) {
            state.suspension.handle_hidden(true, now_ms);
            drop(state);
            self.window.emit_suspend();
        }
    }

    /// Keeps the page's state and frees it, unless the window was shown meanwhile.
    pub(super) fn suspend_page(&self, page: PageState) {
        let mut state = self.state();
        if state.suspension.due_at_ms.is_none() {
            return;
        }
        state.suspension.page = self.context.is_unlocked().then_some(page);
        drop(state);
        // No page is left to take these back.
        self.note_shown(Showing {
            group: None,
            issues: false,
        });
        self.relay_list(|list| list.is_listed = false);
        self.window.drop_page();
    }

    pub(super) fn take_page_state(&self) -> Option<PageState> {
        self.state().suspension.page.take()
    }
}
