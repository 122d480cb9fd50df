"""`eligibility` and `awards` in English, and what `explain` and `standings` say of awards."""

from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from decimal import Decimal

from ledger.aggregates.award.procedure import FILE_STATES
from ledger.cli.wording import (
    Wording,
    cited,
    listed,
    named,
    party_rating_said,
    points,
)
from ledger.journal.checked_reads import Damaged
from ledger.kernel.refusals import Unknown
from ledger.projections.rosters import has_left
from ledger.questions.awarding.award_faults import open_ends
from ledger.questions.awarding.award_register import (
    AWARD_STATUSES,
    LAPSED,
    MENDED,
    AwardRegister,
    AwardTold,
    QuotaTold,
    award_register,
)
from ledger.questions.awarding.eligibility import (
    Eligibility,
    EligibilityFinding,
    Lowered,
    VerdictTold,
    eligibility,
    fits_lowered,
    is_unverified,
)
from ledger.questions.awarding.ground_conflicts import GroundConflict
from ledger.questions.awarding.loose_ends import loose_ends
from ledger.questions.awarding.nominations import ENDINGS
from ledger.questions.awarding.obstacles import CENT, Obstacle
from ledger.questions.awarding.place_views import GradeOfUnit, PlacesOfAward
from ledger.questions.awarding.unit_result import AwardStop, Rival, UnitResult
from ledger.questions.owed.terms import DEBTS
from ledger.questions.scoring.standings import standings
from ledger.rulebook.eligibility import EFFECTS, HEADLINES
from ledger.rulebook.quota import TIES

_FAULTS = {
    "AGAINST_RULES": "its conditions were not met",
    MENDED: "its conditions were not met at the time, though they are now",
    LAPSED: "it has ceased to meet the conditions since its last step",
    "NO_STANDARDS": "no check of the statutory standards is recorded",
    "NO_BALLOT": "no ballot of the council is recorded",
    "NOT_PUBLISHED": "no publication is recorded",
    "STANDARDS_UNMET": "the statutory standards were not met",
    "BALLOT_UNMET": "too few votes in the council",
    "CLUSTER_BALLOT_UNMET": "too few votes in the cluster",
    "OUTSIDE_PLACES": "its rank gives it no place",
}
"""The faults whose codes do not say enough."""
_STOPS: dict[AwardStop, str] = {
    "NOMINATION": "it is not nominated for this award",
    "BALLOT": "it lost the ballot",
    "PROPOSAL": "it is not proposed for this award",
    "DECISION": "no decision in force grants it this award",
}
_ENDINGS = {
    ENDINGS["OTHER_AWARD"]: "the unit was considered for another award",
    ENDINGS["UNMET"]: "the unit no longer meets the conditions",
    ENDINGS["OUTSIDE"]: "its rank no longer gives it a place",
    ENDINGS["PASSED_OVER"]: "the places went to other units",
    ENDINGS["REPLACED"]: "its cluster later nominated a unit that ranks higher",
}
"""Why a nomination has ended; the answer has the name of the code, and not the code."""
_BARS = {"EXCLUDED", "DEFERRED", "DOWNGRADED"}
_PROVISIONAL = " (provisional)"


def eligibility_said(  # noqa: C901 — one branch for each part of the answer
    words: Wording, answer: Eligibility
) -> Iterator[str]:
    """Yield a unit's verdict on each award, with its grounds."""
    total = "no total yet" if answer.points is None else words.total(answer.points, answer.layer)
    yield f"{words.name(answer.unit)}, season {answer.season}: {total}"
    if has_left(words.ledger.reckoning(words.cut), answer.season, answer.unit):
        yield "It has left its cluster, and is not considered for any award."
        return
    if settled := is_unverified(words.ledger, answer):
        yield "No verification of these points is recorded."
    if words.rules.party_levels:
        yield party_rating_said(answer.party_rating)
    yield words.regulation()
    yield ""
    yield from _grade(words, answer)
    if words.rules.awards and (place := answer.place):
        gets = ", ".join(map(words.rung, place.awards)) or "no award"
        gets += ", subject to an open tie" * place.tied + _PROVISIONAL * place.provisional
        yield f"Its rank{f', {place.rank},' if place.rank else ''} gives it: {gets}"
    if lowered := answer.lowered:
        yield f"It was {_lowering(words, lowered)}."
    for verdict in answer.verdicts:
        yield _verdict(words, verdict, answer.lowered, settled=settled)
        yield from _findings(words, verdict.findings, _missed_threshold(words, answer, verdict))
    for asked in answer.confirmations:
        state = {None: "not confirmed yet", True: "yes", False: "no"}[asked.applies]
        yield f"Does «{asked.name}» apply{cited(asked.clause, asked.positions)}: {state}"
    if before := answer.under_previous:
        yield f"Before {before.since}, the regulation {before.regulation} would have said:"
        if before.grade:
            yield f"    Grade: {grade_said(words, before.grade)}"
        yield from (f"    {_verdict(words, was, settled=settled)}" for was in before.verdicts)
    for one in answer.referred:
        asked_to = f"{words.name(one.body)} to look again at event {one.position}"
        yield f"In {one.dispute} the council asked {asked_to}, which counts meanwhile."
    yield from map(_conflict, answer.conflicts)
    yield ""


def _missed_threshold(words: Wording, answer: Eligibility, verdict: VerdictTold) -> Decimal | None:
    """Return the award's threshold if the unit is below it, and it is in the card's own points."""
    rule = words.rules.award(verdict.requested)
    if not rule or rule.threshold_percent or answer.out_of not in {None, words.rules.scale.total}:
        return None
    mark = rule.threshold
    return mark if mark is not None and answer.points is not None and answer.points < mark else None


def _lowering(words: Wording, lowered: Lowered) -> str:
    return f"nominated for {words.rung(lowered.nominated)}, lowered to {words.rung(lowered.award)}"


def bar_said(words: Wording, season: str, unit: str) -> str:
    """Return that a unit is excluded, deferred or lowered, whatever its rank; else nothing."""
    case = eligibility(
        words.ledger, season, unit, as_of=words.cut.position, valid_on=words.cut.valid_on
    )
    if case.lowered:
        return _lowering(words, case.lowered)
    headlines = {verdict.headline for verdict in case.verdicts} - {"NOT_ELIGIBLE"}
    return named(headlines.pop(), HEADLINES) if len(headlines) == 1 and headlines < _BARS else ""


def flagged_awards(words: Wording, season: str) -> set[tuple[str, str]]:
    """Return the unit and level of each award that is flagged for review."""
    at, day = words.cut.position, words.cut.valid_on
    awards = award_register(words.ledger, season, as_of=at, valid_on=day).awards
    return {(award.unit, award.level) for award in awards if award.review_flagged}


def _grade(words: Wording, answer: Eligibility) -> Iterator[str]:
    if answer.grade:
        yield f"Grade: {grade_said(words, answer.grade)}"
        yield from _findings(words, answer.grade_findings)


def _verdict(
    words: Wording, verdict: VerdictTold, lowered: Lowered | None = None, *, settled: bool
) -> str:
    says = named(verdict.headline, HEADLINES)
    if fits_lowered(verdict, lowered):
        says = "may be considered, and is not lowered again"
    elif not verdict.requested_met and verdict.headline == "ELIGIBLE":
        says = named("NOT_ELIGIBLE", HEADLINES)
    elif verdict.headline == "DOWNGRADED" and any(f.effect == "UNMET" for f in verdict.findings):
        says = f"{named('NOT_ELIGIBLE', HEADLINES)}, and {says}"
    if verdict.award not in {None, verdict.requested} and not fits_lowered(verdict, lowered):
        says += f"; at most {words.rung(verdict.award)}"
    awaited = " (provisional: the points are not final yet)" * (verdict.provisional and not settled)
    return f"{words.rung(verdict.requested)}: {says}{awaited}"


def _findings(
    words: Wording, findings: Iterable[EligibilityFinding], missed: Decimal | None = None
) -> Iterator[str]:
    for one in findings:
        source = cited(words.rules.cite(one.clause), one.positions)
        twice = one.double_effect and f"it has cost points too{cited(None, one.double_effect)}"
        about = "shortcoming" if one.ground == "LIMITATION" else named(one.ground)
        ground = f"{about}: {named(one.effect, EFFECTS)}"
        if missed and (one.ground, one.effect) == ("SCORE", "UNMET"):
            ground += f"; the award needs {points(missed)} points"
        yield f"    {listed(ground + source, twice)}"


def _conflict(conflict: GroundConflict) -> str:
    return f"A ground needs checking: {named(conflict.code)}{cited(None, conflict.positions)}"


def grade_said(words: Wording, grade: GradeOfUnit) -> str:
    """Return a grade, whether it is decided, and what the rules give if that is another."""
    differs = grade.grade != grade.by_rules and f"the rules give {words.rung(grade.by_rules)}"
    return listed(
        words.rung(grade.grade) if grade.grade else "none",
        f"decided in event {grade.decided}" if grade.decided else "not decided yet",
        differs,
        grade.pending and "the rules wait for a fact",
        between=", ",
    )


def places_said(words: Wording, places: PlacesOfAward, *, provisional: bool) -> str:
    """Return to whom the rules give an award."""
    number = "" if places.number is None else f", places: {places.number}"
    nobody = "nobody yet" if provisional or places.tie == "OPEN" else "nobody"
    return listed(
        f"{words.rung(places.level)}{number}",
        f"by the rules: {', '.join(places.inside) or nobody}{_PROVISIONAL * provisional}",
        places.unasked and f"places that no unit is up for: {places.unasked}",
        _tie(places),
    )


def _tie(row: PlacesOfAward | QuotaTold) -> str:
    return f"{named(row.tie, TIES)}: {', '.join(row.order or row.tied)}" if row.tied else ""


def result_said(words: Wording, result: UnitResult | None) -> list[str]:
    """Return the lines of a unit's result; None stands for one that rests on damaged data."""
    with suppress(Damaged):
        if result:
            return [*_result(words, result)]
    return ["Rank and result are unknown, because related data was tampered with."]


def _result(words: Wording, result: UnitResult) -> Iterator[str]:
    """Yield what a unit gets, what keeps it from more, and what can still change."""
    gets = f"{'granted' if result.granted else 'in line for'}: {words.rung(result.award)}"
    has_awards = words.rules.awards or result.granted  # else the result is the grade, told below
    differs = result.rank and result.by_rules != result.award
    earns = (
        f"qualify it for {words.rung(result.by_rules)}" if result.by_rules else "secure no award"
    )
    yield listed(
        f"Rank {result.rank}" if result.rank else "Not ranked",
        has_awards and (gets if result.award else "no award") + _PROVISIONAL * result.provisional,
        has_awards and differs and f"its present rank and figures {earns}",
    )
    for one in result.misses:
        if why := _shortfall(words, one, result.total):
            clause = words.rules.cite(next(iter(one.clauses), None))
            yield f"{words.rung(result.wanted)}: {why}{cited(clause)}"
    with suppress(Unknown):  # the season's opening is void, but the card can still be read
        yield from _case(words, result)
    if result.stopped_at and not result.obstacles:
        yield f"{words.rung(result.wanted)}: {_STOPS[result.stopped_at]}"
    if rivals := [_rival(words, rival) for rival in result.rivals]:
        yield f"Rivals for {words.rung(result.wanted)}: {listed(*rivals)}"
    for claim in dict.fromkeys(step.claim for step in result.steps if step.claim):
        total = "" if claim.total is None else f", with {points(claim.total)} points"
        events = f"event{'s' * (len(claim.without) > 1)} {', '.join(map(str, claim.without))}"
        yield f"Without {events}, the unit would stand to get more{total}."
    if result.open:
        yield "An open tie, an awaited fact or an unsettled disagreement can still change this."
    yield from map(_conflict, result.conflicts)
    for debt in result.owed:
        yield f"Still to be done: {named(debt.code, DEBTS)}{cited(None, [debt.fact])}"


def _rival(words: Wording, rival: Rival) -> str:
    has = "granted" if rival.granted else "in line for"
    award = f"{has}: {words.rung(rival.award)}" if rival.award else "tied"
    return f"{words.name(rival.unit)}, {points(rival.total)} points, {award}"


def _shortfall(words: Wording, obstacle: Obstacle, total: Decimal | None) -> str:
    """Return how a unit lacks points or a place; nothing for another obstacle."""
    if obstacle.needed is None or total is None:
        return "its cluster has no place for it" if obstacle.fact == "quota" else ""
    if obstacle.holder is None:
        return f"{points(obstacle.needed - total)} points short of {points(obstacle.needed)}"
    gap = obstacle.needed - CENT - total
    behind = f"{points(gap)} points behind" if gap else "tied with"
    return f"{behind} {words.name(obstacle.holder)}, the last unit that ranks high enough"


def _case(words: Wording, result: UnitResult) -> Iterator[str]:
    """Yield a unit's grade, the grounds against it, its ties, and how far its awards have come."""
    ledger, season, unit = words.ledger, result.season, result.unit
    at, day = result.as_of.position, result.valid_on
    case = eligibility(ledger, season, unit, as_of=at, valid_on=day)
    yield from _grade(words, case)
    lowest = case.verdicts[-1].requested if case.verdicts else None
    for verdict in case.verdicts:
        grounds = [one for one in verdict.findings if one.ground != "SCORE"]
        if grounds and verdict.requested in {result.wanted, result.award or lowest}:
            yield _verdict(words, verdict, case.lowered, settled=result.unverified)
            yield from _findings(words, grounds)
    if result.cluster:
        for places in standings(ledger, season, result.cluster, as_of=at, valid_on=day).places:
            if unit in places.tied:
                yield f"{words.rung(places.level)}: {_tie(places)}"
    for award in award_register(ledger, season, as_of=at, valid_on=day).awards:
        if award.unit == unit:
            yield from _award(words, award)


def awards_said(words: Wording, answer: AwardRegister, *, whole: bool) -> Iterator[str]:
    """Yield a count of the awards, then quotas and awards: all, or those that need a look."""
    at = answer.as_of.position
    loose = loose_ends(words.ledger, answer.season, as_of=at, valid_on=answer.valid_on)
    ends, faulty = open_ends(answer.awards, loose), sum(bool(a.faults) for a in answer.awards)
    yield f"Awards of season {answer.season}: {len(answer.awards)}, against the rules: {faulty}"
    yield words.regulation()
    for level in words.rules.in_order(award.level for award in answer.awards):
        counts = Counter(_status(award) for award in answer.awards if award.level == level)
        told = (f"{n} {status}" for status, n in counts.most_common())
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


def _quota(words: Wording, quota: QuotaTold) -> str:
    room = "no quota" if quota.quota is None else f"quota {quota.quota}"
    return listed(
        f"{words.rung(quota.level)}: {room}",
        f"nominated {quota.nominated}, proposed {quota.proposed}, granted {quota.granted}",
        quota.over and f"{quota.over} too many",
        _tie(quota),
    )


def _status(award: AwardTold) -> str:
    has_ended = award.dropped or award.ended
    return "no longer nominated" if has_ended else named(award.status, AWARD_STATUSES)


def fault_name(code: str) -> str:
    """Return in English what the register holds against an award."""
    return _FAULTS.get(code) or named(code)


def _award(words: Wording, award: AwardTold) -> Iterator[str]:
    now, moved = award.verdict_now, award.moved_by
    bar = f" ({named(now.headline, HEADLINES)})" if now and now.headline in _BARS else ""
    then = f"it had {points(award.points_then)} at its last step, on {award.points_then_on}"
    yield listed(
        f"{words.rung(award.level)}: {_status(award)}"
        + (f", as {_ENDINGS[award.dropped]}{bar}" if award.dropped else ""),
        "no total" if award.points is None else f"{points(award.points)} points",
        award.points_moved and then,
        award.corrected and f"that was mistyped for {award.corrected.points}",
        award.points_moved and moved and f"event {moved.position} changed the total",
        award.file and f"file: {named(award.file, FILE_STATES)}{', late' * award.file_late}",
        award.review_flagged and "flagged for review",
    )
    for fault in award.faults:
        source = cited(words.rules.cite(fault.clause), fault.positions)
        yield f"    Against the rules: {fault_name(fault.code)}{source}"
    if award.unrecorded:
        steps = listed(*map(fault_name, award.unrecorded))
        yield f"    Perhaps only not recorded: {steps}"
    yield from (f"    Remark (in Vietnamese): {remark}" for remark in award.remarks)
