//! `Debug` for types that hold secrets or personal data, which must never reach a log.

/// Implements `Debug` to print the type's name and only what is listed after it:
///
/// | argument | output |
/// |---|---|
/// | `Name` | `Name` |
/// | `Name(..)` | `Name(..)` |
/// | `Name { id }` | `Name { id: 7, .. }` |
/// | `Name: A, B`, with every variant of an enum | `A` or `B` |
#[macro_export]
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
