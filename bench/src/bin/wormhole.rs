//! Compares the relay's wormhole endpoint with the Python mailbox server.

fn main() -> anyhow::Result<()> {
    sealpost_bench::wormhole::run()
}
