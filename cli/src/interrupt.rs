//! Being told to end: by Ctrl-C, by whoever started this program, or by its reader's exit.

use std::time::Duration;

use crate::failure::{Exit, Failure};
use crate::output::OUTPUT_CLOSED;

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
        signal_hook::low_level::exit(Exit::Interrupted as i32);
    });
    Box::pin(signal())
}

/// Waits until the terminal is closed. Without one it doesn't listen, which would undo `nohup`.
/// On Windows, [`interrupted`] covers this.
pub(crate) async fn terminal_closed() {
    #[cfg(unix)]
    {
        use std::io::IsTerminal as _;

        use tokio::signal::unix::{self, SignalKind};
        if std::io::stderr().is_terminal()
            && let Ok(mut hangup) = unix::signal(SignalKind::hangup())
        {
            hangup.recv().await;
            return;
        }
    }
    std::future::pending::<()>().await;
}

/// The end of a command that prints until it is stopped: a signal, or a closed output.
pub(crate) fn end_of_following() -> impl Future<Output = Result<(), Failure>> + Unpin {
    let signal = interrupted();
    Box::pin(async {
        tokio::select! {
            biased;
            () = signal => Ok(()),
            failure = output_closed() => Err(failure),
        }
    })
}

/// Waits, without writing, until the reader of standard output has closed it.
pub(crate) async fn output_closed() -> Failure {
    match tokio::task::spawn_blocking(wait_for_hangup).await {
        Ok(true) => Failure::new(OUTPUT_CLOSED, Exit::Other),
        _ => std::future::pending().await,
    }
}

/// Blocks until standard output is closed. Returns false if that can't be observed.
#[cfg(unix)]
fn wait_for_hangup() -> bool {
    use rustix::event::{PollFd, PollFlags, poll};
    let output = std::io::stdout();
    // A pipe never has this event, but macOS reports nothing unless some event is requested.
    let mut polled = [PollFd::new(&output, PollFlags::RDBAND)];
    rustix::io::retry_on_intr(|| poll(&mut polled, None)).is_ok()
        && (polled[0].revents()).intersects(PollFlags::ERR | PollFlags::HUP)
}

/// On Windows, the next write finds that the pipe is closed.
#[cfg(windows)]
const fn wait_for_hangup() -> bool {
    false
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
