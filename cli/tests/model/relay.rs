//! A real relay that keeps a copy of every blob, so that the test can open what was sealed.

use std::sync::Arc;

use rusqlite::Connection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::transfer::TransferId;
use sealpost_testkit::{TestClock, TestRelay};

const RECORDER: &str = "CREATE TABLE recorded (id INTEGER PRIMARY KEY, inbox BLOB, envelope BLOB);
    CREATE TRIGGER record AFTER INSERT ON blobs BEGIN
        INSERT INTO recorded (inbox, envelope)
        VALUES ((SELECT key FROM recipients WHERE id = NEW.recipient), NEW.envelope);
    END";

pub(crate) struct RecordingRelay {
    relay: TestRelay,
    is_up: bool,
    taken: u32,
}

impl RecordingRelay {
    pub(crate) async fn start(clock: &Arc<TestClock>) -> Self {
        let mut relay = TestRelay::builder().clock(Arc::clone(clock)).start().await;
        install_recorder(&mut relay).await;
        Self {
            relay,
            is_up: true,
            taken: 0,
        }
    }

    pub(crate) async fn set_up(&mut self, is_up: bool) {
        match (std::mem::replace(&mut self.is_up, is_up), is_up) {
            (false, true) => self.relay.resume().await,
            (true, false) => self.relay.stop().await,
            _ => {}
        }
    }

    /// Restarts the relay with its key, but with an empty store.
    pub(crate) async fn lose_store(&mut self) {
        self.relay.stop().await;
        self.relay.delete_store();
        self.relay.resume().await;
        install_recorder(&mut self.relay).await;
        self.taken = 0;
    }

    /// The blobs that were pushed since the last call, with their recipients.
    pub(crate) fn take_blobs(&mut self) -> Vec<(NoisePublic, Vec<u8>)> {
        let store = Connection::open(self.relay.store_path()).unwrap();
        let sql = "SELECT inbox, envelope FROM recorded WHERE id > ?1";
        let mut query = store.prepare(sql).unwrap();
        let blobs = query.query_map([self.taken], |row| {
            Ok((NoisePublic::from_bytes(row.get(0)?), row.get(1)?))
        });
        let blobs = Vec::from_iter(blobs.unwrap().map(Result::unwrap));
        self.taken += u32::try_from(blobs.len()).unwrap();
        blobs
    }

    pub(crate) const fn is_up(&self) -> bool {
        self.is_up
    }

    pub(crate) fn address(&self) -> String {
        self.relay.address().to_text()
    }

    pub(crate) fn has_chunks_of(&self, id: &TransferId) -> bool {
        let folder = self.relay.store_path().with_extension("files");
        folder.join(hex::encode(id.as_bytes()) + ".chunks").exists()
    }
}

async fn install_recorder(relay: &mut TestRelay) {
    relay.stop().await;
    let store = Connection::open(relay.store_path()).unwrap();
    store.execute_batch(RECORDER).unwrap();
    drop(store);
    relay.resume().await;
}
