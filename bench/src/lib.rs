//! The relay's benchmarks. Results are in `docs/performance.md`.

mod figures;

pub mod idle;

mod knobs;

pub mod link;

pub mod queue;

pub mod wormhole;
