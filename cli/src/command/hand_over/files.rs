//! The files of a hand-over: listing them, answering their offer, and printing their progress.

use std::io;
use std::path::{Path, PathBuf};

use sealpost_client::codes::CodeRequest;
use sealpost_client::view::{CodeFiles, TransferState};
use sealpost_client::{Error, ErrorCode};

use super::HandOver;
use crate::arguments::{WormholeReceive, is_stream};
use crate::command::files::changes;
use crate::command::files::send::resolve;
use crate::failure::{Exit, Failure};
use crate::input::{self, Lines, is_path, note_if_path};
use crate::output::Output;
use crate::question::{Prompt, Question};
use crate::report::Report;

const ACCEPT: Question = Question::new("files");
const SEND_FILE: Question = Question::new("send_file");

/// Lists the files to send. Blocks.
pub(super) fn scan(paths: &[PathBuf], skips_unreadable: bool) -> Result<CodeRequest, Failure> {
    let paths = paths.iter().map(|path| resolve(not_a_stream(path)?));
    let paths = paths.collect::<Result<_, _>>()?;
    Ok(CodeRequest::files(paths, skips_unreadable)?)
}

/// Sends a text. If it names a file, a person is asked which is meant, and a script gets a note.
pub(super) async fn text_or_named_file(text: &str, output: Output) -> Result<CodeRequest, Failure> {
    if !output.is_interactive() {
        note_if_path(text, output);
    } else if is_path(text) {
        SEND_FILE.ask(output)?;
        if SEND_FILE.answer(&mut None, output).await? {
            return scan(&[text.into()], false);
        }
    }
    Ok(CodeRequest::text(input::exact(text)?)?)
}

/// Whether an offer of files is considered at all. A script that expects a text is never asked,
/// because its input might answer by accident.
pub(super) fn are_wanted(args: &WormholeReceive, output: Output) -> bool {
    args.to.is_some() || args.accept || output.is_interactive()
}

/// Where files are saved. Call it before the code is tried, since that works only once.
pub(super) fn destination(args: &WormholeReceive) -> Result<PathBuf, Failure> {
    let unusable =
        |error: io::Error| Failure::from(Error::new(ErrorCode::FileNotSaved)).with_system(&error);
    let folder = not_a_stream(args.to.as_deref().unwrap_or(Path::new(".")))?;
    let folder = std::path::absolute(folder).map_err(unusable)?;
    if folder.ancestors().any(Path::is_file) {
        return Err(unusable(io::ErrorKind::NotADirectory.into()));
    }
    Ok(folder)
}

fn not_a_stream(path: &Path) -> Result<&Path, Failure> {
    match is_stream(path) {
        true => Err(Failure::usage("usage-code-stream")),
        false => Ok(path),
    }
}

impl HandOver {
    /// Asks whether to accept the offer, for as long as it is open. Anything but yes is a failure,
    /// and closing the hand-over then declines the offer.
    pub(super) async fn ask(&mut self, lines: &mut Option<Lines>) -> Result<(), Failure> {
        let mut prompt = Prompt::new(ACCEPT, self.output);
        prompt.show()?;
        let output = self.output;
        let answer = tokio::select! {
            answer = ACCEPT.answer(lines, output) => answer,
            ended = self.finish() => return ended,
        };
        if answer.is_ok() {
            prompt.answered();
        }
        if answer == Ok(true) {
            return Ok(());
        }
        Err(Failure::new("files-not-accepted", Exit::Refused).with("answered", answer.is_ok()))
    }

    /// Prints what has changed since the last call.
    pub(super) fn print_files(&mut self, files: &CodeFiles) -> Result<(), Failure> {
        let before = self.printed_files.replace(files.clone());
        let before = before.as_ref();
        if before.is_none() {
            self.output.print(Report::WormholeOffer {
                item: files.item.clone(),
                file_count: files.file_count,
            })?;
        }
        if let Some(direct) = files.is_direct
            && before.is_none_or(|before| before.is_direct.is_none())
        {
            self.output.print(Report::WormholeConnected { direct })?;
        }
        if files.is_direct.is_some() && files.transfer.state != TransferState::Failed {
            self.progress.show(&files.transfer);
        }
        if before.is_none_or(|before| before.changes != files.changes) {
            changes::print(&files.changes, self.output);
        }
        if let Some(path) = files.transfer.saved.first().cloned()
            && before.is_none_or(|before| before.transfer.saved.is_empty())
        {
            self.output.print(Report::WormholeSaved { path })?;
        }
        Ok(())
    }
}
