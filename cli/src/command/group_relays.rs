//! `group relays`: lists a group's relays, and changes the list for all members.

use sealpost_client::view::{
    AddRelay, GroupRelayKind, GroupRelayState, GroupRelayView, GroupRelaysView, RelayIn, SetStandIn,
};
use sealpost_client::{Error, read_address};
use serde_json::Value;

use crate::access_token::with_token;
use crate::arguments::{GroupRelays, ListedRelay, RelayChange};
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::report::Report;

pub(super) async fn run(cli: &Invocation, args: &GroupRelays) -> Result<(), Failure> {
    let group = cli.group(args.group.as_ref()).await?;
    let mut told = None;
    if let Some(change) = &args.change {
        apply(&group, change).await?;
        told = Some(group.flush().await);
    }
    if told == Some(false) {
        cli.output.note("relays-not-told", &Value::Null);
    }
    if args.history {
        let changes = group.api.relay_history(group.args()).await?;
        return cli
            .output
            .print_all(changes.into_iter().map(Report::RelayChange));
    }
    let list = group.api.check_relays(group.args()).await?.into();
    cli.output.print(Report::GroupRelays {
        group: group.id,
        list,
        told,
    })
}

async fn apply(group: &OpenGroup<'_>, change: &RelayChange) -> Result<(), Failure> {
    group.prepare_to_write().await?;
    let args = |listed: &ListedRelay| RelayIn {
        group: group.id.clone(),
        relay: listed.relay.clone(),
    };
    match change {
        RelayChange::Add {
            address,
            prefer,
            token,
        } => {
            let address = read_address(address)?;
            let add = async |token| {
                let args = AddRelay {
                    group: group.id.clone(),
                    address: address.to_text(),
                    access_token: token,
                    prefer: *prefer,
                };
                group.api.add_relay(args).await
            };
            with_token(token.given()?, add).await?;
        }
        RelayChange::Prefer(listed) => drop(group.api.prefer_relay(args(listed)).await?),
        RelayChange::Retire(listed) => drop(group.api.retire_relay(args(listed)).await?),
        RelayChange::Approve(listed) => super::approval::approve(group, args(listed)).await?,
        RelayChange::StandIn => {
            let args = SetStandIn {
                group: Some(group.id.clone()),
                on: true,
            };
            group.api.set_stand_in(args).await?;
            group.output.note("standing-in", &Value::Null);
        }
    }
    Ok(())
}

/// Probes a group's relays for `status` and `doctor`, unless it simply uses one server.
pub(super) async fn check_unless_one_server(
    group: &OpenGroup<'_>,
) -> Result<Option<GroupRelaysView>, Error> {
    let listed = group.api.group_relays(group.args()).await?;
    let is_server = |relay: &GroupRelayView| relay.kind == GroupRelayKind::Server;
    if !is_worth_listing(&listed) && listed.relays.iter().all(is_server) {
        return Ok(None);
    }
    Ok(Some(group.api.check_relays(group.args()).await?))
}

/// Whether the list says more than the result for the main relay does.
pub(super) fn is_worth_listing(list: &GroupRelaysView) -> bool {
    let stands_out =
        |relay: &GroupRelayView| relay.state == GroupRelayState::Dropped || relay.suggests_approval;
    list.relays.len() > 1 || list.relays.iter().any(stands_out)
}

/// The relay that `status` and `doctor` test: the preferred server, or else the configured relay while it
/// is active, or else the best one that is. Never a dropped one.
pub(super) fn main_relay(relays: &[GroupRelayView]) -> Option<&GroupRelayView> {
    use GroupRelayState::{Active, Dropped, Preferred};

    let is_active = |relay: &GroupRelayView| matches!(relay.state, Preferred | Active);
    relays
        .iter()
        .filter(|relay| relay.address.is_some() && !relay.needs_approval)
        .filter(|relay| is_active(relay) || (relay.is_home && relay.state != Dropped))
        .min_by_key(|relay| (relay.state != Preferred, !is_active(relay), !relay.is_home))
}
