"""A form offers only what its act accepts, tells all faults at once, and goes with its matter."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.partial_validation import further_errors
from ledger.desk.drafts import forms, shared
from ledger.desk.forms.choices import Choices
from ledger.desk.forms.open_matters import is_matter_offered
from ledger.kernel.fields import example_of
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    FIRST,
    HEAD,
    HEAD_UNIT,
    INSPECTORATE,
    PAPER,
    STANDING,
    UNITS,
    A,
    member,
)
from tests.desk.test_hearing_sheet import PLACE, decide, disagree, heard  # noqa: F401

OF_CLUSTER = {"o.season": "2024", "o.cluster": "C1"}


def faults(page) -> list[str]:
    return [item.text for item in page.main.one("section", role="alert").all("li")]


def values(select) -> list[str]:
    return [code for option in select.all("option") if (code := option.attributes["value"])]


@pytest.mark.parametrize(
    ("act", "labels"),
    [
        ("cluster.find-standards", ["Tiêu chuẩn đã thẩm định", "Đơn vị", "Văn bản"]),
        ("cluster.publish-awards", ["Từ ngày", "Đến hết ngày", "Đơn vị", "Văn bản"]),
    ],
)
def test_an_empty_sheet_names_every_field_that_it_lacks(at_desk, act, labels):
    page = at_desk(STANDING.person).send(f"/desk/PNV:STANDING_BODY/acts/{act}", **OF_CLUSTER)
    told = faults(page)
    assert len(told) == len(labels), told
    assert all(any(label in says for says in told) for label in labels), told


def test_a_missing_field_hides_no_missing_document_or_reason_of_any_act(office):
    for act, action in ACTIONS.items():
        fields = action.body.model_fields
        unread = [(name,) for name, field in fields.items() if field.is_required()]
        needed = set(action.body.model_json_schema().get("required", ())) - {n for (n,) in unread}
        if unread and needed:
            besides = further_errors(office.stand.ledger, act, {}, {}, unread, by=STANDING)
            assert besides, act
            assert {fault.path[0] for fault in besides.errors} == needed, act


@pytest.mark.resting
def test_a_conference_is_offered_only_the_awards_for_which_it_nominates(office, at_desk):
    office.agreed(A)
    form = f"/desk/{HEAD_UNIT}:HEAD/acts/cluster.hold-conference?season=2024&cluster=C1"
    lists = at_desk(HEAD.person).read(form).main.all("select")
    levels = {tuple(values(one)) for one in lists if one.attributes["name"].endswith(".level")}
    assert levels == {("GOV_FLAG", "CITY_FLAG", "CITY_MERIT")}


def test_an_authority_cancels_only_in_its_own_name_and_only_what_was_granted(office, at_desk):
    office.verified(A)
    office.granted(A, "CITY_MERIT")
    page = at_desk(CITY.person).read(f"/desk/TP:CITY/acts/award.cancel?season=2024&unit={A}")
    for name, offered in (("level", ["CITY_MERIT"]), ("authority", ["", "CITY"])):
        assert [one.attributes["value"] for one in page.main.all("input", name=name)] == offered


def test_an_act_on_a_cluster_is_offered_its_members_and_only_an_admission_others(office):
    office.put("unit.register", STANDING, FIRST, code="PX99", name="Phường Mới", from_day=FIRST)
    for act, units in (("cluster.open-reviews", UNITS), ("cluster.admit", (*UNITS, "PX99"))):
        choices = Choices(office.stand.ledger, STANDING, ACTIONS[act], {"cluster": "C1"})
        assert tuple(choices.names("unit")) == units


def test_only_disagreements_that_wait_for_a_decision_are_offered_for_one(heard, at_desk):  # noqa: F811
    disagree(heard, code="YK-02")
    page = at_desk(COUNCIL.person).read("/desk/HD:COUNCIL/acts/dispute.decide?season=2024")
    assert values(page.main.one("select", name="dispute")) == ["YK-01"]


def test_a_concluded_inspection_is_offered_for_its_remediation_and_no_second_conclusion(office):
    given = {**office.of(A), "document": PAPER}
    fields = ACTIONS["conduct.open-inspection"].body.model_fields
    opened = {name: example_of(field) for name, field in fields.items() if field.is_required()}
    office.put("conduct.open-inspection", INSPECTORATE, **{**opened, **given, "code": "TT-01"})
    place = {**office.of(A), "inspection": "TT-01"}
    acts = ("conduct.conclude-inspection", "conduct.complete-remediation")
    assert [is_matter_offered(office.stand.ledger, act, place) for act in acts] == [True, False]
    office.put(acts[0], INSPECTORATE, **given, inspection="TT-01", outcome="REMEDIATION_REQUIRED")
    assert [is_matter_offered(office.stand.ledger, act, place) for act in acts] == [False, True]


def drafts(office, by) -> list[str]:
    return [form.act for form in shared.unfinished_drafts(office.stand.ledger, by)]


def test_the_drafts_on_a_disagreement_go_when_it_is_decided(heard, at_desk):  # noqa: F811
    council, unit = at_desk(COUNCIL.person), at_desk(member(A).person)
    council.send("/desk/HD:COUNCIL/acts/dispute.decide", **PLACE, reasons="Chưa xong")
    for act in ("dispute.state-position", "dispute.reserve"):
        unit.send(f"/desk/{A}:MEMBER/acts/{act}", **PLACE, _do="save")
    assert drafts(heard, COUNCIL) == ["dispute.decide"]
    decide(heard)
    assert drafts(heard, COUNCIL) == []
    assert drafts(heard, member(A)) == ["dispute.reserve"]  # that can still be recorded


def test_the_drafts_on_a_card_or_an_award_go_when_it_is_past_them(office):
    for act in ("scorecard.verify", "scorecard.determine", "award.propose"):
        typed = [("level", "CITY_FLAG")] if act == "award.propose" else []
        forms.save_form(office.stand.ledger, by=COUNCIL, act=act, place=office.of(A), typed=typed)
    assert len(drafts(office, COUNCIL)) == 3
    office.verified(A)
    assert sorted(drafts(office, COUNCIL)) == ["award.propose", "scorecard.determine"]
    office.granted(A)
    assert drafts(office, COUNCIL) == ["scorecard.determine"]


def test_acts_on_registers_and_a_determination_are_offered_what_they_can_take(office, at_desk):
    def offered(by, address: str, name: str) -> list[str]:
        form = at_desk(by.person).read(f"/desk/{by.body}:{by.role.value}/acts/{address}").main
        lists = [one for one in form.all("select") if one.attributes["name"].startswith(name)]
        boxes = [one.attributes["value"] for one in form.all("input", name=name)]
        return values(lists[0]) if lists else [code for code in boxes if code]

    office.put("unit.register", STANDING, FIRST, code="PX99", name="Phường Mới", from_day=FIRST)
    assert offered(CITY, "cluster.admit?cluster=C1", "unit") == ["PX99"]
    for code in ("C2", "C3"):
        office.put(
            "cluster.establish", CITY, FIRST, code=code, name=f"Cụm {code}", kind="CUM",
            council="HD", from_day=FIRST, document=PAPER,
        )  # fmt: skip
    office.put("cluster.dissolve", CITY, cluster="C3", to_day="2024-06-30", document=PAPER)
    assert offered(CITY, "cluster.merge?cluster=C1", "clusters") == ["C2"]
    ending = f"role.end?person={member(A).person}"
    assert [offered(ADMIN, ending, name) for name in ("body", "role")] == [[A], ["MEMBER"]]
    office.agreed(A)
    office.reviewing(UNITS[-1])
    assert offered(COUNCIL, "scorecard.determine?season=2024", "unit") == [A, UNITS[-1]]


def test_a_units_page_offers_to_cancel_an_award_only_once_it_is_granted(office, at_desk):
    office.verified(A)
    city, page = at_desk(CITY.person), f"/seasons/2024/units/{A}/history"
    assert "/acts/award.cancel?" not in city.read(page).response.text
    office.granted(A, "CITY_MERIT")
    assert "/acts/award.cancel?" in city.read(page).response.text


def test_a_member_is_offered_only_its_own_calendar_addresses_to_revoke(office):
    place, revoke = {"season": "2024", "cluster": "C1"}, ACTIONS["calendar.revoke-address"]
    own, heads = "a" * 64, "b" * 64
    office.put("calendar.issue-address", member(A), secret_sha256=own, **place)
    office.put("calendar.issue-address", HEAD, secret_sha256=heads, **place)
    for by, offered in ((member(A), {own}), (HEAD, {own, heads})):
        assert {
            *Choices(office.stand.ledger, by, revoke, place).names("calendar-address")
        } == offered
