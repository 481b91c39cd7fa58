//! Reports why a reachable relay rejects a group's messages.

use std::time::Duration;

use sealpost_engine::group::{Engine, InboxState, RelayState, StoredMessage};
use sealpost_engine::tasks::idle;
use sealpost_engine::{net, relay_info};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use tokio::time::{sleep, timeout};

use super::Groups;
use super::relays::main_relay;
use crate::error::Error;
use crate::view::event::Event;
use crate::view::timeline::message_view;
use crate::view::{DeliveryState, MessageView, Obstacle, RelayCheck, RelayRejection, WaitingView};

/// How long [`check_relay`] waits for the relay to accept or reject the queued messages.
const PUSH_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

impl Groups {
    /// Publishes the changes of a group's relay state until its engine is gone.
    pub(super) fn follow_relay_state(&self, group: &str, engine: &Engine) {
        let (this, group) = (self.this.clone(), group.to_owned());
        let mut states = engine.watch_relay_state();
        states.mark_changed();
        self.context.tasks.spawn(async move {
            let mut last = (None, Vec::new());
            while idle(states.changed()).await.is_ok() {
                let Some(this) = this.upgrade() else { return };
                let state = states.borrow_and_update().clone();
                this.note_inbox(&group, state.inbox);
                let rejected = state.waiting.into_iter();
                let rejected = rejected.filter_map(|to| Some((to.member, to.rejection?)));
                let rejections = (state.rejection, rejected.collect());
                if rejections == last {
                    this.context.changed();
                } else {
                    last = rejections;
                    let group = group.clone();
                    this.context.publish(&Event::RelayState { group });
                }
            }
        });
    }

    fn note_inbox(&self, group: &str, inbox: InboxState) {
        let now_ms = self.context.now_ms();
        self.with(group, |group| {
            let since_ms = group.caught_up_at_ms.unwrap_or(now_ms);
            group.caught_up_at_ms = (inbox == InboxState::Current).then_some(since_ms);
        });
    }

    /// Returns whether a message was stored while catching up on the inbox, rather than live.
    pub(crate) fn is_backlog(&self, group: &str, stored_at_ms: u64) -> bool {
        let since_ms = self.with(group, |group| group.caught_up_at_ms).flatten();
        since_ms.is_none_or(|since_ms| stored_at_ms <= since_ms)
    }

    pub(crate) async fn check_relay(&self, group: &str) -> Result<RelayCheck, Error> {
        let engine = self.engine(group)?;
        Ok(check_relay(&main_relay(&engine)?, Some(&engine)).await)
    }
}

/// Queries a relay's status and, if `group` is given, whether it rejects that group's messages.
pub(crate) async fn check_relay(relay: &RelayAddress, group: Option<&Engine>) -> RelayCheck {
    let Ok(info) = relay_info(relay, None).await else {
        return RelayCheck::default();
    };
    let mut check = RelayCheck {
        is_proxied: net::is_proxied(relay.host()),
        uses_websocket: net::uses_websocket(relay.host()),
        ..RelayCheck::default()
    };
    if let Some(engine) = group {
        engine.refresh_relay_state().await;
        let _ = timeout(PUSH_TIMEOUT, until_answered(engine)).await;
        check.obstacle = obstacle(&engine.relay_state());
    }
    if let Some(info) = info {
        (check.is_private, check.full_inboxes) = (info.is_private, info.full_inboxes);
        let full = info.is_full.then_some(Obstacle {
            rejection: RelayRejection::RelayFull,
            name: None,
        });
        check.obstacle = check.obstacle.or(full);
    }
    check
}

/// Waits until the relay rejects a push or nothing is left to push. Rejections aren't persisted, so
/// a newly opened group only learns of them by pushing.
async fn until_answered(engine: &Engine) {
    while obstacle(&engine.relay_state()).is_none()
        && engine.pairing().join.is_none_or(|join| join.confirmed)
        && engine.outbox_copies().await.is_ok_and(|copies| copies > 0)
    {
        sleep(POLL_INTERVAL).await;
    }
}

fn obstacle(state: &RelayState) -> Option<Obstacle> {
    let own = state.rejection.map(|rejection| (rejection.into(), None));
    let mut others = waiting_views(state).into_iter();
    let other = others.find_map(|to| Some((to.rejection?, Some(to.name))));
    let (rejection, name) = own.or(other)?;
    Some(Obstacle { rejection, name })
}

pub(super) fn waiting_views(state: &RelayState) -> Vec<WaitingView> {
    // If the relay rejects the group's token, report that root cause instead of `NotRegistered`.
    let explain = |rejection| match rejection {
        Rejection::NotRegistered => state.rejection.unwrap_or(rejection),
        other => other,
    };
    let views = state.waiting.iter().map(|to| WaitingView {
        member: to.member.as_str().to_owned(),
        name: to.name.iter().map(|name| name.as_str()).collect(),
        has_manifest: to.has_manifest,
        rejection: to.rejection.map(explain).map(RelayRejection::from),
    });
    views.collect()
}

/// Builds message views, adding the relay's rejection to each recipient whose copy is still queued.
pub(super) fn views_with_rejections(
    engine: &Engine,
    rows: impl IntoIterator<Item = StoredMessage>,
) -> Vec<MessageView> {
    let waiting = waiting_views(&engine.relay_state());
    let mut views: Vec<_> = rows.into_iter().map(message_view).collect();
    let deliveries = views.iter_mut().flat_map(|view| &mut view.delivery);
    for copy in deliveries.flat_map(|delivery| &mut delivery.recipients) {
        if matches!(copy.state, DeliveryState::Waiting | DeliveryState::Sending) {
            let recipient = waiting.iter().find(|to| to.member == copy.member);
            copy.rejection = recipient.and_then(|to| to.rejection);
        }
    }
    views
}
