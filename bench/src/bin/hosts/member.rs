//! A daemon on its own computer in the home network, and the counters that observe it.

use std::collections::BTreeMap;

use anyhow::Context as _;
use rusqlite::{Connection, OpenFlags};
use sealpost_bench::cpu;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::internet::Internet;
use sealpost_tests::fixtures::local_network::shell;
use serde_json::Value;

/// The size that tells a text from a control message. Its blob is still too small for the spool.
pub(crate) const TEXT_BYTES: usize = 1_500;

pub(crate) struct Member {
    pub(crate) name: String,
    pub(crate) daemon: Daemon,
}

/// What a daemon has used since it started.
pub(crate) struct Usage {
    threads: BTreeMap<String, (String, u64)>,
    /// The bytes that its computer has sent and received, including all headers.
    pub(crate) bytes: u64,
}

impl Usage {
    pub(crate) fn cpu_ns_since(&self, before: &Self) -> u64 {
        let earlier = |id: &str| before.threads.get(id).map_or(0, |(_, ns)| *ns);
        let threads = self.threads.iter();
        threads
            .map(|(id, (_, ns))| ns.saturating_sub(earlier(id)))
            .sum()
    }
}

/// What a member's relay has stored since counting started.
pub(crate) struct Blobs {
    pub(crate) copies: u32,
    pub(crate) control: u32,
    pub(crate) control_bytes: u32,
}

impl Member {
    pub(crate) fn start(network: &Internet, number: u8) -> anyhow::Result<Self> {
        let name = format!("member{number}");
        network.add_host(&name, 40 + number)?;
        let mut device = Device::new("cli", &name)?;
        device.use_default_log();
        device.move_to(&name);
        let daemon = Daemon::start(device, &[])?;
        Ok(Self { name, daemon })
    }

    pub(crate) fn usage(&self) -> anyhow::Result<Usage> {
        let links = shell(&format!("ip -n {} -json -stats link show lan0", self.name))?;
        let links: Value = serde_json::from_str(&links)?;
        let bytes = ["rx", "tx"].map(|direction| links[0]["stats64"][direction]["bytes"].as_u64());
        let bytes: Option<u64> = bytes.into_iter().sum();
        Ok(Usage {
            threads: cpu::threads(self.daemon.process.id()),
            bytes: bytes.context("the interface has no counters")?,
        })
    }

    /// An embedded relay serves no metrics, so a trigger in its store records each blob's size.
    pub(crate) fn start_counting_blobs(&self) -> anyhow::Result<()> {
        Ok(self.store()?.execute_batch(
            "CREATE TABLE counted (bytes INTEGER NOT NULL);
            CREATE TRIGGER counting AFTER INSERT ON blobs
            BEGIN INSERT INTO counted VALUES (length(new.envelope)); END",
        )?)
    }

    pub(crate) fn blobs(&self) -> anyhow::Result<Blobs> {
        let query =
            "SELECT count(*) FILTER (WHERE bytes > ?1), count(*) FILTER (WHERE bytes <= ?1),
            coalesce(sum(bytes) FILTER (WHERE bytes <= ?1), 0) FROM counted";
        let blobs = self
            .store()?
            .query_row(query, [u32::try_from(TEXT_BYTES)?], |row| {
                Ok(Blobs {
                    copies: row.get(0)?,
                    control: row.get(1)?,
                    control_bytes: row.get(2)?,
                })
            });
        Ok(blobs?)
    }

    fn store(&self) -> rusqlite::Result<Connection> {
        let path = self.daemon.device.data().join("cli/relay/inbox.db");
        Connection::open_with_flags(path, OpenFlags::SQLITE_OPEN_READ_WRITE)
    }
}
