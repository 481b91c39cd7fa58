//! The arguments of the commands for files.

use std::path::PathBuf;

use clap::{ArgGroup, Args, Subcommand};

use super::InGroup;

// What `send` takes besides a text.
#[derive(Args, Debug)]
#[command(group(ArgGroup::new("files").args(["file", "file_list"]).multiple(true)))]
pub(crate) struct Attachments {
    /// File or folder to send; may be repeated. `-` reads a file from the input.
    #[arg(long, value_name = "PATH")]
    file: Vec<PathBuf>,
    /// Several files or folders to send, as in `--files *.pdf`.
    #[arg(long = "files", value_name = "PATH", num_args = 1..)]
    file_list: Vec<PathBuf>,
    /// Caption of the files; `-` reads it from the input.
    #[arg(long, value_name = "TEXT", requires = "files", conflicts_with = "text")]
    pub(crate) caption: Option<String>,
    /// Name of the file that `--file -` reads.
    #[arg(long, requires = "files", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub(crate) name: Option<String>,
    /// Remove location data from photos, also inside folders; videos keep theirs.
    #[arg(long, requires = "files", conflicts_with = "name")]
    pub(crate) remove_location: bool,
    /// Leave out files that can't be read or whose names aren't valid Unicode, and name them.
    #[arg(long, requires = "files")]
    pub(crate) skip_unreadable: bool,
}

impl Attachments {
    /// The values of `--file`, and then those of `--files`.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &PathBuf> {
        self.file.iter().chain(&self.file_list)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.paths().next().is_none()
    }

    /// How often the input is named.
    pub(crate) fn inputs(&self) -> usize {
        self.paths().filter(|path| is_stream(path)).count()
    }
}

/// Whether a path stands for the standard input or output.
pub(crate) fn is_stream(path: &std::path::Path) -> bool {
    path.as_os_str() == "-"
}

// Arguments of `save`.
#[derive(Args, Debug)]
pub(crate) struct Save {
    /// Its position in `files`; the newest transfer from another device when left out.
    pub(crate) position: Option<u64>,
    /// Folder to save into, created if it is missing; `-` writes a single file to the output.
    #[arg(long, value_name = "DIR", default_value = ".")]
    pub(crate) to: PathBuf,
    /// Save a single file or folder under this name.
    #[arg(long)]
    pub(crate) name: Option<String>,
    #[command(flatten)]
    pub(crate) group: InGroup,
    /// Wait up to this many seconds for the files to arrive, and fail if they haven't.
    #[arg(long, value_name = "SECONDS")]
    pub(crate) wait: Option<u32>,
}

// Arguments of `group save-to`.
#[derive(Args, Debug)]
pub(crate) struct GroupSaveTo {
    /// Folder to save into, created if it is missing.
    #[arg(value_name = "DIR")]
    pub(crate) folder: Option<PathBuf>,
    /// Stop saving files automatically.
    #[arg(long, conflicts_with = "folder")]
    pub(crate) off: bool,
    #[command(flatten)]
    pub(crate) group: InGroup,
}

// Arguments of `files`.
#[derive(Args, Debug)]
pub(crate) struct Files {
    /// Group, by its name or by its number in `group list`; needed when there are several.
    #[arg(long, global = true)]
    pub(crate) group: Option<String>,
    #[command(subcommand)]
    pub(crate) command: Option<FilesCommand>,
}

// What else to do with transfers.
#[derive(Debug, Subcommand)]
pub(crate) enum FilesCommand {
    /// Pause a transfer until `files resume`.
    Pause {
        /// Its position in `files`.
        position: u64,
    },
    /// Continue a transfer that was interrupted, paused or failed, and wait for it.
    Resume {
        /// Its position in `files`; all interrupted and paused transfers when left out.
        position: Option<u64>,
        /// Wait up to this many seconds, and fail if it isn't finished.
        #[arg(long, value_name = "SECONDS")]
        wait: Option<u32>,
    },
    /// Stop a download, or withdraw what this device sent from the relay.
    Cancel {
        /// Its position in `files`.
        position: u64,
    },
    /// Delete the profile's copies of files that are also in a safe place, in all groups, and list
    /// the others.
    Free {
        /// Delete only the copy at this position in `files`, even if it is the last one.
        position: Option<u64>,
        /// Do it without asking: for scripts.
        #[arg(long, requires = "position")]
        yes: bool,
    },
}
