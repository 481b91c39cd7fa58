//! Newer features beside release 0.1, which lacks them. `scripts/compat` skips this for others.

mod conversation;
mod files;
