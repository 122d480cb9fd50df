"""A season whose regulation changes or is replaced, and the words of one with fewer steps."""

import json
from contextvars import copy_context
from datetime import date

from api.desk.forms.receipts import acts_after
from api.pages.starting.start import acts_of_each_role
from ledger.acts.scope import Scope
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from ledger.audit.evidence.zip import pack_zip
from ledger.kernel.actors import Role
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.organising.directory import directory
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.standings import standings
from ledger.questions.working_year.calendar import calendar, findings_of_cluster
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import (
    ADMIN,
    COUNCIL,
    CRITERIA,
    DISTRICT,
    HEAD,
    PAPER,
    STANDING,
    UNITS,
    lines,
    member,
)
from tests.audit.evidence.published import Log
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture
from tests.regulations.test_places import BY_PLACE
from tests.regulations.test_scales import proven
from tests.regulations.test_small_seasons import CAN_THO, HUNDRED, points, send
from tests.regulations.ward import PROVINCE, SEASON, under

A, B, C = UNITS[0], UNITS[3], UNITS[4]
JULY = date(2026, 7, 1)


def test_a_season_that_stays_under_a_replaced_regulation_is_told_so(stand):
    ward, ledger = under(stand, BY_PLACE), stand.ledger
    ward.submitted(A)
    before = ledger.journal.head()[0]
    newer = BY_PLACE.replace('"theo-hang"', '"moi"\nreplaces = "theo-hang"')
    newer = newer.replace("2026-01-01", "2026-07-01").replace("Quy chế theo", "Quy chế mới theo")
    ward.put("regulation.issue", ADMIN, text=newer, document=PAPER)

    def told(**cut):
        found = findings_of_cluster(ledger, SEASON, "C1", **cut)
        answers = (
            found, standings(ledger, SEASON, "C1", **cut), eligibility(ledger, SEASON, A, **cut),
            calendar(ledger, SEASON, "C1", **cut), award_register(ledger, SEASON, **cut),
        )  # fmt: skip
        (status,) = {answer.regulation_status for answer in answers}
        late = [one.says for one in found.findings if one.finding == "REGULATION_OUT_OF_DATE"]
        return status.partition("; ")[2], late

    says = "không còn áp dụng từ ngày 01/07/2026; nay áp dụng quy định «Quy chế mới theo thứ hạng»"
    assert told() == (says, [f"Quy định «Quy chế theo thứ hạng» {says}"])
    assert told(as_of=before) == ("", [])
    ward.put("season.adopt-regulation", STANDING, season=SEASON, regulation="moi", from_day=JULY)
    assert told() == ("", [])


def test_the_cached_list_of_seasons_tells_at_once_that_a_regulation_is_replaced(stand):
    def status():
        stand.ledger.cache.refresh()
        [season] = [one for one in directory(stand.ledger).seasons if one.season == SEASON]
        return season.regulation_status

    ward = under(stand, BY_PLACE)
    assert "không còn áp dụng" not in copy_context().run(status)
    newer = BY_PLACE.replace('"theo-hang"', '"moi"\nreplaces = "theo-hang"')
    ward.put("regulation.issue", ADMIN, text=newer.replace("2026-01", "2026-07"), document=PAPER)
    assert "không còn áp dụng" in copy_context().run(status)


def test_the_feed_deletes_the_awards_that_an_adoption_takes_away(office):
    ledger = office.stand.ledger
    days = {"starts_on": date(2025, 1, 1), "ends_on": date(2025, 12, 31)}
    ledger.today = lambda: date(2025, 12, 20)
    office.put(
        "season.open", STANDING, code="2025", name="Năm 2025", kind="CALENDAR", council="HD", **days
    )
    office.put(
        "cluster.assign-leadership", COUNCIL, cluster="C1", unit=HEAD.body, role="HEAD",
        from_day=days["starts_on"], season="2025",
    )  # fmt: skip
    office.put(
        "criteria.issue", HEAD, season="2025", cluster="C1", group="CHUNG", criteria=CRITERIA
    )
    office.put("scorecard.submit", member(A), season="2025", unit=A, lines=lines())
    old = {row["requested"] for row in feed(ledger, "eligibility").rows}
    before = ledger.journal.head()[0]
    office.put("regulation.issue", ADMIN, text=BY_PLACE.replace("2026", "2025"), document=PAPER)
    office.put(
        "season.adopt-regulation", STANDING, season="2025", regulation="theo-hang",
        from_day=days["starts_on"], document=PAPER,
    )  # fmt: skip
    rows = feed(ledger, "eligibility", after=before).rows
    assert {row["requested"] for row in rows if row["headline"] is None} == old
    assert {row["requested"] for row in rows if row["headline"]} == {"CO", "GK"}
    assert {row["requested"] for row in feed(ledger, "eligibility", as_of=before).rows} == old


def test_two_steps_down_are_not_called_one_and_nobody_is_asked_for_a_self_score(stand, at_desk):  # noqa: F811
    text = BY_PLACE.replace('đua", excludes = true', 'đua", steps = 2')
    ward = under(stand, text.replace("scale =", "scoring = { self = false }\nscale ="))
    empty = ward.refused(Refused, "scorecard.complete-review", HEAD, **ward.of(A))
    assert empty.says == f"đơn vị {A} chưa được chấm điểm"
    ward.put("scorecard.enter", HEAD, lines=lines(), **ward.of(A))
    ward.put(
        "conduct.confirm-conditions", STANDING, applies=["KHONG-DANG-KY"], reason="không đăng ký",
        **ward.of(A),
    )  # fmt: skip
    (proposed,) = ward.put(
        "award.propose", COUNCIL, level="CO", document=PAPER, reason="xét", **ward.of(A)
    ).events
    page = at_desk(STANDING.person).read(f"/seasons/{SEASON}/units/{A}/eligibility").main.text
    assert "Hạ mức: Đơn vị thuộc trường hợp" in page
    assert "một mức" not in page + proposed.facts.words()
    assert "Gửi điểm tự chấm" not in at_desk(STANDING.person).read("/who-may").main.text


def test_links_and_rights_lead_only_to_steps_that_the_regulation_has():
    province, can_tho, bare = (Scope(rules=from_text(t)) for t in (PROVINCE, CAN_THO, BY_PLACE))
    assert [*acts_after("cluster.receive-files", [Scope()])] == ["cluster.find-standards"]
    assert [*acts_after("cluster.receive-files", [bare])] == ["award.propose-all"]
    assert [*acts_after("cluster.notify-results", [province])] == ["scorecard.verify"]
    assert Role.HEAD in acts_of_each_role()
    assert Role.HEAD not in acts_of_each_role(can_tho.rules)


def test_a_bundle_proves_a_verdict_that_rests_on_a_grade_and_on_conditions(stand, tmp_path):
    log = Log(stand, tmp_path / "log")
    ward = under(stand, CAN_THO, HUNDRED)
    condition = from_text(CAN_THO).conditions[0].code
    for unit, applies, grade, headline in (
        (A, [], "XS", "ELIGIBLE"),
        (B, [], "TOT", "NOT_ELIGIBLE"),  # its points alone would give the highest grade
        (C, [condition], None, "NOT_ELIGIBLE"),
    ):
        send(ward, unit, "58", "39")
        ward.put("scorecard.verify", STANDING, **ward.of(unit))
        given = {"document": PAPER, **ward.of(unit)}
        ward.put("conduct.confirm-conditions", STANDING, applies=applies, reason="đã xét", **given)
        if grade:
            ward.put("grade.decide", DISTRICT, grade=grade, **given)
        parts, found = proven(ward, log, unit)
        assert found.code == 0, found.text()
        result = json.loads(parts["result.json"])
        assert result["eligibility"]["verdicts"]["BK"]["headline"] == headline
        assert eligibility(stand.ledger, SEASON, unit).verdicts[0].headline == headline

    forged = parts | {"result.json": parts["result.json"].replace(b"NOT_ELIGIBLE", b"ELIGIBLE")}
    assert check_bundle(pack_zip(forged), VerifierInput(log.policy.encode())).code != 0


def test_the_terminal_shows_only_the_layers_that_exist(stand, thidua):  # noqa: F811
    ward = under(stand, PROVINCE.replace("[scoring]", "[scoring]\nself = false"), HUNDRED)
    ward.put("scorecard.enter", HEAD, lines=points("58", "39"), **ward.of(A))
    heading = thidua(ward, "scorecard", SEASON, A)[1].splitlines()[1]
    assert heading.split() == ["Tiêu", "chí", "Tối", "đa", "Cụm", "Điểm", "sau", "cùng"]
    assert "97,00 điểm (cụm, khối chấm)" in thidua(ward, "standings", SEASON, "C1")[1]
