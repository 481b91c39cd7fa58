//! The writer's access to the wormhole tables.
//!
//! It runs the rules of [`crate::wormhole`] inside the writer's transaction, and answers only after
//! the writer has committed. Only id counters and statistics are kept in memory.
//!
//! Invariants:
//! - a failed transaction's changes to the statistics are discarded;
//! - answers and messages are sent in the order in which the commands arrived.

use rusqlite::{Connection, Transaction};
use tokio::sync::oneshot;

use super::inboxes::SharedInboxes;
use super::wormhole_transaction::SqlTransaction;
use super::wormholes::{Seat, SharedWormholes};
use super::{StoreError, StoreOpenError};
use crate::limits::charged_bytes;
use crate::os::system_rng;
use crate::store::sql::SqlError;
use crate::wormhole::{Answer, AppId, Notice, Outcome, Request, Rules, Side};

/// Statements that are kept prepared; the rules use about forty.
const STATEMENTS_KEPT: usize = 96;

/// One command of a connection, or a pass of pruning.
pub(super) enum WormholeCommand {
    /// Is waited for.
    Ask {
        who: (AppId, Side),
        request: Request,
        seat: std::sync::Arc<Seat>,
        answer: oneshot::Sender<Result<Answer<Outcome>, StoreError>>,
    },
    /// Is waited for; the answer is whether there may be more to prune.
    Prune {
        /// When the endpoint opened, in Unix milliseconds.
        started_ms: u64,
        answer: oneshot::Sender<Result<bool, StoreError>>,
    },
}

impl WormholeCommand {
    /// Whether it may make the store larger.
    fn is_addition(&self) -> bool {
        match self {
            Self::Ask { request, .. } => !matches!(
                request,
                Request::List | Request::Release(_) | Request::Retire(..) | Request::Close(..)
            ),
            Self::Prune { .. } => false,
        }
    }

    /// Whether it does something where nothing may be added. What is there can be opened, or
    /// nobody could fetch it and say that it is done.
    fn works_without_room(&self) -> bool {
        let is_message = matches!(
            self,
            Self::Ask {
                request: Request::Add(..),
                ..
            }
        );
        !is_message
    }

    fn bytes(&self) -> usize {
        match self {
            Self::Ask {
                request: Request::Add(_, message),
                ..
            } => usize::try_from(message.bytes()).unwrap_or(usize::MAX),
            Self::Ask { .. } | Self::Prune { .. } => 0,
        }
    }

    /// Answers that it can't be done.
    pub(super) fn fail(self, error: StoreError) {
        match self {
            Self::Ask { answer, .. } => {
                let _ = answer.send(Err(error));
            }
            Self::Prune { answer, .. } => {
                let _ = answer.send(Err(error));
            }
        }
    }
}

/// A command that was run, and is told once the commit is done.
pub(super) struct Kept {
    pub(super) command: WormholeCommand,
    pub(super) done: Done,
}

/// What it came to.
pub(super) enum Done {
    Asked(Answer<Outcome>, Option<Notice>),
    Pruned(bool),
}

/// The commands that share one transaction.
#[derive(Default)]
pub(super) struct WormholeBatch {
    commands: std::collections::VecDeque<(WormholeCommand, Rules, u64)>,
    bytes: usize,
    /// Nothing may be added just now.
    is_without_room: bool,
    kept: Vec<Kept>,
    /// The counters before the first of them.
    before: Option<Counters>,
}

impl WormholeBatch {
    pub(super) fn add(&mut self, command: (WormholeCommand, Rules, u64)) {
        self.bytes = self.bytes.saturating_add(command.0.bytes());
        self.commands.push_back(command);
    }

    pub(super) fn len(&self) -> usize {
        self.commands.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.commands.is_empty()
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Commands that may make the store larger.
    pub(super) fn additions(&self) -> usize {
        if self.is_without_room {
            return 0;
        }
        let additions = self
            .commands
            .iter()
            .filter(|(command, ..)| command.is_addition());
        additions.count()
    }

    /// Answers the messages, and keeps what does something where nothing may be added.
    pub(super) fn without_additions(self, error: StoreError) -> Self {
        let mut rest = Self {
            is_without_room: true,
            ..Self::default()
        };
        for (command, rules, now_ms) in self.commands {
            if command.works_without_room() {
                rest.add((command, rules, now_ms));
            } else {
                command.fail(error);
            }
        }
        rest
    }

    /// Answers all of them.
    pub(super) fn fail(self, error: StoreError) {
        for kept in self.kept {
            kept.command.fail(error);
        }
        for (command, ..) in self.commands {
            command.fail(error);
        }
    }
}

/// What is stored, in numbers.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub(crate) struct WormholeSums {
    /// Mailboxes.
    pub(crate) mailboxes: u64,
    /// Messages in them.
    pub(crate) messages: u64,
    /// Bytes of those.
    pub(crate) bytes: u64,
}

/// What was given out and what is there.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Counters {
    pub(crate) stats: WormholeSums,
    pub(super) next_arrival: u64,
    next_number: u64,
}

impl Counters {
    /// Gives out numbers and arrivals from `first` on.
    pub(crate) const fn starting_at(first: u64, stats: WormholeSums) -> Self {
        Self {
            stats,
            next_arrival: first,
            next_number: first,
        }
    }

    pub(super) fn take_number(&mut self) -> u64 {
        let number = self.next_number;
        self.next_number = number.saturating_add(1);
        number
    }

    pub(super) fn take_arrival(&mut self) -> u64 {
        let arrival = self.next_arrival;
        self.next_arrival = arrival.saturating_add(1);
        arrival
    }

    pub(super) fn add_mailbox(&mut self) {
        self.stats.mailboxes = self.stats.mailboxes.saturating_add(1);
    }

    pub(super) fn remove_mailbox(&mut self) {
        self.stats.mailboxes = self.stats.mailboxes.saturating_sub(1);
    }

    pub(super) fn add_message(&mut self, bytes: u64) {
        self.stats.messages = self.stats.messages.saturating_add(1);
        self.stats.bytes = self.stats.bytes.saturating_add(bytes);
    }

    pub(super) fn remove(&mut self, messages: u64, bytes: u64) {
        self.stats.messages = self.stats.messages.saturating_sub(messages);
        self.stats.bytes = self.stats.bytes.saturating_sub(bytes);
    }

    /// What it counts against the bounds of the whole relay.
    fn charged(&self) -> u64 {
        let WormholeSums {
            mailboxes,
            messages,
            bytes,
        } = self.stats;
        charged_bytes(mailboxes.saturating_add(messages), bytes)
    }
}

/// The writer's part.
pub(super) struct WormholeTable {
    counters: Counters,
}

impl WormholeTable {
    /// Counts what is there.
    pub(super) fn load(connection: &Connection) -> Result<Self, StoreOpenError> {
        connection.set_prepared_statement_cache_capacity(STATEMENTS_KEPT);
        let number = |sql: &str| connection.query_row(sql, [], |row| row.get::<_, u64>(0));
        let stats = WormholeSums {
            mailboxes: number("SELECT count(*) FROM wormhole_mailboxes")?,
            messages: number("SELECT coalesce(sum(messages), 0) FROM wormhole_mailboxes")?,
            bytes: number("SELECT coalesce(sum(bytes), 0) FROM wormhole_mailboxes")?,
        };
        let last_arrival = number("SELECT coalesce(max(arrival), 0) FROM wormhole_messages")?;
        let last_number = number(
            "SELECT max(coalesce((SELECT max(id) FROM wormhole_mailboxes), 0),
                coalesce((SELECT max(id) FROM wormhole_nameplates), 0))",
        )?;
        Ok(Self {
            counters: Counters {
                stats,
                next_arrival: last_arrival.saturating_add(1),
                next_number: last_number.saturating_add(1),
            },
        })
    }

    pub(super) fn charged(&self) -> u64 {
        self.counters.charged()
    }

    pub(super) fn stats(&self) -> WormholeSums {
        self.counters.stats
    }

    /// Runs the commands of a batch in the open transaction. Those that aren't run when
    /// something fails stay in the batch, to be answered.
    pub(super) fn apply(
        &mut self,
        transaction: &Transaction<'_>,
        batch: &mut WormholeBatch,
        (shared, inboxes): (&SharedWormholes, &SharedInboxes),
    ) -> Result<(), SqlError> {
        batch.before = Some(self.counters);
        while let Some((command, rules, now_ms)) = batch.commands.pop_front() {
            let mut tables = SqlTransaction {
                sql: &**transaction,
                counters: &mut self.counters,
                take_room: &mut |bytes| inboxes.lock().take_wormhole_room(bytes),
                is_without_room: batch.is_without_room,
            };
            let done = match &command {
                WormholeCommand::Ask { who, request, .. } => {
                    let who = (&who.0, &who.1);
                    rules
                        .run(&mut tables, who, request.clone(), now_ms, &mut system_rng())
                        .map(|(answer, notice)| Done::Asked(answer, notice))
                }
                WormholeCommand::Prune { started_ms, .. } => {
                    let current = (*started_ms, shared.stats().1);
                    let noted = rules.note_current(&mut tables, current, now_ms);
                    noted
                        .and_then(|()| rules.prune(&mut tables, &shared.opened(), now_ms))
                        .map(Done::Pruned)
                }
            };
            match done {
                Ok(done) => batch.kept.push(Kept { command, done }),
                Err(error) => {
                    batch.commands.push_front((command, rules, now_ms));
                    return Err(error);
                }
            }
        }
        Ok(())
    }

    /// Tells what a commit has made durable.
    pub(super) fn committed(
        &self,
        batch: WormholeBatch,
        shared: &SharedWormholes,
        inboxes: &SharedInboxes,
    ) {
        if batch.kept.is_empty() {
            return;
        }
        inboxes.lock().set_wormhole_charge(self.charged());
        shared.publish(batch.kept, self.stats());
    }

    /// Takes back what a transaction that failed has counted, and says so to everybody.
    pub(super) fn failed(
        &mut self,
        mut batch: WormholeBatch,
        error: StoreError,
        inboxes: &SharedInboxes,
    ) {
        if let Some(before) = batch.before.take() {
            self.counters.stats = before.stats;
            inboxes.lock().set_wormhole_charge(self.charged());
        }
        batch.fail(error);
    }
}
