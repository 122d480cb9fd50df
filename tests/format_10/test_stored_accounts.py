"""A ledger of format 10 is whole after an upgrade, and after a restore of its backup or its dump."""

import json
import subprocess
import sys
from hashlib import sha256

from starlette.testclient import TestClient

from ledger.accounts import local_accounts
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.desk.signing import papers
from ledger.inspection.case_files.reading import case_file
from ledger.public import put
from tests.acts.conftest import INSPECTOR, STANDING
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, seated
from tests.format_4.conftest import changed_answers, confirm
from tests.format_10.conftest import (
    ACTING_PASS,
    CASE,
    CODE_KEYS,
    DRAFT,
    HEAD,
    INVITATION,
    LOG,
    PAPER,
    PASSWORD,
    READING_PASS,
    TODAY,
    plain_code_keys,
    signed_in_with_code,
)
from tests.pages.conftest import application

SOUND_WITH_ERASURES = 5
"""The exit status of a verification that finds nothing but ordered erasures."""


def test_the_keys_of_its_one_time_codes_are_encrypted_at_once(stored):
    assert plain_code_keys(stored.owner) == []


def test_it_is_verified_and_answers_as_its_release_did(stored, ledger, thidua, log_round, kept_in):
    status, said, complained = thidua(stored, "verify")
    assert (status, "KẾT LUẬN 5: ĐÚNG" in said) == (SOUND_WITH_ERASURES, True), complained
    assert (ledger.journal.head()[0], log_round(stored)) == (HEAD, set())
    assert changed_answers(ledger, kept_in) == []
    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)


def test_its_passwords_its_one_time_codes_and_its_invitation_hold(ledger):
    assert [local_accounts.check_sign_in(ledger, name, PASSWORD) for name in CODE_KEYS] == [
        None,
        None,
    ]
    assert [signed_in_with_code(ledger, name) for name in CODE_KEYS] == ["q-01", "n-PX04"]
    assert local_accounts.check_sign_in(ledger, "thi.mau", PASSWORD).person == "n-PX05"
    invited = local_accounts.invited_account(ledger, INVITATION)
    assert local_accounts.invited_person(ledger, invited) == "n-PX06"


def test_it_keeps_its_files_its_notice_its_case_and_its_erasure(ledger):
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 07/TB-CTĐ ngày 13/12/2024"
    for file in notice.sha256, ledger.journal.at(101).facts.documents[0].file:
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    (pinned,) = case_file(ledger, CASE, INSPECTOR.person).matters
    assert (pinned.figure.points, pinned.figure.own) == (360, 380)
    assert [note.text for note in pinned.notes] == ["Cần xem biên bản số 21."]
    erased = ledger.journal.at(102)
    assert (erased.erased, erased.facts.after) == (True, 115)


def test_its_resume_tokens_resume_or_tell_the_reader_to_start_again(ledger, kept_in):
    headers = {"Authorization": f"Bearer {READING_PASS}"}
    program = TestClient(application(ledger, demo=False), headers=headers)
    tokens = json.loads((kept_in / "resume_tokens.json").read_text())
    inspector = seated(program.app, ledger, INSPECTOR.person).client
    events = inspector.get("/v1/events", params={"resume": tokens.pop("/v1/events")})
    assert (events.status_code, events.json()["events"]) == (200, [])
    for address, token in tokens.items():
        answer = program.get(address, params={"resume": token})
        assert (answer.status_code, answer.json().get("rows")) in [(200, []), (409, None)], address


def test_its_draft_and_its_acting_pass_record_and_the_verifier_accepts_a_new_bundle(
    own, thidua, log_round
):
    (own.data / "verify.py").write_text(standalone_verifier_source(), "utf-8")
    with opened(own, TODAY) as ledger:
        app = application(ledger, demo=False)
        clerk = seated(app, ledger, STANDING.person)
        confirm(clerk, clerk.read(DRAFT))
        attached = ledger.journal.at(HEAD + 1).facts.document.file
        assert ledger.file(attached)[1] == "%PDF-1.7 Quyết định 50".encode()
        TestClient(app).post(
            "/v1/units",
            json={"code": "HUE", "name": "UBND phường Mẫu Huệ", "from_day": "2025-01-01"},
            headers={
                "Authorization": f"Bearer {ACTING_PASS}",
                "Idempotency-Key": "hue",
                "Acting-As": "PNV:STANDING_BODY",
            },
        ).raise_for_status()
        assert [ledger.journal.at(HEAD + n).stream for n in (1, 2)] == ["unit/PX50", "unit/HUE"]

        asked = {"season": "2024", "unit": "PX01", "reason": "Thanh tra"}
        receipt = put(ledger, "evidence-bundle.make", {}, asked, by=INSPECTOR)
        assert log_round(own) == set()
        (own.data / "goi.zip").write_bytes(bundle(ledger, receipt.position))
    command = [sys.executable, "-I", "verify.py", "goi.zip", "--policy", "log/policy"]
    ran = subprocess.run(command, cwd=own.data, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    assert thidua(own, "verify")[0] == SOUND_WITH_ERASURES
