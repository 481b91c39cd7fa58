//! Detects environment variables that look like misspelled settings.

use std::ffi::OsStr;

use strsim::osa_distance;

use super::{VARIABLE_PREFIX, all};

/// The real prefix, and those that the program's name suggests.
const PREFIXES: [&str; 4] = [VARIABLE_PREFIX, "SEALPOST_RELAY_", "TRUESEAL_", "SEALPOST_"];

const TYPOS_MAX: usize = 2;

/// The variable that `name` resembles most, if any is close.
pub(in crate::config) fn intended_variable(name: &str) -> Option<&'static str> {
    let name = name.to_ascii_uppercase();
    // A misspelt prefix keeps one of these parts, so most variables need no comparison.
    let parts = ["TRU", "ESE", "AL_", "SEA", "LPO", "ST_"];
    parts.iter().find(|part| name.contains(**part))?;
    let candidates = all().flat_map(|setting| {
        let suffix = setting.variable.trim_start_matches(VARIABLE_PREFIX);
        PREFIXES.map(|prefix| (format!("{prefix}{suffix}"), setting.variable))
    });
    let (typos, variable) = candidates
        .filter(|(spelling, _)| spelling.len().abs_diff(name.len()) <= TYPOS_MAX)
        .map(|(spelling, variable)| (osa_distance(&spelling, &name), variable))
        .min()?;
    (typos <= TYPOS_MAX).then_some(variable)
}

/// Variables that container schedulers add for a service called `trueseal-relay`.
pub(super) fn is_service_link(name: &str) -> bool {
    let rest = name.strip_prefix(VARIABLE_PREFIX).unwrap_or_default();
    rest == "PORT"
        || rest.starts_with("PORT_")
        || rest == "SERVICE_HOST"
        || rest.starts_with("SERVICE_PORT")
}

/// The warning for a variable that is neither a setting nor refused, if it deserves one.
pub(super) fn warning(name: &str, value: &OsStr) -> Option<String> {
    let intended = match name.strip_prefix("TRUESEAL_RELAY_PORT") {
        // A scheduler sets PORT to a URL, and its other names continue with a port's number.
        Some(rest) if rest.contains(char::is_numeric) => return None,
        Some(_) if value.to_string_lossy().contains("://") => return None,
        Some(_) => "TRUESEAL_RELAY_LISTEN_RECEIVE or TRUESEAL_RELAY_LISTEN_PUSH",
        None if name == "RUST_LOG" => "the option --log",
        None => intended_variable(name)?,
    };
    Some(format!(
        "the environment variable {name} is ignored; did you mean {intended}?"
    ))
}
