//! Starts the thread of the wormholes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Instant;

use rand_core::{OsRng, RngCore as _};
use tokio::runtime::Handle;
use zeroize::Zeroizing;

use super::Actor;
use super::call::{ActorHandle, Input, Shared};
use crate::actor::ActorThread;
use crate::keys::{KeyItem, KeyItemName, KeyStore};
use crate::profile::ProfileId;
use crate::surroundings::{self, ClockJumps};
use crate::wormhole::error::WormholesOpenError;
use crate::wormhole::store::{self, WormholeStore};
use crate::wormhole::wormholes::WormholesOptions;

/// Opens the wormholes on a thread of their own and returns the way to it.
pub(in crate::wormhole) async fn start(
    options: WormholesOptions,
) -> Result<ActorHandle, WormholesOpenError> {
    let (inputs, inputs_of) = mpsc::channel();
    let runtime = Handle::current();
    ActorThread::start("sealpost-wormholes", move || {
        let actor = Actor::open(options, runtime, inputs, inputs_of)?;
        let handle = ActorHandle::new(Arc::clone(&actor.shared));
        Ok((handle, move || actor.run()))
    })
    .await
}

impl Actor {
    pub(super) fn open(
        options: WormholesOptions,
        runtime: Handle,
        inputs: Sender<Input>,
        inputs_of: Receiver<Input>,
    ) -> Result<Self, WormholesOpenError> {
        let path = store::path(&options.directory);
        let is_there = WormholeStore::exists(&path)?;
        let key = key(&*options.key_store, &options.profile_id, is_there)?;
        let store = WormholeStore::open(&path, &key)?;
        let now_ms = options.clock.now_ms();
        let shared = Arc::new(Shared::new(inputs));
        let told = Arc::downgrade(&shared);
        let around = surroundings::watch(Arc::clone(&options.clock), move |notice| {
            if let Some(shared) = told.upgrade() {
                shared.input(Input::Around(notice));
            }
        });
        let mut actor = Self {
            inputs: inputs_of,
            shared,
            clock: options.clock,
            runtime,
            store,
            wormholes: BTreeMap::new(),
            counted: 0,
            sends: Vec::new(),
            rest: None,
            failures: 0,
            jumps: ClockJumps::new(Instant::now(), now_ms),
            _around: around,
        };
        for record in actor.store.wormholes()? {
            actor.enter(record)?;
        }
        // All of it is visible before anybody can look.
        actor.show();
        Ok(actor)
    }
}

/// The key of the store. One is made up only where there is no store yet, and it is in the key
/// store before the store is made.
fn key(
    key_store: &dyn KeyStore,
    profile: &ProfileId,
    is_there: bool,
) -> Result<Zeroizing<[u8; 32]>, WormholesOpenError> {
    let name = KeyItemName::wormholes(profile);
    if let Some(item) = key_store.load(&name)? {
        return Ok(item.wormholes_key(profile)?);
    }
    if is_there {
        return Err(WormholesOpenError::KeyMissing);
    }
    let mut key = Zeroizing::new([0; 32]);
    OsRng.fill_bytes(key.as_mut());
    key_store.save(&name, &KeyItem::from_wormholes_key(profile, &key))?;
    Ok(key)
}
