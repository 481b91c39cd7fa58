//! The timeouts of payloads, with a paused clock.

use std::sync::{Arc, Mutex};

use sealpost_protocol::channel::{ExpectPushHello, push_start};
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::version::Prefix;
use tokio::io::{AsyncWriteExt as _, duplex};

use super::*;
use crate::config::FilesConfig;
use crate::expiry::RelayClock;
use crate::files::Buffer;
use crate::os::clock::SystemClock;
use crate::os::system_rng;

const SECOND: Duration = Duration::from_secs(1);
const IDLE: Duration = Duration::from_secs(75);

struct Rig {
    socket: Socket,
    files: Arc<Files>,
    began: Instant,
}

impl Rig {
    /// Connects a device that reads nothing, sends `bytes` every second for `seconds`, and then
    /// stays silent.
    fn new(bytes: usize, seconds: u32) -> Self {
        let (pipe, mut device) = duplex(1_024);
        tokio::spawn(async move {
            for _ in 0..seconds {
                sleep(SECOND).await;
                device.write_all(&vec![7; bytes]).await.unwrap();
            }
            std::future::pending::<()>().await;
        });
        Self {
            socket: Socket::Pipe(Mutex::new(pipe)),
            files: Files::new(
                FilesConfig::default(),
                RelayClock::new(Arc::new(SystemClock)),
            ),
            began: Instant::now(),
        }
    }

    fn halves(&self) -> (Incoming<'_>, Outgoing<'_>) {
        let key = NoiseSecret::generate(&mut system_rng());
        let (_, hello) = push_start(Prefix::Extension, &key.public(), &mut system_rng()).unwrap();
        let expect =
            ExpectPushHello::with_prefix(Prefix::Extension, &key, &mut system_rng()).unwrap();
        let (channel, _) = expect.handle_hello(&hello[2..]).unwrap();
        let (sealer, opener) = channel.split();
        let (stream, files, idle) = (&self.socket, &*self.files, IDLE);
        let reader = RecordReader::new(stream, &[]);
        let incoming = Incoming {
            stream,
            reader,
            opener,
            files,
            idle,
        };
        let outgoing = Outgoing {
            stream,
            sealer,
            files,
            idle,
        };
        (incoming, outgoing)
    }

    async fn exhaust_pool(&self) -> Vec<Buffer> {
        let mut buffers = Vec::new();
        while self.files.has_free_buffer() {
            buffers.push(self.files.buffer(1).await.unwrap());
        }
        buffers
    }

    async fn time_until_read_fails(&self) -> Duration {
        let result = self.halves().0.payload(&mut [0; 2_000], || ()).await;
        assert!(matches!(result, Err(Ending::Idle)));
        self.began.elapsed()
    }

    async fn time_until_write_fails(&self) -> Duration {
        let (mut incoming, outgoing) = self.halves();
        let result = outgoing.write(&[0; 2_000], &mut incoming.reader).await;
        assert!(matches!(result, Err(Ending::Idle)));
        self.began.elapsed()
    }
}

#[tokio::test(start_paused = true)]
async fn payload_may_take_an_hour_and_its_progress_is_reported() {
    let (rig, mut payload, mut reports) = (Rig::new(1, 3_601), [0; 3_601], 0);
    let (mut incoming, _) = rig.halves();
    incoming
        .payload(&mut payload, || reports += 1)
        .await
        .unwrap();
    assert_eq!((payload, reports), ([7; 3_601], 1_800));
}

#[tokio::test(start_paused = true)]
async fn idle_timeout_counts_from_the_last_input_in_both_directions() {
    let expected = 1_000 * SECOND + IDLE;
    assert_eq!(Rig::new(1, 1_000).time_until_read_fails().await, expected);
    assert_eq!(Rig::new(1, 1_000).time_until_write_fails().await, expected);
}

#[tokio::test(start_paused = true)]
async fn trickling_uploader_loses_its_buffer_if_the_pool_is_exhausted() {
    let rig = Rig::new(1, 2_000);
    let _buffers = rig.exhaust_pool().await;
    assert_eq!(rig.time_until_read_fails().await, PAYLOAD_TIMEOUT);
}

#[tokio::test(start_paused = true)]
async fn keepalives_hold_no_buffer_if_the_pool_is_exhausted() {
    let rig = Rig::new(1, 2_000);
    let _buffers = rig.exhaust_pool().await;
    assert_eq!(rig.time_until_write_fails().await, STALL_TIMEOUT);
}

#[tokio::test(start_paused = true)]
async fn blocked_write_reads_only_16_kib_ahead() {
    let rig = Rig::new(1_024, 2_000);
    assert_eq!(rig.time_until_write_fails().await, 16 * SECOND + IDLE);
}
