"""Transfers between real programs that fail. Each side reports why, and no file is left."""

import os
import signal
import subprocess

import pytest
from clients import Python, code_of, error_of, random_file, report, start_transfer, transfer
from network import wait_until

slow = pytest.mark.slow
with_a_relay_that_disconnects = pytest.mark.parametrize(
    "relay", [{"max_pair_bytes": 1_500_000}], indirect=True
)


@pytest.fixture
def python(network, relay):
    return Python(network, "right", relay.url)


@pytest.fixture
def shrink_disk(target):
    """Puts the target on a disk of its own, and returns a function that shrinks it to 2 MiB."""
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=10g", "tmpfs", target], check=True)
    remount = ["mount", "--options-mode=ignore", "-o", "remount,size=2m", target]
    yield lambda: subprocess.run(remount, check=True)
    subprocess.run(["umount", "--lazy", target], check=True)


def stalled_transfer(sender, recipient, target):
    """Starts a transfer that exceeds the sockets' buffers, and holds it after its first part."""
    network, passed = sender.network, 1_500_000
    network.block_transit_relay()
    network.stall_after(passed)
    source = random_file(target.with_name("large"), 40_000_000)
    sides = start_transfer(sender, recipient, source, target)
    wait_until(lambda: network.direct_bytes() > passed)
    return sides


def test_refusal_is_reported_on_both_sides(network, relay, left, right, source, target):
    sending = left.send(source)
    receiving = right.decline(code_of(sending), target)
    assert (error_of(sending), error_of(receiving)) == ("files-declined", "files-not-accepted")
    offer = report(receiving, "wormhole_offer")
    assert (offer["name"], offer["bytes"]) == (source.name, source.stat().st_size)
    assert network.direct_bytes() == relay.metric("transit_bytes_total") == 0
    assert os.listdir(target) == []


@slow
def test_refusal_by_python_is_reported(left, python, source, target):
    sending = left.send(source)
    python.decline(code_of(sending), target).fails()
    assert error_of(sending) == "files-declined"


@slow
def test_refusal_reaches_python(left, python, source, target):
    sending = python.send(source)
    assert error_of(left.decline(code_of(sending), target)) == "files-not-accepted"
    assert "transfer rejected" in sending.fails()


@with_a_relay_that_disconnects
def test_broken_connection_is_reported_on_both_sides(network, left, right, source, target):
    network.block_connections_to("left", "right")
    for side in start_transfer(left, right, source, target):
        assert error_of(side) == "transit-broken"
    assert os.listdir(target) == []


@slow
def test_killed_python_sender_is_a_broken_connection(network, left, python, target):
    sending, receiving = stalled_transfer(python, left, target)
    sending.kill()
    network.resume()
    assert error_of(receiving) == "transit-broken"
    assert os.listdir(target) == []


@slow
def test_killed_recipient_leaves_only_what_the_next_one_removes(
    network, left, right, source, target
):
    sending, receiving = stalled_transfer(left, right, target)
    receiving.kill()
    network.resume()
    assert error_of(sending) == "transit-broken"
    assert {name.split("-")[0] for name in os.listdir(target)} == {".sealpost"}
    transfer(left, right, source, target)


@slow
@pytest.mark.parametrize("is_sender", [True, False])
def test_ctrl_c_ends_both_sides(network, left, right, target, is_sender):
    sides = stalled_transfer(left, right, target)
    interrupted, other = sides if is_sender else reversed(sides)
    interrupted.child.send_signal(signal.SIGINT)
    assert (error_of(interrupted), error_of(other)) == (
        "wormhole-cancelled",
        "other-side-cancelled",
    )
    assert os.listdir(target) == []


@slow
def test_missing_route_is_reported_on_both_sides(network, left, right, source, target):
    network.block_connections_to("left", "right")
    network.block_transit_relay()
    for side in start_transfer(left, right, source, target):
        assert error_of(side) == "transit-unreachable"
    assert os.listdir(target) == []


def test_small_disk_is_reported_before_the_transfer(
    network, left, right, source, target, shrink_disk
):
    shrink_disk()
    sending, receiving = start_transfer(left, right, source, target)
    assert (error_of(sending), error_of(receiving)) == ("receiver-full", "save-disk-full")
    assert network.direct_bytes() == 0
    assert os.listdir(target) == []


def test_disk_that_fills_up_is_reported_on_both_sides(network, left, right, target, shrink_disk):
    sending, receiving = stalled_transfer(left, right, target)
    shrink_disk()
    network.resume()
    assert (error_of(sending), error_of(receiving)) == ("receiver-full", "save-disk-full")
    assert os.listdir(target) == []


@slow
def test_full_disk_reaches_python(left, python, source, target, shrink_disk):
    shrink_disk()
    sending, receiving = start_transfer(python, left, source, target)
    assert error_of(receiving) == "save-disk-full"
    assert "disk full" in sending.fails()
