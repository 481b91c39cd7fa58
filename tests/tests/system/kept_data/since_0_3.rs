//! The prekeys and the second relay in the kept data.

use anyhow::Result;
use sealpost_tests::fixtures::kept_data::{GROUP, KeptData, contains, receive, relay_list, texts};
use sealpost_tests::fixtures::relay_store::RelayStore;
use sealpost_tests::fixtures::stolen_profile::{StolenProfile, find_prekey_secrets};

#[test]
fn kept_prekey_opens_the_waiting_wrapper_and_wraps_the_unsent_text() -> Result<()> {
    for kept in KeptData::since("0.3.0")? {
        let under_way = kept.contents()?.under_way;
        let (laptop, phone) = (kept.device("laptop")?, kept.device("phone")?);
        let (author, recipient) = (StolenProfile::of(&laptop)?, StolenProfile::of(&phone)?);
        let relay = kept.relay()?;
        let store = RelayStore::open(relay.folder())?;
        let secrets = find_prekey_secrets(&recipient.bytes()?, &store.waiting()?);
        let is_wrapped = |text: &str| {
            let contents = recipient.wrapped_contents(&store.waiting()?, &secrets, &author);
            anyhow::Ok(contents.contains(&format!("text {text}")))
        };
        assert!(is_wrapped(&under_way.on_relay)?, "{kept:?}");
        assert!(!is_wrapped(&under_way.in_outbox)?, "{kept:?}");

        // The phone stays off, so it can announce neither its prekey again nor an update.
        if !kept.is_since("0.4.0") {
            continue;
        }
        laptop.run_well(&["group", "relay", &relay.address()?, "--group", GROUP])?;
        laptop.run_well(&["send", "Later", "--group", GROUP, "--wait", "50"])?;
        assert!(is_wrapped(&under_way.in_outbox)?, "{kept:?}");
        assert_eq!(recipient.bare_contents(&store.waiting()?), [""; 0]);
    }
    Ok(())
}

#[test]
fn kept_second_relay_serves_the_group_while_the_first_is_off() -> Result<()> {
    for kept in KeptData::since("0.3.0")? {
        let contents = kept.contents()?;
        let (laptop, phone) = (kept.device("laptop")?, kept.device("phone")?);
        for (index, device) in [&laptop, &phone].into_iter().enumerate() {
            let (mut then, now) = (contents.relay_lists[index].clone(), relay_list(device)?);
            if !kept.is_since("0.4.0") {
                // Neither has announced its update yet.
                then["old_members"] = serde_json::json!([now["old_members"][0].as_str().unwrap()]);
            }
            assert!(contains(&now, &then), "{then:#}\nbecame {now:#}");
        }

        // The relay has other ports now. `approve` accepts them only for a key in the group's list.
        let relay = kept.second_relay()?;
        let address = relay.address()?;
        let approve = ["group", "relays", "approve", &address, "--group", GROUP];
        let before = contents.phone.len();
        phone.run_well(&approve)?;
        receive(&phone, GROUP, before + 1)?;
        laptop.run_well(&approve)?;
        let _sending = laptop.start(&["tail", "--group", GROUP])?;
        receive(&phone, GROUP, before + 2)?;
        let expected = [contents.under_way.on_relay, contents.under_way.in_outbox];
        assert_eq!(texts(&phone, GROUP)?[before..], expected);
    }
    Ok(())
}
