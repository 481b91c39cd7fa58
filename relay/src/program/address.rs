//! `pubkey` and `address`: print the key and the address that devices need to reach this relay.

use qrcode::QrCode;
use qrcode::render::unicode::Dense1x2;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoiseSecret;
use sealpost_relay::{reachable_addresses, text_file};

use super::arguments::{AddressOptions, Place};
use super::explanation::Explanation;
use super::setup::Setup;
use super::{key, print};

/// Prints the public key in hex.
pub(crate) fn print_public_key(place: &Place) -> Result<(), Explanation> {
    let key = key::for_query(&Setup::load(place, &[])?, None)?;
    print(hex::encode(key.public().as_bytes()))
}

/// Prints the full address for a host, or for this machine in its local network.
pub(crate) fn print_address(options: &AddressOptions) -> Result<(), Explanation> {
    let setup = Setup::load(&options.place, &[])?;
    let receive_port = options
        .receive_port
        .unwrap_or(setup.config.listen_receive.port());
    let push_port = options.push_port.unwrap_or(setup.config.listen_push.port());
    let host = match &options.host {
        Some(host) => text_file::trim(host).to_owned(),
        None => reachable_addresses()
            .first()
            .map(ToString::to_string)
            .ok_or_else(Explanation::no_address)?,
    };
    let address =
        |key| RelayAddress::new(key, &host, receive_port, push_port).map_err(Explanation::address);
    // Invalid arguments must not leave a key behind, so they are tried with a placeholder.
    address(NoiseSecret::from_bytes([1; 32]).public())?;
    let text = address(key::for_query(&setup, options.receive_port)?.public())?.to_text();
    if options.code
        && let Ok(code) = QrCode::new(&text)
    {
        // Black on white, because scanners may not read light modules on a dark theme.
        for row in code.render::<Dense1x2>().build().lines() {
            print(format!("\u{1b}[30;107m{row}\u{1b}[0m"))?;
        }
        print("")?;
    }
    print(text)
}
