//! `make install` and `make uninstall`, with the programs of this build.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use sealpost_tests::fixtures::program::{Program, workspace_folder};

const INSTALL: &str = r#""$INSTALL" --from "$PROGRAMS""#;

fn run(home: &Path, script: &str) -> Output {
    Command::new("bash")
        .args(["-euc", script])
        .current_dir(home)
        .env_clear()
        .env("HOME", home)
        .env("PATH", "/usr/bin:/bin")
        .env("SEALPOST_DISCOVERY", "off")
        .env("INSTALL", workspace_folder().join("scripts/install"))
        .env("PROGRAMS", Program::App.built().unwrap().parent().unwrap())
        .output()
        .unwrap()
}

#[track_caller]
fn succeed(home: &Path, script: &str) -> String {
    let output = run(home, script);
    assert!(output.status.success(), "{script}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the program that GLib, and so GNOME, would start for the menu entry.
fn program_in_menu(home: &Path) -> PathBuf {
    let script = r#"python3 -c '
from gi.repository import Gio, GLib
entry = Gio.DesktopAppInfo.new("Sealpost.desktop")
print(GLib.shell_parse_argv(entry.get_commandline())[1][0], end="")'"#;
    succeed(home, script).into()
}

#[test]
fn uninstalling_removes_everything_but_the_users_data() {
    let folder = tempfile::tempdir().unwrap();
    let home = &folder.path().join("Zoë & O'Neill");
    fs::create_dir(home).unwrap();
    assert!(succeed(home, INSTALL).contains("is not on your PATH"));
    assert_eq!(program_in_menu(home), home.join(".local/bin/sealpost-app"));

    let use_it = r#"
        .local/bin/sealpost init --name Laptop --key-store file
        mkdir -p .config/autostart
        echo "Exec=\"$HOME/.local/bin/sealpost-app\"" > .config/autostart/app.sealpost.desktop.desktop
        echo 'Exec="/usr/bin/sealpost-app"' > .config/autostart/app.sealpost.desktop.work.desktop
        mkdir -p .config/systemd/user/default.target.wants
        ln -s "$HOME/.local/share/systemd/user/sealpost.service" .config/systemd/user/default.target.wants
        touch .local/share/man/man1/sealpost-{relay,old}.1
        echo "$HOME/.local/share/man/man1/sealpost-old.1" >> .local/share/doc/sealpost/installed-files
    "#;
    succeed(home, use_it);
    let digest_data = "find .local/share/app.sealpost.desktop -type f -exec sha256sum {} +";
    let data = succeed(home, digest_data);
    succeed(home, INSTALL);
    assert!(!home.join(".local/share/man/man1/sealpost-old.1").exists());

    succeed(home, r#""$INSTALL" --remove"#);
    assert_eq!(succeed(home, digest_data), data);
    let others = "find ! -type d ! -path '*/app.sealpost.desktop/*' ! -name mimeinfo.cache | sort";
    assert_eq!(
        succeed(home, others),
        "./.config/autostart/app.sealpost.desktop.work.desktop\n\
         ./.local/share/man/man1/sealpost-relay.1\n"
    );
    assert!(succeed(home, r#""$INSTALL" --remove"#).contains("nothing was installed"));
}

#[test]
fn unusable_prefix_is_refused_before_anything_is_written() {
    let home = tempfile::tempdir().unwrap();
    for (prefix, cause) in [("opt", "absolute"), ("~/100%", "can't name")] {
        let output = run(home.path(), &format!("PREFIX='{prefix}' {INSTALL}"));
        let errors = String::from_utf8(output.stderr).unwrap();
        assert!(
            !output.status.success() && errors.contains(cause),
            "{errors}"
        );
    }
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 0);
}

#[test]
#[ignore = "slow"]
fn systemd_accepts_the_installed_unit() {
    if sealpost_testkit::skip::without_program("systemd-analyze") {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let home = &folder.path().join("Zoë & O'Neill");
    fs::create_dir(home).unwrap();
    succeed(home, INSTALL);
    let verify =
        "XDG_RUNTIME_DIR=$HOME systemd-analyze --user --man=no verify sealpost.service 2>&1";
    // An unknown setting is only a warning.
    let warnings = succeed(home, verify);
    assert!(!warnings.contains("sealpost.service"), "{warnings}");
    let start =
        r#"eval "$(sed -n 's/^ExecStart=//p' .local/share/systemd/user/sealpost.service)" --help"#;
    assert!(succeed(home, start).contains("Usage: sealpost daemon"));
}
