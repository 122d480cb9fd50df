"""Forms ask what a reprimand costs and whose points a raise returns; pages tell its account."""

from decimal import Decimal

import pytest

from ledger.aggregates.scorecard import Layer
from ledger.desk.correcting.wrong_entry import REASON
from ledger.questions.scoring.reprimands import reprimands
from tests.acts.conftest import COUNCIL, HEAD, OFFICE, PAPER, STANDING, UNITS, A, member
from tests.pages.axe import violations
from tests.pages.clerk import Clerk
from tests.pages.conftest import application
from tests.pages.test_browser import browser, open_page, serving

__all__ = ["browser", "open_page"]

B, C, D = UNITS[3:6]
FIRST, SECOND = "Văn bản số 305/UBND-VP", "Văn bản số 412/UBND-VP"
CARD = f"/seasons/2024/units/{A}/scorecard"
WHY = {"reason": "Đã xét lại"}
SIGNED = {"document.printed": "Quyết định số 40/QĐ-HĐ"}
ASKS = "Điểm đổi theo văn bản phê bình, nhắc nhở nào?"


def in_browser(test):
    return pytest.mark.browser(pytest.mark.slow(test))


@pytest.fixture
def address(stand):
    yield from serving(application(stand.ledger))


@pytest.fixture
def ward(office):
    """A is under review and named by two papers; the first names three other units too."""
    papers = [
        {"code": code, "document": {"printed": printed, "date": "2024-11-12"}, "kind": "PHE_BINH",
         "units": units}
        for code, printed, units in (("VB1", FIRST, [A, B, C, D]), ("VB2", SECOND, [A]))
    ]  # fmt: skip
    office.put(
        "reprimand.forward", OFFICE, season="2024", batch="T11", month="2024-11", documents=papers
    )
    office.reviewing(A)
    return office


def apply(office, code, amount="5"):
    given = {"batch": "T11", "document": code, "criterion": "P.1", "amount": amount}
    return office.put("scorecard.apply-reprimand", HEAD, **given, **office.of(A))


def lock(office):
    office.put("scorecard.complete-review", HEAD, **office.of(A))
    office.put(
        "cluster.agree-scores", HEAD, season="2024", cluster="C1",
        meeting=office.prepared(), cards=[{"unit": A}],
    )  # fmt: skip


def line(office):
    return office.card(A).figures(Layer.COUNCIL)["P.1"]


def papers(office, unit=A):
    found = reprimands(office.stand.ledger, "2024", unit=unit).papers
    return [(one.state, one.points_least, one.points_most) for one in found]


def form_of(by, act, query=f"unit={A}"):
    return f"/desk/{by.body}:{by.role}/acts/{act}?season=2024&{query}"


def press(page, button):
    with page.expect_navigation():
        page.click(f"button:visible:not(.unseen):text-is('{button}')")
    assert not page.locator(".faults").all_inner_texts()


def record(page, button="Kiểm tra"):
    press(page, button)
    for box in page.locator("[name=_sure], [name=_days]").all():
        box.check()
    press(page, "Ghi vào sổ")
    assert "Đã ghi vào sổ" in page.inner_text("h1")


def deduct(page, printed, amount):
    page.goto(f"/desk/{HEAD.body}:HEAD/seasons/2024/clusters/C1/review")
    page.locator(".todo li", has_text=printed).locator(f"a[href*='unit={A}']").click()
    page.select_option("[name=criterion]", "P.1")
    with page.expect_navigation():
        page.click("main form button")
    assert "đang có" in page.inner_text(".lead")
    assert not page.locator("[name=points]").count()
    page.get_by_label("Trừ bao nhiêu điểm?").fill(amount)
    record(page)


@in_browser
@pytest.mark.resting
def test_a_second_reprimand_typed_with_a_minus_costs_its_amount(ward, open_page):
    page = open_page(person=HEAD.person, scripts=True)
    deduct(page, FIRST, "-5")
    deduct(page, SECOND, "−5")
    assert (line(ward), papers(ward)) == (-10, [("APPLIED", 5, 5)] * 2)
    page.goto(CARD)
    assert page.inner_text("[aria-labelledby=reprimands]").count("trừ 5 điểm ở tiêu chí P.1") == 2


@in_browser
@pytest.mark.resting
def test_a_corrected_reprimand_leaves_the_next_one_its_amount(ward, open_page):
    page = open_page(person=HEAD.person, scripts=True)
    deduct(page, FIRST, "−15")
    deduct(page, SECOND, "5")
    page.goto(CARD)
    page.locator(".posting", has_text=FIRST).locator("a.mend").click()
    page.get_by_label("Nhầm ở chỗ nào?").fill("Gõ nhầm")
    assert not page.locator("[name=points]").count()
    page.get_by_label("Trừ bao nhiêu điểm?").fill("−5")
    with page.expect_navigation():
        page.click(".bar button")
    press(page, "Ghi vào sổ")
    assert (line(ward), papers(ward)) == (-10, [("APPLIED", 5, 5)] * 2)


def heard(office, reason, *, is_agreed=True):
    """B asks that A lose five points, and the council has the matter."""
    office.reviewing(B)
    office.put(
        "dispute.raise", member(B), code="YK", cluster="C1", kind="SCORE", criterion="P.1",
        claimed="-5", reason=reason, documents=[PAPER], **office.of(A),
    )  # fmt: skip
    office.put("dispute.escalate", HEAD, season="2024", dispute="YK", **WHY)
    if is_agreed:
        lock(office)
    return "/seasons/2024/disputes/YK/hearing"


@in_browser
@pytest.mark.resting
def test_the_council_deducts_the_reprimand_that_a_rival_cites(ward, open_page):
    page = open_page(person=COUNCIL.person, scripts=True)
    page.goto(heard(ward, "Chưa trừ điểm phê bình tại văn bản 412/UBND-VP"))
    page.click("summary:has-text('Quyết định, khi đã ký văn bản')")
    page.get_by_label("Hội đồng quyết định").fill("−5")
    page.fill("#decide [name=reasons]", "Văn bản phê bình còn hiệu lực")
    page.fill("#decide [name='document.printed']", SIGNED["document.printed"])
    assert violations(page) == []
    record(page, "Kiểm tra quyết định")
    assert (line(ward), papers(ward)) == (-5, [("UNAPPLIED", 0, 0), ("APPLIED", 5, 5)])


@in_browser
@pytest.mark.resting
def test_the_council_decides_points_before_the_cluster_has_met(ward, open_page):
    page = open_page(person=COUNCIL.person, scripts=True)
    page.goto(heard(ward, "Chưa trừ điểm phê bình tại văn bản 412/UBND-VP", is_agreed=False))
    page.click("summary:has-text('Quyết định, khi đã ký văn bản')")
    page.get_by_label("Hội đồng quyết định").fill("−5")
    page.fill("#decide [name=reasons]", "Văn bản phê bình còn hiệu lực")
    page.fill("#decide [name='document.printed']", SIGNED["document.printed"])
    record(page, "Kiểm tra quyết định")
    assert (ward.card(A).stage, line(ward), papers(ward)[1]) == ("REVIEW", -5, ("APPLIED", 5, 5))
    page.goto(CARD)
    assert "Hội đồng đã quyết định điểm tiêu chí P.1" in page.inner_text("#early")
    assert page.inner_text(".unit-total b") == "942,50"


@in_browser
@pytest.mark.resting
def test_a_paper_is_withdrawn_for_one_of_its_units(ward, open_page):
    page = open_page(person=OFFICE.person, scripts=True)
    page.goto(form_of(OFFICE, "reprimand.withdraw", "batch=T11&code=VB1"))
    offered = [box.get_attribute("value") for box in page.locator("[name=units]").all()]
    assert offered == [A, B, C, D]
    page.check(f"[name=units][value={B}]")
    page.fill("[name=reason]", "Nêu nhầm đơn vị")
    page.fill("[name='document.printed']", "Văn bản số 500/UBND-VP")
    record(page)
    states = [papers(ward, unit)[0][0] for unit in (A, B, C, D)]
    assert states == ["UNAPPLIED", "WITHDRAWN_UNAPPLIED", "UNAPPLIED", "UNAPPLIED"]
    page.goto(form_of(OFFICE, "reprimand.withdraw", "batch=T11&code=VB1"))
    assert [box.get_attribute("value") for box in page.locator("[name=units]").all()] == [A, C, D]
    page.goto(CARD)
    assert "thu hồi" not in page.inner_text("main").lower()


@pytest.fixture
def clerk(at_desk):
    return lambda by: Clerk(at_desk(by.person).client)


def test_a_ticked_paper_is_not_applied_by_a_decision_that_keeps_the_figure(ward, clerk):
    council = clerk(COUNCIL)
    council.open(heard(ward, "Đã nêu nhiều lần.\n" * 200 + "Chưa trừ theo văn bản 412/UBND-VP"))
    typed = {"effects.0.points": "0", "reasons": "Không có căn cứ", **SIGNED}
    assert "hãy bỏ dấu văn bản này" in council.press("Kiểm tra quyết định", typed)
    checked = council.press("Kiểm tra quyết định", {"reprimands.1.document": []})
    assert checked.startswith("Kiểm tra trước khi ghi")


@pytest.mark.parametrize(
    ("answer", "first", "second", "shown"),
    [
        ({"cited_numbers": "305/UBND-VP"}, (2, 2), (5, 5), "trừ 2 điểm"),
        ({"for_other": "1"}, (5, 5), (5, 5), "trừ 5 điểm"),
        ({}, (2, 5), (2, 5), "trừ từ 2 đến 5 điểm"),
    ],
)
def test_an_adjustment_says_whose_points_it_returns(ward, clerk, answer, first, second, shown):
    apply(ward, "VB1")
    apply(ward, "VB2")
    head = clerk(HEAD)
    assert ASKS in head.open(form_of(HEAD, "scorecard.adjust", f"unit={A}&criterion=P.1"))
    checked = head.record({"points": "-7", "documents.0.printed": "Biên bản 08", **WHY, **answer})
    assert ("sổ không rõ bao nhiêu" in checked) == (not answer)
    assert papers(ward) == [("APPLIED", *first), ("APPLIED", *second)]
    assert shown in head.open(CARD)
    assert shown in clerk(STANDING).open("/seasons/2024/reprimands")


def test_a_unit_without_reprimands_is_asked_nothing_about_them(ward, clerk):
    ward.reviewing(UNITS[6])
    head = clerk(HEAD)
    head.open(form_of(HEAD, "scorecard.adjust", f"unit={UNITS[6]}&criterion=P.1"))
    assert head.named("points")
    assert head.named("for_other") + head.named("cited_numbers") == []


@pytest.mark.parametrize("act", ["scorecard.determine", "cluster.verify-scores"])
def test_after_the_lock_a_raise_returns_the_points_of_the_ticked_paper(ward, clerk, act):
    apply(ward, "VB1")
    apply(ward, "VB2")
    lock(ward)
    row, at = "lines.7.", ""
    if act == "cluster.verify-scores":
        row, at = "lines.0.", "lines.0."
    desk = clerk(COUNCIL)
    desk.open(form_of(COUNCIL, act, f"cluster=C1&unit={A}"))
    if at:
        desk.press("Lưu nháp", {f"{row}unit": f"Phường {A}", f"{row}criterion": "P.1"})
    typed = {f"{row}points": "-5", f"{at}reprimands.1.document": "VB2", f"{at}reason": "Xét lại"}
    checked = desk.press("Kiểm tra", typed | SIGNED)
    assert f"{SECOND}: đã áp dụng, đã trả lại 5 điểm" in checked, checked
    desk.press("Ghi vào sổ", dict.fromkeys(desk.named("_sure") + desk.named("_days"), "1"))
    assert papers(ward) == [("APPLIED", 5, 5), ("APPLIED", 0, 0)]


def test_a_reversal_is_prefilled_with_what_its_paper_holds(ward, clerk):
    apply(ward, "VB1", "2.5")
    apply(ward, "VB2")
    given = {"season": "2024", "batch": "T11", "code": "VB1", "document": PAPER, **WHY}
    ward.put("reprimand.withdraw", OFFICE, units=[B], **given)
    ward.put("reprimand.withdraw", OFFICE, units=[A], **given)
    head = clerk(HEAD)
    said = head.open(form_of(HEAD, "scorecard.reverse-reprimand"))
    assert "đang có −7,50 điểm" in said, said
    assert len(head.page.main.all("input", name="withdrawal")) == 1
    head.record(WHY)
    assert line(ward) == Decimal(-5)


@pytest.mark.parametrize("act", ["scorecard.determine", "cluster.verify-scores", "dispute.decide"])
def test_a_cut_for_an_applied_paper_adds_to_its_cost(ward, clerk, act):
    apply(ward, "VB1", "2")
    desk, button = clerk(COUNCIL), "Kiểm tra"
    if act == "dispute.decide":
        said = desk.open(heard(ward, "Trừ chưa đủ"))
        listed = desk.page.main.all("section", **{"aria-labelledby": "papers"})[0].text
        assert "đã áp dụng, trừ 2 điểm" in listed
        assert "chưa áp dụng" in listed
        typed = {"effects.0.points": "-5", "reprimands.0.document": "VB1", "reasons": "Xét lại"}
        button = "Kiểm tra quyết định"
    else:
        lock(ward)
        said = desk.open(form_of(COUNCIL, act, f"cluster=C1&unit={A}"))
        row, at = ("lines.7.", "") if act == "scorecard.determine" else ("lines.0.", "lines.0.")
        if at:
            said = desk.press("Lưu nháp", {f"{row}unit": f"Phường {A}", f"{row}criterion": "P.1"})
        typed = {f"{row}points": "-5", f"{at}reprimands.0.document": "VB1", f"{at}reason": "Lại"}
    assert f"Trả lại, hoặc trừ thêm theo {FIRST}" in said
    checked = desk.press(button, typed | SIGNED)
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    desk.press("Ghi vào sổ", dict.fromkeys(desk.named("_sure") + desk.named("_days"), "1"))
    assert (line(ward), papers(ward)) == (-5, [("APPLIED", 5, 5), ("UNAPPLIED", 0, 0)])


def test_an_application_offers_only_the_papers_that_name_its_unit(ward, clerk):
    ward.reviewing(B)
    head = clerk(HEAD)
    said = head.open(form_of(HEAD, "scorecard.apply-reprimand", f"unit={B}&criterion=P.1"))
    assert f"{FIRST} (phê bình ngày 12/11/2024; chưa áp dụng)" in said
    assert SECOND not in said
    assert "Bỏ trống là hôm nay." in said


@pytest.mark.parametrize(
    ("typed", "told"),
    [({"amount": "3"}, "trừ 5 thành trừ 3"), ({"included": "1"}, "trừ 5 thành đã trừ 5 từ trước")],
)
def test_a_corrected_application_is_told_by_its_amounts(ward, clerk, typed, told):
    ward.put(
        "scorecard.adjust", HEAD, criterion="P.1", points="-5", seen="0", documents=[PAPER],
        **WHY, **ward.of(A),
    )  # fmt: skip
    at = apply(ward, "VB1").events[0].position
    head = clerk(HEAD)
    said = head.open(f"/desk/{HEAD.body}:HEAD/corrections/{at}")
    assert "trước việc này có −5,00" in said
    assert f"{FIRST} (phê bình" in said
    checked = head.press("Kiểm tra", {REASON: "Gõ nhầm", **typed})
    assert f"Sửa: {told} " in checked, checked


def test_a_raise_in_the_grid_leads_to_the_form_that_names_its_paper(ward, clerk):
    apply(ward, "VB1")
    apply(ward, "VB2")
    head = clerk(HEAD)
    head.open(f"/desk/{HEAD.body}:HEAD/seasons/2024/clusters/C1/review?criterion=P.1")
    row = head.named(".points")[0].removesuffix("points")
    typed = {f"{row}points": "-7", f"{row}reason": "Xét lại"}
    typed |= {head.named("printed")[0]: "Biên bản 08"}
    assert "sổ không rõ bao nhiêu" in head.press("Kiểm tra", typed)
    assert ASKS in head.click("Điều chỉnh điểm: ")


def test_a_withdrawal_tells_its_two_papers_apart(ward, clerk):
    said = clerk(OFFICE).open(form_of(OFFICE, "reprimand.withdraw", "batch=T11&code=VB1"))
    assert "Văn bản bị thu hồi" in said
    assert "Văn bản thu hồi" in said
