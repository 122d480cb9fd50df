"""The pipeline and the questions of `examples/reporting/` give the answers of the pages."""

import os
import re
import subprocess
import sys
from collections import Counter
from contextlib import closing
from decimal import Decimal
from statistics import mean

import duckdb
import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from ledger.accounts.passes.secret import issue
from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.complaint import Complaint
from ledger.aggregates.scorecard import Layer, Scorecard
from ledger.demo.persons import ADMIN, CLERK, SECRETARY
from ledger.exports.reporting import access
from ledger.exports.reporting.keeper import ReportKeeper
from ledger.exports.season_reports.query import ReportBasis
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.awarding.obstacles import ADVERSE_EFFECTS
from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.cuts import parse_moment
from ledger.questions.disagreements.complaint import complaint
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.scoring.explanation import explanation
from ledger.questions.scoring.reprimands import reprimands_in
from tests import server
from tests.demo.whole import whole_demo
from tests.exports.reporting.reading import LOG, role
from tests.log.trees import served
from tests.pages.conftest import application
from tests.questions.calendars import calendars

pytestmark = pytest.mark.slow

EXAMPLE = server.CLONE / "examples" / "reporting"
QUESTIONS = dict(enumerate((EXAMPLE / "questions.sql").read_text("utf-8").split(";\n")[:-1], 1))
DAY, PAPER = "2024-12-15", {"printed": "Biên bản số 7/BB-CUM"}


def summed(pairs):
    sums = Counter()
    for key, value in pairs:
        sums[key] += value
    return +sums


def of_pages(ledger, season):
    report = ReportBasis(ledger, season, None, None)
    cards = [explanation(ledger, season, row.unit) for row in report.units()]
    totals = {row.unit: row.points for row in report.units()}
    own = [(card.totals.own, totals[card.unit]) for card in cards if card.totals.own is not None]
    cuts = [
        (card.cluster, step.before - step.after)
        for card in cards
        for step in (step for line in card.lines for step in line.steps)
        if step.author.role == "HEAD" and not step.voided_by
        if step.before is not None and step.after < step.before
    ]
    taken = summed(
        (step.position, step.before - step.after)
        for card in cards
        for line in card.lines
        for step in line.steps
        if step.before is not None
    )
    deductions = [
        (r.document.issuer, taken[deduction.position])
        for r in reprimands_in(ledger.reckoning(), season)
        if r.state in {"APPLIED", "WITHDRAWN_UNANSWERED"}
        for deduction in (r.application, *r.repeated)
    ]
    back = {r.dispute: r.decided - r.figure for r in disputes(ledger, season).disputes if r.decided}
    back |= {
        r.dispute: ledger.state(Scorecard, season, r.unit).figures(Layer.COUNCIL)[r.criterion]
        - r.figure
        for r in disputes(ledger, season).disputes
        if r.stage == "SETTLED"
    }
    complaints = [
        complaint(ledger, season, c) for c in ledger.reckoning().states(Complaint, season)
    ]
    return {
        1: [(r.level, r.cluster, r.granted) for r in report.awards() if r.granted],
        2: {
            (card.unit,)
            for card in cards
            for verdict in eligibility(ledger, season, card.unit).verdicts
            if {f.ground for f in verdict.findings if f.effect in ADVERSE_EFFECTS}
            == {"PARTY_RATING"}
        },
        3: summed(deductions).items(),
        4: [
            (
                len(own),
                *(round(mean(c), 2) for c in zip(*own, strict=True)),
                sum(b < a for a, b in own),
            )
        ],
        5: [(of, sum(c == of for c, _ in cuts), lost) for of, lost in summed(cuts).items()],
        6: Counter(r.ending for r in report.disagreements()).items(),
        7: [(r.code, back.get(r.code), r.ended_on and r.days) for r in report.disagreements()],
        8: [
            (c.complaint, c.matter.unit) for c in complaints if c.stage in {"RECEIVED", "ACCEPTED"}
        ],
        9: [  # forwarding reprimands is one duty, which stands in the calendar of every cluster
            (d.owed_by.code, d.name, d.state, d.days)
            for n, year in enumerate(calendars(ledger, season))
            for d in year.duties
            if d.state in {"LATE", "MISSING"} and not (n and d.name.startswith("Chuyển văn bản"))
        ],
        10: [
            (r.cluster, r.change_points)
            for r in ReportBasis(ledger, "NAM-NAY", None, None).clusters()
            if r.compared
        ],
        11: [
            (r.unit, r.points) for r in ReportBasis(ledger, "2024", parse_moment(DAY), None).units()
        ],
        12: summed((r.criterion_name, r.lost) for r in report.losses()).most_common(1),
    }


def answer(database, number, season):
    query = QUESTIONS[number]
    query = re.sub("(where (season|belongs_to)) = '2024'", rf"\1 = '{season}'", query)
    rows = database.execute(query).fetchall()
    rows = [tuple(Decimal(str(v)) if type(v) is float else v for v in row) for row in rows]
    return Counter(rows)


def go_on(ledger):
    """Enter a head's cut and correct it, void a deduction, reopen a disagreement, and complain."""

    def record(name, who=CLERK, **given):
        path = {part: str(given.pop(part)) for part in ACTIONS[name].parameters}
        body = ACTIONS[name].body.model_validate(given)
        return put(ledger, name, path, body, by=who.actor()).events[0].position

    cards = ledger.reckoning().states(Scorecard, "NAM-NAY")
    unit, card = next((u, c) for u, c in cards.items() if c.stage == "REVIEW")
    head = next(r.author.body for r in card.past if r.author.role == "HEAD")
    line, seen = next(one for one in card.figures(Layer.REVIEW).items() if one[0] not in card.exact)
    cut = {
        "season": "NAM-NAY", "unit": unit, "criterion": line, "seen": seen, "reason": "thiếu",
        "on_behalf_of": head, "represented": "HEAD", "source": PAPER, "documents": [PAPER],
    }  # fmt: skip
    slip = {"position": record("scorecard.adjust", points=seen - 1, **cut), "reason": "gõ nhầm"}
    record("scorecard.adjust", points=seen - 2, corrects=slip, **cut)
    [applied] = (
        r.application for r in reprimands_in(ledger.reckoning(), "2024", ["PM03"]) if r.application
    )
    record("event.declare-error", position=applied.position, reason="ghi nhầm", along="NOTHING")
    record("dispute.reopen", SECRETARY, season="2024", dispute="YK-01", reason="tình tiết mới")
    agreed = {"season": "NAM-NAY", "dispute": "YK-03", "outcome": "trừ ít hơn", "source": PAPER}
    agreed |= {"on_behalf_of": "PC", "represented": "HEAD"}
    slip["position"] = record("dispute.settle", points="64", **agreed) + 1
    record("dispute.settle", points="63", corrects=slip, **agreed)
    past = ledger.state(Scorecard, "NAM-NAY", "PD").past
    assert [r.facts.after for r in past if "adjusted" in r.topic] == [61, 63]
    grant = next(r for r in ledger.journal.all() if r.topic == "award.decided.v1")
    unit = grant.stream.rpartition("/")[2]
    record(
        "complaint.receive", season="2024", code="KN1", unit=unit, complainant=unit,
        against=grant.position, known_on=grant.on, document=PAPER,
    )  # fmt: skip


@pytest.mark.resting
def test_the_twelve_answers_are_those_of_the_pages(postgres, template, tmp_path):
    with (
        whole_demo(postgres, template) as ledger,
        server.database(postgres) as owner,
        served(application(ledger)) as address,
    ):
        access.admit_writer(owner, LOG, writer := role())
        env = os.environ | {"SO": address, "KHOA": issue(ledger, "dlt", by=ADMIN.actor()).secret}

        def load(*day):
            command = [sys.executable, EXAMPLE / "pipeline.py", *day]
            subprocess.run(command, cwd=tmp_path, env=env, check=True)

        def compared():
            load()
            with closing(ReportKeeper(ledger, make_conninfo(owner, user=writer), log=LOG)) as one:
                one.catch_up()
            with duckdb.connect(tmp_path / "thidua.duckdb") as duck, psycopg.connect(owner) as sql:
                duck.execute("use feeds")
                sql.execute("set search_path = reports")
                for season, numbers in ("NAM-NAY", (3, 5, 6)), ("2024", QUESTIONS):
                    pages = of_pages(ledger, season)
                    for n in numbers:
                        for database in [duck] if n in {9, 11} else [duck, sql]:
                            assert answer(database, n, season) == Counter([*pages[n]]), (season, n)
                cuts = "from changes where season = '2024' and reprimand_code is not null"
                assert duck.execute(f"select -sum(difference) {cuts}").fetchone() == (
                    sum(dict(pages[3]).values()),
                )
                said = duck.execute(
                    "select says from results where (season, unit) = ('2024', 'PA')"
                )
                assert said.fetchall() == [(unit_result(ledger, "2024", "PA").says,)]
            return len(pages[2]), dict(pages[3])["UBND quận Mẫu"], pages[7], len(pages[8])

        then = ReportBasis(ledger, "2024", parse_moment("2024-12-21"), None).disagreements()
        assert [(row.ending, row.days) for row in then] == [("OPEN", 2)]
        load(DAY)
        assert compared() == (11, 14, [("YK-01", 3, 4)], 0)
        go_on(ledger)
        assert compared()[1:] == (9, [("YK-01", None, None)], 1)
