//! `group relays`: lists a group's relays, and changes the list for all members.

use sealpost_client::view::{
    AddRelay, GroupRelayState, GroupRelayView, GroupRelaysView, RelayIn, SetStandIn,
};
use sealpost_client::{Error, read_address};
use serde_json::Value;

use crate::access_token::with_token;
use crate::arguments::{GroupRelays, ListedRelay, RelayChange};
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::{OpenGroup, or_default_if_unknown};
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
    let args = |listed: &ListedRelay| RelayIn::new(group.id.clone(), listed.relay.clone());
    match change {
        RelayChange::Add {
            address,
            prefer,
            token,
        } => {
            let address = read_address(address)?;
            let add = async |token| {
                let args = AddRelay::new(group.id.clone(), address.to_text(), token, *prefer);
                group.api.add_relay(args).await
            };
            with_token(token.given()?, add).await?;
        }
        RelayChange::Prefer(listed) => drop(group.api.prefer_relay(args(listed)).await?),
        RelayChange::Retire(listed) => drop(group.api.retire_relay(args(listed)).await?),
        RelayChange::Approve(listed) => drop(group.api.approve_relay(args(listed)).await?),
        RelayChange::StandIn => {
            let args = SetStandIn::new(Some(group.id.clone()), true);
            group.api.set_stand_in(args).await?;
            group.output.note("standing-in", &Value::Null);
        }
    }
    Ok(())
}

/// Probes and lists a group's relays for `status` and `doctor`, unless it simply uses one.
pub(super) async fn check_several(group: &OpenGroup<'_>) -> Result<Option<GroupRelaysView>, Error> {
    let listed = or_default_if_unknown(group.api.group_relays(group.args()).await)?;
    let is_dropped = |relay: &GroupRelayView| relay.state == GroupRelayState::Dropped;
    if listed.relays.len() < 2 && !listed.relays.iter().any(is_dropped) {
        return Ok(None);
    }
    Ok(Some(group.api.check_relays(group.args()).await?))
}
