//! The commands as a script sees them: what they say, and how they end.

mod backup;
mod bursts;
mod catching_up;
mod confirmations;
mod conversation;
mod files;
mod following;
mod full_disk;
mod giving_up;
#[cfg(target_os = "linux")]
mod gone;
mod group_names;
mod half_made;
mod holder;
mod join_prompt;
mod leaving_this_computer;
mod link;
mod link_bad_input;
mod lossy_proxy;
mod nightly;
mod own_relay;
mod private_relay;
mod program;
mod relay_faults;
mod removal;
mod scripts;
mod standing;
mod true_reason;
mod unsent;
mod wormhole;
mod wormhole_files;
mod wormhole_keep;
mod wormhole_typing;
