use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{ControlMessage, DeviceInfo};
use sealpost_protocol::extension::{Rejection, Request};
use sealpost_protocol::key::{NoisePublic, NoiseSecret, SigningPublic};
use sealpost_protocol::relay_statement::{
    HostAddress, HostedRelay, RelayStatement, ServerChoice, ServerState,
};

use crate::core::group::device::Device;
use crate::core::group::relays::relay_list::RelayRole::{Active, Dropped, Fallback};
use crate::core::group::relays::relay_list::{AddedServers, Hosting, RelayListError, RelayRole};
use crate::core::group::step::SessionId;
use crate::core::group::tests::rig::{Announces, Post, Rig, START_MS, pushes};
use crate::core::status::{ConnectFailure, Connection, Status};
use crate::core::timing::{RETIRED_RELAY_MS, UNANNOUNCED_MEMBER_MS};

const HOME: u8 = 1;
const OTHER: u8 = 2;
const SESSION: SessionId = SessionId(1_000);

fn secret(relay: u8) -> NoiseSecret {
    NoiseSecret::from_bytes([relay; 32])
}

fn key(relay: u8) -> NoisePublic {
    secret(relay).public()
}

fn address_at(relay: u8, host: &str) -> RelayAddress {
    RelayAddress::new(key(relay), host, 1, 2).unwrap()
}

fn address(relay: u8) -> RelayAddress {
    address_at(relay, "203.0.113.9")
}

/// At least three devices, of which the first `members` form a group. Those in `old` announce one relay.
fn group(members: usize, old: &[usize]) -> Post {
    let announces = |index| match old.contains(&index) {
        true => Announces::OneRelay,
        false => Announces::Everything,
    };
    let mut post = Post::of(&Vec::from_iter((0..members.max(3)).map(announces)));
    post.rigs.iter_mut().for_each(connect_to_home);
    (1..members).for_each(|joiner| admit(&mut post, joiner));
    post
}

/// Configures a relay whose secret key is known, so that a member can host it.
fn connect_to_home(rig: &mut Rig) {
    rig.home = address(HOME);
    rig.restart_online();
}

fn admit(post: &mut Post, joiner: usize) {
    post.pair(0, joiner);
    act(post, joiner, Device::handle_confirm_words);
}

fn act<T>(post: &mut Post, index: usize, input: impl FnOnce(&mut Device) -> T) -> T {
    let result = input(&mut post.rigs[index].device);
    post.run_until_idle(index);
    for index in (index..post.rigs.len()).chain(0..index) {
        fail_other_sessions(&mut post.rigs[index].device);
        post.run_until_idle(index);
    }
    result
}

/// Reports that only home can be read, so that the device doesn't wait for the other inboxes.
fn fail_other_sessions(device: &mut Device) {
    for route in device.relay_routes().to_vec() {
        if !route.is_home {
            device.handle_connection(
                route.key,
                Connection::Disconnected(Some(ConnectFailure::Refused)),
            );
        }
    }
}

fn host(post: &mut Post, index: usize, relay: Option<u8>) {
    let hosting = relay.map(|relay| Hosting::new(secret(relay), address(relay), None));
    act(post, index, |device| {
        device.handle_hosting(hosting, START_MS)
    });
}

fn add(post: &mut Post, index: usize, server: RelayAddress) -> Result<(), RelayListError> {
    let token = Some(AccessToken::from_bytes([3; 32]));
    act(post, index, |device| {
        device.handle_add_server(server, token, START_MS)
    })
}

fn retire(post: &mut Post, index: usize, relay: u8) -> Result<(), RelayListError> {
    act(post, index, |device| {
        device.handle_retire_server(key(relay), START_MS)
    })
}

fn send(post: &mut Post, index: usize, message: &ControlMessage) {
    let body = message.encode_with_id([1; _]);
    act(post, index, |device| device.handle_send(body, START_MS)).unwrap();
}

fn remove(post: &mut Post, by: usize, member: usize, servers: AddedServers) {
    let member = post.rigs[member].device.me().id;
    act(post, by, |device| {
        device.handle_remove(&member, servers, START_MS)
    })
    .unwrap();
}

#[track_caller]
fn assert_routes(post: &Post, index: usize, expected: &[(u8, RelayRole)]) {
    let routes = post.rigs[index].device.relay_routes().iter();
    let number = |relay| if relay == key(HOME) { HOME } else { OTHER };
    let found: Vec<_> = routes
        .map(|route| (number(route.key), route.role))
        .collect();
    assert_eq!(found, expected);
}

fn history(post: &Post, index: usize) -> Vec<(&str, &str)> {
    let changes = post.rigs[index].store.member_changes.iter();
    changes
        .map(|change| (change.name.as_str(), change.kind.code()))
        .collect()
}

#[test]
fn choices_reach_every_member_with_their_author_and_a_member_token() {
    let mut post = group(3, &[]);
    add(&mut post, 0, address(OTHER)).unwrap();
    assert_routes(&post, 2, &[(OTHER, Active), (HOME, Active)]);
    let plan = post.rigs[2].device.access_plan(key(OTHER));
    assert!(matches!(
        plan.registrations().next(),
        Some((Request::AddKeys { .. }, _))
    ));
    assert_eq!(
        post.rigs[2]
            .device
            .access_plan(key(HOME))
            .registrations()
            .count(),
        0
    );

    act(&mut post, 1, |device| {
        device.handle_prefer_server(key(HOME), START_MS)
    })
    .unwrap();
    retire(&mut post, 2, OTHER).unwrap();
    for index in 0..3 {
        assert_routes(&post, index, &[(HOME, Active), (OTHER, Fallback)]);
        let expected = [
            ("device 0", "serverAdded"),
            ("device 1", "serverPreferred"),
            ("device 2", "serverRetired"),
        ];
        assert_eq!(history(&post, index), expected);
    }
    post.rigs[0].now_ms += RETIRED_RELAY_MS;
    post.rigs[0].drain();
    assert_routes(&post, 0, &[(HOME, Active)]);
}

#[test]
fn impossible_choices_are_refused() {
    let mut post = group(2, &[]);
    assert_eq!(retire(&mut post, 0, HOME), Err(RelayListError::LastRelay));
    assert_eq!(retire(&mut post, 0, OTHER), Err(RelayListError::Unknown));
    host(&mut post, 1, Some(OTHER));
    assert_eq!(retire(&mut post, 0, OTHER), Err(RelayListError::Hosted));
    for relay in 3..10 {
        add(&mut post, 0, address(relay)).unwrap();
    }
    assert_eq!(
        add(&mut post, 0, address(10)),
        Err(RelayListError::Full { max: 8 })
    );
}

#[test]
fn a_private_or_changed_address_is_used_only_after_approval() {
    let mut post = group(2, &[]);
    let mut in_use = None;
    for stated in [address_at(OTHER, "192.168.1.2"), address(OTHER)] {
        add(&mut post, 0, stated.clone()).unwrap();
        let device = &mut post.rigs[1].device;
        assert_eq!(device.relay_routes()[0].address, in_use);
        let shown = device.group_relays().relays.remove(0);
        assert!(shown.needs_approval);
        device.handle_approve_relay(shown.address.unwrap()).unwrap();
        in_use = Some(stated);
        assert_eq!(device.relay_routes()[0].address, in_use);
        assert!(!device.group_relays().relays[0].needs_approval);
    }
}

/// Makes the second member host a relay, and state these addresses for it.
fn state_addresses(post: &mut Post, addresses: &[RelayAddress]) {
    let stated = addresses
        .iter()
        .map(|address| HostAddress::new(address.clone(), false));
    let hosting = Hosting::new(secret(OTHER), address_at(OTHER, "127.0.0.1"), None)
        .with_other_addresses(stated.collect());
    act(post, 1, |device| {
        device.handle_hosting(Some(hosting), START_MS)
    });
}

/// The addresses of that relay that a member dials without the guard against private hosts.
fn unguarded(post: &Post, index: usize) -> Vec<RelayAddress> {
    let route = post.rigs[index].device.relay_route(key(OTHER)).unwrap();
    let all = route
        .guarded_address()
        .into_iter()
        .chain(route.alternatives.clone());
    all.filter(|address| !address.is_public_only()).collect()
}

#[test]
fn approval_covers_exactly_the_shown_addresses_on_one_device() {
    let mut post = group(2, &[]);
    let hosts = [
        "192.168.1.2",
        "fd00::2",
        "100.64.0.2",
        "home.example",
        "203.0.113.9",
    ];
    let stated = hosts.map(|host| address_at(OTHER, host));
    state_addresses(&mut post, &stated);
    assert_eq!(unguarded(&post, 0), []);
    let shown = post.rigs[0]
        .device
        .group_relays()
        .relays
        .remove(1)
        .unapproved;
    assert_eq!(shown, stated[..3]);

    // The host changes its statement while the user reads the question.
    let other_port = RelayAddress::new(key(OTHER), hosts[0], 80, 2).unwrap();
    let changed = [other_port, address_at(OTHER, "192.168.1.1")];
    state_addresses(&mut post, &changed);
    act(&mut post, 0, |device| {
        device.handle_approval(shown.clone(), true)
    })
    .unwrap();
    post.rigs[0].restart_online();
    assert_eq!(unguarded(&post, 0), shown);
    assert_eq!(
        post.rigs[0].device.group_relays().relays[1].unapproved,
        changed
    );

    admit(&mut post, 2);
    assert_eq!(unguarded(&post, 2), []);
}

#[test]
fn approval_lifts_the_guard_from_the_address_in_use() {
    let mut post = group(2, &[]);
    let name = address_at(OTHER, "home.example");
    state_addresses(&mut post, std::slice::from_ref(&name));
    act(&mut post, 0, |device| {
        device.handle_relay_found(name.clone().public_only())
    });
    assert_eq!(unguarded(&post, 0), []);
    act(&mut post, 0, |device| {
        device.handle_approval(vec![name.clone()], true)
    })
    .unwrap();
    assert_eq!(unguarded(&post, 0), [name]);
}

#[test]
fn removed_hosts_relay_keeps_the_address_at_which_it_gets_the_removal() {
    let mut post = group(3, &[]);
    state_addresses(&mut post, &[address(OTHER)]);
    act(&mut post, 0, |device| {
        device.handle_relay_found(address(OTHER).public_only())
    });
    remove(&mut post, 0, 1, AddedServers::Drop);
    let route = post.rigs[0].device.relay_route(key(OTHER)).unwrap();
    assert_eq!(
        (route.role, &route.address),
        (Dropped, &Some(address(OTHER)))
    );
}

#[test]
fn approved_addresses_are_not_tried_after_their_host_is_removed() {
    let mut post = group(3, &[]);
    let stated = vec![address_at(OTHER, "192.168.1.2")];
    state_addresses(&mut post, &stated);
    act(&mut post, 0, |device| {
        device.handle_approval(stated.clone(), true)
    })
    .unwrap();
    remove(&mut post, 0, 1, AddedServers::Drop);
    let device = &mut post.rigs[0].device;
    assert!(
        device
            .relay_routes()
            .iter()
            .all(|route| route.alternatives.is_empty())
    );
    assert_eq!(
        device.handle_approval(stated, true),
        Err(RelayListError::Unknown)
    );
}

#[test]
fn a_newcomer_learns_the_server_of_a_member_that_has_left() {
    let mut post = group(2, &[]);
    add(&mut post, 1, address(OTHER)).unwrap();
    act(&mut post, 1, |device| device.handle_leave(START_MS)).unwrap();
    admit(&mut post, 2);
    assert_routes(&post, 2, &[(OTHER, Active), (HOME, Active)]);
    assert_eq!(history(&post, 2), []);
}

#[test]
fn only_an_admitters_first_statement_passes_on_another_members_relay() {
    let mut post = group(3, &[]);
    let mut pass_on = |from: usize, host: usize, relay| {
        let mut statement = RelayStatement::default();
        let host = post.rigs[host].device.keys().signing;
        statement.other_hosts = vec![(host, HostedRelay::new(key(relay), None, 1))];
        send(&mut post, from, &ControlMessage::Relays(statement));
        post.rigs[2].device.relay_route(key(relay)).is_some()
    };
    assert!(pass_on(0, 1, OTHER));
    assert!(!pass_on(0, 1, OTHER + 1));
    assert!(!pass_on(1, 0, OTHER + 2));
    // The host's own statement, which names no relay, has replaced the admitter's word.
    assert_routes(&post, 2, &[(HOME, Active), (OTHER, Fallback)]);
}

#[test]
fn passed_on_relay_is_retired_unless_its_host_confirms_it() {
    for (is_true, role) in [(true, Active), (false, Fallback)] {
        let mut post = group(3, &[]);
        let mut statement = RelayStatement::default();
        let named = post.rigs[1].device.keys().signing;
        statement.other_hosts = vec![(named, HostedRelay::new(key(OTHER), None, 1))];
        send(&mut post, 0, &ControlMessage::Relays(statement));
        host(&mut post, 1, is_true.then_some(OTHER));
        post.rigs[2].advance(UNANNOUNCED_MEMBER_MS / 2);
        assert_routes(&post, 2, &[(HOME, Active), (OTHER, Active)]);
        post.rigs[2].advance(UNANNOUNCED_MEMBER_MS / 2);
        assert_routes(&post, 2, &[(HOME, Active), (OTHER, role)]);
    }
}

/// Makes device 0 remove `member`, and loses every copy except those for device 1.
fn remove_unheard(post: &mut Post, member: usize) {
    let (lost, reached) = (post.rigs[member].device.me().id, post.rigs[1].noise());
    post.rigs[0]
        .device
        .handle_remove(&lost, AddedServers::Drop, START_MS)
        .unwrap();
    for push in pushes(&post.rigs[0].drain()) {
        if push.recipient == reached {
            let rig = &mut post.rigs[1];
            rig.device
                .handle_deliver(rig.session, push.id.0, push.envelope.clone());
        }
    }
    post.run_until_idle(1);
}

#[test]
fn removal_that_reached_one_member_is_forwarded_only_without_a_server() {
    for has_server in [false, true] {
        let mut post = group(4, &[]);
        host(&mut post, 0, Some(OTHER));
        host(
            &mut post,
            2,
            Some(if has_server { OTHER + 1 } else { HOME }),
        );
        remove_unheard(&mut post, 3);
        let others = [1, 2].map(|index| post.rigs[index].device.members().len());
        assert_eq!(others, [2, if has_server { 3 } else { 2 }]);
    }
}

#[test]
fn forwarded_removal_takes_effect_for_a_member_that_missed_an_admission() {
    let mut post = group(4, &[]);
    host(&mut post, 0, Some(OTHER));
    host(&mut post, 2, Some(HOME));
    let absent = std::mem::replace(&mut post.rigs[2], Rig::new(9, "replacement"));
    connect_to_home(&mut post.rigs[2]);
    admit(&mut post, 2);
    post.rigs[2] = absent;
    remove_unheard(&mut post, 3);
    let members = post.rigs[2].device.members();
    let mut names = Vec::from_iter(members.iter().map(|member| member.name.as_str()));
    names.sort_unstable();
    assert_eq!(names, ["device 0", "device 1", "replacement"]);
}

#[test]
fn a_removal_drops_added_servers_unless_they_are_kept() {
    for (servers, expected) in [
        (AddedServers::Drop, [(HOME, Active), (OTHER, Dropped)]),
        (AddedServers::Keep, [(OTHER, Active), (HOME, Active)]),
    ] {
        let mut post = group(3, &[]);
        add(&mut post, 0, address(OTHER)).unwrap();
        remove(&mut post, 1, 0, servers);
        assert_routes(&post, 1, &expected);
        assert_routes(&post, 2, &expected);
    }
}

#[test]
fn a_stand_in_that_replaces_the_removed_founder_is_announced_with_the_removal() {
    let mut post = group(3, &[]);
    host(&mut post, 0, Some(HOME));
    let hosting = Hosting::new(secret(OTHER), address(OTHER), None);
    post.rigs[1].device.handle_hosting(Some(hosting), START_MS);
    remove(&mut post, 1, 0, AddedServers::Keep);
    assert_routes(&post, 2, &[(OTHER, Active), (HOME, Dropped)]);
    assert!(post.rigs[2].device.access_plan(key(HOME)).is_empty());
}

#[test]
fn the_impact_of_removing_the_founder_names_stranded_members() {
    let mut post = group(3, &[2]);
    host(&mut post, 0, Some(HOME));
    let founder = post.rigs[0].device.me().id;
    let impact = |post: &Post| {
        post.rigs[1]
            .device
            .removal_impact(&founder, AddedServers::Drop)
    };
    assert_eq!(impact(&post).stranded, [post.rigs[2].device.me()]);
    assert!(impact(&post).leaves_no_relay && impact(&post).hosted[0].is_home);
    host(&mut post, 1, Some(OTHER));
    assert!(!impact(&post).leaves_no_relay);
}

#[test]
fn the_impact_of_a_removal_counts_only_servers_that_work() {
    // Whether the old server was retired, whether it and the new one answer, and the verdict.
    for (is_retired, is_old_up, is_new_up, leaves_no_relay) in [
        (true, false, true, true),
        (true, false, false, true),
        (true, true, true, false),
        (false, false, true, true),
        (false, true, true, false),
        (false, false, false, false),
    ] {
        let mut post = group(2, &[]);
        add(&mut post, 1, address(OTHER)).unwrap();
        if is_retired {
            retire(&mut post, 1, HOME).unwrap();
        }
        let (laptop, rig) = (post.rigs[1].device.me().id, &mut post.rigs[0]);
        if is_new_up {
            rig.device.handle_session_started(key(OTHER), SESSION);
        }
        if !is_old_up {
            let refused = Connection::Disconnected(Some(ConnectFailure::Refused));
            rig.device.handle_session_ended(rig.session, refused);
        }
        let warns = |servers| rig.device.removal_impact(&laptop, servers).leaves_no_relay;
        assert_eq!(
            [AddedServers::Drop, AddedServers::Keep].map(warns),
            [leaves_no_relay, false],
            "{is_retired} {is_old_up} {is_new_up}"
        );
    }
}

#[test]
fn an_old_founders_claimed_relay_is_dropped_only_if_another_serves() {
    for (stand_in, role) in [(Some(OTHER), Dropped), (None, Fallback)] {
        let mut post = group(3, &[0]);
        send(
            &mut post,
            0,
            &ControlMessage::DeviceInfo(DeviceInfo::new(Some(key(HOME)), [])),
        );
        host(&mut post, 1, stand_in);
        remove(&mut post, 1, 0, AddedServers::Drop);
        assert_eq!(post.rigs[2].device.relay_routes()[0].role, Active);
        host(&mut post, 1, Some(OTHER));
        assert_routes(&post, 1, &[(OTHER, Active), (HOME, role)]);
        assert_routes(&post, 2, &[(OTHER, Active), (HOME, role)]);
    }
}

#[test]
fn a_member_can_neither_take_over_the_server_nor_speak_for_another() {
    let mut post = group(3, &[]);
    let mut added = ServerChoice::new(address(HOME), ServerState::Active, 1);
    added.is_adder = true;
    let forged = ServerChoice::new(address(OTHER), ServerState::Preferred, 2);
    let mut statement = RelayStatement::default();
    statement.hosted = Some(HostedRelay::new(key(HOME), None, 0));
    statement.choices = vec![
        (None, added),
        (Some(post.rigs[0].device.keys().signing), forged),
    ];
    send(&mut post, 2, &ControlMessage::Relays(statement));
    assert!(
        post.rigs[1]
            .device
            .relays
            .list()
            .decision(key(HOME))
            .is_some()
    );
    remove(&mut post, 0, 2, AddedServers::Drop);
    assert_routes(&post, 1, &[(HOME, Active)]);
}

#[test]
fn the_history_omits_the_founders_relay_and_flapping() {
    let mut post = group(2, &[]);
    host(&mut post, 0, Some(HOME));
    for relay in [Some(OTHER), None].repeat(3) {
        host(&mut post, 1, relay);
    }
    assert_eq!(
        history(&post, 0),
        [
            ("device 1", "standInStarted"),
            ("device 1", "standInStopped")
        ]
    );
    assert_eq!(history(&post, 1), history(&post, 0));
}

#[test]
fn an_invitation_names_a_received_address_only_while_it_is_connected() {
    let mut post = group(2, &[]);
    add(&mut post, 0, address(OTHER)).unwrap();
    retire(&mut post, 0, HOME).unwrap();
    // A restart forgets that the server was unreachable.
    post.rigs.iter_mut().for_each(connect_to_home);
    let named = |index: usize| post.rigs[index].device.invitation_relay();
    assert_eq!(named(0), Some(address(OTHER)));
    assert_eq!(named(1), None);
    let rig = &mut post.rigs[1];
    rig.device.handle_session_started(key(OTHER), SESSION);
    rig.drain();
    let vetted = address(OTHER).public_only();
    assert_eq!(rig.device.invitation_relay(), Some(vetted));
}

/// A group whose founder has been removed, which strands its old third member.
fn group_without_home() -> Post {
    let mut post = group(3, &[2]);
    host(&mut post, 0, Some(HOME));
    add(&mut post, 1, address(OTHER)).unwrap();
    remove(&mut post, 1, 0, AddedServers::Drop);
    assert_routes(&post, 1, &[(OTHER, Active), (HOME, Dropped)]);
    post
}

#[test]
fn a_stranded_member_does_not_keep_a_device_from_leaving() {
    let mut post = group_without_home();
    act(&mut post, 1, |device| device.handle_leave(START_MS)).unwrap();
    assert_eq!(post.rigs[1].device.status(), Status::NotJoined);
}

#[test]
fn a_dropped_home_is_not_dialled_for_ever() {
    let rig = &mut group_without_home().rigs[1];
    assert_eq!(rig.device.relay_routes()[1].address, Some(address(HOME)));
    rig.now_ms += RETIRED_RELAY_MS;
    rig.drain();
    assert_eq!(rig.device.relay_routes()[1].address, None);
}

#[test]
fn rejection_by_home_is_an_obstacle_only_until_home_is_retired() {
    let (mut post, revoked) = (group(2, &[]), Some(Rejection::TokenUnknown));
    add(&mut post, 0, address(OTHER)).unwrap();
    post.rigs[1].device.handle_registration(key(HOME), revoked);
    assert_eq!(post.rigs[1].device.relay_state().rejection, revoked);
    retire(&mut post, 0, HOME).unwrap();
    assert_eq!(post.rigs[1].device.relay_state().rejection, None);
}

/// Lets device 2 state choices that its own checks would refuse.
fn flood(post: &mut Post, servers: std::ops::Range<u8>, state: ServerState, version: u64) {
    let choice = |server| (None, ServerChoice::new(address(server), state, version));
    let mut statement = RelayStatement::default();
    statement.choices = servers.map(choice).collect();
    send(post, 2, &ControlMessage::Relays(statement));
}

/// Lets device 0 hear a member.
fn hear(post: &mut Post, member: usize, relay: u8) {
    let (author, rig) = (post.rigs[member].device.keys().signing, &mut post.rigs[0]);
    let Device { relays, cx, .. } = &mut rig.device;
    relays.note_heard(cx, &author, key(relay), rig.now_ms);
}

fn role_of_other(post: &Post) -> Option<RelayRole> {
    Some(post.rigs[0].device.relay_route(key(OTHER))?.role)
}

#[test]
fn servers_that_were_mentioned_early_displace_none() {
    let mut post = group(3, &[]);
    flood(&mut post, 10..18, ServerState::Retired, 1);
    add(&mut post, 1, address(OTHER)).unwrap();
    flood(&mut post, 10..18, ServerState::Active, 9);
    let routes = post.rigs[0].device.relay_routes().iter();
    assert_eq!(routes.filter(|route| route.role == Active).count(), 8);
    assert_eq!(role_of_other(&post), Some(Active));
}

#[test]
fn a_working_server_stays_a_fallback_until_everybody_is_heard_elsewhere() {
    let mut post = group(3, &[]);
    for server in 10..22 {
        add(&mut post, 2, address(server)).unwrap();
        retire(&mut post, 2, server).unwrap();
    }
    add(&mut post, 1, address(OTHER)).unwrap();
    hear(&mut post, 1, OTHER);
    retire(&mut post, 2, OTHER).unwrap();
    assert_eq!(role_of_other(&post), Some(Fallback));
    post.rigs[0].now_ms += RETIRED_RELAY_MS;
    post.rigs[0].drain();
    hear(&mut post, 2, HOME);
    assert_eq!(role_of_other(&post), Some(Fallback));
    hear(&mut post, 1, HOME);
    assert_eq!(role_of_other(&post), None);
}

#[test]
fn hosts_that_claim_seniority_leave_a_working_stand_in_its_route() {
    let mut post = group(2, &[]);
    host(&mut post, 1, Some(OTHER));
    hear(&mut post, 1, OTHER);
    let Device { relays, cx, .. } = &mut post.rigs[0].device;
    relays.change(cx, START_MS, |list| {
        for number in 10..14 {
            let liar = SigningPublic::from_bytes([number; 32]);
            list.add_owner(liar, key(number));
            list.set_hosted(liar, Some(&HostedRelay::new(key(number), None, 0)));
        }
    });
    assert_eq!(role_of_other(&post), Some(Fallback));
}

#[test]
fn a_false_claim_drops_neither_an_added_server_nor_a_kept_one() {
    for (claimed, servers) in [(OTHER, AddedServers::Drop), (HOME, AddedServers::Keep)] {
        let mut post = group(3, &[]);
        add(&mut post, 0, address(OTHER)).unwrap();
        let claim = DeviceInfo::new(Some(key(claimed)), []);
        send(&mut post, 2, &ControlMessage::DeviceInfo(claim));
        retire(&mut post, 2, claimed).unwrap();
        let liar = post.rigs[2].device.me().id;
        let impact = post.rigs[0].device.removal_impact(&liar, servers);
        assert_eq!(impact.servers.len(), usize::from(claimed == HOME));
        remove(&mut post, 0, 2, servers);
        assert_routes(&post, 0, &[(OTHER, Active), (HOME, Active)]);
        assert_routes(&post, 1, &[(OTHER, Active), (HOME, Active)]);
    }
}

#[test]
fn dropped_relay_is_given_up_after_30_days_even_if_no_relay_is_active() {
    let mut post = group(3, &[]);
    host(&mut post, 1, Some(OTHER));
    retire(&mut post, 0, HOME).unwrap();
    remove(&mut post, 0, 1, AddedServers::Drop);
    assert_routes(&post, 0, &[(HOME, Active), (OTHER, Dropped)]);
    post.rigs[0].advance(RETIRED_RELAY_MS);
    assert_routes(&post, 0, &[(HOME, Active)]);
}
