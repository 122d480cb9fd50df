"""Commands that show a unit's scorecard, its cluster's standings and what it may be awarded."""

from collections.abc import Sequence

import typer

from ledger.cli.console import (
    end_with_json,
    say,
)
from ledger.cli.event_lines import layer_said
from ledger.cli.in_english.asking import end_in_english, opened_for
from ledger.cli.opening import AsOf, Cluster, Json, Season, Unit, ValidOn, day, moment, opened
from ledger.journal.cut import Cut
from ledger.kernel.values import viet, viet_day
from ledger.projections.card_score import LAYER_FIELDS
from ledger.projections.rosters import has_left
from ledger.questions.awarding.award_words import RATINGS
from ledger.questions.awarding.eligibility import (
    EligibilityFinding,
    Lowered,
    VerdictTold,
    eligibility,
    is_unverified,
    verdict_words,
)
from ledger.questions.awarding.place_views import UNVERIFIED, PlacesOfAward
from ledger.questions.organising.clauses import rules_at_hand
from ledger.questions.scoring.reprimands import unapplied_reprimands
from ledger.questions.scoring.scorecard import LayerPoints, ScorecardTold, scorecard
from ledger.questions.scoring.standings import Standing, standings
from ledger.rulebook.eligibility import effects_under
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.steps import layers_under, stages_under, with_last_layer


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("scorecard")(scorecard_command)
    app.command("standings")(standings_command)
    app.command("eligibility")(eligibility_command)


def scorecard_command(
    season: Season, unit: Unit, as_of: AsOf = None, valid_on: ValidOn = None, json: Json = False
) -> None:
    """Phiếu chấm điểm của một đơn vị, theo từng lớp điểm."""
    with opened() as ledger:
        answer = scorecard(ledger, season, unit, as_of=moment(as_of), valid_on=day(valid_on))
        cut_by = ledger.regulations.by_id(answer.scale.regulation if answer.scale else None)
        rules = rules_at_hand(ledger, season, answer.valid_on)
    end_with_json(answer, wanted=json)
    stage = stages_under(rules)[answer.stage]
    say(f"Phiếu {unit}, năm {season}: {stage}, đến sự kiện số {answer.as_of.position}")
    _say_card(answer, rules, cut_by)


def _say_card(answer: ScorecardTold, rules: Regulation, cut_by: Regulation) -> None:
    """Print a card's lines and totals, in the layers that its regulation has."""
    reviewed = any(line.review not in {None, line.own} for line in answer.lines)
    layers = with_last_layer(layers_under(rules.scoring, reviewed=reviewed), rules)
    layers |= {"REVIEW": "Cụm"} if rules.scoring.review else {}
    widths = {layer: max(len(name) + 2, 10) for layer, name in layers.items()}

    def figures(of: LayerPoints) -> str:
        return "".join(f"{viet(getattr(of, LAYER_FIELDS[n])):>{widths[n]}}" for n in layers)

    say(f"{'Tiêu chí':<12}{'Tối đa':>10}" + "".join(f"{layers[n]:>{widths[n]}}" for n in layers))
    for line in answer.lines:
        if line.heading:
            say(f"{line.criterion:<12}{viet(line.max):>10}  {line.name}")
            continue
        begins = "" if line.rest_of else f"{line.criterion:<12}{viet(line.max):>10}"
        say(f"{begins:<22}{figures(line)}{f'  {line.name}' if line.rest_of else ''}")
    say(f"{'Tổng':<22}{figures(answer.totals)}")
    if answer.sums and answer.reach and answer.card_scale:
        say(f"{'Trước quy đổi':<22}{figures(answer.sums)}")
        scale = viet(answer.card_scale.total).removesuffix(",00").replace(".", "")
        say(f"Tổng được quy đổi về thang {scale} từ {viet(answer.reach)} điểm áp dụng cho đơn vị")
    if answer.parts and answer.card_scale:
        say(f"Thang {answer.card_scale.says}. {answer.parts.says}")
    if answer.uncut and answer.scale:
        say(f"{'Chưa giới hạn':<22}{figures(answer.uncut)}")
        say(f"{answer.scale.says} ({cut_by.cited(answer.scale.clause)})")
    if answer.lacking:
        say(f"Còn thiếu điểm: {', '.join(answer.lacking)}")
    for line in answer.lines:
        if line.due is not None:
            say(f"Tiêu chí {line.criterion} tính lại là {viet(line.due)}, chờ Hội đồng quyết định")


def standings_command(
    season: Season,
    cluster: Cluster,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Xếp hạng các đơn vị của một cụm, khối."""
    with opened_for(season, cluster=cluster) as ledger:
        answer = standings(ledger, season, cluster, as_of=moment(as_of), valid_on=day(valid_on))
        end_in_english(ledger, answer, json=json)
        rules = ledger.regulations.by_id(answer.regulation)
    end_with_json(answer, wanted=json)
    say(f"{answer.name} ({cluster}), năm {season}, đến sự kiện số {answer.as_of.position}")
    say_regulation(rules, answer.regulation_status)
    for row in answer.rows:
        say(_standing(row, rules))
    _say_places(answer.places)
    if answer.compared:
        say(answer.compared)
    if answer.scale:
        say(f"{answer.scale.says} ({rules.cited(answer.scale.clause)})")


def _standing(row: Standing, rules: Regulation) -> str:
    rank = str(row.rank) if row.rank else "–"
    layer = layer_said(row.layer, rules) if row.layer else "chưa có điểm"
    left = f", rời ngày {viet_day(row.left_on)}" if row.left_on else ""
    lacking = f", tạm tính, còn thiếu {row.lacking} tiêu chí" if row.lacking else ""
    uncut = f" (cộng được {viet(row.uncut)})" if row.uncut is not None else ""
    percent = "" if row.percent is None else f" ({viet(row.percent)} % của {viet(row.out_of)})"
    figure = f"{viet(row.figure):>10}{uncut}{percent}"
    grade = f"; xếp loại: {row.grade.says}" if row.grade else ""
    granted = f"; đã tặng {', '.join(map(rules.award_label, row.granted))}" if row.granted else ""
    return f"{rank:>4}  {row.unit:<14}{figure}  {layer}{lacking}{left}{grade}{granted}  {row.name}"


def _say_places(places: Sequence[PlacesOfAward]) -> None:
    for award in places:
        say(f"{award.name}: {award.says}")


def eligibility_command(  # noqa: C901 — one branch for each part of the answer
    season: Season, unit: Unit, as_of: AsOf = None, valid_on: ValidOn = None, json: Json = False
) -> None:
    """Đơn vị có thể được đề nghị khen thưởng gì, vì những căn cứ nào."""
    with opened_for(season, unit=unit) as ledger:
        answer = eligibility(ledger, season, unit, as_of=moment(as_of), valid_on=day(valid_on))
        end_in_english(ledger, answer, json=json)
        rules = ledger.regulations.by_id(answer.regulation)
        earlier = ledger.regulations.by_id((answer.under_previous or answer).regulation)
        settled = not json and is_unverified(ledger, answer)
        read = ledger.reckoning(Cut(answer.as_of.position, answer.valid_on))
        left = not json and has_left(read, season, unit)
        at, on = answer.as_of.position, answer.valid_on
        unapplied = unapplied_reprimands(ledger, season, unit, as_of=at, valid_on=on)
    end_with_json(answer, wanted=json)
    rating = RATINGS[answer.party_rating] if answer.party_rating else "—"
    rated = f", xếp loại tổ chức đảng: {rating}" if rules.party_levels else ""
    unverified = f" ({UNVERIFIED})" if settled else ""
    say(f"{unit}, năm {season}: {viet(answer.points)} điểm{unverified}{rated}")
    if left:
        say("Đơn vị đã rời cụm, khối nên không được xếp hạng, bình xét")
        return
    if answer.party_basis:
        say(f"    {answer.party_basis}")
    for reprimand in unapplied:
        say(f"Văn bản phê bình chưa tính vào điểm: {reprimand.document.printed}")
    say_regulation(rules, answer.regulation_status)
    if answer.grade:
        say(f"Xếp loại: {answer.grade.says}")
        _say_findings(answer.grade_findings, rules)
    if answer.place:
        say(f"{answer.place.says}{' (tạm tính)' if answer.place.provisional else ''}")
    if answer.lowered:
        say(f"{answer.lowered.says} ({rules.cited(answer.lowered.clause)})")
    for verdict in answer.verdicts:
        _say_verdict(verdict, rules, answer.lowered, settled=settled)
    for asked in answer.confirmations:
        state = {None: "chưa xác nhận", True: "có", False: "không"}[asked.applies]
        say(f"Thuộc trường hợp «{asked.name}» ({rules.cited(asked.clause)}): {state}")
    if before := answer.under_previous:
        say(before.says + (f"; xếp loại: {before.grade.says}" if before.grade else ""))
        for verdict in before.verdicts:
            _say_verdict(verdict, earlier, settled=settled)
    for conflict in answer.conflicts:
        say(f"Căn cứ cần đối chiếu: {conflict.says}")


def say_regulation(regulation: str | Regulation, status: str) -> None:
    """Print the regulation under which a result was computed, and whether it is only a draft."""
    say(f"Theo {_named(regulation)} ({status})")


def _named(rules: str | Regulation) -> str:
    """Return a shipped regulation by its id, which commands take; an issued one by its title."""
    if isinstance(rules, str):
        return f"quy định {rules}"
    return f"quy định {rules.id}" if rules.is_shipped else rules.known_as


def _say_verdict(
    verdict: VerdictTold, rules: Regulation, lowered: Lowered | None = None, *, settled: bool
) -> None:
    provisional = " (tạm tính)" if verdict.provisional and not settled else ""
    say(f"{rules.award_label(verdict.requested)}: {verdict_words(verdict, lowered)}{provisional}")
    _say_findings(verdict.findings, rules)


def _say_findings(findings: Sequence[EligibilityFinding], rules: Regulation) -> None:
    for found in findings:
        where = ", ".join(map(str, found.positions)) or "—"
        source = f"{rules.cited(found.clause)}; sự kiện {where}"
        say(f"    {effects_under(rules)[found.effect].capitalize()}: {found.says} ({source})")
        if found.double_effect:
            cost = ", ".join(map(str, found.double_effect))
            reading = " (R-20)" if rules.is_shipped else ""
            say(f"             cùng sự việc đã bị trừ điểm tại sự kiện số {cost}{reading}")
