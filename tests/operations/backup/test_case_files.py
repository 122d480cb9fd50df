"""An inspector's case comes back from a backup and from a dump, and is in no bundle."""

from contextlib import closing
from zipfile import ZipFile

from ledger.inspection.case_files.cases import open_case
from ledger.inspection.case_files.notes_and_closings import close_signal, write_note
from ledger.inspection.case_files.pinning import PinTarget, pin, signals_at
from ledger.inspection.case_files.reading import case_file
from ledger.operations import bootstrap
from tests.inspection.case_files.linking import link_question
from tests.operations.backup.test_dump import dumped

INSPECTOR = "p-giam-sat"
MARKER = "hoaquynh"


def test_a_case_comes_back_whole_and_is_in_no_bundle(
    stored, elsewhere, thidua, log_round, tmp_path
):
    assert thidua(stored, "migrate")[0] == 0
    with closing(bootstrap.open_ledger(stored.owner, None, pool=1)) as ledger:
        now = ledger.journal.head()[0]
        of = ledger, open_case(ledger, INSPECTOR, title=MARKER, season="2024"), INSPECTOR
        pin(*of, PinTarget("FIGURE", "PA/I.3", now))
        matter = pin(*of, PinTarget("SIGNAL", min(signals_at(ledger, "2024", now)), now))
        write_note(*of, f"hai\ndòng {MARKER}", matter=matter)
        close_signal(*of, matter, outcome="UPHELD", reason=MARKER)
        link_question(*of, matter, now)
        whole = case_file(*of)
    assert whole.matters[1].closing
    assert thidua(stored, "backup", tmp_path / "so.backup")[0] == 0
    dumped(stored, tmp_path / "so.sql")
    for name in ("so.backup", "so.sql"):
        place = elsewhere(stored, f"from-{name}")
        status, _, complained = thidua(place, "restore", tmp_path / name, "--complete")
        assert status == 0, complained
        with closing(bootstrap.open_ledger(place.owner, None, pool=1)) as restored:
            assert case_file(restored, whole.id, INSPECTOR) == whole

    file, by = tmp_path / "goi.zip", f"{INSPECTOR}:TTQ:INSPECTOR"
    made = ("bundle", "2024", "PA", "--as", by, "--reason", "kiểm tra", "--wait", "0")
    thidua(stored, *made, "--out", tmp_path / "not-signed-yet.zip")
    log_round(stored)
    status, _, complained = thidua(stored, "bundle", "2024", "--made", now + 1, "--out", file)
    assert status == 0, complained
    with ZipFile(file) as bundle:
        inside = b"".join(map(bundle.read, bundle.namelist()))
    assert b"scorecard/2024/PA" in inside
    assert (MARKER.encode() in inside, whole.id.encode() in inside) == (False, False)
