//! Fixtures that the tests of all Sealpost crates share.
