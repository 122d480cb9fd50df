"""Queries: a diff of two regulations, and a preview of adopting another one in mid-season.

The preview shows which rules, deadlines and «verdicts» (units' award outcomes) would change,
and which scorecards and awards would no longer fit.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import NamedTuple

from ledger.aggregates.award import Award
from ledger.aggregates.award.procedure_events import FileReceived
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import RegulationAdopted, Season
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from ledger.regulation_files.summary import summary
from ledger.rulebook.deadlines import due_in_season
from ledger.rulebook.regulation import NO_CLAUSE_TEXT, Regulation
from ledger.rulebook.scale import Scale

_SentencesByTitle = Mapping[str, Sequence[str]]
_Sentence = tuple[tuple[str, bool], ...]
"""The parts of a sentence between its semicolons, each with whether the other side lacks it."""


class SubjectComparison(NamedTuple):
    """The sentences of two regulations on one subject."""

    title: str
    first: tuple[_Sentence, ...]
    second: tuple[_Sentence, ...]

    @property
    def differs(self) -> bool:
        """Whether the two say anything different, or the same in another order."""
        return self.first != self.second


def compare_rules(first: Regulation, second: Regulation) -> list[SubjectComparison]:
    """Return the summaries of two regulations, subject by subject."""
    left, right = (
        {part.title: [line.says for line in part.lines] for part in summary(rules)}
        for rules in (first, second)
    )
    return _compare_subjects(left, right, NO_CLAUSE_TEXT)


def compare_wording(first: Regulation, second: Regulation) -> list[SubjectComparison]:
    """Return the clauses of the same citation whose wording differs, or that one of them lacks."""
    left, right = (
        {rules.citation(clause.id): clause.text.splitlines() for clause in rules.clauses}
        for rules in (first, second)
    )
    return [
        clause for clause in _compare_subjects(left, right, "Không có lời văn") if clause.differs
    ]


def _compare_subjects(
    first: _SentencesByTitle, second: _SentencesByTitle, nothing: str
) -> list[SubjectComparison]:
    subjects = []
    for title in {**first, **second}:
        left, right = first.get(title) or [nothing], second.get(title) or [nothing]
        subjects.append(
            SubjectComparison(title, _mark_differences(left, right), _mark_differences(right, left))
        )
    return subjects


def _mark_differences(lines: Sequence[str], others: Sequence[str]) -> tuple[_Sentence, ...]:
    """Split each sentence at semicolons, and mark the parts that its counterpart lacks.

    The counterpart is the sentence of `others` on the same subject, such as one award.
    """
    by_subject = {says.partition(":")[0]: says for says in others}
    sentences = []
    for says in lines:
        other = says if says in others else by_subject.get(says.partition(":")[0], "")
        sentences.append(tuple((part, part not in other.split("; ")) for part in says.split("; ")))
    return tuple(sentences)


class RegulationChange(NamedTuple):
    """What a season's change of regulation would move; each list has only what differs."""

    before: Regulation
    after: Regulation
    rules: Sequence[SubjectComparison]
    deadlines: Sequence[SubjectComparison]
    verdicts: Sequence[SubjectComparison]
    """The title of each is the code of a unit."""
    units_on_other_scale: Mapping[str, Sequence[str]]
    """Units whose cards keep a scale that the new regulation does not give, by its total."""
    received_files: Sequence[tuple[str, str, date]]
    """Award files that were received: unit, award and day."""
    lost_awards: Sequence[tuple[str, str]]
    """(unit, award name) for each award with recorded events that the new regulation lacks."""


def regulation_change(ledger: Ledger, events: Sequence[AnyRecorded]) -> RegulationChange | None:
    """Return what would change if the unrecorded `events` adopted another regulation.

    Returns None if they are no adoption, the regulation stays the same, or the season has
    neither a regulation nor a scorecard yet.
    """
    if not events or not isinstance(adoption := events[0].facts, RegulationAdopted):
        return None
    (season,) = ledger.states_of(Season, [events[0].stream])
    code = season.code(1)
    cards = [*ledger.states(Scorecard, code).values()]
    before = ledger.regulations.for_season(season, adoption.from_day)
    after = ledger.regulations.by_id(adoption.regulation)
    if not (season.regulations or cards) or before.id == after.id:
        return None
    awards = ledger.journal.below(Award.stream_prefix(code))
    other_scale: dict[str, list[str]] = {}
    for card in cards:
        if card.scale != Scale.under(after.scale, card.scale.total, card.scale.caps):
            other_scale.setdefault(viet(card.scale.total), []).append(card.unit)
    days = _compare_subjects(
        _last_days(season, before, after), _last_days(season, after, before), NO_CLAUSE_TEXT
    )
    rule_changes = [subject for subject in compare_rules(before, after) if subject.differs]
    deadlines = [duty for duty in days if duty.differs]
    verdicts = [*_changed_verdicts(ledger, season, adoption)] if cards else []
    received_files = [
        (stream.rpartition("/")[2], before.award_name(event.facts.level), event.facts.received_on)
        for stream, history in awards.items()
        for event in standing(history)
        if isinstance(event.facts, FileReceived)
    ]
    lost_awards = [
        (stream.rpartition("/")[2], before.award_name(level))
        for stream, history in awards.items()
        for level in sorted(Award.folded(stream, history).levels)
        if after.award(level) is None
    ]
    return RegulationChange(
        before, after, rule_changes, deadlines, verdicts, other_scale, received_files, lost_awards
    )


def _last_days(season: Season, rules: Regulation, other: Regulation) -> _SentencesByTitle:
    """Return the last day of each duty in a season, under a name that both regulations share."""
    first, last, school = season.starts_on, season.ends_on, season.kind == "SCHOOL"
    in_order = sorted((rules, other), key=lambda version: version.id)
    names = {deadline.code: deadline.name for version in in_order for deadline in version.deadlines}
    days = {
        name: due_in_season(duty, first, last, school=school, regulation=rules)
        for duty, name in names.items()
        if first and last
    }
    return {name: [viet_day(due.last)] for name, due in days.items() if due}


def _changed_verdicts(
    ledger: Ledger, season: Season, adoption: RegulationAdopted
) -> Iterator[SubjectComparison]:
    """Yield the units whose outcome would change, as of the last day that the adoption covers."""
    later = [
        period.from_day for period in season.regulations if period.from_day > adoption.from_day
    ]
    last = date.fromordinal(min(later).toordinal() - 1) if later else None
    scenario = Scenario(season=season.code(1), regulation=adoption.regulation, valid_on=last)
    for unit in what_if(ledger, scenario).units:
        before, after = (
            {unit.unit: [f"{name}: {says}" for name, says in outcome.in_words().items()]}
            for outcome in (unit.before, unit.after)
        )
        yield from (
            subject
            for subject in _compare_subjects(before, after, NO_CLAUSE_TEXT)
            if subject.differs
        )
