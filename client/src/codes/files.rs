//! Offers and accepts files through a short code. They take the place of a text in either direction.

use std::path::PathBuf;

use sealpost_engine::transfer::Item;
use sealpost_engine::transfer::by_code::Payload;

use super::exchange::CodeRequest;
use super::{Codes, Which, is_offer_open};
use crate::error::{Error, ErrorCode, destination_not_unicode};
use crate::groups::{absolute, into_folder};
use crate::runtime::blocking;
use crate::view::{ReceivedByCode, SendByCode, TakeCode};

impl Codes {
    pub(crate) async fn send_paths(&self, args: SendByCode) -> Result<(), Error> {
        let item = |path| absolute(path).map(Item::unpatched);
        let items = args.paths.into_iter().map(item);
        let items = items.collect::<Result<_, _>>()?;
        self.send_items(items, false, args.relay.as_deref()).await
    }

    /// Makes a code for files, which are read only once the recipient has accepted them.
    ///
    /// # Errors
    ///
    /// `file-source-unusable`, `closed` while locked, and those of [`Self::offer`].
    pub(crate) async fn send_items(
        &self,
        items: Vec<Item>,
        skips_unreadable: bool,
        relay: Option<&str>,
    ) -> Result<(), Error> {
        let payload = blocking(move || Payload::scan(items, skips_unreadable)).await??;
        self.context.opened()?;
        self.offer(relay, CodeRequest::Offer(payload.into())).await
    }

    /// Waits for a text or an offer of files. Fails with `closed` while the app is locked.
    pub(crate) async fn receive_any(&self, args: TakeCode) -> Result<ReceivedByCode, Error> {
        self.context.opened()?;
        self.receive(&args, CodeRequest::TakeAny).await
    }

    /// Accepts the open offer, and starts to save it in `folder`.
    ///
    /// # Errors
    ///
    /// `file-not-saved`. If no offer is open, the reason for its end, or else `code-cancelled`.
    pub(crate) fn accept(&self, folder: PathBuf) -> Result<(), Error> {
        let folder = absolute(folder)?;
        folder.to_str().ok_or_else(destination_not_unicode)?;
        let state = self.state();
        let taken = state.codes.get(&Which::TextTaken);
        let exchange = &taken.ok_or(ErrorCode::CodeCancelled)?.exchange;
        let status = exchange.status();
        if !is_offer_open(&status) {
            let end = Error::of_exchange(&status);
            return Err(end.unwrap_or_else(|| ErrorCode::CodeCancelled.into()));
        }
        exchange.accept(into_folder(folder));
        Ok(())
    }

    /// Where the accepted file or folder was saved.
    pub(crate) fn saved(&self) -> Option<PathBuf> {
        let (is_locked, state) = (self.is_locked(), self.state());
        let taken = state.visible(Which::TextTaken, is_locked)?;
        taken.exchange.status().files?.saved
    }

    /// Returns how a transfer of files has ended, once.
    pub(crate) fn take_outcome(&self, which: Which) -> Option<Result<(), Error>> {
        let mut state = self.state();
        let one = state.codes.get_mut(&which)?;
        let has_ended = one.has_files() && !one.goes_on();
        if !has_ended || std::mem::replace(&mut one.is_outcome_taken, true) {
            return None;
        }
        let failure = one.failure.clone();
        let failure = failure.or_else(|| Error::of_exchange(&one.status.borrow()));
        Some(failure.map_or(Ok(()), Err))
    }
}
