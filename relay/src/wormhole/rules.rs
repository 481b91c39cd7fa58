//! How each command changes the rows (`docs/wire/wormhole.md`).
//!
//! A refused command may still change rows, for example to record a mailbox's third side. A refusal
//! is therefore returned inside the store's `Ok` result, and its changes are committed.

use std::collections::{BTreeMap, BTreeSet};

use rand_core::Rng;

use super::connection::{Outcome, Request};
use super::transaction::{MailboxRow, MailboxSide, NameplateSide, Shelf};
use super::usage::{self, Client, Usage};
use super::{AppId, MailboxName, Message, Mood, Nameplate, Retire, Seqnum, Side, nameplate};
use crate::limits::{BLOB_OVERHEAD_BYTES, WormholeLimits};

/// Sides of a mailbox and of a nameplate.
pub(crate) const SIDES_MAX: usize = 2;

/// How the rules are set.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Rules {
    /// How long a mailbox lives without activity.
    pub life_ms: u64,
    /// Whether records of use are kept, and to which multiple moments are rounded down.
    pub usage_blur_ms: Option<u64>,
    /// Bounds.
    pub limits: WormholeLimits,
}

/// The life of a mailbox that upstream's server gives.
const LIFE_MS: u64 = 11 * 60_000;

impl Default for Rules {
    fn default() -> Self {
        Self {
            life_ms: LIFE_MS,
            usage_blur_ms: None,
            limits: WormholeLimits::default(),
        }
    }
}

/// Why a command isn't done.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub(crate) enum Refusal {
    /// More than two sides have asked.
    #[error("crowded")]
    Crowded,
    /// This side has released the nameplate.
    #[error("reclaimed")]
    Reclaimed,
    /// Every nameplate is taken.
    #[error("no free nameplate")]
    NoNameplate,
    /// The mailbox was closed by both sides meanwhile, or pruned.
    #[error("the mailbox is gone")]
    Gone,
    /// As many messages or bytes as a mailbox may hold.
    #[error("mailbox full")]
    MailboxFull,
    /// An empty mailbox couldn't hold it.
    #[error("message too long for a mailbox")]
    MessageTooLong,
    /// Another message of this side has that number.
    #[error("seqnum already used")]
    SeqnumUsed,
    /// As many mailboxes or bytes as the relay may hold.
    #[error("relay full")]
    RelayFull,
}

/// What a command is answered once the store has done it.
pub(crate) type Answer<T> = Result<T, Refusal>;

/// Whom a message goes to.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Audience {
    /// Every connection that has the mailbox open.
    Everybody,
    /// Those of the author only: the other side has it, or has declared it done.
    Author,
}

/// What became of a message.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Added {
    /// The number of its mailbox.
    pub(crate) mailbox: u64,
    /// The message as it is to be sent.
    pub(crate) message: Message,
    /// To whom.
    pub(crate) audience: Audience,
}

/// What those who have a mailbox open are to hear.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) enum Notice {
    /// There is a message.
    Added(Added),
    /// A third side has come, and nobody enters the mailbox any more. Said once.
    Crowded {
        /// The number of the mailbox.
        mailbox: u64,
    },
}

/// A mailbox that was opened.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Opening {
    /// Its number.
    pub(crate) number: u64,
    /// Messages below this count of arrivals are to be replayed; the others come by themselves.
    pub(crate) replay_below: u64,
    /// The highest number that the mailbox knows of each side, stored or acknowledged.
    pub(crate) seqnums: BTreeMap<Side, Seqnum>,
    /// What was acknowledged of each side.
    pub(crate) acked: BTreeMap<Side, Seqnum>,
}

impl Rules {
    /// Does what a bound connection asks for. Besides the answer there may be something to tell
    /// those who have a mailbox open.
    ///
    /// # Errors
    ///
    /// The store can't be read or written.
    pub(crate) fn run<S: Shelf>(
        &self,
        transaction: &mut S,
        who: (&AppId, &Side),
        request: Request,
        now_ms: u64,
        rng: &mut impl Rng,
    ) -> Result<(Answer<Outcome>, Option<Notice>), S::Error> {
        let mut notice = None;
        let outcome = match request {
            Request::Bind(client) => {
                self.bind(transaction, who, &client, now_ms)?;
                Ok(Outcome::Done)
            }
            Request::List => Ok(Outcome::Listed(transaction.nameplates(who.0)?)),
            Request::Allocate => self
                .allocate(transaction, who, now_ms, rng)?
                .map(Outcome::Allocated),
            Request::Claim(nameplate) => self
                .claim(transaction, who, &nameplate, now_ms, (rng, &mut notice))?
                .map(Outcome::Claimed),
            Request::Release(nameplate) => {
                self.release(transaction, who, &nameplate, now_ms)?;
                Ok(Outcome::Released)
            }
            Request::Open(name) => self
                .open(transaction, who, &name, now_ms, &mut notice)?
                .map(Outcome::Opened),
            Request::Add(mailbox, message) => {
                let added = self.add(transaction, mailbox, message, now_ms)?;
                added.map(|added| {
                    notice = Some(Notice::Added(added));
                    Outcome::Done
                })
            }
            Request::Retire(mailbox, retire) => self
                .retire(transaction, mailbox, &retire)?
                .map(|()| Outcome::Done),
            Request::Close(name, opened, mood) => self
                .close(transaction, who, (&name, opened, mood), now_ms, &mut notice)?
                .map(|()| Outcome::Closed),
        };
        Ok((outcome, notice))
    }

    /// Notes a client's version, where records are kept.
    ///
    /// # Errors
    ///
    /// The store can't be read or written; so for every rule.
    pub(crate) fn bind<S: Shelf>(
        &self,
        transaction: &mut S,
        (app, side): (&AppId, &Side),
        client: &Client,
        now_ms: u64,
    ) -> Result<(), S::Error> {
        let Some(blur_ms) = self.usage_blur_ms else {
            return Ok(());
        };
        transaction.record(&Usage::Bind {
            app: app.clone(),
            side: side.clone(),
            at_ms: usage::blurred(now_ms, blur_ms),
            client: client.clone(),
        })
    }

    /// Finds a free nameplate and claims it.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn allocate<S: Shelf>(
        &self,
        transaction: &mut S,
        (app, side): (&AppId, &Side),
        now_ms: u64,
        rng: &mut impl Rng,
    ) -> Result<Answer<Nameplate>, S::Error> {
        let picked = nameplate::pick(
            transaction,
            rng,
            |transaction, digits| transaction.nameplates_of_length(app, digits),
            |transaction, nameplate| Ok(transaction.nameplate(app, nameplate)?.is_some()),
        )?;
        let Some(nameplate) = picked else {
            return Ok(Err(Refusal::NoNameplate));
        };
        // It was free, so nobody is crowded out of it.
        let news = (rng, &mut None);
        let claimed = self.claim(transaction, (app, side), &nameplate, now_ms, news)?;
        Ok(claimed.map(|_| nameplate))
    }

    /// Claims a nameplate; where there is none, makes it with a mailbox of its own.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn claim<S: Shelf>(
        &self,
        transaction: &mut S,
        (app, side): (&AppId, &Side),
        nameplate: &Nameplate,
        now_ms: u64,
        (rng, notice): (&mut impl Rng, &mut Option<Notice>),
    ) -> Result<Answer<MailboxName>, S::Error> {
        let (number, mailbox) = match transaction.nameplate(app, nameplate)? {
            Some(row) => (row.number, row.mailbox),
            None => {
                let name = random_name(rng);
                let row = match self.make(transaction, app, &name, true, now_ms)? {
                    Ok(row) => row,
                    Err(refusal) => return Ok(Err(refusal)),
                };
                (
                    transaction.add_nameplate(app, nameplate, row.number)?,
                    row.number,
                )
            }
        };
        let sides = transaction.nameplate_sides(number)?;
        match sides.iter().find(|one| one.side == *side) {
            Some(known) if !known.is_claimed => return Ok(Err(Refusal::Reclaimed)),
            Some(_) => {}
            // One too many is remembered; more need not be.
            None if sides.len() <= SIDES_MAX => transaction.put_nameplate_side(
                number,
                &NameplateSide {
                    side: side.clone(),
                    claimed_ms: now_ms,
                    is_claimed: true,
                },
            )?,
            None => {}
        }
        if !enter(transaction, mailbox, side, now_ms, notice)? {
            return Ok(Err(Refusal::Crowded));
        }
        let row = transaction.mailbox_at(mailbox)?;
        Ok(row.map(|row| row.name).ok_or(Refusal::Gone))
    }

    /// Takes a side's claim back. A nameplate that nobody claims any more is gone.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn release<S: Shelf>(
        &self,
        transaction: &mut S,
        (app, side): (&AppId, &Side),
        nameplate: &Nameplate,
        now_ms: u64,
    ) -> Result<(), S::Error> {
        let Some(row) = transaction.nameplate(app, nameplate)? else {
            return Ok(());
        };
        let mut sides = transaction.nameplate_sides(row.number)?;
        let Some(known) = sides.iter_mut().find(|one| one.side == *side) else {
            return Ok(());
        };
        known.is_claimed = false;
        transaction.put_nameplate_side(row.number, known)?;
        if sides.iter().any(|one| one.is_claimed) {
            return Ok(());
        }
        self.forget_nameplate(transaction, app, row.number, false, now_ms)
    }

    /// Opens a mailbox, and makes it where there is none.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn open<S: Shelf>(
        &self,
        transaction: &mut S,
        (app, side): (&AppId, &Side),
        name: &MailboxName,
        now_ms: u64,
        notice: &mut Option<Notice>,
    ) -> Result<Answer<Opening>, S::Error> {
        let row = match self.find_or_make(transaction, app, name, now_ms)? {
            Ok(row) => row,
            Err(refusal) => return Ok(Err(refusal)),
        };
        let number = row.number;
        if !enter(transaction, number, side, now_ms, notice)? {
            return Ok(Err(Refusal::Crowded));
        }
        let acked = transaction.acks(number)?;
        let mut seqnums = transaction.highest(number)?;
        for (side, seqnum) in &acked {
            let highest = seqnums.entry(side.clone()).or_insert(*seqnum);
            *highest = (*highest).max(*seqnum);
        }
        Ok(Ok(Opening {
            number,
            replay_below: transaction.next_arrival(),
            seqnums,
            acked,
        }))
    }

    /// Adds a message to an open mailbox.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn add<S: Shelf>(
        &self,
        transaction: &mut S,
        mailbox: u64,
        message: Message,
        now_ms: u64,
    ) -> Result<Answer<Added>, S::Error> {
        let Some(row) = transaction.mailbox_at(mailbox)? else {
            return Ok(Err(Refusal::Gone));
        };
        let mut audience = Audience::Everybody;
        if let Some(seqnum) = message.seqnum {
            if transaction.ack(mailbox, &message.side)? >= Some(seqnum) {
                audience = Audience::Author;
            } else if let Some(stored) = transaction.numbered(mailbox, &message.side, seqnum)? {
                if stored.phase != message.phase || stored.body != message.body {
                    return Ok(Err(Refusal::SeqnumUsed));
                }
                audience = Audience::Author;
            }
        }
        if audience == Audience::Everybody {
            if let Err(refusal) = self.make_room(transaction, &row, &message) {
                return Ok(Err(refusal));
            }
            transaction.add_message(mailbox, &message)?;
        }
        transaction.touch(mailbox, now_ms)?;
        Ok(Ok(Added {
            mailbox,
            message,
            audience,
        }))
    }

    fn make_room<S: Shelf>(
        &self,
        transaction: &mut S,
        row: &MailboxRow,
        message: &Message,
    ) -> Answer<()> {
        if message.bytes() > self.limits.bytes_max {
            return Err(Refusal::MessageTooLong);
        }
        let bytes = row.bytes.saturating_add(message.bytes());
        if row.messages >= self.limits.messages_max || bytes > self.limits.bytes_max {
            return Err(Refusal::MailboxFull);
        }
        let charge = message.bytes().saturating_add(BLOB_OVERHEAD_BYTES);
        if transaction.take_room(charge) {
            Ok(())
        } else {
            Err(Refusal::RelayFull)
        }
    }

    /// Deletes the messages that the other side has acknowledged. Doesn't count as activity.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn retire<S: Shelf>(
        &self,
        transaction: &mut S,
        mailbox: u64,
        retire: &Retire,
    ) -> Result<Answer<()>, S::Error> {
        if transaction.mailbox_at(mailbox)?.is_none() {
            return Ok(Err(Refusal::Gone));
        }
        let author = retire.author();
        // Remembering a side that never came would let anybody grow the table without bound.
        let sides = transaction.sides(mailbox)?;
        if !sides.iter().any(|one| one.side == *author) {
            return Ok(Ok(()));
        }
        match retire {
            Retire::Phase(author, phase) => transaction.remove_phase(mailbox, author, phase)?,
            Retire::Through(author, seqnum) => {
                if transaction.ack(mailbox, author)? < Some(*seqnum) {
                    transaction.put_ack(mailbox, author, *seqnum)?;
                    transaction.remove_through(mailbox, author, *seqnum)?;
                }
            }
        }
        Ok(Ok(()))
    }

    /// Closes a mailbox for a side. `opened` is the number under which the connection has it
    /// open; without one it is opened first. With the last side goes everything.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn close<S: Shelf>(
        &self,
        transaction: &mut S,
        (app, side): (&AppId, &Side),
        (name, opened, mood): (&MailboxName, Option<u64>, Option<Mood>),
        now_ms: u64,
        notice: &mut Option<Notice>,
    ) -> Result<Answer<()>, S::Error> {
        let number = match opened {
            Some(number) => number,
            None => match self.find_or_make(transaction, app, name, now_ms)? {
                Ok(row) if enter(transaction, row.number, side, now_ms, notice)? => row.number,
                Ok(_) => return Ok(Err(Refusal::Crowded)),
                Err(refusal) => return Ok(Err(refusal)),
            },
        };
        let mut sides = transaction.sides(number)?;
        let Some(known) = sides.iter_mut().find(|one| one.side == *side) else {
            // Both sides have closed it before, or it was pruned.
            return Ok(Ok(()));
        };
        known.is_open = false;
        known.mood = mood;
        transaction.put_side(number, known)?;
        if !sides.iter().any(|one| one.is_open) {
            self.forget_mailbox(transaction, number, false, now_ms)?;
        }
        Ok(Ok(()))
    }

    /// Removes a batch of expired mailboxes and returns whether there may be more. A mailbox that a
    /// client has open counts as active now.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn prune<S: Shelf>(
        &self,
        transaction: &mut S,
        opened: &BTreeSet<u64>,
        now_ms: u64,
    ) -> Result<bool, S::Error> {
        for mailbox in opened {
            transaction.touch(*mailbox, now_ms)?;
        }
        let Some(until_ms) = now_ms.checked_sub(self.life_ms) else {
            return Ok(false);
        };
        let old = transaction.untouched_since(until_ms, PRUNED_AT_ONCE)?;
        for mailbox in &old {
            self.forget_mailbox(transaction, *mailbox, true, now_ms)?;
        }
        Ok(old.len() == PRUNED_AT_ONCE)
    }

    /// Notes how the relay stands at a pass of pruning, where records of use are kept.
    ///
    /// # Errors
    ///
    /// See [`Self::bind`].
    pub(crate) fn note_current<S: Shelf>(
        &self,
        transaction: &mut S,
        (started_ms, openings): (u64, u64),
        now_ms: u64,
    ) -> Result<(), S::Error> {
        let Some(blur_ms) = self.usage_blur_ms else {
            return Ok(());
        };
        transaction.record(&Usage::Current {
            started_ms,
            at_ms: now_ms,
            blur_ms,
            openings,
        })
    }

    fn find_or_make<S: Shelf>(
        &self,
        transaction: &mut S,
        app: &AppId,
        name: &MailboxName,
        now_ms: u64,
    ) -> Result<Answer<MailboxRow>, S::Error> {
        match transaction.mailbox(app, name)? {
            Some(row) => Ok(Ok(row)),
            None => self.make(transaction, app, name, false, now_ms),
        }
    }

    fn make<S: Shelf>(
        &self,
        transaction: &mut S,
        app: &AppId,
        name: &MailboxName,
        for_nameplate: bool,
        now_ms: u64,
    ) -> Result<Answer<MailboxRow>, S::Error> {
        let is_full = transaction.mailbox_count()? >= self.limits.mailboxes_max;
        if is_full || !transaction.take_room(BLOB_OVERHEAD_BYTES) {
            return Ok(Err(Refusal::RelayFull));
        }
        transaction
            .add_mailbox(app, name, for_nameplate, now_ms)
            .map(Ok)
    }

    fn forget_nameplate<S: Shelf>(
        &self,
        transaction: &mut S,
        app: &AppId,
        nameplate: u64,
        is_pruned: bool,
        now_ms: u64,
    ) -> Result<(), S::Error> {
        if let Some(blur_ms) = self.usage_blur_ms {
            let sides = transaction.nameplate_sides(nameplate)?;
            let record = usage::of_nameplate(app, &sides, is_pruned, (now_ms, blur_ms));
            transaction.record(&record)?;
        }
        transaction.remove_nameplate(nameplate)
    }

    fn forget_mailbox<S: Shelf>(
        &self,
        transaction: &mut S,
        mailbox: u64,
        is_pruned: bool,
        now_ms: u64,
    ) -> Result<(), S::Error> {
        let Some(row) = transaction.mailbox_at(mailbox)? else {
            return Ok(());
        };
        for nameplate in transaction.nameplates_of(mailbox)? {
            self.forget_nameplate(transaction, &row.app, nameplate, is_pruned, now_ms)?;
        }
        if let Some(blur_ms) = self.usage_blur_ms {
            let sides = transaction.sides(mailbox)?;
            let about = (&row.app, row.for_nameplate);
            let record = usage::of_mailbox(about, &sides, is_pruned, (now_ms, blur_ms));
            transaction.record(&record)?;
        }
        transaction.remove_mailbox(mailbox)
    }
}

/// Mailboxes that one pass of pruning removes, so that no commit takes long.
const PRUNED_AT_ONCE: usize = 500;

/// Counts a side among those that have entered a mailbox, and tells whether it may. That a
/// third one has come is a `notice` for the others.
fn enter<S: Shelf>(
    transaction: &mut S,
    mailbox: u64,
    side: &Side,
    now_ms: u64,
    notice: &mut Option<Notice>,
) -> Result<bool, S::Error> {
    transaction.touch(mailbox, now_ms)?;
    let mut count = transaction.sides(mailbox)?;
    if !count.iter().any(|one| one.side == *side) {
        let newcomer = MailboxSide {
            side: side.clone(),
            opened_ms: now_ms,
            is_open: true,
            mood: None,
        };
        // One too many is remembered; more need not be.
        if count.len() <= SIDES_MAX {
            transaction.put_side(mailbox, &newcomer)?;
        }
        if count.len() == SIDES_MAX {
            *notice = Some(Notice::Crowded { mailbox });
        }
        count.push(newcomer);
    }
    Ok(count.len() <= SIDES_MAX)
}

/// A mailbox name that nobody guesses: 13 letters and digits of base32.
fn random_name(rng: &mut impl Rng) -> MailboxName {
    const LETTERS: [char; 32] = [
        'a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k', 'l', 'm', 'n', 'o', 'p', 'q', 'r',
        's', 't', 'u', 'v', 'w', 'x', 'y', 'z', '2', '3', '4', '5', '6', '7',
    ];
    let bits = rng.next_u64();
    let letter = |place: u32| LETTERS.get((bits >> (5 * place) & 31) as usize);
    let name: String = (0..13).filter_map(letter).collect();
    MailboxName::new(name)
}
