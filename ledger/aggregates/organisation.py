"""Organisation (tổ chức): the lifecycle that units and other organisations (bodies) share.

    Registered -> Renamed* -> Dissolved
      Divided, Inherited       parts given away or taken over; the organisation continues

Organisations are renamed, merged and split, but their history must stay as it was. Names have
effective dates, and succession is many to many (NQ 1656/NQ-UBTVQH15 formed five wards from parts of
old ones). Dissolution is final. A dissolved organisation's history is never attributed to its
successors, and its code is never reused. Units and bodies each define their own event topics,
stream kinds and clauses.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, ClassVar, Self

from ledger.kernel.actors import refuse_city_code
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Event, NameCorrected, State
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document, FromDay, Name, NameBefore, ToDay
from ledger.kernel.values import Code, DocumentRef, viet_day
from ledger.rulebook.binding import NameHistory, require_days_in_order
from ledger.rulebook.succession import (
    Share,
    require_active_successor,
    require_other_parties,
    require_partial_shares,
    viet_shares,
)

Successors = Annotated[
    tuple[Code, ...],
    Called("Bên kế thừa", "Mã của những nơi tiếp nhận nhiệm vụ, nếu có.", ["PD"]),
    CodeOf("unit", "body"),
]
Shares = Annotated[tuple[Share, ...], Called("Các phần chuyển giao")]


class Renamed(Event):
    """The organisation was renamed, effective from a date; earlier events keep the old name."""

    named_from = "from_day"

    before: NameBefore
    name: Name
    from_day: FromDay


class Dissolved(Event):
    """The organisation was dissolved (giải thể, sáp nhập, chia tách); `to_day` was its last day.

    `shares` says what each successor received. It is None unless one of them received only a part.
    """

    noun: ClassVar[str]
    name: Name
    to_day: ToDay
    successors: Successors = ()
    document: Document
    shares: Shares | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        heirs = viet_shares(self.shares) if self.shares else ", ".join(self.successors)
        after = f"; kế thừa: {heirs}" if heirs else ""
        return (
            f"{self.noun} {self.name} kết thúc hoạt động sau ngày {viet_day(self.to_day)}, "
            f"theo {self.document.printed}{after}"
        )


class Divided(Event):
    """The organisation gave named parts to others; `to_day` was its last day with them."""

    noun: ClassVar[str]
    name: Name
    to_day: ToDay
    shares: Shares
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.noun} {self.name} chuyển giao một phần sau ngày {viet_day(self.to_day)} và vẫn "
            f"hoạt động, theo {self.document.printed}; nhận: {viet_shares(self.shares)}"
        )


class Inherited(Event):
    """The organisation took over all or part of other organisations from `from_day` (kế thừa)."""

    noun: ClassVar[str]
    name: Name
    from_day: FromDay
    shares: Shares
    document: Document

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.noun} {self.name} kế thừa từ ngày {viet_day(self.from_day)}, "
            f"theo {self.document.printed}: {viet_shares(self.shares)}"
        )


@dataclass(frozen=True, kw_only=True)
class Organisation(State):
    """An organisation, its names by date, its last day and its successors."""

    noun: ClassVar[str]
    clause: ClassVar[str | None] = None
    dissolved: ClassVar[type[Dissolved]]
    divided: ClassVar[type[Divided]]
    inherited: ClassVar[type[Inherited]]
    naming: ClassVar[tuple[str, ...]]
    """The topics of the events that set the organisation's name."""

    from_day: date | None = None
    names: NameHistory = field(default_factory=NameHistory)
    to_day: date | None = None
    successors: tuple[str, ...] = ()

    def exists(self, on: date) -> bool:
        """Return whether the organisation exists on the date `on`."""
        has_begun = self.from_day is not None and self.from_day <= on
        return has_begun and (self.to_day is None or on <= self.to_day)

    def dissolve(
        self,
        *,
        to_day: date,
        document: DocumentRef | None,
        successors: Sequence[str] = (),
        shares: Sequence[Share] = (),
    ) -> Dissolved:
        """Dissolve the organisation after its last day, `to_day`, and name its successors.

        Pass `shares` instead of `successors` to say which part each successor receives.

        Raises Refused if the organisation is unknown or already dissolved, `to_day` precedes its
        first day, a successor is repeated or is the organisation itself, or `document` is missing.
        """
        successors = tuple(share.code for share in shares) or tuple(successors)
        first = self._require_registered()
        if self.to_day is not None:
            raise self._dissolved_error("code")
        faults = Faults(self.clause)
        with faults.at():
            require_days_in_order(first, to_day, under=self.clause)
        faults.check(
            self.code(1) not in successors and len(set(successors)) == len(successors),
            f"{self.noun} kế thừa phải khác chính {self.noun} này và mỗi {self.noun} chỉ ghi "
            "một lần",
            field="successors",
        )
        paper = faults.require_document(document, f"kết thúc hoạt động của {self.noun}")
        faults.refuse()
        return self.dissolved(
            name=self.names.on(to_day),
            to_day=to_day,
            successors=successors,
            document=paper,
            shares=tuple(shares) if any(share.part for share in shares) else None,
        )

    def divide(self, *, to_day: date, shares: Sequence[Share], document: DocumentRef) -> Divided:
        """Transfer named parts to other organisations after `to_day`, while this one continues.

        Raises Refused if the organisation is unknown, or if `to_day` is before its first day, or on
        or after its last. Each of `shares` must name a part, and a different other organisation.
        """
        first = self._require_registered()
        if self.to_day is not None and self.to_day <= to_day:
            raise self._dissolved_error("continuing")
        faults = Faults(self.clause)
        with faults.at():
            require_days_in_order(first, to_day, under=self.clause)
        with faults.at():
            require_other_parties(self.code(1), shares, under=self.clause, field="transfers")
        with faults.at():
            require_partial_shares(shares, under=self.clause)
        faults.refuse()
        return self.divided(
            name=self.names.on(to_day), to_day=to_day, shares=tuple(shares), document=document
        )

    def inherit(
        self, *, from_day: date, shares: Sequence[Share], document: DocumentRef
    ) -> Inherited:
        """Take over all or part of other organisations, with effect from `from_day`.

        Raises Refused if this organisation does not exist on that date, or if `shares` is empty,
        names this organisation or names another twice.
        """
        self._require_registered()
        faults = Faults(self.clause)
        exists = self.exists(from_day)
        with faults.at():
            require_other_parties(self.code(1), shares, under=self.clause, field="transfers")
        with faults.at():
            require_active_successor(
                self.names.last, from_day, exists=exists, under=self.clause, field="transfers"
            )
        faults.refuse()
        return self.inherited(
            name=self.names.on(from_day), from_day=from_day, shares=tuple(shares), document=document
        )

    # Guards and helpers for the commands

    def _require_unused_code(self, *, citys: bool = False) -> None:
        """Raise Refused unless this stream's code is free for registering a new organisation.

        Codes are never reused. The code reserved for the City is allowed only if `citys` is true.
        """
        if self.from_day is not None:
            raise Refused(
                both(
                    f"mã {self.code(1)} đã là của {self.names.last}, không dùng lại được",
                    f"The code {self.code(1)} is already taken.",
                ),
                under=self.clause,
                field="code",
            )
        if not citys:
            refuse_city_code(self.code(1), under=self.clause)

    def _require_renamable(self, name: str, from_day: date) -> None:
        """Raise Refused unless the organisation can be renamed to `name` from `from_day`.

        It must be registered and not dissolved. The new name must differ from the current name, and
        take effect later.
        """
        self._require_registered()
        if self.to_day is not None:
            raise Refused(
                f"{self.noun} {self.names.last} đã kết thúc hoạt động, không đổi tên được",
                under=self.clause,
                field="code",
            )
        named_at = next((r.position for r in reversed(self.past) if r.topic in self.naming), None)
        self.names.check_renaming(name, from_day, under=self.clause, named_at=named_at)

    def _require_registered(self) -> date:
        """Return the organisation's first day. Raise Refused if it was never registered."""
        if self.from_day is None:
            raise Refused(
                both(
                    f"chưa có {self.noun} mang mã {self.code(1)}",
                    f"There is no {self.stream_kind} {self.code(1)}.",
                ),
                under=self.clause,
                field="code",
            )
        return self.from_day

    def _dissolved_error(self, field_name: str) -> Refused:
        """Build the error that says the organisation is dissolved, pointing at an input field."""
        last = viet_day(self.to_day) if self.to_day else ""
        says = f"{self.noun} {self.names.last} đã kết thúc hoạt động sau ngày {last}"
        return Refused(says, under=self.clause, field=field_name)

    # The fold

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case Renamed() as e:
                return replace(self, names=self.names.with_name(e.name, e.from_day))
            case NameCorrected() as e:
                return replace(self, names=self.names.with_spelling(e.name, e.from_day))
            case Dissolved() as e:
                return replace(
                    self, to_day=e.to_day, successors=self._successors_with(e.successors)
                )
            case Divided() as e:
                heirs = [share.code for share in e.shares]
                return replace(self, successors=self._successors_with(heirs))
            case _:
                return self

    def _successors_with(self, heirs: Sequence[str]) -> tuple[str, ...]:
        """Return the current successors followed by `heirs`, without duplicates."""
        return tuple(dict.fromkeys((*self.successors, *heirs)))
