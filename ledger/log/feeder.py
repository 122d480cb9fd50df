"""The feeder: sends signed checkpoints to every witness of the policy and collects cosignatures.

A witness that does not answer is asked again at growing intervals, and the others do not wait for
it. It is an alarm if a witness refuses because it has cosigned a larger tree, or one that ours does
not extend. A cosignature that bears another time than ours is not used: one of the two is false.

The address in a policy is the witness's submission prefix, which must offer add-checkpoint only.
The witness may serve checkpoints at another address, its monitoring prefix.
"""

from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from typing import NamedTuple

from ledger.journal.clock import LEEWAY
from ledger.kernel.values import viet_moment
from ledger.log.alarm import Alarm
from ledger.log.web import (
    AWAY,
    CONFLICT,
    NOT_FOUND,
    OK,
    UNPROCESSABLE,
    NoAnswer,
    WebResponse,
    below,
    send_request,
)
from ledger.log.witness import Witness
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note, SignatureLine, signed_with
from ledger.proofs.merkle.policy import NONE, Policy, printable
from ledger.proofs.merkle.proofs import consistency_proof
from ledger.proofs.merkle.reading import MerkleError
from ledger.proofs.merkle.tiles import TileReader
from ledger.proofs.merkle.witnessing import (
    AddCheckpoint,
    checkpoint_path,
    read_signatures,
    read_size,
)
from ledger.proofs.signing.signatures import verify

PATIENCE_SECONDS = 5
"""How long to wait for a witness to answer."""
_LONGEST_PAUSE_SECONDS = 15
_LAST_SECOND = 2**37
"""The latest time that is shown; a witness may sign any."""
UNTOLD = b""
"""Stands for the root of a checkpoint if a witness reported only the size."""
_TRIES = 3  # another feeder may have changed the size meanwhile; then this is retried


class Trouble(NamedTuple):
    """A temporary problem, not an alarm."""

    code: str
    words: str


class _Unusable(Exception):  # noqa: N818 — a condition outside the program
    """A witness is unavailable at the moment; the text says why, in Vietnamese."""


@dataclass(slots=True)
class _WitnessLink:
    """One witness: how to reach it, and what is known about it."""

    name: str
    key: VerifierKey
    add: Callable[[bytes], WebResponse]
    last: Callable[[str], WebResponse]
    elsewhere: bool = False
    size: int = 0
    failures: int = 0
    not_before: int = 0
    other_time: str | None = None
    """How the time of its last cosignature differed from ours; empty if it did not."""

    def is_due(self, now: int) -> bool:
        """Return whether its pause is over, or began before the clock was set back."""
        return not now < self.not_before <= now + _LONGEST_PAUSE_SECONDS


class Feeder:
    """All witnesses of a policy."""

    def __init__(
        self,
        policy: Policy,
        local_witness: Witness | None,
        clock: Callable[[], int],
        patience: float = PATIENCE_SECONDS,
    ) -> None:
        """Take the policy, the local witness if there is one, and a clock in seconds."""
        self._clock = clock
        self.troubles: dict[str, Trouble] = {}
        self._doors = [
            _link_to_witness(policy, name, local_witness, patience) for name in policy.witnesses
        ]
        if policy.skipped and not policy.satisfied_by(policy.witnesses):
            self.troubles[NONE] = Trouble("POLICY_UNUSABLE", policy.warnings()[-1])

    def collect_cosignatures(self, note: Note, read_tile: TileReader) -> tuple[SignatureLine, ...]:
        """Return the cosignatures of a signed checkpoint that are available now.

        Raises Alarm if a witness has cosigned another tree, or a larger one.
        """
        now = self._clock()
        due = [link for link in self._doors if link.is_due(now)]
        lines = _at_once(partial(self._ask_witness, note=note, read_tile=read_tile), due)
        return tuple(line for line in lines if line)

    def ask_again(self, note: Note, read_tile: TileReader, *, for_time: bool = False) -> None:
        """Show a published checkpoint to the witnesses that were away, to see if they are back.

        `for_time`: to all remote ones too, to learn their time.
        """
        now = self._clock()
        links = (link for link in self._doors if link.failures or (for_time and link.elsewhere))
        _at_once(
            partial(self._ask_witness, note=note, read_tile=read_tile),
            [d for d in links if d.is_due(now)],
        )

    def other_time(self) -> str | None:
        """Describe how remote witnesses' clocks differ; "" if one agrees, None if unknown."""
        heard = (link.other_time for link in self._doors if link.other_time is not None)
        return min(heard, default=None)

    def kept(self, origin: str, newest: Note | None = None) -> Mapping[str, Checkpoint]:
        """Return the checkpoint that each witness has cosigned last, if the witness answers.

        With `newest`, a checkpoint signed by the log, a remote witness is asked by the tlog-witness
        protocol. The root is `UNTOLD` if it reports only the size; a witness that has cosigned
        nothing yet cosigns this checkpoint. Without `newest`, witnesses that serve no checkpoints
        are left out. A witness that does not answer is reported as a temporary problem.
        """
        newest = newest if newest and newest.text.startswith(f"{origin}\n") else None
        checkpoints = _at_once(partial(self._last, origin=origin, newest=newest), self._doors)
        return {
            printable(link.name): checkpoint
            for link, checkpoint in zip(self._doors, checkpoints, strict=True)
            if checkpoint
        }

    def _last(self, door: _WitnessLink, origin: str, newest: Note | None) -> Checkpoint | None:
        try:
            if newest is None or not door.elsewhere:
                return _served_checkpoint(door, origin)
            return _probe_last_checkpoint(door, origin, newest)
        except _Unusable as reason:
            self._away(door, str(reason))
            return None

    def _ask_witness(
        self, door: _WitnessLink, note: Note, read_tile: TileReader
    ) -> SignatureLine | None:
        try:
            line = _cosignature(door, note, read_tile)
            self._compare_time(door, line)
        except _Unusable as reason:
            self._away(door, str(reason))
            return None
        door.failures = door.not_before = 0
        self.troubles.pop(door.name, None)
        return line

    def _compare_time(self, door: _WitnessLink, line: SignatureLine) -> None:
        if not door.elsewhere:
            return
        their_seconds = line.cosigned_at()
        our_seconds = self._clock()
        door.other_time = ""
        if abs(their_seconds - our_seconds) > LEEWAY.total_seconds():
            their_time, our_time = (_moment(seconds) for seconds in (their_seconds, our_seconds))
            door.other_time = (
                f"nhân chứng {printable(door.name)} chỉ {their_time}, máy của sổ chỉ {our_time}"
            )
            raise _Unusable(f"đồng hồ ở đó chỉ {their_time}, ở đây chỉ {our_time}")

    def _away(self, door: _WitnessLink, reason: str) -> None:
        """Record that a witness is unavailable, and back off before asking it again."""
        pause = min(2**door.failures, _LONGEST_PAUSE_SECONDS)
        door.failures, door.not_before = door.failures + 1, self._clock() + pause
        self.troubles[door.name] = Trouble(
            "WITNESS_AWAY", f"nhân chứng {printable(door.name)}: {reason}"
        )


def _moment(seconds: int) -> str:
    return viet_moment(datetime.fromtimestamp(min(seconds, _LAST_SECOND), UTC))


def _at_once[T](ask: Callable[[_WitnessLink], T], doors: Sequence[_WitnessLink]) -> list[T]:
    """Ask all in parallel and return each one's answer; this takes as long as the slowest."""
    if len(doors) <= 1:
        return [ask(door) for door in doors]
    with ThreadPoolExecutor(len(doors)) as pool:
        return list(pool.map(ask, doors))


def _link_to_witness(
    policy: Policy, name: str, local_witness: Witness | None, patience: float
) -> _WitnessLink:
    """Return the link to a policy's witness: direct calls if it is local, otherwise HTTP."""
    key, url = policy.witnesses[name], policy.urls.get(name)
    if local_witness is not None and local_witness.key.vkey == key.text():
        return _WitnessLink(
            name,
            key,
            local_witness.add,
            lambda origin: local_witness.served(checkpoint_path(origin)),
        )
    if url is None:
        return _WitnessLink(name, key, _nowhere, _nowhere)

    def last(origin: str) -> WebResponse:
        return send_request(below(url, checkpoint_path(origin)), seconds=patience)

    add = partial(send_request, below(url, "add-checkpoint"), seconds=patience)
    return _WitnessLink(name, key, add, last, elsewhere=True)


def _nowhere(_: object) -> WebResponse:
    raise NoAnswer("chính sách không ghi địa chỉ, và khóa của nhân chứng này không có tại đây")


def _cosignature(door: _WitnessLink, note: Note, read_tile: TileReader) -> SignatureLine:
    """Return a witness's cosignature of a checkpoint.

    Raises _Unusable if the witness is unavailable, and Alarm if it knows another or larger
    tree.
    """
    checkpoint = Checkpoint.parse(note.text)
    name = printable(door.name)
    for _ in range(_TRIES):
        door.size = min(door.size, checkpoint.size)
        proof = consistency_proof(door.size, checkpoint.size, read_tile)
        answer = _answer(door.add, AddCheckpoint(door.size, proof, note).text().encode())
        if answer.status == OK:
            door.size = checkpoint.size
            return _valid_cosignature(door, note, answer)
        if answer.status == UNPROCESSABLE:
            raise Alarm(
                "WITNESS_REFUSES",
                f"nhân chứng {name} không đồng ký cây {checkpoint.size} mục: cây này không nối "
                f"tiếp cây {door.size} mục mà nhân chứng đã đồng ký ({answer.words()})",
            )
        old_size, door.size = door.size, _conflicting_size(answer)
        if old_size == door.size == checkpoint.size:
            # Until July 2026 tlog-witness had 409, not 422, for another root of the same size.
            raise Alarm(
                "WITNESS_REFUSES",
                f"nhân chứng {name} đã đồng ký một cây {checkpoint.size} mục có gốc khác",
            )
        if door.size > checkpoint.size:
            raise Alarm(
                "WITNESS_AHEAD",
                f"nhân chứng {name} đã đồng ký cây {door.size} mục, nhật ký ở đây chỉ còn "
                f"{checkpoint.size}: sổ hoặc nhật ký đã bị lùi",
            )
    raise _Unusable("nhân chứng liên tục đổi kích thước; có tiến trình khác đang gửi điểm kiểm?")


def _conflicting_size(answer: WebResponse) -> int:
    """Return the size last cosigned, from the answer to an add-checkpoint with another old size."""
    if answer.status != CONFLICT:
        says = answer.words() if answer.status == AWAY else f"{answer.status} {answer.words()}"
        raise _Unusable(says)
    try:
        return read_size(answer.body)
    except MerkleError as error:
        raise _Unusable(f"không hiểu trả lời 409: {error}") from None


def _valid_cosignature(door: _WitnessLink, note: Note, answer: WebResponse) -> SignatureLine:
    """Return the line of an answer that is a valid cosignature by that witness."""
    try:
        lines = read_signatures(answer.body)
        return next(line for line in lines if signed_with(note.text, line, door.key, verify))
    except MerkleError, StopIteration:
        raise _Unusable("chữ ký trả về không phải của khóa trong chính sách") from None


def _probe_last_checkpoint(door: _WitnessLink, origin: str, newest: Note) -> Checkpoint:
    """Return what a witness has cosigned last, by asking with an old size of zero."""
    answer = _answer(door.add, AddCheckpoint(0, (), newest).text().encode())
    if answer.status == OK:
        _valid_cosignature(door, newest, answer)
        return Checkpoint.parse(newest.text)
    size = _conflicting_size(answer)
    with suppress(_Unusable):
        checkpoint = _served_checkpoint(door, origin)
        if checkpoint is not None and checkpoint.size >= size:
            return checkpoint
    return Checkpoint(origin, size, UNTOLD)


def _served_checkpoint(door: _WitnessLink, origin: str) -> Checkpoint | None:
    """Return the last cosigned checkpoint that a witness serves; None if it serves none."""
    answer = _answer(door.last, origin)
    if answer.status == NOT_FOUND:
        return None
    if answer.status != OK:
        raise _Unusable(f"{answer.status} {answer.words()}")
    try:
        note = Note.parse(answer.body)
        if any(signed_with(note.text, line, door.key, verify) for line in note.signatures):
            return Checkpoint.parse(note.text)
    except MerkleError as error:
        raise _Unusable(f"không hiểu điểm kiểm đã đồng ký: {error}") from None
    raise _Unusable("điểm kiểm trả về không có chữ ký của khóa trong chính sách")


def _answer[T](ask: Callable[[T], WebResponse], request: T) -> WebResponse:
    try:
        return ask(request)
    except NoAnswer as away:
        raise _Unusable(str(away)) from None
