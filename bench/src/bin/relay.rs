//! Compares the relay with other durable queues.

fn main() -> anyhow::Result<()> {
    sealpost_bench::queue::run()
}
