//! Tests of the chunks and tombstones in a backup.

use sealpost_protocol::transfer::{
    ChunkSealer, Entry, FileOffer, Listing, TransferAccess, TransferSeed,
};

use super::stopped::{made_by_hand, made_ready, message_part};
use super::*;
use crate::core::backup_record::{
    EndPart, GroupPart, Kind, MessagePart, ProfilePart, TombstonePart,
};
use crate::os::system_rng;
use crate::profile::files_path;
use crate::transfer::{TransferError, Transfers};

/// The size of a file that needs two chunks.
const FILE_BYTES: u64 = 1 << 20;

/// Returns the record of a message that offers a file of sevens, and the records of its chunks.
fn offer(position: u8) -> [Kind; 3] {
    let entry = Entry {
        parent: None,
        name: "a.bin".to_owned(),
        size: Some(FILE_BYTES),
        modified_s: 0,
    };
    let listing = Listing::new(vec![entry]).unwrap();
    let (seed, encoded) = (TransferSeed::from_bytes([position; 32]), listing.encode());
    let access = TransferAccess::new(&seed, encoded.len() as u64, FILE_BYTES).unwrap();
    let sealer = ChunkSealer::new(&seed, encoded, FILE_BYTES).unwrap();
    let chunk = |index| {
        let fill = |_: u64, content: &mut [u8]| {
            content.fill(7);
            Ok::<(), TransferError>(())
        };
        let mut chunk = Vec::new();
        sealer
            .seal(index, &mut chunk, &mut system_rng(), fill)
            .unwrap();
        Kind::Chunk(chunk)
    };
    let message = MessagePart {
        app_id: Some(vec![position; 16]),
        body: FileOffer::new(access, &listing, 9).to_body([position; 16], None),
        ..message_part(position.into())
    };
    [Kind::Message(message), chunk(0), chunk(1)]
}

/// Writes a backup of one group with these records.
fn backup_of(home: &Home, records: Vec<Kind>) -> std::path::PathBuf {
    let mut all = vec![
        Kind::Profile(ProfilePart::default()),
        Kind::Group(GroupPart::default()),
    ];
    all.extend(records);
    all.push(Kind::End(EndPart { groups: 1 }));
    let file = home.folder.path().join("made");
    fs::write(&file, made_by_hand(all)).unwrap();
    file
}

#[tokio::test(flavor = "multi_thread")]
async fn complete_files_survive_a_crash_after_the_commit_and_partial_ones_are_dropped() {
    let home = Home::new();
    let [partial, first_chunk, _] = offer(1);
    let mut records = vec![partial, first_chunk];
    records.extend(offer(2));
    let file = backup_of(&home, records);
    let namespace = made_ready(&home, &home.profile(), &file).groups.remove(0);

    let profile = home.profile();
    let group = home.open(&profile, &namespace).await;
    let folder = files_path(profile.directory(), namespace.as_str());
    let transfers = Transfers::new(group.clone(), folder, |_| {});
    let bytes = transfers.read(2, 0..u64::MAX).await.unwrap();
    assert!(bytes == vec![7; FILE_BYTES as usize]);
    assert!(!transfers.status(1).await.unwrap().is_readable);
    assert!(transfers.space_used().await < 2 * FILE_BYTES);
    transfers.close().await;
    group.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restored_file_is_deleted_with_its_message_even_if_requests_cannot_be_updated() {
    let home = Home::new();
    let (profile, file) = (home.profile(), backup_of(&home, offer(1).into()));
    let namespace = &restore_into(&home, &profile, &file).unwrap().groups[0];
    let group = home.open(&profile, namespace).await;
    let folder = files_path(profile.directory(), namespace.as_str());
    let transfers = Transfers::new(group.clone(), folder, |_| {});
    assert!(transfers.space_used().await >= FILE_BYTES);

    group.delete_message(1).await.unwrap();
    let broken = group.actor().change_store(|store| {
        store.rename_table("received_file_request", "hidden");
        Ok(())
    });
    broken.await.unwrap();
    transfers.clean_up().await;
    assert_eq!(transfers.space_used().await, 0);
    transfers.close().await;
    group.close().await;
}

#[test]
fn misplaced_chunks_and_invalid_tombstones_are_refused_and_leave_nothing() {
    let home = Home::new();
    let profile = home.profile();
    let ([message, first, last], [_, _, foreign]) = (offer(1), offer(2));
    let cases = [
        vec![last.clone()],
        vec![Kind::Message(message_part(1)), last.clone()],
        vec![message.clone(), last.clone()],
        vec![message.clone(), first.clone(), foreign],
        vec![message, first, last.clone(), last],
        vec![Kind::Tombstone(TombstonePart::default())],
    ];
    for (number, records) in cases.into_iter().enumerate() {
        let outcome = restore_into(&home, &profile, &backup_of(&home, records));
        assert_eq!(outcome.err(), Some(BackupError::Damaged), "{number}");
        assert_eq!(home.rest(), Vec::<String>::new(), "{number}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn several_pages_of_tombstones_are_backed_up_and_restored() {
    let (old, new) = (Home::new(), Home::new());
    let authors = [member(1, "Laptop").id, member(2, "Phone").id];
    let tombstones = (0..1_200_u16).map(|number| {
        Kind::Tombstone(TombstonePart {
            author: authors[usize::from(number % 2)].as_str().to_owned(),
            app_id: u128::from(number).to_be_bytes().to_vec(),
        })
    });
    let (profile, file) = (old.profile(), backup_of(&old, tombstones.collect()));
    restore_into(&old, &profile, &file).unwrap();
    back_up(&old, &profile, &file).await.unwrap();

    let profile = new.profile();
    let restored = restore_into(&new, &profile, &file).unwrap();
    let group = new.open(&profile, &restored.groups[0]).await;
    let count = group.actor().query(|store, _| store.deletion_count());
    assert_eq!(count.await.unwrap(), 1_200);
    group.close().await;
}
