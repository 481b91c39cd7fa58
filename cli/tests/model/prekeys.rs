//! Keeps a copy of every prekey secret that a device stores, so that the test can open wrappers.

use std::path::PathBuf;

use rusqlite::Connection;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::wrapper::{PrekeySecret, Wrapper};
use sealpost_testkit::sqlcipher;

const LABEL: &[u8] = b"recorded prekey";

/// In the stored value, a member's key is followed by two bytes and by the current secret.
const RECORDER: &str = "CREATE TABLE recorded (label TEXT, entry BLOB);
    CREATE TRIGGER record AFTER INSERT ON prekeys BEGIN
        INSERT INTO recorded
        SELECT 'recorded ' || 'prekey', substr(NEW.exchanges, instr(NEW.exchanges, member), 66)
        FROM pin WHERE instr(NEW.exchanges, member) EXCEPT SELECT * FROM recorded;
    END";

pub(crate) struct RecordedPrekeys {
    database: PathBuf,
    key: [u8; 32],
    secrets: Vec<(SigningPublic, PrekeySecret)>,
}

impl RecordedPrekeys {
    /// Starts recording in a group's database, which must be closed.
    pub(crate) fn start(database: PathBuf, key: [u8; 32]) -> Self {
        let store = Connection::open(&database).unwrap();
        store
            .pragma_update(None, "key", format!("x'{}'", hex::encode(key)))
            .unwrap();
        store.execute_batch(RECORDER).unwrap();
        Self {
            database,
            key,
            secrets: Vec::new(),
        }
    }

    /// Reads the secrets from the database's pages, because a running device has it locked.
    pub(crate) fn reload(&mut self) {
        let pages = sqlcipher::pages(&self.database, &self.key);
        let entries = pages
            .windows(LABEL.len() + 66)
            .filter_map(|row| row.strip_prefix(LABEL));
        let read = |entry: &[u8]| {
            let member = SigningPublic::from_bytes(*entry.first_chunk().unwrap());
            (
                member,
                PrekeySecret::from_bytes(entry.last_chunk().unwrap()),
            )
        };
        self.secrets = entries.map(read).collect();
    }

    pub(crate) fn open(&self, wrapper: &Wrapper<'_>, recipient: &NoisePublic) -> Option<Vec<u8>> {
        let mut secrets = self.secrets.iter();
        secrets.find_map(|(author, secret)| {
            Some(wrapper.open(secret, recipient, author).ok()?.to_vec())
        })
    }
}
