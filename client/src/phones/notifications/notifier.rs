//! Posts one phone's notifications. Each channel has its own schedule and loop, so a service that
//! hangs delays only its own notifications to this phone.

use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use futures_util::future::join3;
use sealpost_engine::link::{LinkContent, LinkName, Links, LinksError};
use sealpost_engine::net::{Posted, post_with_answer};
use sealpost_engine::tasks::{idle, timeout};
use sealpost_protocol::link::feed::{NotificationAnswer, PushOutcome};
use sealpost_protocol::web_push::{Post, TokenCache};
use tokio::sync::Notify;

use super::content::Recipient;
use super::is_linked;
use super::schedule::{Due, Schedule};
use super::targets::{Channel, Targets};
use crate::context::Context;
use crate::phones::Phones;
use crate::runtime::lock;

/// Fewer unopened notifications aren't stored, because each write vacuums `links.db`.
const UNOPENED_STORED_MIN: u32 = 3;

pub(super) struct Notifier {
    phones: Weak<Phones>,
    context: Arc<Context>,
    links: Links,
    phone: LinkName,
    /// As stored. `None` if the phone has never had a channel.
    targets: Mutex<Option<Targets>>,
    /// Held while the targets change, so that no change is lost.
    saving: tokio::sync::Mutex<()>,
    /// Indexed by [`Channel`], as is `wakers`.
    channels: [Mutex<ChannelState>; 2],
    wakers: [Notify; 2],
    test_requested: Notify,
}

#[derive(Default)]
struct ChannelState {
    schedule: Schedule,
    /// Why the service didn't accept the latest request.
    failure: Option<PushOutcome>,
    /// The status and reason that it gave. It chooses that text, so this is never logged.
    answer: Option<String>,
    token: TokenCache,
}

impl Notifier {
    pub(super) async fn load(
        phones: &Phones,
        links: &Links,
        phone: &LinkName,
    ) -> Result<Self, LinksError> {
        let stored = links.app_data(phone).await?;
        let targets = stored.as_deref().map(Targets::decode);
        let unopened = targets.as_ref().and_then(|targets| targets.unopened);
        let channels = Channel::ALL.map(|_| {
            Mutex::new(ChannelState {
                schedule: Schedule::with_unopened(unopened.unwrap_or_default()),
                ..ChannelState::default()
            })
        });
        Ok(Self {
            phones: phones.this.clone(),
            context: Arc::clone(&phones.context),
            links: links.clone(),
            phone: phone.clone(),
            targets: Mutex::new(targets),
            saving: tokio::sync::Mutex::default(),
            channels,
            wakers: Default::default(),
            test_requested: Notify::new(),
        })
    }

    /// Runs until it is aborted.
    pub(super) async fn run(self: Arc<Self>) {
        let tasks = &self.context.tasks;
        idle(join3(
            tasks.track(self.run_channel(Channel::Push)),
            tasks.track(self.run_channel(Channel::Ntfy)),
            tasks.track(self.answer_tests()),
        ))
        .await;
    }

    pub(super) fn targets(&self) -> Option<Targets> {
        lock(&self.targets).clone()
    }

    pub(super) fn failure(&self, channel: Channel) -> Option<PushOutcome> {
        self.channel(channel).failure
    }

    pub(super) fn answer(&self, channel: Channel) -> Option<String> {
        self.channel(channel).answer.clone()
    }

    /// Changes the targets, on disk first. A channel with a new URL starts afresh.
    pub(super) async fn change(&self, change: impl FnOnce(&mut Targets)) -> Result<(), LinksError> {
        let _saving = self.saving.lock().await;
        let old = self.targets().unwrap_or_default();
        let mut new = old.clone();
        change(&mut new);
        if new == old {
            return Ok(());
        }
        // Strings and lists of them always have a form in JSON.
        let bytes = serde_json::to_vec(&new).ok();
        self.links.set_app_data(&self.phone, bytes).await?;
        for channel in Channel::ALL {
            if new.url(channel) != old.url(channel) {
                *self.channel(channel) = ChannelState::default();
            }
        }
        *lock(&self.targets) = Some(new);
        self.context.changed();
        Ok(())
    }

    pub(super) fn handle_stored(&self, group: &str, positions: &RangeInclusive<u64>) {
        self.update_schedules(|schedule| {
            schedule.handle_stored(group, positions.clone(), self.context.now_ms());
        });
    }

    pub(super) fn handle_seen(&self, group: &str, position: u64) {
        self.update_schedules(|schedule| schedule.handle_seen(group, position));
    }

    /// Handles that the phone's page is on its screen, which ends the backoff of both channels.
    pub(super) async fn handle_looked(&self) {
        self.update_schedules(|schedule| schedule.handle_looked(self.context.now_ms()));
        self.wake();
        self.store_unopened().await;
    }

    /// If this fails, the next notification or look tries again.
    async fn store_unopened(&self) {
        let store = |targets: &mut Targets| {
            let channels = self.active_channels();
            let counts = channels.map(|channel| self.channel(channel).schedule.unopened());
            targets.unopened = counts.max().filter(|count| *count >= UNOPENED_STORED_MIN);
        };
        let _ = self.change(store).await;
    }

    /// Calls `update` for each channel that is on.
    pub(super) fn update_schedules(&self, update: impl Fn(&mut Schedule)) {
        for channel in self.active_channels() {
            update(&mut self.channel(channel).schedule);
        }
    }

    /// Makes the loops poll their schedules.
    pub(super) fn wake(&self) {
        self.wakers.iter().for_each(Notify::notify_one);
    }

    /// Starts a test whose outcome goes to the phone. Requests that wait are merged.
    pub(super) fn request_test(&self) {
        self.test_requested.notify_one();
    }

    /// Posts a test at once, unless the service has asked for a pause.
    pub(super) async fn test(&self, channel: Channel) -> PushOutcome {
        if self
            .channel(channel)
            .schedule
            .is_paused(self.context.now_ms())
        {
            return PushOutcome::RateLimited;
        }
        self.post(channel, None)
            .await
            .unwrap_or(PushOutcome::NotSubscribed)
    }

    async fn run_channel(&self, channel: Channel) {
        loop {
            let due = self.channel(channel).schedule.poll(self.context.now_ms());
            if let Some(due) = due {
                if self.post(channel, Some(&due)).await.is_none() {
                    self.channel(channel).schedule.handle_skipped(&due);
                }
                self.store_unopened().await;
                continue;
            }
            let wait_ms = self
                .channel(channel)
                .schedule
                .timeout_ms(self.context.now_ms());
            let wait = wait_ms.map_or(Duration::MAX, Duration::from_millis);
            timeout(wait, self.wakers[channel as usize].notified()).await;
        }
    }

    async fn answer_tests(&self) {
        loop {
            idle(self.test_requested.notified()).await;
            let channel = self.active_channels().next().unwrap_or(Channel::Push);
            let outcome = self.test(channel).await;
            let body = NotificationAnswer::PushTested { outcome }.encode();
            // Without an answer, the user can repeat the test.
            let _ = self
                .links
                .send(&self.phone, LinkContent::Message, body, None)
                .await;
        }
    }

    /// Posts a notification, or a test if `due` is `None`. Returns `None` if there is none to post.
    async fn post(&self, channel: Channel, due: Option<&Due>) -> Option<PushOutcome> {
        let targets = self.targets()?;
        let url = targets.url(channel)?;
        let (mut posted, answer) = match self.request(channel, &targets, due).await? {
            Ok(mut request) => {
                let now_ms = self.context.now_ms();
                self.channel(channel).token.reuse(&mut request, now_ms);
                post_with_answer(&request, now_ms).await
            }
            Err(outcome) => (Posted::new(outcome, None), None),
        };
        // ntfy's topics don't expire, so its 404 means a wrong address.
        if channel == Channel::Ntfy && posted.outcome == PushOutcome::Gone {
            posted.outcome = PushOutcome::Refused;
        }
        tracing::debug!(outcome = %posted.outcome.code(), "posted a notification for a phone");
        if self.targets()?.url(channel) == Some(url) {
            self.record(channel, due, posted, answer);
        }
        if posted.outcome == PushOutcome::Gone {
            // If this fails, the next notification gets the same answer.
            let _ = self.change(|targets| targets.end_subscription(url)).await;
        }
        Some(posted.outcome)
    }

    async fn request(
        &self,
        channel: Channel,
        targets: &Targets,
        due: Option<&Due>,
    ) -> Option<Result<Post, PushOutcome>> {
        let phones = self.phones.upgrade()?;
        let recipient = Recipient {
            phones: &phones,
            links: &self.links,
            phone: self.links.info(&self.phone).filter(is_linked)?,
            targets,
        };
        let notification = match due {
            Some(due) => recipient.notification(due).await?,
            None => recipient.test_notification(),
        };
        Some(recipient.request(channel, &notification))
    }

    fn record(&self, channel: Channel, due: Option<&Due>, posted: Posted, answer: Option<String>) {
        // Whether the host is allowed follows from the current list, which may change.
        let is_kept = !matches!(
            posted.outcome,
            PushOutcome::Accepted | PushOutcome::HostNotAllowed
        );
        let mut state = self.channel(channel);
        state
            .schedule
            .handle_posted(due, posted, self.context.now_ms());
        state.failure = is_kept.then_some(posted.outcome);
        state.answer = answer;
        drop(state);
        self.context.changed();
    }

    fn active_channels(&self) -> impl Iterator<Item = Channel> {
        let targets = self.targets().unwrap_or_default();
        Channel::ALL
            .into_iter()
            .filter(move |channel| targets.url(*channel).is_some())
    }

    fn channel(&self, channel: Channel) -> MutexGuard<'_, ChannelState> {
        lock(&self.channels[channel as usize])
    }
}
