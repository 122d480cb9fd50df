"""Commands that write workbooks (bảng tính) for offices."""

from pathlib import Path
from typing import Annotated

import typer

from ledger.cli.console import expect_writable, say
from ledger.cli.opening import AsOf, Season, ValidOn, option_date, parse_as_of, reading_ledger
from ledger.cli.output_files import Out, Replace, write_files
from ledger.exports.workbooks.results import cluster_results, season_results
from ledger.exports.workbooks.self_score_form import self_score_form
from ledger.exports.workbooks.sheet import workbook
from ledger.questions.scoring.standings import standings

app = typer.Typer()


@app.command("results")
def results_command(
    season: Season,
    cluster: Annotated[
        str | None, typer.Argument(metavar="CỤM", help="Mã cụm, khối; bỏ trống: cả năm.")
    ] = None,
    out: Out = None,
    as_of: AsOf = None,
    valid_on: ValidOn = None,
    *,
    replace: Replace = False,
) -> None:
    """Ghi kết quả ra bảng tính Excel: xếp hạng, điểm từng tiêu chí, điều chỉnh, khen thưởng."""
    scope = f"{season}-{cluster}" if cluster else season
    file = out or Path(f"ket-qua-thi-dua-{scope}.xlsx")
    expect_writable(file)
    point = parse_as_of(as_of)
    on = option_date(valid_on)
    with reading_ledger() as ledger:
        if cluster is None:
            results = season_results(ledger, season, as_of=point, valid_on=on)
        else:
            results = cluster_results(ledger, season, cluster, as_of=point, valid_on=on)
    write_files({file: results.workbook()}, replace=replace)
    say(f"đã ghi {file}, đến hết sự kiện số {results.as_of.position}")


@app.command("self-score-form")
def form_command(
    season: Season,
    units: Annotated[
        list[str] | None, typer.Argument(metavar="ĐƠN_VỊ", help="Mã các đơn vị.")
    ] = None,
    cluster: Annotated[
        str | None, typer.Option("--cluster", help="Mọi đơn vị của cụm, khối này.")
    ] = None,
    out: Annotated[Path, typer.Option("--out", help="Ghi vào thư mục nào.")] = Path(),
    *,
    replace: Replace = False,
) -> None:
    """Ghi phiếu tự chấm điểm để các đơn vị điền bằng Excel, mỗi đơn vị một tệp."""
    if not units and cluster is None:
        raise typer.BadParameter("phải nêu mã đơn vị, hoặc --cluster CỤM")
    expect_writable(out / "x")
    with reading_ledger() as ledger:
        members = standings(ledger, season, cluster).rows if cluster is not None else ()
        unit_codes = [*(units or ()), *(row.unit for row in members if row.left_on is None)]
        forms = [self_score_form(ledger, season, unit) for unit in dict.fromkeys(unit_codes)]
    files = {}
    for form in forms:
        criteria = form.criteria
        file = out / f"phieu-tu-cham-{criteria.season}-{criteria.unit}.xlsx"
        files[file] = workbook([form], criteria.as_of)
    write_files(files, replace=replace)
    for form, file in zip(forms, files, strict=True):
        say(f"đã ghi {file}: {form.unit_name}")
