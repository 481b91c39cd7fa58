//! The commands on a group's relays that also involve the embedded relay.

use sealpost_engine::core::status::Connection;
use sealpost_engine::group::{AddedServers, GroupRelay, GroupRelays, RelayListError};

use super::Client;
use crate::error::Error;
use crate::groups::relays::{current_view, is_active, relays_view};
use crate::network::diagnosis::diagnose;
use crate::profile::settings::GROUPS_ON_RELAY_HERE;
use crate::view::{
    GroupDiagnosis, GroupRelayView, GroupRelaysView, MemberIn, RelayIn, RemovalPreview,
    RemoveMember, SetStandIn, StandInState,
};

impl Client {
    pub(crate) fn group_relays(&self, group: &str) -> Result<GroupRelaysView, Error> {
        let list = self.groups.engine(group)?.relays();
        Ok(relays_view(&list, self.stand_in_state(group)))
    }

    /// Like [`Self::group_relays`], but also accurate for a group that isn't receiving.
    pub(crate) async fn check_relays(&self, group: &str) -> Result<GroupRelaysView, Error> {
        let list = self.probe_relays(group).await?;
        Ok(relays_view(&list, self.stand_in_state(group)))
    }

    /// Tests every relay of a group, and the paths between its members.
    pub(crate) async fn diagnose_group(&self, group: &str) -> Result<GroupDiagnosis, Error> {
        let list = self.probe_relays(group).await?;
        diagnose(&self.groups, &self.relay, group, list.relays).await
    }

    async fn probe_relays(&self, group: &str) -> Result<GroupRelays, Error> {
        let own = self
            .relay
            .stopped_address(group, &self.groups.engine(group)?);
        self.groups.probe_relays(group, own).await
    }

    /// Whether a group can't work until the app or the daemon starts the embedded relay.
    pub(crate) async fn needs_daemon(&self, group: &str) -> Result<bool, Error> {
        let engine = self.groups.engine(group)?;
        let is_own = self.context.setting(GROUPS_ON_RELAY_HERE).contains(group);
        if self.context.is_resident() || !is_own || engine.relays().relays.len() > 1 {
            return Ok(false);
        }
        // `sealpost relay run` may be serving the same key.
        let relays = self.probe_relays(group).await?.relays;
        let is_up = |relay: &GroupRelay| relay.connection == Connection::Connected;
        Ok(!relays.iter().any(is_up))
    }

    /// Retires a server or this computer's relay, unless the group has no other.
    pub(crate) async fn retire_relay(&self, args: RelayIn) -> Result<GroupRelayView, Error> {
        let (engine, relay) = self.groups.find_relay(&args)?;
        if !relay.is_own {
            engine.retire_server(relay.key).await?;
        } else if engine
            .relays()
            .relays
            .iter()
            .any(|one| !one.is_own && is_active(one))
        {
            self.set_stand_in(SetStandIn {
                group: Some(args.group),
                on: false,
            })
            .await?;
        } else {
            return Err(RelayListError::LastRelay.into());
        }
        Ok(current_view(&engine, relay))
    }

    pub(crate) async fn removal_preview(&self, args: &MemberIn) -> Result<RemovalPreview, Error> {
        let can_stand_in = self.stand_in_state(&args.group) == StandInState::Off;
        self.groups.removal_preview(args, can_stand_in).await
    }

    /// Removes a member. This computer's relay is listed first, so that the others learn of it
    /// before they drop the member's.
    pub(crate) async fn remove_member(&self, args: RemoveMember) -> Result<(), Error> {
        let member = MemberIn {
            group: args.group,
            member: args.member,
        };
        if args.stand_in {
            // This fails for an unknown member, before any port opens.
            self.removal_preview(&member).await?;
            self.set_stand_in(SetStandIn {
                group: Some(member.group.clone()),
                on: true,
            })
            .await?;
        }
        let servers = match args.keep_servers {
            true => AddedServers::Keep,
            false => AddedServers::Drop,
        };
        self.groups.remove_member(member, servers).await
    }
}
