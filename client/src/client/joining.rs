//! Creates and joins groups, which may also set the device's name and start the embedded relay.

use sealpost_engine::EngineError;
use sealpost_protocol::name;

use super::Client;
use crate::error::{Error, ErrorCode};
use crate::groups::{Grant, read_address};
use crate::profile::settings::GROUPS_ON_RELAY_HERE;
use crate::view::{
    CreateGroup, HostGroup, JoinGroup, OpenedGroup, RelayChoice, SetGroupRelay, StartCode,
    StartGroup,
};

impl Client {
    /// Creates a group with a default name and starts accepting join requests.
    pub(crate) async fn start_group(&self, args: StartGroup) -> Result<OpenedGroup, Error> {
        let name = device_name(&args.device_name)?;
        let grant = self.check_choice(&args.relay, true).await?;
        self.add_group(async {
            let (profile, _) = self.context.opened()?;
            let relay = self.chosen_relay(&args.relay).await?;
            self.set_device_name(&name).await?;
            let group = self
                .groups
                .create(self.groups.unused_group_name(), relay)
                .await?;
            self.groups.grant(&group, grant).await?;
            if matches!(args.relay, RelayChoice::ThisComputer) {
                GROUPS_ON_RELAY_HERE.update(&profile, |all| all.insert(group.clone()))?;
            }
            self.groups.start_pairing(&group).await?;
            Ok(group)
        })
        .await
    }

    /// Opens an invitation, which names the relay's current address.
    pub(crate) async fn start_pairing(&self, group: &str) -> Result<(), Error> {
        self.refresh_shared_address(group).await;
        self.groups.start_pairing(group).await
    }

    /// Makes a short code for the open invitation, at the relay's current address.
    pub(crate) async fn start_code(&self, args: StartCode) -> Result<(), Error> {
        self.refresh_shared_address(&args.group).await;
        self.codes.start_code(args).await
    }

    pub(crate) async fn create_group(&self, args: CreateGroup) -> Result<OpenedGroup, Error> {
        let relay = read_address(&args.address)?;
        let name = name::clean(&args.name).ok_or(EngineError::GroupNameEmpty)?;
        let token = args.access_token.as_deref();
        let grant = self.groups.access.check_token(&relay, token, true).await?;
        self.add_group(async {
            let group = self.groups.create(name, relay).await?;
            self.groups.grant(&group, grant).await?;
            Ok(group)
        })
        .await
    }

    /// Creates a named group on the embedded relay. In a command, the relay runs only long enough
    /// to get its key and ports. The app and the daemon start it from then on.
    pub(crate) async fn host_group(&self, args: HostGroup) -> Result<OpenedGroup, Error> {
        let name = name::clean(&args.name).ok_or(EngineError::GroupNameEmpty)?;
        self.add_group(async {
            let (profile, _) = self.context.opened()?;
            let relay = self.chosen_relay(&RelayChoice::ThisComputer).await?;
            if !self.context.is_resident() {
                self.stop_relay().await;
            }
            let group = self.groups.create(name, relay).await?;
            GROUPS_ON_RELAY_HERE.update(&profile, |all| all.insert(group.clone()))?;
            Ok(group)
        })
        .await
    }

    pub(crate) async fn join_group(&self, args: JoinGroup) -> Result<OpenedGroup, Error> {
        self.add_group(async {
            let name = device_name(&args.device_name)?;
            self.groups.load_all().await?;
            let (relay, token) = self
                .groups
                .check_invitation(&args.invitation, args.relay_address.as_deref())?;
            self.set_device_name(&name).await?;
            self.groups.join(relay, token).await
        })
        .await
    }

    /// Fails if `join_group` would refuse the invitation. Stores nothing.
    pub(crate) async fn check_invitation(&self, args: JoinGroup) -> Result<(), Error> {
        self.groups.ensure_all_open().await?;
        self.groups
            .check_invitation(&args.invitation, args.relay_address.as_deref())
            .map(drop)
    }

    /// Switches a group to another relay on this device only. Other members are not affected.
    pub(crate) async fn set_group_relay(&self, args: SetGroupRelay) -> Result<(), Error> {
        let engine = self.groups.engine(&args.group)?;
        // An access token is optional if another member may hold one, or if the relay is the same.
        let is_same = match (&args.relay, engine.relay()) {
            (RelayChoice::Address { address, .. }, Some(old)) => {
                read_address(address)?.public_key() == old.public_key()
            }
            _ => false,
        };
        let is_required = !is_same && engine.is_group_of_one();
        let grant = self.check_choice(&args.relay, is_required).await?;
        let _lifecycle = self.context.lifecycle.lock().await;
        let relay = self.chosen_relay(&args.relay).await?;
        self.groups.grant(&args.group, grant).await?;
        let is_embedded = matches!(args.relay, RelayChoice::ThisComputer);
        self.groups.set_relay(&args.group, relay, is_embedded).await
    }

    /// Validates the chosen relay's access token. This uses the network, so call it before locking.
    async fn check_choice(
        &self,
        choice: &RelayChoice,
        is_required: bool,
    ) -> Result<Option<Grant>, Error> {
        let RelayChoice::Address {
            address,
            access_token,
        } = choice
        else {
            return Ok(None);
        };
        let (relay, token) = (read_address(address)?, access_token.as_deref());
        self.groups
            .access
            .check_token(&relay, token, is_required)
            .await
    }

    /// Stores the device's name and updates the embedded relay's mDNS announcement, which uses it.
    pub(crate) async fn set_device_name(&self, name: &str) -> Result<(), Error> {
        let (name, (profile, _)) = (device_name(name)?, self.context.opened()?);
        if profile.device_name().as_ref() != Some(&name) {
            profile.set_device_name(&name)?;
            self.relay.announce().await;
        }
        Ok(())
    }

    /// Renames this device in all of its groups and in the profile.
    pub(crate) async fn rename_device(&self, name: &str) -> Result<(), Error> {
        self.groups.rename_device(&device_name(name)?).await?;
        self.set_device_name(name).await?;
        self.context.changed();
        Ok(())
    }

    /// Runs `add` under the lifecycle lock. If the first group fails with a keychain error, this
    /// rechecks the key store, so that the UI can offer a passphrase instead.
    async fn add_group(
        &self,
        add: impl Future<Output = Result<String, Error>>,
    ) -> Result<OpenedGroup, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let added = add.await;
        if added
            .as_ref()
            .is_err_and(|error| error.code == ErrorCode::KeychainUnusable)
            && self.context.is_resident()
            && self.groups.ids().is_empty()
            && let Some(profile) = self.context.profile()
        {
            self.open_key_store(profile).await;
        }
        Ok(OpenedGroup { group: added? })
    }
}

fn device_name(typed: &str) -> Result<String, Error> {
    name::clean(typed).ok_or_else(|| ErrorCode::NameEmpty.into())
}
