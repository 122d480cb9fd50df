"""On a ledger that has next to nothing, every form says what it lacks and who makes it."""

from datetime import date

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.custom_regulations import why_command_unavailable
from ledger.rulebook.regulation import regulation
from tests.acts import conftest as acts
from tests.acts.conftest import ADMIN, FIRST, PAPER, STANDING, founded
from tests.conftest import standing
from tests.desk.test_office_files import to
from tests.desk.test_recording import HTML, Read

OTHERS = (acts.COUNCIL, acts.CITY, acts.DISTRICT, acts.OFFICE, acts.INSPECTORATE, acts.PARTY)
WAYS_OUT = ("Hãy làm trước", "Cần người có quyền làm trước")
ON_ANY_EVENT = {"award.flag-review", "erasure.order", "event.object"}
"""No single act makes what these are about."""


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, template) as stand:
        yield stand


def begun(office, *, with_unit):
    """Record a season and a cluster without criteria; return who has a role."""
    put, people = office.put, [STANDING, *OTHERS]
    since = {"from_day": FIRST}

    def grant(who):
        put("role.grant", ADMIN, FIRST, person=who.person, body=who.body, role=who.role, **since)

    grant(STANDING)
    for code, kind in acts.BODIES[:5]:
        put("body.register", STANDING, FIRST, code=code, name=code, kind=kind, **since)
    for who in OTHERS:
        grant(who)
    put(
        "season.open", STANDING, FIRST, code="2024", name="Năm 2024", kind="CALENDAR",
        starts_on=FIRST, ends_on=date(2024, 12, 31), council="HD",
    )  # fmt: skip
    put(
        "season.adopt-regulation",
        STANDING,
        FIRST,
        season="2024",
        regulation="ha-dong-2024",
        **since,
    )
    put(
        "cluster.establish", acts.CITY, FIRST, code="C1", name="Cụm 1", kind="CUM", council="HD",
        document=PAPER, **since,
    )  # fmt: skip
    if not with_unit:
        return [*people, ADMIN]
    unit = {"cluster": "C1", "unit": acts.HEAD_UNIT, **since}
    put("unit.register", STANDING, FIRST, code=acts.HEAD_UNIT, name="Phường Một", **since)
    grant(acts.member(acts.HEAD_UNIT))
    put("cluster.admit", acts.CITY, FIRST, document=PAPER, **unit)
    put("cluster.assign-leadership", acts.COUNCIL, FIRST, role="HEAD", season="2024", **unit)
    return [acts.member(acts.HEAD_UNIT), acts.HEAD, *people, ADMIN]


def dead_ends(page, ways_out):
    """Yield what cannot be filled in on a page, and does not say what to do about it."""
    if page.response.status_code != 200:
        yield page.main.text
    for field in (*page.main.all("input"), *page.main.all("select")):
        if "disabled" in field.attributes:
            yield f"disabled: {field.attributes['name']}"
    for select in page.main.all("select"):
        offered = [option for option in select.all("option") if option.attributes["value"]]
        if not offered and select.text.strip() in {"", "Chọn…"}:
            yield f"empty: {select.attributes['name']}"
    if not any(way in page.main.text for way in ways_out):
        for says in (one.text for one in (*page.main.all("p"), *page.main.all("td"))):
            if "chưa có mục nào" in says or "Chưa có đơn vị nào" in says:
                yield says


@pytest.mark.parametrize("with_unit", [False, True])
@pytest.mark.resting
def test_no_form_has_a_required_field_that_is_empty_and_silent(stand, at_desk, with_unit):
    left = {
        act: one for act, one in ACTIONS.items() if not why_command_unavailable(regulation(), act)
    }
    place = f"season=2024&cluster=C1&unit={acts.HEAD_UNIT}&group=CHUNG"
    found = {}
    for who in begun(founded(stand), with_unit=with_unit):
        client = at_desk(who.person).client
        for act in [act for act, one in left.items() if any(r.role is who.role for r in one.may)]:
            path = f"/desk/{who.body}:{who.role.value}/acts/{left.pop(act).name}?{place}"
            ways_out = (*WAYS_OUT, "đã có trong sổ") if act in ON_ANY_EVENT else WAYS_OUT
            found[act] = [*dead_ends(Read(client.get(path, headers=HTML)), ways_out)]
    assert len(found) > 100
    assert {act: ends for act, ends in found.items() if ends} == {}


def test_the_sheets_for_scores_say_that_there_are_no_criteria_yet(stand, at_desk):
    begun(founded(stand), with_unit=True)
    head, unit = at_desk(acts.HEAD.person), acts.HEAD_UNIT
    own = head.read(f"/desk/{unit}:MEMBER/acts/scorecard.submit?season=2024&unit={unit}")
    assert "Chưa có tiêu chí nào. Cần người có quyền làm trước" in own.main.text
    review = head.read(f"/desk/{unit}:HEAD/acts/cluster.adjust?season=2024&cluster=C1")
    assert "Chưa có tiêu chí nào. Hãy làm trước" in review.main.text
    assert "Kiểm tra và ban hành" in head.read(to(review, "Ban hành bộ tiêu chí")).main.text
