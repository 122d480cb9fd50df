"""What others keep of the log: checkpoints, the states of signer and witnesses, pins, promises.

All of it that can be read is compared with the ledger. An unreachable witness is only a remark.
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
    """Everything that is kept of the log, and what is wrong with that itself."""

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

    def trust(self, who: str, note: Note, opened: Opened) -> None:
        """Add a checkpoint that the policy accepts."""
        checkpoint = opened.checkpoint
        one = KeptTree(who, checkpoint.size, checkpoint.root, note.written(), checkpoint.origin)
        self.kept.append(one)
        self.accepted.append(one)
        if self.trusted is None or one.size > self.trusted.size:
            self.trusted = one
        if opened.witnessed:
            self.bound(checkpoint, opened)

    def bound(self, checkpoint: Checkpoint, opened: Opened) -> None:
        """Add the time by which the log had this size."""
        bound = Bound(checkpoint.size, median_low(opened.witnessed.values()))
        self.bounds.append(bound)
        self.bound_by[bound] = checkpoint.origin


def read_kept_checkpoints(
    view: LogView, policy: Policy | None, pins: Sequence[Path], verify: Verify
) -> KeptCheckpoints:
    """Return everything that is kept of a log; the policy says whom to trust."""
    known = KeptCheckpoints()
    published = _note(known, view.public / "checkpoint", phrase("điểm kiểm đã công bố"))
    if policy is None:
        if published is not None or view.integrated():
            says = phrase("không có chính sách nhân chứng, nên không điểm kiểm nào đáng tin")
            known.findings.append(Discrepancy(TRUST, phrase("nhật ký"), says))
        else:
            known.remarks.append(
                both(
                    "nhật ký minh bạch chưa chạy ở đây: chỉ kiểm tra được sổ",
                    "The transparency log has not run here yet, so only the ledger was checked.",
                )
            )
    elif published is None:
        _nothing_published(known, view)
    for pin in pins:
        if policy is None or not is_there(pin):
            says = both(
                "chưa đối chiếu được: không có tệp này, hoặc ở đây không có nhật ký",
                "Not compared: there is no such file, or this host has no log.",
            )
            known.findings.append(Discrepancy(GONE, phrase("điểm kiểm {name}", name=pin), says))
    pinned = [
        (phrase("điểm kiểm {name}", name=pin), _note(known, pin, str(pin), GONE)) for pin in pins
    ]
    for who, note in [(phrase("điểm kiểm đã công bố"), published), *pinned]:
        if note is None or policy is None:
            continue
        try:
            known.trust(who, note, policy.open(note, verify))
        except MerkleError as error:
            known.findings.append(Discrepancy(TRUST, who, str(error)))
    if policy is not None:
        known.remarks.extend(policy.warnings())
        _earlier(known, view, policy, verify)
        _witnesses(known, view.directory, policy, published)
    _signer(known, view.directory / "signer" / "signed.json")
    return known


def read_earlier_log(view: LogView, policy: Policy | None, verify: Verify) -> KeptCheckpoints:
    """Return what the files of an earlier log keep of it, without asking other servers."""
    known = KeptCheckpoints()
    if policy is not None:
        _earlier(known, view, policy, verify)
        for log in policy.logs if is_there(witness_file(view.directory)) else ():
            _witness_here(known, witness_file(view.directory), log.name)
    _signer(known, view.directory / "signer" / "signed.json")
    return known


def _nothing_published(checkpoints: KeptCheckpoints, view: LogView) -> None:
    if view.integrated():
        says = phrase("chưa có điểm kiểm nào được công bố với đủ nhân chứng theo chính sách")
        checkpoints.findings.append(Discrepancy(TRUST, phrase("nhật ký"), says))
    else:
        checkpoints.remarks.append(
            both(
                "nhật ký chưa công bố điểm kiểm nào",
                "The transparency log has published no checkpoint yet.",
            )
        )


def _note(checkpoints: KeptCheckpoints, file: Path, who: str, check: str = TRUST) -> Note | None:
    try:
        return Note.parse(file.read_bytes())
    except FileNotFoundError:
        return None
    except MalformedText as malformed:
        checkpoints.findings.append(Discrepancy(check, who, str(malformed)))
        return None


def _earlier(checkpoints: KeptCheckpoints, view: LogView, policy: Policy, verify: Verify) -> None:
    """Add every earlier checkpoint; those of replaced witnesses give no bound."""
    newest = checkpoints.trusted.size if checkpoints.trusted else 0
    for size in view.sizes():
        text = view.checkpoint_text(size)
        if size == newest or text is None:
            continue
        who = phrase("điểm kiểm {name}", name=size)
        try:
            note = Note.parse(text)
            checkpoint = Checkpoint.parse(note.text)
            checkpoints.kept.append(
                KeptTree(who, checkpoint.size, checkpoint.root, note.written(), checkpoint.origin)
            )
            with suppress(MerkleError):
                opened = policy.open(note, verify)
                if opened.witnessed:
                    checkpoints.bound(checkpoint, opened)
        except MalformedText as malformed:
            checkpoints.findings.append(Discrepancy(TRUST, who, str(malformed)))


def _witnesses(
    checkpoints: KeptCheckpoints, directory: Path, policy: Policy, published: Note | None
) -> None:
    """Ask every reachable witness for the last checkpoint that it cosigned."""
    feeder = Feeder(policy, None, lambda: 0)
    for log in policy.logs:
        for name, checkpoint in feeder.kept(log.name, published).items():
            kept = KeptTree(
                phrase("nhân chứng {name}", name=name),
                checkpoint.size,
                checkpoint.root,
                log=log.name,
            )
            checkpoints.kept.append(kept)
        file = witness_file(directory)
        if is_there(file):
            _witness_here(checkpoints, file, log.name)
    for name, trouble in feeder.troubles.items():
        if name in policy.urls:
            checkpoints.remarks.append(f"nhân chứng {name}: {trouble.words}")


def _witness_here(checkpoints: KeptCheckpoints, file: Path, origin: str) -> None:
    who = phrase("nhân chứng tại chỗ")
    try:
        with closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as connection:
            for (note,) in connection.execute(
                "select cast(note as blob) from cosigned where origin = ?", (origin,)
            ):
                last = Checkpoint.parse(Note.parse(note or b"").text)
                checkpoints.kept.append(KeptTree(who, last.size, last.root, note.decode(), origin))
    except (sqlite3.Error, MerkleError) as error:
        checkpoints.findings.append(
            Discrepancy(
                TRUST, who, phrase("không đọc được {file}: {error}", file=file, error=error)
            )
        )


def _signer(checkpoints: KeptCheckpoints, file: Path) -> None:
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
    marks: Marks, checkpoints: KeptCheckpoints, begun: int, steps: ClockSteps = _NO_STEPS
) -> Iterator[Discrepancy]:
    """Find events recorded at a time that the checkpoints around them rule out.

    The events up to `begun` were given entries later, which prove nothing about their times.
    """
    for window in steps.windows(checkpoints.bounds, marks.recorded, WRONG):
        first = max(window.after, begun, marks.after)
        last = marks.upto if window.upto is None else min(window.upto, marks.upto)
        if first >= last:
            continue
        times = marks.microseconds(first, last)
        early = _BEGINNING if window.earliest is None else window.earliest
        late = _END if window.latest is None else window.latest
        if early <= min(times) and max(times) <= late:
            continue
        for n, at in enumerate(times):
            position = first + n + 1
            if at and not early <= at <= late and not steps.doubts(position):
                side = (
                    phrase("sớm hơn lúc cây trước nó")
                    if at < early
                    else phrase("muộn hơn lúc cây có nó")
                )
                says = phrase("mang giờ {side} được đồng ký", side=side)
                yield Discrepancy(TIMES, at_event(position), says)


_BEGINNING, _END = -(2**62), 2**62
"""Earlier and later than every time, in microseconds."""


def check_promises(marks: Marks, known: int, file: Path, end: int) -> Iterator[Discrepancy]:
    """Find events that callers were promised and that are missing or have another entry.

    The first `known` events are left out, because the trusted tree covers them. `end` is the length
    of the file of promises before the ledger was read: the ledger must have all events up to there.
    """
    try:
        for position, leaf in every_promise(file, end):
            if position <= known or (position <= marks.upto and marks.leaf(position) == leaf):
                continue
            gone = position > marks.upto
            says = (
                phrase("đã hứa là đã ghi mà không còn trong sổ")
                if gone
                else phrase("không phải mục đã hứa")
            )
            other = gone or marks.state(position) == SOUND
            yield Discrepancy(FORK if other else "promises", at_event(position), says)
    except MalformedText as malformed:
        yield Discrepancy("promises", phrase("sổ hứa"), str(malformed))
