//! A desktop of its own: a screen, a window manager, a session bus and a Secret Service.
//!
//! Everything lives in one temporary folder, with a HOME and XDG folders of its own. The
//! session bus knows no activatable services, so nothing starts on it that isn't named here.

use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Context as _;
use sealpost_engine::discovery;
use sealpost_testkit::wait::TIMEOUT;
use tempfile::TempDir;

use crate::process::{OwnedProcess, wait_until};

/// What the keychain of a desktop is like.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keychain {
    /// A Secret Service with an unlocked collection.
    Unlocked,
    /// A Secret Service whose collection is locked, with nobody to unlock it.
    Locked,
    /// No Secret Service at all.
    Missing,
}

/// A running desktop. Its parts end with it.
#[derive(Debug)]
pub struct Desktop {
    // The order is the order of the end: clients before what they are connected to.
    _window_manager: OwnedProcess,
    keychain: Option<OwnedProcess>,
    _bus: OwnedProcess,
    _screen: OwnedProcess,
    environment: Vec<(&'static str, String)>,
    folder: TempDir,
}

impl Desktop {
    /// Starts a desktop and waits until all of it answers.
    ///
    /// # Errors
    ///
    /// When a part is not installed or doesn't come up.
    pub fn start(keychain: Keychain) -> anyhow::Result<Self> {
        let folder = tempfile::Builder::new()
            .prefix("sealpost-desktop-")
            .tempdir()?;
        let mut environment = environment_of(folder.path())?;
        let (screen, display) = start_screen(folder.path())?;
        environment.push(("DISPLAY", display));
        let (bus, address) = start_bus(folder.path(), &environment)?;
        // What the system's own bus says is nobody's business here.
        environment.push(("DBUS_SYSTEM_BUS_ADDRESS", address.clone()));
        environment.push(("DBUS_SESSION_BUS_ADDRESS", address));
        let keychain = match keychain {
            Keychain::Unlocked => Some(start_keychain(&environment)?),
            Keychain::Locked => {
                // The collection has to be there before it can be locked.
                drop(start_keychain(&environment)?);
                Some(start_locked_keychain(&environment)?)
            }
            Keychain::Missing => None,
        };
        let window_manager = start_window_manager(&environment)?;
        Ok(Self {
            _window_manager: window_manager,
            keychain,
            _bus: bus,
            _screen: screen,
            environment,
            folder,
        })
    }

    /// Lets the programs of this desktop look for relays and announce their own: for a test that
    /// is inside a network that it made.
    pub fn join_network(&mut self) {
        self.set_variable(discovery::SWITCH, "on");
    }

    /// Sets a variable for the programs that are started from now on.
    pub fn set_variable(&mut self, name: &'static str, value: &str) {
        self.environment.retain(|(known, _)| *known != name);
        self.environment.push((name, value.to_owned()));
    }

    /// Makes the programs in `folder` the first choice for what is started from now on.
    pub fn prefer_programs_in(&mut self, folder: &Path) {
        let known = self.environment().find(|(name, _)| *name == "PATH");
        let known = known.map(|(_, path)| path.to_owned());
        let known = known.unwrap_or_else(|| std::env::var("PATH").unwrap_or_default());
        self.set_variable("PATH", &format!("{}:{known}", folder.display()));
    }

    /// Lets the app choose its renderer, as it does for a person. WebDriver may get no picture then.
    pub fn leave_renderer_open(&mut self) {
        self.environment
            .retain(|(name, _)| !name.starts_with("WEBKIT_"));
    }

    /// The environment of a program that belongs on this desktop.
    pub fn environment(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.environment
            .iter()
            .map(|(name, value)| (*name, value.as_str()))
    }

    /// Prepares `command` to run on this desktop.
    pub fn place<'a>(&self, command: &'a mut Command) -> &'a mut Command {
        // HOME is replaced; cargo's and rustup's own folders must not follow it.
        command
            .env_remove("WAYLAND_DISPLAY")
            .envs(self.environment())
    }

    /// Puts an unlocked keychain in the place of a locked one.
    ///
    /// # Errors
    ///
    /// When it doesn't come up.
    pub fn unlock_keychain(&mut self) -> anyhow::Result<()> {
        self.keychain = None;
        self.keychain = Some(start_keychain(&self.environment)?);
        Ok(())
    }

    /// The folder that this desktop's programs keep their data in.
    #[must_use]
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }
}

fn environment_of(folder: &Path) -> anyhow::Result<Vec<(&'static str, String)>> {
    let private = |name: &str| -> anyhow::Result<String> {
        let path: PathBuf = folder.join(name);
        std::fs::create_dir_all(&path)?;
        // The session bus and the keychain refuse a runtime folder that others can read.
        std::fs::set_permissions(&path, std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
        path.into_os_string()
            .into_string()
            .ok()
            .context("the temporary folder isn't UTF-8")
    };
    Ok(vec![
        ("HOME", private("home")?),
        ("XDG_RUNTIME_DIR", private("run")?),
        ("XDG_DATA_HOME", private("data")?),
        ("XDG_CONFIG_HOME", private("config")?),
        ("XDG_CACHE_HOME", private("cache")?),
        ("XDG_STATE_HOME", private("state")?),
        ("GDK_BACKEND", "x11".to_owned()),
        ("GSETTINGS_BACKEND", "memory".to_owned()),
        ("LC_ALL", "C.UTF-8".to_owned()),
        ("LANGUAGE", "en".to_owned()),
        ("NO_AT_BRIDGE", "1".to_owned()),
        // No test tells the network of whoever runs it what it looks for, or what it runs.
        (discovery::SWITCH, "off".to_owned()),
        // The renderer is chosen already, because WebDriver takes pictures with this one only.
        ("WEBKIT_DISABLE_DMABUF_RENDERER", "0".to_owned()),
        // The default renderer stays white for seconds without a graphics card.
        ("WEBKIT_SKIA_ENABLE_CPU_RENDERING", "1".to_owned()),
    ])
}

fn start_screen(folder: &Path) -> anyhow::Result<(OwnedProcess, String)> {
    let log = folder.join("xvfb.log");
    let mut command = Command::new("Xvfb");
    command
        .args([
            "-displayfd",
            "1",
            "-screen",
            "0",
            "1600x1200x24",
            "-nolisten",
            "tcp",
            // A screen starts anew when its last client leaves, and drops who is just connecting.
            "-noreset",
        ])
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(File::create(&log)?);
    let mut screen = OwnedProcess::start("Xvfb", &mut command)?;
    let number = first_line(&mut screen).with_context(|| {
        let errors = std::fs::read_to_string(&log).unwrap_or_default();
        format!("Xvfb named no display; its error output:\n{errors}")
    })?;
    Ok((screen, format!(":{number}")))
}

/// Returns once windows are managed: one that comes earlier is neither minimised nor focused.
fn start_window_manager(environment: &[(&'static str, String)]) -> anyhow::Result<OwnedProcess> {
    let mut command = Command::new("openbox");
    command
        .args(["--startup", "echo ready"])
        .envs(environment.iter().cloned())
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null());
    let mut manager = OwnedProcess::start("openbox", &mut command)?;
    // The pipe stays open: openbox would end at its next remark otherwise.
    let pipe = manager.child().stdout.as_mut();
    let mut lines = BufReader::new(pipe.context("no output to read")?).lines();
    let is_ready = lines.any(|line| line.is_ok_and(|line| line == "ready"));
    anyhow::ensure!(is_ready, "the window manager ended before it was ready");
    Ok(manager)
}

fn start_bus(
    folder: &Path,
    environment: &[(&'static str, String)],
) -> anyhow::Result<(OwnedProcess, String)> {
    let config = folder.join("bus.conf");
    let socket = folder.join("bus");
    std::fs::write(
        &config,
        format!(
            "<busconfig><type>session</type><listen>unix:path={}</listen>\
             <policy context=\"default\"><allow send_destination=\"*\" eavesdrop=\"true\"/>\
             <allow eavesdrop=\"true\"/><allow own=\"*\"/></policy></busconfig>",
            socket.display()
        ),
    )?;
    let mut command = Command::new("dbus-daemon");
    command
        .arg(format!("--config-file={}", config.display()))
        .args(["--nofork", "--print-address=1"])
        .envs(environment.iter().cloned())
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null());
    let mut bus = OwnedProcess::start("dbus-daemon", &mut command)?;
    let address = first_line(&mut bus).context("the session bus named no address")?;
    Ok((bus, address))
}

/// Tries twice: GNOME Keyring aborts when it handles a client's first call before it has registered
/// that client, which is a rare race in the daemon.
fn start_keychain(environment: &[(&'static str, String)]) -> anyhow::Result<OwnedProcess> {
    start_keychain_once(environment).or_else(|_| start_keychain_once(environment))
}

fn start_keychain_once(environment: &[(&'static str, String)]) -> anyhow::Result<OwnedProcess> {
    let mut command = Command::new("gnome-keyring-daemon");
    command
        .args(["--foreground", "--unlock", "--components=secrets"])
        .envs(environment.iter().cloned())
        .stdin(Stdio::piped())
        .stdout(Stdio::null());
    let mut keychain = OwnedProcess::start("gnome-keyring-daemon", &mut command)?;
    // The password of the new collection; the end of the input is the end of the password.
    let mut input = keychain
        .child()
        .stdin
        .take()
        .context("the keychain has no input")?;
    input.write_all(b"a desktop's own password")?;
    drop(input);
    wait_until("the Secret Service", || match keychain.status() {
        Some(status) => Some(Err(anyhow::anyhow!("gnome-keyring-daemon ended: {status}"))),
        None => store_probe(environment).then_some(Ok(())),
    })??;
    Ok(keychain)
}

/// Starts the Secret Service without the password of its collection.
fn start_locked_keychain(environment: &[(&'static str, String)]) -> anyhow::Result<OwnedProcess> {
    let mut command = Command::new("gnome-keyring-daemon");
    command
        .args(["--foreground", "--components=secrets"])
        .envs(environment.iter().cloned())
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    let keychain = OwnedProcess::start("gnome-keyring-daemon", &mut command)?;
    wait_until("the Secret Service", || {
        has_service(environment).then_some(())
    })?;
    Ok(keychain)
}

/// Whether something answers as the Secret Service.
fn has_service(environment: &[(&'static str, String)]) -> bool {
    let mut command = Command::new("dbus-send");
    command
        .args([
            "--session",
            "--print-reply",
            "--dest=org.freedesktop.secrets",
            "/org/freedesktop/secrets",
            "org.freedesktop.DBus.Peer.Ping",
        ])
        .envs(environment.iter().cloned())
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    OwnedProcess::start("dbus-send", &mut command)
        .and_then(|mut ping| ping.wait(TIMEOUT))
        .is_ok_and(|status| status.success())
}

/// Whether a secret can be stored, which needs the unlocked collection and not only the name.
fn store_probe(environment: &[(&'static str, String)]) -> bool {
    let mut command = Command::new("secret-tool");
    command
        .args(["store", "--label=probe", "sealpost-probe", "probe"])
        .envs(environment.iter().cloned())
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    OwnedProcess::start("secret-tool", &mut command)
        .and_then(|mut probe| probe.wait(TIMEOUT))
        .is_ok_and(|status| status.success())
}

fn first_line(process: &mut OwnedProcess) -> anyhow::Result<String> {
    let pipe = process.child().stdout.take().context("no output to read")?;
    let mut line = String::new();
    BufReader::new(pipe).read_line(&mut line)?;
    let line = line.trim().to_owned();
    anyhow::ensure!(!line.is_empty(), "it ended without a word");
    Ok(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_are_managed_from_the_first_look_on() {
        let desktop = Desktop::start(Keychain::Missing).unwrap();
        let mut look = Command::new("xprop");
        look.args(["-root", "_NET_SUPPORTING_WM_CHECK"]);
        let seen = desktop.place(&mut look).output().unwrap().stdout;
        let seen = String::from_utf8_lossy(&seen);
        assert!(seen.contains("window id"), "{seen}");
    }

    #[test]
    fn keychain_that_dies_at_its_start_is_started_again() {
        let mut desktop = Desktop::start(Keychain::Missing).unwrap();
        let path = std::env::var("PATH").unwrap();
        // It hides the real daemon until it has run once.
        let faulty = desktop.folder().join("gnome-keyring-daemon");
        let script = "#!/bin/sh\ncat >/dev/null\nrm \"$0\"\nexit 134\n";
        std::fs::write(&faulty, script).unwrap();
        let executable = std::os::unix::fs::PermissionsExt::from_mode(0o700);
        std::fs::set_permissions(&faulty, executable).unwrap();
        desktop.set_variable("PATH", &format!("{}:{path}", desktop.folder().display()));

        desktop.unlock_keychain().unwrap();

        assert!(!faulty.exists());
        assert!(store_probe(&desktop.environment));
    }
}
