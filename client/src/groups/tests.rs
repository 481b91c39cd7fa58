//! Test hooks that put groups into states which the API can't produce.

use sealpost_engine::doctor::ClockWitnesses;

pub(crate) use super::view::cohesion_view;
use super::*;

impl Groups {
    /// Removes the open groups from the list, as closing does. The returned closure restores them.
    pub(crate) fn take_out(&self) -> impl FnOnce() {
        let taken = std::mem::take(&mut self.state().open);
        move || self.state().open.extend(taken)
    }

    pub(crate) fn note_unopened(&self, group: &str, error: OpenError) {
        let namespace = Namespace::parse(group).unwrap();
        self.state().unopened.insert(namespace, error);
    }

    /// Simulates a start-up at which a group fails to open.
    pub(crate) async fn fail_to_open(&self, group: &str, error: OpenError) {
        self.close().await;
        self.note_unopened(group, error);
        self.context.changed();
    }

    pub(crate) fn browses(&self, group: &str) -> bool {
        self.with(group, |state| state.browses()).unwrap()
    }

    pub(crate) fn with_clock(&self, group: &str, change: impl FnOnce(&mut ClockWitnesses)) {
        self.with(group, |state| change(&mut state.clock)).unwrap();
    }
}
