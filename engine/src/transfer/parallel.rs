//! Spreads the work on many chunks or files over several threads.

use std::convert::Infallible;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread;

/// A further thread is started for every this many items, so a small transfer starts none.
const ITEMS_PER_THREAD: u32 = 26;

/// Enough to keep two cores busy while other threads wait for the disk.
const FURTHER_THREADS_MAX: u32 = 3;

/// Calls `work` once for each index below `count`, roughly in order and with a reusable buffer.
/// Stops at an error. Blocks until all calls have returned.
pub(super) fn for_each_index<E: Send>(
    count: u32,
    work: impl Fn(u32, &mut Vec<u8>) -> Result<(), E> + Sync,
) -> Result<(), E> {
    let next = AtomicU32::new(0);
    let run = || {
        let mut buffer = Vec::new();
        std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed))
            .take_while(|index| *index < count)
            .try_for_each(|index| work(index, &mut buffer))
            .inspect_err(|_| next.store(count, Ordering::Relaxed))
    };
    thread::scope(|scope| {
        // If a thread can't be started, the others do its share.
        let threads: Vec<_> = (0..(count / ITEMS_PER_THREAD).min(FURTHER_THREADS_MAX))
            .filter_map(|_| thread::Builder::new().spawn_scoped(scope, run).ok())
            .collect();
        run()?;
        threads.into_iter().try_for_each(|thread| {
            let joined = thread.join();
            joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    })
}

/// Returns the result of `work` for each item, in the items' order. Blocks until all are there.
pub(super) fn map<T: Sync, R: Send + Sync>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let results: Vec<OnceLock<R>> = items.iter().map(|_| OnceLock::new()).collect();
    let Ok(()) = for_each_index(items.len() as u32, |index, _| {
        results[index as usize].get_or_init(|| work(&items[index as usize]));
        Ok::<(), Infallible>(())
    });
    results
        .into_iter()
        .filter_map(OnceLock::into_inner)
        .collect()
}

#[cfg(test)]
mod tests {
    use std::sync::{Barrier, Mutex};

    use super::*;

    #[test]
    fn every_index_is_visited_once() {
        for count in [1, ITEMS_PER_THREAD, 1_000] {
            let visits = Mutex::new(vec![0; count as usize]);
            let outcome = for_each_index(count, |index, _| {
                visits.lock().unwrap()[index as usize] += 1;
                Ok::<(), ()>(())
            });
            assert_eq!(outcome, Ok(()));
            assert_eq!(visits.into_inner().unwrap(), vec![1; count as usize]);
        }
    }

    #[test]
    fn results_keep_the_order_of_their_items() {
        let items = Vec::from_iter(0..1_000);
        assert_eq!(map(&items, |item| item + 1), Vec::from_iter(1..=1_000));
    }

    #[test]
    fn error_on_another_thread_is_returned() {
        let (caller, both_started) = (thread::current().id(), Barrier::new(2));
        let outcome = for_each_index(ITEMS_PER_THREAD, |index, _| {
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
