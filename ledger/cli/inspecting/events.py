"""Commands that list events: of a unit, of a cluster's working year, or of the whole ledger."""

from collections.abc import Iterator
from json import dumps
from typing import Annotated

import typer

from ledger.aggregates.meeting import MeetingKind
from ledger.cli.console import say, tr
from ledger.cli.inspecting.score_wording import rejudged_line
from ledger.cli.inspecting.wording import (
    AnswerFormatter,
    cited_documents_text,
    code_name,
    criterion_code_text,
    day_text,
    event_kind_name,
    join_parts,
    points,
)
from ledger.cli.opening import (
    AsOf,
    Cluster,
    Json,
    Season,
    Unit,
    ValidOn,
    option_date,
    parse_as_of,
    reading_ledger,
)
from ledger.cli.screen import All
from ledger.kernel.chosen_language import in_chosen_language
from ledger.kernel.code_names import names_of
from ledger.questions.inspecting.event_list import EventList
from ledger.questions.inspecting.history import (
    PAGE_MAX,
    EventPage,
    EventWhole,
    History,
    event,
    events,
    history,
)
from ledger.questions.inspecting.proof import proof_words
from ledger.questions.scoring.changes import (
    describe_totals,
    group_by_author,
    net_by_criterion,
    score_changes,
)
from ledger.questions.working_year.year import LISTS, YearTold, year
from ledger.rulebook.total_line import TOTAL_LINE

app = typer.Typer()


@app.command("year")
def year_command(
    season: Season,
    cluster: Cluster,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Năm hoạt động của cụm, khối: đã thông qua, đăng ký, báo cáo, tổ chức những gì."""
    with reading_ledger() as ledger:
        answer = year(
            ledger, season, cluster, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        AnswerFormatter.print_answer(
            ledger, answer, cluster_year_lines, season, json=json, whole=whole
        )


def cluster_year_lines(words: AnswerFormatter, answer: YearTold) -> Iterator[str]:
    """Yield what a cluster adopted, registered and reported, then each of its meetings."""
    name = f"{answer.name} ({answer.cluster})"
    yield from (tr("{name}, năm {season}", name=name, season=answer.season), "")
    for subject in dict.fromkeys(LISTS.values()):
        for entry in getattr(answer, subject):
            yield from words.event_lines(entry)
    for meeting in answer.meetings:
        when = tr("họp ngày {day}" if meeting.held_on else "chưa họp", day=meeting.held_on)
        yield from (
            "",
            f"{meeting.meeting}: {code_name(meeting.kind, names_of(MeetingKind))}, {when}",
        )
        for entry in (*meeting.events, *meeting.outcomes):
            yield from words.event_lines(entry)
    yield from ("", *words.footer_lines())


@app.command("history")
def history_command(
    season: Season,
    unit: Unit,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Toàn bộ lịch sử của một đơn vị, từng sự kiện bằng lời."""
    with reading_ledger() as ledger:
        answer = history(
            ledger, season, unit, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        AnswerFormatter.print_answer(ledger, answer, history_lines, season, json=json, whole=whole)


def history_lines(words: AnswerFormatter, answer: History) -> Iterator[str]:
    """Yield every event about a unit."""
    yield from (tr("{name}, năm {season}", name=words.name(answer.unit), season=answer.season), "")
    for entry in answer.entries:
        is_changed = entry.after is not None and entry.before not in {None, entry.after}
        line = criterion_code_text(entry.criterion or TOTAL_LINE)
        figures = f"{line} {points(entry.before)} → {points(entry.after)}"
        yield from words.event_lines(entry, figures if is_changed else "")
        if entry.corrected:
            yield "    " + tr(
                "Khi xét, tổng điểm bị ghi nhầm; đúng là {points}.", points=entry.corrected.points
            )
        if entry.rejudged:
            yield rejudged_line(entry.rejudged)
    yield from ("", *words.footer_lines())


@app.command("changes")
def changes_command(
    season: Season,
    cluster: Annotated[str | None, typer.Option("--cluster", help="Mã cụm, khối.")] = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Mỗi cơ quan đã đổi điểm của đơn vị nào, khi nào và vì sao."""
    with reading_ledger() as ledger:
        answer = score_changes(
            ledger, season, cluster, as_of=parse_as_of(as_of), valid_on=option_date(valid_on)
        )
        AnswerFormatter.print_answer(ledger, answer, _changes_lines, season, json=json, whole=whole)


def _changes_lines(words: AnswerFormatter, answer: EventList) -> Iterator[str]:
    for author, entries in group_by_author(answer.events).items():
        yield f"{words.name(author)} ({author}): {in_chosen_language(describe_totals(entries))}"
        for entry in entries:
            moves = (
                f"{criterion_code_text(change.criterion)} "
                f"{points(change.before)} → {points(change.after)}"
                for change in entry.changes
            )
            figures = f"{join_parts(*map(words.name, entry.units))}: {join_parts(*moves)}"
            yield from words.event_lines(entry, figures)
        yield ""
    yield from (
        *in_chosen_language(net_by_criterion(answer.events)).splitlines(),
        *words.footer_lines(),
    )


@app.command("events")
def events_command(
    after: Annotated[int, typer.Option(min=0, help="Sau vị trí này.")] = 0,
    limit: Annotated[
        int | None, typer.Option(min=1, max=PAGE_MAX, help="Để trống: 100 sự kiện.")
    ] = None,
    json: Json = False,
    whole: All = False,
) -> None:
    """Các sự kiện của toàn sổ cái, theo thứ tự."""
    with reading_ledger() as ledger:
        answer = events(ledger, after=after, limit=limit or 100)
        AnswerFormatter.print_answer(ledger, answer, _page_lines, None, json=json, whole=whole)
    if answer.next is not None and limit is None:
        hint = tr(
            "sổ có {count} sự kiện; xem tiếp bằng --after {next}",
            count=answer.as_of.position, next=answer.next,
        )  # fmt: skip
        say(hint, err=True)


def _page_lines(words: AnswerFormatter, answer: EventPage) -> Iterator[str]:
    """Yield one line for each event, and with `show_all` its source below it."""
    stored_events = words.ledger.journal.events_at([entry.position for entry in answer.events])
    facts = {recorded.position: recorded.facts for recorded in stored_events}
    for entry in answer.events:
        details = join_parts(*words.facts(facts[entry.position]))
        details = join_parts(details, cited_documents_text(entry, besides=details))
        void = entry.voided_by and tr("[vô hiệu theo sự kiện số {event}]", event=entry.voided_by)
        description = join_parts(
            join_parts(event_kind_name(entry), details, between=": "), void, between=" "
        )
        yield f"{entry.position:>7}  {day_text(entry.on)}  {entry.stream}  {description}"
        if words.show_all:
            yield from (f"{'':9}{line}" for line in words.source_lines(entry))
    yield from words.objections()


@app.command("event")
def event_command(
    position: Annotated[int, typer.Argument(metavar="SỐ", min=1)], json: Json = False
) -> None:
    """Một sự kiện với mọi dữ kiện của nó."""
    with reading_ledger() as ledger:
        AnswerFormatter.print_answer(
            ledger, event(ledger, position), _event_lines, None, json=json, whole=True
        )


def _event_lines(words: AnswerFormatter, answer: EventWhole) -> Iterator[str]:
    """Yield an event in words, then as it is stored, and how far it is proven."""
    view = answer.event
    yield from (*words.event_lines(view), "")
    yield tr(
        "Chuỗi {stream}, phiên bản {version}, {topic}",
        stream=view.stream, version=view.version, topic=view.topic,
    )  # fmt: skip
    for field, value in answer.facts.items():
        yield f"    {field}: {dumps(value, ensure_ascii=False)}"
    yield ""
    yield tr("Chứng thực: {proof}", proof=proof_words(words.ledger, view.position))
    yield from words.objections()
