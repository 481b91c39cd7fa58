//! Groups that are opened at the same moment, first of all in their process, as an app does with
//! all of its groups when it starts.

use std::sync::{Arc, Barrier};

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::MemoryStore;
use sealpost_engine::profile::ProfileId;
use sealpost_engine::{Engine, OpenError, OpenOptions, system_rng};
use sealpost_testkit::{TestClock, subprocess};

/// How many processes are tried. Without what keeps them apart, some of fifty failed.
const PROCESSES: usize = 50;

/// How many groups each opens at once.
const GROUPS: usize = 12;

#[test]
#[ignore = "slow"]
fn groups_that_are_opened_at_once_and_first_of_all_are_all_opened() {
    if subprocess::is_child() {
        return open_all();
    }
    for _ in 0..PROCESSES {
        subprocess::rerun_current_test();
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
                let builder = Engine::builder(OpenOptions {
                    directory,
                    namespace: Namespace::parse("group").unwrap(),
                    profile_id: ProfileId::generate(&mut system_rng()),
                    relay: None,
                    device_name: "Device".to_owned(),
                    key_store: Arc::new(MemoryStore::new()),
                    clock: TestClock::frozen_at(1_800_000_000_000),
                    max_payload_bytes: None,
                });
                let opened = runtime.block_on(builder.open());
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
