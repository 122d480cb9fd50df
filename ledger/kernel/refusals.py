"""The exceptions with which the ledger rejects a command.

A user whose command is rejected needs to know what is wrong, in which field, and under which clause
of the regulation. These exceptions carry that, and each means that nothing was recorded. They do
not cover program failures, such as an unavailable database or a violated invariant.

`Faults` collects all the errors in a command, so that its author sees them together.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from datetime import date
from decimal import Decimal
from typing import Any, ClassVar, Literal, NamedTuple, Self, TypedDict, Unpack, cast

from ledger.kernel.bilingual import both, english_of, extend_message

Path = tuple[str | int, ...]
"""The path to a value in a request body: field names and list indexes, outermost first."""

MAX_LISTED_ERRORS = 5
"""The most errors that a combined message lists. `LedgerError.errors` has all of them."""


FaultCode = Literal[
    "refused", "wrong-stage", "out-of-range", "missing-reason-or-document", "key-reused",
    "conflict", "stale", "not-allowed", "unknown", "invalid",
    "required", "required-here", "not-taken", "duplicate", "incomplete", "wrong-sum", "wrong-day",
]  # fmt: skip
"""Machine-readable error codes: those of the exceptions, then finer ones. See `api.md`."""


class FaultDetail(TypedDict, total=False):
    """The machine-readable details of an error, as keyword arguments. See `Fault`."""

    code: FaultCode
    first_act: str | None
    expected: tuple[str, ...]
    minimum: Decimal | date | None
    maximum: Decimal | date | None


def format_path(path: Path) -> str:
    """Format a field path for a Vietnamese error message, counting list items from one.

    >>> format_path(("lines", 0, "points"))
    'lines, mục 1, points'
    """
    return ", ".join(f"mục {step + 1}" if isinstance(step, int) else step for step in path)


class Fault(NamedTuple):
    """One error in a command, with a message for people and details for client programs.

    Attributes:
        says: The message, in Vietnamese.
        under: The clause of the regulation that was violated.
        path: Where the error is in the request body.
        line: The line number, if the request body was read from a file.
        standing: The current value, in the request's format, if the author saw a different one.
        first_act: The command that must be recorded before this one.
        expected: The codes that would be accepted, or that a list is missing.
        minimum: The lowest number or earliest date allowed.
        maximum: The highest number or latest date allowed.
    """

    says: str
    under: str | None = None
    path: Path = ()
    line: int | None = None
    standing: str | None = None
    code: FaultCode = "refused"
    first_act: str | None = None
    expected: tuple[str, ...] = ()
    minimum: Decimal | date | None = None
    maximum: Decimal | date | None = None

    def __str__(self) -> str:
        """Return the message, prefixed with the line number and field path if it has a path.

        >>> str(Fault("quá điểm tối đa", path=("lines", 17, "points"), line=20))
        'dòng 20, trường lines, mục 18, points: quá điểm tối đa'
        """
        line = f"dòng {self.line}, " if self.line else ""
        return f"{line}trường {format_path(self.path)}: {self.says}" if self.path else self.says


class LedgerError(Exception):
    """The base class for rejections of a command. Nothing was recorded."""

    code: ClassVar[FaultCode]
    """The machine-readable error code. It never changes, and `api.md` lists it."""

    def __init__(
        self,
        says: str,
        *,
        under: str | None = None,
        field: str | None = None,
        path: Path = (),
        standing: str | None = None,
        **detail: Unpack[FaultDetail],
    ) -> None:
        """Create an error from a Vietnamese message (`says`) and the violated clause (`under`).

        `field` names the invalid field; use `path` for a nested one, such as `("lines", 17,
        "points")`. `standing` is the current value, if the author saw a different one.
        """
        super().__init__(says)
        self.says = says
        self.under = under
        way = path or ((field,) if field else ())
        detail.setdefault("code", getattr(self, "code", "refused"))
        self.errors: tuple[Fault, ...] = (Fault(says, under, way, standing=standing, **detail),)
        """All the errors: just one, unless `Faults` collected several."""
        self.regulation: str | None = None
        """The regulation that applies to the command's subject, if known."""
        self.rules: Any = None
        """That `Regulation`, once it has been looked up to show the clauses."""

    def tell(self, faults: Sequence[Fault]) -> None:
        """Replace this exception's errors with `faults`, and rebuild its message from them.

        The exception then cites the first fault's clause.
        """
        self.errors = tuple(faults)
        self.says = combine_messages([f.says for f in faults])
        self.args = (self.says,)
        self.under = faults[0].under

    def cite(self, regulation: str | None, clause_in: Callable[[str | None], str | None]) -> None:
        """Set the regulation that applies, and convert every cited clause to its numbering.

        `clause_in` maps a clause to the corresponding clause of that regulation.
        """
        self.regulation = regulation
        self.under = clause_in(self.under)
        self.errors = tuple(fault._replace(under=clause_in(fault.under)) for fault in self.errors)

    @property
    def field(self) -> str | None:
        """Return the innermost field name in the first error's path, or None if it has none."""
        return next((s for s in reversed(self.errors[0].path) if isinstance(s, str)), None)


class Refused(LedgerError):
    """The command breaks a business rule (422). Common kinds of violation have subclasses."""

    code: ClassVar[FaultCode] = "refused"


class WrongStage(Refused):
    """The command comes too early or too late, or the regulation has no such procedural stage."""

    code = "wrong-stage"


class OutOfRange(Refused):
    """Points or a measured value are outside what the criterion, scorecard or reprimand allows."""

    code = "out-of-range"


class Unjustified(Refused):
    """The command lacks a required reason or supporting document."""

    code = "missing-reason-or-document"


class KeyReused(Refused):
    """The command's id (idempotency key) was already used for a different request."""

    code = "key-reused"


class Conflict(LedgerError):
    """Concurrency conflict: the points or the stream changed after the author saw them (409)."""

    code: ClassVar[FaultCode] = "conflict"


class Stale(Conflict):
    """The stream is no longer at the version that the author expected (412)."""

    code = "stale"


class StreamChanged(Conflict):
    """A stream that the command relied on changed concurrently. A retry may succeed (409)."""

    def __init__(self, says: str, *, stream: str) -> None:
        """Create the error from a message and the id of the stream that changed."""
        super().__init__(says)
        self.stream = stream


class NotAllowed(LedgerError):
    """The person may not run this command in this role. The message says who may (403)."""

    code = "not-allowed"


class Unknown(LedgerError):
    """The season, unit, event or page does not exist (404)."""

    code = "unknown"
    missing_code: MissingCode | None = None

    def with_missing_code(self, prefix: str, code: str, says: str | None = None) -> Self:
        """Note which code was not found, so that a command can list those that exist."""
        self.missing_code = MissingCode(prefix, code, says or self.says)
        return self


class MissingCode(NamedTuple):
    """A code, the prefix of the streams of its kind, and the refusal without a list of codes."""

    prefix: str
    code: str
    says: str


class RecordedLater(Unknown):
    """The subject exists, but was recorded after the point in time that a query asked for."""

    def suggest_option(self, option: str) -> None:
        """Add how to ask by effective date. `option` is the caller's name for `valid_on`."""
        advice = both(
            f"; muốn xem những việc đã diễn ra đến một ngày, dù ghi sau, thì chỉ dùng {option}",
            f"For what had happened by a day, whenever it was recorded, use {option} instead.",
        )
        self.tell(
            [fault._replace(says=extend_message(fault.says, after=advice)) for fault in self.errors]
        )


class Invalid(LedgerError):
    """A value is malformed, so no business rule was checked (422)."""

    code = "invalid"


class Faults:
    """Collects the errors in a command, so that one exception reports all of them.

        faults = Faults("B.II.3")
        for n, line in enumerate(lines):
            with faults.at("lines", n):
                leaf.check(line.criterion, line.points)
        if faults.check(meeting, "phải nêu cuộc họp", field="meeting"):
            faults.check(quorate, "cuộc họp không đủ thành viên", under="A.I.3", field="meeting")
        document = faults.require_document(document, "quyết định điểm")
        faults.refuse()

    Only errors that can be corrected together are collected. Others are raised immediately: the
    author lacks permission, the subject does not exist, it is too late for the command, or a
    stream has changed concurrently.
    """

    def __init__(self, under: str | None = None) -> None:
        """Start with no errors. `under` is the regulation clause that errors cite by default."""
        self._under = under
        self._errors: list[Refused | Conflict] = []

    def __bool__(self) -> bool:
        return bool(self._errors)

    def at(self, *path: str | int) -> _CollectingScope:
        """Return a context manager that catches and collects an error raised in its block.

        It catches `Refused` and `Conflict`, except `Stale` and `StreamChanged`, and prefixes the
        error's field path with `path`.
        """
        return _CollectingScope(self, path)

    def add(self, answer: Refused | Conflict, *path: str | int) -> None:
        """Collect an exception to report later, prefixing its errors' field paths with `path`."""
        answer.errors = tuple(f._replace(path=(*path, *f.path)) for f in answer.errors)
        self._errors.append(answer)

    def check(
        self,
        sound: object,
        says: str,
        *,
        under: str | None = None,
        field: str | None = None,
        path: Path = (),
        **detail: Unpack[FaultDetail],
    ) -> bool:
        """Return whether the condition `sound` holds, and collect the error `says` if not."""
        if not sound:
            under = under or self._under
            self._errors.append(Refused(says, under=under, field=field, path=path, **detail))
        return bool(sound)

    def require[T](
        self, value: T | None, says: str, *, under: str | None = None, field: str | None = None
    ) -> T:
        """Return a required value, and collect the error `says` if it is None or an empty string.

        Zero counts as a value. If the value is missing, the result must not be used: call `refuse`
        first, which raises.
        """
        self.check(value is not None and value != "", says, under=under, field=field)
        return cast("T", value)

    def require_justification[T](
        self,
        value: T | None,
        says: str,
        *,
        under: str | None = None,
        field: str | None = None,
        path: Path = (),
    ) -> T:
        """Return a required reason or document, and collect an `Unjustified` error if it is empty.

        As with `require`, call `refuse` before using the result.
        """
        if not value:
            self.add(Unjustified(says, under=under or self._under, field=field, path=path))
        return cast("T", value)

    def require_document[T](self, document: T | None, act: str, *, under: str | None = None) -> T:
        """Return a required supporting document, and collect an error if it is missing.

        `act` names the command in the Vietnamese error message.
        """
        says = both(f"{act} phải dẫn văn bản", "This act must cite a document.")
        return self.require_justification(document, says, under=under, field="document")

    def require_reason(self, reason: str | None, act: str, *, under: str | None = None) -> str:
        """Return a required reason, and collect an error if it is empty.

        `act` names the command in the Vietnamese error message.
        """
        says = both(f"{act} phải nêu lý do", "This act needs a reason.")
        return self.require_justification(reason, says, under=under, field="reason")

    def check_unique(
        self,
        codes: Iterable[Hashable],
        says: str = "{} ghi hai lần",
        *,
        under: str | None = None,
        field: str,
    ) -> None:
        """Collect an error for each duplicate in `codes`, the list in `field`. None is ignored."""
        seen_codes: set[Hashable] = set()
        for index, code in enumerate(codes):
            if code in seen_codes:
                english = english_of(says) or "{} is given twice."
                message = both(says.format(code), english.format(code))
                twice = Refused(message, under=under or self._under, code="duplicate")
                self.add(twice, field, index)
            elif code is not None:
                seen_codes.add(code)

    def refuse(self) -> None:
        """Raise the collected errors as one exception, or do nothing if there are none.

        The exception has the first error's code.
        """
        if not self._errors:
            return
        first = self._errors[0]
        if len(self._errors) > 1:
            kind = next(k for k in type(first).__mro__ if "code" in vars(k))
            first = kind(first.says)
            first.regulation = next((a.regulation for a in self._errors if a.regulation), None)
            first.tell([*dict.fromkeys(f for answer in self._errors for f in answer.errors)])
        raise first


class _CollectingScope:
    """The context manager of `Faults.at`. It is reusable, since large commands enter it often."""

    __slots__ = ("_faults", "_path")

    def __init__(self, faults: Faults, path: Path) -> None:
        self._faults, self._path = faults, path

    def __enter__(self) -> None:
        pass

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: object
    ) -> bool | None:
        if not isinstance(error, Refused | Conflict) or isinstance(error, Stale | StreamChanged):
            return None
        self._faults.add(error, *self._path)
        return True


def require_document_and_reason[T](
    document: T | None, reason: str | None, act: str, under: str
) -> tuple[T, str]:
    """Check that a command has both a supporting document and a reason, and return them.

    Raises Unjustified if either is missing. The error names the command as `act`, and cites the
    clause `under`.
    """
    faults = Faults(under)
    paper = faults.require_document(document, act)
    stated_reason = faults.require_reason(reason, act)
    faults.refuse()
    return paper, stated_reason


def combine_messages(says: Sequence[str], extra_count: int = 0) -> str:
    """Join error messages into one Vietnamese sentence that lists at most `MAX_LISTED_ERRORS`.

    `extra_count` is the number of further errors to include in the count.

    >>> combine_messages(["thiếu lý do", "thiếu văn bản"])
    '2 chỗ chưa đúng: thiếu lý do; thiếu văn bản'
    """
    count = len(says) + extra_count
    if count == 1:
        return says[0]
    others = f"; và {count - MAX_LISTED_ERRORS} chỗ khác" if count > MAX_LISTED_ERRORS else ""
    return f"{count} chỗ chưa đúng: {'; '.join(says[:MAX_LISTED_ERRORS])}{others}"
