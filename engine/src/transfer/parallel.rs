//! Spreads the sealing of a large transfer over several threads.

use std::sync::atomic::{AtomicU32, Ordering};
use std::thread;

/// A further thread is started for every this many chunks, so a small transfer starts none.
const CHUNKS_PER_THREAD: u32 = 26;

/// Enough to keep two cores busy while other threads wait for the disk.
const FURTHER_THREADS_MAX: u32 = 3;

/// Calls `work` once for each index below `chunks`, roughly in order and with a reusable buffer.
/// Stops at an error. Blocks until all calls have returned.
pub(super) fn for_each_chunk<E: Send>(
    chunks: u32,
    work: impl Fn(u32, &mut Vec<u8>) -> Result<(), E> + Sync,
) -> Result<(), E> {
    let next = AtomicU32::new(0);
    let run = || {
        let mut buffer = Vec::new();
        std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed))
            .take_while(|index| *index < chunks)
            .try_for_each(|index| work(index, &mut buffer))
            .inspect_err(|_| next.store(chunks, Ordering::Relaxed))
    };
    thread::scope(|scope| {
        // If a thread can't be started, the others do its share.
        let threads: Vec<_> = (0..(chunks / CHUNKS_PER_THREAD).min(FURTHER_THREADS_MAX))
            .filter_map(|_| thread::Builder::new().spawn_scoped(scope, run).ok())
            .collect();
        run()?;
        threads.into_iter().try_for_each(|thread| {
            let joined = thread.join();
            joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    })
}

#[cfg(test)]
mod tests {
    use std::sync::{Barrier, Mutex};

    use super::*;

    #[test]
    fn every_index_is_visited_once() {
        for chunks in [1, CHUNKS_PER_THREAD, 1_000] {
            let visits = Mutex::new(vec![0; chunks as usize]);
            let outcome = for_each_chunk(chunks, |index, _| {
                visits.lock().unwrap()[index as usize] += 1;
                Ok::<(), ()>(())
            });
            assert_eq!(outcome, Ok(()));
            assert_eq!(visits.into_inner().unwrap(), vec![1; chunks as usize]);
        }
    }

    #[test]
    fn error_on_another_thread_is_returned() {
        let (caller, both_started) = (thread::current().id(), Barrier::new(2));
        let outcome = for_each_chunk(CHUNKS_PER_THREAD, |index, _| {
            if index < 2 {
                both_started.wait();
            }
            (thread::current().id() == caller)
                .then_some(())
                .ok_or("full")
        });
        assert_eq!(outcome, Err("full"));
    }
}
