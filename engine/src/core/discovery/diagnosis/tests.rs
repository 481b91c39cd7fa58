use std::net::IpAddr;

use super::*;

/// A look at an interface that leads out.
fn look<'a>(name: &'a str, address: &str, prefix: u8) -> InterfaceLook<'a> {
    InterfaceLook {
        name,
        address: address.parse().unwrap(),
        prefix,
        is_point_to_point: false,
        is_up: true,
    }
}

fn at(place: Place) -> NetworkFacts {
    NetworkFacts {
        place,
        ..NetworkFacts::default()
    }
}

fn cause(step: RelayStep, facts: Facts) -> Cause {
    let port = match step {
        RelayStep::PushPort => Door::Push,
        RelayStep::Web => Door::Web,
        _ => Door::Receive,
    };
    let failure = facts.port(port).failure().unwrap();
    diagnose(step, failure.into(), &facts)
}

fn near(neighbour: Neighbour) -> NetworkFacts {
    NetworkFacts {
        neighbour,
        ..at(Place::SameNetwork)
    }
}

fn by_tunnel(place: Place) -> NetworkFacts {
    NetworkFacts {
        by_tunnel: true,
        has_tunnel: true,
        ..at(place)
    }
}

/// The facts about the receive, push and web ports and the network, and the expected cause for the
/// receive port.
type Row = (PortFact, PortFact, PortFact, NetworkFacts, Cause);

fn each_has_its_cause(rows: &[Row]) {
    for (receive, push, web, network, expected) in rows.iter().copied() {
        let facts = Facts {
            receive,
            push,
            web,
            network,
            ..Facts::default()
        };
        let found = cause(RelayStep::Connect, facts);
        assert_eq!(found, expected, "{facts:?}");
    }
}

const FIREWALL: Cause = Cause::Firewall(Door::Receive);

#[test]
fn a_port_that_is_not_reached_has_the_cause_that_the_facts_bear_out() {
    use PortFact::{Forbidden, NoWay, Open, Refused, Silent, Unreachable, Untried};
    let cut_off = NetworkFacts {
        has_network: false,
        ..at(Place::Private)
    };
    let astray = by_tunnel(Place::SameNetwork);
    let routed = by_tunnel(Place::Private);
    let (far, private) = (at(Place::Elsewhere), at(Place::Private));
    each_has_its_cause(&[
        (Refused, Silent, Untried, far, Cause::RelayOff),
        // What has the other port has not shown that it is the relay.
        (Refused, Open, Untried, far, Cause::RelayOff),
        (Silent, Open, Silent, far, FIREWALL),
        (Silent, Silent, Refused, far, FIREWALL),
        (Silent, Silent, Silent, far, Cause::NoAnswer),
        (Silent, Silent, Silent, private, Cause::NoAnswer),
        (Unreachable, Silent, Silent, far, Cause::NoAnswer),
        (Silent, Silent, Silent, routed, Cause::BehindVpn),
        (Unreachable, Silent, Silent, routed, Cause::BehindVpn),
        (Refused, Refused, Silent, routed, Cause::RelayOff),
        (Silent, Open, Silent, routed, FIREWALL),
        (Silent, Silent, Silent, astray, Cause::Vpn),
        (Unreachable, Unreachable, Untried, astray, Cause::Vpn),
        (Silent, Open, Silent, astray, FIREWALL),
        (Refused, Refused, Silent, astray, Cause::RelayOff),
        (Forbidden, Forbidden, Silent, astray, Cause::Vpn),
        (Forbidden, Forbidden, Silent, far, Cause::FirewallHere),
        (NoWay, NoWay, Untried, far, Cause::NoNetwork),
        (Silent, Silent, Untried, cut_off, Cause::NoNetwork),
        (Silent, Silent, Untried, at(Place::Here), FIREWALL),
        (Unreachable, Silent, Untried, at(Place::Here), FIREWALL),
        (Untried, Untried, Untried, far, Cause::NoAnswer),
    ]);
}

#[test]
fn in_the_same_network_it_counts_whether_the_computer_is_there() {
    use PortFact::{Open, Refused, Silent, Unreachable};
    let (present, absent) = (near(Neighbour::Present), near(Neighbour::Absent));
    let unknown = near(Neighbour::Unknown);
    let kept_in = near(Neighbour::Unasked);
    each_has_its_cause(&[
        (Refused, Refused, Refused, unknown, Cause::RelayOff),
        (Refused, Refused, Refused, present, Cause::RelayOff),
        (Silent, Refused, Silent, unknown, FIREWALL),
        (Unreachable, Open, Silent, absent, FIREWALL),
        // Who is there and silent, or turns away, has a firewall; who isn't there is off, or
        // kept apart; and where nobody knows, it is any of these.
        (Silent, Silent, Silent, present, FIREWALL),
        (Unreachable, Silent, Silent, present, FIREWALL),
        (Silent, Silent, Silent, absent, Cause::ClientIsolation),
        (Unreachable, Silent, Silent, absent, Cause::ClientIsolation),
        (Silent, Silent, Silent, unknown, Cause::NoAnswerNear),
        (Unreachable, Silent, Silent, unknown, Cause::NoAnswerNear),
        // Nothing has left this computer, and still there was an answer.
        (Unreachable, Silent, Silent, kept_in, Cause::FirewallHere),
        (Refused, Refused, Refused, kept_in, Cause::FirewallHere),
        (Silent, Silent, Silent, kept_in, Cause::NoAnswerNear),
    ]);
}

#[test]
fn denied_local_network_permission_is_blamed_on_this_mac() {
    let (unreachable, down) = (65, 64);
    for (system, errno, ms, place, expected) in [
        (
            System::Mac,
            unreachable,
            1,
            Place::SameNetwork,
            Cause::FirewallHere,
        ),
        (
            System::Mac,
            unreachable,
            3_000,
            Place::SameNetwork,
            Cause::NoAnswerNear,
        ),
        (
            System::Mac,
            down,
            1,
            Place::SameNetwork,
            Cause::NoAnswerNear,
        ),
        // The permission doesn't cover what is behind a router.
        (System::Mac, unreachable, 1, Place::Private, Cause::NoAnswer),
        (
            System::Windows,
            unreachable,
            1,
            Place::SameNetwork,
            Cause::NoAnswerNear,
        ),
    ] {
        let took = std::time::Duration::from_millis(ms);
        let network = NetworkFacts {
            neighbour: Neighbour::of_error(system, Some(errno), took).unwrap_or_default(),
            // An unrelated VPN is not the cause.
            has_tunnel: true,
            ..at(place)
        };
        let port = PortFact::Unreachable;
        each_has_its_cause(&[(port, port, PortFact::Silent, network, expected)]);
    }
}

#[test]
fn the_push_port_and_the_web_port_have_causes_of_their_own() {
    let facts = |push, web| Facts {
        receive: PortFact::Open,
        push,
        web,
        network: at(Place::Elsewhere),
        relay_shown: true,
        program: None,
    };
    for (step, push, web, expected) in [
        (
            RelayStep::PushPort,
            PortFact::Silent,
            PortFact::Silent,
            Cause::Firewall(Door::Push),
        ),
        (
            RelayStep::PushPort,
            PortFact::Refused,
            PortFact::Silent,
            Cause::WrongPort(Door::Push),
        ),
        (
            RelayStep::Web,
            PortFact::Open,
            PortFact::Refused,
            Cause::WebDoorOff,
        ),
        (
            RelayStep::Web,
            PortFact::Open,
            PortFact::Silent,
            Cause::Firewall(Door::Web),
        ),
    ] {
        assert_eq!(cause(step, facts(push, web)), expected);
    }
    // The relay has shown its key at the push port.
    let facts = Facts {
        receive: PortFact::Refused,
        ..facts(PortFact::Open, PortFact::Silent)
    };
    let wrong = Cause::WrongPort(Door::Receive);
    assert_eq!(cause(RelayStep::Connect, facts), wrong);
    // A port that was open and refuses now.
    let failure = ConnectFailure::Refused.into();
    assert_eq!(diagnose(RelayStep::Push, failure, &facts), Cause::RelayOff);
}

#[test]
fn a_session_of_the_device_to_a_relay_that_has_shown_itself_is_cut_off() {
    let shown = Facts {
        receive: PortFact::Open,
        push: PortFact::Open,
        network: at(Place::Elsewhere),
        relay_shown: true,
        ..Facts::default()
    };
    let silent = Cause::OtherProgram {
        door: Door::Receive,
        program: Program::Silent,
    };
    for (step, failure, expected) in [
        (RelayStep::Own, ConnectFailure::NoAnswer, Cause::CutOff),
        (RelayStep::Own, ConnectFailure::Refused, Cause::CutOff),
        (RelayStep::Own, ConnectFailure::SomethingElse, Cause::CutOff),
        (RelayStep::Own, ConnectFailure::WrongKey, Cause::KeyChanged),
        (RelayStep::Receive, ConnectFailure::NoAnswer, silent),
        (RelayStep::Receive, ConnectFailure::Refused, Cause::RelayOff),
    ] {
        let found = diagnose(step, failure.into(), &shown);
        assert_eq!(found, expected, "{step:?} {failure:?}");
    }
}

#[test]
fn nothing_is_said_of_the_push_port_before_the_relay_has_shown_its_key() {
    let mut before = RelayStep::PushPort.needs().to_vec();
    while let Some(step) = before.iter().find_map(|step| {
        let mut needs = step.needs().iter();
        needs.find(|need| !before.contains(need))
    }) {
        before.push(*step);
    }
    assert!(before.contains(&RelayStep::Key) && before.contains(&RelayStep::Protocol));
}

#[test]
fn of_several_addresses_the_one_counts_that_says_most_and_then_the_nearest() {
    use PortFact::{NoWay, Refused, Silent, Unreachable};
    let interfaces = [
        look("wlan0", "192.168.1.20", 24),
        look("wlan0", "2001:db8:1::20", 64),
    ];
    let [near, far, private]: [IpAddr; 3] =
        ["192.168.1.7", "203.0.113.7", "10.7.0.7"].map(|text| text.parse().unwrap());
    let six: IpAddr = "2001:db8:2::7".parse().unwrap();
    for (tried, expected) in [
        (&[][..], None),
        (&[(six, NoWay), (near, Silent)], Some((near, Silent))),
        (&[(six, Silent), (near, Silent)], Some((near, Silent))),
        (&[(near, Silent), (six, Silent)], Some((near, Silent))),
        (&[(six, Silent), (near, Unreachable)], Some((six, Silent))),
        (&[(near, Silent), (far, Refused)], Some((far, Refused))),
        (&[(far, Silent), (private, Silent)], Some((private, Silent))),
        (&[(far, Silent), (six, Silent)], Some((far, Silent))),
    ] {
        assert_eq!(most_telling(tried, &interfaces), expected, "{tried:?}");
    }
}

#[test]
fn neighbour_is_present_if_it_answers_and_absent_if_the_lookup_fails() {
    for (state, neighbour) in [
        (None, Neighbour::Unasked),
        (Some(0x01), Neighbour::Absent),
        (Some(0x02), Neighbour::Present),
        (Some(0x04), Neighbour::Present),
        (Some(0x08), Neighbour::Present),
        // It was there lately, and is asked again.
        (Some(0x10), Neighbour::Absent),
        (Some(0x20), Neighbour::Absent),
        // Those that nobody ever asks for.
        (Some(0x40), Neighbour::Unknown),
        (Some(0x80), Neighbour::Unknown),
        (Some(0), Neighbour::Unknown),
    ] {
        assert_eq!(Neighbour::of_state(state), neighbour, "{state:?}");
    }
}

#[test]
fn what_answers_and_is_no_relay_is_named() {
    let facts = |program| Facts {
        receive: PortFact::Open,
        push: PortFact::Open,
        program: Some(program),
        ..Facts::default()
    };
    let failure: RelayStepFailure = ConnectFailure::SomethingElse.into();
    for program in [
        Program::Http,
        Program::Tls,
        Program::Ssh,
        Program::Closes,
        Program::Other,
    ] {
        let port = Door::Receive;
        assert_eq!(
            diagnose(RelayStep::Protocol, failure, &facts(program)),
            Cause::OtherProgram {
                door: port,
                program
            }
        );
    }
    assert_eq!(
        diagnose(RelayStep::Protocol, failure, &facts(Program::OtherDoor)),
        Cause::WrongPort(Door::Receive)
    );
    // At the push port it is no other.
    let push = RelayStep::Push;
    for (program, expected) in [
        (Program::OtherDoor, Cause::WrongPort(Door::Push)),
        (Program::OtherRelay, Cause::KeyChanged),
        (
            Program::Closes,
            Cause::OtherProgram {
                door: Door::Push,
                program: Program::Closes,
            },
        ),
    ] {
        assert_eq!(diagnose(push, failure, &facts(program)), expected);
    }
    // It took the connection: its silence is no firewall's.
    assert_eq!(
        diagnose(
            RelayStep::Protocol,
            ConnectFailure::NoAnswer.into(),
            &facts(Program::Silent)
        ),
        Cause::OtherProgram {
            door: Door::Receive,
            program: Program::Silent
        }
    );
}

#[test]
fn what_a_relay_itself_says_is_its_own_cause() {
    let facts = Facts::default();
    for (step, failure, expected) in [
        (
            RelayStep::Key,
            ConnectFailure::WrongKey.into(),
            Cause::KeyChanged,
        ),
        (
            RelayStep::Push,
            RelayStepFailure::Refused(Refusal::InboxFull),
            Cause::RelayFull,
        ),
        (
            RelayStep::Push,
            RelayStepFailure::Refused(Refusal::Unavailable),
            Cause::RelayFull,
        ),
        (
            RelayStep::Push,
            RelayStepFailure::Refused(Refusal::RateLimited),
            Cause::RelayBusy,
        ),
        (
            RelayStep::Push,
            RelayStepFailure::Refused(Refusal::InternalError),
            Cause::RelayFault,
        ),
        (
            RelayStep::Own,
            RelayStepFailure::NotDelivered,
            Cause::RelayFault,
        ),
        (
            RelayStep::Push,
            ConnectFailure::Unavailable.into(),
            Cause::RelayBusy,
        ),
        (
            RelayStep::Receive,
            ConnectFailure::Lost.into(),
            Cause::CutOff,
        ),
        (
            RelayStep::Protocol,
            RelayStepFailure::VersionUnsupported { min: 2, max: 3 },
            Cause::Version { min: 2, max: 3 },
        ),
        (
            RelayStep::Web,
            RelayStepFailure::Certificate,
            Cause::Certificate,
        ),
        (
            RelayStep::LookUp,
            ConnectFailure::NameNotFound.into(),
            Cause::NameUnknown,
        ),
    ] {
        assert_eq!(diagnose(step, failure, &facts), expected, "{failure:?}");
    }
    let nowhere = Facts {
        network: NetworkFacts {
            has_network: false,
            ..NetworkFacts::default()
        },
        ..facts
    };
    // A name isn't unknown where nobody can be asked for it.
    let failure = ConnectFailure::NameNotFound.into();
    let found = diagnose(RelayStep::LookUp, failure, &nowhere);
    assert_eq!(found, Cause::NoNetwork);
}

#[test]
fn a_clock_is_off_when_something_says_so_and_the_side_is_known_or_not() {
    const NOW_MS: u64 = 1_800_000_000_000;
    const YEAR_MS: u64 = 365 * 86_400_000;
    let year = i64::try_from(YEAR_MS).unwrap();
    let minute = 60_000;
    for (here_ms, relay_ms, messages_off_ms, expected) in [
        (NOW_MS, None, None, None),
        (NOW_MS, Some(NOW_MS + minute), None, None),
        (
            NOW_MS,
            Some(NOW_MS + YEAR_MS),
            None,
            Some((-year, ClockOf::Either)),
        ),
        (
            NOW_MS,
            Some(NOW_MS - 2 * minute),
            None,
            Some((120_000, ClockOf::Either)),
        ),
        // Two devices that agree, and the relay with them.
        (
            NOW_MS,
            Some(NOW_MS + YEAR_MS),
            Some(-300_000),
            Some((-year, ClockOf::Here)),
        ),
        // The relay agrees with this computer: the devices are off together.
        (NOW_MS, Some(NOW_MS), Some(-300_000), None),
        (
            NOW_MS,
            None,
            Some(-300_000),
            Some((-300_000, ClockOf::Here)),
        ),
        // Times at which this program didn't exist.
        (
            NOW_MS,
            Some(NOW_MS - 10 * YEAR_MS),
            None,
            Some((10 * year, ClockOf::Relay)),
        ),
        (
            NOW_MS - 10 * YEAR_MS,
            Some(NOW_MS),
            None,
            Some((-10 * year, ClockOf::Here)),
        ),
    ] {
        let facts = ClockFacts {
            here_ms,
            relay_ms,
            messages_off_ms,
        };
        let found = facts.failure().map(|failure| match failure {
            RelayStepFailure::ClockOff { ahead_ms, of } => (ahead_ms, of),
            failure => panic!("{failure:?}"),
        });
        assert_eq!(found, expected, "{facts:?}");
    }
    let alone = ClockFacts {
        here_ms: 0,
        ..ClockFacts::default()
    };
    assert!(alone.has_witness() && alone.failure().is_some());
    let nothing = ClockFacts {
        here_ms: NOW_MS,
        ..ClockFacts::default()
    };
    assert!(!nothing.has_witness());
}

#[test]
fn the_network_is_read_off_the_interfaces() {
    let lan = look("wlan0", "192.168.1.20", 24);
    let loopback = look("lo", "127.0.0.1", 8);
    let vpn = look("tun0", "10.8.0.2", 24);
    let point = InterfaceLook {
        is_point_to_point: true,
        ..look("x0", "10.9.0.2", 32)
    };
    let utun = look("utun3", "fe80::1", 64);
    let six = look("wlan0", "fd00:1::20", 64);
    let near: IpAddr = "192.168.1.7".parse().unwrap();
    let read = |interfaces: &[InterfaceLook<'_>], target: &str, source: &str| {
        let (target, source) = (target.parse().ok(), source.parse().ok());
        NetworkFacts::of(interfaces, target, source)
    };
    for (interfaces, target, source, expected) in [
        (
            &[loopback, lan][..],
            "192.168.1.7",
            "192.168.1.20",
            at(Place::SameNetwork),
        ),
        (
            &[loopback, lan],
            "192.168.2.7",
            "192.168.1.20",
            at(Place::Private),
        ),
        (
            &[loopback, lan],
            "203.0.113.7",
            "192.168.1.20",
            at(Place::Elsewhere),
        ),
        (
            &[loopback, lan],
            "192.168.1.20",
            "192.168.1.20",
            at(Place::Here),
        ),
        (&[loopback, lan], "127.0.0.1", "127.0.0.1", at(Place::Here)),
        (
            &[loopback, lan, six],
            "fd00:1::7",
            "fd00:1::20",
            at(Place::SameNetwork),
        ),
        // What macOS always has is no VPN.
        (
            &[loopback, lan, utun],
            "192.168.1.7",
            "192.168.1.20",
            at(Place::SameNetwork),
        ),
    ] {
        assert_eq!(read(interfaces, target, source), expected, "{target}");
    }
    let none = NetworkFacts::of(&[loopback, utun], Some(near), None);
    assert!(!none.has_network);
    for tunnel in [vpn, point] {
        let source = tunnel.address.to_string();
        let astray = read(&[loopback, lan, tunnel], "192.168.1.7", &source);
        assert!(astray.goes_astray() && astray.has_tunnel, "{astray:?}");
        let beside = read(&[loopback, lan, tunnel], "192.168.1.7", "192.168.1.20");
        assert!(!beside.goes_astray() && beside.has_tunnel);
        let out = read(&[loopback, lan, tunnel], "203.0.113.7", &source);
        assert!(!out.goes_astray());
    }
    // One in a network to which only the tunnel leads may well be there.
    let routed = read(&[loopback, lan, vpn], "192.168.9.20", "10.8.0.2");
    assert!(routed.by_tunnel && routed.place == Place::Private && !routed.goes_astray());
    // A relay in the VPN's own network is reached through it as it should be.
    let inside = read(&[loopback, lan, vpn], "10.8.0.1", "10.8.0.2");
    assert!(!inside.goes_astray());
}

#[test]
fn programs_are_told_by_the_first_bytes_of_their_answers() {
    for (answer, program) in [
        (&b"SSH-2.0-OpenSSH_9.2\r\n"[..], Some(Program::Ssh)),
        (b"HTTP/1.1 400 Bad Request\r\n\r\n", Some(Program::Http)),
        (
            b"HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n",
            Some(Program::Tls),
        ),
        (&[0x15, 3, 3, 0, 2, 2, 40], Some(Program::Tls)),
        (&[0x16, 3, 3, 0, 90], Some(Program::Tls)),
        (b"220 mail ready\r\n", Some(Program::Other)),
        (b"unsupported 1..1\n", Some(Program::OtherRelay)),
        (b"unsupported\n", Some(Program::Other)),
        (b"", None),
    ] {
        assert_eq!(Program::of_answer(answer), program, "{answer:?}");
    }
}

#[test]
fn no_two_steps_or_causes_share_a_code_and_every_step_needs_earlier_ones() {
    let steps = RelayStep::ALL.map(RelayStep::code).to_vec();
    let causes = Cause::ALL.map(Cause::code).to_vec();
    for mut codes in [steps, causes] {
        let count = codes.len();
        codes.sort_unstable();
        codes.dedup();
        assert_eq!(codes.len(), count);
    }
    for step in RelayStep::ALL {
        assert!(step.needs().iter().all(|need| *need < step));
    }
}

#[test]
fn commands_are_for_the_computer_that_needs_the_fix() {
    let key = sealpost_protocol::key::NoiseSecret::from_bytes([7; 32]).public();
    let relay = sealpost_protocol::address::RelayAddress::new(key, "relay.example", 7700, 7701);
    let relay = relay.unwrap();
    let of = |cause| mends(cause, &relay, 9_000, System::Linux);
    let systems = |cause: Cause| -> Vec<System> {
        let mut systems: Vec<System> = of(cause).into_iter().map(|remedy| remedy.system).collect();
        systems.dedup();
        systems
    };
    let all = [System::Linux, System::Windows, System::Mac];
    assert_eq!(systems(Cause::Firewall(Door::Push)), all);
    assert_eq!(systems(Cause::RelayOff), all);
    assert_eq!(systems(Cause::NoAnswerNear), all);
    assert_eq!(systems(Cause::BehindVpn), [System::Linux]);
    let clock = |of| Cause::ClockOff { ahead_ms: 0, of };
    assert_eq!(systems(clock(ClockOf::Relay)), all);
    assert_eq!(systems(clock(ClockOf::Here)), [System::Linux]);
    assert_eq!(systems(Cause::NameUnknown), [System::Linux]);
    for (port, ports) in [
        (Door::Receive, "7700,7701"),
        (Door::Push, "7700,7701"),
        (Door::Web, "9000"),
    ] {
        let typed: Vec<String> = of(Cause::Firewall(port))
            .into_iter()
            .map(|remedy| remedy.command)
            .collect();
        assert_eq!(typed[0], format!("sudo ufw allow {ports}/tcp"));
        assert!(typed.iter().all(|command| !command.contains("  ")));
    }
}

#[test]
fn remedies_cover_windows_block_rules_and_the_macos_permission() {
    let key = sealpost_protocol::key::NoiseSecret::from_bytes([7; 32]).public();
    let relay = sealpost_protocol::address::RelayAddress::new(key, "relay.example", 7700, 7701);
    let commands = |cause, system| -> Vec<String> {
        let all = mends(cause, relay.as_ref().unwrap(), 9_000, system).into_iter();
        let own = all.filter(|remedy| remedy.system == system);
        own.map(|remedy| remedy.command).collect()
    };
    for cause in [FIREWALL, Cause::Firewall(Door::Web), Cause::NoAnswerNear] {
        let [unblock, allow] = commands(cause, System::Windows).try_into().unwrap();
        assert!(unblock.contains("Action -eq Block | Remove-NetFirewallRule"));
        assert!(allow.contains("action=allow"));
    }
    assert!(commands(Cause::FirewallHere, System::Mac)[0].contains("LocalNetwork"));
}
