"""The board of each role, on the story of the demo."""

from datetime import date

import pytest

from ledger.kernel.actors import Actor, Role
from ledger.questions.scoring.awaited_scores import cards_in, stages_in
from ledger.questions.working_year.board import COMMAND_FOR_DUTY, board
from ledger.questions.working_year.calendar import calendar, clusters_of
from tests.demo.test_seeding import demo  # noqa: F401 — the fixture
from tests.questions.calendars import calendars

pytestmark = pytest.mark.slow

DECEMBER = date(2024, 12, 13)


def of(demo, who, on=DECEMBER):  # noqa: F811
    body, role = who.split(":")
    by = Actor(person="p-x", body=body, role=Role(role))
    return board(demo.ledger, "2024", by, valid_on=on)


def test_the_standing_body_sees_whom_to_remind_of_what_and_for_each_cluster_once(demo):  # noqa: F811
    seen = of(demo, "PNV:STANDING_BODY")
    late = {
        (duty.name, duty.unit)
        for calendar in calendars(demo.ledger, "2024", valid_on=DECEMBER)
        for duty in calendar.duties
        if duty.state == "MISSING" and duty.owed_by.role != "STANDING_BODY"
    }
    assert {(row.name, unit) for row in seen.others for unit in row.units or (None,)} == late
    assert len({(row.name, row.due, row.cluster) for row in seen.others}) == len(seen.others)
    assert [row.days for row in seen.others] == sorted((r.days for r in seen.others), reverse=True)


def test_a_head_sees_what_is_due_before_the_conference_and_who_of_the_cluster_is_late(demo):  # noqa: F811
    seen = of(demo, "PC:HEAD", date(2024, 12, 6))
    assert "Thông báo kết quả rà soát tới đơn vị thành viên" in {row.name for row in seen.own}
    assert {row.cluster for row in seen.own} == {"CUM-06"}
    assert {row.cluster for row in seen.others} <= {"CUM-06", None}
    assert of(demo, "PB:DEPUTY", date(2024, 12, 6)).own == seen.own


def test_from_november_a_head_is_reminded_to_name_the_day_of_the_conference(demo):  # noqa: F811
    head = {day: of(demo, "PC:HEAD", date(2024, *day)) for day in ((10, 31), (11, 1), (12, 26))}
    last = date(2024, 12, 30)
    assert [[(one.cluster, one.latest) for one in seen.unnamed] for seen in head.values()] == [
        [],
        [("CUM-06", last)],
        [],
    ]
    assert "YEAREND" not in {row.urges for row in head[11, 1].own}  # it is no duty
    assert of(demo, "PG:MEMBER").unnamed == ()


def test_until_then_the_days_before_the_conference_are_the_latest_possible(demo):  # noqa: F811
    open_year, named = (
        calendar(demo.ledger, "2024", "CUM-06", valid_on=date(2024, 12, day)) for day in (13, 26)
    )
    due = {duty.duty: duty.due for duty in open_year.duties}
    assert open_year.conference_latest == date(2024, 12, 30)
    assert {duty for duty in open_year.at_latest if "/" not in duty} == {
        "NOTICE_COUNCIL", "PREPARATORY", "AGREED_REPORT", "NEXT_HEAD", "NEXT_DEPUTY",
    }  # fmt: skip
    assert (due["NOTICE_COUNCIL"], due["PREPARATORY"]) == (date(2024, 12, 25), date(2024, 12, 29))
    assert (named.conference_latest, named.at_latest) == (None, ())
    soon = {row.urges: row.at_latest for row in of(demo, "PC:HEAD").own}
    assert soon["PREPARATORY"]
    assert not soon["YEAREND"]


def test_a_unit_sees_its_own_duties_only(demo):  # noqa: F811
    seen = of(demo, "PG:MEMBER")
    assert {row.units for row in seen.own} == {("PG",)}
    assert seen.others == ()


def test_every_duty_of_the_year_has_the_act_that_meets_it(demo):  # noqa: F811
    names = {
        duty.duty.partition("/")[0]
        for calendar in calendars(demo.ledger, "2024", valid_on=DECEMBER)
        for duty in calendar.duties
    }
    assert {
        n
        for n in names
        if n not in COMMAND_FOR_DUTY and n.partition("_")[0] not in COMMAND_FOR_DUTY
    } == set()


@pytest.mark.parametrize("on", [DECEMBER, None])
def test_duties_read_without_single_lines_are_those_of_the_whole_year(demo, on):  # noqa: F811
    clusters = clusters_of(demo.ledger, "2024")
    assert len(clusters) > 1
    whole = [calendar(demo.ledger, "2024", cluster, valid_on=on) for cluster in clusters]
    assert calendars(demo.ledger, "2024", valid_on=on) == whole


def test_the_stages_of_a_cluster_are_those_of_its_cards(demo):  # noqa: F811
    seen = set()
    for cluster in clusters_of(demo.ledger, "2024"):
        stages = [(card.code(2), card.stage) for card in cards_in(demo.ledger, "2024", cluster)]
        assert [*stages_in(demo.ledger.reckoning(), "2024", cluster).items()] == stages
        seen |= {stage for _, stage in stages}
    assert len(seen) > 1
