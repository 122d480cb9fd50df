"""Output lines that several commands share: a unit's total, grade, verdicts and awards.

A "verdict" says whether a unit is eligible for one award. Its "headline" is the summary code,
such as EXCLUDED, and its "grounds" are the reasons. A "case" is all verdicts on one unit.
`tr` translates a Vietnamese template into the user's language. `join_parts` skips falsy parts, so
`condition and text` is an optional part.
"""

from collections.abc import Iterable, Iterator
from decimal import Decimal

from ledger.aggregates.award.procedure import FILE_STATES
from ledger.cli.console import tr
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    join_parts,
    signed_points,
    source_suffix,
)
from ledger.english.phrases import phrase
from ledger.kernel.bilingual import both
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.code_names import names_of
from ledger.questions.answer import reason_of
from ledger.questions.awarding.award_faults import FAULT_TITLES
from ledger.questions.awarding.award_views import (
    AWARD_STATUSES,
    LAPSED,
    MENDED,
    AwardTold,
    QuotaTold,
)
from ledger.questions.awarding.eligibility import (
    Eligibility,
    EligibilityFinding,
    Lowered,
    VerdictTold,
    fits_lowered,
)
from ledger.questions.awarding.first_verdicts import RejudgedTold
from ledger.questions.awarding.ground_conflicts import GroundConflict
from ledger.questions.awarding.place_views import GradeOfUnit, PlacesOfAward
from ledger.questions.scoring.explanation import Explanation
from ledger.questions.scoring.scorecard import ScorecardTold
from ledger.rulebook.eligibility import ANY_HEADLINES, HEADLINES, effects_under
from ledger.rulebook.quota import TIES
from ledger.rulebook.regulation import PartyLevel
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE

BARRING_HEADLINES = {"EXCLUDED", "DEFERRED", "DOWNGRADED"}
"""The headlines that bar or lower a unit's award regardless of its rank."""
_NOT_BARRED = {"ELIGIBLE", "NOT_ELIGIBLE", "DOWNGRADED"}
_FAULTS = {
    "AGAINST_RULES": phrase("không đủ điều kiện khen thưởng"),
    MENDED: phrase("khi xét chưa đủ điều kiện, nay đã đủ"),
    LAPSED: phrase("sau khi xét, nay không còn đủ điều kiện"),
    "NO_STANDARDS": phrase("chưa ghi việc xét tiêu chuẩn theo luật"),
    "NO_BALLOT": phrase("chưa ghi việc Hội đồng bỏ phiếu"),
    "NOT_PUBLISHED": phrase("chưa ghi việc công khai"),
    "STANDARDS_UNMET": phrase("không đạt tiêu chuẩn theo luật"),
    "BALLOT_UNMET": phrase("không đủ phiếu ở Hội đồng"),
    "CLUSTER_BALLOT_UNMET": phrase("không đủ phiếu ở cụm, khối"),
    "OUTSIDE_PLACES": phrase("thứ hạng ở ngoài số được xét"),
}
"""Fuller descriptions for the rule violations whose usual titles are too short."""


def total_line(words: AnswerFormatter, season: str, unit: str, total: str) -> str:
    """Return the heading of an answer about a unit; `total` is empty if it has none."""
    return tr(
        "{unit}, năm {season}: {total}",
        unit=words.name(unit), season=season, total=total or tr("chưa có tổng điểm"),
    )  # fmt: skip


def provisional_mark(*, is_provisional: bool) -> str:
    """Return the mark of a result that can still change, after a space."""
    return tr(" (tạm tính)") if is_provisional else ""


def stated_figure_label(group: str) -> str:
    """Return the name of a figure that a document states for a whole group, or for the total."""
    if group == TOTAL_LINE:
        return tr("tổng điểm (chưa chia theo tiêu chí)")
    return tr("mục {group} (chưa chia theo tiêu chí)", group=group)


def open_review_lines(words: AnswerFormatter, card: Explanation) -> Iterator[str]:
    """Yield a line if a scorecard is under review or lacks points."""
    self_score, lacking = card.totals.own, len(card.lacking)
    if card.stage == "REVIEW" or lacking:
        yield join_parts(
            tr("Việc rà soát chưa xong" if card.stage == "REVIEW" else "Việc chấm điểm chưa xong"),
            self_score is not None and tr("ban đầu {total}", total=words.total(self_score, "SELF")),
            lacking and tr("điểm tạm tính, còn {count} tiêu chí chưa chấm", count=lacking),
        )


def scale_lines(words: AnswerFormatter, card: Explanation | ScorecardTold) -> Iterator[str]:
    """Yield how a total comes from a card's points, unless it is their plain sum."""
    if card.reach:
        yield tr("Tổng điểm quy đổi từ {reach} điểm áp dụng cho đơn vị.", reach=card.reach)
    if (parts := card.parts) and card.card_scale:
        yield tr("Thang {scale}", scale=card.card_scale.says)
        rest = parts.unitemised and signed_points(parts.unitemised)
        yield join_parts(
            tr(
                "Trong đó: điểm chuẩn {base}, thưởng {bonus}, trừ {penalty}",
                base=parts.base,
                bonus=parts.bonus,
                penalty=parts.penalty,
            ),
            rest and tr("chưa chia theo tiêu chí {points}", points=rest),
            between=", ",
        )
        yield from map(in_chosen_language, parts.limits)
    if card.scale:
        clause = source_suffix(card.scale.clause, rules=words.rules)
        yield tr("Tổng điểm bị giới hạn theo thang điểm{clause}.", clause=clause)


def pending_recomputation_lines(card: Explanation | ScorecardTold) -> Iterator[str]:
    """Yield the recomputed points of each criterion that awaits the council's decision."""
    for line in card.lines:
        if line.due is not None:
            yield tr(
                "Tiêu chí {code} tính lại là {due}, chờ Hội đồng quyết định.",
                code=line.criterion,
                due=line.due,
            )


def criterion_label(code: str, name: str | None) -> str:
    """Return a criterion's code and name; the ledger's own lines have only a name."""
    if code == TOTAL_LINE:
        return tr("Tổng điểm (bảng không ghi từng tiêu chí)")
    return (
        tr("Điểm trừ theo quy định") if code == TARIFF_LINE else join_parts(code, name, between=" ")
    )


def grade_text(words: AnswerFormatter, grade: GradeOfUnit) -> str:
    """Return a grade, whether it is decided, and what the rules give if that is another."""
    return join_parts(
        words.award_name(grade.grade),
        tr(
            "đã quyết định ở sự kiện {event}" if grade.decided else "chưa được quyết định",
            event=grade.decided,
        ),
        grade.grade != grade.by_rules
        and tr("theo quy định là {grade}", grade=words.award_name(grade.by_rules)),
        grade.pending and tr("còn chờ thông tin"),
        between=", ",
    )


def grade_lines(words: AnswerFormatter, case: Eligibility) -> Iterator[str]:
    """Yield a unit's grade, and why it is no higher."""
    if case.grade:
        yield tr("Xếp loại: {grade}", grade=grade_text(words, case.grade))
        yield from ground_lines(words, case.grade_findings)


def headline_label(words: AnswerFormatter, headline: str) -> str:
    """Return a verdict's headline; an office's own regulation may lower by several levels."""
    return code_name(headline, HEADLINES if words.rules.is_shipped else ANY_HEADLINES)


def verdict_line(
    words: AnswerFormatter, verdict: VerdictTold, lowering: Lowered | None = None, *, settled: bool
) -> str:
    """Return the verdict on one award; `settled`: the points count as final."""
    headline = headline_label(words, verdict.headline)
    unmet = code_name("NOT_ELIGIBLE", HEADLINES)
    if fits_lowered(verdict, lowering):
        headline = tr("được xét mức này, không hạ thêm")
    elif not verdict.requested_met and verdict.headline == "ELIGIBLE":
        headline = unmet
    elif verdict.headline == "DOWNGRADED" and any(f.effect == "UNMET" for f in verdict.findings):
        headline = tr("{unmet}, và {lowered}", unmet=unmet, lowered=headline)
    if verdict.award not in {None, verdict.requested} and not fits_lowered(verdict, lowering):
        headline += tr("; cao nhất là {award}", award=words.award_name(verdict.award))
    if verdict.provisional and not settled:
        headline += tr(" (tạm tính: điểm chưa chốt)")
    return f"{words.award_name(verdict.requested)}: {headline}"


def ground_lines(
    words: AnswerFormatter,
    findings: Iterable[EligibilityFinding],
    award: str = "",
    missed_threshold: Decimal | None = None,
) -> Iterator[str]:
    """Yield the grounds of a verdict on an award.

    `missed_threshold` is the award's threshold, if the unit's points are below it.
    """
    rule = words.rules.award(award)
    min_party_level = rule.party_least if rule else None
    for finding in findings:
        effect = code_name(finding.effect, effects_under(words.rules))
        english = "shortcoming" if finding.ground == "LIMITATION" else code_name(finding.ground)
        fails_rating = finding.ground == "PARTY_RATING" and finding.effect in {"UNMET", "EXCLUDES"}
        if min_party_level and fails_rating:
            level_name = code_name(min_party_level, names_of(PartyLevel))
            english += f" (this award needs at least «{level_name}»)"
        # The rules describe a ground in the regulation's own words, which have no English.
        ground = in_chosen_language(both(finding.says, english))
        ground += f": {effect}"
        if missed_threshold and (finding.ground, finding.effect) == ("SCORE", "UNMET"):
            ground = tr(
                "Điểm: {effect}; mức này cần {points} điểm", effect=effect, points=missed_threshold
            )
        yield "    " + join_parts(
            ground + source_suffix(finding.clause, finding.positions, words.rules),
            finding.double_effect
            and tr(
                "cùng sự việc đã bị trừ điểm{events}",
                events=source_suffix(None, finding.double_effect),
            ),
        )


def discretion_lines(words: AnswerFormatter, case: Eligibility) -> Iterator[str]:
    """Yield the awards without a points threshold, for which a unit may still be considered.

    Yields nothing under an office's own regulation, or if the unit is barred or undecided.
    """
    if words.rules.is_shipped and case.verdicts[-1].headline in _NOT_BARRED:
        for award in (award for award in words.rules.awards if award.at_discretion):
            yield tr(
                "{award}: không có mốc điểm, nên vẫn có thể xét", award=words.award_name(award.code)
            )


def conflict_line(conflict: GroundConflict) -> str:
    """Return what is unsettled about a ground."""
    description = both(
        conflict.says, code_name(conflict.code) + source_suffix(None, conflict.positions)
    )
    return tr("Căn cứ cần đối chiếu: {conflict}", conflict=description)


def tie_text(row: PlacesOfAward | QuotaTold) -> str:
    """Return the units that are tied for an award's last place; empty without a tie."""
    return f"{code_name(row.tie, TIES)}: {', '.join(row.order or row.tied)}" if row.tied else ""


def award_status(award: AwardTold) -> str:
    """Return how far an award has come."""
    has_ended = award.dropped or award.ended
    return tr("không còn được suy tôn") if has_ended else code_name(award.status, AWARD_STATUSES)


def fault_name(code: str) -> str:
    """Return the description of a rule violation in an award, given its code."""
    return code_name(code, FAULT_TITLES | _FAULTS)


def rejudged_line(step: RejudgedTold) -> str:
    """Return both verdicts of a step, with its event and the late entries that changed it."""
    source = source_suffix(None, [step.position, *step.late])
    return "    " + tr("Kết quả xét khác lúc ghi sổ, {says}", says=step.says) + source


def award_lines(words: AnswerFormatter, award: AwardTold) -> Iterator[str]:
    """Yield an award's status and points, then its faults and remarks."""
    status = award_status(award)
    if award.dropped:
        status += tr(", vì {ending}", ending=award.dropped)
        if award.verdict_now and award.verdict_now.headline in BARRING_HEADLINES:
            status += f" ({headline_label(words, award.verdict_now.headline)})"
    yield join_parts(
        f"{words.award_name(award.level)}: {status}",
        tr("không có tổng điểm") if award.points is None else words.total(award.points, None),
        award.points_moved
        and tr(
            "khi xét ngày {day} có {points}", points=award.points_then, day=award.points_then_on
        ),
        award.points_moved
        and award.moved_by
        and tr("sự kiện {event} làm đổi tổng điểm", event=award.moved_by.position),
        award.file
        and tr(
            "hồ sơ: {state}, muộn" if award.file_late else "hồ sơ: {state}",
            state=code_name(award.file, FILE_STATES),
        ),
        award.review_flagged and tr("cần được xem xét lại"),
    )
    if award.status in {"REFUSED", "DEFERRED"} and award.decision and award.status_at:
        reason = reason_of(words.ledger.journal.at(award.status_at).facts)
        source = source_suffix(None, [award.status_at])
        yield f"    {join_parts(award.decision.printed, reason)}{source}"
    for fault in award.faults:
        source = source_suffix(fault.clause, fault.positions, words.rules)
        yield "    " + tr("Chưa đúng quy định: {fault}", fault=fault_name(fault.code) + source)
    yield from map(rejudged_line, award.rejudged)
    if award.unrecorded_steps:
        steps = join_parts(*map(fault_name, award.unrecorded_steps))
        yield "    " + tr("Có thể chỉ là chưa ghi: {steps}", steps=steps)
    for remark in award.remarks:
        yield "    " + tr("Lưu ý: {remark}", remark=remark)
