"""Before a reprimand can cost points twice, the ledger asks whether two cuts are one matter."""

from datetime import date

import pytest

from ledger.kernel.refusals import Refused
from tests.acts.conftest import COUNCIL, HEAD, PAPER, A
from tests.acts.reprimanding import agree, apply, determine, forward, paper, ref, told

C1 = {"season": "2024", "cluster": "C1"}
NAMING = {
    "reason": {"reason": "Bị phê bình tại Công văn 12/UBND-VP ngày 12/11/2024"},
    "bare-number": {"reason": "Theo văn bản số 12"},
    "documents": {"documents": [ref()]},
}


def cut(office, points="-5", seen="0", **given):
    body = {"reason": "Đối chiếu hồ sơ", "documents": [PAPER], **given}
    return office.put(
        "scorecard.adjust", HEAD, criterion="P.1", points=points, seen=seen, **body, **office.of(A)
    )


def is_asked(act):
    with pytest.raises(Refused, match="12/UBND-VP") as refusal:
        act()
    return [fault.path for fault in refusal.value.errors] == [("other_matter",)]


@pytest.mark.parametrize("naming", NAMING)
def test_a_reprimand_that_an_earlier_cut_names_is_deducted_only_as_another_matter(office, naming):
    office.reviewing(A)
    cut(office, **NAMING[naming])
    forward(office, "2024-11", paper())
    assert is_asked(lambda: apply(office, points="-10", seen="-5"))
    assert apply(office, points="-10", seen="-5", other_matter=True).events[0].facts.after == -10


def test_the_same_matter_is_included_and_costs_nothing_more(office):
    forward(office, "2024-11", paper())
    office.reviewing(A)
    cut(office, **NAMING["reason"])
    applied = apply(office, points=None, seen="-5", amount="5", included=True)
    assert (applied.events[0].facts.after, told(office)[0].state) == (-5, "APPLIED")


@pytest.mark.parametrize("is_applied", [True, False])
def test_a_later_cut_that_names_a_deducted_reprimand_is_asked_about(office, is_applied):
    forward(office, "2024-11", paper())
    office.reviewing(A)
    apply(office) if is_applied else cut(office, **NAMING["bare-number"])
    line = {"unit": A, "criterion": "P.1", "points": "-10", "seen": "-5", **NAMING["reason"]}
    assert is_asked(lambda: cut(office, "-10", "-5", **NAMING["reason"]))
    assert is_asked(
        lambda: office.put("cluster.adjust", HEAD, lines=[line], documents=[PAPER], **C1)
    )
    cut(office, "-6", "-5", reason="Theo Báo cáo 12/BC-UBND, thiếu 12 hồ sơ")
    cut(office, "-5", "-6", **NAMING["reason"])
    cut(office, "-10", "-5", **NAMING["reason"], other_matter=True)


def test_a_table_and_the_council_are_asked_too(office):
    forward(office, "2024-11", paper())
    office.reviewing(A)
    cut(office, **NAMING["reason"])
    cited = {"batch": "2024-11", "document": "VB1"}
    table = [{"unit": A, "reprimands": [cited | {"criterion": "P.1", "amount": "5"}]}]
    assert is_asked(
        lambda: office.put("cluster.adjust", HEAD, table=table, documents=[PAPER], **C1)
    )
    agree(office)
    line = {"unit": A, "criterion": "P.1", "points": "-10", "seen": "-5", "reason": "Thẩm định"}
    lines = [line | {"reprimands": [cited]}]
    assert is_asked(
        lambda: office.put("cluster.verify-scores", COUNCIL, lines=lines, document=PAPER, **C1)
    )
    assert is_asked(lambda: determine(office, "-10", "-5", reprimands=[cited]))
    determine(office, "-10", "-5", reprimands=[cited], other_matter=True)


@pytest.mark.parametrize("late", [None, True])
def test_a_deduction_that_is_dated_before_the_cut_is_asked_about(office, late):
    forward(office, "2024-11", paper(), on=date(2024, 11, 22))
    office.reviewing(A)
    cut(office, on="2024-12-21", **NAMING["reason"])
    early = {"on": "2024-12-20", "late": late, "amount": "5", "points": None, "seen": None}
    assert is_asked(lambda: apply(office, **early))
