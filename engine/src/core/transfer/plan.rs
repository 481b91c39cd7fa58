//! Decides which task a transfer runs next.

use serde::{Deserialize, Serialize};

use super::{Failure, State, Wait};

/// The persistent goals and outcomes of one transfer. The default is an untouched offer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Plan {
    /// The state of the upload, if this device is the sender.
    pub upload: UploadState,
    /// The chunks come from this device's phone.
    pub is_from_phone: bool,
    /// The chunks can be sealed from the sender's own files.
    pub has_source: bool,
    /// A copy is to be kept in the profile.
    pub wants_copy: bool,
    /// Nobody has asked for that copy. It is given up if the disk's reserve wouldn't stay free.
    pub is_unasked: bool,
    /// When such a copy was last given up.
    pub given_up_at_ms: Option<u64>,
    /// A delivery issue has said that the copy doesn't fit.
    pub is_lack_of_room_reported: bool,
    /// The user has cancelled the download or deleted the copy, so none is made unasked.
    pub is_declined: bool,
    /// The files are to be saved in a folder.
    pub wants_save: bool,
    /// The files have been saved at least once.
    pub is_saved: bool,
    /// The chunks can be rebuilt from the files of the last save.
    pub has_saved_files: bool,
    /// A chunk that neither the source nor the saved files could supply. They don't count until that
    /// chunk can be read again, as when their drive is back.
    pub unreadable_chunk: Option<u32>,
    /// This recipient no longer needs the relay's chunks, and has finished [`Task::Release`].
    pub is_released: bool,
    /// The user has paused the transfer.
    pub is_paused: bool,
    /// Why the transfer has failed, if it has.
    pub failure: Option<Failure>,
}

/// The state of the sender's upload. The variant names are part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum UploadState {
    /// Nothing is left to upload.
    #[default]
    Done,
    /// Some chunks still have to be uploaded.
    Pending,
    /// The transfer is to be deleted on the relay.
    Withdrawing,
    /// The request to delete the transfer on the relay has been queued or sent.
    Withdrawn,
}

/// A transfer's chunk counts on this device.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Holdings {
    /// Whether this device is the sender.
    pub is_own: bool,
    /// The total number of chunks in the transfer.
    pub chunks: u32,
    /// How many leading chunks are needed to read the listing of files.
    pub listing_chunks: u32,
    /// How many leading chunks are durable in the profile.
    pub kept: u32,
}

impl Holdings {
    /// Whether the profile has every chunk.
    #[must_use]
    pub(crate) const fn is_kept(self) -> bool {
        self.kept >= self.chunks
    }
}

/// A step of a transfer, as selected by [`Plan::next_task`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    /// Send the chunks that the relay lacks.
    Upload,
    /// Delete the transfer on the relay.
    Withdraw,
    /// Fetch chunks into the profile until it has this many.
    Fetch(u32),
    /// Copy the source or the saved files into the profile.
    Copy,
    /// Write the files to their destination, from local chunks first and then from the relay.
    Save,
    /// Notify the relay that this recipient no longer needs the chunks.
    Release,
}

/// What a transfer needs when its group is opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// It has to be loaded: it has a task, or something to undo if its message is deleted.
    Active,
    /// It is incomplete, but continues only on request.
    Waiting,
    /// Nothing is left to do.
    Finished,
}

impl Plan {
    /// Returns the next task, or `None` if the transfer is done or waits for the user or phone.
    #[must_use]
    pub(crate) fn next_task(&self, held: Holdings) -> Option<Task> {
        let may_receive = self.failure.is_none() && !self.is_readable(held);
        let may_read = matches!(self.failure, None | Some(Failure::Destination));
        // A save that has failed must not let the files expire.
        let may_rescue = self.is_unasked && may_read && !self.is_readable(held);
        if self.upload == UploadState::Withdrawing {
            Some(Task::Withdraw)
        } else if self.is_paused || self.awaits_phone(held) {
            None
        } else if self.wants_copy && (may_receive || may_rescue) {
            Some(Task::Fetch(held.chunks))
        } else if may_receive && self.wants_save && held.kept < held.listing_chunks {
            // Store the listing in the profile first, because a resumed save reads it from there.
            Some(Task::Fetch(held.listing_chunks))
        } else if self.wants_save && self.failure.is_none() {
            Some(Task::Save)
        } else if self.upload == UploadState::Pending {
            may_read.then_some(Task::Upload)
        } else if self.wants_unasked_copy() && may_read && self.is_copyable(held) {
            Some(Task::Copy)
        } else {
            let has_all = held.is_kept() || self.is_saved;
            (has_all && !held.is_own && !self.is_released).then_some(Task::Release)
        }
    }

    /// Returns the state to display. `wait` is the reason why the running task is blocked.
    #[must_use]
    pub(crate) fn state(&self, held: Holdings, wait: Option<Wait>, is_expired: bool) -> State {
        if let Some(failure) = self.failure {
            return State::Failed(failure);
        }
        let is_readable = self.is_readable(held);
        match (self.next_task(held), wait) {
            (Some(Task::Upload | Task::Fetch(_) | Task::Save), Some(wait)) => State::Waiting(wait),
            (Some(Task::Upload), _) => State::Uploading,
            (Some(Task::Save), _) if is_readable => State::Saving,
            (Some(Task::Fetch(_) | Task::Save), _) => State::Downloading,
            _ if self.is_withdrawn() => State::Failed(Failure::Cancelled),
            _ if self.is_paused => State::Paused,
            _ if self.awaits_phone(held) && is_expired => State::Failed(Failure::Expired),
            _ if self.awaits_phone(held) => State::Waiting(Wait::Phone),
            _ if held.is_own || is_readable || self.is_saved => State::Done,
            _ if is_expired => State::Failed(Failure::Expired),
            _ => State::Offered,
        }
    }

    /// Whether the contents can be read without the relay.
    #[must_use]
    pub(crate) const fn is_readable(&self, held: Holdings) -> bool {
        (self.has_files() && self.unreadable_chunk.is_none()) || held.is_kept()
    }

    /// Whether the outcome of a task is still to show if the profile needs a copy.
    pub(crate) fn is_busy(&self, held: Holdings) -> bool {
        match self.next_task(held) {
            Some(Task::Upload) => self.wants_copy && !held.is_kept(),
            task => task.is_some(),
        }
    }

    const fn is_copyable(&self, held: Holdings) -> bool {
        self.is_readable(held) && !held.is_kept()
    }

    pub(crate) const fn wants_unasked_copy(&self) -> bool {
        self.wants_copy && self.is_unasked
    }

    pub(crate) const fn has_files(&self) -> bool {
        self.has_source || self.has_saved_files
    }

    /// Whether the transfer comes from this device's phone, and chunks are still missing.
    #[must_use]
    pub(crate) const fn awaits_phone(&self, held: Holdings) -> bool {
        self.is_from_phone && !held.is_kept()
    }

    /// Whether an upload or a save needs the chunks in the profile.
    #[must_use]
    pub(crate) fn needs_copy(&self, held: Holdings) -> bool {
        self.wants_save || self.upload == UploadState::Pending || self.awaits_phone(held)
    }

    /// Whether the files have reached their destination or never will. The timer of a disappearing
    /// message starts only then.
    pub(crate) fn is_finished(&self, held: Holdings) -> bool {
        if held.is_own {
            return self.upload != UploadState::Pending;
        }
        let is_saving = self.wants_save && self.failure.is_none();
        let has_arrived = (held.is_kept() || self.is_saved) && !is_saving;
        has_arrived || self.failure.is_some_and(Failure::is_final)
    }

    pub(crate) fn stage(&self, held: Holdings) -> Stage {
        let is_uploading = matches!(self.upload, UploadState::Pending | UploadState::Withdrawing);
        if is_uploading
            || self.wants_save
            || self.awaits_phone(held)
            || self.next_task(held).is_some()
        {
            Stage::Active
        } else if self.is_finished(held) && !self.is_receiving(held) {
            Stage::Finished
        } else {
            Stage::Waiting
        }
    }

    pub(crate) const fn is_withdrawn(&self) -> bool {
        matches!(
            self.upload,
            UploadState::Withdrawing | UploadState::Withdrawn
        )
    }

    /// Records that `task` has completed.
    pub(crate) const fn handle_done(&mut self, task: Task) {
        match task {
            Task::Upload => self.upload = UploadState::Done,
            Task::Withdraw => self.upload = UploadState::Withdrawn,
            Task::Fetch(_) | Task::Copy => {}
            Task::Save => (self.wants_save, self.is_saved) = (false, true),
            Task::Release => self.is_released = true,
        }
    }

    /// Records that a task has failed. An upload that can never complete is withdrawn, so that its
    /// recipients stop waiting.
    pub(crate) fn handle_failure(&mut self, failure: Failure) {
        self.failure = Some(failure);
        if failure.is_final() {
            (self.wants_copy, self.wants_save, self.is_from_phone) = (false, false, false);
            if self.upload == UploadState::Pending {
                (self.upload, self.has_source) = (UploadState::Withdrawing, false);
            }
        }
    }

    /// Records a request to save the files. With `keeps_copy`, the profile also keeps a copy.
    ///
    /// # Errors
    ///
    /// The upload was withdrawn, and this device has no copy.
    pub(crate) fn handle_save(&mut self, held: Holdings, keeps_copy: bool) -> Result<(), Failure> {
        if self.is_withdrawn() && !self.is_readable(held) {
            return Err(self.failure.unwrap_or(Failure::Cancelled));
        }
        (self.wants_save, self.is_paused, self.failure) = (true, false, None);
        self.is_declined &= self.is_readable(held);
        if keeps_copy {
            self.handle_custody();
        }
        Ok(())
    }

    /// Records the user's request for a copy in the profile.
    ///
    /// # Errors
    ///
    /// As [`Self::handle_resume`].
    pub(crate) fn handle_fetch(&mut self, held: Holdings) -> Result<(), Failure> {
        self.handle_resume(held)?;
        (self.wants_copy, self.is_unasked, self.is_declined) = (true, false, false);
        Ok(())
    }

    /// Starts a copy that nobody has asked for.
    pub(crate) fn handle_custody(&mut self) {
        (self.wants_copy, self.is_unasked) = (true, true);
        self.failure
            .take_if(|failure| *failure != Failure::Destination);
    }

    /// Gives up a copy that doesn't fit, unless the user has asked for it meanwhile.
    pub(crate) const fn handle_no_room(&mut self, now_ms: u64) {
        if self.is_unasked {
            (self.wants_copy, self.given_up_at_ms) = (false, Some(now_ms));
        }
    }

    /// Stops what nobody has asked for, because the author may now be a thief.
    pub(crate) const fn handle_author_removed(&mut self, is_manual_save: bool) {
        self.wants_copy &= !self.is_unasked;
        self.wants_save &= is_manual_save;
    }

    /// Records that the profile's copy was removed, so that it isn't downloaded again.
    pub(crate) const fn handle_copy_removed(&mut self) {
        (self.wants_copy, self.is_from_phone, self.is_paused) = (false, false, false);
    }

    /// Records that the source files or the local copy are unreadable, so a save uses the relay.
    pub(crate) const fn handle_unreadable(&mut self) {
        (self.has_source, self.is_from_phone) = (false, false);
    }

    /// Pauses the current upload, download or save, if there is one.
    pub(crate) fn handle_pause(&mut self, held: Holdings) {
        let task = self.next_task(held);
        self.is_paused |= matches!(task, Some(Task::Upload | Task::Fetch(_) | Task::Save));
    }

    /// Continues after a pause, or tries again after a failure.
    ///
    /// # Errors
    ///
    /// The upload was withdrawn: the files have to be sent again.
    pub(crate) fn handle_resume(&mut self, held: Holdings) -> Result<(), Failure> {
        if self.is_withdrawn() {
            return Err(self.failure.unwrap_or(Failure::Cancelled));
        }
        self.is_paused = false;
        if self.failure.take().is_some() && self.next_task(held).is_none() {
            (self.wants_copy, self.is_unasked) = (true, false);
        }
        Ok(())
    }

    /// Cancels a running save or download. Never withdraws an upload.
    pub(crate) const fn handle_cancel_download(&mut self, held: Holdings) {
        if !held.is_own || self.is_receiving(held) {
            (self.wants_save, self.is_paused, self.failure) = (false, false, None);
            self.wants_copy &= self.is_readable(held);
            self.is_declined |= !self.is_readable(held);
        }
    }

    /// Cancels a running save or download. If there is none, a sender withdraws the transfer.
    pub(crate) fn handle_cancel(&mut self, held: Holdings) {
        if held.is_own && !self.is_receiving(held) {
            (self.upload, self.is_paused) = (UploadState::Withdrawing, false);
            self.handle_failure(Failure::Cancelled);
        } else {
            self.handle_cancel_download(held);
        }
    }

    pub(crate) const fn is_receiving(&self, held: Holdings) -> bool {
        self.wants_save || (self.wants_copy && !self.is_readable(held))
    }
}
