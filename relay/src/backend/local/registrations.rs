//! Keeps [`Admission`] in step with the access tables in SQLite.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use async_trait::async_trait;
use rusqlite::Connection;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Mutex;

use crate::backend::Registrations;
use crate::backend::admission::Admission;
use crate::config::AccessMode;
use crate::store::access_table::{self, Registration};
use crate::store::sql::Sql;
use crate::store::{AccessError, Registry, SqliteStore, StoreOpenError};

pub(super) struct LocalRegistrations {
    store: Arc<SqliteStore>,
    admission: Arc<Admission>,
    /// The configured access mode, if any, which overrides the mode stored in the database.
    is_private: Option<bool>,
    /// Serializes writes to the access tables, so that a push never queues behind more than one.
    write_lock: Mutex<()>,
}

impl LocalRegistrations {
    /// Loads the access tables. If `mode` is `None`, the mode stored in the database applies.
    pub(super) async fn load(
        store: Arc<SqliteStore>,
        admission: Arc<Admission>,
        mode: Option<AccessMode>,
    ) -> Result<Self, StoreOpenError> {
        let this = Self {
            store,
            admission,
            is_private: mode.map(|mode| mode == AccessMode::Private),
            write_lock: Mutex::default(),
        };
        let read = this.run(|connection| Ok(access_table::read_delivery_tokens(connection)?));
        let mut inboxes = read.await.map_err(|error| match error {
            AccessError::Store(error) => error,
            _ => StoreOpenError::Damaged,
        })?;
        // Restore unregistered keys first: they get no share once half of all shares are taken.
        let registry = this.admission.registry();
        inboxes.sort_by_key(|(inbox, _)| registry.is_member(inbox));
        for (inbox, tokens) in inboxes {
            // This can fail if the mode or limits changed. The device finds out when it connects.
            let _ = this.admission.set_delivery_tokens(inbox, &tokens);
        }
        Ok(this)
    }

    async fn write<T: Send + 'static>(
        &self,
        change: impl FnOnce(&dyn Sql) -> Result<T, AccessError> + Send + 'static,
    ) -> Result<T, AccessError> {
        let _guard = self.write_lock.lock().await;
        self.run(|connection| {
            access_table::in_transaction(connection, |sql| access_table::write(sql, change))
        })
        .await
    }

    /// Runs `job` on the writer thread, and then reloads the registry if it has changed. Reloading
    /// on that thread ensures that an older registry never replaces a newer one.
    async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce(&Connection) -> Result<T, AccessError> + Send + 'static,
    ) -> Result<T, AccessError> {
        let (admission, is_private) = (Arc::clone(&self.admission), self.is_private);
        let result = self.store.run(move |connection| {
            let result = job(connection);
            let _snapshot = connection.unchecked_transaction()?;
            let known = admission.registry().generation;
            if let Some(registry) = access_table::read_registry(connection, known, is_private)? {
                admission.set_registry(registry);
            }
            result
        });
        result.await.unwrap_or(Err(StoreOpenError::Panicked.into()))
    }
}

#[async_trait]
impl Registrations for LocalRegistrations {
    fn registry(&self) -> Arc<Registry> {
        self.admission.registry()
    }

    async fn refresh(&self) -> Instant {
        let began = self.run(|_| Ok(Instant::now())).await;
        began.unwrap_or_else(|_| Instant::now())
    }

    async fn register(&self, change: Registration, now_ms: u64) -> Result<bool, AccessError> {
        self.write(move |sql| change.apply(sql, now_ms)).await
    }

    async fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
        now_ms: u64,
    ) -> Result<(), Rejection> {
        let before = self.admission.delivery_tokens(&inbox);
        let result = self.admission.set_delivery_tokens(inbox, tokens);
        if self.admission.delivery_tokens(&inbox) != before {
            let _guard = self.write_lock.lock().await;
            let tokens = self.admission.delivery_tokens(&inbox);
            let save = move |to: &Connection| {
                Ok(access_table::save_delivery_tokens(
                    to, inbox, &tokens, now_ms,
                )?)
            };
            self.run(save).await?;
        }
        result
    }

    async fn has_delivery_tokens(&self, inbox: NoisePublic) -> bool {
        !self.admission.delivery_tokens(&inbox).is_empty()
    }

    async fn save_seen(&self, keys: BTreeSet<NoisePublic>, now_ms: u64) {
        let save = move |to: &Connection| {
            access_table::in_transaction(to, |sql| Ok(access_table::save_seen(sql, &keys, now_ms)?))
        };
        let _ = self.run(save).await;
    }

    async fn expire(&self, now_ms: u64) {
        if let Ok(gone) = self
            .write(move |sql| access_table::expire(sql, now_ms))
            .await
        {
            self.admission.revoke_shares(|inbox| gone.contains(inbox));
        }
    }
}
