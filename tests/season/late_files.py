"""A file has the same consequences as its acts: a late unit is tried both ways, recording nothing."""

from contextlib import suppress
from datetime import date
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ledger.acts.series import ActSeries
from ledger.aggregates.cluster import Cluster, ClusterEstablished
from ledger.aggregates.criteria import CriteriaSet
from ledger.aggregates.scorecard import Scorecard
from ledger.aggregates.scorecard.stages import RECOMPUTABLE_STAGES
from ledger.aggregates.season import Season
from ledger.importing.season_files import season_load
from ledger.kernel.actors import Actor
from ledger.kernel.events import AnyRecorded
from ledger.kernel.refusals import LedgerError
from ledger.ledger import Ledger

CLERK = Actor(person="p-PNV", body="PNV", role="STANDING_BODY")
UNIT, NAME, PAPER = "MUON", "Trạm Khuyến nông Đến Muộn", "Quyết định số 9999/QĐ-UBND"
DAY = date(2024, 12, 20)
ACHIEVED = {
    "I.1": "900", "I.2": "30", "II.1": "HTT", "II.2": "PASS", "II.3": "90", "II.4": "1", "V.1": "0",
    "P.1": "0",
}  # fmt: skip
"""On the table of `world.computing`, so much that the unit leads its cluster."""


def with_grants(ledger: Ledger, criteria: CriteriaSet) -> Ledger:
    """Suppose an award for each card under review; a walk seldom grants one so early."""
    series = ActSeries(ledger, Actor(person="p-UBTP", body="UBTP", role="CITY"))
    grant = {"level": "CITY_FLAG", "outcome": "GRANTED", "document": {"printed": PAPER}}
    for unit, card in ledger.states(Scorecard, criteria.code(1)).items():
        if card.criteria == criteria.stream and card.stage in RECOMPUTABLE_STAGES:
            with suppress(LedgerError):
                series.put(
                    "award.decide", season=card.code(1), unit=unit, reason="xét riêng", **grant
                )
    return series.ledger


def by_acts(ledger: Ledger, criteria: CriteriaSet) -> list[Any]:
    """Return what follows if the clerk enters the late unit act by act. LedgerError: she cannot."""
    series, season, cluster = ActSeries(ledger, CLERK), criteria.code(1), criteria.code(2)
    lines = [
        {"criterion": code, "measured" if value.isdigit() else "key": value}
        for code, value in ACHIEVED.items()
    ]
    paper = {"on": DAY, "document": {"printed": PAPER}}
    series.put("unit.register", code=UNIT, name=NAME, from_day=DAY, on=DAY)
    series.put(
        "cluster.admit", cluster=cluster, unit=UNIT, from_day=DAY, on_behalf_of="UBTP", **paper
    )
    series.put(
        "scorecard.submit", season=season, unit=UNIT, lines=lines, on_behalf_of=UNIT, **paper
    )
    return following(series.since(ledger.journal.head()[0]))


def by_files(ledger: Ledger, criteria: CriteriaSet) -> list[Any]:
    """Return what follows if she loads it. FaultyFiles: she cannot."""
    with TemporaryDirectory() as folder:
        write_files(ledger, criteria, Path(folder))
        return following(
            season_load(ActSeries(ledger, CLERK).ledger, Path(folder), by=CLERK).events
        )


def write_files(ledger: Ledger, criteria: CriteriaSet, folder: Path) -> None:
    _, year, code, group = criteria.stream.split("/")
    season, cluster = ledger.state(Season, year), ledger.state(Cluster, code)
    founded = next(r.facts for r in cluster.past if isinstance(r.facts, ClusterEstablished))
    files = {
        "season.toml": f'id = "{year}"\nname = "{season.name}"\nkind = "{season.kind}"\n'
        f'starts_on = {season.starts_on}\nends_on = {season.ends_on}\ncouncil = "{season.council}"\n'
        'regulation = "ha-dong-2024"\n',
        "clusters.csv": "cluster;kind;name;decision\n"
        f"{code};{founded.kind};{cluster.names.on(DAY)};{founded.document.printed}\n",
        "units.csv": f"unit;name;cluster;from;to;group;decision\n{UNIT};{NAME};{code};{DAY};;{group};{PAPER}\n",
        "leaders.csv": "cluster;unit;role;from;to\n",
        "criteria.csv": "cluster;code;parent;name;max;type;scored_by\n",
        "self_scores.csv": "unit;code;points;evidence;note;measured;on\n"
        + "".join(f"{UNIT};{line};;;;{value};{DAY}\n" for line, value in ACHIEVED.items()),
    }
    for name, text in files.items():
        (folder / name).write_text(text, "utf-8")


def following(events: list[AnyRecorded]) -> list[Any]:
    return [(r.stream, r.on, r.facts) for r in events if r.facts.nature == "DERIVED"]
