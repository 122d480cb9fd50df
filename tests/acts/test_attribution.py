"""Who typed an event and who objects to it stand wherever the event is shown."""

import re
from io import BytesIO
from types import SimpleNamespace

import docx
import pytest
from openpyxl import load_workbook

from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.documents.word import render_docx
from ledger.exports.workbooks.results import cluster_results
from ledger.kernel.refusals import Refused
from ledger.questions.disagreements import hearing
from ledger.questions.disagreements.dispute import dispute, hearing_file
from ledger.questions.inspecting.attribution import with_objections
from ledger.questions.organising.persons import NameAccess
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, PAPER, STANDING, A, lines, member
from tests.cli.english import in_english
from tests.opening import check_ledger
from tests.season.laws import feed_names_objectors, shows_objections
from tests.season.readers import Readers

OF = {"season": "2024", "dispute": "YK1"}
HEARD, CARD = "/seasons/2024/disputes/YK1", f"/seasons/2024/units/{A}/scorecard"
WHY = "chúng tôi không nói thế"
CUT = {"criterion": "I.3", "seen": "75", "reason": "thiếu", "source": PAPER}
CUT |= {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "documents": [PAPER]}


@pytest.fixture
def case(office):
    """Return a disagreement in which the clerk typed the head's cut and the unit's words."""
    office.put("scorecard.submit", member(A), lines=lines(), **office.of(A))
    office.put("scorecard.open-review", HEAD, **office.of(A))
    cut = office.put("scorecard.adjust", STANDING, points="60", **CUT, **office.of(A)).position
    office.put(
        "dispute.raise", member(A), season="2024", cluster="C1", code="YK1", kind="SCORE", unit=A,
        criterion="I.3", claimed="75", reason="đã đủ",
    )  # fmt: skip
    said = office.put(
        "dispute.state-position", STANDING, statement="đơn vị chấp nhận", on_behalf_of=A,
        represented="MEMBER", source=PAPER, **OF,
    ).position  # fmt: skip
    readers = Readers(office.stand.ledger)

    def read(address, by=STANDING):
        return readers.get(by.person, address).raise_for_status().text

    return SimpleNamespace(ledger=readers.ledger, readers=readers, read=read, cut=cut, said=said)


def test_contested_words_reach_the_council_with_the_objection(office, case):
    raised = office.put("event.object", member(A), entry=case.said, reason=WHY).position
    frozen = office.put("dispute.escalate", HEAD, reason="chưa xong", **OF).events[1].facts
    sealed = [(one.position, one.on_behalf_of, one.objections) for one in frozen.file.attributions]
    assert sealed == [(case.cut, HEAD_UNIT, ()), (case.said, A, (raised,))]
    told = with_objections(case.ledger, dispute(case.ledger, "2024", "YK1"))
    assert f"objected to event {case.said}: «{WHY}»" in in_english(case.ledger, told)
    for path in (f"{HEARD}/hearing-file", "/seasons/2024/events", f"/events/{case.said}"):
        for address in (path, f"/v1{path}"):
            shows_objections(STANDING.person, address, case)
            assert WHY in case.read(address)
    heard = case.read(f"{HEARD}/hearing")
    assert re.search(f'/events/{case.said}">[^<]* <mark class="contested">', heard)
    assert "<q>đã đủ</q>" in heard
    assert WHY not in case.read(f"{HEARD}/hearing?as_of={case.said}")
    assert "contested" not in case.read(f"/v1/events/{case.cut}")
    drawing = DocumentBuilder(case.ledger, "2024", lambda _: OfficeSettings())
    for kind in (PaperKind.HEARING_PAPER, PaperKind.DISAGREEMENT_REPORT):
        paper = repr(drawing.paper(PaperRequest(kind, "YK1")))
        assert f"chấp nhận. (Thường trực ghi thay; bị phản đối tại sự kiện số {raised})" in paper
        assert WHY in paper.partition("BlankBallot")[0]
        assert r"Đã đủ.\nĐơn vị" in paper
    word = render_docx(drawing.paper(PaperRequest(PaperKind.DISAGREEMENT_REPORT, "YK1")))
    assert WHY in docx.Document(BytesIO(word)).paragraphs[-1].text
    assert case.readers.follow("disagreements")["2024", "YK1"]["objected_by"] == A
    assert check_ledger(office.stand.owner) == []


def test_an_older_file_still_verifies_with_a_later_objection_beside_it(office, case, monkeypatch):
    with monkeypatch.context() as older:
        older.setattr(hearing, "_attributions", lambda *_: ())
        office.put("dispute.escalate", HEAD, reason="chưa xong", **OF)
    office.put("event.object", member(A), entry=case.said, reason=WHY)
    assert hearing_file(case.ledger, "2024", "YK1").reproduced
    assert WHY in case.read(f"{HEARD}/hearing-file")


def test_an_objection_outlasts_a_correction_and_goes_when_it_is_taken_back(office, case):
    head = member(HEAD_UNIT)

    def shown():
        feed_names_objectors(case)
        (row,) = case.readers.follow("changes").values()
        book = load_workbook(BytesIO(cluster_results(case.ledger, "2024", "C1").workbook()))
        pages = (WHY in case.read(path) for path in (CARD, f"/v1{CARD}/explanation"))
        return {*pages, bool(row["objected_by"]), "phản đối" in str([*book["Điều chỉnh"].values])}

    assert shown() == {False}
    raised = office.put("event.object", head, entry=case.cut, reason=WHY).position
    assert shown() == {True}
    mending = {"corrects": {"position": case.cut, "reason": "gõ nhầm"}}
    mending = CUT | mending | {"documents": [{"printed": "Biên bản số 9/BB"}]}
    office.put("scorecard.adjust", STANDING, points="60", **mending, **office.of(A))
    assert shown() == {True}
    office.put("event.declare-error", head, position=raised, reason="đã sửa")
    assert shown() == {False}


def test_a_settlement_says_who_recorded_it_and_that_the_unit_did_not(office, case):
    office.put("dispute.settle", HEAD, outcome="giữ nguyên", **OF)
    for path in (CARD, f"{HEARD}/hearing", "/seasons/2024/disputes"):
        assert "trưởng ghi là đã thống nhất; không phải đơn vị tự" in case.read(path, member(A))
    assert case.readers.follow("disagreements")["2024", "YK1"]["settled_by"] == HEAD_UNIT


def test_a_vote_keeps_the_name_of_its_day_until_that_is_erased(office, case):
    voter, page = {"council": "HD", "person": "TVHD-01"}, f"{HEARD}/hearing"
    office.put("dispute.escalate", HEAD, reason="chưa xong", **OF)
    office.put(
        "meeting.hold", STANDING, season="2024", meeting="HD-1", kind="COUNCIL", chair="TVHD-01",
        members=["TVHD-01"], present=["TVHD-01"], persons=[{"member": "TVHD-01", "name": "Lê Một"}],
    )  # fmt: skip
    votes = [{"member": "TVHD-01", "opinion": "FOR"}]
    voted = office.put("dispute.record-ballot", COUNCIL, meeting="HD-1", votes=votes, **OF).position
    for name in ("Lê Hai", "Lê Ba"):
        office.put("person.name", STANDING, name=name, **voter)
    assert "Lê Một (sau sửa là Lê Ba)" in case.read(page)
    assert ">Lê Một<" in case.read(f"{page}?as_of={voted}")
    drawing = DocumentBuilder(
        case.ledger, "2024", lambda _: OfficeSettings(), seer=NameAccess(all_councils=True)
    )
    assert "Lê Một (sau" in repr(drawing.paper(PaperRequest(PaperKind.COUNCIL_MINUTES, "HD-1")))
    assert "Lê Một" not in case.read(page, member(A))
    order = {"law": "Luật Mẫu", "document": PAPER, **voter}
    office.refused(Refused, "person.erase", STANDING, reason="ông Lê Hai yêu cầu", **order)
    office.put("person.erase", STANDING, reason="Yêu cầu", **order)
    assert "Lê Một" not in case.read(f"{page}?as_of={voted}")
    with case.ledger.glancing() as connection:
        assert {*connection.execute("select name from ledger.earlier_names")} == {(None,)}


def test_an_objection_to_a_voiding_comes_with_the_void_event(office, case):
    void = office.put("event.declare-error", STANDING, position=case.said, reason="nhầm").position
    office.put("event.object", member(A), entry=void, reason=WHY)
    assert all(WHY in case.read(f"{root}/events/{case.said}") for root in ("", "/v1"))


def test_the_hearing_names_a_ballot_without_a_quorum_and_the_one_before(office, case):
    office.put("dispute.escalate", HEAD, reason="chưa xong", **OF)
    for members in (9, 7):
        count = {"members": members, "votes_for": 4, "votes_against": 0}
        office.put("dispute.record-ballot", COUNCIL, ballot=count, **OF)
    heard, found = case.read(f"{HEARD}/hearing"), case.read("/v1/seasons/2024/findings")
    assert all(says in heard for says in ("nhưng lần này ghi 7", "có mặt 4 trên 7", "4/9 đồng ý"))
    assert all(code in found for code in ("COUNCIL_OTHER_SIZE", "COUNCIL_NO_QUORUM"))
    assert "OVERRIDE~" in case.read("/v1/seasons/2024/signals")


def test_an_entry_is_objected_to_from_its_page_and_can_still_be_corrected(office, case):
    page, offer = f"/events/{case.said}", f"event.object?entry={case.said}"
    assert offer in case.read(page, member(A))
    assert offer not in case.read(page)
    office.put("event.object", member(A), entry=case.said, reason=WHY)
    assert offer not in case.read(page, member(A))
    assert "bị phản đối <mark" not in case.read("/")
    office.put("dispute.escalate", HEAD, reason="chưa xong", **OF)
    office.put(
        "dispute.state-position", STANDING, statement="đơn vị chấp nhận", on_behalf_of=A,
        represented="MEMBER", source=PAPER | {"printed": "Công văn số 99/CV"},
        corrects={"position": case.said, "reason": "gõ nhầm"}, **OF,
    )  # fmt: skip
    assert WHY in case.read(f"{HEARD}/hearing")


def test_the_hearing_shows_a_void_escalation_and_folds_the_third_objection(office, case):
    sent = office.put("dispute.escalate", HEAD, reason="chưa xong", **OF).events[0]
    void = office.put(
        "event.declare-error", HEAD, position=sent.position, reason="nhầm", along="ACT"
    )
    office.put("dispute.settle", HEAD, outcome="giữ nguyên", **OF)
    for body, entry in ((A, void.position), (A, case.said), (HEAD_UNIT, case.cut)):
        office.put("event.object", member(body), entry=entry, reason=WHY)
    heard = case.read(f"{HEARD}/hearing")
    for says in ("vô hiệu theo", f"«bỏ việc {sent.facts.viet_name}»", "Còn 1 phản đối nữa"):
        assert says in heard


def test_an_award_keeps_its_name_and_a_locked_card_offers_a_head_no_restoring(office):
    office.rated(A)
    office.agreed(A)
    office.granted(A)
    journal, readers = office.stand.journal, Readers(office.stand.ledger)
    name = journal.history(f"unit/{A}")[0].position
    office.put("event.correct-name", STANDING, position=name, name="Phường Khác", reason="viết sai")
    for page in (CARD, "/seasons/2024/awards?cluster=C1"):
        assert f"tên khi quyết định: Phường {A}" in readers.get(STANDING.person, page).text
    own = next(r.position for r in journal.history(f"scorecard/2024/{A}") if r.by == HEAD)
    office.put("event.declare-error", STANDING, position=own, reason="nhầm")
    for by in (HEAD, STANDING):
        assert (">Khôi phục<" in readers.get(by.person, f"/events/{own}").text) == (by == STANDING)
