//! The page of `sealpost --help`, which lists the commands by task. clap can only list them in one
//! block.

use clap::Subcommand as _;
use clap::builder::Styles;

use super::Command;

/// The headings and their commands, in the order in which a new user needs them.
const TASKS: [(&str, &[&str]); 8] = [
    ("Get started", &["init", "group", "daemon", "pair", "join"]),
    (
        "Messages",
        &[
            "send", "tail", "messages", "react", "edit", "delete", "receipts",
        ],
    ),
    ("Files", &["save", "files", "storage"]),
    ("Without a group", &["wormhole", "link"]),
    (
        "Devices",
        &[
            "members", "compare", "phone", "rename", "remove", "leave", "forget",
        ],
    ),
    (
        "Connections",
        &["status", "doctor", "issues", "relays", "relay", "proxy"],
    ),
    (
        "Backups and repairs",
        &["backup", "restore", "export", "check", "separate"],
    ),
    ("Shell", &["completions", "man"]),
];

/// Returns clap's template for the page.
pub(super) fn template() -> String {
    let commands = Command::augment_subcommands(clap::Command::new(""));
    let names = commands.get_subcommands().map(clap::Command::get_name);
    let width = names.map(str::len).max().unwrap_or_default();
    let styles = Styles::default();
    let (header, literal) = (styles.get_header(), styles.get_literal());
    let mut page = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (task, names) in TASKS {
        page += &format!("\n{header}{task}:{header:#}\n");
        for name in names {
            let about = commands
                .find_subcommand(name)
                .and_then(|one| one.get_about());
            let about = about.map(ToString::to_string).unwrap_or_default();
            page += &format!("  {literal}{name:width$}{literal:#}  {about}\n");
        }
    }
    page + &format!("\n{header}Options:{header:#}\n{{options}}{{after-help}}")
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::arguments::Arguments;

    #[test]
    fn every_command_is_listed_once_with_its_summary() {
        let page = Arguments::command().render_help().to_string();
        let program = Arguments::command();
        for command in program.get_subcommands() {
            let start = format!("  {} ", command.get_name());
            let lines = Vec::from_iter(page.lines().filter(|line| line.starts_with(&start)));
            let about = command.get_about().unwrap().to_string();
            assert!(
                matches!(lines[..], [line] if line.ends_with(&about)),
                "{start}: {page}"
            );
        }
        let listed: usize = TASKS.iter().map(|(_, names)| names.len()).sum();
        assert_eq!(listed, program.get_subcommands().count());
    }
}
