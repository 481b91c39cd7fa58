//! Wormhole mailboxes in PostgreSQL, with the same rules and SQL as in SQLite.
//!
//! Each connection keeps a cursor into its mailbox, and reads new messages when it is notified. It
//! therefore never sees a message that is acknowledged and deleted before that read.
//!
//! A command locks its mailbox before it allocates an arrival number, so a cursor skips no message.
//! Adding and retiring messages lock only that mailbox, while creating or deleting a mailbox or a
//! nameplate excludes all other commands.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use async_trait::async_trait;

use super::connection::Primary;
use super::database::Database;
use super::notifier::{Subscription, Topic};
use super::totals::{Kind, Tally, Totals};
use super::transaction::{Mode, Transaction};
use crate::config::Config;
use crate::limits::WORMHOLE_QUEUE_BYTES_MAX;
use crate::os::{lock, system_rng};
use crate::store::sql::{self, Sql, values};
use crate::store::wormhole_transaction::{Replay, SqlTransaction, replay};
use crate::store::{
    Counters, Interruption, Live, StoreError, WormholeClient, WormholeStore, WormholeSums,
};
use crate::wormhole::{Answer, AppId, Message, Notice, Outcome, Request, Rules, SIDES_MAX, Side};

const ALL: &str = "wormholes";
const END: u64 = i64::MAX.cast_unsigned();

#[derive(Clone)]
pub(super) struct ClusterWormholes {
    database: Arc<Database>,
    total_bytes_max: u64,
    /// Held by whoever locks all wormholes, so that those who wait take no connections.
    turn: Arc<tokio::sync::Mutex<()>>,
}

impl ClusterWormholes {
    pub(super) fn new(database: &Arc<Database>, config: &Config) -> Arc<Self> {
        Arc::new(Self {
            database: Arc::clone(database),
            total_bytes_max: config.store.total_bytes_max,
            turn: Arc::default(),
        })
    }
}

/// Runs `rule` on the tables, and counts what it changes. Also returns an arrival that is above
/// every message's so far, and below every later one's.
fn apply<T>(
    transaction: &Transaction<'_>,
    total_bytes_max: u64,
    rule: impl FnOnce(&mut SqlTransaction<'_>) -> sql::Result<T>,
) -> sql::Result<(T, u64)> {
    let (totals, first) = (Totals::read(transaction)?, transaction.draw_numbers()?);
    let mut counters = Counters::starting_at(first, totals.wormholes);
    let result = rule(&mut SqlTransaction {
        sql: transaction,
        counters: &mut counters,
        take_room: &mut |bytes| totals.charged() + bytes <= total_bytes_max,
        is_without_room: false,
    })?;
    transaction.count(
        Kind::Wormholes,
        Tally::from(counters.stats) - totals.wormholes.into(),
    );
    Ok((result, first + 1))
}

#[async_trait]
impl WormholeStore for ClusterWormholes {
    fn connect(&self) -> Box<dyn WormholeClient> {
        Box::new(ClusterClient {
            wormholes: self.clone(),
            opened: None,
            queue: VecDeque::new(),
            is_overrun: false,
        })
    }

    async fn replay(&self, mailbox: u64, range: (u64, u64)) -> Result<Replay, StoreError> {
        Ok(self
            .database
            .read(move |sql| replay(sql, mailbox, range))
            .await?)
    }

    async fn prune(&self, rules: Rules, moments: (u64, u64)) -> Result<bool, StoreError> {
        let ((started_ms, now_ms), bytes_max) = (moments, self.total_bytes_max);
        let opened = self.database.notifier.open_wormholes();
        let pruning = self.database.write(move |transaction| {
            transaction.lock(ALL, 0)?;
            // Each relay keeps the mailboxes of its own connections alive.
            let touch = "UPDATE wormhole_mailboxes SET touched_ms = $2 WHERE id = ANY ($1)";
            let numbers = Vec::from_iter(opened.iter().map(|number| number.cast_signed()));
            transaction.wait(
                transaction
                    .client
                    .execute(touch, &[&numbers, &now_ms.cast_signed()]),
            )?;
            apply(transaction, bytes_max, |tables| {
                rules.note_current(tables, (started_ms, opened.len() as u64), now_ms)?;
                rules.prune(tables, &BTreeSet::new(), now_ms)
            })
        });
        Ok(pruning.await?.0)
    }

    fn stats(&self) -> (WormholeSums, u64) {
        let openings = self.database.notifier.open_wormholes().len() as u64;
        (lock(&self.database.stats).totals.wormholes, openings)
    }
}

/// What has happened in a mailbox since a cursor.
struct News {
    replay: Replay,
    is_crowded: bool,
}

impl News {
    /// Reads on until there is no more, or `bytes_max` is reached.
    fn read(sql: &dyn Sql, (mailbox, cursor): (u64, u64), bytes_max: u64) -> sql::Result<Self> {
        let mut all = replay(sql, mailbox, (cursor, END))?;
        while all.has_more && all.messages.iter().map(Message::bytes).sum::<u64>() < bytes_max {
            let more = replay(sql, mailbox, (all.next, END))?;
            all.messages.extend(more.messages);
            (all.next, all.has_more) = (more.next, more.has_more);
        }
        let query = "SELECT count(*) > ?2 FROM wormhole_sides WHERE mailbox = ?1";
        Ok(Self {
            replay: all,
            is_crowded: sql.value(query, values![mailbox, SIDES_MAX])?,
        })
    }
}

/// The mailbox that a connection has open.
struct Opened {
    primary: Arc<Primary>,
    mailbox: u64,
    /// The messages below this arrival have been queued.
    cursor: u64,
    is_crowded: bool,
    changes: Subscription,
    /// Whether a change is still to be read.
    is_behind: bool,
}

struct ClusterClient {
    wormholes: ClusterWormholes,
    opened: Option<Opened>,
    queue: VecDeque<Live>,
    is_overrun: bool,
}

impl ClusterClient {
    fn enqueue(&mut self, News { replay, is_crowded }: News) {
        if let Some(opened) = &mut self.opened {
            let messages = replay.messages.into_iter().map(Arc::new);
            self.queue.extend(messages.map(Live::Message));
            (opened.cursor, opened.is_behind) = (replay.next, replay.has_more);
            if is_crowded && !replay.has_more && !std::mem::replace(&mut opened.is_crowded, true) {
                self.queue.push_back(Live::Crowded);
            }
        }
    }

    async fn read_news(&mut self, bytes_max: u64) -> sql::Result<()> {
        if let Some(opened) = &self.opened {
            let (database, position) = (&self.wormholes.database, (opened.mailbox, opened.cursor));
            let read = move |sql: &Transaction<'_>| News::read(sql, position, bytes_max);
            let news = database.transact(&opened.primary, Mode::Read, read).await?;
            self.enqueue(news);
        }
        Ok(())
    }

    fn open(&mut self, primary: Arc<Primary>, mailbox: u64, cursor: u64) {
        let notifier = &self.wormholes.database.notifier;
        self.opened = Some(Opened {
            primary,
            mailbox,
            cursor,
            is_crowded: false,
            changes: notifier.subscribe(Topic::wormhole(mailbox), Arc::default()),
            is_behind: false,
        });
    }
}

fn lock_for(transaction: &Transaction<'_>, request: &Request) -> sql::Result<()> {
    match request {
        Request::Add(mailbox, _) | Request::Retire(mailbox, _) => {
            transaction.lock_shared(ALL, 0)?;
            transaction.lock("wormhole", mailbox.cast_signed())
        }
        _ if locks_all(request) => transaction.lock(ALL, 0),
        _ => Ok(()),
    }
}

const fn locks_all(request: &Request) -> bool {
    use Request::{Add, Bind, List, Retire};
    !matches!(request, Add(..) | Retire(..) | Bind(_) | List)
}

#[async_trait]
impl WormholeClient for ClusterClient {
    async fn ask(
        &mut self,
        (app, side): (AppId, Side),
        request: Request,
        (rules, now_ms): (Rules, u64),
    ) -> Result<Answer<Outcome>, StoreError> {
        let (database, bytes_max) = (
            Arc::clone(&self.wormholes.database),
            self.wormholes.total_bytes_max,
        );
        let (primary, position) = match &self.opened {
            Some(opened) => (
                Arc::clone(&opened.primary),
                Some((opened.mailbox, opened.cursor)),
            ),
            None => (database.primary()?, None),
        };
        let turn = Arc::clone(&self.wormholes.turn);
        let _turn = match locks_all(&request) {
            true => Some(turn.lock().await),
            false => None,
        };
        let asking = database.transact(&primary, Mode::Write, move |transaction| {
            lock_for(transaction, &request)?;
            let read = |position| News::read(transaction, position, WORMHOLE_QUEUE_BYTES_MAX);
            let news = position.map(read).transpose()?;
            let ((answer, notice), cursor) = apply(transaction, bytes_max, |tables| {
                rules.run(tables, (&app, &side), request, now_ms, &mut system_rng())
            })?;
            match &notice {
                Some(Notice::Added(added)) => transaction.publish(Topic::wormhole(added.mailbox)),
                Some(Notice::Crowded { mailbox }) => transaction.publish(Topic::wormhole(*mailbox)),
                None => {}
            }
            Ok::<_, StoreError>((news, answer, notice, cursor))
        });
        let (news, answer, notice, cursor) = asking.await?;
        if let Some(news) = news {
            self.is_overrun |= news.replay.has_more;
            self.enqueue(news);
        }
        // Its own message is queued here, because the other side may retire it at once.
        if let (Some(Notice::Added(added)), Some(opened)) = (notice, &mut self.opened) {
            self.queue.push_back(Live::Message(Arc::new(added.message)));
            opened.cursor = cursor;
        }
        match &answer {
            Ok(Outcome::Opened(opening)) => {
                self.open(primary, opening.number, opening.replay_below)
            }
            Ok(Outcome::Closed) => self.opened = None,
            _ => {}
        }
        Ok(answer)
    }

    async fn catch_up(&mut self) {
        let _ = self.read_news(WORMHOLE_QUEUE_BYTES_MAX).await;
    }

    fn try_next(&mut self) -> Option<Result<Live, Interruption>> {
        match self.is_overrun {
            true => Some(Err(Interruption::QueueFull)),
            false => self.queue.pop_front().map(Ok),
        }
    }

    async fn next(&mut self) -> Result<Live, Interruption> {
        loop {
            if let Some(live) = self.try_next() {
                return live;
            }
            let Some(opened) = &mut self.opened else {
                return std::future::pending().await;
            };
            if !opened.is_behind {
                opened.changes.changed().await;
                opened.is_behind = true;
            }
            let read = Box::pin(self.read_news(0)).await;
            read.map_err(|_| Interruption::StoreLost)?;
        }
    }
}
