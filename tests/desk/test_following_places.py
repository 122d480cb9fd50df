"""An office that does what its list of work asks gets no signal, finding or warning for it."""

from datetime import date

import pytest
from starlette.testclient import TestClient

from ledger.accounts import sessions
from ledger.exports.documents.kinds import PaperKind
from ledger.inspection.signals.query import signals
from ledger.questions.awarding.award_register import award_register
from ledger.questions.working_year.dossier import cluster_dossier
from ledger.questions.working_year.findings import findings
from ledger.questions.working_year.turns import turns
from tests.acts.conftest import CITY, COUNCIL, DISTRICT, HEAD, HEAD_UNIT, OFFICE, PARTY, STANDING, A
from tests.desk.matters import (
    FLAG,
    MERIT,
    YEAR,
    B,
    C,
    Case,
    D,
    on_paper,
    prosecute,
    report,
    uphold,
)
from tests.desk.test_lost_places import (  # noqa: F401 — a fixture
    SIGNED,
    WHY,
    asked,
    cancel,
    determine,
    go_on_to,
    lost,
    office,
    presets,
)
from tests.pages.clerk import Clerk

# ruff: noqa: F811 — the imported fixture
pytestmark = pytest.mark.slow


def nominate_as_clerk(office, unit, level):
    given = {"unit": unit, "level": level, "meeting": "TK", "on_behalf_of": HEAD_UNIT}
    office.put("award.nominate", STANDING, **given, **SIGNED)


def strong_overrides(office):
    """Return the signals that say so of the last act."""
    ledger = office.stand.ledger
    overrides = (s for s in signals(ledger, "2024").signals if s.signal == "OVERRIDE")
    return [s.says for s in overrides if ledger.journal.head()[0] in s.positions]


def not_nominated(office):
    """Return the units with that breach; the register and the findings must agree."""
    ledger = office.stand.ledger
    rows = award_register(ledger, "2024").awards
    units = {r.unit for r in rows if "NOT_NOMINATED" in {c.code for c in r.contradictions}}
    found = findings(cluster_dossier(ledger.reckoning(), "2024", "C1", ledger.today()))
    assert units == {f.unit for f in found if f.code == "NOT_NOMINATED" and not f.cured_on}
    return units


def lower_rating(office):
    given = {"organisation": f"DB-{A}", "level": "GOOD", "seen": "EXCELLENT", "rated_by": "Quận ủy"}
    return office.put("party-rating.revise", PARTY, **given, **WHY, **SIGNED)


def test_a_clerks_nomination_for_a_cancelled_grants_place_is_no_signal_and_no_breach(office):
    go_on_to(office, "GRANTED")
    prosecute(office)
    cancel(office, A)
    assert B in asked(office, HEAD, "award.nominate")
    nominate_as_clerk(office, B, FLAG)
    assert not strong_overrides(office)
    assert not not_nominated(office)


def test_a_clerks_nomination_that_follows_no_place_is_a_strong_signal(office):
    go_on_to(office, "GRANTED")
    nominate_as_clerk(office, B, FLAG)
    assert strong_overrides(office)


def test_a_proposal_loses_its_nomination_only_to_a_lower_one(office):
    go_on_to(office, "PROPOSED")
    nominate_as_clerk(office, B, FLAG)
    nominate_as_clerk(office, A, MERIT)
    assert not_nominated(office) == {A}


def test_a_proposal_that_no_longer_qualifies_is_reviewed_and_its_place_nominated_anew(office):
    go_on_to(office, "PROPOSED")
    office.put("award.propose", DISTRICT, unit=A, level=FLAG, **SIGNED)
    revised = lower_rating(office)
    [debt] = office.owed()
    assert (debt.code, debt.unit, debt.level) == ("PLACE_LOST", A, FLAG)
    assert debt.cause == revised.position
    assert debt.says.endswith(f"nay không còn đủ điều kiện; theo thứ hạng suất đó về {B}")
    for above in (CITY, DISTRICT):
        assert not asked(office, HEAD, "award.nominate")
        way = office.owed()[0].ways[1]
        office.put(way.act, STANDING, on_behalf_of=above.body, **way.asked, **WHY, **SIGNED)
    assert B in asked(office, HEAD, "award.nominate")
    nominate_as_clerk(office, B, FLAG)
    assert B not in asked(office, HEAD, "award.nominate")
    assert not [*strong_overrides(office), *not_nominated(office), *lost(office)]


def test_a_nomination_that_no_longer_qualifies_is_a_task_and_is_not_preset(office):
    lower_rating(office)
    assert lost(office) == [(A, FLAG)]
    assert office.owed()[0].ways[1].asked == {"unit": B, "level": FLAG, "meeting": "TK"}
    assert presets(office).get(A) != FLAG
    office.follow(office.owed()[0], COUNCIL, "award.close-review")


def test_the_place_of_a_nominee_that_is_proposed_for_less_is_nominated_anew(office):
    lower_rating(office)
    office.put("award.propose", COUNCIL, unit=A, level=MERIT, **SIGNED)
    assert B in asked(office, HEAD, "award.nominate")
    nominate_as_clerk(office, B, FLAG)
    assert B not in asked(office, HEAD, "award.nominate")
    assert not strong_overrides(office)


@pytest.mark.parametrize(("second_day", "is_found"), [(24, False), (26, True)])
def test_an_excess_while_one_days_nominations_are_entered_is_no_finding(
    office, second_day, is_found
):
    quotas = [{"cluster": "C1", "level": FLAG, "number": 1}]
    office.put("guidance.issue", DISTRICT, quotas=quotas, **SIGNED)
    for unit, level, day in ((B, FLAG, 24), (A, MERIT, second_day)):
        given = {"unit": unit, "level": level, "meeting": "TK", **YEAR}
        office.put("award.nominate", HEAD, date(2024, 12, day), **given)
    ledger = office.stand.ledger
    found = findings(cluster_dossier(ledger.reckoning(), "2024", "C1", ledger.today()))
    assert any(f.code == "OVER_QUOTA" and "Cờ" in f.says for f in found) == is_found


def test_a_grant_that_no_longer_qualifies_has_only_the_task_of_its_flag(office):
    go_on_to(office, "GRANTED")
    lower_rating(office)
    assert [debt.code for debt in office.owed()] == ["MOVED_AFTER_AWARD"]


def test_the_nomination_that_ends_an_excess_is_not_warned_of_it(office):
    determine(office, B, 390)
    office.put("award.nominate", HEAD, unit=B, level=FLAG, meeting="TK", **YEAR)
    clerk = Clerk(TestClient(office.app))
    clerk.client.cookies.set("thidua-session", sessions.begin(office.stand.ledger, HEAD.person))
    query = f"season=2024&unit={A}&level={MERIT}&meeting=TK"
    clerk.open(f"/desk/{HEAD.body}:{HEAD.role}/acts/award.nominate?{query}")
    assert clerk.press("Kiểm tra", {}).startswith("Kiểm tra trước khi ghi")
    assert "sổ sẽ nêu" not in clerk.page.main.text


@pytest.mark.parametrize("issuer", [None, "Thanh tra Thành phố"])
def test_a_decision_names_the_reprimand_and_asks_its_issuer(office, issuer):
    paper = {"printed": "Công văn số 45/UBND-VP", "date": "2024-11-12", "issuer": issuer}
    listed = [{"code": "VB1", "document": paper, "kind": "PHE_BINH", "units": [D]}]
    office.put("reprimand.forward", OFFICE, batch="T11", month="2024-11", documents=listed, **YEAR)
    determine(office, D, 379, reprimands=[{"batch": "T11", "document": "VB1"}])
    about = {"kind": "SCORE", "unit": D, "criterion": "I.1", "claimed": "380"}
    effects = [{"unit": D, "criterion": "I.1", "points": "380", "seen": "379"}]
    report(office, case := Case(D, about, "", {"effects": effects}))
    uphold(office, case)
    [task] = (turn for turn in turns(office.stand.ledger, "2024", OFFICE) if turn.debt)
    assert D not in task.says
    decision = on_paper(office, PaperKind.DISPUTE_DECISION)
    assert f"{issuer or ''} xem xét lại “Công văn số 45/UBND-VP" in decision
    assert ("trả lời Hội đồng qua " in decision) == bool(issuer)
    office.put("reprimand.withdraw", OFFICE, batch="T11", code="VB1", **WHY, **SIGNED)
    assert on_paper(office, PaperKind.DISPUTE_DECISION) == decision


def test_the_winner_of_a_tie_is_nominated_next(office):
    quotas = [
        {"cluster": "C1", "level": level, "number": n} for level, n in ((FLAG, 1), (MERIT, 2))
    ]
    office.put("guidance.issue", DISTRICT, quotas=quotas, **SIGNED)
    determine(office, D, 385)
    report(office, case := Case(D, {"kind": "RANKING", "unit": D}, "", {"order": [D, C]}))
    assert not asked(office, HEAD, "award.nominate")
    uphold(office, case)
    decision = on_paper(office, PaperKind.DISPUTE_DECISION)
    assert "Nội dung: Thứ tự giữa các đơn vị cùng có 942,50 điểm: " in decision
    assert "tổ chức suy tôn bổ sung Bằng khen" in decision
    assert asked(office, HEAD, "award.nominate") == [D]
    nominate_as_clerk(office, D, MERIT)
    assert not asked(office, HEAD, "award.nominate")
    assert not strong_overrides(office)
