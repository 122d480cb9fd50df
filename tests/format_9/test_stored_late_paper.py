"""A ledger of format 9 is whole after an upgrade, and after a restore of its backup or its dump."""

import subprocess
import sys
from datetime import date
from hashlib import sha256

from starlette.testclient import TestClient

from ledger.aggregates.award import Award
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.desk.signing import papers
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.events import voided
from ledger.public import put
from tests.acts.conftest import INSPECTOR, STANDING
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, seated
from tests.format_4.conftest import changed_answers, confirm
from tests.format_9.conftest import CASE, DRAFT, HEAD, LOG, PAPER, PASS, TODAY
from tests.pages.conftest import application

SOUND_WITH_ERASURES = 5
"""The exit status of a verification that finds nothing but ordered erasures."""


def test_it_is_verified_and_answers_as_its_release_did(stored, ledger, thidua, log_round, kept_in):
    status, said, complained = thidua(stored, "verify")
    assert (status, "KẾT LUẬN 5: ĐÚNG" in said) == (SOUND_WITH_ERASURES, True), complained
    assert (ledger.journal.head()[0], log_round(stored)) == (HEAD, set())
    assert changed_answers(ledger, kept_in) == []
    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)


def test_its_late_paper_stays_before_the_cut_that_was_typed_first(ledger):
    steps = [ledger.journal.at(position) for position in (103, 105, 106)]
    assert [(step.on, step.facts.before, step.facts.after) for step in steps] == [
        (date(2024, 12, 9), 350, 330),
        (date(2024, 12, 6), 350, 345),
        (date(2024, 12, 9), 345, 330),
    ]
    assert {*voided([*ledger.journal.all()])} == {103}


def test_it_keeps_the_councils_early_decision_the_ended_nomination_and_the_grant(ledger):
    assert ledger.journal.at(107).facts.early
    assert ledger.state(Award, "2024", "PX04").nominated is None
    assert ledger.state(Award, "2024", "PX01").status("CITY_FLAG") == "GRANTED"


def test_its_erased_reason_stays_erased_and_the_points_stay(ledger):
    adjustment, order = ledger.journal.at(108), ledger.journal.at(109)
    assert (adjustment.erased, adjustment.facts.after, order.facts.positions) == (True, 115, (108,))
    assert "Trần Văn Mẫu" not in adjustment.facts.model_dump_json()


def test_it_keeps_its_files_its_notice_and_its_case(ledger):
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 07/TB-CTĐ ngày 13/12/2024"
    cut, grant = ledger.journal.at(106).facts, ledger.journal.at(116).facts
    for file in notice.sha256, cut.documents[0].file, grant.document.file:
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    (pinned,) = case_file(ledger, CASE, INSPECTOR.person).matters
    assert (pinned.figure.points, pinned.figure.own) == (330, 350)
    assert [note.text for note in pinned.notes] == ["Biên bản số 20 được ghi muộn."]


def test_its_draft_and_its_acting_pass_record_and_the_verifier_accepts_new_bundles(
    own, thidua, log_round
):
    (own.data / "verify.py").write_text(standalone_verifier_source(), "utf-8")
    command = [sys.executable, "-I", "verify.py", "goi.zip", "--policy", "log/policy"]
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
                "Authorization": f"Bearer {PASS}",
                "Idempotency-Key": "hue",
                "Acting-As": "PNV:STANDING_BODY",
            },
        ).raise_for_status()
        assert [ledger.journal.at(HEAD + n).stream for n in (1, 2)] == ["unit/PX50", "unit/HUE"]

        for unit, status in {"PX03": SOUND_WITH_ERASURES, "PX04": 0, "PX07": 0}.items():
            asked = {"season": "2024", "unit": unit, "reason": "Thanh tra"}
            receipt = put(ledger, "evidence-bundle.make", {}, asked, by=INSPECTOR)
            assert log_round(own) == set()
            (own.data / "goi.zip").write_bytes(bundle(ledger, receipt.position))
            ran = subprocess.run(command, cwd=own.data, capture_output=True, text=True, check=False)
            assert ran.returncode == status, ran.stdout + ran.stderr
    assert thidua(own, "verify")[0] == SOUND_WITH_ERASURES
