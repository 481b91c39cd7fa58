//! A failed command: a code and an exit code for scripts, three sentences for people.

#[cfg(test)]
mod tests;

use std::{fmt, io};

pub(crate) use sealpost_client::Exit;
use sealpost_client::texts::{error_keys, separate_words};
use sealpost_client::view::{Obstacle, RelayTestCause};
use sealpost_client::{Error, ErrorCode};
use serde::Serialize;
use serde_json::{Value, json};

use crate::output::to_json;
use crate::texts::{self, Fields};

/// Why a command failed. The client's errors take their code and exit code from its table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    /// The stable name, for scripts and for support.
    pub(crate) code: String,
    pub(crate) exit: Exit,
    fields: Fields,
    /// The keys of its sentences among the window's texts, the most exact first.
    shared_keys: Vec<String>,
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
            shared_keys: Vec::new(),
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

    /// What happened, why, and what to do. Each is taken from the window's texts, unless
    /// `locales/cli/en.ftl` has it under `error-<code>` or `source-<the client's code>`. All
    /// damaged files of the profile share `damaged-file`.
    pub(crate) fn sentences(&self) -> [String; 3] {
        let source = self.fields.get("source").and_then(Value::as_str);
        let source = source.unwrap_or_default();
        let mut own_keys = vec![format!("error-{}", self.code), format!("source-{source}")];
        if self.fields.contains_key("damaged") {
            own_keys.insert(0, "damaged-file".to_owned());
        }
        [None, Some("why"), Some("action")].map(|part| {
            let own = (own_keys.iter()).filter_map(|id| texts::find(id, part, &self.fields));
            let shared = (self.shared_keys.iter())
                .filter_map(|id| texts::find_shared(id, part, &self.fields));
            let sentence = own.chain(shared).next().unwrap_or_default();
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

    pub(crate) fn why(&self) -> String {
        let [_, why, _] = self.sentences();
        why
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
        let mut failure = Self::new(error.row().script_code, error.row().exit);
        failure.shared_keys = error_keys(&error);
        if error.is_damage() && error.path.is_some() {
            failure = failure.with("damaged", error.row().exit != Exit::Keys);
        }
        if error.code == ErrorCode::RelayTestFailed {
            let cause = format!("cause-{}", separate_words(&error.reason, '-'));
            failure.shared_keys.insert(0, cause);
        }
        for (name, value) in error.args {
            failure.fields.insert(name, json!(value));
        }
        failure
            .with("reason", error.reason)
            .with("source", error.code.to_string())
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
