//! The states of a group's devices, which draw on the group, the embedded relay and the phones.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use sealpost_engine::group::{GroupRelay, RelayKind};
use sealpost_engine::tasks::{idle, pause};
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use super::Client;
use crate::error::{Error, ErrorCode};
use crate::groups::{LocalRelay, WaitingHere};
use crate::profile::settings::GROUPS_ON_RELAY_HERE;
use crate::view::timeline::Content;
use crate::view::{DeliveryState, DeviceStates, FindMessage, MessageView, RecipientView};

/// The shortest time between two refreshes, and the longest to which a slow one extends it.
const PAUSE_MIN: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(2);

/// A pause is this many times as long as the refresh before it, so that bursts aren't slowed down.
const PAUSE_FACTOR: u32 = 20;

/// No event reports a confirmation, so refreshes are repeated. The interval doubles while idle.
const RECHECK_MIN: Duration = Duration::from_millis(500);
const RECHECK_MAX: Duration = Duration::from_secs(10);

/// Keeps the states current for the subscribers, until the client is gone.
pub(super) async fn follow(this: Weak<Client>, mut changes: watch::Receiver<()>) {
    let mut recheck = RECHECK_MIN;
    loop {
        recheck = match timeout(recheck, idle(changes.changed())).await {
            Ok(_) => RECHECK_MIN,
            Err(_) => RECHECK_MAX.min(recheck * 2),
        };
        let Some(client) = this.upgrade() else { return };
        let start = Instant::now();
        client.refresh_all_states().await;
        drop(client);
        pause((start.elapsed() * PAUSE_FACTOR).clamp(PAUSE_MIN, PAUSE_MAX)).await;
    }
}

impl Client {
    /// Works out the states of a group's members and of the own phones that see it.
    pub(crate) async fn device_states(&self, group: &str) -> Result<DeviceStates, Error> {
        let mut states = self.refresh_states(group).await?;
        states.devices.extend(self.phones.load_states(group).await?);
        Ok(states)
    }

    /// Like [`Self::device_states`], but returns what was last found.
    pub(crate) fn last_device_states(&self, group: &str) -> DeviceStates {
        let open = self.groups.get(group);
        let mut states = open.map(|open| open.presence.states()).unwrap_or_default();
        states.devices.extend(self.phones.states(group));
        states
    }

    /// Returns, by position, the recipients that can get `messages` only while this computer is on.
    pub(crate) async fn waiting_here(
        &self,
        group: &str,
        messages: &[MessageView],
    ) -> Result<BTreeMap<u64, Vec<RecipientView>>, Error> {
        let mut open = Vec::new();
        for message in messages {
            // A receipt for an offer says nothing about its files.
            let has_files = matches!(message.content, Content::Files(_));
            let recipients = message.delivery.iter().flat_map(|all| &all.recipients);
            let lacking = recipients.filter(|to| has_files || to.delivered_at_ms.is_none());
            open.extend(lacking.map(|to| (message.position, to)));
        }
        // Only a copy on a relay needs a closer look, and only if that may be the embedded one.
        let mut here = WaitingHere::new();
        if open
            .iter()
            .any(|(_, to)| to.state == DeliveryState::OnRelay)
        {
            let (group, local) = (self.groups.get(group)?, self.local_relay(group)?);
            if local.key.is_some() {
                here = group.presence.waiting_here(&local).await?;
            }
        }
        let mut found = BTreeMap::<_, Vec<_>>::new();
        for (position, to) in open {
            let mut members = here.get(&position).into_iter().flatten();
            if matches!(to.state, DeliveryState::Waiting | DeliveryState::Sending)
                || members.any(|id| id.as_str() == to.member)
            {
                found.entry(position).or_default().push(to.clone());
            }
        }
        Ok(found)
    }

    /// Like [`Self::waiting_here`], for one message.
    pub(crate) async fn waits_here(&self, args: FindMessage) -> Result<Vec<RecipientView>, Error> {
        let FindMessage { group, id } = args.clone();
        let conversation = &self.groups.get(&group)?.conversation;
        let message = match conversation.find(args).await {
            // Only the outbox has it. That doesn't say which relay a copy is on.
            Err(error) if error.code == ErrorCode::MessageUnknown => {
                let mut open = conversation
                    .delivery(Some(&id))
                    .await?
                    .ok_or(error)?
                    .recipients;
                let may_be_here = self.local_relay(&group)?.key.is_some();
                let awaited = conversation.confirmation(&id).await?.awaited;
                open.retain(|to| {
                    awaited.contains(&to.name)
                        && (may_be_here || to.state != DeliveryState::OnRelay)
                });
                return Ok(open);
            }
            found => found?,
        };
        let found = self.waiting_here(&group, &[message]).await?;
        Ok(found.into_values().flatten().collect())
    }

    pub(super) async fn refresh_all_states(&self) {
        for group in self.groups.ids() {
            // After a failure, the last states remain until the next round.
            let _ = self.refresh_states(&group).await;
        }
    }

    async fn refresh_states(&self, group: &str) -> Result<DeviceStates, Error> {
        let (open, local) = (self.groups.get(group)?, self.local_relay(group)?);
        let listed = self.groups.engine(group)?.relays().relays;
        let is_members = |relay: &GroupRelay| relay.kind == RelayKind::Hosted && !relay.is_own;
        // A command has no connections, but it can test whether a member's relay answers.
        let relays = if self.context.is_resident() {
            Some(listed)
        } else if local.key.is_none() && listed.iter().any(is_members) {
            Some(self.groups.probe_relays(group, None).await?.relays)
        } else {
            None
        };
        let (presence, relays) = (&open.presence, relays.as_deref());
        presence.refresh(&local, relays, &open.devices).await
    }

    fn local_relay(&self, group: &str) -> Result<LocalRelay, Error> {
        let is_home_here = self.context.setting(GROUPS_ON_RELAY_HERE).contains(group);
        let (listed, running) = (self.groups.engine(group)?.relays(), self.relay.public_key());
        let own = listed.relays.into_iter().find(|relay| {
            relay.is_own || Some(relay.key) == running || (relay.is_home && is_home_here)
        });
        Ok(LocalRelay {
            key: own.map(|own| own.key),
            holdings: Arc::clone(&self.relay) as _,
        })
    }
}
