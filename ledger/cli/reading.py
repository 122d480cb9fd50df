"""Commands that read: scorecard, standings, year, eligibility, history, what-if, feeds, others."""

import sys
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Annotated, Literal

import typer

from ledger.cli.console import (
    content_of,
    end_with_json,
    exit_on_faults,
    model_in_file,
    say,
    say_file,
    say_json,
)
from ledger.cli.event_lines import layer_said, say_corrections, say_event, say_source, void_mark
from ledger.cli.in_english.asking import end_in_english, opened_for
from ledger.cli.opening import AsOf, Cluster, Json, Season, Unit, ValidOn, day, moment, opened
from ledger.cli.screen import All, ShortAnswer
from ledger.exports.reporting.feed_requests import (
    FeedRequest,
    decimals_of,
    read_page,
    read_whole,
    resume_after,
)
from ledger.journal.cut import Cut
from ledger.kernel import durable
from ledger.kernel.csv_cells import csv_lines
from ledger.kernel.values import viet, viet_day
from ledger.ledger import Ledger
from ledger.office.desk.corrected import corrections_of, corrections_said, replacement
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
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.inspecting.history import PAGE_MAX, event, events, history
from ledger.questions.organising.clauses import clause as clause_of
from ledger.questions.organising.clauses import event_clauses, rules_at_hand
from ledger.questions.organising.directory import names_in_season
from ledger.questions.plain_words import as_nominated, for_officials
from ledger.questions.reporting.feed_files import FeedFormat, text_of
from ledger.questions.reporting.feeds import LIMIT_MAX, FeedRow
from ledger.questions.scoring.comparison import comparison
from ledger.questions.scoring.reprimands import unapplied_reprimands
from ledger.questions.scoring.scorecard import LayerPoints, ScorecardTold, scorecard
from ledger.questions.scoring.standings import Standing, standings
from ledger.questions.supposing.left_out import Affected
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.supposed_words import supposed_heading, supposed_table
from ledger.questions.supposing.what_if import Supposition, what_if
from ledger.questions.working_year.year import LISTS, MeetingTold, year
from ledger.rulebook.assessments import assess_input
from ledger.rulebook.eligibility import effects_under
from ledger.rulebook.regulation import DEFAULT, SHIPPED, Regulation, regulation
from ledger.rulebook.steps import layers_under, stages_under, with_last_layer


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("scorecard")(scorecard_command)
    app.command("standings")(standings_command)
    app.command("year")(year_command)
    app.command("compare-criteria")(compare_criteria_command)
    app.command("eligibility")(eligibility_command)
    app.command("history")(history_command)
    app.command("events")(events_command)
    app.command("event")(event_command)
    app.command("clause")(clause_command)
    app.command("what-if")(what_if_command)
    app.command("feed")(feed_command)
    app.command("assess")(assess_command)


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


def year_command(
    season: Season,
    cluster: Cluster,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """Năm hoạt động của cụm, khối: đã thông qua, đăng ký, báo cáo, tổ chức những gì."""
    with opened() as ledger:
        answer = year(ledger, season, cluster, as_of=moment(as_of), valid_on=day(valid_on))
        answer = with_objections(ledger, answer)
    end_with_json(answer, wanted=json)
    say(f"{answer.name} ({cluster}), năm {season}, đến sự kiện số {answer.as_of.position}")
    entries = [e for name in dict.fromkeys(LISTS.values()) for e in getattr(answer, name)]
    for entry in entries:
        gone = f" [thay bằng sự kiện số {entry.replaced_by}]" if entry.replaced_by else ""
        say(f"{entry.position:>7}  {viet_day(entry.on)}  {entry.says}{gone}{void_mark(entry)}")
    for meeting in answer.meetings:
        _say_meeting(meeting)


def _say_meeting(meeting: MeetingTold) -> None:
    held = f"họp ngày {viet_day(meeting.held_on)}" if meeting.held_on else "chưa họp"
    say(f"{meeting.meeting}: {meeting.kind_name}, {held}")
    for entry in (*meeting.events, *meeting.outcomes):
        say(f"{entry.position:>7}  {viet_day(entry.on)}  {entry.says}")


def compare_criteria_command(  # noqa: PLR0913, PLR0917 — each is an option
    season: Season,
    cluster: Cluster,
    group: Annotated[str, typer.Argument(metavar="NHÓM", help="Mã nhóm tiêu chí.")],
    earlier: Annotated[int, typer.Option("--from", min=1, help="Lần ban hành trước.")],
    later: Annotated[int, typer.Option("--to", min=1, help="Lần ban hành sau.")],
    from_season: Annotated[
        str | None, typer.Option(help="Năm của lần trước, nếu là năm khác.")
    ] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
) -> None:
    """So sánh hai lần ban hành của một bộ tiêu chí: thêm, bỏ, đổi, chuyển chỗ."""
    with opened() as ledger:
        answer = comparison(
            ledger,
            (season, cluster, group),
            earlier,
            later,
            from_season=from_season,
            as_of=moment(as_of),
            valid_on=day(valid_on),
        )
    end_with_json(answer, wanted=json)
    say(
        f"{answer.before.criteria} lần {answer.before.version} → "
        f"{answer.after.criteria} lần {later}"
    )
    for field in answer.fields:
        say(f"  {field.says}")
    for row in answer.rows:
        say(f"  {row.criterion:<12}{row.says}")
    if not answer.rows:
        say("  không có tiêu chí nào khác")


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


def history_command(
    season: Season, unit: Unit, as_of: AsOf = None, valid_on: ValidOn = None, json: Json = False
) -> None:
    """Toàn bộ lịch sử của một đơn vị, từng sự kiện bằng lời."""
    with opened_for(season, unit=unit) as ledger:
        answer = history(ledger, season, unit, as_of=moment(as_of), valid_on=day(valid_on))
        clauses = event_clauses(ledger, answer.entries)
        mended = corrections_of(ledger, answer.entries)
        answer = with_objections(ledger, answer)
        end_in_english(ledger, answer, json=json)
    end_with_json(answer, wanted=json)
    for entry in answer.entries:
        say_event(entry, clauses)
        say_corrections(mended.get(entry.position, ()))
        say_corrections([f"khi xét, {entry.corrected.says}"] if entry.corrected else ())


def events_command(
    after: Annotated[int, typer.Option(min=0, help="Sau vị trí này.")] = 0,
    limit: Annotated[
        int | None, typer.Option(min=1, max=PAGE_MAX, help="Để trống: 100 sự kiện.")
    ] = None,
    json: Json = False,
) -> None:
    """Các sự kiện của toàn sổ cái, theo thứ tự."""
    with opened() as ledger:
        answer = events(ledger, after=after, limit=limit or 100)
        answer = with_objections(ledger, answer)
    end_with_json(answer, wanted=json)
    for entry in answer.events:
        says = f"{as_nominated(entry)}{void_mark(entry)}"
        say(f"{entry.position:>7}  {viet_day(entry.on)}  {entry.stream}  {says}")
    if answer.next is not None and limit is None:
        say(f"sổ có {answer.as_of.position} sự kiện; xem tiếp bằng --after {answer.next}", err=True)


def event_command(
    position: Annotated[int, typer.Argument(metavar="SỐ", min=1)], json: Json = False
) -> None:
    """Một sự kiện với mọi dữ kiện của nó."""
    with opened() as ledger:
        answer = event(ledger, position)
        clauses = event_clauses(ledger, [answer.event])
        mended = corrections_said(ledger, answer.event)
        if right := replacement(ledger, answer.event.voided_by):
            mended.append(f"đã được ghi lại khi sửa sai, ở sự kiện số {right.position}")
        answer = with_objections(ledger, answer)
    end_with_json(answer, wanted=json)
    say(f"Sự kiện số {position}: {as_nominated(answer.event)}{void_mark(answer.event)}")
    say(f"Chuỗi {answer.event.stream}, phiên bản {answer.event.version}, {answer.event.topic}")
    say_source(answer.event, clauses)
    say_corrections(mended)
    for name, value in answer.facts.items():
        say(f"    {name}: {value}")
    say(f"Chứng thực: {answer.proof.says}")


def clause_command(
    clause: Annotated[str, typer.Argument(metavar="ĐIỀU_KHOẢN")],
    under: Annotated[str, typer.Option("--regulation", help="Mã quy định.")] = DEFAULT,
    json: Json = False,
) -> None:
    """Nguyên văn một điều khoản của quy định."""
    if under in SHIPPED:
        answer = clause_of(clause, under)
    else:
        with opened() as ledger:
            answer = clause_of(clause, ledger.regulations.by_id(under))
    end_with_json(answer, wanted=json)
    if answer.source:
        say(f"{answer.status}; nguồn: {answer.source}")
    say(f"{answer.id}\n{answer.label} {answer.text}".strip())


def what_if_command(
    file: Annotated[
        Path, typer.Argument(metavar="TỆP", allow_dash=True, help="Tệp JSON giả định, hoặc -.")
    ],
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    whole: All = False,
) -> None:
    """Nếu quyết định khác đi thì sao: điểm, điều kiện, xếp hạng trước và sau; không ghi gì."""
    scenario = _at_cut(model_in_file(Scenario, file), as_of=moment(as_of), valid_on=day(valid_on))
    with opened() as ledger:
        answer = what_if(ledger, scenario)
        under = {one.regulation for unit in answer.units for one in (unit.before, unit.after)}
        named = {code: _named(ledger.regulations.by_id(code)) for code in under}
        rules = rules_at_hand(ledger, answer.season, answer.valid_on)
        end_with_json(answer, wanted=json)
        short = _short_supposition(ledger, answer)
    short.end_on_a_terminal(whole=whole)
    say("\n".join([*short.head, *short.rows, ""]))
    _say_supposition(answer, named, rules)


def _at_cut(scenario: Scenario, **cut: object) -> Scenario:
    """Return a scenario with the options' point in time; BadParameter if it names one itself."""
    given = {name: value for name, value in cut.items() if value is not None}
    if twice := [name for name in given if getattr(scenario, name) is not None]:
        raise typer.BadParameter(f"tệp giả định đã nêu {', '.join(twice)}")
    return scenario.model_copy(update=given)


def _short_supposition(ledger: Ledger, answer: Supposition) -> ShortAnswer:
    """Return how many units would differ, then a line for each."""
    names = names_in_season(ledger, answer.season, answer.as_of.position, answer.valid_on)
    table = supposed_table(answer, ledger.regulations)
    rows = [for_officials(f"· {line}", names) for line in table.lines()]
    foot = [
        f"{len(events)} việc đã ghi {says}."
        for events, says in (
            (answer.consequences, "cũng bị bỏ theo"),
            (answer.resting, "vẫn giữ, nhưng dựa trên điều theo giả định không có"),
        )
        if events
    ]
    return ShortAnswer([f"{supposed_heading(table)}."], rows, foot, noun="đơn vị")


def _say_supposition(answer: Supposition, named: Mapping[str, str], rules: Regulation) -> None:
    say(f"Năm {answer.season}, đến sự kiện số {answer.as_of.position}")
    if answer.consequences:
        say("Bỏ theo, vì tiếp theo những gì đã bỏ")
    for out in answer.consequences:
        _say_affected(out)
    if answer.resting:
        say("Vẫn giữ, nhưng dựa trên điều theo giả định không có")
    for kept in answer.resting:
        _say_affected(kept)
    _say_regulations(answer, named)
    for cluster in answer.clusters:
        say(f"Xếp hạng {cluster.cluster} sau giả định")
        for row in cluster.after:
            say(_standing(row, rules))
        _say_places(cluster.places_after)


def _say_regulations(answer: Supposition, named: Mapping[str, str]) -> None:
    for unit in {u.after.regulation: u for u in answer.units}.values():
        was, would = unit.before, unit.after
        if was.regulation != would.regulation:
            instead_of = named[was.regulation].removeprefix("quy định ")
            say(
                f"Xét theo {named[would.regulation]} ({would.regulation_status}) "
                f"thay cho {instead_of} ({was.regulation_status})"
            )


def _say_affected(event: Affected) -> None:
    say(f"{event.position:>7}  {event.says}")
    say(f"             {event.why}")


def feed_command(  # noqa: PLR0913 — each is an option
    name: Annotated[str, typer.Argument(metavar="LUỒNG")],
    after: Annotated[int, typer.Option(min=0)] = 0,
    limit: Annotated[
        int | None, typer.Option(min=1, max=LIMIT_MAX, help="Để trống: mọi dòng.")
    ] = None,
    cursor: Annotated[str | None, typer.Option(help="Giá trị next của trang trước.")] = None,
    as_of: AsOf = None,
    json: Json = False,
    *,
    season: Annotated[str | None, typer.Option(help="Chỉ năm thi đua này.")] = None,
    cluster: Annotated[str | None, typer.Option(help="Chỉ cụm, khối này.")] = None,
    valid_on: ValidOn = None,
    resume: Annotated[str | None, typer.Option(help="Mã đọc tiếp của lần đọc trước.")] = None,
    resume_file: Annotated[
        Path | None,
        typer.Option(dir_okay=False, help="Đọc tiếp từ mã trong tệp này, rồi ghi mã mới vào đó."),
    ] = None,
    csv: Annotated[bool, typer.Option("--csv", help="In dạng CSV, để mở bằng bảng tính.")] = False,
    decimal: Annotated[
        Literal["point", "comma"],
        typer.Option(help="comma: CSV có dấu phẩy thập phân và dấu chấm phẩy."),
    ] = "point",
    live: Annotated[
        bool, typer.Option("--live", help="Không báo các dòng bị xóa trong lúc đang lật trang.")
    ] = False,
    unverified: Annotated[
        bool, typer.Option("--unverified", help="Vẫn lấy số liệu khi sổ không qua kiểm chứng.")
    ] = False,
) -> None:
    """Các dòng của một bảng đọc đã thay đổi sau một vị trí."""
    comma = decimal == "comma"
    form = FeedFormat("text/csv", comma=comma) if csv or comma else None
    if form and json:
        raise typer.BadParameter("không dùng cùng --csv, --decimal comma", param_hint="--json")
    if resume is None and resume_file and resume_file.exists():
        resume = content_of(resume_file).decode(errors="replace").strip()
    asked = FeedRequest(
        name, season, cluster, moment(as_of), day(valid_on), after or None, resume, cursor, limit,
        live, unverified,
    )  # fmt: skip
    if resume_file and asked.is_snapshot:
        raise typer.BadParameter("bảng này chỉ đọc được cả lượt", param_hint="--resume-file")
    with opened() as ledger:
        if limit is None and cursor is None and not json:
            with read_whole(ledger, asked) as whole:
                _say_rows(asked, whole.rows, form)
            token = resume_after(ledger, asked, whole.at.position)
        else:
            page = read_page(ledger, asked)
            token = page.resume
            if json:
                say_json(page)
            else:
                _say_rows(asked, page.rows, form)
            if page.next is not None and limit is None and not json:
                say(f"còn dòng nữa; xem tiếp bằng --cursor {page.next}", err=True)
        if token and resume_file:  # after the rows: a crash repeats them, and loses none
            durable.replace(resume_file, f"{token}\n".encode())
        elif token and resume and not json:
            say(f"lần sau đọc tiếp bằng --resume {token}", err=True)


def _say_rows(asked: FeedRequest, rows: Iterable[FeedRow], form: FeedFormat | None) -> None:
    """Print rows as a CSV, or else between tabs, with column names only for a terminal."""
    if form:
        for part in text_of(form, asked.shape.columns, rows, decimals_of(asked.name)):
            say_file(part)
        return
    if sys.stdout.isatty():
        say("\t".join(asked.shape.columns))
    for line in csv_lines((row.values() for row in rows), "\t", line_end=""):
        say(line)


def assess_command(
    file: Annotated[
        Path,
        typer.Argument(metavar="TỆP", allow_dash=True, help="Tệp JSON hoặc JSON Lines, hoặc -."),
    ],
    under: Annotated[
        str, typer.Option("--regulation", help="Mã quy định; quy định đã ban hành thì cần sổ cái.")
    ] = DEFAULT,
) -> None:
    """Tính điều kiện khen thưởng từ dữ kiện cho sẵn, không cần sổ cái."""
    content = content_of(file)
    if under in SHIPPED:
        rules = regulation(under)
    else:
        with opened() as ledger:
            rules = ledger.regulations.by_id(under)
    with exit_on_faults():
        answer = assess_input(content, name=str(file), under=rules)
    say(answer, nl=False)
