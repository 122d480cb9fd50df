"""Commands for results (thành tích) that were decided outside this ledger's seasons.

A result is an award, a grade, a party rating, or the statement that there was no award
(`NOTHING`). Examples are results from earlier years, and a ministry's award.
"""

from collections.abc import Iterable, Mapping
from datetime import date
from typing import Annotated

from pydantic import Field

from ledger.acts.act import Desk, act
from ledger.acts.lookups import check_registered_units
from ledger.acts.offering import Offering
from ledger.acts.required_fields import NeededWhen, Paper
from ledger.acts.rights import REGISTRY
from ledger.acts.scope import resolve
from ledger.aggregates.results import (
    KindOfResult,
    ResultEntry,
    ResultKind,
    ResultMeant,
    ResultName,
    ResultRecorded,
    ResultYear,
    UnitResults,
    YearOfResult,
    is_same_result_name,
)
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Receipt
from ledger.kernel.fields import Called
from ledger.kernel.refusals import NotAllowed, Refused
from ledger.kernel.terms import Document, Listing, ReasonText, UnitCode
from ledger.kernel.values import DocumentRef, Value
from ledger.ledger import Ledger
from ledger.questions.awarding.unit_years import seasons_of_units
from ledger.questions.organising.directory import names_now, standing_bodies
from ledger.rulebook.regulation import PARTY_LEVELS, Regulation


class ResultLine(Value):
    """One result of one unit in one year."""

    unit: UnitCode
    year: YearOfResult
    kind: KindOfResult
    name: Annotated[ResultName | None, NeededWhen("trừ khi không được khen thưởng")] = None
    document: Annotated[Document | None, NeededWhen("khi không có văn bản chung")] = None


class DecidedInSeason(Refused):
    """Raised for a result that must be recorded in one of the unit's seasons instead."""

    def __init__(self, season: Season) -> None:
        """Take that season."""
        says = f"kết quả này phải ghi trong «{season.name}», vì sổ theo dõi đơn vị năm đó"
        super().__init__(says, field="year")
        self.season = season


class ResultValidator:
    """Validates a list of results, each against the ledger and the rows before it."""

    def __init__(self, ledger: Ledger, on: date) -> None:
        """Take the ledger as it is now, and the day of the act."""
        self._ledger, self._on = ledger, on
        self._seasons = seasons_of_units(ledger, ledger.cut(None)[0])
        self._rules: dict[ResultYear, Regulation] = {}
        self.states: dict[str, UnitResults] = {}

    def add_row(
        self,
        unit: str,
        year_text: str,
        kind: ResultKind,
        name: str | None,
        paper: DocumentRef | None,
    ) -> ResultRecorded | None:
        """Return the event for one row, or None for a duplicate. Raises `Refused` if invalid."""
        year, regulations = ResultYear.parse(year_text), self._ledger.regulations
        for entry in self._seasons.get(unit, ()):
            if entry.year == year:
                rules = regulations.for_season(entry.season, entry.season.clamp_date(date.max))
                if _is_decided_in_season(rules, kind, name):
                    raise DecidedInSeason(entry.season)
        if unit not in self.states:
            self.states[unit] = self._ledger.state(UnitResults, unit)
        if (state := self.states[unit]).has_result(year, kind, name):
            return None
        if year not in self._rules:
            self._rules[year] = regulations.nearest(None, year.ends_on)
        code = _result_code(self._rules[year], kind, name)
        event = state.record(year, kind, name, document=paper, on=self._on, code=code)
        self.states[unit] = state.but(kept=(*state.kept, ResultEntry(event)))
        return event


def _is_decided_in_season(rules: Regulation, kind: ResultKind, name: str | None) -> bool:
    """Return whether a season under a regulation decides such a result."""
    defined_results = {
        "GRADE": rules.grades,
        "PARTY_RATING": rules.party_levels,
        "NOTHING": rules.awards,
    }
    if kind != "AWARD":
        return bool(defined_results[kind])
    return bool(_result_code(rules, kind, name)) or any(
        _may_mean(award.name, name) for award in rules.awards
    )


def _may_mean(award: str, name: str | None) -> bool:
    """Return whether `name` is `award` with the granting body omitted, or named more fully.

    >>> [_may_mean("Giấy khen của UBND xã", n) for n in ("giấy khen", "Giấy khen của UBND xã Mẫu")]
    [True, True]
    >>> _may_mean("Giấy khen", "Giấy khen của Giám đốc Sở")
    False
    """
    bare, _, grantor = award.partition(" của ")
    begins = " ".join((name or "").split()[: len(award.split())])
    return bool(grantor) and (is_same_result_name(bare, name) or is_same_result_name(award, begins))


def _result_code(rules: Regulation, kind: ResultKind, name: str | None) -> str | None:
    """Return the code of a result, if the regulation has one of that name."""
    names: Mapping[str, list[tuple[str, str]]] = {
        "AWARD": [
            (award.code, label)
            for award in rules.awards
            for label in (award.name, rules.award_name(award.code), rules.award_label(award.code))
        ],
        "GRADE": [(grade.code, grade.name) for grade in rules.grades],
        "PARTY_RATING": [*PARTY_LEVELS.items()],
    }
    return next(
        (code for code, label in names.get(kind, ()) if is_same_result_name(label, name)), None
    )


@act(
    "results.record",
    "results",
    says="Ghi thành tích các năm trước theo văn bản",
    records="results.recorded",
    may=(REGISTRY,),
    offer=Offering(done_now=True, creates=("results.recorded.v1",)),
)
def record(
    desk: Desk,
    *,
    lines: Annotated[
        tuple[ResultLine, ...],
        Called("Thành tích", "Mỗi dòng một kết quả của một đơn vị trong một năm."),
        Field(min_length=1, max_length=2_000),
    ],
    document: Annotated[
        Document | None, Called("Văn bản chung", "Dùng cho các dòng không ghi văn bản riêng.")
    ] = None,
    listing: Listing | None = None,
) -> Receipt:
    """Record results from papers, all of them or none; one that is known already is skipped."""
    check_registered_units(desk, [line.unit for line in lines], "lines")
    _require_own_council(desk, (line.unit for line in lines))
    result_list = ResultValidator(desk.ledger, desk.mandate.on)
    acts: list[Act[UnitResults]] = []
    duplicate_lines: list[str] = []
    for index, line in enumerate(lines):
        paper = line.document or (None if line.kind == "NOTHING" else document)
        with desk.faults.at("lines", index):
            if event := result_list.add_row(line.unit, line.year, line.kind, line.name, paper):
                acts.append(_recording(event.model_copy(update={"listing": listing})))
            else:
                duplicate_lines.append(str(index + 1))
    desk.faults.refuse()
    if not acts:
        raise Refused("sổ đã có tất cả các kết quả này", field="lines")
    receipt = desk.record(
        acts, relies_on={s.stream: s.version for s in result_list.states.values()}
    )
    says = f"không ghi lại dòng {', '.join(duplicate_lines)}: sổ đã có kết quả đó"
    return receipt._replace(notices=(says,) if duplicate_lines else ())


def _require_own_council(desk: Desk, units: Iterable[str]) -> None:
    """Raise `NotAllowed` if a unit belongs to a council whose secretariat is not the author."""
    ledger, on = desk.ledger, desk.mandate.on
    standing = standing_bodies(ledger, on)
    for unit in dict.fromkeys(units):
        council = resolve(ledger, {"unit": unit}, on, strict=False).council
        if council and standing.get(council) != desk.mandate.by.body:
            name = names_now(ledger).get(unit, unit)
            raise NotAllowed(f"{name} thuộc Hội đồng khác; Thường trực của Hội đồng đó ghi")


def _recording(event: ResultRecorded) -> Act[UnitResults]:
    return Act(UnitResults, UnitResults.stream_id(event.unit), lambda _: event)


@act(
    "results.cancel",
    "result-cancellations",
    says="Hủy thành tích đã ghi theo văn bản",
    records="results.cancelled",
    may=(REGISTRY,),
    offer=Offering(done_now=True),
)
def cancel(
    desk: Desk, *, result: ResultMeant, document: Paper = None, reason: ReasonText | None = None
) -> Receipt:
    """Record that a paper cancelled a result; it stays visible."""
    events = [r for r in desk.ledger.journal.events_at([result]) if UnitResults.owns(r.stream)]
    if not events:
        raise Refused(f"sự kiện số {result} không ghi thành tích nào", field="result")
    _require_own_council(desk, [events[0].stream.partition("/")[2]])
    return desk.decide(
        UnitResults, events[0].stream, lambda s: s.cancel(result, document=document, reason=reason)
    )
