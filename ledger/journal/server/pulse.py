"""Distinguish a frozen server from a slow statement: only a live one answers a new connection.

TCP keepalives cannot tell, because the kernel of a frozen server still answers them (ADR 49).

A session can also freeze on a live server. It is found by asking that server whether the session is
waiting for its client. One that froze inside a statement, or behind a live pooler, looks like a
slow statement: a running service gives it up after a longer limit, and a terminal command waits.
"""

from collections.abc import Callable
from threading import Thread
from time import monotonic

PROBE_AFTER_SECONDS = 2.0
"""After how long a silence the server is asked for a sign of life."""


class Pulse:
    """The signs of life of one server, shared by a process's connections to it.

    `last_heard_at` is when it last answered a probe. All times are monotonic.
    """

    def __init__(self) -> None:
        """Begin without any sign."""
        self.last_heard_at = self._probed_at = 0.0
        self.given_up_at = 0.0
        """When it was last found frozen or deposed; connections idle since before are useless."""
        self._probe_thread = Thread()

    def start_probe(self, answers: Callable[[], bool]) -> None:
        """Run the probe `answers` in a background thread, unless one is running or just ran."""

        def listen() -> None:
            if answers():
                self.last_heard_at = monotonic()

        if (
            not self._probe_thread.is_alive()
            and (now := monotonic()) >= self._probed_at + PROBE_AFTER_SECONDS
        ):
            self._probed_at = now
            self._probe_thread = asking = Thread(target=listen, name="pulse", daemon=True)
            asking.start()
