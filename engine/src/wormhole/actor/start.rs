//! Starts the wormhole actor's thread.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use tokio::runtime::Handle;
use tokio::sync::Semaphore;

use super::Actor;
use super::call::ActorHandle;
use super::connection::ROOM_BYTES;
use crate::actor::Control as _;
use crate::actor::channel::Shared;
use crate::core::backoff::Backoff;
use crate::db;
use crate::db::OpenError;
use crate::keys::{KeyItem, KeyItemName, database_key};
use crate::net::monitor::ClockJumps;
use crate::wormhole::store::{self, WormholeStore};
use crate::wormhole::wormholes::WormholesOptions;

/// Opens the wormholes on a thread of their own and returns its handle.
pub(in crate::wormhole) async fn start(
    options: WormholesOptions,
) -> Result<ActorHandle, OpenError> {
    let runtime = Handle::current();
    ActorHandle::spawn("sealpost-wormholes", move || {
        let actor = Actor::open(options, runtime)?;
        Ok((Arc::clone(&actor.shared), move || actor.run()))
    })
    .await
}

impl Actor {
    fn open(options: WormholesOptions, runtime: Handle) -> Result<Self, OpenError> {
        let path = store::path(&options.directory);
        let profile = &options.profile_id;
        let key = database_key(
            &*options.key_store,
            &KeyItemName::wormholes(profile),
            db::file::exists(&path)?,
            |item| item.wormholes_key(profile),
            |key| KeyItem::from_wormholes_key(profile, key),
        )?;
        let key = key.ok_or(OpenError::KeysMissing)?;
        let store = WormholeStore::open(&path, &key)?;
        let now_ms = options.clock.now_ms();
        let (shared, inputs) = Shared::channel();
        let monitor = shared.monitor(&options.clock);
        let mut actor = Self {
            inputs,
            shared,
            clock: options.clock,
            runtime,
            room: Arc::new(Semaphore::new(ROOM_BYTES)),
            store,
            wormholes: BTreeMap::new(),
            counted: 0,
            sends: Vec::new(),
            backoff: Backoff::default(),
            jumps: ClockJumps::new(Instant::now(), now_ms),
            _monitor: monitor,
        };
        for record in actor.store.wormholes()? {
            actor.enter(record)?;
        }
        // Publish the loaded state before the caller gets a handle.
        actor.show();
        Ok(actor)
    }
}
