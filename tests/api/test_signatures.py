"""Verdicts on stored files, and the findings and the signal that follow from them."""

from contextlib import ExitStack, nullcontext
from functools import cache

import pytest

from api import desk, pages
from ledger.demo.authority import painted_over
from ledger.journal.beside import certificates
from ledger.journal.beside.certificates import Certificates
from ledger.proofs.paper_signatures.reader import pdf_reader
from tests.api.office import ADJUSTED, CARD, HEAD, UNIT, Web, application
from tests.api.test_disputes import RAISED
from tests.exports.documents.test_issuing import ISSUES, OFFICE, SETTINGS, change, keep
from tests.proofs.paper_signatures.signing import (
    AT,
    DAY,
    LINE,
    SIGNER,
    authority,
    numbered,
    paper,
    revocations,
    sign,
)


@pytest.fixture(scope="module", autouse=True)
def lasting_readers():
    """Keep one reading process for each set of certificates; a start takes over a second."""
    with ExitStack() as stack, pytest.MonkeyPatch.context() as patch:
        reader = cache(lambda trust: nullcontext(stack.enter_context(pdf_reader(trust))))
        patch.setattr(certificates, "pdf_reader", reader)
        yield


@pytest.fixture(scope="module")
def with_pages(people):
    pages.join(app := application(people))
    desk.join(app)
    return app


@pytest.fixture
def office(web, with_pages, people):
    review = Web(web.stand, people, with_pages)
    review.in_review()
    review.ledger.certificates.add(authority().items, "p-quantri")
    return review


def cite(office, *files, line=LINE):
    documents = [{"printed": line, "file": keep(office, file)} for file in files]
    office.done(office.post(f"{CARD}/adjustments", {**ADJUSTED, "documents": documents}, HEAD))
    return office.ledger.journal.head()[0]


def findings(office, path="/v1/seasons/2024/findings"):
    return [f for f in office.get(path).json()["findings"] if f["finding"].startswith("PAPER_")]


def test_a_verdict_is_read_once_and_its_names_are_stored_nowhere(office, monkeypatch):
    file = keep(office, b"\r\n" * 10 + sign())
    answer = office.get(f"/v1/files/{file}/signatures").json()
    assert (answer["verdict"], answer["signatures"][0]["signer"]) == ("VALID", SIGNER)
    with office.ledger.glancing() as connection:
        ((stored,),) = connection.execute("select report from desk.pdf_reports")
    assert SIGNER.encode() not in stored
    monkeypatch.delattr(certificates, "pdf_reader")
    assert Certificates(office.ledger._recorder).reports([file])[file].verdict == "VALID"
    assert office.get(f"/v1/files/{'0' * 64}/signatures").status_code == 404


def test_an_act_on_a_changed_paper_is_recorded_and_is_a_finding_from_then_on(office):
    at = cite(office, sign(), painted_over(sign(), paper("Khác.")))
    (finding,) = findings(office)
    assert (finding["finding"], finding["positions"]) == ("PAPER_CHANGED", [at])
    for part in "clusters/C1", f"units/{finding['unit']}":
        assert findings(office, f"/v1/seasons/2024/{part}/findings") == [finding]
    assert findings(office, f"/v1/seasons/2024/findings?as_of={at - 1}") == []
    page = office.get(f"/events/{at}").text
    assert ("Nội dung đã đổi sau khi ký" in page, SIGNER in page) == (True, True)


def test_a_hearing_tells_of_a_changed_paper_beside_it(office):
    cite(office, sign())
    files = sign(), painted_over(sign(), paper("Khác."))
    documents = [{"printed": LINE, "file": keep(office, file, UNIT)} for file in files]
    raised = {**RAISED, "reason": "chưa đúng", "documents": documents}
    office.done(office.post("/v1/seasons/2024/clusters/C1/disputes", raised, UNIT))
    page = office.get("/seasons/2024/disputes/YK1/hearing").text
    side = page.partition('<section class="card side"')[2].partition("</section>")[0]
    assert (side.count("Nội dung đã đổi sau khi ký"), "<details" in side) == (1, False)


def test_a_new_list_reaches_the_past_and_the_feed_without_a_name(office):
    at = cite(office, sign())
    assert "PAPER_" not in office.get("/v1/feeds/findings").text
    office.ledger.certificates.add([revocations(authority().issuer, authority().person)], "p")
    (finding,) = findings(office, f"/v1/seasons/2024/findings?as_of={at}")
    assert "chứng thư sổ có hôm nay" in finding["says"]
    feed = office.get("/v1/feeds/findings").text
    assert ("PAPER_EXPIRED" in feed, SIGNER in feed) == (True, False)


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("Quyết định số 012/QĐ-UBND ngày 5/12/2024", []),
        ("Quyết định số 21/QĐ-UBND", ["ghi số 21, tệp là số 12"]),
        ("Quyết định ngày 04/12/2024", ["ghi ngày 04/12/2024, tệp đề ngày 05/12/2024"]),
    ],
)
def test_a_number_or_day_that_differs_from_the_files_is_a_finding(office, line, says):
    cite(office, paper(), line=line)
    assert [f["says"].partition("»: ")[2] for f in findings(office)] == says


def test_a_paper_signed_over_a_week_after_its_day_is_a_signal_by_todays_certificates(office):
    cite(office, sign(at=AT + 7 * DAY), sign(at=AT + 8 * DAY), sign(sign(), at=AT + 9 * DAY))
    signals = office.get("/v1/seasons/2024/signals").json()["signals"]
    (late,) = (one for one in signals if one["signal"] == "SIGNED_LATE")
    assert ("sau ngày đề 8 ngày" in late["says"], late["strength"]) == (True, "STRONG")
    assert "theo dấu thời gian" in office.get("/seasons/2024/signals").text
    office.ledger.certificates.remove(authority().items[0].fingerprint)
    assert "theo dấu thời gian" not in office.get("/seasons/2024/signals").text


def test_a_late_signature_is_a_signal_though_the_first_citation_has_no_day(office):
    scan = sign(paper(day=None), at=AT + 8 * DAY)
    cite(office, scan, line="Quyết định số 12/QĐ-UBND")
    documents = [{"printed": LINE, "file": keep(office, scan)}]
    again = {**ADJUSTED, "seen": "385", "points": "380", "documents": documents}
    office.done(office.post(f"{CARD}/adjustments", again, HEAD))
    signals = office.get("/v1/seasons/2024/signals").json()["signals"]
    (late,) = (one for one in signals if one["signal"] == "SIGNED_LATE")
    assert "sau ngày đề 8 ngày" in late["says"]


def test_the_signal_also_tells_of_a_paper_on_a_cluster_outside_the_season(office):
    document = {"printed": LINE, "file": keep(office, sign(at=AT + 8 * DAY))}
    renamed = {"name": "Mới", "from_day": "2024-12-05", "document": document, "on_behalf_of": "TT"}
    office.done(office.post("/v1/clusters/C1/names", renamed, "p-thuongtruc:TT:STANDING_BODY"))
    signals = office.get("/v1/seasons/2024/signals").json()["signals"]
    assert [one["cluster"] for one in signals if one["signal"] == "SIGNED_LATE"] == ["C1"]


def test_a_signed_file_is_compared_with_the_issued_paper_and_gives_its_number_and_day(office):
    office.post(OFFICE, SETTINGS, HEAD)
    issued = office.done(office.post(ISSUES, {}, HEAD)).json()
    draft = office.get(f"/v1/files/{issued['sha256']}").content
    sent = {}
    for file, expected in (
        (b"%PDF-1.4 scan", "NOT_COMPARABLE"),
        (paper(), "DIFFERENT"),
        (sign(painted_over(draft, paper())), "DIFFERENT"),
        (sign(draft, shows="Không tặng gì.", box=(0, 0, 595, 842)), "NOT_COMPARABLE"),
        (numbered(sign(draft), "7", "18", "12", "2024"), "SAME"),
    ):
        kept = keep(office, file)
        back = change(office, f"/v1/papers/{issued['id']}/signed", {"file": kept}).json()
        sent[kept] = expected
        assert back["document"].get("number") in {None, "7"}
    for kept, expected in sent.items():
        assert office.get(f"/v1/files/{kept}/signatures").json()["as_issued"] == expected
    assert back["document"]["printed"] == "Thông báo số 7/TB-CTĐ ngày 18/12/2024"
