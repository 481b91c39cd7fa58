//! Data of released versions, kept so that every later version is shown to open it.
//!
//! Owns the folders of `tests/kept_data`, one for each version: a relay and two devices that have
//! a group, a link and a wormhole with each other, as the programs of that version left them,
//! with something under way in each; a backup of the first, and what was in them. From 0.2 on,
//! there are also edits, reactions, files, an unfinished transfer, and the relay's store as a
//! PostgreSQL dump. A folder that is there is never written again.

mod writing;

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use self::writing::keep;
use crate::cluster::wait_for_readiness;
use crate::device_process::{Device, RunningCommand};
use crate::postgres::Postgres;
use crate::relay_process::{FILES_ON, RelayProcess};

/// The group that both devices are in.
pub const GROUP: &str = "Home";

/// The group that the first device has alone.
pub const NOTES: &str = "Notes";

/// The passphrase of the kept backup, which guards nothing.
pub const PASSPHRASE: &str = "a passphrase that guards nothing";

/// Where the relay of the kept data is reached by links and wormholes, which keep its address;
/// outside of what a system gives to whoever asks for any port.
pub const WEB_URL: &str = "http://127.0.0.1:27703";

/// The same, as the relay is told.
const WEB_LISTEN: (&str, &str) = ("TRUESEAL_RELAY_LISTEN_WEB", "127.0.0.1:27703");

const DUMP: &str = "cluster.sql.gz";

/// The file that the second device has downloaded, and that the relay no longer needs to have.
pub const KEPT_FILE: KeptFile = KeptFile {
    name: "Grüße.bin",
    bytes: 1_000,
};

/// The file of which the relay and the second device have one chunk of two.
pub const UNFINISHED_FILE: KeptFile = KeptFile {
    name: "unfinished.bin",
    bytes: (1 << 20) + 1_000,
};

/// A file that the first device has sent.
#[derive(Clone, Copy, Debug)]
pub struct KeptFile {
    /// Its name.
    pub name: &'static str,
    bytes: usize,
}

impl KeptFile {
    /// Its contents.
    #[must_use]
    pub fn contents(self) -> Vec<u8> {
        (0..251).cycle().take(self.bytes).collect()
    }
}

/// The kept data of one version.
#[derive(Debug)]
pub struct KeptData {
    folder: PathBuf,
}

/// What was in the data when it was kept.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    /// The texts of the first device's group with the other one, in order.
    pub laptop: Vec<String>,
    /// The texts of the other device.
    pub phone: Vec<String>,
    /// The texts of the group that the first device has alone.
    pub notes: Vec<String>,
    /// What `messages` printed on the other device. Empty for 0.1.
    #[serde(default)]
    pub phone_messages: Vec<Value>,
    /// What the first device had written and the other one had not heard of.
    pub under_way: UnderWay,
    /// When it was kept: seconds since 1970. What is under way is so for some days only.
    pub at_s: u64,
}

/// A text that is under way in each place in which one can be.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnderWay {
    /// On the relay, for the group.
    pub on_relay: String,
    /// In the first device's outbox, for the group.
    pub in_outbox: String,
    /// In the mailbox of the link.
    pub in_link: String,
    /// In the mailbox of the wormhole.
    pub in_wormhole: String,
}

impl UnderWay {
    /// Writes all of it on a device, and stops the relay on the way.
    ///
    /// # Errors
    ///
    /// When a command fails.
    pub fn write(laptop: &Device, relay: &mut RelayProcess) -> anyhow::Result<Self> {
        let in_place = |place| format!("In the {place} when this was kept");
        let written = Self {
            on_relay: in_place("relay"),
            in_outbox: in_place("outbox"),
            in_link: in_place("link"),
            in_wormhole: in_place("wormhole"),
        };
        write_texts(laptop, GROUP, &[&written.on_relay])?;
        laptop.run_well(&["link", "send", &written.in_link])?;
        laptop.run_well(&["wormhole", "keep", "send", &written.in_wormhole])?;
        relay.stop()?;
        laptop.run(&["send", &written.in_outbox, "--group", GROUP])?;
        Ok(written)
    }
}

impl KeptData {
    /// The kept data of all versions, oldest first.
    ///
    /// # Errors
    ///
    /// When the folder can't be read, or there is none.
    pub fn all() -> anyhow::Result<Vec<Self>> {
        let mut folders: Vec<_> = std::fs::read_dir(folder_of_all())?
            .map(|entry| entry.map(|entry| entry.path()))
            .collect::<Result<_, _>>()?;
        folders.retain(|path| path.is_dir());
        folders.sort();
        ensure!(!folders.is_empty(), "no data of any version is kept");
        Ok(folders.into_iter().map(|folder| Self { folder }).collect())
    }

    /// The kept data of the versions that have files, changes to messages and a cluster.
    ///
    /// # Errors
    ///
    /// When the folder can't be read, or there is none.
    pub fn since_0_2() -> anyhow::Result<Vec<Self>> {
        let mut all = Self::all()?;
        all.retain(|kept| !kept.folder.ends_with("0.1.0"));
        ensure!(!all.is_empty(), "only the data of 0.1 is kept");
        Ok(all)
    }

    /// What was in the data.
    ///
    /// # Errors
    ///
    /// When it isn't said.
    pub fn contents(&self) -> anyhow::Result<Contents> {
        let text = std::fs::read(self.folder.join("contents.json"))?;
        Ok(serde_json::from_slice(&text)?)
    }

    /// The relay of that time, run by the program of today, which takes it to be that time.
    ///
    /// # Errors
    ///
    /// When it doesn't come up.
    pub fn relay(&self) -> anyhow::Result<RelayProcess> {
        self.start_relay(&[], None)
    }

    /// The same, with the web port that its links and wormholes know, so only one can run at a
    /// time. With a `database`, it uses that instead of its SQLite store.
    ///
    /// # Errors
    ///
    /// When it doesn't come up.
    pub fn relay_with_web_port(&self, database: Option<&Postgres>) -> anyhow::Result<RelayProcess> {
        self.start_relay(&[WEB_LISTEN], database)
    }

    /// A new server that has loaded the dump of that time.
    ///
    /// # Errors
    ///
    /// When it doesn't come up, or refuses the dump.
    pub fn database(&self) -> anyhow::Result<Postgres> {
        let server = Postgres::start()?;
        server.load_dump(&self.folder.join(DUMP))?;
        Ok(server)
    }

    fn start_relay(
        &self,
        settings: &[(&str, &str)],
        database: Option<&Postgres>,
    ) -> anyhow::Result<RelayProcess> {
        let mut relay = RelayProcess::stopped(&[settings, &FILES_ON].concat())?;
        relay.step_clock(self.minutes()?)?;
        let data = self.folder.join("relay");
        match database {
            Some(server) => {
                use_database(&mut relay, server);
                copy(
                    &data.join("keypair.hex"),
                    &relay.folder().join("keypair.hex"),
                )?;
            }
            None => copy(&data, relay.folder())?,
        }
        relay.resume()?;
        wait_for_readiness(&relay, true)?;
        Ok(relay)
    }

    /// How much later it was when the data was kept: less than none.
    fn minutes(&self) -> anyhow::Result<i32> {
        let ago_s = now_s()?.saturating_sub(self.contents()?.at_s);
        Ok(-i32::try_from(ago_s / 60)?)
    }

    /// A device of that time (`laptop` or `phone`), for the programs of today, which take it to be
    /// that time.
    ///
    /// # Errors
    ///
    /// When its data can't be copied.
    pub fn device(&self, profile: &str) -> anyhow::Result<Device> {
        let mut device = Device::bare(profile)?;
        copy(&self.folder.join(profile), &device.data())?;
        device.step_clock(self.minutes()?)?;
        Ok(device)
    }

    /// A device without groups, whose clock shows that time.
    ///
    /// # Errors
    ///
    /// When it can't be made.
    pub fn new_device(&self) -> anyhow::Result<Device> {
        let mut device = Device::new("new", "Laptop")?;
        device.step_clock(self.minutes()?)?;
        Ok(device)
    }

    /// The backup of that time.
    #[must_use]
    pub fn backup(&self) -> PathBuf {
        self.folder.join("backup")
    }
}

/// The texts of a group, in the order in which it shows them.
///
/// # Errors
///
/// When the device can't list them.
pub fn texts(device: &Device, group: &str) -> anyhow::Result<Vec<String>> {
    let said = device.run_well(&["messages", "--group", group])?;
    let text = |message: &Value| message["text"].as_str().map(str::to_owned);
    Ok(said.iter().filter_map(text).collect())
}

/// Lets a device take what waits for it, until its group has so many texts.
///
/// # Errors
///
/// When they don't come.
pub fn receive(device: &Device, group: &str, count: usize) -> anyhow::Result<()> {
    let mut tail = device.start(&["tail", "--group", group])?;
    for _ in 0..count {
        tail.wait_for("message")?;
    }
    Ok(())
}

fn write_texts(device: &Device, group: &str, texts: &[&str]) -> anyhow::Result<()> {
    for text in texts {
        device.run_well(&["send", text, "--group", group, "--wait", "20"])?;
    }
    Ok(())
}

/// Makes a backup of a device under [`PASSPHRASE`] and returns its path.
///
/// # Errors
///
/// When the command fails.
pub fn back_up(device: &Device) -> anyhow::Result<PathBuf> {
    let backup = device.folder().join("backup");
    let passphrase = device.folder().join("passphrase");
    std::fs::write(&passphrase, PASSPHRASE)?;
    let [backup_text, passphrase_text] = [&backup, &passphrase].map(|path| path.to_str());
    device.run_well(&[
        "backup",
        backup_text.context("a path that is no text")?,
        "--passphrase-file",
        passphrase_text.context("a path that is no text")?,
    ])?;
    Ok(backup)
}

/// Pairs two devices by a link through the relay at `web_url`.
///
/// # Errors
///
/// When either side fails.
pub fn link(laptop: &Device, phone: &Device, web_url: &str) -> anyhow::Result<()> {
    let mut new = laptop.start(&["link", "new", "--relay", web_url])?;
    let code = new.wait_for("link_code")?;
    let code = code["url"].as_str().context("the code has no text")?;
    let mut join = phone.start(&["link", "join", code])?;
    join.wait_for("question")?;
    join.type_line("yes")?;
    for side in [&mut join, &mut new] {
        side.wait_for("link_digits")?;
        side.wait_for("question")?;
        side.type_line("yes")?;
    }
    for mut side in [join, new] {
        side.wait_for("link_paired")?;
        ensure!(side.wait()?.success(), "the link failed at its end");
    }
    Ok(())
}

/// Connects two devices by a lasting wormhole through the relay at `web_url`.
///
/// # Errors
///
/// When either side fails.
pub fn keep_wormhole(laptop: &Device, phone: &Device, web_url: &str) -> anyhow::Result<()> {
    let mut new = laptop.start(&["wormhole", "keep", "new", "--relay", web_url])?;
    let code = new.wait_for("kept_code")?;
    let code = code["code"].as_str().context("the code has no text")?;
    let join = ["wormhole", "keep", "join", code, "--relay", web_url];
    let join = phone.start(&join)?;
    let unfinished = AtomicUsize::new(2);
    let finish = |device: &Device, mut side: RunningCommand| {
        let status = side.wait_for("kept_made").and_then(|_| side.wait());
        unfinished.fetch_sub(1, Ordering::Relaxed);
        ensure!(status?.success(), "the wormhole failed at its end");
        // Release 0.1 can exit before the relay has its greeting, which the other side waits for.
        // Its next command sends it.
        while unfinished.load(Ordering::Relaxed) > 0 {
            device.run_well(&["wormhole", "keep", "retry"])?;
        }
        Ok(())
    };
    std::thread::scope(|scope| {
        let joined = scope.spawn(|| finish(phone, join));
        finish(laptop, new).and(joined.join().expect("the joining thread doesn't panic"))
    })
}

/// Whether `new` equals `old`, apart from added fields.
#[must_use]
pub fn contains(new: &Value, old: &Value) -> bool {
    match (new, old) {
        (Value::Object(new), Value::Object(old)) => old
            .iter()
            .all(|(name, old)| new.get(name).is_some_and(|new| contains(new, old))),
        (Value::Array(new), Value::Array(old)) => {
            new.len() == old.len() && new.iter().zip(old).all(|(new, old)| contains(new, old))
        }
        _ => new == old,
    }
}

fn use_database(relay: &mut RelayProcess, server: &Postgres) {
    relay.configure(&[
        ("TRUESEAL_RELAY_STORE_TYPE", "postgres"),
        (
            "TRUESEAL_RELAY_STORE_POSTGRES_DSN",
            &Postgres::dsn(&[server]),
        ),
    ]);
}

fn now_s() -> anyhow::Result<u64> {
    Ok(SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs())
}

fn folder_of_all() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("kept_data")
}

/// Copies a file or folder, without logs, locks, sockets and empty folders. Only the owner may
/// read the copy: Git doesn't keep that mode, and a key file that others may read is refused.
fn copy(from: &Path, to: &Path) -> anyhow::Result<()> {
    if from.is_dir() {
        for entry in std::fs::read_dir(from)? {
            let name = entry?.file_name();
            copy(&from.join(&name), &to.join(&name))?;
        }
    } else if from.is_file() && !from.ends_with("log") && !from.to_string_lossy().ends_with("lock")
    {
        std::fs::create_dir_all(to.parent().context("a file without a folder")?)?;
        std::fs::copy(from, to)?;
        std::fs::set_permissions(to, std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
    }
    Ok(())
}
