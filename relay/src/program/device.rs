//! `device`: registering keys by hand, for groups whose devices can't use a token.

use std::collections::BTreeSet;

use sealpost_protocol::invitation::{Invitation, extract_link};
use sealpost_protocol::key::{MemberId, NoisePublic};
use sealpost_protocol::token::TEXT_PREFIX;
use sealpost_relay::text_file;

use super::access::Tables;
use super::arguments::DeviceCommand;
use super::explanation::Explanation;
use super::{count, escape, print, report};

/// Runs a subcommand of `device`.
pub(crate) fn run(command: &DeviceCommand) -> Result<(), Explanation> {
    match command {
        DeviceCommand::Add { place, token, keys } => {
            add(&Tables::open(place)?, token, &parse_all(keys)?)
        }
        DeviceCommand::Remove { place, keys } => remove(&Tables::open(place)?, &parse_all(keys)?),
        DeviceCommand::List(place) => list(&Tables::open(place)?),
    }
}

fn add(tables: &Tables, token: &str, keys: &[NoisePublic]) -> Result<(), Explanation> {
    tables.check(tables.operator.register(token, keys))?;
    let devices = count(keys.len() as u64, "device", "devices");
    let token = escape(token.trim());
    print(format!("Registered {devices} under the token '{token}'."))?;
    tables.warn_if_open()
}

fn remove(tables: &Tables, keys: &[NoisePublic]) -> Result<(), Explanation> {
    let mut unknown = Vec::new();
    for key in keys {
        if !tables.check(tables.operator.unregister(*key))? {
            unknown.push(hex::encode(key.as_bytes()));
        }
    }
    let devices = count((keys.len() - unknown.len()) as u64, "device", "devices");
    if !unknown.is_empty() {
        return Err(Explanation::new(
            format!("Unregistered {devices} of {}.", keys.len()),
            format!("not registered: {}.", unknown.join(", ")),
            "see the registered keys with `sealpost-relay device list`.",
        ));
    }
    print(format!(
        "Unregistered {devices}. A group that has a token registers its members again; to stop \
         that, revoke the token."
    ))?;
    tables.warn_if_open()
}

fn list(tables: &Tables) -> Result<(), Explanation> {
    let tokens = tables.check(tables.operator.tokens())?;
    if tokens.iter().all(|token| token.keys.is_empty()) {
        report("No devices are registered.");
    }
    for token in tokens {
        let name = escape(&token.name);
        for key in token.keys {
            print(format!("{}  {name}", hex::encode(key.as_bytes())))?;
        }
    }
    Ok(())
}

/// The distinct keys. An error doesn't repeat its argument, because an invitation holds a secret.
fn parse_all(texts: &[String]) -> Result<Vec<NoisePublic>, Explanation> {
    let keys = texts.iter().zip(1_usize..).map(|(text, number)| {
        parse(text_file::trim(text)).map_err(|cause| {
            Explanation::new(
                format!("Key {number} can't be used, so nothing was changed."),
                format!("{cause}."),
                "run `sealpost pair` on that device and pass its invitation in quotes, or pass \
                 the device's X25519 public key as 64 hex digits.",
            )
        })
    });
    let keys: BTreeSet<NoisePublic> = keys.collect::<Result<_, _>>()?;
    Ok(keys.into_iter().collect())
}

fn parse(text: &str) -> Result<NoisePublic, String> {
    let mut bytes = [0; 32];
    if hex::decode_to_slice(text, &mut bytes).is_ok() {
        let key = Some(NoisePublic::from_bytes(bytes)).filter(|key| !key.is_low_order());
        key.ok_or_else(|| "no device can have this key".to_owned())
    } else if text.contains(TEXT_PREFIX) {
        let invitation = Invitation::parse(extract_link(text));
        let invitation = invitation.map_err(|error| error.to_string())?;
        Ok(invitation.token.keys().noise)
    } else if MemberId::parse(text).is_some() {
        Err("it is a Member ID, which doesn't contain the key of the device's inbox".to_owned())
    } else {
        Err("it is neither an invitation nor 64 hex digits".to_owned())
    }
}
