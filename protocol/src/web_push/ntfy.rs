//! A topic on an ntfy server, for a phone whose page has no HTTPS and therefore no Web Push.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use thiserror::Error;
use zeroize::Zeroizing;

use super::{Post, PostUrl};
use crate::link::code::percent_decoded;

/// The limit of ntfy itself.
const TOPIC_BYTES_MAX: usize = 64;

const CREDENTIALS_BYTES_MAX: usize = 512;

/// The URL of a topic. The computer's user enters it, so any host and plain HTTP are allowed.
#[derive(Clone, PartialEq, Eq)]
pub struct NtfyTopic {
    url: PostUrl,
    /// What stands before the `@`, as it was typed; empty if there is none.
    credentials: Zeroizing<String>,
}

/// Why a text isn't the URL of a topic.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum NtfyError {
    /// It isn't an `http` or `https` URL.
    #[error("the ntfy address isn't a web address")]
    Address,
    /// It doesn't have both a server and a topic of 1 to 64 letters, digits, `-` and `_`.
    #[error("the ntfy address doesn't end in a topic")]
    Topic,
}

impl NtfyTopic {
    /// Reads `[SCHEME://][USER:PASSWORD@ or TOKEN@]HOST[:PORT]/TOPIC[?QUERY]`. The scheme defaults
    /// to `https`. There is no default server, because the user must choose who gets the requests.
    ///
    /// # Errors
    ///
    /// [`NtfyError`] names the part that is wrong.
    pub fn parse(text: &str) -> Result<Self, NtfyError> {
        let text = text.trim();
        let (scheme, rest) = text.split_once("://").unwrap_or(("https", text));
        let (authority, target) = rest.split_once('/').unwrap_or((rest, ""));
        let (credentials, authority) = authority.rsplit_once('@').unwrap_or(("", authority));
        let path_end = target.find('?').unwrap_or(target.len());
        let (path, query) = target.split_at(path_end);
        // After a slash in a password, the rest of the password would be taken for the path.
        if target.contains('@') || credentials.len() > CREDENTIALS_BYTES_MAX {
            return Err(NtfyError::Address);
        }
        let path = path.trim_end_matches('/');
        let url = PostUrl::parse(&format!("{scheme}://{authority}/{path}{query}"));
        let url = url.ok_or(NtfyError::Address)?;
        if !path.rsplit('/').next().is_some_and(is_topic) {
            return Err(NtfyError::Topic);
        }
        let credentials = Zeroizing::new(credentials.to_owned());
        Ok(Self { url, credentials })
    }

    /// The whole URL for storing it, with the credentials.
    #[must_use]
    pub fn to_text(&self) -> String {
        let text = format!("{}{}", self.url.origin(), self.url.target());
        match self.credentials.as_str() {
            "" => text,
            credentials => text.replacen("://", &format!("://{credentials}@"), 1),
        }
    }

    /// The URL for showing it, without the credentials and the query, which can have them too.
    #[must_use]
    pub fn to_shown(&self) -> String {
        let path = self.url.target().split('?').next().unwrap_or_default();
        format!("{}{path}", self.url.origin())
    }

    /// The request that publishes `text`, which the server can read. A tap opens `click`. That is
    /// left out unless it is a URL without a fragment, which could name a group or carry a key.
    #[must_use]
    pub fn post(&self, text: &str, click: Option<&str>) -> Post {
        let click = click.filter(|click| PostUrl::parse(click).is_some());
        let mut headers = vec![("content-type", "text/plain; charset=utf-8".to_owned())];
        headers.extend(click.map(|click| ("click", click.to_owned())));
        headers.extend(self.authorization().map(|value| ("authorization", value)));
        Post {
            url: self.url.clone(),
            headers,
            body: text.as_bytes().to_vec(),
        }
    }

    fn authorization(&self) -> Option<String> {
        if self.credentials.is_empty() {
            return None;
        }
        // ntfy takes an access token as the password of an empty user name.
        let user = if self.credentials.contains(':') {
            ""
        } else {
            ":"
        };
        let pair = format!("{user}{}", percent_decoded(&self.credentials));
        Some(format!("Basic {}", STANDARD.encode(pair)))
    }
}

fn is_topic(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    (1..=TOPIC_BYTES_MAX).contains(&name.len()) && name.bytes().all(is_plain)
}

redacted_debug!(NtfyTopic);
