"""A province publishes a regulation, and a ward takes it over with its digest."""

import json
from hashlib import sha256
from types import SimpleNamespace

import psycopg
import pytest

from ledger.audit.evidence.awards import REGULATION_ISSUED_TOPIC, check_issued_regulation
from ledger.audit.evidence.findings import BundleFindings
from ledger.audit.verification.regulations import taken_over_remarks
from ledger.kernel.refusals import Refused
from ledger.questions.organising.regulation_takeover import offered_regulations
from ledger.regulation_files.published import Publication, publish
from ledger.rulebook.regulation import from_text
from tests.acts.conftest import ADMIN, PAPER, STANDING
from tests.desk.conftest import at_desk
from tests.desk.test_recording import confirm
from tests.regulations.test_form_pages import START, press
from tests.regulations.ward import WARD

__all__ = ["at_desk"]

SOURCE = "UBND tỉnh Mẫu (sổ tinh.localhost)"


def version(number: int) -> str:
    """The province's file, as Notepad saves it; each version but the first corrects the last."""
    head = f'id = "tinh-{number}"' + (f'\nreplaces = "tinh-{number - 1}"' if number > 1 else "")
    text = WARD.replace('id = "vi-du-phuong-2026"', head).replace("example = true", "")
    text = text.replace("per_year = 3", f"per_year = {number + 2}")
    text = text.replace("Ủy ban nhân dân phường Mẫu", "UBND tỉnh Mẫu")
    return "\ufeff" + text.replace("\n", "\r\n")


def digest(number: int) -> str:
    return sha256(version(number).encode()).hexdigest()


def put_out(directory, *numbers: int) -> None:
    for n in numbers:
        given = {"source": SOURCE, "document": PAPER, "digest": digest(n), "text": version(n)}
        publish(directory, Publication(id=f"tinh-{n}", **given))


def take(office, number: int):
    given = {"text": version(number), "digest": digest(number), "document": PAPER}
    return office.put("regulation.issue", ADMIN, taken_from=SOURCE, **given)


@pytest.fixture
def clerk(at_desk, tmp_path):
    browser = at_desk(STANDING.person)
    browser.app.state.published = tmp_path
    return browser


@pytest.mark.resting
def test_a_clerk_takes_over_what_is_published_and_later_its_correction(office, clerk, tmp_path):
    put_out(tmp_path, 1)
    regulations = clerk.ledger.regulations
    assert clerk.read("/regulations").main.one("button", name="_take", value="tinh-1")
    offers = clerk.read(START).main.one("ul", class_="to-take")  # where the first steps lead
    assert offers.one("form").attributes["action"] == START
    assert offers.one("button", name="_take", value="tinh-1")
    page = clerk.send(START, _take="tinh-1")
    assert page.main.one("h1").text == "Tiếp nhận quy định của UBND tỉnh Mẫu"
    assert "Cụm trưởng, Cụm phó do các đơn vị" in page.main.text
    assert "Hội đồng TĐKT phường Mẫu" not in page.response.text
    typed = {"own_names.district": "UBND xã An", "text": WARD, "digest": "0" * 64}
    confirm(clerk, press(clerk, page, "check", typed))
    assert clerk.client.get("/regulations/tinh-1/file").content == version(1).encode()
    assert regulations.by_id("tinh-1").name_of("DISTRICT") == "UBND xã An"
    assert from_text(version(1)).name_of("DISTRICT") == "UBND phường Mẫu"  # other ledgers read it
    shown = clerk.read("/regulations/tinh-1").main.text
    assert all(says in shown for says in (SOURCE, digest(1), "UBND xã An"))
    for path in ("/regulations", START):
        assert not clerk.read(path).main.all("button", name="_take")
    with psycopg.connect(office.stand.owner) as connection:
        (remark,) = taken_over_remarks(connection)
    assert remark.endswith(f"tiếp nhận từ {SOURCE}, mã SHA-256 {digest(1)}")

    head = clerk.recorded
    put_out(tmp_path, 2, 3)
    offer = clerk.read("/regulations/tinh-1").main.one("button", name="_take")
    assert (offer.attributes["value"], clerk.recorded) == ("tinh-2", head)
    page = clerk.send(START, _take="tinh-2")
    assert [mark for mark in page.main.all("mark") if "4" in mark.text]
    confirm(clerk, press(clerk, page, "check"))
    second = regulations.by_id("tinh-2")
    assert (second.replaces, second.names) == ("tinh-1", regulations.by_id("tinh-1").names)
    assert not regulations.seasons_adopting("tinh-2")
    own = clerk.send(START, _correct="tinh-2").response.text
    assert ("UBND xã An" in own, "Hội đồng TĐKT phường Mẫu" in own) == (True, False)


def test_a_changed_byte_is_noticed_in_a_publication_a_file_and_a_request(office, clerk, tmp_path):
    put_out(tmp_path, 1)
    changed, file = version(1).replace("per_year = 3", "per_year = 2"), tmp_path / "tinh-1.json"
    file.write_text(json.dumps({**json.loads(file.read_bytes()), "text": changed}))
    listed = clerk.read("/regulations").main
    assert ("đã hỏng hoặc bị sửa" in listed.text, listed.all("button", name="_take")) == (True, [])
    clerk.send(START, status=422, _take="tinh-1")
    sent = clerk.send(START, files={"file": ("a.toml", changed.encode())}, _digest=digest(1))
    assert "không khớp mã kiểm" in sent.main.one("section", class_="faults").text
    given = {"text": changed, "document": PAPER, "taken_from": SOURCE}
    for more, says in (({"digest": digest(1)}, "không khớp mã kiểm"), ({}, "phải ghi mã kiểm")):
        assert says in office.refused(Refused, "regulation.issue", ADMIN, **given, **more).says
    files = {"file": ("a.toml", version(1).encode())}
    confirm(clerk, press(clerk, clerk.send(START, files=files, _digest=digest(1).upper()), "check"))
    listed = clerk.client.get("/v1/regulations/tinh-1").json()["regulation"]
    assert (listed["digest"], listed["taken_from"]) == (digest(1), "UBND tỉnh Mẫu")


def test_a_newcomer_gets_the_latest_version_which_replaces_nothing_of_its_own(
    office, clerk, tmp_path
):
    put_out(tmp_path, 1, 2)
    office.put("regulation.issue", ADMIN, text=version(1) + "# của xã", document=PAPER)
    ((offered, corrects),) = offered_regulations(clerk.ledger, tmp_path).sound
    assert (offered.id, corrects) == ("tinh-2", None)
    assert take(office, 2).events[0].facts.replaces is None
    assert "Được thay thế bằng" not in clerk.read("/regulations/tinh-1").main.text


def test_the_verifier_of_evidence_names_the_source_and_the_digest(office):
    facts = take(office, 1).events[0].facts.model_dump(mode="json")
    event = SimpleNamespace(
        stream="regulation/tinh-1", topic=REGULATION_ISSUED_TOPIC, position=9, facts=facts
    )
    findings = BundleFindings()
    assert check_issued_regulation(
        "tinh-1", {"rules/tinh-1.toml": version(1).encode()}, [event], findings
    )
    assert f"từ {SOURCE}, mã SHA-256 {digest(1)}" in findings.text()


def test_a_correction_replaces_what_the_ward_made_of_the_version_before(office):
    take(office, 1)
    own = version(2).replace('"tinh-2"', '"xa-1"')
    office.put("regulation.issue", ADMIN, text=own, document=PAPER)
    assert take(office, 2).events[0].facts.replaces == "xa-1"


def test_a_ward_that_skipped_the_first_version_is_not_offered_it_later(office, tmp_path):
    put_out(tmp_path, 1, 2, 3)
    take(office, 3)
    assert offered_regulations(office.stand.ledger, tmp_path) == ([], [])
