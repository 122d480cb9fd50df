"""A bundle that was handed out from the ledger of format 1 (event 1517) is verified as it was then."""

import lzma
import tarfile

from ledger.audit.evidence.account import report_of
from ledger.audit.evidence.glossary import glossary
from ledger.audit.evidence.verifier import VerifierInput, check_bundle
from tests.format_1.conftest import HERE


def test_a_bundle_handed_out_by_that_release_is_sound():
    data = lzma.decompress((HERE / "bundle.zip.xz").read_bytes())
    with tarfile.open(HERE / "data.tar.xz") as kept:
        (policy,) = (name for name in kept.getnames() if name.endswith("log/policy"))
        found = check_bundle(data, VerifierInput(kept.extractfile(policy).read()))
    assert (found.code, [f.line() for f in found.found if f.code]) == (0, [])
    assert "35 sự kiện, dưới điểm kiểm 1517 sự kiện" in found.text()
    assert "Gói lập theo cách cũ" in report_of(found, glossary(), as_json=False)
