"""`eligibility` and `awards` in English, and what `explain` and `standings` say of awards."""

from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from decimal import Decimal

from ledger.aggregates.award.procedure import FILE_STATES
from ledger.cli.in_english.wording import EnglishWords, cited, listed, named, points
from ledger.kernel.code_names import names_of
from ledger.kernel.refusals import Unknown
from ledger.questions.awarding.award_faults import open_ends
from ledger.questions.awarding.award_register import (
    AWARD_STATUSES,
    LAPSED,
    MENDED,
    AwardProgress,
    AwardRegister,
    QuotaView,
    award_register,
)
from ledger.questions.awarding.eligibility import (
    Eligibility,
    EligibilityFindingView,
    Lowered,
    VerdictView,
    eligibility,
    fits_lowered,
)
from ledger.questions.awarding.ground_conflicts import GroundConflict
from ledger.questions.awarding.loose_ends import loose_ends
from ledger.questions.awarding.obstacles import CENT, Obstacle
from ledger.questions.awarding.place_views import GradeOfUnit, PlacesOfAward
from ledger.questions.awarding.unit_result import AwardStop, UnitResult, result_on_card
from ledger.questions.owed.terms import DEBTS
from ledger.questions.scoring.explanation import Explanation
from ledger.questions.scoring.standings import standings
from ledger.rulebook.eligibility import EFFECTS, HEADLINES, Ground
from ledger.rulebook.quota import TIES
from ledger.rulebook.regulation import PartyLevel

_FAULTS = {
    "AGAINST_RULES": "its conditions were not met",
    MENDED: "its conditions were not met at the time, though they are now",
    LAPSED: "its conditions are no longer met",
    "NO_STANDARDS": "the statutory standards were not checked",
    "STANDARDS_UNMET": "the statutory standards were not met",
    "BALLOT_UNMET": "too few votes in the council",
    "CLUSTER_BALLOT_UNMET": "too few votes in the cluster",
    "OUTSIDE_PLACES": "its rank gives it no place",
}
"""The faults whose codes do not say enough."""
_PROVISIONAL = " (provisional)"


def eligibility_said(words: EnglishWords, answer: Eligibility) -> Iterator[str]:
    """Yield a unit's verdict on each award, with its grounds."""
    total = words.total(answer.points, answer.layer)
    yield f"{words.name(answer.unit)}, season {answer.season}: {total}"
    if words.rules.party_levels:
        rating = answer.party_rating and named(answer.party_rating, names_of(PartyLevel))
        yield f"Party rating: {rating or 'none that counts is recorded'}"
    yield words.regulation()
    yield ""
    yield from _grade(words, answer)
    if words.rules.awards and (place := answer.place):
        gets = ", ".join(map(words.rung, place.awards)) or "no award"
        gets += ", subject to an open tie" * place.tied + _PROVISIONAL * place.provisional
        yield f"Its rank{f', {place.rank},' if place.rank else ''} gives it: {gets}"
    if lowered := answer.lowered:
        was, now = words.rung(lowered.nominated), words.rung(lowered.award)
        yield f"Nominated for {was}, lowered to {now}"
    for verdict in answer.verdicts:
        yield _verdict(words, verdict, answer.lowered)
        yield from _findings(words, verdict.findings)
    for asked in answer.confirmations:
        state = {None: "not confirmed yet", True: "yes", False: "no"}[asked.applies]
        yield f"Does «{asked.name}» apply{cited(asked.clause, asked.positions)}: {state}"
    if before := answer.under_previous:
        yield f"Before {before.since}, the regulation {before.regulation} would have said:"
        if before.grade:
            yield f"    Grade: {grade_said(words, before.grade)}"
        yield from (f"    {_verdict(words, verdict)}" for verdict in before.verdicts)
    for one in answer.referred:
        asked_to = f"{words.name(one.body)} to look again at event {one.position}"
        yield f"In {one.dispute} the council asked {asked_to}, which counts meanwhile."
    yield from map(_conflict, answer.conflicts)
    yield ""


def _grade(words: EnglishWords, answer: Eligibility) -> Iterator[str]:
    if answer.grade:
        yield f"Grade: {grade_said(words, answer.grade)}"
        yield from _findings(words, answer.grade_findings)


def _verdict(words: EnglishWords, verdict: VerdictView, lowered: Lowered | None = None) -> str:
    says = named(verdict.headline, HEADLINES)
    if fits_lowered(verdict, lowered):
        says = "may be considered, and is not lowered again"
    elif not verdict.requested_met and verdict.headline == "ELIGIBLE":
        says = named("NOT_ELIGIBLE", HEADLINES)
    if verdict.award not in {None, verdict.requested} and not fits_lowered(verdict, lowered):
        says += f"; at most {words.rung(verdict.award)}"
    return f"{words.rung(verdict.requested)}: {says}{_PROVISIONAL * verdict.provisional}"


def _findings(words: EnglishWords, findings: Iterable[EligibilityFindingView]) -> Iterator[str]:
    for one in findings:
        source = cited(words.rules.cite(one.clause), one.positions)
        twice = one.double_effect and f"it has cost points too{cited(None, one.double_effect)}"
        ground = f"{named(one.ground, names_of(Ground))}: {named(one.effect, EFFECTS)}"
        yield f"    {listed(ground + source, twice)}"


def _conflict(conflict: GroundConflict) -> str:
    return f"A ground needs checking: {named(conflict.code)}{cited(None, conflict.positions)}"


def grade_said(words: EnglishWords, grade: GradeOfUnit) -> str:
    """Return a grade, whether it is decided, and what the rules give if that is another."""
    differs = grade.grade != grade.by_rules and f"the rules give {words.rung(grade.by_rules)}"
    return listed(
        words.rung(grade.grade) if grade.grade else "none",
        f"decided in event {grade.decided}"
        if grade.decided
        else "provisional, as it is not decided yet",
        differs,
        grade.pending and "the rules wait for a fact",
        between=", ",
    )


def places_said(words: EnglishWords, places: PlacesOfAward, *, provisional: bool) -> str:
    """Return to whom the rules give an award."""
    number = "" if places.number is None else f", places: {places.number}"
    return listed(
        f"{words.rung(places.level)}{number}",
        f"by the rules: {', '.join(places.inside) or 'nobody'}{_PROVISIONAL * provisional}",
        places.unasked and f"places that no unit is up for: {places.unasked}",
        _tie(places),
    )


def _tie(row: PlacesOfAward | QuotaView) -> str:
    return f"{named(row.tie, TIES)}: {', '.join(row.tied)}" if row.tied else ""


def result_said(words: EnglishWords, card: Explanation) -> Iterator[str]:
    """Yield what a unit gets, what keeps it from more, and what can still change."""
    result = result_on_card(words.ledger, card)
    gets = f"{'granted' if result.granted else 'in line for'}: {words.rung(result.award)}"
    has_awards = words.rules.awards or result.granted  # else the result is the grade, told below
    differs = result.rank and result.by_rules != result.award
    yield listed(
        f"Rank {result.rank}" if result.rank else "Not ranked",
        has_awards and (gets if result.award else "no award") + _PROVISIONAL * result.provisional,
        has_awards
        and differs
        and f"by the rules, its present figures assure it of {words.rung(result.by_rules)}",
    )
    for one in result.obstacles:
        if why := _shortfall(words, one, result.total):
            clause = words.rules.cite(next(iter(one.clauses), None))
            yield f"{words.rung(result.wanted)}: {why}{cited(clause)}"
    with suppress(Unknown):  # the season's opening is void, but the card can still be read
        yield from _case(words, result)
    if result.stopped_at and not result.obstacles:
        step = named(result.stopped_at, names_of(AwardStop))
        yield f"{words.rung(result.wanted)}: it has not passed the step «{step}»"
    if result.open:
        yield "An open tie, an awaited fact or an unsettled disagreement can still change this."
    yield from map(_conflict, result.conflicts)
    for debt in result.owed:
        yield f"Still to be done: {named(debt.code, DEBTS)}{cited(None, [debt.fact])}"


def _shortfall(words: EnglishWords, obstacle: Obstacle, total: Decimal | None) -> str:
    """Return how a unit lacks points or a place; nothing for another obstacle."""
    if obstacle.needed is None or total is None:
        return "its cluster has no place for it" if obstacle.fact == "quota" else ""
    if obstacle.holder is None:
        return f"{points(obstacle.needed - total)} points short of {points(obstacle.needed)}"
    gap = obstacle.needed - CENT - total
    behind = f"{points(gap)} points behind" if gap else "tied with"
    return f"{behind} {words.name(obstacle.holder)}, the last unit that ranks high enough"


def _case(words: EnglishWords, result: UnitResult) -> Iterator[str]:
    """Yield a unit's grade, the grounds against it, its ties, and how far its awards have come."""
    ledger, season, unit = words.ledger, result.season, result.unit
    at, day = result.as_of.position, result.valid_on
    case = eligibility(ledger, season, unit, as_of=at, valid_on=day)
    yield from _grade(words, case)
    lowest = case.verdicts[-1].requested if case.verdicts else None
    for verdict in case.verdicts:
        grounds = [one for one in verdict.findings if one.ground != "SCORE"]
        if grounds and verdict.requested in {result.wanted, result.award or lowest}:
            yield _verdict(words, verdict, case.lowered)
            yield from _findings(words, grounds)
    if result.cluster:
        for places in standings(ledger, season, result.cluster, as_of=at, valid_on=day).places:
            if unit in places.tied:
                yield f"{words.rung(places.level)}: {_tie(places)}"
    for award in award_register(ledger, season, as_of=at, valid_on=day).awards:
        if award.unit == unit:
            yield from _award(words, award)


def awards_said(words: EnglishWords, answer: AwardRegister, *, whole: bool) -> Iterator[str]:
    """Yield a count of the awards, then quotas and awards: all, or those that need a look."""
    at = answer.as_of.position
    loose = loose_ends(words.ledger, answer.season, as_of=at, valid_on=answer.valid_on)
    ends, faulty = open_ends(answer.awards, loose), sum(bool(a.faults) for a in answer.awards)
    yield f"Awards of season {answer.season}: {len(answer.awards)}, against the rules: {faulty}"
    yield words.regulation()
    for level in words.rules.in_order(award.level for award in answer.awards):
        counts = Counter(award.status for award in answer.awards if award.level == level)
        told = (f"{n} {named(status, AWARD_STATUSES)}" for status, n in counts.most_common())
        yield f"{words.rung(level)}: {', '.join(told)}"
    if answer.guidance and whole:
        due = answer.guidance.dossier_deadline
        yield listed(f"Guidance: {answer.guidance.document.printed}", due and f"files due {due}")
    yield ""
    for quota in answer.structure:
        if whole or quota.over or quota.tie == "OPEN":
            yield f"· {quota.cluster}, {_quota(words, quota)}"
    for award in answer.awards:
        tasks = dict.fromkeys(end.code for end in ends[award.unit, award.level])
        if whole or award.faults or award.review_flagged or tasks:
            first, *more = _award(words, award)
            yield from (f"· {award.unit}, {first}", *more)
            yield from (f"    Still to be done: {named(code, DEBTS)}" for code in tasks)
    yield ""
    if not whole:
        yield "For every quota and award, add --all."


def _quota(words: EnglishWords, quota: QuotaView) -> str:
    room = "no quota" if quota.quota is None else f"quota {quota.quota}"
    return listed(
        f"{words.rung(quota.level)}: {room}",
        f"nominated {quota.nominated}, proposed {quota.proposed}, granted {quota.granted}",
        quota.over and f"{quota.over} too many",
        _tie(quota),
    )


def _award(words: EnglishWords, award: AwardProgress) -> Iterator[str]:
    yield listed(
        f"{words.rung(award.level)}: {named(award.status, AWARD_STATUSES)}",
        award.dropped and "the nomination has ended",
        f"{points(award.points)} points",
        award.points_moved and f"its step of {award.points_then_on} went by {award.points_then}",
        award.corrected and f"that was mistyped for {award.corrected.points}",
        award.file and f"file: {named(award.file, FILE_STATES)}{', late' * award.file_late}",
        award.review_flagged and "flagged for review",
    )
    for fault in award.faults:
        source = cited(words.rules.cite(fault.clause), fault.positions)
        yield f"    Against the rules: {_FAULTS.get(fault.code) or named(fault.code)}{source}"
    if award.unrecorded:
        steps = listed(*(_FAULTS.get(code) or named(code) for code in award.unrecorded))
        yield f"    Perhaps only not recorded: {steps}"
    yield from (f"    Remark (in Vietnamese): {remark}" for remark in award.remarks)
