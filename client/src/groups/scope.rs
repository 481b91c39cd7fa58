//! What the parts of one open group share.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use sealpost_engine::group::Engine;

use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::Key;
use crate::runtime::blocking;

pub(super) struct Scope {
    pub(super) context: Arc<Context>,
    pub(super) id: String,
    pub(super) engine: Engine,
    is_closed: AtomicBool,
}

impl Scope {
    pub(super) fn new(context: Arc<Context>, id: String, engine: Engine) -> Arc<Self> {
        Arc::new(Self {
            context,
            id,
            engine,
            is_closed: AtomicBool::new(false),
        })
    }

    /// Records that the group has left the list of open groups.
    pub(super) fn mark_closed(&self) {
        self.is_closed.store(true, Ordering::SeqCst);
    }

    /// Fails with `group-unknown` once the group is being closed. Its tasks then stop, and it stores
    /// no more settings, which a new group that reuses its id would inherit.
    pub(super) fn check_open(&self) -> Result<(), Error> {
        match self.is_closed.load(Ordering::SeqCst) {
            true => Err(ErrorCode::GroupUnknown.into()),
            false => Ok(()),
        }
    }

    /// Returns whether the per-group setting `key` is enabled for the group.
    pub(super) fn is_on(&self, key: Key<BTreeSet<String>>) -> bool {
        self.context.setting(key).contains(&self.id)
    }

    /// Enables or disables a per-group setting. `key` stores the set of groups that have it on.
    pub(super) async fn save_switch(
        &self,
        key: Key<BTreeSet<String>>,
        on: bool,
    ) -> Result<(), Error> {
        self.check_open()?;
        let (profile, group) = (self.context.opened()?.0, self.id.clone());
        blocking(move || {
            key.update(&profile, |all| match on {
                true => all.insert(group),
                false => all.remove(&group),
            })
        })
        .await??;
        Ok(())
    }
}
