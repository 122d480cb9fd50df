"""A ledger of format 8 is whole after an upgrade, and after a restore of its backup or its dump."""

import subprocess
import sys
from datetime import date
from hashlib import sha256

from starlette.testclient import TestClient

from ledger.aggregates.award import Award
from ledger.aggregates.guidance import Guidance
from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from ledger.desk.signing import papers
from ledger.inspection.case_files.reading import case_file
from ledger.kernel.events import voided
from ledger.public import Actor, Role, put, standings
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import opened, seated
from tests.format_4.conftest import changed_answers, confirm
from tests.format_8.conftest import CASE, DRAFT, HEAD, LOG, PAPER, PASS, TODAY
from tests.pages.conftest import application

INSPECTOR = Actor(person="q-09", body="TTR", role=Role.INSPECTOR)


def test_it_is_verified_and_answers_as_its_release_did(stored, ledger, thidua, log_round, kept_in):
    status, said, complained = thidua(stored, "verify")
    assert (status, "không có sai lệch nào" in said) == (0, True), said + complained
    assert (ledger.journal.head()[0], log_round(stored)) == (HEAD, set())
    assert changed_answers(ledger, kept_in) == []
    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)


def test_its_late_deduction_and_its_correction_stay_as_they_were_typed(ledger):
    steps = [ledger.journal.at(position) for position in (34, 35, 41, 83)]
    assert [(step.on, step.facts.before, step.facts.after) for step in steps] == [
        (date(2024, 12, 9), 490, 470),
        (date(2024, 12, 6), 470, 465),
        (date(2024, 12, 13), 440.5, 432.5),
        (date(2024, 12, 13), 440.5, 434.5),
    ]
    assert {*voided([*ledger.journal.all()])} == {41, 46, 51, 74}


def test_it_keeps_its_tie_in_the_councils_order_and_its_grants(ledger):
    ranks = {row.unit: (row.rank, row.figure) for row in standings(ledger, "2024", "C1").rows}
    assert ranks == {"SEN": (1, 949.5), "DAO": (1, 949.5), "MAI": (3, 903), "CUC": (4, 855)}
    assert ledger.state(Guidance, "2024").ties["C1", "CITY_FLAG"] == ("SEN", "DAO")
    for unit, level in ("SEN", "CITY_FLAG"), ("SEN", "LOCAL_MERIT"), ("DAO", "LOCAL_MERIT"):
        assert ledger.state(Award, "2024", unit).status(level) == "GRANTED"


def test_it_keeps_its_files_its_notice_and_its_case(ledger):
    notice = papers.issued_paper(ledger, PAPER)
    assert notice.document.printed == "Thông báo số 07/TB-CTĐ ngày 13/12/2024"
    decisions = (ledger.journal.at(position).facts.document.file for position in (73, 78, 88))
    for file in notice.sha256, *decisions:
        assert sha256(ledger.file(file)[1]).hexdigest() == file
    (pinned,) = case_file(ledger, CASE, INSPECTOR.person).matters
    assert (pinned.figure.points, pinned.figure.own) == (485, 490)


def test_its_draft_and_its_acting_pass_record_and_the_verifier_accepts_new_bundles(
    own, thidua, log_round
):
    (own.data / "verify.py").write_text(standalone_verifier_source(), "utf-8")
    command = [sys.executable, "-I", "verify.py", "goi.zip", "--policy", "log/policy"]
    with opened(own, TODAY) as ledger:
        app = application(ledger, demo=False)
        clerk = seated(app, ledger, "lan")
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

        for unit in "SEN", "DAO":
            asked = {"season": "2024", "unit": unit, "reason": "Thanh tra"}
            receipt = put(ledger, "evidence-bundle.make", {}, asked, by=INSPECTOR)
            assert log_round(own) == set()
            (own.data / "goi.zip").write_bytes(bundle(ledger, receipt.position))
            ran = subprocess.run(command, cwd=own.data, capture_output=True, text=True, check=False)
            assert ran.returncode == 0, ran.stdout + ran.stderr
    assert thidua(own, "verify")[0] == 0
