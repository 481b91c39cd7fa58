//! Validates each command against the state of its connection (`docs/wire/wormhole.md`).
//!
//! A valid command becomes a [`Request`], whose result is passed to [`Connection::answered`].
//!
//! If a numbered message isn't stored, no later one from that connection may overtake it. Senders
//! pipeline their messages, and take the highest stored number to confirm all lower ones too.

use std::collections::BTreeSet;

use serde_json::Value;

use super::ack::{AckCommand, SEQNUMS, seqnum_of};
use super::frame::{Fields, Frame, given, name, string};
use super::reply::{Reply, ack_text, error_text};
use super::rules::{Answer, Opening, Refusal};
use super::{
    AppId, Body, Client, CommandId, MailboxName, Message, Mood, NAME_BYTES_MAX, Nameplate, Phase,
    Retire, Seqnum, Side,
};

/// How many numbers that weren't stored are remembered, the lowest of them. Each holds up all
/// above it, so that only who gives up on more than these could be taken to have sent them.
const UNSTORED_MAX: usize = 256;

/// What a connection is bound to.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Bound {
    /// The application.
    pub(crate) app: AppId,
    /// The client.
    pub(crate) side: Side,
    /// Whether it wants to be told `opened`, and that a third side has come.
    wants_opened: bool,
}

/// What the rules are asked for.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) enum Request {
    /// To note a client's version.
    Bind(Client),
    /// To list nameplates.
    List,
    /// To find a free nameplate.
    Allocate,
    /// To claim one.
    Claim(Nameplate),
    /// To take a claim back.
    Release(Nameplate),
    /// To open a mailbox.
    Open(MailboxName),
    /// To add a message to an open mailbox.
    Add(u64, Message),
    /// To forget messages of an open mailbox.
    Retire(u64, Retire),
    /// To close a mailbox, which this connection has open under a number or not at all.
    Close(MailboxName, Option<u64>, Option<Mood>),
}

/// What the rules have answered.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) enum Outcome {
    /// It is done, and there is nothing to say.
    Done,
    /// To [`Request::List`].
    Listed(Vec<Nameplate>),
    /// To [`Request::Allocate`].
    Allocated(Nameplate),
    /// To [`Request::Claim`].
    Claimed(MailboxName),
    /// To [`Request::Release`].
    Released,
    /// To [`Request::Open`].
    Opened(Opening),
    /// To [`Request::Close`].
    Closed,
}

/// What is to happen because of a frame: first the ack is sent, then the rest is done.
#[derive(Debug)]
pub(crate) struct Reaction {
    /// The frame to send first. A frame without a type gets none.
    pub(crate) ack: Option<String>,
    /// What comes after it.
    pub(crate) then: Then,
}

/// What comes after the ack.
#[derive(Debug)]
pub(crate) enum Then {
    /// Nothing.
    Nothing,
    /// An answer.
    Say(Reply),
    /// A refusal, with these words.
    Refuse(String),
    /// Asking the rules, then [`Connection::answered`].
    Ask(Request),
}

/// The state of one connection.
#[derive(Debug)]
pub(crate) struct Connection {
    is_listing: bool,
    bound: Option<Bound>,
    has_allocated: bool,
    /// The nameplate of the one claim, whether it succeeded or not.
    claimed: Option<Nameplate>,
    has_released: bool,
    /// The mailbox of the last open, whether it succeeded or not.
    named: Option<MailboxName>,
    /// The number of the open mailbox.
    opened: Option<u64>,
    has_closed: bool,
    /// The number of the message that the rules were asked to add last and haven't said they did.
    adding: Option<Seqnum>,
    /// The numbers that weren't stored: none above the lowest of them is, before it is.
    unstored: BTreeSet<Seqnum>,
}

/// A command's end before the rules.
type Checked = Result<Then, String>;

impl Connection {
    /// A connection that has said nothing. Without listing, `list` finds nothing.
    pub(crate) fn new(is_listing: bool) -> Self {
        Self {
            is_listing,
            bound: None,
            has_allocated: false,
            claimed: None,
            has_released: false,
            named: None,
            opened: None,
            has_closed: false,
            adding: None,
            unstored: BTreeSet::new(),
        }
    }

    /// The application and side, once bound.
    pub(crate) fn bound(&self) -> Option<&Bound> {
        self.bound.as_ref()
    }

    /// The number of the mailbox that it has open.
    pub(crate) fn opened(&self) -> Option<u64> {
        self.opened
    }

    /// What it is told when a third side has come to its mailbox. A client that doesn't count
    /// sees the protocol as it was: it goes on, and meets the crowd at its next open.
    pub(crate) fn crowd_text(&self, now_ms: u64) -> Option<String> {
        let counts = self.bound.as_ref().is_some_and(|bound| bound.wants_opened);
        counts.then(|| error_text(&Refusal::Crowded.to_string(), None, now_ms))
    }

    /// Takes a frame in.
    pub(crate) fn handle(&mut self, frame: &Frame, now_ms: u64) -> Reaction {
        self.note_unstored();
        let refused = |ack, error: &str| Reaction {
            ack,
            then: Then::Refuse(error.to_owned()),
        };
        let Some(fields) = frame.fields() else {
            return refused(None, "the command can't be read");
        };
        let Some(kind) = fields.get("type") else {
            return refused(None, "missing 'type'");
        };
        let ack = Some(ack_text(fields.get("id"), now_ms));
        let checked = self.check(kind.as_str().unwrap_or_default(), fields, now_ms);
        Reaction {
            ack,
            then: checked.unwrap_or_else(Then::Refuse),
        }
    }

    /// What was asked for and not done by the next command wasn't done: it was refused, or the
    /// rules couldn't be asked.
    fn note_unstored(&mut self) {
        if let Some(seqnum) = self.adding.take() {
            self.unstored.insert(seqnum);
            if self.unstored.len() > UNSTORED_MAX {
                self.unstored.pop_last();
            }
        }
    }

    /// Takes the answer to a [`Then::Ask`] in; what it says to the client, if anything.
    ///
    /// # Errors
    ///
    /// Passes a refusal on.
    pub(crate) fn answered(&mut self, outcome: Answer<Outcome>) -> Answer<Option<Reply>> {
        // Under a number that was used before something is stored.
        if matches!(outcome, Ok(Outcome::Done) | Err(Refusal::SeqnumUsed))
            && let Some(seqnum) = self.adding.take()
        {
            self.unstored.remove(&seqnum);
        }
        let reply = match outcome? {
            Outcome::Done => return Ok(None),
            Outcome::Listed(nameplates) => Reply::Nameplates(nameplates),
            Outcome::Allocated(nameplate) => {
                self.has_allocated = true;
                Reply::Allocated(nameplate)
            }
            Outcome::Claimed(mailbox) => Reply::Claimed(mailbox),
            Outcome::Released => Reply::Released,
            Outcome::Opened(opening) => {
                self.opened = Some(opening.number);
                self.unstored.clear();
                let wants_opened = self.bound.as_ref().is_some_and(|bound| bound.wants_opened);
                // Only on request: an unexpected `opened` fails upstream's tests and makes the
                // Python client print a traceback.
                let named = self.named.clone().filter(|_| wants_opened);
                return Ok(named.map(|mailbox| Reply::Opened {
                    mailbox,
                    seqnums: opening.seqnums,
                    acked: opening.acked,
                }));
            }
            Outcome::Closed => {
                self.has_closed = true;
                self.opened = None;
                Reply::Closed
            }
        };
        Ok(Some(reply))
    }

    fn check(&mut self, kind: &str, fields: &Fields, now_ms: u64) -> Checked {
        match kind {
            "ping" => return ping(fields),
            "bind" => return self.bind(fields),
            _ => {}
        }
        let Some(bound) = self.bound.as_ref() else {
            return Err("must bind first".to_owned());
        };
        if let Some(command) = AckCommand::of(kind) {
            let opened = self.opened.ok_or_else(|| command.not_open().to_owned())?;
            let retire = command.read(fields, &bound.side)?;
            let ask = |retire| Then::Ask(Request::Retire(opened, retire));
            return Ok(retire.map_or(Then::Nothing, ask));
        }
        match kind {
            "list" if self.is_listing => Ok(Then::Ask(Request::List)),
            "list" => Ok(Then::Say(Reply::Nameplates(Vec::new()))),
            "allocate" => self.allocate(),
            "claim" => self.claim(fields),
            "release" => self.release(fields),
            "open" => self.open(fields),
            "add" => self.add(fields, now_ms),
            "close" => self.close(fields),
            _ => Err("unknown type".to_owned()),
        }
    }

    fn bind(&mut self, fields: &Fields) -> Checked {
        if self.bound.is_some() {
            return Err("already bound".to_owned());
        }
        let required = |key| fields.get(key).ok_or(format!("bind requires '{key}'"));
        let (app, side) = (required("appid")?, required("side")?);
        let (app, side) = (name("appid", app)?, name("side", side)?);
        let client = client_of(fields)?;
        let wants_opened = abilities_of(fields)?.contains(&SEQNUMS);
        self.bound = Some(Bound {
            app: AppId::new(app),
            side: Side::new(side),
            wants_opened,
        });
        Ok(Then::Ask(Request::Bind(client)))
    }

    fn allocate(&self) -> Checked {
        if self.has_allocated {
            return Err("you already allocated one, don't be greedy".to_owned());
        }
        Ok(Then::Ask(Request::Allocate))
    }

    fn claim(&mut self, fields: &Fields) -> Checked {
        let nameplate = fields.get("nameplate");
        let nameplate = nameplate.ok_or("claim requires 'nameplate'")?;
        if self.claimed.is_some() {
            return Err("only one claim per connection".to_owned());
        }
        let nameplate = nameplate_of(nameplate)?;
        self.claimed = Some(nameplate.clone());
        Ok(Then::Ask(Request::Claim(nameplate)))
    }

    fn release(&mut self, fields: &Fields) -> Checked {
        if self.has_released {
            return Err("only one release per connection".to_owned());
        }
        let nameplate = match (given(fields, "nameplate"), &self.claimed) {
            (Some(given), claimed) => {
                let given = nameplate_of(given)?;
                if claimed.as_ref().is_some_and(|claimed| *claimed != given) {
                    return Err("release and claim must use same nameplate".to_owned());
                }
                given
            }
            (None, Some(claimed)) => claimed.clone(),
            (None, None) => {
                return Err("release without nameplate must follow claim".to_owned());
            }
        };
        self.has_released = true;
        Ok(Then::Ask(Request::Release(nameplate)))
    }

    fn open(&mut self, fields: &Fields) -> Checked {
        if self.opened.is_some() {
            return Err("only one open per connection".to_owned());
        }
        let mailbox = fields.get("mailbox").ok_or("open requires 'mailbox'")?;
        let mailbox = MailboxName::new(name("mailbox", mailbox)?);
        self.named = Some(mailbox.clone());
        Ok(Then::Ask(Request::Open(mailbox)))
    }

    fn add(&mut self, fields: &Fields, now_ms: u64) -> Checked {
        let (Some(bound), Some(opened)) = (&self.bound, self.opened) else {
            return Err("must open mailbox before adding".to_owned());
        };
        let phase = fields.get("phase").ok_or("missing 'phase'")?;
        let body = fields.get("body").ok_or("missing 'body'")?;
        let (phase, body) = (name("phase", phase)?, string("body", body)?);
        let seqnum = seqnum_of(fields)?;
        let id = fields.get("id").unwrap_or(&Value::Null).to_string();
        if id.len() > NAME_BYTES_MAX {
            return Err(format!("'id' must be at most {NAME_BYTES_MAX} bytes"));
        }
        self.adding = seqnum;
        if self
            .unstored
            .first()
            .is_some_and(|lowest| seqnum > Some(*lowest))
        {
            return Err("a message before it was refused".to_owned());
        }
        let message = Message {
            side: bound.side.clone(),
            phase: Phase::new(phase),
            body: Body::new(body),
            id: CommandId::new(id),
            received_ms: now_ms,
            seqnum,
        };
        Ok(Then::Ask(Request::Add(opened, message)))
    }

    fn close(&self, fields: &Fields) -> Checked {
        if self.has_closed {
            return Err("only one close per connection".to_owned());
        }
        let mailbox = match (given(fields, "mailbox"), &self.named) {
            (Some(given), named) => {
                let given = MailboxName::new(name("mailbox", given)?);
                if named.as_ref().is_some_and(|named| *named != given) {
                    return Err("open and close must use same mailbox".to_owned());
                }
                given
            }
            (None, Some(named)) => named.clone(),
            (None, None) => return Err("close without mailbox must follow open".to_owned()),
        };
        let mood = given(fields, "mood").map(|mood| name("mood", mood));
        let mood = mood.transpose()?.map(Mood::new);
        Ok(Then::Ask(Request::Close(mailbox, self.opened, mood)))
    }
}

fn ping(fields: &Fields) -> Checked {
    let ping = fields.get("ping").ok_or("ping requires 'ping'")?;
    Ok(Then::Say(Reply::Pong(ping.clone())))
}

fn nameplate_of(value: &Value) -> Result<Nameplate, String> {
    let digits = string("nameplate", value)?;
    Nameplate::parse(digits).ok_or_else(|| "nameplate must be 1 to 40 digits".to_owned())
}

/// The first two entries of `client_version`; later ones are nobody's.
fn client_of(fields: &Fields) -> Result<Client, String> {
    let odd = || "'client_version' must be a list of two strings".to_owned();
    let Some(version) = given(fields, "client_version") else {
        let (implementation, version) = (None, None);
        return Ok(Client {
            implementation,
            version,
        });
    };
    let [implementation, version, ..] = version.as_array().map_or(&[][..], Vec::as_slice) else {
        return Err(odd());
    };
    let text = |value: &Value| match value {
        Value::Null => Ok(None),
        Value::String(text) if text.len() <= NAME_BYTES_MAX => Ok(Some(text.clone())),
        _ => Err(odd()),
    };
    Ok(Client {
        implementation: text(implementation)?,
        version: text(version)?,
    })
}

fn abilities_of(fields: &Fields) -> Result<Vec<&str>, String> {
    const KEY: &str = "mailbox-abilities";
    let Some(abilities) = given(fields, KEY) else {
        return Ok(Vec::new());
    };
    let texts = abilities.as_array().and_then(|list| {
        let texts = list.iter().map(Value::as_str);
        texts.collect::<Option<Vec<_>>>()
    });
    texts.ok_or_else(|| format!("'{KEY}' must be a list of strings"))
}

impl From<Refusal> for String {
    fn from(refusal: Refusal) -> Self {
        refusal.to_string()
    }
}
