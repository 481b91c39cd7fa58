//! The signal that a profile has settled, which tests wait for before they assert.

use sealpost_engine::tasks::Settled;

use super::Client;

impl Client {
    /// Waits until the inboxes are read, the events are delivered, and the profile can do nothing
    /// more without a peer or the clock moving. Timers that the clock has passed run first.
    ///
    /// A transfer counts as work for as long as its connection is open, even if it has stalled.
    /// Short codes, wormholes, relay tests, backups and the search for relays aren't waited for.
    pub(crate) async fn settle(&self) -> Settled {
        let mut last_steps = self.settled_steps.lock().await;
        loop {
            let settled = self.finish_work().await;
            if last_steps.replace(settled.steps) == Some(settled.steps) {
                return settled;
            }
        }
    }

    /// Waits for each part once. One part's work can cause more in another.
    async fn finish_work(&self) -> Settled {
        let tasks = &self.context.tasks;
        // A poll that is under way may have read an earlier state, and would miss the poke.
        tasks.until_idle().await;
        tasks.poke();
        self.poll_members().await;
        if self.context.is_resident() {
            self.refresh_all_states().await;
        }
        tasks.until_idle().await;
        let mut settled = self.links.finish_work().await;
        for (_, engine) in self.groups.engines() {
            settled = settled.and(engine.finish_work().await);
        }
        // A task that has run meanwhile sets its next timer only after its pause.
        tasks.poke();
        settled.and(tasks.until_idle().await)
    }
}
