"""Results (thành tích): a unit's awards and ratings in years outside the ledger's seasons.

    (ResultRecorded -> ResultCancelled?)*

These results are copied from source documents, and no eligibility verdict uses them. A result
belongs to the year of the achievement, not to the year of the decision that recognised it.
Stream: `results/<unit>`.
"""

from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated, Literal, NamedTuple, Self

from ledger.kernel import patterns as re
from ledger.kernel.code_names import name_codes
from ledger.kernel.dependence import mentions
from ledger.kernel.events import AnyRecorded, Event, State, StatedText
from ledger.kernel.fields import FOR_PROGRAMS, Called, Link, Topics
from ledger.kernel.refusals import Faults, Refused
from ledger.kernel.terms import Document, Listing, UnitCode
from ledger.kernel.values import (
    Code,
    DocumentRef,
    EffectiveDay,
    OneLine,
    Position,
    citation_suffix,
    fold_accents,
)

ResultKind = Literal["AWARD", "GRADE", "PARTY_RATING", "NOTHING"]
RESULT_KINDS: dict[ResultKind, str] = {
    "AWARD": "khen thưởng",
    "GRADE": "xếp loại đơn vị",
    "PARTY_RATING": "xếp loại tổ chức đảng",
    "NOTHING": "không được khen thưởng",
}
name_codes(ResultKind, RESULT_KINDS)
FROM_DOCUMENTS_NOTE = "ghi theo văn bản, sổ không theo dõi việc chấm"

KindOfResult = Annotated[ResultKind, Called("Loại", "Kết quả này thuộc loại nào.", "AWARD")]
YearOfResult = Annotated[
    OneLine, Called("Năm", "Năm lập thành tích, như 2023; năm học ghi 2022-2023.", "2023")
]
ResultName = Annotated[
    OneLine,
    Called(
        "Kết quả",
        "Danh hiệu, hình thức khen thưởng hoặc mức xếp loại, như trong văn bản.",
        "Tập thể lao động xuất sắc",
    ),
]
ResultMeant = Annotated[
    Position,
    Called("Thành tích", "Số của sự kiện đã ghi thành tích.", 412),
    Topics("results.recorded.v1"),
    Link("hủy thành tích ghi ở sự kiện số {}"),
]

_YEAR = re.compile(r"(?:nam (?:hoc )?)?(20[0-9]{2})(?: ?[-–—/] ?(20[0-9]{2}))?")


class ResultYear(NamedTuple):
    """A calendar year, or a school year that begins in September of the year `start_year`."""

    start_year: int
    is_school: bool = False

    @classmethod
    def parse(cls, text: str) -> ResultYear:
        """Parse a calendar or school year. Raises Refused for other text, or for a longer period.

        >>> ResultYear.parse("Năm học 2024 – 2025").label, ResultYear.parse("2023").ends_on.month
        ('2024-2025', 12)
        """
        match = _YEAR.fullmatch(" ".join(fold_accents(text).split()))
        if match is None:
            raise Refused("năm phải ghi như 2023, hoặc 2022-2023 nếu là năm học", field="year")
        if match[2] and int(match[2]) != int(match[1]) + 1:
            says = f"{text} không phải một năm; sổ không ghi khen thưởng theo giai đoạn"
            raise Refused(says, field="year")
        return cls(int(match[1]), is_school=bool(match[2]))

    @property
    def label(self) -> str:
        """Return the year for display: "2023", or "2022-2023" for a school year."""
        return (
            f"{self.start_year}-{self.start_year + 1}" if self.is_school else str(self.start_year)
        )

    @property
    def starts_on(self) -> date:
        """Return the year's first day: 1 January, or 1 September for a school year."""
        return date(self.start_year, 9 if self.is_school else 1, 1)

    @property
    def ends_on(self) -> date:
        """Return the year's last day: 31 December, or 31 August for a school year."""
        return date(self.start_year + 1, 8, 31) if self.is_school else date(self.start_year, 12, 31)


def is_same_result_name(first: str | None, second: str | None) -> bool:
    """Return whether two names of results are equal, ignoring diacritics, case and punctuation."""
    first_words = re.findall(r"\w+", fold_accents(first or ""))
    return first_words == re.findall(r"\w+", fold_accents(second or ""))


class ResultRecorded(Event, topic="results.recorded.v1", called="ghi thành tích theo văn bản"):
    """A unit's award or rating for one year was copied from a source document.

    `code` is the regulation's code for that result, if it has one.
    """

    identity = ("year", "kind", "name")
    sets = ()
    rests_on = (mentions("results.cancelled", same=(("year", "year"),)),)

    unit: UnitCode
    year: YearOfResult
    starts_on: Annotated[EffectiveDay, Called("Từ ngày")]
    ends_on: Annotated[EffectiveDay, Called("Đến ngày")]
    kind: KindOfResult
    name: ResultName | None = None
    code: Annotated[Code | None, Called("Mã trong quy định"), FOR_PROGRAMS] = None
    document: Document | None = None
    listing: Listing | None = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        name = f" «{self.name}»" if self.name else ""
        paper = citation_suffix(self.document)
        return f"Thành tích năm {self.year} của {self.unit}: {RESULT_KINDS[self.kind]}{name}{paper}"

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit that received the result."""
        return (self.unit,)


class ResultCancelled(Event, topic="results.cancelled.v1", called="hủy thành tích"):
    """A document cancelled a unit's previously recorded award or rating."""

    goes_back = ("result",)
    identity = ("result",)
    sets = ()
    rests_on = ()

    result: ResultMeant
    unit: UnitCode
    year: YearOfResult
    name: ResultName
    document: Document
    reason: StatedText = None

    def words(self) -> str:
        """Describe the event in plain Vietnamese."""
        return f"Hủy «{self.name}» năm {self.year} của {self.unit}, theo {self.document.printed}"

    def concerns(self) -> tuple[str, ...]:
        """Return the code of the unit whose result was cancelled."""
        return (self.unit,)


class ResultEntry(NamedTuple):
    """A recorded result, with the journal positions of its event and of any cancellation."""

    facts: ResultRecorded
    position: int = 0
    cancelled: int | None = None


@dataclass(frozen=True, kw_only=True)
class UnitResults(State, kind="results", key=("unit",), called="thành tích các năm của {0}"):
    """A unit's awards and ratings copied from source documents, in recording order."""

    kept: tuple[ResultEntry, ...] = ()

    def _valid_results(self, year: ResultYear, kind: ResultKind) -> list[ResultRecorded]:
        """Return a year's results of one kind that are not cancelled."""
        valid = (entry.facts for entry in self.kept if not entry.cancelled)
        return [facts for facts in valid if (facts.year, facts.kind) == (year.label, kind)]

    def has_result(self, year: ResultYear, kind: ResultKind, name: str | None) -> bool:
        """Return whether the unit already has an uncancelled result of this year, kind and name."""
        results = self._valid_results(year, kind)
        return any(
            kind == "NOTHING" or is_same_result_name(result.name, name) for result in results
        )

    def record(
        self,
        year: ResultYear,
        kind: ResultKind,
        name: str | None,
        *,
        document: DocumentRef | None,
        on: date,
        code: str | None = None,
    ) -> ResultRecorded:
        """Record a unit's award or rating for a year, or (kind NOTHING) that it won no award.

        Raises Refused if the year has not begun by the date `on`, if the document predates the
        year, or if the result conflicts with an existing one. A year has at most one grade and one
        party rating, and NOTHING cannot follow an award.
        """
        faults = Faults()
        faults.check(year.starts_on <= on, f"năm {year.label} chưa bắt đầu", field="year")
        if kind == "NOTHING":
            faults.check(not name, "không được khen thưởng thì để trống kết quả", field="name")
            awards = self._valid_results(year, "AWARD")
            faults.check(not awards, f"năm {year.label} đơn vị đã có khen thưởng", field="kind")
        else:
            faults.require(name, "phải ghi kết quả", field="name")
            faults.require_document(document, "ghi thành tích")
        if kind in {"GRADE", "PARTY_RATING"}:
            for other in self._valid_results(year, kind):
                says = f"năm {year.label} đã có {RESULT_KINDS[kind]} «{other.name}»"
                faults.add(Refused(says, field="name"))
        faults.check(
            not (document and document.date) or document.date >= year.starts_on,
            f"văn bản đề ngày trước năm {year.label}",
            field="document",
        )
        faults.refuse()
        return ResultRecorded(
            unit=self.code(1),
            year=year.label,
            starts_on=year.starts_on,
            ends_on=year.ends_on,
            kind=kind,
            name=name,
            code=code,
            document=document,
        )

    def cancel(
        self, result: int, *, document: DocumentRef | None, reason: str | None = None
    ) -> ResultCancelled:
        """Cancel the award or rating that was recorded at the journal position `result`.

        Raises Refused if there is no such result, it is already cancelled, or no document is cited.
        """
        target = next((entry for entry in self.kept if entry.position == result), None)
        if target is None:
            raise Refused(f"sự kiện số {result} không ghi thành tích nào", field="result")
        faults = Faults()
        faults.check(not target.cancelled, "thành tích này đã bị hủy", field="result")
        paper = faults.require_document(document, "hủy thành tích")
        faults.refuse()
        return ResultCancelled(
            result=result,
            unit=self.code(1),
            year=target.facts.year,
            name=target.facts.name or RESULT_KINDS[target.facts.kind],
            document=paper,
            reason=reason,
        )

    def after(self, recorded: AnyRecorded) -> Self:
        """Apply one event and return the new state."""
        match recorded.facts:
            case ResultRecorded() as e:
                return replace(self, kept=(*self.kept, ResultEntry(e, recorded.position)))
            case ResultCancelled(result=result):
                position = recorded.position
                entries = (
                    entry._replace(cancelled=position) if entry.position == result else entry
                    for entry in self.kept
                )
                return replace(self, kept=tuple(entries))
            case _:
                return self
