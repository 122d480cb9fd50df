"""A ledger of format 7 is whole after an upgrade, and after a restore of its backup or its dump."""

import subprocess
import sys
from hashlib import sha256

from starlette.testclient import TestClient

from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.desk.signing import papers
from ledger.inspection.case_files.reading import case_file
from ledger.public import Actor, Role, put, standings
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, seated
from tests.format_4.conftest import changed_answers, confirm
from tests.format_7.conftest import CASE, DRAFT, HEAD, LOG, PAPER, PASS, TODAY
from tests.pages.conftest import application

INSPECTOR = Actor(person="q-09", body="TTR", role=Role.INSPECTOR)


def test_it_is_verified_and_answers_as_its_release_did(stored, ledger, thidua, log_round, kept_in):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    assert (ledger.journal.head()[0], log_round(stored)) == (HEAD, set())
    assert changed_answers(ledger, kept_in) == []
    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)


def test_its_returned_and_its_resized_reprimand_keep_their_figures(ledger):
    steps = (ledger.journal.at(position).facts for position in (41, 42, 44, 49, 50))
    assert [step.after - step.before for step in steps] == [-5, -2, 2, -5, -15]
    totals = {row.unit: row.figure for row in standings(ledger, "2024", "C1").rows}
    assert totals == {"SEN": 952.5, "DAO": 930, "MAI": 885, "CUC": 855}


def test_it_keeps_its_files_its_notice_and_its_case(ledger, kept_in):
    decision = (kept_in / "season/papers/awards.csv").read_bytes()
    assert ledger.file(sha256(decision).hexdigest())[1] == decision
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 07/TB-CTĐ ngày 13/12/2024"
    assert sha256(ledger.file(notice.sha256)[1]).hexdigest() == notice.sha256
    (pinned,) = case_file(ledger, CASE, INSPECTOR.person).matters
    assert (pinned.figure.points, pinned.figure.own) == (450, 470)


def test_its_draft_and_its_acting_pass_record_and_the_verifier_accepts_new_bundles(
    own, thidua, log_round
):
    (own.data / "verify.py").write_text(standalone_verifier_source(), "utf-8")
    command = [sys.executable, "-I", "verify.py", "goi.zip", "--policy", "log/policy"]
    with opened(own, TODAY) as ledger:
        app = application(ledger, demo=False)
        clerk = seated(app, ledger, "lan")
        confirm(clerk, clerk.read(DRAFT))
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

        for unit in "MAI", "CUC", "SEN":
            asked = {"season": "2024", "unit": unit, "reason": "Thanh tra"}
            receipt = put(ledger, "evidence-bundle.make", {}, asked, by=INSPECTOR)
            assert log_round(own) == set()
            (own.data / "goi.zip").write_bytes(bundle(ledger, receipt.position))
            ran = subprocess.run(command, cwd=own.data, capture_output=True, text=True, check=False)
            assert ran.returncode == 0, ran.stdout + ran.stderr
    assert thidua(own, "verify")[0] == 0
