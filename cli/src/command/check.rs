//! `check`: finds the profile's damaged files, and sets them aside.

use sealpost_client::view::{self, FileCondition};

use crate::failure::{Exit, Failure};
use crate::invocation::Invocation;
use crate::report::Report;

pub(super) async fn run(cli: &Invocation, set_aside: bool) -> Result<(), Failure> {
    let api = cli.api().await?;
    let files = api.check_profile(view::CheckProfile { set_aside }).await?;
    let damaged = files
        .iter()
        .filter(|file| file.state == FileCondition::Damaged)
        .count();
    cli.output.print_all(files.into_iter().map(|file| {
        let failure = file.error.map(Failure::from);
        Report::CheckedFile {
            path: file.path,
            state: file.state,
            code: failure.as_ref().map(|failure| failure.code.clone()),
            why: failure.map(|failure| failure.why()),
        }
    }))?;
    match damaged {
        0 => cli.output.print(Report::Checked),
        count => Err(Failure::new("files-damaged", Exit::Data).with("count", count)),
    }
}
