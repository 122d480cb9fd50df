"""The feeder: sends signed checkpoints to every witness of the policy and collects cosignatures.

A checkpoint states the size and root of the transparency log's Merkle tree; a `Note` is its text
with signatures. A witness cosigns it (C2SP tlog-witness) if a consistency proof shows that it
extends the last one that the witness cosigned. The policy lists the witnesses and their keys.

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
    CONFLICT,
    NOT_FOUND,
    OK,
    UNAVAILABLE,
    UNPROCESSABLE,
    NoAnswer,
    WebResponse,
    join_url,
    send_request,
)
from ledger.log.witness import Witness
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.keys import VerifierKey
from ledger.proofs.merkle.note import Note, SignatureLine, is_signed_with
from ledger.proofs.merkle.policy import NO_QUORUM, Policy, printable
from ledger.proofs.merkle.proofs import consistency_proof
from ledger.proofs.merkle.strict_parsing import MerkleError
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
UNKNOWN_ROOT = b""
"""Stands for the root of a checkpoint if a witness reported only the size."""
_TRIES = 3  # another feeder may have changed the size meanwhile; then this is retried


class Trouble(NamedTuple):
    """A temporary problem, not an alarm."""

    code: str
    words: str


class _WitnessUnavailable(Exception):  # noqa: N818 — a condition outside the program
    """A witness is unavailable at the moment; the text says why, in Vietnamese."""


@dataclass(slots=True)
class _WitnessLink:
    """One witness: how to reach it, and what is known about it."""

    name: str
    key: VerifierKey
    add_checkpoint: Callable[[bytes], WebResponse]
    fetch_checkpoint: Callable[[str], WebResponse]
    is_remote: bool = False
    size: int = 0
    failures: int = 0
    not_before: int = 0
    clock_mismatch: str | None = None
    """How its last cosignature's time differed from ours; "" if it agreed, None if not compared."""

    def is_due(self, now: int) -> bool:
        """Return whether its pause is over, or began before the clock was set back."""
        seconds_left = self.not_before - now
        return seconds_left <= 0 or seconds_left > _LONGEST_PAUSE_SECONDS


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
        self._links = [
            _link_to_witness(policy, name, local_witness, patience) for name in policy.witnesses
        ]
        if policy.skipped and not policy.satisfied_by(policy.witnesses):
            self.troubles[NO_QUORUM] = Trouble("POLICY_UNUSABLE", policy.warnings()[-1])

    def collect_cosignatures(self, note: Note, read_tile: TileReader) -> tuple[SignatureLine, ...]:
        """Return the cosignatures of a signed checkpoint that are available now.

        Raises Alarm if a witness has cosigned another tree, or a larger one.
        """
        now = self._clock()
        due = [link for link in self._links if link.is_due(now)]
        lines = _in_parallel(partial(self._ask_witness, note=note, read_tile=read_tile), due)
        return tuple(line for line in lines if line)

    def ask_again(self, note: Note, read_tile: TileReader, *, for_time: bool = False) -> None:
        """Show a published checkpoint to the witnesses that were away, to see if they are back.

        `for_time`: to all remote ones too, to learn their time.
        """
        now = self._clock()
        links = (link for link in self._links if link.failures or (for_time and link.is_remote))
        due = [link for link in links if link.is_due(now)]
        _in_parallel(partial(self._ask_witness, note=note, read_tile=read_tile), due)

    def clock_mismatch(self) -> str | None:
        """Describe how remote witnesses' clocks differ; "" if one agrees, None if unknown."""
        heard = (link.clock_mismatch for link in self._links if link.clock_mismatch is not None)
        return min(heard, default=None)  # "" sorts first, so one agreeing witness is enough

    def last_cosigned(self, origin: str, newest: Note | None = None) -> Mapping[str, Checkpoint]:
        """Return the checkpoint that each witness has cosigned last, if the witness answers.

        With `newest`, a checkpoint signed by the log, a remote witness is asked by the tlog-witness
        protocol. The root is `UNKNOWN_ROOT` if it reports only the size; a witness that has
        cosigned nothing yet cosigns this checkpoint. Without `newest`, witnesses that serve no
        checkpoints are left out. A witness that does not answer is reported as a temporary problem.
        """
        is_of_this_log = newest and newest.text.startswith(f"{origin}\n")
        newest = newest if is_of_this_log else None
        checkpoints = _in_parallel(
            partial(self._last_checkpoint, origin=origin, newest=newest), self._links
        )
        return {
            printable(link.name): checkpoint
            for link, checkpoint in zip(self._links, checkpoints, strict=True)
            if checkpoint
        }

    def _last_checkpoint(
        self, link: _WitnessLink, origin: str, newest: Note | None
    ) -> Checkpoint | None:
        try:
            if newest is None or not link.is_remote:
                return _served_checkpoint(link, origin)
            return _probe_last_checkpoint(link, origin, newest)
        except _WitnessUnavailable as reason:
            self._back_off(link, str(reason))
            return None

    def _ask_witness(
        self, link: _WitnessLink, note: Note, read_tile: TileReader
    ) -> SignatureLine | None:
        try:
            line = _cosignature(link, note, read_tile)
            self._compare_time(link, line)
        except _WitnessUnavailable as reason:
            self._back_off(link, str(reason))
            return None
        link.failures = link.not_before = 0
        self.troubles.pop(link.name, None)
        return line

    def _compare_time(self, link: _WitnessLink, line: SignatureLine) -> None:
        if not link.is_remote:
            return
        their_seconds = line.cosigned_at()
        our_seconds = self._clock()
        link.clock_mismatch = ""
        if abs(their_seconds - our_seconds) > LEEWAY.total_seconds():
            their_time, our_time = (_moment(seconds) for seconds in (their_seconds, our_seconds))
            link.clock_mismatch = (
                f"nhân chứng {printable(link.name)} chỉ {their_time}, máy của sổ chỉ {our_time}"
            )
            raise _WitnessUnavailable(f"đồng hồ ở đó chỉ {their_time}, ở đây chỉ {our_time}")

    def _back_off(self, link: _WitnessLink, reason: str) -> None:
        """Record that a witness is unavailable, and back off before asking it again."""
        pause = min(2**link.failures, _LONGEST_PAUSE_SECONDS)
        link.not_before = self._clock() + pause
        link.failures += 1
        self.troubles[link.name] = Trouble(
            "WITNESS_AWAY", f"nhân chứng {printable(link.name)}: {reason}"
        )


def _moment(seconds: int) -> str:
    return viet_moment(datetime.fromtimestamp(min(seconds, _LAST_SECOND), UTC))


def _in_parallel[T](ask: Callable[[_WitnessLink], T], links: Sequence[_WitnessLink]) -> list[T]:
    """Ask all in parallel and return each one's answer; this takes as long as the slowest."""
    if len(links) <= 1:
        return [ask(link) for link in links]
    with ThreadPoolExecutor(len(links)) as pool:
        return list(pool.map(ask, links))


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
            lambda origin: local_witness.checkpoint_response(checkpoint_path(origin)),
        )
    if url is None:
        return _WitnessLink(name, key, _no_address, _no_address)

    def last(origin: str) -> WebResponse:
        return send_request(join_url(url, checkpoint_path(origin)), seconds=patience)

    add = partial(send_request, join_url(url, "add-checkpoint"), seconds=patience)
    return _WitnessLink(name, key, add, last, is_remote=True)


def _no_address(_: object) -> WebResponse:
    raise NoAnswer("chính sách không ghi địa chỉ, và khóa của nhân chứng này không có tại đây")


def _cosignature(link: _WitnessLink, note: Note, read_tile: TileReader) -> SignatureLine:
    """Return a witness's cosignature of a checkpoint.

    The proof starts at `link.size`, the tree size that we believe the witness cosigned last. If
    that is wrong, the witness answers 409 with the true size, and the request is repeated. Raises
    _WitnessUnavailable if the witness is unavailable, and Alarm if it knows another or larger tree.
    """
    checkpoint = Checkpoint.parse(note.text)
    name = printable(link.name)
    for _ in range(_TRIES):
        link.size = min(link.size, checkpoint.size)
        proof = consistency_proof(link.size, checkpoint.size, read_tile)
        answer = _answer(link.add_checkpoint, AddCheckpoint(link.size, proof, note).text().encode())
        if answer.status == OK:
            link.size = checkpoint.size
            return _valid_cosignature(link, note, answer)
        if answer.status == UNPROCESSABLE:
            raise Alarm(
                "WITNESS_REFUSES",
                f"nhân chứng {name} không đồng ký cây {checkpoint.size} mục: cây này không nối "
                f"tiếp cây {link.size} mục mà nhân chứng đã đồng ký ({answer.words()})",
            )
        old_size, link.size = link.size, _conflicting_size(answer)
        if old_size == link.size == checkpoint.size:
            # Until July 2026 tlog-witness had 409, not 422, for another root of the same size.
            raise Alarm(
                "WITNESS_REFUSES",
                f"nhân chứng {name} đã đồng ký một cây {checkpoint.size} mục có gốc khác",
            )
        if link.size > checkpoint.size:
            raise Alarm(
                "WITNESS_AHEAD",
                f"nhân chứng {name} đã đồng ký cây {link.size} mục, nhật ký ở đây chỉ còn "
                f"{checkpoint.size}: sổ hoặc nhật ký đã bị lùi",
            )
    raise _WitnessUnavailable(
        "nhân chứng liên tục đổi kích thước; có tiến trình khác đang gửi điểm kiểm?"
    )


def _conflicting_size(answer: WebResponse) -> int:
    """Return the size last cosigned, from the answer to an add-checkpoint with another old size."""
    if answer.status != CONFLICT:
        says = (
            answer.words() if answer.status == UNAVAILABLE else f"{answer.status} {answer.words()}"
        )
        raise _WitnessUnavailable(says)
    try:
        return read_size(answer.body)
    except MerkleError as error:
        raise _WitnessUnavailable(f"không hiểu trả lời 409: {error}") from None


def _valid_cosignature(link: _WitnessLink, note: Note, answer: WebResponse) -> SignatureLine:
    """Return the line of an answer that is a valid cosignature by that witness."""
    try:
        lines = read_signatures(answer.body)
        return next(line for line in lines if is_signed_with(note.text, line, link.key, verify))
    except MerkleError, StopIteration:
        raise _WitnessUnavailable("chữ ký trả về không phải của khóa trong chính sách") from None


def _probe_last_checkpoint(link: _WitnessLink, origin: str, newest: Note) -> Checkpoint:
    """Return what a witness has cosigned last, by asking with an old size of zero."""
    answer = _answer(link.add_checkpoint, AddCheckpoint(0, (), newest).text().encode())
    if answer.status == OK:
        _valid_cosignature(link, newest, answer)
        return Checkpoint.parse(newest.text)
    size = _conflicting_size(answer)
    with suppress(_WitnessUnavailable):
        checkpoint = _served_checkpoint(link, origin)
        if checkpoint is not None and checkpoint.size >= size:
            return checkpoint
    return Checkpoint(origin, size, UNKNOWN_ROOT)


def _served_checkpoint(link: _WitnessLink, origin: str) -> Checkpoint | None:
    """Return the last cosigned checkpoint that a witness serves; None if it serves none."""
    answer = _answer(link.fetch_checkpoint, origin)
    if answer.status == NOT_FOUND:
        return None
    if answer.status != OK:
        raise _WitnessUnavailable(f"{answer.status} {answer.words()}")
    try:
        note = Note.parse(answer.body)
        if any(is_signed_with(note.text, line, link.key, verify) for line in note.signatures):
            return Checkpoint.parse(note.text)
    except MerkleError as error:
        raise _WitnessUnavailable(f"không hiểu điểm kiểm đã đồng ký: {error}") from None
    raise _WitnessUnavailable("điểm kiểm trả về không có chữ ký của khóa trong chính sách")


def _answer[T](ask: Callable[[T], WebResponse], request: T) -> WebResponse:
    try:
        return ask(request)
    except NoAnswer as away:
        raise _WitnessUnavailable(str(away)) from None
