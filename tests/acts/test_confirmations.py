"""The head changes points at once; the deputy confirms it later, or a paper of both does."""

from datetime import date

import pytest

from ledger.kernel.refusals import Refused
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.acts.conftest import DEPUTY, HEAD, PAPER, UNITS, A, member

OF_CLUSTER = {"season": "2024", "cluster": "C1"}
B = UNITS[3]


def change(office, unit, **more):
    office.reviewing(unit)
    return office.put(
        "scorecard.adjust", HEAD, criterion="I.1", points="370", seen="380", reason="Sai số liệu",
        documents=[PAPER], **office.of(unit), **more,
    )  # fmt: skip


def open_findings(office):
    """The units whose changes lack the deputy, by what the cluster's findings say."""
    found = findings_of_cluster(office.stand.ledger, "2024", "C1").findings
    return {f.unit for f in found if f.finding == "WITHOUT_DEPUTY" and f.cured_on is None}


@pytest.mark.clause("B.II.2")
def test_the_deputy_confirms_all_changes_of_the_head_in_one_act(office):
    changed = change(office, A)
    change(office, B)
    change(office, UNITS[4], with_deputy=True)
    assert open_findings(office) == {A, B}
    done = office.put("cluster.confirm-changes", DEPUTY, **OF_CLUSTER)
    assert [e.stream for e in done.events] == [f"scorecard/2024/{unit}" for unit in (A, B)]
    (confirmed,) = done.events[0].facts.changes
    assert (confirmed.position, confirmed.criterion) == (changed.position, "I.1")
    assert "I.1 từ 380,00 thành 370,00" in done.events[0].facts.words()
    assert open_findings(office) == set()


def test_a_change_after_the_confirmation_waits_again(office):
    change(office, A)
    office.put("cluster.confirm-changes", DEPUTY, units=[A], **OF_CLUSTER)
    answer = office.refused(Refused, "cluster.confirm-changes", DEPUTY, **OF_CLUSTER)
    assert "không có thay đổi nào" in answer.says
    office.put(
        "scorecard.adjust", HEAD, criterion="I.1", points="360", seen="370", reason="Sai số liệu",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip
    assert open_findings(office) == {A}


def test_a_paper_that_both_signed_stands_for_the_confirmation_and_is_named(office):
    change(office, A)
    answer = office.refused(Refused, "cluster.confirm-changes", HEAD, **OF_CLUSTER)
    assert answer.errors[0].path == ("document",)
    done = office.put("cluster.confirm-changes", HEAD, document=PAPER, **OF_CLUSTER)
    assert PAPER["printed"] in done.events[0].facts.words()
    assert open_findings(office) == set()


def test_a_missing_confirmation_hinders_nothing(office):
    change(office, A)
    office.put("scorecard.complete-review", HEAD, **office.of(A))
    office.put(
        "cluster.hold-preparatory", HEAD, date(2024, 12, 21), meeting="HOP-01", chair=HEAD.body,
        attendance=[{"unit": unit, "came": ["SECTION"]} for unit in UNITS], cards=[{"unit": A}],
        **OF_CLUSTER,
    )  # fmt: skip
    office.put("cluster.confirm-changes", DEPUTY, **OF_CLUSTER)
    assert open_findings(office) == set()


def test_a_member_confirms_nothing(office):
    change(office, A)
    with pytest.raises(Exception, match="là việc của"):
        office.put("cluster.confirm-changes", member(B), **OF_CLUSTER)
