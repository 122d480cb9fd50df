"""CLI commands for an office's own regulation: the file of its rules for scores and awards.

`copy` starts a file from an example or an existing regulation. `check` validates it and runs its
worked cases, and `issue` records it in the ledger for good. `publish` offers it to the service's
other ledgers, as a province does for its wards; `take` issues it there verbatim, after checking
its SHA-256 digest. `list` and `show` read regulations. The Vietnamese docstrings are help texts.
"""

import sys
from collections.abc import Sequence
from datetime import datetime
from pathlib import Path
from typing import Annotated

import typer

from ledger.acts.organising.regulations import digest_mismatch_message
from ledger.cli.console import complain, content_of, end_with_json, expect_writable, say, say_json
from ledger.cli.opening import As, Json, option_date, parse_actor, reading_ledger, recording_ledger
from ledger.cli.output_files import Replace, write_files
from ledger.cli.pasting import pasteable_command
from ledger.cli.screen import All, is_brief, print_short_answer
from ledger.cli.writing import record_act
from ledger.kernel.bilingual import as_layout
from ledger.kernel.refusals import Refused, Unknown
from ledger.kernel.values import DocumentRef, code, viet_day
from ledger.operations.hosting.publishing import publication_for, publications_directory
from ledger.questions.organising.regulation_takeover import offered_regulations, publication_of
from ledger.questions.organising.regulations import (
    CaseInWords,
    FileChecked,
    RegulationListed,
    SubjectInWords,
    check_regulation_file,
    regulation_list,
    regulation_view,
)
from ledger.regulation_files.check import check
from ledger.regulation_files.copies import copy_of, examples
from ledger.regulation_files.faults import RegulationFault
from ledger.regulation_files.published import publish, withdraw
from ledger.rulebook.regulation import SHIPPED, from_text, regulation
from ledger.settings import Settings
from ledger.tables.files.limits import READ_BYTES

commands = typer.Typer(help="Quy định của cơ quan: chép, kiểm tra, ban hành.", no_args_is_help=True)
_Id = Annotated[str, typer.Argument(metavar="MÃ", help="Mã quy định.")]
_File = Annotated[Path, typer.Argument(metavar="TỆP", allow_dash=True, help="Tệp quy định.")]
app = typer.Typer()
app.add_typer(commands, name="regulation")


@commands.command("copy")
def copy_command(
    source: Annotated[
        str, typer.Argument(metavar="MÃ", help="Như vi-du-phuong-2026; xem lệnh list.")
    ],
    file: Annotated[Path, typer.Argument(metavar="TỆP", help="Tệp mới.")],
    new_id: Annotated[str | None, typer.Option("--id", help="Mã của bản chép.")] = None,
    *,
    replace: Replace = False,
) -> None:
    """Chép một ví dụ, một quy định kèm chương trình hoặc đã ban hành ra tệp mới để sửa."""
    expect_writable(file, creates_folders=False)
    text = examples().get(source)
    if text is None and source not in SHIPPED:
        with reading_ledger() as ledger:
            try:
                text = ledger.regulations.text(source)
            except Unknown as unknown:
                raise Unknown(f"{unknown.says}, {', '.join(examples())}") from None
    copy_id = code(new_id or f"{source[:55]}-ban-chep")
    rules = from_text(text) if text else regulation(source)
    write_files({file: copy_of(rules, text, copy_id).encode()}, replace=replace)
    command = pasteable_command("regulation", "check", str(file))
    if is_brief():
        say(as_layout(f"Đã ghi {file}, mã {copy_id}.\nSửa xong thì kiểm tra:\n  {command}"))
    else:
        say(f"đã ghi {file}, mã {copy_id}. Sửa xong thì kiểm tra: {command}")


@commands.command("check")
def check_command(file: _File, json: Json = False, *, whole: All = False) -> None:
    """Kiểm tra tệp quy định: mọi lỗi, bản tóm tắt, các trường hợp tính thử; không cần sổ cái."""
    report = check_regulation_file(content_of(file, READ_BYTES))
    if json:
        say_json(report)
    elif is_brief(whole=whole) and (report.sound or sys.stderr.isatty()):
        _show_checked(report)  # a redirected standard error still gets every fault, below
    else:
        _say_rules(report.summary, report.cases)
        for note in report.notes:
            say(f"Lưu ý: {note}")
        _say_faults([RegulationFault(**dict(fault)) for fault in report.faults])
        if report.sound:
            say("Tệp không có lỗi. Hãy đối chiếu bản tóm tắt với văn bản trước khi ban hành.")
        if report.sound and report.cases:
            say(f"Cả {len(report.cases)} trường hợp tính thử ra đúng.")
    if not report.sound:
        raise typer.Exit(1)


@commands.command("issue")
def issue_command(
    file: _File,
    who: As,
    document: Annotated[
        str, typer.Option("--document", help="Văn bản ban hành, ghi như trên bản giấy.")
    ],
    council: Annotated[str | None, typer.Option("--council", help="Mã Hội đồng dùng nó.")] = None,
    on: Annotated[
        datetime | None,
        typer.Option("--on", formats=["%Y-%m-%d"], help="Ngày ban hành; bỏ trống là theo văn bản."),
    ] = None,
) -> None:
    """Ban hành quy định trong tệp, để các năm thi đua áp dụng được; không sửa lại được nữa."""
    report = check(content_of(file, READ_BYTES))
    if not report.is_sound:
        _say_faults(report.faults)
        raise typer.Exit(1)
    with recording_ledger() as ledger:
        record_act(
            ledger, "regulation.issue", {}, parse_actor(who, ledger),
            text=report.text, document={"printed": document}, council=council, on=option_date(on),
        )  # fmt: skip


@commands.command("publish")
def publish_command(
    regulation_id: _Id,
    stop: Annotated[bool, typer.Option("--withdraw", help="Thôi công bố.")] = False,
) -> None:
    """Công bố một quy định của sổ này, để các sổ khác cùng dịch vụ xem và tiếp nhận."""
    settings = Settings()
    if (directory := publications_directory(settings)) is None:
        raise typer.BadParameter(
            "lệnh này cần một sổ trong THIDUA_LEDGERS: thidua --ledger TÊN regulation publish MÃ. "
            "Với nơi khác thì gửi tệp quy định và mã kiểm"
        )
    with reading_ledger() as ledger:
        publication = publication_for(ledger, settings, regulation_id)
        is_still_issued = any(
            state.code(1) == regulation_id for state in ledger.regulations.issued_regulations()
        )
    if stop:
        withdraw(directory, publication)
        say(f"đã thôi công bố «{publication.rules.title}»; sổ nào đã tiếp nhận thì vẫn giữ")
    elif is_still_issued:
        publish(directory, publication)
        say(f"đã công bố «{publication.rules.title}», mã kiểm SHA-256 {publication.digest}")
    else:
        raise Refused(f"việc ban hành quy định {regulation_id} đã được tuyên bố ghi nhầm")


@commands.command("take")
def take_command(
    source: Annotated[
        str, typer.Argument(metavar="MÃ|TỆP", help="Mã quy định đã công bố, hoặc tệp kèm --digest.")
    ],
    who: As,
    digest: Annotated[
        str | None, typer.Option("--digest", help="Mã kiểm SHA-256 mà nơi ban hành đã báo.")
    ] = None,
    taken_from: Annotated[
        str | None, typer.Option("--from", help="Nơi ban hành; bỏ trống là như tệp ghi.")
    ] = None,
    document: Annotated[
        str | None, typer.Option("--document", help="Văn bản ban hành; bỏ trống là như tệp ghi.")
    ] = None,
    council: Annotated[str | None, typer.Option("--council", help="Mã Hội đồng dùng nó.")] = None,
) -> None:
    """Tiếp nhận nguyên văn quy định của cấp trên, với tên các cơ quan đã có trong sổ này."""
    paper = None
    if Path(source).is_file():
        if not digest:
            raise typer.BadParameter("tệp phải kèm --digest, mã kiểm mà nơi ban hành đã báo")
        file = content_of(Path(source))
    else:
        publication = publication_of(publications_directory(Settings()), source)
        file, digest = publication.text.encode(), digest or publication.digest
        taken_from, paper = taken_from or publication.source, publication.document
    digest = digest.strip().lower()
    if says := digest_mismatch_message(file, digest):
        raise Refused(says)
    report = check(file)
    if report.rules is None or report.faults:
        _say_faults(report.faults)
        raise typer.Exit(1)
    if stated_paper := report.rules.paper:
        taken_from = taken_from or stated_paper.issuer
        paper = paper or DocumentRef(printed=stated_paper.printed)
    with recording_ledger() as ledger:
        record_act(
            ledger, "regulation.issue", {}, parse_actor(who, ledger),
            text=report.text, digest=digest, taken_from=taken_from, council=council,
            document={"printed": document} if document else paper,
            on=ledger.today(),  # the day of taking over, not that of the other body's document
        )  # fmt: skip
        names = ledger.regulations.by_id(report.rules.id).names
    say(f"mã kiểm SHA-256 {digest}; tên các cơ quan: {'; '.join(names.values()) or 'chưa có'}")


@commands.command("list")
def list_command(json: Json = False) -> None:
    """Các quy định mà năm thi đua áp dụng được: kèm chương trình và đã ban hành."""
    with reading_ledger() as ledger:
        answer = regulation_list(ledger)
        offers = offered_regulations(ledger, publications_directory(Settings()))
    end_with_json(answer, wanted=json)
    for entry in answer.regulations:
        _say_listed(entry)
    for publication, corrects in offers.sound:
        instead = f", sửa {corrects}" if corrects else ""
        say(
            f"Chưa tiếp nhận: {publication.id}: {publication.rules.title}, "
            f"của {publication.source}{instead}"
        )
    for name in offers.damaged:
        complain(f"Bản công bố {name} đã hỏng hoặc bị sửa; hãy công bố lại")
    say(f"Các ví dụ để chép: {', '.join(examples())}")


@commands.command("show")
def show_command(regulation_id: _Id, json: Json = False) -> None:
    """Một quy định trong sổ cái: ai ban hành, bản tóm tắt, các trường hợp tính thử."""
    with reading_ledger() as ledger:
        answer = regulation_view(ledger, regulation_id)
    end_with_json(answer, wanted=json)
    _say_listed(answer.regulation)
    _say_rules(answer.summary, answer.cases)


def _show_checked(report: FileChecked) -> None:
    """Print the verdict on a file, then its faults, or else the beginning of its summary."""
    if not report.sound:
        rows = [f"· {RegulationFault(**dict(fault))}" for fault in report.faults]
        head = [f"Tệp có {len(rows)} chỗ chưa đúng"]
        print_short_answer(head, rows, noun="chỗ chưa đúng", abridged=bool(report.summary))
        return
    cases = f"; cả {len(report.cases)} trường hợp tính thử ra đúng" if report.cases else ""
    head = [f"Tệp không có lỗi{cases}.", "Hãy đối chiếu bản đầy đủ với văn bản trước khi ban hành."]
    rows = [
        f"· {subject.title}. {' '.join(line.says.rstrip('.;') + '.' for line in subject.lines)}"
        for subject in report.summary
        if subject.lines
    ]
    print_short_answer(head, rows, [f"Lưu ý: {note}" for note in report.notes], noun="mục")


def _say_listed(entry: RegulationListed) -> None:
    say(f"{entry.id}: {entry.title} ({entry.status})")
    if event := entry.issued:
        say(f"    {event.says}; {event.by.person} ghi, ngày {viet_day(event.on)}")
        say(f"    mã kiểm SHA-256 {entry.digest}")
    if entry.seasons:
        say(f"    năm thi đua đã áp dụng: {', '.join(entry.seasons)}")


def _say_rules(subjects: Sequence[SubjectInWords], cases: Sequence[CaseInWords]) -> None:
    for subject in (subject for subject in subjects if subject.lines):
        say(subject.title)
        for line in subject.lines:
            say(f"    {line.says}{f' ({line.cited})' if line.cited else ''}")
    if silent := [subject for subject in subjects if subject.silent]:
        say("Quy định không nói về")
        for subject in silent:
            say(f"    {subject.title}. {subject.silent}")
    if cases:
        say(f"Tính thử: {sum(case.passed for case in cases)}/{len(cases)} ra đúng")
        for case in cases:
            say(f"    {'đúng' if case.passed else 'SAI '}  {case.says}")
            say(f"          ghi là: {case.expected} | sổ tính: {case.found}")


def _say_faults(faults: Sequence[RegulationFault]) -> None:
    if faults:
        complain(f"Tệp có {len(faults)} chỗ chưa đúng:")
    for fault in faults:
        say(str(fault), err=True)
