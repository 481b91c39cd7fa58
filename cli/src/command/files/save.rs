//! `save`: writes one transfer into a folder, or a single file to the output.
//!
//! The holder remembers a save durably, so running the command again continues it, or only
//! reports it if it has finished and its files are unchanged.

use std::io::{self, IsTerminal as _};
use std::path::{Component, Path, PathBuf};

use sealpost_client::event::Event;
use sealpost_client::view::{MessageView, TransferView};
use sealpost_client::{Error, ErrorCode};
use serde_json::json;

use super::follow::{Limit, follow, stopped};
use super::route::Route;
use super::stream::write_to_output;
use super::target::{Earlier, Step};
use super::{fetch_messages, files_of, message_at, newest_first, unknown};
use crate::arguments::{Save, is_stream};
use crate::command::backup::cancelled;
use crate::failure::{Exit, Failure};
use crate::invocation::Invocation;
use crate::open_group::{OpenGroup, check_not_ended, track_connection};
use crate::report::Report;

pub(in crate::command) async fn run(cli: &Invocation, args: &Save) -> Result<(), Failure> {
    let to_output = is_stream(&args.to);
    if to_output && io::stdout().is_terminal() {
        return Err(Failure::new("save-to-terminal", Exit::Input));
    }
    let is_component = |name: &str| {
        Path::new(name)
            .components()
            .eq([Component::Normal(name.as_ref())])
    };
    if (args.name.as_deref()).is_some_and(|name| to_output || !is_component(name)) {
        return Err(Failure::new("save-name", Exit::Input));
    }
    let group = cli.group(args.group.group.as_ref()).await?;
    let mut limit = Limit::new(args.wait);
    let message = find(&group, args.position, &mut limit).await?;
    let (position, files) = (message.position, files_of(&message).ok_or_else(unknown)?);
    if to_output {
        return write_to_output(&group, position, files, &mut limit).await;
    } else if args.name.is_some() && files.item_count != 1 {
        return Err(Failure::new("save-name", Exit::Input));
    }
    let folder = Folder::create(&args.to)?;
    let mut route = Route::choose(&group, position, &folder, args.name.clone()).await?;
    let mut transfer = group.api.file_status(group.at(position)).await?;
    if let Earlier::Unchanged(paths) = route.find_earlier(&transfer).await? {
        let fields = json!({ "position": position });
        cli.output.note("already-saved", &fields);
        super::changes::note(&group, position).await?;
        return cli.output.print_all(saved(position, paths, true));
    }
    route.start(&transfer).await?;
    loop {
        let is_due = |now: &TransferView| route.is_due(&transfer, now);
        transfer = follow(&group, position, &mut limit, is_due).await?;
        match route.advance(&transfer).await? {
            Step::Saved(paths) => {
                super::changes::note(&group, position).await?;
                return cli.output.print_all(saved(position, paths, false));
            }
            Step::Running => {}
            Step::Stopped => return Err(stopped(&transfer, position)),
        }
    }
}

/// One report for each top-level item.
pub(super) fn saved(position: u64, paths: Vec<String>, already: bool) -> Vec<Report> {
    let report = |path| Report::Saved {
        position,
        path,
        already,
    };
    paths.into_iter().map(report).collect()
}

/// The chosen or the newest transfer. With `--wait`, it may still have to arrive.
async fn find(
    group: &OpenGroup<'_>,
    position: Option<u64>,
    limit: &mut Limit,
) -> Result<MessageView, Failure> {
    let stored = async || match position {
        Some(position) => message_at(group, position).await,
        None => Ok(newest_first(group, 1, MessageView::is_incoming)
            .await?
            .pop()),
    };
    let missing = |exit| match position {
        Some(_) if exit == Exit::Group => unknown(),
        _ => Failure::new("transfer-none", exit),
    };
    let is_known = position.is_some() && stored().await?.is_some();
    tokio::select! {
        fetched = fetch_messages(group), if !is_known => fetched?,
        // The inbox may hold the message's deletion, or its sender's removal.
        freshness = group.read_inbox(), if is_known => freshness.map(drop)?,
        () = &mut limit.interrupt => return Err(cancelled()),
    }
    let mut error = None;
    loop {
        // In this order, so that files that came before the group's end are found.
        let view = group.view().await?;
        track_connection(&view, &mut error);
        if let Some(message) = stored().await? {
            return Ok(message);
        } else if limit.deadline.is_none() {
            return Err(missing(Exit::Group).with_cause(error));
        }
        check_not_ended(&view)?;
        tokio::select! {
            event = group.next_event() => if matches!(event, Event::Resync) {
                group.receive().await?;
            },
            exit = limit.reached(None) => {
                return Err(if exit == Exit::Interrupted { cancelled() } else { missing(exit).with_cause(error) });
            }
        }
    }
}

/// The folder to save into, by its canonical path, so that a later run recognises it.
pub(super) struct Folder(pub(super) PathBuf);

impl Folder {
    pub(super) fn create(path: &Path) -> Result<Self, Failure> {
        let failure =
            |reason| Failure::from(Error::new(ErrorCode::FileNotSaved).with_reason(reason));
        let unicode = |path: &Path| {
            path.to_str()
                .map(drop)
                .ok_or_else(|| failure("nameNotUnicode"))
        };
        unicode(path)?;
        let created = std::fs::create_dir_all(path).and_then(|()| path.canonicalize());
        let created = created.map_err(|error| {
            let error = match error.kind() {
                io::ErrorKind::AlreadyExists => io::ErrorKind::NotADirectory.into(),
                _ => error,
            };
            let failure = failure("").with("system", error.to_string());
            failure.with("path", path.to_string_lossy())
        })?;
        unicode(&created).map(|()| Self(created))
    }
}
