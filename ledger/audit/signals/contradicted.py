"""CONTRADICTED: a line has full points while the fact that it rewards is recorded otherwise.

A criterion names its fact. If no line of a table names registering in time, that one is guessed
from the criteria's words, and the sentence says so.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from ledger.aggregates.criteria import CriteriaSet, Criterion, RewardedFact
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.meeting import Meeting, MeetingHeld
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import ScoresAgreed
from ledger.audit.signals.changes import UnitRecord
from ledger.audit.signals.record import SeasonRecord
from ledger.audit.signals.scored_tables import scored_tables
from ledger.audit.signals.view import NO_POINTS, SignalFigure, SignalKind, SignalView
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import fold_marks, viet, viet_day
from ledger.projections.eligibility import NOTHING_KNOWN, case, known_in_memory
from ledger.questions.working_year.dossier import Dossier, DossierSources, dossier
from ledger.questions.working_year.duties.working_year import models
from ledger.questions.working_year.findings.finding import Finding
from ledger.questions.working_year.findings.meetings import stayed_away
from ledger.rulebook.formulas import Lookup
from ledger.rulebook.regulation import PARTY_LEVELS

CONTRADICTED = SignalKind(
    "CONTRADICTED",
    "Điểm tối đa, nhưng sổ ghi khác",
    "Việc đã làm trên giấy mà chưa ghi vào sổ; bảng tiêu chí vẫn cho đủ điểm trường hợp này.",
)
_GUESSED = "; việc cần đối chiếu chỉ là đoán theo tên tiêu chí"
_IN_TIME = frozenset({"IN_TIME", "ON_BOUNDARY_DAY", "TOO_EARLY", "SPECIAL", "DONE"})
_SHORT = {"GOOD": "tot"}
"""How tables of criteria also call a level."""


class _Otherwise(NamedTuple):
    """What the ledger says against a line, and the points that its own table gives for that."""

    says: str
    positions: tuple[int, ...]
    due: Decimal = NO_POINTS


def contradicted(record: SeasonRecord) -> Iterator[SignalView]:
    """Yield one signal for each unit with such lines; strong if their points decide an award."""
    facts = _RecordedFacts(record)
    for leaves, units in scored_tables(record):
        rewarding = [*_rewarding(leaves)]
        for unit in units:
            against = [
                (leaf, otherwise)
                for leaf, fact in rewarding
                if _is_full(unit, leaf.code) and (otherwise := facts.against(unit, leaf, fact))
            ]
            if against:
                yield _signal(record, unit, against)


def _rewarding(leaves: Sequence[Criterion]) -> Iterator[tuple[Criterion, RewardedFact]]:
    may_guess = all(leaf.rewards != "REGISTERED_IN_TIME" for leaf in leaves)
    for leaf in leaves:
        if leaf.rewards:
            yield leaf, leaf.rewards
        elif may_guess and leaf.type != "penalty":
            name = fold_marks(leaf.name)
            if "dang ky" in name and ("mo hinh" in name or "thi dua" in name):
                yield leaf, "REGISTERED_IN_TIME"


def _is_full(unit: UnitRecord, code: str) -> bool:
    """Tell whether a line has full points, other than because it does not apply to the unit."""
    leaf = unit.card.leaves.get(code)
    return bool(leaf and not leaf.full_marks and unit.lines.get(code, NO_POINTS) >= leaf.max > 0)


def _signal(
    record: SeasonRecord, unit: UnitRecord, against: Sequence[tuple[Criterion, _Otherwise]]
) -> SignalView:
    sentences, figures, positions, points = [], [], [], NO_POINTS
    for leaf, otherwise in against:
        given = unit.lines[leaf.code]
        set_at, stated = max(
            ((c.position, c.after) for c in unit.changes if c.criterion == leaf.code),
            default=(unit.self_score.position, unit.card.own.get(leaf.code)),
        )
        sentences.append(
            f"{unit.name} đạt tối đa {viet(given)} điểm ở tiêu chí {leaf.code} «{leaf.name}»; "
            f"{otherwise.says}{'' if leaf.rewards else _GUESSED}."
        )
        figures.append(
            SignalFigure(
                name=f"Điểm tiêu chí {leaf.code}", value=given, unit=unit.code, criterion=leaf.code,
                position=set_at if stated == given else None,  # else a formula has moved it
            )
        )  # fmt: skip
        positions += [set_at, *otherwise.positions]
        points += given - otherwise.due
    line = against[0][0].code if len(against) == 1 else None
    stake = record.stakes(unit).of_points(unit, points, line)
    return CONTRADICTED.seen(
        " ".join(sentences), cluster=unit.cluster, units=[unit.code], positions=positions,
        strong=stake.is_award, points=points, stake=stake, figures=figures,
    )  # fmt: skip


class _RecordedFacts:
    """Registrations, attendance and party ratings; each is read once, and only if a line asks."""

    def __init__(self, record: SeasonRecord) -> None:
        self._record, self._season = record, record.season.code(1)
        self._years: dict[str, Dossier] = {}
        self._unregistered: dict[str, dict[str | None, _Otherwise]] = {}
        self._absences: dict[str, dict[str | None, list[Finding]]] = {}

    def against(self, unit: UnitRecord, leaf: Criterion, fact: RewardedFact) -> _Otherwise | None:
        """Return what speaks against a line's full points; None: nothing does."""
        if fact == "REGISTERED_IN_TIME":
            return self._registration(unit)
        return self._attendance(unit) if fact == "ATTENDED" else self._rating(unit, leaf)

    def _registration(self, unit: UnitRecord) -> _Otherwise | None:
        """A missing one counts only if half the cluster registered in time: else none are kept."""
        if unit.cluster not in self._unregistered:
            duties = [*models(self._year(unit.cluster))]
            in_time = sum(duty.state in _IN_TIME for duty in duties)
            failed = self._unregistered[unit.cluster] = {}
            for duty in duties:
                if duty.state == "LATE":
                    says = f"sổ ghi đơn vị đăng ký muộn {duty.days} ngày"
                    failed[duty.unit] = _Otherwise(says, duty.done_by)
                elif duty.state == "MISSING" and 2 * in_time >= len(duties):
                    says = (
                        f"sổ không ghi đơn vị đăng ký đầy đủ đến hạn {viet_day(duty.last)}, "
                        f"trong khi {in_time} đơn vị khác có"
                    )
                    failed[duty.unit] = _Otherwise(says, ())
        return self._unregistered[unit.cluster].get(unit.code)

    def _attendance(self, unit: UnitRecord) -> _Otherwise | None:
        """Explained absences do not count, nor do those since the day the scores were agreed."""
        if unit.cluster not in self._absences:
            by_unit = self._absences[unit.cluster] = defaultdict(list)
            for absence in stayed_away(self._year(unit.cluster)):
                if absence.cured_on is None:
                    by_unit[absence.unit].append(absence)
        agreed = (r.on for r in unit.card.past if isinstance(r.facts, ScoresAgreed))
        until = max(agreed, default=date.max)
        missed = [one for one in self._absences[unit.cluster][unit.code] if one.arose_on < until]
        if not missed:
            return None
        days = ", ".join(map(viet_day, sorted({one.arose_on for one in missed})))
        says = f"sổ ghi đơn vị vắng họp ngày {days}, không nêu lý do"
        return _Otherwise(says, tuple(at for one in missed for at in one.positions))

    def _rating(self, unit: UnitRecord, leaf: Criterion) -> _Otherwise | None:
        """Full points are for the highest level, unless the line's table gives them for less."""
        known = known_in_memory(self._ratings.get(unit.code, {}), self._season, unit.code)
        facts = case(known or NOTHING_KNOWN).facts
        level = facts.party_rating
        if level is None or level == "EXCELLENT":
            return None
        name = fold_marks(PARTY_LEVELS[level])
        keys = {level.casefold(), name, name.removesuffix(" nhiem vu"), _SHORT.get(level)}
        table = leaf.rule.table if isinstance(leaf.rule, Lookup) else ()
        due = next((row.points for row in table if fold_marks(row.key) in keys), NO_POINTS)
        if due >= unit.lines[leaf.code]:
            return None
        says = f"sổ ghi tổ chức đảng xếp loại «{PARTY_LEVELS[level]}»"
        return _Otherwise(says, facts.party_positions, due)

    @cached_property
    def _ratings(self) -> Mapping[str, Mapping[str, Sequence[AnyRecorded]]]:
        """The histories of the ratings that cover each unit."""
        by_unit: dict[str, dict[str, Sequence[AnyRecorded]]] = defaultdict(dict)
        for stream, history in self._below("party-rating").items():
            rating = PartyRating.folded(stream, history).rating
            for unit in rating.covers if rating else ():
                by_unit[unit][stream] = history
        return by_unit

    @cached_property
    def _meetings(self) -> Mapping[str | None, list[str]]:
        """The streams of the meetings that each cluster held."""
        by_cluster: dict[str | None, list[str]] = defaultdict(list)
        for stream, history in self._below("meeting").items():
            for cluster in {r.facts.cluster for r in history if isinstance(r.facts, MeetingHeld)}:
                by_cluster[cluster].append(stream)
        return by_cluster

    def _below(self, kind: str) -> Mapping[str, Sequence[AnyRecorded]]:
        read = self._record.read
        return read.histories(read.streams(f"{kind}/{self._season}/"))

    def _year(self, cluster: str) -> Dossier:
        if cluster not in self._years:
            record = self._record
            read = _OwnMeetings(record.read, self._meetings.get(cluster, ()))
            self._years[cluster] = dossier(
                read, self._season, cluster, record.on, regulations=record.regulations
            )
        return self._years[cluster]


class _OwnMeetings(NamedTuple):
    """The sources of a dossier that has its cluster's meetings, and nothing else of the season.

    A whole dossier goes through every meeting and rating of the season, for each cluster again.
    """

    read: DossierSources
    meetings: Sequence[str]

    def streams(self, prefix: str) -> Sequence[str]:
        """Return the ids of streams that begin with a prefix, in order."""
        if Meeting.owns(prefix):
            return self.meetings
        left_out = prefix.startswith(
            (
                Dispute.stream_prefix(),
                PartyRating.stream_prefix(),
                ReprimandBatch.stream_prefix(),
                CriteriaSet.stream_prefix(),
            )
        )
        return () if left_out else self.read.streams(prefix)

    def histories(self, streams: Sequence[str]) -> Mapping[str, Sequence[AnyRecorded]]:
        """Return the events of streams by stream."""
        return self.read.histories(streams)
