//! A daemon on its own computer in the home network, and the counters that observe it.

use std::collections::BTreeMap;

use anyhow::Context as _;
use sealpost_bench::cpu;
use sealpost_protocol::wrapper::Wrapper;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::internet::Internet;
use sealpost_tests::fixtures::local_network::shell;
use sealpost_tests::fixtures::relay_store::RelayStore;
use serde_json::Value;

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

    /// An embedded relay serves no metrics, so its store records the blobs.
    pub(crate) fn start_counting_blobs(&self) -> anyhow::Result<()> {
        self.store()?.start_recording()
    }

    /// Texts are wrapped, and control messages are bare.
    pub(crate) fn blobs(&self) -> anyhow::Result<Blobs> {
        let recorded = self.store()?.recorded()?.into_iter();
        let (copies, control): (Vec<_>, Vec<_>) =
            recorded.partition(|blob| Wrapper::parse(blob).is_some());
        Ok(Blobs {
            copies: copies.len().try_into()?,
            control: control.len().try_into()?,
            control_bytes: control.concat().len().try_into()?,
        })
    }

    fn store(&self) -> anyhow::Result<RelayStore> {
        RelayStore::open(&self.daemon.device.data().join("cli/relay"))
    }
}
