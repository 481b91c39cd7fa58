//! The wormhole endpoint over real WebSockets on a real relay: the parts of `docs/wire/wormhole.md`
//! that can break between the rules and a client. The rules themselves are tested without sockets,
//! in `wormhole::edge_tests`.

mod crowd;
mod frames;
mod killed;
mod life;
mod limits;
mod order;
pub(crate) mod person;
mod proxy;
