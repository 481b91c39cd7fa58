//! Files between two command lines on a slow line, in real time and with the default timeouts.

use std::net::Ipv4Addr;
use std::time::Duration;

use anyhow::ensure;
use sealpost_protocol::address::RelayAddress;
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use sealpost_tests::fixtures::throttling_proxy::ThrottlingProxy;

/// How long a command may print nothing.
const SILENCE_MAX: Duration = Duration::from_mins(8);

#[test]
#[ignore = "slow"]
fn three_megabytes_arrive_at_128_kbit() -> anyhow::Result<()> {
    transfer(3_000_000, 128_000)
}

#[test]
#[ignore = "slow"]
fn chunk_that_takes_longer_than_the_idle_timeout_arrives() -> anyhow::Result<()> {
    transfer(1_100_000, 80_000)
}

/// Neither command gets `--wait`, so each would give up on what it takes for a stall.
fn transfer(bytes: u64, bits_per_second: u32) -> anyhow::Result<()> {
    let relay = RelayProcess::start_with(&FILES_ON)?;
    let [receive, push, _] = relay.ports();
    let proxy = ThrottlingProxy::start((Ipv4Addr::LOCALHOST, push).into(), bits_per_second)?;
    let key = *RelayAddress::parse(&relay.address()?)?.public_key();
    let address = RelayAddress::new(key, "127.0.0.1", receive, proxy.port())?;
    let (sender, recipient) = (Device::new("cli", "Anna")?, Device::new("cli", "Ben")?);
    pair(&sender, &recipient, "Home", &address.to_text())?;
    let (source, inbox) = (sender.folder().join("film.bin"), tempfile::tempdir()?);
    write_random(&source, bytes)?;

    let sending = sender.start(&["send", "--file", &source.to_string_lossy()])?;
    // Connections take turns on the line, so the offer has long passed by then.
    wait_until("the upload's start", || {
        (proxy.bytes()[0] > 150_000).then_some(())
    })?;
    let saving = recipient.start(&["save", "--to", &inbox.path().to_string_lossy()])?;
    for mut command in [sending, saving] {
        while command.next(SILENCE_MAX)?.is_some() {}
        ensure!(command.wait()?.success(), "{:?}", command.error()?);
    }
    assert_eq!(digest(&inbox.path().join("film.bin"))?, digest(&source)?);
    for passed in proxy.bytes() {
        let once = bytes..bytes + 200_000;
        ensure!(once.contains(&passed), "{passed} bytes passed for {bytes}");
    }
    Ok(())
}
