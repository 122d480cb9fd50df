"""A matter of the demo's running season before the council: its stake, and four clicks."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.aggregates.meeting.terms import member_code
from ledger.demo.persons import CLERK, SECRETARY
from ledger.demo.places import RUNNING_SEASON, STORY_CLUSTER
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.working_year.calendar import findings_of_cluster
from tests.demo.whole import demo_application, whole_demo
from tests.pages.axe import violations

pytestmark = pytest.mark.slow

MEMBERS = [member_code(n) for n in range(1, 14)]
SHEET = f"/seasons/{RUNNING_SEASON}/disputes/{{}}/hearing"


@pytest.fixture(scope="module")
def ledger(postgres, template):
    """The demo, in which a council of thirteen sits today; one has sent an opinion in writing."""
    with whole_demo(postgres, template) as known:
        persons = [{"member": code, "name": "Nguyễn Thị Thanh Hương"} for code in MEMBERS[9:-1]]
        record(
            known, "meeting.hold", {"meeting": "HD-02"}, CLERK, kind="COUNCIL", chair=MEMBERS[0],
            members=MEMBERS, present=MEMBERS[:-1], absent_in_writing=MEMBERS[-1:], persons=persons,
        )  # fmt: skip
        yield known


@pytest.fixture(scope="module")
def app(ledger):
    return demo_application(ledger)


def record(ledger, act, place, person, **body):
    command = f"test-{ledger.journal.head()[0]}"
    place, body = {"season": RUNNING_SEASON, **place}, ACTIONS[act].body(**body)
    return put(ledger, act, place, body, by=person.actor(), command=command)


def bottom(page, selector) -> float:
    box = page.locator(selector).bounding_box()
    return box["y"] + box["height"] + page.evaluate("scrollY")


def test_both_disagreements_can_be_decided(postgres, template):
    with whole_demo(postgres, template) as ledger:
        for code in ("YK-01", "YK-02"):
            sheet = hearing_sheet(ledger, RUNNING_SEASON, code)
            assert (sheet.decidable, sheet.waits_for) == (True, ())


@pytest.mark.parametrize("vote_first", [True, False])
def test_a_decision_that_departs_from_the_vote_is_a_finding(postgres, template, vote_first):
    """The running season's regulation says nothing of how the council decides disagreements."""
    with whole_demo(postgres, template) as ledger:
        for code, more in (("YK-01", 3), ("YK-02", 0)):
            row = hearing_sheet(ledger, RUNNING_SEASON, code).matter
            line = {"unit": row.unit, "criterion": row.criterion, "seen": row.figure}
            vote = {"ballot": {"members": 9, "votes_for": 9}, "motion": {"points": row.figure + 1}}
            decision = {"effects": [{**line, "points": row.figure + 1 + more}], "reasons": "Đã xem"}
            decision["document"] = {"printed": "Quyết định số 30"}
            acts = [("dispute.record-ballot", vote), ("dispute.decide", decision)]
            for act, body in acts if vote_first else reversed(acts):
                record(ledger, act, {"dispute": code}, SECRETARY, **body)
        found = findings_of_cluster(ledger, RUNNING_SEASON, STORY_CLUSTER.code).findings
        (flawed,) = (one for one in found if one.finding == "FLAWED_DECISION")
        assert (flawed.unit, "khác với kết quả biểu quyết" in flawed.says) == ("PB", True)


def test_a_figure_names_the_other_units_that_it_moves(ledger):
    kept, claimed = hearing_sheet(ledger, RUNNING_SEASON, "YK-02").consequences.options
    assert kept.shifts == ()
    assert [(s.unit, s.rank_before, s.rank, s.gains, s.loses) for s in claimed.shifts] == [
        ("PA", 2, 1, ("CO-TP",), ()),
        ("PD", 1, 2, (), ("CO-TP",)),
    ]


@pytest.mark.browser
@pytest.mark.resting
def test_the_stake_fits_the_projector_and_a_matter_takes_four_clicks_besides_the_votes(
    open_page, ledger
):
    page = open_page(person=SECRETARY.id, scripts=True)
    page.set_viewport_size({"width": 1280, "height": 720})
    for asked in ("YK-01/hearing", "YK-01/hearing?points=20", "YK-02/hearing"):
        page.goto(f"/seasons/{RUNNING_SEASON}/disputes/{asked}")
        assert page.locator(".voters tbody th").count() == 13
    assert bottom(page, ".bands") <= 720
    assert page.inner_text("h1").endswith("về Mẫu A hay Mẫu D?")
    assert violations(page) == []

    page.goto(SHEET.format("YK-01"))
    for opinion in page.locator("[name$='.opinion'][value=FOR]").all():
        opinion.check()
    page.click("[id='motion.points']")
    page.keyboard.type("67,5")
    page.click("text=Kiểm tra biểu quyết")
    page.click("button:text-is('Ghi vào sổ')")
    decision, following = page.locator("main .button").all_inner_texts()
    assert decision == "Ghi quyết định về ý kiến này"
    page.click(f"text={following}")
    assert SHEET.format("YK-02") in page.url
    voted = hearing_sheet(ledger, RUNNING_SEASON, "YK-01").ballot
    assert (voted.meeting, voted.ballot.votes_for, voted.ballot.in_writing) == ("HD-02", 13, 1)

    page.goto(SHEET.format("YK-01"))
    assert page.locator("main .button:visible").all_inner_texts() == [decision, following]
    page.click(f"text={decision}")
    assert page.is_visible("text=Kiểm tra quyết định")
    assert page.input_value("[id='effects.0.points']") == "67,50"
