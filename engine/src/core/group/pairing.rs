//! Admitting another device, and joining a group. See `docs/wire/pairing.md`.

pub(super) mod invitations;
pub(super) mod joining;
