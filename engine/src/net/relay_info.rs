//! Asks a relay for its features and state, and checks an access token before it is stored.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::{Rejection, RelayInfo, Request, Response};
use tokio::time::timeout;

use super::dial::Dialler;
use super::session::SessionFault;
use super::session::extension::ExtensionSession;
use super::timing::{Timing, probe_timeout};
use crate::core::status::{ConnectFailure, Connection};

/// Why [`relay_info`] failed. The text is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RelayInfoError {
    /// The relay didn't answer. [`crate::probe_relay`] can tell more about a wrong key.
    #[error("the relay can't be reached")]
    Unreachable(Connection),
    /// The relay rejected the request: [`Rejection::TokenUnknown`] for a wrong or revoked token.
    #[error(transparent)]
    Rejected(Rejection),
}

impl From<SessionFault> for RelayInfoError {
    fn from(fault: SessionFault) -> Self {
        Self::Unreachable(fault.connection())
    }
}

/// Asks the relay at `address` whether it is private or full. Returns `None` for a relay without
/// extensions, such as TrueSeal's own. Takes a few seconds at most.
///
/// # Errors
///
/// The relay can't be reached, or doesn't know `token`.
pub async fn relay_info(
    address: &RelayAddress,
    token: Option<AccessToken>,
) -> Result<Option<RelayInfo>, RelayInfoError> {
    let ask = async {
        let opened = ExtensionSession::open(&Dialler::Network, &Timing::default(), address).await;
        let Some(mut session) = opened? else {
            return Ok(None);
        };
        match session.request(&Request::Info { token }).await? {
            Response::Info(info) => Ok(Some(info)),
            Response::Rejected(rejection) => Err(RelayInfoError::Rejected(rejection)),
            _ => Err(SessionFault::from(ConnectFailure::SomethingElse).into()),
        }
    };
    let answer = timeout(probe_timeout(), ask).await;
    answer.unwrap_or_else(|_| Err(SessionFault::from(ConnectFailure::NoAnswer).into()))
}
