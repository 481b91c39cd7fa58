//! Builds a notification from what is stored at the moment of sending. Whatever was deleted, muted
//! or unshared while it waited is therefore left out.

use sealpost_engine::group::{Engine, StoredMessage};
use sealpost_engine::link::{LinkInfo, Links};
use sealpost_engine::system_rng;
use sealpost_protocol::link::feed::{PushOutcome, PushSettings, Show};
use sealpost_protocol::web_push::{Notification, Post, PushHosts, Subscription};

use super::schedule::Due;
use super::targets::{Channel, Targets};
use crate::notification::words::words;
use crate::notification::{NEW_MESSAGES_MAX, NewMessage, Subject, summarize};
use crate::phones::Phones;
use crate::texts::{Catalogue, CurrentCatalogue, Language, PRODUCT_NAME};
use crate::view::NotificationPrivacy;

/// A phone that is about to be notified.
pub(super) struct Recipient<'a> {
    pub(super) phones: &'a Phones,
    pub(super) links: &'a Links,
    pub(super) phone: LinkInfo,
    pub(super) targets: &'a Targets,
}

impl Recipient<'_> {
    /// Returns `None` if no overdue message calls for a notification, or the group can't be read.
    pub(super) async fn notification(&self, due: &Due) -> Option<Notification> {
        let engine = self.phones.groups.engine(&due.group).ok()?;
        let mut rows = self.waiting(&engine, due).await?;
        let positions: Vec<u64> = rows.iter().map(|row| row.position).collect();
        let offers = engine.file_offers(positions.clone()).await.ok()?;
        let details = engine.details(positions).await.ok()?;
        rows.retain(|row| {
            details
                .get(&row.position)
                .is_some_and(|one| one.passed_on_by.is_none())
        });
        if rows.first()?.position > due.overdue || !self.follows(&due.group) {
            return None;
        }
        // A notification can't be withdrawn, so its text would outlive the timer.
        let has_timer = details.get(&rows.last()?.position)?.expires_at_ms.is_some();
        let privacy = match self.targets.push.as_ref().map(|push| push.show) {
            Some(Show::Text) if !has_timer => NotificationPrivacy::WhoAndText,
            Some(Show::Text | Show::Names) => NotificationPrivacy::Who,
            _ => NotificationPrivacy::Nothing,
        };
        let messages = rows
            .into_iter()
            .map(|row| NewMessage::new(&due.group, row, &offers));
        let summary = summarize(privacy, messages)?;
        let subject = Subject::Group(due.group.clone());
        let name = engine.group_name().unwrap_or_default();
        let words = words(self.catalogue(), privacy, &subject, &name, &summary);
        Some(Notification::new(
            &words.title,
            &words.body,
            Some(&due.group),
        ))
    }

    pub(super) fn test_notification(&self) -> Notification {
        Notification::new(
            PRODUCT_NAME,
            &self.catalogue().text("notification-test"),
            None,
        )
    }

    /// Builds a channel's request. ntfy's isn't encrypted, so it has nothing of `notification`.
    pub(super) fn request(
        &self,
        channel: Channel,
        notification: &Notification,
    ) -> Result<Post, PushOutcome> {
        match channel {
            Channel::Push => {
                let push = self
                    .targets
                    .push
                    .as_ref()
                    .ok_or(PushOutcome::NotSubscribed)?;
                let now_ms = self.phones.context.now_ms();
                self.phones
                    .subscription(push)?
                    .post(notification, now_ms, &mut system_rng())
            }
            Channel::Ntfy => {
                let topic = self.targets.topic().ok_or(PushOutcome::NotSubscribed)?;
                let text = self.catalogue().text("notification-new-message");
                Ok(topic.post(&text, self.phones.page_url(&self.phone).as_deref()))
            }
        }
    }

    /// The newest waiting messages that this phone may see, unless it wrote them or the window has
    /// shown them. One that is addressed to it counts even then.
    async fn waiting(&self, engine: &Engine, due: &Due) -> Option<Vec<StoredMessage>> {
        let limit = due.positions.clone().take(NEW_MESSAGES_MAX).count();
        let viewer = self.phones.viewer(&self.phone.name);
        let rows = viewer.messages_before(engine, Some(due.positions.end() + 1), limit);
        let mut rows = rows.await.ok()?;
        let is_own =
            |row: &StoredMessage| self.phones.has_marked(self.links, &self.phone.name, row);
        rows.retain(|row| due.positions.contains(&row.position) && !is_own(row));
        let positions = rows.iter().map(|row| row.position).collect();
        let addressed = engine.participants(positions).await.ok()?;
        let read = self.phones.state().notifiers.read_in_window(&due.group);
        rows.retain(|row| row.position > read || addressed.contains_key(&row.position));
        Some(rows)
    }

    /// Whether the phone sees a group, and neither it nor this computer has muted that.
    fn follows(&self, group: &str) -> bool {
        let mut muted_on_phone = self.targets.push.iter().flat_map(|push| &push.muted);
        let is_muted = self.phones.is_muted(group) || muted_on_phone.any(|muted| muted == group);
        !is_muted && self.phones.state().sharing(&self.phone.name).shows(group)
    }

    /// The texts in the phone's language, or in this computer's if the phone has named none.
    fn catalogue(&self) -> &'static Catalogue {
        match &self.targets.push {
            Some(push) => CurrentCatalogue::new(Language::for_tag(&push.language)).get(),
            None => self.phones.context.catalogue(),
        }
    }
}

impl Phones {
    /// Checks a subscription against the current list of hosts. An unreadable list allows none.
    pub(super) fn subscription(&self, push: &PushSettings) -> Result<Subscription, PushOutcome> {
        let hosts = PushHosts::parse(&self.state().settings.allowed_push_hosts());
        Subscription::new(push, &hosts.map_err(|_| PushOutcome::HostNotAllowed)?)
    }
}
