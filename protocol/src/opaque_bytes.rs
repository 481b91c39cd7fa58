//! A macro for the methods shared by byte-array newtypes such as public keys, hashes and ids.

/// Implements conversion from and to bytes, and a `Debug` that hides them, for a type
/// `struct Name([u8; LENGTH])`.
macro_rules! opaque_bytes {
    ($name:ident, $length:expr) => {
        impl $name {
            /// Wraps the bytes as they are, without checking that they are usable.
            #[must_use]
            pub const fn from_bytes(bytes: [u8; $length]) -> Self {
                Self(bytes)
            }

            /// The raw bytes.
            #[must_use]
            pub const fn as_bytes(&self) -> &[u8; $length] {
                &self.0
            }
        }

        redacted_debug!($name);
    };
}
