"""The signal CONTRADICTED: a criterion has full points, but the ledger contradicts them.

A signal is a pattern that an inspector should check. Here, for example, a unit has full points for
attendance although its absence is recorded. A criterion (a line, or leaf) declares the fact that
it rewards. If none in a table declares timely registration (of a model initiative, «mô hình»),
that criterion is guessed from its name, and the message says so.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from ledger.aggregates.criteria import Criterion, RewardedFact
from ledger.aggregates.scorecard import ScoresAgreed
from ledger.english.phrases import phrase
from ledger.inspection.signals.changes import UnitRecord
from ledger.inspection.signals.record import ClusterRecord
from ledger.inspection.signals.view import NO_POINTS, SignalFigure, SignalKind, SignalView
from ledger.kernel.bilingual import join_messages
from ledger.kernel.events import Event
from ledger.kernel.values import fold_accents
from ledger.questions.working_year.dossier import Dossier
from ledger.questions.working_year.duties.working_year import models
from ledger.questions.working_year.findings.finding import Finding
from ledger.questions.working_year.findings.meetings import absence_findings
from ledger.rulebook.formulas import Lookup
from ledger.rulebook.regulation import PARTY_LEVELS

CONTRADICTED = SignalKind(
    "CONTRADICTED",
    phrase("Điểm tối đa, nhưng sổ ghi khác"),
    phrase(
        "Việc đã làm trên giấy mà chưa ghi vào sổ; bảng tiêu chí vẫn cho đủ điểm trường hợp này."
    ),
    rests_on="ABSENCE",
)
_GUESSED = phrase("; việc cần đối chiếu chỉ là đoán theo tên tiêu chí")
_IN_TIME = frozenset({"IN_TIME", "ON_BOUNDARY_DAY", "TOO_EARLY", "SPECIAL", "DONE"})
_SHORT = {"GOOD": "tot"}
"""Short names that tables of criteria use for a party rating, without diacritics."""


class _Contradiction(NamedTuple):
    """The recorded evidence against full points, and the points that are `due` instead."""

    says: str
    positions: tuple[int, ...]
    due: Decimal = NO_POINTS


def contradicted_signals(record: ClusterRecord) -> Iterator[SignalView]:
    """Yield one signal for each unit with such lines; strong if their points decide an award."""
    facts = _RecordedFacts(record.dossier)
    for leaves, units, _ in record.tables:
        rewarding = [*_criteria_rewarding_facts(leaves)]
        for unit in units:
            against = [
                (leaf, evidence)
                for leaf, fact in rewarding
                if _is_full(unit, leaf.code) and (evidence := facts.contradiction(unit, leaf, fact))
            ]
            if not against:
                continue
            undue = sum(unit.lines[leaf.code] - evidence.due for leaf, evidence in against)
            # Points deducted from the criteria's group as a whole may be for this very fault.
            if unit.unitemised_cut(leaf.code for leaf, _ in against) < undue:
                yield _signal(record, unit, against)


def _criteria_rewarding_facts(
    leaves: Sequence[Criterion],
) -> Iterator[tuple[Criterion, RewardedFact]]:
    """Yield each criterion that rewards a recorded fact, with that fact."""
    may_guess = all(leaf.rewards != "REGISTERED_IN_TIME" for leaf in leaves)
    for leaf in leaves:
        if leaf.rewards:
            yield leaf, leaf.rewards
        elif may_guess and leaf.type != "penalty":
            name = fold_accents(leaf.name)
            if "dang ky" in name and ("mo hinh" in name or "thi dua" in name):
                yield leaf, "REGISTERED_IN_TIME"


def _is_full(unit: UnitRecord, code: str) -> bool:
    """Return whether a line has full points, other than because it does not apply to the unit."""
    leaf = unit.card.leaves.get(code)
    return bool(leaf and not leaf.full_marks and unit.lines.get(code, NO_POINTS) >= leaf.max > 0)


def _signal(
    record: ClusterRecord, unit: UnitRecord, against: Sequence[tuple[Criterion, _Contradiction]]
) -> SignalView:
    sentences, figures, positions, points = [], [], [], NO_POINTS
    for leaf, evidence in against:
        full_points = unit.lines[leaf.code]
        set_at, stated_points = max(
            ((c.position, c.after) for c in unit.changes if c.criterion == leaf.code),
            default=(
                unit.self_score.position,
                (unit.card.own or unit.card.counting).get(leaf.code),
            ),
        )
        sentences.append(
            phrase(
                "{unit} đạt tối đa {points} điểm ở tiêu chí {criterion} «{name}»; "
                "{records}{guessed}.",
                unit=unit.name,
                points=full_points,
                criterion=leaf.code,
                name=leaf.name,
                records=evidence.says,
                guessed="" if leaf.rewards else _GUESSED,
            )
        )
        figures.append(
            SignalFigure(
                name=f"Điểm tiêu chí {leaf.code}",
                value=full_points,
                unit=unit.code,
                criterion=leaf.code,
                # If the two differ, a formula has changed the points since.
                position=set_at if stated_points == full_points else None,
            )
        )
        positions += [set_at, *evidence.positions]
        points += full_points - evidence.due
    too_many = {leaf.code: unit.lines[leaf.code] - evidence.due for leaf, evidence in against}
    lead = phrase("Nếu bớt {points} điểm này", points=points)
    stake = record.stakes.what_if(unit, deducted=too_many, lead=lead)
    return CONTRADICTED.signal(
        join_messages(" ", sentences), cluster=unit.cluster, units=[unit.code], positions=positions,
        strong=stake.decides_award, points=points, stake=stake, figures=figures,
    )  # fmt: skip


class _RecordedFacts:
    """Registrations, attendance and party ratings; each is read once, and only if a line asks."""

    def __init__(self, dossier: Dossier) -> None:
        self._dossier = dossier

    def contradiction(
        self, unit: UnitRecord, leaf: Criterion, fact: RewardedFact
    ) -> _Contradiction | None:
        """Return the evidence against a criterion's full points; None if there is none."""
        if fact == "REGISTERED_IN_TIME":
            return self._registration_failures.get(unit.code)
        return self._attendance(unit) if fact == "ATTENDED" else self._rating(unit, leaf)

    @cached_property
    def _registration_failures(self) -> Mapping[str | None, _Contradiction]:
        """The late and missing registrations, by unit.

        A missing one counts only if at least half the cluster registered in time. Otherwise the
        cluster presumably does not record registrations.
        """
        duties = [*models(self._dossier)]
        in_time = sum(duty.state in _IN_TIME for duty in duties)
        failures = {}
        for duty in duties:
            if duty.state == "LATE":
                says = phrase("sổ ghi đơn vị đăng ký muộn {days} ngày", days=duty.days)
                failures[duty.unit] = _Contradiction(says, duty.done_by)
            elif (duty.state == "MISSING" or duty.before_ledger) and 2 * in_time >= len(duties):
                says = phrase(
                    "sổ không ghi đơn vị đăng ký đầy đủ đến hạn {day}, trong khi {count} đơn "
                    "vị khác có",
                    day=duty.last_day,
                    count=in_time,
                )
                failures[duty.unit] = _Contradiction(says, ())
        return failures

    @cached_property
    def _absences(self) -> Sequence[Finding]:
        return [absence for absence in absence_findings(self._dossier) if absence.cured_on is None]

    def _attendance(self, unit: UnitRecord) -> _Contradiction | None:
        """Return the unit's unexplained absences before its scores were agreed, or None."""
        agreement_days = (r.on for r in unit.card.past if isinstance(r.facts, ScoresAgreed))
        until = max(agreement_days, default=date.max)
        absences = [
            absence
            for absence in self._absences
            if absence.unit == unit.code and absence.arose_on < until
        ]
        if not absences:
            return None
        days = sorted({absence.arose_on for absence in absences})
        says = phrase("sổ ghi đơn vị vắng họp ngày {days}, không nêu lý do", days=days)
        return _Contradiction(
            says, tuple(position for absence in absences for position in absence.positions)
        )

    def _rating(self, unit: UnitRecord, leaf: Criterion) -> _Contradiction | None:
        """Return the unit's party rating if it is too low for full points, or None.

        Full points need the highest rating, unless the criterion's table gives them for less.
        """
        facts, level = unit.facts, unit.facts.party_rating
        # Only a real party rating counts, not an assessment that the council accepts instead.
        ratings = {r.position for r in self._dossier.events_of(Event, "party-rating")}
        if level is None or level == "EXCELLENT" or ratings.isdisjoint(facts.party_positions):
            return None
        name = fold_accents(PARTY_LEVELS[level])
        keys = {level.casefold(), name, name.removesuffix(" nhiem vu"), _SHORT.get(level)}
        table = leaf.rule.table if isinstance(leaf.rule, Lookup) else ()
        due = next((row.points for row in table if fold_accents(row.key) in keys), NO_POINTS)
        if due >= unit.lines[leaf.code]:
            return None
        says = phrase("sổ ghi tổ chức đảng xếp loại «{level}»", level=phrase(PARTY_LEVELS[level]))
        return _Contradiction(says, facts.party_positions, due)
