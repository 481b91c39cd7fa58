//! Creates groups, and sends and cancels join requests.
//!
//! A group that was never used is not deleted but *retired*: it is hidden and marked as spare, and
//! the next new group reuses its store. Callers of `create` and `join` hold the lifecycle lock.

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::Status;
use sealpost_engine::group::Engine;
use sealpost_engine::profile::KeyStoreKind;
use sealpost_engine::system_rng;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::token::PairingToken;

use super::{Groups, fingerprint, read_address};
use crate::error::{Error, ErrorCode};
use crate::groups::invitation::parse_invitation;
use crate::profile::settings::{ENDED_GROUPS, SPARE_GROUPS};
use crate::profile::stores;
use crate::view::{InGroup, InvitationPreview};

impl Groups {
    /// Creates a group with only this device in it, and returns its id.
    pub(crate) async fn create(&self, name: String, relay: RelayAddress) -> Result<String, Error> {
        let group = self.open_new(relay).await?;
        if let Err(error) = self.engine(&group)?.rename_group(name).await {
            // Report the rename error, even if the clean-up fails too.
            let _ = self.retire_group(&group).await;
            return Err(error.into());
        }
        Ok(group)
    }

    /// Queues a join request and returns the group's id. It replaces any pending request to the
    /// same inviter, so that this device doesn't ask to be admitted twice.
    pub(crate) async fn join(
        &self,
        relay: RelayAddress,
        token: PairingToken,
    ) -> Result<String, Error> {
        let waiting = self.waiting_for(&token);
        let group = match &waiting {
            Some(group) => {
                self.access.move_engine(&self.engine(group)?, relay).await?;
                group.clone()
            }
            None => self.open_new(relay).await?,
        };
        if let Err(error) = self.engine(&group)?.join(token).await {
            if waiting.is_none() {
                self.retire_group(&group).await?;
            }
            return Err(error.into());
        }
        self.context.changed();
        Ok(group)
    }

    /// Returns an invitation's relay details for the user to confirm, without connecting to it.
    pub(crate) fn read_invitation(&self, text: &str) -> Result<InvitationPreview, Error> {
        let invitation = parse_invitation(text)?;
        if self.is_own_token(&invitation.token) {
            return Err(ErrorCode::InvitationIsOwn.into());
        }
        let relay = invitation.relay.as_ref();
        Ok(InvitationPreview {
            relay_host: relay.map(|relay| relay.host().to_owned()),
            relay_text: relay.map(RelayAddress::to_text),
            needs_relay: relay.is_none(),
            relay_words: relay.map(|relay| fingerprint(relay.public_key().as_bytes())),
        })
    }

    /// Removes a group from the list if this device isn't a member and the group has no messages.
    pub(crate) async fn discard(&self, group: &str) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        if is_unused(&self.engine(group)?).await? {
            self.retire_group(group).await?;
            self.state().unsaved_ends.insert(group.to_owned(), None);
            self.save_ends().await;
        }
        Ok(())
    }

    /// Hides the empty groups that a killed process left behind, and marks them for reuse.
    pub(super) async fn retire_blank(&self) -> Result<(), Error> {
        self.load_all().await?;
        for (group, engine) in self.engines() {
            if engine.group_name().is_none()
                && engine
                    .membership_history(None, 1)
                    .await
                    .is_ok_and(|notes| notes.is_empty())
                && is_unused(&engine).await == Ok(true)
            {
                self.retire_group(&group).await?;
            }
        }
        Ok(())
    }

    /// Opens the engine for a new group, reusing a spare namespace if there is one. If the profile
    /// has no key store yet, this records the keychain, which now holds the group's keys.
    async fn open_new(&self, relay: RelayAddress) -> Result<String, Error> {
        let unlocked = self.context.opened()?;
        let profile = &unlocked.0;
        // Read the spare list before `retire_blank` adds to it. This process has opened those
        // groups, so a caller could mistake their events for the new group's.
        let spare = SPARE_GROUPS.get(profile);
        if !self.context.is_resident() {
            self.retire_blank().await?;
        }
        let mut reusable = None;
        for namespace in spare.iter().filter_map(|id| Namespace::parse(id).ok()) {
            // A damaged spare is passed over, or no group could ever be made again.
            let opened = self
                .open(&unlocked, namespace.clone(), Some(relay.clone()))
                .await;
            match opened.map_err(Error::from) {
                Err(error) if error.is_damage() => continue,
                opened => opened?,
            }
            reusable = Some(namespace);
            break;
        }
        let namespace = match reusable {
            Some(namespace) => namespace,
            None => profile.new_namespace(&mut system_rng())?,
        };
        let group = namespace.as_str().to_owned();
        // Keep the group hidden until its relay is stored, so a crash can't list it without one.
        if !spare.contains(&group) {
            SPARE_GROUPS.update(profile, |all| all.insert(group.clone()))?;
            self.open(&unlocked, namespace, Some(relay)).await?;
        }
        stores::note_all(profile);
        if let Err(error) = SPARE_GROUPS.update(profile, |all| all.remove(&group)) {
            self.close_group(&group).await;
            return Err(error.into());
        }
        if profile.key_store().is_none() {
            profile.set_key_store(KeyStoreKind::Keychain)?;
        }
        Ok(group)
    }

    /// Parses an invitation and checks that this device can use it. `address` supplies the relay if
    /// the invitation doesn't include one.
    pub(crate) fn check_invitation(
        &self,
        text: &str,
        address: Option<&str>,
    ) -> Result<(RelayAddress, PairingToken), Error> {
        let Invitation { relay, token } = parse_invitation(text)?;
        let relay = match (relay, address) {
            (Some(relay), _) => relay,
            (None, Some(address)) => read_address(address)?,
            (None, None) => return Err(ErrorCode::RelayNeeded.into()),
        };
        if self.is_own_token(&token) {
            return Err(ErrorCode::InvitationIsOwn.into());
        }
        if self.is_in_group_of(&token) {
            return Err(ErrorCode::AlreadyInGroup.into());
        }
        Ok((relay, token))
    }

    /// Cancels a pending join request. Fails with `group-unknown` or `storage`.
    pub(crate) async fn cancel_join(&self, args: InGroup) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.engine(&args.group)?.cancel_join().await?;
        self.retire_if_unused(&args.group).await
    }

    /// Records that the user saw the same pairing words on both devices. Fails with `group-unknown`
    /// or `storage`.
    pub(crate) async fn words_same(&self, args: InGroup) -> Result<(), Error> {
        self.engine(&args.group)?.confirm_words().await?;
        self.context.changed();
        Ok(())
    }

    /// Cancels the join request, or leaves the group, because the user saw different pairing words
    /// on the two devices. Fails with `group-unknown` or `storage`.
    pub(crate) async fn words_different(&self, args: InGroup) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.engine(&args.group)?.refuse_words().await?;
        self.retire_if_unused(&args.group).await
    }

    /// Returns whether this device issued `token`.
    fn is_own_token(&self, token: &PairingToken) -> bool {
        self.state()
            .open
            .values()
            .any(|group| group.scope.engine.me().keys == token.keys())
    }

    /// Returns whether this device is already in the group that `token` invites to. A device has
    /// different keys in each group, so finding the inviter's keys identifies the group.
    fn is_in_group_of(&self, token: &PairingToken) -> bool {
        let keys = token.keys();
        self.engines()
            .iter()
            .any(|(_, engine)| engine.members().iter().any(|member| member.keys == keys))
    }

    /// Returns the group that has a pending join request to the device that issued `token`.
    fn waiting_for(&self, token: &PairingToken) -> Option<String> {
        let keys = token.keys();
        let waits = |engine: &Engine| {
            let join = engine.pairing().join;
            engine.status() == Status::PendingJoin && join.is_some_and(|join| join.admitter == keys)
        };
        let (group, _) = self.engines().into_iter().find(|(_, one)| waits(one))?;
        Some(group)
    }

    /// Hides a group after a cancelled join, unless it has messages or an earlier membership.
    async fn retire_if_unused(&self, group: &str) -> Result<(), Error> {
        let engine = self.engine(group)?;
        let (profile, _) = self.context.opened()?;
        let has_past = ENDED_GROUPS.get(&profile).contains_key(group);
        if !has_past && is_unused(&engine).await? {
            self.retire_group(group).await?;
        }
        self.context.changed();
        Ok(())
    }

    /// Closes an unused group and marks it as spare, so that the next new group reuses its store.
    pub(super) async fn retire_group(&self, group: &str) -> Result<(), Error> {
        let (profile, _) = self.context.opened()?;
        SPARE_GROUPS.update(&profile, |all| all.insert(group.to_owned()))?;
        super::preferences::forget(&profile, group)?;
        self.close_group(group).await;
        Ok(())
    }

    async fn close_group(&self, group: &str) {
        if let Some(open) = self.remove(group) {
            open.close().await;
        }
        self.context.changed();
    }

    /// The default name for a new group, numbered if another group has it.
    pub(crate) fn unused_group_name(&self) -> String {
        let engines = self.engines().into_iter();
        let taken: Vec<String> = engines
            .filter_map(|(_, engine)| engine.group_name())
            .collect();
        let first = self.context.catalogue().text("group-default-name");
        let numbered =
            (2..=taken.len().saturating_add(1)).map(|number| format!("{first} {number}"));
        let mut names = std::iter::once(first.clone()).chain(numbered);
        names.find(|name| !taken.contains(name)).unwrap_or_default()
    }
}

async fn is_unused(engine: &Engine) -> Result<bool, Error> {
    Ok(engine.status() == Status::NotJoined && engine.messages_before(None, 1).await?.is_empty())
}
