//! `token`: the access tokens of a private relay.

use bytesize::ByteSize;
use sealpost_relay::store::{Quota, TokenUsage};

use super::access::{NEW_TOKEN, Tables};
use super::arguments::{NewTokenOptions, TokenCommand};
use super::explanation::Explanation;
use super::setup::Setup;
use super::{count, escape, print, report};

/// Runs a subcommand of `token`.
pub(crate) fn run(command: &TokenCommand) -> Result<(), Explanation> {
    match command {
        TokenCommand::New(options) => create(options),
        TokenCommand::List(place) => list(&Tables::open(place)?),
        TokenCommand::Revoke { place, name } => revoke(&Tables::open(place)?, name),
    }
}

fn create(options: &NewTokenOptions) -> Result<(), Explanation> {
    let tables = Tables::open_or_create(Setup::load(&options.place, &[])?)?;
    let mut quota = Quota::default();
    quota.devices = options.devices.unwrap_or(quota.devices);
    quota.bytes = options.bytes.unwrap_or(quota.bytes);
    let (token, name) = tables.check(tables.new_token(&options.name, quota))?;
    if let Err(error) = print(token.to_text()) {
        // Nobody has seen the token, so it would only block its name.
        tables.check(tables.operator.revoke(&name))?;
        return Err(error);
    }
    report(format!(
        "Created the token '{}' for {} and {}. It is not shown again.\n\
         Give it to the person who sets up the group, along with the relay's address.",
        escape(&name),
        count(quota.devices.into(), "device", "devices"),
        ByteSize(quota.bytes),
    ));
    tables.warn_if_open()
}

fn list(tables: &Tables) -> Result<(), Explanation> {
    let tokens = tables.check(tables.operator.tokens())?;
    if tokens.is_empty() {
        report(format!(
            "There are no tokens. Create one with `{NEW_TOKEN}`."
        ));
    } else {
        print(table(&tokens))?;
    }
    tables.warn_if_open()
}

fn table(tokens: &[TokenUsage]) -> String {
    let mut rows = vec![["NAME", "DEVICES", "STORAGE"].map(str::to_owned)];
    rows.extend(tokens.iter().map(|token| {
        let [used, max] = [token.bytes, token.quota.bytes].map(ByteSize);
        [
            escape(&token.name),
            format!("{} / {}", token.keys.len(), token.quota.devices),
            format!("{used} / {max}"),
        ]
    }));
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let [first, second] = [0, 1].map(|column| width(column).unwrap_or(0));
    let lines = rows
        .iter()
        .map(|[name, devices, storage]| format!("{name:first$}  {devices:second$}  {storage}"));
    lines.collect::<Vec<_>>().join("\n")
}

fn revoke(tables: &Tables, name: &str) -> Result<(), Explanation> {
    tables.check(tables.operator.revoke(name))?;
    print(format!(
        "Revoked the token '{}' and unregistered its devices. They can still fetch the messages \
         that wait for them.",
        escape(name.trim())
    ))?;
    tables.warn_if_open()
}
