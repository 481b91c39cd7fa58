//! `group`: creates, lists, renames and moves groups.

use sealpost_client::doctor::probe;
use sealpost_client::view::{self, GroupView, RelayChoice};
use sealpost_client::{Error, ErrorCode, read_address};
use sealpost_protocol::name;

use crate::arguments::Group;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::{OpenGroup, check_connection};
use crate::report::{Report, script_status};

pub(super) async fn run(cli: &Invocation, command: &Group) -> Result<(), Failure> {
    match command {
        Group::New(new) => {
            let relay = read_address(&new.relay)?;
            let name = name::clean(&new.name).ok_or(Error::new(ErrorCode::GroupNameInvalid))?;
            let (api, output) = (cli.api().await?, cli.output);
            check_connection(probe(&relay).await, output)?;
            let address = relay.to_text();
            let args = view::CreateGroup { name, address };
            let id = api.create_group(args).await?.group;
            print(&OpenGroup { api, output, id }).await
        }
        Group::List => {
            for group in cli.groups(None).await? {
                print(&group).await?;
            }
            Ok(())
        }
        Group::Rename(rename) => {
            let group = cli.group(rename.group.group.as_ref()).await?;
            group
                .api
                .rename_group(view::RenameGroup {
                    group: group.id.clone(),
                    name: rename.name.clone(),
                })
                .await?;
            let (name, told) = (group.view().await?.name, group.flush().await);
            cli.output.print(Report::Renamed {
                group: group.id,
                name,
                told,
            })
        }
        Group::Relay(moved) => {
            let relay = read_address(&moved.address)?;
            check_connection(probe(&relay).await, cli.output)?;
            let group = cli.group(moved.group.group.as_ref()).await?;
            let relay = RelayChoice::Address {
                address: relay.to_text(),
            };
            group
                .api
                .set_group_relay(view::SetGroupRelay {
                    group: group.id.clone(),
                    relay,
                })
                .await?;
            print(&group).await
        }
        Group::Destroy(confirmed) => super::leave::destroy(cli, confirmed).await,
    }
}

async fn print(group: &OpenGroup<'_>) -> Result<(), Failure> {
    let view = group.view().await?;
    group.output.print(Report::Group {
        number: GroupView::number(&view.id).unwrap_or_default(),
        group: view.id,
        name: view.name,
        status: script_status(view.status),
        members: view.members.len() + 1,
        unread: view.unread,
    })
}
