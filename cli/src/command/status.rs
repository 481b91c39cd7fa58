//! `status`: where this device stands in its groups, and whether their relays answer.

use sealpost_client::ErrorCode;
use sealpost_client::doctor::probe;
use sealpost_client::read_address;
use sealpost_client::view::{GroupView, RelayCheck};

use crate::arguments::InGroup;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::end_reason;
use crate::report::{Report, StatusReport, script_status};

pub(super) async fn run(cli: &Invocation, args: &InGroup) -> Result<(), Failure> {
    for group in cli.groups(args.group.as_ref()).await? {
        let address = group
            .view()
            .await?
            .relay_address
            .map(|address| read_address(&address))
            .transpose()?;
        // A probe, because a status fetches messages only if others wait to be sent.
        let (relay, relay_reason) = match &address {
            None => ("none", None),
            Some(address) => match probe(address).await {
                None => ("answers", None),
                Some(error) if error.reason == "version" => ("relayVersionUnsupported", None),
                Some(error) if error.code == ErrorCode::PathBlocked => {
                    let (_side, fault) = error.reason.split_once('.').unwrap_or_default();
                    ("unreachable", Some(fault.to_owned()))
                }
                Some(error) => ("unreachable", Some(error.reason)),
            },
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
            list: super::group_relays::check_several(&group).await?,
        }))?;
    }
    Ok(())
}
