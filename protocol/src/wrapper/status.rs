//! What a member reports about the prekeys that it has exchanged with one other member.

use super::PrekeyId;

/// The sender's view of its exchange of prekeys with the recipient (`docs/wire/prekeys.md`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PrekeyStatus {
    /// The generation and id of the recipient's prekey to which the sender wraps.
    pub uses: Option<(u64, PrekeyId)>,
    /// Whether the sender is still waiting for the recipient to confirm its prekey.
    pub wants_answer: bool,
}

impl PrekeyStatus {
    /// Creates a status from its fields.
    #[must_use]
    pub const fn new(uses: Option<(u64, PrekeyId)>, wants_answer: bool) -> Self {
        Self { uses, wants_answer }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct WirePrekeyStatus {
    #[prost(uint64, tag = "1")]
    generation: u64,
    #[prost(bytes = "vec", tag = "2")]
    id: Vec<u8>,
    #[prost(bool, tag = "3")]
    wants_answer: bool,
}

impl From<PrekeyStatus> for WirePrekeyStatus {
    fn from(status: PrekeyStatus) -> Self {
        let uses = status
            .uses
            .map(|(generation, id)| (generation, id.as_bytes().to_vec()));
        let (generation, id) = uses.unwrap_or_default();
        Self {
            generation,
            id,
            wants_answer: status.wants_answer,
        }
    }
}

impl WirePrekeyStatus {
    /// An id of the wrong length is read as absent.
    pub(crate) fn decoded(self) -> PrekeyStatus {
        let id = self.id.try_into().ok().map(PrekeyId::from_bytes);
        PrekeyStatus::new(id.map(|id| (self.generation, id)), self.wants_answer)
    }
}
