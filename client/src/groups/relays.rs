//! Commands that list and change a group's relays. The engine keeps the list and shares it.

mod probing;
mod view;

use sealpost_engine::group::{
    AddedServers, Engine, GroupRelay, ListedState, PAGE_ROWS_MAX, RelayKind, RelayListError,
};
use sealpost_engine::probe_relay;
use sealpost_engine::tasks::idle;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;

pub(crate) use self::probing::address_to_test;
pub(super) use self::view::{change_view, relay_error};
use self::view::{relay_name, removal_outcome};
pub(crate) use self::view::{relay_view, relays_view};
use super::membership::member_id;
use super::{Groups, read_address};
use crate::error::{Error, ErrorCode, connection_error};
use crate::view::{
    AddRelay, GroupRelayView, MemberIn, RelayChangeView, RelayIn, RemovalPreview, SetApproval,
};

/// The fewest hexadecimal digits of a key that select a relay.
const KEY_PREFIX_DIGITS_MIN: usize = 8;

impl Groups {
    /// Refreshes the views whenever a group's relays change. This publishes no event of its own,
    /// so a relay that flaps causes no notices while another one works.
    pub(super) fn follow_relays(&self, engine: &Engine) {
        let this = self.this.clone();
        let mut relays = engine.watch_relays();
        self.context.tasks.spawn(async move {
            while idle(relays.changed()).await.is_ok() {
                let Some(this) = this.upgrade() else { return };
                this.context.changed();
            }
        });
    }

    /// Tests a server and its access token, and then adds it for all members.
    pub(crate) async fn add_relay(&self, args: &AddRelay) -> Result<GroupRelayView, Error> {
        let (engine, address) = (self.engine(&args.group)?, read_address(&args.address)?);
        let key = *address.public_key();
        if self.access.own_relay_key() == Some(key) {
            return Err(RelayListError::Hosted.into());
        }
        if let Some(error) = connection_error(probe_relay(&address).await, Some(&address)) {
            return Err(error);
        }
        // The group is already registered on a private server that it uses.
        let is_new = !listed(&engine, key).is_some_and(|relay| is_active(&relay));
        let grant = self
            .access
            .check_token(&address, args.access_token.as_deref(), is_new);
        let token = grant.await?.map(|(_, token)| token);
        engine.add_server(address.clone(), token).await?;
        self.follow_home(&engine, &address).await?;
        if args.prefer {
            engine.prefer_server(key).await?;
        }
        let added = listed(&engine, key).ok_or(RelayListError::Unknown)?;
        Ok(relay_view(&added))
    }

    pub(crate) async fn prefer_relay(&self, args: &RelayIn) -> Result<GroupRelayView, Error> {
        let (engine, relay) = self.find_relay(args)?;
        engine.prefer_server(relay.key).await?;
        Ok(current_view(&engine, relay))
    }

    /// Lets this device dial a relay at the address that the user gave, or else at the listed one.
    pub(crate) async fn approve_relay(&self, args: &RelayIn) -> Result<GroupRelayView, Error> {
        let (engine, relay) = self.find_relay(args)?;
        let typed = read_address(&args.relay).ok();
        // Nobody has been asked about this address, which its host may have made up.
        if typed.is_none()
            && relay.kind == RelayKind::Hosted
            && relay.address.is_some()
            && !relay.needs_approval
        {
            return Ok(relay_view(&relay));
        }
        let address = typed.or_else(|| relay.address.clone());
        let unknown = || Error::new(ErrorCode::RelayNeeded).with_reason("noAddress");
        let address = address.ok_or_else(unknown)?;
        engine.approve_relay(address.clone()).await?;
        self.follow_home(&engine, &address).await?;
        Ok(current_view(&engine, relay))
    }

    pub(crate) async fn set_approval(&self, args: &SetApproval) -> Result<(), Error> {
        let addresses = args.addresses.iter().map(|text| read_address(text));
        let addresses = addresses.collect::<Result<_, _>>()?;
        let engine = self.engine(&args.group)?;
        Ok(engine.set_approval(addresses, args.approved).await?)
    }

    /// Applies a new address of the group's home relay, which is stored apart from the list.
    async fn follow_home(&self, engine: &Engine, address: &RelayAddress) -> Result<(), Error> {
        let key = *address.public_key();
        let has_moved = |home: RelayAddress| *home.public_key() == key && home != *address;
        if engine.relay().is_some_and(has_moved) && self.access.own_relay_key() != Some(key) {
            self.access.move_engine(engine, address.clone()).await?;
        }
        Ok(())
    }

    /// Resolves a relay's address, key or name. Members choose the names, so a key takes
    /// precedence.
    pub(crate) fn find_relay(&self, args: &RelayIn) -> Result<(Engine, GroupRelay), Error> {
        let engine = self.engine(&args.group)?;
        let wanted = match read_address(&args.relay) {
            Ok(address) => hex::encode(address.public_key().as_bytes()),
            Err(_) => args.relay.trim().to_lowercase(),
        };
        let has_key = |relay: &GroupRelay| {
            wanted.len() >= KEY_PREFIX_DIGITS_MIN
                && hex::encode(relay.key.as_bytes()).starts_with(&wanted)
        };
        let mut found = engine.relays().relays;
        if found.iter().any(has_key) {
            found.retain(has_key);
        } else {
            found.retain(|relay| relay_name(relay).to_lowercase() == wanted);
        }
        if found.len() > 1 {
            return Err(Error::new(ErrorCode::RelayNeeded).with_reason("ambiguous"));
        }
        Ok((engine, found.pop().ok_or(RelayListError::Unknown)?))
    }

    /// Returns the latest changes to a group's relays, newest first.
    pub(crate) async fn relay_history(&self, group: &str) -> Result<Vec<RelayChangeView>, Error> {
        let engine = self.engine(group)?;
        let (changes, me) = (engine.member_changes(PAGE_ROWS_MAX).await?, engine.me().id);
        Ok(changes
            .iter()
            .filter_map(|change| change_view(change, &me))
            .collect())
    }

    /// The name of the other member whose app runs an open group's relay, if one does.
    pub(crate) fn relay_owner(&self, group: &str) -> Option<String> {
        self.get(group).ok()?.devices.relay_owner()
    }

    pub(crate) async fn removal_preview(
        &self,
        args: &MemberIn,
        can_stand_in: bool,
    ) -> Result<RemovalPreview, Error> {
        let (engine, member) = (self.engine(&args.group)?, member_id(&args.member)?);
        if engine.members().iter().all(|one| one.id != member) {
            return Err(ErrorCode::MemberUnknown.into());
        }
        let files_not_here = self.transfers(&args.group)?.count_only_on(&member).await?;
        let (dropping, keeping) = tokio::try_join!(
            engine.removal_impact(member.clone(), AddedServers::Drop),
            engine.removal_impact(member, AddedServers::Keep),
        )?;
        Ok(RemovalPreview {
            hosts_relay: !dropping.hosted.is_empty(),
            servers: dropping.servers.iter().map(relay_name).collect(),
            dropping: removal_outcome(&dropping),
            keeping: removal_outcome(&keeping),
            can_stand_in,
            files_not_here,
        })
    }
}

/// Whether the group uses a relay, and not only as a fallback.
pub(crate) const fn is_active(relay: &GroupRelay) -> bool {
    matches!(relay.state, ListedState::Preferred | ListedState::Active)
}

/// Whether the configured relay belongs to a removed member, and so must not be offered any more.
pub(crate) fn is_home_dropped(engine: &Engine) -> bool {
    let home = engine
        .relays()
        .relays
        .into_iter()
        .find(|relay| relay.is_home);
    // The engine goes on using the group's last relay if that member never proved to own it.
    home.is_some_and(|home| {
        home.state == ListedState::Dropped && engine.dial_address(home.key).is_none()
    })
}

/// The view of a relay after a command has changed it.
pub(crate) fn current_view(engine: &Engine, before: GroupRelay) -> GroupRelayView {
    relay_view(&listed(engine, before.key).unwrap_or(before))
}

/// The preferred server, or else the configured relay while it is active, or else the best one that
/// is. Fails if none is left.
pub(crate) fn main_relay(engine: &Engine) -> Result<RelayAddress, Error> {
    let mut active = engine.relays().relays;
    active.retain(|relay| is_active(relay) && !relay.needs_approval);
    active.sort_by_key(|relay| (relay.state != ListedState::Preferred, !relay.is_home));
    let mut successors = active.iter().take_while(|relay| !relay.is_home);
    let successor = successors.find_map(|relay| engine.dial_address(relay.key));
    match (successor, engine.relay_places()) {
        (Some(successor), _) => Ok(successor),
        (None, _) if is_home_dropped(engine) => {
            Err(Error::new(ErrorCode::RelayNeeded).with_reason("dropped"))
        }
        (None, home) => Ok(home.ok_or(ErrorCode::RelayNeeded)?.current().clone()),
    }
}

/// The group's entry for the relay whose key is `key`.
pub(crate) fn listed(engine: &Engine, key: NoisePublic) -> Option<GroupRelay> {
    let mut relays = engine.relays().relays.into_iter();
    relays.find(|relay| relay.key == key)
}
