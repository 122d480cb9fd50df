"""Answers stay under the right regulation where a ledger, or one season, has several."""

from datetime import date

from ledger.kernel.actors import Role
from ledger.kernel.refusals import Refused
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.organising.clauses import rules_for_wording
from ledger.questions.working_year.calendar import calendar, findings_of_cluster
from ledger.rulebook.regulation import DEFAULT, from_text
from tests.acts.conftest import ADMIN, COUNCIL, PAPER, STANDING, A, lines, member
from tests.regulations.test_places import BY_PLACE, warn
from tests.regulations.ward import SEASON, WARD, under

DECEMBER = date(2026, 12, 1)


def change_to(ward, text: str, on: date) -> None:
    ward.put("regulation.issue", ADMIN, on, text=text, document=PAPER)
    ward.put(
        "season.adopt-regulation", STANDING, on, season=SEASON, regulation=from_text(text).id,
        from_day=DECEMBER,
    )  # fmt: skip


def test_a_season_that_adopted_nothing_is_shown_under_the_default_that_its_acts_follow(stand):
    ward = under(stand, WARD)
    ward.put(
        "season.open", STANDING, code="2025", name="Năm thi đua 2025", kind="CALENDAR",
        starts_on=date(2025, 1, 1), ends_on=date(2025, 12, 31), council="HD",
    )  # fmt: skip
    assert rules_for_wording(stand.ledger, "2025").id == DEFAULT
    assert rules_for_wording(stand.ledger).id == from_text(WARD).id


def test_a_finding_on_an_earlier_act_cites_the_new_regulations_clause_on_that_topic(stand):
    ward = under(stand, BY_PLACE)
    warn(ward, A, post="CHIEF")
    proposed = ward.put("award.propose", COUNCIL, level="CO", document=PAPER, **ward.of(A))
    assert proposed.events[0].clause == "2"
    renumbered = (
        BY_PLACE.replace("theo-hang", "ban-sua")
        .replace(', about = ["award"]', "")
        .replace('cited = "Điều 3"', 'cited = "Điều 3", about = ["award"]')
    )
    change_to(ward, renumbered, DECEMBER)
    found = findings_of_cluster(stand.ledger, SEASON, "C1").findings
    assert [f.clause for f in found if f.finding == "AGAINST_RULES"] == ["3"]


def test_a_day_before_a_backdated_change_was_made_has_the_places_of_the_old_regulation(stand):
    ward = under(stand, BY_PLACE)
    ward.put("scorecard.submit", member(A), DECEMBER, lines=lines(), **ward.of(A))
    change_to(ward, WARD, date(2026, 12, 20))
    answer = eligibility(stand.ledger, SEASON, A, valid_on=date(2026, 12, 10))
    assert (answer.regulation, answer.place.awards) == ("theo-hang", ("CO",))


def test_a_duty_is_owed_by_the_body_as_the_regulation_calls_it(stand):
    under(stand, WARD)
    duties = calendar(stand.ledger, SEASON, "C1").duties
    raters = {d.owed_by.role_name for d in duties if d.owed_by.role == Role.PARTY_COMMITTEE}
    assert raters == {from_text(WARD).names["PARTY"]}


def test_no_self_score_is_dated_under_a_regulation_without_that_step(stand):
    ward = under(stand, f"{WARD}\n[scoring]\nself = false")
    change_to(ward, WARD.replace(from_text(WARD).id, "ban-sua"), DECEMBER)
    act, rows = "cluster.submit-scores", [{"unit": A, **line} for line in lines()]
    table = {"season": SEASON, "cluster": "C1", "lines": rows, "document": PAPER}
    refusal = ward.refused(
        Refused, act, STANDING, papers=[{"unit": A, "sent_on": "2026-11-30"}], **table
    )
    assert "không có bước đơn vị tự chấm điểm" in refusal.says
    ward.put(act, STANDING, papers=[{"unit": A, "sent_on": DECEMBER}], **table)
