//! Every error: its code and reason for programs, and its script code and exit status on the
//! command line. `make bindings` writes `docs/errors.md` from this table. Released values stay.

#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::Error;

/// The command line's exit statuses. The numbers are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Something failed that has no code of its own.
    Other = 1,
    /// The command line was not understood.
    Usage = 2,
    /// What was given can't be used.
    Input = 3,
    /// The answer was no, or nobody was there to answer.
    Refused = 4,
    /// The profile is missing or in use.
    Profile = 5,
    /// The data can't be read or written.
    Data = 6,
    /// The keys can't be reached.
    Keys = 7,
    /// The relay can't be used.
    Relay = 8,
    /// The group can't do this now.
    Group = 9,
    /// Timed out.
    TimedOut = 10,
    /// Interrupted by the person.
    Interrupted = 130,
}

/// How the command line reports some reasons of one code.
#[derive(Debug)]
pub struct ErrorRow {
    /// The values of [`Error::reason`] that this row is for.
    pub reasons: &'static [&'static str],
    /// The `code` in the command line's output.
    pub script_code: &'static str,
    /// The status that the command exits with.
    pub exit: Exit,
}

impl Error {
    /// The row for the reason, or else the code's first row.
    pub fn row(&self) -> &'static ErrorRow {
        let rows = self.code.rows();
        let fits = |row: &&ErrorRow| row.reasons.contains(&self.reason.as_str());
        rows.iter().find(fits).unwrap_or(&rows[0])
    }
}

/// Each entry is `Code(arguments)` and its rows, each `"reason" | "reason" => Exit "script-code"`.
macro_rules! errors {
    ($(
        $code:ident $(($($argument:ident),+))?
        $($($reason:literal)|* => $exit:ident $script_code:literal),+;
    )+) => {
        /// What went wrong. `docs/errors.md` lists each code's arguments and reasons.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, TS)]
        #[serde(rename_all = "kebab-case")]
        #[ts(rename = "AppErrorCode")]
        #[expect(missing_docs, reason = "a code's text in locales/en.ftl describes it")]
        pub enum ErrorCode { $($code),+ }

        impl ErrorCode {
            /// Every code, with the names of the arguments that it can have.
            pub const ALL: &[(Self, &[&str])] =
                &[$((Self::$code, &[$($(stringify!($argument)),+)?])),+];

            /// The code's rows. The first also applies if the reason is absent or not listed.
            pub const fn rows(self) -> &'static [ErrorRow] {
                match self {
                    $(Self::$code => &[$(ErrorRow {
                        reasons: &[$($reason),*], script_code: $script_code, exit: Exit::$exit,
                    }),+],)+
                }
            }
        }
    };
}

errors! {
    AccessTokenInvalid(kind)                     => Input "access-token-invalid";
    AccessTokenNeeded                            => Relay "access-token-needed";
    AccessTokenUnknown                           => Relay "access-token-unknown";
    AlreadyInGroup                               => Group "already-in-group";
    ApiUnavailable(system) "listen" | "lost" | "owner" => Profile "api-unavailable",
        "backup"                                 => Profile "backup-running",
        "outdatedDaemon"                         => Profile "daemon-too-old",
        "reader"                                 => Profile "inbox-in-use";
    AttachmentUnknown                            => Other "attachment-unknown";
    AttachmentsTooMany(max)                      => Other "attachments-too-many";
    BackupDamaged(kind) "damaged"                => Input "backup-damaged",
        "appended"                               => Input "backup-appended",
        "reordered"                              => Input "backup-reordered",
        "truncated"                              => Input "backup-cut-off";
    BackupForeign                                => Input "backup-foreign";
    BackupNoRoom                                 => Data "disk-full";
    BackupNotSynced(system)                      => Data "backup-not-synced";
    BackupOccupied                               => Input "backup-occupied";
    BackupPassphraseWrong                        => Input "backup-passphrase";
    BackupTooManyGroups(max)                     => Data "backup-too-many-groups";
    BackupTooNew(found, known)                   => Input "backup-too-new";
    CaptionTooLong(max)                          => Input "caption-too-long";
    ClipboardEmpty                               => Other "clipboard-empty";
    ClipboardUnavailable "shortcutTaken" | "shortcutUnsupported" => Other "clipboard-unavailable";
    Closed                                       => Other "closed";
    CodeCancelled                                => Interrupted "wormhole-cancelled";
    CodeCrowded                                  => Refused "code-crowded";
    CodeDoorClosed                               => Other "code-door-closed";
    CodeExpired(kind)                            => TimedOut "code-expired";
    CodeInvalid(found, near, part, place) "word" => Input "code-word",
        "blanks"                                 => Input "code-blanks",
        "empty"                                  => Input "code-empty",
        "link"                                   => Input "code-link",
        "nameplate"                              => Input "code-number",
        "noWords"                                => Input "code-no-words",
        "tooLong"                                => Input "code-too-long",
        "wordCount"                              => Input "code-word-count";
    CodeNotAText                                 => Input "wormhole-no-text";
    CodeRefusedThere                             => Refused "code-unusable",
        "cancelledByPeer"                        => Refused "other-side-cancelled",
        "declined"                               => Refused "files-declined",
        "failedAtPeer"                           => Refused "other-side-failed",
        "peerDiskFull"                           => Data "receiver-full";
    CodeRelayInvalid(part)                       => Input "relay-url";
    CodeRelayRefuses(kind) "refusedByRelay"      => Relay "wormhole-refused",
        "unwelcome"                              => Relay "wormhole-unwelcome";
    CodeRelayUnreached(kind) "noAnswer"          => Relay "relay-no-answer",
        "busy"                                   => Relay "relay-busy",
        "certificate"                            => Relay "relay-certificate",
        "lost"                                   => Relay "relay-lost",
        "nameNotFound"                           => Relay "relay-name-not-found",
        "refused"                                => Relay "relay-refused",
        "relayOff"                               => Relay "relay-off",
        "somethingElse"                          => Relay "relay-something-else";
    CodeSilent                                   => TimedOut "code-silent",
        "connectionLost"                         => Relay "transit-broken",
        "unreachable"                            => Relay "transit-unreachable";
    CodeTextTooLarge                             => Input "text-too-large";
    CodeUnusable(max, maxGib) "damaged"          => Other "wormhole-damaged",
        "filesDamaged"                           => Data "transit-damaged",
        "tooLarge"                               => Input "offer-too-large",
        "unusableHere"                           => Refused "code-unusable-here",
        "wrongDigest"                            => Data "digest-wrong";
    CodeWrong                                    => Refused "code-wrong";
    FileManagerUnavailable "notPassive"          => Other "file-manager-unavailable";
    FileNotSaved(kind, system) "destination" | "driveFull" | "driveUnmounted" | "nameNotUnicode"
            | "noInodes" | "refused" | "tooLargeForDrive" => Data "save-failed",
        "diskFull"                               => Data "save-disk-full",
        "folderFull"                             => Data "save-folder-full",
        "folderMissing"                          => Data "save-folder-missing",
        "folderUnwritable"                       => Data "save-folder-unwritable";
    FileRefused(kind, names) "disabled" | "heldForOthers"
            | "storage"                          => Relay "relay-no-files",
        "relayTooOld"                            => Relay "relay-too-old-for-files",
        "tooLarge"                               => Relay "relay-files-too-large";
    FileSourceUnusable(kind, max, maxGib, system) "empty" | "unreadable" => Input "file-unreadable",
        "changed"                                => Input "file-changed",
        "missing"                                => Input "file-missing",
        "nameNotUnicode"                         => Input "file-name-not-unicode",
        "notAFile"                               => Input "file-not-regular",
        "spoolLost"                              => Profile "input-lost",
        "tooDeep"                                => Input "files-too-deep",
        "tooLarge"                               => Input "files-too-large",
        "tooMany"                                => Input "files-too-many";
    FileUnavailable(kind, max, name) "awaitedMember" | "forwardFolder" | "forwardNotHere"
            | "notHere"                          => Group "transfer-not-here",
        "cancelled"                              => Group "transfer-cancelled",
        "copyNeeded"                             => Group "copy-needed",
        "damaged"                                => Data "transfer-damaged",
        "expired"                                => Group "transfer-expired",
        "noRelay"                                => Group "transfer-no-relay",
        "released"                               => Group "transfer-released",
        "removed"                                => Group "transfer-member-removed";
    FileUnknown                                  => Input "transfer-unknown";
    FileUnreadable(system)                       => Input "backup-unreadable";
    FileUnwritable(system)                       => Data "backup-unwritable",
        "scratch"                                => Data "scratch";
    GroupAmbiguous(count) "name"                 => Input "group-ambiguous",
        "unnamed"                                => Input "group-needed";
    GroupFull(max)                               => Group "group-full";
    GroupNameInvalid(max)                        => Input "group-name-empty";
    GroupNotOver(status)                         => Other "group-not-over";
    GroupUnknown                                 => Group "group-unknown",
        "none"                                   => Group "group-none";
    GroupWornOut(max)                            => Group "group-worn-out";
    ImageHoldsNoCode                             => Other "image-holds-no-code";
    ImageNotViewable                             => Other "image-not-viewable";
    ImageUnreadable                              => Other "image-unreadable";
    InputRefused(count, kind)                    => Other "input-refused";
    InterfaceUnknown                             => Other "interface-unknown";
    Internal(listener, system) "invalidNamespace" | "messageHandlerAlreadySet" => Other "internal",
        "listen"                                 => Relay "port-unavailable";
    InvalidRequest(entry, max, name, system) "base64" | "id" | "method" | "params" | "parse"
            | "path" | "phoneNameShared" | "removeLocation" | "request" | "size" | "spools"
            | "unknownParameter"                 => Other "invalid-request",
        "ntfyTopic"                              => Input "ntfy-topic-invalid",
        "outsideHost"                            => Input "outside-host-invalid",
        "outsidePorts"                           => Input "outside-ports-invalid",
        "phoneNameTaken"                         => Input "phone-name-taken",
        "pushHost"                               => Input "push-host-invalid",
        "toAmbiguous"                            => Input "addressee-ambiguous",
        "toCount"                                => Input "addressees-too-many",
        "toItself"                               => Input "addressee-is-this-device";
    InvitationInvalid(found, needed, part)       => Other "invitation-invalid",
        "address.character"                      => Input "address-character",
        "address.empty"                          => Input "address-empty",
        "address.fragment"                       => Input "address-fragment",
        "address.host"                           => Input "address-host",
        "address.key"                            => Input "address-key",
        "address.keyMissing"                     => Input "address-key-missing",
        "address.path"                           => Input "address-path",
        "address.percentEncoding"                => Input "address-percent",
        "address.pushPort"                       => Input "address-push-port",
        "address.query"                          => Input "address-query",
        "address.receivePort"                    => Input "address-receive-port",
        "address.scheme"                         => Input "invitation-unknown",
        "address.tooLong"                        => Input "address-too-long",
        "address.weakKey"                        => Input "address-weak-key",
        "empty"                                  => Input "invitation-empty",
        "token.appended"                         => Input "code-appended",
        "token.character"                        => Input "code-character",
        "token.check"                            => Input "code-check",
        "token.empty"                            => Input "code-missing",
        "token.length"                           => Input "code-length",
        "token.prefix"                           => Input "code-prefix",
        "token.weakKey"                          => Input "code-weak-key",
        "tokenMissing"                           => Input "invitation-cut",
        "tooLong"                                => Input "invitation-too-long",
        "upstream"                               => Input "invitation-upstream";
    InvitationIsOwn                              => Input "code-own";
    KeyFileUnusable(kind, mode, system) "io"     => Keys "key-file",
        "alreadyThere"                           => Keys "key-file-there",
        "damaged"                                => Keys "keys-damaged",
        "exposed"                                => Keys "key-file-exposed";
    KeychainUnusable(kind) "failed"              => Keys "keychain-failed",
        "damaged"                                => Keys "keys-damaged",
        "dismissed"                              => Keys "keychain-dismissed",
        "keysMissing"                            => Keys "keys-missing",
        "locked"                                 => Keys "keychain-locked",
        "missing"                                => Keys "keychain-missing",
        "otherProfile"                           => Keys "keys-of-other-profile";
    KeysMismatch                                 => Group "keys-mismatch";
    KeysTooNew(found, known)                     => Keys "keys-too-new";
    LinkProblem(max) "byPeer"                    => Group "link-ended",
        "behind"                                 => Group "link-behind",
        "blocked"                                => Group "link-blocked",
        "cancelled"                              => Refused "link-cancelled",
        "claimsClosed"                           => Relay "relay-claims-closed",
        "code.address"                           => Input "link-code-address",
        "code.empty"                             => Input "link-code-empty",
        "code.expiry"                            => Input "link-code-expiry",
        "code.id"                                => Input "link-code-id",
        "code.key"                               => Input "link-code-key",
        "code.noFragment"                        => Input "link-code-no-fragment",
        "code.page"                              => Input "link-code-page",
        "code.repeated"                          => Input "link-code-repeated",
        "code.version"                           => Input "link-code-version",
        "expired"                                => TimedOut "link-code-expired",
        "lost"                                   => Group "link-lost",
        "misbehaves"                             => Relay "relay-misbehaves",
        "misconfigured"                          => Relay "relay-misconfigured",
        "mismatch"                               => Refused "link-mismatch",
        "newerPeer"                              => Group "link-newer-peer",
        "notEnded"                               => Group "link-not-ended",
        "outboxFull"                             => Group "link-outbox-full",
        "peerCancelled"                          => Refused "link-peer-cancelled",
        "phone"                                  => Refused "link-is-phone",
        "refused"                                => Relay "relay-refuses",
        "twoDevices"                             => Refused "link-two-devices",
        "unconfirmed"                            => Group "link-unconfirmed",
        "unheard"                                => Group "link-unheard",
        "wrongToken"                             => Relay "link-wrong-token";
    LinkRefused                                  => Other "link-refused";
    Locked                                       => Keys "locked";
    ManifestAwaited                              => Group "manifest-awaited";
    MemberUnknown(name)                          => Group "member-unknown",
        "toGone"                                 => Group "addressee-gone",
        "toUnknown"                              => Group "addressee-unknown";
    MessageEmpty                                 => Input "text-empty";
    MessageNotOwn                                => Input "message-not-own";
    MessageNotText                               => Input "message-not-text";
    MessageTooLarge(max, size)                   => Input "text-too-large";
    MessageUnknown                               => Input "message-unknown";
    MessagesUnsent(count) "clearing" | "deleting" | "ending" => Group "messages-unsent";
    NameEmpty                                    => Input "name-empty";
    NameTaken                                    => Input "name-taken";
    NoMemory                                     => Data "memory";
    NotAvailable(max, name, server) "codeBusy"   => Other "not-available",
        "ntfyRefused"                            => Relay "ntfy-refused",
        "ntfyUnreachable"                        => Relay "ntfy-unreachable",
        "pushGone"                               => Group "push-gone",
        "pushHostNotAllowed"                     => Group "push-host-not-allowed",
        "pushInvalid"                            => Group "push-invalid",
        "pushOff"                                => Group "push-off",
        "pushRateLimited"                        => Relay "push-rate-limited",
        "pushRefused"                            => Relay "push-refused",
        "pushUnreachable"                        => Relay "push-unreachable",
        "relayHosted"                            => Group "relay-hosted",
        "relaysFull"                             => Group "relays-full",
        "standInOpen"                            => Relay "stand-in-needs-private",
        "standInProxied"                         => Relay "stand-in-proxied",
        "toOutdated"                             => Group "addressee-outdated";
    NotListed                                    => Group "not-listed";
    NotMember(status)                            => Group "not-a-member";
    OutsideNeedsPrivate                          => Relay "outside-needs-private";
    OutsideUnavailable(kind) "doubleNat" | "noPublicAddress" | "noRouter" | "refused"
            | "unsupported"                      => Relay "outside-unavailable",
        "carrierNat"                             => Relay "carrier-nat";
    PairingClosed                                => Group "pairing-closed";
    PassphraseNeeded                             => Refused "passphrase-missing";
    PassphraseTooShort(min)                      => Input "passphrase-short";
    PassphraseUntypable(kind) "edge" | "invisible" => Input "passphrase-untypable";
    PassphraseWrong                              => Keys "wrong-passphrase";
    PathBlocked(kind) "server.badGateway" | "server.forbidden" | "server.needsHttps"
            | "server.noUpgrade" | "server.redirected" | "server.wrongHost"
                                                 => Relay "reverse-proxy-unusable",
        "proxy.notAProxy" | "proxy.proxyDenied" | "proxy.proxyInvalid" | "proxy.proxyLogin"
            | "proxy.proxyUnreachable"           => Relay "proxy-unusable";
    PhoneNameUnresolved                          => Other "phone-name-unresolved";
    PhonePairingOver "noDigits" | "notPairing"   => Group "link-not-pairing",
        "stillPairing"                           => Group "link-pairing";
    PhonePortInUse(port) "reserved"              => Relay "phone-port-in-use";
    PhoneServerUnknown(port)                     => Relay "phone-server-unknown",
        "httpsCertificate"                       => Relay "https-certificate",
        "httpsConnection"                        => Relay "https-connection",
        "httpsGateway"                           => Relay "https-gateway",
        "httpsHandshake"                         => Relay "https-handshake",
        "httpsHost"                              => Relay "https-host",
        "httpsInvalid"                           => Input "https-invalid",
        "httpsName"                              => Relay "https-name",
        "httpsOtherRelay"                        => Relay "https-other-relay",
        "httpsOtherSite"                         => Relay "https-other-site",
        "httpsPlain"                             => Input "https-plain",
        "httpsSlow"                              => Relay "https-slow",
        "httpsUpgrade"                           => Relay "https-upgrade";
    PhoneUnknown "unknownLink"                   => Group "link-unknown",
        "ended"                                  => Group "link-ended";
    PhonesLost(kind)                             => Data "links-unavailable",
        "damaged"                                => Data "links-damaged",
        "keyMissing"                             => Keys "links-key-missing";
    PhonesNeedNetwork                            => Relay "phones-need-network";
    PhonesNeedRelay                              => Relay "phones-need-relay",
        "notResident"                            => Profile "daemon-needed";
    PhonesTooMany(max)                           => Group "link-too-many";
    PhonesUnusable(kind) "sequenceExhausted" | "unavailable" => Data "links-unavailable",
        "damaged"                                => Data "links-damaged",
        "full"                                   => Data "links-full",
        "inUse"                                  => Data "links-in-use",
        "storeTooNew"                            => Data "links-too-new";
    ProfileDamaged(system)                       => Data "profile-damaged",
        "io"                                     => Data "profile-unreadable";
    ProfileInUse(pid)                            => Profile "profile-in-use";
    ProfileMissing                               => Profile "profile-missing";
    ProfileNameInvalid                           => Input "profile-name";
    ProfileNotWritable(kind, system)             => Data "data-not-writable";
    ProfileTooNew(found, known)                  => Data "profile-too-new";
    ProxyInvalid                                 => Input "proxy-invalid";
    ReactionInvalid                              => Input "reaction-invalid";
    RelayAddressInvalid(listener, part, system) "scheme" => Input "address-scheme",
        "character"                              => Input "address-character",
        "empty"                                  => Input "address-empty",
        "fragment"                               => Input "address-fragment",
        "host"                                   => Input "address-host",
        "key"                                    => Input "address-key",
        "keyMissing"                             => Input "address-key-missing",
        "listen"                                 => Relay "port-unavailable",
        "path"                                   => Input "address-path",
        "percentEncoding"                        => Input "address-percent",
        "pushPort"                               => Input "address-push-port",
        "query"                                  => Input "address-query",
        "receivePort"                            => Input "address-receive-port",
        "tooLong"                                => Input "address-too-long",
        "weakKey"                                => Input "address-weak-key";
    RelayDataNotWritable                         => Data "data-not-writable";
    RelayNeeded                                  => Relay "relay-none",
        "ambiguous"                              => Input "relay-ambiguous",
        "dropped"                                => Relay "relay-dropped",
        "last"                                   => Group "relay-last",
        "neverRan"                               => Relay "relay-never-ran",
        "noAddress"                              => Input "relay-address-unknown",
        "notListed"                              => Input "relay-not-listed";
    RelayPortForbidden(listener, port)           => Relay "port-forbidden";
    RelayPortInUse(listener, port)               => Relay "port-in-use";
    RelayPortsInvalid                            => Other "relay-ports-invalid";
    RelayStoreUnusable(system) "damaged" | "database" | "foreign" | "outdated" | "panicked"
            | "thread"                           => Relay "relay-store",
        "inUse"                                  => Relay "relay-running",
        "key"                                    => Relay "relay-key",
        "newer"                                  => Relay "relay-store-too-new";
    RelayTestFailed(hosted, max, min) "noAnswer" => Relay "relay-no-answer",
        "behindVpn"                              => Relay "relay-behind-vpn",
        "certificate"                            => Relay "relay-certificate",
        "clientIsolation"                        => Relay "relay-isolated",
        "clockOff"                               => Relay "clock-off",
        "cutOff"                                 => Relay "relay-lost",
        "firewall"                               => Relay "relay-firewall",
        "firewallHere"                           => Relay "relay-firewall-here",
        "keyChanged"                             => Relay "relay-wrong-key",
        "missed"                                 => Relay "relay-missed",
        "nameUnknown"                            => Relay "relay-name-not-found",
        "needsApproval"                          => Relay "relay-needs-approval",
        "noAnswerNear"                           => Relay "relay-no-answer-near",
        "noNetwork"                              => Relay "relay-no-network",
        "notFound"                               => Relay "relay-not-found",
        "otherProgram"                           => Relay "relay-something-else",
        "relayBusy"                              => Relay "relay-unavailable",
        "relayFault"                             => Relay "relay-delivers-nothing",
        "relayFull"                              => Relay "relay-takes-nothing",
        "relayOff"                               => Relay "relay-refused",
        "sharedAddress"                          => Relay "relay-shared-address",
        "version"                                => Relay "relay-version",
        "vpn"                                    => Relay "relay-vpn",
        "webDoorOff"                             => Relay "relay-web-off",
        "wrongPort"                              => Relay "relay-wrong-port";
    RelayUnreachable(hosted, max, min) "noAnswer" => Relay "relay-no-answer",
        "addressTaken" | "wrongKey"              => Relay "relay-wrong-key",
        "lost"                                   => Relay "relay-lost",
        "nameNotFound"                           => Relay "relay-name-not-found",
        "noRelay"                                => Relay "relay-none",
        "refused"                                => Relay "relay-refused",
        "somethingElse"                          => Relay "relay-something-else",
        "unavailable"                            => Relay "relay-unavailable",
        "version"                                => Relay "relay-version";
    RemovedBefore                                => Group "removed-before";
    RequestUnknown                               => Group "pairing-closed";
    SavedFileMissing                             => Other "saved-file-missing";
    StartAtLoginUnavailable                      => Other "start-at-login-unavailable";
    Storage(kind, system) "unavailable"          => Data "data-unavailable",
        "damaged"                                => Data "data-damaged",
        "full"                                   => Data "data-full",
        "inUse"                                  => Data "data-in-use",
        "sequenceExhausted"                      => Data "sequence-exhausted";
    StoreTooNew(found, kind, known)              => Data "store-too-new",
        "storeTooNew"                            => Group "store-too-new";
    TimerInvalid(max, min)                       => Input "timer-invalid";
    TokenNameInvalid(max)                        => Input "token-name-invalid";
    TokenNameTaken                               => Input "token-name-taken";
    TokenNameUnknown                             => Input "token-name-unknown";
    VersionsExhausted                            => Group "versions-exhausted";
    WormholeProblem(count, max, number) "ended" | "ended.byPeer" | "ended.cancelled"
            | "ended.done"                       => Refused "wormhole-ended",
        "ended.crowded"                          => Refused "code-crowded",
        "ended.damaged" | "ended.setBack"        => Refused "wormhole-damaged",
        "ended.refused" | "ended.tooLarge" | "ended.unwelcome" => Refused "wormhole-refused",
        "ended.timedOut"                         => TimedOut "code-expired",
        "ended.wrongCode"                        => Refused "code-wrong",
        "full"                                   => Group "wormhole-full",
        "keyMissing"                             => Keys "wormholes-key-missing",
        "nameEmpty"                              => Input "wormhole-name-empty",
        "notEnded"                               => Group "wormhole-not-ended",
        "notMade"                                => Group "wormhole-not-made",
        "relay.mailboxFull"                      => Relay "mailbox-full",
        "relay.refused"                          => Relay "wormhole-refused",
        "relay.tooLarge"                         => Relay "message-too-long",
        "relay.unwelcome"                        => Relay "wormhole-unwelcome",
        "stopped"                                => Group "wormhole-stopped",
        "stopped.byPeer" | "stopped.cancelled" | "stopped.damaged" | "stopped.done"
            | "stopped.refused" | "stopped.timedOut" | "stopped.tooLarge" | "stopped.unwelcome"
            | "stopped.wrongCode"                => Group "wormhole-damaged",
        "stopped.crowded"                        => Group "wormhole-crowded",
        "stopped.setBack"                        => Group "wormhole-set-back",
        "storage.damaged"                        => Data "wormholes-damaged",
        "storage.full"                           => Data "wormholes-full",
        "storage.inUse"                          => Data "wormholes-in-use",
        "storage.sequenceExhausted" | "storage.unavailable" => Data "wormholes-unavailable",
        "storeTooNew"                            => Data "wormholes-too-new",
        "tooLarge"                               => Input "text-too-large",
        "tooMany"                                => Group "wormhole-too-many",
        "unknown"                                => Input "wormhole-unknown",
        "untaken"                                => Refused "wormhole-ended-unread";
}
