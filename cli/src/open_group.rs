//! The group that a command works with.

use std::time::Duration;

use sealpost_client::Error;
use sealpost_client::event::Event;
use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, GroupView, MessageView, OutboxView};
use tokio::time::{Instant, sleep};

use crate::failure::Failure;
use crate::invocation::POLL_INTERVAL;
use crate::output::Output;

/// How long a change may take to reach a relay that answers.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct OpenGroup<'a> {
    pub(crate) api: &'a Connection,
    pub(crate) output: Output,
    pub(crate) id: String,
}

impl OpenGroup<'_> {
    /// The arguments of the commands that need only the group.
    pub(crate) fn args(&self) -> view::InGroup {
        view::InGroup {
            group: self.id.clone(),
        }
    }

    /// The arguments of the commands about one message.
    pub(crate) fn at(&self, position: u64) -> view::MessageIn {
        view::MessageIn {
            group: self.id.clone(),
            position,
        }
    }

    pub(crate) async fn view(&self) -> Result<GroupView, Error> {
        self.api.group(self.args()).await
    }

    /// A message by its Message ID or its position.
    pub(crate) async fn message(&self, id: &str) -> Result<MessageView, Error> {
        let (group, id) = (self.id.clone(), id.to_owned());
        self.api.find_message(view::FindMessage { group, id }).await
    }

    pub(crate) async fn receive(&self) -> Result<(), Error> {
        self.api
            .receive(view::Receive {
                group: Some(self.id.clone()),
            })
            .await
    }

    pub(crate) async fn outbox(&self, message: Option<&String>) -> Result<OutboxView, Error> {
        self.api
            .outbox(view::ReadOutbox {
                group: self.id.clone(),
                message: message.cloned(),
            })
            .await
    }

    /// Waits until the relay has everything that waits for it. Returns whether it has.
    pub(crate) async fn flush(&self) -> bool {
        let deadline = Instant::now() + FLUSH_TIMEOUT;
        while let Ok(outbox) = self.outbox(None).await {
            if outbox.copies == 0 || outbox.error.is_some() || Instant::now() >= deadline {
                return outbox.copies == 0;
            }
            sleep(POLL_INTERVAL / 5).await;
        }
        false
    }

    /// The next event of this group, or one that concerns all. Cancel safe.
    pub(crate) async fn next_event(&self) -> Event {
        loop {
            let event = self.api.next_event().await;
            if event.group().is_none_or(|group| group == self.id) {
                return event;
            }
        }
    }
}

/// Fails for a relay that will never be the right one; prints a note for any other error.
pub(crate) fn check_connection(error: Option<Error>, output: Output) -> Result<(), Failure> {
    match error {
        Some(error) if ["wrongKey", "noRelay", "version"].contains(&error.reason.as_str()) => {
            Err(error.into())
        }
        Some(error) => {
            output.warn(&error.into(), "retrying");
            Ok(())
        }
        None => Ok(()),
    }
}
