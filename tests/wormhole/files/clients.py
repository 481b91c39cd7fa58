"""Sealpost's command line and three other Magic Wormhole clients, behind one interface."""

import hashlib
import json
import os
import re
from abc import ABC, abstractmethod
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from network import ROUTER, TRANSIT_PORT, Command, Network, Process, wait_until

CODE = re.compile(r'(?:code is: |"code":")(\d+(?:-[a-z]+)+)[\s"]')


@dataclass
class Client(ABC):
    """A client on a host of the network. `url` is its mailbox server."""

    network: Network
    host: str
    url: str

    @abstractmethod
    def send(self, source: Path) -> Process:
        """Offers a file or folder under a code of the client's own choice."""

    @abstractmethod
    def receive(self, code: str, folder: Path) -> Process:
        """Accepts the offer into a folder."""


@dataclass
class Sealpost(Client):
    options: Command = ()
    proxy: str = ""

    def send(self, source: Path) -> Process:
        return self.run("send", "--file", source, "--relay", self.url)

    def receive(self, code: str, folder: Path) -> Process:
        return self.run("receive", code, "--to", folder, "--accept", "--relay", self.url)

    def decline(self, code: str, folder: Path) -> Process:
        return self.run("receive", code, "--to", folder, "--relay", self.url, typed="no\n")

    def run(self, *arguments: str | Path, typed: str = "") -> Process:
        program = Path(os.environ["SEALPOST_RELAY_PROGRAM"]).with_name("sealpost")
        base: Command = ["env", f"all_proxy={self.proxy}", program, "--json", "wormhole"]
        return self.network.start(self.host, [*base, *arguments, *self.options], typed)


class Python(Client):
    def send(self, source: Path) -> Process:
        return self._run("send", "--no-qr", source)

    def receive(self, code: str, folder: Path) -> Process:
        return self._run("receive", code, folder=folder, typed="y\n")

    def decline(self, code: str, folder: Path) -> Process:
        return self._run("receive", code, folder=folder, typed="n\n")

    def _run(self, *arguments: str | Path, folder: Path = Path(), typed: str = "") -> Process:
        servers = ["--relay-url", self.url, "--transit-helper", f"tcp:{ROUTER}:{TRANSIT_PORT}"]
        base = ["env", f"--chdir={folder}", "wormhole", *servers]
        return self.network.start(self.host, [*base, *arguments, "--hide-progress"], typed)


class Rust(Client):
    def send(self, source: Path) -> Process:
        return self._run("send", "--no-qr", source)

    def receive(self, code: str, folder: Path) -> Process:
        return self._run("receive", "--noconfirm", "--out-dir", folder, code)

    def _run(self, *arguments: str | Path) -> Process:
        transit = f"tcp://{ROUTER}:{TRANSIT_PORT}"
        servers = ["--rendezvous-server", self.url, "--relay-server", transit]
        return self.network.start(self.host, ["wormhole-rs", *arguments, "--no-color", *servers])


class William(Client):
    """It finds the transit relay through the network's hosts file."""

    def send(self, source: Path) -> Process:
        return self._run("send", source)

    def receive(self, code: str, folder: Path) -> Process:
        return self._run("receive", code, folder=folder)

    def _run(self, *arguments: str | Path, folder: Path = Path()) -> Process:
        base = ["env", f"--chdir={folder}", "wormhole-william", "--relay-url", self.url]
        return self.network.start(self.host, [*base, *arguments, "--hide-progress"], "y\n")


def code_of(sender: Process) -> str:
    wait_until(lambda: sender.has_exited() or CODE.search(sender.output()))
    found = CODE.search(sender.output())
    assert found, sender.output()
    return found[1]


def report(sealpost: Process, kind: str) -> Any:
    """The only JSON line of this type that Sealpost has printed."""
    (line,) = (
        one for one in map(json.loads, sealpost.output().splitlines()) if one["type"] == kind
    )
    return line


def error_of(sealpost: Process) -> str:
    """Waits until Sealpost has failed, and returns the error's code."""
    sealpost.fails()
    return str(report(sealpost, "error")["code"])


def random_file(path: Path, size: int) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(os.urandom(size))
    return path


def digests(root: Path) -> dict[Path, str | None]:
    """The SHA-256 of each file at or under `root`, and `None` for each folder."""
    return {
        path.relative_to(root): hashlib.sha256(path.read_bytes()).hexdigest()
        if path.is_file()
        else None
        for path in [root, *root.rglob("*")]
    }


def start_transfer(
    sender: Client, recipient: Client, source: Path, folder: Path
) -> tuple[Process, Process]:
    sending = sender.send(source)
    return sending, recipient.receive(code_of(sending), folder)


def transfer(
    sender: Client, recipient: Client, source: Path, folder: Path
) -> tuple[Process, Process]:
    """Asserts that both sides succeed, and that `folder` then holds an exact copy and no more."""
    sending, receiving = start_transfer(sender, recipient, source, folder)
    receiving.succeeds()
    sending.succeeds()
    assert os.listdir(folder) == [source.name]
    assert digests(folder / source.name) == digests(source)
    return sending, receiving
