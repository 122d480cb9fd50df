"""Corrections and late documents are judged by what they move, and worded as what they are."""

from datetime import date

import pytest

from api.pages.scrutiny.matter_rows import unit_matters
from ledger.acts.series import ActSeries
from ledger.inspection.signals.override_list import OverrideFilter, overrides
from ledger.inspection.signals.query import signals
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    HEAD_UNIT,
    OFFICE,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    office,
    template,
)
from tests.acts.typed_year import MINUTES, B, TypedYear

__all__ = ["office", "template"]

YEAR = {"season": "2024"}
FLAG = "CITY_FLAG"
NO_CHANGE = {"points": "120", "reason": "Văn bản không đổi điểm ở chỗ này"}


@pytest.fixture
def year(office):
    """A has 939.50 points after a cut on I.2, and B 927.50. There is one flag."""
    office.stand.ledger.today = lambda: date(2024, 12, 27)
    quotas = [{"cluster": "C1", "level": level, "number": 1} for level in (FLAG, "CITY_MERIT")]
    office.put("guidance.issue", DISTRICT, date(2024, 12, 1), quotas=quotas, document=PAPER, **YEAR)
    return TypedYear(office)


def strong(year):
    return [one for one in signals(year.ledger, "2024").signals if one.strength == "STRONG"]


def listed(year):
    return overrides(year.ledger, OverrideFilter("2024")).overrides


def nominate(year, unit, level, day=23):
    year.entered("", "award.nominate", day=day, unit=unit, level=level, meeting="TK")


def at_conference(year):
    year.verified()
    year.entered(
        "", "meeting.hold", day=23, meeting="TK", kind="YEAREND", cluster="C1", chair=HEAD_UNIT,
        present=UNITS,
    )  # fmt: skip
    return year


@pytest.mark.parametrize(
    ("right", "effects"), [(NO_CHANGE, []), ({"reason": "không nộp"}, ["STATEMENT"])]
)
def test_the_reason_of_a_cut_that_comes_to_nothing_is_nobodys_statement(year, right, effects):
    year.verified().granted().mend("cut", **right)
    [correction] = listed(year)
    assert [effect.kind for effect in correction.effects] == effects
    assert correction.strong == bool(strong(year)) == bool(effects)


@pytest.mark.parametrize("stage", ["suy tôn", "đề nghị tặng", "tặng"])
def test_a_correction_that_moves_an_award_is_strong_and_says_who_would_have_had_it(year, stage):
    nominate(at_conference(year), A, FLAG)
    if stage == "đề nghị tặng":
        year.put("", "award.propose", COUNCIL, day=24, unit=A, level=FLAG, document=PAPER)
    elif stage == "tặng":
        year.granted()
    [right] = (r for r in year.mend("cut", points="99").events if r.corrects and r.corrects.changes)
    [signal] = (one for one in strong(year) if one.signal == "OVERRIDE")
    assert right.position in signal.positions
    assert signal.units == (A, B)
    assert f"Phường {A} đã được {stage} Cờ thi đua Thành phố" in signal.says
    own = signal.table.line(signal.table.rows[0])
    assert signal.at_stake.startswith(f"Nếu không có việc này: Phường {A} – {own}")
    assert "→ 939,50; hạng" in own
    assert "→ Cờ thi đua Thành phố" in own.partition("có suất:")[2]
    assert f"Phường {B}" in signal.at_stake
    supposed = what_if(year.ledger, Scenario(**YEAR, without=signal.scenario.without, units=[A]))
    assert [str(row.after.figure) for row in supposed.units if row.unit == A] == ["939.50"]


@pytest.mark.parametrize(("nominee", "points"), [(A, "101"), (B, "99")])
def test_a_correction_that_leaves_the_nominee_its_place_or_gives_it_one_takes_no_award(
    year, nominee, points
):
    nominate(at_conference(year), nominee, FLAG)
    year.mend("cut", points=points)
    assert not any("đã được suy tôn" in one.says for one in strong(year))
    assert nominee == B or not strong(year)


@pytest.mark.parametrize("is_moved", [True, False])
def test_nominating_anew_is_strong_unless_it_follows_a_place_that_has_moved(year, is_moved):
    nominate(at_conference(year), A, FLAG)
    nominate(year, B, "CITY_MERIT")
    line = {"criterion": "I.1", "seen": "360", "points": "380" if is_moved else "361"}
    year.put("", "scorecard.determine", COUNCIL, day=24, unit=B, lines=[line], document=PAPER, reason="xét")  # fmt: skip
    nominate(year, A, "CITY_MERIT", day=25)
    nominate(year, B, FLAG, day=25)
    # Giving up a place that was lost is a task on the list, and so no override.
    assert [one.strong for one in listed(year)] == ([False] if is_moved else [True, True])


@pytest.mark.parametrize(
    ("paper", "did"),
    [
        ({"printed": "Biên bản số 5 ngày 23/12/2024"}, "ghi muộn"),
        ({"printed": "Biên bản số 5", "date": "2024-12-23"}, "ghi muộn"),
        ({"printed": "Biên bản số 5 ngày 26/12/2024"}, "ghi lùi ngày"),
        ({"printed": "Biên bản số 5"}, "ghi lùi ngày"),
    ],
)
def test_an_entry_with_the_date_of_its_document_is_late_and_not_backdated(year, paper, did):
    year.verified().granted()
    year.put(
        "", "award.record-ballot", STANDING, day=23, level=FLAG, members=7, present=7,
        results=[{"unit": A, "in_favour": 7}], document=paper,
    )  # fmt: skip
    [late] = listed(year)
    assert late.says.startswith(f"{did} việc")
    assert ([step.kind for step in late.steps], late.strong) == (["BACKDATED"], False)


def test_a_change_with_the_date_of_its_document_is_late_after_the_notice(year):
    year.reviewed().entered(
        "", "scorecard.adjust", day=6, unit=A, criterion="I.1", seen="380", points="379",
        reason="thiếu", documents=[MINUTES | {"date": "2024-12-06"}],
    )  # fmt: skip
    assert signals(year.ledger, "2024").signals == ()  # it is inserted, and moves no place
    [late] = listed(year)
    assert (late.says.startswith("ghi muộn việc"), late.strong) == (True, False)


@pytest.mark.parametrize(
    ("asked", "day", "overridden"),
    [("referred", 23, False), ("sent back", 23, False), ("sent back", 22, True), ("", 23, True)],
)
def test_a_document_that_the_council_asked_for_does_not_override_it(year, asked, day, overridden):
    """The office's withdrawal of a reprimand is dated before the decision, and typed after it."""
    batch, heard = {"batch": "2024-11"}, {"dispute": "YK"}
    sent = {"code": "VB", "document": MINUTES | {"date": "2024-11-12"}, "kind": "PHE_BINH"}
    year.put("", "reprimand.forward", OFFICE, day=1, month="2024-11", documents=[sent | {"units": [A]}], **batch)  # fmt: skip
    year.reviewed().entered(
        "", "scorecard.apply-reprimand", day=8, unit=A, document="VB", criterion="I.3", seen="75",
        points="70", **batch,
    )  # fmt: skip
    year.entered(
        "", "dispute.raise", A, day=21, cluster="C1", code="YK", kind="SCORE", unit=A,
        criterion="I.3", claimed="75", reason="đã nộp đúng hạn",
    )  # fmt: skip
    year.entered("", "dispute.escalate", day=21, reason="chưa thống nhất", **heard)
    if asked == "sent back":
        year.put("", "dispute.send-back", COUNCIL, day=23, question="hỏi Văn phòng", due="2024-12-24", **heard)  # fmt: skip
        year.entered("", "dispute.escalate", day=24, reason="đã hỏi", **heard)
    effect = {"unit": A, "criterion": "I.3", "seen": "70", "points": "75" if asked == "referred" else "72"}  # fmt: skip
    returned = {"reprimands": [{"unit": A, "document": "VB", **batch}]} if asked == "referred" else {}  # fmt: skip
    year.put(
        "", "dispute.decide", COUNCIL, day=25, document=PAPER, reasons="đã xem", effects=[effect],
        **returned, **heard,
    )  # fmt: skip
    year.put(
        "", "reprimand.withdraw", STANDING, day=day, code="VB", reason="nhầm", document=PAPER,
        on_behalf_of=OFFICE.body, **batch,
    )  # fmt: skip
    assert [one.over for one in listed(year)] == [(COUNCIL.body,)] * overridden


@pytest.mark.resting
def test_a_strong_override_is_on_the_page_of_its_unit_too(year):
    year.verified().granted().mend("cut", reason="không nộp")
    rows = unit_matters(year.ledger, "2024", [A]).rows
    assert strong(year)[0] in [
        signal for row in rows for signal in row.matter.results_from("signal")
    ]


def test_a_self_score_that_the_clerk_types_again_at_once_is_no_matter(year):
    sent = {"on_behalf_of": A, "represented": "MEMBER", "source": PAPER, "unit": A, **YEAR}
    typo = year.office.put("scorecard.submit", STANDING, lines=lines(I_1="238"), **sent)
    series = ActSeries(year.ledger, STANDING)
    series.put("event.declare-error", position=typo.position, reason="gõ nhầm")
    series.put("scorecard.submit", lines=lines(), **sent)
    series.record_all((), ())
    assert (signals(year.ledger, "2024").signals, len(listed(year))) == ((), 1)
