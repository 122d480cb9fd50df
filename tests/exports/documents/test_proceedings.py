"""The papers that end a year say what was voted and decided, and who may sign them."""

import re
from dataclasses import replace
from datetime import UTC, date, datetime
from hashlib import sha256
from io import BytesIO

import docx
import pytest
from docx.oxml.ns import qn
from pypdf import PdfReader

from ledger.desk.forms.known_documents import known_documents
from ledger.desk.signing import letterheads, paper_drafts, papers
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PROCEEDINGS_PAPERS, PaperKind
from ledger.exports.documents.office import OfficeSettings, Particulars
from ledger.exports.documents.parts import Closing
from ledger.exports.documents.printing import render_pdf
from ledger.exports.documents.word import render_docx
from ledger.kernel.refusals import NotAllowed, Refused, Unknown
from ledger.questions.awarding.unit_years import unit_years
from tests.acts.conftest import (
    COUNCIL,
    DISTRICT,
    HEAD,
    HEAD_UNIT,
    STANDING,
    UNITS,
    A,
    member,
    with_office,
)
from tests.cli.conftest import thidua  # noqa: F401 — a fixture
from tests.conftest import built, standing
from tests.desk.conftest import at_desk, office  # noqa: F401 — fixtures
from tests.exports.documents.reprinting import made_again
from tests.exports.documents.test_papers import rows, texts
from tests.regulations.ward import SEASON, WARD, Ward, under

B, C = UNITS[3:5]
C1, YK = {"season": SEASON, "cluster": "C1"}, {"season": SEASON, "dispute": "YK"}
GRADES = """
[[grades]]
clause = "9.2"
code = "XS"
name = "Xuất sắc"
threshold = "900.00"

[[grades]]
clause = "9.2"
code = "TOT"
name = "Tốt"
threshold = "700.00"
"""
NOON = datetime(2026, 12, 26, 5, tzinfo=UTC)
PERSONS = {
    "TVHD-01": ("Hoàng Văn Mẫu", "Chủ tịch UBND phường"),
    "TVHD-02": ("Lê Thị Mẫu", "Trưởng phòng Văn hóa - Xã hội"),
    "TVHD-03": ("Đỗ Quang Mẫu", "Chánh Văn phòng"),
    "TVHD-04": ("Vũ Lan Mẫu", "Chủ tịch Ủy ban Mặt trận Tổ quốc phường"),
}
MINUTES = PaperRequest(PaperKind.COUNCIL_MINUTES, "PH")
COUNT = PaperRequest(PaperKind.BALLOT_RECORD, "CO-TP")
RULING = PaperRequest(PaperKind.DISPUTE_DECISION, "YK")
GRADING = PaperRequest(PaperKind.GRADE_DECISION, "C1")
AWARDING = PaperRequest(PaperKind.AWARD_DECISION, "HD")
UPWARD = PaperRequest(PaperKind.UPWARD_PROPOSAL, "HD")


def cited(text):
    return {"document": {"printed": text}}


@pytest.fixture
def stand(request, postgres, template):
    of = built(postgres, with_office(postgres, template), "council_sat", _sit)
    if "ended" in request.fixturenames:
        of = built(postgres, of, "council_ended", lambda stand: _end(_ward(stand)))
    with standing(postgres, of) as stand:
        yield stand


@pytest.fixture
def ward(stand):
    """A ward whose council has sat, with a disagreement before it."""
    return _ward(stand)


@pytest.fixture
def ended(ward):
    """The ward after all votes and decisions."""
    return ward


def _ward(stand):
    stand.ledger.today = lambda: date(2026, 12, 26)
    return Ward(stand)


def _sit(stand):
    ward = under(stand, WARD + GRADES)
    for unit, total in ((A, 950), (B, 920), (C, 820)):
        ward.submitted(unit, I_1=str(total - 567.5))
    ward.put("cluster.open-reviews", HEAD, **C1)
    ward.put("cluster.complete-reviews", HEAD, **C1)
    ward.put(
        "dispute.raise", member(A), code="YK", kind="SCORE", unit=A, criterion="I.3",
        claimed="70", reason="Số liệu đã đổi", **C1,
    )  # fmt: skip
    ward.put(
        "meeting.hold", HEAD, meeting="TB", kind="PREPARATORY", chair=HEAD_UNIT, present=UNITS, **C1
    )
    cards = [{"unit": A, "unsettled": ["I.3"]}, {"unit": B}, {"unit": C}]
    ward.put("cluster.agree-scores", HEAD, meeting="TB", cards=cards, **C1)
    ward.put("dispute.escalate", HEAD, reason="Chưa xong", **cited("Báo cáo số 05/BC-CTĐ"), **YK)
    ward.put(
        "meeting.hold", STANDING, season=SEASON, meeting="PH", kind="COUNCIL", chair="TVHD-01",
        secretary="TVHD-02", members=[*PERSONS], present=[*PERSONS][:3],
        absent_in_writing=["TVHD-04"],
        persons=[{"member": c, "name": n, "title": t} for c, (n, t) in PERSONS.items()],
    )  # fmt: skip


def vote(ward, *opinions):
    votes = [
        {"member": code, "opinion": one, "reserves": one == "AGAINST", "in_writing": n == 3}
        for n, (code, one) in enumerate(zip(PERSONS, opinions, strict=True))
    ]
    ward.put(
        "dispute.record-ballot", COUNCIL, motion={"points": "73"}, votes=votes, meeting="PH",
        dissent="Minh chứng gửi sau thời hạn", **YK,
    )  # fmt: skip


def rule(ward, points):
    effects = [{"unit": A, "criterion": "I.3", "points": points, "seen": "75"}]
    ward.put(
        "dispute.decide", COUNCIL, effects=effects, reasons="Đã xem hồ sơ", **cited("QĐ 1"), **YK
    )


def ballot(ward):
    results = [{"unit": A, "in_favour": 4}, {"unit": B, "in_favour": 2, "against": 1, "blank": 1}]
    ward.put(
        "award.record-ballot", COUNCIL, season=SEASON, level="CO-TP", members=4, present=3,
        in_writing=1, results=results, meeting="PH", **cited("BB 2"),
    )  # fmt: skip


def grade(ward, by, paper, reason=None, **grades):
    lines = [{"unit": unit, "grade": one, "reason": reason} for unit, one in grades.items()]
    ward.put("grade.decide-all", by, lines=lines, **cited(paper), **C1)


def propose(ward, by, paper, **levels):
    lines = [{"unit": unit, "level": level} for unit, level in levels.items()]
    ward.put("award.propose-all", by, season=SEASON, lines=lines, **cited(paper))


def award(ward, paper, **outcomes):
    lines = [
        {"unit": unit, "level": "GK-PHUONG", "outcome": outcome, "reason": "Chờ kết luận thanh tra"}
        for unit, outcome in outcomes.items()
    ]
    return ward.put("award.decide-all", DISTRICT, season=SEASON, lines=lines, **cited(paper))


def _end(ward):
    vote(ward, "FOR", "FOR", "AGAINST", "FOR")
    rule(ward, "73")
    ballot(ward)
    grade(ward, DISTRICT, "QĐ 3", **{C: "TOT", A: "XS", B: "XS"})
    levels = {A: "CO-TP", B: "GK-PHUONG", C: "GK-PHUONG"}
    propose(ward, COUNCIL, "Tờ trình số 04/TTr-HĐTĐKT ngày 26/12/2026", **levels)
    award(ward, "QĐ 5", **{B: "GRANTED", C: "DEFERRED"})
    propose(ward, DISTRICT, "TTr 6", **{A: "CO-TP"})


def drawn(ward, wanted, **given):
    return papers.drawing(ward.stand.ledger, SEASON, **given).paper(wanted)


def said(ward, wanted, **given):
    return " ".join(texts(drawn(ward, wanted, **given).parts))


def cells(paper):
    return [[cell.text for cell in row.cells] for row in rows(paper)]


def signer(paper):
    return next(part.sign.lines for part in paper.parts if isinstance(part, Closing))


def test_nothing_is_drawn_of_what_was_not_voted_or_decided(ward):
    assert papers.drawing(ward.stand.ledger, SEASON).proceedings_requests() == [MINUTES]
    vote(ward, "FOR", "FOR", "AGAINST", "AGAINST")
    for wanted in (COUNT, RULING, GRADING, AWARDING, UPWARD):
        with pytest.raises(Refused, match="chưa"):
            drawn(ward, wanted)
    for kind in PROCEEDINGS_PAPERS:
        with pytest.raises(Unknown):
            drawn(ward, PaperRequest(kind, "TB"))
    assert "Phương án không được thông qua" in said(ward, MINUTES)


@pytest.mark.resting
def test_each_paper_is_offered_and_comes_as_pdf_and_word(ended, at_desk):  # noqa: F811
    drawing = papers.drawing(ended.stand.ledger, SEASON)
    assert drawing.proceedings_requests() == [RULING, COUNT, MINUTES, GRADING, AWARDING, UPWARD]
    links = " ".join(at_desk(STANDING.person).read(f"/seasons/{SEASON}/papers").links)
    for wanted in drawing.proceedings_requests():
        paper, at = (
            drawing.paper(wanted),
            f"/seasons/{SEASON}/papers/{wanted.kind}/{wanted.subject}",
        )
        assert render_pdf(paper, drawing.recorded_at).startswith(b"%PDF-")
        assert docx.Document(BytesIO(render_docx(paper))).paragraphs
        assert not re.search(r"TVHD|CO-TP|GK-PHUONG|meeting/|[A-Z]{3,}_", " ".join(texts(paper)))
        assert f"{at}?format=docx" in links
        assert f"STANDING_BODY{at}" in links


def in_pdf(file: bytes) -> str:
    """Return the text of a PDF without its artifacts: page numbers, footers, repeated heads."""
    marks = []

    def blank_artifacts(operator, operands, *_):
        if operator in {b"BMC", b"BDC"}:
            marks.append(operands[0])
        elif operator == b"EMC":
            marks.pop()
        elif operator in {b"Tj", b"TJ"} and "/Artifact" in marks:
            operands[0] = b""

    pages = PdfReader(BytesIO(file)).pages
    return "".join(page.extract_text(visitor_operand_before=blank_artifacts) for page in pages)


@pytest.mark.resting
def test_word_and_pdf_have_the_same_words_for_every_kind_of_paper(ended):
    ledger, typed = ended.stand.ledger, Particulars(number="01", date=date(2026, 12, 26))
    own = OfficeSettings(symbol="M", place="Mẫu", signer="Lê Văn Ký", maker="Đỗ Thị Lập")
    drawing, differing = DocumentBuilder(ledger, SEASON, lambda _: own), {}
    subjects = {
        "unit": A, "cluster": "C1", "dispute": "YK", "council": "HD", "meeting": "PH",
        "level": "CO-TP",
    }  # fmt: skip
    for kind in (
        kind for kind in PaperKind if kind.trait.has_word_file
    ):  # the others come only as PDF
        paper = drawing.paper(PaperRequest(kind, subjects[kind.trait.subject_type]), typed)
        file, word = (
            render_pdf(paper, drawing.recorded_at),
            docx.Document(BytesIO(render_docx(paper))),
        )
        in_word = "".join(run.text or "" for run in word.element.body.iter(qn("w:t")))
        # The formats break lines in different places, so only the letters are compared.
        ours, theirs = ("".join(text.split()) for text in (in_word, in_pdf(file)))
        if kind is PaperKind.SUMMARY:  # the PDF draws a heading that spans two rows after both
            ours, theirs = ("".join(sorted(text)) for text in (ours, theirs))
        if ours != theirs:
            at = next(n for n in range(len(ours) + 1) if ours[n : n + 1] != theirs[n : n + 1])
            differing[kind.value] = ours[at : at + 40], theirs[at : at + 40]
        feet = word.sections[0].footer, word.sections[0].first_page_footer
        assert [foot.paragraphs[-1].text for foot in feet] == [paper.proof] * 2
        first_page = PdfReader(BytesIO(file)).pages[0].extract_text()
        assert "".join(paper.proof.split()) in "".join(first_page.split())
    assert differing == {}


def test_minutes_have_attendance_motion_votes_and_reservations(ended):
    paper = drawn(ended, MINUTES, reader=STANDING.person)
    words = " ".join(texts(paper.parts))
    assert ["4", *PERSONS["TVHD-04"], "Vắng, gửi ý kiến bằng văn bản"] in cells(paper)
    for line in (
        "Có 3 trên 4 thành viên dự họp", "Tính 73,00 điểm.", "3 đồng ý, 1 không đồng ý",
        "Phương án được thông qua", "Đỗ Quang Mẫu. Bảo lưu ý kiến:", "Minh chứng gửi sau thời hạn",
        "Bỏ phiếu đề nghị tặng Cờ thi đua của UBND Thành phố",
    ):  # fmt: skip
        assert line in words


def test_a_draft_names_members_only_to_those_who_may_see_them(ward, at_desk):  # noqa: F811
    for by, sees in ((STANDING, True), (COUNCIL, True), (member(A), False), (DISTRICT, False)):
        got = at_desk(by.person).client.get(
            f"/seasons/{SEASON}/papers/council-minutes/PH?format=docx"
        )
        text = docx.Document(BytesIO(got.content)).element.xml
        assert ["Hoàng Văn Mẫu" in text, "Chánh Văn phòng" in text] == [sees, sees]
    assert "Thành viên số 1" in said(ward, MINUTES)


def test_the_command_writes_minutes_without_names(ward, thidua, tmp_path):  # noqa: F811
    file = tmp_path / "minutes.docx"
    assert thidua(ward, "paper", "council-minutes", SEASON, "PH", "--word", "--out", file)[0] == 0
    text = docx.Document(file).element.xml
    assert "Thành viên số 1" in text
    assert "Hoàng Văn Mẫu" not in text


def test_issued_minutes_keep_the_names(ward):
    ledger, typed = ward.stand.ledger, Particulars(number="01", date=date(2026, 12, 26))
    letterheads.save(ledger, "HD", OfficeSettings(symbol="HĐTĐKT"), STANDING)
    issued = papers.issue(ledger, SEASON, MINUTES, typed, by=STANDING)
    named, bare = (papers.drawing(ledger, SEASON, reader=one) for one in (STANDING.person, None))
    files = [render_pdf(one.paper(MINUTES, typed), one.recorded_at) for one in (named, bare)]
    assert [sha256(file).hexdigest() == issued.sha256 for file in files] == [True, False]
    assert made_again(ledger, issued) == files[0]


def test_the_count_has_each_units_votes_and_who_has_enough(ward):
    ballot(ward)
    assert [row[2:] for row in cells(drawn(ward, COUNT))] == [
        ["4", "0", "0", "100%", "Đạt"], ["2", "1", "1", "50%", "Không đạt"],
    ]  # fmt: skip
    assert "Có 01 tập thể đủ số phiếu đồng ý" in said(ward, COUNT)


def test_a_count_with_another_size_says_so_and_names_the_one_before(ward):
    ballot(ward)
    ward.put(
        "award.record-ballot", COUNCIL, season=SEASON, level="CO-TP", members=2, present=2,
        results=[{"unit": B, "in_favour": 2}], **cited("BB 3"),
    )  # fmt: skip
    assert cells(drawn(ward, COUNT))[0][-1] == "Đủ phiếu, xem lưu ý"
    assert all(words in said(ward, COUNT) for words in ("nhưng lần này ghi 2", "2/4 đồng ý"))


def test_a_decision_on_a_disagreement_follows_the_vote_until_it_is_recorded(ward):
    vote(ward, "FOR", "FOR", "AGAINST", "FOR")
    voted = "phiên họp ngày 26/12/2026 (3/4 thành viên đồng ý với phương án tính 73,00 điểm)"
    assert voted in said(ward, RULING)
    assert "là 73,00 điểm" in said(ward, RULING)
    rule(ward, "72")
    assert voted in said(ward, RULING)
    assert "3. Lý do: Đã xem hồ sơ." in said(ward, RULING)
    assert "là 72,00 điểm" in said(ward, RULING)


def test_the_chairman_decides_awards_on_the_councils_proposal(ended):
    paper = drawn(ended, AWARDING)
    words = " ".join(texts(paper.parts))
    assert (paper.over, paper.issuer) == ("", "Ủy ban nhân dân\nphường Mẫu")
    assert (paper.number, signer(paper)) == ("Số: ……/QĐ-UBND", ("Chủ tịch",))
    assert words.startswith("CHỦ TỊCH ỦY BAN NHÂN DÂN PHƯỜNG MẪU Căn cứ Luật Tổ chức chính quyền")
    assert "tại Tờ trình số 04/TTr-HĐTĐKT ngày 26/12/2026." in words
    assert "Tặng Giấy khen của Chủ tịch UBND phường cho 01 tập thể" in words
    assert re.search(rf"Chưa xét tặng .*{C}\. Lý do: Chờ kết luận thanh tra\.", words)
    assert [row[1].split()[-1] for row in cells(paper)[1:]] == [B]


def test_a_second_decision_does_not_grant_again_what_the_first_did(ended):
    before = ended.stand.journal.head()[0]
    award(ended, "QĐ 7", **{C: "GRANTED"})
    for as_of, unit in ((None, C), (before, B)):
        listed = cells(drawn(ended, AWARDING, as_of=as_of))[1:]
        assert [row[1].split()[-1] for row in listed] == [unit]


def test_a_decision_that_was_typed_in_two_ways_is_drawn_whole(ward):
    award(ward, "Quyết định số 76/QĐ-UBND ngày 26/12/2026", **{A: "DEFERRED"})
    award(ward, "Quyết định số 77/QĐ-UBND ngày 26/12/2026", **{B: "GRANTED"})
    award(ward, "QĐ số 077/QĐ-UBND", **{C: "GRANTED"})
    assert [row[1].split()[-1] for row in cells(drawn(ward, AWARDING))[1:]] == [B, C]
    assert "Chưa xét" not in said(ward, AWARDING)


def test_a_decision_cites_the_laws_of_its_day_and_its_digest_has_no_dates(ended):
    drawing, local = (
        papers.drawing(ended.stand.ledger, SEASON),
        "Căn cứ Luật Tổ chức chính quyền địa phương",
    )
    for day, dated in ((15, "19 tháng 02"), (16, "16 tháng 6")):
        paper = drawing.paper(AWARDING, Particulars(date=date(2025, 6, day)))
        assert [part.text for part in paper.parts[1:3]] == [
            f"{local} ngày {dated} năm 2025;",
            "Căn cứ Luật Thi đua, khen thưởng ngày 15 tháng 6 năm 2022;",
        ]
    # Papers that earlier releases drafted are compared with their acts by this digest.
    assert papers.content_digest(ended.stand.ledger, SEASON, AWARDING, ()) == (
        "1ee7bb7631e50ee4bbc15b0c911303e768e94322f47714f1fb812e9b5610c2ab"
    )


def test_each_annex_counts_its_own_pages(ended):
    paper = drawn(ended, AWARDING)
    *letter, title, table = paper.parts
    long = replace(table, rows=table.rows[1:] * 50)
    paper = replace(paper, parts=(*letter, title, long, title, long))
    pages = [page.extract_text() for page in PdfReader(BytesIO(render_pdf(paper, NOON))).pages]
    tops = [page.split()[0] for page in pages]
    assert tops[tops.index("DANH") :] == ["DANH", "2", "DANH", "2"]
    sections = docx.Document(BytesIO(render_docx(paper))).sections
    starts = [section._sectPr.xpath("w:pgNumType/@w:start") for section in sections]
    assert starts == [[], ["1"], ["1"]]
    assert all(section.different_first_page_header_footer for section in sections)


@pytest.mark.parametrize(
    ("wanted", "by", "body"),
    [
        (COUNT, COUNCIL, {"level": "CO-TP", "members": 4, "present": 4, "meeting": "PH",
                          "results": [{"unit": C, "in_favour": 4}]}),
        (GRADING, COUNCIL, {"lines": [{"unit": C, "grade": "XS", "reason": "Xét lại"}]}),
        (AWARDING, DISTRICT, {"lines": [{"unit": C, "level": "GK-PHUONG", "outcome": "GRANTED"}]}),
        (UPWARD, DISTRICT, {"lines": [{"unit": C, "level": "BK-TP", "reason": "Xét thêm"}]}),
    ],
    ids=lambda one: one.kind.value if isinstance(one, PaperRequest) else "",
)  # fmt: skip
@pytest.mark.rotates
def test_a_draft_has_only_its_own_lines_and_reads_the_same_once_recorded(ended, wanted, by, body):
    sheet = paper_drafts.citing_request_model(wanted.kind).model_validate(body)
    coming = paper_drafts.rehearsed_events(ended.stand.ledger, SEASON, wanted, sheet, by)
    draft = drawn(ended, wanted, coming=coming)
    assert [row[1].split()[-1] for row in cells(draft) if len(row) > 1] == [C]
    place = C1 if wanted is GRADING else {"season": SEASON}
    ended.put(wanted.kind.trait.act, by, **place, **body, **cited("Văn bản 9"))
    assert drawn(ended, wanted).parts == draft.parts


def test_grades_are_recognised_by_whoever_decided_them(ended):
    paper = drawn(ended, GRADING)
    assert [row[2:] for row in cells(paper)] == [
        ["948,00", "Xuất sắc"], ["920,00", "Xuất sắc"], ["820,00", "Tốt"],
    ]  # fmt: skip
    assert signer(paper) == ("Chủ tịch",)
    grade(ended, COUNCIL, "QĐ 8", "Xét lại", **{B: "TOT"})
    assert signer(drawn(ended, GRADING))[0].startswith("TM. ")
    assert "đã xếp loại tại QĐ 3. Lý do: Xét lại." in said(ended, GRADING)


def test_the_committee_proposes_upwards_only_what_it_cannot_grant(ended):
    propose(ended, DISTRICT, "TTr 6", **{C: "GK-PHUONG"})
    paper = drawn(ended, UPWARD)
    assert paper.to == ("Ủy ban nhân dân thành phố Hà Nội",)
    assert signer(paper) == ("TM. Ủy ban nhân dân", "Chủ tịch")
    assert cells(paper)[0] == ["Cờ thi đua của UBND Thành phố: 01 tập thể"]
    assert len(cells(paper)) == 2
    assert "4/4 thành viên đồng ý" in said(ended, UPWARD)


def test_the_committees_paper_is_issued_by_it_or_the_standing_body_and_offered_to_both(ended):
    ledger, typed = ended.stand.ledger, Particulars(number="05", date=date(2026, 12, 26))
    with pytest.raises(NotAllowed):
        papers.issue(ledger, SEASON, AWARDING, typed, by=COUNCIL)
    issued = papers.issue(ledger, SEASON, AWARDING, typed, by=STANDING)
    assert issued.office == DISTRICT.body
    sheet = paper_drafts.citing_request_model(AWARDING.kind).model_validate(
        {"lines": [{"unit": C, "level": "GK-PHUONG", "outcome": "GRANTED"}]}
    )
    coming = paper_drafts.rehearsed_events(ledger, SEASON, AWARDING, sheet, DISTRICT)
    with pytest.raises(Refused, match="nội dung khác"):  # as a form that is sent again
        papers.issue(ledger, SEASON, AWARDING, typed, by=STANDING, id=issued.id, coming=coming)
    assert issued.document.printed == "Quyết định số 05/QĐ-UBND ngày 26/12/2026"
    kept = ledger.keep_file(b"%PDF-1.7 signed", "application/pdf", by=DISTRICT, command="signed")
    papers.keep_signed(ledger, issued, kept.sha256, DISTRICT)
    for by, offered in ((DISTRICT, True), (STANDING, True), (COUNCIL, False)):
        assert (kept.sha256 in known_documents(ledger, by)) is offered


def test_a_count_is_drawn_although_its_session_was_entered_in_error(ward):
    ballot(ward)
    (held,) = ward.stand.journal.history(f"meeting/{SEASON}/PH")
    ward.put("event.declare-error", STANDING, position=held.position, reason="Nhầm ngày")
    assert "Có 01 tập thể đủ số phiếu đồng ý" in said(ward, COUNT)


def test_a_decision_does_not_cite_a_proposal_that_was_returned(ward):
    propose(ward, COUNCIL, "Tờ trình số 04/TTr", **{B: "GK-PHUONG"})
    ward.put(
        "award.return-proposal", DISTRICT, season=SEASON, unit=B, level="GK-PHUONG",
        proposed_by="COUNCIL", reason="Thiếu hồ sơ", **cited("CV 1"),
    )  # fmt: skip
    award(ward, "QĐ 5", **{B: "GRANTED"})
    assert "Tờ trình số 04" not in said(ward, AWARDING)


def test_of_two_committees_the_one_that_decided_issues_the_decision(ward):
    first = date(2026, 1, 1)
    ward.put(
        "body.register", STANDING, code="UBA", name="UBND phường Khác", kind="DISTRICT",
        from_day=first,
    )  # fmt: skip
    award(ward, "QĐ 5", **{B: "GRANTED"})
    assert papers.drawing(ward.stand.ledger, SEASON).office(AWARDING) == DISTRICT.body


def test_an_erasure_lists_the_issued_minutes_that_keep_the_name(ward):
    letterheads.save(ward.stand.ledger, "HD", OfficeSettings(symbol="HĐ"), STANDING)
    papers.issue(ward.stand.ledger, SEASON, MINUTES, Particulars(number="01"), by=STANDING)
    ward.put("person.name", STANDING, council="HD", person="n-1", name="Ai Khác")
    why = {"council": "HD", "law": "Luật Mẫu", "reason": "Theo yêu cầu", **cited("Đơn 1")}
    assert not ward.put("person.erase", STANDING, person="n-1", **why).notices
    (notice,) = ward.put("person.erase", STANDING, person="TVHD-03", **why).notices
    assert "Biên bản số 01/BB-HĐ" in notice
    assert "Đỗ Quang Mẫu" not in said(ward, MINUTES, reader=STANDING.person)


def test_a_units_years_have_the_grade_that_stands(ended):
    before = ended.stand.journal.head()[0]
    grade(ended, COUNCIL, "QĐ 8", "Xét lại", **{B: "TOT"})
    for as_of, expected in ((before, ("Xuất sắc", "QĐ 3")), (None, ("Tốt", "QĐ 8"))):
        year = next(y for y in unit_years(ended.stand.ledger, B, as_of=as_of).years if y.season)
        (one,) = (one for one in year.results if one.kind == "GRADE")
        event = ended.stand.journal.at(one.position)
        assert (one.name, event.facts.document.printed) == expected


def test_a_decision_gives_the_figures_of_a_matter_without_naming_its_unit_again(ended):
    assert "1. Nội dung: Tiêu chí I.3 " in said(ended, RULING)


def test_the_centred_lines_of_a_decision_are_not_indented_in_word(ended):
    word = docx.Document(BytesIO(render_docx(drawn(ended, AWARDING))))
    (line,) = (one.paragraph_format for one in word.paragraphs if one.text == "QUYẾT ĐỊNH:")
    assert (line.left_indent, line.first_line_indent) == (0, 0)


def test_the_minutes_word_an_acceptance_in_part_as_the_decision_does(ward):
    effects = [{"unit": A, "criterion": "I.3", "points": "73", "seen": "75"}]
    given = {"reasons": "Đã xem hồ sơ", "meeting": "PH", **cited("QĐ 1")}
    ward.put("dispute.decide", COUNCIL, effects=effects, **given, **YK)
    assert "Chấp nhận một phần ý kiến; tiêu chí I.3" in said(ward, MINUTES)
