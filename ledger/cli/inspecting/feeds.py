"""The `feed` command: print a flat table for reporting tools, or only its changed rows."""

import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Annotated, Literal

import typer

from ledger.cli.console import (
    content_of,
    say,
    say_file,
    say_json,
)
from ledger.cli.opening import AsOf, Json, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.exports.reporting.feed_requests import (
    FeedRequest,
    decimal_columns,
    read_page,
    read_whole,
    resume_after,
)
from ledger.kernel import durable
from ledger.kernel.csv_cells import csv_lines
from ledger.questions.reporting.feed_files import FeedFormat, serialise_rows
from ledger.questions.reporting.feeds import LIMIT_MAX, FeedRow

app = typer.Typer()


@app.command("feed")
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
    form = FeedFormat("text/csv", has_decimal_comma=comma) if csv or comma else None
    if form and json:
        raise typer.BadParameter("không dùng cùng --csv, --decimal comma", param_hint="--json")
    if resume is None and resume_file and resume_file.exists():
        resume = content_of(resume_file).decode(errors="replace").strip()
    request = FeedRequest(
        name, season, cluster, parse_as_of(as_of), option_date(valid_on), after or None, resume,
        cursor, limit, live, unverified,
    )  # fmt: skip
    if resume_file and request.is_snapshot:
        raise typer.BadParameter("bảng này chỉ đọc được cả lượt", param_hint="--resume-file")
    with reading_ledger() as ledger:
        if limit is None and cursor is None and not json:
            with read_whole(ledger, request) as snapshot:
                _say_rows(request, snapshot.rows, form)
            token = resume_after(ledger, request, snapshot.as_of.position)
        else:
            page = read_page(ledger, request)
            token = page.resume
            if json:
                say_json(page)
            else:
                _say_rows(request, page.rows, form)
            if page.next is not None and limit is None and not json:
                say(f"còn dòng nữa; xem tiếp bằng --cursor {page.next}", err=True)
        if token and resume_file:  # after the rows: a crash repeats them, and loses none
            durable.replace(resume_file, f"{token}\n".encode())
        elif token and resume and not json:
            say(f"lần sau đọc tiếp bằng --resume {token}", err=True)


def _say_rows(feed_request: FeedRequest, rows: Iterable[FeedRow], form: FeedFormat | None) -> None:
    """Print rows as a CSV, or else between tabs, with column names only for a terminal."""
    if form:
        for part in serialise_rows(
            form, feed_request.declaration.columns, rows, decimal_columns(feed_request.name)
        ):
            say_file(part)
        return
    if sys.stdout.isatty():
        say("\t".join(feed_request.declaration.columns))
    for line in csv_lines((row.values() for row in rows), "\t", line_end=""):
        say(line)
