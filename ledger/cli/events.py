"""Commands that list events: of a unit, of a cluster's working year, or of the whole ledger."""

from typing import Annotated

import typer

from ledger.cli.console import (
    end_with_json,
    say,
)
from ledger.cli.event_lines import say_corrections, say_event, say_source, void_mark
from ledger.cli.in_english.asking import end_in_english, opened_for
from ledger.cli.opening import AsOf, Cluster, Json, Season, Unit, ValidOn, day, moment, opened
from ledger.kernel.values import viet_day
from ledger.office.desk.corrected import corrections_of, corrections_said, replacement
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.inspecting.history import PAGE_MAX, event, events, history
from ledger.questions.organising.clauses import event_clauses
from ledger.questions.plain_words import as_nominated
from ledger.questions.working_year.year import LISTS, MeetingTold, year


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("history")(history_command)
    app.command("year")(year_command)
    app.command("events")(events_command)
    app.command("event")(event_command)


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
