//! Chunks in an S3-compatible bucket, as `PREFIX/UPLOAD/INDEX` (`docs/relay/bucket.md`).

mod error;
mod transport;
mod variables;

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::{TryStreamExt as _, stream};
use object_store::aws::AmazonS3;
use object_store::path::Path;
use object_store::{ObjectStore as _, ObjectStoreExt as _};
use tokio::time::{Instant, timeout_at};

pub use self::error::BucketError;
use self::error::Operation;
use self::variables::Variables;
pub use self::variables::{BucketVariableError, check_bucket_variables};
use super::chunks::{ChunkError, ChunkKey, ChunkStorage, fill};
use crate::config::BucketConfig;
use crate::os::lock;

/// How long one request may take, with its retries.
const TIMEOUT: Duration = Duration::from_secs(20);

const CONCURRENT_DELETES: usize = 16;

pub(super) struct Bucket {
    store: AmazonS3,
    prefix: Path,
    needs_credentials: bool,
    /// The error of the latest request of each kind.
    faults: Mutex<BTreeMap<Operation, Option<BucketError>>>,
}

impl Bucket {
    pub(super) fn new(config: &BucketConfig) -> Result<Self, BucketError> {
        let variables = Variables::of_process(config);
        Ok(Self {
            store: variables.client().map_err(|_| BucketError::Settings)?,
            prefix: Path::from(config.prefix.as_str()),
            needs_credentials: variables.needs_credentials(),
            faults: Mutex::default(),
        })
    }

    fn folder(&self, upload: i64) -> Path {
        self.prefix.clone().join(format!("{upload:016x}"))
    }

    /// Returns a chunk's object path. The index is zero-padded, so that paths sort in chunk order.
    fn path(&self, key: ChunkKey) -> Path {
        self.folder(key.upload).join(format!("{:08x}", key.index))
    }

    async fn call<T>(
        &self,
        operation: Operation,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, BucketError> {
        let deadline = Instant::now() + TIMEOUT;
        // Fetch the credentials first, so that their errors aren't blamed on the bucket. The
        // request then uses the cached result.
        let credentials = timeout_at(deadline, self.store.credentials().get_credential());
        let result = if self.needs_credentials && !matches!(credentials.await, Ok(Ok(_))) {
            Err(BucketError::NoCredentials)
        } else {
            match timeout_at(deadline, request).await {
                Ok(result) => result.map_err(|error| BucketError::of_request(operation, &error)),
                Err(_) => Err(BucketError::Unreachable),
            }
        };
        lock(&self.faults).insert(operation, result.as_ref().err().copied());
        result
    }

    async fn put(&self, path: &Path, bytes: Bytes) -> Result<(), BucketError> {
        let putting = self.store.put(path, bytes.into());
        self.call(Operation::Put, putting).await.map(drop)
    }

    async fn get(&self, path: &Path) -> Result<Option<Bytes>, BucketError> {
        let getting = async { self.store.get(path).await?.bytes().await };
        self.call(Operation::Get, unless_missing(getting)).await
    }

    async fn list(&self, folder: &Path) -> Result<Vec<Path>, BucketError> {
        let (mut objects, mut paths) = (self.store.list(Some(folder)), Vec::new());
        while let Some(object) = self.call(Operation::List, objects.try_next()).await? {
            paths.push(object.location);
        }
        Ok(paths)
    }

    /// Deletes an object. A 404 counts as success, because another relay may have deleted it first.
    async fn delete(&self, path: Path) -> Result<(), BucketError> {
        let deleting = unless_missing(self.store.delete(&path));
        self.call(Operation::Delete, deleting).await.map(drop)
    }
}

async fn unless_missing<T>(
    request: impl Future<Output = object_store::Result<T>>,
) -> object_store::Result<Option<T>> {
    match request.await {
        Err(object_store::Error::NotFound { .. }) => Ok(None),
        result => result.map(Some),
    }
}

#[async_trait]
impl ChunkStorage for Bucket {
    async fn write(&self, key: ChunkKey, chunk: Bytes) -> Result<(), ChunkError> {
        Ok(self.put(&self.path(key), chunk).await?)
    }

    async fn read(&self, key: ChunkKey, chunk: &mut [u8]) -> Result<(), ChunkError> {
        fill(chunk, self.get(&self.path(key)).await?.as_deref())
    }

    async fn delete_from(&self, key: ChunkKey) -> Result<(), ChunkError> {
        let (mut paths, first) = (self.list(&self.folder(key.upload)).await?, self.path(key));
        paths.retain(|path| *path >= first);
        let paths = stream::iter(paths.into_iter().map(Ok));
        let deleting = paths.try_for_each_concurrent(CONCURRENT_DELETES, |path| self.delete(path));
        Ok(deleting.await?)
    }

    /// Writes, reads, lists and deletes a test object. All relays use the same name, so crashes
    /// leave at most one behind. Another relay may delete it first, so a missing object is fine.
    async fn check(&self) -> Result<(), BucketError> {
        let probe = self.prefix.clone().join("probe");
        self.put(&probe, Bytes::from_static(b"probe")).await?;
        let (read, listed) = tokio::join!(self.get(&probe), self.list(&probe));
        read.and(listed).and(self.delete(probe).await)
    }

    fn fault(&self) -> Option<BucketError> {
        lock(&self.faults).values().find_map(|fault| *fault)
    }
}
