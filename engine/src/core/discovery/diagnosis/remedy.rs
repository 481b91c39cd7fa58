//! The shell commands that fix or investigate a problem, for each operating system.
//!
//! Commands are the same in every language. The texts that explain them are in `locales/`.

use sealpost_protocol::address::RelayAddress;

use super::{Cause, ClockOf, Door, MendedAt, System};

const SYSTEMS: [System; 3] = [System::Linux, System::Windows, System::Mac];

/// A remedy: a shell command for one operating system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mend {
    /// The operating system that the command is for.
    pub system: System,
    /// What to type.
    pub command: String,
}

/// Returns the remedies for `cause`, with the relay's ports filled in. A local problem gets
/// commands for the system `here`. A problem on the relay's computer gets commands for every
/// system, because the relay's is unknown.
#[must_use]
pub(crate) fn mends(cause: Cause, relay: &RelayAddress, web_port: u16, here: System) -> Vec<Mend> {
    let is_meant = |system: &System| cause.mended_at() == MendedAt::Relay || *system == here;
    SYSTEMS
        .into_iter()
        .filter(is_meant)
        .flat_map(|system| {
            let typed = commands(cause, relay, web_port, system);
            typed
                .into_iter()
                .map(move |command| Mend { system, command })
        })
        .collect()
}

/// Returns the commands that let connections to these TCP ports in, for every system.
#[must_use]
pub fn firewall_remedies(ports: &[u16]) -> Vec<Mend> {
    let of_system = |system| {
        let commands = let_in(ports, system).into_iter();
        commands.map(move |command| Mend { system, command })
    };
    SYSTEMS.into_iter().flat_map(of_system).collect()
}

fn commands(cause: Cause, relay: &RelayAddress, web_port: u16, system: System) -> Vec<String> {
    match (cause, system) {
        (Cause::Firewall(Door::Web), system) => let_in(&[web_port], system),
        (Cause::Firewall(Door::Receive | Door::Push) | Cause::NoAnswerNear, system) => {
            let_in(&native_ports(relay), system)
        }
        (Cause::RelayOff, System::Linux) => vec![
            "sudo systemctl start sealpost-relay".to_owned(),
            "sealpost relay run".to_owned(),
        ],
        (Cause::RelayOff, _) => vec!["sealpost relay run".to_owned()],
        (Cause::ClockOff { of, .. }, system) => set_clock(of, system),
        (Cause::RelayFull | Cause::RelayFault, System::Linux) => vec![
            "df -h /var/lib/sealpost-relay".to_owned(),
            "journalctl -u sealpost-relay".to_owned(),
        ],
        (Cause::NameUnknown, System::Linux) => vec![format!("getent hosts {}", relay.host())],
        (Cause::NameUnknown, System::Windows) => vec![format!("nslookup {}", relay.host())],
        (Cause::NameUnknown, System::Mac) => {
            vec![format!("dscacheutil -q host -a name {}", relay.host())]
        }
        (Cause::NoNetwork, System::Linux) => vec!["ip address".to_owned()],
        (Cause::NoNetwork, System::Windows) => vec!["ipconfig".to_owned()],
        (Cause::NoNetwork, System::Mac) => vec!["ifconfig".to_owned()],
        (Cause::Vpn | Cause::BehindVpn, System::Linux) => vec!["ip route".to_owned()],
        (Cause::Vpn | Cause::BehindVpn, System::Windows) => vec!["route print".to_owned()],
        (Cause::Vpn | Cause::BehindVpn, System::Mac) => vec!["netstat -rn".to_owned()],
        (Cause::FirewallHere, System::Linux) => vec![
            "sudo ufw status verbose".to_owned(),
            "sudo nft list ruleset".to_owned(),
        ],
        (Cause::FirewallHere, System::Windows) => vec!["wf.msc".to_owned()],
        (Cause::FirewallHere, System::Mac) => vec![
            "open 'x-apple.systempreferences:com.apple.preference.security?Privacy_LocalNetwork'"
                .to_owned(),
        ],
        _ => Vec::new(),
    }
}

/// The two native ports, which go together: a relay with one of them is of no use.
fn native_ports(relay: &RelayAddress) -> Vec<u16> {
    let mut ports = vec![relay.receive_port(), relay.push_port()];
    ports.dedup();
    ports
}

/// Refusing Windows's firewall prompt creates block rules for the program, and those override any
/// allow rule. The command works in both cmd and PowerShell.
const REMOVE_WINDOWS_BLOCK_RULES: &str = "powershell -Command \"\
    Get-NetFirewallApplicationFilter -Program '*sealpost*.exe' | Get-NetFirewallRule \
    | Where-Object Direction -eq Inbound | Where-Object Action -eq Block | Remove-NetFirewallRule\"";

/// Lets what comes to these ports in.
fn let_in(ports: &[u16], system: System) -> Vec<String> {
    let list: Vec<String> = ports.iter().map(u16::to_string).collect();
    let list = list.join(",");
    match system {
        System::Linux => {
            let each: Vec<String> = ports
                .iter()
                .map(|port| format!("--add-port={port}/tcp"))
                .collect();
            vec![
                format!("sudo ufw allow {list}/tcp"),
                format!(
                    "sudo firewall-cmd --permanent {} && sudo firewall-cmd --reload",
                    each.join(" ")
                ),
            ]
        }
        System::Windows => vec![
            REMOVE_WINDOWS_BLOCK_RULES.to_owned(),
            format!(
                "netsh advfirewall firewall add rule name=Sealpost dir=in action=allow \
                 protocol=TCP localport={list}"
            ),
        ],
        System::Mac => vec![
            "sudo /usr/libexec/ApplicationFirewall/socketfilterfw --unblockapp \
             /Applications/Sealpost.app"
                .to_owned(),
        ],
        System::Other => Vec::new(),
    }
}

fn set_clock(of: ClockOf, system: System) -> Vec<String> {
    let command = match system {
        System::Linux if of == ClockOf::Relay => "timedatectl status",
        System::Linux => "sudo timedatectl set-ntp true",
        System::Windows => "w32tm /resync",
        System::Mac => "sudo sntp -sS time.apple.com",
        System::Other => return Vec::new(),
    };
    vec![command.to_owned()]
}
