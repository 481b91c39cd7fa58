//! `make bench NAME=relay`: compares the relay with the baseline and other durable queues in one
//! run.
//!
//! [`load`] and [`cell`] generate the load, [`peer`] has the network clients, and [`local`] the
//! baselines without a network. Each peer's module describes its configuration. Every server is a
//! child of this process, with its data on the measured disk; no system service is touched.
//!
//! # Options
//!
//! | variable | meaning | default |
//! |---|---|---|
//! | `ROUNDS` | rounds; results are their medians | 3 |
//! | `SECONDS_EACH` | measured time per load and queue | 0.6 |
//! | `ONLY` | parts of queue names, such as `Sealpost,Redis` | all |
//! | `SIZES` | any of 300, 4096 and 61440 bytes | all |
//! | `IN_FLIGHT` | any of 1, 16, 64 and 256, spread over 1, 4, 8 and 16 inboxes | all |
//! | `MARKDOWN` | a file that also gets the tables | none |
//!
//! `ROUNDS=1 SIZES=300 IN_FLIGHT=64 make bench NAME=relay` takes about a minute.
//! `make bench NAME=regression` compares only the relay and the baseline, and installs no other
//! queue.
//!
//! # Fairness
//!
//! - Every queue stores a message durably before confirming it, delivers it to a connected
//!   consumer, and deletes it when that consumer acknowledges.
//! - A message is in flight until both its confirmation and its delivery are seen, so no queue can
//!   hide a backlog.
//! - Bodies are random bytes, like ciphertext, so compression gains nothing.
//! - Queues take turns within each round, because sync time can vary fourfold between minutes.
//! - The peers' clients only encode and count, which leaves their servers more CPU than a client
//!   library would.
//! - Each peer also runs over TLS 1.3, since the relay always encrypts.
//! - The relays on PostgreSQL have a server with the settings of the plain table's, without TLS.
//!   Their CPU time and memory include that server's.
//!
//! # Columns
//!
//! - `messages/s`: messages both confirmed and delivered.
//! - `ack`, `deliver`: milliseconds from publication to confirmation and to delivery.
//! - `CPU µs`: the server's user and system time per message, over all its processes. Clients run
//!   on the same cores but aren't counted, except in the rows without a network.
//! - `syncs`: durability system calls per message. They are counted in a separate pass under
//!   `strace`, which slows the server and enlarges its commit groups, so the count is slightly low
//!   with many messages in flight. TLS rows have none, because TLS doesn't affect it.
//! - `RSS`: the memory of all the server's processes after the load; shared pages count once.
//!
//! F is the median time of a 300 B append with fdatasync, sampled before every load. The store can
//! beat the bare log, because it is better at guessing when a commit group is complete.

mod cell;
mod certificate;
mod goals;
mod line;
mod load;
mod local;
mod options;
mod peer;
pub(crate) mod process;
mod run;
mod scale;
mod system;
mod table;

pub use run::run;
