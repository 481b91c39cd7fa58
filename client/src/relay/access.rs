//! Access control for the embedded relay, which can be managed whether or not the relay is running.
//!
//! The profile records that the relay is private, so losing the relay's store can't make it public.

use std::collections::BTreeSet;
use std::path::PathBuf;

use sealpost_engine::profile::Profile;
use sealpost_engine::system_rng;
use sealpost_protocol::access::AccessToken;
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::limit::NAME_BYTES_MAX;
use sealpost_protocol::name;
use sealpost_relay::store::{AccessError, Operator, Quota, TokenUsage};
use sealpost_relay::{StartError, StoreOpenError};

use super::{EmbeddedRelay, STORE_FILE};
use crate::error::{Error, ErrorCode};
use crate::groups::Groups;
use crate::profile::settings::{RELAY, RELAY_OUTSIDE, RELAY_OUTSIDE_ADDRESS, RELAY_PRIVATE};
use crate::profile::stores::{self, RELAY_DATABASE};
use crate::runtime::blocking;
use crate::view::{AllowedGroup, NewAccessToken, OwnGroups, RelayUsers, SetRelayPrivate};

/// The name of the token that the profile's own groups use.
const OWNER: &str = "(own groups)";

/// The device quota of the owner's token. Only the relay's limits bound its bytes.
const OWNER_DEVICES: u32 = 10_000;

impl EmbeddedRelay {
    /// Adds the owner's token to the store and applies the mode, before the relay starts.
    pub(super) async fn prepare_access(&self, key: &NoiseSecret) -> Result<(), Error> {
        let token = AccessToken::of_owner(key);
        let (devices, bytes) = (OWNER_DEVICES, u64::MAX);
        let quota = Quota { devices, bytes };
        self.operate(move |operator, _, now_ms| {
            let add = || operator.add_token(OWNER, &token, quota, now_ms);
            // The store may be one that ran under another key.
            if add() == Err(AccessError::NameTaken) {
                operator.revoke(OWNER)?;
            }
            Ok(add().map(drop)?)
        })
        .await
    }

    pub(crate) async fn usage(&self, groups: &Groups) -> Result<RelayUsers, Error> {
        groups.ensure_all_open().await?;
        let profile = self.context.opened()?.0;
        let (is_private, tokens, unknown) = match store_path(&profile).exists() {
            true => {
                self.operate(|operator, _, now_ms| {
                    let unknown = operator.unregistered_keys(now_ms)?.len();
                    Ok((operator.is_private()?, operator.tokens()?, unknown))
                })
                .await?
            }
            false => (is_private(&profile), Vec::new(), 0),
        };
        let (own, allowed): (Vec<_>, Vec<_>) =
            tokens.into_iter().partition(|token| token.name == OWNER);
        let name_of = |id: &String| groups.engine(id).ok()?.group_name();
        Ok(RelayUsers {
            is_private,
            own: OwnGroups {
                groups: self.users(groups).iter().filter_map(name_of).collect(),
                devices: own.iter().map(|token| token.keys.len()).sum(),
                bytes: own.iter().map(|token| token.bytes).sum(),
            },
            allowed: allowed.into_iter().map(allowed_group).collect(),
            unknown_devices: unknown,
        })
    }

    pub(crate) async fn set_private(&self, args: SetRelayPrivate) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        if !args.is_private {
            RELAY_OUTSIDE.update(&profile, |settings| settings.on = false)?;
            RELAY_OUTSIDE_ADDRESS.update(&profile, Option::take)?;
            self.stop_mapping().await;
        }
        let catalogue = self.context.catalogue();
        let name = catalogue.text("relay-kept-devices");
        self.operate(move |operator, profile, now_ms| {
            if args.keep_devices {
                keep_unknown_devices(operator, &name, now_ms)?;
            }
            RELAY_PRIVATE.set(profile, &Some(args.is_private))?;
            Ok(operator.set_private(args.is_private)?)
        })
        .await?;
        self.context.changed();
        Ok(())
    }

    /// Creates an access token for another group.
    pub(crate) async fn allow(&self, name: String) -> Result<NewAccessToken, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.context.opened()?;
        if is_owner(&name) {
            return Err(AccessError::NameTaken.into());
        }
        self.operate(move |operator, _, now_ms| {
            let token = AccessToken::generate(&mut system_rng());
            Ok(NewAccessToken {
                name: operator.add_token(&name, &token, Quota::default(), now_ms)?,
                access_token: token.to_text(),
            })
        })
        .await
    }

    pub(crate) async fn revoke(&self, name: String) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        if is_owner(&name) || !store_path(&self.context.opened()?.0).exists() {
            return Err(AccessError::TokenUnknown.into());
        }
        self.operate(move |operator, _, _| Ok(operator.revoke(&name)?))
            .await
    }

    /// Opens the store, creating it if need be, applies the profile's mode, and runs `work`.
    async fn operate<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Operator, &Profile, u64) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let profile = self.context.profile().ok_or(ErrorCode::Closed)?;
        let now_ms = self.context.now_ms();
        let path = store_path(&profile);
        let outcome = blocking(move || {
            let checked = stores::check(&profile, RELAY_DATABASE);
            checked.map_err(|_| Error::from(StoreOpenError::Damaged))?;
            // A lost setting must not open a relay whose store is private.
            let is_unset = RELAY_PRIVATE.get(&profile).is_none();
            let is_private = is_private(&profile)
                || (is_unset && Operator::open(&store_path(&profile))?.is_private()?);
            RELAY_PRIVATE.update(&profile, |stored| *stored = Some(is_private))?;
            let operator = Operator::open(&store_path(&profile))?;
            operator.set_private(is_private)?;
            stores::note_all(&profile);
            work(&operator, &profile, now_ms)
        });
        outcome.await?.map_err(|error| error.in_file(&path))
    }
}

/// The user's choice. Without one, only a relay that has never run is private.
pub(super) fn is_private(profile: &Profile) -> bool {
    let is_new = || RELAY.get(profile).is_none() && !store_path(profile).exists();
    RELAY_PRIVATE.get(profile).unwrap_or_else(is_new)
}

fn store_path(profile: &Profile) -> PathBuf {
    profile.relay_directory().join(STORE_FILE)
}

fn is_owner(name: &str) -> bool {
    name::clean(name).as_deref() == Some(OWNER)
}

/// Registers the unknown devices under a new token, which nobody gets.
fn keep_unknown_devices(operator: &Operator, name: &str, now_ms: u64) -> Result<(), AccessError> {
    let keys = operator.unregistered_keys(now_ms)?;
    if keys.is_empty() {
        return Ok(());
    }
    let taken: BTreeSet<_> = operator.token_names()?.into_iter().collect();
    let numbered = (2..=taken.len() + 1).map(|number| format!("{name} {number}"));
    let mut names = std::iter::once(name.to_owned()).chain(numbered);
    let name = names.find(|name| !taken.contains(name)).unwrap_or_default();
    let quota = Quota {
        devices: u32::try_from(keys.len()).unwrap_or(u32::MAX),
        ..Quota::default()
    };
    operator.add_token(
        &name,
        &AccessToken::generate(&mut system_rng()),
        quota,
        now_ms,
    )?;
    operator.register(&name, &keys)
}

fn allowed_group(token: TokenUsage) -> AllowedGroup {
    AllowedGroup {
        name: token.name,
        devices: token.keys.len(),
        devices_max: token.quota.devices,
        bytes: token.bytes,
        bytes_max: token.quota.bytes,
        created_at_ms: token.created_ms,
    }
}

impl From<AccessError> for Error {
    fn from(error: AccessError) -> Self {
        match error {
            AccessError::NameInvalid => {
                Self::new(ErrorCode::TokenNameInvalid).with_number("max", NAME_BYTES_MAX)
            }
            AccessError::NameTaken => ErrorCode::TokenNameTaken.into(),
            AccessError::TokenUnknown => ErrorCode::TokenNameUnknown.into(),
            AccessError::Store(error) => StartError::Store(error).into(),
            _ => Self::new(ErrorCode::Internal).with_word("system", error),
        }
    }
}
