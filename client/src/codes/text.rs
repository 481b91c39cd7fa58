//! Sends and receives a text through a short code. The peer may be any Magic Wormhole client.
//!
//! The text is never stored. A received text is acknowledged only after it has been shown. Files
//! start in the same way, through [`Codes::offer`] and [`Codes::receive`].

use sealpost_protocol::wormhole::WormholeCode;

use super::shared_address::for_other_side;
use super::{CodeRequest, Codes, WaitedFor, Which, link, read_place};
use crate::error::{Error, ErrorCode};
use crate::view::{ReceivedByCode, ReceivedText, SendText, TakeCode};

/// A recipient's name for the embedded relay. No address contains a space.
const HERE: &str = "this computer";

impl Codes {
    /// Makes a code for a text.
    ///
    /// # Errors
    ///
    /// `message-empty`, `code-text-too-large`, and those of [`Self::offer`].
    pub(crate) async fn send_text(&self, args: SendText) -> Result<(), Error> {
        if args.text.is_empty() {
            return Err(ErrorCode::MessageEmpty.into());
        }
        let request = CodeRequest::text(args.text.clone())?;
        self.offer(args.relay.as_deref(), request).await
    }

    /// Starts to send at `relay`, or else at the relay on this computer.
    ///
    /// # Errors
    ///
    /// `code-relay-invalid`, `code-door-closed`, what keeps the relay's web port from opening, and
    /// those of [`Self::check_ready`].
    pub(super) async fn offer(
        &self,
        relay: Option<&str>,
        request: CodeRequest,
    ) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.check_ready(Which::TextGiven)?;
        let place = match relay {
            Some(typed) => {
                let mut place = read_place(typed)?;
                place.told = for_other_side(&place.server).await.unwrap_or(place.told);
                place
            }
            None => {
                self.relay.wait_for_address().await;
                self.code_place_here()?
            }
        };
        self.hand_over(Which::TextGiven, place, None, self.expiry_ms(), request);
        Ok(())
    }

    /// Like [`Self::receive`], but refuses files.
    pub(crate) async fn receive_text(&self, args: TakeCode) -> Result<ReceivedText, Error> {
        let text = self
            .receive(&args, CodeRequest::TakeText)
            .await?
            .text
            .take();
        let text = text.ok_or(ErrorCode::CodeNotAText)?;
        Ok(ReceivedText { text })
    }

    /// Waits for what a code stands for. The other side gets its answer from [`Self::text_shown`]
    /// or [`Self::accept`].
    ///
    /// # Errors
    ///
    /// `code-invalid`, those of [`Self::offer`], and the exchange's own.
    pub(super) async fn receive(
        &self,
        args: &TakeCode,
        request: fn(WormholeCode) -> CodeRequest,
    ) -> Result<ReceivedByCode, Error> {
        let code = link::read_code(&args.code)?;
        let waited_for = {
            let _lifecycle = self.context.lifecycle.lock().await;
            let place = match args.relay.as_str() {
                HERE => self.code_place_here()?,
                typed => read_place(typed)?,
            };
            self.check_ready(Which::TextTaken)?;
            self.hand_over(
                Which::TextTaken,
                place,
                None,
                self.expiry_ms(),
                request(code),
            )
        };
        let parcel = self.arrival(Which::TextTaken, &waited_for).await?;
        let text = parcel.map(|parcel| parcel.text().to_owned());
        Ok(ReceivedByCode { text })
    }

    /// Fails if this direction has unfinished files. The caller holds the lifecycle lock.
    fn check_ready(&self, which: Which) -> Result<(), Error> {
        match self.state().codes.get(&which) {
            Some(one) if one.has_files() && one.goes_on() => {
                Err(Error::new(ErrorCode::NotAvailable).with_reason("codeBusy"))
            }
            _ => Ok(()),
        }
    }

    /// The text is on the screen: the other side is told.
    pub(crate) async fn text_shown(&self) -> Result<(), Error> {
        let taken = self.state().codes.get(&Which::TextTaken).map(WaitedFor::of);
        if let Some(taken) = taken {
            let _ = self.confirm_taken(Which::TextTaken, &taken).await;
        }
        Ok(())
    }
}
