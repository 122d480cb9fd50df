"""Invented years as flat tables, drawn from a seed, and what a ledger holds after loading one."""

import csv
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from random import Random
from types import SimpleNamespace

from ledger.questions.awarding.eligibility import eligibility

MAXIMA = {"A": 500, "B": 300, "C": 200}
RATINGS = ("EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED")
SIGNED = "signed/decision.txt"
FACTS = ("reprimands", "adjustments", "council_decisions", "party_ratings", "awards")
SEASON = """\
id = "2024"
kind = "CALENDAR"
starts_on = 2024-01-01
ends_on = 2024-12-31
council = "HDTDKT"
regulation = "ha-dong-2024"
criteria_on = 2024-03-15
self_scored_on = 2024-12-01
"""
PER_CLUSTER = 4


def december(day):
    return date(2024, 11, 30) + timedelta(days=day)


class Year:
    """The rows of each table, and the totals that they should give. Nothing changes twice a day."""

    def __init__(self, seed, clusters=2, per_cluster=PER_CLUSTER):
        self.draw = Random(seed)  # noqa: S311 — seeded draws are no secrets
        names = ("clusters", "units", "leaders", "criteria", "self_scores", *FACTS)
        self.tables = {name: [] for name in names}
        self.totals, self.heads = {}, {}
        for cluster in (f"K{n}" for n in range(clusters)):
            units = [f"{cluster}U{n}" for n in range(per_cluster)]
            term = {"cluster": cluster, "from": date(2024, 1, 1), "to": ""}
            self.add("clusters", cluster=cluster, kind="CUM", name=cluster, decision="Decision 1")
            self.add("leaders", unit=units[0], role="HEAD", **term)
            for code, most in MAXIMA.items():
                scored = {"type": "graded", "scored_by": "SELF", "parent": ""}
                self.add("criteria", cluster=cluster, code=code, name=code, max=most, **scored)
            for unit in units:
                self.heads[unit] = units[0]
                self.add("units", unit=unit, name=f"Ward {unit}", **term)
                self.totals[unit] = sum(self._line(unit, code) for code in MAXIMA)
                self._rating_and_award(unit)

    def add(self, table, **row):
        self.tables[table].append(row)

    def _line(self, unit, code):
        """Add a criterion's self-score and its changes; return its last points."""
        draw, points = self.draw, Decimal(MAXIMA[code] - self.draw.randrange(5, 30))
        self.add("self_scores", unit=unit, code=code, points=points)
        days = [
            ("adjustments", day) for day in sorted(draw.sample(range(2, 12), draw.randrange(3)))
        ]
        days += [("council_decisions", 16)] * (draw.random() < 0.2)
        for n, (table, day) in enumerate(days):
            more = {"file": SIGNED} if table == "council_decisions" else {"reprimand": ""}
            change = Decimal(draw.choice([-1500, -425, -1, 100, 150])) / 100
            if code == "C" and n == 0 and table == "adjustments":
                change, more["reprimand"] = Decimal(-10), f"{unit}/VP"
                issued = date(2024, draw.randrange(4, 12), 5)
                paper = {"issued_on": issued, "document": more["reprimand"]}
                self.add("reprimands", unit=unit, kind="reprimand", **paper)
            points += change
            paper = {"day": december(day), "document": f"Note {day}", "reason": f"Check {day}"}
            self.add(table, unit=unit, criterion=code, to_points=points, **paper, **more)
        return points

    def _rating_and_award(self, unit):
        draw = self.draw
        for day, rating in zip((8, 18), draw.sample(RATINGS, draw.choice([1, 1, 2])), strict=False):
            paper = {"day": december(day), "document": f"Notice {day}", "reason": "Assessed"}
            self.add("party_ratings", unit=unit, party_rating=rating, **paper)
        if draw.random() < 0.6:
            paper = {"decided_on": december(20), "document": "Decision 77", "reason": "Decided"}
            level, status = draw.choice(["CITY_FLAG", "CITY_MERIT"]), draw.choice("GGR")
            status = "GRANTED" if status == "G" else "REFUSED"
            self.add("awards", unit=unit, level=level, status=status, **paper)

    def score_against_leader(self):
        """Score A against the cluster's best result; units send on two days, one of them later."""
        self.totals = dict.fromkeys(self.totals)  # They are no longer known.
        for row in self.tables["criteria"]:
            is_compared = row["code"] == "A"
            row.update(
                {"type": "quantitative", "rule": "leader 100"} if is_compared else {"rule": ""}
            )
        days = {unit: december(self.draw.choice([1, 1, 2])) for unit in self.totals}
        days[max(days)] = december(9)
        for row in self.tables["self_scores"]:
            row.update(on=days[row["unit"]], measured="")
            if row["code"] == "A":
                row.update(points="", measured=self.draw.randrange(101, 140))
        for table in ("adjustments", "council_decisions"):
            rows = self.tables[table]
            rows[:] = [r for r in rows if r["criterion"] != "A" and r["day"] >= days[r["unit"]]]
        return self

    def facts(self):
        """Return each fact's day, table and row, in the order in which they happened."""
        rows = [(day_of(row), table, row) for table in FACTS for row in self.tables[table]]
        return sorted(rows, key=lambda fact: fact[0])

    def write(self, folder: Path, keeps=lambda _: True):
        """Write the folder, with the facts that `keeps` accepts."""
        (folder / SIGNED).parent.mkdir(parents=True)
        (folder / SIGNED).write_text("An invented decision.")
        (folder / "season.toml").write_text(SEASON)
        for name, every in self.tables.items():
            if rows := [row for row in every if name not in FACTS or keeps(row)]:
                with (folder / f"{name}.csv").open("w", newline="") as file:
                    writer = csv.DictWriter(file, rows[0])
                    writer.writeheader()
                    writer.writerows(rows)
        return folder


def day_of(row):
    return row.get("day") or row.get("issued_on") or row["decided_on"]


def loader(thidua, stand):
    """Return a function that runs `load` in English, expects a status, and returns the output."""

    def load(*words, status=0):
        ended, *said = thidua(SimpleNamespace(stand=stand), "--lang", "en", "load", *words)
        assert status in {ended, None}, "".join(said)
        return "".join(said)

    return load


def results(stand, units, valid_on=None):
    """Return each unit's points, party rating and verdicts."""
    answers = (eligibility(stand.ledger, "2024", unit, valid_on=valid_on) for unit in units)
    return {
        a.unit: (a.points, a.party_rating, [(v.requested, v.requested_met) for v in a.verdicts])
        for a in answers
    }
