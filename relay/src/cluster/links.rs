//! Link mailboxes in PostgreSQL. Each request loads its mailbox and runs the rules of
//! [`crate::mailbox`] on an index that holds only that one.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use sealpost_protocol::limit::LINK_MAILBOX_LIFE_MS;
use sealpost_protocol::link::key::{Direction, MailboxId};

use super::connection::Primary;
use super::database::Database;
use super::notifier::{Subscription, Topic};
use super::totals::{Kind, Tally, Totals};
use super::transaction::{Mode, Transaction};
use crate::backend::{Links, Place};
use crate::config::Config;
use crate::limits::charged_bytes;
use crate::mailbox::{
    Change, Claimed, DirectionHead, EnvelopeDigest, Going, MailboxAccess, MailboxIndex,
    MailboxSums, Making, Page, PageIndex, Refusal, Stored,
};
use crate::os::lock;
use crate::store::sql::{self, Sql, SqlError, values};
use crate::store::{
    MailboxError, MailboxWatch, PutRoom, SharedMailboxes, StoreError, WatchEnd, WatchFeed,
    WatchRefusal, mailbox_rows,
};

/// How long other relays can learn that a mailbox was erased.
const ERASED_KEPT_MS: u64 = 600_000;

pub(super) struct ClusterLinks {
    database: Arc<Database>,
    total_bytes_max: u64,
    /// Only for its watches; its index stays empty.
    watches: SharedMailboxes,
}

impl ClusterLinks {
    pub(super) fn new(database: &Arc<Database>, config: &Config) -> Arc<Self> {
        Arc::new(Self {
            database: Arc::clone(database),
            total_bytes_max: config.store.total_bytes_max,
            watches: SharedMailboxes::new(MailboxIndex::new()),
        })
    }

    /// Applies a `rule` that stores no envelope and reads only its mailbox.
    async fn change<T: Send + 'static>(
        &self,
        id: MailboxId,
        now_ms: u64,
        rule: impl FnOnce(&mut MailboxIndex) -> Result<T, Refusal> + Send + 'static,
    ) -> Result<T, MailboxError> {
        let applying = self.apply(id, Bytes::new(), now_ms, |index, _| Ok(rule(index)));
        applying.await
    }

    /// Runs `rule` under the mailbox's lock, and writes what it changes, even if it refuses.
    /// `envelope` is the one that it may store.
    async fn apply<T: Send + 'static>(
        &self,
        id: MailboxId,
        envelope: Bytes,
        now_ms: u64,
        rule: impl FnOnce(&mut MailboxIndex, &Transaction<'_>) -> sql::Result<Result<T, Refusal>>
        + Send
        + 'static,
    ) -> Result<T, MailboxError> {
        let writing = self.database.write(move |transaction| {
            transaction.lock_id("mailbox", id.as_bytes())?;
            let mut index = load(transaction, id)?;
            let before = Tally::from(index.sums());
            let result = rule(&mut index, transaction)?;
            for change in index.take_changes() {
                mailbox_rows::write(transaction, &change, &envelope)?;
                note(transaction, &change, now_ms)?;
            }
            transaction.count(Kind::Links, Tally::from(index.sums()) - before);
            Ok::<_, StoreError>(result)
        });
        Ok(writing.await??)
    }

    async fn try_claim(
        &self,
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> Result<Claimed, MailboxError> {
        let claiming = self.apply(access.mailbox, Bytes::new(), now_ms, move |index, sql| {
            let all = Totals::read(sql)?.links.mailboxes;
            let others = all.saturating_sub(index.sums().mailboxes);
            let making = match making {
                Making::Below(max) => Making::Below(max.saturating_sub(others)),
                closed => closed,
            };
            index.number_from(sql.draw_numbers()?);
            Ok(index.claim(&access, making, now_ms))
        });
        claiming.await
    }

    /// The mailboxes that were last used at `until_ms` or before.
    async fn unused_since(&self, until_ms: u64) -> Result<Vec<MailboxId>, StoreError> {
        let reading = self.database.read(move |transaction| {
            let query = "SELECT mailbox FROM mailboxes WHERE touched_ms <= ?1";
            let id = |row: sql::Row<'_>| row.get(0).map(MailboxId::from_bytes);
            Ok(transaction.sql().all(query, values![until_ms], id)?)
        });
        reading.await
    }

    async fn remove_expired(&self, now_ms: u64) -> Result<usize, MailboxError> {
        let expired = self
            .unused_since(now_ms.saturating_sub(LINK_MAILBOX_LIFE_MS))
            .await?;
        for id in expired.iter().copied() {
            let expire = move |index: &mut MailboxIndex| {
                index.expire(id, now_ms);
                Ok(())
            };
            self.change(id, now_ms, expire).await?;
        }
        Ok(expired.len())
    }
}

fn load(sql: &dyn Sql, id: MailboxId) -> sql::Result<MailboxIndex> {
    mailbox_rows::load(sql, Some(id))
}

/// Lets the watches on every relay learn of a change.
fn note(transaction: &Transaction<'_>, change: &Change, now_ms: u64) -> sql::Result<()> {
    if let Change::Stored { mailbox, .. }
    | Change::Pruned { mailbox, .. }
    | Change::Gone { mailbox, .. } = change
    {
        transaction.publish(Topic::mailbox(mailbox));
    }
    if let Change::Gone {
        number,
        going: Going::Erased,
        ..
    } = change
    {
        let statement = "INSERT INTO erased_mailboxes VALUES (?1, ?2)";
        transaction.run(statement, values![number, now_ms])?;
    }
    Ok(())
}

#[async_trait]
impl Links for ClusterLinks {
    async fn claim(
        &self,
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> Result<Claimed, MailboxError> {
        let claimed = self.try_claim(access, making, now_ms).await;
        // Mailboxes that are over take no place from a new one.
        if claimed == Err(Refusal::RelayFull.into()) && self.remove_expired(now_ms).await? > 0 {
            return self.try_claim(access, making, now_ms).await;
        }
        claimed
    }

    async fn page_index(
        &self,
        (access, direction): Place,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<PageIndex, MailboxError> {
        let loading = self.database.read(move |sql| load(sql, access.mailbox));
        let index = loading.await.map_err(StoreError::from)?;
        Ok(index.page(&access, direction, bounds, now_ms)?)
    }

    async fn page(
        &self,
        (access, direction): Place,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<Page, MailboxError> {
        let reading = self.database.read(move |sql| {
            let page = match load(sql, access.mailbox)?.page(&access, direction, bounds, now_ms) {
                Ok(page) => page,
                Err(refusal) => return Ok(Err(refusal)),
            };
            let envelopes = match page.range() {
                Some(range) => mailbox_rows::envelopes(sql, (page.number, direction), range)?,
                None => Vec::new(),
            };
            Ok::<_, StoreError>(Ok(page.to_page(envelopes)))
        });
        Ok(reading.await??)
    }

    async fn store(
        &self,
        (access, direction): Place,
        (sequence, envelope): (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> Result<Stored, MailboxError> {
        let (digest, bytes_max) = (EnvelopeDigest::of(&envelope)?, self.total_bytes_max);
        let storing = self.apply(access.mailbox, envelope, now_ms, move |index, sql| {
            let (_room, charge) = (room, charged_bytes(1, digest.bytes().into()));
            let has_room = Totals::read(sql)?.charged() + charge <= bytes_max;
            Ok(index.put(&access, direction, (sequence, digest), || has_room, now_ms))
        });
        storing.await
    }

    async fn prune(
        &self,
        (access, direction): Place,
        through: u64,
        now_ms: u64,
    ) -> Result<DirectionHead, MailboxError> {
        let prune =
            move |index: &mut MailboxIndex| index.prune(&access, direction, through, now_ms);
        self.change(access.mailbox, now_ms, prune).await
    }

    async fn erase(&self, access: MailboxAccess, now_ms: u64) -> Result<(), MailboxError> {
        let erase = move |index: &mut MailboxIndex| index.erase(&access, now_ms);
        self.change(access.mailbox, now_ms, erase).await
    }

    async fn retain(&self, known: &[MailboxId], now_ms: u64) -> Result<(), MailboxError> {
        let all = self.unused_since(i64::MAX.cast_unsigned()).await?;
        for id in all.into_iter().filter(|id| !known.contains(id)) {
            let forget = move |index: &mut MailboxIndex| {
                index.forget(id);
                Ok(())
            };
            self.change(id, now_ms, forget).await?;
        }
        Ok(())
    }

    async fn watch(
        &self,
        (access, direction): Place,
        watches_max: usize,
        now_ms: u64,
    ) -> Result<Result<MailboxWatch, WatchRefusal>, StoreError> {
        let (database, id) = (Arc::clone(&self.database), access.mailbox);
        let changes = database
            .notifier
            .subscribe(Topic::mailbox(&id), Arc::default());
        changes.take();
        let primary = database.primary()?;
        let index = database
            .transact(&primary, Mode::Read, move |sql| load(sql, id))
            .await?;
        let page = match index.page(&access, direction, (u64::MAX, 0), now_ms) {
            Ok(page) => page,
            Err(refusal) => return Ok(Err(refusal.into())),
        };
        let follower = Follower {
            database,
            primary,
            changes,
            place: (id, direction),
            number: page.number,
        };
        let follow = |feed| follower.run(feed);
        Ok(self
            .watches
            .watch_with((id, direction), page.head, watches_max, follow))
    }

    async fn is_expired(&self, id: MailboxId, now_ms: u64) -> Result<Option<bool>, StoreError> {
        let (primary, id) = (self.database.primary()?, id.as_bytes().as_slice());
        let until_ms = now_ms.saturating_sub(LINK_MAILBOX_LIFE_MS).cast_signed();
        let query = "SELECT touched_ms <= $2 FROM mailboxes WHERE mailbox = $1";
        let rows = self
            .database
            .query(&primary, query, &[&id, &until_ms])
            .await?;
        Ok(rows.first().and_then(|row| row.try_get(0).ok()))
    }

    async fn expire(&self, now_ms: u64, due_ms: u64) {
        let _ = self.remove_expired(due_ms).await;
        let statement = "DELETE FROM erased_mailboxes WHERE erased_ms < ?1";
        let before_ms = now_ms.saturating_sub(ERASED_KEPT_MS);
        let _ = self
            .database
            .write(move |sql| sql.run(statement, values![before_ms]))
            .await;
    }

    fn stats(&self) -> (MailboxSums, u64) {
        (
            lock(&self.database.stats).totals.links,
            self.watches.watches(),
        )
    }

    fn end_watches(&self) {
        self.watches.close();
    }
}

/// Reads a watched direction again at every notification.
struct Follower {
    database: Arc<Database>,
    primary: Arc<Primary>,
    changes: Subscription,
    place: (MailboxId, Direction),
    /// Tells the mailbox from a later one with the same id.
    number: u64,
}

impl Follower {
    async fn run(self, mut feed: WatchFeed) {
        let ((id, direction), number) = (self.place, self.number);
        let read = move |transaction: &Transaction<'_>| {
            let index = load(transaction, id)?;
            if let Some(mailbox) = index.get(&id).filter(|one| one.number() == number) {
                return Ok(Ok(mailbox.head(direction)));
            }
            let query = "SELECT EXISTS (SELECT FROM erased_mailboxes WHERE id = ?1)";
            Ok::<_, SqlError>(match transaction.sql().value(query, values![number])? {
                true => Err(WatchEnd::Erased),
                false => Err(WatchEnd::Expired),
            })
        };
        loop {
            self.changes.changed().await;
            let state = self
                .database
                .transact(&self.primary, Mode::Read, read)
                .await;
            match state.unwrap_or(Err(WatchEnd::Stopping)) {
                Ok(head) => feed.update(head),
                Err(end) => return feed.end(end),
            }
        }
    }
}
