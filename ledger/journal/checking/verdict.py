"""Remember that a ledger failed a check, until a later full verification passes (ADR 21).

The verdict is the current set of integrity failures and of losses that the operator has accepted.
It is a file beside the promise file (the list of confirmed events), because whoever forged an event
could also delete a verdict in the database. The file only grows, one JSON object a line, so it is
its own history. The current verdict is a fold of its lines.

A passed verification clears only the failures from before it began. A missing key, a wrong clock, a
rollback, `--policy` and `--pin` give no verdict.
"""

import os
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Literal, NamedTuple

from pydantic import AwareDatetime, BaseModel, Field, ValidationError

from ledger.english.phrases import phrase
from ledger.kernel import durable
from ledger.kernel.bilingual import both, extend_message
from ledger.kernel.values import viet_moment

FILE_NAME = "verdicts.jsonl"
DELETED = "deleted/"
"""Begins the subject of a stream that has no event left."""
WHAT_TO_DO = phrase("xem docs/operator/incidents.md, mục «Khi sổ bị sửa»")


def with_advice(says: str) -> str:
    """Return a message about tampering, followed by where to read what to do."""
    advice = both(f"; {WHAT_TO_DO}", "See «thidua repair --help» and docs/operator/incidents.md.")
    return extend_message(says, after=advice)


class VerdictLine(BaseModel, frozen=True):
    """A line of the file: a failed check, an accepted loss, or a verification that passed."""

    at: AwareDatetime = Field(default_factory=partial(datetime.now, UTC))
    kind: Literal["failed", "accepted", "passed"]
    subject: str = ""
    """What failed: the subject of a `Damaged`, or a finding of the verifier."""
    says: str = ""
    clears: int = 0
    """Failures before this byte of the file are over. It is the length when the check began."""
    began: int | None = None
    """The file's length when a verification began: a slow one may report what is repaired now."""
    losses: tuple[str, ...] = ()
    """The subjects that the operator has accepted as lost, from this line on."""
    findings: tuple[str, ...] = ()
    """The verifier's findings that follow from those losses."""


class LedgerVerdict(NamedTuple):
    """What is known to be wrong with a ledger. `LedgerVerdict()` is that of a sound one."""

    failures: Mapping[str, VerdictLine] = {}
    """The failures that are neither repaired nor accepted, by subject, the oldest first."""
    losses: frozenset[str] = frozenset()
    findings: frozenset[str] = frozenset()
    repaired_at: int = 0
    """The offset of the last line that cleared failures: rows may have changed without an event."""
    length: int = 0
    """How many bytes of the file were read."""

    @property
    def code(self) -> str | None:
        """Return the verdict for programs; None if nothing is wrong."""
        if self.failures:
            return "failed"
        return "loss-accepted" if self.losses else None

    @property
    def deleted_streams(self) -> list[str]:
        """Return the streams that were found to have lost all their events."""
        subjects = (*self.failures, *self.losses)
        return [name.removeprefix(DELETED) for name in subjects if name.startswith(DELETED)]

    @property
    def warning(self) -> str | None:
        """Return the warning for people, which quotes nothing of the ledger; None if sound."""
        if first := next(iter(self.failures.values()), None):
            return both(
                f"sổ không qua kiểm chứng từ {viet_moment(first.at)}: có dữ liệu đã bị sửa",
                "Data was tampered with; verification has failed since "
                f"{first.at:%Y-%m-%d %H:%M %Z}.",
            )
        if self.losses:
            return both(
                "sổ có dữ liệu đã bị sửa và không lấy lại được, nên số liệu có thể thiếu",
                "Data was tampered with and lost, so figures may be incomplete.",
            )
        return None


class VerdictFile:
    """Reads and extends the verdict of one ledger; any number of processes may do so."""

    def __init__(self, directory: Path | None = None) -> None:
        """Take the directory of the log and the promises. Without one, nothing is remembered."""
        self.path = directory / FILE_NAME if directory else None
        self.last = LedgerVerdict()
        """The result of the latest `read`, for callers that must not wait for a disk."""
        self._stamp: tuple[int, int] | None = None

    def read(self) -> LedgerVerdict:
        """Return the current verdict. The file is parsed again only if it has changed."""
        if self.path is None:
            return self.last
        try:
            status = self.path.stat()
            if (stamp := (status.st_size, status.st_mtime_ns)) != self._stamp:
                self.last, self._stamp = _fold_verdict(self.path.read_bytes()), stamp
        except FileNotFoundError:
            self.last, self._stamp = LedgerVerdict(), None
        except OSError:
            pass  # the health report names a broken disk; the last verdict stays
        return self.last

    def note_failures(self, failures: Iterable[tuple[str, str]], began: int | None = None) -> None:
        """Add failures, each as its subject and its message, unless they are known already."""
        verdict = self.read()
        known_subjects = {*verdict.failures, *verdict.losses, *verdict.findings}
        lines = [
            VerdictLine(kind="failed", subject=subject, says=says, began=began)
            for subject, says in dict(failures).items()
            if subject not in known_subjects
        ]
        with suppress(OSError):  # a reader who may not write here is refused all the same
            self.append(*lines)

    def append(self, *lines: VerdictLine) -> None:
        """Add lines, which are on disk when this returns. Raises OSError."""
        if self.path is None or not lines:
            return
        texts = (
            line.model_dump_json(include={"at", *line.model_fields_set}, exclude_none=True)
            for line in lines
        )
        durable.append_lines(self.path, "".join(f"{text}\n" for text in texts).encode())
        # The service must be able to extend a file that root's command has created.
        with suppress(OSError):
            directory = self.path.parent.stat()
            os.chown(self.path, directory.st_uid, directory.st_gid, follow_symlinks=False)
        self.read()


def _fold_verdict(content: bytes) -> LedgerVerdict:
    """Return the verdict after all lines. One that is unreadable or half-written is a failure."""
    failures: dict[int, VerdictLine] = {}
    ruling = VerdictLine(kind="passed")  # the last line that was not a failure
    offset = repaired_at = 0
    for text in content.removesuffix(b"\n").split(b"\n") if content else ():
        try:
            line = VerdictLine.model_validate_json(text)
        except ValidationError:
            line = VerdictLine(kind="failed", subject=FILE_NAME, says="có dòng không đọc được")
        if line.kind == "failed":
            if line.began is None or line.began >= ruling.clears:
                failures[offset] = line
        else:
            failures = {
                start: failure
                for start, failure in failures.items()
                if (start if failure.began is None else failure.began) >= line.clears
            }
            ruling, repaired_at = line, offset
        offset += len(text) + 1
    losses, findings = frozenset(ruling.losses), frozenset(ruling.findings)
    accepted_subjects = losses | findings
    still_open = {
        line.subject: line for line in failures.values() if line.subject not in accepted_subjects
    }
    return LedgerVerdict(still_open, losses, findings, repaired_at, len(content))
