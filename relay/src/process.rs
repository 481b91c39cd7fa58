//! The end of a process that has opened a store: the relay's, the client's and the app's.
//!
//! SQLCipher and OpenSSL free their locks and heaps in exit handlers, while other threads still
//! run. A thread that is in a store at that moment crashes, and so does one that was in a store
//! long before and is only ending. A program can't wait for every thread, as one may hang on a
//! disk, a name server or a question of the keychain. So it runs no exit handler (decision 238).

/// Ends the process with `code` at once: no destructor and no exit handler runs. The caller
/// closes its stores first, and flushes output that doesn't end with a line break.
pub fn exit(code: u8) -> ! {
    signal_hook::low_level::exit(code.into())
}
