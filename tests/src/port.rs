//! Free TCP ports.
//!
//! Programs that can bind port 0 should do that instead; this is for those whose port has to be
//! known beforehand, or the same after a restart. Such a port stays free while its program is down.

use std::net::{Ipv4Addr, UdpSocket};
use std::ops::Range;

use anyhow::Context as _;
use tokio::net::TcpSocket;

/// Below those that the system gives to connections and for port 0 (ip(7), `ip_local_port_range`).
const PORTS: Range<u16> = 20_000..32_768;

/// Returns `N` ports that nobody listens on, and that no other test gets while this process lives.
///
/// # Errors
///
/// When there is no free port.
pub fn free_ports<const N: usize>() -> anyhow::Result<[u16; N]> {
    let mut reserved = PORTS.filter(|&port| reserve(port).is_ok());
    let mut ports = [0; N];
    for port in &mut ports {
        *port = reserved.next().context("no free port")?;
    }
    Ok(ports)
}

/// The UDP port of the same number is the lock: other processes see it, and it ends with this one.
fn reserve(port: u16) -> std::io::Result<()> {
    let lock = UdpSocket::bind((Ipv4Addr::LOCALHOST, port))?;
    // Bound and not listening: a child that another thread starts just now holds a copy of it
    // for a moment, and a copy that listens would be in the program's way.
    let trial = TcpSocket::new_v4()?;
    trial.set_reuseaddr(true)?;
    trial.bind((Ipv4Addr::LOCALHOST, port).into())?;
    std::mem::forget(lock);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_port_is_handed_out_twice_and_each_can_be_bound() {
        let ports = [free_ports::<4>().unwrap(), free_ports().unwrap()].concat();
        let different: std::collections::BTreeSet<_> = ports.iter().collect();
        assert_eq!(different.len(), ports.len());
        for port in ports {
            std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port)).unwrap();
        }
    }
}
