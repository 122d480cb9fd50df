"""What falls with a void event, and what readers say once it is gone."""

from tests.acts.conftest import CITY, FIRST, PAPER, STANDING


def void(office, receipt, along="ACT"):
    position = receipt.events[0].position
    return office.put("event.declare-error", STANDING, position=position, along=along, reason="sai")


def test_a_step_between_two_mistaken_admissions_falls_with_neither(office):
    office.put("unit.register", STANDING, code="MOI", name="Phường Mới", from_day=FIRST)
    admission = {"cluster": "C1", "unit": "MOI", "from_day": FIRST, "document": PAPER}
    void(office, office.put("cluster.admit", CITY, **admission))
    found = {"level": "CITY_FLAG", "standards": [{"standard": "Dẫn đầu", "met": True}]}
    office.put("award.find-standards", STANDING, document=PAPER, **found, **office.of("MOI"))
    second = office.put("cluster.admit", CITY, **admission)
    assert [r.facts.position for r in void(office, second).events] == [second.position]
