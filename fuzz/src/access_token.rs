//! Text that a user pastes as an access token.

use sealpost_protocol::access::AccessToken;

/// A token has one spelling, and the text that it was found in contains that.
pub(crate) fn run(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    if let Ok(token) = AccessToken::parse(&text) {
        assert!(text.contains(&token.to_text()));
        assert_eq!(AccessToken::parse(&token.to_text()), Ok(token));
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let token = AccessToken::from_bytes([0xfb; 32]).to_text();
    let texts = [
        format!("Token: “{token}”\r\n"),
        format!("{token}="),
        format!("{token}A"),
        token.chars().take(47).collect(),
        "spa1_spa1_é".to_owned(),
        token,
    ];
    texts.map(String::into_bytes).into()
}
