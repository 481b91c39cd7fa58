//! Writes one batch in one transaction, which usually takes two round trips regardless of size.
//!
//! Invariant: all of the batch's inbox rows are locked, in key order, before any blob id is
//! allocated. So within an inbox, ids become visible in ascending order, and a cursor skips none.

use std::collections::{BTreeMap, BTreeSet};

use deadpool_postgres::Client;
use futures_util::future::{try_join3, try_join4};
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::key::NoisePublic;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;

use super::accounts::{Account, Accounts, Push, Rules, Verdict};
use super::{key_of, signed};
use crate::cluster::notifier::{Notifier, Topic};
use crate::cluster::totals::{self, Kind, Tally, Totals};
use crate::limits::{BLOB_OVERHEAD_BYTES, TokenBucket};
use crate::store::database_error::DatabaseError;
use crate::store::{Registry, Seconds, sql};

const LOCK: &str = "INSERT INTO recipients (key) SELECT unnest($1::bytea[])
    ON CONFLICT (key) DO UPDATE SET blobs = recipients.blobs
    RETURNING key, blobs, bytes, first_expiry, rate_level, rate_ms";

const RELATED: &str = "SELECT key, blobs, bytes, first_expiry, rate_level, rate_ms FROM recipients
    WHERE key = ANY ($1)";

/// Deletes acknowledged blobs. It avoids a join, whose cached plan would suit only the size that
/// the table had when the statement first ran.
const DELETE: &str = "DELETE FROM blobs WHERE ctid = ANY (ARRAY(
        SELECT (SELECT ctid FROM blobs WHERE recipient = inbox AND id = blob)
        FROM unnest($1::bytea[], $2::bigint[]) AS acknowledged (inbox, blob)))
    RETURNING recipient, length(envelope)::bigint";

const EXPIRE: &str = "DELETE FROM blobs WHERE recipient = ANY ($1) AND expires_at <= $2
    RETURNING recipient, length(envelope)::bigint";

const FIRST_EXPIRY: &str =
    "SELECT recipient, min(expires_at) FROM blobs WHERE recipient = ANY ($1) GROUP BY recipient";

const SHARES: &str = "SELECT inbox, token,
        (SELECT coalesce(sum(greatest(length(envelope) + $3::bigint, $4::bigint)), 0)::bigint
         FROM blobs WHERE recipient = inbox AND share = token)
    FROM unnest($1::bytea[], $2::bytea[]) AS shown (inbox, token)
    WHERE (SELECT position(token IN delivery_hashes) % 32 = 1 FROM devices WHERE key = inbox)";

const SAVE: &str = "WITH stored AS (
        INSERT INTO blobs SELECT recipient, nextval('blob_ids'), expires_at, share, envelope
        FROM unnest($1::bytea[], $2::bigint[], $3::bytea[], $4::bytea[])
            AS pushes (recipient, expires_at, share, envelope)
    ), emptied AS (
        DELETE FROM recipients WHERE key = ANY ($5)
    )
    INSERT INTO recipients SELECT * FROM
        unnest($6::bytea[], $7::bigint[], $8::bigint[], $9::bigint[], $10::bigint[], $11::bigint[])
    ON CONFLICT (key) DO UPDATE SET blobs = excluded.blobs, bytes = excluded.bytes,
        first_expiry = excluded.first_expiry, rate_level = excluded.rate_level,
        rate_ms = excluded.rate_ms";

/// The pushes and deletes that share one transaction.
#[derive(Default)]
pub(super) struct Work {
    pub(super) pushes: Vec<Push>,
    pub(super) acknowledged: Vec<(NoisePublic, i64)>,
    /// Inboxes to check for expired blobs, in addition to those that the batch touches anyway.
    pub(super) expiring: Vec<NoisePublic>,
    pub(super) now: Option<Seconds>,
}

/// The results of a committed batch.
pub(super) struct Written {
    /// The decision on each push, in the order of [`Work::pushes`].
    pub(super) verdicts: Vec<Verdict>,
    pub(super) expired: u64,
}

/// A database connection, with the limits and registrations that decide which pushes are stored.
pub(super) struct Statements<'a> {
    pub(super) client: &'a Client,
    pub(super) rules: Rules,
    pub(super) registry: &'a Registry,
    pub(super) notifier: &'a Notifier,
}

type Result<T> = std::result::Result<T, DatabaseError>;

impl Statements<'_> {
    /// Writes and commits a batch. After an error, the caller must roll back.
    pub(super) async fn write(&self, work: &Work) -> Result<Written> {
        let (mut accounts, before) = self.begin(work).await?;
        let expired = self.expire(&mut accounts, work.now).await?;
        self.read_related(&mut accounts, &work.pushes).await?;
        self.read_shares(&mut accounts, &work.pushes).await?;
        let verdicts = accounts.admit_all(&work.pushes, self.registry);
        let decided = work.pushes.iter().zip(&verdicts);
        let stored =
            Vec::from_iter(decided.filter_map(|(push, one)| Some((push, one.as_ref().ok()?))));
        self.commit(
            &accounts,
            &stored,
            Tally::from(accounts.totals.inboxes) - before,
        )
        .await?;
        let inboxes = BTreeSet::from_iter(stored.iter().map(|(push, _)| push.recipient));
        self.notifier
            .publish(&Vec::from_iter(inboxes.iter().map(Topic::inbox)));
        Ok(Written { verdicts, expired })
    }

    /// Locks the inboxes and deletes acknowledged blobs. Also returns the totals before deleting.
    async fn begin(&self, work: &Work) -> Result<(Accounts, Tally)> {
        let recipients = work.pushes.iter().map(|push| &push.recipient);
        let owners = || work.acknowledged.iter().map(|(owner, _)| owner);
        let keys = BTreeSet::from_iter(recipients.chain(owners()).chain(&work.expiring));
        let (keys, owners) = (slices(keys), slices(owners()));
        let ids = Vec::from_iter(work.acknowledged.iter().map(|(_, id)| *id));
        // A batch without pushes needn't be durable, because a lost delete only repeats a delivery.
        let begin = match work.pushes.is_empty() {
            true => "BEGIN; SET LOCAL synchronous_commit = off",
            false => "BEGIN",
        };
        let client = self.client;
        let (lock, delete) = (
            client.prepare_cached(LOCK).await?,
            client.prepare_cached(DELETE).await?,
        );
        let sum = client.prepare_cached(totals::READ).await?;
        // This pipelines safely, because prepared statements are sent in the order of first poll.
        let ((), locked, sums, deleted) = try_join4(
            client.batch_execute(begin),
            client.query(&lock, &[&keys]),
            client.query(&sum, &[]),
            async {
                match ids.is_empty() {
                    true => Ok(Vec::new()),
                    false => client.query(&delete, &[&owners, &ids]).await,
                }
            },
        )
        .await?;
        let mut accounts = Accounts {
            rules: self.rules,
            totals: Totals::of_rows(&sums)?,
            locked: self.accounts_of(&locked)?,
            related: BTreeMap::new(),
            shares: BTreeMap::new(),
        };
        let before = accounts.totals.inboxes.into();
        for row in deleted {
            accounts.remove(key_of(&row, 0)?, sql::Row(&row).get(1)?, true);
        }
        Ok((accounts, before))
    }

    /// Deletes the expired blobs of the locked inboxes, so that they count against no limit.
    async fn expire(&self, accounts: &mut Accounts, now: Option<Seconds>) -> Result<u64> {
        let is_due = |one: &Account| one.first_expiry.is_some_and(|first| Some(first) <= now);
        let due = accounts.locked.iter().filter(|(_, one)| is_due(one));
        let due = Vec::from_iter(due.map(|(key, _)| *key));
        let (Some(now), false) = (now, due.is_empty()) else {
            return Ok(0);
        };
        let expired = self
            .query(EXPIRE, &[&slices(&due), &i64::from(now.0)])
            .await?;
        for row in &expired {
            accounts.remove(key_of(row, 0)?, sql::Row(row).get(1)?, false);
        }
        for row in self.query(FIRST_EXPIRY, &[&slices(&due)]).await? {
            let account = accounts.locked.entry(key_of(&row, 0)?).or_default();
            account.first_expiry = seconds_of(&row, 1)?;
        }
        Ok(expired.len() as u64)
    }

    async fn read_related(&self, accounts: &mut Accounts, pushes: &[Push]) -> Result<()> {
        let stored = accounts.totals.charged() + pushes.iter().map(Push::charge).sum::<u64>();
        let recipients = BTreeSet::from_iter(pushes.iter().map(|push| &push.recipient));
        let related = recipients
            .into_iter()
            .flat_map(|key| self.registry.quota_keys(key, stored));
        let keys = slices(BTreeSet::from_iter(related));
        if !keys.is_empty() {
            accounts.related = self.accounts_of(&self.query(RELATED, &[&keys]).await?)?;
        }
        Ok(())
    }

    async fn read_shares(&self, accounts: &mut Accounts, pushes: &[Push]) -> Result<()> {
        let shown = pushes
            .iter()
            .filter_map(|push| Some((&push.recipient, push.token.as_ref()?)));
        let shown = BTreeSet::from_iter(shown);
        if shown.is_empty() {
            return Ok(());
        }
        let inboxes = slices(shown.iter().map(|(inbox, _)| *inbox));
        let tokens = Vec::from_iter(shown.iter().map(|(_, token)| token.as_bytes().as_slice()));
        let [overhead, least] = [BLOB_OVERHEAD_BYTES, self.rules.shares.charge_min].map(signed);
        for row in self
            .query(SHARES, &[&inboxes, &tokens, &overhead, &least])
            .await?
        {
            let token = TokenHash::from_bytes(*key_of(&row, 1)?.as_bytes());
            accounts
                .shares
                .insert((key_of(&row, 0)?, token), sql::Row(&row).get(2)?);
        }
        Ok(())
    }

    async fn commit(
        &self,
        accounts: &Accounts,
        stored: &[(&Push, &Option<TokenHash>)],
        Tally([inboxes, blobs, bytes]): Tally,
    ) -> Result<()> {
        let pushes = || stored.iter().map(|(push, _)| *push);
        let shares = stored.iter().map(|(_, share)| share.as_ref());
        let (filled, emptied): (Vec<_>, Vec<_>) = accounts
            .locked
            .iter()
            .partition(|(_, account)| account.blobs > 0);
        let column = |of: fn(&Account) -> Option<u64>| {
            Vec::from_iter(filled.iter().map(|(_, account)| of(account).map(signed)))
        };
        let values: [&(dyn ToSql + Sync); 11] = [
            &slices(pushes().map(|push| &push.recipient)),
            &Vec::from_iter(pushes().map(|push| i64::from(push.expires_at.0))),
            &Vec::from_iter(shares.map(|share| share.map(|hash| hash.as_bytes().as_slice()))),
            &Vec::from_iter(pushes().map(|push| &*push.envelope)),
            &slices(emptied.iter().map(|(key, _)| *key)),
            &slices(filled.iter().map(|(key, _)| *key)),
            &column(|account| Some(account.blobs)),
            &column(|account| Some(account.bytes)),
            &column(|account| Some(account.first_expiry?.0.into())),
            &column(|account| Some(account.bucket?.level)),
            &column(|account| Some(account.bucket?.filled_at_ms)),
        ];
        let client = self.client;
        let (save, add) = (
            client.prepare_cached(SAVE).await?,
            client.prepare_cached(totals::ADD).await?,
        );
        try_join3(
            client.execute(&save, &values),
            client.execute(&add, &[&(Kind::Inboxes as i64), &inboxes, &blobs, &bytes]),
            client.batch_execute("COMMIT"),
        )
        .await?;
        Ok(())
    }

    async fn query(&self, statement: &str, values: &[&(dyn ToSql + Sync)]) -> Result<Vec<Row>> {
        let statement = self.client.prepare_cached(statement).await?;
        Ok(self.client.query(&statement, values).await?)
    }

    fn accounts_of(&self, rows: &[Row]) -> Result<BTreeMap<NoisePublic, Account>> {
        let account = |row: &Row| {
            let key = key_of(row, 0)?;
            let bucket = row
                .try_get::<_, Option<i64>>(4)?
                .zip(row.try_get::<_, Option<i64>>(5)?);
            let account = Account {
                blobs: sql::Row(row).get(1)?,
                bytes: sql::Row(row).get(2)?,
                first_expiry: seconds_of(row, 3)?,
                bucket: bucket.map(|(level, filled_at_ms)| TokenBucket {
                    level: level.cast_unsigned(),
                    filled_at_ms: filled_at_ms.cast_unsigned(),
                }),
                is_watched: self.notifier.is_subscribed(&Topic::inbox(&key)),
            };
            Ok((key, account))
        };
        rows.iter().map(account).collect()
    }
}

fn slices<'a>(keys: impl IntoIterator<Item = &'a NoisePublic>) -> Vec<&'a [u8]> {
    keys.into_iter()
        .map(|key| key.as_bytes().as_slice())
        .collect()
}

fn seconds_of(row: &Row, index: usize) -> Result<Option<Seconds>> {
    Ok(sql::Row(row).get::<Option<u32>>(index)?.map(Seconds))
}
