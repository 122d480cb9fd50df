"""`verify` in English. The verifiers' findings have no fields but a check and a code."""

from collections import Counter
from collections.abc import Iterator

from ledger.audit.evidence import findings as codes
from ledger.audit.verification import Request, VerificationResult
from ledger.kernel.bilingual import english_of
from ledger.proofs.merkle.reading import MerkleError

VERDICTS = {
    codes.SOUND: "VALID: no discrepancy was found",
    codes.TAMPERED: "TAMPERED WITH: something contradicts the signed log",
    codes.UNDECIDED: "UNDECIDED: something is missing or cannot be read",
    codes.UNTRUSTED: "NOT TRUSTED: signatures or witnesses do not satisfy the policy",
    codes.FORKED: "FORKED OR ROLLED BACK: two signed checkpoints contradict each other",
    codes.ERASED: "VALID, with parts erased by orders on record",
}
DETAILS = "Details, in Vietnamese:"
_EXAMPLES = 2


def verification_said(
    request: Request, result: VerificationResult, *, whole: bool
) -> Iterator[str]:
    """Yield what each check found and how far the checks went; the verdict comes last."""
    counts: Counter[str] = Counter()
    details = []
    for finding in (*result.findings, *result.erased, *result.noted):
        counts[finding.check] += 1
        if whole or counts[finding.check] <= _EXAMPLES:
            details.append(finding.line)
    details += result.remarks
    if untranslated := [f"· {line}" for line in details if not english_of(line)]:
        yield from (DETAILS, *untranslated, "")
    yield from (f"· {english}" for english in map(english_of, details) if english)
    if not whole and max(counts.values(), default=0) > _EXAMPLES:
        yield "For all details, add --all."
    yield from (f"Findings of the check «{check}»: {count}" for check, count in counts.items())
    yield f"Events in the ledger: {result.events}"
    if request.quick:
        yield "A quick check: only the order, commands, regulations and last events were read."
    elif result.newest is None:
        yield "No trusted checkpoint of the public log confirms these events."
    elif result.code in {codes.SOUND, codes.ERASED} and not _is_vouched_for(request, result.events):
        yield "No independent witness has signed the newest events."
    if request.since:
        yield "Only what follows the checkpoint of --since was read."
    if not request.signatures:
        yield "The application's signatures were not checked."
    yield verdict_said(result.code)


def _is_vouched_for(request: Request, position: int) -> bool:
    """Tell whether a witness that somebody else runs has signed the events up to a position."""
    try:
        witnesses = request.view.state(position).witnesses if request.view else ()
    except MerkleError:  # the verdict is the verifier's alone
        return False
    return not all(witness.here or witness.same_operator for witness in witnesses)


def bundle_said(found: codes.BundleFindings, report: str) -> Iterator[str]:
    """Yield the verifier's own report, then what it comes to."""
    yield from (DETAILS, report)
    if found.code in {codes.SOUND, codes.ERASED}:
        yield (
            "A bundle proves that its events are genuine, in order and unchanged. It does not "
            "prove that other streams have no further events, or that what was recorded is true."
        )
    yield verdict_said(found.code)


def verdict_said(code: int) -> str:
    """Return the last line, with the exit status."""
    return f"VERDICT {code}: {VERDICTS[code]}"
