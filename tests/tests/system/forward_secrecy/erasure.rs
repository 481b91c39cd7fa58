//! What a stolen profile or backup opens of the recorded blobs.

use anyhow::{Result, anyhow, ensure};
use argon2::{Algorithm, Argon2, Params, Version};
use aws_lc_rs::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey};
use sealpost_engine::backup::HEAD_BYTES;
use sealpost_protocol::wrapper::PrekeySecret;
use sealpost_tests::fixtures::kept_data::{PASSPHRASE, back_up};
use sealpost_tests::fixtures::process::wait_until;

use super::{ROTATION_MINUTES, Scene, contains, contains_any, send};

const MARKER: &str = "the key is under the third flowerpot";

/// Returns a group in which each device has sent and deleted the marker.
fn scene_with_deleted_markers() -> Result<Scene> {
    let scene = Scene::paired(&[])?;
    let [anna, ben] = &scene.devices;
    for (author, reader) in [(anna, ben), (ben, anna)] {
        let id = send(author, MARKER)?;
        send(reader, "read")?;
        ensure!(reader.lists(MARKER)?, "the text hasn't arrived");
        author.run_well(&["delete", &id])?;
        send(reader, "deleted")?;
        ensure!(!reader.lists(MARKER)?, "the deletion hasn't arrived");
    }
    Ok(scene)
}

/// Checks whether each profile opens the other device's marker, and returns the secrets in each.
fn assert_markers_open(scene: &Scene, is_expected: bool) -> Result<Vec<Vec<PrekeySecret>>> {
    scene.assert_all_wrapped()?;
    let ([anna, ben], blobs) = (scene.steal()?, scene.store.recorded()?);
    let mut found = Vec::new();
    for (profile, author) in [(&anna, &ben), (&ben, &anna)] {
        let is_stored = contains(&profile.bytes()?, MARKER.as_bytes());
        ensure!(!is_stored, "the deleted text is in the database");
        let secrets = scene.secrets(profile)?;
        let contents = profile.wrapped_contents(&blobs, &secrets, author);
        let opens = contents.iter().any(|content| content.contains(MARKER));
        assert_eq!(opens, is_expected, "the profile opens {contents:?}");
        found.push(secrets);
    }
    Ok(found)
}

#[test]
fn deleted_text_is_unreadable_after_a_rotation_by_commands() -> Result<()> {
    let mut scene = scene_with_deleted_markers()?;
    assert_markers_open(&scene, true)?;
    scene.rotate_by_commands()?;
    assert_markers_open(&scene, false)?;
    scene.assert_no_issues()
}

#[test]
#[ignore = "slow"]
fn deleted_text_is_unreadable_after_a_rotation_by_idle_daemons() -> Result<()> {
    let mut scene = scene_with_deleted_markers()?;
    let (secrets, profiles) = (assert_markers_open(&scene, true)?, scene.steal()?);
    scene.step_clocks(ROTATION_MINUTES)?;
    let daemons = scene.start_daemons()?;
    for (profile, secrets) in profiles.iter().zip(&secrets) {
        wait_until("the erasure of the used prekey", || {
            (!contains_any(&profile.bytes().ok()?, secrets)).then_some(())
        })?;
    }
    // The search must find the new secrets, which shows that it still works.
    scene.both_send("under the new prekey")?;
    drop(daemons);
    assert_markers_open(&scene, false)?;
    scene.assert_no_issues()
}

#[test]
fn backup_holds_no_prekey_secret() -> Result<()> {
    let scene = Scene::paired(&[])?;
    scene.both_send(MARKER)?;
    let secrets = scene.secrets(&scene.steal()?[1])?;
    let records = decrypt_backup(&std::fs::read(back_up(&scene.devices[1])?)?)?;
    assert!(contains(&records, MARKER.as_bytes()));
    assert!(!contains_any(&records, &secrets));
    Ok(())
}

/// Decrypts a backup of one part, as `docs/wire/backup.md` specifies it.
fn decrypt_backup(file: &[u8]) -> Result<Vec<u8>> {
    const PART_HEADER_BYTES: usize = 13;
    const ONLY_PART_NONCE: [u8; 12] = [1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
    let (headers, sealed) = file.split_at(HEAD_BYTES + PART_HEADER_BYTES);
    let (salt, mut key) = (&headers[22..38], [0; 32]);
    Params::new(65_536, 3, 1, None)
        .map(|cost| Argon2::new(Algorithm::Argon2id, Version::V0x13, cost))
        .and_then(|argon2| argon2.hash_password_into(PASSPHRASE.as_bytes(), salt, &mut key))
        .map_err(|error| anyhow!("{error}"))?;
    let key = LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &key)?);
    let nonce = Nonce::assume_unique_for_key(ONLY_PART_NONCE);
    let mut part = sealed.to_vec();
    Ok(key
        .open_in_place(nonce, Aad::from(headers), &mut part)?
        .to_vec())
}
