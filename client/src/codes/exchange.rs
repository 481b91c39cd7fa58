//! One exchange by a short code. It needs no profile, so the command line runs one directly.

use std::path::PathBuf;
use std::sync::Arc;

use sealpost_engine::clock::{Clock, SystemClock};
use sealpost_engine::link::LinkFailure;
use sealpost_engine::transfer::Item;
use sealpost_engine::transfer::by_code::{Exchange, Payload, Server};
use sealpost_engine::wormhole::hand_over::{Contents, Parcel, Stage};
use sealpost_protocol::wormhole::WormholeCode;
use zeroize::Zeroizing;

use crate::error::{Error, ErrorCode};
use crate::groups::into_folder;
use crate::view::CodeFiles;

/// What this side of an exchange gives, or what it takes for a code.
pub enum CodeRequest {
    /// Gives a text or an invitation.
    Give(Parcel),
    /// Offers files, which are read only once the recipient has accepted them.
    Offer(Box<Payload>),
    /// Takes an invitation.
    TakeInvitation(WormholeCode),
    /// Takes a text, and refuses files.
    TakeText(WormholeCode),
    /// Takes a text or an offer of files.
    TakeAny(WormholeCode),
}

impl CodeRequest {
    /// Gives a text. Fails with `code-text-too-large`.
    pub fn text(text: String) -> Result<Self, Error> {
        let parcel = Parcel::Text(Zeroizing::new(text));
        match parcel.is_too_large() {
            true => Err(ErrorCode::CodeTextTooLarge.into()),
            false => Ok(Self::Give(parcel)),
        }
    }

    /// Gives an invitation's link.
    pub fn invitation(link: &str) -> Self {
        Self::Give(Parcel::Invitation(Zeroizing::new(link.to_owned())))
    }

    /// Lists the files and folders to offer. This blocks, and fails with `file-source-unusable`.
    pub fn files(paths: Vec<PathBuf>, skips_unreadable: bool) -> Result<Self, Error> {
        let items = paths.into_iter().map(Item::unpatched).collect();
        Ok(Self::Offer(Payload::scan(items, skips_unreadable)?.into()))
    }

    pub(super) fn begin(self, server: Server, life_ms: u64, clock: Arc<dyn Clock>) -> Exchange {
        let (mailbox, life_ms) = (server.mailbox().clone(), Some(life_ms));
        match self {
            Self::Give(parcel) => Exchange::give(parcel, mailbox, life_ms, clock),
            Self::Offer(payload) => Exchange::send(*payload, server, life_ms, clock),
            Self::TakeInvitation(code) => {
                Exchange::take(Contents::Invitation, code, mailbox, life_ms, clock)
            }
            Self::TakeText(code) => Exchange::take(Contents::Text, code, mailbox, life_ms, clock),
            Self::TakeAny(code) => Exchange::receive(code, server, life_ms, clock),
        }
    }
}

/// An exchange that its caller follows step by step.
pub struct CodeExchange {
    exchange: Exchange,
    server: Server,
    gives: bool,
    trouble: Option<LinkFailure>,
}

/// Where an exchange stands.
pub struct CodeProgress {
    /// The code to pass on, if this side gives.
    pub code: Option<Zeroizing<String>>,
    /// Whether the relay was reached, and nobody else has come with the code's number.
    pub is_waiting: bool,
    /// Whether the other side has proved that it knows the code, and the contents are on their way.
    pub is_passing: bool,
    /// The text or invitation that has arrived, until [`CodeExchange::keep`] confirms it.
    pub arrived: Option<Zeroizing<String>>,
    /// The files that are offered or transferred.
    pub files: Option<CodeFiles>,
    /// A new reason why the relay isn't reached, while the exchange keeps trying.
    pub new_trouble: Option<Error>,
    /// Why the relay ended the exchange. This takes precedence over `failure`.
    pub relay_failure: Option<Error>,
    /// Why the exchange failed.
    pub failure: Option<Error>,
    /// Whether the exchange has ended.
    pub is_over: bool,
}

impl CodeExchange {
    /// Starts an exchange whose code is valid for `life_ms`.
    pub fn begin(request: CodeRequest, server: Server, life_ms: u64) -> Self {
        Self {
            gives: matches!(request, CodeRequest::Give(_) | CodeRequest::Offer(_)),
            exchange: request.begin(server.clone(), life_ms, Arc::new(SystemClock)),
            server,
            trouble: None,
        }
    }

    /// Waits for the next change. Cancel safe. Fails with `code-cancelled` after the last one.
    pub async fn changed(&mut self) -> Result<CodeProgress, Error> {
        let status = self.exchange.changed().await;
        let status = status.ok_or(ErrorCode::CodeCancelled)?;
        let (standing, is_over) = (&status.standing, status.standing.end().is_some());
        let is_new = std::mem::replace(&mut self.trouble, standing.trouble) != standing.trouble;
        let unreached = |failure| Error::from(failure).at_web_port(self.server.mailbox());
        let code = standing.code.as_ref().filter(|_| self.gives);
        Ok(CodeProgress {
            code: code.map(WormholeCode::to_text),
            is_waiting: standing.stage == Stage::Waiting,
            is_passing: standing.stage == Stage::Passing,
            arrived: standing
                .arrived
                .as_ref()
                .map(|parcel| parcel.text().to_owned().into()),
            files: CodeFiles::of(&status, self.gives),
            new_trouble: standing
                .trouble
                .filter(|_| is_new && !is_over)
                .map(unreached),
            relay_failure: standing.relay_failure().map(unreached),
            failure: Error::of_exchange(&status),
            is_over,
        })
    }

    /// Tells the other side that its text or invitation has arrived.
    pub fn keep(&self) {
        self.exchange.keep();
    }

    /// Accepts the offered files, and starts to save them in `folder`, which is absolute.
    pub fn accept(&self, folder: PathBuf) {
        self.exchange.accept(into_folder(folder));
    }

    /// Whether the exchange has ended.
    pub fn is_over(&self) -> bool {
        self.exchange.status().standing.end().is_some()
    }

    /// The server at which the code is valid.
    pub const fn server(&self) -> &Server {
        &self.server
    }

    /// Removes partial files, and leaves the mailbox.
    pub async fn close(self) {
        self.exchange.close().await;
    }
}
