//! `link`: links to phones and other paired devices.

mod messages;
mod pairing;

use std::time::Duration;

use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, LinkView, LinksView};
use sealpost_client::{Error, ErrorCode};
use serde_json::json;
use tokio::time::Instant;

use crate::arguments::{Link, OnLink};
use crate::failure::{Exit, Failure};
use crate::input::{self, Lines};
use crate::invocation::{Invocation, pick, poll_until};
use crate::output::Output;
use crate::question::Question;
use crate::report::Report;

/// How long a list waits for the relays.
const LIST_TIMEOUT: Duration = Duration::from_secs(3);

/// How long a relay may take to erase a mailbox.
const ERASE_TIMEOUT: Duration = Duration::from_secs(5);

/// The link that a command works with.
struct OpenLink<'a> {
    api: &'a Connection,
    output: Output,
    id: String,
}

pub(super) async fn run(cli: &Invocation, command: &Link) -> Result<(), Failure> {
    let (api, output) = (cli.api().await?, cli.output);
    let find = async |on: &OnLink| {
        find(api, on.link.as_deref())
            .await
            .map(|id| OpenLink { api, output, id })
    };
    match command {
        Link::New(args) => pairing::show(api, args, output).await,
        Link::Join(args) => pairing::join(api, args, output).await,
        Link::List(args) => list(api, args.seen, output).await,
        Link::Rename(args) => {
            let link = find(&args.link).await?;
            api.rename_phone(view::RenamePhone {
                phone: link.id.clone(),
                name: args.name.clone(),
            })
            .await?;
            output.print(Report::LinkRenamed {
                name: link.view().await?.summary.name,
                link: link.id,
            })
        }
        Link::Unpair(args) => {
            let link = find(&args.link).await?;
            let view = link.view().await?;
            let name = view.summary.name.clone();
            output.print_all((!args.yes).then(|| row(view)))?;
            Question::new("unpair")
                .confirm(args.yes, &mut None, output)
                .await?;
            api.unpair_phone(view::OfPhone {
                phone: link.id.clone(),
            })
            .await?;
            output.print(Report::LinkUnpaired {
                link: link.id,
                name,
                erased: erase(api).await,
            })
        }
        Link::Send(args) => {
            let text = input::message(&args.text)?;
            find(&args.link).await?.send(text, args).await
        }
        Link::Outbox(args) => find(&args.link).await?.print_outbox(args.dismiss).await,
        Link::Tail(args) => {
            find(&args.link)
                .await?
                .tail(args.stdin.then(Lines::of_input))
                .await
        }
        Link::Messages(on) => find(on).await?.fetch().await,
    }
}

impl OpenLink<'_> {
    fn args(&self) -> view::OnLink {
        view::OnLink {
            link: self.id.clone(),
        }
    }

    async fn view(&self) -> Result<LinkView, Error> {
        let mut links = self.api.links().await?.links.into_iter();
        links
            .find(|link| link.summary.link == self.id)
            .ok_or_else(|| ErrorCode::PhoneUnknown.into())
    }
}

async fn find(api: &Connection, wanted: Option<&str>) -> Result<String, Failure> {
    let links = api.links().await?.links;
    let found = pick(links, wanted, |one| (&one.summary.link, &one.summary.name));
    match (found, wanted) {
        (Ok(found), _) => Ok(found.summary.link),
        (Err(0), None) => Err(Failure::new("link-none", Exit::Group)),
        (Err(0), Some(_)) => Err(Error::new(ErrorCode::PhoneUnknown).into()),
        (Err(count), None) => Err(Failure::new("link-needed", Exit::Input).with("count", count)),
        (Err(_), Some(_)) => Err(Failure::new("link-ambiguous", Exit::Input)),
    }
}

/// Lists the links once their state is known. A count of unreadable envelopes is reset only after
/// it was printed.
async fn list(api: &Connection, reset: bool, output: Output) -> Result<(), Failure> {
    let links = until(api, LIST_TIMEOUT, |all| all.links.iter().all(is_fetched))
        .await?
        .links;
    output.print_all(links.iter().cloned().map(row))?;
    for LinkView { summary, error, .. } in links {
        let count = summary.passed_over;
        let problem = error
            .filter(|_| summary.trouble.is_some())
            .map(Failure::from);
        let unreadable =
            (count > 0).then(|| Failure::new("link-passed-over", Exit::Group).with("count", count));
        for failure in problem.into_iter().chain(unreadable) {
            output.note_as(
                &failure.code,
                "link",
                &json!({ "name": summary.name, "cause": failure.sentences() }),
            );
        }
        if reset && count > 0 {
            api.note_passed_over(view::NotePassedOver {
                phone: summary.link,
                count,
            })
            .await?;
        }
    }
    Ok(())
}

fn row(link: LinkView) -> Report {
    Report::Link {
        summary: link.summary,
        problem: link.error.map(|error| Failure::from(error).what()),
    }
}

/// Whether a link's mailbox was fetched once, or something keeps it from that.
fn is_fetched(link: &LinkView) -> bool {
    link.has_looked || link.is_stalled || link.summary.trouble.as_deref() == Some("behind")
}

/// Waits until the mailboxes of ended links are erased. Returns whether they are.
async fn erase(api: &Connection) -> bool {
    until(api, ERASE_TIMEOUT, |all| all.erasing == 0)
        .await
        .is_ok_and(|all| all.erasing == 0)
}

/// Waits for a state of the links until a timeout, and returns the last one.
async fn until(
    api: &Connection,
    limit: Duration,
    is_reached: impl Fn(&LinksView) -> bool,
) -> Result<LinksView, Error> {
    poll_until(api, Instant::now() + limit, || api.links(), is_reached).await
}
