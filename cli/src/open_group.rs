//! The group that a command works with.

use std::time::Duration;

use sealpost_client::Error;
use sealpost_client::event::Event;
use sealpost_client::rpc::Connection;
use sealpost_client::view::{
    self, Freshness, GroupStatus, GroupView, MessageView, OutboxView, StatusReason,
};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::failure::{Exit, Failure};
use crate::invocation::{POLL_INTERVAL, poll_until};
use crate::output::Output;

/// How long a change may take to reach a relay that answers.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(10);

/// How long the reason for an end may come after the end.
const REASON_TIMEOUT: Duration = Duration::from_secs(2);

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

    /// The arguments of the commands that would drop unsent messages.
    pub(crate) fn dropping(&self, drop_unsent: bool) -> view::DropInGroup {
        let group = self.id.clone();
        view::DropInGroup { group, drop_unsent }
    }

    /// The arguments of the commands that find a message by its id.
    pub(crate) fn by_id(&self, id: &str) -> view::FindMessage {
        let (group, id) = (self.id.clone(), id.to_owned());
        view::FindMessage { group, id }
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

    /// The view of a group that is ending. The reason is known once the others have been told.
    pub(crate) async fn view_after_end(&self) -> Result<GroupView, Error> {
        self.flush().await;
        let has_reason = |view: &GroupView| view.status_reason.is_some_and(StatusReason::is_end);
        let deadline = Instant::now() + REASON_TIMEOUT;
        poll_until(self.api, deadline, || self.view(), has_reason).await
    }

    /// Why this device is no longer in the group, if it isn't and that can be read.
    pub(crate) async fn end_reason(&self) -> Option<StatusReason> {
        if self.view().await.ok()?.status != GroupStatus::NotJoined {
            return None;
        }
        end_reason(&self.view_after_end().await.ok()?)
    }

    /// A message by its Message ID or its position.
    pub(crate) async fn message(&self, id: &str) -> Result<MessageView, Error> {
        self.api.find_message(self.by_id(id)).await
    }

    pub(crate) async fn receive(&self) -> Result<(), Error> {
        self.api
            .receive(view::Receive {
                group: Some(self.id.clone()),
            })
            .await
    }

    /// Learns of the changes that wait on the relay, without starting downloads or timers.
    pub(crate) async fn read_inbox(&self) -> Result<Freshness, Error> {
        self.api.prepare_to_write(self.args()).await
    }

    /// Reads the inbox, and warns if that can't be finished.
    pub(crate) async fn prepare_to_write(&self) -> Result<(), Error> {
        match self.read_inbox().await? {
            Freshness::Overdue => self.output.note("not-caught-up", &Value::Null),
            Freshness::Offline => self.note_if_daemon_needed().await?,
            Freshness::Current => {}
        }
        Ok(())
    }

    /// Whether the group's only relay is the one in this computer's app or daemon, and neither runs.
    pub(crate) async fn needs_daemon(&self) -> Result<bool, Error> {
        self.api.needs_daemon(self.args()).await
    }

    pub(crate) async fn note_if_daemon_needed(&self) -> Result<(), Error> {
        if self.needs_daemon().await? {
            self.output.note("relay-needs-daemon", &Value::Null);
        }
        Ok(())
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
            // The rest is for a device that may never make room for it.
            if self
                .api
                .stalled_copies(self.args())
                .await
                .is_ok_and(|stalled| stalled >= outbox.copies)
            {
                return false;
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

/// Why this device is no longer in a group, if it isn't.
pub(crate) fn end_reason(view: &GroupView) -> Option<StatusReason> {
    let is_outside = view.status == GroupStatus::NotJoined;
    view.status_reason.filter(|why| is_outside && why.is_end())
}

/// Fails for a group in which nothing can arrive any more.
pub(crate) fn check_not_ended(view: &GroupView) -> Result<(), Failure> {
    end_reason(view).map_or(Ok(()), |reason| {
        Err(Failure::new("group-ended", Exit::Group).with("reason", json!(reason)))
    })
}

/// Keeps the last connection error until the relay is reached. The view has none during a retry.
pub(crate) fn track_connection(view: &GroupView, last: &mut Option<Error>) {
    if view.connection_error.is_some() || view.connection.state == view::ConnectionState::Connected
    {
        last.clone_from(&view.connection_error);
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
