//! Runs the application's message handler as tokio tasks. A *run* is one call of the handler.

use std::collections::BTreeMap;
use std::sync::Arc;

use tokio::runtime::Handle;
use tokio::task::AbortHandle;

use super::call::{Input, MessageHandler, Shared};
use crate::core::group::issue::HandlerError;
use crate::core::group::message::Message;
use crate::core::group::step::HandlerRun;

/// The runs that have neither finished nor been abandoned.
#[derive(Default)]
pub(super) struct Runs {
    running: BTreeMap<HandlerRun, AbortHandle>,
}

impl Runs {
    /// Spawns the handler on `message`. The outcome reaches the actor as [`Input::HandlerDone`].
    /// Returns `false` if no handler is registered.
    pub(super) fn start(
        &mut self,
        runtime: &Handle,
        shared: &Arc<Shared>,
        generation: u64,
        run: HandlerRun,
        message: Message,
    ) -> bool {
        let Some(handler) = shared.handler() else {
            return false;
        };
        let task = runtime.spawn(async move { call(handler, message).await });
        self.running.insert(run, task.abort_handle());
        let (shared, busy) = (Arc::clone(shared), shared.tasks.busy());
        runtime.spawn(async move {
            let outcome = match task.await {
                Ok(outcome) => outcome,
                Err(ended) if ended.is_cancelled() => return,
                Err(_) => Err(HandlerError::new("the message handler panicked")),
            };
            shared.input(Input::HandlerDone {
                generation,
                run,
                outcome,
            });
            shared.tasks.note_step();
            drop(busy);
        });
        true
    }

    /// Forgets a finished run. Returns `false` if it was abandoned, so its outcome must be ignored.
    pub(super) fn finish(&mut self, run: HandlerRun) -> bool {
        self.running.remove(&run).is_some()
    }

    pub(super) fn abandon(&mut self, run: HandlerRun) {
        if let Some(task) = self.running.remove(&run) {
            task.abort();
        }
    }

    pub(super) fn abandon_all(&mut self) {
        for task in std::mem::take(&mut self.running).into_values() {
            task.abort();
        }
    }
}

// Calls the handler inside the task, so that a panic before its first await is caught as well.
async fn call(handler: MessageHandler, message: Message) -> Result<(), HandlerError> {
    handler(message).await
}
