//! The desktop app of Sealpost: the window, the tray, notifications and the login entry.
//!
//! All of its logic is in the client crate. [`commands`] forwards what the window asks for, and
//! [`desktop`] carries out the client's effects on the real screen.

#[cfg(target_os = "linux")]
pub mod activation;
pub mod app;
pub mod browser;
pub mod clipboard;
pub mod commands;
pub mod desktop;
pub mod drag;
pub mod event_queue;
pub mod failure;
pub mod file_manager;
pub mod global_shortcut;
pub mod keep_awake;
pub mod log_file;
pub mod main_thread;
pub mod main_window;
pub mod notification;
pub mod options;
pub mod rendering;
pub mod screen_lock;
pub mod second_start;
#[cfg(target_os = "linux")]
pub mod session_bus;
pub mod start_at_login;
pub mod tray;
pub mod web_process;
pub mod web_view;
pub mod window_frame;
