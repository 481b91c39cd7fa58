"""Sealpost with a peer that knows the code, but breaks the protocol's rules."""

import hashlib
import io
import json
import os
import select
import socket
import stat
import zipfile
from contextlib import ExitStack

import pytest
from clients import code_of, error_of
from network import ROUTER, wait_until
from scripted_peer import ScriptedPeer, direct_hint

slow = pytest.mark.slow

CODE = "7-guitarist-revenge"
DATA = b"0123456789"
FILE = stat.S_IFREG | 0o644


def file_offer(name="file", size=None):
    return {"file": {"filename": name, "filesize": len(DATA) if size is None else size}}


def folder_offer(archive, **fields):
    honest = {"dirname": "folder", "zipsize": len(archive), "numbytes": len(DATA), "numfiles": 1}
    return {"directory": {"mode": "zipfile/deflated", **honest, **fields}}


def zipped(*entries):
    """An entry is a name, a Unix mode and contents."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, mode, data in entries:
            entry = zipfile.ZipInfo(name)
            entry.external_attr = mode << 16
            archive.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return buffer.getvalue()


@pytest.fixture
def offer(relay, left, target):
    """A function that makes an offer to Sealpost, and returns both sides."""

    def make(offered, hints=()):
        peer = ScriptedPeer(relay.url, CODE)
        receiving = left.receive(CODE, target)
        peer.agree_on_key()
        peer.send_hints(*hints)
        peer.send(offer=offered)
        return peer, receiving

    return make


@pytest.fixture
def deliver(offer):
    """A function that also sends the data, and returns Sealpost once it has exited."""

    def send(offered, data, hints=()):
        peer, receiving = offer(offered, hints)
        records = peer.connect_as_sender()
        records.send(data)
        wait_until(receiving.has_exited)
        records.close()
        return receiving

    return send


def saved_files(target):
    """Asserts that there is nothing beside the target, and no link or executable in it."""
    assert os.listdir(target.parent) == [target.name]
    modes = {path: path.lstat().st_mode for path in target.rglob("*")}
    files = [path for path, mode in modes.items() if not stat.S_ISDIR(mode)]
    assert all(modes[path] & ~0o666 == stat.S_IFREG for path in files), modes
    return files


def assert_damaged(receiving, target):
    assert error_of(receiving) == "transit-damaged"
    assert list(target.parent.rglob("*")) == [target]


def test_digest_is_acknowledged_once_the_file_is_saved(offer, target):
    peer, receiving = offer(file_offer())
    records = peer.connect_as_sender()
    records.send(DATA)
    assert json.loads(records.receive()) == {
        "ack": "ok",
        "sha256": hashlib.sha256(DATA).hexdigest(),
    }
    assert (target / "file").read_bytes() == DATA
    records.close()
    receiving.succeeds()


@pytest.mark.parametrize(
    "ack, error",
    [
        pytest.param({"ack": "ok", "sha256": "00" * 32}, "digest-wrong", id="wrong digest"),
        pytest.param(None, "transit-broken", id="none", marks=slow),
    ],
)
def test_sender_fails_without_the_right_digest(relay, left, source, ack, error):
    sending = left.send(source)
    peer = ScriptedPeer(relay.url, code_of(sending))
    peer.agree_on_key()
    peer.send_hints()
    records = peer.accept()
    records.receive_file(source.stat().st_size)
    if ack:
        records.send(json.dumps(ack).encode())
    records.close()
    assert error_of(sending) == error
    assert "wormhole_received" not in sending.output()


BAD_RECORDS = {
    "altered": lambda seal: seal(DATA)[:-8] + bytes(8),
    "replayed": lambda seal: seal(DATA[:5]) * 2,
    "swapped": lambda seal: b"".join(reversed([seal(DATA[:5]), seal(DATA[5:])])),
    "more than offered": lambda seal: seal(DATA + b"!"),
    "4 GiB long": lambda seal: b"\xff" * 64,
}


@pytest.mark.parametrize("case", BAD_RECORDS)
def test_bad_record_leaves_no_file(offer, target, case):
    peer, receiving = offer(file_offer())
    records = peer.connect_as_sender()
    records.socket.sendall(BAD_RECORDS[case](records.seal))
    assert_damaged(receiving, target)
    assert peer.expect("error")


@pytest.mark.parametrize("name", ["../outside", "{parent}/outside", "..", "a\\..\\b\x1b[2J\0"])
def test_offered_name_stays_in_the_target(deliver, target, name):
    deliver(file_offer(name.format(parent=target.parent)), DATA).succeeds()
    (saved,) = saved_files(target)
    assert saved.parent == target and saved.name.isprintable()
    assert saved.read_bytes() == DATA


def test_existing_file_is_not_replaced(deliver, target):
    (target / "file").write_bytes(b"mine")
    deliver(file_offer(), DATA).succeeds()
    assert {path.name: path.read_bytes() for path in saved_files(target)} == {
        "file": b"mine",
        "file (2)": DATA,
    }


@pytest.mark.parametrize("name", ["../../outside", "a/../../../outside", "{parent}/outside"])
def test_zip_entry_outside_the_folder_leaves_no_file(deliver, target, name):
    archive = zipped((name.format(parent=target.parent), FILE, DATA))
    assert_damaged(deliver(folder_offer(archive), archive), target)


BAD_ARCHIVES = {
    "more bytes than offered": zipped(("zeros", FILE, bytes(10_000_000))),
    "more files than offered": zipped(("one", FILE, DATA), ("two", FILE, b"")),
    "truncated": zipped(("one", FILE, DATA))[:-30],
}


@pytest.mark.parametrize("case", BAD_ARCHIVES)
def test_bad_zip_leaves_no_file(deliver, target, case):
    archive = BAD_ARCHIVES[case]
    assert_damaged(deliver(folder_offer(archive), archive), target)


def test_zip_creates_no_link_and_no_executable(deliver, target):
    archive = zipped(("link", stat.S_IFLNK | 0o777, b".."), ("run", stat.S_IFREG | 0o4755, DATA))
    deliver(folder_offer(archive, numfiles=2, numbytes=len(DATA) + 2), archive).succeeds()
    assert target / "folder/run" in saved_files(target)


BAD_OFFERS = {
    "huge file": (file_offer(size=2**63), "offer-too-large"),
    "negative size": (file_offer(size=-1), "code-unusable-here"),
    "too many files": (folder_offer(DATA, numfiles=10**9), "offer-too-large"),
    "unknown archive": (folder_offer(DATA, mode="tar"), "code-unusable-here"),
}


@pytest.mark.parametrize("case", BAD_OFFERS)
def test_bad_offer_is_refused(offer, target, case):
    offered, error = BAD_OFFERS[case]
    peer, receiving = offer(offered)
    assert error_of(receiving) == error
    assert peer.expect("error")
    assert os.listdir(target) == []


@slow
def test_malformed_hints_are_skipped_and_few_are_tried(deliver):
    malformed = [7, {"type": "unknown"}, direct_hint(None, 1), direct_hint(ROUTER, 70_000)]
    with ExitStack() as stack:
        listeners = [stack.enter_context(socket.create_server((ROUTER, 0))) for _ in range(100)]
        hints = [direct_hint(*listener.getsockname()) for listener in listeners]
        deliver(file_offer(), DATA, malformed + hints).succeeds()
        assert 0 < len(select.select(listeners, [], [], 0)[0]) <= 32
