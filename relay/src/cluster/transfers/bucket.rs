//! Chunks in an S3-compatible bucket, as `PREFIX/UPLOAD/INDEX`.

use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use http_body_util::BodyExt as _;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::{Client, connect};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpRequestBody,
    HttpResponse, HttpResponseBody, HttpService,
};
use object_store::path::Path;
use object_store::{ClientOptions, ObjectStore as _, ObjectStoreExt as _, RetryConfig};

use super::chunks::{ChunkError, ChunkKey, ChunkStorage, fill};
use crate::cluster::tls;
use crate::config::BucketConfig;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How long one operation may take, with its retries.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Devices retry by themselves, so these only cover a passing fault.
const RETRIES: usize = 2;

/// The most keys that S3 deletes in one request.
const DELETED_AT_ONCE: usize = 1_000;

/// Why a bucket can't be used. It never repeats the service's words, which name objects and keys.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum BucketError {
    /// The `AWS_` variables contradict each other or are incomplete.
    #[error("the AWS_ variables of the bucket are incomplete or invalid")]
    Settings,
    /// The service refuses the credentials.
    #[error("the bucket refuses the credentials, or they lack a permission")]
    Forbidden,
    /// The service has no such bucket.
    #[error("there is no bucket of that name")]
    NotFound,
    /// No answer, no credentials, or an error of the service.
    #[error("the bucket can't be reached, or there are no credentials for it")]
    Unreachable,
}

pub(super) struct Bucket {
    store: AmazonS3,
    prefix: Path,
}

impl Bucket {
    pub(super) fn new(config: &BucketConfig) -> Result<Self, BucketError> {
        let retry = RetryConfig {
            max_retries: RETRIES,
            ..RetryConfig::default()
        };
        let mut builder = AmazonS3Builder::from_env()
            .with_bucket_name(&config.name)
            .with_http_connector(Transport::new()?)
            .with_retry(retry);
        if let Some(endpoint) = &config.endpoint {
            builder = builder.with_endpoint(endpoint).with_allow_http(true);
        }
        Ok(Self {
            store: builder.build().map_err(|_| BucketError::Settings)?,
            prefix: Path::from(config.prefix.as_str()),
        })
    }

    fn folder(&self, upload: i64) -> Path {
        self.prefix.clone().join(format!("{upload:016x}"))
    }

    /// Paths sort as their indexes do.
    fn path(&self, key: ChunkKey) -> Path {
        self.folder(key.upload).join(format!("{:08x}", key.index))
    }
}

async fn call<T>(request: impl Future<Output = object_store::Result<T>>) -> Result<T, BucketError> {
    use object_store::Error::{NotFound, PermissionDenied, Unauthenticated};
    match tokio::time::timeout(TIMEOUT, request).await {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(NotFound { .. })) => Err(BucketError::NotFound),
        Ok(Err(PermissionDenied { .. } | Unauthenticated { .. })) => Err(BucketError::Forbidden),
        Ok(Err(_)) | Err(_) => Err(BucketError::Unreachable),
    }
}

#[async_trait]
impl ChunkStorage for Bucket {
    async fn write(&self, key: ChunkKey, chunk: Bytes) -> Result<(), ChunkError> {
        call(self.store.put(&self.path(key), chunk.into())).await?;
        Ok(())
    }

    async fn read(&self, key: ChunkKey, chunk: &mut [u8]) -> Result<(), ChunkError> {
        match call(async { self.store.get(&self.path(key)).await?.bytes().await }).await {
            Err(BucketError::NotFound) => Err(ChunkError::Missing),
            found => fill(chunk, Some(&found?)),
        }
    }

    async fn delete_from(&self, key: ChunkKey) -> Result<(), ChunkError> {
        let (folder, first) = (self.folder(key.upload), self.path(key));
        let mut pages = self.store.list(Some(&folder)).chunks(DELETED_AT_ONCE);
        while let Some(page) = call(async { Ok(pages.next().await) }).await? {
            let paths = page
                .into_iter()
                .map(|object| object.map(|object| object.location));
            let paths = paths.filter(|path| !path.as_ref().is_ok_and(|path| *path < first));
            let deleting = self
                .store
                .delete_stream(stream::iter(Vec::from_iter(paths)).boxed());
            call(deleting.try_collect::<Vec<_>>()).await?;
        }
        Ok(())
    }

    async fn check(&self) -> Result<(), BucketError> {
        let probe = self.prefix.clone().join("probe");
        call(self.store.put(&probe, Bytes::new().into())).await?;
        call(self.store.delete(&probe)).await
    }
}

/// HTTP for `object_store`, on the client library that the relay has already.
#[derive(Clone, Debug)]
struct Transport(Client<HttpsConnector<connect::HttpConnector>, HttpRequestBody>);

impl Transport {
    fn new() -> Result<Self, BucketError> {
        let mut tcp = connect::HttpConnector::new();
        tcp.enforce_http(false);
        tcp.set_nodelay(true);
        tcp.set_connect_timeout(Some(CONNECT_TIMEOUT));
        let tls = tls::for_bucket().map_err(|_| BucketError::Settings)?;
        let https = HttpsConnectorBuilder::new().with_tls_config(tls);
        let connector = https.https_or_http().enable_http1().wrap_connector(tcp);
        let mut builder = Client::builder(TokioExecutor::new());
        Ok(Self(builder.pool_timer(TokioTimer::new()).build(connector)))
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let interrupted = |error| HttpError::new(HttpErrorKind::Interrupted, error);
        match self.0.request(request).await {
            Ok(response) => {
                Ok(response.map(|body| HttpResponseBody::new(body.map_err(interrupted))))
            }
            Err(error) if error.is_connect() => Err(HttpError::new(HttpErrorKind::Connect, error)),
            Err(error) => Err(HttpError::new(HttpErrorKind::Request, error)),
        }
    }
}
