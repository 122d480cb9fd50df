"""Collect the copies of the log's state outside the database, and compare the ledger to them.

These are checkpoints (the log's signed size and Merkle root), the states of the signer and of
the witnesses that cosign, pins (checkpoints that somebody saved) and promises (the position and
leaf hash that callers were given). A bound is a witnessed time by which the log had a size.
Everything readable is compared. An unreachable witness is only a remark.
"""

import json
import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median_low

from ledger.audit.evidence.checkpoint_checks import Bound
from ledger.audit.evidence.times import WRONG, ClockSteps
from ledger.audit.verification.finding import FORK, GONE, TIMES, TRUST, Discrepancy, at_event
from ledger.audit.verification.marks import SOUND, Marks
from ledger.audit.verification.tree import KeptTree
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import is_there
from ledger.log.beginning import witness_file
from ledger.log.feeder import Feeder
from ledger.log.view import LogView
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note, Verify
from ledger.proofs.merkle.policy import Opened, Policy
from ledger.proofs.merkle.reading import HASH_BYTES, MalformedText, MerkleError, bytes_of
from ledger.proofs.signing.promises import every_promise

_NO_STEPS = ClockSteps({})


@dataclass
class KeptCheckpoints:
    """All external copies of the log's state, and the problems found while reading them."""

    kept: list[KeptTree] = field(default_factory=list)
    trusted: KeptTree | None = None
    """The largest tree that the policy accepts."""
    accepted: list[KeptTree] = field(default_factory=list)
    """Every tree that the policy accepts."""
    bounds: list[Bound] = field(default_factory=list)
    bound_by: dict[Bound, str] = field(default_factory=dict)
    """The name of the log that each bound is from."""
    findings: list[Discrepancy] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)

    def trust(self, holder: str, note: Note, opened_note: Opened) -> None:
        """Add a checkpoint that the policy accepts."""
        checkpoint = opened_note.checkpoint
        tree = KeptTree(holder, checkpoint.size, checkpoint.root, note.written(), checkpoint.origin)
        self.kept.append(tree)
        self.accepted.append(tree)
        if self.trusted is None or tree.size > self.trusted.size:
            self.trusted = tree
        if opened_note.witnessed:
            self.bound(checkpoint, opened_note)

    def bound(self, checkpoint: Checkpoint, opened_note: Opened) -> None:
        """Add the time by which the log had this size."""
        bound = Bound(checkpoint.size, median_low(opened_note.witnessed.values()))
        self.bounds.append(bound)
        self.bound_by[bound] = checkpoint.origin


def read_kept_checkpoints(
    view: LogView, policy: Policy | None, pins: Sequence[Path], verify: Verify
) -> KeptCheckpoints:
    """Return everything that is kept of a log; the policy says whom to trust."""
    checkpoints = KeptCheckpoints()
    published_note = _read_note(
        checkpoints, view.public / "checkpoint", phrase("điểm kiểm đã công bố")
    )
    if policy is None:
        if published_note is not None or view.integrated_size():
            says = phrase("không có chính sách nhân chứng, nên không điểm kiểm nào đáng tin")
            checkpoints.findings.append(Discrepancy(TRUST, phrase("nhật ký"), says))
        else:
            checkpoints.remarks.append(
                both(
                    "nhật ký minh bạch chưa chạy ở đây: chỉ kiểm tra được sổ",
                    "The transparency log has not run here yet, so only the ledger was checked.",
                )
            )
    elif published_note is None:
        _report_nothing_published(checkpoints, view)
    for pin in pins:
        if policy is None or not is_there(pin):
            says = both(
                "chưa đối chiếu được: không có tệp này, hoặc ở đây không có nhật ký",
                "Not compared: there is no such file, or this host has no log.",
            )
            checkpoints.findings.append(
                Discrepancy(GONE, phrase("điểm kiểm {name}", name=pin), says)
            )
    pinned_notes = [
        (phrase("điểm kiểm {name}", name=pin), _read_note(checkpoints, pin, str(pin), GONE))
        for pin in pins
    ]
    for holder, note in [(phrase("điểm kiểm đã công bố"), published_note), *pinned_notes]:
        if note is None or policy is None:
            continue
        try:
            checkpoints.trust(holder, note, policy.open(note, verify))
        except MerkleError as error:
            checkpoints.findings.append(Discrepancy(TRUST, holder, str(error)))
    if policy is not None:
        checkpoints.remarks.extend(policy.warnings())
        _add_earlier_checkpoints(checkpoints, view, policy, verify)
        _ask_witnesses(checkpoints, view.directory, policy, published_note)
    _add_signer_state(checkpoints, view.directory / "signer" / "signed.json")
    return checkpoints


def read_earlier_log(view: LogView, policy: Policy | None, verify: Verify) -> KeptCheckpoints:
    """Return what the files of an earlier log keep of it, without asking other servers."""
    checkpoints = KeptCheckpoints()
    if policy is not None:
        _add_earlier_checkpoints(checkpoints, view, policy, verify)
        for log in policy.logs if is_there(witness_file(view.directory)) else ():
            _add_local_witness(checkpoints, witness_file(view.directory), log.name)
    _add_signer_state(checkpoints, view.directory / "signer" / "signed.json")
    return checkpoints


def _report_nothing_published(checkpoints: KeptCheckpoints, view: LogView) -> None:
    """Report that no checkpoint is published; a mere remark if the log is still empty."""
    if view.integrated_size():
        says = phrase("chưa có điểm kiểm nào được công bố với đủ nhân chứng theo chính sách")
        checkpoints.findings.append(Discrepancy(TRUST, phrase("nhật ký"), says))
    else:
        checkpoints.remarks.append(
            both(
                "nhật ký chưa công bố điểm kiểm nào",
                "The transparency log has published no checkpoint yet.",
            )
        )


def _read_note(
    checkpoints: KeptCheckpoints, file: Path, holder: str, check: str = TRUST
) -> Note | None:
    try:
        return Note.parse(file.read_bytes())
    except FileNotFoundError:
        return None
    except MalformedText as malformed:
        checkpoints.findings.append(Discrepancy(check, holder, str(malformed)))
        return None


def _add_earlier_checkpoints(
    checkpoints: KeptCheckpoints, view: LogView, policy: Policy, verify: Verify
) -> None:
    """Add every earlier checkpoint; those of replaced witnesses give no bound."""
    newest = checkpoints.trusted.size if checkpoints.trusted else 0
    for size in view.sizes():
        text = view.checkpoint_text(size)
        if size == newest or text is None:
            continue
        holder = phrase("điểm kiểm {name}", name=size)
        try:
            note = Note.parse(text)
            checkpoint = Checkpoint.parse(note.text)
            checkpoints.kept.append(
                KeptTree(
                    holder, checkpoint.size, checkpoint.root, note.written(), checkpoint.origin
                )
            )
            with suppress(MerkleError):
                opened_note = policy.open(note, verify)
                if opened_note.witnessed:
                    checkpoints.bound(checkpoint, opened_note)
        except MalformedText as malformed:
            checkpoints.findings.append(Discrepancy(TRUST, holder, str(malformed)))


def _ask_witnesses(
    checkpoints: KeptCheckpoints, directory: Path, policy: Policy, published_note: Note | None
) -> None:
    """Ask every reachable witness for the last checkpoint that it cosigned."""
    feeder = Feeder(policy, None, lambda: 0)
    for log in policy.logs:
        for name, checkpoint in feeder.kept(log.name, published_note).items():
            tree = KeptTree(
                phrase("nhân chứng {name}", name=name),
                checkpoint.size,
                checkpoint.root,
                log=log.name,
            )
            checkpoints.kept.append(tree)
        file = witness_file(directory)
        if is_there(file):
            _add_local_witness(checkpoints, file, log.name)
    for name, trouble in feeder.troubles.items():
        if name in policy.urls:
            checkpoints.remarks.append(f"nhân chứng {name}: {trouble.words}")


def _add_local_witness(checkpoints: KeptCheckpoints, file: Path, origin: str) -> None:
    holder = phrase("nhân chứng tại chỗ")
    try:
        with closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as connection:
            for (note,) in connection.execute(
                "select cast(note as blob) from cosigned where origin = ?", (origin,)
            ):
                last = Checkpoint.parse(Note.parse(note or b"").text)
                checkpoints.kept.append(
                    KeptTree(holder, last.size, last.root, note.decode(), origin)
                )
    except (sqlite3.Error, MerkleError) as error:
        checkpoints.findings.append(
            Discrepancy(
                TRUST, holder, phrase("không đọc được {file}: {error}", file=file, error=error)
            )
        )


def _add_signer_state(checkpoints: KeptCheckpoints, file: Path) -> None:
    with suppress(FileNotFoundError):
        try:
            state = json.loads(file.read_bytes())
            root = bytes_of(state["root"], str(file), HASH_BYTES)
            log = str(state["origin"])
            checkpoints.kept.append(KeptTree(phrase("người ký"), int(state["size"]), root, log=log))
        except (ArithmeticError, LookupError, RecursionError, TypeError, ValueError) as error:
            checkpoints.findings.append(
                Discrepancy(
                    TRUST,
                    phrase("người ký"),
                    phrase("không đọc được {file}: {error}", file=file, error=error),
                )
            )


def check_times(
    marks: Marks, checkpoints: KeptCheckpoints, last_backfilled: int, steps: ClockSteps = _NO_STEPS
) -> Iterator[Discrepancy]:
    """Find events recorded at a time that the checkpoints around them rule out.

    The events up to `last_backfilled` were given entries later, which prove nothing about their
    times.
    """
    for window in steps.windows(checkpoints.bounds, marks.recorded, WRONG):
        first = max(window.after, last_backfilled, marks.after)
        last = marks.upto if window.upto is None else min(window.upto, marks.upto)
        if first >= last:
            continue
        times = marks.microseconds(first, last)
        early = _BEGINNING if window.earliest is None else window.earliest
        late = _END if window.latest is None else window.latest
        if early <= min(times) and max(times) <= late:
            continue
        for index, time in enumerate(times):
            position = first + index + 1
            if time and not early <= time <= late and not steps.doubts(position):
                side = (
                    phrase("sớm hơn lúc cây trước nó")
                    if time < early
                    else phrase("muộn hơn lúc cây có nó")
                )
                says = phrase("mang giờ {side} được đồng ký", side=side)
                yield Discrepancy(TIMES, at_event(position), says)


_BEGINNING, _END = -(2**62), 2**62
"""Earlier and later than every time, in microseconds."""


def check_promises(marks: Marks, trusted_size: int, file: Path, end: int) -> Iterator[Discrepancy]:
    """Find events that callers were promised and that are missing or have another entry.

    The first `trusted_size` events are left out, because the trusted tree covers them. `end` is the
    length of the file of promises before the ledger was read: the ledger must have all events up to
    there.
    """
    try:
        for position, leaf in every_promise(file, end):
            if position <= trusted_size or (
                position <= marks.upto and marks.leaf(position) == leaf
            ):
                continue
            is_missing = position > marks.upto
            says = (
                phrase("đã hứa là đã ghi mà không còn trong sổ")
                if is_missing
                else phrase("không phải mục đã hứa")
            )
            is_fork = is_missing or marks.state(position) == SOUND
            yield Discrepancy(FORK if is_fork else "promises", at_event(position), says)
    except MalformedText as malformed:
        yield Discrepancy("promises", phrase("sổ hứa"), str(malformed))
