//! Deliberate faults in the handling of keys, which show that the checks of secrecy can fail.

/// A rule that both devices break.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mutation {
    /// The link key stays on the disk beside the chains.
    KeepsLinkKey,
    /// Replaced chains stay on the disk.
    KeepsOldChains,
    /// Replaced secrets stay on the disk under the new epochs, so that they look erased.
    KeepsOldSecrets,
    /// The other device's epochs are ignored, so no key ever moves.
    NeverAdvances,
}
