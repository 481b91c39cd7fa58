//! A daemon on its own computer in the home network, and the counters that observe it.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use rusqlite::{Connection, OpenFlags};
use sealpost_bench::cpu;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::local_network::shell;
use sealpost_tests::fixtures::process::wait_until;
use serde_json::{Value, json};

/// The size that tells a text from a control message. Its blob is still too small for the spool.
pub(crate) const TEXT_BYTES: usize = 1_500;

pub(crate) struct Member {
    pub(crate) name: String,
    daemon: RunningCommand,
    pub(crate) device: Device,
    socket: PathBuf,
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
        threads.map(|(id, (_, ns))| ns.saturating_sub(earlier(id))).sum()
    }
}

/// What a member's relay has stored since counting started.
pub(crate) struct Blobs {
    pub(crate) copies: u32,
    pub(crate) control: u32,
    pub(crate) control_bytes: u32,
}

impl Member {
    pub(crate) fn start(number: u32) -> anyhow::Result<Self> {
        let name = format!("member{number}");
        shell(&format!(
            "ip netns add {name}
            ip link add port-{name} type veth peer name lan0 netns {name}
            ip link set port-{name} master hub up
            ip -n {name} link set lo up
            ip -n {name} link set lan0 up
            ip -n {name} address add 192.168.77.4{number}/24 dev lan0"
        ))?;
        let mut device = Device::new("cli", &name)?;
        device.use_default_log();
        device.move_to(&name);
        let mut daemon = device.start(&["daemon"])?;
        let running = daemon.wait_for("daemon_running")?;
        let socket = running["socket"].as_str().context("no socket")?.into();
        Ok(Self {
            name,
            daemon,
            device,
            socket,
        })
    }

    pub(crate) fn call(&self, method: &str, params: &Value) -> anyhow::Result<Value> {
        let mut stream = UnixStream::connect(self.socket.canonicalize()?)?;
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        writeln!(stream, "{request}")?;
        let line = BufReader::new(stream).lines().next();
        let mut response: Value = serde_json::from_str(&line.context("no response")??)?;
        ensure!(response["error"].is_null(), "{method}: {response}");
        Ok(response["result"].take())
    }

    pub(crate) fn group(&self) -> anyhow::Result<Value> {
        Ok(self.call("state", &json!({}))?["groups"][0]["id"].take())
    }

    pub(crate) fn wait_for_relays(&self, count: usize) -> anyhow::Result<()> {
        let group = json!({ "group": self.group()? });
        wait_until(&format!("{} reaches {count} relays", self.name), || {
            let list = self.call("group_relays", &group).ok()?;
            let relays = list["relays"].as_array()?.iter();
            let connected = relays.filter(|relay| relay["connection"]["state"] == "connected");
            (connected.count() == count).then_some(())
        })
    }

    pub(crate) fn usage(&self) -> anyhow::Result<Usage> {
        let links = shell(&format!("ip -n {} -json -stats link show lan0", self.name))?;
        let links: Value = serde_json::from_str(&links)?;
        let bytes = ["rx", "tx"].map(|direction| links[0]["stats64"][direction]["bytes"].as_u64());
        let bytes: Option<u64> = bytes.into_iter().sum();
        Ok(Usage {
            threads: cpu::threads(self.daemon.id()),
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
        let query = "SELECT count(*) FILTER (WHERE bytes > ?1), count(*) FILTER (WHERE bytes <= ?1),
            coalesce(sum(bytes) FILTER (WHERE bytes <= ?1), 0) FROM counted";
        let blobs = self.store()?.query_row(query, [u32::try_from(TEXT_BYTES)?], |row| {
            Ok(Blobs {
                copies: row.get(0)?,
                control: row.get(1)?,
                control_bytes: row.get(2)?,
            })
        });
        Ok(blobs?)
    }

    fn store(&self) -> rusqlite::Result<Connection> {
        let path = self.socket.with_file_name("relay").join("inbox.db");
        Connection::open_with_flags(path, OpenFlags::SQLITE_OPEN_READ_WRITE)
    }
}
