"""Clients: kept connections to a service, served by one loop that costs little itself.

The requests are bytes made beforehand, and of an answer only its status and length are read.
"""

import selectors
import socket
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from http import HTTPMethod
from typing import NamedTuple

_CHUNK = 1 << 18
_ERROR = 400
_END = b"\r\n\r\n"


class Address(NamedTuple):
    """Where a service listens."""

    host: str
    port: int


def request(method: HTTPMethod, path: str, headers: Mapping[str, str], body: bytes = b"") -> bytes:
    """Return a request as it is sent."""
    headers = {"Host": "127.0.0.1", **headers}
    lines = [f"{method} {path} HTTP/1.1", *(f"{n}: {v}" for n, v in headers.items())]
    if body:
        lines += ["Content-Type: application/json", f"Content-Length: {len(body)}"]
    return "\r\n".join([*lines, "", ""]).encode() + body


@dataclass
class Answered:
    """What a load was answered: how long each answer took, and how many had which status."""

    seconds: list[float] = field(default_factory=list)
    statuses: Counter[int] = field(default_factory=Counter)
    took: float = 0.0
    odd: bytes = b""
    """The first answer that was an error."""


class _Connection:
    """One client: it sends its next request when the last one is answered."""

    def __init__(self, at: Address, requests: Iterator[bytes]) -> None:
        self.socket = socket.create_connection(at)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._requests = requests
        self.read = b""
        self._wanted = 0
        self.began = 0.0

    def send(self) -> bool:
        """Send the next request; False if there is none."""
        if (following := next(self._requests, None)) is None:
            return False
        self.read, self._wanted, self.began = b"", 0, time.perf_counter()
        self.socket.sendall(following)
        return True

    def receive(self) -> int | None:
        """Return the status of the answer, once all of it is there."""
        self.read += (more := self.socket.recv(_CHUNK))
        if not more:
            raise ConnectionError(f"the service closed a connection after {len(self.read)} bytes")
        if not self._wanted and _END in self.read:
            head = self.read[: self.read.index(_END)].lower()
            length = head.partition(b"\r\ncontent-length:")[2].partition(b"\r\n")[0]
            self._wanted = len(head) + len(_END) + int(length)
        if not self._wanted or len(self.read) < self._wanted:
            return None
        return int(self.read[9:12])


def answered(at: Address, requests: Sequence[Iterator[bytes]], seconds: float) -> Answered:
    """Let a client for each supply of requests send them one after the other, for so long."""
    load = Answered()
    clients = [_Connection(at, supply) for supply in requests]
    waiting = selectors.DefaultSelector()
    began = time.perf_counter()
    for client in clients:
        waiting.register(client.socket, selectors.EVENT_READ, client)
        client.send()
    busy = len(clients)
    try:
        while busy:
            for key, _ in waiting.select():
                client = key.data
                if (status := client.receive()) is None:
                    continue
                now = time.perf_counter()
                load.seconds.append(now - client.began)
                load.statuses[status] += 1
                if status >= _ERROR and not load.odd:
                    load.odd = client.read
                if now - began >= seconds or not client.send():
                    waiting.unregister(client.socket)
                    busy -= 1
    finally:
        for client in clients:
            client.socket.close()
        waiting.close()
    load.took = time.perf_counter() - began
    return load


def expect(load: Answered, status: int) -> None:
    """Stop the run if anything was answered otherwise: the figure would mean nothing."""
    if {*load.statuses} != {status}:
        raise RuntimeError(f"answered {dict(load.statuses)}: {load.odd[:2000]!r}")
