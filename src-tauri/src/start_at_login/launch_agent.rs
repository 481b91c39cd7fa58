//! macOS: a launch agent of the person, in `~/Library/LaunchAgents`.
//!
//! Owns the property list, as launchd.plist(5) describes it, and what launchd(8) has written
//! down about agents that were switched off, as `launchctl print-disabled` prints it; that
//! outlives the list and weighs more than the list's own key. What the person switches off
//! under "Allow in the Background" in the settings is kept where no program may look. The
//! agent is never loaded here: that would start the app at once, a second time.

use std::io;
use std::path::PathBuf;

use plist::{Dictionary, Value};

use super::{Start, remove, replace};
use crate::options::IDENTIFIER;

/// The key with the program and its arguments.
const ARGUMENTS: &str = "ProgramArguments";

/// launchd, as far as it is asked here.
pub(super) trait Launchd {
    /// What was switched off and on for the session of the person, in words.
    fn print_disabled(&self) -> io::Result<String>;
    fn enable(&self, label: &str) -> io::Result<()>;
}

/// The folder of the agents.
#[cfg(target_os = "macos")]
pub(super) type LaunchAgents = Agents<Launchctl>;

pub(super) struct Agents<L> {
    folder: PathBuf,
    launchd: L,
}

impl<L: Launchd> Agents<L> {
    /// Whoever chooses it in the app wants it, whatever was switched off.
    pub(super) fn write(&self, start: &Start, hidden: bool) -> io::Result<()> {
        let label = label(start);
        self.replace(start, agent(start, hidden)?)?;
        if self.is_disabled(&label) == Some(true) {
            self.launchd.enable(&label)?;
        }
        Ok(())
    }

    pub(super) fn remove(&self, start: &Start) -> io::Result<()> {
        remove(&self.path(start))
    }

    pub(super) fn repair(&self, start: &Start, hidden: bool) -> io::Result<bool> {
        let old = match std::fs::read(self.path(start)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            // launchd makes nothing of what is no property list, and so it is made anew.
            read => Value::from_reader(io::Cursor::new(read?)).ok(),
        };
        let old = old.and_then(Value::into_dictionary);
        let is_disabled = self.is_disabled(&label(start));
        if is_disabled.unwrap_or_else(|| old.as_ref().is_some_and(is_switched_off)) {
            return Ok(false);
        }
        let mut new = agent(start, hidden)?;
        if let Some(mut old) = old {
            old.extend(
                new.remove(ARGUMENTS)
                    .map(|words| (ARGUMENTS.to_owned(), words)),
            );
            new = old;
        }
        self.replace(start, new)?;
        Ok(true)
    }

    fn replace(&self, start: &Start, agent: Dictionary) -> io::Result<()> {
        let mut content = Vec::new();
        plist::to_writer_xml(&mut content, &agent).map_err(io::Error::other)?;
        replace(&self.path(start), &content)
    }

    fn path(&self, start: &Start) -> PathBuf {
        self.folder.join(label(start) + ".plist")
    }

    /// launchd's override, if it has one: `"label" => disabled`, or `true` on older systems.
    fn is_disabled(&self, label: &str) -> Option<bool> {
        let listing = self.launchd.print_disabled().ok()?;
        let mut lines = listing.lines().filter_map(|line| line.split_once("=>"));
        let (_, state) = lines.find(|(name, _)| name.trim() == format!("\"{label}\""))?;
        match state.trim() {
            "disabled" | "true" => Some(true),
            "enabled" | "false" => Some(false),
            _ => None,
        }
    }
}

fn label(start: &Start) -> String {
    start.name(IDENTIFIER)
}

fn agent(start: &Start, hidden: bool) -> io::Result<Dictionary> {
    let words = start.words(hidden)?.into_iter().map(Value::from).collect();
    Ok(Dictionary::from_iter([
        ("Label", Value::from(label(start))),
        (ARGUMENTS, Value::Array(words)),
        ("RunAtLoad", Value::from(true)),
        // In sessions with a screen only, and with the priority of what the person uses.
        ("LimitLoadToSessionType", Value::from("Aqua")),
        ("ProcessType", Value::from("Interactive")),
        // The settings then show the app's name and icon instead of its developer's.
        ("AssociatedBundleIdentifiers", Value::from(IDENTIFIER)),
    ]))
}

fn is_switched_off(agent: &Dictionary) -> bool {
    let flag = |key: &str| agent.get(key).and_then(Value::as_boolean);
    flag("Disabled") == Some(true) || flag("RunAtLoad") == Some(false)
}

/// launchctl(1), which is a part of macOS.
#[cfg(target_os = "macos")]
pub(super) struct Launchctl;

#[cfg(target_os = "macos")]
impl LaunchAgents {
    pub(super) fn of_this_user() -> Option<Self> {
        let directories = directories::BaseDirs::new()?;
        Some(Self {
            folder: directories.home_dir().join("Library/LaunchAgents"),
            launchd: Launchctl,
        })
    }
}

#[cfg(target_os = "macos")]
impl Launchctl {
    const PROGRAM: &str = "/bin/launchctl";

    /// The session of the person that has a screen.
    fn domain() -> String {
        format!("gui/{}", rustix::process::getuid().as_raw())
    }
}

#[cfg(target_os = "macos")]
impl Launchd for Launchctl {
    fn print_disabled(&self) -> io::Result<String> {
        let mut command = std::process::Command::new(Self::PROGRAM);
        let output = command.args(["print-disabled", &Self::domain()]).output()?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    fn enable(&self, label: &str) -> io::Result<()> {
        let mut command = std::process::Command::new(Self::PROGRAM);
        let service = format!("{}/{label}", Self::domain());
        if command.args(["enable", &service]).status()?.success() {
            Ok(())
        } else {
            Err(io::ErrorKind::PermissionDenied.into())
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;
    use crate::options::DEFAULT_PROFILE;

    /// A launchd that knows one label.
    struct OneLabel(RefCell<Option<&'static str>>);

    impl Launchd for OneLabel {
        fn print_disabled(&self) -> io::Result<String> {
            let state = *self.0.borrow();
            let state = state.ok_or(io::ErrorKind::NotFound)?;
            Ok(format!(
                "disabled services = {{\n\t\"com.example.{IDENTIFIER}\" => disabled\n\
                 \t\"{IDENTIFIER}\" => {state}\n}}\nlogin item associations = {{\n}}\n"
            ))
        }

        fn enable(&self, label: &str) -> io::Result<()> {
            assert_eq!(label, IDENTIFIER);
            *self.0.borrow_mut() = Some("enabled");
            Ok(())
        }
    }

    fn agents(folder: &tempfile::TempDir) -> Agents<OneLabel> {
        Agents {
            folder: folder.path().join("LaunchAgents"),
            launchd: OneLabel(RefCell::new(None)),
        }
    }

    fn start(program: &str) -> Start {
        Start {
            program: PathBuf::from(program),
            profile: DEFAULT_PROFILE.to_owned(),
            data_dir: None,
        }
    }

    fn read(agents: &Agents<OneLabel>, start: &Start) -> Dictionary {
        let read = Value::from_file(agents.path(start)).expect("it is a property list");
        read.into_dictionary().expect("of keys")
    }

    fn arguments(agents: &Agents<OneLabel>, start: &Start) -> Vec<String> {
        let agent = read(agents, start);
        let arguments = agent.get(ARGUMENTS).and_then(Value::as_array);
        let words = arguments.expect("it starts something").iter();
        words
            .map(|word| word.as_string().expect("text").to_owned())
            .collect()
    }

    const OLD: &str = "/Users/a/Downloads/Sealpost.app/Contents/MacOS/sealpost-app";
    const NEW: &str = "/Applications/Sealpost.app/Contents/MacOS/sealpost-app";

    #[test]
    fn an_agent_is_what_launchd_reads() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let agents = agents(&folder);
        let mut work = start(NEW);
        work.profile = "work".to_owned();
        work.data_dir = Some(PathBuf::from("/Users/a/<a> & \"b\""));
        agents.write(&work, true).expect("it is written");
        let text = std::fs::read_to_string(agents.path(&work)).expect("it is text");
        assert!(
            text.starts_with("<?xml version=\"1.0\" encoding=\"UTF-8\"?>"),
            "{text}"
        );
        let expected = [
            NEW,
            "--profile",
            "work",
            "--data-dir",
            "/Users/a/<a> & \"b\"",
            "--hidden",
        ];
        assert_eq!(arguments(&agents, &work), expected);
        let agent = read(&agents, &work);
        let label = format!("{IDENTIFIER}.work");
        assert_eq!(agent.get("Label"), Some(&Value::from(label.as_str())));
        assert_eq!(agent.get("RunAtLoad"), Some(&Value::from(true)));
        assert!(
            agents
                .path(&work)
                .ends_with(format!("LaunchAgents/{label}.plist"))
        );
        assert_ne!(agents.path(&work), agents.path(&start(NEW)));
        agents.remove(&work).expect("it is removed");
        agents.remove(&work).expect("nothing to remove is fine");
        assert!(!agents.path(&work).exists());
    }

    #[test]
    fn mending_changes_the_arguments_only_and_leaves_an_agent_that_is_off() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let agents = agents(&folder);
        let (old, new) = (start(OLD), start(NEW));
        assert!(agents.repair(&old, false).expect("it is written"));
        let mut changed = read(&agents, &old);
        changed.insert("ThrottleInterval".to_owned(), Value::from(30));
        // Other programs write the binary kind.
        plist::to_file_binary(agents.path(&old), &changed).expect("it is written");
        assert!(agents.repair(&new, true).expect("it is repaired"));
        assert_eq!(arguments(&agents, &new), [NEW, "--hidden"]);
        let kept = read(&agents, &new);
        assert_eq!(kept.get("ThrottleInterval"), Some(&Value::from(30)));
        for (key, value) in [("Disabled", true), ("RunAtLoad", false)] {
            let mut off = kept.clone();
            off.insert(key.to_owned(), Value::from(value));
            plist::to_file_xml(agents.path(&new), &off).expect("it is written");
            assert!(!agents.repair(&old, false).expect("it is read"));
            assert_eq!(read(&agents, &new), off);
        }
        agents.write(&old, false).expect("it is written");
        assert!(agents.repair(&old, false).expect("it is read"));
    }

    #[test]
    fn what_launchd_was_told_weighs_more_than_the_list() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let agents = agents(&folder);
        let start = start(NEW);
        agents.write(&start, false).expect("it is written");
        for off in ["disabled", "true"] {
            *agents.launchd.0.borrow_mut() = Some(off);
            assert!(!agents.repair(&start, true).expect("it is read"));
            assert_eq!(arguments(&agents, &start), [NEW]);
        }
        let mut agent = read(&agents, &start);
        agent.insert("Disabled".to_owned(), Value::from(true));
        plist::to_file_xml(agents.path(&start), &agent).expect("it is written");
        *agents.launchd.0.borrow_mut() = Some("enabled");
        assert!(agents.repair(&start, true).expect("it is repaired"));
        // Chosen in the app, an agent that was switched off is switched on.
        *agents.launchd.0.borrow_mut() = Some("disabled");
        agents.write(&start, true).expect("it is written");
        assert!(agents.repair(&start, true).expect("it is repaired"));
    }

    #[test]
    fn an_agent_that_is_no_list_is_made_anew() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let agents = agents(&folder);
        let start = start(NEW);
        for damaged in [
            "",
            "<plist",
            "<plist version=\"1.0\"><string>x</string></plist>",
        ] {
            std::fs::create_dir_all(&agents.folder).expect("a folder");
            std::fs::write(agents.path(&start), damaged).expect("it is written");
            assert!(agents.repair(&start, false).expect("it is repaired"));
            assert_eq!(arguments(&agents, &start), [NEW]);
        }
    }
}
