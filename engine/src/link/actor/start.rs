//! Starts the link actor's thread.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use tokio::runtime::Handle;

use super::Actor;
use super::call::ActorHandle;
use super::traffic::Transports;
use crate::actor::Control as _;
use crate::actor::channel::Shared;
use crate::core::backoff::Backoff;
use crate::db;
use crate::db::OpenError;
use crate::keys::{KeyItem, KeyItemName, database_key};
use crate::link::links::LinksOptions;
use crate::link::store::{self, LinkStore};
use crate::net::monitor::ClockJumps;
use crate::os::tasks::Tasks;

/// Opens the links on a thread of their own and returns its handle.
pub(in crate::link) async fn start(options: LinksOptions) -> Result<ActorHandle, OpenError> {
    let runtime = Handle::current();
    ActorHandle::spawn("sealpost-links", move || {
        let actor = Actor::open(options, runtime)?;
        Ok((Arc::clone(&actor.shared), move || actor.run()))
    })
    .await
}

impl Actor {
    fn open(options: LinksOptions, runtime: Handle) -> Result<Self, OpenError> {
        let path = store::path(&options.directory);
        let profile = &options.profile_id;
        let key = database_key(
            &*options.key_store,
            &KeyItemName::links(profile),
            db::file::exists(&path)?,
            |item| item.links_key(profile),
            |key| KeyItem::from_links_key(profile, key),
        )?;
        let key = key.ok_or(OpenError::KeysMissing)?;
        let store = LinkStore::open(&path, &key)?;
        let (shared, inputs) = Shared::channel();
        let now_ms = options.clock.now_ms();
        let monitor = shared.monitor(&options.clock);
        let tasks = Tasks::new(Arc::clone(&options.clock));
        let mut actor = Self {
            inputs,
            transports: Transports::new(runtime, tasks.clone(), Arc::clone(&shared)),
            tasks,
            shared,
            clock: options.clock,
            store,
            links: BTreeMap::new(),
            pairings: BTreeMap::new(),
            erasing: Vec::new(),
            backoff: Backoff::default(),
            jumps: ClockJumps::new(Instant::now(), now_ms),
            now_ms,
            _monitor: monitor,
        };
        for record in actor.store.links()? {
            actor.enter(record)?;
        }
        // Publish the loaded state before the caller gets a handle.
        actor.begin();
        Ok(actor)
    }
}
