"""`thidua regulation`, and the routes that answer the same."""

import json
from hashlib import sha256

from api.pages.inspecting.event_fields import fact_rows
from ledger.rulebook.regulation import regulation
from tests.regulations.ward import WARD

STANDING = "p-thuongtruc:TT:STANDING_BODY"


def test_a_file_is_copied_checked_issued_and_handed_on_byte_for_byte(thidua, web, tmp_path):
    file, again = tmp_path / "quy-che.toml", tmp_path / "nam-sau.toml"
    assert thidua(web, "regulation", "copy", "vi-du-phuong-2026", file, "--id", "ta")[0] == 0
    assert thidua(web, "regulation", "copy", "ha-dong-2024", file)[0] == 2
    sound = b"\xef\xbb\xbf" + file.read_bytes().replace(b"\n", b"\r\n")
    issue = ("regulation", "issue", file, "--as", STANDING, "--document", "Quyết định số 5")

    file.write_bytes(sound.replace(b'"930.00"', b'"920.00"', 1))
    status, printed, complained = thidua(web, "regulation", "check", file)
    assert (status, "Tính thử: 13/14 ra đúng" in printed) == (1, True)
    assert complained.startswith("Tệp có 1 chỗ chưa đúng:\ndòng ")
    assert thidua(web, *issue) == (1, "", complained)
    asked = web.post("/v1/regulation-checks", {"text": file.read_bytes().decode()}, STANDING)
    assert asked.json() == json.loads(thidua(web, "regulation", "check", file, "--json")[1])

    file.write_bytes(sound)
    status, printed, _ = thidua(web, "regulation", "check", file)
    assert (status, "Quy định không nói về\n    Xếp loại." in printed) == (0, True)
    assert thidua(web, *issue)[0] == 0
    assert "ta: Quy chế hoạt động" in thidua(web, "regulation", "list")[1]
    view = web.get("/v1/regulations/ta").json()
    assert view["summary"] == json.loads(thidua(web, "regulation", "show", "ta", "--json")[1])["summary"]  # fmt: skip
    assert web.get("/v1/regulations/ta/file").content == sound
    assert view["regulation"]["digest"] == sha256(sound).hexdigest()
    assert thidua(web, "regulation", "copy", "ta", again)[0] == 0
    assert again.read_bytes() == sound.replace(b'id = "ta"', b'id = "ta-ban-chep"')


def test_a_program_issues_a_regulation_and_no_list_or_page_repeats_its_text(web):
    body = {
        "text": "\ufeff" + WARD.replace("\n", "\r\n"),
        "document": {"printed": "Quyết định số 5"},
    }
    position = web.done(web.post("/v1/regulations", body, STANDING)).json()["events"][0]["position"]
    listed = web.get("/v1/regulations")
    assert listed.json()["regulations"][-1]["digest"] == sha256(body["text"].encode()).hexdigest()
    for answer in (listed, web.get("/v1/events")):
        assert (answer.status_code, "[[clauses]]" in answer.text) == (200, False), answer.url
    on_its_page = str(fact_rows(web.ledger.journal.at(position).facts))
    assert ("Quyết định số 5" in on_its_page, "[[clauses]]" in on_its_page) == (True, False)
    shipped = web.get("/v1/regulations/ha-dong-2024/file").content
    assert sha256(shipped).hexdigest() == regulation().digest
    assert web.get("/v1/regulations/khong-co").status_code == 404
