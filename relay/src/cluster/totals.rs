//! The cluster's storage totals, which are updated in the same transactions as the data.
//!
//! One row would make every commit wait for the one before it, so each server process adds to one
//! of 64 rows. A limit on a total can therefore be exceeded by the transactions that are in
//! progress at the same time: by one batch for each other relay.
//!
//! A transaction updates its row last, so it never waits for another lock while it holds that one.

use std::ops::Sub;

use crate::limits::charged_bytes;
use crate::mailbox::MailboxSums;
use crate::store::sql::{Result, Row, Sql};
use crate::store::{Sums, WormholeSums};

/// Sums the totals for each [`Kind`], in the form that [`Totals::set`] takes.
pub(super) const READ: &str = "SELECT kind, sum(containers)::bigint, sum(items)::bigint,
    sum(bytes)::bigint FROM totals GROUP BY kind";

/// Adds to the totals. The parameters are a [`Kind`] and the three numbers of a [`Tally`].
pub(super) const ADD: &str = "INSERT INTO totals VALUES ($1, pg_backend_pid() % 64, $2, $3, $4)
    ON CONFLICT (kind, stripe) DO UPDATE SET containers = totals.containers + $2,
        items = totals.items + $3, bytes = totals.bytes + $4";

#[derive(Clone, Copy)]
pub(super) enum Kind {
    Inboxes = 0,
    Links = 1,
    Wormholes = 2,
}

/// Three counts, or changes to them: inboxes or mailboxes, the messages in those, and their bytes.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub(super) struct Tally(pub(super) [i64; 3]);

impl Tally {
    pub(super) fn of(containers: u64, items: u64, bytes: u64) -> Self {
        Self([containers, items, bytes].map(u64::cast_signed))
    }
}

impl Sub for Tally {
    type Output = Self;

    fn sub(self, Self([containers, items, bytes]): Self) -> Self {
        Self([self.0[0] - containers, self.0[1] - items, self.0[2] - bytes])
    }
}

impl From<Sums> for Tally {
    fn from(sums: Sums) -> Self {
        Self::of(sums.inboxes, sums.blobs, sums.bytes)
    }
}

impl From<MailboxSums> for Tally {
    fn from(sums: MailboxSums) -> Self {
        Self::of(sums.mailboxes, sums.envelopes, sums.bytes)
    }
}

impl From<WormholeSums> for Tally {
    fn from(sums: WormholeSums) -> Self {
        Self::of(sums.mailboxes, sums.messages, sums.bytes)
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Totals {
    pub(super) inboxes: Sums,
    pub(super) links: MailboxSums,
    pub(super) wormholes: WormholeSums,
}

impl Totals {
    pub(super) fn read(sql: &dyn Sql) -> Result<Self> {
        let mut totals = Self::default();
        sql.each(READ, &[], &mut |row| totals.set(row))?;
        Ok(totals)
    }

    /// Builds the totals from the rows that [`READ`] returns.
    pub(super) fn of_rows(rows: &[tokio_postgres::Row]) -> Result<Self> {
        let mut totals = Self::default();
        rows.iter().try_for_each(|row| totals.set(Row(row)))?;
        Ok(totals)
    }

    fn set(&mut self, row: Row<'_>) -> Result<()> {
        let kind: i64 = row.get(0)?;
        let tally: [i64; 3] = [row.get(1)?, row.get(2)?, row.get(3)?];
        let [containers, items, bytes] = tally.map(|number| number.max(0).cast_unsigned());
        let (inboxes, links, wormholes) = (&mut self.inboxes, &mut self.links, &mut self.wormholes);
        if kind == Kind::Inboxes as i64 {
            (inboxes.inboxes, inboxes.blobs, inboxes.bytes) = (containers, items, bytes);
        } else if kind == Kind::Links as i64 {
            (links.mailboxes, links.envelopes, links.bytes) = (containers, items, bytes);
        } else {
            (wormholes.mailboxes, wormholes.messages, wormholes.bytes) = (containers, items, bytes);
        }
        Ok(())
    }

    /// Returns the bytes that count against the store's limit, including the overhead per item.
    pub(super) fn charged(&self) -> u64 {
        let (inboxes, links, wormholes) = (self.inboxes, self.links, self.wormholes);
        let items = inboxes.blobs + links.envelopes + wormholes.mailboxes + wormholes.messages;
        charged_bytes(items, inboxes.bytes + links.bytes + wormholes.bytes)
    }
}
