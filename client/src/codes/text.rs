//! Sends and receives a text through a short code. The peer may be any Magic Wormhole client.
//!
//! The text is never stored. A received text is acknowledged only after it has been shown.

use sealpost_engine::core::hand_over::{Contents, Parcel};
use sealpost_engine::core::wormhole::timing::CODE_LIFE_MS;
use sealpost_protocol::wormhole::WormholeCode;
use zeroize::Zeroizing;

use super::{Codes, Taken, WaitedFor, Which, read_place};
use crate::error::{Error, ErrorCode};
use crate::view::{ReceivedText, SendText, TakeCode};

impl Codes {
    /// Makes a code for a text.
    ///
    /// # Errors
    ///
    /// `message-empty`, `code-text-too-large`, `code-relay-invalid`, `code-door-closed`, and what
    /// keeps the relay's web port from opening.
    pub(crate) async fn send_text(&self, args: SendText) -> Result<(), Error> {
        if args.text.is_empty() {
            return Err(ErrorCode::MessageEmpty.into());
        }
        let parcel = Parcel::Text(Zeroizing::new(args.text.clone()));
        if parcel.is_too_large() {
            return Err(ErrorCode::CodeTextTooLarge.into());
        }
        let _lifecycle = self.context.lifecycle.lock().await;
        let place = match &args.relay {
            Some(typed) => read_place(typed)?,
            None => self.code_place_here()?,
        };

        let until_ms = self.context.now_ms().saturating_add(CODE_LIFE_MS);
        self.give(Which::TextGiven, place, None, until_ms, parcel);
        Ok(())
    }

    /// Takes the text that a code stands for. The other side is told once it is shown:
    /// [`Self::text_shown`].
    ///
    /// # Errors
    ///
    /// `code-invalid`, `code-relay-invalid`, and each way in which it can come to nothing.
    pub(crate) async fn receive_text(&self, args: TakeCode) -> Result<ReceivedText, Error> {
        let code = WormholeCode::read_any(&args.code)?.code;
        let place = read_place(&args.relay)?;
        let taken = self.take(Which::TextTaken, place, code, Contents::Text);
        let Taken { parcel, .. } = taken.await?;
        let text = parcel.text().to_owned();
        Ok(ReceivedText { text })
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
