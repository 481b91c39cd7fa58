//! `issues`: lists the delivery issues of a group, dismisses them, or sends what a member lacks.

use sealpost_client::view;

use crate::arguments::{Issues, IssuesCommand};
use crate::failure::{Exit, Failure};
use crate::invocation::Invocation;
use crate::report::Report;

pub(super) async fn run(cli: &Invocation, issues: &Issues) -> Result<(), Failure> {
    let group = cli.group(issues.group.as_ref()).await?;
    match issues.command {
        None => {
            let (mut all, mut next) = (Vec::new(), Some(0));
            while next.is_some() {
                let args = view::ReadIssues {
                    group: Some(group.id.clone()),
                    before: next,
                    limit: u32::MAX,
                };
                let page = group.api.delivery_issues(args).await?;
                all.extend(page.issues);
                next = page.next;
            }
            let members = group.view().await?.members;
            cli.output.print_all(
                all.into_iter()
                    .rev()
                    .map(|issue| Report::of_issue(issue, &members)),
            )
        }
        Some(IssuesCommand::Retry { id: issue }) => {
            group.prepare_to_write().await?;
            let args = view::IssueIn {
                group: group.id.clone(),
                issue,
            };
            if !group.api.retry_issue(args).await? {
                return Err(Failure::new("issue-without-retry", Exit::Input));
            }
            group.flush().await;
            Ok(())
        }
        Some(IssuesCommand::Dismiss {
            id: Some(issue), ..
        }) => {
            match group
                .api
                .dismiss_issue(view::IssueIn {
                    group: group.id,
                    issue,
                })
                .await?
            {
                true => Ok(()),
                false => Err(Failure::new("issue-unknown", Exit::Input)),
            }
        }
        Some(IssuesCommand::Dismiss { .. }) => {
            Ok(group.api.dismiss_all_issues(group.args()).await?)
        }
    }
}
