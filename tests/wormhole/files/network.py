"""The hosts, firewall and processes of the network that `scripts/wormhole-network` makes."""

import json
import os
import socket
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path

ROUTER = "10.77.0.1"
TRANSIT_PORT = 4001
PROXY_PORT = 1080
# In seconds. Sealpost itself looks for a route for one minute.
TIMEOUT = 90

Command = Sequence[str | Path]

FIREWALL = f"""
table inet test {{
    counter direct {{}}
    counter unproxied {{}}
    chain prerouting {{
        type filter hook prerouting priority 0
        ip daddr {ROUTER} tcp dport {PROXY_PORT} accept
        iifname to-left meta l4proto {{ tcp, udp }} counter name unproxied
    }}
    chain stall {{}}
    chain forward {{
        type filter hook forward priority 0
        counter name direct
        jump stall
    }}
}}
"""


def wait_until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.02)


def nft(commands: str) -> None:
    subprocess.run(["nft", "--file", "-"], input=commands, text=True, check=True)


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((ROUTER, port)) == 0


class Process:
    """A program with a home of its own. Both of its outputs go to one file."""

    def __init__(self, command: Command, home: Path, typed: str) -> None:
        home.mkdir()
        self.log = home / "output"
        (home / "input").write_text(typed)
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(home),
            "LANG": "C.UTF-8",
            "PYTHONDONTWRITEBYTECODE": "1",
            "SEALPOST_DISCOVERY": "off",
        }
        with self.log.open("ab") as log, (home / "input").open() as stdin:
            self.child = subprocess.Popen(
                command, cwd=home, env=environment, stdin=stdin, stdout=log, stderr=log
            )

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def has_exited(self) -> bool:
        return self.child.poll() is not None

    def succeeds(self) -> None:
        assert self.child.wait(TIMEOUT) == 0, self.output()

    def fails(self) -> str:
        """Waits for it to exit with an error, and returns its output."""
        assert self.child.wait(TIMEOUT) > 0, self.output()
        return self.output()

    def kill(self) -> None:
        self.child.kill()
        self.child.wait()


class Network:
    """One test's use of the network. At first, the hosts can reach each other."""

    def __init__(self, folder: Path) -> None:
        interfaces = {name for _, name in socket.if_nameindex()}
        assert {"to-left", "to-right"} <= interfaces, "run this under scripts/wormhole-network"
        self.folder = folder
        self.processes: list[Process] = []
        nft(FIREWALL)

    def start(self, host: str | None, command: Command, typed: str = "") -> Process:
        """Starts a program on a host, or else on the router, with `typed` as its input."""
        enter = ["nsenter", f"--net=/run/netns/{host}"] if host else []
        process = Process([*enter, *command], self.folder / str(len(self.processes)), typed)
        self.processes.append(process)
        return process

    def serve(self, port: int, command: Command) -> Process:
        """Starts a server on the router, and waits until it listens."""
        server = self.start(None, command)
        wait_until(lambda: is_listening(port))
        return server

    def block_connections_to(self, *hosts: str) -> None:
        """Silently drops the other host's attempts to connect, as a NAT does."""
        for host in hosts:
            nft(f"insert rule inet test forward oifname to-{host} tcp flags syn / syn,ack drop")

    def allow_connections_to(self, host: str, port: int) -> None:
        """Makes an exception to `block_connections_to`."""
        nft(f"insert rule inet test forward oifname to-{host} tcp dport {port} accept")

    def block_transit_relay(self) -> None:
        """Lets clients connect to it, as wormhole-william requires, but drops their requests."""
        nft(f"add rule inet test prerouting tcp dport {TRANSIT_PORT} tcp flags psh drop")

    def refuse_transit_relay(self, host: str) -> None:
        """Resets a host's connections to it, so that the host has nothing left to retransmit."""
        match = f"iifname to-{host} tcp dport {TRANSIT_PORT}"
        nft(f"add rule inet test prerouting {match} reject with tcp reset")

    def listening_sockets(self, host: str) -> list[str]:
        listing = self.start(host, ["ss", "--no-header", "--numeric", "--tcp", "--listening"])
        listing.succeeds()
        return listing.output().splitlines()

    def stall_after(self, count: int) -> None:
        """Drops the packets between the hosts after so many bytes, until `resume` is called."""
        nft(f"add rule inet test stall quota over {count} bytes drop")

    def resume(self) -> None:
        nft("flush chain inet test stall")

    def direct_bytes(self) -> int:
        """The bytes that went from one host to the other."""
        return self._counter("direct")

    def unproxied_bytes(self) -> int:
        """The bytes that the left host sent to anything but the proxy."""
        return self._counter("unproxied")

    def _counter(self, name: str) -> int:
        listing = subprocess.check_output(["nft", "--json", f"list counter inet test {name}"])
        return int(json.loads(listing)["nftables"][-1]["counter"]["bytes"])

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            # pytest shows this if the test has failed.
            print(process.child.args, process.output()[-2000:], sep="\n")
        nft("delete table inet test")
