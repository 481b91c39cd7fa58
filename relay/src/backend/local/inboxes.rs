//! Inboxes in SQLite, behind the checks of [`Admission`].

use std::sync::Arc;

use async_trait::async_trait;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Notify;

use crate::backend::admission::{Admission, Submission};
use crate::backend::{Inboxes, OpenInbox};
use crate::store::{
    BlobId, Capacity, Chunk, InboxStore as _, InboxWatch, PutRoom, PutTicket, SqliteStore,
    StoreError, Sums,
};

#[derive(Clone)]
pub(super) struct LocalInboxes {
    store: Arc<SqliteStore>,
    admission: Arc<Admission>,
}

impl LocalInboxes {
    pub(super) const fn new(store: Arc<SqliteStore>, admission: Arc<Admission>) -> Self {
        Self { store, admission }
    }
}

#[async_trait]
impl Inboxes for LocalInboxes {
    fn put(&self, push: Submission, room: PutRoom, now_ms: u64) -> Result<PutTicket, Rejection> {
        self.admission.put(push, room, now_ms)
    }

    fn put_batch(
        &self,
        pushes: Vec<(Submission, PutRoom)>,
        now_ms: u64,
    ) -> Vec<Result<PutTicket, Rejection>> {
        let (mut group, mut results) = (self.store.put_group(), Vec::new());
        for (push, room) in pushes {
            let admitted = self.admission.admit(&push, room, now_ms);
            let add = |room| Ok(group.add(push.recipient, push.envelope, room, now_ms)?);
            results.push(admitted.and_then(add));
            if results.last().is_some_and(Result::is_err) {
                break;
            }
        }
        results
    }

    async fn is_full(&self, inbox: NoisePublic) -> bool {
        self.admission.is_inbox_full(inbox)
    }

    fn usage(&self, inbox: NoisePublic) -> Option<crate::limits::InboxUsage> {
        Some(self.store.usage(inbox))
    }

    fn open(&self, device: NoisePublic, notifier: Arc<Notify>) -> Box<dyn OpenInbox> {
        Box::new(LocalInbox {
            inboxes: self.clone(),
            device,
            _watch: self.store.watch(device, notifier),
        })
    }

    async fn expire(&self, now_ms: u64) -> bool {
        self.store.expire(now_ms)
    }

    fn sweep(&self, now_ms: u64) {
        self.admission.sweep(now_ms);
    }

    fn sums(&self) -> Sums {
        self.store.sums()
    }

    fn first_expiry_ms(&self) -> Option<u64> {
        self.store.first_expiry_ms()
    }

    fn capacity(&self) -> Capacity {
        self.store.capacity()
    }

    async fn check(&self) -> Result<(), StoreError> {
        self.store.check().await
    }

    async fn close(&self) -> Result<(), StoreError> {
        self.store.close().await
    }
}

struct LocalInbox {
    inboxes: LocalInboxes,
    device: NoisePublic,
    _watch: InboxWatch,
}

#[async_trait]
impl OpenInbox for LocalInbox {
    async fn read(&self, after: BlobId, now_ms: u64) -> Result<Chunk, StoreError> {
        self.inboxes.store.read(self.device, after, now_ms).await
    }

    async fn acknowledge(&self, blobs: Vec<BlobId>) -> Result<(), StoreError> {
        self.inboxes.admission.acknowledge(self.device, &blobs);
        Ok(())
    }
}
