//! The output of the membership state machine: durable changes and effects.
//!
//! Each [`MembershipChange`] is one write to the stored [`super::MembershipSnapshot`], from which
//! the machine is restored. A [`MembershipEffect`] runs only once those writes are durable.

use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::manifest::{ManifestHash, Member, SignedManifest};
use sealpost_protocol::name::DeviceName;

/// One durable change; all changes of a step are committed in one transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MembershipChange {
    /// Sets the root, the first manifest that this device holds. This happens once per group.
    RootSet {
        /// Its hash; the manifest itself is stored by [`Self::ManifestStored`].
        hash: ManifestHash,
    },
    /// Inserts a known manifest, or marks a known one as trusted.
    ManifestStored {
        /// The manifest.
        manifest: SignedManifest,
        /// True for history received from the admitter.
        trusted: bool,
    },
    /// Deletes a known manifest.
    ManifestDeleted {
        /// Its hash.
        hash: ManifestHash,
    },
    /// Adds a removal to a key's tombstone. Tombstones are never deleted.
    RemovalStored {
        /// The removed key.
        key: SigningPublic,
        /// The manifest that removed it.
        removal: ManifestHash,
        /// When this device first saw the key removed, Unix ms.
        since_ms: u64,
    },
    /// Records a device's hello: the first manifest that it sent in which another issuer lists it.
    HelloStored {
        /// The device.
        key: SigningPublic,
        /// The manifest.
        manifest: ManifestHash,
    },
    /// Deletes a device's `hello` entry, because compaction deleted the manifest.
    HelloDeleted {
        /// The device.
        key: SigningPublic,
    },
    /// Records the latest manifest received from a device that lists both it and this device.
    SeenStored {
        /// The device.
        key: SigningPublic,
        /// The manifest.
        manifest: ManifestHash,
    },
    /// Deletes a device's `seen` entry, because compaction deleted the manifest.
    SeenDeleted {
        /// The device.
        key: SigningPublic,
    },
    /// A key became unconfirmed: it is listed, but no device with authority admitted it.
    LimboStarted {
        /// The key.
        key: SigningPublic,
        /// When the key became unconfirmed, in Unix ms.
        since_ms: u64,
    },
    /// A key is no longer unconfirmed.
    LimboEnded {
        /// The key.
        key: SigningPublic,
    },
    /// Inserts or replaces a member in the base, the member list that survives compaction.
    BaseMemberStored {
        /// The member.
        member: Member,
    },
    /// Records that this device has sent the key a hello, a query or an answer.
    HelloSent {
        /// The key.
        key: SigningPublic,
    },
    /// Records that an accepted manifest lists the key, which entitles it to destroy the group.
    KeyHeld {
        /// The key.
        key: SigningPublic,
    },
}

/// An action to run, or an event to report, once the step's changes are durable.
///
/// Effects must run in order, and manifests for one recipient must be sent in that order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MembershipEffect {
    /// Queue this manifest for that device.
    Send {
        /// The recipient.
        to: DeviceKeys,
        /// What to send.
        manifest: SignedManifest,
    },
    /// The members or their records changed.
    ViewChanged,
    /// A device became a member. This is recorded in the membership history.
    MemberAdded {
        /// The new member.
        member: Member,
        /// The device that admitted the member, if it is known.
        by: Option<Attribution>,
        /// When this device saw it, Unix ms.
        seen_ms: u64,
    },
    /// A device stopped being a member. This is recorded in the membership history.
    MemberRemoved {
        /// The former member.
        member: Member,
        /// The device that removed the member, or `None` if its admission became void instead.
        by: Option<Attribution>,
        /// When this device saw it, Unix ms.
        seen_ms: u64,
    },
    /// This device was removed: push the queued manifests, then wipe the group. Emitted only once.
    Removed,
    /// A device that this device admitted was dropped from the group again.
    AdmissionDropped {
        /// The name of the device that was admitted.
        name: DeviceName,
        /// Why the admission was dropped.
        reason: AdmissionDropReason,
    },
}

/// Who changed the membership, and with which manifest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribution {
    /// The issuer.
    pub issuer: SigningPublic,
    /// The issuer's name, where a known manifest lists it.
    pub name: Option<DeviceName>,
    /// The version of the manifest.
    pub version: u64,
}

/// Why an admitted device was dropped from the group again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AdmissionDropReason {
    /// Concurrent admissions exceeded the limit of 32 members.
    GroupFull,
}
