"""Fixtures for the tests of files by code, which run under `scripts/wormhole-network`."""

import pytest
from clients import Sealpost, random_file
from network import ROUTER, TRANSIT_PORT, Network
from relay_process import Relay


@pytest.fixture
def network(tmp_path_factory):
    network = Network(tmp_path_factory.mktemp("homes"))
    yield network
    network.close()


@pytest.fixture
def relay(request, network):
    """Our mailbox server and transit relay. The parameter has further transit settings."""
    transit = {"bytes_per_second": 1_000_000_000, **getattr(request, "param", {})}
    relay = Relay(transit=transit, host=ROUTER, transit_port=TRANSIT_PORT)
    yield relay
    relay.stop()


@pytest.fixture
def left(network, relay):
    return Sealpost(network, "left", relay.url)


@pytest.fixture
def right(network, relay):
    return Sealpost(network, "right", relay.url)


@pytest.fixture
def source(tmp_path):
    """A file that takes several records, and ends within one."""
    return random_file(tmp_path / "Grüße 1.bin", 3_000_001)


@pytest.fixture
def target(tmp_path):
    (tmp_path / "target").mkdir()
    return tmp_path / "target"
