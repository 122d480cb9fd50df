"""Query: unfinished business that may still change a unit's result.

It is a task that somebody owes (a `Debt`), a reprimand not yet deducted, an unresolved
disagreement, or a party rating that an award waits for. These are warnings; they block no
command.
"""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import AwardBallotRecorded, AwardDecided, AwardNominated, AwardProposed
from ledger.aggregates.grade import GradeDecided
from ledger.aggregates.scorecard import (
    CouncilScoreDetermined,
    ReviewCompleted,
    ScoresAgreed,
    ScoreVerified,
)
from ledger.aggregates.scorecard.movements import is_early_decision
from ledger.journal.reckoning import Reckoning
from ledger.kernel.events import STREAMS, AnyRecorded
from ledger.kernel.refusals import Unknown
from ledger.ledger import Ledger
from ledger.projections.projection import kind_of
from ledger.questions.answer import Moment
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.disagreements.dispute_list import dispute_rows
from ledger.questions.organising.directory import NamesView
from ledger.questions.owed.debt_types import Debt
from ledger.questions.owed.debts import debts
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands, reprimands_in
from ledger.questions.supposing.previews import before_and_after

_FINALISING_EVENTS = (
    ReviewCompleted, ScoresAgreed, ScoreVerified, CouncilScoreDetermined, GradeDecided,
    AwardNominated, AwardBallotRecorded, AwardProposed, AwardDecided,
)  # fmt: skip
UNDECIDED = "UNDECIDED_DISAGREEMENT"


class LooseEnd(NamedTuple):
    """Something open about a unit's points; `says` does not name the unit."""

    unit: str
    code: str
    says: str
    debt: Debt | None = None


def loose_ends(
    ledger: Ledger, season: str, *, as_of: Moment = None, valid_on: date | None = None
) -> list[LooseEnd]:
    """Return what may still move the points of a season's units, the reprimands first."""
    papers = reprimands(ledger, season, as_of=as_of, valid_on=valid_on).papers
    return _collect_loose_ends(
        ledger, ledger.reckoning(ledger.cut(as_of, valid_on)[0]), season, papers
    )


def _collect_loose_ends(
    ledger: Ledger, reckoning: Reckoning, season: str, papers: Sequence[ReprimandTold]
) -> list[LooseEnd]:
    ends = []
    for paper in papers:
        is_due = paper.state == "UNAPPLIED" or paper.unpaid
        if is_due and (paper.belongs_to or paper.season) == season:
            points_text = "đủ điểm" if paper.points_most else "điểm"
            says = (
                f"chưa trừ {points_text} theo văn bản phê bình, nhắc nhở «{paper.document.printed}»"
            )
            ends.append(LooseEnd(paper.unit, "UNAPPLIED_REPRIMAND", says))
    for row in dispute_rows(ledger, reckoning, season):
        if row.is_unresolved:
            criterion_text = f" về tiêu chí {row.criterion}" if row.criterion else ""
            says = f"còn ý kiến khác nhau{criterion_text} chưa giải quyết"
            ends.append(LooseEnd(row.unit or row.raised_by, UNDECIDED, says))
    open_debts = debts(reckoning, season, ledger.today())
    return [*dict.fromkeys(ends), *(LooseEnd(d.unit, d.code, d.says, d) for d in open_debts)]


def loose_end_warnings(
    ledger: Ledger, events: Sequence[AnyRecorded], names: NamesView
) -> Iterator[str]:
    """Yield warnings on unfinished business, for previewed events that finalise units' results."""
    units_by_season: dict[str, dict[str, None]] = {}
    for event in events:
        if isinstance(event.facts, _FINALISING_EVENTS) and not is_early_decision(event.facts):
            kind = STREAMS[kind_of(event.stream)]
            season, unit = kind.part(event.stream, "season"), kind.part(event.stream, "unit")
            units_by_season.setdefault(season, {})[unit] = None
    for season, units in units_by_season.items():
        _, after = before_and_after(ledger, events)
        papers = reprimands_in(after, season, units)
        for end in _collect_loose_ends(ledger, after, season, papers):
            if end.unit in units and end.code != "MOVED_AFTER_AWARD":  # the preview has the flags
                yield f"{names.get(end.unit, end.unit)}: {end.says}"
        unrated_units = _units_awaiting_rating(ledger, season, units)
        if unrated_names := [names.get(unit, unit) for unit in unrated_units]:
            yield f"{', '.join(unrated_names)}: chưa có xếp loại tổ chức đảng để xét khen thưởng"


def _units_awaiting_rating(ledger: Ledger, season: str, units: Collection[str]) -> Iterator[str]:
    """Yield the units of which some verdict waits for the party rating."""
    for unit in units:
        with suppress(Unknown):
            verdicts = eligibility(ledger, season, unit).verdicts
            grounds = {(f.ground, f.effect) for verdict in verdicts for f in verdict.findings}
            if ("PARTY_RATING", "PENDING") in grounds:
                yield unit
