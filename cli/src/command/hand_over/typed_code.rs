//! Reads the code that was given to a command. A wrong reading uses the code up.

use sealpost_client::Error;
use sealpost_protocol::wormhole::code::{CodeError, TypedCode};
use sealpost_protocol::wormhole::{CodeReadings, WormholeCode};
use serde_json::json;

use crate::failure::Failure;
use crate::input::Lines;
use crate::output::Output;
use crate::question::Question;
use crate::report::Report;

const USE_LIKELY: Question = Question::new("likely_code");

/// The code that was typed; prints it if it had to be corrected.
pub(in crate::command) fn understood(
    read: Result<TypedCode, CodeError>,
    output: Output,
) -> Result<WormholeCode, Failure> {
    let typed = read.map_err(Error::from)?;
    if !typed.corrected.is_empty() {
        output.print(Report::CodeCorrected {
            code: typed.code.to_text().to_string(),
        })?;
    }
    Ok(typed.code)
}

/// Reads any client's code. If it has two readings, a person chooses.
pub(super) async fn of_any_client(
    text: &str,
    lines: &mut Option<Lines>,
    output: Output,
) -> Result<WormholeCode, Failure> {
    let CodeReadings { likely, literal } = CodeReadings::of(text).map_err(Error::from)?;
    let fields = json!({ "code": *likely.code.to_text() });
    if let Some(literal) = literal.filter(|_| output.is_interactive()) {
        output.note("code-differs", &fields);
        USE_LIKELY.ask(output)?;
        return Ok(match USE_LIKELY.answer(lines, output).await? {
            true => likely.code,
            false => literal,
        });
    }
    let code = understood(WormholeCode::read_any(text), output)?;
    if code != likely.code {
        output.note("code-as-typed", &fields);
    }
    Ok(code)
}
