"""The rows of one load are separate documents, as if each had been loaded on its own."""

from contextlib import contextmanager
from decimal import Decimal

import pytest

from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.void_cascade import find_void_cascade
from ledger.aggregates.scorecard import CouncilScoreDetermined, CriterionAdjusted, ReprimandApplied
from ledger.kernel.events import standing as valid
from ledger.projections.entry_keys import entry_keys
from ledger.projections.versions import is_correction
from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.inspecting.overrides import changes_in
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.cli.flat_years import Year, december, loader, results
from tests.conftest import standing

CORRECT = "--correct", "Mistyped"
BASE = {
    "units": "unit,role\nOAK,HEAD\nELM,\n",
    "criteria": "criterion,max\nI,600\nI.1,400\nI.2,200\nII,400\n",
    "self_scores": "unit,criterion,points\nOAK,I.1,380\nOAK,I.2,190\nOAK,II,370\n"
    "ELM,I.1,370\nELM,I.2,180\nELM,II,380\n",
}
HEADINGS = "unit,criterion,to_points,day,document,reason,itemises\n"
TOTAL = "ELM,TONG-DIEM,890,2024-12-05,Minutes 1,Agreed,\n"


@pytest.fixture
def new_ledger(postgres, template, thidua, monkeypatch, tmp_path_factory):
    @contextmanager
    def opened():
        monkeypatch.setenv("THIDUA_DATA", str(tmp_path_factory.mktemp("data")))
        with standing(postgres, template) as stand:
            stand.ledger.today = lambda: december(31)
            yield stand, loader(thidua, stand)

    return opened


def write(folder, **tables):
    for name, text in (BASE | tables).items():
        (folder / f"{name}.csv").write_text(text)
    return folder, "--year", "2024"


def row_events(stand):
    kinds = CriterionAdjusted | ReprimandApplied | CouncilScoreDetermined
    events = valid([*stand.journal.all()])
    return [e for e in events if isinstance(e.facts, kinds) and not vars(e.facts).get("restates")]


def totals_without(stand, event):
    answer = what_if(stand.ledger, Scenario(season="2024", without=(event.position,)))
    return {unit.unit: unit.after.figure for unit in answer.units}


def total(stand):
    return results(stand, ["ELM"])["ELM"][0]


@pytest.mark.parametrize("paper", ["2024-12-06,Note 2", "2024-12-05,Minutes 1"])
def test_a_stated_total_outlives_the_row_that_itemises_it(new_ledger, tmp_path, paper):
    rows = f"{HEADINGS}{TOTAL}ELM,I.1,355,{paper},Part of it,yes\n"
    with new_ledger() as (stand, load):
        load(*write(tmp_path, adjustments=rows))
        assert [totals_without(stand, row)["ELM"] for row in row_events(stand)] == [915, 890]
        load(*write(tmp_path, adjustments=rows.replace("355", "345")), *CORRECT)
        assert total(stand) == 890
        assert [totals_without(stand, row)["ELM"] for row in row_events(stand)] == [905, 890]


def test_without_a_completed_review_only_a_row_keeps_points_from_the_self_score(
    new_ledger, tmp_path
):
    rows = f"{HEADINGS}ELM,I.1,355,2024-12-06,Note 2,Checked,\n"
    corrected = BASE["self_scores"].replace("I.1,370", "I.1,360").replace("I.2,180", "I.2,181.5")
    with new_ledger() as (stand, load):
        load(*write(tmp_path, adjustments=rows))
        load(*write(tmp_path, adjustments=rows, self_scores=corrected), *CORRECT)
        assert total(stand) == Decimal("916.5")


def with_itemised_totals(year):
    """Give units without a decision of the council a stated total, and a row that itemises it."""
    rows = year.tables["adjustments"]
    for row in rows:
        row["itemises"] = ""
    for unit in sorted(year.totals.keys() - {r["unit"] for r in year.tables["council_decisions"]}):
        for day, code, points, itemises in (
            (13, "TONG-DIEM", year.totals[unit] - 90, ""),
            (14, "A", Decimal(year.draw.randrange(420, 435)), "yes"),
        ):
            paper = {"day": december(day), "document": f"Note {day}", "reason": "Checked"}
            line = {"unit": unit, "criterion": code, "to_points": points, "itemises": itemises}
            year.add("adjustments", **line, **paper, reprimand="")
    return year


def described(events):
    """Return what some events say of points and ratings, without their positions."""
    return [
        (e.stream, e.on, e.topic, vars(e.facts).get("criterion"), vars(e.facts).get("after"))
        for e in events
        if e.stream.startswith(("scorecard/", "party-rating/")) and "review-opened" not in e.topic
    ]


def answers(stand):
    """Return each row's what-if and the reach of its correction, and the causes of all changes."""
    ledger, reckoning = stand.ledger, stand.ledger.reckoning()
    by_row = [
        (
            described([event]),
            totals_without(stand, event),
            described(entry_at(ledger, event.position, whole=True)),
            described(find_void_cascade(ledger, event.position, "ACT").events_to_void),
        )
        for event in row_events(stand)
    ]
    corrections = [e for e in stand.journal.all() if is_correction(e) and not e.causation]
    causes = {
        unit: [(described(step.events), step.total_after) for step in history.steps]
        for unit, history in cluster_outcomes(reckoning, "2024", "K0", december(31)).items()
    }
    overrides = [(described([o.event]), o.kinds) for o in changes_in(reckoning, "2024")]
    undone = [totals_without(stand, event) for event in corrections]
    return {
        "rows": sorted(by_row, key=str),
        "causes": causes,
        "overrides": overrides,
        "undone": undone,
    }


def story(new_ledger, folder, seed, *, at_once):
    """Load a year, correct two of its rows, and return the answers after both."""
    year = with_itemised_totals(Year(seed, clusters=1, per_cluster=3))
    rows = [row for _, _, row in year.facts()]
    with new_ledger() as (stand, load):
        for count in [len(rows)] if at_once else range(1, len(rows) + 1):
            load(year.write(folder / str(count), rows[:count].__contains__))
        first = answers(stand)
        adjustments = [row for row in rows if row.get("reprimand") == ""]
        for n, row in enumerate((adjustments[0], adjustments[-1])):
            row["to_points"] -= 2
            if n or not at_once:
                load(year.write(folder / f"corrected {n}"), *CORRECT)
        return first, answers(stand), results(stand, year.totals)


@pytest.mark.parametrize("seed", range(2))
@pytest.mark.resting
def test_one_load_and_a_load_for_each_row_give_equal_answers(new_ledger, tmp_path, seed):
    at_once = story(new_ledger, tmp_path / "at once", seed, at_once=True)
    by_row = story(new_ledger, tmp_path / "by row", seed, at_once=False)
    for one, other in zip(at_once, by_row, strict=True):
        for name in one:
            assert one[name] == other[name], name


def test_the_rows_of_a_load_that_was_stored_without_a_mark_are_told_apart(new_ledger, tmp_path):
    with new_ledger() as (stand, load):
        load(with_itemised_totals(Year(0, clusters=1)).write(tmp_path / "year"))
        marked = [*stand.journal.all()]
        unmarked = [
            event.model_copy(update={"correlation": None, "command": None}) for event in marked
        ]
        keys = [*map(entry_keys(unmarked), unmarked)]
        assert keys == [*map(entry_keys(marked), marked)]
        assert len({keys[row.position - 1] for row in row_events(stand)}) == len(row_events(stand))
