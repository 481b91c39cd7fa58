//! [`RelayClock`], from which everything that expires or is rate-limited takes its time.
//!
//! [`Timeline`] has the rule. This module reads the machine's clocks for it, and keeps its state in
//! the one row of the table `timeline`.
//!
//! Requests compare stamps with [`RelayClock::now_ms`]. Only the tasks that delete also count
//! [`RelayClock::gaps_within`], so whatever a gap has aged can be fetched until it is deleted.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use tokio::sync::{Notify, oneshot};
use tokio::time::{sleep, timeout};

use crate::os::clock::Clock;
use crate::os::lock;
use crate::store::sql::{Result, Sql, SqlError, values};
use crate::store::timeline::{Reading, SAVE_INTERVAL_MS, Timeline, read};

/// The shortest time between two saves, however often the wall clock steps.
const SAVE_PAUSE: Duration = Duration::from_secs(1);

/// How long a stopping relay waits for its last save.
const STOP_TIMEOUT: Duration = Duration::from_secs(2);

/// The latest stamp in the tables that both databases have. `?1` is that of everything else.
const LATEST_STAMP: &str = "SELECT max(ms) FROM (SELECT CAST(?1 AS bigint) AS ms
    UNION ALL SELECT max(touched_ms) FROM mailboxes
    UNION ALL SELECT max(touched_ms) FROM wormhole_mailboxes
    UNION ALL SELECT max(seen_day) * 86400000 FROM devices) AS stamps";

/// Work on the table `timeline`.
pub(crate) type TimelineJob = Box<dyn FnOnce(&dyn Sql) -> Result<()> + Send>;

/// A database with the table `timeline`.
#[async_trait]
pub(crate) trait TimelineStore: Send + Sync {
    /// Runs `job` while no other relay can change that table.
    async fn update(&self, job: TimelineJob) -> Result<()>;
}

pub(crate) struct RelayClock {
    source: Arc<dyn Clock>,
    timeline: Mutex<Timeline>,
    /// The row as this relay last read or wrote it. If it has changed, another relay is running.
    saved: Mutex<Option<Timeline>>,
    has_stepped: Notify,
}

impl RelayClock {
    /// Creates the clock of an empty store.
    pub(crate) fn new(source: Arc<dyn Clock>) -> Arc<Self> {
        Arc::new(Self {
            timeline: Mutex::new(Timeline::starting_at(source.now_ms())),
            source,
            saved: Mutex::default(),
            has_stepped: Notify::new(),
        })
    }

    /// Continues from the stored timeline, before anything is served. If there is none, it starts at
    /// the store's latest stamp, for which `latest_ms` supplies that of the blobs and transfers.
    ///
    /// A full disk is no error, because the relay must still deliver.
    pub(crate) async fn resume(
        self: &Arc<Self>,
        store: &dyn TimelineStore,
        latest_ms: impl FnOnce(&dyn Sql) -> Result<Option<u64>> + Send + 'static,
    ) -> Result<()> {
        let (this, (loaded, mut has_loaded)) = (Arc::clone(self), oneshot::channel());
        // One job, so that relays which start together don't each begin a timeline.
        let resuming = store.update(Box::new(move |sql| {
            let saved = read(sql)?;
            *lock(&this.timeline) = match saved.clone() {
                Some(saved) => saved,
                None => this.estimate(sql.value(LATEST_STAMP, values![latest_ms(sql)?])?),
            };
            *lock(&this.saved) = saved;
            let _ = loaded.send(());
            this.write(sql, true)
        }));
        let result = resuming.await;
        has_loaded.try_recv().or(result)
    }

    /// A stamp in the future may stem from a wrong clock, and must not age the others.
    fn estimate(&self, latest_ms: Option<u64>) -> Timeline {
        let wall_ms = self.wall_ms();
        let latest_ms = latest_ms.filter(|ms| *ms < wall_ms || !self.is_set());
        Timeline::starting_at(latest_ms.unwrap_or(wall_ms))
    }

    /// Saves the timeline regularly and after each step, for as long as the relay runs.
    pub(crate) async fn keep_saving(self: &Arc<Self>, store: &dyn TimelineStore) {
        let interval = Duration::from_millis(SAVE_INTERVAL_MS).saturating_sub(SAVE_PAUSE);
        loop {
            let _ = timeout(interval, self.has_stepped.notified()).await;
            self.save(store, true).await;
            sleep(SAVE_PAUSE).await;
        }
    }

    /// Saves the timeline for the last time, once nothing is stamped any more.
    pub(crate) async fn stop(self: &Arc<Self>, store: &dyn TimelineStore) {
        let _ = timeout(STOP_TIMEOUT, self.save(store, false)).await;
    }

    /// After a failure, the next start takes the unsaved time for time off.
    async fn save(self: &Arc<Self>, store: &dyn TimelineStore, is_running: bool) {
        let this = Arc::clone(self);
        let job = move |sql: &dyn Sql| this.write(sql, is_running);
        let _ = store.update(Box::new(job)).await;
    }

    fn write(&self, sql: &dyn Sql, is_running: bool) -> Result<()> {
        let other = read(sql)?.filter(|found| lock(&self.saved).as_ref() != Some(found));
        let timeline = self.advance(|timeline| {
            if let Some(other) = &other {
                timeline.merge(other);
            }
            timeline.is_running = is_running;
            timeline.clone()
        });
        let state = serde_json::to_vec(&timeline).map_err(|_| SqlError::Damaged)?;
        sql.run("UPDATE timeline SET state = ?1", values![state])?;
        *lock(&self.saved) = Some(timeline);
        Ok(())
    }

    /// Returns relay time, in which things are stamped. It never goes back.
    pub(crate) fn now_ms(&self) -> u64 {
        self.advance(|timeline| timeline.now_ms())
    }

    /// See [`Timeline::gaps_within`].
    pub(crate) fn gaps_within(&self, life_ms: u64) -> u64 {
        self.advance(|timeline| timeline.gaps_within(life_ms))
    }

    /// Returns the latest expiry, in relay time, of what is to be deleted after a life of `life_ms`.
    pub(crate) fn due_ms(&self, life_ms: u64) -> u64 {
        self.advance(|timeline| (timeline.now_ms()).saturating_add(timeline.gaps_within(life_ms)))
    }

    /// Converts the end of a life of `life_ms` to Unix milliseconds, for showing it.
    pub(crate) fn on_wall(&self, expiry_ms: u64, life_ms: u64) -> u64 {
        self.advance(|timeline| timeline.on_wall(expiry_ms, life_ms))
    }

    /// Returns the time of day in Unix milliseconds. Nothing may expire by it.
    pub(crate) fn wall_ms(&self) -> u64 {
        self.source.now_ms()
    }

    /// See [`Clock::is_set`].
    pub(crate) fn is_set(&self) -> bool {
        self.source.is_set()
    }

    fn advance<T>(&self, then: impl FnOnce(&mut Timeline) -> T) -> T {
        let mut timeline = lock(&self.timeline);
        let (wall_ms, uptime) = (self.source.now_ms(), self.source.uptime());
        if timeline.advance(Reading { wall_ms, uptime }) {
            self.has_stepped.notify_one();
        }
        then(&mut timeline)
    }
}
