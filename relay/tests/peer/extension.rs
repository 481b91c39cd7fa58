//! A client of the extension session, built on the Noise library alone.

use sealpost_protocol::access::{AccessToken, DeliveryToken, InboxProof, MemberToken};
use sealpost_protocol::extension::{Request, Response};
use sealpost_protocol::key::{NoisePublic, NoiseSecret};

use super::Reachable;
use super::raw_client::RawClient;

pub(crate) const EXTENSION_PREFIX: &[u8] = b"SPX\x00\x01";

pub(crate) struct Extension {
    pub(crate) raw: RawClient,
    relay: NoisePublic,
}

impl Extension {
    pub(crate) async fn open(relay: &impl Reachable) -> Self {
        Self {
            raw: RawClient::push_with(relay, EXTENSION_PREFIX).await,
            relay: *relay.address().public_key(),
        }
    }

    pub(crate) async fn send_bytes(&mut self, request: &[u8]) -> Response {
        self.raw.send(request).await.unwrap();
        Response::decode(&self.raw.read().await.unwrap()).unwrap()
    }

    pub(crate) async fn send(&mut self, request: Request) -> Response {
        self.send_bytes(&request.encode()).await
    }

    /// Registers `keys`, of which the first is the holder's.
    pub(crate) async fn set_group(
        &mut self,
        token: &AccessToken,
        member_token: &MemberToken,
        keys: &[NoisePublic],
    ) -> Response {
        let request = Request::SetGroup {
            token: token.clone(),
            holder: keys[0],
            member_token: member_token.hash(),
            keys: keys[1..].to_vec(),
        };
        self.send(request).await
    }

    pub(crate) async fn add_key(&mut self, token: &MemberToken, key: NoisePublic) -> Response {
        let (token, keys) = (token.clone(), vec![key]);
        self.send(Request::AddKeys { token, keys }).await
    }

    pub(crate) fn proof(&self, inbox: &NoiseSecret) -> InboxProof {
        InboxProof::new(inbox, &self.relay, &self.raw.handshake_hash).unwrap()
    }

    pub(crate) async fn allow(
        &mut self,
        inbox: &NoiseSecret,
        tokens: &[&DeliveryToken],
    ) -> Response {
        let request = Request::SetDeliveryTokens {
            inbox: inbox.public(),
            proof: self.proof(inbox),
            tokens: tokens.iter().map(|token| token.hash()).collect(),
        };
        self.send(request).await
    }

    pub(crate) async fn push(
        &mut self,
        recipient: NoisePublic,
        envelope: &[u8],
        token: Option<&DeliveryToken>,
    ) -> Response {
        let request = Request::Push {
            recipient,
            envelope: envelope.to_vec(),
            delivery_token: token.cloned(),
            member_token: None,
        };
        self.send(request).await
    }
}
