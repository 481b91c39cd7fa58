//! A TCP proxy that delays both directions, because not every kernel has netem.
//!
//! TCP itself sees no delay, so this measures a program's round trips and windows, and not the
//! kernel's congestion control.

use std::collections::BTreeSet;
use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::sync::mpsc::sync_channel;
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// Where the proxy listens. It keeps the server's ports, because croc's relay announces them.
pub const HOST: &str = "127.0.0.2";

/// The round trip to a distant relay.
pub const ROUND_TRIP: Duration = Duration::from_millis(80);

const READ_BYTES: usize = 256 * 1024;

/// How many reads may be on their way in one direction. This is more than loopback delivers in
/// half a round trip, so it doesn't limit the speed.
const READS_MAX: usize = 2_048;

/// Forwards `port` of [`HOST`] to the same port of `server`, until the process exits.
///
/// # Errors
///
/// Fails if the port is taken.
pub fn start(server: Ipv4Addr, port: u16, round_trip: Duration) -> io::Result<()> {
    // A later round's relay may get the same port.
    static STARTED: Mutex<BTreeSet<(Ipv4Addr, u16)>> = Mutex::new(BTreeSet::new());
    let mut started = STARTED.lock().unwrap_or_else(PoisonError::into_inner);
    if !started.insert((server, port)) {
        return Ok(());
    }
    let listener = TcpListener::bind((HOST, port))?;
    thread::spawn(move || {
        for client in listener.incoming().map_while(Result::ok) {
            thread::spawn(move || connect(client, server, port, round_trip));
        }
    });
    Ok(())
}

fn connect(client: TcpStream, server: Ipv4Addr, port: u16, round_trip: Duration) -> io::Result<()> {
    // This stands for TCP's handshake.
    thread::sleep(round_trip);
    let server = TcpStream::connect((server, port))?;
    let (from, to) = (server.try_clone()?, client.try_clone()?);
    thread::spawn(move || forward(from, to, round_trip / 2));
    forward(client, server, round_trip / 2)
}

fn forward(mut from: TcpStream, mut to: TcpStream, delay: Duration) -> io::Result<()> {
    to.set_nodelay(true)?;
    let (sender, queue) = sync_channel::<(Instant, Vec<u8>)>(READS_MAX);
    thread::spawn(move || {
        let mut buffer = vec![0; READ_BYTES];
        while let Ok(bytes @ 1..) = from.read(&mut buffer) {
            let due = Instant::now() + delay;
            if sender.send((due, buffer[..bytes].to_vec())).is_err() {
                return;
            }
        }
    });
    for (due, bytes) in queue {
        thread::sleep(due.saturating_duration_since(Instant::now()));
        to.write_all(&bytes)?;
    }
    to.shutdown(Shutdown::Write)
}
