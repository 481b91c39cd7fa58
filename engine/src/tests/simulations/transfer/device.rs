//! A device: the engine's state machines, with a model of the code that runs them.
//!
//! Each call does one small thing, so that a fault can strike between any two.

use sealpost_protocol::limit::CHUNK_BYTES;

use super::disk::{Chunk, ChunkFile};
use super::relay::{Connection, Request, Response};
use super::{Violation, require};
use crate::core::transfer::{
    Download, Failure, Fault, Holdings, Next, Plan, Retries, State, Task, Upload, Wait,
};

/// What one interruption may cost.
const REPEATED_CHUNKS_MAX: u32 = ((16 << 20) / CHUNK_BYTES) as u32;

pub(super) struct Device {
    pub(super) plan: Plan,
    /// Its `kept` is read from the file.
    holdings: Holdings,
    pub(super) kept: ChunkFile,
    saving: ChunkFile,
    pub(super) has_saved: bool,
    pub(super) is_disk_full: bool,
    /// What reading the source fails with.
    pub(super) source_failure: Option<Failure>,
    pub(super) connection: Connection,
    attempt: Option<(Task, Flow)>,
    retries: Retries,
    wait: Option<Wait>,
    /// For the upload, the kept copy and the save: how many chunks have been on the wire.
    reached: [u32; 3],
    pub(super) repeated_chunks: u64,
}

#[derive(Clone, Copy)]
enum Flow {
    /// Waits for the answer to the first request.
    Opening,
    Upload(Upload),
    Download(Download, Option<Checkpoint>),
}

/// A running sync.
#[derive(Clone, Copy)]
struct Checkpoint {
    /// The chunks that were written when it began.
    covers: u32,
    /// What the state machine wants recorded.
    count: u32,
}

/// Why an attempt doesn't go on.
enum Stop {
    Done,
    Fault(Fault),
    Violation(Violation),
}

impl From<Fault> for Stop {
    fn from(fault: Fault) -> Self {
        Self::Fault(fault)
    }
}

impl From<Violation> for Stop {
    fn from(violation: Violation) -> Self {
        Self::Violation(violation)
    }
}

impl Device {
    pub(super) fn new(plan: Plan, holdings: Holdings) -> Self {
        Self {
            plan,
            holdings,
            kept: ChunkFile::default(),
            saving: ChunkFile::default(),
            has_saved: false,
            is_disk_full: false,
            source_failure: None,
            connection: Connection::default(),
            attempt: None,
            retries: Retries::default(),
            wait: None,
            reached: [0; 3],
            repeated_chunks: 0,
        }
    }

    pub(super) const fn held(&self) -> Holdings {
        Holdings {
            kept: self.kept.recorded(),
            ..self.holdings
        }
    }

    pub(super) fn state(&self, is_expired: bool) -> State {
        self.plan.state(self.held(), self.wait, is_expired)
    }

    pub(super) fn is_idle(&self) -> bool {
        self.plan.next_task(self.held()).is_none()
    }

    /// Whether the contents are durable here.
    pub(super) fn has_contents(&self) -> bool {
        self.has_saved || self.kept.is_complete(self.holdings.chunks)
    }

    /// The upload's acknowledged chunks.
    pub(super) fn acknowledged(&self) -> u32 {
        match self.attempt {
            Some((_, Flow::Upload(upload))) => upload.stored(),
            _ => 0,
        }
    }

    pub(super) fn crash(&mut self) {
        self.kept.lose_power();
        self.saving.lose_power();
        self.retries = Retries::default();
        self.change(|_, _| {});
    }

    /// Ends the running attempt and changes the plan. What the plan no longer needs is removed.
    pub(super) fn change(&mut self, change: impl FnOnce(&mut Plan, Holdings)) {
        (self.attempt, self.wait) = (None, None);
        self.connection = Connection::default();
        let held = self.held();
        change(&mut self.plan, held);
        if !self.plan.wants_save {
            (self.saving, self.reached[2]) = (ChunkFile::default(), 0);
        }
        if !held.is_kept() && !self.plan.wants_copy && !self.plan.needs_copy(held) {
            (self.kept, self.reached[1]) = (ChunkFile::default(), 0);
        }
    }

    /// The relay has dropped the upload, so its chunks have to be sent again.
    pub(super) const fn forget_upload(&mut self) {
        self.reached[0] = 0;
    }

    /// Frees the profile's copy, unless the plan needs it.
    pub(super) fn remove_copy(&mut self) {
        if !self.plan.needs_copy(self.held()) {
            self.change(|plan, _| plan.handle_copy_removed());
            (self.kept, self.reached[1]) = (ChunkFile::default(), 0);
        }
    }

    /// Appends the sender's next chunk to the profile's copy, durably.
    pub(super) fn keep_own_chunk(&mut self) -> Result<(), Violation> {
        let index = self.kept.recorded();
        self.kept.append(Some(index));
        self.kept.finish_sync(index + 1);
        self.kept.record(index + 1)
    }

    /// Does one thing; `random` chooses which.
    pub(super) fn step(&mut self, is_expired: bool, random: u64) -> Result<(), Violation> {
        let Some((task, mut flow)) = self.attempt else {
            return self.start();
        };
        let outcome = match &mut flow {
            Flow::Opening => self.open(task).map(|opened| flow = opened),
            Flow::Upload(upload) => self.upload(upload, random),
            Flow::Download(download, checkpoint) => match random % 4 {
                0 => self.request(task, download),
                1 | 2 => self.receive(task, download),
                _ => self.sync(task, download, checkpoint),
            },
        };
        self.attempt = Some((task, flow));
        let next = match outcome {
            Ok(()) => return Ok(()),
            Err(Stop::Violation(violation)) => return Err(violation),
            Err(Stop::Done) => Next::Done,
            Err(Stop::Fault(fault)) => self.retries.after(task, fault, is_expired, random),
        };
        match next {
            Next::Done => self.change(|plan, _| plan.handle_done(task)),
            Next::Fail(failure) => self.change(|plan, _| plan.handle_failure(failure)),
            Next::Retry(wait, delay_ms) => {
                self.change(|_, _| {});
                self.wait = Some(wait);
                require(delay_ms > 0, "a retry has no delay")?;
            }
        }
        Ok(())
    }

    fn start(&mut self) -> Result<(), Violation> {
        let Some(task) = self.plan.next_task(self.held()) else {
            return Ok(());
        };
        self.connection = Connection::default();
        let chunks = self.holdings.chunks;
        let mut download = |end| {
            let file = self.file(task);
            file.reopen();
            Flow::Download(Download::new(file.recorded()..end), None)
        };
        let flow = match task {
            Task::Fetch(end) => download(end),
            Task::Save => download(chunks),
            Task::Copy => unreachable!("these plans want no copy unasked"),
            Task::Release => {
                require(self.has_contents(), "released before it was durable")?;
                self.connection.requests.push_back(Request::Release);
                Flow::Opening
            }
            // A transfer is created before it is withdrawn, so that it leaves a tombstone.
            Task::Upload | Task::Withdraw => {
                self.connection.requests.push_back(Request::Upload);
                Flow::Opening
            }
        };
        self.attempt = Some((task, flow));
        Ok(())
    }

    const fn file(&mut self, task: Task) -> &mut ChunkFile {
        match task {
            Task::Save => &mut self.saving,
            _ => &mut self.kept,
        }
    }

    fn response(&mut self) -> Result<Option<Response>, Fault> {
        match self.connection.responses.pop_front() {
            Some(Response::Rejected(rejection)) => Err(Fault::Rejected(rejection)),
            None if self.connection.is_cut => Err(Fault::Connection),
            response => Ok(response),
        }
    }

    fn open(&mut self, task: Task) -> Result<Flow, Stop> {
        match self.response()? {
            Some(Response::Done) => return Err(Stop::Done),
            Some(Response::Stored(stored)) if task == Task::Upload => {
                return Ok(Flow::Upload(Upload::new(self.holdings.chunks, stored)?));
            }
            Some(Response::Stored(_)) => self.connection.requests.push_back(Request::Delete),
            _ => {}
        }
        Ok(Flow::Opening)
    }

    fn upload(&mut self, upload: &mut Upload, random: u64) -> Result<(), Stop> {
        if upload.is_done() {
            return Err(Stop::Done);
        }
        if random.is_multiple_of(3) {
            if let Some(Response::Stored(stored)) = self.response()? {
                upload.handle_stored(stored)?;
            }
        } else if let Some(index) = upload.next_chunk() {
            let chunk = self.read(index)?;
            self.send(0, index, Request::Put(index, chunk))?;
        }
        Ok(())
    }

    fn is_here(&self, task: Task, index: u32) -> bool {
        task == Task::Save && (self.plan.has_source || index < self.kept.recorded())
    }

    fn read(&self, index: u32) -> Result<Chunk, Stop> {
        if self.plan.has_source {
            let failure = self.source_failure.map(Fault::Failed);
            return failure.map_or(Ok(Some(index)), |fault| Err(fault.into()));
        }
        require(
            index < self.kept.recorded(),
            "a chunk was read that isn't here",
        )?;
        Ok(self.kept.read(index))
    }

    fn send(&mut self, stream: usize, index: u32, request: Request) -> Result<(), Violation> {
        let reached = &mut self.reached[stream];
        self.repeated_chunks += u64::from(index < *reached);
        *reached = (index + 1).max(*reached);
        self.connection.requests.push_back(request);
        require(index < self.holdings.chunks, "a chunk is beyond the end")?;
        require(
            *reached - index <= REPEATED_CHUNKS_MAX,
            "more than 16 MiB travel again",
        )
    }

    fn request(&mut self, task: Task, download: &mut Download) -> Result<(), Stop> {
        while let Some(index) = download.next_request() {
            if !self.is_here(task, index) {
                let stream = if task == Task::Save { 2 } else { 1 };
                self.send(stream, index, Request::Get(index))?;
            }
        }
        Ok(())
    }

    fn receive(&mut self, task: Task, download: &mut Download) -> Result<(), Stop> {
        let Some(index) = download.expected() else {
            return Ok(());
        };
        let chunk = if self.is_here(task, index) {
            self.read(index)?
        } else if let Some(Response::Chunk(chunk)) = self.response()? {
            chunk
        } else {
            return Ok(());
        };
        if chunk != Some(index) {
            return Err(Fault::Failed(Failure::Damaged).into());
        }
        if self.is_disk_full {
            return Err(Fault::DiskFull.into());
        }
        self.file(task).append(chunk);
        download.handle_written();
        Ok(())
    }

    fn sync(
        &mut self,
        task: Task,
        download: &mut Download,
        running: &mut Option<Checkpoint>,
    ) -> Result<(), Stop> {
        let (chunks, file) = (self.holdings.chunks, self.file(task));
        if let Some(Checkpoint { covers, count }) = running.take() {
            file.finish_sync(covers);
            file.record(count)?;
            download.handle_synced();
            let is_recorded = download.durable() <= file.recorded();
            require(is_recorded, "chunks count as durable before their sync")?;
        } else if download.is_done() {
            if task == Task::Save {
                require(
                    file.is_complete(chunks),
                    "the saved files are not the sender's",
                )?;
                self.has_saved = true;
            }
            return Err(Stop::Done);
        } else {
            let covers = file.written();
            *running = download
                .next_sync()
                .map(|count| Checkpoint { covers, count });
        }
        Ok(())
    }
}
