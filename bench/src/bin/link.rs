//! Compares the relay's phone mailboxes with etcd.

fn main() -> anyhow::Result<()> {
    sealpost_bench::link::run()
}
