"""CLI commands that write drafts of a season's official documents ("papers") to files.

`--act` and `--as` dry-run the command that will cite the document, so the draft shows its events.
"""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import say, say_faults, text_of
from ledger.cli.opening import (
    AsOf,
    Cluster,
    Season,
    ValidOn,
    option_date,
    parse_actor,
    parse_as_of,
    reading_ledger,
)
from ledger.cli.output_files import Out, Replace, write_files
from ledger.exports.documents.kinds import PaperKind
from ledger.kernel.bilingual import both
from ledger.kernel.json_input import FaultyInput, parse_strictly
from ledger.kernel.refusals import Refused

app = typer.Typer()


@app.command("paper")
def paper_command(  # noqa: PLR0913, PLR0917 — each is a parameter of the command
    kind: Annotated[PaperKind, typer.Argument(metavar="LOẠI", help="Loại văn bản.")],
    season: Season,
    about: Annotated[
        str,
        typer.Argument(
            metavar="VỀ", help="Mã đơn vị, cụm, khối, ý kiến, Hội đồng, phiên họp, mức khen."
        ),
    ],
    word: Annotated[bool, typer.Option("--word", help="Bản Word để sửa lời văn.")] = False,
    out: Out = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    act: Annotated[
        Path | None,
        typer.Option(
            "--act",
            allow_dash=True,
            help="Tệp JSON của việc sẽ dẫn văn bản này.",
        ),
    ] = None,
    who: Annotated[
        str | None, typer.Option("--as", help="Người sẽ ghi việc đó: NGƯỜI:ĐƠN_VỊ:VAI_TRÒ.")
    ] = None,
    *,
    replace: Replace = False,
) -> None:
    """Ghi dự thảo một văn bản, biểu mẫu ra tệp PDF hoặc Word."""
    from ledger.desk.signing.paper_drafts import citing_request_model, rehearsed_events  # noqa: PLC0415
    from ledger.desk.signing.papers import drawing  # noqa: PLC0415 — other commands need no office files
    from ledger.exports.documents.document_builder import PaperRequest  # noqa: PLC0415
    from ledger.exports.documents.folder import portable_file_name  # noqa: PLC0415
    from ledger.exports.documents.printing import render_pdf  # noqa: PLC0415
    from ledger.exports.documents.word import render_docx  # noqa: PLC0415

    if word and not kind.trait.has_word_file:
        raise Refused(f"{kind.trait.viet_name} chỉ có bản PDF")
    ending = "docx" if word else "pdf"
    if out and out.suffix.lower()[1:] in {"pdf", "docx", "doc", "xlsx", "xls", "csv"} - {ending}:
        says = f"--out cần tên tệp .{ending}; có --word là bản Word, không có là bản PDF"
        raise typer.BadParameter(both(says, f"--out needs a .{ending} name; --word chooses Word."))
    try:
        citing_request = parse_strictly(citing_request_model(kind), text_of(act)) if act else None
    except FaultyInput as faulty:
        say_faults(faulty)
        raise typer.Exit(2) from None
    request = PaperRequest(kind, about)
    with reading_ledger() as ledger:
        pending_events = (
            rehearsed_events(ledger, season, request, citing_request, parse_actor(who, ledger))
            if citing_request and who
            else ()
        )
        drafter = drawing(
            ledger,
            season,
            as_of=parse_as_of(as_of),
            valid_on=option_date(valid_on),
            coming=pending_events,
        )
        paper = drafter.paper(request)
        body = render_docx(paper) if word else render_pdf(paper, drafter.recorded_at)
    file = out or Path(f"{portable_file_name(f'{kind.trait.viet_name} {season} {about}')}.{ending}")
    write_files({file: body}, replace=replace)
    say(f"đã ghi {file}")


@app.command("meeting-papers")
def meeting_papers_command(
    season: Season,
    cluster: Cluster,
    out: Out = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    *,
    replace: Replace = False,
) -> None:
    """Ghi cả bộ hồ sơ họp của một cụm, khối ra một tệp zip."""
    from ledger.desk.signing.papers import drawing  # noqa: PLC0415 — other commands need no office files
    from ledger.exports.documents.folder import meeting_folder, portable_file_name  # noqa: PLC0415

    with reading_ledger() as ledger:
        drafter = drawing(ledger, season, as_of=parse_as_of(as_of), valid_on=option_date(valid_on))
        body = meeting_folder(drafter, cluster)
    file = out or Path(f"{portable_file_name(f'Hồ sơ họp {season} {cluster}')}.zip")
    write_files({file: body}, replace=replace)
    say(f"đã ghi {file}")
