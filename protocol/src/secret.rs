//! A macro for the methods shared by 32-byte secrets, such as private keys and pairing secrets.
//!
//! A secret is zeroized on drop and compared in constant time. `Debug` prints only its type name.

/// Implements what every secret of 32 bytes shares, for a type `struct Name([u8; KEY_BYTES])`.
macro_rules! secret_bytes {
    ($name:ident) => {
        impl $name {
            /// Draws a new secret.
            #[must_use]
            pub fn generate(rng: &mut impl ::rand_core::CryptoRng) -> Self {
                let mut secret = Self([0; $crate::limit::KEY_BYTES]);
                rng.fill_bytes(&mut secret.0);
                secret
            }

            /// Takes a stored secret.
            #[must_use]
            pub fn from_bytes(bytes: [u8; $crate::limit::KEY_BYTES]) -> Self {
                Self(bytes)
            }

            /// The secret itself, for storing it.
            #[must_use]
            pub fn as_bytes(&self) -> &[u8; $crate::limit::KEY_BYTES] {
                &self.0
            }
        }

        impl Drop for $name {
            fn drop(&mut self) {
                ::zeroize::Zeroize::zeroize(&mut self.0);
            }
        }

        impl ::zeroize::ZeroizeOnDrop for $name {}

        impl PartialEq for $name {
            fn eq(&self, other: &Self) -> bool {
                ::subtle::ConstantTimeEq::ct_eq(self.0.as_slice(), other.0.as_slice()).into()
            }
        }

        impl Eq for $name {}

        redacted_debug!($name);
    };
}

pub(crate) use secret_bytes;
