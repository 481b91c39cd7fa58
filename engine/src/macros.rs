//! The macro for random identifiers, which must never reach a log.

/// Implements generation, conversion from and to bytes, and a `Debug` that hides them, for a type
/// `struct Name([u8; 16])`.
macro_rules! random_id {
    ($visibility:vis $name:ident) => {
        impl $name {
            /// Generates a new one.
            #[must_use]
            $visibility fn generate(rng: &mut impl CryptoRng) -> Self {
                let mut bytes = [0; 16];
                rng.fill_bytes(&mut bytes);
                Self(bytes)
            }

            /// Wraps stored bytes.
            #[must_use]
            $visibility const fn from_bytes(bytes: [u8; 16]) -> Self {
                Self(bytes)
            }

            /// The raw bytes.
            #[must_use]
            $visibility const fn as_bytes(&self) -> &[u8; 16] {
                &self.0
            }
        }

        redacted_debug!($name);
    };
}
