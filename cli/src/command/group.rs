//! `group`: creates, lists, renames and moves groups.

use sealpost_client::doctor::probe;
use sealpost_client::profile::is_created;
use sealpost_client::view::{self, GroupView, RelayChoice};
use sealpost_client::{Error, ErrorCode, read_address};
use sealpost_protocol::name;

use crate::access_token::with_token;
use crate::arguments::{Group, GroupNew, GroupRelay, GroupToken, Init};
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::{OpenGroup, check_connection, end_reason};
use crate::report::{Report, script_status};

pub(super) async fn run(cli: &Invocation, command: &Group) -> Result<(), Failure> {
    match command {
        Group::New(new) => match &new.relay {
            Some(relay) => create_on_server(cli, new, relay).await,
            None => create_here(cli, new).await,
        },
        Group::List => {
            for group in cli.groups(None).await? {
                print(&group).await?;
            }
            Ok(())
        }
        Group::Rename(rename) => {
            let group = cli.group(rename.group.group.as_ref()).await?;
            group.prepare_to_write().await?;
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
        Group::Timer(timer) => super::conversation::timer(cli, timer).await,
        Group::SaveTo(args) => super::files::auto_save::run(cli, args).await,
        Group::Clear(confirmed) => super::conversation::clear(cli, confirmed).await,
        Group::Relay(moved) => move_to_relay(cli, moved).await,
        Group::Relays(args) => super::group_relays::run(cli, args).await,
        Group::Token(args) => set_token(cli, args).await,
        Group::Destroy(confirmed) => super::leave::destroy(cli, confirmed).await,
    }
}

async fn create_on_server(cli: &Invocation, new: &GroupNew, relay: &str) -> Result<(), Failure> {
    let (relay, name) = (read_address(relay)?, group_name(new)?);
    let token = new.token.given()?;
    let (api, output) = (cli.api().await?, cli.output);
    check_connection(probe(&relay).await, output)?;
    let create = async |access_token| {
        let (name, address) = (name.clone(), relay.to_text());
        api.create_group(view::CreateGroup {
            name,
            address,
            access_token,
        })
        .await
    };
    let id = with_token(token, create).await?.group;
    print(&OpenGroup { api, output, id }).await
}

async fn create_here(cli: &Invocation, new: &GroupNew) -> Result<(), Failure> {
    let name = group_name(new)?;
    if new.token.token_file.is_some() {
        return Err(Failure::usage("usage-token-without-relay"));
    }
    if !is_created(&cli.setup()?.data_dir, &cli.profile) {
        super::profile::init(cli, &Init::default()).await?;
    }
    let (api, output) = (cli.api().await?, cli.output);
    let id = api.host_group(view::HostGroup { name }).await?.group;
    let group = OpenGroup { api, output, id };
    print(&group).await?;
    Ok(group.note_if_daemon_needed().await?)
}

fn group_name(new: &GroupNew) -> Result<String, Error> {
    name::clean(&new.name).ok_or(Error::new(ErrorCode::GroupNameInvalid))
}

async fn move_to_relay(cli: &Invocation, args: &GroupRelay) -> Result<(), Failure> {
    let (relay, token) = (read_address(&args.address)?, args.token.given()?);
    let error = probe(&relay).await;
    let is_reached = error.is_none();
    check_connection(error, cli.output)?;
    let group = cli.group(args.group.group.as_ref()).await?;
    let set_relay = async |access_token| {
        let (id, address) = (group.id.clone(), relay.to_text());
        let relay = RelayChoice::Address {
            address,
            access_token,
        };
        group
            .api
            .set_group_relay(view::SetGroupRelay { group: id, relay })
            .await
    };
    with_token(token, set_relay).await?;
    if is_reached {
        warn_of_obstacle(&group).await?;
    }
    print(&group).await
}

async fn set_token(cli: &Invocation, args: &GroupToken) -> Result<(), Failure> {
    let access_token = args.token.required()?;
    let group = cli.group(args.group.group.as_ref()).await?;
    let id = group.id.clone();
    group
        .api
        .set_access_token(view::SetAccessToken {
            group: id,
            access_token,
        })
        .await?;
    warn_of_obstacle(&group).await?;
    cli.output.print(Report::TokenSaved { group: group.id })
}

async fn warn_of_obstacle(group: &OpenGroup<'_>) -> Result<(), Failure> {
    if let Some(obstacle) = group.api.check_relay(group.args()).await?.obstacle {
        group.output.warn(&obstacle.into(), "rejected");
    }
    Ok(())
}

async fn print(group: &OpenGroup<'_>) -> Result<(), Failure> {
    let view = group.view().await?;
    group.output.print(Report::Group {
        number: GroupView::number(&view.id).unwrap_or_default(),
        reason: end_reason(&view),
        group: view.id,
        name: view.name,
        status: script_status(view.status),
        members: view.members.len() + 1,
        unread: view.unread,
    })
}
