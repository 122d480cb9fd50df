"""A season over HTTP: one service, its units and the people who act for them."""

import contextlib
import csv
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing
from datetime import date
from pathlib import Path
from typing import NamedTuple

from api.sign_in.demo_issuer import demo_issuer
from bench.clients import Address
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.importing import season_files
from ledger.kernel.actors import Actor, Role
from ledger.ledger import Ledger
from ledger.operations.bootstrap import addresses, keyring, open_ledger, promises
from ledger.settings import Settings

YEAR = "2026"
CLUSTER_OF = 12
ADMIN = Actor(person="quan-tri", body="TTHD", role=Role.ADMIN)
STANDING = Actor(person="thuong-truc", body="TTHD", role=Role.STANDING_BODY)
_FIRST, _LAST = date(2026, 1, 1), date(2026, 12, 31)
_CRITERIA = {"I": 550, "II": 300, "III": 100, "IV": 50}
_LEAVES_OF = {"I": 11, "II": 12, "III": 5, "IV": 5}


class Served(NamedTuple):
    """A running service, its units, and the tokens of the people who act for them."""

    at: Address
    units: Sequence[str]
    tokens: Mapping[str, str]
    ledger: Ledger
    """The same ledger, opened in this process."""


def leaves() -> dict[str, int]:
    """Return the criteria that have points, with their maximum."""
    found = {}
    for group, most in _CRITERIA.items():
        each, rest = divmod(most, _LEAVES_OF[group])
        for n in range(1, _LEAVES_OF[group] + 1):
            found[f"{group}.{n}"] = each + (rest if n == 1 else 0)
    return found


@contextlib.contextmanager
def served(data: Path, units: int) -> Iterator[Served]:
    """Yield a service on a new ledger in a directory, with a season of so many units."""
    environment = {**os.environ, "THIDUA_DATA": str(data), "PORT": "0"}
    configured = Settings(
        data=data, database_url=None, host="127.0.0.1", port=0,
    )  # fmt: skip
    with addresses(configured) as where:
        with closing(open_ledger(where.owner, keyring(configured))) as owner:
            codes = open_season(owner, units)
        with closing(
            open_ledger(where.service, keyring(configured), promises=promises(configured))
        ) as ledger:
            issuer = demo_issuer(data, configured.audience)
            tokens = {p: issuer.issue(p) for p in (*map(person, codes), "van-phong")}
            with running(environment) as at:
                yield Served(at, codes, tokens, ledger)


def person(unit: str) -> str:
    """Return who acts for a unit."""
    return f"cb-{unit}"


@contextlib.contextmanager
def running(
    environment: Mapping[str, str], started: Callable[[int], None] = lambda _: None
) -> Iterator[Address]:
    """Yield the address of `thidua serve` once it is ready; `started` gets its process id."""
    service = subprocess.Popen(  # noqa: S603 — our own program
        [str(Path(sys.executable).with_name("thidua")), "serve"],
        env=dict(environment), stdout=subprocess.PIPE, text=True,
    )  # fmt: skip
    try:
        started(service.pid)
        ready = service.stdout.readline() if service.stdout else ""
        host, _, port = ready.rpartition("/")[2].strip().rpartition(":")
        yield Address(host, int(port))
    finally:
        service.terminate()
        service.wait()


def open_season(ledger: Ledger, units: int) -> list[str]:
    """Record a season with its people in an empty ledger; return the codes of its units."""
    season_files.init(ledger, person=ADMIN.person, body=ADMIN.body, from_day=_FIRST)
    roles = [(STANDING.person, STANDING.body, Role.STANDING_BODY)]
    codes = [f"P{n:04d}" for n in range(1, units + 1)]
    grant(ledger, roles)
    with tempfile.TemporaryDirectory() as directory:
        write_files(Path(directory), codes)
        season_files.season_load(ledger, Path(directory), by=STANDING)
    put(
        ledger,
        "body.register",
        {},
        ACTIONS["body.register"].body.model_validate(
            {"code": "VP", "name": "Văn phòng (dữ liệu đo)", "kind": "OFFICE", "from_day": _FIRST}
        ),
        by=STANDING,
    )
    grant(ledger, [("van-phong", "VP", Role.OFFICE), *((person(u), u, Role.MEMBER) for u in codes)])
    return codes


def grant(ledger: Ledger, roles: Sequence[tuple[str, str, Role]]) -> None:
    """Give people their roles from the first day on."""
    grant = ACTIONS["role.grant"].body
    for who, body, role in roles:
        given = grant(body=body, role=role, from_day=_FIRST)
        put(ledger, "role.grant", {"person": who}, given, by=ADMIN)


def write_files(into: Path, units: Sequence[str]) -> None:
    """Write the files of a season with these units."""
    clusters = {
        f"CUM-{n // CLUSTER_OF + 1:02d}": units[n : n + CLUSTER_OF]
        for n in range(0, len(units), CLUSTER_OF)
    }
    (into / "season.toml").write_text(
        f'id = "{YEAR}"\nname = "Năm đo {YEAR} (dữ liệu mẫu)"\nkind = "CALENDAR"\n'
        f"starts_on = {_FIRST}\nends_on = {_LAST}\n"
        'council = "HDTDKT"\nregulation = "ha-dong-2024"\n',
        "utf-8",
    )
    decision = "Quyết định mẫu số 10/QĐ-UBND ngày 02/01/2026 của UBND Thành phố"
    write_table(
        into / "clusters.csv",
        "cluster,kind,name,decision",
        [(c, "CUM", f"Cụm thi đua đo {c}", decision) for c in clusters],
    )
    write_table(
        into / "units.csv",
        "unit,name,cluster,from,to,kind",
        [
            (u, f"UBND phường đo {u}", c, _FIRST, "", "WARD")
            for c, of in clusters.items()
            for u in of
        ],
    )
    write_table(
        into / "leaders.csv",
        "cluster,unit,role,from,to",
        [
            (c, u, role, _FIRST, _LAST)
            for c, of in clusters.items()
            for u, role in zip(of, ("HEAD", "DEPUTY"), strict=False)
        ],
    )
    rows = []
    for c in clusters:
        for group, most in _CRITERIA.items():
            rows.append((c, group, "", f"Nội dung {group}", most, "", ""))
            rows += [
                (c, leaf, group, f"Tiêu chí {leaf}", m, "graded", "SELF")
                for leaf, m in leaves().items()
                if leaf.partition(".")[0] == group
            ]
    write_table(into / "criteria.csv", "cluster,code,parent,name,max,type,scored_by", rows)
    write_table(into / "self_scores.csv", "unit,code,points,evidence,note", [])


def write_table(file: Path, head: str, rows: Sequence[Sequence[object]]) -> None:
    """Write a CSV file; `head` has the names of its columns, with commas between them."""
    with file.open("w", encoding="utf-8", newline="") as out:
        written = csv.writer(out)
        written.writerow(head.split(","))
        written.writerows(rows)
