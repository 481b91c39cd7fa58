"""Files between stock clients that don't listen, so that every byte crosses our transit relay."""

import os

import pytest
from relay_process import Relay
from test_texts import CODES, WAIT, finish, start


@pytest.fixture
def relay(request):
    relay = Relay(transit=getattr(request, "param", {}))
    yield relay
    relay.stop()


def transfer(relay, source, target):
    """Starts both clients."""
    code = next(CODES)
    helper = f"tcp:127.0.0.1:{relay.transit_port}"
    base = ["wormhole", "--relay-url", relay.url, "--transit-helper", helper]
    receive = ["receive", "--no-listen", "--accept-file", "--output-file", str(target), code]
    return start([*base, "send", "--no-listen", "--code", code, str(source)]), start(base + receive)


def contents(folder):
    files = (path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder): path.read_bytes() for path in files}


def test_a_file_arrives(relay, tmp_path):
    data = os.urandom(5_000_000)
    (tmp_path / "sent").write_bytes(data)
    for client in transfer(relay, tmp_path / "sent", tmp_path / "received"):
        finish(client)
    assert (tmp_path / "received").read_bytes() == data
    assert relay.metric("transit_pairs_total") == 1
    assert relay.metric("transit_bytes_total") > len(data)


def test_a_folder_arrives(relay, tmp_path):
    sent = tmp_path / "sent"
    (sent / "inner").mkdir(parents=True)
    for name in ("one", "inner/two", "inner/Grüße"):
        (sent / name).write_bytes(os.urandom(300_000))
    for client in transfer(relay, sent, tmp_path / "received"):
        finish(client)
    assert contents(tmp_path / "received") == contents(sent)
    assert relay.metric("transit_bytes_total") > 900_000


@pytest.mark.parametrize("relay", [{"max_pair_bytes": 100_000}], indirect=True)
def test_a_file_over_the_limit_fails_on_both_sides(relay, tmp_path):
    (tmp_path / "sent").write_bytes(os.urandom(1_000_000))
    for client in transfer(relay, tmp_path / "sent", tmp_path / "received"):
        client.communicate(timeout=WAIT)
        assert client.returncode != 0
    assert not (tmp_path / "received").exists()
    assert 0 < relay.metric("transit_bytes_total") <= 100_000
