"""Query: the data for a scorecard's page: its points, reprimands, disagreements, awards and names.

They are read together, in few round trips and for one point in time. «Papers» are reprimand
documents, a «level» is an award's code, and «verdicts» say which awards a unit is eligible
for. «Charges» are the deductions that the regulation's fixed tariffs propose.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import NamedTuple, cast

from ledger.aggregates.award import (
    Award,
    AwardCancelled,
    AwardDecided,
    AwardNominated,
    AwardProposed,
    AwardReviewClosed,
    AwardReviewFlagged,
)
from ledger.aggregates.dispute import Dispute
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Cut
from ledger.kernel.events import AnyRecorded
from ledger.kernel.values import Points
from ledger.ledger import Ledger
from ledger.projections.cluster_result import award_by_date
from ledger.projections.eligibility import load_known_facts
from ledger.questions.answer import Moment
from ledger.questions.awarding.award_grounds import CorrectedTotal, corrected_total_of
from ledger.questions.awarding.award_views import AwardStatus
from ledger.questions.awarding.eligibility import Eligibility, eligibilities_at
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.organising.directory import NamesView, names_in_season
from ledger.questions.scoring.charges import charges_of
from ledger.questions.scoring.explanation import (
    Explanation,
    build_explanation,
    explanation,
    with_ranking_cluster,
)
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands_of_card
from ledger.questions.scoring.scorecard import load_card
from ledger.questions.working_year.findings.charges import ChargedCard
from ledger.rulebook.placing import depends_on_cluster
from ledger.rulebook.regulation import Regulation


@dataclass(frozen=True, kw_only=True)
class DisagreementOnCard:
    """A disagreement about a unit's score or conditions: what is claimed, and how far it is.

    `raised` is the position of the event that raised it.
    """

    dispute: str
    criterion: str | None = None
    figure: Points | None = None
    claimed: Points | None = None
    stage_name: str
    raised: int


@dataclass(frozen=True, kw_only=True)
class AwardOnCard:
    """The last nomination, proposal or decision on an award, and the points that it went by.

    `flagged` is the last event since by which the award is to be looked at again, and `why` says
    what changed.
    """

    level: str
    status: AwardStatus
    position: int
    on: date
    points: Points | None = None
    flagged: int | None = None
    why: str = ""
    reviewed: bool = False
    """Whether it was looked at again, and kept."""
    corrected: CorrectedTotal | None = None
    """Set if the step was recorded with a mistyped total, since corrected to `points`."""


class CardPage(NamedTuple):
    """Everything the page of a scorecard shows, apart from eligibility."""

    explanation: Explanation
    reprimands: tuple[ReprimandTold, ...]
    disagreements: tuple[DisagreementOnCard, ...]
    awards: tuple[AwardOnCard, ...]
    names: NamesView
    charges: ChargedCard | None = None
    history: Sequence[AnyRecorded] = ()
    """The card's own events."""

    def scorecard(self) -> Scorecard:
        """Return the scorecard's state, folded from `history`."""
        stream = Scorecard.stream_id(self.explanation.season, self.explanation.unit)
        return Scorecard.folded(stream, self.history)


def card_page(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> CardPage:
    """Return a scorecard with its related records. Raises `Unknown` if it did not exist yet."""
    reading = load_card(ledger, season, unit, as_of, valid_on, whole=True)
    season_stream = Season.stream_id(season)
    until = Cut(reading.cut.position)
    around = ledger.cache.cached_result(
        ("around cards", season),
        lambda: ledger.journal.below(
            Season.stream_prefix(),
            Dispute.stream_prefix(season),
            ReprimandBatch.stream_prefix(season),
            until=until,
        ),
        at=until.position,
    )
    papers, disagreements = ledger.cache.cached_result(
        ("around a card", season, unit, valid_on),
        lambda: (
            reprimands_of_card(ledger, season, unit, reading.history, around, reading.cut),
            _disagreements(around, unit, reading.cut),
        ),
        at=until.position,
        source=(len(reading.history), around),
    )
    year = Season.folded(season_stream, around.get(season_stream, ()))
    rules = ledger.regulations.for_season(year, valid_on or ledger.today())
    award = award_by_date(ledger.reckoning(reading.cut), season, unit)
    view = build_explanation(ledger, reading, season, unit, valid_on=valid_on, around=around)
    return CardPage(
        charges=charges_of(ledger, season, unit, reading.cut) if rules.tariffs else None,
        explanation=with_ranking_cluster(
            ledger.reckoning(Cut(reading.cut.position, valid_on)), view
        ),
        reprimands=papers,
        disagreements=disagreements,
        awards=_awards(award, rules, [r for r in reading.history if reading.cut.keeps(r)]),
        names=names_in_season(ledger, season, as_of, valid_on, known=year),
        history=reading.history,
    )


def card_page_fallback(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> CardPage:
    """Return the page without related records, as a fallback when their streams are damaged."""
    view = explanation(ledger, season, unit, as_of=as_of, valid_on=valid_on)
    return CardPage(view, (), (), (), names_in_season(ledger, season, as_of, valid_on))


def verdicts_on_card(
    ledger: Ledger, view: Explanation, *, as_of: Moment = None, valid_on: date | None = None
) -> Eligibility | None:
    """Return the unit's verdicts at the position of a card's explanation; None if it has none.

    They are cached, so their `as_of` may be another position with the same verdicts.
    """
    season, unit, position = view.season, view.unit, view.as_of.position

    def ask() -> Eligibility | None:
        verdicts = eligibilities_at(
            ledger, season, [unit], position, as_of=as_of, valid_on=valid_on
        )
        return verdicts[0] if verdicts else None

    verdicts = ledger.cache.cached_result(("verdicts", season, unit, valid_on), ask, at=position)
    if verdicts and depends_on_cluster(ledger.regulations.by_id(verdicts.regulation)):
        return ask()
    return verdicts


def awards_on_card(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> tuple[AwardOnCard, ...]:
    """Return the awards that a unit was nominated, proposed or decided for; it may be none."""
    cut, _ = ledger.cut(as_of, valid_on)
    reckoning = ledger.reckoning(cut)
    card = Scorecard.stream_id(season, unit)
    rules = rules_for_wording(ledger, season, valid_on)
    return _awards(award_by_date(reckoning, season, unit), rules, reckoning.histories([card])[card])


def _disagreements(
    around: Mapping[str, Sequence[AnyRecorded]], unit: str, cut: Cut
) -> tuple[DisagreementOnCard, ...]:
    disagreements: list[DisagreementOnCard] = []
    for stream, history in around.items():
        if not Dispute.owns(stream):
            continue
        events = [recorded for recorded in history if cut.keeps(recorded)]
        state = Dispute.folded(stream, events)
        if state.matter is None or state.matter.unit != unit:
            continue
        disagreements.append(
            DisagreementOnCard(
                dispute=state.code(2),
                criterion=state.matter.criterion,
                figure=state.figure,
                claimed=state.claimed,
                stage_name=state.stage.viet,
                raised=events[0].position,
            )
        )
    return tuple(disagreements)


def _awards(
    award: Award, rules: Regulation, card: Sequence[AnyRecorded]
) -> tuple[AwardOnCard, ...]:
    """Return a unit's awards by level, each with the last step that its status comes from."""
    by_level: dict[str, AwardOnCard] = {}
    open_flags = [flag for flag, closed_by in award.reviews if not closed_by]
    for recorded in award.past:
        facts, position, on = recorded.facts, recorded.position, recorded.on
        level, status = facts.level, cast("AwardStatus", award.status(facts.level))
        if status != "PREPARED" and type(facts) is _STEP_TO.get(status, AwardDecided):
            points = recorded.facts.verdict.points
            correction = corrected_total_of(recorded, card)
            by_level[level] = AwardOnCard(
                level=level,
                status=status,
                position=position,
                on=on,
                points=points,
                corrected=correction,
            )
        elif level in by_level and isinstance(facts, AwardReviewFlagged) and recorded in open_flags:
            by_level[level] = replace(
                by_level[level], flagged=position, why=facts.describe_change()
            )
        elif level in by_level and isinstance(facts, AwardReviewClosed) and not facts.complaint:
            by_level[level] = replace(by_level[level], reviewed=True)
        elif level in by_level and isinstance(facts, AwardCancelled):
            by_level[level] = replace(by_level[level], position=position, on=on)
    return tuple(by_level[level] for level in rules.in_order(by_level))


_STEP_TO: dict[str, type] = {"NOMINATED": AwardNominated, "PROPOSED": AwardProposed}


def card_and_facts_exist(ledger: Ledger, season: str, unit: str) -> tuple[bool, bool]:
    """Return whether a unit has a scorecard in a season, and whether it has data for a verdict."""
    card = Scorecard.stream_id(season, unit)
    has_card = card in ledger.journal.streams(card)
    with ledger.glancing() as connection:
        return has_card, has_card or unit in load_known_facts(
            connection, season, [unit]
        ).facts_by_unit
