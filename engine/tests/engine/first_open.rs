//! Groups that are opened at the same moment, first of all in their process, as an app does with
//! all of its groups when it starts.

use std::process::Command;
use std::sync::{Arc, Barrier};

use rand_core::OsRng;
use sealpost_engine::clock::SteppedClock;
use sealpost_engine::keys::MemoryStore;
use sealpost_engine::namespace::Namespace;
use sealpost_engine::profile::ProfileId;
use sealpost_engine::{Engine, OpenError, OpenOptions};

/// Tells the test that its process is one of its own.
const WITHIN: &str = "SEALPOST_TEST_FIRST_OPEN";

/// How many processes are tried. Without what keeps them apart, some of fifty failed.
const PROCESSES: usize = 50;

/// How many groups each opens at once.
const GROUPS: usize = 12;

#[test]
fn groups_that_are_opened_at_once_and_first_of_all_are_all_opened() {
    if std::env::var_os(WITHIN).is_some() {
        return open_all();
    }
    for number in 0..PROCESSES {
        let ran = Command::new(std::env::current_exe().unwrap())
            .env(WITHIN, "1")
            .env("SEALPOST_DISCOVERY", "off")
            .output()
            .unwrap();
        let said = String::from_utf8_lossy(&ran.stdout);
        assert!(ran.status.success(), "process {number}: {said}");
    }
}

fn open_all() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let folder = tempfile::tempdir().unwrap();
    let together = Arc::new(Barrier::new(GROUPS));
    std::thread::scope(|scope| {
        for number in 0..GROUPS {
            let directory = folder.path().join(number.to_string());
            let (runtime, together) = (&runtime, Arc::clone(&together));
            scope.spawn(move || {
                together.wait();
                let opened = runtime.block_on(Engine::open(OpenOptions {
                    directory,
                    namespace: Namespace::parse("group").unwrap(),
                    profile_id: ProfileId::generate(&mut OsRng),
                    relay: None,
                    device_name: "Device".to_owned(),
                    key_store: Arc::new(MemoryStore::new()),
                    clock: Arc::new(SteppedClock::new(1_800_000_000_000)),
                    max_payload_bytes: None,
                }));
                // A new group needs a relay's address, and is asked for it once its store is there.
                assert!(
                    !matches!(opened, Err(OpenError::Storage(_))),
                    "{:?}",
                    opened.err()
                );
            });
        }
    });
}
