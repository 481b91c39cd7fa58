//! Standard input, whole, line by line or in pieces. Nothing is cut or dropped without an error,
//! and memory is bounded.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead, BufReader, IsTerminal as _, Read};
use std::path::{Path, PathBuf};

use encoding_rs::UTF_8;
use sealpost_client::{Error, ErrorCode};
use serde_json::Value;
use tokio::sync::mpsc;

use crate::arguments::is_stream;
use crate::failure::{Exit, Failure};
use crate::output::Output;

/// The most that is read as one text: what a wormhole can carry, which is more than a message can.
const TEXT_BYTES_MAX: u64 = 2_000_000;

/// How much of the input one call to the holder carries.
pub(crate) const PIECE_BYTES: usize = 1 << 20;

/// How many lines that have arrived together are passed on as one batch.
const BATCH_LINES_MAX: usize = 64;

/// The size of the input's buffer, and so the most that follows the first line of a batch.
const BUFFER_BYTES: usize = 64 * 1_024;

/// How many batches of lines are read ahead.
const BATCHES_AHEAD: usize = 2;

/// How many lines of a pipe may fail to answer a question. `yes` would never stop sending them.
const UNCLEAR_LINES_MAX: usize = 20;

/// The text of a message: the argument, or for `-` the input without its final line breaks.
pub(crate) fn message(argument: &str) -> Result<String, Failure> {
    let text = exact(argument)?;
    let visible = text.trim_start_matches('\u{feff}');
    match argument {
        "-" => not_empty(visible.trim_end_matches(['\n', '\r']).to_owned()),
        _ => Ok(text),
    }
}

/// The argument, or for `-` the whole input. UTF-8 is unchanged, and UTF-16 needs a byte order mark.
pub(crate) fn exact(argument: &str) -> Result<String, Failure> {
    if argument != "-" {
        return not_empty(argument.to_owned());
    }
    let mut bytes = Vec::new();
    io::stdin()
        .take(TEXT_BYTES_MAX + 1)
        .read_to_end(&mut bytes)
        .map_err(|error| unreadable(&error))?;
    if bytes.len() as u64 > TEXT_BYTES_MAX {
        return Err(too_large());
    }
    let bytes = match String::from_utf8(bytes) {
        Ok(text) => return not_empty(text),
        Err(error) => error.into_bytes(),
    };
    let (text, _, is_malformed) = UTF_8.decode(&bytes);
    if is_malformed {
        let valid = text
            .split(char::REPLACEMENT_CHARACTER)
            .next()
            .unwrap_or_default();
        return Err(not_utf8(valid.split('\n').count()));
    }
    not_empty(text.into_owned())
}

/// Whether the argument for a text is the path of an existing file or folder.
pub(crate) fn is_path(argument: &str) -> bool {
    // Windows would contact the host that `\\HOST\SHARE` names.
    let is_remote = matches!(argument.as_bytes(), [b'/' | b'\\', b'/' | b'\\', ..]);
    // A text such as `...` or `/` is punctuation, whatever it means as a path.
    argument.contains(char::is_alphanumeric) && !is_remote && Path::new(argument).exists()
}

/// Warns that only the name of a file is sent.
pub(crate) fn note_if_path(argument: &str, output: Output) {
    if is_path(argument) {
        output.note("text-is-path", &Value::Null);
    }
}

/// A line without its line break, or why it can't be read.
type Line = Result<String, Failure>;

/// The lines of the input. They are read on a thread of their own, which ends with the process.
pub(crate) struct Lines {
    batches: mpsc::Receiver<VecDeque<Line>>,
    /// The rest of the current batch.
    batch: VecDeque<Line>,
    unclear: usize,
}

impl Lines {
    pub(crate) fn of_input() -> Self {
        let (sender, batches) = mpsc::channel(BATCHES_AHEAD);
        std::thread::spawn(move || {
            if let Err(error) = send_lines(io::stdin().lock(), &sender) {
                drop(sender.blocking_send([Err(unreadable(&error))].into()));
            }
        });
        Self {
            batches,
            batch: VecDeque::new(),
            unclear: 0,
        }
    }

    /// The next line, or `None` at the end of the input. Cancel safe.
    async fn next(&mut self) -> Option<Line> {
        if self.batch.is_empty() {
            self.batch = self.batches.recv().await?;
        }
        self.batch.pop_front()
    }

    /// Counts a line that was no answer, and returns whether to ask again. A terminal is always
    /// asked again, so that the rest of a pasted text doesn't reach the shell.
    pub(crate) fn allows_retry(&mut self) -> bool {
        self.unclear += 1;
        self.unclear < UNCLEAR_LINES_MAX || io::stdin().is_terminal()
    }

    /// The next line, as an answer. One that can't be read is reported and counts as no answer.
    /// Cancel safe.
    pub(crate) async fn next_answer(&mut self, output: Output) -> Option<String> {
        loop {
            match self.next().await? {
                Ok(line) => return Some(line),
                Err(failure) => output.fail(&failure),
            }
            if !self.allows_retry() {
                return None;
            }
        }
    }
}

/// The next line to send; one that can't be read is reported and skipped. Never returns without an
/// input, or after its end. Cancel safe.
pub(crate) async fn next_text(lines: &mut Option<Lines>, output: Output) -> String {
    while let Some(input) = lines {
        match input.next().await {
            Some(Ok(line)) if line.trim().is_empty() => {}
            Some(Ok(line)) => return line,
            Some(Err(failure)) => output.fail(&failure),
            None => *lines = None,
        }
    }
    std::future::pending().await
}

/// Like [`next_text`], but also returns the lines that have arrived with it. It never waits for
/// further ones. Cancel safe.
pub(crate) async fn next_texts(lines: &mut Option<Lines>, output: Output) -> Vec<String> {
    let mut texts = vec![next_text(lines, output).await];
    // An unreadable line stays, so that it is reported after the lines before it are sent.
    while let Some(input) = lines
        && let Some(Ok(line)) = input.batch.pop_front_if(|line| line.is_ok())
    {
        texts.extend(Some(line).filter(|line| !line.trim().is_empty()));
    }
    texts
}

/// Reports that a line is too long to send, so that the stream goes on. Other failures end it.
pub(crate) fn skip_too_large<T>(
    sent: Result<T, Failure>,
    output: Output,
) -> Result<Option<T>, Failure> {
    match sent {
        Err(failure) if failure.code == "text-too-large" => {
            output.fail(&failure);
            Ok(None)
        }
        sent => sent.map(Some),
    }
}

/// The pieces of a stream. The last one is an error or is shorter than [`PIECE_BYTES`].
pub(crate) type Pieces = mpsc::Receiver<io::Result<Vec<u8>>>;

/// Reads a pipe, or for `-` the input. The thread ends with the process, if the stream doesn't end.
pub(crate) fn read_pieces(path: PathBuf) -> Pieces {
    let (sender, pieces) = mpsc::channel(1);
    std::thread::spawn(move || {
        let outcome = match is_stream(&path) {
            true => send_pieces(io::stdin(), &sender),
            false => File::open(&path).and_then(|pipe| send_pieces(pipe, &sender)),
        };
        if let Err(error) = outcome {
            drop(sender.blocking_send(Err(error)));
        }
    });
    pieces
}

fn send_pieces(mut from: impl Read, sender: &mpsc::Sender<io::Result<Vec<u8>>>) -> io::Result<()> {
    loop {
        let mut bytes = Vec::with_capacity(PIECE_BYTES);
        let mut piece = from.by_ref().take(PIECE_BYTES as u64);
        // After a short piece, another read would make a terminal wait for a second Ctrl+D.
        let is_last = piece.read_to_end(&mut bytes)? < PIECE_BYTES;
        if sender.blocking_send(Ok(bytes)).is_err() || is_last {
            return Ok(());
        }
    }
}

/// Sends the lines in batches. A batch ends where the next line would have to be waited for.
fn send_lines(from: impl Read, sender: &mpsc::Sender<VecDeque<Line>>) -> io::Result<()> {
    let mut input = BufReader::with_capacity(BUFFER_BYTES, from);
    let (mut batch, mut number) = (VecDeque::new(), 1);
    while let Some(line) = read_line(&mut input, number)? {
        batch.push_back(line);
        number += 1;
        let is_complete = batch.len() == BATCH_LINES_MAX || !input.buffer().contains(&b'\n');
        if is_complete && sender.blocking_send(std::mem::take(&mut batch)).is_err() {
            break;
        }
    }
    Ok(())
}

/// Reads one line; `None` at the end of the input.
fn read_line(input: &mut impl BufRead, number: usize) -> io::Result<Option<Line>> {
    let mut line = Vec::new();
    if input
        .by_ref()
        .take(TEXT_BYTES_MAX + 1)
        .read_until(b'\n', &mut line)?
        == 0
    {
        return Ok(None);
    }
    if line.len() as u64 > TEXT_BYTES_MAX && !line.ends_with(b"\n") {
        input.skip_until(b'\n')?;
        return Ok(Some(Err(too_large())));
    }
    let (text, is_malformed) = UTF_8.decode_with_bom_removal(&line);
    // The lines of UTF-16 would pass for UTF-8 with a NUL after each letter.
    Ok(Some(match is_malformed || text.contains('\0') {
        true => Err(not_utf8(number)),
        false => Ok(text.trim_end_matches(['\n', '\r']).to_owned()),
    }))
}

fn not_empty(text: String) -> Result<String, Failure> {
    match text.trim().is_empty() {
        true => Err(Error::new(ErrorCode::MessageEmpty).into()),
        false => Ok(text),
    }
}

fn too_large() -> Failure {
    Failure::new("text-too-large", Exit::Input)
        .with("source", "input")
        .with("max", TEXT_BYTES_MAX)
}

fn not_utf8(line: usize) -> Failure {
    Failure::new("text-not-utf8", Exit::Input).with("line", line)
}

pub(crate) fn unreadable(error: &io::Error) -> Failure {
    Failure::new("input-unreadable", Exit::Input).with_system(error)
}
