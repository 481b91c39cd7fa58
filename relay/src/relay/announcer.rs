//! Announces a relay on the local network by mDNS (RFC 6762, RFC 6763), and withdraws it again.
//!
//! [`sealpost_protocol::announcement`] defines the records, and [`sealpost_protocol::interface`]
//! selects the interfaces, which are tracked as they come and go. Loopback, container, virtual
//! machine and tunnel interfaces are skipped, as are addresses that the relay doesn't listen on. No
//! address or name is ever logged.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::Mutex;
use std::time::Duration;

use mdns_sd::{HostnameResolutionEvent, IfKind, IfPredicate, ScopedIp, ServiceDaemon, ServiceInfo};
use sealpost_protocol::announcement::{Announcement, SERVICE, host_name};
use tokio::time::{Instant, timeout, timeout_at};

use crate::os::interfaces::fact;
use crate::os::lock;

/// How often the interfaces are looked at, in seconds. Whoever looks for a relay that moved waits
/// for this.
const INTERFACES_INTERVAL_S: u32 = 2;

/// How long the goodbye may take.
const GOODBYE_MAX: Duration = Duration::from_secs(1);

/// How long the own name may take to resolve. A new announcement is probed for a second first.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(4);

/// How long other answers are awaited after the first.
const CONFLICT_WINDOW: Duration = Duration::from_millis(250);

/// Whether `name` resolves by mDNS, and only to addresses of this computer.
pub(crate) async fn resolves_here(name: &str) -> bool {
    // A daemon of its own has no cache, so the answer has crossed a socket.
    let Some(daemon) = Daemon::start() else {
        return false;
    };
    let Ok(events) = daemon.0.resolve_hostname(&format!("{name}."), None) else {
        return false;
    };
    let (mut found, mut deadline) = (BTreeSet::new(), Instant::now() + RESOLVE_TIMEOUT);
    while let Ok(Ok(event)) = timeout_at(deadline, events.recv_async()).await {
        if let HostnameResolutionEvent::AddressesFound(_, addresses) = event {
            found.extend(addresses.iter().map(ScopedIp::to_ip_addr));
            deadline = deadline.min(Instant::now() + CONFLICT_WINDOW);
        }
    }
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let own = interfaces.iter().map(if_addrs::Interface::ip).collect();
    !found.is_empty() && found.is_subset(&own)
}

/// An mDNS daemon on the interfaces of the local network, which ends when it is dropped.
struct Daemon(ServiceDaemon);

impl Daemon {
    fn start() -> Option<Self> {
        let daemon = Self(ServiceDaemon::new().ok()?);
        let others = IfPredicate::new(|one| !fact(one).is_of_network());
        daemon.0.disable_interface(IfKind::Predicate(others)).ok()?;
        daemon.0.set_ip_check_interval(INTERFACES_INTERVAL_S).ok()?;
        Some(daemon)
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        // A thread that is gone already is what is wanted.
        drop(self.0.shutdown());
    }
}

/// Why a relay isn't announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AnnounceError {
    /// It listens where no other computer reaches it.
    #[error("the relay listens on an address that other computers can't reach")]
    NotReachable,
    /// The system gives no socket or no thread for it.
    #[error("the mDNS announcement can't be started")]
    Refused,
}

/// An announcement that goes on. Dropping it ends it without waiting for the goodbye.
pub(crate) struct Announcer {
    daemon: Daemon,
    listen: SocketAddr,
    announced: Mutex<Announcement>,
}

impl Announcer {
    /// Announces a relay that listens on `listen`.
    pub(crate) fn start(
        announcement: Announcement,
        listen: SocketAddr,
    ) -> Result<Self, AnnounceError> {
        if listen.ip().is_loopback() {
            return Err(AnnounceError::NotReachable);
        }
        let daemon = Daemon::start().ok_or(AnnounceError::Refused)?;
        let announcer = Self {
            daemon,
            listen,
            announced: Mutex::new(announcement.clone()),
        };
        announcer.register(&announcement)?;
        Ok(announcer)
    }

    /// Announces other ports or another name from now on.
    pub(crate) fn change(
        &self,
        change: impl FnOnce(&Announcement) -> Announcement,
    ) -> Result<(), AnnounceError> {
        let mut announced = lock(&self.announced);
        let changed = change(&announced);
        if *announced == changed {
            return Ok(());
        }
        self.register(&changed)?;
        *announced = changed;
        Ok(())
    }

    /// Takes the announcement back, so that nobody looks for this relay here.
    pub(crate) async fn stop(self) {
        let name = full_name(&lock(&self.announced));
        if let Ok(taken_back) = self.daemon.0.unregister(&name) {
            // A network that is gone needs no goodbye.
            drop(timeout(GOODBYE_MAX, taken_back.recv_async()).await);
        }
    }

    fn register(&self, announcement: &Announcement) -> Result<(), AnnounceError> {
        let info = service(announcement, self.listen).map_err(|_| AnnounceError::Refused)?;
        let registered = self.daemon.0.register(info);
        registered.map_err(|_| AnnounceError::Refused)
    }
}

fn full_name(announcement: &Announcement) -> String {
    format!("{}.{SERVICE}.local.", announcement.instance())
}

/// The service as the library takes it. A relay that listens on one address is announced with
/// that one; any other with all addresses of the chosen interfaces, as they come and go.
fn service(announcement: &Announcement, listen: SocketAddr) -> mdns_sd::Result<ServiceInfo> {
    let domain = format!("{SERVICE}.local.");
    let instance = announcement.instance();
    let host = format!("{}.", host_name(announcement.public_key()));
    let properties = announcement.properties();
    let address = listen.ip();
    let addresses: &[IpAddr] = if address.is_unspecified() {
        &[]
    } else {
        std::slice::from_ref(&address)
    };
    let port = announcement.receive_port();
    let mut info = ServiceInfo::new(
        &domain,
        &instance,
        &host,
        addresses,
        port,
        properties.as_slice(),
    )?;
    let only_v4 = address.is_ipv4();
    info.set_interfaces(vec![IfKind::Predicate(IfPredicate::new(move |one| {
        fact(one).is_of_network() && (one.ip().is_ipv4() || !only_v4)
    }))]);
    Ok(if address.is_unspecified() {
        info.enable_addr_auto()
    } else {
        info
    })
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::announcement::AnnouncedPorts;
    use sealpost_protocol::key::NoisePublic;

    use super::*;
    use crate::everywhere;

    fn announcement() -> Announcement {
        let ports = AnnouncedPorts {
            receive: 7_700,
            push: 7_701,
            web: Some(7_703),
        };
        let key = NoisePublic::from_bytes([7; 32]);
        Announcement::new(key, ports, Some("Attic = home")).unwrap()
    }

    #[test]
    fn a_relay_on_the_loopback_interface_is_never_announced() {
        for listen in ["127.0.0.1:7700", "[::1]:7700", "127.9.9.9:1"] {
            let started = Announcer::start(announcement(), listen.parse().unwrap());
            assert_eq!(started.err(), Some(AnnounceError::NotReachable), "{listen}");
        }
    }

    #[test]
    fn what_the_library_is_given_is_what_the_record_says() {
        let announcement = announcement();
        let info = service(&announcement, everywhere(7_700)).unwrap();
        assert_eq!(info.get_fullname(), full_name(&announcement));
        assert_eq!(info.get_port(), 7_700);
        assert!(info.is_addr_auto());
        let pairs = info.get_properties().iter();
        let pairs = pairs.map(|one| (one.key(), one.val()));
        let read = Announcement::from_properties(info.get_port(), pairs);
        assert_eq!(read, Ok(announcement.clone()));
        let one = service(&announcement, "192.168.1.7:7700".parse().unwrap()).unwrap();
        assert!(!one.is_addr_auto());
        let addresses: Vec<_> = one.get_addresses().iter().copied().collect();
        assert_eq!(addresses, [IpAddr::from([192, 168, 1, 7])]);
    }
}
