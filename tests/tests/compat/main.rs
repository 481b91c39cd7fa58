//! Runs the programs of an earlier release together with the current ones.
//!
//! `scripts/compat` builds each release and runs these tests once for it. See
//! `docs/compatibility.md`.

mod before_0_3;
mod forward_secrecy;
mod interface;
mod json;
mod mixed;
mod only_0_1;
mod only_0_2;
mod scenario;
mod since_0_2;
mod since_0_3;
mod source;
mod stored_data;
mod transcript;
mod version;
