//! Scripts that run every command of the command line, for its JSON and its exit codes.
//!
//! A script asserts nothing. What it observes is compared with a file in `tests/pinned/output`, so it
//! must not depend on timing.

mod groups;
mod links;
mod messages;
mod profiles;
mod relays;
mod transcript;

use std::path::PathBuf;

use sealpost_tests::fixtures::device_process::{Device, pair};

use super::Relay;

/// The profile of every device; each has its own data folder.
const PROFILE: &str = "pinned";

fn device(name: &str) -> Device {
    Device::new(PROFILE, name).unwrap()
}

fn profile_file(device: &Device, name: &str) -> PathBuf {
    device.data().join(PROFILE).join(name)
}

/// A relay, and Anna and Ben in a group on it.
fn group_of_two() -> (Relay, Device, Device) {
    let (relay, anna, ben) = (Relay::start(), device("Anna"), device("Ben"));
    pair(&anna, &ben, "Home", &relay.address).unwrap();
    (relay, anna, ben)
}
