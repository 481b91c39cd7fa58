//! Fixtures that start the real programs, kill them and observe them from outside.
//!
//! Each process runs in its own process group, which is killed when its owner is dropped, even if
//! the test panics. A fixture never touches a process that it didn't start, or a port, folder,
//! session bus or keychain that anything else uses.
//!
//! | Purpose | Modules |
//! |---|---|
//! | building and running programs | [`program`], [`process`], [`port`], [`stepped_clock`] |
//! | devices | [`device_process`], [`daemon`], [`engine_device`], [`relay_session`] |
//! | waiting until programs have settled | [`settle`] |
//! | relays | [`relay_process`], [`cluster`], [`hostile_relay`] |
//! | the services around a relay | [`postgres`], [`mock_bucket`], [`reverse_proxy`] |
//! | a desktop | [`desktop`], [`session_bus`], [`secret_service`] |
//! | the app's window and a phone's browser | [`driver`], [`phone`], [`page`] |
//! | isolated networks | [`local_network`], [`home_network`], [`home_faults`], [`internet`] |
//! | observing traffic | [`home_traffic`], [`counting_proxy`], [`relay_store`], [`stolen_profile`] |
//! | a slow line | [`throttling_proxy`] |
//! | test data | [`file_tree`], [`photo`], [`kept_data`] |
//! | workloads | [`conversation`], [`soak`], [`flood`] |
//! | checking results | [`delivery_account`], [`stream_account`], [`log_canary`] |
//! | reporting | [`terminal`], [`time_goal`] |

pub mod cluster;
pub mod conversation;
pub mod counting_proxy;
pub mod daemon;
pub mod delivery_account;
pub mod desktop;
pub mod device_process;
pub mod driver;
pub mod engine_device;
pub mod file_tree;
pub mod flood;
pub mod gnome;
pub mod home_faults;
pub mod home_network;
pub mod home_traffic;
pub mod hostile_relay;
pub mod internet;
pub mod kept_data;
pub mod local_network;
pub mod log_canary;
pub mod mock_bucket;
pub mod page;
pub mod phone;
pub mod photo;
pub mod port;
pub mod postgres;
pub mod process;
pub mod program;
pub mod relay_process;
pub mod relay_session;
pub mod relay_store;
pub mod reverse_proxy;
pub mod secret_service;
pub mod session_bus;
pub mod settle;
pub mod soak;
pub mod stepped_clock;
pub mod stolen_profile;
pub mod stream_account;
pub mod terminal;
pub mod throttling_proxy;
pub mod time_goal;
