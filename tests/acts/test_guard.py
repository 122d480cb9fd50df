"""The guard refuses an offer where role, membership or stage refuse the act."""

from datetime import date

import pytest

from api.desk.forms.places import choose_place
from api.pages.offers import offers
from ledger.acts.act import ACTIONS
from ledger.acts.guard import allows, is_open
from ledger.desk.forms.choices import Choices
from ledger.kernel.refusals import NotAllowed, WrongStage
from tests.acts.conftest import (
    ADMIN,
    CITY,
    DEPUTY,
    DISTRICT,
    FIRST,
    HEAD,
    PAPER,
    STANDING,
    UNITS,
    A,
    lines,
    member,
)
from tests.acts.typed_words import Typist
from tests.regulations.ward import PROVINCE, under
from tests.season.readers import Readers

OF_CLUSTER = {"season": "2024", "cluster": "C1"}


def test_a_unit_that_has_left_its_cluster_is_offered_no_disagreement(office):
    place = {**OF_CLUSTER, "unit": A, "kind": "RANKING"}
    askers = (member(A), place), (STANDING, place | {"on_behalf_of": A})
    assert all(allows(office.stand.ledger, by, "dispute.raise", at) for by, at in askers)
    office.put("cluster.leave", CITY, cluster="C1", unit=A, to_day="2024-11-30", document=PAPER)
    office.refused(NotAllowed, "dispute.raise", member(A), code="YK", reason="sai", **place)
    assert not any(allows(office.stand.ledger, by, "dispute.raise", at) for by, at in askers)


def test_a_unit_without_a_cluster_is_offered_no_self_score(office):
    office.put("unit.register", STANDING, code="MOI", name="Phường Mới", from_day=FIRST)
    place = office.of("MOI")

    def is_offered():
        offered = offers(office.stand.ledger, "n-MOI", place)
        return any("/scorecard.submit?" in offer.path for offer in offered)

    office.put("role.grant", ADMIN, from_day=FIRST, **dict(member("MOI")))
    office.refused(WrongStage, "scorecard.submit", member("MOI"), lines=lines(), **place)
    assert not is_offered()
    office.put("cluster.admit", CITY, cluster="C1", unit="MOI", from_day=FIRST, document=PAPER)
    assert is_offered()


def test_a_card_that_moved_with_its_unit_does_not_wait_in_the_old_cluster(office):
    office.submitted(A)
    assert allows(office.stand.ledger, HEAD, "cluster.open-reviews", OF_CLUSTER)
    other = {"from_day": date(2024, 12, 1), "document": PAPER}
    office.put("cluster.establish", CITY, code="C2", name="Hai", kind="CUM", council="HD", **other)
    office.put("cluster.leave", CITY, cluster="C1", unit=A, to_day="2024-11-30", document=PAPER)
    office.put("cluster.admit", CITY, cluster="C2", unit=A, **other)
    office.refused(WrongStage, "cluster.open-reviews", HEAD, **OF_CLUSTER)
    assert not allows(office.stand.ledger, HEAD, "cluster.open-reviews", OF_CLUSTER)


def test_a_confirmation_is_offered_while_a_change_waits_for_it(office):
    asked = office.stand.ledger, DEPUTY, "cluster.confirm-changes", OF_CLUSTER
    office.reviewing(A)
    assert not allows(*asked)
    cut = {"criterion": "I.3", "points": "70", "seen": "75", "reason": "thiếu"}
    office.put("scorecard.adjust", HEAD, documents=[PAPER], **cut, **office.of(A))
    assert allows(*asked)
    office.put("cluster.confirm-changes", DEPUTY, **OF_CLUSTER)
    assert not allows(*asked)


def test_a_bulk_act_for_some_units_goes_by_their_cards(office):
    office.reviewed(A)
    asked = office.stand.ledger, HEAD, "cluster.notify-results"
    assert allows(*asked, OF_CLUSTER | {"units": [A]})
    assert not allows(*asked, OF_CLUSTER | {"units": [HEAD.body]})


def test_a_form_lists_no_unit_that_left_before_its_season(office):
    office.put("cluster.leave", CITY, cluster="C1", unit=A, to_day="2024-12-31", document=PAPER)
    under(office.stand, PROVINCE, None)
    for season, is_listed in ("2024", True), ("2026", False):
        place = OF_CLUSTER | {"season": season}
        choices = Choices(office.stand.ledger, STANDING, ACTIONS["cluster.notify-results"], place)
        assert (A in choices.names("unit")) == is_listed


@pytest.mark.parametrize("act", ["event.object", "inquiry.answer"])
def test_the_start_page_of_a_void_unit_offers_no_form(office, act):
    put, readers = Typist(office), Readers(office.stand.ledger)
    put("scorecard.submit", STANDING, lines=lines(), notes=[], on_behalf_of=A, source=PAPER)
    put("inquiry.ask")
    assert f"/acts/{act}?" in readers.get(member(A).person, "/").text
    [registered] = office.stand.journal.history(f"unit/{A}")
    put("event.declare-error", STANDING, position=registered.position)
    page = readers.get(member(A).person, "/")
    assert (page.status_code, f"/acts/{act}?" in page.text) == (200, False)


def test_a_closed_season_is_offered_no_other_regulation(office):
    readers, link = Readers(office.stand.ledger), "/acts/season.adopt-regulation?"
    assert link in readers.get(STANDING.person, "/regulations").text
    Typist(office)("season.close")
    assert link not in readers.get(STANDING.person, "/regulations").text
    assert not allows(office.stand.ledger, STANDING, "season.close", {"season": "2024"})


@pytest.mark.parametrize("act", ["scorecard.submit", "cluster.submit-scores"])
def test_first_points_are_not_offered_without_criteria(office, act):
    ledger, place = office.stand.ledger, OF_CLUSTER | {"unit": A}
    assert is_open(ledger, act, place)
    [[issued]] = ledger.journal.below("criteria/").values()
    Typist(office)("event.declare-error", STANDING, position=issued.position)
    assert not is_open(ledger, act, place)


def test_an_absence_is_explained_by_the_head_or_the_absent_unit(office):
    put, place = Typist(office), {"season": "2024", "meeting": "HOP"}
    absent, *present = sorted({*UNITS, HEAD.body, DEPUTY.body}, key=lambda unit: unit != A)

    def offered():
        roles = HEAD, member(absent), member(HEAD.body)
        return [allows(office.stand.ledger, by, "meeting.explain-absence", place) for by in roles]

    put("meeting.propose", kind="MIDYEAR", cluster="C1", **place)
    assert offered() == [False, False, False]
    put("meeting.hold", kind="MIDYEAR", cluster="C1", chair=HEAD.body, present=present, **place)
    assert offered() == [True, True, False]


def test_the_complaint_of_a_person_is_withdrawn_by_no_unit_and_is_complex_once(office):
    put, ledger = Typist(office), office.stand.ledger
    office.agreed(A)
    office.granted(A)
    against = ledger.journal.history(f"award/2024/{A}")[-1].position
    put("complaint.receive", STANDING, code="KN", against=against)
    place = {"season": "2024", "complaint": "KN"}
    assert allows(ledger, STANDING, "complaint.withdraw", place)
    assert not allows(ledger, member(A), "complaint.withdraw", place)
    assert allows(ledger, CITY, "complaint.declare-complex", place)
    put("complaint.declare-complex", CITY)
    assert not allows(ledger, CITY, "complaint.declare-complex", place)


@pytest.mark.parametrize("act", ["meeting.propose", "meeting.arrange", "meeting.hold"])
def test_a_clerk_acts_on_a_clusters_meeting_only_for_its_head(office, act):
    put, place = Typist(office), {"season": "2024", "meeting": "HOP"}
    put("meeting.propose", kind="MIDYEAR", cluster="C1", **place)
    assert not allows(office.stand.ledger, STANDING, act, place)
    assert allows(office.stand.ledger, STANDING, act, place | {"on_behalf_of": HEAD.body})


def test_a_form_asks_before_it_takes_another_matter_than_its_address_names(office):
    put, place = Typist(office), {"season": "2024", "meeting": "HOP"}
    put("meeting.propose", kind="MIDYEAR", cluster="C1", **place)
    put("meeting.propose", STANDING, kind="COUNCIL", meeting="PHIEN")
    opened = choose_place(office.stand.ledger, STANDING, ACTIONS["meeting.arrange"], place)
    assert ([field.name for field in opened.fields_to_ask], opened.codes) == (
        ["meeting"],
        {"season": "2024"},
    )


def test_an_authority_returns_only_others_proposals_and_cancels_only_its_own_awards(office):
    def offered(act):
        return [by for by in (CITY, DISTRICT) if allows(office.stand.ledger, by, act, office.of(A))]

    office.agreed(A)
    Typist(office)("award.propose", DISTRICT)
    assert offered("award.return-proposal") == [CITY]
    office.granted(A)
    assert offered("award.cancel") == [CITY]
