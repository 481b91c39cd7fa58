//! The conformance suite for any relay (`docs/wire/transport.md`, `docs/wire/sessions.md`). It uses
//! real sockets, with one test per rule.
//!
//! By default it starts its own relay. With `SEALPOST_RELAY=trueseal://…` it tests that relay
//! instead, which must have default settings. Checks that need other settings are then reported as
//! ignored, with the requirement in brackets.

#![expect(
    clippy::unwrap_used,
    reason = "a check that can't go on fails where it stands"
)]

mod deadlines;
mod delivery;
mod dialects;
mod frames;
mod greeting;
mod limits;
#[path = "../peer/mod.rs"]
#[expect(dead_code, reason = "the `relay` test binary uses the rest")]
mod peer;
mod websocket;

use std::process::ExitCode;

use libtest_mimic::{Arguments, Trial};
use sealpost_protocol::address::RelayAddress;
use sealpost_testkit::TestRelay;
use tokio::runtime::Runtime;

/// The environment variable with the address of an external relay to test.
const RELAY_VARIABLE: &str = "SEALPOST_RELAY";

struct Suite {
    runtime: &'static Runtime,
    relay: RelayAddress,
    /// Whether the relay is external, so that the suite can't change its settings.
    is_foreign: bool,
    trials: Vec<Trial>,
}

impl Suite {
    /// Adds a check that works on any relay, and repeats it over WebSocket.
    fn any<F>(&mut self, name: &str, check: impl FnOnce(RelayAddress) -> F + Copy + Send + 'static)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let (runtime, relay) = (self.runtime, self.relay.clone());
        let run = move || {
            runtime.block_on(check(relay));
            Ok(())
        };
        self.trials.push(Trial::test(name, run));
        // A WebSocket can't be closed in one direction only.
        if !name.contains("half_close") {
            self.own(
                "a web port",
                &format!("websocket::{name}"),
                async move || {
                    let relay =
                        TestRelay::builder().web(|web| web.limits.request_rate.burst = 10_000);
                    let relay = relay.start().await;
                    check(peer::bridge::through_websocket(&relay).await).await;
                },
            );
        }
    }

    /// Adds a check that starts its own relay. `needs` describes the setup that it requires.
    fn own<F>(&mut self, needs: &str, name: &str, check: impl FnOnce() -> F + Send + 'static)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let runtime = self.runtime;
        let run = move || {
            runtime.block_on(check());
            Ok(())
        };
        let trial = Trial::test(name, run).with_kind(format!("needs {needs}"));
        self.trials.push(trial.with_ignored_flag(self.is_foreign));
    }
}

/// Adds checks under the names that they have in the source.
macro_rules! any {
    ($suite:expr, $module:ident, $($name:ident),+ $(,)?) => {
        $($suite.any(concat!(stringify!($module), "::", stringify!($name)), $module::$name);)+
    };
}

macro_rules! own {
    ($suite:expr, $needs:expr, $module:ident, $($name:ident),+ $(,)?) => {
        $($suite.own($needs, concat!(stringify!($module), "::", stringify!($name)), $module::$name);)+
    };
}

fn main() -> ExitCode {
    let arguments = Arguments::from_args();
    // Lives as long as the process, as do the checks that run on it.
    let runtime: &'static Runtime = Box::leak(Box::new(Runtime::new().unwrap()));
    let foreign = std::env::var(RELAY_VARIABLE).ok();
    let own = match &foreign {
        Some(_) => None,
        None => Some(runtime.block_on(TestRelay::start())),
    };
    let relay = match (&foreign, &own) {
        (Some(address), _) => RelayAddress::parse(address).expect("a relay's address"),
        (None, Some(own)) => own.address(),
        (None, None) => return ExitCode::FAILURE,
    };
    let mut suite = Suite {
        runtime,
        relay,
        is_foreign: foreign.is_some(),
        trials: Vec::new(),
    };
    add_sessions(&mut suite);
    add_dialects(&mut suite);
    add_storing(&mut suite);
    own!(
        suite,
        "a web port",
        websocket,
        handshake_deadline_applies,
        text_or_oversized_message_ends_the_session,
        connection_limit_is_shared_with_the_port,
        stopping_the_relay_ends_sessions,
    );
    libtest_mimic::run(&arguments, suite.trials).exit_code()
}

fn add_sessions(suite: &mut Suite) {
    any!(
        suite,
        greeting,
        unknown_prefix_is_answered_with_the_supported_versions,
        every_byte_of_the_prefix_counts,
        version_refusal_tolerates_further_input,
        half_a_prefix_and_a_half_close_are_answered,
        both_handshakes_follow_the_wire_format,
        the_prefix_is_bound_into_the_handshake,
        fragmented_prefix_is_reassembled,
        invalid_handshake_is_closed_without_a_reply,
        the_third_message_must_prove_the_devices_key,
        a_client_with_another_relays_key_gets_no_session,
        random_input_does_not_affect_other_sessions,
    );
    own!(
        suite,
        "short deadlines",
        deadlines,
        incomplete_handshake_times_out,
        a_slow_handshake_has_one_deadline_over_all_its_parts,
        a_push_session_ends_in_time_however_busy_it_is,
        silence_closes_a_receive_session_and_a_heartbeat_keeps_it,
        blobs_do_not_keep_a_silent_device_connected,
    );
    any!(
        suite,
        frames,
        a_malformed_frame_on_a_push_session_is_answered_and_the_session_goes_on,
        a_malformed_frame_on_a_receive_session_is_answered_and_the_session_goes_on,
        the_sixteenth_malformed_frame_closes_a_push_session,
        the_sixteenth_malformed_frame_closes_a_receive_session,
        a_flood_of_malformed_frames_gets_sixteen_answers,
        empty_and_arbitrary_envelopes_are_stored,
        a_heartbeat_is_echoed_as_it_is,
        records_that_are_no_noise_messages_close_the_session,
        a_repeated_record_closes_the_session,
        frames_that_arrive_byte_by_byte_are_put_together,
    );
}

fn add_dialects(suite: &mut Suite) {
    any!(
        suite,
        dialects,
        blobs_cross_between_dialects_and_leave_when_acknowledged,
        unserved_prefixes_are_refused,
        prologue_of_another_dialect_gets_no_session,
    );
    own!(
        suite,
        "small quotas",
        dialects,
        refusal_codes_follow_the_dialect_of_each_connection
    );
}

fn add_storing(suite: &mut Suite) {
    any!(
        suite,
        delivery,
        a_blob_waits_is_delivered_and_leaves_when_acknowledged,
        waiting_blobs_come_first_and_new_ones_as_they_arrive,
        each_blob_goes_out_once_per_session_and_again_in_a_new_one,
        sessions_of_one_device_have_their_own_cursors,
        a_foreign_acknowledgement_deletes_nothing,
        pipelined_pushes_are_answered_one_by_one_and_in_order,
        an_envelope_that_is_pushed_twice_is_two_blobs,
        a_repeated_acknowledgement_is_ignored,
        only_the_recipient_gets_a_blob,
        the_largest_envelope_is_taken_and_one_byte_more_is_not,
        a_large_inbox_is_delivered_complete_and_in_order,
    );
    own!(suite, "a lowered limit", delivery, a_lowered_limit_is_exact);
    own!(
        suite,
        "a restart",
        delivery,
        unacknowledged_blobs_survive_a_restart_in_order
    );
    own!(
        suite,
        "a short deadline",
        delivery,
        a_device_that_does_not_read_still_heartbeats_and_acknowledges
    );
    any!(
        suite,
        limits,
        the_fifth_session_of_a_device_is_refused_after_the_handshake
    );
    own!(
        suite,
        "a clock that lost the time",
        limits,
        a_relay_that_does_not_know_the_time_stores_nothing
    );
    own!(
        suite,
        "small quotas",
        limits,
        a_full_inbox_refuses_and_others_do_not,
        a_pipelined_burst_does_not_go_over_the_quota,
        the_whole_relay_has_one_cap,
        a_disk_below_its_floor_refuses,
        rate_limit_is_per_recipient_and_checked_between_size_and_quota,
        connection_over_the_cap_evicts_the_oldest_and_the_others_go_on,
        connection_is_refused_while_members_hold_every_slot,
    );
}
