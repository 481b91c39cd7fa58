//! `scripts/setup` on other systems, whose package managers and toolchains are stand-ins.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::process::Command;

use sealpost_tests::fixtures::program::workspace_folder;
use tempfile::TempDir;

/// The only folder on the `PATH`, with the basic tools and the stand-ins.
struct System(TempDir);

impl System {
    fn new() -> Self {
        let system = Self(tempfile::tempdir().unwrap());
        for tool in "awk bash cut dirname echo env grep sed sort tr xargs".split(' ') {
            symlink(format!("/usr/bin/{tool}"), system.0.path().join(tool)).unwrap();
        }
        (system.with("uname", "echo Linux").with("id", "echo 1000"))
            .with("cargo", "echo cargo 1.100.0")
            .with("node", "echo v26.0.0")
            .with("npm", "")
    }

    /// A system with apt and nothing installed, which offers all packages but the `absent` ones.
    fn with_apt(absent: &str) -> Self {
        let policy = format!(
            "echo $2:; case $2 in {absent}) echo 'Candidate: (none)' ;; *) echo Candidate: 1 ;; esac"
        );
        Self::new()
            .with("dpkg-query", "[ $2 = dpkg ]")
            .with("apt-cache", &policy)
            .with("apt-get", "echo apt-get $* as $USER >&2")
    }

    fn with(self, program: &str, script: &str) -> Self {
        let path = self.0.path().join(program);
        fs::write(&path, format!("#!/bin/sh\n{script}\n")).unwrap();
        fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
        self
    }

    /// Runs a command line on a desktop. Returns whether it succeeded, and its standard error.
    fn run(&self, command: &str) -> (bool, String) {
        let output = Command::new("/bin/sh")
            .args(["-c", command])
            .current_dir(workspace_folder())
            .env_clear()
            .env("PATH", self.0.path())
            .env("DISPLAY", ":0")
            .output()
            .unwrap();
        let errors = String::from_utf8(output.stderr).unwrap();
        (output.status.success(), errors)
    }

    #[track_caller]
    fn assert_stops_with(&self, command: &str, expected: &str) {
        let (succeeded, errors) = self.run(command);
        assert!(!succeeded && errors.contains(expected), "{errors}");
    }
}

#[test]
fn every_row_of_the_package_table_has_all_columns() {
    let table = fs::read_to_string(workspace_folder().join(".config/system-packages.txt")).unwrap();
    let is_row = |line: &&str| !line.is_empty() && !line.starts_with('#');
    for row in table.lines().filter(is_row) {
        assert_eq!(row.split_whitespace().count(), 5, "{row}");
    }
}

#[test]
fn only_toolchains_that_can_build_the_app_are_accepted() {
    let with_node = |version| System::new().with("node", &format!("echo {version}"));
    for version in ["v26.0.0", "v26.15.1", "v100.0.0"] {
        assert!(with_node(version).run("scripts/setup app").0, "{version}");
    }
    for version in ["v8.17.0", "v22.12.0", "v25.9.0"] {
        with_node(version).assert_stops_with("scripts/setup app", version);
    }
    let old_rust = System::new().with("cargo", "echo cargo 1.99.0");
    old_rust.assert_stops_with("scripts/setup app", "Rust 1.99.0 is too old");
}

#[test]
fn other_package_managers_get_a_command_for_what_is_missing() {
    let lacks_webkit = "case $* in *webkit*) exit 1 ;; esac";
    let fedora = System::new().with("dnf", "").with("rpm", lacks_webkit);
    let setup = "scripts/setup install";
    fedora.assert_stops_with(setup, " sudo dnf install webkit2gtk4.1-devel\n");
    let unchecked = format!("SEALPOST_SYSTEM_PACKAGES=off {setup}");
    assert_eq!(fedora.run(&unchecked), (true, String::new()));
    assert_eq!(fedora.with("rpm", "").run(setup), (true, String::new()));

    let arch = System::new().with("pacman", lacks_webkit);
    arch.assert_stops_with(setup, " sudo pacman -S --needed webkit2gtk-4.1\n");

    let mac = System::new().with("uname", "echo Darwin");
    assert_eq!(mac.run("scripts/setup app"), (true, String::new()));
    let brew = " brew install bash python shellcheck\n";
    mac.assert_stops_with("scripts/setup check", brew);
}

#[test]
fn apt_installs_the_names_that_it_offers() {
    let installed = |absent| {
        let system = System::with_apt(absent).with("sudo", "USER=root exec \"$@\"");
        let (succeeded, errors) = system.run("scripts/system-packages install test");
        let command = errors.lines().last().unwrap();
        assert!(succeeded && command.ends_with("as root"), "{errors}");
        let varies = |name: &&str| name.contains("driver") || name.contains("chromium");
        let names: Vec<&str> = command.split(' ').filter(varies).collect();
        names.join(" ")
    };
    assert_eq!(
        installed("webkitgtk-webdriver"),
        "chromium-driver chromium-headless-shell chromium webkit2gtk-driver"
    );
    let absent_on_ubuntu = "chromium* | webkit2gtk-driver";
    assert_eq!(installed(absent_on_ubuntu), "webkitgtk-webdriver");
}

#[test]
fn user_without_sudo_gets_a_command_for_only_the_apps_packages() {
    System::with_apt("none").assert_stops_with(
        "scripts/setup app",
        " su -c 'apt-get update; apt-get install --no-install-recommends build-essential \
         libayatana-appindicator3-1 libdbus-1-dev libssl-dev libwebkit2gtk-4.1-dev pkgconf'\n",
    );
}

#[test]
fn chromium_from_a_snap_is_not_used() {
    let ubuntu = System::new().with("chromium-browser", "exec /snap/bin/chromium");
    ubuntu.assert_stops_with("scripts/find-chromium", "a snap can't be used");
    let with_chrome = ubuntu.with("google-chrome", "");
    let (_, found) = with_chrome.run("scripts/find-chromium >&2");
    assert!(found.ends_with("/google-chrome\n"), "{found}");
}
