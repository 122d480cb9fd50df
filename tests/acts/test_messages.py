"""Refusals that lead on: the field that is wrong, what may be entered instead, and no riddle."""

import pytest
from pydantic import ValidationError

from ledger.acts.act import ACTIONS
from ledger.kernel.json_input import PATTERNS, in_vietnamese
from ledger.kernel.refusals import Refused
from tests.acts.conftest import (
    DEPUTY_UNIT,
    FIRST,
    HEAD,
    PAPER,
    STANDING,
    A,
    lines,
    member,
)
from tests.aggregates import test_cluster as cluster
from tests.aggregates import test_criteria as criteria

C1 = {"season": "2024", "cluster": "C1"}
MISSING = "không-có"


def places(answer):
    return ["/".join(map(str, error.path)) for error in answer.errors]


@pytest.mark.parametrize(
    ("act", "by", "given", "field"),
    [
        (
            "season.open", STANDING,
            {"code": "2025", "name": "Năm 2025", "kind": "CALENDAR", "council": "HD",
             "starts_on": "2025-01-01", "ends_on": "2024-12-31"},
            "ends_on",
        ),
        (
            "award.publish", STANDING,
            {"season": "2024", "unit": A, "level": "CITY_FLAG", "document": PAPER,
             "first_day": "2024-12-10", "last_day": "2024-12-09"},
            "last_day",
        ),
        (
            "criteria.clone", HEAD,
            {**C1, "group": "G2", "from_season": "2019"},
            "from_season",
        ),
        (
            "criteria.clone", HEAD,
            {**C1, "group": "G2", "from_season": "2024", "from_group": "CHUNG", "from_version": 9},
            "from_version",
        ),
        ("criteria.report", HEAD, {**C1, "group": "G9", "to": ["COUNCIL"]}, "group"),
        (
            "scorecard.apply-reprimand", HEAD,
            {"season": "2024", "unit": A, "batch": "T3B", "document": "PB-2", "criterion": "I.3",
             "points": "70", "seen": "75"},
            "batch",
        ),
    ],
    ids=lambda given: given if isinstance(given, str) else "",
)  # fmt: skip
def test_the_field_that_is_wrong_is_named(office, act, by, given, field):
    office.reviewing(A)
    answer = office.refused(Refused, act, by, **given)
    assert field in places(answer), (places(answer), answer.says)


def test_a_batch_that_was_never_forwarded_is_said_not_to_be_there(office):
    office.reviewing(A)
    answer = office.refused(
        Refused, "scorecard.apply-reprimand", HEAD, batch="T3B", document="PB-2", criterion="I.3",
        points="70", seen="75", **office.of(A),
    )  # fmt: skip
    assert "không có đợt văn bản T3B" in answer.says


def test_the_acts_that_may_be_delegated_are_named_so_that_they_can_be_entered(office):
    delegate = {
        "cluster": "C1", "deputy": DEPUTY_UNIT, "scope": "điều hành", "from_day": "2024-06-01",
        "to_day": "2024-06-30", "document": PAPER, "season": "2024",
    }  # fmt: skip
    answer = office.refused(Refused, "cluster.delegate", HEAD, acts=["season.close"], **delegate)
    assert "«Suy tôn» (award.nominate)" in answer.says
    name = ACTIONS["award.nominate"].says
    for given in ("award.nominate", name, f"«{name}»"):
        body = ACTIONS["cluster.delegate"].body.model_validate(
            {"acts": [given], **{k: v for k, v in delegate.items() if k != "cluster"}}
        )
        assert body.acts == ("award.nominate",)


def test_the_duties_are_named_so_that_one_can_be_entered(office):
    remind = {"units": [A], **C1}
    answer = office.refused(Refused, "year.remind", STANDING, duty="MODEL", **remind)
    assert "MODELS (" in answer.says
    answer = office.refused(Refused, "year.remind", STANDING, duty="MODELS/PX99", **remind)
    assert f"MODELS/{A} (" in answer.says
    office.put("year.remind", STANDING, duty=f"MODELS/{A}", **remind)


def test_whose_stead_an_act_can_be_put_in_is_told_with_the_code(office):
    admit = {"cluster": "C1", "unit": A, "from_day": FIRST, "document": PAPER}
    for told in ({}, {"on_behalf_of": "CITY"}):
        answer = office.refused(Refused, "cluster.admit", STANDING, **told, **admit)
        assert answer.field == "on_behalf_of"
        assert "chọn một: TP (TP)" in answer.says


@pytest.mark.parametrize("act", ["scorecard.adjust", "cluster.adjust"])
def test_the_figure_to_be_seen_is_told_where_it_was_left_out(office, act):
    office.reviewing(A)
    line = {"criterion": "I.3", "points": "70", "reason": "rà soát", "documents": [PAPER]}
    given = {**line, **office.of(A)}
    if act == "cluster.adjust":
        given = {"lines": [{"unit": A, **line}], **C1}
    answer = office.refused(Refused, act, HEAD, **given)
    assert "phải ghi điểm đã xem của tiêu chí I.3; điểm đang có là 75,00" in answer.says


def said(act: str, **given: object) -> str:
    with pytest.raises(ValidationError) as refusal:
        ACTIONS[act].body.model_validate(given)
    return "; ".join(in_vietnamese(e) for e in refusal.value.errors())


def test_choices_and_patterns_are_told_in_vietnamese():
    assert "REPRIMAND (khiển trách), WARNING (cảnh cáo)" in said(
        "conduct.record-discipline", form="X"
    )
    assert "WARD (UBND phường, xã), OFFICE (phòng, ban chuyên môn)" in said(
        "unit.register", kind="X"
    )
    assert "như 2024-11" in said("reprimand.forward", month="11/2024")


@pytest.mark.parametrize("action", ACTIONS.values(), ids=lambda a: a.name)
def test_every_pattern_of_an_act_has_words(action):
    def patterns(schema: object) -> set[str]:
        if isinstance(schema, dict):
            own = {schema["pattern"]} if isinstance(schema.get("pattern"), str) else set()
            return own.union(*map(patterns, schema.values()))
        return set().union(*map(patterns, schema)) if isinstance(schema, list) else set()

    judged = {
        r"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$",
        r"^-?\d{1,4}(\.\d{1,2})?$",
        r"^-?\d{1,15}(\.\d{1,6})?$",
    }
    assert patterns(action.body.model_json_schema()) <= {*PATTERNS, *judged}


def test_a_decimal_comma_is_taken_where_it_can_mean_nothing_else(office):
    office.put("scorecard.submit", member(A), lines=lines(I_1="380,5"), **office.of(A))
    assert str(office.card(A).own["I.1"]) == "380.50"


def test_what_a_decision_calls_by_another_word_is_told_by_the_field_of_the_act():
    with pytest.raises(Refused) as version:
        criteria.table(criteria.ISSUED).state.report(["COUNCIL"], version=9)
    assert version.value.field == "version"
    with pytest.raises(Refused) as head:
        cluster.cluster(*cluster.LED).state.delegate(
            "PX03", "PX02", scope="x", from_day=FIRST, to_day=FIRST, document=None
        )
    assert head.value.field == "from_day"
