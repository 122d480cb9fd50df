"""The form of a correction, its check and receipt, and how the corrected step is shown."""

import pytest

from ledger.desk.drafts import forms
from ledger.kernel.values import VIETNAM, viet_day, viet_moment
from tests.acts.conftest import COUNCIL, HEAD, STANDING, A, lines, member
from tests.conftest import standing
from tests.desk.mistakes import MINUTES, UNSCORED, mend, resent, step, with_clerks_year
from tests.desk.test_recording import confirm
from tests.pages.conftest import HTML

CARD, OF_A = f"scorecard/2024/{A}", f"/seasons/2024/units/{A}"
SAID = "đã sửa: 8 thành 8,5 (Phòng Nội vụ, "


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, with_clerks_year(postgres, template)) as stand:
        yield stand


@pytest.fixture
def clerk(at_desk):
    return at_desk(STANDING.person)


@pytest.fixture
def cut(office):
    return step(office, CARD, "adjusted").position


@pytest.fixture
def ruling(office):
    return step(office, "dispute/2024/YK", "decision-issued").position


def checked(clerk, position, changes):
    return resent(clerk, mend(clerk, position), changes)


@pytest.mark.resting
def test_a_form_that_is_sent_back_as_it_opened_changes_nothing(office, clerk):
    own = (r for r in office.stand.journal.since(0, limit=500) if r.by == STANDING)
    for r in {r.topic: r for r in own if r.facts.nature != "DERIVED"}.values():
        form = mend(clerk, r.position, "form=1&whole=1")
        if "verified" in r.topic:  # it locks the card and copies no paper, so it is only voided
            assert not form.main.all(name="corrects.reason")
        else:
            assert "không khác gì" in resent(clerk, form).main.text, r.topic
    assert not any(
        form.owner
        for form in forms.pending_forms(clerk.ledger, STANDING.person, ["PNV:STANDING_BODY"])
    )


@pytest.mark.resting
def test_the_check_and_the_receipt_show_the_net_effect_and_it_can_be_undone(office, clerk, cut):
    before = office.card(A).past
    unreasoned = checked(clerk, cut, {"points": "8,5", "corrects.reason": ""})
    assert "Nhầm ở chỗ nào?: " in unreasoned.main.one(class_="faults").text
    check = resent(clerk, unreasoned)
    assert "mình đã ghi thay" in check.main.one(class_="overriding").text
    assert "933,50 934,00" in check.main.one(class_="totals").text
    receipt = confirm(clerk, check)
    assert "từ 933,50 thành 934,00" in receipt.main.text
    assert "có cụm phó cùng rà soát" not in check.main.text  # a finding that it had before
    for page in (check, receipt):
        assert "Sửa: 8 thành 8,5" in page.main.text
        assert "việc sau đó được tính lại" in page.main.text
        assert "Tuyên bố" not in page.main.text
    undoing = clerk.read(next(link for link in receipt.links if link.endswith("along=ACT")))
    assert "934,00 933,50" in undoing.main.one(class_="totals").text
    assert "đánh dấu" not in undoing.main.text.lower()
    resent(clerk, undoing, {"reason": "8 mới đúng"})
    assert office.card(A).past == before


@pytest.mark.resting
def test_a_corrected_step_is_one_step_also_after_it_was_carried(office, clerk, cut):
    then = clerk.recorded
    confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    confirm(clerk, checked(clerk, step(office, CARD, "submitted").position, {"on": "03/12/2024"}))
    right = step(office, CARD, "adjusted").position
    assert mend(clerk, cut).response.url.path.endswith(f"/corrections/{right}")
    old = clerk.read(f"/events/{cut}").main.text
    assert ("Đã được sửa" in old, "ô hiệu" in old) == (True, False)
    for path in (f"{OF_A}/scorecard", f"{OF_A}/history", "/seasons/2024/events"):
        text = clerk.read(path).main.text
        assert SAID in text
        assert not [w for w in ("Gửi lại điểm", "Bỏ vì ghi nhầm", "ô hiệu") if w in text], path
        assert "đã sửa" not in clerk.read(f"{path}?as_of={then}").main.text
    story = clerk.read(f"{OF_A}/scorecard").main.one(class_="story")
    assert [total.text for total in story.all(class_="after")] == ["934,00", "936,00", "947,50"]


def test_a_refusal_leads_to_the_step_and_to_the_council(office, clerk):
    sheet = step(office, CARD, "submitted").position
    late = checked(clerk, sheet, {"on": "09/12/2024"})
    last_stage = step(office, CARD, "review-completed").position
    assert late.main.one(class_="faults").all("a", href=f"/events/{last_stage}")
    decided = checked(clerk, sheet, {"lines.2.points": "74", "corrects.keep_stated": "0"})
    (way,) = [link for link in decided.links if "scorecard.determine" in link]
    assert f"Phường {A}" in clerk.read(way).main.text


def test_another_body_is_told_who_can_correct(at_desk, cut):
    assert "do Phòng Nội vụ ghi vào sổ" in mend(at_desk(COUNCIL.person), cut).main.text
    refused = at_desk(HEAD.person).read(f"/events/{cut}/correction", 403)
    assert "do Phòng Nội vụ ghi vào sổ" in refused.main.text


@pytest.mark.resting
def test_the_head_sees_a_correction_after_the_lock_and_objects(office, at_desk, clerk, cut):
    confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    head = at_desk(HEAD.person)
    (row,) = [li for li in head.read("/").main.all("li") if "sau khi phiếu đã khóa" in li.text]
    assert SAID in row.text
    form = head.read(row.all("a")[-1].attributes["href"])
    confirm(head, resent(head, form, {"reason": "Biên bản ghi 8", "corrects.reason": ""}))
    assert (
        "Biên bản ghi 8"
        in clerk.read(f"/events/{step(office, CARD, 'adjusted').position}").main.text
    )


@pytest.mark.resting
def test_a_flag_is_closed_from_where_it_is_shown(at_desk, clerk, ruling):
    def ways(browser):
        pages = (f"{OF_A}/scorecard", "/seasons/2024/awards", "/seasons/2024/awards/changed")
        links = (a for path in pages for a in browser.read(path).main.all("a"))
        forms = (a.attributes["href"] for a in links if a.text.startswith("Kết thúc xem xét"))
        return [form for form in forms if "level=" in form]

    assert "Theo điểm sau quyết định" in mend(clerk, ruling).main.text
    confirm(clerk, checked(clerk, ruling, {"effects.0.points": "30"}))
    assert "Sau khi tặng, điểm" not in clerk.read("/seasons/2024").main.text
    way, _, _ = ways(clerk)
    assert not ways(at_desk(HEAD.person))
    confirm(clerk, resent(clerk, clerk.read(way), {"reason": "Vẫn đủ điểm", "corrects.reason": ""}))
    assert not ways(clerk)
    assert not [
        p for p in clerk.read(f"{OF_A}/scorecard").main.all(class_="warn") if "890" in p.text
    ]


def test_the_list_of_work_answers_after_only_the_opening_of_its_season_was_voided(office, clerk):
    opening = step(office, "season/2024", "opened").position
    office.put("event.declare-error", STANDING, position=opening, reason="nhầm")
    clerk.read("/")
    clerk.read("/desk/PNV:STANDING_BODY/work")
    assert "ghi nhầm" in clerk.read("/desk/PNV:STANDING_BODY/seasons/2024/work", 404).main.text


def test_a_reprimand_a_disagreement_and_the_councils_decision_are_not_routine(
    office, clerk, ruling
):
    raised = step(office, "dispute/2024/YK", "raised").position
    forwarded = step(office, "reprimand/2024/2024-11", "forwarded").position
    rows = clerk.read(f"{OF_A}/history").main.all("li", class_="entry")
    linked = {a.attributes["href"] for row in rows for a in row.all("a")}
    assert {f"/events/{at}" for at in (forwarded, raised, ruling)} <= linked


def way(page, says):
    return next(a.attributes["href"] for a in page.main.all("a") if says in a.text)


@pytest.mark.resting
def test_a_correction_is_named_at_the_award_and_mended_again_after_another(office, clerk, cut):
    before = office.stand.journal.head()[0]
    grant = step(office, f"award/2024/{A}", "decided").position
    receipt = confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    confirm(clerk, checked(clerk, step(office, CARD, "submitted").position, {"on": "03/12/2024"}))
    day = viet_day(office.stand.journal.head()[1].astimezone(VIETNAM).date())
    awards = clerk.read("/seasons/2024/awards").main.text
    assert "Phòng Nội vụ sửa sai, 8 thành 8,5" in awards
    assert "Nay là" not in awards
    for page in (
        "/seasons/2024/awards",
        "/seasons/2024/awards/changed",
        f"{OF_A}/history",
        f"{OF_A}/scorecard",
    ):
        assert f" điểm, đã sửa ngày {day}; đúng là " in clerk.read(page).main.text, page
    for page in ("/seasons/2024/events", "/seasons/2024/events.csv", f"/events/{grant}"):
        assert (
            "Khi xét, sổ ghi nhầm 933,50 điểm, đã sửa" in clerk.client.get(page, headers=HTML).text
        ), page
        then = clerk.client.get(f"{page}?as_of={before}", headers=HTML).text
        assert "933,50" in then, page
        assert "sổ ghi nhầm" not in then, page
    rows = clerk.read("/seasons/2024/events?change=ANY").main.all("li", class_="entry")
    (row,) = (row.text for row in rows if SAID in row.text)
    assert f"ngày, lúc {viet_moment(office.stand.journal.at(cut).recorded_at)}" in row
    undoing = clerk.read(way(receipt, "Trở lại như trước"))
    assert "Bỏ lần sửa" in undoing.main.one("h1").text
    assert "đã được sửa tiếp" in undoing.main.text
    form = clerk.read(undoing.main.one(class_="mend").attributes["href"])
    assert "8,5 thành 8" in resent(clerk, form, {"points": "8"}).main.text


@pytest.mark.parametrize("right", [{"on": "08/12/2024"}, {"source.printed": "Biên bản số 4/BB"}])
@pytest.mark.resting
def test_the_check_tells_of_entries_that_keep_the_old_day_or_paper(office, clerk, right):
    check = checked(clerk, step(office, CARD, "completed").position, right)
    assert "1 việc khác của cùng lần ghi" in check.main.text
    whole = resent(clerk, clerk.read(way(check, "Sửa cả lần ghi")), right)
    assert "cùng lần ghi" not in whole.main.text
    confirm(clerk, whole)
    assert "đã sửa" in clerk.read(f"{OF_A}/scorecard").main.one(class_="story").text


@pytest.mark.resting
def test_an_undone_correction_of_a_grant_does_not_read_as_a_void_grant(office, clerk):
    grant = step(office, f"award/2024/{A}", "decided").position
    receipt = confirm(clerk, checked(clerk, grant, {"on": "19/12/2024"}))
    resent(clerk, clerk.read(way(receipt, "Trở lại như trước")), {"reason": "18 mới đúng"})
    story = clerk.read(f"{OF_A}/scorecard").main.one(class_="story").text
    assert "Lần sửa đã bỏ: ngày 18/12/2024 thành 19/12/2024" in story
    assert "Bỏ vì ghi nhầm" not in story
    assert "Ghi nhầm" not in clerk.read(f"{OF_A}/scorecard").main.text


@pytest.mark.resting
def test_an_undone_correction_moves_no_total_in_the_story(clerk, cut):
    receipt = confirm(clerk, checked(clerk, cut, {"points": "9"}))
    resent(clerk, clerk.read(way(receipt, "Trở lại như trước")), {"reason": "không phải 9"})
    confirm(clerk, checked(clerk, cut, {"points": "8,5"}))
    story = clerk.read(f"{OF_A}/scorecard").main.one(class_="story")
    assert [total.text for total in story.all(class_="after")] == ["934,00", "936,00", "947,50"]
    assert not story.all(class_="undone")
    assert "Bỏ vì ghi nhầm" not in story.text


@pytest.mark.resting
def test_the_form_asks_whether_the_clusters_document_states_a_corrected_figure(office, clerk):
    sheet = step(office, CARD, "submitted").position
    asked = checked(clerk, sheet, {"lines.0.points": "379"})
    answers = [node.attributes["value"] for node in asked.main.all("input", type="radio")]
    assert {"1", "0"} <= {*answers}
    assert "có ghi I.1" in asked.main.text
    assert "giữ nguyên 380" in resent(clerk, asked, {"corrects.keep_stated": "1"}).main.text


@pytest.mark.resting
def test_a_reviewed_sheet_of_the_wrong_unit_is_led_to_two_entries(office, clerk):
    refused = checked(clerk, step(office, CARD, "submitted").position, {"o.unit": UNSCORED})
    assert "rà soát" in refused.main.one(class_="faults").text
    for right in (
        {"document.printed": "Báo cáo số 8/UBND"},
        {"lines.0.points": "381", "corrects.keep_stated": "0"},
    ):
        confirm(clerk, resent(clerk, clerk.read(way(refused, "tự chấm thật")), right))
    assert office.card(A).stage == "VERIFIED"
    assert f"Phường {UNSCORED}" in clerk.read(way(refused, "ghi điểm tự chấm")).main.text


def test_a_mended_name_leads_to_that_of_the_party_organisation(office, clerk):
    party, unit = (
        step(office, s, "registered") for s in (f"party-organisation/DB-{A}", f"unit/{A}")
    )
    for r, name in ((party, f"Tổ chức đảng {unit.facts.name}"), (unit, "Phường Hoa Sữa")):
        mended = office.put(
            "event.correct-name", STANDING, position=r.position, name=name, reason="sai"
        )
    receipt = clerk.read(f"/desk/PNV:STANDING_BODY/corrections/{mended.position}/receipt")
    assert "viết sai tên «Tổ chức đảng" in clerk.read(way(receipt, "Sửa cả tên này")).main.text


@pytest.mark.resting
def test_a_corrected_rating_is_named_and_is_no_routine(office, clerk):
    rating = step(office, f"party-rating/2024/DB-{A}", "recorded").position
    check = checked(clerk, rating, {"on": "09/12/2024"})
    assert f"DB-{A}" not in check.main.text
    confirm(clerk, check)
    assert "đã sửa" in clerk.read(f"{OF_A}/scorecard").main.one(class_="story").text


def test_a_deduction_leads_to_the_correction_of_its_reprimand(office, clerk):
    of = office.of(UNSCORED)
    paper = {"printed": "Công văn 9/UBND", "date": "2024-10-05"}
    forwarded = office.put(
        "reprimand.forward", STANDING, season="2024", batch="2024-10", month="2024-10",
        documents=[{"code": "VB2", "kind": "PHE_BINH", "document": paper, "units": [UNSCORED]}],
        on_behalf_of="VP", source=MINUTES,
    )  # fmt: skip
    office.put("scorecard.submit", member(UNSCORED), lines=lines(), **of)
    office.put("scorecard.open-review", HEAD, **of)
    applied = office.put(
        "scorecard.apply-reprimand", STANDING, batch="2024-10", document="VB2", criterion="II.4",
        points="15", seen="20", on_behalf_of=HEAD.body, source=MINUTES, **of,
    )  # fmt: skip
    form = mend(clerk, applied.position)
    assert way(form, "Sửa số, ngày") == f"/events/{forwarded.position}/correction"


@pytest.mark.resting
def test_a_kind_of_findings_that_are_all_cured_says_so(clerk, ruling, monkeypatch):
    confirm(clerk, checked(clerk, ruling, {"effects.0.points": "30"}))
    confirm(clerk, checked(clerk, ruling, {"effects.0.points": "73"}))
    # This year left out steps before its award.
    monkeypatch.setattr(
        "ledger.questions.working_year.findings.awards.contradictions", lambda *_: ()
    )
    page = clerk.read("/seasons/2024/findings?kind=AWARDS").main
    assert page.all(class_="finding")
    assert "Khắc phục: chưa" not in page.text
    assert "Chưa đúng quy định" not in page.one(class_="tags").text


def test_the_check_asks_what_a_later_adjustment_keeps(office, clerk):
    of, paper = office.of(UNSCORED), {"printed": "Báo cáo số 8/UBND"}
    sheet = office.put(
        "scorecard.submit", STANDING, lines=lines(), on_behalf_of=UNSCORED, document=paper, **of
    ).position
    office.put("scorecard.open-review", HEAD, **of)
    office.put(
        "scorecard.adjust", STANDING, criterion="I.3", points="70", seen="75", reason="thiếu",
        documents=[paper], on_behalf_of=HEAD.body, source=MINUTES, **of,
    )  # fmt: skip
    assert not checked(clerk, sheet, {"lines.0.points": "381"}).main.all(id="keeping")
    check = checked(clerk, sheet, {"lines.2.points": "72"})
    assert "Chưa chọn thì sổ giữ số điểm" in check.main.one(id="keeping").text
    assert "tức giảm 2,00 điểm; trước là giảm 5,00 điểm" in check.main.text
    kept = clerk.send(check.response.url.path, _keep_size="0")
    assert "Sổ sẽ giữ số điểm" in kept.main.text
    assert "trước là giảm" in kept.main.text
    clerk.send(check.response.url.path, _keep_size="1")
    check = resent(clerk, clerk.read(f"{check.response.url.path}?edit"))
    assert "Sổ sẽ giữ mức tăng, giảm" in check.main.text
    assert "trước là giảm" not in confirm(clerk, check).main.text
    assert office.card(UNSCORED).past[-1].facts.after == 67
