//! The code, reason and arguments that callers get for each error of the libraries. Programs match
//! on them, so the right-hand sides stay when a variant is renamed.

use std::io::ErrorKind::{NotADirectory, Other};
use std::path::PathBuf;

use sealpost_engine::backup::BackupError;
use sealpost_engine::core::status::{ConnectFailure, Status};
use sealpost_engine::group::{ConversationError, OpenError, RelayListError};
use sealpost_engine::keys::KeyStoreError;
use sealpost_engine::link::{
    LinkEnd, LinkFailure, LinkTrouble, LinksError, PairingFailure, RelayUrlError,
};
use sealpost_engine::net::PathFault;
use sealpost_engine::profile::{NotWritable, ProfileError};
use sealpost_engine::transfer::by_code::FileFailure;
use sealpost_engine::transfer::{Failure, SourceError, TransferError};
use sealpost_engine::wormhole::hand_over::HandOverEnd;
use sealpost_engine::wormhole::{WormholeTrouble, WormholesError, WormholesTrouble};
use sealpost_engine::{EngineError, StorageFault};
use sealpost_protocol::address::AddressError;
use sealpost_protocol::invitation::InvitationError;
use sealpost_protocol::link::code::CodeError as LinkCodeError;
use sealpost_protocol::token::TokenError;
use sealpost_protocol::wormhole::code::CodeError;
use sealpost_protocol::wormhole::uri::UriError;
use sealpost_relay::key_file::KeyFileError;
use sealpost_relay::{Port, StartError, StoreOpenError};
use serde_json::json;

use super::{Error, ErrorArgument, ErrorCode, KeychainTrouble};

/// `CODE/REASON` and the names of the arguments, with their value if it is a fixed word.
fn describe(error: impl Into<Error>) -> String {
    let error = error.into();
    let mut text = json!(error.code).as_str().unwrap().to_owned();
    if !error.reason.is_empty() {
        text += &format!("/{}", error.reason);
        let is_listed = error.row().reasons.contains(&error.reason.as_str());
        assert!(is_listed, "the table lacks {text}");
    }
    let (_, arguments) = ErrorCode::ALL[error.code as usize];
    for (name, value) in &error.args {
        assert!(
            arguments.contains(&name.as_str()),
            "the table lacks {text} {name}"
        );
        text += &match value {
            ErrorArgument::Word(word) if name != "system" => format!(" {name}={word}"),
            _ => format!(" {name}"),
        };
    }
    text
}

macro_rules! assert_converted {
    ($($error:expr => $expected:literal,)+) => {
        let pairs = [$((describe($error), $expected)),+];
        let wrong = Vec::from_iter(pairs.iter().filter(|(found, expected)| found != expected));
        assert!(wrong.is_empty(), "found, expected: {wrong:#?}");
    };
}

#[test]
fn errors_of_profiles_and_keys() {
    use KeyStoreError as K;
    use NotWritable as N;
    use ProfileError as P;
    assert_converted! {
        P::InvalidName => "profile-name-invalid",
        P::InUse { pid: None } => "profile-in-use",
        P::InUse { pid: Some(1) } => "profile-in-use pid",
        P::NotWritable(N::PermissionDenied) => "profile-not-writable kind=permissionDenied",
        P::NotWritable(N::ReadOnly) => "profile-not-writable kind=readOnly",
        P::NotWritable(N::NotADirectory) => "profile-not-writable kind=notADirectory",
        P::NotWritable(N::Full) => "profile-not-writable kind=full",
        P::NotWritable(N::Other(Other)) => "profile-not-writable kind=other system",
        P::TooNew { found: 2, known: 1 } => "profile-too-new found known",
        P::Damaged => "profile-damaged",
        P::Io(Other) => "profile-damaged/io system",
        K::Missing => "keychain-unusable/missing kind=missing",
        K::Locked => "keychain-unusable/locked kind=locked",
        K::Dismissed => "keychain-unusable/dismissed kind=dismissed",
        K::Damaged => "keychain-unusable/damaged kind=damaged",
        K::OtherProfile => "keychain-unusable/otherProfile kind=otherProfile",
        K::Failed => "keychain-unusable/failed kind=missing",
        K::TooNew { found: 2, known: 1 } => "keys-too-new found known",
        K::WrongPassphrase => "passphrase-wrong",
        K::Exposed { mode: 0o644 } => "key-file-unusable/exposed kind=exposed mode=644",
        K::AlreadyThere => "key-file-unusable/alreadyThere",
        K::Io(Other) => "key-file-unusable/io system",
        KeychainTrouble::OtherProfile => "keychain-unusable/otherProfile kind=otherProfile",
    }
}

#[test]
fn errors_of_backups() {
    use BackupError as B;
    assert_converted! {
        B::NotABackup => "backup-foreign",
        B::TooNew { found: 2, known: 1 } => "backup-too-new found known",
        B::WrongPassphrase => "backup-passphrase-wrong",
        B::Damaged => "backup-damaged/damaged kind=changed",
        B::Truncated => "backup-damaged/truncated kind=truncated",
        B::Reordered => "backup-damaged/reordered kind=reordered",
        B::Appended => "backup-damaged/appended kind=appended",
        B::Occupied => "backup-occupied",
        B::TooManyGroups => "backup-too-many-groups max",
        B::Full => "backup-no-room",
        B::NotSynced(Other) => "backup-not-synced system",
        B::Unwritable(Other) => "file-unwritable system",
        B::Unreadable(Other) => "file-unreadable system",
        B::NoMemory => "no-memory",
        B::Storage(StorageFault::Full) => "storage/full kind=full",
        B::Closed => "closed",
        B::Cancelled => "closed",
        B::KeyStore(KeyStoreError::WrongPassphrase) => "passphrase-wrong",
        B::Profile(ProfileError::Damaged) => "profile-damaged",
    }
}

#[test]
fn errors_of_groups() {
    use ConversationError as C;
    use EngineError as E;
    use RelayListError as R;
    use StorageFault as S;
    assert_converted! {
        S::Unavailable => "storage/unavailable kind=unavailable",
        S::Full => "storage/full kind=full",
        S::Damaged => "storage/damaged kind=damaged",
        S::InUse => "storage/inUse kind=inUse",
        S::SequenceExhausted => "storage/sequenceExhausted kind=sequenceExhausted",
        OpenError::KeyStore(KeyStoreError::WrongPassphrase) => "passphrase-wrong",
        OpenError::KeysMissing => "keychain-unusable/keysMissing kind=damaged",
        OpenError::Storage(S::Full) => "storage/full kind=full",
        OpenError::StoreTooNew { found: 2, known: 1 } => "store-too-new found kind=named known",
        E::InvalidRelayAddress => "relay-address-invalid",
        E::InvalidNamespace => "internal/invalidNamespace",
        E::Storage(S::Full) => "storage/full kind=full",
        E::Closed => "closed",
        E::NotMember { status: Status::PendingJoin } => "not-member status=pendingJoin",
        E::AlreadyInGroup => "already-in-group",
        E::InvalidPairingToken => "invitation-is-own",
        E::PairingClosed => "pairing-closed",
        E::RemovedBefore => "removed-before",
        E::KeysMismatch => "keys-mismatch",
        E::GroupFull { max: 1 } => "group-full max",
        E::GroupWornOut { max: 1 } => "group-worn-out max",
        E::NotListed => "not-listed",
        E::ManifestAwaited => "manifest-awaited",
        E::VersionsExhausted => "versions-exhausted",
        E::GroupNameEmpty => "group-name-invalid max",
        E::MemberNotFound => "member-unknown",
        E::PayloadTooLarge { max: 1 } => "message-too-large max",
        E::MessageHandlerAlreadySet => "internal/messageHandlerAlreadySet",
        E::StoreTooNew => "store-too-new/storeTooNew",
        C::MessageUnknown => "message-unknown",
        C::NotAuthor => "message-not-own",
        C::NotText => "message-not-text",
        C::NotEmoji => "reaction-invalid",
        C::LifetimeOutOfRange => "timer-invalid max min",
        C::NameTaken => "name-taken",
        C::Engine(E::Closed) => "closed",
        R::Unknown => "relay-needed/notListed",
        R::LastRelay => "relay-needed/last",
        R::Hosted => "not-available/relayHosted",
        R::Full { max: 1 } => "not-available/relaysFull max",
        R::Engine(E::Closed) => "closed",
    }
}

#[test]
fn errors_of_connections() {
    use ConnectFailure as C;
    use LinkFailure as L;
    use PathFault as P;
    assert_converted! {
        C::NameNotFound => "relay-unreachable/nameNotFound",
        C::Refused => "relay-unreachable/refused",
        C::NoAnswer => "relay-unreachable/noAnswer",
        C::SomethingElse => "relay-unreachable/somethingElse",
        C::WrongKey => "relay-unreachable/wrongKey",
        C::Unavailable => "relay-unreachable/unavailable",
        C::Lost => "relay-unreachable/lost",
        C::NoRelay => "relay-unreachable/noRelay",
        L::NameNotFound => "code-relay-unreached/nameNotFound kind=nameNotFound",
        L::Refused => "code-relay-unreached/refused kind=refused",
        L::NoAnswer => "code-relay-unreached/noAnswer kind=noAnswer",
        L::Lost => "code-relay-unreached/lost kind=lost",
        L::Certificate => "code-relay-unreached/certificate kind=certificate",
        L::Busy => "code-relay-unreached/busy kind=busy",
        L::SomethingElse => "code-relay-unreached/somethingElse kind=somethingElse",
        L::RelayOff => "code-relay-unreached/relayOff kind=relayOff",
        P::ProxyInvalid => "path-blocked/proxy.proxyInvalid kind=proxyInvalid",
        P::ProxyUnreachable => "path-blocked/proxy.proxyUnreachable kind=proxyUnreachable",
        P::NotAProxy => "path-blocked/proxy.notAProxy kind=notAProxy",
        P::ProxyLogin => "path-blocked/proxy.proxyLogin kind=proxyLogin",
        P::ProxyDenied => "path-blocked/proxy.proxyDenied kind=proxyDenied",
        P::NeedsHttps => "path-blocked/server.needsHttps kind=needsHttps",
        P::Redirected => "path-blocked/server.redirected kind=redirected",
        P::NoUpgrade => "path-blocked/server.noUpgrade kind=noUpgrade",
        P::BadGateway => "path-blocked/server.badGateway kind=badGateway",
        P::WrongHost => "path-blocked/server.wrongHost kind=wrongHost",
        P::Forbidden => "path-blocked/server.forbidden kind=forbidden",
    }
}

#[test]
fn errors_of_the_embedded_relay() {
    use StartError::{self as S, Store};
    use StoreOpenError as O;
    let (port, number, found, supported) = (Port::Push, 1, 2, 1);
    assert_converted! {
        KeyFileError::Write(Other) => "relay-data-not-writable",
        KeyFileError::Read(NotADirectory) => "relay-data-not-writable",
        KeyFileError::Read(Other) => "relay-store-unusable/key system",
        KeyFileError::Damaged => "relay-store-unusable/key system",
        S::PortInUse { port, number } => "relay-port-in-use listener=push port",
        S::PortForbidden { port, number } => "relay-port-forbidden listener=push port",
        S::AddressUnavailable { port } => "relay-address-invalid/listen listener=push part=host system",
        S::Listen { port, kind: Other } => "internal/listen listener=push system",
        S::WebOpen => "internal system",
        Store(O::NotWritable(Other)) => "relay-data-not-writable",
        Store(O::InUse) => "relay-store-unusable/inUse system",
        Store(O::Newer { found, supported }) => "relay-store-unusable/newer system",
        Store(O::Outdated { found, supported }) => "relay-store-unusable/outdated system",
        Store(O::Foreign) => "relay-store-unusable/foreign system",
        Store(O::Damaged) => "relay-store-unusable/damaged system",
        Store(O::Thread(Other)) => "relay-store-unusable/thread system",
        Store(O::Panicked) => "relay-store-unusable/panicked system",
        Store(O::Database(1)) => "relay-store-unusable/database system",
    }
}

#[test]
fn errors_of_addresses_and_invitations() {
    use AddressError as A;
    use InvitationError::{self as I, Address, Token};
    use TokenError as T;
    assert_converted! {
        A::Empty => "relay-address-invalid/empty part=empty",
        A::TooLong { bytes: 1 } => "relay-address-invalid/tooLong part=length",
        A::Character => "relay-address-invalid/character part=wrapped",
        A::PercentEncoding => "relay-address-invalid/percentEncoding part=query",
        A::Scheme => "relay-address-invalid/scheme part=scheme",
        A::KeyMissing => "relay-address-invalid/keyMissing part=key",
        A::Key => "relay-address-invalid/key part=key",
        A::WeakKey => "relay-address-invalid/weakKey part=key",
        A::Host => "relay-address-invalid/host part=host",
        A::ReceivePort => "relay-address-invalid/receivePort part=port",
        A::PushPort => "relay-address-invalid/pushPort part=port",
        A::Path => "relay-address-invalid/path part=query",
        A::Query => "relay-address-invalid/query part=query",
        A::Fragment => "relay-address-invalid/fragment part=query",
        Address(A::Empty) => "invitation-invalid/address.empty part=empty",
        Address(A::TooLong { bytes: 1 }) => "invitation-invalid/address.tooLong part=length",
        Address(A::Character) => "invitation-invalid/address.character part=wrapped",
        Address(A::PercentEncoding) => "invitation-invalid/address.percentEncoding part=query",
        Address(A::Scheme) => "invitation-invalid/address.scheme part=scheme",
        Address(A::KeyMissing) => "invitation-invalid/address.keyMissing part=key",
        Address(A::Key) => "invitation-invalid/address.key part=key",
        Address(A::WeakKey) => "invitation-invalid/address.weakKey part=key",
        Address(A::Host) => "invitation-invalid/address.host part=host",
        Address(A::ReceivePort) => "invitation-invalid/address.receivePort part=port",
        Address(A::PushPort) => "invitation-invalid/address.pushPort part=port",
        Address(A::Path) => "invitation-invalid/address.path part=query",
        Address(A::Query) => "invitation-invalid/address.query part=query",
        Address(A::Fragment) => "invitation-invalid/address.fragment part=query",
        I::Empty => "invitation-invalid/empty part=empty",
        I::TooLong { bytes: 1 } => "invitation-invalid/tooLong part=length",
        I::TokenMissing => "invitation-invalid/tokenMissing part=token",
        Token(T::Empty) => "invitation-invalid/token.empty part=token",
        Token(T::Prefix) => "invitation-invalid/token.prefix part=token",
        Token(T::Appended) => "invitation-invalid/token.appended part=query",
        Token(T::Character) => "invitation-invalid/token.character part=token",
        Token(T::Length { chars: 1 }) => "invitation-invalid/token.length found needed part=token",
        Token(T::Check) => "invitation-invalid/token.check part=token",
        Token(T::WeakKey) => "invitation-invalid/token.weakKey part=token",
    }
}

#[test]
fn errors_of_files() {
    use Failure as F;
    use SourceError as S;
    use TransferError as T;
    let path = PathBuf::new;
    assert_converted! {
        S::Missing(path()) => "file-source-unusable/missing kind=missing",
        S::Unreadable(path(), Other) => "file-source-unusable/unreadable kind=unreadable system",
        S::Changed(path()) => "file-source-unusable/changed kind=changed",
        S::NameNotUnicode(path()) => "file-source-unusable/nameNotUnicode kind=nameNotUnicode",
        S::NotAFile(path()) => "file-source-unusable/notAFile kind=notAFile",
        S::TooDeep(path()) => "file-source-unusable/tooDeep kind=tooDeep",
        S::TooManyEntries => "file-source-unusable/tooMany kind=tooMany max",
        S::TooLarge => "file-source-unusable/tooLarge kind=tooLarge max maxGib",
        S::Empty => "file-source-unusable/empty kind=empty",
        F::SourceChanged => "file-source-unusable/changed kind=changed",
        F::SourceMissing => "file-source-unusable/missing kind=missing",
        F::SourceUnreadable => "file-source-unusable/unreadable kind=unreadable",
        F::Damaged => "file-unavailable/damaged kind=damaged",
        F::Expired => "file-unavailable/expired kind=expired",
        F::Cancelled => "file-unavailable/cancelled kind=cancelled",
        F::Released => "file-unavailable/released kind=released",
        F::Removed => "file-unavailable/removed kind=removed",
        F::RelayTooOld => "file-refused/relayTooOld kind=relayTooOld",
        F::FilesDisabled => "file-refused/disabled kind=disabled",
        F::TooLarge => "file-refused/tooLarge kind=tooLarge",
        F::Destination => "file-not-saved",
        F::Storage => "storage/unavailable kind=unavailable",
        T::Unknown => "file-unknown",
        T::Failed(F::Destination) => "file-not-saved",
        T::Source(S::Empty) => "file-source-unusable/empty kind=empty",
        T::Destination(Other) => "file-not-saved system",
        T::DiskFull => "storage/full kind=full",
        T::CaptionTooLong => "caption-too-long max",
        T::NotHere => "file-unavailable/notHere kind=notHere",
        T::CopyNeeded => "file-unavailable/copyNeeded kind=copyNeeded",
        T::Engine(EngineError::Closed) => "closed",
        T::RepliedMessageUnknown => "message-unknown",
    }
}

#[test]
fn errors_of_short_codes() {
    use CodeError as C;
    use FileFailure as F;
    use HandOverEnd as H;
    assert_converted! {
        C::Empty => "code-invalid/empty part=empty",
        C::TooLong => "code-invalid/tooLong part=tooLong",
        C::Nameplate => "code-invalid/nameplate part=nameplate",
        C::NoWords => "code-invalid/noWords part=noWords",
        C::Blanks => "code-invalid/blanks part=blanks",
        C::WordCount { found: 1 } => "code-invalid/wordCount found part=wordCount",
        C::Word { place: 0, near: vec![] } => "code-invalid/word near=none part=word place",
        UriError::Code(C::Empty) => "code-invalid/empty part=empty",
        UriError::AsksForFiles => "code-invalid/link",
        UriError::Unsupported => "code-invalid/link",
        RelayUrlError::TooLong => "code-relay-invalid part=tooLong",
        RelayUrlError::Scheme => "code-relay-invalid part=scheme",
        RelayUrlError::Host => "code-relay-invalid part=host",
        RelayUrlError::Port => "code-relay-invalid part=port",
        RelayUrlError::Path => "code-relay-invalid part=path",
        H::Done => "code-cancelled",
        H::Cancelled => "code-cancelled",
        H::TimedOut => "code-expired",
        H::Silent => "code-silent",
        H::WrongCode => "code-wrong",
        H::Crowded => "code-crowded",
        H::RefusedThere => "code-refused-there",
        H::UnusableHere => "code-unusable/unusableHere",
        H::NotAText => "code-not-a-text",
        H::Damaged => "code-unusable/damaged",
        H::TooLarge => "code-text-too-large",
        H::Unwelcome => "code-relay-refuses/unwelcome kind=unwelcome",
        H::RefusedByRelay => "code-relay-refuses/refusedByRelay kind=refused",
        F::Declined => "code-refused-there/declined",
        F::CancelledByPeer => "code-refused-there/cancelledByPeer",
        F::FailedAtPeer => "code-refused-there/failedAtPeer",
        F::PeerDiskFull => "code-refused-there/peerDiskFull",
        F::Unreachable => "code-silent/unreachable",
        F::ConnectionLost => "code-silent/connectionLost",
        F::WrongDigest => "code-unusable/wrongDigest",
        F::Damaged => "code-unusable/filesDamaged",
        F::TooLarge => "code-unusable/tooLarge max maxGib",
        F::DiskFull => "file-not-saved/diskFull",
        F::Destination => "file-not-saved/destination",
        F::Source => "file-source-unusable/changed kind=changed",
    }
}

#[test]
fn errors_of_links() {
    use LinkCodeError as C;
    use LinkEnd::Pairing;
    use LinkTrouble as T;
    use LinksError as E;
    use OpenError as O;
    use PairingFailure as P;
    use StorageFault as S;
    assert_converted! {
        Error::of_links(O::KeyStore(KeyStoreError::WrongPassphrase)) => "passphrase-wrong",
        Error::of_links(O::KeysMissing) => "phones-lost/keyMissing kind=keyMissing",
        Error::of_links(O::Storage(S::Damaged)) => "phones-lost/damaged kind=damaged",
        Error::of_links(O::Storage(S::InUse)) => "phones-unusable/inUse kind=inUse",
        Error::of_links(O::StoreTooNew { found: 2, known: 1 }) => "phones-unusable/storeTooNew kind=tooNew",
        E::Storage(S::Damaged) => "phones-unusable/damaged kind=damaged",
        E::Closed => "closed",
        E::UnknownLink => "phone-unknown/unknownLink",
        E::Ended => "phone-unknown/ended",
        E::StillPairing => "phone-pairing-over/stillPairing",
        E::NotPairing => "phone-pairing-over/notPairing",
        E::NoDigits => "phone-pairing-over/noDigits",
        E::NotEnded => "link-problem/notEnded",
        E::OutboxFull { max: 1 } => "link-problem/outboxFull max",
        E::TooMany { max: 1 } => "phones-too-many max",
        E::TooLarge { max: 1 } => "message-too-large max",
        E::NameEmpty => "name-empty",
        E::RelayUrl(RelayUrlError::Host) => "code-relay-invalid part=host",
        E::Code(C::Empty) => "link-problem/code.empty",
        C::Address => "link-problem/code.address",
        C::Page => "link-problem/code.page",
        C::NoFragment => "link-problem/code.noFragment",
        C::Version => "link-problem/code.version",
        C::Id => "link-problem/code.id",
        C::Key => "link-problem/code.key",
        C::Expiry => "link-problem/code.expiry",
        C::Repeated => "link-problem/code.repeated",
        LinkEnd::ByPeer => "link-problem/byPeer",
        LinkEnd::ClaimsClosed => "link-problem/claimsClosed",
        LinkEnd::Storage(S::Full) => "phones-unusable/full kind=full",
        Pairing(P::Expired) => "link-problem/expired",
        Pairing(P::Cancelled) => "link-problem/cancelled",
        Pairing(P::PeerCancelled) => "link-problem/peerCancelled",
        Pairing(P::TwoDevices) => "link-problem/twoDevices",
        Pairing(P::Mismatch) => "link-problem/mismatch",
        Pairing(P::WrongToken) => "link-problem/wrongToken",
        Pairing(P::Refused) => "link-problem/refused",
        T::NotReached(LinkFailure::Busy) => "code-relay-unreached/busy kind=busy",
        T::Blocked => "link-problem/blocked",
        T::Behind => "link-problem/behind",
        T::Misbehaves => "link-problem/misbehaves",
        T::Misconfigured => "link-problem/misconfigured",
        T::Refused => "link-problem/refused",
        T::WrongToken => "link-problem/wrongToken",
        T::NewerPeer => "link-problem/newerPeer",
        T::Storage(S::Unavailable) => "phones-unusable/unavailable kind=unavailable",
    }
}

#[test]
fn errors_of_lasting_wormholes() {
    use OpenError as O;
    use StorageFault as S;
    use WormholeTrouble as R;
    use WormholesError as E;
    use WormholesTrouble::{self as T, Relay};
    assert_converted! {
        Error::of_wormholes(O::KeyStore(KeyStoreError::WrongPassphrase)) => "passphrase-wrong",
        Error::of_wormholes(O::KeysMissing) => "wormhole-problem/keyMissing",
        Error::of_wormholes(O::Storage(S::InUse)) => "wormhole-problem/storage.inUse",
        Error::of_wormholes(O::StoreTooNew { found: 2, known: 1 }) => "wormhole-problem/storeTooNew",
        E::Storage(S::Full) => "wormhole-problem/storage.full",
        E::Closed => "closed",
        E::Unknown => "wormhole-problem/unknown",
        E::NotMade => "wormhole-problem/notMade",
        E::Ended => "wormhole-problem/ended",
        E::Stopped => "wormhole-problem/stopped",
        E::NotEnded => "wormhole-problem/notEnded",
        E::TooLarge => "wormhole-problem/tooLarge",
        E::Full { max: 1 } => "wormhole-problem/full max",
        E::TooMany { max: 1 } => "wormhole-problem/tooMany max",
        E::NameEmpty => "wormhole-problem/nameEmpty",
        T::NotReached(LinkFailure::Busy) => "code-relay-unreached/busy kind=busy",
        T::Storage(S::Damaged) => "wormhole-problem/storage.damaged",
        Relay(R::MailboxFull) => "wormhole-problem/relay.mailboxFull",
        Relay(R::Unwelcome) => "wormhole-problem/relay.unwelcome",
        Relay(R::TooLarge { number: 1 }) => "wormhole-problem/relay.tooLarge number",
        Relay(R::Refused) => "wormhole-problem/relay.refused",
    }
}
