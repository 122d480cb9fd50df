"""Collect the copies of the log's state outside the database, and compare the ledger to them.

The log is a Merkle tree of the events, so outside copies of its state expose a rewritten database.
These are checkpoints (the log's signed size and root, each in a text called a note), the states of
the signer and of the witnesses that cosign, pins (checkpoints that somebody saved) and promises
(the position and leaf hash that callers were given). The policy says which keys to trust.

A `KeptTree` is one such size and root, with its holder. A bound is a witnessed time by which the
log had a size. `Marks` has each event's leaf hash and recording time, as read from the database.
Everything readable is compared. An unreachable witness is only a remark, not a finding.
"""

import json
import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median_low

from ledger.audit.evidence.checkpoint_checks import WitnessedSize
from ledger.audit.evidence.times import MAX_CLOCK_ERROR, ClockConfirmations
from ledger.audit.verification.finding import FORK, TIMES, TRUST, UNCHECKABLE, Discrepancy, at_event
from ledger.audit.verification.marks import SOUND, Marks
from ledger.audit.verification.tree import KeptTree
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.system_errors import path_exists
from ledger.log.beginning import witness_file
from ledger.log.feeder import Feeder
from ledger.log.view import LogView
from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.note import Note, Verify
from ledger.proofs.merkle.policy import AcceptedCheckpoint, Policy
from ledger.proofs.merkle.strict_parsing import HASH_BYTES, MalformedText, MerkleError, parse_base64
from ledger.proofs.signing.promises import every_promise

_NO_STEPS = ClockConfirmations({})


@dataclass
class KeptCheckpoints:
    """All external copies of the log's state, and the problems found while reading them."""

    trees: list[KeptTree] = field(default_factory=list)
    trusted: KeptTree | None = None
    """The largest tree in `accepted`."""
    accepted: list[KeptTree] = field(default_factory=list)
    """The trees of the published checkpoint and of the pins, if the policy accepts them."""
    bounds: list[WitnessedSize] = field(default_factory=list)
    log_by_bound: dict[WitnessedSize, str] = field(default_factory=dict)
    """The name of the log that each bound is from."""
    findings: list[Discrepancy] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)

    def add_trusted(self, holder: str, note: Note, opened_note: AcceptedCheckpoint) -> None:
        """Add a checkpoint that the policy accepts."""
        checkpoint = opened_note.checkpoint
        tree = KeptTree(
            holder, checkpoint.size, checkpoint.root, note.full_text(), checkpoint.origin
        )
        self.trees.append(tree)
        self.accepted.append(tree)
        if self.trusted is None or tree.size > self.trusted.size:
            self.trusted = tree
        if opened_note.cosigning_times:
            self.add_bound(checkpoint, opened_note)

    def add_bound(self, checkpoint: Checkpoint, opened_note: AcceptedCheckpoint) -> None:
        """Add the time by which the log had this size: the median of the witnesses' times."""
        bound = WitnessedSize(checkpoint.size, median_low(opened_note.cosigning_times.values()))
        self.bounds.append(bound)
        self.log_by_bound[bound] = checkpoint.origin


def read_kept_checkpoints(
    view: LogView, policy: Policy | None, pins: Sequence[Path], verify: Verify
) -> KeptCheckpoints:
    """Return everything that is kept of a log; the policy says whom to trust."""
    checkpoints = KeptCheckpoints()
    published_note = _read_note(
        checkpoints, view.public / "checkpoint", phrase("điểm kiểm đã công bố")
    )
    if policy is None:
        _report_no_policy(checkpoints, view, published_note)
    elif published_note is None:
        _report_nothing_published(checkpoints, view)
    pinned_notes = _read_pins(checkpoints, pins, has_policy=policy is not None)
    for holder, note in [(phrase("điểm kiểm đã công bố"), published_note), *pinned_notes]:
        if note is None or policy is None:
            continue
        try:
            opened_note = policy.open(note, verify)  # checks the log's and witnesses' signatures
            checkpoints.add_trusted(holder, note, opened_note)
        except MerkleError as error:
            checkpoints.findings.append(Discrepancy(TRUST, holder, str(error)))
    if policy is not None:
        checkpoints.remarks.extend(policy.warnings())
        _add_earlier_checkpoints(checkpoints, view, policy, verify)
        _ask_witnesses(checkpoints, view.directory, policy, published_note)
    _add_signer_state(checkpoints, view.directory / "signer" / "signed.json")
    return checkpoints


def _read_pins(
    checkpoints: KeptCheckpoints, pins: Sequence[Path], *, has_policy: bool
) -> list[tuple[str, Note | None]]:
    """Return each pin's holder and note, and report the pins that cannot be compared."""
    for pin in pins:
        if not has_policy or not path_exists(pin):
            says = both(
                "chưa đối chiếu được: không có tệp này, hoặc ở đây không có nhật ký",
                "Not compared: there is no such file, or this host has no log.",
            )
            checkpoints.findings.append(
                Discrepancy(UNCHECKABLE, phrase("điểm kiểm {name}", name=pin), says)
            )
    return [
        (phrase("điểm kiểm {name}", name=pin), _read_note(checkpoints, pin, str(pin), UNCHECKABLE))
        for pin in pins
    ]


def read_earlier_log(view: LogView, policy: Policy | None, verify: Verify) -> KeptCheckpoints:
    """Return what the files of an earlier log keep of it, without asking other servers."""
    checkpoints = KeptCheckpoints()
    if policy is not None:
        _add_earlier_checkpoints(checkpoints, view, policy, verify)
        if path_exists(file := witness_file(view.directory)):
            for log in policy.logs:
                _add_local_witness(checkpoints, file, log.name)
    _add_signer_state(checkpoints, view.directory / "signer" / "signed.json")
    return checkpoints


def _report_no_policy(
    checkpoints: KeptCheckpoints, view: LogView, published_note: Note | None
) -> None:
    """Report that there is no witness policy; a mere remark if the log has never run."""
    if published_note is not None or view.integrated_size():
        says = phrase("không có chính sách nhân chứng, nên không điểm kiểm nào đáng tin")
        checkpoints.findings.append(Discrepancy(TRUST, phrase("nhật ký"), says))
    else:
        remark = both(
            "nhật ký minh bạch chưa chạy ở đây: chỉ kiểm tra được sổ",
            "The transparency log has not run here yet, so only the ledger was checked.",
        )
        checkpoints.remarks.append(remark)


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
    """Return a file's note; None if it is missing, or malformed (a finding of kind `check`)."""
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
    """Add every earlier checkpoint. It gives a bound only if today's policy still accepts it."""
    newest = checkpoints.trusted.size if checkpoints.trusted else 0
    for size in view.sizes():
        text = view.checkpoint_text(size)
        if size == newest or text is None:
            continue
        holder = phrase("điểm kiểm {name}", name=size)
        try:
            note = Note.parse(text)
            checkpoint = Checkpoint.parse(note.text)
            checkpoints.trees.append(
                KeptTree(
                    holder, checkpoint.size, checkpoint.root, note.full_text(), checkpoint.origin
                )
            )
            with suppress(MerkleError):
                opened_note = policy.open(note, verify)
                if opened_note.cosigning_times:
                    checkpoints.add_bound(checkpoint, opened_note)
        except MalformedText as malformed:
            checkpoints.findings.append(Discrepancy(TRUST, holder, str(malformed)))


def _ask_witnesses(
    checkpoints: KeptCheckpoints, directory: Path, policy: Policy, published_note: Note | None
) -> None:
    """Ask every reachable witness for the last checkpoint that it cosigned."""
    feeder = Feeder(policy, local_witness=None, clock=lambda: 0)  # the client for witnesses
    for log in policy.logs:
        for name, checkpoint in feeder.last_cosigned(log.name, published_note).items():
            tree = KeptTree(
                phrase("nhân chứng {name}", name=name),
                checkpoint.size,
                checkpoint.root,
                log=log.name,
            )
            checkpoints.trees.append(tree)
        file = witness_file(directory)
        if path_exists(file):
            _add_local_witness(checkpoints, file, log.name)
    for name, trouble in feeder.troubles.items():
        if name in policy.urls:  # a remote witness; the local one was read from its file
            checkpoints.remarks.append(f"nhân chứng {name}: {trouble.words}")


def _add_local_witness(checkpoints: KeptCheckpoints, file: Path, origin: str) -> None:
    holder = phrase("nhân chứng tại chỗ")
    try:
        with closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as connection:
            for (note,) in connection.execute(
                "select cast(note as blob) from cosigned where origin = ?", (origin,)
            ):
                last = Checkpoint.parse(Note.parse(note or b"").text)
                checkpoints.trees.append(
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
            root = parse_base64(state["root"], str(file), HASH_BYTES)
            log = str(state["origin"])
            checkpoints.trees.append(
                KeptTree(phrase("người ký"), int(state["size"]), root, log=log)
            )
        except (ArithmeticError, LookupError, RecursionError, TypeError, ValueError) as error:
            checkpoints.findings.append(
                Discrepancy(
                    TRUST,
                    phrase("người ký"),
                    phrase("không đọc được {file}: {error}", file=file, error=error),
                )
            )


def check_times(
    marks: Marks,
    checkpoints: KeptCheckpoints,
    last_backfilled: int,
    steps: ClockConfirmations = _NO_STEPS,
) -> Iterator[Discrepancy]:
    """Find events recorded at a time that the checkpoints around them rule out.

    An event cannot predate the previous checkpoint's last event, nor be much newer than the first
    checkpoint that contains it (see `recording_windows` for the exact limits). Two kinds are
    skipped: events up to `last_backfilled`, which got their log entries afterwards, and those whose
    time a clock confirmation in `steps` declared doubtful.
    """
    for window in steps.windows(checkpoints.bounds, marks.recorded_time, MAX_CLOCK_ERROR):
        # Positions `after` + 1 to `upto` must have been recorded between `earliest` and `latest`.
        after = max(window.after, last_backfilled, marks.after)
        upto = marks.upto if window.upto is None else min(window.upto, marks.upto)
        if after >= upto:
            continue
        times = marks.recorded_times(after, upto)
        earliest = _BEGINNING if window.earliest is None else window.earliest
        latest = _END if window.latest is None else window.latest
        if earliest <= min(times) and max(times) <= latest:
            continue
        for position, time in enumerate(times, start=after + 1):
            is_missing = time == 0
            if is_missing or earliest <= time <= latest or steps.is_doubtful(position):
                continue
            side = (
                phrase("sớm hơn lúc cây trước nó")  # "before the previous tree was cosigned"
                if time < earliest
                else phrase("muộn hơn lúc cây có nó")  # "after its own tree was cosigned"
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
            is_missing = position > marks.upto
            if position <= trusted_size or (not is_missing and marks.leaf(position) == leaf):
                continue
            says = (
                phrase("đã hứa là đã ghi mà không còn trong sổ")  # "promised, but now gone"
                if is_missing
                else phrase("không phải mục đã hứa")  # "not the promised entry"
            )
            # A different event that passes its own checks means another history, not damage.
            is_fork = is_missing or marks.state(position) == SOUND
            yield Discrepancy(FORK if is_fork else "promises", at_event(position), says)
    except MalformedText as malformed:
        yield Discrepancy("promises", phrase("sổ hứa"), str(malformed))
