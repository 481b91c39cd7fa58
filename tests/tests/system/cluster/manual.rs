//! Runs the code blocks of `docs/relay/cluster.md` on the package's configuration.
//!
//! Paths and the database's address are replaced, and shell functions stand in for `runuser` and
//! `systemctl`. Every other word is the manual's.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::PathBuf;

use anyhow::Context as _;
use sealpost_protocol::address::RelayAddress;
use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::postgres::{hide_user_settings, programs_folder};

use super::*;

const MANUAL: &str = include_str!("../../../../docs/relay/cluster.md");
const CONFIG: &str = include_str!("../../../../packaging/relay.toml");

/// `systemctl` asks the test, which owns the relay's process, and waits for its answer.
const FUNCTIONS: &str = r#"
runuser() {
    [ "$1 $2 $3" = "-u postgres --" ] && "$PROGRAMS/$4" -h 127.0.0.1 -p "$PORT" -U postgres "${@:5}"
}
systemctl() { echo "systemctl $*" && read -r; }
sealpost-relay() { "$RELAY" "$@"; }
"#;

/// The code blocks of one language under a heading.
fn blocks(heading: &str, language: &str) -> anyhow::Result<String> {
    let section = MANUAL.split("\n## ").find(|text| text.starts_with(heading));
    let fenced = section.unwrap_or_default().split("```").skip(1).step_by(2);
    let code = String::from_iter(fenced.filter_map(|block| block.strip_prefix(language)));
    ensure!(!code.is_empty(), "no {language} block under {heading}");
    Ok(code)
}

struct Machine {
    relay: RelayProcess,
    server: Postgres,
}

impl Machine {
    fn path(&self, name: &str) -> PathBuf {
        self.relay.folder().join(name)
    }

    /// Moves every path into the relay's folder, where it also finds `relay.toml`.
    fn relocate(&self, text: &str) -> anyhow::Result<String> {
        let folders = regex::Regex::new("/etc/sealpost-relay|/var/lib/sealpost-relay|/root")?;
        let rest = folders.replace_all(text, "");
        ensure!(!rest.contains("/etc") && !rest.contains("/var"), "{text}");
        let folder = self.relay.folder().to_string_lossy();
        // The manual doesn't quote its paths, and passes one to `rm`.
        ensure!(!folder.contains(char::is_whitespace), "TMPDIR has a space");
        Ok(folders.replace_all(text, regex::NoExpand(&folder)).into())
    }

    fn configure(&self, store_keys: &str) -> anyhow::Result<()> {
        let config = CONFIG.replace("\n[store]\n", &format!("\n[store]\n{store_keys}"));
        Ok(fs::write(self.path("relay.toml"), self.relocate(&config)?)?)
    }

    /// Runs a section without `set -e`, as if it were pasted, and returns its error output.
    fn follow(&mut self, heading: &str) -> anyhow::Result<String> {
        let script = FUNCTIONS.to_owned() + &self.relocate(&blocks(heading, "sh")?)?;
        let mut shell = Command::new("bash");
        hide_user_settings(&mut shell, self.relay.folder());
        let mut shell = shell
            .args(["-c", &script])
            .env("PROGRAMS", programs_folder()?)
            .env("PORT", self.server.relay_sql("SHOW port")?)
            .env("RELAY", self.relay.command(&[]).get_program())
            .env("LC_ALL", "C")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(fs::File::create(self.path("errors"))?)
            .spawn()?;
        let mut answers = shell.stdin.take().context("no input")?;
        for line in BufReader::new(shell.stdout.take().context("no output")?).lines() {
            match line?.strip_prefix("systemctl ") {
                Some("stop sealpost-relay") => self.relay.stop()?,
                Some("start sealpost-relay") => self.relay.resume()?,
                Some(other) => bail!("systemctl {other}"),
                None => continue,
            }
            writeln!(answers)?;
        }
        let (status, errors) = (shell.wait()?, fs::read_to_string(self.path("errors"))?);
        ensure!(
            status.success() && self.relay.id().is_some(),
            "{heading}: {errors}"
        );
        wait_for_readiness(&self.relay, true)?;
        Ok(errors)
    }

    fn run(&self, line: &str) -> anyhow::Result<String> {
        run(&self.relay, &Vec::from_iter(line.split(' '))).map_err(anyhow::Error::msg)
    }

    async fn stores_for_a_stranger(&self) -> anyhow::Result<bool> {
        let address = RelayAddress::parse(&self.relay.address()?)?;
        let mut session = RelaySession::push(address.push_port(), *address.public_key()).await?;
        let (recipient, envelope) = (device().public(), b"unwanted");
        session
            .say(&Frame::Push {
                recipient,
                envelope,
            })
            .await?;
        Ok(Frame::decode(&within("an answer", session.hear()).await?)? == Frame::Ack)
    }
}

#[tokio::test]
async fn private_relay_and_waiting_file_survive_migrate_dump_and_restore() -> anyhow::Result<()> {
    let (relay, server) = (RelayProcess::stopped(&FILES_ON)?, Postgres::start()?);
    // Each `dropdb` would wait until a checkpoint has synced hundreds of files.
    server.set("fsync", "off")?;
    let mut machine = Machine { relay, server };
    machine.configure("")?;
    machine.relay.resume()?;
    let (sender, recipient) = (Device::new("cli", "Anna")?, Device::new("cli", "Ben")?);
    pair(&sender, &recipient, "Home", &machine.relay.address()?)?;
    ensure!(machine.stores_for_a_stranger().await?);
    machine.run("make-private --keep-devices")?;
    let film = sender.folder().join("film");
    write_random(&film, 3 << 20)?;
    sender.run_well(&["send", "--file", &film.to_string_lossy(), "--wait", "60"])?;

    machine.follow("Set up")?;
    let keys = blocks("Set up", "toml")?;
    ensure!(keys.contains("host=localhost "));
    let port = machine.server.relay_sql("SHOW port")?;
    machine.configure(&keys.replace("localhost", &format!("127.0.0.1 port={port}")))?;
    machine.follow("From a single relay")?;
    ensure!(!machine.path("inbox.db").exists() && !machine.path("inbox.files").exists());
    ensure!(!machine.stores_for_a_stranger().await?);
    machine.follow("Dump the database")?;
    for name in ["relay.secrets", "sealpost.dump"] {
        let mode = std::os::unix::fs::MetadataExt::mode(&machine.path(name).metadata()?);
        ensure!(mode & 0o777 == 0o600, "{name}");
    }

    // From here on, only the dump is private. A truncated one must not replace the database.
    machine.run("token new later")?;
    machine.run("make-open")?;
    let dump = fs::read(machine.path("sealpost.dump"))?;
    fs::write(machine.path("sealpost.dump"), &dump[..dump.len() / 2])?;
    ensure!(machine.follow("Restore the database")?.contains("error"));
    ensure!(machine.run("token list")?.contains("later"));
    fs::write(machine.path("sealpost.dump"), dump)?;
    let errors = machine.follow("Restore the database")?;
    ensure!(!machine.run("token list")?.contains("later"), "{errors}");
    ensure!(!machine.stores_for_a_stranger().await?);

    let inbox = tempfile::tempdir()?;
    let _saving = recipient.start(&["tail", "--save-to", &inbox.path().to_string_lossy()])?;
    let saved = inbox.path().join("film");
    wait_until("the file", || saved.exists().then_some(()))?;
    ensure!(digest(&saved)? == digest(&film)?);
    Ok(())
}
