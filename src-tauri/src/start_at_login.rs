//! The entry that starts the app when the person logs in.
//!
//! Owns what the entry starts, and the rules that hold on every system. It names the program
//! where the person started it: the file of an AppImage and not the folder it is mounted in,
//! and without the folders of a link that an update moves. Its command is written anew at each
//! start of the app, so a program that moved repairs its entry when it is started by hand once;
//! what else somebody changed in the entry stays, and one that is switched off stays off.
//! Each profile has an entry of its own. What an entry is belongs to the system: a file for
//! the desktop on Linux, a value of the registry on Windows, a launch agent on macOS.
//!
//! The `auto-launch` crate (0.6) is unsuitable. It doesn't quote or escape paths, and it ignores
//! `XDG_CONFIG_HOME`. On Linux and macOS it reports an entry that the user disabled as enabled and
//! overwrites their changes. On Windows it can't distinguish a removed entry from a disabled one.

#[cfg(target_os = "linux")]
mod desktop_entry;
#[cfg(any(target_os = "macos", test))]
mod launch_agent;
#[cfg(any(windows, test))]
mod run_value;

use std::io;
use std::path::{Path, PathBuf};

#[cfg(target_os = "linux")]
use self::desktop_entry::DesktopEntries as Place;
#[cfg(target_os = "macos")]
use self::launch_agent::LaunchAgents as Place;
#[cfg(windows)]
use self::run_value::RunValues as Place;
use crate::options::{DEFAULT_PROFILE, Options};
use sealpost_client::window::LoginStart;

/// The entry of a profile and where the system keeps it.
pub struct LoginEntry {
    place: Place,
    start: Start,
}

impl LoginEntry {
    /// The entry for this run of the app; nothing where this system has no place for one.
    pub fn of_this_run(options: &Options) -> Option<Self> {
        let data_dir = options.data_dir.as_deref();
        Some(Self {
            place: Place::of_this_user()?,
            start: Start {
                program: program(Environment::of_this_run())?,
                profile: options.profile.clone(),
                data_dir: data_dir.and_then(|path| std::path::absolute(path).ok()),
            },
        })
    }

    /// Writes or removes the entry.
    ///
    /// # Errors
    ///
    /// What the system says.
    pub fn set(&self, start: LoginStart) -> io::Result<()> {
        match start {
            LoginStart::Never => self.place.remove(&self.start),
            _ => self.place.write(&self.start, start == LoginStart::Hidden),
        }
    }

    /// Lets the entry lead to this program. Whether it is in force: not when somebody has
    /// switched it off outside of the app, and then it is left alone.
    ///
    /// # Errors
    ///
    /// What the system says.
    pub fn repair(&self, start: LoginStart) -> io::Result<bool> {
        match start {
            LoginStart::Never => Ok(false),
            _ => self.place.repair(&self.start, start == LoginStart::Hidden),
        }
    }
}

/// What an entry starts.
struct Start {
    program: PathBuf,
    profile: String,
    data_dir: Option<PathBuf>,
}

impl Start {
    /// The program and its arguments, each as it is, without the quotes of any system.
    ///
    /// # Errors
    ///
    /// [`io::ErrorKind::InvalidInput`] for a path that no entry can hold.
    fn words(&self, hidden: bool) -> io::Result<Vec<&str>> {
        let mut words = vec![text(&self.program)?];
        if self.profile != DEFAULT_PROFILE {
            words.extend(["--profile", text(Path::new(&self.profile))?]);
        }
        if let Some(data_dir) = &self.data_dir {
            words.extend(["--data-dir", text(data_dir)?]);
        }
        if hidden {
            words.push("--hidden");
        }
        Ok(words)
    }

    /// The command line, with every word but the flags quoted by `quote`.
    #[cfg(any(not(target_os = "macos"), test))]
    fn command(&self, hidden: bool, quote: fn(&str) -> String) -> io::Result<String> {
        let words = self.words(hidden)?.into_iter().map(|word| match word {
            "--profile" | "--data-dir" | "--hidden" => word.to_owned(),
            _ => quote(word),
        });
        Ok(words.collect::<Vec<_>>().join(" "))
    }

    /// A name for the entry: one for all of the default profile, and one for each other.
    fn name(&self, base: &str) -> String {
        if self.profile == DEFAULT_PROFILE {
            base.to_owned()
        } else {
            format!("{base}.{}", self.profile)
        }
    }
}

fn text(path: &Path) -> io::Result<&str> {
    path.to_str()
        .filter(|text| !text.contains(char::is_control))
        .ok_or(io::ErrorKind::InvalidInput.into())
}

/// Puts a text in the place of a file, so that nobody ever reads half of it.
#[cfg(any(unix, test))]
fn replace(path: &Path, content: &[u8]) -> io::Result<()> {
    if std::fs::read(path).is_ok_and(|old| old == content) {
        return Ok(());
    }
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder)?;
    }
    let beside = path.with_extension("new");
    std::fs::write(&beside, content)?;
    std::fs::rename(beside, path)
}

/// Removes a file; one that isn't there is removed already.
#[cfg(any(unix, test))]
fn remove(path: &Path) -> io::Result<()> {
    match std::fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Where the program is: the file of an AppImage, or the path that it was started by, which
/// stays the same when a link in it is turned to another version.
fn program(run: Environment) -> Option<PathBuf> {
    // Children of an AppImage inherit its variables, so they count only inside its mount.
    let is_mounted = (run.mount.zip(run.current.as_ref()))
        .is_some_and(|(mount, current)| mount.is_absolute() && current.starts_with(mount));
    let appimage = run.appimage.filter(|path| is_mounted && path.is_absolute());
    let as_started = run
        .started_as
        .filter(|path| path.is_absolute() && path.exists());
    let path = appimage.or(as_started).or(run.current);
    path.filter(|path| !is_translocated(path))
}

/// Whether macOS runs a program that was just downloaded from a place of its own making, which
/// is gone after this run. It stops to do so once the person has moved the app.
fn is_translocated(program: &Path) -> bool {
    let mut folders = program.components();
    folders.any(|folder| folder.as_os_str() == "AppTranslocation")
}

/// What this run of the program knows of where it is.
struct Environment {
    appimage: Option<PathBuf>,
    /// Where the AppImage is mounted.
    mount: Option<PathBuf>,
    started_as: Option<PathBuf>,
    current: Option<PathBuf>,
}

impl Environment {
    fn of_this_run() -> Self {
        let path = |name: &str| std::env::var_os(name).map(PathBuf::from);
        Self {
            appimage: path("APPIMAGE"),
            // The path of the program has no links in it, so the mount may have none either.
            mount: path("APPDIR").and_then(|mount| std::fs::canonicalize(mount).ok()),
            started_as: std::env::args_os().next().map(PathBuf::from),
            current: std::env::current_exe().ok(),
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn an_appimage_is_started_by_its_file_and_not_by_its_mount() {
        let path = |text: &str| Some(PathBuf::from(text));
        let run = |appimage: &str, mount: Option<&str>, current: &str| {
            program(Environment {
                appimage: path(appimage),
                mount: mount.map(PathBuf::from),
                started_as: path(current),
                current: path(current),
            })
        };
        let inside = "/tmp/.mount_A/usr/bin/sealpost-app";
        let mount = Some("/tmp/.mount_A");
        assert_eq!(run("/x/A.AppImage", mount, inside), path("/x/A.AppImage"));
        // The terminal that this was started from is an AppImage, and this is none.
        let outside = "/usr/bin/sealpost-app";
        for mount in [mount, None, Some(""), Some("/usr/bin/sealpost")] {
            assert_eq!(run("/x/Terminal.AppImage", mount, outside), path(outside));
        }
        assert_eq!(run("A.AppImage", mount, inside), path(inside));
    }

    #[test]
    fn a_link_to_a_version_is_kept_as_a_link() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let version = folder.path().join("1.0");
        std::fs::write(&version, "").expect("it can be written");
        let link = folder.path().join("current");
        std::os::unix::fs::symlink(&version, &link).expect("links can be made");
        let run = |started_as: &Path| {
            program(Environment {
                appimage: None,
                mount: None,
                started_as: Some(started_as.to_owned()),
                current: Some(version.clone()),
            })
        };
        assert_eq!(run(&link), Some(link.clone()));
        assert_eq!(run(Path::new("/no/such/program")), Some(version.clone()));
    }

    #[test]
    fn a_place_that_is_gone_after_this_run_is_never_written_down() {
        let run = |started_as: &str| {
            program(Environment {
                appimage: None,
                mount: None,
                started_as: None,
                current: Some(PathBuf::from(started_as)),
            })
        };
        let moved = "/private/var/folders/a/T/AppTranslocation/B/d/Sealpost.app/Contents/MacOS/s";
        assert_eq!(run(moved), None);
        let kept = "/Applications/Sealpost.app/Contents/MacOS/sealpost-app";
        assert_eq!(run(kept), Some(PathBuf::from(kept)));
    }
}
