use super::*;
use crate::control_message::ControlMessage;

const RELAY: NoisePublic = NoisePublic::from_bytes([7; 32]);
const HOST: SigningPublic = SigningPublic::from_bytes([8; 32]);

fn statement(host: &str, entries: usize) -> RelayStatement {
    let address = RelayAddress::new(RELAY, host, 1, 2).unwrap();
    let mut choice = ServerChoice::new(address, ServerState::Preferred, 4);
    choice.is_adder = true;
    let mut hosted = HostedRelay::new(RELAY, None, 5);
    hosted.proofs.push(HostProof([6; 32]));
    RelayStatement {
        hosted: Some(hosted),
        choices: vec![(Some(HOST), choice); entries],
        tokens: vec![(RELAY, MemberToken::from_bytes([9; 32])); entries],
        other_hosts: Vec::new(),
    }
}

#[test]
fn other_hosts_have_the_documented_fields_and_are_bounded() {
    let passing_on = |count| RelayStatement {
        other_hosts: vec![(HOST, HostedRelay::new(RELAY, None, 5)); count],
        ..RelayStatement::default()
    };
    let mut wire = WireStatement::from(&passing_on(1));
    assert_eq!(
        hex::encode(prost::Message::encode_to_vec(&wire)),
        format!("22480a20{}12240a20{}1805", "08".repeat(32), "07".repeat(32))
    );
    wire.other_hosts = vec![wire.other_hosts[0].clone(); 100];
    wire.other_hosts[0].host.pop();
    wire.other_hosts[1].hosted = None;
    assert_eq!(wire.decoded(), passing_on(RELAY_STATEMENT_ENTRIES_MAX - 2));
}

#[test]
fn encoding_matches_the_documented_fields() {
    let address = format!("trueseal://{}@a:1?push=2", "07".repeat(32));
    let expected = [
        format!("0a10{}1a00ca018d02", "ab".repeat(16)),
        format!("0a460a20{}18052220{}", "07".repeat(32), "06".repeat(32)),
        format!("1280010a56{}", hex::encode(address)),
        format!("1003180420012a20{}", "08".repeat(32)),
        format!("1a40{}{}", "07".repeat(32), "09".repeat(32)),
    ];
    let message = ControlMessage::Relays(statement("a", 1));
    let bytes = message.encode_with_id([0xab; 16]);
    assert_eq!(hex::encode(&bytes), expected.concat());
    assert_eq!(ControlMessage::decode(&bytes), Some(message));
}

#[test]
fn a_proof_holds_only_for_its_relay_host_and_recipient() {
    let [relay, recipient, other] = [1, 2, 3].map(|byte| NoiseSecret::from_bytes([byte; 32]));
    let mut hosted = HostedRelay::new(relay.public(), None, 0);
    hosted.prove(&other, &HOST, &recipient.public());
    assert!(!hosted.is_proven(&HOST, &recipient));
    hosted.prove(&relay, &HOST, &recipient.public());
    assert!(hosted.is_proven(&HOST, &recipient));
    assert!(!hosted.is_proven(&HOST, &other));
    assert!(!hosted.is_proven(&SigningPublic::from_bytes([9; 32]), &recipient));
}

#[test]
fn the_longest_addresses_leave_a_statement_small() {
    let host = vec!["a".repeat(62); 4].join(".");
    let bytes = ControlMessage::Relays(statement(&host, 1_000)).encode_with_id([0; 16]);
    assert!(bytes.len() < 8_000, "{} bytes", bytes.len());
}

#[test]
fn malformed_and_surplus_entries_are_skipped() {
    let mut wire = WireStatement::from(&statement("a", RELAY_STATEMENT_ENTRIES_MAX));
    wire.choices.extend_from_within(..);
    wire.tokens.extend_from_within(..);
    wire.choices[0].state = 4;
    wire.choices[1].address.clear();
    wire.choices[2].author = Some(vec![1]);
    for (token, length) in wire.tokens.iter_mut().zip([0, 63, 65]) {
        token.resize(length, 0);
    }
    wire.hosted.as_mut().unwrap().address = Some(format!("trueseal://{}@a", "08".repeat(32)));
    assert_eq!(
        wire.decoded(),
        statement("a", RELAY_STATEMENT_ENTRIES_MAX - 3)
    );
}

fn stated(host: &str) -> HostAddress {
    HostAddress::new(RelayAddress::new(RELAY, host, 1, 2).unwrap(), true)
}

#[test]
fn other_addresses_and_web_ports_have_the_documented_fields() {
    let hosted = HostedRelay::new(RELAY, None, 5)
        .with_other_addresses([stated("a")])
        .with_web_ports([3, 4]);
    let wire = WireHosted::from(&hosted);
    assert_eq!(
        hex::encode(prost::Message::encode_to_vec(&wire)),
        format!("0a20{}18052a090a016110011802200132020304", "07".repeat(32))
    );
    assert_eq!(wire.decoded(), Some(hosted));
}

#[test]
fn received_addresses_are_bounded_and_none_leads_to_the_readers_computer_or_link() {
    let read = |hosts: &[&str]| {
        let mut wire = WireHosted::from(&HostedRelay::new(RELAY, Some(stated("out").address), 5));
        wire.other_addresses = Vec::from_iter(hosts.iter().map(|host| WireHostAddress {
            host: (*host).to_owned(),
            receive_port: 1,
            push_port: 2,
            is_vpn: true,
        }));
        wire.web_ports = vec![0, 70_000, 1, 2, 3];
        let hosted = wire.decoded().unwrap();
        assert_eq!(hosted.web_ports(), [1, 2]);
        hosted.other_addresses().to_vec()
    };
    for unusable in [
        "127.0.0.1",
        "::1",
        "::ffff:127.0.0.1",
        "0.0.0.0",
        "169.254.169.254",
        "fe80::1%eth0",
        "224.0.0.251",
        "no name",
        "out",
        "10.0.0.7",
    ] {
        assert_eq!(read(&["10.0.0.7", unusable]), [stated("10.0.0.7")]);
    }
    let many = Vec::from_iter((1..100).map(|number| format!("10.0.0.{number}")));
    let many = Vec::from_iter(many.iter().map(String::as_str));
    assert_eq!(read(&many).len(), HOST_ADDRESSES_MAX);
}
