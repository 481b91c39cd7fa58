//! Every prekey that a device has ever stored, with which a simulation reads the traffic.

use sealpost_protocol::envelope::{OpenedEnvelope, Received};
use sealpost_protocol::key::{NoisePublic, NoiseSecret, SigningPublic};
use sealpost_protocol::wrapper::{Encapsulation, PrekeyId, PrekeySecret, Wrapper};

use crate::core::group::tests::rows::Rows;

#[derive(Default)]
pub(crate) struct KeyLog {
    /// In the order in which they were made.
    pub(crate) prekeys: Vec<LoggedPrekey>,
    /// The first parts of split wrappers, which the recipient's lasting key reveals.
    pub(crate) encapsulations: Vec<Encapsulation>,
}

pub(crate) struct LoggedPrekey {
    pub(crate) id: PrekeyId,
    owner: NoisePublic,
    /// The member that was given the prekey.
    author: SigningPublic,
    secret: PrekeySecret,
}

impl KeyLog {
    /// Records the new secrets in a device's store. Returns how many of them replace another.
    pub(crate) fn record(&mut self, owner: NoisePublic, rows: &Rows) -> u64 {
        let mut rotations = 0;
        for (member, exchange) in &rows.prekeys {
            let id = exchange.current.secret.public().id();
            if self.place_of(id).is_none() {
                self.prekeys.push(LoggedPrekey {
                    id,
                    owner,
                    author: *member,
                    secret: exchange.current.secret.clone(),
                });
                rotations += u64::from(exchange.previous.is_some());
            }
        }
        rotations
    }

    pub(crate) fn place_of(&self, id: PrekeyId) -> Option<usize> {
        self.prekeys.iter().rposition(|prekey| prekey.id == id)
    }

    /// Parses a wrapper, and completes it if it is split.
    pub(crate) fn wrapper<'a>(&self, blob: &'a [u8]) -> Option<Wrapper<'a>> {
        let wrapper = Wrapper::parse(blob)?;
        if !wrapper.is_split() {
            return Some(wrapper);
        }
        let mut first_parts = self.encapsulations.iter().rev();
        first_parts.find_map(|first_part| wrapper.joined(first_part))
    }

    /// Opens a blob with any key that its recipient has ever had. Only junk stays closed. For a
    /// wrapper, it also returns the place of the prekey.
    pub(crate) fn read(
        &self,
        recipient: NoisePublic,
        secret: &NoiseSecret,
        blob: &[u8],
    ) -> Option<(OpenedEnvelope, Option<usize>)> {
        let Some(wrapper) = self.wrapper(blob) else {
            return Some((open(secret, blob)?, None));
        };
        let fits = |prekey: &LoggedPrekey| prekey.owner == recipient && wrapper.is_for(&prekey.id);
        let place = self.prekeys.iter().rposition(fits)?;
        let prekey = &self.prekeys[place];
        let envelope = wrapper.open(&prekey.secret, &recipient, &prekey.author);
        Some((open(secret, &envelope.ok()?)?, Some(place)))
    }
}

/// Opens a bare envelope with a device's lasting key.
pub(crate) fn open(secret: &NoiseSecret, envelope: &[u8]) -> Option<OpenedEnvelope> {
    let Ok(Received::Current(sealed)) = Received::decode(envelope) else {
        return None;
    };
    sealed.open(secret).ok()
}
