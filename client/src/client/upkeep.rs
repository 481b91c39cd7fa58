//! The client's background tasks, which run after state changes and on timers.

use std::sync::{Arc, Weak};
use std::time::Duration;

use sealpost_engine::group::Engine;
use sealpost_engine::tasks::{idle, pause};
use sealpost_protocol::control_message::DeviceInfo;
use tokio::time::sleep;

use super::{Client, device_states, unlocking};

/// The shortest time between two refreshes.
const REFRESH_INTERVAL: Duration = Duration::from_millis(50);

const TICK: Duration = Duration::from_secs(1);

/// The time between checks of this computer's IP addresses and of the members.
const CHECK_INTERVAL_MS: u64 = 5_000;

/// The number of ticks between attempts to open a database that another process has locked.
const TICKS_PER_REOPENING: u32 = 3;

/// A gap between two ticks that is longer than this means that the computer was suspended.
const SUSPEND_THRESHOLD_MS: u64 = 30_000;

/// Spawns the background tasks, which exit once the client is dropped.
pub(super) fn spawn(client: &Arc<Client>) {
    let tasks = &client.context.tasks;
    let (this, mut changes) = (Arc::downgrade(client), client.context.watch());
    tasks.spawn(async move {
        while idle(changes.changed()).await.is_ok() {
            let Some(client) = this.upgrade() else { return };
            client.refresh().await;
            drop(client);
            pause(REFRESH_INTERVAL).await;
        }
    });
    let (this, mut discovery) = (
        Arc::downgrade(&client.context),
        client.context.setup.discovery.clone(),
    );
    tokio::spawn(async move {
        loop {
            discovery.changed().await;
            let Some(context) = this.upgrade() else {
                return;
            };
            context.changed();
        }
    });
    tasks.spawn(tick(Arc::downgrade(client)));
    if client.context.is_resident() {
        let changes = client.context.watch();
        tasks.spawn(device_states::follow(Arc::downgrade(client), changes));
        tokio::spawn(unlocking::follow_keychain(Arc::downgrade(client)));
    }
    // This has its own task because each attempt waits for a database lock and would delay `tick`.
    let this = Arc::downgrade(client);
    tokio::spawn(async move {
        loop {
            sleep(TICK * TICKS_PER_REOPENING).await;
            let Some(client) = this.upgrade() else { return };
            client.reopen_groups().await;
        }
    });
}

async fn tick(this: Weak<Client>) {
    let (mut last_ms, mut checked_ms) = (None, None);
    while let Some(client) = this.upgrade() {
        let now_ms = client.context.now_ms();
        let slept = last_ms
            .replace(now_ms)
            .is_some_and(|last| now_ms.saturating_sub(last) > SUSPEND_THRESHOLD_MS);
        if slept {
            // After a system suspend, the connections are dead and the timers are overdue.
            for (_, engine) in client.groups.engines() {
                engine.wake();
                engine.reconnect();
            }
        }
        // The engine emits no event when capabilities change or an invitation expires.
        for group in client.groups.all() {
            group.devices.poll_capabilities().await;
            group.invitations.close_if_expired().await;
        }
        client.relay.refresh_stats();
        if checked_ms.is_none_or(|at_ms| now_ms.abs_diff(at_ms) >= CHECK_INTERVAL_MS) {
            checked_ms = Some(now_ms);
            client.retry_relay().await;
            client.refresh_addresses().await;
            client.groups.all().iter().for_each(|group| group.poll());
            client.poll_members().await;
        }
        drop(client);
        pause(TICK).await;
    }
}

impl Client {
    /// Runs the work that state changes have deferred, such as clean-up and sending device info.
    pub(crate) async fn refresh(&self) {
        let _refreshing = self.refreshing.lock().await;
        self.codes.end_stale_invitation();
        for group in self.groups.all() {
            group.issues.dismiss_stale().await;
        }
        self.groups.save_ends().await;
        self.groups.delete_copies_of_joined_groups();
        // Only the app and the daemon send device info. A CLI command doesn't load the phones or
        // the relay, so it would wrongly report that there are none.
        if self.context.is_resident() {
            for group in self.groups.ids() {
                // After a failure, the next refresh tries again.
                let _ = self.update_hosting(&group).await;
            }
            let hosted = self.relay.users(&self.groups);
            let info = |group: &str, engine: &Engine| {
                let relay = engine.relay().filter(|_| hosted.contains(group));
                let phones = self.phones.listed_in(group)?;
                let key = relay.map(|relay| *relay.public_key());
                let public = key.and_then(|key| self.relay.outside_ip_address(key));
                let info = DeviceInfo::new(key, phones.iter().map(|phone| phone.name.as_str()));
                let ids = phones.iter().filter_map(|phone| phone.id).collect();
                Some(info.with_public_address(public).with_phone_ids(ids))
            };
            for group in self.groups.all() {
                group.devices.publish(info).await;
            }
            self.phones.wake_feed();
        }
    }

    /// Reloads the members' protection and issues, which change without an event.
    pub(super) async fn poll_members(&self) {
        for group in self.groups.all() {
            group.devices.read_protection().await;
            group.issues.read_members().await;
        }
    }

    pub(crate) async fn reopen_groups(&self) {
        self.groups.reopen_held().await;
        // The relay's address may have changed while another process had the groups locked.
        self.follow_address().await;
    }
}
