//! A failed command: a code and an exit code for scripts, three sentences for people.

pub(crate) mod codes;
#[cfg(test)]
mod tests;

use std::{fmt, io};

use sealpost_client::view::{Obstacle, RelayTestCause};
use sealpost_client::{Error, ErrorCode};
use serde::Serialize;
use serde_json::{Value, json};

use crate::output::to_json;
use crate::texts::{self, Fields, separate_words};

/// What a script learns from the exit code. The numbers are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Exit {
    /// Something failed that has no code of its own.
    Other = 1,
    /// The command line was not understood.
    Usage = 2,
    /// What was given can't be used.
    Input = 3,
    /// The answer was no, or nobody was there to answer.
    Refused = 4,
    /// The profile is missing or in use.
    Profile = 5,
    /// The data can't be read or written.
    Data = 6,
    /// The keys can't be reached.
    Keys = 7,
    /// The relay can't be used.
    Relay = 8,
    /// The group can't do this now.
    Group = 9,
    /// Timed out.
    TimedOut = 10,
    /// Interrupted by the person.
    Interrupted = 130,
}

/// Why a command failed. Its sentences are `error-<code>` in `locales/cli/en.ftl`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    /// The stable name, for scripts and for support.
    pub(crate) code: String,
    pub(crate) exit: Exit,
    fields: Fields,
}

/// The JSON form of a failure.
#[derive(Serialize)]
struct FailureObject<'a> {
    r#type: &'static str,
    code: &'a str,
    what: &'a str,
    why: &'a str,
    action: &'a str,
}

impl Failure {
    pub(crate) fn new(code: &str, exit: Exit) -> Self {
        Self {
            code: code.to_owned(),
            exit,
            fields: Fields::new(),
        }
    }

    /// A wrong command line, which the text `id` explains.
    pub(crate) fn usage(id: &str) -> Self {
        Self::new("usage", Exit::Usage).with("cause", texts::text(id, &Value::Null))
    }

    /// Adds an argument for the sentences.
    #[must_use]
    pub(crate) fn with(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.fields.insert(name.to_owned(), value.into());
        self
    }

    #[must_use]
    pub(crate) fn with_system(self, error: &io::Error) -> Self {
        self.with("system", error.kind().to_string())
    }

    /// Adds the error that explains a timeout, if there is one, as the argument `cause`.
    #[must_use]
    pub(crate) fn with_cause(self, error: Option<Error>) -> Self {
        self.with("cause", error.map(|error| Self::from(error).cause()))
    }

    /// What happened, why, and what to do. For a client's error, each is looked up under this code,
    /// then under the client's code, and then in the window's texts by kind, reason and code.
    pub(crate) fn sentences(&self) -> [String; 3] {
        let word = |name| self.fields.get(name).and_then(Value::as_str);
        let source = word("source").unwrap_or_default();
        let variant = separate_words(word("kind").or(word("part")).unwrap_or_default(), '-');
        let reason = separate_words(word("reason").unwrap_or_default(), '-').replace('.', "-");
        [None, Some("why"), Some("action")].map(|part| {
            let own = [format!("error-{}", self.code), format!("source-{source}")];
            let shared = [
                format!("error-{source}-{variant}"),
                format!("error-{source}-{reason}"),
                format!("error-{source}"),
            ];
            let own = own
                .iter()
                .find_map(|id| texts::find(id, part, &self.fields));
            let found = own.or_else(|| {
                shared
                    .iter()
                    .find_map(|id| texts::find_shared(id, part, &self.fields))
            });
            let sentence = found.unwrap_or_default();
            if sentence.ends_with(['.', '?']) {
                sentence
            } else {
                sentence + "."
            }
        })
    }

    pub(crate) fn what(&self) -> String {
        let [what, ..] = self.sentences();
        what
    }

    /// What happened and why, as the cause of something else.
    pub(crate) fn cause(&self) -> String {
        let [what, why, _] = self.sentences();
        format!("{what} {why}")
    }

    /// What to do about it.
    pub(crate) fn action(&self) -> String {
        let [.., action] = self.sentences();
        action
    }

    /// One line of JSON.
    pub(crate) fn to_json(&self) -> String {
        let [what, why, action] = &self.sentences();
        to_json(&FailureObject {
            r#type: "error",
            code: &self.code,
            what,
            why,
            action,
        })
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let source = json!(error.code);
        let (code, exit) =
            codes::of(&error).unwrap_or_else(|| (source.as_str().unwrap_or_default(), Exit::Other));
        let mut failure = Self::new(code, exit);
        failure.fields.extend(
            error
                .args
                .into_iter()
                .map(|(name, value)| (name, json!(value))),
        );
        failure
            .with("reason", error.reason)
            .with("source", source)
            .with("path", error.path)
    }
}

impl From<&RelayTestCause> for Failure {
    fn from(cause: &RelayTestCause) -> Self {
        let minutes = cause.clock_ahead_minutes.unwrap_or_default();
        let (count, unit) = match minutes.unsigned_abs() {
            minutes @ 1_440.. => (minutes / 1_440, "day"),
            minutes @ 60.. => (minutes / 60, "hour"),
            minutes => (minutes, "minute"),
        };
        let error = cause.error.clone();
        let failure = Self::from(error.unwrap_or_else(|| ErrorCode::RelayTestFailed.into()))
            .with("program", cause.program.clone())
            .with("of", cause.clock_of.clone())
            .with("behind", minutes < 0)
            .with("count", count)
            .with("unit", unit);
        // The error of a relay that can't start has its port's number under this name.
        match &cause.door {
            Some(port) => failure.with("port", port.clone()),
            None => failure,
        }
    }
}

impl From<Obstacle> for Failure {
    fn from(obstacle: Obstacle) -> Self {
        Self::new("relay-rejects", Exit::Relay)
            .with("rejection", json!(obstacle.rejection))
            .with("name", obstacle.name)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [what, why, action] = self.sentences();
        let parts = json!({ "what": what, "why": why, "action": action, "code": self.code });
        f.write_str(&texts::text("failure", &parts))
    }
}
