//! Passphrases from a file, an environment variable or the terminal.

use std::fs;
use std::io::{self, Read as _};
use std::path::Path;

use encoding_rs::{Encoding, UTF_8};
use serde_json::json;
use zeroize::Zeroizing;

use crate::failure::{Exit, Failure};
use crate::texts;

/// The most that is read of a passphrase file.
const FILE_BYTES_MAX: usize = 4 * 1024;

/// What happens to a line that doesn't end within [`FILE_BYTES_MAX`].
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum LongLine {
    /// For opening: release 0.1 protected data with the start of such a line.
    Cut,
    Refuse,
}

/// What a passphrase protects.
#[derive(Clone, Copy)]
pub(crate) struct Secret {
    name: &'static str,
    pub(crate) variable: &'static str,
}

pub(crate) const KEY_FILE: Secret = Secret {
    name: "keys",
    variable: "SEALPOST_PASSPHRASE",
};
pub(crate) const BACKUP: Secret = Secret {
    name: "backup",
    variable: "SEALPOST_BACKUP_PASSPHRASE",
};

impl Secret {
    /// The passphrase of something that exists.
    pub(crate) fn existing(self, file: Option<&Path>) -> Result<Zeroizing<String>, Failure> {
        self.given(file, LongLine::Cut)?
            .map_or_else(|| self.prompt("current"), Ok)
    }

    /// A passphrase for something new.
    pub(crate) fn choose(self, file: Option<&Path>) -> Result<Zeroizing<String>, Failure> {
        choose(self.given(file, LongLine::Refuse)?, |step| {
            self.prompt(step)
        })
    }

    /// Asks at the terminal, without echo.
    pub(crate) fn prompt(self, step: &str) -> Result<Zeroizing<String>, Failure> {
        let prompt = texts::text(&format!("prompt-{step}"), &json!({ "secret": self.name }));
        let typed = rpassword::prompt_password(prompt + " ").map(Zeroizing::new);
        typed.map_err(|_| {
            Failure::new("passphrase-missing", Exit::Refused).with("secret", self.name)
        })
    }

    fn given(
        self,
        file: Option<&Path>,
        long: LongLine,
    ) -> Result<Option<Zeroizing<String>>, Failure> {
        let line = match file {
            None => return from_variable(self.variable),
            Some(path) if path == Path::new("-") => first_line(io::stdin().lock(), long),
            Some(path) => fs::File::open(path)
                .map_err(|error| unreadable(&error))
                .and_then(|file| first_line(io::BufReader::new(file), long)),
        };
        line.map(Some)
    }
}

pub(crate) fn from_variable(variable: &str) -> Result<Option<Zeroizing<String>>, Failure> {
    let value = std::env::var_os(variable).map(|value| value.into_string().map(Zeroizing::new));
    value
        .transpose()
        .map_err(|_| Failure::new("passphrase-not-utf8", Exit::Input).with("variable", variable))
}

/// A typed passphrase is asked for twice: a mistake that nobody saw would lock the user out.
pub(crate) fn choose(
    given: Option<Zeroizing<String>>,
    mut ask: impl FnMut(&str) -> Result<Zeroizing<String>, Failure>,
) -> Result<Zeroizing<String>, Failure> {
    let is_typed = given.is_none();
    let passphrase = given.map_or_else(|| ask("new"), Ok)?;
    sealpost_client::profile::passphrase::prepare(&passphrase)?;
    if is_typed && ask("again")? != passphrase {
        return Err(Failure::new("passphrase-differs", Exit::Input));
    }
    Ok(passphrase)
}

/// The first line, in UTF-8 or UTF-16, without a byte order mark.
pub(crate) fn first_line(
    source: impl io::BufRead,
    long: LongLine,
) -> Result<Zeroizing<String>, Failure> {
    use io::BufRead as _;

    let (mut source, mut bytes) = (
        source.take(FILE_BYTES_MAX as u64),
        Zeroizing::new(Vec::new()),
    );
    source
        .read_until(b'\n', &mut bytes)
        .map_err(|error| unreadable(&error))?;
    // In UTF-16, the byte of a line feed can be part of another character.
    if Encoding::for_bom(&bytes).is_some_and(|(encoding, _)| encoding != UTF_8) {
        source
            .read_to_end(&mut bytes)
            .map_err(|error| unreadable(&error))?;
    }
    let (text, _, is_malformed) = UTF_8.decode(&bytes);
    let text = Zeroizing::new(text.into_owned());
    if long == LongLine::Refuse && bytes.len() == FILE_BYTES_MAX && !text.contains('\n') {
        return Err(file_failure("long").with("max", FILE_BYTES_MAX - 1));
    }
    if is_malformed {
        return Err(file_failure("encoding"));
    }
    Ok(Zeroizing::new(
        text.lines()
            .next()
            .unwrap_or_default()
            .trim_end_matches('\r')
            .to_owned(),
    ))
}

fn unreadable(error: &io::Error) -> Failure {
    file_failure("system").with_system(error)
}

fn file_failure(reason: &str) -> Failure {
    Failure::new("passphrase-file", Exit::Input).with("reason", reason)
}
