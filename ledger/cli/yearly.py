"""Commands about the working year: its duties, their secret address, findings and signals."""

import secrets
from hashlib import sha256
from typing import Annotated

import typer

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.cli.console import end_with_json, say, say_file, say_json
from ledger.cli.opening import (
    As,
    AsOf,
    Cluster,
    Json,
    Season,
    ValidOn,
    actor,
    day,
    moment,
    opened,
    recording,
)
from ledger.cli.screen import All
from ledger.cli.standings import say_regulation
from ledger.kernel.values import viet_day
from ledger.questions.working_year import calendar as calendars
from ledger.questions.working_year.calendar import DutyFinding, DutyTold
from ledger.questions.working_year.ics_feed import ics, ledger_mark
from ledger.rulebook.regulation import Regulation
from ledger.settings import Settings

SECRET_BYTES = 32


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("calendar")(calendar_command)
    app.command("findings")(findings_command)
    app.command("calendar-address")(address_command)


def calendar_command(
    season: Season,
    cluster: Cluster,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    ics_: Annotated[
        bool, typer.Option("--ics", help="In lịch dạng iCalendar, cho chương trình lịch.")
    ] = False,
) -> None:
    """Lịch nghĩa vụ của cụm, khối: hạn, trạng thái, trách nhiệm, việc nào đã đáp ứng."""
    with opened() as ledger:
        answer = calendars.calendar(
            ledger, season, cluster, as_of=moment(as_of), valid_on=day(valid_on)
        )
        mark = ledger_mark(ledger)
        rules = ledger.regulations.by_id(answer.regulation)
    if ics_:
        say_file(ics(answer, mark, rules).decode())
        return
    end_with_json(answer, wanted=json)
    conference = (
        f"; hội nghị tổng kết {viet_day(answer.conference_on)}" if answer.conference_on else ""
    )
    ended = f"; giải thể sau ngày {viet_day(answer.ended_on)}" if answer.ended_on else ""
    say(
        f"{answer.name} ({cluster}), năm {season}, "
        f"xét ngày {viet_day(answer.on)}{conference}{ended}"
    )
    say_regulation(rules, answer.regulation_status)
    for duty in answer.duties:
        say(_duty(duty, rules))


def _duty(duty: DutyTold, rules: Regulation) -> str:
    due = viet_day(duty.due) if duty.due else "—"
    whose = f"{duty.owed_by.role_name} {duty.owed_by.code or ''}".rstrip()
    done = f", ngày {viet_day(duty.done_on)}" if duty.done_on and not duty.day_assumed else ""
    by = f" (sự kiện {', '.join(map(str, duty.done_by))})" if duty.done_by else ""
    note = f" ({duty.note})" if duty.note else ""
    unit = f" của {duty.unit}" if duty.unit else ""
    clause = rules.cited(duty.clause)
    return f"{due:>10}  {duty.name}{unit}: {duty.state_said}{note}{done}{by}; {whose}; {clause}"


def findings_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    unit: Annotated[str | None, typer.Option("--unit", help="Mã đơn vị.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    *,
    whole: All = False,
) -> None:
    """Những việc chưa đúng quy định trong năm, của một cụm, khối, hoặc của một đơn vị."""
    at, on = moment(as_of), day(valid_on)
    with opened() as ledger:
        if cluster is not None:
            answer = calendars.findings_of_cluster(ledger, season, cluster, as_of=at, valid_on=on)
        elif unit is not None:
            answer = calendars.findings_of_unit(ledger, season, unit, as_of=at, valid_on=on)
        else:
            answer = calendars.findings_of_season(ledger, season, as_of=at, valid_on=on)
        rules = ledger.regulations.by_id(answer.regulation)
        if json:
            say_json(answer)
            return
        from ledger.cli import briefs  # noqa: PLC0415 — slow to load

        short = briefs.short_findings(ledger, answer, at, cluster or unit)
    short.end_on_a_terminal(whole=whole)
    listed = calendars.borne_out(answer.findings)
    say(f"Năm {season}, xét ngày {viet_day(answer.on)}: {len(listed)} phát hiện")
    say_regulation(rules, answer.regulation_status)
    for finding in listed:
        say(_finding(finding, rules))
    short.say()


def _finding(finding: DutyFinding, rules: Regulation) -> str:
    where = ", ".join(map(str, finding.positions)) or "—"
    cured = (
        f"; đã khắc phục ngày {viet_day(finding.cured_on)}"
        f" (sự kiện {', '.join(map(str, finding.cured_by))})"
        if finding.cured_on
        else ""
    )
    reading = f", {finding.rule}" if finding.rule else ""
    of = finding.cluster or "các cụm, khối"
    return (
        f"{viet_day(finding.arose_on):>10}  {of}  {finding.says}"
        f" ({rules.cited(finding.clause)}{reading}; sự kiện {where}){cured}"
    )


def address_command(
    season: Season,
    cluster: Cluster,
    by: As,
    label: Annotated[str | None, typer.Option(help="Ghi chú: lịch này ai dùng.")] = None,
    at: Annotated[
        str, typer.Option("--at", help="Địa chỉ gốc của sổ cái; bỏ trống là THIDUA_PUBLIC_URL.")
    ] = "",
) -> None:
    """Cấp địa chỉ bí mật để theo dõi lịch nghĩa vụ bằng chương trình lịch.

    Mã bí mật chỉ in ra một lần ở đây; sổ cái chỉ giữ mã băm của nó. Thu hồi bằng việc
    calendar.revoke-address với mã băm được in ra.
    """
    secret = secrets.token_urlsafe(SECRET_BYTES)
    mark = sha256(secret.encode()).hexdigest()
    action = ACTIONS["calendar.issue-address"]
    body = action.body.model_validate({"secret_sha256": mark, "label": label})
    with recording() as ledger:
        put(ledger, action.name, {"season": season, "cluster": cluster}, body, by=actor(by, ledger))
    at = at or Settings().public_url or ""
    say(f"{at.rstrip('/')}/calendars/{season}/{cluster}/{secret}.ics")
    say(f"Mã băm, dùng khi thu hồi: {mark}")
