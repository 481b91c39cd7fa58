//! The back end of a single relay: SQLite, with its indexes in memory, and files beside it.

mod inboxes;
mod links;
mod registrations;
mod timeline;

use std::sync::Arc;

use self::inboxes::LocalInboxes;
use self::links::LocalLinks;
use self::registrations::LocalRegistrations;
use super::Backend;
use crate::backend::admission::Admission;
use crate::config::{Config, Options};
use crate::expiry::RelayClock;
use crate::files::{Files, LocalTransfers};
use crate::os::clock::Clock;
use crate::store::{SqliteStore, StoreOpenError, StoreSettings, WriterPace};

/// Opens the store of `config`, and creates it if there is none.
pub(crate) async fn open(
    config: &Config,
    options: &Options,
    clock: Arc<dyn Clock>,
) -> Result<Backend, StoreOpenError> {
    let (path, reset) = (config.store_path.clone(), config.reset_store);
    let settings = StoreSettings {
        limits: config.store,
        life_ms: config.life_ms,
        pace: WriterPace::default(),
    };
    let opening = tokio::task::spawn_blocking(move || SqliteStore::open(&path, settings, reset));
    let store = Arc::new(opening.await.unwrap_or(Err(StoreOpenError::Panicked))?);
    let (inboxes, rate) = (Arc::<SqliteStore>::clone(&store), config.sessions.push_rate);
    let admission = Arc::new(Admission::new(inboxes, config.store, rate));
    let registrations =
        LocalRegistrations::load(Arc::clone(&store), Arc::clone(&admission), options.access);
    let registrations = Arc::new(registrations.await?);
    let clock = RelayClock::new(clock);
    let files = Files::new(options.files, Arc::clone(&clock));
    let transfers = LocalTransfers::open(config, Arc::clone(&files)).await;
    let (life_ms, active_ms) = (config.life_ms, transfers.latest_activity_ms());
    let resuming = clock.resume(store.as_ref(), move |sql| {
        Ok(timeline::latest_blob_ms(sql, life_ms)?.max(active_ms))
    });
    resuming.await?;
    Ok(Backend {
        registrations,
        inboxes: Arc::new(LocalInboxes::new(Arc::clone(&store), admission)),
        links: Arc::new(LocalLinks(Arc::clone(&store))),
        transfers: Arc::new(transfers),
        files,
        clock,
        timeline: Arc::<SqliteStore>::clone(&store),
        metrics: store.metrics(),
        ended: store.ended(),
        wormholes: Arc::new(store),
    })
}
