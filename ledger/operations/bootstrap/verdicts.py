"""Verify a ledger against its own keys and log, and store the result as its verdict (ADR 21).

The verdict is an append-only file outside the database. It lists the tampering found, by subject
(what failed). It also lists losses, which are damaged data that the operator has accepted as
unrecoverable, and the verifier's `findings` that merely follow from them. Only what is in neither
of these two lists counts as tampering. A "passed" line clears the earlier failures.

Two checks feed it: the verifier, and `_scan`, which applies the check of ordinary reads to all
stored data. `owner` is the connection string of the database's owner.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

import psycopg

from ledger.audit.evidence.findings import FORKED, TAMPERED, UNDECIDED
from ledger.audit.verification import Discrepancy, Request, VerificationResult, verify_ledger
from ledger.audit.verification.finding import FOREIGN_KEY, MISSING_KEY, SIGNED, TIMES
from ledger.audit.verification.verifier import NOT_REBUILT_REMARK, READ_ONLY_REMARK, Report
from ledger.english.phrases import phrase
from ledger.journal.checking.checked_reads import CheckedReads, UnknownSigner
from ledger.journal.checking.damage_scan import all_damage
from ledger.journal.checking.verdict import VerdictLine
from ledger.journal.migrations import EditedMigration, needs_migration
from ledger.journal.server.connecting import connect
from ledger.operations.bootstrap.read_check import configured_read_check
from ledger.operations.bootstrap.verification_request import verification_request
from ledger.operations.troubles import error_for_operator
from ledger.proofs.merkle.strict_parsing import MerkleError
from ledger.proofs.signing.keys import KeyUnusable
from ledger.settings import Settings

_NOT_ABOUT_DATA = {TIMES, "tiles", "promises"}
"""Checks that fail for a wrong clock or a damaged file of the log, while the events are sound."""


class Verification(NamedTuple):
    """A verification's result, and what of it shows that stored data was changed."""

    result: VerificationResult
    tampering: dict[str, Discrepancy]
    """By their subject in the verdict, without those that follow from accepted losses."""


class NotVerified(Exception):  # noqa: N818 — an answer to the operator
    """A verification could not be run; the message says why, in Vietnamese."""


def verify_and_note(
    settings: Settings, request: Request, report: Report = lambda *_: None
) -> Verification:
    """Verify, and add tampering to the verdict. A full verification that finds none clears it.

    The request must trust the ledger's own keys and policy: with somebody else's, a sound ledger
    fails too. Raises like `verify_ledger`.
    """
    checked_reads = configured_read_check(settings)
    before = checked_reads.verdicts.read()
    is_full = request.signatures and not (request.quick or request.since)
    # A lost stream may have been repaired since; it is then verified like any other.
    losses = before.losses
    damages: dict[str, Discrepancy] = {}
    if is_full and losses:
        damages = _scan(checked_reads, request.conninfo)
        losses = losses & damages.keys()
    request = replace(request, lost_streams=losses)
    result = verify_ledger(request, report)
    findings = _tampering(result.findings)
    has_unknown_keys = any(f.check in {MISSING_KEY, FOREIGN_KEY} for f in result.findings)
    # Find the damaged data. The scan also tells whether an unknown key is provably a forger's.
    if has_unknown_keys or findings.keys() - before.findings:
        damages = damages or _scan(checked_reads, request.conninfo)
        if _predates_signing(request.conninfo):
            findings = {subject: f for subject, f in findings.items() if f.check != SIGNED}
    accepted_subjects = before.findings | before.losses
    tampering = {
        subject: finding
        for subject, finding in (damages | findings).items()
        if subject not in accepted_subjects
    }
    checked_reads.verdicts.note_failures(
        ((subject, finding.says) for subject, finding in tampering.items()), before.length
    )
    if result.code == UNDECIDED:
        result.findings += tampering.values()  # the scan has decided
    has_passed = is_full and _may_clear_verdict(result) and not tampering
    if has_passed and (before.failures or losses != before.losses):
        pass_line = VerdictLine(
            kind="passed",
            clears=before.length,  # a file offset: failures noted during this run remain
            losses=(*sorted(losses),),
            findings=(*findings,),
        )
        checked_reads.verdicts.append(pass_line)
    return Verification(result, tampering)


def _may_clear_verdict(result: VerificationResult) -> bool:
    """Return whether a verification saw events, skipped no check and found no fork of the log."""
    has_skipped_checks = not {READ_ONLY_REMARK, NOT_REBUILT_REMARK}.isdisjoint(result.remarks)
    lacks_keys = any(finding.check == MISSING_KEY for finding in result.findings)
    return bool(result.events) and not (has_skipped_checks or lacks_keys or result.code == FORKED)


def verify_unattended(
    settings: Settings, owner: str, *, in_one_process: bool = False
) -> Verification:
    """Verify fully. Raises NotVerified.

    This is for backups and the background, which take the database as it is, without migrating.
    """
    try:
        with connect(owner) as connection:
            if needs_migration(connection):
                raise NotVerified(phrase("cơ sở dữ liệu chưa được nâng cấp («thidua migrate»)"))
        request = verification_request(settings, owner)
        return verify_and_note(
            settings, replace(request, processes=0) if in_one_process else request
        )
    except (psycopg.Error, OSError, MerkleError, KeyUnusable, EditedMigration) as error:
        raise NotVerified(settings.without_secrets(error_for_operator(error))) from error


def _tampering(findings: Sequence[Discrepancy]) -> dict[str, Discrepancy]:
    return {
        f"{finding.check}: {finding.where}": finding
        for finding in findings
        if finding.code == TAMPERED and finding.check not in _NOT_ABOUT_DATA
    }


def _scan(checked_reads: CheckedReads, owner: str) -> dict[str, Discrepancy]:
    """Return the data that fails the read check, by the subject used to repair or accept it."""
    try:
        with connect(owner) as connection:
            damages = all_damage(checked_reads, connection)
    except psycopg.ProgrammingError, psycopg.DataError, TypeError, ValueError, LookupError:
        return {}  # the tables themselves were changed, which the verifier has reported
    proven = [damage for damage in damages if not isinstance(damage, UnknownSigner)]
    return {damage.subject: Discrepancy(SIGNED, damage.subject, str(damage)) for damage in proven}


def _predates_signing(owner: str) -> bool:
    """Return whether no event has an entry, as in a ledger from before entries were signed."""
    with connect(owner) as connection:
        return connection.execute("select from ledger.entries limit 1").fetchone() is None
