//! Access tokens from a file, an environment variable or the terminal, and never from an argument,
//! which other users of the computer could read.

use std::io::{self, IsTerminal as _, Read};
use std::path::Path;

use encoding_rs::UTF_8;
use sealpost_client::{Error, ErrorCode};
use serde_json::Value;

use crate::arguments::TokenSource;
use crate::failure::{Exit, Failure};
use crate::texts;

const VARIABLE: &str = "SEALPOST_ACCESS_TOKEN";

/// The most that is read of a file.
const FILE_BYTES_MAX: u64 = 64 * 1024;

impl TokenSource {
    /// The text of the file or the variable, if there is one.
    pub(crate) fn given(&self) -> Result<Option<String>, Failure> {
        let text = match self.token_file.as_deref() {
            Some(path) if path == Path::new("-") => read(Ok(io::stdin())),
            Some(path) => read(std::fs::File::open(path)),
            None => {
                let value = std::env::var_os(VARIABLE).filter(|value| !value.is_empty());
                return Ok(value.map(|value| value.to_string_lossy().into_owned()));
            }
        };
        text.map(Some)
    }

    /// The given token, or else one from the terminal or the input.
    pub(crate) fn required(&self) -> Result<String, Failure> {
        let given = self.given()?.or_else(prompt);
        given.map_or_else(|| read(Ok(io::stdin())), Ok)
    }
}

/// Runs a command, and once more with a typed token if the relay turns out to need one.
pub(crate) async fn with_token<T>(
    given: Option<String>,
    run: impl AsyncFn(Option<String>) -> Result<T, Error>,
) -> Result<T, Error> {
    match run(given).await {
        Err(error) if error.code == ErrorCode::AccessTokenNeeded => {
            run(Some(prompt().ok_or(error)?)).await
        }
        result => result,
    }
}

fn prompt() -> Option<String> {
    let ask = || rpassword::prompt_password(texts::text("prompt-token", &Value::Null) + " ").ok();
    io::stdin().is_terminal().then(ask)?
}

fn read(source: io::Result<impl Read>) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    source
        .and_then(|source| source.take(FILE_BYTES_MAX).read_to_end(&mut bytes))
        .map_err(|error| Failure::new("token-file", Exit::Input).with_system(&error))?;
    let (text, _, is_malformed) = UTF_8.decode(&bytes);
    let text = (!is_malformed && !text.trim().is_empty()).then(|| text.into_owned());
    let missing = || Error::new(ErrorCode::AccessTokenInvalid).with_word("kind", "missing");
    Ok(text.ok_or_else(missing)?)
}
