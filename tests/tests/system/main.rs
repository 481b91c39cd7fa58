//! Tests of the whole system that need no window: the real programs, the simulations, and the
//! rules for the repository itself.

mod architecture;
mod away_from_home;
mod bad_input;
mod canary;
mod cluster;
mod crash;
mod delivery_issues;
mod doctor;
mod documents;
mod file_crash;
mod floods;
mod held_flood;
mod histories;
mod home_and_away;
mod home_network;
mod hostile_relay;
mod kept_data;
mod keychain;
mod link_simulation;
mod macos_package;
mod membership;
mod membership_simulation;
mod network_change;
mod pairing;
mod private_relay;
mod receipt_simulation;
mod relay_program;
mod reverse_proxy;
mod simulation;
mod soak;
mod source_files;
mod strict_network;
mod transfer_simulation;
mod trueseal_relay;
mod wormhole_simulation;
