//! The program of the desktop app. Everything is in the library, where it can be tested.

// Without this a console window opens behind the app.
#![cfg_attr(not(debug_assertions), windows_subsystem = "windows")]

use sealpost_app::options::Options;

fn main() {
    let options = Options::read(std::env::args_os()).unwrap_or_else(|error| error.exit());
    sealpost_app::app::run(options);
}
