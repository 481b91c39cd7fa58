//! The thread of an actor: of a group, of the links or of the wormholes.
//!
//! Invariant: the thread doesn't outlive its handle. SQLCipher frees its keys and its heap when
//! the process ends, whoever still uses them, so a program that ended beside a thread that was
//! closing its store would crash.

use std::sync::Mutex;
use std::thread::{self, JoinHandle};

use tokio::sync::oneshot;

use crate::core::error::StorageFault;
use crate::db::encrypted::reserve_heap;
use crate::os::mutex::lock;

/// The part of a handle that waits for the actor's end. The handle asks for that end first.
#[derive(Default)]
pub(crate) struct ActorThread(Mutex<Option<JoinHandle<()>>>);

impl ActorThread {
    /// Calls `open` on a new thread, returns the handle that it made, and leaves the thread to
    /// run what came with it. Where `open` fails, the thread is gone on return.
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
                        // If nobody waits any more, the dropped handle ends the actor.
                        drop(opened.send(Ok(handle)));
                        run();
                    }
                    Err(error) => drop(opened.send(Err(error))),
                }
            })
            .map_err(|_| StorageFault::Unavailable)?;
        // Who gives up here doesn't wait: the keychain may be asking a person.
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

    /// Waits until the thread is gone, without holding up the runtime.
    pub(crate) async fn ended(&self) {
        let taken = Self(Mutex::new(lock(&self.0).take()));
        drop(tokio::task::spawn_blocking(|| drop(taken)).await);
    }
}

impl Drop for ActorThread {
    fn drop(&mut self) {
        // A handler may hold the last handle, and the actor itself lets handlers go.
        let is_other = |thread: &JoinHandle<()>| thread.thread().id() != thread::current().id();
        if let Some(thread) = lock(&self.0).take().filter(is_other) {
            // A panic in it was told where it happened.
            drop(thread.join());
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, mpsc};

    use super::*;

    /// Its actor drops what it is sent, and ends with the channel.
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
    async fn nothing_of_an_actor_is_left_when_its_handle_is_dropped() {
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
