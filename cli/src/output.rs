//! Where a command's output goes: results to stdout, everything else to stderr.
//!
//! With `--json` every report and question is an object on stdout, because an answer depends on
//! what was printed before it. Notes, progress and errors are objects on stderr.

use std::io::{self, IsTerminal as _, Write as _};

use sealpost_client::texts::separate_words;
use sealpost_client::view::DataWorkBytes;
use serde::Serialize;
use serde_json::{Value, json};

use crate::failure::{Exit, Failure};
use crate::progress::above_bars;
use crate::report::{Report, size_text};
use crate::terminal_text::is_unsafe;
use crate::texts;

/// The code of the failure to write to a pipe whose reader has ended.
pub(crate) const OUTPUT_CLOSED: &str = "output-closed";

/// What is printed as JSON beside reports. The variant's name is the JSON's `type`.
#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Notice<'a> {
    Question {
        question: &'a str,
        answers: Value,
    },
    Note {
        code: &'a str,
        text: &'a str,
    },
    Progress {
        messages: u64,
        of: u64,
        #[serde(skip_serializing_if = "Option::is_none")]
        file_bytes: Option<DataWorkBytes>,
    },
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Output {
    pub(crate) json: bool,
    /// Whether printing is the command's purpose, so that it ends when nobody reads any more.
    /// Any other command finishes its action.
    is_listing: bool,
}

impl Output {
    pub(crate) const fn new(json: bool, is_listing: bool) -> Self {
        Self { json, is_listing }
    }

    /// Whether a person is there to answer a question that a script wouldn't expect.
    pub(crate) fn is_interactive(self) -> bool {
        !self.json && io::stdin().is_terminal() && io::stdout().is_terminal()
    }

    pub(crate) fn print(self, report: Report) -> Result<(), Failure> {
        self.print_all([report])
    }

    /// Prints reports, flushed once.
    pub(crate) fn print_all(
        self,
        reports: impl IntoIterator<Item = Report>,
    ) -> Result<(), Failure> {
        let (mut text, mut status, mut is_essential) = (String::new(), Vec::new(), self.is_listing);
        for report in reports {
            is_essential |= report.is_essential();
            if self.json {
                text += &(to_json(&report) + "\n");
            } else if let Some(data) = report.data().filter(|_| !io::stdout().is_terminal()) {
                text += &data;
            } else {
                let (result, remark) = report.to_text();
                text.extend(result.map(|result| result + "\n"));
                status.extend(remark);
            }
        }
        let written = write_out(&text);
        status.iter().for_each(|line| print_status(line));
        match written {
            Err(failure) if failure.code == OUTPUT_CLOSED && !is_essential => Ok(()),
            written => written,
        }
    }

    /// Prints a report that isn't the command's result, so that its text goes to stderr.
    pub(crate) fn print_aside(self, report: Report) -> Result<(), Failure> {
        if self.json {
            return self.print(report);
        }
        let (result, remark) = report.to_text();
        result
            .iter()
            .chain(&remark)
            .for_each(|line| print_status(line));
        Ok(())
    }

    /// Draws a QR code for a person at a terminal.
    pub(crate) fn draw(self, text: &str) -> Result<(), Failure> {
        if self.json || !io::stdout().is_terminal() {
            return Ok(());
        }
        write_out(&crate::terminal_code::draw(text).unwrap_or_default())
    }

    /// Asks a question; the answer comes from the input.
    pub(crate) fn ask(
        self,
        question: &str,
        prompt: &str,
        answers: &[impl Serialize],
    ) -> Result<(), Failure> {
        if self.json {
            let answers = json!(answers);
            return write_out(&(to_json(&Notice::Question { question, answers }) + "\n"));
        }
        let _ = write!(io::stderr(), "{prompt} ");
        Ok(())
    }

    /// Prints the text `note-<code>` under its code.
    pub(crate) fn note(self, code: &str, fields: &Value) {
        self.note_as(code, code, fields);
    }

    /// Prints the text `note-<id>` under another code.
    pub(crate) fn note_as(self, code: &str, id: &str, fields: &Value) {
        let text = texts::text(&format!("note-{id}"), fields);
        print_status(&if self.json {
            to_json(&Notice::Note { code, text: &text })
        } else {
            text
        });
    }

    /// Prints a failure that doesn't end the command, inside the text `note-<id>`.
    pub(crate) fn warn(self, failure: &Failure, id: &str) {
        let fields = json!({ "cause": failure.cause(), "action": failure.action() });
        self.note_as(&failure.code, id, &fields);
    }

    /// Shows how much of a backup is done. Returns whether a line is left open on the terminal.
    pub(crate) fn progress(
        self,
        messages: u64,
        of: u64,
        file_bytes: Option<DataWorkBytes>,
    ) -> bool {
        if self.json {
            print_status(&to_json(&Notice::Progress {
                messages,
                of,
                file_bytes,
            }));
        }
        self.overwrite(&match file_bytes {
            Some(bytes) => {
                // The padding keeps the line from shrinking, which would leave old characters.
                let (done, total) = (size_text(bytes.done), size_text(bytes.total));
                let line = texts::text("transfer-part", &json!({ "done": done, "total": total }));
                format!("{line:24}")
            }
            None => texts::text("progress", &json!({ "messages": messages, "of": of })),
        })
    }

    /// Replaces the terminal's last line. Returns whether there is a terminal.
    pub(crate) fn overwrite(self, line: &str) -> bool {
        !self.json && io::stderr().is_terminal() && write!(io::stderr(), "\r{line} ").is_ok()
    }

    pub(crate) fn fail(self, failure: &Failure) {
        print_status(&if self.json {
            failure.to_json()
        } else {
            failure.to_string()
        });
    }
}

/// Prints a line on stderr, in one write.
pub(crate) fn print_status(line: &str) {
    let _ = above_bars(|| io::stderr().write_all(format!("{line}\n").as_bytes()));
}

/// Lets the output's reader see its end. If that fails, the reader sees it when the process exits.
#[cfg(unix)]
pub(crate) fn close_output() {
    if let Ok(null) = std::fs::File::options().write(true).open("/dev/null") {
        let _ = rustix::stdio::dup2_stdout(null);
    }
}

pub(crate) fn write_out(text: &str) -> Result<(), Failure> {
    above_bars(|| write_bytes(text.as_bytes()))
}

/// Leaves the progress bars in place, so that a slow reader doesn't block them.
pub(crate) fn write_bytes(bytes: &[u8]) -> Result<(), Failure> {
    let mut output = io::stdout().lock();
    let written = output.write_all(bytes).and_then(|()| output.flush());
    written.map_err(|error| match error.kind() {
        io::ErrorKind::BrokenPipe => Failure::new(OUTPUT_CLOSED, Exit::Other),
        _ => Failure::new("output", Exit::Other).with_system(&error),
    })
}

/// One line of JSON with keys in snake case, and with nothing raw that a terminal would act on.
pub(crate) fn to_json(object: &impl Serialize) -> String {
    let mut json =
        serde_json::Serializer::with_formatter(Vec::new(), ScriptFormat { is_key: false });
    // Reports have only string keys, and a vector takes every write.
    let _ = object.serialize(&mut json);
    String::from_utf8_lossy(&json.into_inner()).into_owned()
}

struct ScriptFormat {
    is_key: bool,
}

impl serde_json::ser::Formatter for ScriptFormat {
    fn begin_object_key<W: io::Write + ?Sized>(
        &mut self,
        writer: &mut W,
        first: bool,
    ) -> io::Result<()> {
        self.is_key = true;
        writer.write_all(if first { b"" } else { b"," })
    }

    fn end_object_key<W: io::Write + ?Sized>(&mut self, _: &mut W) -> io::Result<()> {
        self.is_key = false;
        Ok(())
    }

    fn write_string_fragment<W: io::Write + ?Sized>(
        &mut self,
        writer: &mut W,
        fragment: &str,
    ) -> io::Result<()> {
        if self.is_key {
            return writer.write_all(separate_words(fragment, '_').as_bytes());
        }
        fragment
            .chars()
            .try_for_each(|character| match is_unsafe(character) {
                // All of these are in the Basic Multilingual Plane.
                true => write!(writer, "\\u{:04x}", u32::from(character)),
                false => writer.write_all(character.encode_utf8(&mut [0; 4]).as_bytes()),
            })
    }
}
