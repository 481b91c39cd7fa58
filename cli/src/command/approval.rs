//! Approval of the private addresses that members state for their relays.

use std::collections::BTreeSet;
use std::time::Duration;

use sealpost_client::read_address;
use sealpost_client::rpc::Connection;
use sealpost_client::view::{GroupView, InGroup, RelayIn, SetApproval};
use serde_json::json;
use tokio::time::sleep;

use crate::failure::Failure;
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::question::Question;
use crate::report::endpoints;

const APPROVE: Question = Question::new("approve");

/// How often the daemon looks for relays that an approval would reach.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Approves the address that the user has typed, or else prints and approves those that the relay's
/// host states. A person is asked first.
pub(super) async fn approve(group: &OpenGroup<'_>, args: RelayIn) -> Result<(), Failure> {
    let found = match read_address(&args.relay) {
        Ok(_) => None,
        Err(_) => Some(group.api.find_relay(args.clone()).await?),
    };
    let Some(relay) = found.filter(|relay| !relay.unapproved.is_empty()) else {
        group.api.approve_relay(args).await?;
        return Ok(());
    };
    let output = group.output;
    let fields = json!({ "name": relay.name, "unapproved": endpoints(&relay.unapproved) });
    output.note("approving", &fields);
    APPROVE
        .confirm(!output.is_interactive(), &mut None, output)
        .await?;
    let approval = SetApproval {
        group: args.group,
        addresses: relay.unapproved,
        approved: true,
    };
    Ok(group.api.set_approval(approval).await?)
}

/// Prints a note each time that a relay is missing and an approval would probably reach it. It
/// waits for a second look, because discovery often finds the relay by itself. Never returns.
pub(super) async fn suggest(api: &Connection, output: Output) {
    let (mut seen, mut reported) = (BTreeSet::new(), BTreeSet::new());
    loop {
        sleep(CHECK_INTERVAL).await;
        let seen_before = std::mem::take(&mut seen);
        for group in api.list_groups().await.unwrap_or_default() {
            let number = GroupView::number(&group);
            let list = api
                .group_relays(InGroup { group })
                .await
                .unwrap_or_default();
            for relay in list
                .relays
                .into_iter()
                .filter(|relay| relay.suggests_approval)
            {
                let fields = json!({
                    "name": relay.name,
                    "key": relay.key.get(..8),
                    "number": number,
                    "unapproved": endpoints(&relay.unapproved),
                });
                let suggestion = (number, relay.unapproved);
                if seen_before.contains(&suggestion) && reported.insert(suggestion.clone()) {
                    output.note("approval-suggested", &fields);
                }
                seen.insert(suggestion);
            }
        }
        reported.retain(|suggestion| seen.contains(suggestion));
    }
}
