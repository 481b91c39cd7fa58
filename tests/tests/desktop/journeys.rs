//! The real app, operated like a person does: by X input, the X clipboard and drag and drop.
//!
//! WebDriver only looks at the page here, and calls the app's commands to set a scene. Each click
//! fails unless its target is on the screen and uncovered, so nothing is reached by scrolling.
//! Screenshots are kept in `target/journeys/`.

mod aged_profile;
mod backup;
mod by_code;
mod clipboard;
mod computer;
mod conversation;
mod device_states;
mod files;
mod files_from_members;
mod finding_files;
mod first_start;
mod folders;
mod gnome;
mod history;
mod input;
mod joining;
mod messages;
mod names;
mod one_device;
mod opening;
mod orca;
mod phone_addressing;
mod phone_camera_roll;
mod phone_conversation;
mod phone_files;
mod phone_interruptions;
mod phone_killed;
mod phone_media;
mod phone_returning;
mod phone_routes;
mod phone_slow_line;
mod phone_to_folder;
mod private_relay;
mod random_walk;
mod relay;
mod screen_reader;
mod sending_from_outside;
mod several_relays;
mod tray;
mod typing;
mod wayland;
