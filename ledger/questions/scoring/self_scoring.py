"""Query: the reference information for a unit that is filling in its self-score (tự chấm điểm).

That is last year's points, the evidence and reprimands that others have recorded about the
unit, its «duties» (tasks with a deadline), and when the self-score is due. In the result, `last`
has last season's final points and `handed` the evidence, both by criterion.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta

from ledger.aggregates.evidence import Evidence, EvidenceProvided
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.aggregates.scorecard.stages import OPEN_FOR_UNIT
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded, standing
from ledger.kernel.values import DocumentRef, Points
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, cut_view, unknown_season
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.working_year.calendar import DutyTold, calendar, clusters_of

_OWN_DUTY = "SELF_SCORE"


@dataclass(frozen=True, kw_only=True)
class ProvidedEvidence:
    """A document that another office handed over on a criterion, and the event that says so."""

    source: str
    subject: str
    document: DocumentRef
    position: int


class SelfScoring(Answer):
    """What the ledger knows for a unit's self-score, by criterion where it names one."""

    season: str
    unit: str
    cluster: str | None
    due: date | None = None
    days: int = 0
    """How many days late it is."""
    sent_on: date | None = None
    """When the unit sent its self-score; None if it has not, or has to send another."""
    day_assumed: bool = False
    """Whether no paper states `sent_on`."""
    taken: bool = False
    """Whether the card has gone so far that the unit can no longer send it."""
    before: str | None = None
    """The season before, whose figures are in `last`."""
    last: Mapping[str, Points]
    handed: Mapping[str, tuple[ProvidedEvidence, ...]]
    met: tuple[DutyTold, ...]
    """The unit's duties that are met, and when."""
    owed: tuple[DutyTold, ...]
    """Those that are overdue."""
    reprimands: tuple[ReprimandTold, ...]


def self_scoring(ledger: Ledger, season: str, unit: str) -> SelfScoring:
    """Return the context for a unit's self-score. Raises `Unknown` for an unknown season."""
    cut, moment = ledger.cut(None)
    seasons = ledger.states(Season, until=cut)
    if season not in seasons or seasons[season].starts_on is None:
        raise unknown_season(ledger, season, "season")
    before = season_before(seasons, season, timedelta(days=366))
    cluster, duties = _duties(ledger, season, unit)
    own_duty = next((d for d in duties if d.duty.startswith(_OWN_DUTY)), None)
    others = [d for d in duties if d is not own_duty]
    evidence = Evidence.stream_id(season, unit)
    is_outstanding = own_duty and own_duty.done_on is None and not own_duty.before_ledger
    return SelfScoring(
        as_of=cut_view(moment),
        season=season,
        unit=unit,
        cluster=cluster,
        due=own_duty.due if own_duty else None,
        days=own_duty.days if own_duty and is_outstanding else 0,
        sent_on=own_duty.done_on if own_duty else None,
        day_assumed=bool(own_duty and own_duty.day_assumed),
        taken=_card(ledger, season, unit, cut).stage not in OPEN_FOR_UNIT,
        before=before,
        last=_card(ledger, before, unit, cut).figures(Layer.COUNCIL) if before else {},
        handed=_evidence_by_criterion(ledger.journal.histories([evidence], cut)[evidence]),
        met=tuple(d for d in others if d.done_on is not None),
        owed=tuple(d for d in others if d.done_on is None and d.state == "MISSING"),
        reprimands=reprimands(ledger, season, unit=unit).papers,
    )


def season_before(
    seasons: Mapping[str, Season], season: str, gap: timedelta = timedelta.max
) -> str | None:
    """Return the last season of the same council and kind that ended before this one began.

    None if there is none, or the time between the two seasons exceeds `gap`.
    """
    this = seasons[season]
    earlier = []
    for other_code, other in seasons.items():
        is_alike = other.council == this.council and other.kind == this.kind
        if is_alike and other.ends_on and this.starts_on and other.ends_on < this.starts_on:
            earlier.append((other.ends_on, other_code))
    last, code = max(earlier, default=(None, None))
    near = last is not None and this.starts_on and this.starts_on - last <= gap
    return code if near else None


def _duties(ledger: Ledger, season: str, unit: str) -> tuple[str | None, list[DutyTold]]:
    """Return the unit's cluster, and its own duties of the season."""
    clusters = clusters_of(ledger, season, unit)
    if not clusters:
        return None, []
    schedule = calendar(ledger, season, clusters[-1])
    return clusters[-1], [duty for duty in schedule.duties if duty.unit == unit]


def _card(ledger: Ledger, season: str, unit: str, cut: Cut) -> Scorecard:
    return ledger.state(Scorecard, season, unit, until=cut)


def _evidence_by_criterion(
    history: tuple[AnyRecorded, ...],
) -> dict[str, tuple[ProvidedEvidence, ...]]:
    by_criterion: dict[str, tuple[ProvidedEvidence, ...]] = {}
    for recorded in standing(history):
        facts = recorded.facts
        if isinstance(facts, EvidenceProvided) and facts.criterion:
            evidence = ProvidedEvidence(
                source=facts.source, subject=facts.subject, document=facts.document,
                position=recorded.position,
            )  # fmt: skip
            by_criterion[facts.criterion] = (*by_criterion.get(facts.criterion, ()), evidence)
    return by_criterion
