//! The local name of a lasting wormhole, which only this device knows.

use rand_core::CryptoRng;

use crate::core::link::LinkName;

/// Names a lasting wormhole on this device: random, never sent, as a [`LinkName`] is.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WormholeName(LinkName);

impl WormholeName {
    /// Draws a new name.
    #[must_use]
    pub fn generate(rng: &mut impl CryptoRng) -> Self {
        Self(LinkName::generate(rng))
    }

    /// Reads a name; `None` where the text is none.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        LinkName::parse(text).map(Self)
    }

    /// The name as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }
}

redacted_debug!(WormholeName);
