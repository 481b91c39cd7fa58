//! `members`, `compare` and `remove`: the devices of a group.

use sealpost_client::view::{self, CohesionView, GroupStatus, GroupView, ManifestView, MemberView};
use sealpost_client::{Error, ErrorCode};
use serde_json::json;

use crate::arguments::{InGroup, Members, Remove};
use crate::failure::{Exit, Failure};
use crate::invocation::{Invocation, pick};
use crate::open_group::OpenGroup;
use crate::question::Question;
use crate::report::{ProtectionReport, Report};

pub(super) async fn run(cli: &Invocation, args: &Members) -> Result<(), Failure> {
    let group = cli.group(args.group.group.as_ref()).await?;
    if args.history {
        return history(&group, args).await;
    }
    let view = group.view().await?;
    // A damaged store of phones must not hide the members.
    let devices = group.api.protection(group.args()).await;
    if let Err(error) = &devices {
        cli.output.warn(&error.clone().into(), "protection-unknown");
    }
    let reports = sorted(&view).into_iter().map(|member| {
        let protection = match &devices {
            Ok(devices) => ProtectionReport::new(member, devices),
            Err(_) => ProtectionReport::unknown(member),
        };
        report(&view, member, protection, args.keys)
    });
    cli.output.print_all(reports.chain(membership(&view)))
}

/// Prints the codes that show whether two members hold each other's real keys.
pub(super) async fn compare(cli: &Invocation, args: &InGroup) -> Result<(), Failure> {
    let group = cli.group(args.group.as_ref()).await?;
    let members = member_view(&group).await?.members;
    if members.is_empty() {
        return Err(Failure::new("nobody-to-compare", Exit::Group));
    }
    for MemberView { id, name, .. } in members {
        let code = group.api.compare_code(member_args(&group, &id)).await?.code;
        cli.output.print(Report::CompareCode { id, name, code })?;
    }
    Ok(())
}

pub(super) async fn remove(cli: &Invocation, args: &Remove) -> Result<(), Failure> {
    let group = cli.group(args.confirmed.group.group.as_ref()).await?;
    group.prepare_to_write().await?;
    let view = member_view(&group).await?;
    let member = match pick(view.members.clone(), Some(&args.member), |one| {
        (&one.id, &one.name)
    }) {
        Ok(member) => member,
        Err(0) => return Err(Error::new(ErrorCode::MemberUnknown).into()),
        Err(_) => return Err(Failure::new("member-ambiguous", Exit::Input)),
    };
    cli.output
        .print(report(&view, &member, ProtectionReport::default(), false))?;
    let preview = group.api.removal_preview(member_args(&group, &member.id));
    let preview = preview.await?;
    let mut question = Question::new("remove");
    if preview.files_not_here > 0 {
        question.id = "remove_with_files";
    }
    warn_of_losses(&group, &member, preview, args);
    question
        .confirm(args.confirmed.yes, &mut None, cli.output)
        .await?;
    let removal = view::RemoveMember {
        group: group.id.clone(),
        member: member.id.clone(),
        keep_servers: args.keep_servers,
        stand_in: args.stand_in,
    };
    group.api.remove_member_with(removal).await?;
    let told = group.flush().await;
    let mut waiting = group.view().await?.waiting;
    waiting.retain(|to| to.has_manifest);
    cli.output.print(Report::Removed {
        id: member.id,
        name: member.name,
        told,
        waiting,
    })
}

/// Prints which relays and files the group could lose with `member`, and who would have no relay.
fn warn_of_losses(
    group: &OpenGroup<'_>,
    member: &MemberView,
    preview: view::RemovalPreview,
    args: &Remove,
) {
    let outcome = if args.keep_servers {
        preview.keeping
    } else {
        preview.dropping
    };
    let fields = json!({
        "name": member.name,
        "servers": preview.servers.join(", "),
        "stranded": outcome.stranded.join(", "),
        "files": preview.files_not_here,
    });
    for (applies, note) in [
        (preview.hosts_relay, "removal-drops-relay"),
        (
            !preview.servers.is_empty() && !args.keep_servers,
            "removal-drops-servers",
        ),
        (!outcome.stranded.is_empty(), "removal-strands"),
        (
            outcome.leaves_no_relay && !args.stand_in,
            "removal-leaves-no-relay",
        ),
        (args.stand_in, "standing-in"),
        (preview.files_not_here > 0, "removal-risks-files"),
    ] {
        if applies {
            group.output.note(note, &fields);
        }
    }
}

/// Fails for a device that is outside the group, because its empty member list explains nothing.
async fn member_view(group: &OpenGroup<'_>) -> Result<GroupView, Error> {
    let view = group.view().await?;
    match view.status {
        GroupStatus::NotJoined => Err(ErrorCode::NotMember.into()),
        _ => Ok(view),
    }
}

/// The member list as a whole, to compare with another device's; nothing outside a group.
pub(super) fn membership(view: &GroupView) -> Option<Report> {
    let ManifestView { version, hash } = view.manifest.clone()?;
    // A device that its own list lacks is no member for the others either.
    let lacks_me = matches!(
        view.cohesion,
        CohesionView::Unlisted | CohesionView::AdmissionVoid
    );
    let listed = sorted(view)
        .into_iter()
        .filter(|member| !(member.is_me && lacks_me));
    let members = listed.map(|member| member.id.clone()).collect();
    Some(Report::Membership {
        version,
        hash,
        members,
        cohesion: view.cohesion,
    })
}

fn member_args(group: &OpenGroup<'_>, member: &str) -> view::MemberIn {
    let (group, member) = (group.id.clone(), member.to_owned());
    view::MemberIn { group, member }
}

fn sorted(view: &GroupView) -> Vec<&MemberView> {
    let mut all: Vec<_> = view.members.iter().chain([&view.me]).collect();
    all.sort_by_key(|member| &member.id);
    all
}

fn report(
    view: &GroupView,
    member: &MemberView,
    protection: ProtectionReport,
    shows_key: bool,
) -> Report {
    let mut waiting = view.waiting.iter();
    Report::Member {
        id: member.id.clone(),
        name: member.name.clone(),
        is_me: member.is_me,
        relay_key: member.relay_key.clone(),
        manifest_waiting: waiting.any(|to| to.member == member.id && to.has_manifest),
        protection,
        shows_key,
    }
}

async fn history(group: &OpenGroup<'_>, args: &Members) -> Result<(), Failure> {
    let (mut left, mut before) = (args.limit.unwrap_or(usize::MAX), args.before);
    while left > 0 {
        let limit = u32::try_from(left).unwrap_or(u32::MAX);
        let page = group
            .api
            .membership_history(view::ReadHistory {
                group: group.id.clone(),
                before,
                limit,
            })
            .await?;
        let notes = page.entries.iter().filter(|line| line.details.position > 0);
        left = page.next.map_or(0, |_| left - notes.count());
        before = page.next;
        group
            .output
            .print_all(page.entries.into_iter().map(Report::from))?;
    }
    Ok(())
}
