"""What was registered under a wrong name or day: declared an error, and registered again."""

from datetime import date

import pytest

from ledger.kernel.actors import Role
from ledger.kernel.refusals import Conflict, NotAllowed, Refused, Unknown
from ledger.questions.organising.directory import names_over_time
from ledger.questions.scoring.reprimands import reprimands
from tests.acts.conftest import (
    ADMIN,
    CITY,
    FIRST,
    PAPER,
    PARTY,
    STANDING,
    UNITS,
    A,
    member,
)

SEASON = {"starts_on": "2028-01-01", "ends_on": "2028-12-31", "kind": "CALENDAR", "council": "HD"}
OPINION = {"season": "2024", "cluster": "C1", "kind": "CRITERION", "criterion": "I.1"}
BEGUN = {
    "unit.register": (STANDING, {"code": "PX08", "from_day": FIRST}),
    "body.register": (STANDING, {"code": "BTG", "kind": "OTHER", "from_day": FIRST}),
    "cluster.establish": (
        CITY, {"code": "C9", "kind": "CUM", "council": "HD", "from_day": FIRST, "document": PAPER},
    ),
    "council.establish": (STANDING, {"code": "HD2", "level": "COMMUNE", "from_day": FIRST}),
    "party-organisation.register": (
        STANDING, {"code": "DB9", "managed_by": "QU", "from_day": FIRST},
    ),
    "season.open": (STANDING, {"code": "2028", **SEASON}),
}  # fmt: skip


@pytest.mark.parametrize("act", BEGUN)
def test_a_misspelt_name_is_put_right_under_the_same_code(office, act):
    by, given = BEGUN[act]
    wrong = office.put(act, by, FIRST, name="Phờng Mẫu", **given).position
    office.refused(Conflict, act, by, on=FIRST, name="Phường Mẫu", **given)
    declared = office.put("event.declare-error", by, position=wrong, reason="sai tên").position
    again = office.put(act, by, FIRST, name="Phường Mẫu", **given).position
    office.refused(Conflict, act, by, on=FIRST, name="Phường Mẫu", **given)
    answer = office.refused(
        Refused, "event.declare-error", by, position=declared, reason="tên cũ đúng"
    )
    assert f"đã ghi lại ở sự kiện số {again}" in answer.says


@pytest.mark.parametrize("act", ["unit.register", "body.register", "cluster.establish"])
def test_a_name_put_right_keeps_the_names_given_since(office, act):
    """What was renamed since keeps its new name, though its first name is entered again."""
    by, given = BEGUN[act]
    kind, code = act.partition(".")[0], given["code"]
    wrong = office.put(act, by, FIRST, name="Phờng Mẫu", **given).position
    office.put(
        f"{kind}.rename", by, date(2024, 6, 1), name="Phường Mới", from_day=date(2024, 6, 1),
        document=PAPER, **{kind: code},
    )  # fmt: skip
    office.put("event.declare-error", by, position=wrong, reason="sai tên")
    office.put(act, by, FIRST, name="Phường Mẫu", **given)
    names = names_over_time(office.stand.ledger, None, None)
    assert names.on(code, date(2024, 5, 31)) == "Phường Mẫu"
    assert names.on(code, date(2024, 6, 1)) == names[code] == "Phường Mới"


def test_a_season_opened_by_error_is_none(office):
    by, given = BEGUN["season.open"]
    opened = office.put("season.open", by, FIRST, name="Năm 2028", **given).position
    office.put("event.declare-error", by, position=opened, reason="nhầm năm")
    with pytest.raises(Unknown, match="việc mở năm này đã được tuyên bố ghi nhầm"):
        reprimands(office.stand.ledger, "2028")


@pytest.mark.clause("A.I.3")
def test_a_disagreement_raised_by_error_is_raised_again_under_its_code(office):
    wrong = office.put("dispute.raise", member(A), code="YK1", reason="nhầm", **OPINION).position
    office.put("event.declare-error", member(A), position=wrong, reason="nhầm")
    office.put("dispute.raise", member(A), code="YK1", reason="không nhất trí", **OPINION)


@pytest.mark.parametrize(
    ("act", "by", "named"),
    [
        ("unit.rename", STANDING, {"unit": A}),
        ("body.rename", STANDING, {"body": "BTC"}),
        ("cluster.rename", CITY, {"cluster": "C1"}),
    ],
)
def test_who_renames_from_the_first_day_is_told_how_a_misspelt_name_is_put_right(
    office, act, by, named
):
    answer = office.refused(
        Refused, act, by, name="Tên đúng", from_day=FIRST, document=PAPER, **named
    )
    [(kind, code)] = named.items()
    given = office.stand.journal.history(f"{kind}/{code}")[0].position
    assert f"ghi sai ngay từ đầu thì «Sửa tên viết sai» ở sự kiện số {given}" in answer.says


def test_in_an_office_that_was_no_office_nobody_acts(office):
    journal = office.stand.journal
    begun = journal.histories(["body/BTC"])["body/BTC"][0].position
    office.put("event.declare-error", STANDING, position=begun, reason="ghi nhầm")
    role = {"person": "q-77", "role": Role.PARTY_ORG_COMMITTEE, "from_day": FIRST}
    answer = office.refused(Refused, "role.grant", ADMIN, body="BTC", **role)
    assert "không có đơn vị, cơ quan BTC" in answer.says
    rating = {
        "season": "2024", "organisation": f"DB-{A}", "rated_by": "Quận ủy", "level": "GOOD",
        "as_of": date(2024, 11, 30), "status": "OFFICIAL", "document": PAPER,
    }  # fmt: skip
    told = office.refused(NotAllowed, "party-rating.record", PARTY, **rating)
    assert "không có cơ quan BTC" in told.says
    office.put(
        "body.register", STANDING, code="BTC", name="Ban Tổ chức", kind="PARTY_ORG_COMMITTEE",
        from_day=FIRST,
    )  # fmt: skip
    office.put("party-rating.record", PARTY, **rating)


def test_nobody_acts_for_a_unit_that_was_no_unit(office):
    begun = office.stand.journal.histories([f"unit/{UNITS[4]}"])[f"unit/{UNITS[4]}"][0].position
    office.put("event.declare-error", STANDING, position=begun, reason="ghi nhầm")
    office.refused(NotAllowed, "dispute.raise", member(UNITS[4]), code="YK1", reason="x", **OPINION)


def test_the_refusal_names_no_administrator_where_none_may(office):
    at = office.put("council.establish", STANDING, **BEGUN["council.establish"][1], name="HĐ 2")
    answer = office.refused(NotAllowed, "event.declare-error", PARTY, position=at.position)
    assert "Quản trị" not in answer.says
