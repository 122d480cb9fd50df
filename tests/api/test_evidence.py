"""Evidence bundles over HTTP: made by a POST, fetched once witnessed, by those who may see."""

import pytest
from starlette.testclient import TestClient

from api.app import create_app
from api.pages.inspecting.evidence_bundles import MAX_BUNDLE_BYTES
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from tests.api.test_acts import problem
from tests.audit.evidence.published import Log

BUNDLES = "/v1/evidence-bundles"
INSPECTOR = "p-thanhtra:TT:INSPECTOR"
WHY = {"season": "2024", "unit": "PX03", "reason": "thanh tra theo kế hoạch"}


@pytest.fixture
def log(review, tmp_path):
    yield Log(review.stand, tmp_path / "log")
    review.stand.ledger.log = None


def test_a_bundle_is_posted_and_fetched_once_it_is_witnessed(review, log):
    log.publish()
    made = review.post(BUNDLES, WHY, INSPECTOR)
    assert made.status_code == 201, made.text
    at = f"{BUNDLES}/{made.json()['position']}"
    problem(review.get(at), 404, "unknown")
    log.publish()
    given = review.get(at)
    assert given.status_code == 200, given.text
    assert given.headers["content-type"] == "application/zip"
    assert given.headers["content-disposition"].startswith("attachment; filename=")
    assert check_bundle(given.content, VerifierInput(log.policy.encode())).code == 0


def test_only_those_who_may_see_fetch_it(review, log):
    made = review.post(BUNDLES, WHY, "p-hoidong:HD:COUNCIL").json()["position"]
    log.publish()
    for person, status in (
        ("p-hoidong", 200), ("p-thuongtruc", 200), ("p-thanhtra", 200), ("p-donvi", 403),
        ("p-laai", 403), (None, 401),
    ):  # fmt: skip
        assert review.get(f"{BUNDLES}/{made}", person).status_code == status
    problem(review.get(f"{BUNDLES}/1"), 404, "unknown")


def test_units_make_no_bundles(review):
    problem(review.post(BUNDLES, WHY, "p-donvi:PX03:MEMBER"), 403, "not-allowed")


def test_the_page_of_its_event_leads_to_the_bundle_and_tells_its_streams_in_vietnamese(review, log):
    made = review.post(BUNDLES, WHY, INSPECTOR).json()["position"]
    log.publish()
    app = create_app(review.ledger, review.people.identity)
    headers = {**review.bearer("p-thanhtra"), "Accept": "text/html"}
    page = TestClient(app).get(f"/events/{made}", headers=headers)
    assert page.status_code == 200, page.text
    assert f'href="/v1/evidence-bundles/{made}" download' in page.text
    for words in ("sổ gói chứng cứ của", "Các chuỗi đã trình", "Giá trị băm của mục ký"):
        assert words in page.text, words


@pytest.fixture
def pages(review):
    client = TestClient(create_app(review.ledger, review.people.identity))

    def asked(method, path, person="p-donvi", **given):
        headers = {**review.bearer(person), "Accept": "text/html"}
        return client.request(method, path, headers=headers, **given)

    return asked


def test_anybody_signed_in_has_a_bundle_checked_and_is_told_what_that_does_not_prove(
    review, log, pages
):
    made = review.post(BUNDLES, WHY, INSPECTOR).json()["position"]
    log.publish()
    bundle = review.get(f"{BUNDLES}/{made}", "p-thanhtra").content
    sound = pages("POST", "/evidence", files={"bundle": ("goi.zip", bundle)})
    assert "ĐÚNG: mọi phần đã trình đều được chứng thực" in sound.text
    assert "không đủ để thuyết phục người không tin sổ cái" in sound.text
    assert "Diễn biến, theo thứ tự ghi sổ" in sound.text
    changed = bundle.replace(b'"total":"', b'"total":"1', 1)
    assert changed != bundle
    false = pages("POST", "/evidence", files={"bundle": ("goi.zip", changed)})
    assert "ĐÚNG:" not in false.text
    assert "Diễn biến" not in false.text
    own = {"bundle": ("goi.zip", bundle), "policy": ("policy", b"witness x y\n")}
    assert "KHÔNG KẾT LUẬN ĐƯỢC" in pages("POST", "/evidence", files=own).text


def test_what_is_no_bundle_is_told_so(review, log, pages):
    log.publish()
    name = "<b>goi</b>.zip"
    told = pages("POST", "/evidence", files={"bundle": (name, b"PK")})
    assert told.status_code == 200
    assert "không phải tệp zip của một gói chứng cứ" in told.text
    assert "<b>goi" not in told.text
    assert "Chưa chọn tệp nào" in pages("POST", "/evidence", data={"policy": ""}).text
    large = pages(
        "POST", "/evidence", files={"bundle": ("x.zip", bytes(MAX_BUNDLE_BYTES + 3_000_000))}
    )
    assert large.status_code == 413


def test_who_may_make_a_bundle_finds_a_form_for_it_and_others_whom_to_ask(review, log, pages):
    made = review.post(BUNDLES, WHY, INSPECTOR).json()["position"]
    page = "/seasons/2024/units/PX03/evidence"
    inspector = pages("GET", page, "p-thanhtra").text
    assert 'action="/desk/TT:INSPECTOR/acts/evidence-bundle.make"' in inspector
    assert f'href="/v1/evidence-bundles/{made}"' in inspector
    unit = pages("GET", page).text
    assert "evidence-bundle.make" not in unit
    assert "đề nghị một trong các cơ quan ấy" in unit
    assert "/v1/evidence-bundles/" not in unit


def test_the_verifier_is_handed_out_as_the_file_that_outsiders_run(pages):
    assert pages("GET", "/evidence/verify.py").text == standalone_verifier_source()
