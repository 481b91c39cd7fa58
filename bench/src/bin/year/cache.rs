//! The profiles that the baseline builds once, and the check that a profile holds all of them.
//!
//! A folder is named after its number of photos. It holds a stored [`Pair`], and the photos at the
//! paths that the profiles remember. Delete it after a change to what the profiles contain.

use std::collections::BTreeSet;
use std::fs;
use std::ops::{Range, RangeInclusive};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, ensure};
use sealpost_tests::fixtures::terminal::narrator;
use serde_json::Value;

use crate::content::{SMALL_WIDTH, photo_name, text, write_photos};
use crate::daemon::{Api, Daemons, position};
use crate::pair::{Pair, Version};
use crate::usage::wait_until_quiet;

pub(crate) const TEXTS_PER_PHOTO: u32 = 10;

/// Photos and texts take turns in batches of this many photos and their texts.
const BATCH_PHOTOS: u32 = 100;

/// Texts that are sent at the same time share their commits.
const SENDING_THREADS: u32 = 16;

/// The size of a real photo's thumbnail, in Base64.
const THUMBNAIL_CHARACTERS: RangeInclusive<usize> = 12_000..=20_000;

/// The file that is written last.
const COMPLETE: &str = "complete";

pub(crate) struct Cache {
    folder: PathBuf,
}

impl Cache {
    pub(crate) fn new(folder: &Path) -> Result<Self> {
        let folder = std::path::absolute(folder)?;
        Ok(Self { folder })
    }

    /// Returns a copy of the pair with this many photos, and builds that first if necessary.
    pub(crate) fn pair(&self, photos: u32, version: Version) -> Result<Pair> {
        let folder = self.folder.join(photos.to_string());
        if !folder.join(COMPLETE).exists() {
            if folder.exists() {
                fs::remove_dir_all(&folder)?;
            }
            build(&folder, photos).context("the baseline couldn't build the profiles")?;
            fs::write(folder.join(COMPLETE), "")?;
        }
        Pair::load(&folder, version)
    }
}

fn build(folder: &Path, photos: u32) -> Result<()> {
    let mut narrate = narrator();
    let (pair, saved) = (Pair::new(Version::Release)?, folder.join("saved"));
    pair.save_to(&saved)?;
    let daemons = Daemons::start(&pair)?;
    for first in (0..photos).step_by(BATCH_PHOTOS as usize) {
        let end = photos.min(first + BATCH_PHOTOS);
        let texts = first * TEXTS_PER_PHOTO..end * TEXTS_PER_PHOTO;
        send_texts(&daemons.sender.api, &texts)?;
        let batch = write_photos(&folder.join("photos"), first..end, SMALL_WIDTH)?;
        daemons.move_photos(&batch, &saved)?;
        narrate(&format!(
            "of building the profiles: {end} of {photos} photos"
        ));
    }
    wait_until_quiet(daemons.ids())?;
    for daemon in daemons.both() {
        Contents::check(&daemon.api, photos)?;
    }
    daemons.stop()?;
    pair.store(folder)
}

fn send_texts(api: &Api, numbers: &Range<u32>) -> Result<()> {
    let send_share = |thread: u32| {
        let mut share = numbers.clone().filter(|n| n % SENDING_THREADS == thread);
        share.try_for_each(|number| api.send_text(&text(number)))
    };
    std::thread::scope(|scope| {
        let spawn = |thread| scope.spawn(move || send_share(thread));
        let threads = Vec::from_iter((0..SENDING_THREADS).map(spawn));
        threads.into_iter().try_for_each(|thread| {
            let outcome = thread.join();
            outcome.map_err(|_| anyhow!("a sending thread panicked"))?
        })
    })
}

/// The positions of a device's messages.
pub(crate) struct Contents {
    pub(crate) texts: Vec<u64>,
    pub(crate) photos: Vec<u64>,
}

impl Contents {
    /// Lists a device's messages. It must have exactly those that were built, with every transfer
    /// finished.
    pub(crate) fn check(api: &Api, photo_count: u32) -> Result<Self> {
        let (photos, texts): (Vec<_>, Vec<_>) = api
            .messages()?
            .into_iter()
            .partition(|message| message["kind"] == "files");
        let expected = (0..photo_count * TEXTS_PER_PHOTO).map(text);
        let found = texts.iter().map(|message| &message["text"]);
        ensure!(are_same(found, expected), "texts are lost or repeated");
        let expected = (0..photo_count).map(photo_name);
        let found = photos.iter().map(|message| &message["items"][0]["name"]);
        ensure!(are_same(found, expected), "photos are lost or repeated");
        for photo in &photos {
            let transfer = &photo["transfer"];
            ensure!(transfer["state"] == "done", "unfinished: {transfer}");
            let size = photo["thumbnail"]["jpegBase64"]
                .as_str()
                .map_or(0, str::len);
            let is_realistic = THUMBNAIL_CHARACTERS.contains(&size);
            ensure!(is_realistic, "a thumbnail has {size} characters");
        }
        Ok(Self {
            texts: texts.iter().map(position).collect::<Result<_>>()?,
            photos: photos.iter().map(position).collect::<Result<_>>()?,
        })
    }
}

/// Whether `found` has each of the `expected` strings once, in any order.
fn are_same<'a>(
    mut found: impl Iterator<Item = &'a Value>,
    expected: impl Iterator<Item = String>,
) -> bool {
    let mut missing = BTreeSet::from_iter(expected);
    found.all(|value| value.as_str().is_some_and(|text| missing.remove(text))) && missing.is_empty()
}
