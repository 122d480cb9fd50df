"""The council (Hội đồng Thi đua - Khen thưởng) that directs the clusters, and its secretariat.

The organisation that serves as the secretariat can change, so it is recorded by date. The code
calls it the standing body (Thường trực Hội đồng; in the guidance phòng Nội vụ, C.2).

    CouncilEstablished -> StandingBodyNamed -> StandingBodyEnded -> StandingBodyNamed …
      LedgerKeptFrom                       once

There is one standing body at a time. A council's code is never reused. Stream: `council/<code>`.
`ledger.kernel.events.Event` explains the events' class attributes, such as `sets` and `rests_on`.
"""

from dataclasses import dataclass, field, replace
from datetime import date
from typing import Annotated, Literal, Self

from ledger.kernel.actors import refuse_city_code
from ledger.kernel.code_names import name_codes
from ledger.kernel.dependence import mentions, steps
from ledger.kernel.events import AnyRecorded, Event, NameCorrected, State, StatedText
from ledger.kernel.fields import Called
from ledger.kernel.refusals import Refused
from ledger.kernel.setting import Sets
from ledger.kernel.terms import BodyCode, Document, FromDay, Name, ToDay
from ledger.kernel.topics import clause_about
from ledger.kernel.values import DocumentRef, PastDay, citation_suffix, viet_day
from ledger.rulebook.binding import Bindings, require_days_in_order, viet_days

COUNCIL_CLAUSE = clause_about("cluster.members")
STANDING_BODY_CLAUSE = clause_about("council.standing-body")

Level = Literal["COMMUNE", "DISTRICT", "CITY"]
"""Cấp xã (after 1/7/2025), cấp huyện (to 30/6/2025), cấp tỉnh."""
_LEVELS: dict[Level, str] = {"COMMUNE": "cấp xã", "DISTRICT": "cấp huyện", "CITY": "cấp tỉnh"}
name_codes(Level, _LEVELS)
LevelOfCouncil = Annotated[Level, Called("Cấp", "Cấp hành chính của Hội đồng.", "DISTRICT")]


class CouncilEstablished(
    Event, topic="council.established.v1", about="cluster.members", called="thành lập Hội đồng"
):
    """The council was established (thành lập) at an administrative level, from a given date."""

    named_from = "from_day"
    identity = ()
    sets = ()
    rests_on = ()
    registers = True
    begins = True

    name: Name
    level: LevelOfCouncil
    from_day: FromDay
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"Thành lập {self.name} ({_LEVELS[self.level]}) từ ngày {viet_day(self.from_day)}"
            f"{citation_suffix(self.document)}"
        )


class StandingBodyNamed(
    Event,
    topic="council.standing-body-named.v1",
    about="council.standing-body",
    called="giao cơ quan thường trực Hội đồng",
):
    """An organisation became the council's secretariat, or standing body (Thường trực Hội đồng).

    `to_day` is its last day, or None if the term is open-ended.
    """

    identity = ("body",)
    sets = ()
    rests_on = (mentions("council.standing-body-ended", same=()),)

    body: BodyCode
    from_day: FromDay
    to_day: ToDay | None = None
    document: Document | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.body} làm Thường trực Hội đồng {viet_days(self.from_day, self.to_day)}"
            f"{citation_suffix(self.document)}"
        )


class StandingBodyEnded(
    Event,
    topic="council.standing-body-ended.v1",
    about="council.standing-body",
    called="thôi làm cơ quan thường trực",
):
    """An organisation ceased to be the council's secretariat; `to_day` was its last day."""

    identity = ("body",)
    sets = ()
    rests_on = (*steps("council.standing-body-named"),)

    body: BodyCode
    to_day: ToDay
    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return (
            f"{self.body} thôi làm Thường trực Hội đồng sau ngày {viet_day(self.to_day)}"
            f"{citation_suffix(self.document)}"
        )


KeptFrom = Annotated[
    PastDay,
    Called(
        "Dùng sổ từ ngày",
        "Việc hết hạn trước ngày này mà chưa ghi gì thì không bị tính là quá hạn. Không muộn hơn "
        "ngày mở sổ.",
        "2024-01-01",
    ),
]


class LedgerKeptFrom(Event, topic="council.ledger-kept-from.v1", called="bắt đầu dùng sổ"):
    """The council declared the date from which it uses this ledger (dùng sổ từ ngày)."""

    identity = ()
    sets = (Sets("kept from", to="kept_from"),)
    rests_on = ()

    kept_from: KeptFrom

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Hội đồng dùng sổ này từ ngày {viet_day(self.kept_from)}"


@dataclass(frozen=True, kw_only=True)
class Council(State, kind="council", key=("council",), called="Hội đồng {0}"):
    """The state of a council, including which organisation was its secretariat on each date."""

    name: str = ""
    level: str = ""
    from_day: date | None = None
    bodies: Bindings[str] = field(default_factory=Bindings)
    kept_from: date | None = None

    def standing_body(self, on: date) -> str | None:
        """Return the code of the council's secretariat on a date, or None if it had none."""
        return next(iter(reversed(self.bodies.on(on))), None)

    def establish(
        self, name: str, *, level: Level, from_day: date, document: DocumentRef | None = None
    ) -> CouncilEstablished:
        """Establish the council. Raises Refused if its code is taken or reserved for the City."""
        if self.name:
            raise Refused(
                f"mã {self.code(1)} đã là của {self.name}", under=COUNCIL_CLAUSE, field="code"
            )
        refuse_city_code(self.code(1), under=COUNCIL_CLAUSE)
        return CouncilEstablished(name=name, level=level, from_day=from_day, document=document)

    def name_standing_body(
        self,
        body: str,
        *,
        from_day: date,
        to_day: date | None = None,
        document: DocumentRef | None = None,
    ) -> StandingBodyNamed:
        """Appoint an organisation as the council's secretariat for a period (C.2).

        Raises Refused if the period overlaps another appointment, which must be ended first.
        """
        self._require_established()
        require_days_in_order(from_day, to_day, under=STANDING_BODY_CLAUSE)
        if clash := next((b for b in self.bodies if b.overlaps(from_day, to_day)), None):
            raise Refused(
                f"{clash.what} đang là Thường trực Hội đồng {clash.days()}; "
                "phải kết thúc trước khi giao cho cơ quan khác",
                under=STANDING_BODY_CLAUSE,
                field="from_day",
            )
        return StandingBodyNamed(body=body, from_day=from_day, to_day=to_day, document=document)

    def end_standing_body(
        self,
        body: str,
        *,
        to_day: date,
        reason: str | None = None,
        document: DocumentRef | None = None,
    ) -> StandingBodyEnded:
        """End an organisation's term as the council's secretariat, with `to_day` as its last day.

        Raises Refused if it is not serving on that date, or if its term already ends then.
        """
        self._require_established()
        if not self.bodies.running(body, to_day):
            raise Refused(
                f"ngày {viet_day(to_day)} {body} không đang làm Thường trực Hội đồng để kết thúc",
                under=STANDING_BODY_CLAUSE,
                field="to_day",
            )
        return StandingBodyEnded(body=body, to_day=to_day, document=document, reason=reason)

    def keep_ledger_from(self, kept_from: date, *, first_day: date) -> LedgerKeptFrom:
        """Record, once only, the date from which the council uses this ledger.

        Tasks due before that date are not reported as overdue. It must not be after `first_day`,
        the date of the ledger's first event, or it would excuse deadlines missed while the ledger
        was in use.
        """
        self._require_established()
        if self.kept_from is not None:
            raise Refused(
                f"đã ghi là dùng sổ từ ngày {viet_day(self.kept_from)}; việc này chỉ ghi một lần",
                field="kept_from",
            )
        if kept_from > first_day:
            raise Refused(
                f"không được muộn hơn ngày mở sổ, {viet_day(first_day)}", field="kept_from"
            )
        return LedgerKeptFrom(kept_from=kept_from)

    def _require_established(self) -> None:
        """Raise Refused if the council has not been established."""
        if not self.name:
            raise Refused(
                f"chưa có Hội đồng mang mã {self.code(1)}", under=COUNCIL_CLAUSE, field="code"
            )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case CouncilEstablished() as e:
                return replace(self, name=e.name, level=e.level, from_day=e.from_day)
            case StandingBodyNamed() as e:
                return replace(self, bodies=self.bodies.with_binding(e.body, e.from_day, e.to_day))
            case StandingBodyEnded() as e:
                return replace(self, bodies=self.bodies.with_end_on(e.body, e.to_day))
            case LedgerKeptFrom() as e:
                return replace(self, kept_from=e.kept_from)
            case NameCorrected() as e if self.name:
                return replace(self, name=e.name)
            case _:
                return self
