//! The HTTPS address under which a front end, such as Caddy, serves the port for phones.
//!
//! A phone that is paired there has its link on this computer, like one on the local network. Its
//! browser keeps the keys for that origin, so it survives a new IP address or port, but not a new
//! HTTPS address.

use sealpost_engine::link::RelayUrl;
use sealpost_engine::net::{self, FrontEndFault};
use sealpost_relay::Authority;
use url::Url;

use super::routes::{PAGE_PATH, route_through};
use super::{Phones, State};
use crate::error::{Error, ErrorCode};
use crate::profile::settings::PHONES;
use crate::view::{PhonePairingClosed, PhoneRoute, SetPhoneAddress};

impl State {
    fn front_end(&self) -> Option<RelayUrl> {
        RelayUrl::parse(self.settings.https_address.as_deref()?).ok()
    }

    pub(super) fn front_end_route(&self) -> Option<PhoneRoute> {
        self.front_end().as_ref().map(route_through)
    }
}

impl Phones {
    /// Sets or removes the HTTPS address, and fixes the port that the front end forwards to. The
    /// address isn't checked yet, because the front end may be set up afterwards.
    ///
    /// # Errors
    ///
    /// `phone-server-unknown` for an invalid address, what keeps the profile from being written.
    pub(crate) async fn set_phone_address(&self, args: SetPhoneAddress) -> Result<(), Error> {
        let url = args.url.as_deref().map(parse_address).transpose()?;
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        let port = match PHONES.get(&profile).port {
            0 if url.is_some() => self.free_port()?,
            port => port,
        };
        let before = self.front_end_route();
        self.change_phones(|settings| {
            settings.https_address = url.as_ref().map(RelayUrl::to_text);
            settings.port = port;
        })?;
        self.admit_front_end();
        if before != self.front_end_route() && before == self.shown_route() {
            self.end_pairing(PhonePairingClosed::AddressChanged).await;
        }
        self.context.changed();
        Ok(())
    }

    pub(super) fn front_end_route(&self) -> Option<PhoneRoute> {
        self.state().front_end_route()
    }

    /// Ends an earlier request's wait for a certificate, and returns the new request's number.
    pub(crate) fn next_turn(&self) -> u64 {
        let mut state = self.state();
        (state.turn, state.waits_for_certificate) = (state.turn + 1, false);
        self.context.changed();
        state.turn
    }

    pub(crate) fn has_turn(&self, turn: u64) -> bool {
        self.state().turn == turn
    }

    pub(crate) fn set_waits_for_certificate(&self, turn: u64, waits: bool) {
        let mut state = self.state();
        if state.turn == turn {
            state.waits_for_certificate = waits;
            self.context.changed();
        }
    }

    /// Makes the port, if it is open, answer to the front end's name.
    pub(super) fn admit_front_end(&self) {
        let url = self.state().front_end();
        if let Some(relay) = self.relay.running() {
            relay.set_front_end(url.and_then(|url| Authority::parse(&url.authority())));
        }
    }

    /// Returns the front end's URL, after checking that it leads to the open port.
    pub(super) async fn checked_front_end(&self) -> Result<RelayUrl, Error> {
        let url = self.state().front_end();
        let url = url.ok_or(ErrorCode::PhoneServerUnknown)?;
        let id = self.relay.running().and_then(|relay| relay.web_id());
        let id = id.ok_or(ErrorCode::PhonesNeedRelay)?;
        let checked = Box::pin(net::check_front_end(&url, &id)).await;
        checked.map_err(|fault| check_error(fault, &url, self.state().settings.port))?;
        Ok(url)
    }
}

fn check_error(fault: FrontEndFault, url: &RelayUrl, port: u16) -> Error {
    match net::path_fault(url.host(), url.port()) {
        Some(cause) if cause.is_of_proxy() => cause.into(),
        _ => address_error(fault.code()).with_number("port", port),
    }
}

fn address_error(reason: &str) -> Error {
    Error::new(ErrorCode::PhoneServerUnknown).with_reason(reason)
}

/// Parses an address as it is typed, or copied from the page, into the form that browsers send.
fn parse_address(typed: &str) -> Result<RelayUrl, Error> {
    let invalid = || address_error("httpsInvalid");
    let typed = typed.trim();
    let scheme = if typed.contains(":/") { "" } else { "https://" };
    let mut url = Url::parse(&format!("{scheme}{typed}")).map_err(|_| invalid())?;
    if url.scheme() == "http" {
        return Err(address_error("httpsPlain"));
    }
    let path = url.path().trim_end_matches('/').to_owned();
    url.set_path(path.strip_suffix(PAGE_PATH).unwrap_or(&path));
    url.set_fragment(None);
    RelayUrl::parse(url.as_str()).map_err(|_| invalid())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typed_address_is_normalised() {
        for (typed, expected) in [
            (" home.example\n", "https://home.example"),
            ("HTTPS://Home.Example:443/", "https://home.example"),
            ("home.example/p/", "https://home.example"),
            ("https://home.example/p#v=1", "https://home.example"),
            ("home.example:8443", "https://home.example:8443"),
            ("home.example/Chat/p", "https://home.example/Chat"),
            ("home.example/app", "https://home.example/app"),
            ("büro.example", "https://xn--bro-hoa.example"),
            ("[2001:DB8:0::1]:8443", "https://[2001:db8::1]:8443"),
        ] {
            assert_eq!(parse_address(typed).unwrap().to_text(), expected);
        }
    }

    #[test]
    fn unusable_address_is_refused() {
        for (typed, reason) in [
            ("HTTP://home.example", "httpsPlain"),
            ("", "httpsInvalid"),
            ("my server", "httpsInvalid"),
            ("ftp://home.example", "httpsInvalid"),
            ("anna:secret@home.example", "httpsInvalid"),
            ("home.example:0", "httpsInvalid"),
            ("home.example:65536", "httpsInvalid"),
            ("home.example/?a=1", "httpsInvalid"),
            ("*.example", "httpsInvalid"),
        ] {
            assert_eq!(parse_address(typed).unwrap_err().reason, reason, "{typed}");
        }
    }
}
