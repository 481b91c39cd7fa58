//! Turns attachments into messages, or into an offer under a short code.

use std::sync::Arc;

use rand_core::Rng as _;
use sealpost_engine::system_rng;
use sealpost_engine::transfer::{Item, Outgoing, SendOptions};
use sealpost_protocol::addressing::Addressing;

use super::{Held, SEARCHED_FOLDER_BYTES_MAX, Source};
use crate::context::Context;
use crate::error::{Error, ErrorCode, write_error};
use crate::media::photo::{self, Locations};
use crate::runtime::blocking;
use crate::window::WindowSession;
use crate::window::view::{SendAttachments, SendAttachmentsByCode, SentAttachments};

/// The attachments of one message, with their ids.
type Batch = Vec<(u32, Held)>;

impl WindowSession {
    /// Sends each image as a message of its own, then everything else as one. The first message
    /// has the caption, and answers the one at `args.reply_to`. All of them go to the same devices.
    ///
    /// # Errors
    ///
    /// `attachment-unknown`, `message-empty`, `member-unknown`. The errors of sending are in the answer.
    pub(in crate::window) async fn send_held(
        &self,
        args: SendAttachments,
    ) -> Result<SentAttachments, Error> {
        // A second click waits here, and then finds its attachments gone.
        let _sending = self.sending.lock().await;
        let held = |id: &u32| Ok((*id, self.state().attachments.get(*id)?));
        let sources: Batch = args.ids.iter().map(held).collect::<Result<_, Error>>()?;
        if sources.is_empty() {
            return Err(ErrorCode::MessageEmpty.into());
        }
        // Only the first message is a reply, so the others can't inherit its addressees.
        let (to, reply_to) = (args.to.as_deref(), args.reply_to);
        let to = self.client.address(&args.group, to, reply_to).await?;
        let mut outcome = SentAttachments::default();
        for batch in blocking(move || batches(sources)).await? {
            let (ids, sources): (Vec<u32>, Vec<Held>) = batch.into_iter().unzip();
            let (caption, reply_to) = match outcome.sent.is_empty() {
                true => (args.caption.as_str(), reply_to),
                false => ("", None),
            };
            outcome.error = self
                .send_batch(&args, sources, caption, reply_to, to.clone())
                .await
                .err();
            if outcome.error.is_some() {
                break;
            }
            self.state().attachments.remove(&ids);
            outcome.sent.extend(ids);
        }
        Ok(outcome)
    }

    /// # Errors
    ///
    /// `attachment-unknown`, and those of `send_by_code`.
    pub(in crate::window) async fn send_held_by_code(
        &self,
        args: SendAttachmentsByCode,
    ) -> Result<(), Error> {
        let held = |id: &u32| self.state().attachments.get(*id);
        let sources: Vec<Held> = args.ids.iter().map(held).collect::<Result<_, _>>()?;
        let skips_unreadable = sources.iter().any(|held| held.skips_unreadable);
        let (context, keep_location) = (Arc::clone(&self.context), args.keep_location);
        let items = blocking(move || -> Result<Vec<Item>, Error> {
            let item = |source: Source| source.into_item(&context, keep_location, skips_unreadable);
            sources
                .into_iter()
                .map(Held::into_source)
                .map(item)
                .collect()
        });
        let (items, relay) = (items.await??, args.relay.as_deref());
        let codes = &self.client.codes;
        codes.send_items(items, skips_unreadable, relay).await
    }

    async fn send_batch(
        &self,
        args: &SendAttachments,
        sources: Vec<Held>,
        caption: &str,
        reply_to: Option<u64>,
        to: Addressing,
    ) -> Result<(), Error> {
        let (client, keep_location) = (Arc::clone(&self.client), args.keep_location);
        let skips_unreadable = sources.iter().any(|held| held.skips_unreadable);
        let options = SendOptions::new(reply_to).skipping_unreadable(skips_unreadable);
        let (thumbnail, items) = blocking(move || {
            let sources = Vec::from_iter(sources.into_iter().map(Held::into_source));
            // Not the preview's thumbnail: the user may have edited the image since.
            let thumbnail = match sources.as_slice() {
                [only] => only.thumbnail(),
                _ => None,
            };
            let item =
                |source: Source| source.into_item(&client.context, keep_location, skips_unreadable);
            let items: Result<Vec<Item>, Error> = sources.into_iter().map(item).collect();
            (thumbnail, items)
        })
        .await?;
        let mut id = [0; 16];
        system_rng().fill_bytes(&mut id);
        let outgoing = Outgoing {
            id,
            items: items?,
            caption: caption.to_owned(),
            thumbnail,
        };
        let group = self.client.groups.get(&args.group)?;
        let sent = group.files.send_outgoing(outgoing, options, to);
        sent.await.map(drop)
    }
}

impl Source {
    fn is_image(&self) -> bool {
        match self {
            Self::Path(path) => photo::is_image_file(path),
            Self::Memory { bytes, .. } => photo::is_image(bytes),
        }
    }

    fn into_item(
        self,
        context: &Context,
        keep_location: bool,
        skips_unreadable: bool,
    ) -> Result<Item, Error> {
        match self {
            Self::Path(path) if keep_location => Ok(Item::unpatched(path)),
            Self::Path(path) => {
                Ok(
                    Locations::search(&path, SEARCHED_FOLDER_BYTES_MAX, skips_unreadable)?
                        .into_item(),
                )
            }
            Self::Memory { name, bytes } => {
                let mut spool = context.new_spool()?;
                let appended = match keep_location {
                    true => spool.append(&bytes),
                    false => spool.append(&photo::location::erased(&bytes)),
                };
                appended.map_err(write_error)?;
                Ok(Item::Spooled { name, spool })
            }
        }
    }
}

fn batches(sources: Batch) -> Vec<Batch> {
    let (images, others): (Batch, Batch) = sources
        .into_iter()
        .partition(|(_, held)| held.clone().into_source().is_image());
    let mut batches = Vec::from_iter(images.into_iter().map(|image| vec![image]));
    batches.extend((!others.is_empty()).then_some(others));
    batches
}
