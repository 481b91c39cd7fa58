//! Windows: a value of the registry's `Run` key.
//!
//! Owns the names of the keys, the command line and what the Task Manager's switch looks like.
//! The key is described in "Run and RunOnce Registry Keys", the quotes in "Parsing C
//! command-line arguments". The switch, under `StartupApproved`, is described nowhere; it is a
//! record whose first byte is even while the entry is on and odd while it is off, and without
//! a record the entry is on. Everything but [`CurrentUser`] is tested on every system.

use std::io;

use super::Start;
use crate::options::PRODUCT_NAME;

/// What starts with the session of this user.
const RUN: &str = r"Software\Microsoft\Windows\CurrentVersion\Run";

/// What the Task Manager and the settings have switched off of it.
const APPROVED: &str = r"Software\Microsoft\Windows\CurrentVersion\Explorer\StartupApproved\Run";

/// The longest command that the key may hold, in the units that Windows counts.
const COMMAND_UNITS_MAX: usize = 260;

/// The part of the registry that belongs to the person. Nothing is read as nothing, and what
/// isn't there can be removed.
pub(super) trait Registry {
    fn text(&self, key: &str, name: &str) -> io::Result<Option<String>>;
    fn bytes(&self, key: &str, name: &str) -> io::Result<Option<Vec<u8>>>;
    fn write(&self, key: &str, name: &str, text: &str) -> io::Result<()>;
    fn remove(&self, key: &str, name: &str) -> io::Result<()>;
}

/// The values of the key.
#[cfg(windows)]
pub(super) type RunValues = Values<CurrentUser>;

pub(super) struct Values<R> {
    registry: R,
}

impl<R: Registry> Values<R> {
    /// Whoever chooses it in the app wants it, whatever the Task Manager says.
    pub(super) fn write(&self, start: &Start, hidden: bool) -> io::Result<()> {
        let (name, command) = (name(start), command(start, hidden)?);
        self.registry.write(RUN, &name, &command)?;
        self.registry.remove(APPROVED, &name)
    }

    pub(super) fn remove(&self, start: &Start) -> io::Result<()> {
        let name = name(start);
        self.registry.remove(RUN, &name)?;
        self.registry.remove(APPROVED, &name)
    }

    pub(super) fn repair(&self, start: &Start, hidden: bool) -> io::Result<bool> {
        let (name, command) = (name(start), command(start, hidden)?);
        let record = self.registry.bytes(APPROVED, &name)?.unwrap_or_default();
        if record.first().is_some_and(|state| state % 2 == 1) {
            return Ok(false);
        }
        if self.registry.text(RUN, &name)?.as_ref() != Some(&command) {
            self.registry.write(RUN, &name, &command)?;
        }
        Ok(true)
    }
}

/// The installer's uninstaller removes the value that is named like the product.
fn name(start: &Start) -> String {
    start.name(PRODUCT_NAME)
}

fn command(start: &Start, hidden: bool) -> io::Result<String> {
    let command = start.command(hidden, quoted)?;
    // A longer one is kept and never started.
    if command.encode_utf16().count() > COMMAND_UNITS_MAX {
        return Err(io::ErrorKind::InvalidInput.into());
    }
    Ok(command)
}

/// One argument in quotes. Backslashes mean themselves, but for those before a quote: two of
/// them mean one there.
fn quoted(argument: &str) -> String {
    let mut quoted = String::from("\"");
    let mut backslashes = 0;
    for character in argument.chars() {
        match character {
            '\\' => backslashes += 1,
            '"' => {
                // The run once more, and one for the quote.
                quoted.extend(std::iter::repeat_n('\\', backslashes + 1));
                backslashes = 0;
            }
            _ => backslashes = 0,
        }
        quoted.push(character);
    }
    quoted.extend(std::iter::repeat_n('\\', backslashes));
    quoted.push('"');
    quoted
}

/// `HKEY_CURRENT_USER`.
#[cfg(windows)]
pub(super) struct CurrentUser;

#[cfg(windows)]
impl RunValues {
    pub(super) fn of_this_user() -> Option<Self> {
        Some(Self {
            registry: CurrentUser,
        })
    }
}

// `RegGetValueW`, `RegSetValueExW` and `RegDeleteValueW`, as the registry library has them.
#[cfg(windows)]
impl Registry for CurrentUser {
    fn text(&self, key: &str, name: &str) -> io::Result<Option<String>> {
        let read = windows_registry::CURRENT_USER
            .open(key)
            .and_then(|key| key.get_string(name));
        found(read)
    }

    fn bytes(&self, key: &str, name: &str) -> io::Result<Option<Vec<u8>>> {
        let read = windows_registry::CURRENT_USER
            .open(key)
            .and_then(|key| key.get_value(name));
        Ok(found(read)?.map(|value| value.to_vec()))
    }

    fn write(&self, key: &str, name: &str, text: &str) -> io::Result<()> {
        let key = windows_registry::CURRENT_USER.create(key)?;
        Ok(key.set_string(name, text)?)
    }

    fn remove(&self, key: &str, name: &str) -> io::Result<()> {
        let removed = windows_registry::CURRENT_USER
            .options()
            .write()
            .open(key)
            .and_then(|key| key.remove_value(name));
        found(removed).map(|_| ())
    }
}

/// A key or a value that isn't there is no error.
#[cfg(windows)]
fn found<T>(result: windows_registry::Result<T>) -> io::Result<Option<T>> {
    match result.map_err(io::Error::from) {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::collections::BTreeMap;
    use std::path::PathBuf;

    use super::*;
    use crate::options::DEFAULT_PROFILE;

    /// A registry in memory. What is no text is kept as bytes.
    #[derive(Default)]
    struct Memory(RefCell<BTreeMap<(String, String), Vec<u8>>>);

    impl Registry for Memory {
        fn text(&self, key: &str, name: &str) -> io::Result<Option<String>> {
            let bytes = self.bytes(key, name)?;
            Ok(bytes.map(|bytes| String::from_utf8(bytes).expect("text")))
        }

        fn bytes(&self, key: &str, name: &str) -> io::Result<Option<Vec<u8>>> {
            let held = self.0.borrow();
            Ok(held.get(&(key.to_owned(), name.to_owned())).cloned())
        }

        fn write(&self, key: &str, name: &str, text: &str) -> io::Result<()> {
            let place = (key.to_owned(), name.to_owned());
            self.0.borrow_mut().insert(place, text.as_bytes().to_vec());
            Ok(())
        }

        fn remove(&self, key: &str, name: &str) -> io::Result<()> {
            let place = (key.to_owned(), name.to_owned());
            self.0.borrow_mut().remove(&place);
            Ok(())
        }
    }

    impl Values<Memory> {
        fn switch(&self, name: &str, state: u8) {
            let mut record = vec![0; 12];
            record[0] = state;
            let place = (APPROVED.to_owned(), name.to_owned());
            self.registry.0.borrow_mut().insert(place, record);
        }

        fn run(&self, name: &str) -> Option<String> {
            self.registry.text(RUN, name).expect("it is read")
        }
    }

    fn start(program: &str) -> Start {
        Start {
            program: PathBuf::from(program),
            profile: DEFAULT_PROFILE.to_owned(),
            data_dir: None,
        }
    }

    fn values() -> Values<Memory> {
        Values {
            registry: Memory::default(),
        }
    }

    /// What the program gets to see of a command line, by the rules that Microsoft publishes.
    fn parsed(command: &str) -> Vec<String> {
        let mut words = vec![String::new()];
        let (mut is_quoted, mut backslashes) = (false, 0);
        for character in command.chars() {
            let word = words.last_mut().expect("there is always one");
            if character == '\\' {
                backslashes += 1;
                continue;
            }
            let kept = if character == '"' {
                backslashes / 2
            } else {
                backslashes
            };
            word.extend(std::iter::repeat_n('\\', kept));
            let is_literal = backslashes % 2 == 1;
            backslashes = 0;
            match character {
                '"' if is_literal => word.push('"'),
                '"' => is_quoted = !is_quoted,
                ' ' if !is_quoted => words.push(String::new()),
                other => word.push(other),
            }
        }
        words
    }

    #[test]
    fn every_argument_arrives_as_it_was() {
        for data_dir in [
            r"C:\Data",
            r"D:\",
            r"\\server\share\a folder\",
            r#"C:\a "b" c\"#,
            r#"\\"\"#,
            "C:\\Größe 100%",
        ] {
            let mut start = start(r"C:\Program Files\Sealpost\sealpost-app.exe");
            start.profile = "work".to_owned();
            start.data_dir = Some(PathBuf::from(data_dir));
            let command = command(&start, true).expect("it can be written");
            let expected = [
                r"C:\Program Files\Sealpost\sealpost-app.exe",
                "--profile",
                "work",
                "--data-dir",
                data_dir,
                "--hidden",
            ];
            assert_eq!(parsed(&command), expected, "{command}");
        }
    }

    #[test]
    fn an_entry_that_moved_is_mended_and_one_that_is_off_stays_off() {
        let values = values();
        let (old, new) = (start(r"C:\old\s.exe"), start(r"C:\new\s.exe"));
        values.write(&old, false).expect("it is written");
        assert_eq!(values.run("Sealpost").as_deref(), Some(r#""C:\old\s.exe""#));
        // On, as the Task Manager writes it down once it was off.
        values.switch("Sealpost", 2);
        assert!(values.repair(&new, true).expect("it is repaired"));
        let repaired = Some(r#""C:\new\s.exe" --hidden"#.to_owned());
        assert_eq!(values.run("Sealpost"), repaired);
        for off in [3, 7] {
            values.switch("Sealpost", off);
            assert!(!values.repair(&old, false).expect("it is read"));
            assert_eq!(values.run("Sealpost"), repaired);
        }
        // The person switches it on again in the app.
        values.write(&old, false).expect("it is written");
        assert!(values.repair(&old, false).expect("it is read"));
        values.remove(&old).expect("it is removed");
        values.remove(&old).expect("nothing to remove is fine");
        assert!(values.registry.0.borrow().is_empty());
    }

    #[test]
    fn an_entry_that_somebody_removed_comes_back_and_each_profile_has_its_own() {
        let values = values();
        let home = start(r"C:\s.exe");
        let mut work = start(r"C:\s.exe");
        work.profile = "work".to_owned();
        assert!(values.repair(&home, false).expect("it is written"));
        assert!(values.repair(&work, false).expect("it is written"));
        values.switch("Sealpost.work", 3);
        assert!(!values.repair(&work, false).expect("it is read"));
        assert!(values.repair(&home, false).expect("it is read"));
    }

    #[test]
    fn a_command_that_windows_would_not_start_is_refused() {
        let values = values();
        let long = start(&format!(r"C:\{}\s.exe", "ü".repeat(COMMAND_UNITS_MAX)));
        assert!(values.write(&long, false).is_err());
        assert!(values.repair(&long, false).is_err());
        assert!(values.registry.0.borrow().is_empty());
    }
}
