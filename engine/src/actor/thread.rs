//! The thread of an actor: of a group, of the links or of the wormholes.
//!
//! The thread must not outlive its handle. SQLCipher frees its keys and its heap at process exit,
//! even if they are in use, so the program would crash if it exited while the thread was still
//! closing its store.

use std::sync::Mutex;
use std::thread::{self, JoinHandle};

use tokio::sync::oneshot;

use crate::core::error::StorageFault;
use crate::db::encrypted::reserve_heap;
use crate::os::mutex::lock;

/// Joins the actor's thread when dropped. The owning handle must ask the actor to stop first.
#[derive(Default)]
pub(crate) struct ActorThread(Mutex<Option<JoinHandle<()>>>);

impl ActorThread {
    /// Calls `open` on a new thread. Returns the handle from `open`, while the thread goes on to
    /// call the `Run` closure. If `open` fails, the thread has exited when this returns.
    pub(crate) async fn start<Handle, Run, Error>(
        name: &str,
        open: impl FnOnce() -> Result<(Handle, Run), Error> + Send + 'static,
    ) -> Result<Handle, Error>
    where
        Handle: AsRef<Self> + Send + 'static,
        Run: FnOnce(),
        Error: From<StorageFault> + Send + 'static,
    {
        let (opened, is_opened) = oneshot::channel();
        let thread = thread::Builder::new()
            .name(name.to_owned())
            .spawn(move || {
                reserve_heap();
                match open() {
                    Ok((handle, run)) => {
                        // If the caller is gone, this drops the handle, which stops the actor.
                        drop(opened.send(Ok(handle)));
                        run();
                    }
                    Err(error) => drop(opened.send(Err(error))),
                }
            })
            .map_err(|_| StorageFault::Unavailable)?;
        // Cancelling here doesn't join the thread, which may be blocked on a keychain prompt.
        let opened = is_opened.await;
        match opened.unwrap_or_else(|_| Err(StorageFault::Unavailable.into())) {
            Ok(handle) => {
                *lock(&handle.as_ref().0) = Some(thread);
                Ok(handle)
            }
            Err(error) => {
                Self(Mutex::new(Some(thread))).ended().await;
                Err(error)
            }
        }
    }

    /// Joins the thread without blocking the async runtime.
    pub(crate) async fn ended(&self) {
        let taken = Self(Mutex::new(lock(&self.0).take()));
        drop(tokio::task::spawn_blocking(|| drop(taken)).await);
    }
}

impl Drop for ActorThread {
    fn drop(&mut self) {
        // Never join the current thread: the actor may drop a handler that holds the last handle.
        let is_other = |thread: &JoinHandle<()>| thread.thread().id() != thread::current().id();
        if let Some(thread) = lock(&self.0).take().filter(is_other) {
            // If the thread panicked, the panic hook has already reported it.
            drop(thread.join());
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, mpsc};

    use super::*;

    /// A handle whose actor drops every input and stops when the channel closes.
    struct Handle {
        inputs: mpsc::Sender<Self>,
        thread: ActorThread,
    }

    impl AsRef<ActorThread> for Handle {
        fn as_ref(&self) -> &ActorThread {
            &self.thread
        }
    }

    async fn start(at_end: impl FnOnce() + Send + 'static) -> Handle {
        let open = || {
            let (inputs, taken) = mpsc::channel();
            let thread = ActorThread::default();
            Ok::<_, StorageFault>((Handle { inputs, thread }, move || {
                taken.iter().for_each(drop);
                at_end();
            }))
        };
        ActorThread::start("actor", open).await.unwrap()
    }

    #[tokio::test]
    async fn dropping_the_handle_joins_the_actor_thread() {
        for _ in 0..100 {
            let store = Arc::new(());
            let held = Arc::clone(&store);
            drop(start(|| drop(held)).await);
            assert_eq!(Arc::strong_count(&store), 1);
        }
    }

    #[tokio::test]
    async fn an_actor_that_drops_its_own_handle_does_not_wait_for_itself() {
        let (ended, has_ended) = oneshot::channel();
        let handle = start(|| ended.send(()).unwrap()).await;
        handle.inputs.clone().send(handle).unwrap();
        has_ended.await.unwrap();
    }
}
