"""Flag granted awards for review when the facts that they relied on have changed (R-27)."""

from collections.abc import Callable, Collection, Mapping, Sequence
from datetime import date
from typing import Any

from ledger.acts.act import Desk
from ledger.acts.scoring.recomputing import (
    imagined,
    recomputations,
    recomputations_of_clusters,
    versions,
)
from ledger.aggregates.award import Award, Level, ReviewCause
from ledger.aggregates.award import Verdict as Relied
from ledger.aggregates.award.award import Decision
from ledger.aggregates.conduct import Conduct
from ledger.aggregates.grade import grade_stream
from ledger.aggregates.matter import Matters
from ledger.aggregates.party_organisation import PartyOrganisation
from ledger.aggregates.party_rating import PartyRating
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.season import Season
from ledger.journal.journal import Act, Decided, Receipt
from ledger.journal.statements import Write
from ledger.kernel.events import AnyRecorded, Event
from ledger.projections.eligibility import NOTHING_KNOWN, UnitCase, case, known_in_memory
from ledger.questions.awarding.award_grounds import corrected_total, relied
from ledger.rulebook.regulation import Regulation

Histories = Mapping[str, Sequence[AnyRecorded]]


def histories_about(desk: Desk, season: str, unit: str) -> Histories:
    """Return the histories of the streams that may affect a unit's eligibility in a season.

    Ratings that do not exist yet are included without events, so that an act that relies on their
    absence has a concurrency conflict if one is recorded.
    """
    journal = desk.ledger.journal
    organisations = journal.streams(PartyOrganisation.stream_prefix())
    ratings = {PartyRating.stream_id(season, o.partition("/")[2]) for o in organisations}
    return journal.histories(
        [
            Season.stream_id(season),
            Scorecard.stream_id(season, unit),
            Conduct.stream_id(season, unit),
            Matters.stream_id(season, unit),
            grade_stream(season, unit),
            *sorted(ratings.union(journal.streams(PartyRating.stream_prefix(season)))),
        ]
    )


def case_of(season: str, unit: str, histories: Histories, on: date) -> UnitCase:
    """Return the facts about a unit in these histories, under the regulation of a day."""
    return case(known_in_memory(histories, season, unit) or NOTHING_KNOWN, on)


def verdict_now(desk: Desk, season: str, unit: str, level: Level) -> tuple[Relied, dict[str, int]]:
    """Return the verdict on a unit from everything known, and the versions it relies on."""
    histories = histories_about(desk, season, unit)
    of = case_of(season, unit, histories, desk.mandate.on)
    award = desk.ledger.state(Award, season, unit)
    rules = desk.ledger.regulations.by_id(of.regulation)
    return relied(of, level, award, rules), {**versions(histories), award.stream: award.version}


def on_card(
    desk: Desk,
    season: str,
    unit: str,
    decision: Callable[[Scorecard], Decided | Sequence[Decided]],
    *,
    relies_on: Mapping[str, int] | None = None,
    criteria: Sequence[str] = (),
) -> Receipt:
    """Record a decision that may change a card's figures and, as a result, those of other cards."""
    card = Act(Scorecard, Scorecard.stream_id(season, unit), decision)
    return record_with_reviews(
        desk,
        season,
        [unit],
        [card],
        cause="SCORE_MOVED",
        relies_on=relies_on,
        criteria=criteria,
    )


def record_with_reviews(
    desk: Desk,
    season: str,
    units: Sequence[str],
    acts: Sequence[Act[Any]],
    *,
    cause: ReviewCause,
    relies_on: Mapping[str, int] | None = None,
    criteria: Sequence[str] = (),
) -> Receipt:
    """Record acts, and flag granted awards whose verdict they change, in the same transaction.

    Lines of other cards that change because they are scored against the cluster's leader are
    recorded too: under the sets in `criteria`, or those of the acts' own cards.

    The act relies on the current versions of the awards. If an award is decided meanwhile, on the
    old figures, the act is tried again and flags it.
    """
    moved = recomputations(desk, season, acts, criteria)
    cards = [*((season, unit) for unit in units), *moved.cards]
    reliance = {**(relies_on or {}), **moved.reliance}
    return _record_flagged(desk, cards, [*acts, *moved.acts], cause, reliance)


def record_of_clusters(
    desk: Desk,
    clusters: Collection[str],
    acts: Sequence[Act[Any]],
    *,
    relies_on: Mapping[str, int] | None = None,
    beside: Sequence[Write] = (),
    cards: Sequence[tuple[str, str]] = (),
    cause: ReviewCause = "SCORE_MOVED",
) -> Receipt:
    """Record acts on memberships, the lines that they change, and the flags that result.

    `cards` are the seasons and units whose verdicts other acts among them may change.
    """
    moved = recomputations_of_clusters(desk, clusters, acts)
    reliance = {**(relies_on or {}), **moved.reliance}
    cards, acts = [*cards, *moved.cards], [*acts, *moved.acts]
    return _record_flagged(desk, cards, acts, cause, reliance, beside)


def _record_flagged(
    desk: Desk,
    cards: Sequence[tuple[str, str]],
    acts: Sequence[Act[Any]],
    cause: ReviewCause,
    relies_on: dict[str, int],
    beside: Sequence[Write] = (),
) -> Receipt:
    streams = [Award.stream_id(season, unit) for season, unit in dict.fromkeys(cards)]
    awards = desk.states(Award, streams) if streams else []
    reliance = {**relies_on, **{a.stream: a.version for a in awards}}
    flags: list[Act[Any]] = []
    made: list[AnyRecorded] | None = None
    for award in awards:
        if not any(award.granted(level) for level in award.decisions):
            continue
        season = award.code(1)
        before = dict(histories_about(desk, season, award.code(2)))
        reliance = {**versions(before), **reliance}  # the version read first is the one relied on
        if made is None:
            of_acts = desk.ledger.journal.histories([act.stream for act in acts])
            reliance = {**versions(of_acts), **reliance}
            made = imagined(desk, acts)
        flags += _flags(desk, award, before, made, cause)
    return desk.record([*acts, *flags], relies_on=reliance, beside=beside)


def _flags(
    desk: Desk,
    award: Award,
    before: dict[str, Sequence[AnyRecorded]],
    made: Sequence[AnyRecorded],
    cause: ReviewCause,
) -> list[Act[Award]]:
    """Return the flags on one unit's granted awards whose verdict the assumed events change."""
    season, unit, on = award.code(1), award.code(2), desk.mandate.on
    after = dict(before)
    because = None
    for n, event in enumerate(made):
        if event.stream in after:
            after[event.stream] = (*after[event.stream], event)
            because = n if because is None else because
    if because is None:
        return []
    was, now = (case_of(season, unit, histories, on) for histories in (before, after))
    rules = desk.ledger.regulations.by_id(now.regulation)
    history = desk.ledger.journal.history(award.stream)
    left = Award.folded(award.stream, [*history, *(r for r in made if r.stream == award.stream)])
    card, flags = after[Scorecard.stream_id(season, unit)], []
    for level in (level for level in award.decisions if level in rules.rank):
        verdict = relied(now, level, award, rules)
        grant = left.decisions.get(level)
        then = _as_corrected(left, grant, card, verdict) if grant else None
        if grant and then and not grant.moved and not verdict.differs(then):
            continue  # it is as it was granted, and no flag is left to close
        if award.granted(level) and verdict.differs(relied(was, level, award, rules)):
            flags.append(_flag(award.stream, level, cause, (then, verdict), because, rules))
    return flags


def _as_corrected(
    award: Award, grant: Decision, card: Sequence[AnyRecorded], now: Relied
) -> Relied:
    """Return the verdict of a grant; if its conclusion holds, with a mistyped total put right."""
    stands_at = next(r.stands_at for r in award.past if r.position == grant.position)
    right = corrected_total(grant.verdict.points, stands_at, card)
    if right and now.conclusion == grant.verdict.conclusion:
        return grant.verdict.model_copy(update={"points": right.points})
    return grant.verdict


def _flag(
    stream: str,
    level: Level,
    cause: ReviewCause,
    verdicts: tuple[Relied | None, Relied],
    nth: int,
    rules: Regulation,
) -> Act[Award]:
    """Return the flag caused by the nth event of the act, whose position is known once recorded."""
    then, now = verdicts

    def decision(award: Award) -> Callable[[int], Event]:
        return lambda first: award.flag_review(
            level, because_of=first + nth, cause=cause, then=then, now=now, rules=rules
        )

    return Act(Award, stream, decision)
