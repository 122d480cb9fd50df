"""The season aggregate (năm thi đua): the period that is scored, its council and its regulation.

    SeasonOpened -> RegulationAdopted+ -> SeasonClosed
    ResultsAggregated*                    reports to the district (C.2-2, B.II.3)

A season need not be a calendar year: schools have their own year (R-32), so rules count days from
the start of the season. A regulation is identified by the hash of its content. A new regulation is
adopted by another event, effective from a date, and earlier decisions stay valid. Closing a season
is final. Stream: `season/<id>`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated, Literal, NamedTuple, Self

from pydantic import Field

from ledger.kernel.bilingual import both
from ledger.kernel.code_names import name_codes
from ledger.kernel.dependence import steps
from ledger.kernel.events import AnyRecorded, Event, NameCorrected, State, StatedText
from ledger.kernel.fields import Called, CodeOf
from ledger.kernel.refusals import Faults, Refused, Unjustified, WrongStage
from ledger.kernel.terms import (
    ClusterCode,
    CouncilCode,
    Document,
    FromDay,
    Name,
    SentOn,
    StatedContent,
    UnitCode,
)
from ledger.kernel.topics import clause_about
from ledger.kernel.values import (
    Code,
    Day,
    DocumentRef,
    EffectiveDay,
    Text,
    citation_suffix,
    viet_day,
)
from ledger.rulebook.binding import require_days_in_order, viet_days, years_later
from ledger.rulebook.validity import RegulationEnd, describe_replacement

RESULTS_REPORT_CLAUSE = clause_about("council.results")
MAX_SEASON_YEARS = 2
"""The maximum length of a season in years. A longer season must be a typo."""

SeasonKind = Literal["CALENDAR", "SCHOOL"]
_KINDS: dict[SeasonKind, str] = {"CALENDAR": "năm công tác", "SCHOOL": "năm học"}
name_codes(SeasonKind, _KINDS)
KindOfSeason = Annotated[SeasonKind, Called("Loại", "Tính theo năm công tác hay năm học.")]
StartsOn = Annotated[EffectiveDay, Called("Từ ngày", "Ngày đầu của năm thi đua.", "2025-01-01")]
EndsOn = Annotated[EffectiveDay, Called("Đến ngày", "Ngày cuối của năm thi đua.", "2025-12-31")]
RegulationCode = Annotated[
    Code,
    Called("Quy định", "Mã của quy định áp dụng cho năm thi đua.", "ha-dong-2024"),
    CodeOf("regulation"),
]
Digest = Annotated[str, Field(pattern="^[0-9a-f]{64}$")]
"""A SHA-256 in lower-case hexadecimal."""

RecipientBody = Annotated[
    Code,
    Called("Nơi nhận", "Mã của cơ quan nhận báo cáo.", "UBND"),
    CodeOf("body"),
]


class SeasonOpened(Event, topic="season.opened.v1", called="mở năm thi đua"):
    """A season was opened under a council; its first and last dates are inclusive."""

    happened = named_from = "starts_on"
    identity = ()
    sets = ()
    rests_on = ()
    registers = True
    begins = True

    name: Name
    kind: KindOfSeason
    starts_on: StartsOn
    ends_on: EndsOn
    council: CouncilCode

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return (
            f"Mở {self.name} ({_KINDS[self.kind]}), {viet_days(self.starts_on, self.ends_on)}, "
            f"thuộc Hội đồng {self.council}"
        )


def _name_regulation(regulation: str, title: str | None) -> str:
    """Return how Vietnamese messages refer to a regulation: by title, or else by code."""
    return f"«{title}»" if title else f"quy định {regulation}"


class RegulationAdopted(
    Event, topic="season.regulation-adopted.v1", about="council.adopt", called="áp dụng quy định"
):
    """A regulation (quy định) was adopted for the season, effective from a date.

    `digest` is the hash of its content. If the regulation expires before the season ends,
    `served_until` is its last valid date and `instead` is the regulation that replaces it.
    """

    identity = ()
    sets = ()
    rests_on = ()

    regulation: RegulationCode
    digest: Annotated[Digest, Called("Mã kiểm SHA-256")]
    from_day: FromDay
    document: Document | None = None
    served_until: Annotated[Day | None, Called("Quy định áp dụng đến hết ngày")] = None
    instead: Annotated[Code | None, Called("Quy định thay thế")] = None
    title: Annotated[Text | None, Called("Tên quy định")] = None
    """The title of a regulation issued in this ledger. Built-in regulations go by their ids."""

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return (
            f"Áp dụng {_name_regulation(self.regulation, self.title)} "
            f"từ ngày {viet_day(self.from_day)}"
            f"{citation_suffix(self.document)} "
            f"(mã kiểm SHA-256 {self.digest[:12]}…){self._expiry_warning()}"
        )

    def _expiry_warning(self) -> str:
        """Return a warning if the regulation expires before the season ends, else ""."""
        if self.served_until is None:
            return ""
        until = self.served_until
        now = "; đã có bản thay thế" if self.title else f"; {describe_replacement(self.instead)}"
        return (
            f". LƯU Ý: quy định này chỉ áp dụng đến hết ngày {viet_day(until)}"
            f"{now if self.instead else ''}"
        )


class SeasonClosed(Event, topic="season.closed.v1", called="kết thúc năm thi đua"):
    """The season was closed; nothing more is scored in it."""

    follows = (SeasonOpened,)
    identity = ()
    sets = ()
    rests_on = (*steps(*follows),)

    document: Document | None = None
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return f"Kết thúc năm thi đua{citation_suffix(self.document)}"


class ResultsAggregated(
    Event,
    topic="season.results-aggregated.v1",
    about="council.results",
    called="báo cáo tổng hợp kết quả",
):
    """The council's secretariat reported the clusters' results to the district (C.2-2)."""

    identity = ()
    sets = ()
    rests_on = ()

    clusters: Annotated[tuple[ClusterCode, ...], Field(min_length=1)]
    units: tuple[UnitCode, ...] = ()
    to: RecipientBody
    sent_on: SentOn
    document: Document
    content: StatedContent = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese, for display."""
        return (
            f"Tổng hợp kết quả thi đua của {', '.join(self.clusters)}, báo cáo {self.to} "
            f"ngày {viet_day(self.sent_on)}, theo {self.document.printed}"
        )

    def concerns(self) -> tuple[str, ...]:
        """Return the units whose results were reported."""
        return self.units


class AdoptedRegulation(NamedTuple):
    """A regulation and the date from which it applies to the season."""

    from_day: date
    regulation: str
    digest: str
    title: str | None = None


@dataclass(frozen=True, kw_only=True)
class Season(State, kind="season", key=("season",), called="năm thi đua {0}"):
    """The state of a season: its dates, its council and its regulations, earliest first."""

    name: str = ""
    kind: str = ""
    starts_on: date | None = None
    ends_on: date | None = None
    council: str = ""
    regulations: tuple[AdoptedRegulation, ...] = ()
    closed: bool = False

    def regulation(self, on: date) -> AdoptedRegulation | None:
        """Return the regulation in force on a date, or None if the season has adopted none.

        For a date before any regulation applies, return the earliest regulation.
        """
        in_effect = [r for r in self.regulations if r.from_day <= on]
        return in_effect[-1] if in_effect else next(iter(self.regulations), None)

    def describe_date_outside(self, on: date) -> str:
        """Say in Vietnamese that a date lies outside the season, and which days the season has."""
        days = (viet_day(self.clamp_date(end)) for end in (date.min, date.max))
        return f"ngày {viet_day(on)}, ngoài năm thi đua (từ {' đến '.join(days)})"

    def clamp_date(self, on: date) -> date:
        """Clamp a date to the season's date range. If the season was never opened, return `on`."""
        if self.starts_on is None or self.ends_on is None:
            return on
        return min(max(on, self.starts_on), self.ends_on)

    def open(
        self, name: str, *, kind: SeasonKind, starts_on: date, ends_on: date, council: str
    ) -> SeasonOpened:
        """Open the season under a council. A season's code can never be reused.

        Raises Refused if the code is in use, the dates are out of order, or the season is longer
        than two years.
        """
        faults = Faults()
        faults.check(
            self.starts_on is None,
            both(
                f"mã {self.code(1)} đã là của {self.name}",
                f"The season {self.code(1)} is already open.",
            ),
            field="season",
        )
        with faults.at():
            require_days_in_order(starts_on, ends_on, under=None, field="ends_on")
        faults.check(
            ends_on < years_later(starts_on, MAX_SEASON_YEARS),
            both(
                f"năm thi đua {viet_days(starts_on, ends_on)} dài quá hai năm",
                "A season cannot last longer than two years.",
            ),
            field="ends_on",
        )
        faults.refuse()
        return SeasonOpened(
            name=name, kind=kind, starts_on=starts_on, ends_on=ends_on, council=council
        )

    def adopt(
        self,
        regulation: str,
        *,
        digest: str,
        from_day: date,
        document: DocumentRef | None = None,
        valid_from: date | None = None,
        ended: RegulationEnd | None = None,
        title: str | None = None,
    ) -> RegulationAdopted:
        """Adopt a regulation for the season, effective from `from_day`.

        `valid_from` and `ended` give the regulation's own period of validity. A regulation that
        expires before the season ends can still be adopted, and the event records its expiry.

        Raises Refused if the season is not open, or if the regulation is already in force. Also if
        `from_day` is before `valid_from`, after the season, or the date of another adoption.
        """
        last = self._require_open()
        if valid_from and from_day < valid_from:
            raise Refused(
                f"{_name_regulation(regulation, title)} dùng từ ngày {viet_day(valid_from)}; "
                f"ngày áp dụng {viet_day(from_day)} ở trước đó, "
                f"hãy chọn ngày từ {viet_day(valid_from)}",
                field="from_day",
            )
        if from_day > last:
            raise Refused(
                f"ngày áp dụng {viet_day(from_day)} ở sau ngày cuối năm thi đua {viet_day(last)}",
                field="from_day",
            )
        if clash := next((r for r in self.regulations if r.from_day == from_day), None):
            raise Refused(
                f"từ ngày {viet_day(from_day)} năm thi đua đã áp dụng "
                f"{_name_regulation(clash.regulation, clash.title)}",
                field="from_day",
            )
        standing = self.regulation(from_day)
        if standing and (standing.regulation, standing.digest) == (regulation, digest):
            raise Refused(
                f"năm thi đua đang áp dụng {_name_regulation(regulation, title)}",
                field="regulation",
            )
        early_expiry = ended if ended and ended.last_day < last else None
        return RegulationAdopted(
            regulation=regulation,
            digest=digest,
            from_day=from_day,
            document=document,
            served_until=early_expiry.last_day if early_expiry else None,
            instead=early_expiry.instead if early_expiry else None,
            title=title,
        )

    def close(self, *, reason: str | None, document: DocumentRef | None = None) -> SeasonClosed:
        """Close the season permanently. Raises Refused if it is not open or no reason is given."""
        self._require_open()
        if not reason:
            raise Unjustified("kết thúc năm thi đua phải nêu lý do", field="reason")
        return SeasonClosed(document=document, reason=reason)

    def report_results(
        self,
        clusters: Sequence[str],
        units: Sequence[str],
        *,
        to: str,
        sent_on: date,
        document: DocumentRef | None,
        content: str | None = None,
    ) -> ResultsAggregated:
        """Record that the clusters' aggregated results were reported to the district.

        This is allowed even after the season has closed. Raises Refused if no document or no
        cluster is given.
        """
        faults = Faults(RESULTS_REPORT_CLAUSE)
        paper = faults.require_justification(
            document, "báo cáo tổng hợp phải dẫn văn bản báo cáo", field="document"
        )
        faults.check(clusters, "phải nêu cụm, khối được tổng hợp", field="clusters")
        faults.refuse()
        return ResultsAggregated(
            clusters=tuple(clusters),
            units=tuple(units),
            to=to,
            sent_on=sent_on,
            document=paper,
            content=content,
        )

    def _require_open(self) -> date:
        """Check that the season is open, and return its last date. Raises Refused otherwise."""
        if self.ends_on is None:
            raise Refused(
                both(
                    f"chưa mở năm thi đua mang mã {self.code(1)}",
                    f"There is no season {self.code(1)}.",
                ),
                field="season",
            )
        if self.closed:
            raise WrongStage(
                both(f"{self.name} đã kết thúc", f"The season {self.code(1)} is closed."),
                field="season",
            )
        return self.ends_on

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the season's new state."""
        match recorded.facts:
            case SeasonOpened() as e:
                return replace(
                    self,
                    name=e.name,
                    kind=e.kind,
                    starts_on=e.starts_on,
                    ends_on=e.ends_on,
                    council=e.council,
                )
            case RegulationAdopted() as e:
                adoption = AdoptedRegulation(e.from_day, e.regulation, e.digest, e.title)
                return replace(self, regulations=tuple(sorted((*self.regulations, adoption))))
            case SeasonClosed():
                return replace(self, closed=True)
            case NameCorrected() as e if self.name:
                return replace(self, name=e.name)
            case _:
                return self
