//! The access tokens of groups on private relays.

use std::sync::{Arc, Mutex};

use sealpost_engine::group::Engine;
use sealpost_engine::keys::{KeyItemName, KeyStore as _};
use sealpost_engine::{RelayInfoError, relay_info};
use sealpost_protocol::access::{AccessToken, AccessTokenError};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};

use super::Groups;
use super::relays::is_home_dropped;
use crate::context::{Context, Unlocked};
use crate::error::{Error, ErrorCode};
use crate::profile::settings::RELAY;
use crate::runtime::{blocking, lock};
use crate::view::SetAccessToken;

/// A relay's key and an access token for it.
pub(crate) type Grant = (NoisePublic, AccessToken);

/// Checks access tokens, and gives the embedded relay's own one to the groups that use it.
pub(crate) struct RelayAccess {
    context: Arc<Context>,
    /// The embedded relay's keys and its owner's access token, cached from the key store.
    owner: Mutex<Option<(Grant, Arc<NoiseSecret>)>>,
}

impl RelayAccess {
    pub(super) fn new(context: Arc<Context>) -> Self {
        let owner = Mutex::default();
        Self { context, owner }
    }

    /// Parses an access token and asks the relay whether it is valid. An unreachable relay is not
    /// an error, because the group's status will show any rejection later.
    ///
    /// Fails with `access-token-invalid` or `access-token-unknown` for a bad token, and with
    /// `access-token-needed` if the relay is private, `is_required` is set and there is no token.
    pub(crate) async fn check_token(
        &self,
        relay: &RelayAddress,
        text: Option<&str>,
        is_required: bool,
    ) -> Result<Option<Grant>, Error> {
        let text = text.filter(|text| !text.trim().is_empty());
        let token = text.map(AccessToken::parse).transpose()?;
        let key = *relay.public_key();
        let owner = self.owner_grant(&self.context.opened()?).await;
        if owner.is_some_and(|(own, _)| own == key) || (token.is_none() && !is_required) {
            return Ok(None);
        }
        match relay_info(relay, token.clone()).await {
            Err(RelayInfoError::Rejected(Rejection::TokenUnknown)) => {
                Err(ErrorCode::AccessTokenUnknown.into())
            }
            Ok(Some(info)) if info.is_private && token.is_none() => {
                Err(ErrorCode::AccessTokenNeeded.into())
            }
            _ => Ok(token.map(|token| (key, token))),
        }
    }

    /// Switches an engine to `relay`, and gives it the owner's token if that is the embedded relay.
    pub(super) async fn move_engine(
        &self,
        engine: &Engine,
        relay: RelayAddress,
    ) -> Result<(), Error> {
        engine.set_relay(relay).await?;
        self.grant_as_owner(&self.context.opened()?, engine).await;
        Ok(())
    }

    /// Gives the owner's access token to a group that uses the embedded relay. A failure is
    /// ignored, because this runs again whenever the group is opened.
    pub(super) async fn grant_as_owner(&self, unlocked: &Unlocked, engine: &Engine) {
        if let Some((key, token)) = self.owner_grant(unlocked).await
            && engine.relay().is_some_and(|at| *at.public_key() == key)
        {
            let _ = engine.set_access_token(key, token).await;
        }
    }

    /// Returns the embedded relay's key and its owner's token, or `None` if the relay never ran.
    pub(crate) async fn owner_grant(&self, (profile, keys): &Unlocked) -> Option<Grant> {
        let cached = lock(&self.owner).clone().map(|(grant, _)| grant);
        if cached.is_some() || RELAY.get(profile).is_none() {
            return cached;
        }
        let (id, keys) = (profile.id(), Arc::clone(keys));
        let load = move || {
            keys.load(&KeyItemName::relay(&id))
                .ok()??
                .relay_key(&id)
                .ok()
        };
        let secret = blocking(load).await.ok()??;
        let grant = (secret.public(), AccessToken::of_owner(&secret));
        *lock(&self.owner) = Some((grant.clone(), Arc::new(secret)));
        Some(grant)
    }

    /// Makes [`Self::owner_grant`] read the key store again.
    pub(crate) fn forget_owner_grant(&self) {
        *lock(&self.owner) = None;
    }

    /// Returns the embedded relay's public key from the cache, which opening any group fills.
    pub(crate) fn own_relay_key(&self) -> Option<NoisePublic> {
        lock(&self.owner).as_ref().map(|((key, _), _)| *key)
    }

    /// Returns the embedded relay's public and secret key from the same cache.
    pub(crate) fn own_relay_keys(&self) -> Option<(NoisePublic, Arc<NoiseSecret>)> {
        let ((key, _), secret) = lock(&self.owner).clone()?;
        Some((key, secret))
    }
}

impl Groups {
    pub(crate) async fn set_access_token(&self, args: &SetAccessToken) -> Result<(), Error> {
        let engine = self.engine(&args.group)?;
        // Checking the token would reveal it to a removed device.
        if is_home_dropped(&engine) {
            return Err(Error::new(ErrorCode::RelayNeeded).with_reason("dropped"));
        }
        let relay = engine.relay_places().ok_or(ErrorCode::RelayNeeded)?;
        AccessToken::parse(&args.access_token)?;
        let grant = self
            .access
            .check_token(relay.current(), Some(&args.access_token), true);
        self.grant(&args.group, grant.await?).await
    }

    pub(crate) async fn grant(&self, group: &str, grant: Option<Grant>) -> Result<(), Error> {
        if let Some((relay, token)) = grant {
            self.engine(group)?.set_access_token(relay, token).await?;
        }
        Ok(())
    }
}

impl From<AccessTokenError> for Error {
    fn from(error: AccessTokenError) -> Self {
        let kind = match error {
            AccessTokenError::Missing => "missing",
            _ => "damaged",
        };
        Self::new(ErrorCode::AccessTokenInvalid).with_word("kind", kind)
    }
}
