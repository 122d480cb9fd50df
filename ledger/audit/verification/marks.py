"""Shared arrays with a few bytes ("marks") per event, for the checks that run by position.

The verifier's worker processes read the events by stream and write here at each event's position:
its Merkle leaf hash, its time, its command, its commitment (the hash of its erasable part, which is
stored separately), and whether it is sound by itself. The main process writes next to it which
stored command claims to have recorded that position, and which commitment the stored erasable part
has. All this is in a shared unnamed file, so memory does not grow with the ledger.
"""

import mmap
import os
import tempfile
from binascii import a2b_base64, b2a_base64
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime, timedelta
from itertools import accumulate, pairwise

from ledger.proofs.merkle.strict_parsing import HASH_BYTES

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND = timedelta(microseconds=1)
_NUMBER_BYTES = 8
_BYTES_PER_EVENT = 3 * HASH_BYTES + 3 * _NUMBER_BYTES + 1
_COMPARISON_BATCH = 4_096
"""How many events are compared in one go."""
_NOTHING = bytes(HASH_BYTES)
"""Marks an event without a commitment, or without an erasable part."""
_NO_HASH = b"\xff" * HASH_BYTES
"""Marks an invalid commitment, which no erasable part has."""

MISSING, WRONG, SOUND = range(3)
"""The state of an event by itself."""


def command_mark(person: str, command: str) -> int:
    """Return an 8-byte hash of a person's command, valid in this run only.

    Python draws the secret of its hashes at start, so nobody can prepare a collision. Forked
    processes share it.
    """
    return hash((person, command)) or 1


NO_COMMAND = 0


def _mapped_file(size: int) -> mmap.mmap:
    with tempfile.TemporaryFile() as file:
        # Allocated now, because writing a mapped page to a full disk would kill the process.
        os.posix_fallocate(file.fileno(), 0, size)
        return mmap.mmap(file.fileno(), 0)


class Marks:
    """The marks of the events between two positions."""

    def __init__(self, after: int, upto: int, *, in_memory: bool = False) -> None:
        """Make room for positions `after` + 1 to `upto`, shared with processes forked later.

        `in_memory` needs no disk, for a few events. OSError: the disk is full.
        """
        self.after, self.upto = after, upto
        self._count = max(upto - after, 0)
        size = max(self._count * _BYTES_PER_EVENT, 1)
        everything = memoryview(mmap.mmap(-1, size) if in_memory else _mapped_file(size))
        widths = (HASH_BYTES,) * 3 + (_NUMBER_BYTES,) * 3 + (1,)
        ends = [*accumulate(self._count * width for width in widths)]
        parts = [everything[start:end] for start, end in pairwise((0, *ends))]
        self._leaves, self._event_commitments, self._part_commitments, *numbers, self._states = (
            parts
        )
        self._times, self._commands, self._claimed = (part.cast("q") for part in numbers)

    def put(self, position: int, leaf: bytes, at: datetime, command: int, *, sound: bool) -> None:
        """Mark an event; a position outside the range is ignored."""
        index = position - self.after - 1
        if not 0 <= index < self._count:
            return
        self._leaves[index * HASH_BYTES : (index + 1) * HASH_BYTES] = leaf
        self._times[index] = (at - _EPOCH) // _MICROSECOND
        self._commands[index] = command
        self._states[index] = SOUND if sound else WRONG

    def put_event_commitment(self, position: int, commitment: str) -> None:
        """Mark the commitment of an event to its erasable part, given in base64."""
        index = position - self.after - 1
        if not 0 <= index < self._count:
            return
        try:
            digest = a2b_base64(commitment)
            is_canonical = b2a_base64(digest, newline=False) == commitment.encode()
        except ValueError:
            digest, is_canonical = b"", False
        if not is_canonical or len(digest) != HASH_BYTES or digest == _NOTHING:
            digest = _NO_HASH
        self._event_commitments[index * HASH_BYTES : (index + 1) * HASH_BYTES] = digest

    def put_part_commitment(self, position: int, commitment: bytes) -> None:
        """Store the commitment computed from the erasable part that the database holds."""
        index = position - self.after - 1
        if 0 <= index < self._count:
            self._part_commitments[index * HASH_BYTES : (index + 1) * HASH_BYTES] = commitment

    def commitment_mismatches(self) -> Iterator[int]:
        """Yield the positions where the event's commitment and the stored part's differ."""
        for index in _differing(self._event_commitments, self._part_commitments, HASH_BYTES):
            yield self.after + 1 + index

    def mark_wrong(self, position: int) -> None:
        """Mark an event as wrong after it was read."""
        index = position - self.after - 1
        if 0 <= index < self._count and self._states[index] != MISSING:
            self._states[index] = WRONG

    def leaves(self, after: int, upto: int) -> bytes:
        """Return the joined leaves of positions `after` + 1 to `upto`; a missing one is zeros."""
        first, last = after - self.after, upto - self.after
        return bytes(self._leaves[first * HASH_BYTES : last * HASH_BYTES])

    def leaf(self, position: int) -> bytes:
        """Return the leaf at a position."""
        return self.leaves(position - 1, position)

    def state(self, position: int) -> int:
        """Return the state of the event at a position."""
        index = position - self.after - 1
        return self._states[index] if 0 <= index < self._count else MISSING

    def recorded_times(self, after: int, upto: int) -> memoryview:
        """Return the times when events were recorded, in microseconds since 1970."""
        return self._times[after - self.after : upto - self.after]

    def recorded_time(self, position: int) -> int | None:
        """Return when an event was recorded, in microseconds since 1970; None if it is missing."""
        if self.state(position) == MISSING:
            return None
        return int(self._times[position - self.after - 1])

    def claim(self, commands: Iterable[tuple[str, str, int, int]]) -> bool:
        """Store which positions each command claims; a command is (person, id, first, last).

        Return whether every command claims positions in range, and no two the same one.
        """
        claims, after, many, is_disjoint = self._claimed, self.after, self._count, True
        for person, name, first, last in commands:
            mark, index = command_mark(person, name), last - after - 1
            if first == last and 0 <= index < many and not claims[index]:  # the most frequent case
                claims[index] = mark
                continue
            start = max(first - after - 1, 0)
            if is_disjoint and start <= index < many and not any(claims[start : index + 1]):
                for slot in range(start, index + 1):
                    claims[slot] = mark
            else:
                is_disjoint = False
        return is_disjoint

    def commands_match_claims(self) -> bool:
        """Return whether every event has the command that claims its position."""
        return next(_differing(self._commands, self._claimed, _NUMBER_BYTES), None) is None

    def take_events(self, first: int, last: int, command: int) -> bool:
        """Return whether all events in a range belong to a command, and unmark those that do."""
        index, end = first - self.after - 1, last - self.after
        # The most frequent case.
        if index + 1 == end <= self._count and self._commands[index] == command:
            self._commands[index] = NO_COMMAND
            return True
        range_marks = self._commands[index:end]
        own_offsets = [offset for offset, mark in enumerate(range_marks) if mark == command]
        for offset in own_offsets:
            range_marks[offset] = NO_COMMAND
        return len(own_offsets) == end - index

    def unclaimed_positions(self) -> Iterator[int]:
        """Yield the positions of events whose command is still marked."""
        if not any(self._commands):
            return
        for index, mark in enumerate(self._commands):
            if mark:
                yield self.after + 1 + index


def _differing(left: memoryview, right: memoryview, width: int) -> Iterator[int]:
    """Yield the index of each item, `width` bytes long, in which two views differ."""
    left = left.cast("B")
    right = right.cast("B")
    for begin in range(0, len(left), _COMPARISON_BATCH * width):
        end = begin + _COMPARISON_BATCH * width
        if bytes(left[begin:end]) != bytes(right[begin:end]):
            for offset in range(begin, min(end, len(left)), width):
                if left[offset : offset + width] != right[offset : offset + width]:
                    yield offset // width
