"""Query: a scorecard with what stands around it: reprimands, disagreements, awards, and names.

A page shows them together, so they are read together: in few round trips, for one point in time.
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
from ledger.projections.eligibility import known_now
from ledger.questions.answer import Moment
from ledger.questions.awarding.award_grounds import CorrectedTotal, corrected_total
from ledger.questions.awarding.award_register import AwardStatus
from ledger.questions.awarding.eligibility import Eligibility, eligibilities_at
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.organising.directory import NamesView, names_in_season
from ledger.questions.scoring.charges import charges_of
from ledger.questions.scoring.explanation import Explanation, explained, explanation, in_its_cluster
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands_of_card
from ledger.questions.scoring.scorecard import card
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
    """Set if `points` were mistyped, and corrected in place since."""

    @property
    def right_points(self) -> Points | None:
        """The points that the unit truly had at the step."""
        return self.corrected.points if self.corrected else self.points


class CardPage(NamedTuple):
    """Everything the page of a scorecard shows, apart from eligibility."""

    explained: Explanation
    papers: tuple[ReprimandTold, ...]
    disagreements: tuple[DisagreementOnCard, ...]
    awards: tuple[AwardOnCard, ...]
    names: NamesView
    charged: ChargedCard | None = None
    history: Sequence[AnyRecorded] = ()
    """The card's own events."""

    def scorecard(self) -> Scorecard:
        """Return the state that those events give."""
        stream = Scorecard.stream_id(self.explained.season, self.explained.unit)
        return Scorecard.folded(stream, self.history)


def card_page(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> CardPage:
    """Return a card with what stands around it. Unknown: there was no card by then."""
    of = card(ledger, season, unit, as_of, valid_on, whole=True)
    of_season = Season.stream_id(season)
    of_award = Award.stream_id(season, unit)
    until = Cut(of.cut.position)
    around = ledger.kept.cached(
        ("around cards", season),
        lambda: ledger.journal.below(
            Season.stream_prefix(),
            Dispute.stream_prefix(season),
            ReprimandBatch.stream_prefix(season),
            until=until,
        ),
        at=until.position,
    )
    awards = ledger.kept.cached(
        of_award,
        lambda: ledger.journal.histories([of_award], until)[of_award],
        at=until.position,
    )
    papers, disagreements = ledger.kept.cached(
        ("around a card", season, unit, valid_on),
        lambda: (
            reprimands_of_card(ledger, season, unit, of.history, around, of.cut),
            _disagreements(around, unit, of.cut),
        ),
        at=until.position,
        source=(len(of.history), around),
    )
    year = Season.folded(of_season, around.get(of_season, ()))
    rules = ledger.regulations.of(year, valid_on or ledger.today())
    award = Award.folded(of_award, [r for r in awards if of.cut.keeps(r)])
    shown = explained(ledger, of, season, unit, valid_on=valid_on, around=around)
    return CardPage(
        charged=charges_of(ledger, season, unit, of.cut) if rules.tariffs else None,
        explained=in_its_cluster(ledger.reckoning(Cut(of.cut.position, valid_on)), shown),
        papers=papers,
        disagreements=disagreements,
        awards=_awards(award, rules, [r for r in of.history if of.cut.keeps(r)]),
        names=names_in_season(ledger, season, as_of, valid_on, known=year),
        history=of.history,
    )


def card_alone(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> CardPage:
    """Return a card without what stands around it, for when one of those streams is damaged."""
    shown = explanation(ledger, season, unit, as_of=as_of, valid_on=valid_on)
    return CardPage(shown, (), (), (), names_in_season(ledger, season, as_of, valid_on))


def verdicts_on_card(
    ledger: Ledger, shown: Explanation, *, as_of: Moment = None, valid_on: date | None = None
) -> Eligibility | None:
    """Return the unit's verdicts at the position of a card's explanation; None if it has none.

    They are cached, so their `as_of` may be another position with the same verdicts.
    """
    season, unit, at = shown.season, shown.unit, shown.as_of.position

    def ask() -> Eligibility | None:
        found = eligibilities_at(ledger, season, [unit], at, as_of=as_of, valid_on=valid_on)
        return found[0] if found else None

    found = ledger.kept.cached(("verdicts", season, unit, valid_on), ask, at=at)
    if found and depends_on_cluster(ledger.regulations.by_id(found.regulation)):
        return ask()
    return found


def awards_on_card(
    ledger: Ledger, season: str, unit: str, *, as_of: Moment = None, valid_on: date | None = None
) -> tuple[AwardOnCard, ...]:
    """Return the awards that a unit was nominated, proposed or decided for; it may be none."""
    stream = Award.stream_id(season, unit)
    card = Scorecard.stream_id(season, unit)
    histories, _, _ = ledger.histories([stream, card], as_of, valid_on)
    rules = rules_at_hand(ledger, season, valid_on)
    return _awards(Award.folded(stream, histories[stream]), rules, histories[card])


def _disagreements(
    around: Mapping[str, Sequence[AnyRecorded]], unit: str, cut: Cut
) -> tuple[DisagreementOnCard, ...]:
    found: list[DisagreementOnCard] = []
    for stream, history in around.items():
        if not Dispute.owns(stream):
            continue
        counted = [recorded for recorded in history if cut.keeps(recorded)]
        state = Dispute.folded(stream, counted)
        if state.matter is None or state.matter.unit != unit:
            continue
        found.append(
            DisagreementOnCard(
                dispute=state.code(2),
                criterion=state.matter.criterion,
                figure=state.figure,
                claimed=state.claimed,
                stage_name=state.stage.viet,
                raised=counted[0].position,
            )
        )
    return tuple(found)


def _awards(
    award: Award, rules: Regulation, card: Sequence[AnyRecorded]
) -> tuple[AwardOnCard, ...]:
    """Return a unit's awards by level, each with the last step that its status comes from."""
    found: dict[str, AwardOnCard] = {}
    closed = award.closed_flags
    for recorded in award.past:
        facts, at, on = recorded.facts, recorded.position, recorded.on
        level, status = facts.level, cast("AwardStatus", award.status(facts.level))
        if status != "PREPARED" and type(facts) is _STEP_TO.get(status, AwardDecided):
            points = recorded.facts.verdict.points
            right = corrected_total(points, recorded.stands_at, card)
            found[level] = AwardOnCard(
                level=level, status=status, position=at, on=on, points=points, corrected=right
            )
        elif level in found and isinstance(facts, AwardReviewFlagged) and at not in closed:
            found[level] = replace(found[level], flagged=at, why=facts.why())
        elif level in found and isinstance(facts, AwardReviewClosed) and not facts.complaint:
            found[level] = replace(found[level], reviewed=True)
        elif level in found and isinstance(facts, AwardCancelled):
            found[level] = replace(found[level], position=at, on=on)
    return tuple(found[level] for level in rules.in_order(found))


_STEP_TO: dict[str, type] = {"NOMINATED": AwardNominated, "PROPOSED": AwardProposed}


def recorded_of_unit(ledger: Ledger, season: str, unit: str) -> tuple[bool, bool]:
    """Return whether a unit has a scorecard in a season, and whether it has anything to judge."""
    card = Scorecard.stream_id(season, unit)
    has_card = card in ledger.journal.streams(card)
    with ledger.glancing() as connection:
        return has_card, has_card or unit in known_now(connection, season, [unit]).known
