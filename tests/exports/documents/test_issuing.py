"""A paper gets its number, is kept as it was, comes back signed, and is offered to acts."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.audit.evidence.zip import unpack_zip
from ledger.desk.forms.known_documents import known_documents
from ledger.desk.signing import papers
from ledger.desk.signing.letterheads import letterhead
from ledger.kernel.actors import Actor, Role
from tests.api.conftest import (  # noqa: F401 — fixtures
    app,
    furnished,
    opening,
    people,
    review,
    web,
)
from tests.api.office import ADJUSTED, CARD, DEPUTY, HEAD, PAPER, UNIT
from tests.api.test_acts import problem
from tests.exports.documents.reprinting import made_again

OFFICE = "/v1/letterheads/C1/versions"
NOTICE = "/v1/seasons/2024/papers/review-notice/C1"
ISSUES = f"{NOTICE}/issues"
STANDING_BODY = "p-thuongtruc:TT:STANDING_BODY"
TYPED = {"number": "07", "date": "2024-12-18"}
SETTINGS = {"symbol": "CTĐ", "place": "Mẫu", "signs_as": ["Cụm trưởng"], "signer": "Lê Mẫu"}


def change(web, path, body, acting=HEAD):  # noqa: F811
    return web.client.put(path, json=body, headers=web.writing(acting))


def keep(web, body, acting=HEAD):  # noqa: F811
    headers = {**web.writing(acting), "Content-Type": "application/pdf"}
    return web.client.post("/v1/files", content=body, headers=headers).json()["sha256"]


@pytest.fixture
def office(review):  # noqa: F811
    """A cluster in review whose head has typed its letterhead."""
    assert review.post(OFFICE, SETTINGS, HEAD).json()["version"] == 1
    return review


def test_what_was_issued_stays_and_can_be_made_again_with_its_settings(office):
    issued = office.done(office.post(ISSUES, TYPED, HEAD)).json()
    kept = office.get(f"/v1/files/{issued['sha256']}").content
    assert issued["document"]["printed"] == "Thông báo số 07/TB-CTĐ ngày 18/12/2024"
    assert office.post(OFFICE, {**SETTINGS, "signer": "Người Khác"}, HEAD).json()["version"] == 2
    signed = keep(office, b"%PDF-1.7 signed")
    assert change(office, f"/v1/papers/{issued['id']}/signed", {"file": signed}).is_success
    assert papers.outdated_among(office.ledger, [signed]) == []
    office.done(office.post(f"{CARD}/adjustments", ADJUSTED, HEAD))
    paper = papers.issued_paper(office.ledger, issued["id"])
    assert made_again(office.ledger, paper) == kept
    assert papers.outdated_among(office.ledger, [signed]) == [paper.document.printed]


def test_an_act_says_that_the_signed_paper_it_names_is_older_than_the_ledger(office):
    issued = office.done(office.post(ISSUES, TYPED, HEAD)).json()
    signed = keep(office, b"%PDF-1.7 signed")
    assert change(office, f"/v1/papers/{issued['id']}/signed", {"file": signed}).is_success
    named = [{"printed": issued["document"]["printed"], "file": signed}]
    cited = {**ADJUSTED, "documents": named, "on": str(office.ledger.today())}
    in_time = office.done(office.post(f"{CARD}/adjustments", cited, HEAD))
    assert in_time.json()["notices"] == []  # the paper differs only since this act
    late = {**cited, "points": "384", "seen": "385"}
    again = office.done(office.post(f"{CARD}/adjustments", late, HEAD))
    (notice,) = again.json()["notices"]
    assert notice.startswith("sau khi lập «Thông báo số 07/TB-CTĐ ngày 18/12/2024»")


def test_the_same_key_issues_once_and_a_number_serves_one_paper_a_year(office):
    first = office.done(office.post(ISSUES, TYPED, HEAD, idempotency_key="k-1")).json()
    again = office.post(ISSUES, TYPED, HEAD, idempotency_key="k-1").json()
    assert again == first
    told = problem(office.post(ISSUES, TYPED, HEAD), 422, "refused")
    assert "số 07/TB-CTĐ năm 2024 đã dùng cho văn bản khác" in told["detail"]
    problem(office.post(ISSUES, {**TYPED, "number": "7"}, HEAD), 422, "refused")
    gone = office.client.delete(f"/v1/papers/{first['id']}", headers=office.writing(HEAD))
    assert gone.status_code == 204
    office.done(office.post(ISSUES, TYPED, HEAD))


def test_number_and_day_may_stay_open_until_the_signed_file_comes_back(office):
    numbered = office.done(office.post(ISSUES, TYPED, HEAD)).json()
    paper = office.done(office.post(ISSUES, {}, HEAD)).json()
    assert paper["document"]["printed"] == "Thông báo kết quả rà soát điểm thi đua năm 2024"
    signed = {"file": keep(office, b"%PDF-1.7 signed"), **TYPED}
    address = f"/v1/papers/{paper['id']}/signed"
    assert "đã dùng" in problem(change(office, address, signed), 422, "refused")["detail"]
    problem(change(office, address, {**signed, "number": "7"}), 422, "refused")
    signed["number"] = "08"
    other = change(office, f"/v1/papers/{numbered['id']}/signed", signed)
    assert "khác với bản đã lập" in problem(other, 422, "refused")["detail"]
    document = change(office, address, signed).json()["document"]
    assert document["printed"] == "Thông báo số 08/TB-CTĐ ngày 18/12/2024"
    assert change(office, address, signed).json()["document"] == document


def test_minutes_are_drawn_and_issued_from_the_body_of_the_act_that_will_cite_them(office):
    minutes, act = (
        "/v1/seasons/2024/papers/minutes/C1",
        "/v1/seasons/2024/clusters/C1/preparatory-meetings",
    )
    held = {
        "meeting": "TB",
        "chair": "PX01",
        "attendance": [{"unit": u, "came": ["LEADER"]} for u in ("PX01", "PX02")],
    }
    head = office.ledger.journal.head()
    assert office.post(f"{minutes}/drafts", {"act": held}, HEAD).content.startswith(b"%PDF-")
    for wrong, at in (
        (1.5, "/body/act/attendance/0/unit"),
        ("PX99", "/body/act/attendance/0/unit"),
    ):
        sent = {"act": {**held, "attendance": [{"unit": wrong, "came": ["LEADER"]}]}}
        told = office.post(f"{minutes}/drafts", sent, HEAD).json()
        assert at in [error["pointer"] for error in told["errors"]]
    problem(
        office.post("/v1/seasons/2024/papers/score-sheet/PX03/drafts", {"act": {}}, HEAD),
        422,
        "refused",
    )
    paper = office.done(office.post(f"{minutes}/issues", {"act": held}, HEAD)).json()
    assert (office.ledger.journal.head(), paper["position"]) == (head, head[0])
    signed = {"file": keep(office, b"%PDF-1.7 signed")}
    cited = change(office, f"/v1/papers/{paper['id']}/signed", signed).json()["document"]
    assert office.done(office.post(act, {**held, "minutes": cited}, HEAD)).json()["notices"] == []
    fewer = {**held, "meeting": "TB2", "attendance": held["attendance"][:1], "minutes": cited}
    (notice,) = office.done(office.post(act, fewer, HEAD)).json()["notices"]
    assert "đã khác với «Biên bản họp thống nhất kết quả chấm điểm" in notice


def test_a_number_is_typed_without_its_symbol(office):
    told = problem(office.post(ISSUES, {**TYPED, "number": "07/TB-CTĐ"}, HEAD), 422, "refused")
    assert "chỉ ghi số" in told["detail"]


@pytest.mark.parametrize("acting", [UNIT, STANDING_BODY, "p-truong:PX01:MEMBER"])
def test_only_the_leaders_of_a_cluster_issue_its_papers(office, acting):
    problem(office.post(ISSUES, TYPED, acting), 403, "not-allowed")
    problem(office.post(OFFICE, SETTINGS, acting), 403, "not-allowed")


def test_the_signed_file_comes_back_and_forms_offer_it(office):
    paper = office.done(office.post(ISSUES, TYPED, DEPUTY)).json()
    address = f"/v1/papers/{paper['id']}/signed"
    problem(change(office, address, {"file": "0" * 64}), 422, "refused")
    told = problem(change(office, address, {"file": paper["sha256"]}), 422, "refused")
    assert "bản chưa ký" in told["detail"]
    signed = keep(office, b"%PDF-1.7 signed")
    assert change(office, address, {"file": signed}).json()["signed"] == signed
    gone = office.client.delete(f"/v1/papers/{paper['id']}", headers=office.writing(HEAD))
    problem(gone, 422, "refused")
    offered = known_documents(office.ledger, Actor(person="p-truong", body="PX01", role=Role.HEAD))
    assert (offered[signed].number, offered[signed].sha256) == ("07", paper["sha256"])


def test_whoever_may_read_gets_drafts_and_others_do_not(office):
    draft = office.get(NOTICE)
    assert (draft.status_code, draft.content[:5]) == (200, b"%PDF-")
    assert draft.headers["ledger-position"] == str(office.ledger.journal.head()[0])
    word = office.get(f"{NOTICE}?format=docx")
    assert word.headers["content-disposition"].endswith('.docx"')
    problem(office.get("/v1/seasons/2024/papers/score-sheet/PX03?format=docx"), 422, "refused")
    problem(office.get(NOTICE, person="p-laai"), 403, "not-allowed")


def test_the_folder_for_a_meeting_has_a_sheet_for_each_unit_with_figures(office):
    folder = office.get("/v1/seasons/2024/clusters/C1/papers")
    names = [*unpack_zip(folder.content)]
    assert [name for name in names if "phieu-cham-diem" in name] == [
        "04-phieu-cham-diem-phuong-px03.pdf"
    ]
    assert {"01", "02", "03"} <= {name[:2] for name in names}
    assert names[-1] == "05-ket-qua-cham-diem.xlsx"


def test_a_name_that_is_erased_by_law_goes_from_the_letterhead(office):
    by = Actor(person="p-thuongtruc", body="TT", role=Role.STANDING_BODY)
    law = {"law": "Luật bảo vệ dữ liệu cá nhân", "reason": "yêu cầu", "document": PAPER}
    for act, given in (("person.name", {"name": "Lê Mẫu"}), ("person.erase", law)):
        body = ACTIONS[act].body(**given)
        put(office.ledger, act, {"council": "HD", "person": "p-truong"}, body, by=by)
    assert not letterhead(office.ledger, "C1").settings.signer
    assert letterhead(office.ledger, "C1").settings.place == "Mẫu"
