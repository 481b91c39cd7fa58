//! File transfers over real sockets (`docs/wire/files.md`).

mod limits;
mod recovery;
mod sessions;

use std::io;
use std::path::PathBuf;

use sealpost_protocol::extension::{Rejection, Request, Response};
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::limit::{CHUNK_BYTES, TAG_BYTES};
use sealpost_protocol::transfer::{Layout, PayloadKey, ReleaseToken, UploadSecret};
use sealpost_testkit::wait::within;
use sealpost_testkit::{TestRelay, system_rng};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use crate::peer::Reachable;
use crate::peer::extension::Extension;

const MIB: u64 = CHUNK_BYTES as u64;

/// A transfer for recipients 1 and 2. The relay doesn't look into chunks, so they aren't sealed.
#[derive(Clone, Copy)]
pub(crate) struct Sample {
    number: u8,
    layout: Layout,
}

impl Sample {
    pub(crate) fn new(number: u8, bytes: u64) -> Self {
        let layout = Layout::new(bytes).unwrap();
        Self { number, layout }
    }

    pub(crate) fn secret(self) -> UploadSecret {
        UploadSecret::from_bytes([self.number; 32])
    }

    fn chunk(self, index: u32) -> Vec<u8> {
        let mut chunk = vec![self.number ^ index as u8; self.layout.chunk_bytes(index).unwrap()];
        chunk[..4].copy_from_slice(&index.to_be_bytes());
        chunk
    }

    fn release(self, recipient: u8) -> Request {
        let (id, token) = (self.secret().id(), release_token(recipient));
        Request::Release { id, token }
    }

    fn delete(self) -> Request {
        let secret = self.secret();
        Request::Delete { secret }
    }

    fn path(self, relay: &TestRelay, extension: &str) -> PathBuf {
        let name = hex::encode(self.secret().id().as_bytes());
        let folder = relay.store_path().with_extension("files");
        folder.join(name).with_extension(extension)
    }
}

fn release_token(recipient: u8) -> ReleaseToken {
    ReleaseToken::from_bytes([recipient; 32])
}

fn stored(chunks: u32) -> Response {
    Response::Stored { chunks }
}

impl Extension {
    async fn next(&mut self) -> io::Result<Response> {
        Ok(Response::decode(&self.raw.read().await?).unwrap())
    }

    async fn begin(&mut self, sample: Sample) -> Response {
        self.begin_as(sample, None).await
    }

    async fn begin_as(&mut self, sample: Sample, sender: Option<&NoiseSecret>) -> Response {
        let request = Request::Upload {
            secret: sample.secret(),
            sealed_bytes: sample.layout.sealed_bytes(),
            recipients: vec![release_token(1).hash(), release_token(2).hash()],
            sender: sender.map(|key| (key.public(), self.proof(key))),
        };
        self.send(request).await
    }

    async fn put(&mut self, sample: Sample, index: u32) -> io::Result<()> {
        let payload = self.announce(sample, index).await?;
        self.raw.stream.write_all(&payload).await
    }

    /// Sends `PutChunk`, and returns the payload that has to follow.
    async fn announce(&mut self, sample: Sample, index: u32) -> io::Result<Vec<u8>> {
        let mut payload = sample.chunk(index);
        let key = PayloadKey::seal(&mut payload, &mut system_rng()).unwrap();
        let request = Request::PutChunk { index, key };
        self.raw.send(&request.encode()).await?;
        Ok(payload)
    }

    /// Sends chunks without waiting, then reads acknowledgements up to the last.
    async fn put_all(&mut self, sample: Sample, indexes: std::ops::Range<u32>) {
        for index in indexes.clone() {
            self.put(sample, index).await.unwrap();
        }
        let mut count = indexes.start;
        while count < indexes.end {
            match self.next().await.unwrap() {
                Response::Stored { chunks } if chunks >= count => count = chunks,
                other => panic!("{other:?} after {count} chunks"),
            }
        }
        assert_eq!(count, indexes.end);
    }

    async fn ask(&mut self, sample: Sample, index: u32) {
        let id = sample.secret().id();
        let request = Request::GetChunk { id, index };
        self.raw.send(&request.encode()).await.unwrap();
    }

    /// Reads the answer to a `GetChunk`, and checks the chunk.
    async fn take(&mut self, sample: Sample, index: u32) -> Result<(), Rejection> {
        loop {
            match self.next().await.unwrap() {
                Response::Pending => {}
                Response::Rejected(rejection) => return Err(rejection),
                Response::Chunk { key, bytes } => {
                    let mut payload = vec![0; bytes as usize + TAG_BYTES];
                    let reading = self.raw.stream.read_exact(&mut payload);
                    within("the payload", reading).await.unwrap();
                    key.open(&mut payload).unwrap();
                    assert!(payload == sample.chunk(index), "chunk {index} differs");
                    return Ok(());
                }
                other => panic!("{other:?}"),
            }
        }
    }

    async fn get(&mut self, sample: Sample, index: u32) -> Result<(), Rejection> {
        self.ask(sample, index).await;
        self.take(sample, index).await
    }

    /// Reads acknowledgements up to a rejection, after which the relay must close.
    async fn rejection(&mut self) -> Rejection {
        loop {
            match self.next().await.unwrap() {
                Response::Stored { .. } => {}
                Response::Rejected(rejection) => {
                    self.raw.assert_closed().await;
                    return rejection;
                }
                other => panic!("{other:?}"),
            }
        }
    }
}

/// Creates a transfer and uploads its first `chunks` chunks.
pub(crate) async fn upload(relay: &impl Reachable, sample: Sample, chunks: u32) -> Extension {
    let mut session = Extension::open(relay).await;
    assert_eq!(session.begin(sample).await, stored(0));
    session.put_all(sample, 0..chunks).await;
    session
}

/// Downloads and checks a whole transfer, with all requests sent ahead.
pub(crate) async fn download(relay: &impl Reachable, sample: Sample) {
    let mut session = Extension::open(relay).await;
    for index in 0..sample.layout.chunks() {
        session.ask(sample, index).await;
    }
    for index in 0..sample.layout.chunks() {
        session.take(sample, index).await.unwrap();
    }
}
