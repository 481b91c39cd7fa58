//! The commands as a script sees them: what they say, and how they end.

mod backup;
mod full_disk;
mod giving_up;
mod link;
mod link_bad_input;
mod lossy_proxy;
mod program;
mod relay_faults;
mod standing;
mod wormhole;
mod wormhole_keep;
