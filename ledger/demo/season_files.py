"""Demo: the season's files (thư mục mẫu) in an office's format."""

import shutil
from collections.abc import Iterable, Sequence
from pathlib import Path

from ledger.demo.invented_scores import invent_self_scores
from ledger.demo.places import ALL_CLUSTERS, CLUSTERS, COUNCIL, DECISION, SEASON
from ledger.importing.season_files.files import read_files
from ledger.importing.season_files.season_toml import SEASON as SEASON_TOML
from ledger.importing.season_files.sheets_to_fill import fillable_workbook
from ledger.kernel.csv_cells import csv_lines

EXAMPLE = Path(__file__).with_name("example")
FLAT_EXAMPLE = Path(__file__).with_name("flat_example")
STARTS_ON, ENDS_ON = "2024-01-01", "2024-12-31"
_SEASON_TOML = f"""\
# Năm thi đua mẫu: mọi tên cụm, khối, đơn vị đều là tên đặt ra.
id = "{SEASON}"
name = "Năm thi đua {SEASON} (dữ liệu mẫu)"
kind = "CALENDAR"
starts_on = {STARTS_ON}
ends_on = {ENDS_ON}
council = "{COUNCIL}"
regulation = "ha-dong-2024"
"""


def write(directory: Path, *, self_scores: bool = True) -> Path:
    """Write the demo season's import files into `directory`, and return it.

    Without `self_scores`, that table is empty, as in January: the units send their own later.
    The bytes are the same each time.
    """
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "season.toml").write_text(_SEASON_TOML, encoding="utf-8")
    members = [(cluster, member) for cluster in ALL_CLUSTERS for member in cluster.members]
    _write_csv(
        directory / "units.csv",
        ("unit", "name", "cluster", "from", "to", "kind"),
        (
            (member.code, member.name, cluster.code, STARTS_ON, "", cluster.unit_kind)
            for cluster, member in members
        ),
    )
    _write_csv(
        directory / "clusters.csv",
        ("cluster", "kind", "name", "decision"),
        ((cluster.code, cluster.kind, cluster.name, DECISION) for cluster in ALL_CLUSTERS),
    )
    _write_csv(
        directory / "leaders.csv",
        ("cluster", "unit", "role", "from", "to"),
        (
            (cluster.code, unit, role, STARTS_ON, ENDS_ON)
            for cluster in ALL_CLUSTERS
            for unit, role in ((cluster.head, "HEAD"), (cluster.deputy, "DEPUTY"))
        ),
    )
    _write_csv(
        directory / "criteria.csv",
        ("cluster", "code", "parent", "name", "max", "type", "scored_by"),
        ((cluster.code, *row) for cluster in ALL_CLUSTERS for row in cluster.criteria),
    )
    _write_csv(
        directory / "self_scores.csv",
        ("unit", "code", "points", "evidence", "note"),
        _self_scores() if self_scores else (),
    )
    return directory


def write_example(directory: Path, *, excel: bool = False, flat: bool = False) -> None:
    """Write the example season with its papers; `excel`: the season's tables as workbooks.

    `flat` writes another example instead: the folder for `thidua load`.
    """
    source = FLAT_EXAMPLE if flat else EXAMPLE
    if excel:
        _as_workbooks(EXAMPLE, directory)
    for file in source.glob("papers/**/*.*" if excel else "**/*.*"):
        copy = directory / file.relative_to(source)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, copy)


def _as_workbooks(plain: Path, directory: Path) -> Path:
    directory.mkdir(parents=True, exist_ok=True)
    files = read_files(plain)
    shutil.copyfile(plain / SEASON_TOML, directory / SEASON_TOML)
    tables = (files.units, files.clusters, files.leaders, files.criteria, files.self_scores)
    for table in tables:
        (directory / table.layout.file).with_suffix(".xlsx").write_bytes(fillable_workbook(table))
    return directory


def _self_scores() -> Iterable[Sequence[object]]:
    for cluster in CLUSTERS:
        for member in cluster.members:
            for code, points in invent_self_scores(cluster, member).items():
                evidence = f"Báo cáo tự chấm của {member.name}" if points else ""
                yield member.code, code, points, evidence, ""


def _write_csv(path: Path, header: Sequence[str], rows: Iterable[Sequence[object]]) -> None:
    path.write_text("".join(csv_lines([header, *rows], line_end="\n")), "utf-8", newline="")
