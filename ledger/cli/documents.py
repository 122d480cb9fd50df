"""Commands that write papers of a season to files: drafts, as the pages offer them."""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.opening import (
    AsOf,
    Cluster,
    Season,
    ValidOn,
    day,
    expect_writable,
    moment,
    opened,
    say,
)
from ledger.exports.documents.kinds import PaperKind
from ledger.kernel.durable import replace
from ledger.kernel.refusals import Refused

Out = Annotated[Path | None, typer.Option("--out", help="Ghi vào tệp nào.")]


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("paper")(paper_command)
    app.command("meeting-papers")(meeting_papers_command)


def paper_command(
    kind: Annotated[PaperKind, typer.Argument(metavar="LOẠI", help="Loại văn bản.")],
    season: Season,
    about: Annotated[
        str, typer.Argument(metavar="VỀ", help="Mã đơn vị, cụm, khối, ý kiến hoặc Hội đồng.")
    ],
    word: Annotated[bool, typer.Option("--word", help="Bản Word để sửa lời văn.")] = False,
    out: Out = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
) -> None:
    """Ghi dự thảo một văn bản, biểu mẫu ra tệp PDF hoặc Word."""
    from ledger.exports.documents.drawing import WantedPaper  # noqa: PLC0415
    from ledger.exports.documents.folder import plain_name  # noqa: PLC0415
    from ledger.exports.documents.printing import printed  # noqa: PLC0415
    from ledger.exports.documents.word import written  # noqa: PLC0415
    from ledger.office.desk.papers import drawing  # noqa: PLC0415 — other commands need no office files

    if word and not kind.trait.word:
        raise Refused(f"{kind.trait.viet} chỉ có bản PDF")
    with opened() as ledger:
        drawn = drawing(ledger, season, as_of=moment(as_of), valid_on=day(valid_on))
        paper = drawn.paper(WantedPaper(kind, about))
        body = written(paper) if word else printed(paper, drawn.at)
    ending = "docx" if word else "pdf"
    _write(out or Path(f"{plain_name(f'{kind.trait.viet} {about}')}.{ending}"), body)


def meeting_papers_command(
    season: Season, cluster: Cluster, out: Out = None, as_of: AsOf = None, valid_on: ValidOn = None
) -> None:
    """Ghi cả bộ hồ sơ họp của một cụm, khối ra một tệp zip."""
    from ledger.exports.documents.folder import meeting_folder, plain_name  # noqa: PLC0415
    from ledger.office.desk.papers import drawing  # noqa: PLC0415 — other commands need no office files

    with opened() as ledger:
        drawn = drawing(ledger, season, as_of=moment(as_of), valid_on=day(valid_on))
        body = meeting_folder(drawn, cluster)
    _write(out or Path(f"{plain_name(f'Hồ sơ họp {season} {cluster}')}.zip"), body)


def _write(file: Path, body: bytes) -> None:
    expect_writable(file, made=False)
    replace(file, body)
    say(f"đã ghi {file}")
