"""The pages of regulations, without a script: drafting, issuing, correcting, adopting."""

from hashlib import sha256

import pytest

from ledger.accounts import sessions
from tests.acts.conftest import ADMIN, HEAD, PAPER, STANDING
from tests.desk.conftest import at_desk
from tests.desk.test_hearing_sheet import twice
from tests.desk.test_recording import DESK, PDF, Browser, confirm
from tests.pages.conftest import HTML
from tests.pages.reading import Read
from tests.regulations.ward import PROVINCE, WARD, under

__all__ = ["at_desk"]

START = f"{DESK}/regulations"
OURS = WARD.replace("example = true", "").replace("vi-du-phuong-2026", "phuong-2026")


@pytest.fixture
def clerk(at_desk) -> Browser:
    return at_desk(STANDING.person)


def press(clerk: Browser, page: Read, button: str, typed=None, files=None) -> Read:
    """Send the form of a page as a browser does, with some fields changed."""
    (form,) = [f for f in page.main.all("form") if f.all("button", name="_do")]
    data: dict[str, list[str]] = {}
    for field in form.find(lambda node: node.tag in {"input", "select", "textarea"}):
        given = field.attributes
        if given.get("type") in {"checkbox", "radio", "file"} and "checked" not in given:
            continue
        chosen = [o.attributes["value"] for o in field.all("option") if "selected" in o.attributes]
        text = "".join(field.children) if field.tag == "textarea" else given.get("value", "")
        data.setdefault(given["name"], []).extend(chosen or [text])
    sent = {**data, **(typed or {}), "_do": button}
    after = clerk.send(form.attributes["action"], files=files, **sent)
    assert twice(after) == []
    return after


def named(page: Read, ending: str) -> list[str]:
    names = (field.attributes["name"] for field in page.main.all("input"))
    return [name for name in names if name.endswith(ending)]


def test_an_uploaded_file_is_issued_byte_for_byte_and_a_damaged_one_is_refused(clerk):
    damaged = OURS.replace('"880.00"', '"990.00"').encode()
    assert "không thấp hơn mốc" in clerk.send(START, files={"file": ("a.toml", damaged)}).main.text
    review = clerk.send(START, files={"file": ("a.toml", OURS.encode())})
    assert "Quy định không nói về" in review.main.text
    assert "Sổ tính ra: đủ điều kiện" in review.main.text
    lacking = press(clerk, review, "check", {"document.printed": "", "document.date": ""})
    assert "còn để trống" in lacking.main.one("section", class_="faults").text
    signed = {"document.printed": "Quyết định số 1/QĐ-UBND"}
    confirm(clerk, press(clerk, lacking, "check", signed, files={"document.upload": PDF}))
    assert clerk.ledger.regulations.by_id("phuong-2026").digest == sha256(OURS.encode()).hexdigest()
    page = clerk.read("/regulations/phuong-2026")
    for says in ("Quyết định số 1/QĐ-UBND", "tệp đính kèm", "Cụm trưởng, Cụm phó do các đơn vị"):
        assert says in page.main.text
    assert clerk.client.get("/regulations/phuong-2026/file").content == OURS.encode()


@pytest.mark.resting
def test_going_through_every_step_changes_nothing_and_a_faulty_draft_is_not_issued(clerk):
    review = clerk.send(START, files={"file": ("a.toml", OURS.encode())})
    draft = review.response.url.path.removesuffix("/review")
    page = clerk.read(f"{draft}/paper")
    while not page.response.url.path.endswith("/review"):
        assert not page.main.all("section", class_="faults")
        assert "CO-TP" not in page.main.text
        page = press(clerk, page, "next")
    assert clerk.client.get(f"{draft}/file").content == OURS.encode()
    page = press(clerk, clerk.read(f"{draft}/scale"), "next", {"scale.0.highest": "1.0,5"})
    assert page.main.one("input", name="scale.0.highest").attributes["aria-invalid"] == "true"
    check = clerk.read(f"{DESK}/forms/{draft.rpartition('/')[2]}")
    assert f"{draft}/scale?faults#scale.0.highest" in check.links
    assert not check.main.all("button", value="record")
    assert clerk.client.get(f"{draft}/file", headers=HTML).status_code == 422


def test_the_acts_own_address_leads_to_the_form_and_only_its_roles_may_use_it(clerk):
    page = clerk.read(f"{DESK}/acts/regulation.issue")
    assert page.response.url.path == START
    assert not page.main.all("textarea")
    draft = clerk.send(START, _from="ha-dong-2024").response.url.path
    assert START in clerk.read("/regulations").links
    assert "Ban hành quy định" in clerk.read("/").main.text  # the draft waits there
    for path in ("/regulations/sau-2025-07", "/regulations/ha-dong-2024/compare"):
        assert twice(clerk.read(path)) == []
    clerk.client.cookies.set("thidua-session", sessions.begin(clerk.ledger, HEAD.person))
    clerk.send(f"/desk/{HEAD.body}:HEAD/regulations", status=403, _from="ha-dong-2024")
    clerk.client.cookies.set("thidua-session", sessions.begin(clerk.ledger, ADMIN.person))
    clerk.read(draft.replace("STANDING_BODY", "ADMIN"), status=404)


def test_a_correction_names_the_old_version_and_its_adoption_shows_what_moves(office, clerk):
    ward = under(office.stand, OURS)
    ward.reviewing("PX01")
    ward.put("award.receive-file", STANDING, level="BK-TP", items=["TT"], **ward.of("PX01"))
    page = press(clerk, clerk.send(START, _correct="phuong-2026"), "go:awards")
    flag, merit, local = named(page, ".threshold")
    page = press(clerk, page, "go:days", {flag: "990", merit: "980", local: "970,5"})
    page = press(clerk, page, "go:cases", {named(page, ".day-month")[2]: "20/7"})
    assert "Không khớp" in page.main.text
    for row in page.main.all("fieldset", class_="row"):
        if "Không khớp" in row.text:
            page = press(clerk, page, f"drop:{row.attributes['id']}")
    confirm(clerk, press(clerk, press(clerk, page, "next"), "check"))
    new = clerk.ledger.regulations.adoptable()[-1]
    assert (new.replaces, new.awards[2].code) == ("phuong-2026", "GK-PHUONG")
    marked = [one.text for one in clerk.read(f"/regulations/{new.id}/compare").main.all("mark")]
    assert any("970,50" in says for says in marked)
    assert not any("2/3" in says for says in marked)
    slip = clerk.read(f"{DESK}/acts/season.adopt-regulation?season=2026")
    change = press(clerk, slip, "check").main.one("section", **{"aria-labelledby": "change"}).text
    for says in (
        "(bản sửa lần 1)",
        "14/07/2026",
        "19/07/2026",
        "970,50",
        "Không đủ điều kiện",
        "nhận ngày 26/12/2026",
    ):
        assert says in change
    assert "thang" not in change.partition("Kết quả xét")[0]
    other = PROVINCE.replace("vi-du-khoi-so-2026", "thang-100")
    ward.put("regulation.issue", ADMIN, text=other, document=PAPER)
    change = press(clerk, slip, "check", {"regulation": "thang-100"}).main.text
    assert "1 phiếu đã chấm theo thang 1.000,00 điểm" in change
    assert "Quy định mới không có các khen thưởng" in change


def test_a_regulation_that_was_declared_an_error_is_issued_again_under_another_id(office, clerk):
    first = office.put("regulation.issue", ADMIN, text=OURS, document=PAPER).events[0].position
    office.put("event.declare-error", ADMIN, position=first, reason="nhầm tệp")
    review = clerk.send(START, files={"file": ("a.toml", OURS.encode())})
    signed = {"document.printed": "Quyết định số 1/QĐ-UBND", "document.date": ""}
    confirm(clerk, press(clerk, review, "check", signed))
    assert clerk.ledger.regulations.adoptable()[-1].id == "2026-vi-du-01-phuong-mau"


def test_a_blank_regulation_has_only_what_was_typed_and_offers_the_rest(clerk):
    paper = {
        "paper.0.paper.issuer": "UBND phường An Hòa", "names.0.DISTRICT": "UBND phường An Hòa",
        "paper.0.paper.number": "7", "paper.0.valid_from": "01/01/2026",
    }  # fmt: skip
    page = press(clerk, clerk.send(START, _blank="1"), "next", paper)
    assert "Thang điểm" in press(clerk, page, "next").main.one("section", class_="faults").text
    page = press(clerk, page, "next", {"scale.0.total": "100"})
    award = named(page, ".name")[0].removesuffix("name")
    page = press(clerk, page, "next", {f"{award}name": "Giấy khen", f"{award}party_least": "GOOD"})
    review = press(clerk, page, "next")  # the rows of grades stay empty
    assert "100,00 điểm (Quy chế)" in review.main.text
    for default in (
        "nằm trong thang điểm",
        "không quá 100,00 điểm",
        "mức cao nhất",
        "tự chấm điểm",
    ):
        assert f"{default} (mặc định của sổ)" in review.main.text
    offered = {link.partition("?with=")[2].partition("#")[0]: link for link in review.links}
    assert {"grades", "tariffs", "deadlines"} <= offered.keys()
    assert not {"awards", "party_levels"} & offered.keys()
    page = clerk.read(offered["quorum"])
    review = press(clerk, page, "next", {"quorum.0.present-of": "2/3"})
    confirm(clerk, press(clerk, review, "check"))
    rules = clerk.ledger.regulations.adoptable()[-1]
    assert [(a.name, a.party_least) for a in rules.awards] == [("Giấy khen", "GOOD")]
    assert {name for name, _ in rules.parameters()} == {"scale", "awards", "party_levels", "quorum"}
    assert [clause.cited for clause in rules.clauses] == ["Quy chế"]
