"""Find the event that a disagreement disputes, and what its decision has left undone.

The subject is either points on a «line» (criterion) of a scorecard, or an «outside fact»:
a party rating, reprimand or conduct case that a «body» (organisation) recorded. The council
cannot change another body's record, so it «refers» it to that body, which replies or
revises it. `Dispute.awaits` is the body whose reply is due, and `Dispute.result` the position of
the event that ended the dispute.

If only one fact fits when a disagreement is raised, its position is stored. Otherwise the
subject is inferred: the points that were valid on its day or, if the disagreement is on
eligibility, the only rating or case of conduct that counted against the unit then.

A `Reckoning` is the journal at one point in time, and `@reckoned` memoises a function of it.
`standing` drops voided events, and `successors` maps a corrected event's position to its
replacement. «Before» and «after» go by day.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from ledger.aggregates.conduct import Conduct
from ledger.aggregates.dispute import (
    CouncilDecisionIssued,
    DisagreementRaised,
    DisagreementSettled,
    Dispute,
    Effect,
)
from ledger.aggregates.dispute.terms import DISPUTABLE_EXTERNAL_TOPICS
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.reprimand import ReprimandBatch
from ledger.aggregates.scorecard import CouncilScoreDetermined, CriterionAdjusted, Layer, Scorecard
from ledger.aggregates.scorecard.movements import line_movements, movements
from ledger.english.phrases import phrase
from ledger.journal.journal import Cut
from ledger.journal.reckoning import Reckoning, reckoned
from ledger.kernel.bilingual import both
from ledger.kernel.events import AnyRecorded, Histories, standing, successors
from ledger.kernel.values import Value
from ledger.ledger import Ledger
from ledger.projections.criteria import line_of, with_group
from ledger.projections.day_order import in_day_order, is_before
from ledger.projections.history import units_of
from ledger.projections.versions import as_corrected, carried_from, first_position
from ledger.questions.disagreements.figures_by_date import split_at
from ledger.questions.scoring.reprimand_states import ReprimandTold
from ledger.questions.scoring.reprimands import reprimands_in
from ledger.rulebook.unitemised import codes_below

RATING_LEVEL_FIELDS = ("level", "after")
"""The names of the field that holds the level, in a first party rating and in a revised one."""
_DEFERRING = {"OPEN", "REMEDIATION_PENDING"}
"""The statuses in which an inspection still counts against a unit."""


def disputed_event(raising: AnyRecorded, card: Sequence[AnyRecorded]) -> int | None:
    """Return the position of the scorecard event that set the disputed points.

    `raising` is the event that raised the disagreement, and `card` the scorecard's history.
    Returns None if no criterion is disputed, or no earlier event set its points.
    """
    facts = raising.facts
    if not isinstance(facts, DisagreementRaised) or facts.matter.criterion is None:
        return None
    if any(r.position == facts.disputed for r in card) and facts.disputed:
        successor = successors(standing(card)).get(facts.disputed)
        return successor.position if successor else facts.disputed
    before, _ = split_at(standing(card), raising)
    stream = before[0].stream if before else ""
    positions = (
        recorded.position
        for recorded, moves in movements(stream, before)
        if any(move.criterion == facts.matter.criterion for move in moves)
    )
    return max(positions, default=None)


def outside_fact(dispute: Dispute, below: Callable[[str], Histories]) -> AnyRecorded | None:
    """Return the current version of the disputed rating, reprimand or conduct event, or None.

    `below` returns the histories of the streams that begin with a prefix.
    """
    raising = next(iter(dispute.past), None)
    season = _season_of(dispute)
    if raising is None or dispute.matter is None or (unit := dispute.matter.unit) is None:
        return None
    if (position := raising.facts.disputed) is None and dispute.matter.kind != "ELIGIBILITY":
        return None
    prefixes = (kind.stream_prefix(season) for kind in (PartyRating, Conduct, ReprimandBatch))
    histories = (history for prefix in prefixes for history in below(prefix).values())
    events = [r for history in histories for r in standing(history) if unit in units_of(r)]
    if not position:
        return _implied_fact(dispute, split_at(events, raising)[0])
    facts = [event for event in events if event.topic.startswith(DISPUTABLE_EXTERNAL_TOPICS)]
    originals = (event for event in facts if event.position == position)
    return successors(facts).get(position) or next(originals, None)


def _implied_fact(dispute: Dispute, earlier: Sequence[AnyRecorded]) -> AnyRecorded | None:
    """Return the fact that a disagreement must mean, though it names none; or None.

    `earlier` are the unit's ratings, reprimands and conduct before it was raised.
    """
    raising = dispute.past[0]
    referring = next((r for r in dispute.past if vars(r.facts).get("referred_to")), None)
    if referring:  # a decision stays with the body that it names
        earlier = [r for r in earlier if first_position(r) < first_position(referring)]
    facts = [r for r in in_day_order(earlier) if r.topic.startswith(DISPUTABLE_EXTERNAL_TOPICS)]
    ratings = [r for r in facts if PartyRating.owns(r.stream)]
    fitting = [r for r in ratings[-1:] if not _is_highest(r)]
    if not any(Conduct.owns(r.stream) for r in facts):
        return next(iter(fitting), None)
    # The command has named the only fitting fact, unless one was typed after it.
    is_own = raising.facts.matter.unit == raising.facts.matter.raised_by
    is_overtaken = any(first_position(r) > first_position(raising) for r in earlier)
    if not (is_own and is_overtaken) or any(ReprimandBatch.owns(r.stream) for r in facts):
        return None
    conduct = [r for r in earlier if Conduct.owns(r.stream)]
    fitting += _adverse_cases(Conduct.folded(conduct[0].stream, conduct))
    return fitting[0] if len(fitting) == 1 else None


def adverse_facts(reckoning: Reckoning, season: str, units: Collection[str]) -> list[AnyRecorded]:
    """Return the latest event of each case of conduct that still counts against `units`."""
    conducts = (reckoning.state(Conduct, season, unit) for unit in units)
    return [fact for conduct in conducts for fact in _adverse_cases(conduct)]


def _adverse_cases(conduct: Conduct) -> list[AnyRecorded]:
    grounds = [
        *(case for case in conduct.inspections.values() if case.status in _DEFERRING),
        *(case for case in conduct.prosecutions.values() if not case.ended),
        *conduct.disciplines.values(),
        *conduct.shortcomings.values(),
    ]
    last = {
        event.facts.code: event
        for event in in_day_order(conduct.past)
        if event.topic.startswith(DISPUTABLE_EXTERNAL_TOPICS)
    }
    return [last[case.code] for case in grounds if case.counts and case.code in last]


def ratings_of(reckoning: Reckoning, season: str, units: Collection[str]) -> list[AnyRecorded]:
    """Return the present party ratings of some units."""
    histories = reckoning.below(PartyRating.stream_prefix(season)).values()
    ratings = (
        [r for r in standing(past) if r.topic.startswith(DISPUTABLE_EXTERNAL_TOPICS)]
        for past in histories
    )
    return [
        past_ratings[-1]
        for past_ratings in ratings
        if past_ratings and not {*units}.isdisjoint(units_of(past_ratings[-1]))
    ]


def only_adverse_fact(reckoning: Reckoning, season: str, unit: str, on: date) -> AnyRecorded | None:
    """Return the only conduct case or lower party rating that counts against a unit.

    Returns None if there is none or several, if it is dated after `on`, or if the unit also has
    a reprimand that is not withdrawn.
    """
    ratings = (r for r in ratings_of(reckoning, season, [unit]) if not _is_highest(r))
    fitting = [*adverse_facts(reckoning, season, [unit]), *ratings]
    is_reprimanded = any(p.withdrawal is None for p in reprimands_in(reckoning, season, {unit}))
    return fitting[0] if len(fitting) == 1 and fitting[0].on <= on and not is_reprimanded else None


def _season_of(dispute: Dispute) -> str:
    return Dispute.part(dispute.stream, "season")


def _is_highest(rating: AnyRecorded) -> bool:
    return "EXCELLENT" in map(vars(rating.facts).get, RATING_LEVEL_FIELDS)


def stands_against(reckoning: Reckoning, season: str, unit: str, fact: AnyRecorded) -> bool:
    """Return whether a reprimand or a case of conduct still counts against a unit."""
    if ReprimandBatch.owns(fact.stream):
        papers = reprimands_in(reckoning, season, {unit})
        return any(p.forwarded == fact.position and p.withdrawal is None for p in papers)
    cases = {(r.stream, r.facts.code) for r in adverse_facts(reckoning, season, [unit])}
    return (fact.stream, vars(fact.facts).get("code")) in cases


def is_cited_fact_upheld(dispute: Dispute) -> bool:
    """Return whether the latest decision, in any round, upheld a fact that a rival unit cited."""
    decisions = [r.facts for r in dispute.past if type(r.facts) is CouncilDecisionIssued]
    return any(decision.applies_fact for decision in decisions[-1:])


def is_referral_open(
    reckoning: Reckoning, dispute: Dispute, fact: AnyRecorded, before: AnyRecorded | None = None
) -> bool:
    """Return whether a referral is open: the body has neither replied nor changed `fact`.

    It is never open if the council upheld the fact. With `before`, what followed that event does
    not count.
    """
    if not (dispute.awaits and dispute.matter) or is_cited_fact_upheld(dispute):
        return False
    code = vars(fact.facts).get("code")
    [history] = reckoning.histories([fact.stream]).values()
    events = split_at(standing(history), before)[0] if before else standing(history)
    later = (r for r in events if is_before(fact, r) and r.facts.nature != "DERIVED")
    on_case = (r for r in later if code in {None, vars(r.facts).get("code")})
    # A version recorded after the decision is a correction, unless it is only a replayed copy.
    is_corrected = fact.position > dispute.result and not carried_from(fact)
    is_corrected &= not before or fact.position < before.position
    return not (is_corrected or any(dispute.matter.unit in units_of(r) for r in on_case))


def refunded_reprimands(
    reckoning: Reckoning, dispute: Dispute, effects: Sequence[Effect]
) -> Iterator[ReprimandTold]:
    """Yield the reprimands still in force although the decision refunded their whole deduction."""
    season = _season_of(dispute)
    gaining_units = {effect.unit for effect in effects if (effect.before or 0) < effect.after}
    for paper in reprimands_in(reckoning, season, gaining_units) if gaining_units else ():
        if paper.state == "APPLIED" and paper.ended:
            card = reckoning.state(Scorecard, season, paper.unit)
            ends = (r.facts for r in card.past if r.position == paper.ended)
            if any(type(e) is CouncilScoreDetermined and e.dispute == dispute.stream for e in ends):
                yield paper


def declined_referral(reckoning: Reckoning, dispute: Dispute) -> str | None:
    """Return a message that a body answered the decision and left its fact unchanged, or None.

    The message follows the outcome's name. If the disagreement identifies no fact, the answer could
    equally mean that the decision was carried out, so the result is None.
    """
    decision = dispute.decision
    if not (decision and (body := decision.referred_to)) or dispute.awaits:
        return None
    if fact := outside_fact(dispute, reckoning.below):
        # The fact is unchanged if the referral would still be open had the body not replied.
        unchanged_facts = (
            [fact] if is_referral_open(reckoning, dispute.but(awaits=body), fact) else []
        )
    else:
        papers = refunded_reprimands(reckoning, dispute, decision.effects)
        unchanged_facts = [
            event
            for event in reckoning.events_at([paper.forwarded for paper in papers])
            if event.whose == body
        ]
    if not unchanged_facts:
        return None
    fact_name = _KEPT_FACTS.get(unchanged_facts[0].topic.partition(".")[0], phrase("việc đã ghi"))
    return phrase("nhưng {body} đã trả lời và giữ nguyên {what}", body=body, what=fact_name)


_KEPT_FACTS = {
    "party-rating": both("xếp loại", "party rating"),
    "reprimand": phrase("văn bản phê bình, nhắc nhở"),
}


class KeptLine(NamedTuple):
    """A criterion whose points the council left unchanged, but which the cluster then adjusted.

    `due_points` is the points that it should have; `positions` are those of the later adjustments.
    """

    card: Scorecard
    criterion: str
    due_points: Decimal
    positions: tuple[int, ...]


def adjusted_after_keeping(reckoning: Reckoning, dispute: Dispute) -> KeptLine | None:
    """Return the disputed criterion if the cluster adjusted it after the council let it stand.

    Returns None if the decision set points, the adjustments cancel out, or the council has
    determined that criterion's points itself.
    """
    matter = dispute.matter
    decision = dispute.decision if dispute.is_decided else None
    if not (decision and matter and matter.unit and (code := matter.criterion)):
        return None
    if matter.kind != "SCORE" or dispute.outcome != "STANDS" or decision.effects:
        return None
    card = reckoning.state(Scorecard, _season_of(dispute), matter.unit)
    ending = next(r for r in dispute.past if r.position == dispute.result)
    changes: dict[int, Decimal] = {}
    for event in card.past:
        facts = event.facts
        if type(facts) is not CriterionAdjusted or facts.criterion != code:
            continue
        if is_before(ending, event):
            changes[event.position] = facts.after - facts.before
    points = card.figure(code, Layer.COUNCIL)
    net_change = sum(changes.values())
    if points is None or not net_change or line_of(card, code) in card.determined:
        return None
    return KeptLine(card, code, points - net_change, (*changes,))


@reckoned
def decisions_without_points(reckoning: Reckoning, season: str) -> tuple[Dispute, ...]:
    """Return a season's decided disagreements whose decision set no points."""
    disputes = (d for d in reckoning.states(Dispute, season).values() if d.is_decided)
    return tuple(d for d in disputes if d.decision and not d.decision.effects)


def unapplied_lines(
    reckoning: Reckoning, dispute: Dispute
) -> Iterator[tuple[Scorecard, str, Decimal]]:
    """Yield (scorecard, criterion, points) for agreed or decided points that a scorecard lacks.

    A criterion that was set again after the disagreement ended is skipped. But points that the
    council let stand without naming them are due again once the cluster adjusts them.
    """
    if line := adjusted_after_keeping(reckoning, dispute):
        yield line.card, line.criterion, line.due_points
    for ending in (r for r in dispute.past if dispute.is_closed and r.position == dispute.result):
        match ending.facts:
            case CouncilDecisionIssued(effects=effects):
                due_lines = [(e.unit, e.criterion, e.after) for e in effects if e.before != e.after]
            case DisagreementSettled(matter=matter, points=Decimal() as agreed) if (
                matter.unit and matter.criterion
            ):
                due_lines = [(matter.unit, matter.criterion, agreed)]
            case _:
                due_lines = []
        for unit, criterion, points in due_lines:
            card = reckoning.state(Scorecard, _season_of(dispute), unit)
            card = with_group(reckoning, card, criterion)  # in case the "criterion" is a group
            has_them = card.figure(criterion, Layer.COUNCIL) == points
            lines = (criterion, *codes_below(card.groups, criterion))
            _, later = split_at(card.past, ending)
            is_set_again = any(m.criterion in lines for r in later for m in line_movements(r.facts))
            if not (has_them or is_set_again):
                yield card, criterion, points


def is_ruled_in_words(reckoning: Reckoning, season: str, unit: str, level: str) -> bool:
    """Return whether a nomination awaits action on a free-text decision that chose no unit."""
    decisions = (d.decision for d in reckoning.states(Dispute, season).values() if d.awaits)
    return any(
        (ruling.matter.unit, ruling.matter.level, ruling.outcome, ruling.chosen)
        == (unit, level, "OTHERWISE", None)
        for ruling in decisions
        if ruling
    )


class Referral(Value):
    """A disagreement whose decision asks a `body` to look again at its fact, at `position`."""

    dispute: str
    body: str
    position: int


@reckoned
def referrals(reckoning: Reckoning, season: str) -> Mapping[str, tuple[Referral, ...]]:
    """Return the season's unanswered referrals, by the unit that they concern."""
    by_unit: dict[str, tuple[Referral, ...]] = {}
    for code, dispute in reckoning.states(Dispute, season).items():
        unit, body = dispute.matter and dispute.matter.unit, dispute.awaits
        fact = outside_fact(dispute, reckoning.below) if body else None
        if unit and body and fact and is_referral_open(reckoning, dispute, fact):
            referral = Referral(dispute=code, body=body, position=fact.position)
            by_unit[unit] = (*by_unit.get(unit, ()), referral)
    return by_unit


def disagreements_about(
    ledger: Ledger, position: int, card: Sequence[AnyRecorded]
) -> Iterator[AnyRecorded]:
    """Yield the events that raised a disagreement on the points set at `position` in `card`."""
    _, season, unit = card[0].stream.split("/")
    streams = ledger.journal.streams(Dispute.stream_prefix(season))
    for history in ledger.journal.histories(streams).values():
        for recorded in as_corrected(history):
            matter = getattr(recorded.facts, "matter", None)
            of_unit = matter is not None and matter.unit == unit
            if of_unit and disputed_event(recorded, card) == position:
                yield recorded


def load_disputed_position(ledger: Ledger, raising: AnyRecorded) -> int | None:
    """Return the position of the event that set the disputed points, or None.

    Like `disputed_event`, but loads the scorecard's history as it was when `raising` was
    recorded.
    """
    matter = getattr(raising.facts, "matter", None)
    if not isinstance(raising.facts, DisagreementRaised) or matter is None or not matter.unit:
        return None
    stream = Scorecard.stream_id(raising.stream.split("/")[1], matter.unit)
    card = ledger.journal.histories([stream], Cut(raising.position))[stream]
    return disputed_event(raising, card)
