//! Being told to end: by Ctrl-C, or by whoever started this program.

use std::time::Duration;

use crate::failure::Exit;

/// How long a command may take to end after a signal. It may be waiting for a stopped holder.
const EXIT_TIMEOUT: Duration = Duration::from_secs(10);

/// Listens from now on, and waits until the program is told to end.
///
/// Before the call, and where the system lets nobody listen, a signal ends the program at once.
pub(crate) fn interrupted() -> impl Future<Output = ()> + Unpin {
    let watchdog = signal();
    tokio::spawn(async {
        watchdog.await;
        tokio::time::sleep(EXIT_TIMEOUT).await;
        sealpost_relay::process::exit(Exit::Interrupted as u8);
    });
    Box::pin(signal())
}

#[cfg(unix)]
fn signal() -> impl Future<Output = ()> {
    use tokio::signal::unix::{self, SignalKind};
    let [keyboard, terminate] =
        [SignalKind::interrupt(), SignalKind::terminate()].map(unix::signal);
    async {
        let told = async |signal: std::io::Result<unix::Signal>| match signal {
            Ok(mut signal) => signal.recv().await,
            Err(_) => std::future::pending().await,
        };
        tokio::select! {
            _ = told(keyboard) => {}
            _ = told(terminate) => {}
        }
    }
}

/// A key, closing the window, or the end of the session (`SetConsoleCtrlHandler` names them).
#[cfg(windows)]
fn signal() -> impl Future<Output = ()> {
    use tokio::signal::windows;
    let all = (|| {
        let keys = (windows::ctrl_c()?, windows::ctrl_break()?);
        std::io::Result::Ok((keys, windows::ctrl_close()?, windows::ctrl_shutdown()?))
    })();
    async {
        let Ok(((mut key, mut key_break), mut close, mut shut_down)) = all else {
            return std::future::pending().await;
        };
        tokio::select! {
            _ = key.recv() => {}
            _ = key_break.recv() => {}
            _ = close.recv() => {}
            _ = shut_down.recv() => {}
        }
    }
}
