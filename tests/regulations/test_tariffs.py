"""The ledger proposes what a reprimand, a discipline or a late report costs; a person applies it."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.questions.scoring.charges import charges_of
from ledger.questions.working_year.calendar import findings_of_unit
from ledger.rulebook.regulation import from_text
from ledger.rulebook.tariffs import discipline_tariff, late_report_tariff, reprimand_tariff
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, OFFICE, PAPER, STANDING, UNITS, A, member
from tests.desk.conftest import at_desk
from tests.desk.test_recording import confirm
from tests.regulations.ward import SEASON, WARD, under

__all__ = ["at_desk"]

REMINDER = {**PAPER, "date": "2026-08-10"}
ROWS = (
    'on = "REPRIMAND"; points = "-10.00"',
    'on = "DISCIPLINE"; points = "-10.00"; form = "REPRIMAND"; who = "CHIEFS"',
    'on = "DISCIPLINE"; points = "-20.00"; form = "WARNING"; who = "CHIEFS"',
    'on = "DISCIPLINE"; points = "-7.00"; form = "DISMISSAL"',
    'on = "LATE_REPORT"; points = "-5.00"; from_days = 5',
    'on = "LATE_REPORT"; points = "-20.00"; from_days = 15',
    'on = "LATE_REPORT"; points = "-10.00"; from_days = 10',
)
TEXT = WARD + "".join(f'\n[[tariffs]]\nclause = "10.1"; {row}'.replace("; ", "\n") for row in ROWS)


def points(tariff) -> Decimal | int:
    return tariff.points if tariff else 0


def test_a_late_report_costs_by_its_days():
    found = [points(late_report_tariff(from_text(TEXT), days)) for days in (4, 5, 9, 10, 14, 15)]
    assert found == [0, -5, -5, -10, -10, -20]


@pytest.mark.parametrize(
    ("form", "leader", "chief", "costs"),
    [
        ("REPRIMAND", True, True, -10),
        ("DISMISSAL", True, True, -20),
        ("WARNING", True, False, 0),
        ("FORCED_RESIGNATION", True, False, -7),
        ("DISMISSAL", False, False, 0),
    ],
)
def test_a_discipline_costs_by_its_form_and_whose_it_is(form, leader, chief, costs):
    assert points(discipline_tariff(from_text(TEXT), form, leader=leader, chief=chief)) == costs


def test_without_a_tariff_nothing_is_proposed():
    assert reprimand_tariff(from_text(WARD)) is late_report_tariff(from_text(WARD), 99) is None


@pytest.mark.parametrize(
    ("prices", "charged"),
    [
        ({"REPRIMAND": 2, "REMINDER": 1}, [2, 1]),
        ({"REPRIMAND": 2}, [2, 2]),
        ({"REMINDER": 1}, [1]),
    ],
)
def test_a_reminder_costs_its_own_price_or_else_that_of_a_reprimand(office, prices, charged):
    rows = (
        f'[[tariffs]]\nclause = "10.1"\non = "{on}"\npoints = "-{n}"\n' for on, n in prices.items()
    )
    ward = under(office.stand, WARD + "".join(rows))
    documents = [
        {"code": f"V{n}", "kind": kind, "units": [A],
         "document": {"printed": f"Công văn số {n}/VP", "date": "2026-08-10"}}
        for n, kind in enumerate(("PHE_BINH", "NHAC_NHO"), 1)
    ]  # fmt: skip
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=documents,
    )  # fmt: skip
    ward.reviewing(A)
    assert [one.points for one in charges_of(ward.stand.ledger, SEASON, A).charges] == charged


def test_the_form_proposes_the_points_and_a_card_that_differs_is_shown(office, at_desk):
    stand = office.stand
    ward, head = under(stand, TEXT), at_desk(HEAD.person)
    ward.put(
        "year.register-model", member(A), date(2026, 2, 15), season=SEASON, cluster="C1",
        kind="MODEL", title="Một cửa",
    )  # fmt: skip
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[{"code": "V1", "document": REMINDER, "kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    ward.put(
        "conduct.record-discipline", STANDING, code="KL1", form="DISMISSAL", leader=True,
        person="p-1", document={"printed": "QĐ 7/QĐ-KL"}, on_behalf_of="UBQ", **ward.of(A),
    )  # fmt: skip
    ward.reviewing(A)
    acts, on_card = f"/desk/{HEAD_UNIT}:HEAD/acts", f"season={SEASON}&unit={A}&criterion=P.1"

    def proposed(address: str, field: str = "points") -> str:
        form = head.read(f"{acts}/{address}").main
        said = form.one("section", **{"aria-labelledby": "charges"}).all("li")[0].text
        assert "QĐ 12/QĐ-UBND: trừ 10,00 điểm" in said
        assert "Điều 10 khoản 1" in said
        return form.one("input", name=field).attributes["value"]

    def differences() -> list[str]:
        found = findings_of_unit(stand.ledger, SEASON, A).findings
        return [one.says.partition(": ")[2] for one in found if one.finding == "OFF_TARIFF"]

    assert proposed(f"scorecard.apply-reprimand?{on_card}&batch=D1", "amount") == "10"
    typed = {"o.season": SEASON, "o.unit": A, "criterion": "P.1", "batch": "D1", "document": "V1"}
    check = head.send(f"{acts}/scorecard.apply-reprimand", **typed, points="-4", seen="0")
    short = "QĐ 12/QĐ-UBND đã trừ 4,00 điểm, mức là 10,00 điểm"
    assert short in check.main.text
    assert differences() == []
    confirm(head, check)
    assert differences() == [short]
    assert short in head.read(f"/seasons/{SEASON}/units/{A}/scorecard").main.text

    # 10 for the reprimand, 7 for the discipline, 5 for five days
    assert proposed(f"scorecard.adjust?{on_card}") == "-22,00"
    line = {"criterion": "P.1", "reason": "Theo mức", "documents": [{"printed": "Biên bản"}]}
    ward.put("scorecard.adjust", HEAD, points="-21.99", seen="-4", **line, **ward.of(A))
    assert differences() == []  # the review is not over
    ward.put("scorecard.complete-review", HEAD, **ward.of(A))
    (difference,) = differences()
    assert difference.startswith("đã trừ 21,99 điểm, mức là 22,00 điểm")
    ward.put("scorecard.adjust", HEAD, points="-22", seen="-21.99", **line, **ward.of(A))
    assert differences() == []

    where = {"season": SEASON, "cluster": "C1", "meeting": "TB"}
    ward.put("meeting.hold", HEAD, kind="PREPARATORY", chair=HEAD_UNIT, present=UNITS, **where)
    ward.put("cluster.agree-scores", HEAD, cards=[{"unit": A}], **where)
    ward.put(
        "conduct.record-discipline", STANDING, code="KL2", form="REPRIMAND", leader=True,
        post="CHIEF", person="p-2", document={"printed": "QĐ 8/QĐ-KL"},
        on_behalf_of="UBQ", **ward.of(A),
    )  # fmt: skip
    form = at_desk(COUNCIL.person).read(f"/desk/HD:COUNCIL/acts/scorecard.determine?{on_card}")
    filled = [one.attributes for one in form.main.all("input")]
    kept = [one["value"] for one in filled if one.get("name", "").endswith(".points")]
    assert [value for value in kept if value] == ["-30,00"]  # all that the line can lose


@pytest.mark.parametrize("cited", [[{"batch": "D1", "document": "V1"}], []])
@pytest.mark.parametrize("left", ["0", "-4"])
def test_points_that_the_council_returns_are_no_fault_and_are_not_proposed_again(
    office, left, cited
):
    ward = under(
        office.stand, WARD + '[[tariffs]]\nclause = "10.1"\n' + ROWS[0].replace("; ", "\n")
    )
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[{"code": "V1", "document": REMINDER, "kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    ward.reviewing(A)
    applied = {"batch": "D1", "document": "V1", "criterion": "P.1", "amount": "10"}
    ward.put("scorecard.apply-reprimand", HEAD, **applied, **ward.of(A))
    ward.put("scorecard.complete-review", HEAD, **ward.of(A))
    ward.put(
        "scorecard.determine", COUNCIL, document={"printed": "QĐ 30/QĐ-HĐ"}, reason="nộp đúng hạn",
        lines=[{"criterion": "P.1", "points": left, "seen": "-10"}], reprimands=cited, **ward.of(A),
    )  # fmt: skip
    found = findings_of_unit(office.stand.ledger, SEASON, A).findings
    assert not {"OFF_TARIFF", "UNAPPLIED_REPRIMAND"} & {one.finding for one in found}
    card = charges_of(office.stand.ledger, SEASON, A)
    assert (card.proposed, card.to_apply) == (-Decimal(left), 0)


@pytest.mark.parametrize(("post", "said"), [(None, True), ("CHIEF", False)])
def test_a_tariff_for_chiefs_says_that_it_lacks_the_post(office, at_desk, post, said):
    ward, head = under(office.stand, TEXT), at_desk(HEAD.person)
    ward.put(
        "year.register-model", member(A), date(2026, 1, 5), season=SEASON, cluster="C1",
        kind="MODEL", title="Một cửa",
    )  # fmt: skip
    ward.put(
        "conduct.record-discipline", STANDING, code="KL1", form="WARNING", leader=True, post=post,
        person="p-1", document={"printed": "QĐ 7/QĐ-KL"}, on_behalf_of="UBQ", **ward.of(A),
    )  # fmt: skip
    ward.reviewing(A)
    form = f"/desk/{HEAD_UNIT}:HEAD/acts/scorecard.adjust?season={SEASON}&unit={A}&criterion=P.1"
    for path in (f"/seasons/{SEASON}/units/{A}/scorecard", form):
        text = head.read(path).main.one("section", **{"aria-labelledby": "charges"}).text
        assert ("hoặc cấp phó thì mức trừ là 20,00 điểm" in text) == said
        assert ("Tổng mức trừ là 20,00 điểm" in text) != said


def test_one_cut_for_a_reprimand_and_a_discipline_is_held_against_both_tariffs_together(stand):
    ward = under(stand, TEXT)
    papers = [{"printed": "Số 12/UBND-VP", "date": "2026-08-10"}, {"printed": "QĐ 7/QĐ-KL"}]
    ward.put(
        "reprimand.forward", OFFICE, date(2026, 9, 2), season=SEASON, batch="D1", month="2026-08",
        documents=[{"code": "V1", "document": papers[0], "kind": "NHAC_NHO", "units": [A]}],
    )  # fmt: skip
    ward.put(
        "conduct.record-discipline", STANDING, code="KL1", form="DISMISSAL", leader=True,
        person="p-1", document=papers[1], on_behalf_of="UBQ", **ward.of(A),
    )  # fmt: skip
    ward.reviewing(A)
    ward.put(
        "scorecard.adjust", HEAD, criterion="P.1", points="-17", seen="0", reason="Theo mức",
        documents=papers, **ward.of(A),
    )  # fmt: skip
    card = charges_of(stand.ledger, SEASON, A)
    assert (card.deducted, card.difference) == (17, None)
