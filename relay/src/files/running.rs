//! The uploads that this process is receiving, so that a peer can tell a slow one from a dead one.
//!
//! An upload that stops making progress times out, which removes it from here.

use std::sync::Mutex;

use crate::mutex::lock;

/// Holds one key for each upload, so the connection limits bound its size.
pub(crate) struct RunningUploads<K>(Mutex<Vec<K>>);

/// Lists an upload until it is dropped.
pub(crate) struct UploadGuard<'a, K: PartialEq> {
    uploads: &'a RunningUploads<K>,
    key: K,
}

impl<K: Copy + PartialEq> RunningUploads<K> {
    pub(crate) const fn new() -> Self {
        Self(Mutex::new(Vec::new()))
    }

    pub(crate) fn enter(&self, key: K) -> UploadGuard<'_, K> {
        lock(&self.0).push(key);
        UploadGuard { uploads: self, key }
    }

    pub(crate) fn contains(&self, key: &K) -> bool {
        lock(&self.0).contains(key)
    }
}

impl<K: PartialEq> Drop for UploadGuard<'_, K> {
    fn drop(&mut self) {
        let mut keys = lock(&self.uploads.0);
        // A retry may have entered the same key, and its entry has to stay.
        if let Some(index) = keys.iter().position(|key| *key == self.key) {
            keys.swap_remove(index);
        }
    }
}
