"""What is typed into a case, a question or an answer stays text, and goes when it is erased."""

import re
from io import BytesIO

import docx
import openpyxl

from ledger.inspection.case_files import cases
from ledger.inspection.case_files.pinning import PinTarget, pin
from ledger.inspection.case_files.reading import case_file
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, STANDING, UNITS
from tests.desk.test_forewarning import adjusting
from tests.desk.test_recording import confirm
from tests.inspection.case_files.test_case_pages import LAW, ONE, favoured, press, tables_with
from tests.pages.conftest import HTML

MARKUP = '<b id="x">#panic()</b>{{7*7}}$a$&amp;'
NOT_IN_XML = "\ufffe\uffff"


def ask(inspector, case, question):
    """Ask the head from a case's first matter; the position of the question."""
    page = inspector.read(f"/cases/{case}")
    check = press(inspector, page, "Xem trước khi ghi", whom=f"{HEAD_UNIT}:HEAD", question=question)
    press(inspector, check, "Ghi vào sổ")
    return inspector.recorded


def test_a_typed_text_is_markup_in_no_page_report_or_workbook(office, at_desk):
    key, raised = favoured(office)
    ledger, inspector, typed = office.stand.ledger, at_desk(ONE), MARKUP + NOT_IN_XML
    case = cases.open_case(ledger, ONE, title=typed, season="2024", scope=typed)
    pin(ledger, case, ONE, PinTarget("SIGNAL", key, raised))
    page = press(inspector, inspector.read(f"/cases/{case}"), "Lưu ghi chú", note=typed)
    press(inspector, page, "Lưu kết luận", outcome="UPHELD", reason=typed)
    asked, answers = ask(inspector, case, typed), ["=1+1", "{=1+1}", "<r><t>đậm</t></r>"]
    for answer in answers:
        office.put("inquiry.answer", HEAD, inquiry=asked, answer=answer, **office.of(HEAD_UNIT))

    for path in ("/cases", f"/cases/{case}", f"/cases/{case}/report", f"/events/{asked}"):
        page = inspector.read(path)
        assert MARKUP in page.main.text
        assert '<b id="x">' not in page.response.text

    def file(path, **params):
        return BytesIO(inspector.client.get(path, params=params).raise_for_status().content)

    note = case_file(ledger, case, ONE).matters[0].notes[0].id
    word = docx.Document(file(f"/cases/{case}/report.docx", note=note))
    assert sum(MARKUP in paragraph.text for paragraph in word.paragraphs) == 5
    assert (
        file(f"/cases/{case}/report.pdf", note=note).read(5) == b"%PDF-"
    )  # as code it would panic
    book = openpyxl.load_workbook(file("/seasons/2024/events.xlsx", kind="inquiry"))
    cells = {cell.value: cell.data_type for row in book.active.iter_rows() for cell in row}
    assert [cells.get(answer) for answer in answers] == ["s"] * 3


def test_what_no_page_sends_is_refused(office, at_desk):
    key, raised = favoured(office)
    inspector = at_desk(ONE)
    case = cases.open_case(office.stand.ledger, ONE, title="Cụm 1", season="2024")
    matter = pin(office.stand.ledger, case, ONE, PinTarget("SIGNAL", key, raised))
    pinned = {"kind": "FIGURE", "subject": HEAD_UNIT, "season": "2024", "position": raised}
    asked = {"_do": "put", "matter": matter, "whom": HEAD_UNIT, "question": "Vì sao?"}
    closed = {"_do": "close", "matter": matter, "outcome": "UPHELD", "reason": "Đúng."}
    for path, sent in (
        ("pins", {**pinned, "subject": f"{HEAD_UNIT}\0"}),
        ("pins", {**pinned, "subject": f"{HEAD_UNIT}/I.1\0"}),
        ("pins", {**pinned, "until": "0001-01-01"}),
        (case, asked), (case, {**asked, "_marks": "a b"}), (case, {**asked, "_marks": "a"}),
        (case, {**closed, "position": raised + 9}), (case, {"_do": "note", "note": "a\0"}),
        (case, {"_do": "describe", "title": "Khác", "version": str(2**40)}),
    ):  # fmt: skip
        answer = inspector.client.post(f"/cases/{path}", data=sent, headers=HTML)
        assert answer.status_code in {404, 422}, sent
    assert inspector.recorded == raised


def test_erasure_reaches_a_question_its_answer_and_a_reason_from_the_check_page(office, at_desk):
    for unit in UNITS:
        office.reviewing(unit, I_1="375" if unit == HEAD_UNIT else "380")
    ledger, inspector, head = office.stand.ledger, at_desk(ONE), at_desk(HEAD.person)
    texts = why, question, answer = "Ông Cường đã dặn", "Ông Cường dặn gì", "Ông Cường quên rồi"
    confirm(head, adjusting(head, HEAD_UNIT, "375", "395"), _why=why)
    warned = head.recorded
    case = cases.open_case(ledger, ONE, title="Cụm 1", season="2024", scope=f"Từ «{why}»")
    pin(ledger, case, ONE, PinTarget("SIGNAL", f"OWN_UNIT~{HEAD_UNIT}", warned))
    asked = ask(inspector, case, question)
    place = {"o.season": "2024", "o.unit": HEAD_UNIT}
    path = f"/desk/{HEAD_UNIT}:HEAD/acts/inquiry.answer"
    confirm(head, head.send(path, inquiry=str(asked), answer=answer, **place))
    page = press(inspector, inspector.read(f"/cases/{case}"), "Lưu ghi chú", note=question)
    page = press(inspector, page, "Lưu kết luận", outcome="UPHELD", reason=answer)
    assert [page.main.text.count(text) for text in texts] == [3, 2, 2]

    positions, approver = [warned, asked, head.recorded], STANDING.model_dump(mode="json")
    office.put(
        "erasure.order", COUNCIL, council="HD", positions=positions, approver=approver, **LAW
    )
    assert tables_with(office, "Cường") == set()
    for shown in (f"/cases/{case}", "/v1/seasons/2024/inquiries", "/seasons/2024/signals"):
        assert "Cường" not in inspector.client.get(shown).raise_for_status().text
    word = docx.Document(BytesIO(inspector.client.get(f"/cases/{case}/report.docx").content))
    assert sum("đã được xóa khỏi sổ" in paragraph.text for paragraph in word.paragraphs) == 3


def test_the_command_of_a_question_does_not_tell_that_it_came_from_a_case(office, at_desk):
    key, raised = favoured(office)
    ledger, inspector = office.stand.ledger, at_desk(ONE)
    case = cases.open_case(ledger, ONE, title="Cụm 1", season="2024")
    pin(ledger, case, ONE, PinTarget("SIGNAL", key, raised))
    ask(inspector, case, "Vì sao?")
    typed = {"o.season": "2024", "o.unit": HEAD_UNIT, "question": "Vì sao?"}
    confirm(inspector, inspector.send("/desk/TTT:INSPECTOR/acts/inquiry.ask", **typed))
    one, other = (re.sub("[0-9a-f]{16}", "", r.command) for r in ledger.journal.since(raised))
    assert one == other


def test_an_inspector_whose_name_was_erased_pins_to_a_new_case(office, at_desk):
    office.submitted(HEAD_UNIT)
    inspector, person = at_desk(ONE), {"council": "HD", "person": ONE}
    card = f"/seasons/2024/units/{HEAD_UNIT}/scorecard"
    office.put("person.name", STANDING, name="Nguyễn Văn An", **person)
    first = press(inspector, inspector.read(card), "Ghim tổng điểm").response.url.path
    office.put("person.erase", STANDING, reason="yêu cầu", **LAW, **person)
    assert press(inspector, inspector.read(card), "Ghim tổng điểm").response.url.path != first
