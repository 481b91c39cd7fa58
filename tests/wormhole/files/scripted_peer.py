"""One side of a file transfer, whose every message a test chooses.

Its keys and handshakes come from the Python client's library, so that it shares no mistake with
Sealpost. It connects through the transit relay.
"""

import itertools
import json
import os
import socket
from typing import Any

import websocket
from nacl.secret import SecretBox
from network import ROUTER, TIMEOUT, TRANSIT_PORT
from spake2 import SPAKE2_Symmetric
from wormhole import transit
from wormhole._key import decrypt_data, derive_key, derive_phase_key, encrypt_data

APP_ID = "lothar.com/wormhole/text-or-file-xfer"
ABILITIES = [{"type": "direct-tcp-v1"}, {"type": "relay-v1"}]


def direct_hint(host: object, port: object) -> dict[str, object]:
    return {"type": "direct-tcp-v1", "hostname": host, "port": port, "priority": 0.0}


RELAY_HINT = {"type": "relay-v1", "hints": [direct_hint(ROUTER, TRANSIT_PORT)]}


class Records:
    """A transit connection, after its handshake."""

    def __init__(self, key: bytes, is_sender: bool) -> None:
        self.socket = socket.create_connection((ROUTER, TRANSIT_PORT), TIMEOUT)
        self.reader = self.socket.makefile("rb")
        self.socket.sendall(transit.build_sided_relay_handshake(key, os.urandom(8).hex()))
        assert self.reader.readline() == b"ok\n"
        sender = (transit.build_sender_handshake(key) + b"go\n", b"transit_record_sender_key")
        receiver = (transit.build_receiver_handshake(key), b"transit_record_receiver_key")
        handshake, purpose = sender if is_sender else receiver
        their_handshake, their_purpose = receiver if is_sender else sender
        self.socket.sendall(handshake)
        assert self.reader.read(len(their_handshake)) == their_handshake
        self.box = SecretBox(derive_key(key, purpose))
        self.their_box = SecretBox(derive_key(key, their_purpose))
        self.nonces = itertools.count()

    def seal(self, data: bytes) -> bytes:
        """Returns the next record, with its length."""
        sealed = bytes(self.box.encrypt(data, next(self.nonces).to_bytes(SecretBox.NONCE_SIZE)))
        return len(sealed).to_bytes(4) + sealed

    def send(self, data: bytes) -> None:
        self.socket.sendall(self.seal(data))

    def receive(self) -> bytes:
        length = int.from_bytes(self.reader.read(4))
        return bytes(self.their_box.decrypt(self.reader.read(length)))

    def receive_file(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            data += self.receive()
        return data

    def close(self) -> None:
        self.reader.close()
        self.socket.close()


class ScriptedPeer:
    """Opens the mailbox of a code. Call `agree_on_key` once the other side has been started."""

    def __init__(self, url: str, code: str) -> None:
        self.socket = websocket.create_connection(url, timeout=TIMEOUT)
        self.side = os.urandom(5).hex()
        self.bodies: dict[str, bytes] = {}
        self.phases, self.their_phases = itertools.count(), itertools.count()
        self.messages: dict[str, Any] = {}
        self._command("bind", appid=APP_ID, side=self.side)
        self._command("claim", nameplate=code.split("-")[0])
        self._command("open", mailbox=self._frame("claimed")["mailbox"])
        self.pake = SPAKE2_Symmetric(code.encode(), idSymmetric=APP_ID.encode())
        body = json.dumps({"pake_v1": self.pake.start().hex()})
        self._command("add", phase="pake", body=body.encode().hex())

    def agree_on_key(self) -> None:
        self.key = self.pake.finish(bytes.fromhex(json.loads(self._body("pake"))["pake_v1"]))
        self._add("version", {"app_versions": {}})

    def send(self, **message: object) -> None:
        self._add(str(next(self.phases)), message)

    def send_hints(self, *hints: object) -> None:
        """Offers the transit relay, and these hints after it."""
        self.send(transit={"abilities-v1": ABILITIES, "hints-v1": [RELAY_HINT, *hints]})

    def expect(self, kind: str) -> Any:
        """Returns the other side's message of this kind, such as `offer`."""
        while kind not in self.messages:
            assert "error" not in self.messages, self.messages
            phase = str(next(self.their_phases))
            body = self._body(phase)
            key = derive_phase_key(self.key, self.their_side, phase)
            self.messages |= json.loads(decrypt_data(key, body))
        return self.messages[kind]

    def connect_as_sender(self) -> Records:
        assert self.expect("answer") == {"file_ack": "ok"}
        return Records(self._transit_key(), is_sender=True)

    def accept(self) -> Records:
        self.expect("offer")
        self.send(answer={"file_ack": "ok"})
        return Records(self._transit_key(), is_sender=False)

    def _transit_key(self) -> bytes:
        return bytes(derive_key(self.key, f"{APP_ID}/transit-key".encode()))

    def _add(self, phase: str, message: object) -> None:
        key = derive_phase_key(self.key, self.side, phase)
        self._command(
            "add", phase=phase, body=encrypt_data(key, json.dumps(message).encode()).hex()
        )

    def _body(self, phase: str) -> bytes:
        while phase not in self.bodies:
            message = self._frame("message")
            if message["side"] != self.side:
                self.their_side = message["side"]
                self.bodies[message["phase"]] = bytes.fromhex(message["body"])
        return self.bodies[phase]

    def _command(self, kind: str, **fields: str) -> None:
        self.socket.send(json.dumps({"type": kind, **fields}))

    def _frame(self, kind: str) -> Any:
        while (frame := json.loads(self.socket.recv()))["type"] != kind:
            assert frame["type"] != "error", frame
        return frame
