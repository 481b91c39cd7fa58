//! The library behind the whole-system tests, the tools in `src/bin` and some of the benchmarks.
//!
//! [`fixtures`] run the real programs on real sockets and disks, and observe them from outside. The
//! tests themselves are in `tests/tests`. `docs/testing.md` explains how to run them.

pub mod fixtures;
