//! `storage`: what takes the space in the profile, and the choice to keep each file only once.

use sealpost_client::view::SetKeepOnce;
use serde_json::Value;

use crate::arguments::Switch;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::report::{GroupStorageReport, Report, StorageReport};

pub(super) async fn run(cli: &Invocation, keep_once: Option<Switch>) -> Result<(), Failure> {
    let api = cli.api().await?;
    if let Some(switch) = keep_once {
        let on = switch == Switch::On;
        if on {
            cli.output.note("keep-once-warning", &Value::Null);
        }
        api.set_keep_once(SetKeepOnce { on }).await?;
    }
    let freed_bytes = api.drop_due_copies().await?;
    let view = api.storage().await?;
    let total = Report::Storage(StorageReport::new(&view, freed_bytes));
    let groups = view.groups.into_iter().map(GroupStorageReport::from);
    cli.output
        .print_all(groups.map(Report::GroupStorage).chain([total]))
}
