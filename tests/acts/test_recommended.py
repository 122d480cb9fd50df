"""What a refusal recommends works: each is done here as its sentence says."""

from datetime import date

import pytest

from ledger.kernel.refusals import Refused
from tests.acts.conftest import (
    ADMIN,
    COUNCIL,
    FIRST,
    HEAD,
    HEAD_UNIT,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    member,
)

B = UNITS[3]
ADJUST = {"points": "70", "seen": "75", "reason": "rà soát", "documents": [PAPER]}


def test_a_head_is_made_by_making_the_person_a_member_of_the_unit(office):
    given = {"person": "n-moi", "body": HEAD_UNIT, "from_day": FIRST}
    answer = office.refused(Refused, "role.grant", ADMIN, role="HEAD", **given)
    assert "hãy giao vai trò Đơn vị thành viên" in answer.says
    office.put("role.grant", ADMIN, role="MEMBER", **given)


def test_a_line_that_the_unit_scores_is_adjusted(office):
    office.reviewing(A)
    answer = office.refused(
        Refused, "scorecard.score", HEAD, criterion="I.3", points="70", **office.of(A)
    )
    assert "muốn đổi thì điều chỉnh" in answer.says
    office.put("scorecard.adjust", HEAD, criterion="I.3", **ADJUST, **office.of(A))


@pytest.mark.parametrize("way", ["party-rating.revise", "party-rating.cancel"])
def test_an_official_rating_is_revised_or_cancelled(office, way):
    office.rated(A)
    given = {"season": "2024", "organisation": f"DB-{A}", "document": PAPER}
    again = {"rated_by": "Quận ủy", "status": "OFFICIAL", "as_of": "2024-11-30", "level": "GOOD"}
    answer = office.refused(
        Refused, "party-rating.record", PARTY, seen="EXCELLENT", **again, **given
    )
    assert "muốn đổi thì điều chỉnh hoặc hủy" in answer.says
    new = {"level": "GOOD", "seen": "EXCELLENT", "rated_by": "Quận ủy"}
    office.put(way, PARTY, reason="xét lại", **(new if way.endswith("revise") else {}), **given)


def test_a_leader_is_replaced_within_the_term(office):
    given = {"cluster": "C1", "unit": B, "role": "HEAD", "season": "2024"}
    answer = office.refused(
        Refused, "cluster.assign-leadership", COUNCIL, from_day="2024-07-01", **given
    )
    assert "«Thay cụm trưởng, cụm phó giữa nhiệm kỳ»" in answer.says
    office.put(
        "cluster.hand-over-leadership", COUNCIL, from_day="2024-07-01", reason="thay", **given
    )


def test_a_regulation_is_adopted_from_the_day_that_is_named(office):
    year = {"starts_on": date(2025, 1, 1), "ends_on": date(2025, 12, 31), "kind": "CALENDAR"}
    office.put("season.open", STANDING, code="2025", name="Năm 2025", council="HD", **year)
    given = {"season": "2025", "regulation": "sau-2025-07"}
    answer = office.refused(
        Refused, "season.adopt-regulation", STANDING, from_day="2025-01-01", **given
    )
    assert "hãy chọn ngày từ 01/07/2025" in answer.says
    office.put("season.adopt-regulation", STANDING, from_day="2025-07-01", **given)


def test_a_second_regulation_of_a_cluster_names_the_one_it_replaces(office):
    given = {"season": "2024", "cluster": "C1", "kind": "REGULATION", "document": PAPER}
    first = office.put("year.adopt-document", HEAD, **given).position
    answer = office.refused(Refused, "year.adopt-document", HEAD, **given)
    assert f"quy chế tại sự kiện số {first}" in answer.says
    office.put("year.adopt-document", HEAD, replaces=first, **given)


def test_a_settled_disagreement_is_opened_again(office):
    of = {"season": "2024", "dispute": "YK1"}
    office.put(
        "dispute.raise", member(A), season="2024", cluster="C1", code="YK1", kind="RANKING",
        reason="xếp sai",
    )  # fmt: skip
    office.put("dispute.settle", HEAD, outcome="giữ nguyên", **of)
    answer = office.refused(Refused, "dispute.settle", HEAD, outcome="đổi", **of)
    assert "cần thì mở lại" in answer.says
    office.put("dispute.reopen", HEAD, reason="có tài liệu mới", **of)
    office.put("dispute.settle", HEAD, outcome="đổi", **of)


def test_a_card_is_carried_once_the_succession_is_recorded(office):
    close = {"outcome": "CARRIED", "successor": B, "reason": "sáp nhập", **office.of(A)}
    office.submitted(A)
    answer = office.refused(Refused, "scorecard.close", STANDING, **close)
    assert "ghi nhận việc sáp nhập, chia tách trước" in answer.says
    office.put(
        "unit.dissolve", STANDING, unit=A, to_day="2024-12-31", successors=[B], document=PAPER
    )
    office.put("scorecard.close", STANDING, **close)
