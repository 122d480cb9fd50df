"""Who is to come to a meeting, and what it treats, as the guidance says it."""

import pytest

from ledger.rulebook.meeting_requirements import (
    AGENDA_CLAUSES,
    DELEGATE_CLAUSES,
    OBSERVER_CLAUSES,
    missing_agenda_items,
    missing_delegates,
    observer_clause,
)
from ledger.rulebook.regulation import regulation

BOTH = ("LEADER", "SECTION")


@pytest.mark.clause("A.II.3.1.c-2", "A.II.3.3.c-2")
@pytest.mark.parametrize("meeting", ["SIGNING", "YEAREND"])
@pytest.mark.parametrize(
    ("came", "expected"),
    [
        (["LEADER", "SECTION"], ()),
        (["SECTION", "LEADER", "OTHER"], ()),
        (["LEADER"], ("SECTION",)),
        (["SECTION"], ("LEADER",)),
        (["OTHER"], BOTH),
    ],
)
def test_leaders_and_the_section_of_every_unit_come_to_signing_and_year_end(
    meeting, came, expected
):
    for unit in ("PX01", "PX02"):
        assert missing_delegates(meeting, unit, came, head="PX02", host=None) == expected


@pytest.mark.clause("A.II.3.2.c-2")
@pytest.mark.parametrize(
    ("unit", "came", "expected"),
    [
        ("PX01", ["SECTION"], ()),
        ("PX01", ["LEADER"], ("SECTION",)),
        ("PX02", ["SECTION"], ("LEADER",)),
        ("PX02", ["LEADER", "SECTION"], ()),
        ("PX03", ["SECTION"], ("LEADER",)),
        ("PX03", ["OTHER"], BOTH),
    ],
)
def test_leaders_of_the_head_and_the_host_only_come_to_the_mid_year(unit, came, expected):
    assert missing_delegates("MIDYEAR", unit, came, head="PX02", host="PX03") == expected


@pytest.mark.clause("B.II.4")
def test_the_section_of_every_member_comes_to_the_preparatory_meeting_the_head_as_it_likes():
    assert missing_delegates("PREPARATORY", "PX01", ["SECTION"], head="PX02", host=None) == ()
    assert missing_delegates("PREPARATORY", "PX01", ["LEADER"], head="PX02", host=None) == (
        "SECTION",
    )
    assert missing_delegates("PREPARATORY", "PX02", ["LEADER"], head="PX02", host=None) == ()


def test_nobody_is_asked_for_where_the_guidance_says_nothing():
    assert missing_delegates("THEMATIC", "PX02", ["OTHER"], head="PX02", host="PX02") == ()


@pytest.mark.clause("A.II.3.1.c-1", "A.II.3.2.c-1", "A.II.3.3.c-1")
def test_the_councils_member_comes_to_the_three_conferences():
    assert observer_clause("SIGNING") == "A.II.3.1.c-1"
    assert observer_clause("MIDYEAR") == "A.II.3.2.c-1"
    assert observer_clause("YEAREND") == "A.II.3.3.c-1"
    assert observer_clause("PREPARATORY") is None


@pytest.mark.clause("A.II.3.1.b", "A.II.3.2.b", "A.II.3.3.b")
def test_a_conference_has_its_items_and_other_meetings_have_none():
    assert missing_agenda_items("SIGNING", ["PLEDGE_SIGNED", "REGULATION_ADOPTED", "OTHER"]) == (
        "MOVEMENT_LAUNCHED",
        "PROGRAMME_ROLLED_OUT",
        "MEASURES_AGREED",
    )
    assert missing_agenda_items("MIDYEAR", []) == (
        "HALF_YEAR_REVIEWED",
        "PLEDGE_REVIEWED",
        "EXPERIENCE_SHARED",
        "MODELS_PRAISED",
        "SECOND_HALF_PLANNED",
    )
    done = ["LEADERSHIP_INTRODUCED", "YEAR_ASSESSED", "AWARDS_DELIBERATED"]
    assert missing_agenda_items("YEAREND", done) == ()
    assert missing_agenda_items("PREPARATORY", []) == ()


def test_every_clause_named_here_is_the_regulations():
    for clause in (
        *DELEGATE_CLAUSES.values(),
        *OBSERVER_CLAUSES.values(),
        *AGENDA_CLAUSES.values(),
    ):
        assert regulation().clause(clause)
