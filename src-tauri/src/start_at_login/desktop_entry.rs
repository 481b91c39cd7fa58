//! Linux: a file in the autostart folder of the desktop.
//!
//! Owns the text of the file, as the Desktop Entry and the Desktop Application Autostart
//! Specification want it.

use std::io;
use std::path::PathBuf;

use super::{Start, remove, replace};
use crate::options::{ICON_NAME, IDENTIFIER, PRODUCT_NAME};

/// The autostart folder.
pub(super) struct DesktopEntries {
    folder: PathBuf,
}

impl DesktopEntries {
    pub(super) fn of_this_user() -> Option<Self> {
        let directories = directories::BaseDirs::new()?;
        Some(Self {
            folder: directories.config_dir().join("autostart"),
        })
    }

    pub(super) fn write(&self, start: &Start, hidden: bool) -> io::Result<()> {
        replace(&self.path(start), text(start, hidden)?.as_bytes())
    }

    pub(super) fn remove(&self, start: &Start) -> io::Result<()> {
        remove(&self.path(start))
    }

    pub(super) fn repair(&self, start: &Start, hidden: bool) -> io::Result<bool> {
        let path = self.path(start);
        let old = match std::fs::read_to_string(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                self.write(start, hidden)?;
                return Ok(true);
            }
            read => read?,
        };
        if is_switched_off(&old) {
            return Ok(false);
        }
        let new = with_command(&old, &start.command(hidden, quoted)?);
        replace(&path, new.as_bytes())?;
        Ok(true)
    }

    fn path(&self, start: &Start) -> PathBuf {
        self.folder.join(start.name(IDENTIFIER) + ".desktop")
    }
}

fn text(start: &Start, hidden: bool) -> io::Result<String> {
    Ok(format!(
        "[Desktop Entry]\nType=Application\nName={PRODUCT_NAME}\nExec={}\n\
         Icon={ICON_NAME}\nTerminal=false\nX-GNOME-Autostart-enabled=true\n",
        start.command(hidden, quoted)?
    ))
}

/// The keys and values of the group that describes the entry, with the numbers of their lines.
fn entry_lines(text: &str) -> impl Iterator<Item = (usize, &str, &str)> {
    let mut is_entry = false;
    text.lines().enumerate().filter_map(move |(number, line)| {
        if line.starts_with('[') {
            is_entry = line.trim_end() == "[Desktop Entry]";
        }
        let (key, value) = line.split_once('=')?;
        is_entry.then(|| (number, key.trim(), value.trim()))
    })
}

/// Whether somebody has switched an entry off, as the settings of desktops do.
fn is_switched_off(text: &str) -> bool {
    entry_lines(text).any(|(_, key, value)| {
        matches!(
            (key, value),
            ("Hidden", "true") | ("X-GNOME-Autostart-enabled", "false")
        )
    })
}

/// The entry with another command; all else as it was.
fn with_command(text: &str, command: &str) -> String {
    let mut lines: Vec<String> = text.lines().map(|line| format!("{line}\n")).collect();
    if let Some((number, ..)) = entry_lines(text).find(|(_, key, _)| *key == "Exec") {
        lines[number] = format!("Exec={command}\n");
    }
    lines.concat()
}

/// One argument of `Exec`, quoted as the Desktop Entry Specification wants it.
fn quoted(text: &str) -> String {
    let escaped = ['\\', '"', '`', '$']
        .iter()
        .fold(text.to_owned(), |text, special| {
            text.replace(*special, &format!("\\{special}"))
        });
    // Backslashes are escaped once more for the value of the key; `%` starts a field code.
    format!("\"{}\"", escaped.replace('\\', r"\\").replace('%', "%%"))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::options::DEFAULT_PROFILE;
    use crate::start_at_login::LoginEntry;
    use sealpost_client::window::LoginStart;

    fn entry(folder: &Path, program: &str) -> LoginEntry {
        LoginEntry {
            place: DesktopEntries {
                folder: folder.join("autostart"),
            },
            start: Start {
                program: PathBuf::from(program),
                profile: DEFAULT_PROFILE.to_owned(),
                data_dir: None,
            },
        }
    }

    fn path(entry: &LoginEntry) -> PathBuf {
        entry.place.path(&entry.start)
    }

    fn exec(folder: &Path) -> String {
        let path = folder
            .join("autostart")
            .join(format!("{IDENTIFIER}.desktop"));
        let text = std::fs::read_to_string(path).expect("the entry is there");
        let line = text.lines().find_map(|line| line.strip_prefix("Exec="));
        line.expect("it starts something").to_owned()
    }

    #[test]
    fn mending_changes_the_command_only_and_leaves_an_entry_that_is_off() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let old = entry(folder.path(), "/old/A.AppImage");
        let new = entry(folder.path(), "/new/A.AppImage");
        assert!(!new.repair(LoginStart::Never).expect("nothing to do"));
        assert!(!path(&new).exists());
        assert!(old.repair(LoginStart::Shown).expect("it is written"));
        let read = || std::fs::read_to_string(path(&new)).expect("the entry");
        let changed = read() + "X-GNOME-Autostart-Delay=20\n[Desktop Action x]\nExec=mine\n";
        std::fs::write(path(&new), &changed).expect("it can be written");
        assert!(new.repair(LoginStart::Hidden).expect("it is repaired"));
        let repaired = changed.replace("\"/old/A.AppImage\"", "\"/new/A.AppImage\" --hidden");
        assert_eq!(read(), repaired);
        for off in [
            repaired.replace("enabled=true", "enabled=false"),
            repaired.replace("Terminal", "Hidden=true\nTerminal"),
        ] {
            std::fs::write(path(&new), &off).expect("it can be written");
            assert!(!old.repair(LoginStart::Shown).expect("it is read"));
            assert_eq!(read(), off);
        }
        // The person switches it on again in the app.
        old.set(LoginStart::Shown).expect("it can be written");
        assert!(old.repair(LoginStart::Shown).expect("it is read"));
    }

    #[test]
    fn an_entry_of_a_program_that_moved_is_mended() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let old = entry(folder.path(), "/old/place/A.AppImage");
        old.set(LoginStart::Shown).expect("it can be written");
        assert_eq!(exec(folder.path()), "\"/old/place/A.AppImage\"");
        let new = entry(folder.path(), "/new/place/A.AppImage");
        new.set(LoginStart::Hidden).expect("it can be written");
        assert_eq!(exec(folder.path()), "\"/new/place/A.AppImage\" --hidden");
        new.set(LoginStart::Never).expect("it can be removed");
        new.set(LoginStart::Never)
            .expect("nothing to remove is fine");
        let left = std::fs::read_dir(folder.path().join("autostart")).expect("the folder");
        assert_eq!(left.count(), 0);
    }

    #[test]
    fn a_profile_of_its_own_starts_as_itself() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let mut work = entry(folder.path(), "/bin/sealpost-app");
        work.start.profile = "work".to_owned();
        work.start.data_dir = Some(PathBuf::from("/data/a \"b\" $c 100%"));
        work.set(LoginStart::Shown).expect("it can be written");
        assert_ne!(path(&work), path(&entry(folder.path(), "")));
        let text = std::fs::read_to_string(path(&work)).expect("the entry");
        assert!(
            text.contains(
                "Exec=\"/bin/sealpost-app\" --profile \"work\" \
                 --data-dir \"/data/a \\\\\"b\\\\\" \\\\$c 100%%\"\n"
            ),
            "{text}"
        );
    }

    #[test]
    fn backslashes_are_escaped_for_the_argument_and_for_the_key() {
        assert_eq!(quoted(r"a\b `c` \$"), r#""a\\\\b \\`c\\` \\\\\\$""#);
    }

    #[test]
    fn a_path_that_would_break_the_entry_is_refused() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let bad = entry(folder.path(), "/x/A\nExec=evil");
        assert!(bad.set(LoginStart::Shown).is_err());
        assert!(!path(&bad).exists());
    }
}
