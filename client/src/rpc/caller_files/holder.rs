//! The holder's side.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::transfer::{FinishedSave, ForCaller, Item, Outgoing, Packed, Transfers};

use super::methods::{
    DESCRIBE_FILES, INSPECT_PATHS, InspectPaths, PackedThumbnail, READ_SAVES, RECORD_SAVE,
    RecordSave, SAVE_WITH_UMASK, SEND_PACKED, SaveWithUmask, SendPacked,
};
use crate::api::session::Session;
use crate::api::{Command, prepare};
use crate::error::{Error, ErrorCode, spool_lost};
use crate::runtime::blocking;
use crate::view::{MessageIn, SentFiles, read_client_id};

/// Returns the command for one of the methods between a caller and the holder.
pub(in crate::rpc) fn command(method: &str) -> Option<Command<Session>> {
    Some(match method {
        INSPECT_PATHS => {
            |_, params| prepare(params, |args: InspectPaths| blocking(|| args.answer()))
        }
        SAVE_WITH_UMASK => |session, params| prepare(params, |args| save(session, args)),
        DESCRIBE_FILES => |session, params| prepare(params, |args| describe(session, args)),
        READ_SAVES => |session, params| prepare(params, |args| read_saves(session, args)),
        RECORD_SAVE => |session, params| prepare(params, |args| record_save(session, args)),
        SEND_PACKED => |session, params| prepare(params, |args| send_packed(session, args)),
        _ => return None,
    })
}

async fn transfers(session: &Session, group: &str) -> Result<Transfers, Error> {
    session.client.groups.ensure_open(group).await?;
    session.client.groups.transfers(group)
}

async fn save(session: &Session, args: SaveWithUmask) -> Result<(), Error> {
    let groups = &session.client.groups;
    groups.ensure_open(&args.save.group).await?;
    let group = groups.get(&args.save.group)?;
    group.files.save_with_umask(args.save, args.umask).await
}

async fn describe(session: &Session, args: MessageIn) -> Result<String, Error> {
    let transfers = ForCaller(transfers(session, &args.group).await?);
    Ok(STANDARD.encode(transfers.describe(args.position).await?))
}

async fn read_saves(session: &Session, args: MessageIn) -> Result<Vec<FinishedSave>, Error> {
    let transfers = transfers(session, &args.group).await?;
    Ok(transfers.finished_saves(args.position).await?)
}

async fn record_save(session: &Session, args: RecordSave) -> Result<(), Error> {
    let transfers = ForCaller(transfers(session, &args.message.group).await?);
    let recorded = transfers.record_save(args.message.position, args.save, args.changes);
    Ok(recorded.await?)
}

async fn send_packed(session: &Session, args: SendPacked) -> Result<SentFiles, Error> {
    let (groups, spools) = (&session.client.groups, session.spools.clone());
    groups.wait_for_inbox(&args.group).await?;
    let (client, to) = (&session.client, args.to.as_deref());
    let to = client.address(&args.group, to, args.reply_to).await?;
    // A repeated call has no spool. The engine then returns the earlier result, if there is one.
    let (name, spool) = (String::new(), args.spool);
    let spool = blocking(move || spools.take(&spool)).await??;
    let outgoing = Outgoing {
        id: read_client_id(&args.id)?,
        items: Vec::from_iter(spool.map(|spool| Item::Spooled { name, spool })),
        caption: args.caption,
        thumbnail: args.thumbnail.and_then(PackedThumbnail::decode),
    };
    let (group, options) = (groups.get(&args.group)?, Packed::options(args.reply_to));
    match group.files.send_outgoing(outgoing, options, to).await {
        Err(error) if error.code == ErrorCode::FileSourceUnusable => Err(spool_lost()),
        sent => sent,
    }
}
