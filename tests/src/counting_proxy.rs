//! A TCP proxy on loopback that counts the bytes of each direction, across restarts of both ends.

use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

/// See the module. It stops accepting at the first connection after it is dropped.
#[derive(Debug)]
pub struct CountingProxy {
    port: u16,
    counts: Arc<[AtomicU64; 2]>,
}

impl CountingProxy {
    /// Forwards a free port to `target`.
    ///
    /// # Errors
    ///
    /// When there is no free port.
    pub fn start(target: u16) -> io::Result<Self> {
        Self::start_on(0, target)
    }

    /// Forwards `port` to `target`.
    ///
    /// # Errors
    ///
    /// When the port is taken.
    pub fn start_on(port: u16, target: u16) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        let (port, counts) = (listener.local_addr()?.port(), Arc::default());
        let weak = Arc::downgrade(&counts);
        thread::spawn(move || {
            while let (Ok((client, _)), Some(counts)) = (listener.accept(), weak.upgrade()) {
                // While the server is down, the client's connection is closed.
                let _ = connect(client, target, &counts);
            }
        });
        Ok(Self { port, counts })
    }

    /// The port that clients connect to.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// The bytes that clients have sent, and those that the server has sent.
    #[must_use]
    pub fn bytes(&self) -> [u64; 2] {
        (self.counts.each_ref()).map(|count| count.load(Ordering::Relaxed))
    }
}

fn connect(client: TcpStream, target: u16, counts: &Arc<[AtomicU64; 2]>) -> io::Result<()> {
    let server = TcpStream::connect((Ipv4Addr::LOCALHOST, target))?;
    let directions = [(client.try_clone()?, server.try_clone()?), (server, client)];
    for (direction, (from, to)) in directions.into_iter().enumerate() {
        to.set_nodelay(true)?;
        let counts = Arc::clone(counts);
        thread::spawn(move || forward(from, to, &counts[direction]));
    }
    Ok(())
}

/// Counts all that `from` sends, also what can no longer be delivered.
fn forward(mut from: TcpStream, mut to: TcpStream, count: &AtomicU64) {
    let mut buffer = vec![0; 1 << 16];
    while let Ok(bytes @ 1..) = from.read(&mut buffer) {
        count.fetch_add(bytes as u64, Ordering::Relaxed);
        let _ = to.write_all(&buffer[..bytes]);
    }
    let _ = to.shutdown(Shutdown::Write);
}
