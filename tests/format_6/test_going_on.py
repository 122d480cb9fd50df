"""A ledger of format 6 takes new acts. The test changes `stored`, so it has a module to itself."""

import subprocess
import sys

import pytest

from ledger.audit.evidence.bundle import bundle
from ledger.audit.evidence.standalone_script import standalone_verifier_source
from tests.acts.conftest import COUNCIL, INSPECTOR, PAPER, Office
from tests.conftest import Stand
from tests.exports.reporting.reading import copied, fed
from tests.format_4.conftest import expect_drafts_recorded
from tests.format_6.conftest import (
    CERTIFICATE,
    CUTS,
    GRANT,
    GUIDANCE,
    LINE,
    LOG,
    OWN_DRAFT,
    RATING,
    SETTLEMENT,
    SHARED_DRAFT,
)


@pytest.mark.slow
@pytest.mark.parametrize("stored", ["upgraded", "ledger.backup"], indirect=True)
def test_it_goes_on_recording_and_the_verifier_accepts_new_bundles(
    stored, ledger, thidua, log_round, kept_in
):
    expect_drafts_recorded(ledger, SHARED_DRAFT, OWN_DRAFT)

    office = Office(Stand(stored.owner, "", ledger))
    assert office.total(LINE.unit, "council") == 893
    office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="Xác định lại",
        lines=[{"criterion": "I.1", "seen": "325.50", "points": "389.50"}], **office.of(LINE.unit),
    )  # fmt: skip
    assert office.total(LINE.unit, "council") == 957
    receipts = [
        office.put("evidence-bundle.make", INSPECTOR, reason="Thanh tra", **office.of(pair.unit))
        for pair in (GRANT, RATING, LINE, GUIDANCE, CERTIFICATE, CUTS, SETTLEMENT)
    ]

    assert log_round(stored) == set()
    assert thidua(stored, "verify")[0] == 0
    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)

    (stored.data / "verify.py").write_text(standalone_verifier_source(), "utf-8")
    command = [sys.executable, "-I", "verify.py", "goi.zip", "--policy", "log/policy"]
    for receipt in receipts:
        (stored.data / "goi.zip").write_bytes(bundle(ledger, receipt.position))
        ran = subprocess.run(command, cwd=stored.data, capture_output=True, text=True, check=False)
        assert ran.returncode == 0, ran.stdout + ran.stderr
