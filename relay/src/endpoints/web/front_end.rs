//! An HTTPS front end before a port that the network also reaches directly (`docs/wire/link.md`).
//!
//! On such a port anybody could forge `X-Forwarded-For`, so the front end's clients can't be told
//! apart. Rates per address would let one stranger lock every phone out, and so don't apply to
//! them. In return they reach no wormholes, whose short codes depend on those rates.

use std::sync::Mutex;

use axum::body::Body;
use axum::http::header::UPGRADE;
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, Response, StatusCode};
use rand_core::Rng as _;
use sealpost_protocol::limit::FRONT_END_PATH;

use super::host;
use crate::config::Authority;
use crate::endpoints::link;
use crate::os::{lock, system_rng};

/// A port's front end, which can change while the port is open.
pub(crate) struct FrontEnd {
    /// Tells this port from any other that the front end might lead to. It isn't secret.
    id: u64,
    name: Mutex<Option<Authority>>,
}

impl FrontEnd {
    pub(super) fn new() -> Self {
        Self {
            id: system_rng().next_u64(),
            name: Mutex::default(),
        }
    }

    pub(crate) fn id(&self) -> String {
        format!("{:016x}", self.id)
    }

    pub(crate) fn set_name(&self, name: Option<Authority>) {
        *lock(&self.name) = name;
    }

    /// Whether a request calls the relay by the front end's name.
    pub(super) fn is_named_in(&self, headers: &HeaderMap) -> bool {
        let name = lock(&self.name);
        name.as_ref()
            .is_some_and(|name| host::is_https_name(headers, name))
    }

    /// Answers a request that checks the front end. Any `Host` may ask, so that a rewritten one
    /// can be told from another relay.
    pub(super) fn answer_check(&self, parts: &Parts) -> Option<Response<Body>> {
        let is_check = parts.method == Method::GET && parts.uri.path() == FRONT_END_PATH;
        if !is_check || lock(&self.name).is_none() {
            return None;
        }
        let report = serde_json::json!({
            "id": self.id(),
            "host": self.is_named_in(&parts.headers),
            "upgrade": parts.headers.contains_key(UPGRADE),
        });
        Some(link::json(StatusCode::OK, &report))
    }
}
