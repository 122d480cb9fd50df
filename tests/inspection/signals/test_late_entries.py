"""Late entries and corrections launder nothing, and a day of them is one matter."""

from datetime import date

import pytest

from ledger.acts.rehearsal import rehearse
from ledger.acts.submitting import put
from ledger.cli.inspecting.signals import foreseen_signal_lines
from ledger.inspection.scrutiny.matters import season_matters
from ledger.inspection.signals.override_list import OverrideFilter, overrides
from ledger.inspection.signals.query import signals, signals_of_preview
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    INSPECTORATE,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    lines,
    member,
    office,
    template,
)
from tests.acts.typed_year import B, TypedYear

__all__ = ["office", "template"]

FLAG = "CITY_FLAG"
CONCLUSION, REVISION = {"printed": "Kết luận số 7/KL-TTr"}, {"printed": "Quyết định số 8/QĐ-QU"}


@pytest.fixture
def year(office):
    """A has 939.50 points and B 927.50, once they are reviewed. There is one flag."""
    office.stand.ledger.today = lambda: date(2024, 12, 27)
    typed = TypedYear(office, rating={"day": 3})
    quotas = [{"cluster": "C1", "level": level, "number": 1} for level in (FLAG, "CITY_MERIT")]
    typed.put("", "guidance.issue", DISTRICT, day=1, quotas=quotas, document=PAPER)
    return typed


def strong(year):
    return [
        signal for signal in signals(year.ledger, "2024").signals if signal.strength == "STRONG"
    ]


def overriding(year):
    return [signal for signal in strong(year) if signal.signal == "OVERRIDE"]


def listed(year):
    return overrides(year.ledger, OverrideFilter("2024")).overrides


def inspect(year, unit=B, day=10):
    return year.put(
        "inspection", "conduct.open-inspection", INSPECTORATE, day=day, unit=unit, code="TT",
        body="Thanh tra", signs_of_violation=True, document=PAPER,
    )  # fmt: skip


def conclude(year, day=20):
    return year.put(
        "conclusion", "conduct.conclude-inspection", STANDING, day=day, unit=B, inspection="TT",
        outcome="CLEAN", document=CONCLUSION, on_behalf_of=INSPECTORATE.body,
    )  # fmt: skip


def lower_rating(year, day=20):
    return year.put(
        "", "party-rating.revise", STANDING, day=day, organisation=f"DB-{A}", seen="EXCELLENT",
        level="GOOD", rated_by="Quận ủy", reason="xét lại", document=REVISION,
        on_behalf_of=PARTY.body,
    )  # fmt: skip


def cut(year, unit=A, seen="380", points="360"):
    return year.entered(
        "", "scorecard.adjust", day=6, unit=unit, criterion="I.1", seen=seen, points=points,
        reason="thiếu", documents=[PAPER], keep_agreed=False,
    )  # fmt: skip


def nominate(year):
    year.entered(
        "", "meeting.hold", day=23, meeting="TK", kind="YEAREND", cluster="C1", chair=HEAD_UNIT,
        present=UNITS,
    )  # fmt: skip
    year.entered("", "award.nominate", day=23, unit=A, level=FLAG, meeting="TK")


def test_a_hidden_breach_and_a_moved_flag_lead_the_list_as_one_matter(year):
    inspect(year.verified())
    year.granted()
    hiding = conclude(year).events[0].position
    [first] = overriding(year)
    moving = lower_rating(year).events[0].position
    [signal] = overriding(year)
    # A closed matter reopens if its signal keeps the key and cites other events.
    assert (signal.key, first.positions, signal.positions) == (
        first.key,
        (hiding,),
        (hiding, moving),
    )
    assert signal == signals(year.ledger, "2024").signals[0]
    for words in CONCLUSION["printed"], "Sổ không còn nêu", REVISION["printed"], "đã được tặng Cờ":
        assert words in signal.says
    matter = season_matters(year.ledger, "2024").listed()[0]
    assert matter.says == signal.says
    assert {override.event.position for override in matter.results_from("override")} == {
        hiding,
        moving,
    }


def test_redating_a_cure_to_before_the_award_is_strong(year):
    inspect(year.verified())
    conclude(year.granted(), day=26)
    assert not overriding(year)
    year.mend("conclusion", day=20)
    [signal] = overriding(year)
    assert "Sổ không còn nêu" in signal.says


@pytest.mark.parametrize(
    "enter_late", [lower_rating, lambda year: cut(year, B, "360", "380")], ids=["own", "rival"]
)
def test_a_late_paper_that_moves_a_nominated_place_is_strong_at_once(year, enter_late):
    nominate(year.verified())
    enter_late(year)
    [signal] = overriding(year)
    assert f"Phường {A} đã được suy tôn" in signal.says
    assert [override.strong for override in listed(year)] == [True]


def test_a_late_paper_that_only_fills_in_a_fact_is_not_listed(year):
    nominate(year.verified())
    inspect(year, UNITS[4])
    assert (strong(year), listed(year)) == ([], ())


def test_two_typists_are_two_matters_and_the_gravest_entry_is_named_first(year):
    nominate(year.verified())
    year.mend("cut", reason="không nộp")
    lower_rating(year)
    [signal] = overriding(year)
    assert signal.says.index(REVISION["printed"]) < signal.says.index("điều chỉnh điểm")
    year.put(
        "", "party-rating.revise", PARTY, day=21, organisation=f"DB-{A}", seen="GOOD",
        level="EXCELLENT", rated_by="Quận ủy", reason="xét lại", document=PAPER,
    )  # fmt: skip
    assert len(overriding(year)) == 2


@pytest.mark.parametrize(
    ("typo", "right", "is_strong"), [("355", "375", False), ("379", "355", True)]
)
def test_the_fix_of_a_typo_counts_from_before_the_typo(year, typo, right, is_strong):
    """B's result is notified. A's is not, and A leads by 20 points."""
    for unit, points in (A, "380"), (B, "360"):
        year.entered("", "scorecard.submit", unit, day=2, unit=unit, lines=lines(I_1=points))
        year.entered("", "scorecard.open-review", day=5, unit=unit)
    year.entered("", "scorecard.complete-review", day=6, unit=B)
    addressees = [{"kind": "UNIT", "code": B}]
    year.entered(
        "", "cluster.notify-results", day=7, cluster="C1", units=[B], addressees=addressees
    )
    year.put(
        "typo", "scorecard.adjust", HEAD, day=8, unit=A, criterion="I.1", seen="380",
        points=typo, reason="thiếu", documents=[PAPER],
    )  # fmt: skip
    year.mend("typo", points=right)
    assert bool(overriding(year)) == bool(listed(year)) == is_strong


def test_a_cell_that_is_added_to_the_heads_table_does_not_override_the_self_score(year):
    def table(*criteria, **more):
        seen = {"I.1": 380, "I.2": 120}
        rows = [
            {"unit": A, "criterion": code, "seen": seen[code], "points": seen[code] - 1,
             "reason": "thiếu", "documents": [PAPER]}
            for code in criteria
        ]  # fmt: skip
        return year.entered("", "cluster.adjust", day=5, cluster="C1", lines=rows, **more)

    year.entered("", "scorecard.submit", A, day=2, unit=A, lines=lines())
    year.entered("", "scorecard.open-review", day=5, unit=A)
    first = table("I.1")
    year.entered("", "scorecard.complete-review", day=6, unit=A)
    addressees = [{"kind": "UNIT", "code": A}]
    year.entered(
        "", "cluster.notify-results", day=7, cluster="C1", units=[A], addressees=addressees
    )
    table("I.1", "I.2", corrects={"position": first.position, "reason": "sót", "whole": True})
    [added] = listed(year)
    assert (added.over, added.steps[0].earlier, added.strong) == ((HEAD_UNIT,), None, False)


@pytest.mark.parametrize("task", ["reply", "rescore"])
def test_a_task_that_the_council_left_does_not_override_it_whatever_its_day(year, task):
    heard = {"dispute": "YK"}
    year.reviewed().entered(
        "", "dispute.raise", A, day=21, cluster="C1", code="YK", kind="CRITERION", unit=A,
        criterion="I.3", reason="hiểu sai",
    )  # fmt: skip
    year.entered("", "dispute.escalate", day=21, reason="chưa thống nhất", **heard)
    year.put("", "dispute.decide", COUNCIL, day=25, document=PAPER, reasons="xét", outcome="ACCEPTED", **heard)  # fmt: skip
    if task == "reply":
        year.put("", "dispute.state-position", HEAD, day=24, statement="Đã xét lại", **heard)
    else:
        year.entered(
            "", "scorecard.adjust", day=24, unit=A, criterion="I.3", seen="75", points="74",
            reason="theo Hội đồng", documents=[PAPER],
        )  # fmt: skip
    assert listed(year) == ()


ENTRIES = {
    "late conclusion": conclude,
    "late rating": lower_rating,
    "late cut": lambda year: cut(year, points="300"),
    "correction": lambda year: year.mend("cut", points="40"),
    "voiding": lambda year: year.office.put(
        "event.declare-error", STANDING, position=year.position("inspection"), reason="nhầm"
    ),
    "objection": lambda year: year.office.put(
        "event.object", member(HEAD_UNIT), entry=year.position("cut"), reason="không đúng"
    ),
    "rating of today": lambda year: lower_rating(year, day=27),
    "late quota": lambda year: year.put(
        "", "guidance.issue", DISTRICT, day=2, document=REVISION,
        quotas=[{"cluster": "C1", "level": FLAG, "number": 0}],
    ),
}  # fmt: skip


@pytest.mark.parametrize("entry", ENTRIES)
def test_a_preview_names_every_strong_signal_that_its_entry_raises(year, entry, monkeypatch):
    inspect(year.verified())
    before = {signal.key for signal in strong(year.granted())}
    foreseen, printed = [], []

    def put_after_preview(ledger, act, path, body, *, by, **more):
        events = rehearse(ledger, act, path, body, by=by).events
        foreseen.extend(signals_of_preview(ledger, events))
        printed.extend(foreseen_signal_lines(ledger, events))
        return put(ledger, act, path, body, by=by, **more)

    monkeypatch.setattr("tests.acts.conftest.put", put_after_preview)
    ENTRIES[entry](year)
    raised = {signal.key for signal in strong(year)} - before
    assert raised
    assert raised <= {signal.key for signal in foreseen}
    assert len(printed) == len(foreseen)


def test_a_preview_of_several_entries_weighs_each_by_itself(year):
    nominate(year.verified())
    start = year.ledger.journal.head()[0]
    inspect(year, UNITS[4], day=27)
    lower_rating(year)
    foreseen = signals_of_preview(year.ledger, year.ledger.journal.since(start))
    assert overriding(year)[0].key in {signal.key for signal in foreseen}


def test_a_ground_dated_before_a_closed_review_is_strong(year):
    year.verified().granted()
    lower_rating(year, day=25)
    year.put("", "award.close-review", COUNCIL, day=27, unit=A, level=FLAG, reason="giữ nguyên")
    assert overriding(year) == []
    [opening, *_] = inspect(year, A, day=26).events
    assert [opening.position in signal.positions for signal in overriding(year)] == [True]
