"""«Sửa sai» without a browser: the links to it, and the form that it opens again."""

from datetime import date

import pytest

from api.desk.correcting.refilling import refill_form
from api.desk.hats import Hat
from api.pages.offers import offers
from ledger.acts.act import ACTIONS
from tests.acts.conftest import ADMIN, COUNCIL, FIRST, HEAD, PAPER, STANDING, UNITS, A, member
from tests.acts.test_corrections import adjusted, first_of, take_back
from tests.desk.mistakes import mend, resent
from tests.desk.test_recording import confirm

DESK = "/desk/PNV:STANDING_BODY"


def leads_to(page, position):
    return page.main.all("a", href=f"/events/{position}/correction")


def test_a_season_and_a_role_lead_to_their_correction_for_those_who_may(office, at_desk):
    clerk, admin, unit = (at_desk(by.person) for by in (STANDING, ADMIN, member(A)))
    opened, granted = first_of(office, "season/2024"), first_of(office, f"role/n-{A}")
    assert leads_to(clerk.read("/seasons/2024"), opened)
    assert not leads_to(unit.read("/seasons/2024"), opened)
    for page in (f"/bodies/{A}", f"/persons/n-{A}"):
        assert leads_to(admin.read(page), granted)
        assert not leads_to(clerk.read(page), granted)


def test_the_course_of_a_unit_names_what_was_taken_back_and_restored(office, at_desk):
    office.reviewing(A)
    adjusted(office)
    done = office.put("scorecard.complete-review", HEAD, **office.of(A)).position
    clerk, card = at_desk(STANDING.person), f"/seasons/2024/units/{A}/scorecard"
    declared = take_back(office, done).position
    assert "Bỏ vì ghi nhầm: Hoàn thành" in clerk.read(card).main.text
    take_back(office, declared, along="ACT")
    assert "Khôi phục: Hoàn thành" in clerk.read(card).main.text


@pytest.mark.parametrize("act", ["event.declare-error", "event.correct-name"])
def test_an_unfinished_form_on_an_event_leads_to_its_correction(office, at_desk, act):
    position = first_of(office, f"unit/{A}")
    page = at_desk(STANDING.person).send(f"{DESK}/acts/{act}", **{"o.position": str(position)})
    assert page.response.url.path == f"{DESK}/corrections/{position}"


def test_a_correction_that_is_sent_twice_records_once(office, at_desk):
    made = office.put("unit.register", STANDING, code="MOI", name="Tổ Mới", from_day=FIRST)
    clerk = at_desk(STANDING.person)
    check = resent(clerk, mend(clerk, made.position), {"from_day": "02/01/2024"})
    receipt, head = confirm(clerk, check).response.url, clerk.recorded
    assert (confirm(clerk, check).response.url, clerk.recorded) == (receipt, head)
    voiding = mend(clerk, head, "along=DEPENDENT")
    for _ in range(2):
        assert resent(clerk, voiding, {"reason": "nhầm"}).response.url.path.endswith("/receipt")
        assert clerk.recorded == head + 1


def test_a_merger_opens_with_its_own_rows_and_a_no_stays_a_no(office, at_desk):
    *_, heir, merged = UNITS
    made = office.put(
        "unit.reorganise", STANDING, to_day=date(2024, 7, 1), document=PAPER,
        transfers=[{"predecessor": merged, "successor": heir}], end_memberships=False,
    )  # fmt: skip
    form = mend(at_desk(STANDING.person), made.events[0].position, "whole=1").main
    assert "checked" in form.one("input", name="end_memberships", value="0").attributes
    rows = [s for s in form.all("select") if s.attributes["name"].endswith(".predecessor")]
    chosen = [
        o.attributes["value"] for s in rows for o in s.all("option") if "selected" in o.attributes
    ]
    assert [*filter(None, chosen)] == [merged]


def test_a_void_unit_is_marked_where_it_is_found_and_nothing_is_offered_on_it(office, at_desk):
    made = office.put("unit.register", STANDING, code="MOI", name="Thôn Đông", from_day=FIRST)
    clerk = at_desk(STANDING.person)
    pages = ("/search?q=thon", "/bodies/MOI")
    assert not any("bỏ vì ghi nhầm" in clerk.read(page).main.text for page in pages)
    assert offers(office.stand.ledger, STANDING.person, {"season": "2024", "unit": "MOI"})
    take_back(office, made.position)
    for page in pages:
        assert "bỏ vì ghi nhầm" in clerk.read(page).main.text
        assert "Thôn Đông" in clerk.read(page).main.text
    assert not offers(office.stand.ledger, STANDING.person, {"season": "2024", "unit": "MOI"})


def test_the_page_of_a_merged_unit_leads_to_the_correction_of_the_merger(office, at_desk):
    *_, heir, merged = UNITS
    office.put(
        "unit.reorganise", STANDING, to_day=date(2024, 7, 1), document=PAPER,
        transfers=[{"predecessor": merged, "successor": heir}],
    )  # fmt: skip
    ended = office.stand.journal.history(f"unit/{merged}")[-1].position
    page = at_desk(STANDING.person).read(f"/bodies/{merged}").main
    assert "kết thúc hoạt động sau ngày 01/07/2024" in page.text
    assert page.all("a", href=f"/events/{ended}/correction?whole=1")


def test_later_steps_fall_with_what_never_happened(office, at_desk):
    office.reviewed(A)
    page = mend(at_desk(STANDING.person), first_of(office, f"scorecard/2024/{A}"))
    assert "Sẽ bỏ cùng lúc 3 việc" in page.main.text


def test_a_restoring_is_mended_not_restored_and_its_receipt_leads_to_the_card(office, at_desk):
    office.reviewing(A)
    declared = take_back(office, adjusted(office).position).position
    clerk, card = at_desk(STANDING.person), f"/seasons/2024/units/{A}/scorecard"
    assert [a.text for a in leads_to(clerk.read(card), declared)] == ["Khôi phục"]
    restoring = take_back(office, declared, along="ACT").position
    assert [a.text for a in leads_to(clerk.read(card), restoring)] == ["Sửa sai"]
    assert "Bỏ lại việc đã khôi phục" in clerk.read(f"{DESK}/corrections/{restoring}").main.text
    assert clerk.read(f"{DESK}/corrections/{restoring}/receipt").main.all("a", href=card)


def test_a_body_that_is_not_the_standing_body_has_no_room_with_an_act(office, at_desk):
    role = {"body": A, "role": "STANDING_BODY", "from_day": FIRST}
    office.put("role.grant", ADMIN, FIRST, person="q-77", **role)
    for person, body, is_offered in ((STANDING.person, "PNV", True), ("q-77", A, False)):
        page = at_desk(person).read(f"/desk/{body}:STANDING_BODY/seasons/2024/work")
        assert ("/acts/award.propose-all" in page.response.text) is is_offered


def reopened(office, act, receipt):
    hat = Hat(receipt.events[0].by)
    return dict(refill_form(office.stand.ledger, hat, ACTIONS[act], receipt.events).typed)


def test_an_entry_reopens_in_the_role_that_its_body_had_on_that_day(office):
    entered = office.put(
        "year.introduce-model", STANDING, date(2024, 6, 1), season="2024", cluster="C1",
        title="Tổ tự quản", unit=HEAD.body, on_behalf_of=HEAD.body, represented="HEAD", source=PAPER,
    )  # fmt: skip
    office.put(
        "cluster.hand-over-leadership", COUNCIL, date(2024, 7, 1), cluster="C1", unit=A,
        role="HEAD", from_day="2024-07-01", season="2024", reason="luân phiên", document=PAPER,
    )  # fmt: skip
    assert reopened(office, "year.introduce-model", entered)["on_behalf_of"] == f"{HEAD.body}:HEAD"


def test_a_reorganisation_reopens_with_the_transfers_of_every_predecessor(office):
    merged = office.put(
        "unit.reorganise", STANDING, to_day="2024-06-30", document=PAPER,
        transfers=[{"predecessor": unit, "successor": A} for unit in UNITS[3:5]],
    )  # fmt: skip
    typed = reopened(office, "unit.reorganise", merged)
    assert tuple(typed[name] for name in typed if name.endswith(".predecessor")) == UNITS[3:5]
