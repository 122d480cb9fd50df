"""An invented year as flat tables for `thidua load`, with any number and size of clusters.

Each unit has a self-score on twenty criteria, three adjustments and a party rating. One in five is
reprimanded, which its last adjustment applies. The best fifth of each cluster get awards.
"""

from collections import defaultdict
from pathlib import Path
from random import Random

from bench.season import write_table

SEASON = "2024"
_GROUPS = {group: [f"{group}.{n}" for n in range(1, 6)] for group in ("I", "II", "III", "IV")}
_MAXIMUM = 50
_SEASON_FILE = f"""\
id = "{SEASON}"
name = "Invented year"
kind = "CALENDAR"
starts_on = 2024-01-01
ends_on = 2024-12-31
council = "HDTDKT"
regulation = "ha-dong-2024"
criteria_on = 2024-03-15
self_scored_on = 2024-12-01
"""
_HEADINGS = {
    "clusters": "cluster,kind,name,decision",
    "units": "unit,name,cluster,from,kind",
    "leaders": "cluster,unit,role,from,to",
    "criteria": "cluster,code,parent,name,max",
    "self_scores": "unit,code,points",
    "reprimands": "unit,kind,issued_on,document,subject",
    "adjustments": "unit,criterion,to_points,day,document,reason,reprimand",
    "party_ratings": "unit,party_rating,day,document",
    "awards": "unit,level,status,decided_on,document",
}
_Tables = dict[str, list[tuple[object, ...]]]


def write_year(folder: Path, units: int, cluster_size: int, seed: int) -> None:
    """Write the units U1, U2, … in the clusters C1, C2, …, each headed by its first unit."""
    dice, tables = Random(seed), defaultdict[str, list[tuple[object, ...]]](list)  # noqa: S311
    for number, first in enumerate(range(1, units + 1, cluster_size), start=1):
        members = range(first, min(first + cluster_size, units + 1))
        _add_cluster(tables, f"C{number}", members, dice)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "season.toml").write_text(_SEASON_FILE, "utf-8")
    for name, headings in _HEADINGS.items():
        write_table(folder / f"{name}.csv", headings, tables[name])


def _add_cluster(tables: _Tables, cluster: str, members: range, dice: Random) -> None:
    tables["clusters"].append((cluster, "CUM", f"Cluster {cluster}", "Decision 1"))
    tables["leaders"].append((cluster, f"U{members[0]}", "HEAD", "2024-01-01", "2024-12-31"))
    for group, codes in _GROUPS.items():
        tables["criteria"].append((cluster, group, "", f"Group {group}", len(codes) * _MAXIMUM))
        tables["criteria"] += [(cluster, code, group, f"Task {code}", _MAXIMUM) for code in codes]
    totals = {f"U{number}": _add_unit(tables, cluster, number, dice) for number in members}
    for rank, unit in enumerate(sorted(totals, key=totals.__getitem__, reverse=True)):
        rating = dice.choice(("EXCELLENT", "GOOD", "GOOD", "COMPLETED")) if rank else "EXCELLENT"
        tables["party_ratings"].append((unit, rating, "2024-12-08", "Notice 88"))
        if rank <= len(totals) // 5:
            award = "CITY_MERIT" if rank else "CITY_FLAG"
            tables["awards"].append((unit, award, "GRANTED", "2024-12-30", "Decision 77"))


def _add_unit(tables: _Tables, cluster: str, number: int, dice: Random) -> float:
    """Add a unit with its self-score, reprimand and adjustments; return its total."""
    unit, reprimand = f"U{number}", "" if number % 5 else f"{number}/UBND-VP"
    tables["units"].append((unit, f"Ward {number}", cluster, "2024-01-01", "WARD"))
    points = {code: _MAXIMUM - dice.randint(0, 32) / 4 for g in _GROUPS.values() for code in g}
    tables["self_scores"] += [(unit, code, score) for code, score in points.items()]
    if reprimand:
        issued = f"2024-{dice.randint(4, 11):02}-05"
        tables["reprimands"].append((unit, "reprimand", issued, reprimand, "Late report"))
    codes = dice.sample([*points], 3)
    for day, code, cited in zip((5, 6, 7), codes, ("", "", reprimand), strict=True):
        points[code] -= dice.randint(1, 32) / 4
        note = f"Note {day} of {cluster}"
        row = (unit, code, points[code], f"2024-12-0{day}", note, "No evidence", cited)
        tables["adjustments"].append(row)
    return sum(points.values())
