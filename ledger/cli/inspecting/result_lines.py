"""The part of `thidua explain` that shows a unit's award, and why it gets no higher one.

`result.wanted` is that higher award, and a "rival" is a unit competing for it. A "ground" is
a reason in the regulation that counts for or against a unit's eligibility.
"""

from collections.abc import Iterator
from contextlib import suppress
from decimal import Decimal

from ledger.cli.console import tr
from ledger.cli.inspecting.score_wording import (
    award_lines,
    conflict_line,
    discretion_lines,
    grade_lines,
    ground_lines,
    provisional_mark,
    tie_text,
    verdict_line,
)
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    join_parts,
    party_rating_line,
    source_suffix,
)
from ledger.english.phrases import phrase
from ledger.journal.checking.checked_reads import Damaged
from ledger.kernel.events import EnteredInError
from ledger.kernel.refusals import Unknown
from ledger.kernel.values import CENT
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.obstacles import Obstacle
from ledger.questions.awarding.unit_result import Rival, UnitResult, result_on_card
from ledger.questions.owed.debt_types import DEBTS
from ledger.questions.scoring.explanation import Explanation
from ledger.questions.scoring.standings import standings

_REASON_BY_STOPPED_STAGE = {
    "NOMINATION": phrase("đơn vị không được suy tôn mức này"),
    "BALLOT": phrase("đơn vị không đủ phiếu"),
    "PROPOSAL": phrase("đơn vị không được đề nghị mức này"),
    "DECISION": phrase("không có quyết định còn hiệu lực tặng mức này"),
}


def result_lines(words: AnswerFormatter, card: Explanation) -> list[str]:
    """Return the unit's rank, award and party rating, or that damaged data hides them."""
    try:
        lines = [*_result(words, result_on_card(words.ledger, card))]
    except Damaged:
        lines = [tr("Chưa nêu được thứ hạng và kết quả, vì có dữ liệu liên quan đã bị sửa.")]
    with suppress(Unknown, Damaged):
        position, on = card.as_of.position, card.valid_on
        case = eligibility(words.ledger, card.season, card.unit, as_of=position, valid_on=on)
        if case.party_rating:
            lines.append(party_rating_line(case.party_rating))
    return lines


def _result(words: AnswerFormatter, result: UnitResult) -> Iterator[str]:
    has_awards = words.rules.awards or result.granted  # else the result is the grade
    gets = _award(words, result) if result.award else tr("không có khen thưởng")
    target_award = words.award_name(result.wanted)
    yield join_parts(
        tr("Đứng thứ {rank}" if result.rank else "Không được xếp hạng", rank=result.rank),
        has_awards and gets + provisional_mark(is_provisional=result.provisional),
        has_awards and result.rank and result.by_rules != result.award and tr(
            "theo thứ hạng và số liệu hiện nay thì được xét {award}" if result.by_rules
            else "theo thứ hạng và số liệu hiện nay thì chưa chắc có mức nào",
            award=words.award_name(result.by_rules),
        ),
    )  # fmt: skip
    for obstacle in result.misses:
        if shortfall := _shortfall(words, obstacle, result.total):
            clause = next(iter(obstacle.clauses), None)
            yield f"{target_award}: {shortfall}{source_suffix(clause, rules=words.rules)}"
    with suppress(Unknown):  # the season's opening is void, but the card can still be read
        yield from _eligibility_and_award_lines(words, result)
    if result.stopped_at and not result.obstacles:
        yield f"{target_award}: {code_name(result.stopped_at, _REASON_BY_STOPPED_STAGE)}"
    if rivals := [_rival(words, rival) for rival in result.rivals]:
        yield tr("Cùng xét {award}: {rivals}", award=target_award, rivals=join_parts(*rivals))
    yield from _cause_lines(words, result)
    if result.open:
        yield tr(
            "Kết quả còn có thể đổi, vì còn chờ phân định, chờ thông tin hoặc có ý kiến khác nhau."
        )
    yield from map(conflict_line, result.conflicts)
    for debt in result.owed:
        yield tr(
            "Việc chưa xong: {task}",
            task=code_name(debt.code, DEBTS) + source_suffix(None, [debt.fact]),
        )


def _award(words: AnswerFormatter, holder: UnitResult | Rival) -> str:
    return tr(
        "đã tặng: {awards}" if holder.granted else "được xét: {awards}",
        awards=words.award_name(holder.award),
    )


def _rival(words: AnswerFormatter, rival: Rival) -> str:
    award = _award(words, rival) if rival.award else tr("ngang điểm")
    return f"{words.name(rival.unit)}, {words.total(rival.total, None)}, {award}"


def _shortfall(words: AnswerFormatter, obstacle: Obstacle, total: Decimal | None) -> str:
    """Describe how far a unit is from the threshold or the last award slot; "" if not relevant."""
    if obstacle.needed is None or total is None:
        return tr("cụm, khối không có suất cho đơn vị") if obstacle.fact == "quota" else ""
    if obstacle.holder is None:
        return tr(
            "thiếu {gap} điểm so với mức {needed}",
            gap=obstacle.needed - total,
            needed=obstacle.needed,
        )
    # `needed` would beat the holder of the last slot, so the holder has 0.01 less.
    gap = obstacle.needed - CENT - total
    return tr(
        "kém suất cuối ({unit}) {gap} điểm" if gap else "ngang điểm với suất cuối ({unit})",
        gap=gap, unit=words.name(obstacle.holder),
    )  # fmt: skip


def _cause_lines(words: AnswerFormatter, result: UnitResult) -> Iterator[str]:
    """Yield the events without which the unit could have got a higher award."""
    journal = words.ledger.journal
    for claim in dict.fromkeys(step.claim for step in result.steps if step.claim):
        yield tr(
            "Nếu không có {events}, đơn vị có thể được mức cao hơn." if claim.total is None
            else "Nếu không có {events}, đơn vị có thể được mức cao hơn, với {total} điểm.",
            events=source_suffix(None, claim.without).strip(" ()"), total=claim.total,
        )  # fmt: skip
        for step in result.steps:
            if step.claim == claim and not step.postings:  # the unit's own postings follow
                yield from words.event_lines(step.event)
                if isinstance(error := journal.at(step.event.position).facts, EnteredInError):
                    facts = join_parts(*words.facts(journal.at(error.position).facts))
                    yield "    " + tr("Lần ghi nhầm có: {facts}", facts=facts)


def _eligibility_and_award_lines(words: AnswerFormatter, result: UnitResult) -> Iterator[str]:
    """Yield a unit's grade, the grounds against it, its ties, and how far its awards have come."""
    ledger, season, unit = words.ledger, result.season, result.unit
    position, on = result.as_of.position, result.valid_on
    case = eligibility(ledger, season, unit, as_of=position, valid_on=on)
    yield from grade_lines(words, case)
    lowest = case.verdicts[-1].requested if case.verdicts else None
    for verdict in case.verdicts:
        grounds = [finding for finding in verdict.findings if finding.ground != "SCORE"]
        if grounds and verdict.requested in {result.wanted, result.award or lowest}:
            yield verdict_line(words, verdict, case.lowered, settled=result.unverified)
            yield from ground_lines(words, grounds, verdict.requested)
    if not result.award and result.wanted in {verdict.requested for verdict in case.verdicts}:
        yield from discretion_lines(words, case)
    if result.cluster:
        for places in standings(ledger, season, result.cluster, as_of=position, valid_on=on).places:
            if unit in places.tied:
                yield f"{words.award_name(places.level)}: {tie_text(places)}"
    for award in award_register(ledger, season, as_of=position, valid_on=on).awards:
        if award.unit == unit:
            yield from award_lines(words, award)
