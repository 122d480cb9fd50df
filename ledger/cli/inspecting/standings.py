"""Commands that show a unit's scorecard, its cluster's standings and what it may be awarded.

A "layer" is the points at one stage of scoring: self-score, review, agreed, or council. A
"verdict" says whether a unit is eligible for one award, and a "case" is all verdicts on one
unit. The `places` of an award are its slots in a cluster, which are filled by rank.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from decimal import Decimal
from typing import Annotated

import typer

from ledger.cli.console import end_with_json, tr
from ledger.cli.inspecting.score_wording import (
    BARRING_HEADLINES,
    conflict_line,
    discretion_lines,
    grade_lines,
    grade_text,
    ground_lines,
    headline_label,
    open_review_lines,
    pending_recomputation_lines,
    provisional_mark,
    scale_lines,
    stated_figure_label,
    tie_text,
    total_line,
    verdict_line,
)
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    code_name,
    criterion_code_text,
    document_text,
    join_parts,
    party_rating_line,
    signed_points,
    source_suffix,
)
from ledger.cli.opening import (
    AsOf,
    Json,
    Season,
    Unit,
    ValidOn,
    option_date,
    parse_as_of,
    reading_ledger,
)
from ledger.cli.screen import All, say_lines
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.refusals import Unknown
from ledger.projections.card_score import LAYER_FIELDS
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import (
    Eligibility,
    Lowered,
    VerdictTold,
    eligibilities_at,
    eligibility,
    is_unverified,
)
from ledger.questions.awarding.party_basis import MissingRatingExplainer
from ledger.questions.awarding.place_views import PlacesOfAward
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.reprimands import unapplied_reprimands
from ledger.questions.scoring.scorecard import LayerPoints, ScorecardTold, scorecard
from ledger.questions.scoring.standings import Standing, Standings, rankings
from ledger.rulebook.steps import layers_under, stages_under

app = typer.Typer()


@app.command("scorecard")
def scorecard_command(
    season: Season, unit: Unit, as_of: AsOf = None, valid_on: ValidOn = None, json: Json = False
) -> None:
    """Phiếu chấm điểm của một đơn vị, theo từng lớp điểm."""
    with reading_ledger() as ledger:
        answer = scorecard(
            ledger, season, unit, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        end_with_json(answer, wanted=json)
        say_lines(_scorecard_lines(AnswerFormatter(ledger, answer, season), answer))


def _scorecard_lines(words: AnswerFormatter, card: ScorecardTold) -> Iterator[str]:
    """Yield a card's criteria and totals, in the layers that its regulation has."""
    rules, scoring = words.rules, words.rules.scoring
    yield total_line(words, card.season, card.unit, code_name(card.stage, stages_under(rules)))
    titles = {
        "SELF": tr("Tự chấm" if scoring.self else "Điểm ban đầu"),
        "REVIEW": tr("Cụm" if scoring.review else "Thường trực chấm"),
        "AGREED": tr("Thống nhất"),
        "COUNCIL": tr("Hội đồng" if rules.is_shipped else "Điểm sau cùng"),
    }
    is_reviewed = any(line.review not in {None, line.own} for line in card.lines)
    widths = {
        layer: max(len(titles[layer]) + 2, 10)
        for layer in layers_under(scoring, has_review=is_reviewed)
    }

    def row(label: str, layers: LayerPoints) -> str:
        figures = (
            f"{_cell(getattr(layers, LAYER_FIELDS[layer])):>{widths[layer]}}" for layer in widths
        )
        return f"{label:<22}{''.join(figures)}"

    heading = tr("Tiêu chí").ljust(12) + tr("Tối đa").rjust(10)
    yield heading + "".join(titles[layer].rjust(width) for layer, width in widths.items())
    for line in card.lines:
        label = f"{criterion_code_text(line.criterion):<12}{_cell(line.max):>10}"
        if line.rest_of:
            yield f"{row('', line)}  {stated_figure_label(line.rest_of)}"
        else:
            yield f"{label}  {line.name}" if line.heading else row(label, line)
    yield row(tr("Tổng"), card.totals)
    if card.sums and card.reach:
        yield row(tr("Trước quy đổi"), card.sums)
    if card.uncut:
        yield row(tr("Chưa giới hạn"), card.uncut)
    yield from scale_lines(words, card)
    if card.lacking:
        yield tr("Còn thiếu điểm: {criteria}", criteria=card.lacking)
    yield from (*pending_recomputation_lines(card), "", *words.footer_lines())


def _cell(figure: Decimal | None) -> str:
    return tr("{figure}", figure=figure)


@app.command("standings")
def standings_command(
    season: Season,
    cluster: Annotated[str | None, typer.Argument(metavar="CỤM", help="Mã cụm, khối.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Xếp hạng các đơn vị của một cụm, khối, hoặc của từng cụm, khối."""
    if json and not cluster:
        raise typer.BadParameter(tr("--json cần mã cụm, khối"))
    with reading_ledger() as ledger:
        for answer in rankings(ledger, season, cluster, parse_as_of(as_of), option_date(valid_on)):
            end_with_json(answer, wanted=json)
            lines = _standings_lines(AnswerFormatter(ledger, answer, season, whole=whole), answer)
            say_lines(lines if cluster else [*lines, ""])


def _standings_lines(words: AnswerFormatter, answer: Standings) -> Iterator[str]:
    ledger, season = words.ledger, answer.season
    position, on = words.cut.position, words.cut.valid_on
    yield tr("{name} ({code}), năm {season}", name=answer.name, code=answer.cluster, season=season)
    yield from (words.regulation_line(), "")
    awards = award_register(ledger, season, as_of=position, valid_on=on).awards
    flagged_awards = [(award.unit, award.level) for award in awards if award.review_flagged]
    ranked_rows = {row.unit: row for row in answer.rows if row.rank}
    cases = eligibilities_at(ledger, season, [*ranked_rows], position, valid_on=on)
    bars = {
        case.unit: _restriction_text(words, case)
        or _highest_eligible_text(words, case, ranked_rows)
        for case in cases
    }
    yield from ranking_lines(words, answer.rows, answer.places, bars, flagged_awards)
    if answer.scale:
        yield tr(
            "Xếp hạng theo tổng đã giới hạn{clause}." if words.rules.scale.ranked == "CAPPED"
            else "Xếp hạng theo tổng trước khi giới hạn{clause}.",
            clause=source_suffix(answer.scale.clause, rules=words.rules),
        )  # fmt: skip
    if words.show_all:
        yield from (_details_line(ranked_rows[case.unit], case) for case in cases)
    else:
        yield tr("Điểm ban đầu và xếp loại đảng: thêm --all.")
    yield from words.footer_lines()


def _details_line(row: Standing, case: Eligibility) -> str:
    """Return how far a unit's points are from its first score, and its party rating."""
    change = ""
    if row.own is not None and row.figure is not None:
        difference = signed_points(row.figure - row.own)
        change = tr("{change} so với điểm ban đầu {points}", change=difference, points=row.own)
    rating = party_rating_line(case.party_rating) if case.party_rating or case.party_basis else ""
    return f"{row.name}: {join_parts(change, rating)}"


def ranking_lines(
    words: AnswerFormatter,
    rows: Sequence[Standing],
    places: Sequence[PlacesOfAward],
    bars: Mapping[str, str] | None = None,
    flagged_awards: Sequence[tuple[str, str]] = (),
) -> Iterator[str]:
    """Yield a cluster's units by rank, then to whom the rules give each award.

    `bars` has a note per unit: its restriction, or the highest award it qualifies for.
    `flagged_awards` has the unit and level of each award that is flagged for review.
    """
    for row in rows:
        award_names = []
        for level in row.granted:
            flag = tr(" (cần xem xét lại)") if (row.unit, level) in flagged_awards else ""
            award_names.append(words.award_name(level) + flag)
        yield f"{row.rank or '–':>4}  " + join_parts(
            f"{row.name} ({row.unit}): {words.total(row.figure, row.layer)}",
            row.uncut is not None and tr("trước khi giới hạn {points}", points=row.uncut),
            row.percent is not None
            and tr("xếp theo {percent} % của {points}", percent=row.percent, points=row.out_of),
            row.stage == "REVIEW" and tr("việc rà soát chưa xong"),
            row.lacking and tr("tạm tính, còn thiếu {count} tiêu chí", count=row.lacking),
            row.left_on and tr("rời ngày {day}", day=row.left_on),
            row.grade and tr("xếp loại: {grade}", grade=grade_text(words, row.grade)),
            bars and bars.get(row.unit),
            award_names and tr("đã tặng: {awards}", awards=award_names),
        )
    yield ""
    is_open = any(row.place and row.place.provisional for row in rows)
    for award in places:
        nobody = tr("chưa có đơn vị nào" if is_open or award.tie == "OPEN" else "không đơn vị nào")
        number = "" if award.number is None else tr(", số suất: {count}", count=award.number)
        yield join_parts(
            words.award_name(award.level) + number,
            tr("theo quy định: {units}", units=award.inside or nobody)
            + provisional_mark(is_provisional=is_open),
            award.unasked and tr("số suất không có đơn vị được xét: {count}", count=award.unasked),
            tie_text(award),
        )


def _restriction_text(words: AnswerFormatter, case: Eligibility) -> str:
    """Describe a unit's lowered award, or the one bar that its verdicts share; else "".

    A bar is an exclusion, deferral or downgrade. NOT_ELIGIBLE verdicts are ignored.
    """
    if case.lowered:
        return _lowering(words, case.lowered)
    headlines = {verdict.headline for verdict in case.verdicts} - {"NOT_ELIGIBLE"}
    has_one_bar = len(headlines) == 1 and headlines < BARRING_HEADLINES
    return headline_label(words, headlines.pop()) if has_one_bar else ""


def _highest_eligible_text(
    words: AnswerFormatter, case: Eligibility, rows: Mapping[str, Standing]
) -> str:
    """Return the highest award whose conditions a unit meets, unless it was granted one."""
    awards = words.rules.in_order(
        verdict.award for verdict in case.verdicts if verdict.requested_met and verdict.award
    )
    if not awards or rows[case.unit].granted:
        return ""
    return tr("đủ điều kiện đến: {award}", award=words.award_name(awards[0]))


def _lowering(words: AnswerFormatter, lowering: Lowered) -> str:
    nomination, award = words.award_name(lowering.nominated), words.award_name(lowering.award)
    return tr("được suy tôn {nominated}, hạ còn {award}", nominated=nomination, award=award)


@app.command("eligibility")
def eligibility_command(
    season: Season, unit: Unit, as_of: AsOf = None, valid_on: ValidOn = None, json: Json = False
) -> None:
    """Đơn vị có thể được đề nghị khen thưởng gì, vì những căn cứ nào."""
    with reading_ledger() as ledger:
        answer = eligibility(
            ledger, season, unit, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        end_with_json(answer, wanted=json)
        words = AnswerFormatter(ledger, answer, season)
        say_lines([*_eligibility_lines(words, answer), *words.footer_lines()])


def _eligibility_lines(words: AnswerFormatter, case: Eligibility) -> Iterator[str]:
    """Yield what the verdicts on a unit rest on, then the verdicts."""
    ledger, season, unit = words.ledger, case.season, case.unit
    position, on = words.cut.position, words.cut.valid_on
    total = "" if case.points is None else words.total(case.points, case.layer)
    yield total_line(words, season, unit, total)
    if case.points is None or case.lacking or case.layer == "REVIEW":
        with suppress(Unknown):  # it has no scorecard
            yield from open_review_lines(
                words, explanation(ledger, season, unit, as_of=position, valid_on=on)
            )
    if case.left_on:
        yield tr("Đơn vị đã rời cụm, khối nên không được xếp hạng, bình xét.")
        return
    if is_final := is_unverified(ledger, case):
        yield tr("Điểm này chưa ghi nhận thẩm định.")
    if words.rules.party_levels:
        yield party_rating_line(case.party_rating)
    if case.party_basis:
        yield "    " + in_chosen_language(
            MissingRatingExplainer(ledger, season, words.cut).explain(unit, words.rules)
        )
    for paper in unapplied_reprimands(ledger, season, unit, as_of=position, valid_on=on):
        yield tr(
            "Văn bản phê bình chưa tính vào điểm: {paper}", paper=document_text(paper.document)
        )
    yield from (words.regulation_line(), "", *grade_lines(words, case))
    yield from _verdict_lines(words, case, is_final=is_final)
    for referral in case.referred:
        yield tr(
            "Ở {dispute}, Hội đồng đề nghị {body} xem lại sự kiện {event}; hiện vẫn tính.",
            dispute=referral.dispute, body=words.name(referral.body), event=referral.position,
        )  # fmt: skip
    yield from (*map(conflict_line, case.conflicts), "")


def _verdict_lines(words: AnswerFormatter, case: Eligibility, *, is_final: bool) -> Iterator[str]:
    if words.rules.awards and (place := case.place):
        outcome = tr(
            "Đứng thứ {rank}, được xét: {awards}"
            if place.rank
            else "Theo thứ hạng, được xét: {awards}",
            rank=place.rank,
            awards=[*map(words.award_name, place.awards)] or tr("không có khen thưởng"),
        )
        tie = tr(", còn chờ phân định") if place.tied else ""
        yield outcome + tie + provisional_mark(is_provisional=place.provisional)
    if case.lowered:
        yield tr(
            "Đơn vị {lowering}.",
            lowering=_lowering(words, case.lowered)
            + source_suffix(case.lowered.clause, rules=words.rules),
        )
    for verdict in case.verdicts:
        yield verdict_line(words, verdict, case.lowered, settled=is_final)
        threshold = _missed_threshold(words, case, verdict)
        yield from ground_lines(words, verdict.findings, verdict.requested, threshold)
    yield from discretion_lines(words, case)
    for condition in case.confirmations:
        states = {None: tr("chưa được xác nhận"), True: tr("có"), False: tr("không")}
        yield tr(
            "Thuộc trường hợp «{name}»{source}: {state}",
            name=condition.name, state=states[condition.applies],
            source=source_suffix(condition.clause, condition.positions, words.rules),
        )  # fmt: skip
    if before := case.under_previous:
        yield tr(
            "Trước ngày {day}, theo quy định {regulation} thì:",
            day=before.since,
            regulation=before.regulation,
        )
        if before.grade:
            yield "    " + tr("Xếp loại: {grade}", grade=grade_text(words, before.grade))
        yield from (
            f"    {verdict_line(words, verdict, settled=is_final)}" for verdict in before.verdicts
        )


def _missed_threshold(
    words: AnswerFormatter, case: Eligibility, verdict: VerdictTold
) -> Decimal | None:
    """Return the award's points threshold if the unit is below it, else None.

    Also None if the threshold is a percentage, or the scorecard has a different scale.
    """
    rule = words.rules.award(verdict.requested)
    if not rule or rule.threshold_percent or case.out_of not in {None, words.rules.scale.total}:
        return None
    if rule.threshold is None or case.points is None:
        return None
    return rule.threshold if case.points < rule.threshold else None
