"""The verifier of bundles and the ledger judge alike under regulations that offices issue."""

import tomllib
from decimal import Decimal

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ledger.audit.evidence.awards import ReplayedCase, ranking_caveats, verdicts
from ledger.rulebook import case as own
from ledger.rulebook.eligibility import assess_each
from ledger.rulebook.regulation import DISCIPLINES, PARTY_LEVELS, from_text
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD

EVERY_RULE = """
id = "du-loai"
title = "Quy định có đủ loại điều kiện"
valid_from = 2026-01-01
clauses = [{ id = "1" }]
scale = { clause = "1", total = "100.00" }
downgrade = { clause = "1", steps = 1 }
grades = [
  { clause = "1", code = "XS", name = "Xuất sắc", threshold = "95.00", no_zero = true },
  { clause = "1", code = "TOT", name = "Tốt", threshold_percent = 85 },
  { clause = "1", code = "DAT", name = "Đạt" },
]
awards = [
  { clause = "1", code = "CO", name = "Cờ", by_place = true, places = 1, needs = ["XS", "TT"], party_least = "GOOD" },
  { clause = "1", code = "TT", name = "Tập thể xuất sắc", beside = true, threshold = "90.00" },
  { clause = "1", code = "BK", name = "Bằng khen", by_place = true, places = 2, needs = ["TOT"] },
  { clause = "1", code = "GK", name = "Giấy khen", lowered_only = true },
]
party_levels = [
  { clause = "1", code = "COMPLETED", name = "Hoàn thành", ceiling = "BK" },
  { clause = "1", code = "NOT_COMPLETED", name = "Không hoàn thành", excludes = true },
]
shortcomings = [
  { clause = "1", code = "LIMITATION", name = "hạn chế" },
  { clause = "1", code = "PUBLIC_INDIGNATION", name = "bức xúc", ceiling = "GK" },
]
discipline_forms = [
  { clause = "1", code = "REPRIMAND", name = "khiển trách", who = "CHIEFS", ceiling = "TOT" },
  { clause = "1", code = "DEMOTION", name = "giáng chức", ceiling = "DAT" },
  { clause = "1", code = "FORCED_RESIGNATION", name = "thôi việc", who = "ANYONE", excludes = true },
]
conditions = [
  { clause = "1", code = "KHONG-CHAM", name = "không tự chấm", fact = "NO_SELF_SCORE", excludes = true },
  { clause = "1", code = "MOI", name = "mới thành lập", ceiling = "BK" },
  { clause = "1", code = "MUON", name = "báo cáo muộn", steps = 2 },
]
[prosecution]
clause = "1"
stages = { PROSECUTED = "truy tố" }
outcomes = {}
lifted_by = ["ACQUITTED"]
ceiling = "DAT"
[paper]
"""
EVERY_RULE += PROVINCE.partition("\n[paper]")[2].partition("\n[")[0]
TEXTS = (WARD, PROVINCE, SCHOOLS, EVERY_RULE)
TABLES = [tomllib.loads(text) for text in TEXTS]


def seldom(**fields):
    """At most one ground, and mostly none, so that many cases come to an award."""
    return st.one_of(st.just([]), st.lists(st.fixed_dictionaries(fields), max_size=1))


def grounds(drawn):
    return {
        str(n): {"counts": True, **{name: v for name, v in one.items() if v is not None}}
        for n, one in enumerate(drawn)
    }


@pytest.mark.parametrize("other", range(3), ids=["ward", "province", "schools"])
@settings(max_examples=200)
@given(data=st.data())
@pytest.mark.resting
def test_two_programs_give_one_answer(other, data):
    which = data.draw(st.sampled_from([other, TEXTS.index(EVERY_RULE)]))
    rules, draw = from_text(TEXTS[which]), data.draw
    scale = Decimal(draw(st.sampled_from([100, 120, 1000])))
    share = draw(st.sampled_from([100, 95, 93, 90, 85, 80, 70, 10, None]))
    points = share and scale * share / 100 - Decimal(draw(st.sampled_from(["0.00", "0.01"])))
    rating = draw(st.sampled_from([*PARTY_LEVELS, None]))
    zero, unsent = draw(st.booleans()), points is None and draw(st.booleans())
    grade = draw(st.none() | st.sampled_from([None, *rules.grade_rank]))
    answers = {c.code: draw(st.sampled_from([False, False, True, None])) for c in rules.conditions}
    confirmed = {code: applies for code, applies in answers.items() if applies is not None}
    shortcomings = draw(seldom(kind=st.sampled_from(["LIMITATION", "PUBLIC_INDIGNATION"])))
    inspections = draw(seldom(signs_of_violation=st.booleans(), status=st.just("OPEN")))
    posts, forms = st.sampled_from([None, "CHIEF", "OTHER"]), st.sampled_from([*DISCIPLINES])
    disciplines = draw(seldom(leader=st.booleans(), form=forms, post=posts))
    stages = st.sampled_from(["INVESTIGATION", "PROSECUTED"])
    cases = draw(seldom(stage=stages, ended=st.sampled_from([None, "ACQUITTED", "CONVICTED"])))
    facts = own.Facts(
        "", points, rating, scale=scale, zero=zero, no_self_score=unsent, grade=grade,
        confirmed=tuple(own.Confirmation(*answer) for answer in confirmed.items()),
        must_confirm=True,
        shortcomings=tuple(own.Shortcoming(**one) for one in shortcomings),
        inspections=tuple(own.Inspection(**one) for one in inspections),
        prosecutions=tuple(own.ProsecutionCase(**one) for one in cases),
        disciplines=tuple(
            own.Discipline(d["leader"], d["form"], chief=d["post"] and d["post"] == "CHIEF")
            for d in disciplines
        ),
    )  # fmt: skip
    replayed = ReplayedCase(
        points, rating, scale=scale, zero=zero, no_self_score=unsent, grade=grade,
        confirmed=confirmed, shortcomings=grounds(shortcomings), inspections=grounds(inspections),
        prosecutions=grounds(cases), disciplines=grounds(disciplines),
    )  # fmt: skip
    assert verdicts(replayed, TABLES[which], issued=True) == {
        requested: {
            name: said
            for name in ("headline", "award", "merit")
            if (said := getattr(verdict, name))
        }
        for requested, verdict in assess_each(facts, rules, rules.requestable)
    }


def test_the_verifier_says_that_one_units_bundle_proves_no_place():
    flag, merit = ranking_caveats(TABLES[-1])
    assert flag.startswith("«Cờ» xét theo thứ hạng")
    assert merit.startswith("«Bằng khen»")
    assert merit.endswith("không chứng minh thứ hạng hay còn suất")
