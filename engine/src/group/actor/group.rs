//! Opens, commits to and repairs a group's local state: its store, keys and state machine.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::name::DeviceName;

use super::open::OpenOptions;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::StorageFault;
use crate::core::group::device::{Device, Settings};
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::sessions::run_marker::RunMarker;
use crate::core::group::step::{Change, Step};
use crate::core::profile_id::ProfileId;
use crate::core::status::{Phase, Status};
use crate::db::{self, OpenError, OpenFault};
use crate::group::store::{Applied, FLOOR, OnUpgrade, Store, salvage};
use crate::keys::{GroupKeys, Identity, IdentityId, KeyItemName, KeyStore, KeyStoreError};
use crate::os::{durable_file, system_rng};
use crate::profile::database_path;

pub(super) struct Group {
    pub(super) store: Store,
    pub(super) device: Device,
    keys: GroupKeys,
    identity: IdentityId,
    home: KeyLocation,
    opening: Opening,
    repair: Repair,
    /// Whether opening reset a store that was too old to migrate, which also replaces the identity.
    pub(super) is_reset: bool,
}

/// The progress of repairing the store while the group is open. There is only one attempt, because
/// a second would do no better and each attempt leaves a copy of the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Repair {
    NotTried,
    Wanted,
    /// The database was closed for the repair and must be reopened.
    Closed,
    Tried,
}

/// Where the keys of the group are kept.
struct KeyLocation {
    store: Arc<dyn KeyStore>,
    item: KeyItemName,
    profile: ProfileId,
}

impl KeyLocation {
    fn load(&self) -> Result<Option<GroupKeys>, KeyStoreError> {
        let item = self.store.load(&self.item)?;
        item.map(|item| GroupKeys::decode(&item, &self.profile))
            .transpose()
    }

    fn save(&self, keys: &GroupKeys) -> Result<(), KeyStoreError> {
        self.store.save(&self.item, &keys.encode(&self.profile))
    }
}

impl Group {
    #[cfg(test)]
    pub(super) fn open(options: &OpenOptions, now_ms: u64) -> Result<Self, OpenError> {
        Self::open_above(FLOOR, options, now_ms, &|_| {})
    }

    /// Opens or creates the group, and resets a store whose version is below `floor`. Blocks on the
    /// disk and on the key store, which may show a prompt.
    pub(super) fn open_above(
        floor: u32,
        options: &OpenOptions,
        now_ms: u64,
        on_upgrade: OnUpgrade<'_>,
    ) -> Result<Self, OpenError> {
        durable_file::create_private_directory(&options.directory)
            .map_err(|error| db::io_fault(&error))?;
        let path = database_path(&options.directory, &options.namespace);
        let home = KeyLocation {
            store: Arc::clone(&options.key_store),
            item: KeyItemName::group(&options.profile_id, &options.namespace),
            profile: options.profile_id,
        };
        let mut keys = find_keys(&home, &path)?;
        let settings = Settings {
            max_payload_bytes: options.max_payload_bytes,
        };
        let opening = Opening {
            floor,
            path,
            name: options.device_name.clone(),
            settings,
        };
        let (opened, is_reset) = match opening.open_or_repair(&keys, now_ms, on_upgrade)? {
            Some(opened) => (opened, false),
            None => (opening.reset(&home, &mut keys, now_ms)?, true),
        };
        let (mut store, identity, mut device) = opened;
        // An interrupted identity change leaves an unused identity in the key store, so remove it.
        // If saving fails, a later start tries again.
        let is_cut_short = keys.keep_only(&identity);
        let runs = begin_run(&mut store, &mut keys, now_ms);
        if is_cut_short || runs.is_some() {
            let saved = home.save(&keys);
            tracing::debug!(
                is_saved = saved.is_ok(),
                is_cut_short,
                "the keys name this run"
            );
        }
        if let Some((run, known)) = runs {
            device.handle_runs(run, known);
        }
        Ok(Self {
            store,
            device,
            keys,
            identity,
            home,
            opening,
            repair: Repair::NotTried,
            is_reset,
        })
    }

    /// Requests a repair of the damaged store. It runs when the state machine is rebuilt or, if a
    /// repair was already tried since opening, at the next start.
    pub(super) fn request_repair(&mut self) {
        salvage::want(&self.opening.path);
        if self.repair == Repair::NotTried {
            self.repair = Repair::Wanted;
        }
    }

    /// Repairs and reopens the store, if a repair was requested.
    pub(super) fn repair(&mut self, now_ms: u64) -> Result<(), StorageFault> {
        let (path, key) = (&self.opening.path, self.keys.database_key());
        if self.repair == Repair::Wanted {
            self.store.close_file()?;
            self.repair = Repair::Closed;
            let is_usable = |store: &Store| {
                let built = self.opening.build(store, &self.keys, now_ms);
                built.is_ok_and(|(identity, _)| identity == self.identity)
            };
            let repaired = salvage::repair(FLOOR, path, key, &self.identity, now_ms, is_usable);
            tracing::info!(is_repaired = repaired.is_ok(), "a repair while open");
        }
        if self.repair == Repair::Closed {
            salvage::finish(path)?;
            // If the repair has failed, the file is still damaged.
            let reopened = Store::open_without_pass(path, key, &self.identity);
            self.store = reopened.map_err(|fault| match fault {
                OpenFault::Storage(fault) => fault,
                OpenFault::TooNew { .. } | OpenFault::Outdated { .. } => StorageFault::Unavailable,
            })?;
            self.repair = Repair::Tried;
        }
        Ok(())
    }

    /// Returns the group's relay. A `given` address replaces the stored one if they differ.
    pub(super) fn resolve_relay(
        &self,
        given: Option<RelayAddress>,
    ) -> Result<Option<RelayPlaces>, StorageFault> {
        let stored = self.store.relay()?;
        match given {
            Some(given) if stored.as_ref() != Some(&given) => {
                self.store.set_relay(&given, None)?;
                Ok(Some(RelayPlaces { given, found: None }))
            }
            _ => {
                let found = self.store.relay_found()?;
                Ok(stored.map(|given| RelayPlaces { given, found }))
            }
        }
    }

    /// Writes a step's changes in one transaction.
    pub(super) fn commit(&mut self, step: &Step) -> Result<Applied, StorageFault> {
        let replaced = step.changes.iter().find_map(|change| match change {
            Change::IdentityReplaced(secrets) => Some(secrets.clone()),
            _ => None,
        });
        match replaced {
            None => self.store.apply(&step.changes, None),
            Some(secrets) => self.commit_identity(step, secrets),
        }
    }

    /// Commits a step that replaces the identity. The new keys are saved before the commit and the
    /// old ones removed after it, so a crash never leaves the database without its identity's keys.
    fn commit_identity(
        &mut self,
        step: &Step,
        secrets: DeviceSecrets,
    ) -> Result<Applied, StorageFault> {
        let fresh = self
            .keys
            .add_identity(&self.identity, secrets, &mut system_rng());
        let applied = match self.home.save(&self.keys) {
            Ok(()) => self.store.apply(&step.changes, Some(&fresh)),
            Err(error) => {
                tracing::warn!(%error, "the fresh identity can't be saved");
                Err(StorageFault::Unavailable)
            }
        };
        if applied.is_ok() {
            self.identity = fresh;
        }
        self.keys.keep_only(&self.identity);
        if applied.is_ok()
            && let Err(error) = self.home.save(&self.keys)
        {
            // The database names the new identity, so the next start removes the old one.
            tracing::warn!(%error, "the old identity can't be removed yet");
        }
        applied
    }

    /// Ends the membership and replaces the identity, as a wipe does, but announces nothing.
    /// Returns whether that has ended a group with other computers.
    pub(super) fn separate(mut self) -> Result<bool, StorageFault> {
        let (is_alone, lifetime_s) = (self.device.is_only_device(), self.store.lifetime_s()?);
        let has_others = !is_alone && self.device.status() != Status::NotJoined;
        let mut step = Step::default();
        step.changes.extend([
            Change::GroupWiped,
            Change::PhaseSaved(Phase::NotJoined),
            Change::IdentityReplaced(DeviceSecrets::generate(&mut system_rng())),
        ]);
        self.commit(&step)?;
        if is_alone {
            self.store.make_group_of_one(lifetime_s)?;
        }
        self.store.remove_copy_issues()?;
        Ok(has_others)
    }

    /// Rebuilds the state machine from the store, carrying over the state that is never persisted.
    pub(super) fn restore(&mut self, now_ms: u64) -> Result<(), StorageFault> {
        self.store.finish_pending_sends()?;
        let own = self.keys.identity(&self.identity);
        let own = own.ok_or(StorageFault::Damaged)?;
        let mut device = self.opening.device(&self.store, own, now_ms)?;
        device.take_over(&mut self.device);
        self.device = device;
        Ok(())
    }
}

/// The parameters for opening a group and for rebuilding its state machine, apart from its keys.
struct Opening {
    floor: u32,
    path: PathBuf,
    name: String,
    settings: Settings,
}

type Opened = (Store, IdentityId, Device);

impl Opening {
    /// Like [`Self::open`], but repairs the store if that was requested or it is damaged.
    fn open_or_repair(
        &self,
        keys: &GroupKeys,
        now_ms: u64,
        on_upgrade: OnUpgrade<'_>,
    ) -> Result<Option<Opened>, OpenError> {
        salvage::finish(&self.path)?;
        if salvage::is_wanted(&self.path) {
            // A failed repair can be ignored here, because `open` below reports any remaining
            // fault.
            let repaired = self.repair(keys, now_ms);
            tracing::info!(is_repaired = repaired.is_ok(), "a repair was wanted");
        }
        match self.open(keys, now_ms, on_upgrade) {
            Err(OpenError::Storage(StorageFault::Damaged)) => match self.repair(keys, now_ms) {
                Ok(()) => self.open(keys, now_ms, on_upgrade),
                Err(error) => self.open_damaged(keys, now_ms).map(Some).or(Err(error)),
            },
            opened => opened,
        }
    }

    /// Opens a store that couldn't be repaired. That works if only the pass reads the damaged pages.
    fn open_damaged(&self, keys: &GroupKeys, now_ms: u64) -> Result<Opened, OpenError> {
        salvage::finish(&self.path)?;
        let store = Store::open_without_pass(&self.path, keys.database_key(), &first_of(keys)?)?;
        let (identity, device) = self.build(&store, keys, now_ms)?;
        Ok((store, identity, device))
    }

    /// Returns `None` if the store is too old to migrate and must be reset.
    fn open(
        &self,
        keys: &GroupKeys,
        now_ms: u64,
        on_upgrade: OnUpgrade<'_>,
    ) -> Result<Option<Opened>, OpenError> {
        let first = first_of(keys)?;
        salvage::finish(&self.path)?;
        let key = keys.database_key();
        let store = match Store::open_above(self.floor, &self.path, key, &first, on_upgrade) {
            Err(OpenFault::Outdated { .. }) => return Ok(None),
            opened => opened?,
        };
        let (identity, device) = self.build(&store, keys, now_ms)?;
        Ok(Some((store, identity, device)))
    }

    /// Builds the state machine for the identity that the store names.
    fn build(
        &self,
        store: &Store,
        keys: &GroupKeys,
        now_ms: u64,
    ) -> Result<(IdentityId, Device), OpenError> {
        let identity = store.identity()?;
        let found = keys.identity(&identity).ok_or(KeyStoreError::Damaged)?;
        Ok((identity, self.device(store, found, now_ms)?))
    }

    fn device(&self, store: &Store, own: &Identity, now_ms: u64) -> Result<Device, StorageFault> {
        let name = DeviceName::clean(&self.name, &own.secrets.keys().signing);
        let snapshot = store.snapshot(own.secrets.clone(), name)?;
        Device::restore(snapshot, self.settings, now_ms).map_err(|_| StorageFault::Damaged)
    }

    fn repair(&self, keys: &GroupKeys, now_ms: u64) -> Result<(), OpenError> {
        let is_usable = |store: &Store| self.build(store, keys, now_ms).is_ok();
        let (key, first) = (keys.database_key(), first_of(keys)?);
        salvage::repair(self.floor, &self.path, key, &first, now_ms, is_usable)
            .map_err(OpenError::from)
    }

    /// Resets a store that is too old to migrate, and gives the device a new identity. The writes
    /// have the same crash-safe order as in [`Group::commit_identity`].
    fn reset(
        &self,
        home: &KeyLocation,
        keys: &mut GroupKeys,
        now_ms: u64,
    ) -> Result<Opened, OpenError> {
        let in_use = first_of(keys)?;
        let fresh = keys.add_identity(
            &in_use,
            DeviceSecrets::generate(&mut system_rng()),
            &mut system_rng(),
        );
        keys.take_last_run();
        home.save(keys)?;
        Store::reset(self.floor, &self.path, keys.database_key(), &fresh, now_ms)?;
        keys.keep_only(&fresh);
        home.save(keys)?;
        // A store that is still outdated after a reset can't be used.
        let opened = self.open(keys, now_ms, &|_| {})?;
        Ok(opened.ok_or(StorageFault::Unavailable)?)
    }
}

fn first_of(keys: &GroupKeys) -> Result<IdentityId, OpenError> {
    let first = keys.first_identity().ok_or(KeyStoreError::Damaged)?;
    Ok(first.id)
}

/// Loads the group's keys. New keys are generated only if there is no store yet, because they
/// couldn't decrypt an existing one.
fn find_keys(home: &KeyLocation, path: &Path) -> Result<GroupKeys, OpenError> {
    let exists = db::file::exists(path)?;
    match home.load()? {
        // SQLite would take an empty file for a new database, and delete its WAL.
        Some(keys) if !exists && path.exists() && keys.last_run().is_some() => {
            Err(StorageFault::Damaged.into())
        }
        // Keys without a store are reused, not replaced: their store may only be unreachable for
        // the moment, and would never open again.
        Some(keys) => Ok(keys),
        None if exists => Err(OpenError::KeysMissing),
        None => {
            let keys = GroupKeys::generate(&mut system_rng());
            // Save the keys before the store is created, so that no store exists without its key.
            home.save(&keys)?;
            Ok(keys)
        }
    }
}

/// Records a new run marker in the store and in `keys`, and returns it with the earlier markers. If
/// the store lacks the last marker in `keys`, it is an older copy, and `StoreRestored` is raised.
/// On a storage fault this returns `None`, and the group opens without copy detection.
fn begin_run(
    store: &mut Store,
    keys: &mut GroupKeys,
    now_ms: u64,
) -> Option<(RunMarker, BTreeSet<RunMarker>)> {
    let run = RunMarker::generate(&mut system_rng());
    let begun = store.runs().and_then(|known| {
        store.add_run(&run)?;
        let is_behind = keys.last_run().is_some_and(|last| !known.contains(&last));
        if is_behind {
            tracing::warn!("the store is older than its keys");
            let issue = DeliveryIssue::StoreRestored;
            let at_ms = now_ms;
            store.apply(&[Change::IssueAdded { at_ms, issue }], None)?;
        }
        Ok(known)
    });
    match begun {
        Ok(known) => {
            keys.set_last_run(run);
            Some((run, known))
        }
        Err(fault) => {
            tracing::warn!(%fault, "this run can't be noted");
            None
        }
    }
}
