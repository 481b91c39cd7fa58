//! The daemons of a pair, and the calls to their local API.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use sealpost_tests::fixtures::daemon::call;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::file_tree::digest;
use serde_json::{Value, json};

use crate::pair::Pair;
use crate::usage::{TIMEOUT, memory_kib, wait_until, wait_until_quiet};

/// The most messages that one call returns.
const PAGE_MESSAGES: u32 = 999;

/// A running daemon. Dropping it kills it.
pub(crate) struct Daemon {
    process: RunningCommand,
    /// How long it took until it answered a call about its group.
    pub(crate) start_time: Duration,
    pub(crate) api: Api,
}

impl Daemon {
    /// Starts the daemon. Unlike the tests' fixture, this waits long enough for any upgrade.
    fn start(device: &Device) -> Result<Self> {
        let start = Instant::now();
        let mut process = device.start(&["daemon"])?;
        let socket = loop {
            match process.next(TIMEOUT)? {
                Some(line) if line["type"] == "daemon_running" => {
                    break PathBuf::from(line["socket"].as_str().context("no socket")?);
                }
                Some(_) => {}
                None => bail!("the daemon exited: {}", process.logged()?),
            }
        };
        let group = call(&socket, "list_groups", &json!({}))?[0].take();
        let api = Api { socket, group };
        api.call("group", json!({}))?;
        Ok(Self {
            process,
            start_time: start.elapsed(),
            api,
        })
    }
}

/// The methods of a daemon's first group.
pub(crate) struct Api {
    socket: PathBuf,
    group: Value,
}

impl Api {
    pub(crate) fn call(&self, method: &str, mut params: Value) -> Result<Value> {
        params["group"] = self.group.clone();
        call(&self.socket, method, &params)
    }

    pub(crate) fn send_text(&self, text: &str) -> Result<()> {
        self.call("send_message", json!({ "text": text })).map(drop)
    }

    pub(crate) fn send_file(&self, path: &Path) -> Result<()> {
        let params = json!({ "items": [{ "path": path }] });
        self.call("send_transfer", params).map(drop)
    }

    /// Returns the latest messages, oldest first.
    pub(crate) fn latest(&self, count: u32) -> Result<Vec<Value>> {
        let mut page = self.call("messages", json!({ "limit": count }))?;
        Ok(serde_json::from_value(page["messages"].take())?)
    }

    /// Returns all messages, oldest first.
    pub(crate) fn messages(&self) -> Result<Vec<Value>> {
        let mut messages = Vec::new();
        loop {
            let page = self.after(messages.last().map_or(Ok(0), position)?, PAGE_MESSAGES)?;
            if page.is_empty() {
                return Ok(messages);
            }
            messages.extend(page);
        }
    }

    pub(crate) fn has_message(&self, at: u64) -> Result<bool> {
        let next = self.after(at - 1, 1)?;
        Ok(next.first().map(position).transpose()? == Some(at))
    }

    /// Waits until one of the latest `among` messages has this text, and returns it.
    pub(crate) fn wait_for_text(&self, text: &str, among: u32) -> Result<Value> {
        let mut found = None;
        wait_until("a text has arrived", || {
            let mut latest = self.latest(among)?.into_iter();
            found = latest.find(|message| message["text"] == text);
            Ok(found.is_some())
        })?;
        found.context("no message")
    }

    fn after(&self, position: u64, limit: u32) -> Result<Vec<Value>> {
        let params = json!({ "after": position, "limit": limit });
        let page = self.call("messages_after", params)?;
        Ok(serde_json::from_value(page)?)
    }
}

pub(crate) fn position(message: &Value) -> Result<u64> {
    message["position"].as_u64().context("no position")
}

/// The daemons of both devices.
pub(crate) struct Daemons {
    pub(crate) sender: Daemon,
    pub(crate) recipient: Daemon,
}

impl Daemons {
    pub(crate) fn start(pair: &Pair) -> Result<Self> {
        Ok(Self {
            sender: Daemon::start(&pair.sender)?,
            recipient: Daemon::start(&pair.recipient)?,
        })
    }

    /// Starts the daemons, and waits until they are quiet.
    pub(crate) fn start_quiet(pair: &Pair) -> Result<Self> {
        let daemons = Self::start(pair)?;
        wait_until_quiet(daemons.ids())?;
        Ok(daemons)
    }

    pub(crate) const fn both(&self) -> [&Daemon; 2] {
        [&self.sender, &self.recipient]
    }

    pub(crate) fn ids(&self) -> [u32; 2] {
        self.both().map(|daemon| daemon.process.id())
    }

    pub(crate) fn memory_kib(&self) -> Result<[f64; 2]> {
        let [sender, recipient] = self.ids();
        Ok([memory_kib(sender)?, memory_kib(recipient)?])
    }

    /// Sends each photo as a message, and waits until the recipient has saved them all in `saved`.
    /// It makes no call to the recipient, whose work would count.
    pub(crate) fn move_photos(&self, photos: &[PathBuf], saved: &Path) -> Result<()> {
        for photo in photos {
            self.sender.api.send_file(photo)?;
        }
        for photo in photos {
            let copy = saved.join(photo.file_name().context("no name")?);
            wait_until("a photo is saved", || Ok(copy.exists()))?;
            ensure!(digest(&copy)? == digest(photo)?, "a saved photo differs");
        }
        Ok(())
    }

    pub(crate) fn stop(self) -> Result<()> {
        for mut daemon in [self.sender, self.recipient] {
            let status = daemon.process.terminate()?;
            ensure!(status.success(), "a daemon exited with {status}");
        }
        Ok(())
    }
}
