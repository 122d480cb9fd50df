"""Commands that write workbooks (bảng tính) for offices."""

from collections.abc import Mapping
from functools import partial
from operator import eq
from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import complain, expect_writable, say
from ledger.cli.opening import AsOf, Season, ValidOn, day, moment, opened
from ledger.exports.workbooks.results import cluster_results, season_results
from ledger.exports.workbooks.self_score_form import self_score_form
from ledger.exports.workbooks.sheet import workbook
from ledger.kernel import durable
from ledger.questions.scoring.standings import standings

Out = Annotated[
    Path | None, typer.Option("--out", help="Ghi vào tệp nào; tệp đã có thì không bị ghi đè.")
]


def register(app: typer.Typer) -> None:
    """Add the commands."""
    app.command("results")(results_command)
    app.command("self-score-form")(form_command)


def results_command(
    season: Season,
    cluster: Annotated[
        str | None, typer.Argument(metavar="[CỤM]", help="Mã cụm, khối; bỏ trống: cả năm.")
    ] = None,
    out: Out = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
) -> None:
    """Ghi kết quả ra bảng tính Excel: xếp hạng, điểm từng tiêu chí, điều chỉnh, khen thưởng."""
    file = out or Path(
        "-".join(["ket-qua-thi-dua", season, *([cluster] if cluster else [])]) + ".xlsx"
    )
    expect_writable(file)
    at, on = moment(as_of), day(valid_on)
    with opened() as ledger:
        if cluster is None:
            found = season_results(ledger, season, as_of=at, valid_on=on)
        else:
            found = cluster_results(ledger, season, cluster, as_of=at, valid_on=on)
    write_workbooks({file: found.workbook()})
    say(f"đã ghi {file}, đến hết sự kiện số {found.as_of.position}")


def form_command(
    season: Season,
    units: Annotated[
        list[str] | None, typer.Argument(metavar="[ĐƠN_VỊ]…", help="Mã các đơn vị.")
    ] = None,
    cluster: Annotated[
        str | None, typer.Option("--cluster", help="Mọi đơn vị của cụm, khối này.")
    ] = None,
    out: Annotated[Path, typer.Option("--out", help="Ghi vào thư mục nào.")] = Path(),
) -> None:
    """Ghi phiếu tự chấm điểm để các đơn vị điền bằng Excel, mỗi đơn vị một tệp."""
    if not units and cluster is None:
        raise typer.BadParameter("phải nêu mã đơn vị, hoặc --cluster CỤM")
    expect_writable(out / "x")
    with opened() as ledger:
        members = standings(ledger, season, cluster).rows if cluster is not None else ()
        asked = [*(units or ()), *(row.unit for row in members if row.left_on is None)]
        forms = [self_score_form(ledger, season, unit) for unit in dict.fromkeys(asked)]
    files = {}
    for form in forms:
        of = form.criteria
        file = out / f"phieu-tu-cham-{of.season}-{of.unit}.xlsx"
        files[file] = workbook([form], of.as_of)
    write_workbooks(files)
    for form, file in zip(forms, files, strict=True):
        say(f"đã ghi {file}: {form.unit_name}")


def write_workbooks(files: Mapping[Path, bytes]) -> None:
    """Write files; if others are in their places, write none, name them all and exit with 2."""
    taken = [file for file, new in files.items() if file.exists() and not _is_same(file, new)]
    if taken:
        names = ", ".join(map(str, taken))
        complain(f"{names} đã có với nội dung khác, nên không ghi gì; hãy nêu --out khác")
        raise typer.Exit(2)
    try:
        for file, content in files.items():
            durable.place(file, content, over=partial(eq, content))
    except durable.Differs as taken_since:
        complain(str(taken_since))
        raise typer.Exit(2) from None


def _is_same(file: Path, content: bytes) -> bool:
    return file.is_file() and file.read_bytes() == content
