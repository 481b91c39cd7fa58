//! Measures the relay with 10,000 idle devices and with a full store.

use std::process::ExitCode;

fn main() -> ExitCode {
    match sealpost_bench::idle::run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // A failure to write to stderr can't be reported.
            let _ = std::io::Write::write_fmt(
                &mut std::io::stderr().lock(),
                format_args!("bench-idle: {error:#}\n"),
            );
            ExitCode::FAILURE
        }
    }
}
