"""The errors with which the ledger refuses to record something.

After each of them, nothing was recorded. They are answers to the user, not errors of the program;
an unavailable database or a violated invariant is not among them. `Faults` collects all errors in
an act, so that its author sees them together.
"""

from collections.abc import Callable, Hashable, Iterable, Sequence
from datetime import date
from decimal import Decimal
from typing import Any, ClassVar, Literal, NamedTuple, TypedDict, TypeVar, Unpack, cast

T = TypeVar("T")

Path = tuple[str | int, ...]
"""The path to a part of an act's body: field names and list indexes, from the outside in."""

SHOWN = 5
"""How many errors one sentence lists; all of them are in `errors`."""


FaultCode = Literal[
    "refused", "wrong-stage", "out-of-range", "missing-reason-or-document", "key-reused",
    "conflict", "stale", "not-allowed", "unknown", "invalid",
    "required", "required-here", "not-taken", "duplicate", "incomplete", "wrong-sum", "wrong-day",
]  # fmt: skip
"""The kinds of faults, for programs: those of refusals, then finer ones. `api.md` lists them."""


class FaultDetail(TypedDict, total=False):
    """What a fault tells a program, which cannot read its message. See `Fault`."""

    code: FaultCode
    first_act: str | None
    expected: tuple[str, ...]
    minimum: Decimal | date | None
    maximum: Decimal | date | None


def place(path: Path) -> str:
    """Return a list index as people count, from one.

    >>> place(("lines", 0, "points"))
    'lines, mục 1, points'
    """
    return ", ".join(f"mục {step + 1}" if isinstance(step, int) else step for step in path)


class Fault(NamedTuple):
    """One error in an act: the message, the clause, and the place in its body.

    `line` is the line in the file from which the body was read. `standing` is what the ledger holds
    now, as the body would have it, if the author saw something else there.

    The rest is for programs. `first_act` names the act that must be recorded before this one.
    `expected` has the codes that would fit, or that a list lacks; `minimum` and `maximum` are the
    bounds of a number or a day.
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
        """Return the error as text for people; programs get the path.

        >>> str(Fault("quá điểm tối đa", path=("lines", 17, "points"), line=20))
        'dòng 20, trường lines, mục 18, points: quá điểm tối đa'
        """
        line = f"dòng {self.line}, " if self.line else ""
        return f"{line}trường {place(self.path)}: {self.says}" if self.path else self.says


class LedgerError(Exception):
    """The ledger refuses an act; nothing was recorded."""

    code: ClassVar[FaultCode]
    """The kind of refusal, for programs. It never changes, and `api.md` lists it."""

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
        """Take the message in Vietnamese, the clause, and the field.

        `path` is the path to a part of a field, such as `("lines", 17, "points")`. `standing` is
        what the ledger holds now, if the author saw something else there.
        """
        super().__init__(says)
        self.says = says
        self.under = under
        way = path or ((field,) if field else ())
        detail.setdefault("code", getattr(self, "code", "refused"))
        self.errors: tuple[Fault, ...] = (Fault(says, under, way, standing=standing, **detail),)
        """All errors; only one unless several were collected."""
        self.regulation: str | None = None
        """The regulation that applies to the act's subject, if known."""
        self.rules: Any = None
        """That `Regulation`, once it has been looked up to show the clauses."""

    def tell(self, faults: Sequence[Fault]) -> None:
        """Replace the message by these errors; the first one determines the clause."""
        self.errors = tuple(faults)
        self.says = together([f.says for f in faults])
        self.args = (self.says,)
        self.under = faults[0].under

    def cite(self, regulation: str | None, clause_in: Callable[[str | None], str | None]) -> None:
        """Name the regulation that applies, and give each error its clause in that one."""
        self.regulation = regulation
        self.under = clause_in(self.under)
        self.errors = tuple(fault._replace(under=clause_in(fault.under)) for fault in self.errors)

    @property
    def field(self) -> str | None:
        """Return the first error's field, the innermost one with a name."""
        return next((s for s in reversed(self.errors[0].path) if isinstance(s, str)), None)


class Refused(LedgerError):
    """The act breaks a rule (422). The common kinds of broken rules have subclasses."""

    code: ClassVar[FaultCode] = "refused"


class WrongStage(Refused):
    """The act comes too early or too late for its subject, or the regulation lacks its step."""

    code = "wrong-stage"


class OutOfRange(Refused):
    """Points or a measured value lie outside what the criterion, card or reprimand allows."""

    code = "out-of-range"


class Unjustified(Refused):
    """The act lacks the reason or document that it must rest on."""

    code = "missing-reason-or-document"


class KeyReused(Refused):
    """The command's id (idempotency key) was used for other content."""

    code = "key-reused"


class Conflict(LedgerError):
    """Concurrency conflict: the figure or stream has changed since the author saw it (409)."""

    code: ClassVar[FaultCode] = "conflict"


class Stale(Conflict):
    """The stream is no longer at the version that the author named (412)."""

    code = "stale"


class Moved(Conflict):
    """Concurrency conflict: a stream that the act relied on changed; a retry may succeed (409)."""

    def __init__(self, says: str, *, stream: str) -> None:
        """Take the stream."""
        super().__init__(says)
        self.stream = stream


class NotAllowed(LedgerError):
    """The person may not perform this act in this role; the message says who may (403)."""

    code = "not-allowed"


class Unknown(LedgerError):
    """The season, unit, event or page does not exist (404)."""

    code = "unknown"


class Invalid(LedgerError):
    """A value is malformed, so no rule was checked (422)."""

    code = "invalid"


class Faults:
    """Collects the errors in an act, so that one refusal reports all of them.

        faults = Faults("B.II.3")
        for n, line in enumerate(lines):
            with faults.at("lines", n):
                leaf.check(line.criterion, line.points)
        if faults.check(meeting, "phải nêu cuộc họp", field="meeting"):
            faults.check(quorate, "cuộc họp không đủ thành viên", under="A.I.3", field="meeting")
        document = faults.document(document, "quyết định điểm")
        faults.refuse()

    Only errors that can be corrected together are collected. Some refusals are raised at once and
    alone: the author has no right, the subject does not exist, it is too late for the act, or a
    stream has changed meanwhile.
    """

    def __init__(self, under: str | None = None) -> None:
        """Begin without errors; `under` is the default clause for errors."""
        self._under = under
        self._found: list[Refused | Conflict] = []

    def __bool__(self) -> bool:
        return bool(self._found)

    def at(self, *path: str | int) -> "_At":
        """Catch a refusal raised in this block, and add it for the part of the body at `path`."""
        return _At(self, path)

    def add(self, answer: Refused | Conflict, *path: str | int) -> None:
        """Add a refusal for the part of the body at `path`."""
        answer.errors = tuple(f._replace(path=(*path, *f.path)) for f in answer.errors)
        self._found.append(answer)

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
        """Return whether a condition holds; add an error if not."""
        if not sound:
            under = under or self._under
            self._found.append(Refused(says, under=under, field=field, path=path, **detail))
        return bool(sound)

    def given(
        self, value: T | None, says: str, *, under: str | None = None, field: str | None = None
    ) -> T:
        """Return a required value; add an error if it is missing. Zero points are a value.

        If it is missing, the result must not be used; `refuse` raises before that.
        """
        self.check(value is not None and value != "", says, under=under, field=field)
        return cast("T", value)

    def basis(
        self,
        value: T | None,
        says: str,
        *,
        under: str | None = None,
        field: str | None = None,
        path: Path = (),
    ) -> T:
        """Return a required reason or document, as `given` does; the error is `Unjustified`."""
        if not value:
            self.add(Unjustified(says, under=under or self._under, field=field, path=path))
        return cast("T", value)

    def paper(self, document: T | None, act: str, *, under: str | None = None) -> T:
        """Return the document that an act requires; add an error if there is none."""
        return self.basis(document, f"{act} phải dẫn văn bản", under=under, field="document")

    def reason(self, reason: str | None, act: str, *, under: str | None = None) -> str:
        """Return the reason that an act requires; add an error if there is none."""
        return self.basis(reason, f"{act} phải nêu lý do", under=under, field="reason")

    def once(
        self,
        codes: Iterable[Hashable],
        says: str = "{} ghi hai lần",
        *,
        under: str | None = None,
        field: str,
    ) -> None:
        """Add an error for each code that occurs more than once in a field's list."""
        known: set[Hashable] = set()
        for n, code in enumerate(codes):
            if code in known:
                twice = Refused(says.format(code), under=under or self._under, code="duplicate")
                self.add(twice, field, n)
            elif code is not None:
                known.add(code)

    def refuse(self) -> None:
        """Raise all errors as one, with the first one's code; return if there are none."""
        if not self._found:
            return
        first = self._found[0]
        if len(self._found) > 1:
            kind = next(k for k in type(first).__mro__ if "code" in vars(k))
            first = kind(first.says)
            first.regulation = next((a.regulation for a in self._found if a.regulation), None)
            first.tell([*dict.fromkeys(f for answer in self._found for f in answer.errors)])
        raise first


class _At:
    """The context manager of `Faults.at`, reusable because acts with many lines enter it often."""

    __slots__ = ("_faults", "_path")

    def __init__(self, faults: Faults, path: Path) -> None:
        self._faults, self._path = faults, path

    def __enter__(self) -> None:
        pass

    def __exit__(
        self, kind: type[BaseException] | None, raised: BaseException | None, trace: object
    ) -> bool | None:
        if not isinstance(raised, Refused | Conflict) or isinstance(raised, Stale | Moved):
            return None
        self._faults.add(raised, *self._path)
        return True


def resting_on(document: T | None, reason: str | None, act: str, under: str) -> tuple[T, str]:
    """Return the required document and reason of an act; refuse it if one is missing."""
    faults = Faults(under)
    paper, why = faults.paper(document, act), faults.reason(reason, act)
    faults.refuse()
    return paper, why


def together(says: Sequence[str], more: int = 0) -> str:
    """Return all errors as one sentence; `more` are only counted.

    >>> together(["thiếu lý do", "thiếu văn bản"])
    '2 chỗ chưa đúng: thiếu lý do; thiếu văn bản'
    """
    count = len(says) + more
    if count == 1:
        return says[0]
    others = f"; và {count - SHOWN} chỗ khác" if count > SHOWN else ""
    return f"{count} chỗ chưa đúng: {'; '.join(says[:SHOWN])}{others}"
