"""Alarms: the transparency log stops if an event is missing or differs from what was signed.

After an alarm no event is added to the log until a person has investigated and restarted it. The
log then checks the same place first. A file keeps the list of all alarms.
"""

import json
from pathlib import Path

from ledger.kernel import durable


class TimestampUnavailable(Exception):  # noqa: N818 — the world
    """The time-stamping authority gives no timestamp now; retry later. In Vietnamese."""


class CannotRun(Exception):  # noqa: N818 — an answer to the operator
    """A log, a signer or a witness cannot start in this situation; says why in Vietnamese."""


class Alarm(Exception):  # noqa: N818 — a finding about the ledger, not an error of the program
    """The log must stop; says in Vietnamese what is wrong, and at which position."""

    def __init__(self, code: str, words: str, position: int = 0) -> None:
        """Take a code, the message, and the position of the event, 0 if no event is concerned."""
        super().__init__(words)
        self.code = code
        self.words = words
        self.position = position

    def __reduce__(self) -> tuple[type[Alarm], tuple[str, str, int]]:
        """Return how to recreate the alarm, so that it can be pickled to another process."""
        return Alarm, (self.code, self.words, self.position)


def raise_alarm(directory: Path, alarm: Alarm, timestamp: str) -> None:
    """Write an alarm to `alarm.json`, where everyone looks, and to the list (`alarms.jsonl`)."""
    record = {"at": timestamp, "code": alarm.code, "position": alarm.position, "words": alarm.words}
    line = json.dumps(record, ensure_ascii=False)
    durable.append_lines(directory / "alarms.jsonl", f"{line}\n".encode())
    durable.replace(directory / "alarm.json", f"{line}\n".encode())


def clear_alarm(directory: Path) -> None:
    """Delete `alarm.json`; the list keeps the alarm."""
    (directory / "alarm.json").unlink(missing_ok=True)
