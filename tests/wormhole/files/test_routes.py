"""Files between Sealpost and real clients. The router's and the relay's counters show the route."""

import itertools
import select
import socket
from urllib.parse import quote

import pytest
from clients import (
    Python,
    Rust,
    Sealpost,
    William,
    code_of,
    digests,
    random_file,
    report,
    transfer,
)
from network import PROXY_PORT, ROUTER, TRANSIT_PORT
from scripted_peer import ScriptedPeer, direct_hint

slow = pytest.mark.slow

# Even an empty file takes this much, for the handshakes and the acknowledgement.
OVERHEAD_BYTES = 200
FILE_SIZES = {"empty": 0, "file": 3_000_001, "100MB": 100_000_000}

GATE = [
    (Sealpost, Python, "folder", "direct"),
    (Python, Sealpost, "folder", "relayed"),
    (Sealpost, Python, "empty", "relayed"),
    (Python, Sealpost, "empty", "direct"),
]


def cases(other, kinds):
    pairs = dict.fromkeys([(Sealpost, other), (other, Sealpost)])
    for pair, kind, route in itertools.product(pairs, kinds, ["direct", "relayed"]):
        case = (*pair, kind, route)
        yield pytest.param(*case, marks=() if case in GATE else slow)


def make_source(kind, path):
    """Returns how many bytes of it can't be compressed."""
    if kind != "folder":
        return random_file(path, FILE_SIZES[kind]).stat().st_size
    sizes = {"one": 300_000, "empty": 0, "inner/Grüße ☂.txt": 1, "inner/deep/two": 1_200_000}
    for name, size in sizes.items():
        random_file(path / name, size)
    (path / "compressible").write_bytes(bytes(2_000_000))
    (path / "empty folder").mkdir()
    return sum(sizes.values())


@pytest.mark.parametrize(
    "sender, recipient, kind, route",
    [
        *cases(Python, ["empty", "100MB", "folder"]),
        *cases(Rust, ["empty", "file"]),
        *cases(William, ["empty", "file"]),
        *cases(Sealpost, ["folder"]),
    ],
)
def test_files_arrive_by_the_expected_route(network, relay, target, sender, recipient, kind, route):
    source = target.with_name("Grüße 1")
    size = make_source(kind, source)
    if route == "relayed":
        network.block_connections_to("left", "right")
    else:
        network.block_transit_relay()
    sending, receiving = transfer(
        sender(network, "left", relay.url), recipient(network, "right", relay.url), source, target
    )
    counts = {"direct": network.direct_bytes(), "relayed": relay.metric("transit_bytes_total")}
    assert counts.pop(route) > size + OVERHEAD_BYTES
    assert list(counts.values()) == [0]
    ours = sending if sender is Sealpost else receiving
    assert report(ours, "wormhole_connected")["direct"] == (route == "direct")


@pytest.mark.parametrize("behind_nat", ["left", "right"])
def test_direct_route_wins_if_one_side_is_reachable(
    network, left, right, source, target, behind_nat
):
    network.block_connections_to(behind_nat)
    transfer(left, right, source, target)
    assert network.direct_bytes() > source.stat().st_size


@slow
@pytest.mark.parametrize(
    "sender, recipient", [(Sealpost, Python), (Python, Sealpost), (Sealpost, Sealpost)]
)
def test_stock_servers_carry_a_file(network, source, target, sender, recipient):
    for server, port in [("wormhole-mailbox", 4000), ("transitrelay", TRANSIT_PORT)]:
        network.serve(port, ["twist", server, "--port", f"tcp:{port}:interface={ROUTER}"])
    network.block_connections_to("left", "right")

    def client(kind, host):
        options = {"options": ["--transit", f"{ROUTER}:{TRANSIT_PORT}"]} if kind is Sealpost else {}
        return kind(network, host, f"ws://{ROUTER}:4000/v1", **options)

    transfer(client(sender, "left"), client(recipient, "right"), source, target)
    assert network.direct_bytes() == 0


@pytest.mark.parametrize(
    "recipient", [Python, *(pytest.param(other, marks=slow) for other in [Rust, William])]
)
def test_port_of_the_senders_own_relay_is_enough(network, left, source, target, recipient):
    network.block_connections_to("left", "right")
    network.refuse_transit_relay("left")
    network.allow_connections_to("left", 7703)
    sending = left.run("send", "--file", source)
    other = recipient(network, "right", "ws://10.77.1.2:7703/v1")
    other.receive(code_of(sending), target).succeeds()
    sending.succeeds()
    assert digests(target / source.name) == digests(source)


@slow
def test_link_names_the_server(network, relay, left, source, target):
    sending = Python(network, "right", relay.url).send(source)
    link = f"wormhole-transfer:{code_of(sending)}?rendezvous={quote(relay.url, safe='')}"
    left.run("receive", link, "--to", target, "--accept").succeeds()
    sending.succeeds()
    assert digests(target / source.name) == digests(source)


@pytest.fixture(params=["http", pytest.param("socks5", marks=slow)])
def proxied(request, network, relay, tmp_path):
    """Sealpost with a proxy, on a host that could reach everything without it."""
    config = tmp_path / "tinyproxy.conf"
    config.write_text(f"Listen {ROUTER}\nPort {PROXY_PORT}\n")
    commands = {
        "http": ["tinyproxy", "-d", "-c", config],
        "socks5": ["microsocks", "-i", ROUTER, "-p", str(PROXY_PORT)],
    }
    network.serve(PROXY_PORT, commands[request.param])
    return Sealpost(network, "left", relay.url, proxy=f"{request.param}://{ROUTER}:{PROXY_PORT}")


@slow
@pytest.mark.parametrize("is_sender", [True, False])
def test_proxy_carries_every_packet(network, relay, proxied, source, target, is_sender):
    other = Python(network, "right", relay.url)
    transfer(*((proxied, other) if is_sender else (other, proxied)), source, target)
    assert relay.metric("transit_bytes_total") > source.stat().st_size
    assert network.direct_bytes() == network.unproxied_bytes() == 0


def test_proxy_user_offers_and_tries_no_direct_connection(network, relay, proxied, source):
    with socket.create_server((ROUTER, 0)) as listener:
        peer = ScriptedPeer(relay.url, code_of(proxied.send(source)))
        peer.agree_on_key()
        assert [hint["type"] for hint in peer.expect("transit")["hints-v1"]] == ["relay-v1"]
        assert network.listening_sockets("left") == []
        peer.send_hints(direct_hint(*listener.getsockname()))
        assert peer.accept().receive_file(source.stat().st_size) == source.read_bytes()
        assert not select.select([listener], [], [], 0)[0], "the direct hint was tried"
    assert network.unproxied_bytes() == 0


def test_without_a_proxy_the_own_address_is_offered(network, relay, left, source):
    peer = ScriptedPeer(relay.url, code_of(left.send(source)))
    peer.agree_on_key()
    assert "10.77.1.2" in [hint.get("hostname") for hint in peer.expect("transit")["hints-v1"]]
    assert network.listening_sockets("left") != []
    assert network.unproxied_bytes() > 0
