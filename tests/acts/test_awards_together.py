"""Acts on the awards of several units by one document: all of them are recorded, or none."""

import pytest

from ledger.aggregates.award import Award
from ledger.kernel.refusals import NotAllowed, Refused
from tests.acts.conftest import CITY, COUNCIL, DISTRICT, PAPER, STANDING, UNITS, A
from tests.acts.test_award_procedure import guided

B, C = UNITS[3:5]
OF_CLUSTER = {"season": "2024", "cluster": "C1"}
FLAGS = [{"unit": A, "level": "CITY_FLAG"}, {"unit": B, "level": "CITY_FLAG"}]


def award(office, unit):
    stream = f"award/2024/{unit}"
    return Award.folded(stream, office.stand.ledger.journal.history(stream))


@pytest.mark.clause("B.III.1.1", "B.III.3")
def test_files_standards_and_publication_of_a_cluster_take_one_act_each(office):
    guided(office)
    files = [{**FLAGS[0], "items": ["TT", "BCTT"], "women": 4, "people": 9}, FLAGS[1]]
    office.put("cluster.receive-files", STANDING, lines=files, **OF_CLUSTER)
    found = [FLAGS[0], {**FLAGS[1], "unmet": ["Điều 26"]}]
    office.put(
        "cluster.find-standards", STANDING, lines=found, standards=["Điều 25", "Điều 26"],
        document=PAPER, **OF_CLUSTER,
    )  # fmt: skip
    days = {"first_day": "2024-12-01", "last_day": "2024-12-11", "document": PAPER}
    office.put("cluster.publish-awards", STANDING, lines=FLAGS, **days, **OF_CLUSTER)
    steps = [award(office, unit).procedure.steps_for("CITY_FLAG") for unit in (A, B)]
    assert [step.file.state for step in steps][1] == "INCOMPLETE"
    assert [step.standards[0] for step in steps] == [True, False]
    assert all(step.published for step in steps)


@pytest.mark.clause("B.II.3")
def test_one_paper_proposes_and_one_decides_for_all_or_for_none(office):
    for unit in (A, B):
        office.verified(unit)
        office.rated(unit)
    done = office.put("award.propose-all", COUNCIL, season="2024", lines=FLAGS, document=PAPER)
    assert [e.facts.proposed_by for e in done.events] == ["COUNCIL", "COUNCIL"]
    again = [*FLAGS, {"unit": C, "level": "CITY_FLAG"}]
    answer = office.refused(
        Refused, "award.propose-all", COUNCIL, season="2024", lines=again, document=PAPER
    )
    assert [fault.path[:2] for fault in answer.errors] == [("lines", 0), ("lines", 1)]
    assert award(office, C).proposals == ()
    decided = [{**FLAGS[0], "outcome": "GRANTED"}, {**FLAGS[1], "outcome": "REFUSED"}]
    of = {"season": "2024", "lines": decided, "document": PAPER}
    office.refused(NotAllowed, "award.decide-all", DISTRICT, **of)  # the City grants it
    office.put("award.decide-all", CITY, **of)
    assert [award(office, unit).is_granted("CITY_FLAG") for unit in (A, B)] == [True, False]


def test_every_fault_of_a_list_is_told_at_its_line(office):
    lines = [FLAGS[0], FLAGS[0], {"unit": "PX99", "level": "CITY_FLAG"}]
    answer = office.refused(Refused, "award.propose-all", COUNCIL, season="2024", lines=lines)
    told = {(fault.path[:2], fault.says) for fault in answer.errors}
    assert (("lines", 1), "một mức khen thưởng của một đơn vị ghi hai lần") in told
    assert {path for path, _ in told} == {("lines", 1), ("lines", 2), ("document",)}
