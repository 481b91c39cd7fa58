//! A device that reads two relays at once.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{ControlMessage, MemberAnnouncement};
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::key::{DeviceSecrets, NoisePublic};
use sealpost_protocol::limit::HELD_BLOBS_MAX;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use crate::core::group::event::Event;
use crate::core::group::relays::relay_list::{AddedServers, Hosting};
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::group::sessions::run_marker::RunMarker;
use crate::core::group::step::{Effect, PushBatch, SessionId};
use crate::core::group::tests::rig::{
    HOME, Post, Rig, SECOND_MS, Store, acknowledged, issues, pushes, words,
};
use crate::core::status::{ConnectFailure, Connection};
use crate::core::timing::{
    CATCH_UP_MS_MAX, CONNECTING_RELAY_WAIT_MS, MARKER_HOLD_MS, RETIRED_RELAY_MS,
    SILENT_RELAY_WAIT_MS,
};

const SERVER: NoisePublic = NoisePublic::from_bytes([8; 32]);
const ON_HOME: SessionId = SessionId(11);
const ON_SERVER: SessionId = SessionId(12);
const LATER: SessionId = SessionId(13);
const LOST: Connection = Connection::Disconnected(Some(ConnectFailure::Lost));
const NEWER_ENVELOPE: [u8; 2] = [0x38, 2];

fn address(relay: NoisePublic) -> RelayAddress {
    RelayAddress::new(relay, "relay.example", 1, 2).unwrap()
}

/// A member with two relays, and the keys of a device that writes to it.
struct Reader {
    rig: Rig,
    author: DeviceSecrets,
}

impl Reader {
    fn new() -> Self {
        let post = Post::group(2);
        Self::of(&post.rigs[1].store, &post.rigs[0].store)
    }

    /// Returns the device of `store`, with no session yet.
    fn of(store: &Store, author: &Store) -> Self {
        let mut rig = Rig::with_store(9, store.clone());
        rig.listen();
        rig.drain();
        rig.device
            .handle_add_server(address(SERVER), None, rig.now_ms)
            .unwrap();
        rig.drain();
        Self {
            rig,
            author: author.secrets.clone(),
        }
    }

    fn connected(mut self) -> Self {
        self.read(HOME, ON_HOME);
        self.read(SERVER, ON_SERVER);
        self
    }

    /// Starts a session whose inbox is empty.
    fn read(&mut self, relay: NoisePublic, session: SessionId) -> Vec<Effect> {
        self.rig.device.handle_session_started(relay, session);
        self.rig.device.handle_inbox_drained(session);
        self.rig.drain()
    }

    fn seal(&mut self, sequence: u64, tag: MessageTag, body: &[u8]) -> Vec<u8> {
        self.rig
            .envelope_from(&self.author, tag, sequence, self.rig.now_ms, body)
    }

    fn text(&mut self, number: u8) -> Vec<u8> {
        self.rig.wrapper_from(
            &self.author,
            number.into(),
            self.rig.now_ms,
            &[0xff, number],
        )
    }

    /// Like [`Self::text`], from an author that has no prekey of the reader yet.
    fn bare_text(&mut self, number: u8) -> Vec<u8> {
        self.seal(number.into(), MessageTag::Sync, &[0xff, number])
    }

    fn shown(&self) -> Vec<u8> {
        self.rig.bodies().iter().map(|body| body[1]).collect()
    }

    fn deliver(&mut self, session: SessionId, envelope: &[u8]) -> Vec<Effect> {
        self.rig.session = session;
        self.rig.deliver(envelope)
    }

    fn receive(&mut self, session: SessionId, envelope: &[u8]) -> Vec<Effect> {
        self.rig.session = session;
        self.rig.receive(envelope)
    }

    /// Lets the handler run that `effects` start succeed.
    fn finish_run(&mut self, effects: &[Effect]) -> Vec<Effect> {
        let run = effects.iter().find_map(|effect| match effect {
            Effect::StartHandler { run, .. } => Some(*run),
            _ => None,
        });
        self.rig
            .device
            .handle_handler_outcome(run.unwrap(), Ok(()), self.rig.now_ms);
        self.rig.drain()
    }

    fn state_after(&mut self, ms: u64) -> InboxState {
        self.rig.advance(ms);
        self.rig.device.inbox_state()
    }

    fn awaits_inbox(&self) -> bool {
        self.rig.device.sessions.awaits_inbox(&self.rig.device.cx)
    }
}

fn abandons(effects: &[Effect]) -> bool {
    effects
        .iter()
        .any(|effect| matches!(effect, Effect::AbandonHandler(_)))
}

#[test]
fn session_that_ends_midway_leaves_the_other_relays_blobs_in_order() {
    let mut reader = Reader::new().connected();
    let [one, two, three] = [1, 2, 3].map(|number| reader.text(number));
    let first = reader.deliver(ON_HOME, &one);
    reader.deliver(ON_SERVER, &one);
    reader.deliver(ON_HOME, &two);
    reader.deliver(ON_SERVER, &two);
    reader.deliver(ON_HOME, &three);
    reader.rig.device.handle_session_ended(ON_HOME, LOST);
    let second = reader.finish_run(&first);
    assert_eq!(acknowledged(&second), [2]);
    assert_eq!(acknowledged(&reader.finish_run(&second)), [4]);
    assert_eq!(reader.shown(), [1, 2]);
    assert_eq!(reader.rig.device.inbox_waiting(), 0);
}

#[test]
fn only_a_redelivery_by_the_same_relay_abandons_the_handler() {
    let mut reader = Reader::new().connected();
    let one = reader.text(1);
    reader.deliver(ON_HOME, &one);
    reader.read(HOME, LATER);
    assert!(!abandons(&reader.deliver(ON_SERVER, &one)));
    let again = reader.deliver(LATER, &one);
    assert!(abandons(&again));
    assert_eq!(acknowledged(&reader.finish_run(&again)), [2, 3]);
    assert_eq!(reader.shown(), [1]);
}

#[test]
fn removed_members_stale_copy_raises_no_issue_but_its_new_message_does() {
    let mut reader = Reader::new().connected();
    let [one, two] = [1, 2].map(|number| reader.bare_text(number));
    reader.receive(ON_HOME, &one);
    let author = reader.author.keys().signing.member_id();
    reader
        .rig
        .device
        .handle_remove(&author, AddedServers::Drop, reader.rig.now_ms)
        .unwrap();
    let effects = reader.receive(ON_SERVER, &one);
    assert_eq!(
        (acknowledged(&effects), issues(&effects)),
        (vec![2], vec![])
    );
    assert_eq!(issues(&reader.receive(ON_SERVER, &two)).len(), 1);
}

#[test]
fn messages_that_overtake_their_authors_admission_keep_their_order() {
    let mut post = Post::new(3);
    post.pair(0, 1);
    let before = post.rigs[1].store.clone();
    post.pair(0, 2);
    let mut reader = Reader::of(&before, &post.rigs[2].store).connected();
    let keys = reader.author.keys();
    let stated = MemberAnnouncement::new(keys.noise, DeviceName::clean("new", &keys.signing));
    let stated = ControlMessage::Announcement(stated).encode(&mut reader.rig.rng);
    let queue = [
        reader.seal(2, MessageTag::Sync, &stated),
        reader.bare_text(3),
        reader.bare_text(4),
    ];
    for envelope in &queue[..2] {
        assert!(acknowledged(&reader.receive(ON_SERVER, envelope)).is_empty());
    }

    let admission = post.rigs[2]
        .device
        .cx
        .members
        .membership()
        .unwrap()
        .current()
        .encode();
    let admission = reader.seal(1, MessageTag::GroupManifest, &admission);
    reader.rig.device.handle_deliver(ON_HOME, 99, admission);
    let effects = reader.receive(ON_SERVER, &queue[2]);
    assert!(
        effects
            .iter()
            .any(|effect| matches!(effect, Effect::RestartSession(ON_SERVER)))
    );
    assert_eq!(reader.rig.device.relay_of(ON_HOME), Some(HOME));

    reader.read(SERVER, LATER);
    for envelope in &queue {
        reader.receive(LATER, envelope);
    }
    assert_eq!(reader.shown(), [3, 4]);
    for sequence in 1..=4 {
        let id = MessageId::derive(&keys.signing, sequence);
        assert!(reader.rig.store.has_arrived(&id), "{sequence}");
    }
}

#[test]
fn held_blobs_are_capped_per_session() {
    let mut reader = Reader::new().connected();
    for session in [ON_HOME, ON_SERVER] {
        for _ in 0..HELD_BLOBS_MAX {
            assert!(acknowledged(&reader.deliver(session, &NEWER_ENVELOPE)).is_empty());
        }
    }
    reader.read(SERVER, LATER);
    assert!(acknowledged(&reader.deliver(LATER, &NEWER_ENVELOPE)).is_empty());
    assert_eq!(acknowledged(&reader.deliver(ON_HOME, &NEWER_ENVELOPE)), [1]);
}

#[test]
fn run_marker_is_sent_and_held_on_each_relay() {
    let mut reader = Reader::new().connected();
    reader
        .rig
        .device
        .handle_runs(RunMarker::from_bytes([1; 16]), [].into());
    reader.rig.device.handle_look_for_copy();
    let step = reader.rig.take_step();
    reader.rig.store.commit(step.changes);
    for effect in step.effects {
        if let Effect::Push(PushBatch { relay, pushes }) = effect
            && pushes[0].recipient == reader.rig.noise()
        {
            let session = if relay == HOME { ON_HOME } else { ON_SERVER };
            reader.deliver(session, &pushes[0].envelope);
        }
    }
    assert_eq!(acknowledged(&reader.rig.advance(MARKER_HOLD_MS)), [1, 2]);
}

#[test]
fn relay_that_never_connects_or_never_delivers_delays_sending_briefly() {
    let mut reader = Reader::new();
    reader.read(SERVER, ON_SERVER);
    assert_eq!(
        reader.state_after(CONNECTING_RELAY_WAIT_MS - 1),
        InboxState::Fetching
    );
    assert_eq!(
        reader.rig.device.sessions.next_wakeup(),
        Some(reader.rig.now_ms + 1)
    );
    assert_eq!(reader.state_after(1), InboxState::Current);

    reader.rig.device.handle_session_started(HOME, ON_HOME);
    reader.rig.drain();
    assert_eq!(
        reader.state_after(SILENT_RELAY_WAIT_MS - 1),
        InboxState::Fetching
    );
    assert!(reader.awaits_inbox());
    assert_eq!(reader.state_after(1), InboxState::Current);
    assert!(!reader.awaits_inbox());
}

#[test]
fn relay_that_keeps_delivering_is_awaited_for_30_seconds_even_across_sessions() {
    let mut reader = Reader::new();
    reader.read(SERVER, ON_SERVER);
    for second in 0..CATCH_UP_MS_MAX / SECOND_MS {
        let session = SessionId(100 + second / 10);
        if second % 10 == 0 {
            reader.rig.device.handle_session_started(HOME, session);
        }
        reader.deliver(session, b"junk");
        assert!(reader.awaits_inbox(), "{second}");
        reader.rig.advance(SECOND_MS);
    }
    assert_eq!(reader.state_after(0), InboxState::Overdue);
    assert!(!reader.awaits_inbox());
}

#[test]
fn flapping_relay_causes_no_event_while_another_is_connected() {
    let mut reader = Reader::new().connected();
    reader.rig.device.handle_session_ended(ON_HOME, LOST);
    assert_eq!(reader.rig.device.relay_connection(HOME), LOST);
    reader
        .rig
        .device
        .handle_connection(HOME, Connection::Connecting);
    let is_change = |effect: &Effect| matches!(effect, Effect::Tell(Event::ConnectionChanged(_)));
    assert!(!reader.read(HOME, LATER).iter().any(is_change));
    for session in [LATER, ON_SERVER] {
        reader.rig.device.handle_session_ended(session, LOST);
    }
    assert_eq!(reader.rig.device.connection(), LOST);
}

#[test]
fn own_relay_allows_sending_but_counts_only_once_a_member_is_heard_there() {
    let mut reader = Reader::new();
    let secret = DeviceSecrets::generate(&mut reader.rig.rng).noise;
    let own = secret.public();
    let hosting = Hosting::new(secret, address(own), None);
    reader
        .rig
        .device
        .handle_hosting(Some(hosting), reader.rig.now_ms);
    for relay in [HOME, SERVER] {
        reader.rig.device.handle_connection(relay, LOST);
    }
    reader.read(own, LATER);
    assert_eq!(reader.state_after(0), InboxState::Offline);
    assert_eq!(reader.rig.device.connection(), LOST);
    assert!(!reader.awaits_inbox());

    let one = reader.text(1);
    reader.receive(LATER, &one);
    assert_eq!(reader.state_after(0), InboxState::Current);
    assert_eq!(reader.rig.device.connection(), Connection::Connected);
}

#[test]
fn open_invitation_keeps_its_relay_until_that_fails() {
    let mut reader = Reader::new();
    reader.read(HOME, ON_HOME);
    let rig = &mut reader.rig;
    rig.device
        .handle_start_pairing(rig.now_ms, &mut rig.rng)
        .unwrap();
    rig.drain();
    reader.read(SERVER, ON_SERVER);
    assert_eq!(reader.rig.device.invitations.relay(), Some(HOME));
    reader.rig.device.handle_session_ended(ON_HOME, LOST);
    reader.rig.drain();
    assert_eq!(reader.rig.device.invitation_relay(), Some(address(SERVER)));
}

/// Returns a reader that has retired its home `since_ms` ago, and has just heard from the other
/// member on the server.
fn with_retired_home(since_ms: u64) -> Reader {
    let mut reader = Reader::new();
    let rig = &mut reader.rig;
    rig.device.handle_retire_server(HOME, rig.now_ms).unwrap();
    reader.read(SERVER, ON_SERVER);
    reader.rig.advance(since_ms);
    let answer = CopyControl::Answer {
        handled: reader.rig.store.bodies.keys().copied().collect(),
        missing: Vec::new(),
    };
    let answer = ControlMessage::Copies(answer).encode(&mut reader.rig.rng);
    let answer = reader.seal(2, MessageTag::Sync, &answer);
    reader.receive(ON_SERVER, &answer);
    let device = &reader.rig.device;
    assert!(!device.relays.wants_fallback(&device.cx) && !device.needs_relay(HOME));
    reader
}

#[test]
fn retired_relay_is_read_for_30_days_although_every_member_answers_elsewhere() {
    for (since_ms, is_read) in [(RETIRED_RELAY_MS - 1, true), (RETIRED_RELAY_MS, false)] {
        let mut reader = with_retired_home(since_ms);
        reader.read(HOME, ON_HOME);
        assert_eq!(reader.rig.device.listens_on(HOME), is_read);
    }
}

#[test]
fn relay_that_was_only_read_to_the_end_is_not_dialled_again() {
    let mut reader = with_retired_home(RETIRED_RELAY_MS);
    assert!(reader.rig.device.listens_on(HOME));
    reader.read(HOME, ON_HOME);
    let closed = Connection::Disconnected(None);
    reader.rig.device.handle_session_ended(ON_HOME, closed);
    reader.rig.drain();
    assert!(!reader.rig.device.listens_on(HOME));
}

#[test]
fn newcomer_is_served_where_its_request_arrived_although_the_invitation_has_moved() {
    let mut reader = Reader::new().connected();
    let (rig, mut joiner) = (&mut reader.rig, Rig::new(5, "new"));
    let token = rig.device.handle_start_pairing(rig.now_ms, &mut rig.rng);
    let token = token.unwrap();
    joiner.device.handle_join(&token, joiner.now_ms).unwrap();
    for effect in reader.deliver(ON_SERVER, &pushes(&joiner.drain())[0].envelope) {
        if let Effect::ComputeWords(request) = effect {
            reader.rig.device.handle_words(request.target, words());
        }
    }
    let rig = &mut reader.rig;
    rig.device.handle_session_ended(ON_SERVER, LOST);
    rig.drain();
    assert_eq!(rig.device.invitations.relay(), Some(HOME));
    let request = rig.device.pairing().window.unwrap().requests[0].id;
    let accepted = rig.device.handle_accept(request, rig.now_ms, &mut rig.rng);
    assert_eq!(accepted, Ok(()));
    let newcomer = joiner.device.keys().signing;
    assert_eq!(rig.device.last_heard_on(&newcomer), Some(SERVER));
}

#[test]
fn unreachable_retired_relay_is_pushed_to_for_only_30_days() {
    for (since_ms, is_tried) in [(SECOND_MS, true), (RETIRED_RELAY_MS, false)] {
        let Reader { mut rig, author } = with_retired_home(since_ms);
        let member = author.keys().signing.member_id();
        rig.device
            .handle_remove(&member, AddedServers::Drop, rig.now_ms)
            .unwrap();
        rig.drain();
        assert_eq!(rig.device.needs_relay(HOME), is_tried);
    }
}

#[test]
fn retired_server_keeps_its_route_while_a_member_has_never_shown_its_relay() {
    let mut post = Post::new(2);
    // The joiner announces nothing until its user confirms the words.
    post.pair(0, 1);
    let Reader { mut rig, .. } = Reader::of(&post.rigs[0].store, &post.rigs[1].store).connected();
    rig.device.handle_retire_server(SERVER, rig.now_ms).unwrap();
    rig.advance(RETIRED_RELAY_MS);
    assert!(rig.device.relay_route(SERVER).is_some());
}
