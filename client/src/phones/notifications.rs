//! Notifies phones whose page is closed, by Web Push or through an ntfy topic.
//!
//! This file connects the feed to one [`notifier`] for each phone. [`schedule`] decides when it
//! posts, [`content`] what, and [`targets`] holds where.
//!
//! Invariants:
//! - The feed never waits for a push service.
//! - Only messages that were stored since the profile was opened are notified, so a restart
//!   repeats nothing.
//! - Only the window and the phone itself cancel a notification. The group's read position doesn't,
//!   because scripts and other phones move it too. Nor does the window, for a message that is
//!   addressed to the phone.
//! - Only the phone's own `seen` or `read` shows that it has looked. Its page sends them only while
//!   it is visible.
//! - A notifier stops when its link ends or the profile is locked.

mod commands;
mod content;
mod notifier;
mod schedule;
mod targets;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use sealpost_engine::link::{LinkInfo, LinkName, LinkState, Links};
use sealpost_protocol::link::feed::{NotificationAnswer, NotificationRequest, PushOutcome};
use tokio_util::task::AbortOnDropHandle;

use self::notifier::Notifier;
use self::targets::Channel;
use super::Phones;
use super::feed::Asked;
use crate::error::{Error, ErrorCode};
use crate::view::PhoneNotifications;

#[derive(Default)]
pub(super) struct Notifiers {
    running: BTreeMap<LinkName, (Arc<Notifier>, AbortOnDropHandle<()>)>,
    /// The positions that aren't scheduled yet, by group. The groups open before the links, and
    /// what they fetch in between must not be missed.
    stored: BTreeMap<String, RangeInclusive<u64>>,
    /// By group, the position up to which the window has shown the messages.
    read_in_window: BTreeMap<String, u64>,
}

impl Notifiers {
    pub(super) fn handle_stored(&mut self, group: &str, position: u64) {
        let first = self
            .stored
            .get(group)
            .map_or(position, |earlier| *earlier.start());
        self.stored.insert(group.to_owned(), first..=position);
    }

    pub(super) fn handle_deleted(&mut self, group: &str) {
        self.stored.remove(group);
        self.read_in_window.remove(group);
        for (notifier, _) in self.running.values() {
            notifier.update_schedules(|schedule| schedule.handle_deleted(group));
        }
    }

    fn read_in_window(&self, group: &str) -> u64 {
        self.read_in_window.get(group).copied().unwrap_or(0)
    }

    fn get(&self, phone: &LinkName) -> Option<Arc<Notifier>> {
        self.running
            .get(phone)
            .map(|(notifier, _)| Arc::clone(notifier))
    }
}

impl Phones {
    /// Keeps a notifier running for each linked phone, and passes the new messages to them.
    pub(super) async fn update_notifiers(&self, links: &Links, phones: &[LinkInfo]) {
        for phone in phones {
            // After a failure, the feed's next pass tries again.
            let _ = self.notifier(links, phone).await;
        }
        let Notifiers {
            running, stored, ..
        } = &mut self.state().notifiers;
        let count = running.len();
        running.retain(|phone, _| links.info(phone).as_ref().is_some_and(is_linked));
        if running.len() < count {
            self.context.changed();
        }
        for (notifier, _) in running.values() {
            for (group, positions) in &*stored {
                notifier.handle_stored(group, positions);
            }
            // Also without new messages, because timers stand still while the computer sleeps.
            notifier.wake();
        }
        stored.clear();
    }

    /// Whether this computer has muted a group, or all notifications.
    pub(super) fn is_muted(&self, group: &str) -> bool {
        self.groups.is_muted(group)
            || self.context.preferences().muted_until_ms > Some(self.context.now_ms())
    }

    /// Cancels the notifications about the messages up to `position` that are for the whole group.
    pub(crate) fn handle_read_in_window(&self, group: &str, position: u64) {
        let all = &mut self.state().notifiers.read_in_window;
        let read = all.entry(group.to_owned()).or_default();
        *read = position.max(*read);
    }

    /// Handles a phone's request; `None` if it has to wait.
    pub(super) async fn act_on_notifications(
        &self,
        asked: &Asked<'_>,
        request: NotificationRequest,
    ) -> Option<()> {
        if !is_linked(asked.phone) {
            return Some(());
        }
        let notifier = self.notifier(asked.links, asked.phone).await.ok()?;
        match request {
            NotificationRequest::Push { subscription } => {
                notifier
                    .change(|targets| targets.subscribe(subscription))
                    .await
                    .ok()?;
            }
            NotificationRequest::Seen { group, position } => {
                if asked.known.contains(&group) {
                    notifier.handle_seen(&group, position);
                }
                notifier.handle_looked().await;
            }
            NotificationRequest::TestPush if asked.has_room => notifier.request_test(),
            NotificationRequest::TestPush => return None,
        }
        Some(())
    }

    /// The `notifications` state of a phone, or `None` if it has never had a channel.
    pub(super) fn notifications_state(&self, phone: &LinkName) -> Option<NotificationAnswer> {
        let (view, trouble) = self.notification_status(phone)?;
        Some(NotificationAnswer::Notifications {
            push: view.push,
            ntfy: view.ntfy.is_some(),
            trouble,
            push_answer: view.push_answer,
            ntfy_answer: view.ntfy_answer,
            ntfy_topic: view.ntfy,
        })
    }

    /// How a phone is notified, and what keeps one of its channels from working.
    fn notification_status(
        &self,
        phone: &LinkName,
    ) -> Option<(PhoneNotifications, Option<PushOutcome>)> {
        let notifier = self.state().notifiers.get(phone)?;
        let targets = notifier.targets()?;
        let unusable = match &targets.push {
            Some(push) => self.subscription(push).err(),
            None => targets.gone.is_some().then_some(PushOutcome::Gone),
        };
        let failure = Channel::ALL
            .into_iter()
            .find_map(|channel| notifier.failure(channel));
        let trouble = unusable.or(failure);
        let view = PhoneNotifications {
            phone: self.state().settings.id_of(phone.as_str()).to_owned(),
            push: targets.push.is_some(),
            ntfy: targets.topic().map(|topic| topic.to_shown()),
            trouble: trouble.map(PushOutcome::code),
            push_answer: notifier.answer(Channel::Push),
            ntfy_answer: notifier.answer(Channel::Ntfy),
        };
        Some((view, trouble))
    }

    /// The URL of a phone's ntfy topic. A link that has ended has none.
    pub(super) async fn ntfy_topic(
        &self,
        links: &Links,
        phone: &LinkInfo,
    ) -> Result<Option<String>, Error> {
        if !is_linked(phone) {
            return Ok(None);
        }
        let targets = self.notifier(links, phone).await?.targets();
        Ok(targets.and_then(|targets| targets.ntfy))
    }

    /// Gives a phone's new link the topic of its previous one.
    pub(super) async fn restore_ntfy_topic(
        &self,
        links: &Links,
        phone: &LinkInfo,
        url: String,
    ) -> Result<(), Error> {
        let notifier = self.notifier(links, phone).await?;
        Ok(notifier.change(|targets| targets.ntfy = Some(url)).await?)
    }

    /// Returns a phone's notifier, which is started on first use.
    async fn notifier(&self, links: &Links, phone: &LinkInfo) -> Result<Arc<Notifier>, Error> {
        if !is_linked(phone) {
            return Err(ErrorCode::PhoneUnknown.into());
        }
        if let Some(notifier) = self.state().notifiers.get(&phone.name) {
            return Ok(notifier);
        }
        let loaded = Arc::new(Notifier::load(self, links, &phone.name).await?);
        let mut state = self.state();
        if state.links.is_none() {
            return Err(ErrorCode::Closed.into());
        }
        let entry = state.notifiers.running.entry(phone.name.clone());
        let (notifier, _) = entry.or_insert_with(|| {
            let task = self.context.tasks.spawn(Arc::clone(&loaded).run());
            (loaded, AbortOnDropHandle::new(task))
        });
        self.context.changed();
        Ok(Arc::clone(notifier))
    }
}

pub(super) fn is_linked(phone: &LinkInfo) -> bool {
    !matches!(phone.state, LinkState::Pairing(_) | LinkState::Ended(_))
}
