//! `status`: where this device stands in its groups, and whether their relays answer.

use sealpost_client::doctor::probe;
use sealpost_client::view::{DeviceStates, GroupView, RelayCheck};
use sealpost_client::{ErrorCode, read_address};

use super::group_relays::{check_unless_one_server, is_worth_listing, main_relay};
use crate::arguments::InGroup;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::{OpenGroup, end_reason};
use crate::report::{Report, StatusReport, script_status};

pub(super) async fn run(cli: &Invocation, args: &InGroup) -> Result<(), Failure> {
    for group in cli.groups(args.group.as_ref()).await? {
        // Both may wait for a relay that doesn't answer.
        let (list, states) = tokio::join!(check_unless_one_server(&group), device_states(&group));
        let list = list?;
        let (address, error) = match &list {
            Some(list) => main_relay(&list.relays).map_or((None, None), |relay| {
                (relay.address.clone(), relay.error.clone())
            }),
            None => (group.view().await?.relay_address, None),
        };
        let address = address.as_deref().map(read_address).transpose()?;
        // A probe, because a status fetches messages only if others wait to be sent.
        let error = match &address {
            Some(address) if list.is_none() => probe(address).await,
            _ => error,
        };
        let (relay, relay_reason) = match error {
            _ if address.is_none() => ("none", None),
            None => ("answers", None),
            Some(error) if error.reason == "version" => ("relayVersionUnsupported", None),
            Some(error) if error.code == ErrorCode::PathBlocked => {
                let (_side, fault) = error.reason.split_once('.').unwrap_or_default();
                ("unreachable", Some(fault.to_owned()))
            }
            Some(error) => ("unreachable", Some(error.reason)),
        };
        let check = match relay {
            "answers" => group.api.check_relay(group.args()).await?,
            _ => RelayCheck::default(),
        };
        let (view, outbox) = (group.view().await?, group.outbox(None).await?);
        let own = check.obstacle.filter(|obstacle| obstacle.name.is_none());
        cli.output.print(Report::GroupStatus(StatusReport {
            number: GroupView::number(&view.id).unwrap_or_default(),
            reason: end_reason(&view),
            group: view.id,
            name: view.name,
            status: script_status(view.status),
            members: view.members.len() + 1,
            unread: view.unread,
            outbox_copies: outbox.copies,
            issues: view.issue_count,
            holds_texts: outbox.is_held,
            relay_host: address.map(|address| address.host().to_owned()),
            relay,
            relay_reason,
            relay_private: check.is_private,
            rejection: own.map(|obstacle| obstacle.rejection),
            waiting: view.waiting,
            waiting_here: states.as_ref().map(|states| states.waiting_here),
            devices: Vec::from_iter(
                states
                    .into_iter()
                    .flat_map(|all| all.devices)
                    .map(Into::into),
            ),
            list: list.filter(is_worth_listing).map(Into::into),
        }))?;
    }
    Ok(())
}

/// A damaged store of phones must not hide the rest of the status.
async fn device_states(group: &OpenGroup<'_>) -> Option<DeviceStates> {
    match group.api.device_states(group.args()).await {
        Ok(states) => Some(states),
        Err(error) => {
            group.output.warn(&error.into(), "devices-unknown");
            None
        }
    }
}
