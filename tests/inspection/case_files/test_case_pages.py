"""An inspector's case file: what it keeps, who sees it, and what erasure takes from it."""

from datetime import datetime, timedelta
from functools import partial

import psycopg
from psycopg.sql import SQL, Identifier

from ledger.inspection.case_files import cases, notes_and_closings
from ledger.inspection.case_files.pinning import PinTarget, pin, signals_at
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.values import VIETNAM
from ledger.mail import letters, reminders
from ledger.questions.reporting.feeds import FEEDS
from tests.acts.conftest import (
    ADMIN,
    COUNCIL,
    HEAD,
    HEAD_UNIT,
    INSPECTOR,
    INSPECTORATE,
    PAPER,
    STANDING,
    UNITS,
    A,
    member,
    together,
)
from tests.pages.conftest import HTML

MARKER = "hoaquynh"
REASON = "đơn vị bổ sung minh chứng sau hội nghị"
LAW = {"law": "Luật 91/2025/QH15, Điều 14", "document": PAPER}
GONE = "[đã xóa theo quy định]"
ONE, OTHER = INSPECTOR.person, INSPECTORATE.person


def raise_own(office, criterion, seen, points):
    """The head raises its own unit's points; the position of that event."""
    return office.put(
        "scorecard.adjust", HEAD, criterion=criterion, seen=seen, points=points, reason=REASON,
        documents=[PAPER], **office.of(HEAD_UNIT),
    ).position  # fmt: skip


def favoured(office):
    """Give the season a signal about the head's own unit; its key, and the event behind it."""
    for unit in UNITS:
        office.reviewing(unit)
    raised = raise_own(office, "I.1", "380", "395")
    key = f"OWN_UNIT~{HEAD_UNIT}"
    assert key in signals_at(office.stand.ledger, "2024", raised)
    return key, raised


def press(browser, page, button, status=200, **typed):
    """Send the first form with this button, as a browser without scripts would."""
    form = next(f for f in page.main.all("form") if any(b.text == button for b in f.all("button")))
    sent = {i.attributes["name"]: i.attributes["value"] for i in form.all("input", type="hidden")}
    pressed = next(b for b in form.all("button") if b.text == button).attributes
    if "name" in pressed:
        sent[pressed["name"]] = pressed["value"]
    return browser.send(form.attributes["action"], status, **{**sent, **typed})


def tables_with(office, text):
    """The tables of the whole database in which a text stands, also as bytes."""
    every = "select schemaname, tablename from pg_tables where schemaname !~ '^(pg_|information)'"
    has = SQL("select from {} t where strpos(t::text, %s) > 0 or strpos(t::text, %s) > 0")
    with psycopg.connect(office.stand.owner) as owner:
        return {
            ".".join(table)
            for table in owner.execute(every).fetchall()
            if owner.execute(has.format(Identifier(*table)), (text, text.encode().hex())).rowcount
        }


def test_pins_keep_what_the_page_showed_and_a_closed_signal_comes_back(office, at_desk):
    key, raised = favoured(office)
    ledger, inspector = office.stand.ledger, at_desk(ONE)
    assert "/cases" in inspector.read("/").links
    card = inspector.read(f"/seasons/2024/units/{HEAD_UNIT}/scorecard")
    later = raise_own(office, "I.2", "120", "122")
    press(inspector, card, "Ghim tổng điểm", says="do người gửi bịa ra", points="1")
    press(inspector, card, "Ghim tổng điểm")
    press(inspector, card, "Ghim vào hồ sơ", subject=f"{HEAD_UNIT}/I.2")
    press(inspector, inspector.read(f"/events/{raised}"), "Ghim vào hồ sơ")
    page = inspector.send("/cases/pins", kind="SIGNAL", subject=key, season="2024", position=later)
    (opened,) = cases.cases_of(ledger, ONE)
    total, line, event, signal = page.main.all("article")
    assert "962,50 điểm" in total.one("h2").text
    assert "Hiện nay: 964,50 điểm" in total.text
    assert ("120,00 điểm" in line.one("h2").text, "Hiện nay: 122,00" in line.text) == (True, True)
    assert REASON in event.text
    assert "Chưa kết luận" in signal.text
    assert "bịa ra" not in page.main.text

    refused = press(inspector, page, "Lưu kết luận", 422)
    assert len(refused.main.one("section", role="alert").all("li")) == 2
    closed = press(inspector, page, "Lưu kết luận", outcome="EXPLAINED", reason="Có minh chứng.")
    assert "đã kết luận 1 trong 1 việc" in closed.main.text
    office.put("scorecard.complete-review", HEAD, **office.of(A))
    assert case_file(ledger, opened.id, ONE).matters[-1].closing.outcome == "EXPLAINED"
    third = raise_own(office, "II.1", "170", "175")
    stale = press(inspector, closed, "Lưu kết luận", outcome="UPHELD", reason="Chưa thấy lần ba.")
    assert "1 việc cần xem lại" in stale.main.text
    assert f"Có thêm sự kiện số {third}" in stale.main.text
    press(inspector, stale, "Lưu kết luận", outcome="UPHELD", reason="Ba lần tự cộng.")
    matter = case_file(ledger, opened.id, ONE).matters[-1]
    assert (matter.closing.reason, len(matter.closings)) == ("Ba lần tự cộng.", 3)
    assert third not in matter.signal.positions

    unpin = partial(inspector.send, f"/cases/{opened.id}", _do="unpin")
    assert "không gỡ được" in unpin(422, matter=matter.id).main.text
    assert len(unpin(matter=total.attributes["id"][2:]).main.all("article")) == 3

    second = press(inspector, inspector.read("/cases"), "Mở hồ sơ", title="Khác", season="2024")
    which = press(inspector, card, "Ghim tổng điểm")
    assert len(which.main.all("input", type="radio")) == 2
    there = press(inspector, which, "Ghim vào hồ sơ", case=second.response.url.path[7:])
    assert (there.main.one("h1").text, len(there.main.all("article"))) == ("Khác", 1)


def test_what_does_not_exist_is_not_pinned_and_opens_no_case(office, at_desk):
    office.submitted(A)
    inspector = at_desk(ONE)
    now = inspector.recorded
    for status, kind, subject, other in (
        (404, "FIGURE", A, {"position": now - 1}), (422, "FIGURE", A, {"position": now + 1}),
        (404, "FIGURE", f"{A}/I", {}), (404, "FIGURE", "?", {}), (422, "FIGURE", A, {"until": "x"}),
        (404, "FIGURE", A, {"season": ""}), (404, "SIGNAL", "CROSSED~X", {}), (422, "TEXT", A, {}),
        (404, "FIGURE", A, {"until": "2024-01-02"}),
        (404, "EVENT", str(now), {"position": now - 1}), (404, "EVENT", "x", {}),
    ):  # fmt: skip
        sent = {"kind": kind, "subject": subject, "season": "2024", "position": now, **other}
        inspector.send("/cases/pins", status, **sent)
    assert "chưa có hồ sơ" in inspector.read("/cases").main.one("h1").text
    refused = inspector.send("/cases", 422, title=" ", season="1999", scope="còn đây")
    assert len(refused.main.one("section", role="alert").all("li")) == 2
    assert refused.main.one("textarea").text == "còn đây"


def test_a_case_exists_only_for_its_inspectors_while_they_hold_the_role(office, at_desk):
    office.submitted(A)
    ledger, owner, fellow = office.stand.ledger, at_desk(ONE), at_desk(OTHER)
    case = cases.open_case(ledger, ONE, title=MARKER, season="2024")
    path = f"/cases/{case}"
    pinned = {"kind": "FIGURE", "subject": A, "season": "2024", "position": owner.recorded}

    def finds_nothing(browser):
        theirs, nobodys = (browser.read(p, 404).main for p in (path, "/cases/" + "0" * 16))
        assert theirs.one("p", class_="lead").text == nobodys.one("p", class_="lead").text
        for leaf in ("report", "report.pdf", "report.docx", "evidence.zip"):
            assert browser.client.get(f"{path}/{leaf}").status_code == 404
        browser.send(f"{path}/evidence-bundles", 404)
        browser.send(path, 404, _do="note", note="lạ")
        browser.send("/cases/pins", 404, case=case, **pinned)

    admin = at_desk(ADMIN.person)
    finds_nothing(admin)
    finds_nothing(fellow)
    admin.read("/cases", 404)
    for shown in ("/", f"/seasons/2024/units/{A}/scorecard", f"/events/{owner.recorded}"):
        assert "/cases" in owner.read(shown).response.text
        assert "/cases" not in admin.read(shown).response.text
    assert MARKER not in fellow.read("/cases").response.text
    owner.send(path, 422, _do="add", fellow=ADMIN.person)
    elsewhere = {**HTML, "sec-fetch-site": "cross-site"}
    add = {"_do": "add", "fellow": OTHER}
    assert owner.client.post(path, data=add, headers=elsewhere).status_code == 403
    owner.send(path, **add)
    assert fellow.read(path).main.one("h1").text == MARKER
    fellow.send(path, 422, _do="remove", fellow=ONE)
    owner.send(path, _do="remove", fellow=OTHER)
    finds_nothing(fellow)
    owner.send(path, **add)
    ended = {"person": ONE, "body": INSPECTOR.body, "role": "INSPECTOR", "to_day": "2024-01-31"}
    office.put("role.end", ADMIN, **ended)
    finds_nothing(owner)
    left = case_file(ledger, case, OTHER)
    assert (left.inspectors, left.notes, left.matters) == ((OTHER,), (), ())
    fellow.client.cookies.clear()
    assert "chưa lưu" in fellow.send(path, 401, _do="note", note="chưa lưu").main.text


def test_cases_are_listed_until_the_last_day_of_the_role_and_no_longer(office):
    ledger = office.stand.ledger
    case = cases.open_case(ledger, ONE, title=MARKER, season="2024")
    last = ledger.today()
    office.put("role.end", ADMIN, person=ONE, body=INSPECTOR.body, role="INSPECTOR", to_day=last)
    office.put("role.grant", ADMIN, person=ONE, body="VP", role="OFFICE", from_day=last)
    assert [heading.id for heading in cases.cases_of(ledger, ONE)] == [case]
    ledger.today = lambda: last + timedelta(days=1)
    assert cases.cases_of(ledger, ONE) == []


def test_two_inspectors_who_write_at_once_lose_nothing(office, at_desk):
    ledger = office.stand.ledger
    case = cases.open_case(ledger, ONE, title="Cụm 1", season="2024")
    cases.add_inspector(ledger, case, ONE, OTHER)
    notes = [(ONE, "một"), (OTHER, "hai"), (ONE, "một"), (OTHER, "ba")]
    together(
        *(
            partial(notes_and_closings.write_note, ledger, case, *note, once="form")
            for note in notes
        )
    )
    written = case_file(ledger, case, ONE).notes
    assert sorted(note.text for note in written) == ["ba", "hai", "một"]
    for note in written:
        notes_and_closings.remove_note(ledger, case, ONE, note.id)
    assert {note.text for note in case_file(ledger, case, ONE).notes} == {"ba", "hai"}

    first, second = at_desk(ONE), at_desk(OTHER)
    before = second.read(f"/cases/{case}")
    press(first, first.read(f"/cases/{case}"), "Lưu", title="Cụm 1", scope="của người đầu")
    both = press(second, before, "Lưu", 422, title="Cụm 1", scope="của người sau")
    assert "của người đầu" in both.main.text
    assert both.main.one("textarea", name="scope").text == "của người sau"
    press(second, both, "Lưu", title="Cụm 1", scope="của cả hai")
    assert cases.case_heading(ledger, case, ONE).scope == "của cả hai"


def test_a_question_is_an_event_and_nothing_else_of_a_case_leaves_its_tables(office, at_desk):
    key, raised = favoured(office)
    ledger, inspector = office.stand.ledger, at_desk(ONE)
    case = cases.open_case(ledger, ONE, title=f"Vụ {MARKER}", season="2024", scope=MARKER)
    matter = pin(ledger, case, ONE, PinTarget("SIGNAL", key, raised))
    page = press(inspector, inspector.read(f"/cases/{case}"), "Lưu ghi chú", note=MARKER)
    press(inspector, page, "Lưu kết luận", outcome="UPHELD", reason=MARKER)
    typed = {"whom": f"{HEAD_UNIT}:HEAD", "question": "Vì sao\r\ncộng điểm?"}
    wrong = press(inspector, page, "Xem trước khi ghi", 422, due="mai", **typed)
    assert wrong.main.one("textarea", name="question").text == "Vì sao cộng điểm?"
    for due in ("31/02/2025", "01/01/9999"):
        both = press(inspector, page, "Xem trước khi ghi", 422, whom=HEAD_UNIT, due=due)
        assert len(both.main.one("section", role="alert").all("li")) == 2
    press(inspector, page, "Xem trước khi ghi", 422, due="01/01/2024", **typed)
    typed["due"] = f"{ledger.today():%d/%m/%Y}"
    check = press(inspector, page, "Xem trước khi ghi", **typed)
    assert press(inspector, check, "Sửa lại").main.one("textarea", name="question").text
    assert inspector.recorded == raised
    press(inspector, check, "Ghi vào sổ")
    assert "Chưa trả lời" in press(inspector, check, "Ghi vào sổ").main.one("article").text
    asked = inspector.recorded
    assert (asked, case_file(ledger, case, ONE).matters[0].questions) == (raised + 1, (asked,))
    office.put("inquiry.answer", HEAD, inquiry=asked, answer="Cộng nhầm.", **office.of(HEAD_UNIT))
    assert "Cộng nhầm." in inspector.read(f"/cases/{case}").main.one("article").text

    assert tables_with(office, MARKER) == {"desk.cases", "desk.case_notes", "desk.case_closings"}
    for secret in (case, matter):
        assert all(table.startswith("desk.case") for table in tables_with(office, secret))
    get = inspector.client.get
    feeds = [*(f"/v1/feeds/{feed}" for feed in FEEDS), "/v1/events?limit=1000"]
    outside = [get(path).raise_for_status().text for path in feeds]
    monday, readers = datetime(2025, 1, 20, 9, tzinfo=VIETNAM), [ONE, HEAD.person, member(A).person]
    reminders.queue_due(ledger, monday, readers.copy, address="", sender="PNV", trial=True)
    written = [letter.body for letter in letters.due(ledger)]
    assert written
    assert "Cộng nhầm." in "".join(outside)
    assert [text for text in (*outside, *written) if MARKER in text or case in text] == []
    found = get("/v1/search", params={"q": MARKER}).raise_for_status().json()
    assert [hits for hits in found.values() if isinstance(hits, list) and hits] == []


def test_erasure_reaches_names_in_notes_and_pinned_reasons(office, at_desk):
    key, raised = favoured(office)
    ledger, name = office.stand.ledger, "Nguyễn Văn An"
    person = {"council": "HD", "person": "n-777"}
    office.put("person.name", STANDING, name=name, **person)
    case = cases.open_case(ledger, ONE, title=f"Về ông {name}", season="2024", scope="Cụm 1")
    for what in (("EVENT", str(raised)), ("FIGURE", HEAD_UNIT), ("SIGNAL", key)):
        matter = pin(ledger, case, ONE, PinTarget(*what, raised))
    note = f"Gặp ông {name.upper()} sáng nay. Bà Nguyễn Văn Anh nói: «{REASON}»."
    notes_and_closings.write_note(ledger, case, ONE, note)
    notes_and_closings.close_signal(
        ledger, case, ONE, matter, outcome="UPHELD", reason=f"Đúng; {name} nhận"
    )
    told = office.put("person.erase", STANDING, reason="yêu cầu", **LAW, **person).notices
    approver = STANDING.model_dump(mode="json")
    office.put("erasure.order", COUNCIL, council="HD", positions=[raised], approver=approver, **LAW)
    assert not told  # who erases does not learn that there is a case
    whole = case_file(ledger, case, ONE)
    assert (whole.title, whole.scope) == (GONE, "Cụm 1")
    assert whole.notes[0].text == f"{GONE}. Bà Nguyễn Văn Anh nói: «{GONE}»."
    assert whole.matters[-1].closing.reason == f"Đúng; {GONE}"
    assert tables_with(office, REASON) == set()
    event = at_desk(ONE).read(f"/cases/{case}").main.all("article")[0]
    assert "đã xóa theo luật" in event.text
