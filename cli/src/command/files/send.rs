//! `send --file`: queues files, and waits until the relay has all of them.

use std::path::{Path, PathBuf};
use std::time::Duration;

use sealpost_client::rpc::{Access, CallerFiles, Spool};
use sealpost_client::view::{self, FileSource, TransferState, TransferView};
use sealpost_client::{Error, ErrorCode};
use serde_json::json;
use tokio::time::timeout;

use super::follow::{Limit, follow, is_running};
use crate::arguments::{Send, is_stream};
use crate::command::backup::cancelled;
use crate::command::send::{
    check_recipients, deadline, note_held, print_queued, reply_position, stays_here,
    wait_for_confirmation, wait_for_relay, wait_until_left,
};
use crate::failure::{Exit, Failure};
use crate::input;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;

/// How long a signal may trail the end of the input. Ctrl+C also ends the program that writes
/// into a pipe, and what that wrote so far must not be sent as if it were whole.
const SIGNAL_DELAY: Duration = Duration::from_millis(20);

pub(in crate::command) async fn run(cli: &Invocation, args: &Send) -> Result<(), Failure> {
    let attachments = &args.attachments;
    check_usage(args)?;
    let caption = match caption_argument(args) {
        None | Some("") => String::new(),
        Some(text) => input::message(text)?,
    };
    let spool = view::new_client_id();
    let source = |path: &PathBuf| match (&attachments.name, is_stream(path)) {
        (Some(name), true) => {
            let (spool, name) = (spool.clone(), name.clone());
            Ok(FileSource::Spooled { spool, name })
        }
        _ => resolve(path).map(|path| FileSource::Path { path: path.into() }),
    };
    let items = attachments.paths().map(source);
    let items: Vec<_> = items.collect::<Result<_, _>>()?;
    let group = cli.group(args.group.group.as_ref()).await?;
    if args.reply.is_some() {
        // The message that it answers may still be on the relay.
        group.read_inbox().await?;
    }
    let is_for_own_phones = check_recipients(&group, args).await?;
    let files = view::SendTransfer {
        group: group.id.clone(),
        items,
        caption,
        remove_location: attachments.remove_location,
        id: Some(view::new_client_id()),
        reply_to: None,
        skip_unreadable: attachments.skip_unreadable,
    };
    let paths = attachments.paths().filter(|path| !is_stream(path));
    let paths = paths.map(|path| resolve(path)).collect::<Result<_, _>>()?;
    let caller = CallerFiles(group.api);
    let (sent, mut limit) = match caller.is_out_of_reach(paths, Access::Read).await? {
        true => queue_directly(&group, args, files).await?,
        false => queue_by_holder(&group, args, files, &spool).await?,
    };
    let outbox = print_queued(&group, [sent.id.clone()]).await?;
    if sent.skipped > 0 {
        let fields = json!({ "count": sent.skipped });
        cli.output.note("files-skipped", &fields);
    }
    super::changes::note(&group, sent.position).await?;
    if outbox.is_held {
        note_missing_copy(&group, sent.position).await;
        return note_held(args.wait, cli.output);
    }
    let uploaded = wait_for_upload(&group, sent.position, &mut limit).await;
    note_missing_copy(&group, sent.position).await;
    uploaded?;
    if stays_here(&group, args, &outbox, is_for_own_phones) {
        return Ok(());
    }
    wait_for_offer(&group, sent.id.clone(), &mut limit).await?;
    if let Some(until) = limit.deadline.filter(|_| args.left) {
        wait_until_left(&group, &sent.id, until, &mut limit.interrupt).await?;
    }
    match limit.deadline.filter(|_| args.delivered) {
        Some(until) => {
            wait_for_confirmation(&group, &sent.id, true, until, &mut limit.interrupt).await
        }
        None => Ok(()),
    }
}

/// Whatever holds it up, an upload that goes on by itself counts as a timeout. After any other exit
/// status, a script would send the files again.
async fn wait_for_upload(
    group: &OpenGroup<'_>,
    position: u64,
    limit: &mut Limit,
) -> Result<(), Failure> {
    let is_done = |transfer: &TransferView| transfer.state == TransferState::Done;
    let Err(mut failure) = follow(group, position, limit, is_done).await else {
        return Ok(());
    };
    if failure.exit != Exit::Interrupted
        && let Ok(transfer) = group.api.file_status(group.at(position)).await
        && (is_running(transfer.state) || is_done(&transfer))
    {
        failure.exit = Exit::TimedOut;
    }
    Err(failure)
}

/// Tells the user to keep the originals, if the command ends before the profile has a copy of them.
async fn note_missing_copy(group: &OpenGroup<'_>, position: u64) {
    if let Ok(transfer) = group.api.file_status(group.at(position)).await
        && !transfer.is_kept
        && transfer.state != TransferState::Failed
    {
        let fields = json!({ "position": position, "state": transfer.state });
        group.output.note("keep-originals", &fields);
    }
}

/// Lets the holder read the files. Also returns the limit, which starts once the input has ended.
async fn queue_by_holder(
    group: &OpenGroup<'_>,
    args: &Send,
    mut files: view::SendTransfer,
    spool: &str,
) -> Result<(view::SentFiles, Limit), Failure> {
    if args.attachments.inputs() > 0 {
        check_early(group, args).await?;
        read_input(async |offset, piece| Ok(group.api.spool_bytes(spool, offset, piece).await?))
            .await?;
    }
    group.prepare_to_write().await?;
    let limit = Limit::new(args.wait);
    files.reply_to = reply_position(group, args).await?;
    let sent = if args.to.is_empty() {
        group.api.send_transfer(files).await?
    } else {
        let addressed = view::SendTransferTo {
            transfer: files,
            to: args.to.clone(),
        };
        group.api.send_transfer_to(addressed).await?
    };
    Ok((sent, limit))
}

/// Like [`queue_by_holder`], but this command reads the files, because the holder can't reach them.
async fn queue_directly(
    group: &OpenGroup<'_>,
    args: &Send,
    mut files: view::SendTransfer,
) -> Result<(view::SentFiles, Limit), Failure> {
    check_early(group, args).await?;
    let mut input = None;
    if args.attachments.inputs() > 0 {
        let no_room = |error| Failure::new("scratch", Exit::Data).with_system(&error);
        let spool = input.insert(Spool::new(std::env::temp_dir()).map_err(no_room)?);
        read_input(async |_, piece| spool.append(piece).map_err(no_room)).await?;
    }
    group.prepare_to_write().await?;
    let mut limit = Limit::new(args.wait);
    files.reply_to = reply_position(group, args).await?;
    let to = Some(args.to.clone()).filter(|to| !to.is_empty());
    let sent = CallerFiles(group.api).send(files, to, input, &mut limit.interrupt);
    Ok((sent.await?.ok_or_else(cancelled)?, limit))
}

/// Fails before a long input is read if the relay takes no files. Files for this computer's own
/// phone need no relay, so with `--to` the send checks that.
async fn check_early(group: &OpenGroup<'_>, args: &Send) -> Result<(), Error> {
    match args.to.is_empty() {
        true => group.api.check_files(group.args()).await,
        false => Ok(()),
    }
}

/// Waits for the message that announces an upload, as for a text.
pub(super) async fn wait_for_offer(
    group: &OpenGroup<'_>,
    message_id: String,
    limit: &mut Limit,
) -> Result<(), Failure> {
    let until = limit.deadline.unwrap_or_else(|| deadline(None));
    let wait = (limit.wait_s, until);
    wait_for_relay(group, message_id, wait, &mut limit.interrupt).await
}

fn caption_argument(args: &Send) -> Option<&str> {
    args.attachments.caption.as_deref().or(args.text.as_deref())
}

fn check_usage(args: &Send) -> Result<(), Failure> {
    let inputs = args.attachments.inputs();
    let has_name = args.attachments.name.is_some();
    let problem = if inputs + usize::from(caption_argument(args) == Some("-")) > 1 {
        "usage-input-twice"
    } else if inputs == 1 && !has_name {
        "usage-name-needed"
    } else if inputs == 0 && has_name {
        "usage-name-unused"
    } else if is_caption_second_match(args) {
        "usage-caption-is-file"
    } else {
        return Ok(());
    };
    let cause = crate::texts::text(problem, &json!({ "path": args.text }));
    Err(Failure::new("usage", Exit::Usage).with("cause", cause))
}

/// Whether the positional caption looks like the second match of a pattern, as in `--file *.pdf`:
/// it names a file that isn't sent, with the folder and the extension of one that is.
fn is_caption_second_match(args: &Send) -> bool {
    let absolute = |path: &Path| std::path::absolute(path).ok().filter(|_| !is_stream(path));
    let Some(caption) = args.text.as_deref().map(Path::new).and_then(absolute) else {
        return false;
    };
    let paths = args.attachments.paths().map(PathBuf::as_path);
    let sent: Vec<PathBuf> = paths.filter_map(absolute).collect();
    let is_sibling = |path: &PathBuf| {
        path.parent() == caption.parent()
            && path.extension() == caption.extension()
            && path.is_file()
    };
    !sent.contains(&caption) && sent.iter().any(is_sibling) && caption.is_file()
}

/// The path as another process finds it. That has another working folder, and its own
/// `/dev/stdin` and `/dev/fd`.
pub(in crate::command) fn resolve(path: &Path) -> Result<PathBuf, Failure> {
    let unusable = |kind: &str| {
        let error = Error::new(ErrorCode::FileSourceUnusable).with_word("kind", kind);
        Failure::from(error.with_reason(kind)).with("path", path.to_string_lossy())
    };
    let absolute = std::path::absolute(path).map_err(|_| unusable("missing"))?;
    let is_own = ["/dev/stdin", "/dev/fd", "/proc/self"].map(|own| absolute.starts_with(own));
    match is_own.contains(&true) {
        true => absolute.canonicalize().map_err(|_| unusable("notAFile")),
        false => Ok(absolute),
    }
}

/// Passes the whole input to `keep`, in pieces with their offsets.
async fn read_input(
    mut keep: impl AsyncFnMut(u64, &[u8]) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let mut limit = Limit::new(None);
    let mut pieces = input::read_pieces(PathBuf::from("-"));
    let mut offset = 0;
    loop {
        let piece = tokio::select! {
            biased;
            () = &mut limit.interrupt => return Err(cancelled()),
            piece = pieces.recv() => piece.ok_or_else(cancelled)?,
        };
        let piece = piece.map_err(|error| input::unreadable(&error))?;
        keep(offset, &piece).await?;
        offset += piece.len() as u64;
        if piece.len() < input::PIECE_BYTES {
            let signal = timeout(SIGNAL_DELAY, &mut limit.interrupt).await;
            return signal.map_or(Ok(()), |()| Err(cancelled()));
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::arguments::{Arguments, Command};

    /// Returns the number of items and the caption, or `None` for a usage error. A word that starts
    /// with `./` is a path in a folder that has `a.pdf`, `b.pdf`, `b.txt` and `old/b.pdf`.
    fn read(line: &str) -> Option<(usize, String)> {
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("old")).unwrap();
        for name in ["a.pdf", "b.pdf", "b.txt", "old/b.pdf"] {
            std::fs::write(folder.path().join(name), name).unwrap();
        }
        let root = format!("{}/", folder.path().display());
        let words = ["sealpost", "send"]
            .into_iter()
            .chain(line.split_whitespace());
        let parsed = Arguments::try_parse_from(words.map(|word| word.replace("./", &root)));
        let Command::Send(args) = parsed.ok()?.command else {
            panic!("{line} changed the command");
        };
        if let Err(failure) = check_usage(&args) {
            assert!(failure.code == "usage" && failure.exit == Exit::Usage);
            return None;
        }
        let caption = caption_argument(&args).unwrap_or_default();
        Some((
            args.attachments.paths().count(),
            caption.replace(&root, "./"),
        ))
    }

    #[test]
    fn arguments_that_are_missing_or_ambiguous_are_a_usage_error() {
        for line in [
            "",
            "--caption without-files",
            "--file -",
            "--file - --name a -",
            "--files - --name a --caption -",
            "--file ./a.pdf --name a",
            "--file ./a.pdf ./b.pdf",
            "--file ./a.pdf one --caption two",
        ] {
            assert_eq!(read(line), None, "{line}");
        }
    }

    #[test]
    fn caption_may_name_any_file_but_a_second_match() {
        for (line, items) in [
            ("--file ./a.pdf ./a.pdf", 1),
            ("--file ./a.pdf ./missing.pdf", 1),
            ("--file ./a.pdf ./b.txt", 1),
            ("--file ./a.pdf ./old/b.pdf", 1),
            ("--file ./a.pdf --caption ./b.pdf", 1),
            ("--files ./a.pdf ./b.pdf --caption Both", 2),
            ("--files ./a.pdf ./b.pdf --file ./old All", 3),
        ] {
            let caption = line.rsplit(' ').next().unwrap().to_owned();
            assert_eq!(read(line), Some((items, caption)), "{line}");
        }
    }
}
