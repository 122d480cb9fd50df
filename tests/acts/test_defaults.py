"""A request that leaves a field out is understood as its form would be."""

from datetime import date

import pytest

from ledger import public
from ledger.kernel.refusals import NotAllowed
from tests.acts.conftest import (
    ADMIN,
    HEAD,
    INSPECTORATE,
    OFFICE,
    PAPER,
    STANDING,
    A,
    actor,
)
from tests.acts.reprimanding import paper

DECEMBER = date(2024, 12, 30)
INSPECTION = {"code": "TT1", "body": "Thanh tra quận", "signs_of_violation": True}


def inspect(office, by=INSPECTORATE, **given):
    return office.put("conduct.open-inspection", by, **office.of(A), **INSPECTION | given)


def void(office, position):
    path, body = {"position": position}, {"reason": "ghi nhầm"}
    return public.put(office.stand.ledger, "event.declare-error", path, body, by=STANDING)


@pytest.mark.parametrize(
    "document", [PAPER | {"date": "2024-12-30"}, {"printed": "Quyết định số 7/QĐ ngày 30/12/2024"}]
)
def test_an_act_without_a_day_takes_that_of_its_document_and_says_so(office, document):
    receipt = inspect(office, document=document, command="k")
    assert [(event.on, event.dated) for event in receipt.events] == [(DECEMBER, True)]
    assert receipt.notices == (f"Ngày của việc là 30/12/2024, theo «{document['printed']}»",)
    assert inspect(office, document=document, command="k").events == receipt.events


def test_a_stated_day_wins_and_a_document_without_one_leaves_today(office):
    stated = inspect(office, on="2024-12-31", document=PAPER | {"date": DECEMBER})
    undated = inspect(office, code="TT2", document={"printed": "Quyết định ngày 01/01/2999"})
    assert (stated.events[0].on, stated.notices) == (date(2024, 12, 31), ())
    assert (undated.events[0].dated, undated.notices) == (None, ())


def test_a_refusal_says_where_its_day_came_from(office):
    new = actor("moi", "TTQ", "INSPECTORATE")
    office.put("role.grant", ADMIN, from_day="2024-12-01", **new.model_dump())
    with pytest.raises(NotAllowed, match="Ngày của việc là 30/11/2024, theo"):
        inspect(office, new, document=PAPER | {"date": "2024-11-30"})


def test_a_batch_dated_by_its_reprimands_does_not_count_as_sent_on_that_day(office):
    batch = {"season": "2024", "batch": "2024-11", "month": "2024-11", "documents": [paper()]}
    [event] = office.put("reprimand.forward", OFFICE, **batch).events
    assert (event.on, event.facts.assumed) == (date(2024, 11, 12), ("sent_on",))


def test_a_voiding_takes_what_depends_on_the_event_and_is_undone_whole(office):
    office.reviewing(A)
    change = {"criterion": "I.1", "points": "370", "seen": "380", "reason": "thiếu"}
    office.put("scorecard.adjust", HEAD, documents=[PAPER], **change, **office.of(A))
    steps = [event.position for event in office.card(A).past]
    voiding = void(office, steps[0])
    assert [event.facts.position for event in voiding.events] == steps
    void(office, voiding.events[0].position)
    assert [event.position for event in office.card(A).past] == steps


@pytest.mark.parametrize(
    ("act", "given"),
    [
        ("unit.dissolve", {"unit": A}),
        ("unit.reorganise", {"transfers": [{"predecessor": A, "successor": HEAD.body}]}),
    ],
)
def test_a_unit_that_ends_leaves_its_cluster(office, act, given):
    receipt = office.put(act, STANDING, to_day="2024-06-30", document=PAPER, **given)
    assert receipt.events[-1].topic == "cluster.member-left.v1"


def test_an_act_that_only_cites_an_older_document_says_that_it_is_dated_today(office):
    office.reviewing(A)
    change = {"criterion": "I.3", "points": "70", "seen": "75", "reason": "thiếu"}
    evidence = [{"printed": "Báo cáo số 4", "date": "2024-11-26"}]
    receipt = office.put("scorecard.adjust", HEAD, documents=evidence, **change, **office.of(A))
    assert receipt.events[0].on == office.stand.ledger.today()
    assert [notice for notice in receipt.notices if "hôm nay, vì «Báo cáo số 4»" in notice]
