"""Commands that write to the ledger: any act, a season's files, and roles.

An "act" is a command to the ledger. Like an API request, it has `path` parameters and a
`body`; `papers` are its attached files. To "rehearse" an act is to run it without recording.
Each command names a person and a role with `--as`, and the usual permissions apply.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime
from functools import partial
from json import dumps
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Annotated, Any, Literal, get_args

import typer
from pydantic import BaseModel

from ledger.acts.act import ACTIONS, Action
from ledger.acts.act_help import SAMPLE_CLERK, help_of, list_of_acts, next_steps
from ledger.acts.cli_options import action_named, parse_command_line, prefix_errors_with_options
from ledger.acts.denial_remedies import default_on_behalf_of, remedies
from ledger.acts.partial_validation import further_errors
from ledger.acts.rehearsal import record_as_seen, rehearse
from ledger.acts.submitting import put
from ledger.cli.console import (
    complain,
    content_of,
    expect_writable,
    refusal_lines,
    say,
    say_faults,
    text_of,
    tr,
)
from ledger.cli.inspecting.wording import AnswerFormatter, event_kind_name, join_parts
from ledger.cli.language import is_english
from ledger.cli.opening import As, Json, option_date, parse_actor, reading_ledger, recording_ledger
from ledger.cli.operating.first_sign_in import how_to_sign_in
from ledger.cli.output_files import write_files
from ledger.cli.pasting import pasteable_command
from ledger.demo import write_example
from ledger.desk.drafts.paper_files import FILE_BYTES, SentFile
from ledger.desk.signing.papers import with_outdated_notices
from ledger.english.phrases import phrase
from ledger.importing.season_files import season_load
from ledger.importing.season_files.summary_comparison import compare_summary
from ledger.journal.journal import Receipt
from ledger.kernel.actors import Actor
from ledger.kernel.bilingual import as_layout, both, join_messages
from ledger.kernel.chosen_language import mark_untranslated
from ledger.kernel.events import EnteredInError
from ledger.kernel.json_input import FaultyInput, InputEntry, PartlyRead, lines_of, parse_strictly
from ledger.kernel.refusals import Invalid, LedgerError, NotAllowed
from ledger.kernel.values import DocumentRef
from ledger.ledger import Ledger
from ledger.questions.answer import Answer, CutTold, event_view
from ledger.questions.organising.clauses import cite_refusal
from ledger.settings import Settings
from ledger.tables.answers import Answers, parse_choices
from ledger.tables.files.limits import READ_BYTES

Decimal = Annotated[
    Literal[",", "."] | None,
    typer.Option("--decimal", help="Dấu thập phân trong tệp, khi 1.000 có thể là hai số."),
]
Dates = Annotated[
    Literal["day", "month"] | None,
    typer.Option("--dates", help="Ngày viết theo ngày/tháng/năm (day) hay tháng/ngày/năm (month)."),
]
Year = Annotated[
    int | None, typer.Option("--year", min=2000, max=2100, help="Năm của những ngày không ghi năm.")
]
UnitOption = Annotated[
    str | None, typer.Option("--unit", help="Mã đơn vị của bảng tự chấm không ghi tên đơn vị.")
]
Choose = Annotated[
    list[str] | None,
    typer.Option(
        "--choose",
        metavar="CÂU_HỎI=TRẢ_LỜI",
        help="Chọn một cách đọc khi bảng có hai cách; chép từ lời báo lỗi. Dùng được nhiều lần.",
    ),
]

season = typer.Typer(help="Năm thi đua từ tệp của cơ quan.", no_args_is_help=True)
role = typer.Typer(help="Vai trò của người dùng.", no_args_is_help=True)
app = typer.Typer()
app.add_typer(season, name="season")
app.add_typer(role, name="role")


@app.command("act", add_help_option=False, context_settings={"ignore_unknown_options": True})
def act_command(
    context: typer.Context,
    name: Annotated[
        str | None, typer.Argument(metavar="VIỆC", help="Tên việc. Bỏ trống: kê các việc.")
    ] = None,
    fields: Annotated[
        list[str] | None,
        typer.Argument(metavar="MỤC", help="Các mục, như --season 2024; hoặc một tệp JSON, hay -."),
    ] = None,
    *,
    who: Annotated[str | None, get_args(As)[1]] = None,
    where: Annotated[
        list[str] | None, typer.Option("--in", help="Tham số đường dẫn, như season=2024.")
    ] = None,
    command: Annotated[
        str | None, typer.Option("--key", help="Mã lệnh; lặp lại cùng mã thì không ghi hai lần.")
    ] = None,
    attach: Annotated[
        list[str] | None,
        typer.Option(metavar="MỤC=TỆP", help="Kèm tệp cho một văn bản, như document=qd.pdf."),
    ] = None,
    wants_help: Annotated[
        bool, typer.Option("--help", help="In trang này; sau tên việc: in cách ghi việc đó.")
    ] = False,
) -> None:
    """Làm một việc trong bảng việc: cùng nội dung, cùng quyền như API."""
    try:
        action = action_named(name) if name else None
        if not action or wants_help:
            # The act's own help; without an act, this command's `--help` or the list of acts.
            general_help = [context.get_help()] if wants_help and not action else []
            page = help_of(action) if action else general_help
            say(join_messages("\n", map(as_layout, page or list_of_acts())))
            return
        if who is None:
            raise typer.BadParameter(
                phrase("thiếu tùy chọn '--as', như --as {clerk}", clerk=SAMPLE_CLERK)
            )
        request = parse_command_line(action, fields or [], [*map(name_and_value, where or ())])
    except Invalid as invalid:
        raise typer.BadParameter(invalid.says) from None
    text = text_of(Path(request.file)) if request.file else request.body
    locate_errors = (
        partial(_with_line_numbers, name=action.name, text=text)
        if request.file
        else prefix_errors_with_options
    )
    try:
        body = parse_strictly(action.body, text)
    except FaultyInput as faulty:
        say_faults(faulty, as_options=not request.file)
        if isinstance(faulty, PartlyRead):
            _print_further_refusals(action.name, request.path, faulty, locate_errors, who)
        raise typer.Exit(2) from None
    papers = [
        read_attachment(Path(file), field) for field, file in map(name_and_value, attach or ())
    ]
    body = attach_files(body, papers)
    with recording_ledger() as ledger:
        author = parse_actor(who, ledger)
        # If the role can act for only one organisation, `on_behalf_of` may be left out.
        is_explicit = request.file or dict(body)["on_behalf_of"]
        on_behalf_of = None if is_explicit else default_on_behalf_of(ledger, action, author.role)
        if on_behalf_of:
            body = body.model_copy(update={"on_behalf_of": on_behalf_of})
        with _explaining_errors(ledger, action, request.path, body, author, locate_errors):
            receipt = submit(
                ledger, action.name, request.path, body, papers, by=author, command=command
            )
        say_receipt(ledger, receipt)
    if on_behalf_of:
        say(tr("Đã ghi thay {body}, nơi duy nhất làm được việc này.", body=on_behalf_of))
    if steps := [*next_steps(action, request.path, receipt)]:
        say(join_messages("\n  ", [tr("Việc thường làm tiếp:"), *steps]))


@contextmanager
def _explaining_errors(
    ledger: Ledger,
    action: Action,
    path: Mapping[str, str],
    body: BaseModel,
    actor: Actor,
    locate_errors: Callable[[LedgerError], LedgerError],
) -> Iterator[None]:
    """Add file lines or option names to a refusal, and suggested remedies to a denial."""
    try:
        yield
    except NotAllowed as denial:
        command = partial(pasteable_command, "--lang", "en") if is_english() else pasteable_command
        for line in remedies(ledger, action, path, body, actor, command):
            denial.add_note(line)
        raise locate_errors(denial) from None
    except LedgerError as answer:
        raise locate_errors(answer) from None


def submit(
    ledger: Ledger,
    name: str,
    path: Mapping[str, str],
    body: BaseModel,
    papers: Sequence[SentFile],
    *,
    by: Actor,
    command: str | None,
    dry: bool = False,
) -> Receipt:
    """Record an act and its attached files atomically; with `dry`, only rehearse it.

    `command` is the idempotency key.
    """
    needs_rehearsal = papers or dry
    # A retry of a recorded command needs none either: it gets the earlier receipt.
    if not needs_rehearsal or (command and ledger.journal.events_of_command(by.person, command)):
        return with_outdated_notices(
            ledger, body, put(ledger, name, path, body, by=by, command=command)
        )
    # Rehearse as if the files were stored, then record only if the same events result (`marks`).
    storing = ledger.expecting(paper.sha256 for paper in papers)
    rehearsal = rehearse(storing, name, path, body, by=by)
    if dry:
        return Receipt(tuple(rehearsal.events), notices=tuple(rehearsal.notices))
    receipt = record_as_seen(
        storing, name, path, body, by=by, command=command, marks=rehearsal.marks,
        extra_writes=[paper.store_statement for paper in papers],
    )  # fmt: skip
    return with_outdated_notices(ledger, body, receipt)


def attach_files(body: BaseModel, papers: Sequence[SentFile]) -> BaseModel:
    """Return a copy of `body` whose documents refer to the attached files by hash.

    Raises BadParameter if a file's field holds no document, or one that has a file already.
    """
    for paper in papers:
        body = _with_file(body, paper.field.split("."), paper)
    return body


def read_attachment(path: Path, field: str = "") -> SentFile:
    """Read a file to attach. Raises BadParameter if the ledger does not accept such a file."""
    paper = SentFile(field, path.name, content_of(path, FILE_BYTES + 1))
    if paper.fault:
        raise typer.BadParameter(paper.fault)
    return paper


def _with_file(part: object, steps: Sequence[str], paper: SentFile) -> Any:  # noqa: ANN401 — any part
    """Return a copy of `part` with `paper` attached to the document at the field path `steps`."""
    match part, steps:
        case DocumentRef(file=None) as document, []:
            return DocumentRef(
                **document.model_dump(exclude_unset=True, exclude={"file"}), file=paper.sha256
            )
        case BaseModel() as record, [name, *rest] if name in dict(record):
            return record.model_copy(update={name: _with_file(dict(record)[name], rest, paper)})
        case tuple(rows), [step, *rest] if step.isdecimal() and (index := int(step)) < len(rows):
            return (*rows[:index], _with_file(rows[index], rest, paper), *rows[index + 1 :])
    raise typer.BadParameter(
        phrase("mục «{field}» không ghi văn bản nào, hoặc đã có tệp", field=paper.field)
    )


def _print_further_refusals(
    name: str,
    path: Mapping[str, str],
    partly: PartlyRead,
    locate_errors: Callable[[LedgerError], LedgerError],
    actor_option: str,
) -> None:
    """Dry-run the parseable part of an invalid body, and print any further refusals."""
    with reading_ledger(rehearsing=True) as ledger:
        author = parse_actor(actor_option, ledger)
        refusal = further_errors(ledger, name, path, partly.value, partly.invalid_paths, by=author)
        if refusal:
            cite_refusal(ledger, refusal)
    if refusal:
        for says in refusal_lines(locate_errors(refusal)):
            complain(says)


def _with_line_numbers(answer: LedgerError, name: str, text: str) -> LedgerError:
    """Return a refusal with the line of the file for each error."""
    line_of = lines_of(InputEntry(text, 1))
    fields = ACTIONS[name].body.model_fields
    answer.errors = tuple(
        fault._replace(line=line_of(fault.path))
        if fault.path and fault.path[0] in fields
        else fault
        for fault in answer.errors
    )
    return answer


def name_and_value(option: str) -> tuple[str, str]:
    """Return both sides of an option such as `season=2024`."""
    name, sign, value = option.partition("=")
    if not sign:
        raise typer.BadParameter(
            both(f"«{option}» phải có dạng tên=giá trị", f"«{option}» must be NAME=VALUE.")
        )
    return name, value


def say_receipt(ledger: Ledger, receipt: Receipt) -> None:
    """Print the events of an act, and its notices."""
    if receipt.again:
        say(tr("đã ghi từ trước:"))
    position, recorded_at = ledger.journal.head()
    wording = AnswerFormatter(
        ledger, Answer(as_of=CutTold(position=position, recorded_at=recorded_at))
    )
    for recorded in receipt.events:
        event = event_view(recorded)
        note = tr("[ghi muộn]") if recorded.inserted_at else None
        if event.corrects:
            if isinstance(recorded.facts, EnteredInError) or recorded.makes_room:
                continue
            changes = "; ".join(event.corrects.changes)
            note = both(f"[đã sửa: {changes}]", "[corrected]") if changes else tr("[tính lại]")
        facts = join_parts(
            event_kind_name(event), join_parts(*wording.facts(recorded.facts)), between=": "
        )
        description = join_messages(" ", [both(event.says, facts), *([note] if note else [])])
        say(join_messages("  ", (f"{event.position:>7}", event.stream, description)))
    if any(recorded.corrects for recorded in receipt.events):
        first = receipt.events[0].position
        say(tr("muốn trở lại như trước: bỏ cả lần ghi của sự kiện số {event}", event=first))
    for notice in receipt.notices:
        say(tr("chú ý: {notice}", notice=mark_untranslated(notice)))


def record_act(
    ledger: Ledger,
    name: str,
    path: Mapping[str, str],
    actor: Actor,
    **fields: Any,  # noqa: ANN401 — the fields of any act
) -> None:
    """Execute an act whose body has these fields, without those that are None, and print it."""
    body = ACTIONS[name].body(**{k: v for k, v in fields.items() if v is not None})
    with _explaining_errors(ledger, ACTIONS[name], path, body, actor, lambda answer: answer):
        say_receipt(ledger, put(ledger, name, path, body, by=actor))


@season.command("load")
def season_load_command(  # noqa: PLR0913, PLR0917 — its options
    directory: Annotated[Path, typer.Argument(exists=True, file_okay=False, metavar="THƯ_MỤC")],
    who: As,
    on: Annotated[
        datetime | None,
        typer.Option("--on", formats=["%Y-%m-%d"], help="Ngày nạp; bỏ trống là hôm nay."),
    ] = None,
    decimal: Decimal = None,
    dates: Dates = None,
    year: Year = None,
    unit: UnitOption = None,
    correct: Annotated[
        str | None,
        typer.Option(
            "--correct",
            metavar="LÝ_DO",
            help="Thay tiêu chí, điểm tự chấm mà sổ cái ghi khác tệp, với lý do này.",
        ),
    ] = None,
    json: Json = False,
    choose: Choose = None,
) -> None:
    """Nạp một năm thi đua từ tệp của cơ quan; có một lỗi thì không ghi gì."""
    choices = parse_choices(choose)
    with recording_ledger() as ledger:
        summary = season_load(
            ledger, directory, by=parse_actor(who, ledger), on=option_date(on),
            answers=Answers(decimal, dates, str(year) if year else None, unit, choices),
            correcting=correct,
        )  # fmt: skip
        signing_in = [] if json else how_to_sign_in(ledger, Settings())
    report = {
        "season": summary.season, "again": summary.again, "counts": summary.counts,
        "notices": summary.notices, "remarks": summary.remarks,
        "totals": [{"name": name, "total": str(total)} for name, total in summary.totals],
    }  # fmt: skip
    say(dumps(report, ensure_ascii=False) if json else summary.words())
    for line in signing_in:
        say(line)


@season.command("compare")
def season_compare_command(
    file: Annotated[Path, typer.Argument(exists=True, dir_okay=False, metavar="TỆP")],
    season_code: Annotated[str, typer.Option("--season", help="Mã năm thi đua, như 2024.")],
    cluster: Annotated[str, typer.Option("--cluster", help="Mã cụm, khối.")],
    decimal: Decimal = None,
) -> None:
    """Đối chiếu bảng tổng hợp điểm của một cụm, khối với sổ cái; không ghi gì."""
    with reading_ledger() as ledger:
        comparison = compare_summary(
            ledger, season_code, cluster, file.name, content_of(file, READ_BYTES), Answers(decimal)
        )
    say(comparison.words())


@season.command("sample")
def season_sample_command(
    directory: Annotated[Path, typer.Argument(file_okay=False, metavar="THƯ_MỤC")],
    excel: Annotated[
        bool,
        typer.Option(
            "--excel", help="Bảng tính Excel có tiêu đề tiếng Việt, danh sách, hướng dẫn."
        ),
    ] = False,
    flat: Annotated[
        bool, typer.Option("--flat", help="Mẫu tiếng Anh cho thidua load: mỗi việc một dòng CSV.")
    ] = False,
) -> None:
    """Ghi ra một năm thi đua mẫu, tên đặt giả: sáu tệp để nạp, và các văn bản trong papers/."""
    expect_writable(directory / "x")
    if directory.exists() and any(directory.iterdir()):
        raise typer.BadParameter(f"«{directory}» đã có tệp; hãy chọn một thư mục trống")
    with TemporaryDirectory() as scratch:
        write_example(Path(scratch), excel=excel, flat=flat)
        sample_files = [file for file in Path(scratch).rglob("*") if file.is_file()]
        files = {directory / file.relative_to(scratch): file.read_bytes() for file in sample_files}
    write_files(files, replace=False)
    names = ", ".join(sorted(file.name for file in directory.iterdir()))
    say(both(f"đã ghi {names}", f"Wrote {names}"))


@role.command("grant")
def role_grant(
    person: Annotated[str, typer.Argument(metavar="NGƯỜI")],
    body: Annotated[str, typer.Argument(metavar="ĐƠN_VỊ")],
    what: Annotated[str, typer.Argument(metavar="VAI_TRÒ")],
    who: As,
    from_day: Annotated[str, typer.Option("--from", help="Từ ngày, như 2024-01-01.")],
    to_day: Annotated[str | None, typer.Option("--to", help="Đến hết ngày.")] = None,
) -> None:
    """Giao vai trò cho một người."""
    with recording_ledger() as ledger:
        record_act(
            ledger, "role.grant", {"person": person}, parse_actor(who, ledger),
            body=body, role=what, from_day=from_day, to_day=to_day,
        )  # fmt: skip


@role.command("end")
def role_end(
    person: Annotated[str, typer.Argument(metavar="NGƯỜI")],
    body: Annotated[str, typer.Argument(metavar="ĐƠN_VỊ")],
    what: Annotated[str, typer.Argument(metavar="VAI_TRÒ")],
    who: As,
    to_day: Annotated[
        str | None, typer.Option("--to", help="Ngày cuối giữ vai trò; bỏ trống là kết thúc ngay.")
    ] = None,
    reason: Annotated[str | None, typer.Option(help="Lý do.")] = None,
) -> None:
    """Kết thúc vai trò của một người."""
    with recording_ledger() as ledger:
        record_act(
            ledger, "role.end", {"person": person}, parse_actor(who, ledger),
            body=body, role=what, to_day=to_day, reason=reason,
        )  # fmt: skip
