//! Process startup and exit for the programs that open a store: the relay, the CLI and the app.
//!
//! SQLCipher and OpenSSL free their locks and heaps in exit handlers, while other threads are still
//! running. A thread that is using a store at that moment crashes, and so does one that used a
//! store earlier and is just terminating. A program can't wait for every thread, because one may be
//! blocked on a disk, a name server or a keychain prompt. So it runs no exit handlers.

mod file_limit;

pub use self::file_limit::raise_file_limit;

/// Ends the process with `code` at once: no destructor and no exit handler runs. The caller
/// closes its stores first, and flushes output that doesn't end with a line break.
pub fn exit(code: u8) -> ! {
    signal_hook::low_level::exit(code.into())
}
