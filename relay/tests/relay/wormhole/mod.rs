//! The wormhole door over real WebSockets at a real relay: what of the specification "Mailbox
//! server over WebSocket" can break on the way between the rules and a client. The rules
//! themselves are tested on values, in `wormhole::edge_tests`.

mod crowd;
mod frames;
mod killed;
mod life;
mod limits;
mod order;
mod person;
mod proxy;
