//! Turns a [`Pair`] into a folder that can be a [`Template`], and such a folder into a pair.
//!
//! The tests' keychains live in memory, so their items are written beside the profiles.

use sealpost_engine::keys::{KeyFileStore, key_file};
use sealpost_engine::profile::{Profile, ProfileKeys, RootStore};
use tempfile::TempDir;

use super::*;

/// Quits both apps, and returns the folder with their profiles and keys.
pub(super) async fn close(pair: Pair) -> TempDir {
    // The laptop may host the relay, so it quits last.
    for app in [pair.phone, pair.laptop] {
        app.controller.close().await;
        let setup = &app.controller.context.setup;
        let profile = Profile::open(&setup.data_dir, &setup.profile).unwrap();
        let file = KeyFileStore::create(&key_file(&profile)).unwrap();
        for name in app.keychain.names() {
            file.save(&name, &app.keychain.load(&name).unwrap().unwrap())
                .unwrap();
        }
    }
    pair._data
}

/// Starts both apps from a folder that [`close`] has returned, or from its copy.
pub(super) async fn open(data: TempDir) -> Pair {
    let (laptop, laptop_group) = start(data.path(), "laptop").await;
    let (phone, phone_group) = start(data.path(), "phone").await;
    Pair::settle_as_members([(&laptop, &laptop_group), (&phone, &phone_group)]).await;
    Pair {
        laptop,
        phone,
        laptop_group,
        phone_group,
        _data: data,
    }
}

/// Returns the app and the id of its only group.
async fn start(data: &Path, name: &str) -> (App, String) {
    let keychain = Arc::new(MemoryStore::new());
    let profile = Profile::open(data, name).unwrap();
    let path = key_file(&profile);
    // Moving the secret leaves the markers of the last runs behind, which is harmless.
    let file = RootStore::File(Arc::new(KeyFileStore::open(&path).unwrap()));
    let keys = ProfileKeys::open(
        &profile,
        file,
        Arc::new(sealpost_engine::clock::SystemClock),
    )
    .unwrap();
    keys.move_to(RootStore::Keychain(keychain.clone()), || Ok::<_, Error>(()))
        .unwrap();
    key_file::remove(&path).unwrap();
    drop(profile);
    let app = App::start(data, name, &keychain).await;
    let group = app.controller.view().await.groups.remove(0).id;
    (app, group)
}

fn key_file(profile: &Profile) -> PathBuf {
    profile.directory().with_extension("keys")
}
