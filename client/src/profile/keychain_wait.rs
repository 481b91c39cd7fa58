//! Waits for a keychain that is late or locked, on behalf of the app or the daemon.

use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::keys::KeyStoreError;
use tokio::task::{JoinHandle, spawn_blocking};

use super::keys::Keychain;

pub(crate) const KEYCHAIN_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Asks the user once to unlock each keychain that appears, and notices if they do so elsewhere.
#[derive(Default)]
pub(crate) struct KeychainWait {
    prompt: Prompt,
}

#[derive(Default)]
enum Prompt {
    #[default]
    NotShown,
    Open(JoinHandle<Result<(), KeyStoreError>>),
    Ended(KeyStoreError),
}

impl KeychainWait {
    /// Returns what keeps the keychain from being used now. Never waits for the user.
    pub(crate) async fn poll(&mut self, keychain: &Arc<dyn Keychain>) -> Result<(), KeyStoreError> {
        let (probed, asked) = (Arc::clone(keychain), Arc::clone(keychain));
        let state = spawn_blocking(move || probed.probe()).await;
        let state = state.unwrap_or(Err(KeyStoreError::Failed));
        if state != Err(KeyStoreError::Locked) {
            self.prompt = Prompt::NotShown;
            return state;
        }
        match &mut self.prompt {
            Prompt::NotShown => self.prompt = Prompt::Open(spawn_blocking(move || asked.check())),
            Prompt::Open(prompt) if prompt.is_finished() => {
                let refusal = prompt.await.ok().and_then(Result::err);
                self.prompt = Prompt::Ended(refusal.unwrap_or(KeyStoreError::Locked));
            }
            Prompt::Open(_) | Prompt::Ended(_) => {}
        }
        match self.prompt {
            Prompt::Ended(refusal) => Err(refusal),
            Prompt::NotShown | Prompt::Open(_) => state,
        }
    }
}
