//! The handle that ends a registration.

/// A registered handler or listener. Call [`Self::cancel`] to unregister it; dropping doesn't.
pub struct Subscription(Box<dyn FnOnce() + Send + Sync>);

impl Subscription {
    /// Makes a handle that runs `end` when it is cancelled.
    pub(crate) fn new(end: impl FnOnce() + Send + Sync + 'static) -> Self {
        Self(Box::new(end))
    }

    /// Unregisters the handler or listener. A call that is already running is not interrupted.
    pub fn cancel(self) {
        (self.0)();
    }
}

redacted_debug!(Subscription);
