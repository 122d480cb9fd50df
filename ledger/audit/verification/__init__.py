"""Verification (kiểm tra sổ): check that the ledger is unaltered and that its points add up."""

from ledger.audit.verification.documents import check_bundles
from ledger.audit.verification.files import check_named_files
from ledger.audit.verification.finding import REMARK, SIGNED, Discrepancy
from ledger.audit.verification.replaying import replay
from ledger.audit.verification.rows import erasure_findings
from ledger.audit.verification.verifier import (
    QUICK_TAIL,
    Request,
    VerificationResult,
    verify_ledger,
)

__all__ = [
    "QUICK_TAIL",
    "REMARK",
    "SIGNED",
    "Discrepancy",
    "Request",
    "VerificationResult",
    "check_bundles",
    "check_named_files",
    "erasure_findings",
    "replay",
    "verify_ledger",
]
