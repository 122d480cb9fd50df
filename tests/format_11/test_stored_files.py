"""A ledger of format 11 is whole after an upgrade, and after a restore of its backup or its dump."""

import json
from hashlib import sha256

from starlette.testclient import TestClient

from ledger.accounts import local_accounts
from ledger.accounts.passes.secret import authenticate_pass
from ledger.desk.signing import papers
from ledger.inspection.case_files.reading import case_file
from ledger.operations.backup.last_backup import last_backup
from tests.acts.conftest import INSPECTOR, STANDING
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, seated
from tests.format_4.conftest import changed_answers, confirm
from tests.format_10.conftest import signed_in_with_code
from tests.format_11.conftest import (
    ACTING_PASS,
    CALENDAR,
    CASE,
    DRAFT,
    HEAD,
    INVITATION,
    LOG,
    PAPER,
    PASSWORD,
    READING_PASS,
    TODAY,
)
from tests.pages.conftest import application

SOUND_WITH_ERASURES = 5
"""The exit status of a verification that finds nothing but ordered erasures."""


def test_it_is_verified_and_answers_as_its_commit_did(stored, ledger, thidua, log_round, kept_in):
    status, _, complained = thidua(stored, "verify")
    assert status == SOUND_WITH_ERASURES, complained
    assert (ledger.journal.head()[0], log_round(stored)) == (HEAD, set())
    assert changed_answers(ledger, kept_in) == []
    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)


def test_its_passwords_its_one_time_codes_its_invitation_and_its_acting_pass_hold(ledger):
    assert local_accounts.check_sign_in(ledger, "quan.tri", PASSWORD) is None
    assert signed_in_with_code(ledger, "quan.tri") == "q-01"
    assert local_accounts.check_sign_in(ledger, "van.mau", PASSWORD).person == "n-PX04"
    invited = local_accounts.invited_account(ledger, INVITATION)
    assert local_accounts.invited_person(ledger, invited) == "n-PX06"
    assert authenticate_pass(ledger, ACTING_PASS, reading=False, acting=True).by == STANDING


def test_it_keeps_its_files_its_notice_its_case_and_its_erasure(ledger):
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 07/TB-CTĐ ngày 13/12/2024"
    cited = [ledger.journal.at(position).facts.documents[0].file for position in (101, 104)]
    never_cited = sha256("%PDF-1.7 Tệp chưa dùng".encode()).hexdigest()
    for file in (notice.sha256, *cited, never_cited):
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    (pinned,) = case_file(ledger, CASE, INSPECTOR.person).matters
    assert (pinned.figure.points, pinned.figure.own) == (360, 380)
    assert [note.text for note in pinned.notes] == ["Cần xem biên bản số 21."]
    erased = ledger.journal.at(102)
    assert (erased.erased, erased.facts.after) == (True, 115)


def test_its_calendar_opens_and_its_tokens_resume_or_tell_to_start_again(ledger, kept_in):
    app = application(ledger, demo=False)
    assert TestClient(app).get(CALENDAR).status_code == 200
    tokens = json.loads((kept_in / "resume_tokens.json").read_text())
    inspector = seated(app, ledger, INSPECTOR.person).client
    events = inspector.get("/v1/events", params={"resume": tokens.pop("/v1/events")})
    assert (events.status_code, events.json()["events"]) == (200, [])
    program = TestClient(app, headers={"Authorization": f"Bearer {READING_PASS}"})
    for address, token in tokens.items():
        answer = program.get(address, params={"resume": token})
        assert (answer.status_code, answer.json().get("rows")) in [(200, []), (409, None)], address


def test_it_remembers_its_backup_and_its_draft_is_recorded_with_its_file(own, thidua, log_round):
    with opened(own, TODAY) as ledger:
        assert last_backup(ledger).position == HEAD
        clerk = seated(application(ledger, demo=False), ledger, STANDING.person)
        confirm(clerk, clerk.read(DRAFT))
        attached = ledger.journal.at(HEAD + 1).facts.document.file
        assert ledger.file(attached)[1] == "%PDF-1.7 Quyết định 50".encode()
    assert (log_round(own), thidua(own, "verify")[0]) == (set(), SOUND_WITH_ERASURES)
