"""The awards of a unit count in its last cluster, and a finding on their number names who has them."""

from datetime import date

from ledger.aggregates.cluster import ClusterEstablished, MemberAdmitted, MemberLeft
from ledger.questions.working_year.calendar import _finding_view
from ledger.rulebook.regulation import regulation
from tests.inspection.signals.seasons import FIRST, PAPER
from tests.questions.few_papers import Case, FewPapers

FLAG = "CITY_FLAG"


def two_flags_for_one_place(*, leaves=False, joins=False):
    year = FewPapers(regulation(), {FLAG: 1}, A=Case(950), B=Case(940), P=Case(945))
    if leaves:
        year.add("cluster/C1", MemberLeft(unit="P", to_day=date(2024, 6, 30), document=PAPER))
    if joins:
        founded = ClusterEstablished(
            name="Cụm 2", kind="CUM", council="HD", from_day=FIRST, document=PAPER
        )
        year.add("cluster/C2", founded)
        year.add("cluster/C2", MemberAdmitted(unit="P", from_day=date(2024, 7, 1), document=PAPER))
    return year.grant({"A": FLAG, "P": FLAG})


def test_a_unit_that_went_to_another_cluster_uses_no_place_in_its_old_one():
    year = two_flags_for_one_place(leaves=True, joins=True)
    assert year.accusations() == set()
    assert "P" not in {f.unit for f in year.findings()}
    assert [rival.unit for rival in year.results()["B"].rivals] == ["A"]


def test_a_unit_that_left_for_no_other_cluster_still_uses_its_place():
    year = two_flags_for_one_place(leaves=True)
    over = {reader for reader, _, code in year.accusations() if code == "OVER_QUOTA"}
    assert over == {"register", "finding"}
    assert [rival.unit for rival in year.results()["B"].rivals] == ["A", "P"]


def test_a_finding_on_the_number_names_units_and_decision_but_seals_neither():
    (over,) = (f for f in two_flags_for_one_place().findings() if f.code == "OVER_QUOTA")
    assert over.says.endswith("nhiều hơn 1 đơn vị cho Cờ thi đua Thành phố theo hướng dẫn hằng năm")
    assert _finding_view(over, "C1").says == (
        f"{over.says}: số suất là 1, nhưng 2 đơn vị được tặng là A, P (QĐ 12/QĐ-UBND)"
    )
