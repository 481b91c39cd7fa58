//! Macros for types that hold secrets or personal data, which must never reach a log.

/// Implements `Debug` to print the type's name and only what is listed after it:
///
/// | argument | output |
/// |---|---|
/// | `Name` | `Name` |
/// | `Name(..)` | `Name(..)` |
/// | `Name { id }` | `Name { id: 7, .. }` |
/// | `Name: A, B`, with every variant of an enum | `A` or `B` |
macro_rules! redacted_debug {
    ($name:ident) => {
        redacted_debug!($name, stringify!($name));
    };
    ($name:ident(..)) => {
        redacted_debug!($name, concat!(stringify!($name), "(..)"));
    };
    ($name:ident { $($field:ident),+ }) => {
        impl ::core::fmt::Debug for $name {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                f.debug_struct(stringify!($name))
                    $(.field(stringify!($field), &self.$field))+
                    .finish_non_exhaustive()
            }
        }
    };
    ($name:ident: $($variant:ident),+) => {
        impl ::core::fmt::Debug for $name {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                f.write_str(match self {
                    $(Self::$variant { .. } => stringify!($variant),)+
                })
            }
        }
    };
    ($name:ident, $text:expr) => {
        impl ::core::fmt::Debug for $name {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                f.write_str($text)
            }
        }
    };
}

/// Implements generation, conversion from and to bytes, and a `Debug` that hides them, for a type
/// `struct Name([u8; 16])`.
macro_rules! random_id {
    ($name:ident) => {
        impl $name {
            /// Generates a new one.
            #[must_use]
            pub fn generate(rng: &mut (impl RngCore + CryptoRng)) -> Self {
                let mut bytes = [0; 16];
                rng.fill_bytes(&mut bytes);
                Self(bytes)
            }

            /// Wraps stored bytes.
            #[must_use]
            pub const fn from_bytes(bytes: [u8; 16]) -> Self {
                Self(bytes)
            }

            /// The raw bytes.
            #[must_use]
            pub const fn as_bytes(&self) -> &[u8; 16] {
                &self.0
            }
        }

        redacted_debug!($name);
    };
}
