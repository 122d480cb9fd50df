"""From a form to a receipt: nothing typed is lost, and nothing is recorded twice or unseen."""

import psycopg
import pytest

from ledger.accounts import sessions
from tests.acts.conftest import (
    ADMIN,
    CITY,
    COUNCIL,
    DEPUTY,
    HEAD,
    PAPER,
    STANDING,
    member,
)
from tests.acts.test_ranking import criteria
from tests.pages.conftest import HTML, Visit
from tests.pages.reading import Read

DESK = "/desk/PNV:STANDING_BODY"
NEW = {"code": "PX50", "name": "UBND phường Mới", "from_day": "05/12/2024"}
PDF = ("Quyết định.pdf", b"%PDF-1.7 ...", "application/pdf")
A = "PX01"


class Browser(Visit):
    """Somebody at the desk, without scripts."""

    def send(self, path: str, status: int = 200, files=None, **typed: str) -> Read:
        response = self.client.post(path, data=typed, files=files, headers=HTML)
        assert response.status_code == status, response.text
        return Read(response)

    @property
    def recorded(self) -> int:
        return self.ledger.journal.head()[0]


@pytest.fixture
def clerk(at_desk) -> Browser:
    return at_desk(STANDING.person)


def version(page: Read) -> str:
    """The version that a check page lets its reader confirm."""
    return page.main.one("input", name="_version").attributes["value"]


def confirm(browser: Browser, page: Read, **more: str) -> Read:
    return browser.send(page.response.url.path, _version=version(page), _do="record", **more)


def test_a_document_in_a_list_is_one_line_too(office, at_desk):
    form = at_desk(member(A).person).read(f"/desk/{A}:MEMBER/acts/dispute.raise").main
    folded = {i.attributes["name"] for fold in form.all("details") for i in fold.all("input")}
    assert {"documents.0.issuer", "documents.0.date"} <= folded
    assert form.all("input", name="documents.0.printed")
    assert "documents.0.printed" not in folded


def test_a_form_is_checked_then_recorded_and_its_receipt_names_the_event(clerk):
    head = clerk.recorded
    check = clerk.send(f"{DESK}/acts/unit.register", **NEW)
    assert "Đăng ký đơn vị UBND phường Mới" in check.main.text
    assert clerk.recorded == head
    receipt = confirm(clerk, check)
    assert clerk.recorded == head + 1
    assert f"sự kiện số {head + 1}" in receipt.main.text
    (made,) = [link for link in receipt.main.all("a") if link.text == "UBND phường Mới"]
    assert made.attributes["href"].startswith("/bodies/")


def test_the_check_and_the_receipt_name_the_person_who_gets_a_role(at_desk):
    admin = at_desk(ADMIN.person)
    where = {"o.person": "p-moi", "body": "PNV", "role": "STANDING_BODY", "from_day": "05/12/2024"}
    check = admin.send("/desk/PNV:ADMIN/acts/role.grant", **where, status=200)
    assert "Người: p-moi" in check.main.text
    receipt = confirm(admin, check)
    assert "Người: Thường trực Hội đồng TĐKT, " in receipt.main.text
    assert receipt.main.one("div", class_="onward").one("a", href="/desk/PNV:ADMIN/accounts")


def test_a_new_season_is_proposed_under_the_next_free_year_and_empty_fields_are_called_empty(clerk):
    path = f"{DESK}/acts/season.open"
    proposed = clerk.read(path).main.one("input", name="code").attributes["value"]
    assert proposed == "2025"  # the office has a season 2024
    assert "Tên: còn để trống" in clerk.send(path, code=proposed).main.text


def test_a_form_that_is_confirmed_again_leads_to_the_same_receipt(clerk):
    check = clerk.send(f"{DESK}/acts/unit.register", **NEW)
    first = confirm(clerk, check)
    head = clerk.recorded
    assert confirm(clerk, check).main.text == first.main.text
    assert clerk.recorded == head


def test_the_events_the_mark_on_the_form_and_its_files_are_one_transaction(clerk, stand):
    """So a service that is killed has recorded all of them or none."""
    typed = {**NEW, "document.printed": "QĐ 1"}
    confirm(
        clerk, clerk.send(f"{DESK}/acts/unit.register", files={"document.upload": PDF}, **typed)
    )
    with psycopg.connect(stand.owner) as connection:
        written = connection.execute(
            "select (select xmin from ledger.events order by notification_id desc limit 1),"
            " (select xmin from desk.forms where recorded is not null),"
            " (select xmin from ledger.files)"
        ).fetchone()
        left = connection.execute("select count(*) from desk.uploads").fetchone()
    assert len(set(written)) == 1
    assert left == (0,)
    event = clerk.ledger.journal.at(clerk.recorded)
    assert clerk.ledger.file(event.facts.document.file) == (PDF[2], PDF[1])


def test_a_form_that_was_changed_in_another_tab_is_shown_again_before_it_is_recorded(clerk):
    check = clerk.send(f"{DESK}/acts/unit.register", **NEW)
    form = check.response.url.path.rpartition("/")[2]
    clerk.send(f"{DESK}/acts/unit.register", _form=form, **{**NEW, "name": "Phường khác"})
    head = clerk.recorded
    again = confirm(clerk, check)
    assert clerk.recorded == head
    assert "vừa thay đổi" in again.main.text
    assert "Phường khác" in again.main.text
    confirm(clerk, again)
    assert clerk.ledger.journal.at(head + 1).facts.name == "Phường khác"


ADJUST = {
    "criterion": "I.3", "points": "66", "reason": "Hai công trình chưa xử lý",
    "documents.0.printed": "Biên bản 08", "o.season": "2024", "o.unit": A,
}  # fmt: skip


@pytest.mark.parametrize(("answer", "becomes"), [("go", ("70.00", "66.00")), ("leave", None)])
def test_a_figure_that_moved_since_the_form_was_opened_is_asked_about(
    office, at_desk, answer, becomes
):
    office.reviewing(A)
    head, at = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    opened = str(head.recorded)
    office.put(
        "scorecard.adjust", DEPUTY, criterion="I.3", points="70", seen="75", reason="thiếu",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip
    asked = head.send(f"{at}/acts/scorecard.adjust", _opened=opened, **ADJUST)
    assert "nay là 70,00 điểm, không còn là 75,00" in asked.main.text
    position = head.recorded
    (radio,) = asked.main.all("input", type="radio", value=answer)
    check = head.send(asked.response.url.path, _do="settle", **{radio.attributes["name"]: answer})
    assert head.recorded == position
    if becomes:
        assert "từ 70,00 thành 66,00" in check.main.text
        confirm(head, check)
        facts = head.ledger.journal.at(position + 1).facts
        assert (str(facts.before), str(facts.after)) == becomes


def test_a_figure_that_moves_between_the_check_and_the_record_leads_back_to_the_check(
    office, at_desk
):
    office.reviewing(A)
    head, at = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    check = head.send(f"{at}/acts/scorecard.adjust", _opened=str(head.recorded), **ADJUST)
    assert "947,50" in check.main.text  # the total before
    assert "938,50" in check.main.text  # and after
    office.put(
        "scorecard.adjust", DEPUTY, criterion="I.3", points="70", seen="75", reason="thiếu",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip
    position = head.recorded
    assert "nay là 70,00 điểm" in confirm(head, check).main.text
    assert head.recorded == position


def test_an_act_that_locks_is_recorded_only_with_its_tick(office, at_desk):
    city = at_desk(CITY.person)
    of = {"o.season": "2024", "o.unit": A, "outcome": "GRANTED", "level": "CITY_FLAG"}
    decided = {**of, "document.printed": "QĐ 9"}
    check = city.send(f"/desk/{CITY.body}:{CITY.role}/acts/award.decide", **decided)
    head = city.recorded
    asked = confirm(city, check)
    assert "đánh dấu vào ô này" in asked.main.text
    assert city.recorded == head
    confirm(city, asked, _sure="1")
    assert city.recorded > head


def test_a_file_of_another_kind_than_its_name_says_is_refused_and_nothing_is_lost(clerk):
    false = ("Quyết định.pdf", b"<script>alert(1)</script>", "application/pdf")
    page = clerk.send(f"{DESK}/acts/unit.register", files={"document.upload": false}, **NEW)
    assert "nội dung không phải là tệp pdf" in page.main.text
    assert page.main.one("input", name="name").attributes["value"] == NEW["name"]


def test_a_file_stays_with_the_form_until_it_is_taken_away(clerk):
    typed = {**NEW, "document.printed": "QĐ 1", "from_day": "hôm qua"}
    page = clerk.send(f"{DESK}/acts/unit.register", files={"document.upload": PDF}, **typed)
    assert PDF[0] in page.main.text
    form = page.main.one("input", name="_form").attributes["value"]
    typed |= {"_form": form, "from_day": NEW["from_day"]}
    assert PDF[0] in clerk.send(f"{DESK}/acts/unit.register", **typed).main.text
    page = clerk.send(f"{DESK}/acts/unit.register", _remove="document.upload", **typed)
    assert PDF[0] not in page.main.text


def test_what_is_sent_after_the_session_ended_comes_back_and_can_be_sent_again(clerk):
    session = clerk.client.cookies["thidua-session"]
    sessions.end(clerk.ledger, session)
    typed = {**NEW, "name": "Phường «<b>Mới</b>»"}
    page = clerk.send(f"{DESK}/acts/unit.register", 401, files={"document.upload": PDF}, **typed)
    assert "vẫn còn trên trang này" in page.main.text
    assert page.main.one("input", type="file").attributes["name"] == "document.upload"
    held = {t.attributes["name"]: t.text for t in page.main.all("textarea")}
    assert held == typed
    clerk.client.cookies.clear()
    clerk.client.cookies.set("thidua-session", sessions.begin(clerk.ledger, STANDING.person))
    there = page.main.one("form").attributes["action"]
    assert "Kiểm tra trước khi ghi" in clerk.send(there, **held).main.text


def test_another_sites_page_gets_nothing_back(clerk):
    clerk.client.cookies.clear()
    headers = {"Accept": "text/html", "Sec-Fetch-Site": "cross-site"}
    answer = clerk.client.post(f"{DESK}/acts/unit.register", data=NEW, headers=headers)
    assert answer.status_code == 401
    assert NEW["name"] not in answer.text


def test_a_former_official_gets_neither_a_form_nor_anything_recorded(office, at_desk):
    other = {"person": STANDING.person, "body": "VP", "role": "OFFICE", "from_day": "2024-01-01"}
    office.put("role.grant", ADMIN, **other)  # so they may still read
    clerk = at_desk(STANDING.person)
    check = clerk.send(f"{DESK}/acts/unit.register", **NEW)
    office.put(
        "role.end", ADMIN, person=STANDING.person, body="PNV", role="STANDING_BODY",
        to_day="2024-12-19",
    )  # fmt: skip
    head = clerk.recorded
    path, form = f"{DESK}/acts/unit.register", check.response.url.path
    clerk.read(path, 403)
    clerk.send(path, 403, **NEW, on="01/12/2024")
    clerk.send(form, 403, _version=version(check), _do="record")
    assert clerk.recorded == head


def test_of_a_whole_clusters_adjustments_only_the_line_that_moved_is_asked_about(office, at_desk):
    office.reviewing(A)
    office.reviewing("PX04")
    head, at = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    typed = {
        "o.season": "2024",
        "o.cluster": "C1",
        "reason": "thiếu",
        "_opened": str(head.recorded),
    }
    typed |= {"documents.0.printed": "Biên bản 08"}
    for n, unit in enumerate((A, "PX04")):
        typed |= {f"lines.{n}.unit": unit, f"lines.{n}.criterion": "I.3", f"lines.{n}.points": "66"}
    office.put(
        "scorecard.adjust", DEPUTY, criterion="I.3", points="70", seen="75", reason="thiếu",
        documents=[PAPER], **office.of(A),
    )  # fmt: skip
    asked = head.send(f"{at}/acts/cluster.adjust", **typed)
    assert "Phường PX01: tiêu chí I.3 nay là 70,00 điểm" in asked.main.text
    (leave,) = asked.main.all("input", type="radio", value="leave")
    check = head.send(asked.response.url.path, _do="settle", **{leave.attributes["name"]: "leave"})
    position = head.recorded
    confirm(head, check)
    (event,) = head.ledger.journal.since(position)
    assert (event.stream, str(event.facts.after)) == ("scorecard/2024/PX04", "66.00")


def test_the_check_says_what_a_figure_does_to_the_total_and_to_awards(office, at_desk):
    office.verified(A)
    office.rated(A)
    office.granted(A)
    council = at_desk(COUNCIL.person)
    line = {"lines.0.criterion": "II.1", "lines.0.points": "100"}
    check = council.send(
        f"/desk/{COUNCIL.body}:COUNCIL/acts/scorecard.determine", reason="thiếu minh chứng",
        **{"o.season": "2024", "o.unit": A, "document.printed": "QĐ 9", **line},
    )  # fmt: skip
    says = check.main.text
    assert "947,50 877,50" in says
    assert "được xét đến Cờ thi đua Chính phủ, sau khi ghi được xét đến Bằng khen" in says
    assert "Đánh dấu xem xét lại Cờ thi đua Thành phố" in says
    assert "vì điểm thay đổi tại việc này" in says


def test_an_adjustment_is_not_called_no_change_while_the_total_is_incomplete(office, at_desk):
    criteria(office, **{"II.4": {"scored_by": "HEAD"}})
    office.reviewing(A)
    head, path = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD/acts/scorecard.adjust"
    form = head.read(f"{path}?season=2024&unit={A}&criterion=I.3").main.text
    assert "Bắt buộc khi không dẫn cuộc họp hay giải trình." in form
    check = head.send(
        path, criterion="I.3", points="70", reason="thiếu minh chứng",
        **{"o.season": "2024", "o.unit": A, "documents.0.printed": "BB 9"},
    ).main.text  # fmt: skip
    assert "942,50 tạm tính" in check
    assert "không đổi" not in check
    card = head.read(f"/seasons/2024/units/{A}/scorecard").main.text
    assert "đang có giá trị" not in card


def test_a_file_that_was_sent_before_is_chosen_again_with_the_details_of_its_document(clerk):
    path = f"{DESK}/acts/unit.register"
    typed = {**NEW, "document.printed": "QĐ 1", "document.date": "05/12/2024"}
    confirm(clerk, clerk.send(path, files={"document.upload": PDF}, **typed))
    first = clerk.ledger.journal.at(clerk.recorded).facts.document
    again = clerk.read(path).main.one("select", name="document.file")
    assert {o.attributes["value"]: o.text for o in again.all("option")}[first.file] == "QĐ 1"
    other = {"code": "PX51", "name": "UBND phường Khác", "from_day": "05/12/2024"}
    confirm(clerk, clerk.send(path, **other, **{"document.file": first.file}))
    assert clerk.ledger.journal.at(clerk.recorded).facts.document == first


def test_details_are_read_from_the_line_of_a_document_and_shown_and_typed_ones_count(clerk):
    line = "Quyết định số 30/QĐ-UBND ngày 02/12/2024"
    typed = {**NEW, "document.printed": line, "document.date": "03/12/2024"}
    check = clerk.send(f"{DESK}/acts/unit.register", **typed)
    assert f"«{line}», sổ đọc ra: số 30, ký hiệu QĐ-UBND." in check.main.text
    confirm(clerk, check)
    paper = clerk.ledger.journal.at(clerk.recorded).facts.document
    assert (paper.number, paper.symbol, str(paper.date)) == ("30", "QĐ-UBND", "2024-12-03")


def test_a_role_that_nobody_grants_is_not_offered(at_desk):
    form = at_desk(ADMIN.person).read("/desk/PNV:ADMIN/acts/role.grant?new.person=p-moi").main
    offered = {o.attributes["value"] for o in form.one("select", name="role").all("option")}
    assert "OFFICE" in offered
    assert not offered & {"HEAD", "DEPUTY"}


def test_units_are_offered_as_long_as_the_stage_of_their_card_allows_the_act(office, at_desk):
    office.submitted(A)
    office.reviewing("PX04")
    head, at = at_desk(HEAD.person), f"/desk/{HEAD.body}:HEAD"
    asked = head.read(f"{at}/acts/scorecard.open-review?season=2024&choose").main
    offered = {o.attributes["value"] for o in asked.one("select", name="unit").all("option")}
    assert offered - {""} == {A}
    assert "Khối trưởng" not in asked.text  # C1 is a cluster, not a block


def test_the_council_sees_on_its_board_which_awards_to_look_at_again(office, at_desk):
    office.verified(A)
    office.rated(A)
    office.granted(A)
    council = at_desk(COUNCIL.person)
    work = f"/desk/{COUNCIL.body}:COUNCIL/seasons/2024/work"
    assert "cần xem xét lại" not in council.read(work).main.text
    office.put(
        "scorecard.determine", COUNCIL, reason="thiếu", document=PAPER,
        lines=[{"criterion": "II.1", "points": "100", "seen": "170"}], **office.of(A),
    )  # fmt: skip
    assert "Cờ thi đua Thành phố cần xem xét lại" in council.read(work).main.text


def test_a_unit_that_may_be_there_already_is_recorded_only_with_the_box_ticked(clerk):
    group = {**NEW, "name": "Tổ dân phố số 5"}
    first = clerk.send(f"{DESK}/acts/unit.register", **group)
    assert not first.main.all("input", name="_sure")
    confirm(clerk, first)
    head = clerk.recorded
    check = clerk.send(f"{DESK}/acts/unit.register", **group | {"code": "PX51", "name": "TDP 5"})
    assert "«TDP 5» có thể trùng với «Tổ dân phố số 5»" in check.main.text
    assert "Hãy đánh dấu vào ô này" in confirm(clerk, check).main.text
    assert clerk.recorded == head
    confirm(clerk, check, _sure="1")
    assert clerk.recorded == head + 1


@pytest.mark.parametrize("act", ["unit.dissolve?unit=PX01", "unit.reorganise"])
def test_the_form_that_ends_a_unit_proposes_to_end_its_membership(clerk, act):
    form = clerk.read(f"{DESK}/acts/{act}").main
    assert "checked" in form.one("input", name="end_memberships", value="1").attributes
