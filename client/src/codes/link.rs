//! Reads and writes `wormhole-transfer:` links, which hold a code and its server.

use sealpost_engine::transfer::by_code::Server;
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_protocol::wormhole::hints::Endpoint;
use sealpost_protocol::wormhole::uri::TransferUri;

use crate::error::Error;
use crate::view::CodeLink;

/// Reads a `wormhole-transfer:` link without connecting. Returns `None` for any other text.
///
/// # Errors
///
/// `code-invalid`, `code-relay-invalid`.
pub fn read_code_link(text: &str) -> Result<Option<CodeLink>, Error> {
    if !TransferUri::is_meant(text) {
        return Ok(None);
    }
    let uri = TransferUri::parse(text)?;
    let server = Server::read_typed(uri.rendezvous.as_deref().unwrap_or(Server::PUBLIC_NAME))?;
    Ok(Some(CodeLink {
        code: uri.code.to_text().to_string(),
        relay: server.to_spoken(),
        is_public: is_on_public_host(&server),
    }))
}

/// Reads a typed code, or a link's. Nobody has typed the latter, so it is never corrected.
pub(super) fn read_code(text: &str) -> Result<WormholeCode, Error> {
    Ok(match TransferUri::is_meant(text) {
        true => TransferUri::parse(text)?.code,
        false => WormholeCode::read_any(text)?.code,
    })
}

pub(super) fn write(code: WormholeCode, server: &Server) -> String {
    let rendezvous = (!server.is_public()).then(|| server.mailbox().to_server());
    TransferUri::new(code, rendezvous).to_text().to_string()
}

/// A link can spell the public server in other ways, and the user must agree to those too.
fn is_on_public_host(server: &Server) -> bool {
    let url = server.mailbox();
    Endpoint::new(url.host(), url.port()).is_some_and(|endpoint| endpoint.is_public_server())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_typed_code_is_corrected() {
        let read = |text| read_code(text).unwrap().to_text().to_string();
        assert_eq!(read("7-velv-cott-abbe"), "7-velvet-cottage-abbey");
        assert_eq!(
            read("wormhole-transfer:7-velv-cott-abbe"),
            "7-velv-cott-abbe"
        );
    }

    #[test]
    fn link_is_public_if_it_implies_or_names_that_host() {
        for (query, is_public) in [
            ("", true),
            ("?rendezvous=ws://relay.magic-wormhole.io:4000/v1", true),
            ("?rendezvous=wss://RELAY.magic-wormhole.io", true),
            ("?rendezvous=ws://transit.magic-wormhole.io.:4000", true),
            ("?rendezvous=wss://example.org/v1", false),
        ] {
            let link = read_code_link(&format!("wormhole-transfer:7-a-b{query}"));
            assert_eq!(link.unwrap().unwrap().is_public, is_public, "{query}");
        }
        assert!(read_code_link("7-a-b").unwrap().is_none());
    }
}
