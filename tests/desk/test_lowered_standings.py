"""The standings claim no award for a lowered unit that its place decides."""

import pytest

from tests.acts.conftest import COUNCIL, PAPER, STANDING, A


@pytest.mark.parametrize(
    ("rating", "says"),
    [
        ("EXCELLENT", "Bị hạ mức; được mức nào còn tùy số suất"),
        ("GOOD", "Hạ một mức, còn Giấy khen"),
    ],
)
def test_a_lowered_unit_is_told_its_award_only_if_it_can_fall_from_one_alone(
    office, at_desk, rating, says
):
    office.verified(A)
    office.rated(A, rating)
    office.put(
        "conduct.find-shortcoming", COUNCIL, code="HC1", kind="LIMITATION", document=PAPER,
        ground="để đơn thư kéo dài", **office.of(A),
    )  # fmt: skip
    page = at_desk(STANDING.person).read("/seasons/2024/clusters/C1/standings")
    assert says in page.main.one("table", class_="standings").text
