//! `Debug` for types that hold secrets or personal data, which must never reach a log.

/// Implements `Debug` to print `Name(..)`.
macro_rules! redacted_debug {
    ($name:ident(..)) => {
        impl ::core::fmt::Debug for $name {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                f.write_str(concat!(stringify!($name), "(..)"))
            }
        }
    };
}
