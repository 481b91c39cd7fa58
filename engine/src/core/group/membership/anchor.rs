//! The anchor: the first manifest that a joining device accepts, and what it buffers until then.

use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::manifest::SignedManifest;

use super::bound::{BUFFERED_BY_ADMITTER_MAX, BUFFERED_MANIFESTS_MAX, BUFFERED_PER_AUTHOR_MAX};

/// Whether a pending joiner takes this manifest as its anchor.
///
/// The manifest must be signed and sent by the device that issued the pairing token, and list both
/// of this device's keys. Any group id and version are accepted.
#[must_use]
pub(crate) fn is_anchor(
    manifest: &SignedManifest,
    author: &SigningPublic,
    me: &DeviceKeys,
    admitter: &SigningPublic,
) -> bool {
    let lists_me = manifest
        .member(&me.signing)
        .is_some_and(|member| member.keys == *me);
    author == admitter && manifest.issuer() == admitter && lists_me
}

/// Whether a joining device may buffer another manifest from `author` until its anchor arrives.
/// `kept` yields the envelope author of each manifest that is already buffered.
///
/// The admitter, the only device known so far, has a separate quota. Every other author has a small
/// one, so that a flood from a removed device can't crowd out the members' manifests.
#[must_use]
pub(crate) fn has_room_before_anchor<'a>(
    kept: impl Iterator<Item = &'a SigningPublic>,
    author: &SigningPublic,
    admitter: &SigningPublic,
) -> bool {
    let (mut by_author, mut by_others) = (0_usize, 0_usize);
    for kept in kept {
        by_author = by_author.saturating_add(usize::from(kept == author));
        by_others = by_others.saturating_add(usize::from(kept != admitter));
    }
    if author == admitter {
        by_author < BUFFERED_BY_ADMITTER_MAX
    } else {
        by_author < BUFFERED_PER_AUTHOR_MAX && by_others < BUFFERED_MANIFESTS_MAX
    }
}
