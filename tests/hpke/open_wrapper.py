"""Opens a wrapper as docs/wire/wrapper.md describes it, without any of Sealpost's code.

Reads a JSON object of hex strings: `seed`, `recipient`, `author`, `blob` and, for a split wrapper,
`encapsulation`. Writes the envelope to standard output.
"""

import hashlib
import hmac
import io
import json
import sys

from cryptography.hazmat.primitives import hpke
from cryptography.hazmat.primitives.asymmetric import mlkem, x25519
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

SUITE = hpke.Suite(hpke.KEM.MLKEM768_X25519, hpke.KDF.HKDF_SHA256, hpke.AEAD.CHACHA20_POLY1305)


def expand(seed: bytes) -> tuple[hpke.MLKEM768X25519PrivateKey, bytes]:
    """Returns the private key and the prekey's id."""
    expanded = hashlib.shake_256(seed).digest(96)
    lattice = mlkem.MLKEM768PrivateKey.from_seed_bytes(expanded[:64])
    curve = x25519.X25519PrivateKey.from_private_bytes(expanded[64:])
    prekey = lattice.public_key().public_bytes_raw() + curve.public_key().public_bytes_raw()
    prekey_id = hashlib.sha256(b"sealpost prekey id v1\0" + prekey).digest()
    return hpke.MLKEM768X25519PrivateKey(lattice, curve), prekey_id


def read_varint(stream: io.BytesIO) -> int:
    (byte,) = stream.read(1)
    return byte if byte < 0x80 else byte - 0x80 + (read_varint(stream) << 7)


def read_fields(blob: bytes) -> dict[int, bytes]:
    """Checks the version, and returns the other protobuf fields by number."""
    stream = io.BytesIO(blob)
    assert (read_varint(stream), read_varint(stream)) == (7 << 3, 21328)
    fields = {}
    while stream.tell() < len(blob):
        number, wire_type = divmod(read_varint(stream), 8)
        length = read_varint(stream)
        fields[number] = stream.read(length)
        assert (wire_type, len(fields[number])) == (2, length)
    return fields


def open_wrapper(
    seed: bytes, recipient: bytes, author: bytes, blob: bytes, encapsulation: bytes = b""
) -> bytes:
    fields = read_fields(blob)
    if encapsulation:
        assert list(fields) == [10, 12, 13] and encapsulation[:16] == fields[10]
        sealed = encapsulation[16:]
    else:
        assert list(fields) == [10, 11, 12, 13]
        sealed = fields[11]
    key, prekey_id = expand(seed)
    assert fields[10] == hmac.digest(prekey_id, hashlib.sha256(sealed).digest(), "sha256")[:16]
    content_key = SUITE.decrypt(sealed, key, b"sealpost wrapper v1\0" + recipient + author)
    return ChaCha20Poly1305(content_key).decrypt(fields[12], fields[13], None)


if __name__ == "__main__":
    inputs = {name: bytes.fromhex(value) for name, value in json.load(sys.stdin).items()}
    sys.stdout.buffer.write(open_wrapper(**inputs))
