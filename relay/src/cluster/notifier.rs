//! Notifies sessions on all relays of changes to inboxes, mailboxes and transfers.
//!
//! `NOTIFY` takes a lock that is held through the commit, which would undo group commit. So topics
//! are collected after their commit and sent together, in a transaction that nobody waits for. If
//! the relay dies in between, the others find the change with their next [sweep](Notifier::sweep).
//!
//! A notification carries no data and may come without a change. Subscribers read the database.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use rand_core::Rng as _;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::transfer::TransferId;
use tokio::sync::Notify;
use tokio_postgres::{Client, Error};

use crate::os::{lock, system_rng};

/// This keeps a `NOTIFY` payload below PostgreSQL's limit of 8,000 bytes.
const TOPICS_PER_PAYLOAD: usize = 120;

/// The maximum number of topics that [`Notifier::sweep`] checks in one query.
const SWEPT_AT_ONCE: usize = 4_096;

/// How long to wait for a test notification before forcing a round trip that would deliver it.
const PROBE_WAIT: Duration = Duration::from_secs(1);

/// Identifies an inbox, mailbox or transfer to subscribe to: a kind byte, then a zero-padded id.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub(super) struct Topic(pub(super) [u8; 33]);

impl Topic {
    const INBOX: u8 = 0;
    const WORMHOLE: u8 = 2;
    const PROBE: u8 = 4;

    fn new(kind: u8, id: &[u8]) -> Self {
        let mut bytes = [kind].into_iter().chain(id.iter().copied());
        Self(std::array::from_fn(|_| bytes.next().unwrap_or(0)))
    }

    pub(super) fn inbox(key: &NoisePublic) -> Self {
        Self::new(Self::INBOX, key.as_bytes())
    }

    pub(super) fn mailbox(id: &MailboxId) -> Self {
        Self::new(1, id.as_bytes())
    }

    pub(super) fn wormhole(number: u64) -> Self {
        Self::new(Self::WORMHOLE, &number.to_be_bytes())
    }

    pub(super) fn transfer(id: &TransferId) -> Self {
        Self::new(3, id.as_bytes())
    }

    fn as_wormhole(&self) -> Option<u64> {
        let [kind, id @ ..] = &self.0;
        let number = id.first_chunk().filter(|_| *kind == Self::WORMHOLE);
        number.copied().map(u64::from_be_bytes)
    }
}

struct Signal {
    is_pending: AtomicBool,
    notify: Arc<Notify>,
}

impl Signal {
    fn raise(&self) {
        self.is_pending.store(true, Ordering::SeqCst);
        self.notify.notify_one();
    }
}

pub(super) struct Notifier {
    /// A random id that prefixes this relay's notifications, so that it can ignore its own.
    sender: String,
    subscribers: Mutex<BTreeMap<Topic, Vec<Arc<Signal>>>>,
    outgoing: Mutex<BTreeSet<Topic>>,
    has_outgoing: Notify,
}

impl Notifier {
    pub(super) fn new() -> Arc<Self> {
        Arc::new(Self {
            sender: format!("{:016x}", system_rng().next_u64()),
            subscribers: Mutex::default(),
            outgoing: Mutex::default(),
            has_outgoing: Notify::new(),
        })
    }

    /// Subscribes `notify` to `topic`. A change is pending at first, to trigger an initial read.
    pub(super) fn subscribe(self: &Arc<Self>, topic: Topic, notify: Arc<Notify>) -> Subscription {
        let is_pending = AtomicBool::new(true);
        let signal = Arc::new(Signal { is_pending, notify });
        let mut subscribers = lock(&self.subscribers);
        let signals = subscribers.entry(topic).or_default();
        signals.reserve_exact(1);
        signals.push(Arc::clone(&signal));
        Subscription {
            notifier: Arc::clone(self),
            topic,
            signal,
        }
    }

    pub(super) fn is_subscribed(&self, topic: &Topic) -> bool {
        lock(&self.subscribers).contains_key(topic)
    }

    /// The wormhole mailbox of each connection of this relay that has one open.
    pub(super) fn open_wormholes(&self) -> Vec<u64> {
        let subscribers = lock(&self.subscribers);
        let range = subscribers.range(Topic::wormhole(0)..=Topic::wormhole(u64::MAX));
        let each = range.flat_map(|(topic, signals)| signals.iter().map(move |_| topic));
        each.filter_map(Topic::as_wormhole).collect()
    }

    /// Wakes local subscribers and queues a notification for other relays. Call it after a commit.
    pub(super) fn publish(&self, topics: &[Topic]) {
        if !topics.is_empty() {
            lock(&self.outgoing).extend(topics);
            self.has_outgoing.notify_one();
            self.wake(topics.iter().copied());
        }
    }

    /// Handles the payload of a notification.
    pub(super) fn receive(&self, payload: &str) {
        let foreign = payload
            .split_once(' ')
            .filter(|(from, _)| *from != self.sender);
        let bytes = foreign.and_then(|(_, topics)| hex::decode(topics).ok());
        let bytes = bytes.unwrap_or_default();
        self.wake(bytes.as_chunks().0.iter().copied().map(Topic));
    }

    fn wake(&self, topics: impl Iterator<Item = Topic>) {
        let subscribers = lock(&self.subscribers);
        let signals = topics.filter_map(|topic| subscribers.get(&topic));
        signals.flatten().for_each(|signal| signal.raise());
    }

    pub(super) fn wake_all(&self) {
        let subscribers = lock(&self.subscribers);
        subscribers
            .values()
            .flatten()
            .for_each(|signal| signal.raise());
    }

    /// Whether a notification from `other` reaches `control`. Behind a pooler in transaction mode it
    /// doesn't, because an idle client has no server session.
    pub(super) async fn can_listen(
        self: &Arc<Self>,
        control: &Client,
        other: Client,
    ) -> Result<bool, Error> {
        let id = system_rng().next_u64();
        let (channel, topic) = (
            format!("sealpost_probe_{id}"),
            Topic::new(Topic::PROBE, &id.to_be_bytes()),
        );
        let probe = self.subscribe(topic, Arc::default());
        probe.take();
        control.batch_execute(&format!("LISTEN {channel}")).await?;
        let payload = hex::encode(topic.0);
        let notify =
            format!("SET LOCAL synchronous_commit = off; NOTIFY {channel}, 'probe {payload}'");
        other.batch_execute(&notify).await?;
        let has_arrived = tokio::time::timeout(PROBE_WAIT, probe.changed())
            .await
            .is_ok();
        // A slow server delivers any pending notification before it answers this empty query.
        control.batch_execute("SELECT").await?;
        control
            .batch_execute(&format!("UNLISTEN {channel}"))
            .await?;
        Ok(has_arrived || probe.take())
    }

    /// Listens on the channel of the connection's schema.
    pub(super) async fn listen(control: &Client) -> Result<(), Error> {
        let listen = "DO $$ BEGIN EXECUTE 'LISTEN sealpost_' || md5(current_schema()); END $$";
        control.batch_execute(listen).await
    }

    /// Sends published topics to the other relays as they come. Returns only on a database error.
    pub(super) async fn keep_sending(&self, control: &Client) -> Result<(), Error> {
        let statement = control.prepare(NOTIFY).await?;
        loop {
            let payloads = self.take_payloads();
            if payloads.is_empty() {
                self.has_outgoing.notified().await;
            } else {
                control.execute(&statement, &[&payloads]).await?;
            }
        }
    }

    /// Sends the notifications that are still queued, before the relay stops.
    pub(super) async fn flush(&self, control: &Client) -> Result<(), Error> {
        control
            .execute(NOTIFY, &[&self.take_payloads()])
            .await
            .map(drop)
    }

    fn take_payloads(&self) -> Vec<String> {
        let topics = Vec::from_iter(std::mem::take(&mut *lock(&self.outgoing)));
        let payload = |topics: &[Topic]| {
            let bytes = Vec::from_iter(topics.iter().flat_map(|topic| topic.0));
            format!("{} {}", self.sender, hex::encode(bytes))
        };
        topics.chunks(TOPICS_PER_PAYLOAD).map(payload).collect()
    }

    /// Polls for missed notifications: wakes the subscribers of non-empty inboxes, and those of
    /// other topics that are listed in the `changes` table.
    pub(super) async fn sweep(&self, client: &deadpool_postgres::Client) -> Result<(), Error> {
        let query = "SELECT topic FROM unnest($1::bytea[]) AS watched (topic) WHERE CASE
            WHEN get_byte(topic, 0) = 0
            THEN (SELECT TRUE FROM recipients WHERE key = substring(topic FROM 2))
            ELSE (SELECT TRUE FROM changes WHERE changes.topic = watched.topic) END";
        let topics = Vec::from_iter(lock(&self.subscribers).keys().map(|topic| topic.0));
        for topics in topics.chunks(SWEPT_AT_ONCE) {
            let topics = Vec::from_iter(topics.iter().map(<[u8; 33]>::as_slice));
            let rows = client
                .query(&client.prepare_cached(query).await?, &[&topics])
                .await?;
            let found = rows
                .iter()
                .filter_map(|row| row.try_get::<_, &[u8]>(0).ok());
            self.wake(found.filter_map(|topic| topic.try_into().ok().map(Topic)));
        }
        Ok(())
    }

    /// Deletes rows of `changes` that are old enough for every relay to have polled several times.
    pub(super) async fn forget_changes(control: &Client) -> Result<(), Error> {
        let statement = "SET LOCAL synchronous_commit = off;
            DELETE FROM changes WHERE topic = ANY (ARRAY(SELECT topic FROM changes
            WHERE changed_at < now() - interval '30 seconds' FOR UPDATE SKIP LOCKED))";
        control.batch_execute(statement).await
    }
}

/// Sends the notifications. The `true` limits `set_config` to this transaction, like `SET LOCAL`.
const NOTIFY: &str = "SELECT set_config('synchronous_commit', 'off', true),
        pg_notify('sealpost_' || md5(current_schema()), payload)
    FROM unnest($1::text[]) AS payload";

/// A subscription to one topic. Dropping it unsubscribes.
pub(super) struct Subscription {
    notifier: Arc<Notifier>,
    topic: Topic,
    signal: Arc<Signal>,
}

impl Subscription {
    /// Returns and clears the change flag. Call it before reading, so that no change is missed.
    pub(super) fn take(&self) -> bool {
        self.signal.is_pending.swap(false, Ordering::SeqCst)
    }

    /// Sets the change flag again, for a caller that has read only part of the new data.
    pub(super) fn put_back(&self) {
        self.signal.is_pending.store(true, Ordering::SeqCst);
    }

    /// Waits until [`Self::take`] is true. Cancel safe.
    pub(super) async fn changed(&self) {
        while !self.take() {
            self.signal.notify.notified().await;
        }
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let mut subscribers = lock(&self.notifier.subscribers);
        if let Some(signals) = subscribers.get_mut(&self.topic) {
            signals.retain(|signal| !Arc::ptr_eq(signal, &self.signal));
            if signals.is_empty() {
                subscribers.remove(&self.topic);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn topics_reach_their_subscribers_on_another_relay_once() {
        let (sender, receiver) = (Notifier::new(), Notifier::new());
        let subscribe = |to: &Arc<Notifier>, number| {
            let subscription = to.subscribe(Topic::wormhole(number), Arc::default());
            assert!(subscription.take());
            subscription
        };
        let (own, last) = (subscribe(&sender, 0), subscribe(&receiver, 299));
        let other = subscribe(&receiver, 300);
        sender.publish(&Vec::from_iter((0..300).chain(0..300).map(Topic::wormhole)));
        assert!(own.take());
        let payloads = sender.take_payloads();
        assert_eq!(payloads.len(), 3);
        for payload in payloads
            .iter()
            .map(String::as_str)
            .chain(["", "x y", "x 00"])
        {
            assert!(payload.len() < 8_000);
            sender.receive(payload);
            receiver.receive(payload);
        }
        assert_eq!(
            [own.take(), last.take(), other.take()],
            [false, true, false]
        );
        assert_eq!(receiver.open_wormholes(), [299, 300]);
        drop(last);
        assert_eq!(receiver.open_wormholes(), [300]);
    }
}
