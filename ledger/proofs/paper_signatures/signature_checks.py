"""Check each signature of a PDF with pyHanko: its bytes, its time, its chain, and revocation.

We depart from pyHanko's defaults as follows (ADR 54):

* Parsing is not strict, because Word writes hybrid references.
* SHA-1 is accepted and mentioned, because most official signatures use it.
* The chain is judged at the trusted timestamp, or else at the claimed time, because certificates
  expire after signing. A claimed time counts only if the signature covers it, and cannot outweigh a
  later revocation.
* A `DigestInfo` without NULL and stray RSA parameters are accepted, because some tokens write them.
* pyHanko's analysis of differences is skipped; `page_digests` compares the revisions instead.
* We read the claimed time ourselves, because pyHanko fails on the form that LibreOffice writes.
* A certificate or list with a name that RFC 4518 forbids is left out. pyHanko indexes all names, so
  one such name would spoil every document.
"""

import asyncio
import hashlib
import re
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta, timezone
from io import BytesIO
from typing import Any, NamedTuple

from asn1crypto import algos, core, keys
from asn1crypto.x509 import Certificate, Name
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from msgspec.structs import replace
from pyhanko.pdf_utils.generic import parse_pdf_date
from pyhanko.pdf_utils.misc import PdfReadError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.fields import enumerate_sig_fields
from pyhanko.sign.validation import EmbeddedPdfSignature, async_validate_pdf_signature, generic_cms
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko.sign.validation.status import SignatureCoverageLevel, TimestampSignatureStatus
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.sig_validate import (
    DEFAULT_VALIDATION_CONTEXT,
    DefaultSignatureValidator,
    SignatureValidationContext,
)

from ledger.proofs.paper_signatures.report import NameSpan, SignatureReport, TrustStore
from ledger.proofs.paper_signatures.revocation import Revocations
from ledger.proofs.paper_signatures.trust import fault_of

_FORMATS = ("/adbe.pkcs7.detached", "/ETSI.CAdES.detached")
_TIMESTAMP = "/ETSI.RFC3161"
_USAGE = KeyUsageConstraints(key_usage={"non_repudiation", "digital_signature"})
_ENCODINGS = {"bmp_string": "utf-16-be", "universal_string": "utf-32-be"}
_MALFORMED = (ValueError, TypeError, KeyError)
_HEX = re.compile(rb"<[0-9a-f]*>")
_UTC = re.compile(r"Z[0']+\s*$")
"""LibreOffice ends a time with `Z'`, others with `Z00'00'`; pyHanko takes only `Z`."""
_END_OF_TIME = datetime.max.replace(tzinfo=UTC)
_LOCAL = timezone(timedelta(hours=7))


class CheckedSignature(NamedTuple):
    """A signature's report, and the end of the bytes that it signs."""

    report: SignatureReport
    end: int = 0


def check_signatures(
    pdf: bytes, trust: TrustStore, visible_ends: set[int], page_objects: set[int]
) -> list[CheckedSignature]:
    """Check a file's signatures, except document timestamps; return them sorted by `end`.

    `visible_ends` has the end offset of the bytes that each visible signature signs.
    `page_objects` has the numbers of the objects from which the pages were read. Raises ValueError
    if one of those objects was freed or given a new generation after signing.
    """
    reader = PdfFileReader(BytesIO(pdf), strict=False)
    fields = [*enumerate_sig_fields(reader, filled_status=True)]
    checker = _Checker(pdf, trust)
    results = []
    # A /ByteRange is pairs of offset and length, so its last two numbers add up to its end.
    ends = {sum([*value.get_object().get("/ByteRange", ())][-2:]) for _, value, _ in fields}
    if not fields or visible_ends - ends:  # a signature was dropped from the form
        results.append(CheckedSignature(SignatureReport(verdict="BROKEN")))
    for name, value, field in fields:
        kind = value.get_object().get("/SubFilter")
        if kind == _TIMESTAMP:
            continue
        result = CheckedSignature(SignatureReport(verdict="UNREADABLE"))
        if kind in _FORMATS:
            try:
                signature = EmbeddedPdfSignature(reader, field, name)
                report = asyncio.run(checker.report(signature))
                result = CheckedSignature(report, sum([*signature.byte_range][-2:]))
            except _MALFORMED:
                if not _is_in_place(pdf, [*value.get_object().get("/ByteRange", ())]):
                    result = CheckedSignature(SignatureReport(verdict="BROKEN"))
        results.append(result)
    first_signed_end = min({entry.end for entry in results} - {0}, default=len(pdf))
    if page_objects & _withdrawn_objects(reader, first_signed_end):
        raise ValueError("a viewer may not show an object that pypdf still reads")
    return sorted(results, key=lambda signature_result: signature_result.end)


def _withdrawn_objects(reader: PdfFileReader, since: int) -> set[int]:
    """Return the objects that updates after some byte have freed, or given another generation."""
    xrefs, numbers = reader.xrefs, set[int]()
    for revision in range(xrefs.total_revisions):
        if xrefs.get_startxref_for_revision(revision) >= since:
            numbers |= {ref.idnum for ref in xrefs.refs_freed_in_revision(revision)}
            numbers |= {r.idnum for r in xrefs.explicit_refs_in_revision(revision) if r.generation}
    return numbers


def _is_in_place(pdf: bytes, byte_range: Sequence[int]) -> bool:
    """Return whether the gap in the signed bytes still holds a signature; saving anew moves it."""
    return bool(byte_range[2:] and _HEX.fullmatch(pdf[byte_range[1] : byte_range[2]].lower()))


class _Checker:
    """Checks the signatures of one file. Certificates in it help to build chains."""

    def __init__(self, pdf: bytes, trust: TrustStore) -> None:
        self._digits, self._trust = pdf.lower(), trust
        self._certificates = {
            cert.sha256: cert for cert in map(Certificate.load, trust.certificates)
        }
        self._revocations = Revocations(trust.revocation_lists)

    async def report(self, signature: EmbeddedPdfSignature) -> SignatureReport:
        """Return the report on one signature, judged at the time of signing."""
        self._collect_certificates(signature.signed_data)
        stamped_at = None
        with suppress(*_MALFORMED):
            stamped_at = await self._stamped_at(signature)
        del signature.signer_info["unsigned_attrs"]  # so that pyHanko does not judge it again
        claimed_at = _claimed_at(signature)
        signed_at = stamped_at or claimed_at
        moment = signed_at or datetime.now(UTC)
        status = await async_validate_pdf_signature(
            signature, self._context(moment), key_usage_settings=_USAGE, skip_diff=True
        )
        signer = signature.signer_cert
        report = SignatureReport(
            verdict="BROKEN",
            signer=self._span(signer.subject),
            office=self._span(signer.subject, "organization_name"),
            issuer=self._span(signer.issuer),
            signed_at=signed_at,
            timestamped=bool(stamped_at),
            digest=status.md_algorithm,
        )
        _, before, after, *_ = signature.byte_range
        # The unsigned gap must hold nothing but the signature itself, as <hex digits>.
        only_itself_left_out = after - before == 2 * len(signature.pkcs7_content) + len("<>")
        clear = only_itself_left_out and status.coverage is not SignatureCoverageLevel.UNCLEAR
        if not (
            status.valid and status.intact and clear and _HEX.fullmatch(self._digits, before, after)
        ):
            return report
        path = status.validation_path
        chain = [*path.iter_certs(include_root=True)] if path else []
        if signed_at and any(
            not cert.not_valid_before <= signed_at <= cert.not_valid_after
            for cert in [*chain[1:], signer]
        ):
            return replace(report, verdict="EXPIRED")
        if not (path and status.trusted):
            return self._unknown_issuer_report(report, signer, has_chain=bool(chain))
        standings = await self._revocations.statuses_along(path)
        was_revoked = any(standing.is_revoked(moment) for standing in standings)
        is_covered = {await standing.is_covered(moment) for standing in standings} == {True}
        # Whoever has a revoked key can claim any earlier time.
        is_revoked_later = not stamped_at and any(
            standing.is_revoked(_END_OF_TIME) for standing in standings
        )
        return replace(
            report,
            verdict="EXPIRED" if was_revoked else "VALID",
            root=chain[0].sha256.hex(),
            root_name=str(chain[0].subject.native.get("common_name", "")) if chain[1:] else None,
            revoked=was_revoked or is_revoked_later,
            revoked_in_retrospect=any(
                standing.is_revoked_in_retrospect(moment) for standing in standings
            ),
            revocation_checked=was_revoked or (is_covered and not is_revoked_later),
        )

    def _collect_certificates(self, signed_data: Any) -> None:  # noqa: ANN401 — asn1crypto has no types
        """Note the certificates in a signature, and take out those that pyHanko would trip on."""
        certificates = signed_data["certificates"]
        for index, choice in reversed([*enumerate(certificates)]):
            if choice.name == "certificate" and fault_of(choice.chosen):
                del certificates[index]
            elif choice.name == "certificate":
                self._certificates.setdefault(choice.chosen.sha256, choice.chosen)

    def _context(self, moment: datetime) -> ValidationContext:
        return ValidationContext(
            trust_roots=[
                cert
                for digest, cert in self._certificates.items()
                if digest.hex() in self._trust.roots
            ],
            other_certs=self._certificates.values(),
            moment=moment,
            allow_fetching=False,
            weak_hash_algos={"md2", "md5"},
            signature_validator=_LenientRsaValidator(),
        )

    async def _stamped_at(self, signature: EmbeddedPdfSignature) -> datetime | None:
        """Return the time that a trusted service has stamped on a signature."""
        imprint = generic_cms.message_imprint_checker(signature.signer_info)
        for token in generic_cms.extract_tst_data_iter(signature.signer_info, signed=False):
            self._collect_certificates(token)
            moment: datetime = token["encap_content_info"]["content"].parsed["gen_time"].native
            status = TimestampSignatureStatus(
                **await generic_cms.validate_tst_signed_data(token, self._context(moment), imprint)
            )
            if status.intact and status.trusted and status.validation_path:
                # Whoever has a service's lost key can stamp any earlier time.
                standings = await self._revocations.statuses_along(status.validation_path)
                now = datetime.now(UTC)
                if not any(
                    standing.is_revoked(moment) or standing.is_revoked(now, only_if_key_unsafe=True)
                    for standing in standings
                ):
                    return moment
        return None

    def _unknown_issuer_report(
        self, report: SignatureReport, last: Certificate, *, has_chain: bool
    ) -> SignatureReport:
        """Return the report with the issuer at which the known certificates end."""
        by_subject = {cert.subject.hashable: cert for cert in self._certificates.values()}
        while issuer := by_subject.pop(last.issuer.hashable, None):
            last = issuer
        if has_chain or last.sha256.hex() in self._trust.roots:
            return replace(report, verdict="UNKNOWN_ISSUER")
        addresses = (
            str(access["access_location"].native)
            for access in last.authority_information_access_value or ()
            if access["access_method"].native == "ca_issuers"
        )
        return replace(
            report,
            verdict="UNKNOWN_ISSUER",
            missing=self._span(last.issuer),
            missing_address=next(addresses, None),
        )

    def _span(self, name: Name, part: str = "common_name") -> NameSpan | None:
        """Return the offsets in the PDF of the hex digits of a part of a certificate's name."""
        for value in (a["value"] for rdn in name.chosen for a in rdn if a["type"].native == part):
            digits = value.chosen.contents.hex().encode()
            if (start := self._digits.find(digits)) >= 0:
                return NameSpan(start, start + len(digits), _ENCODINGS.get(value.name, "utf-8"))
        return None


def _claimed_at(signature: EmbeddedPdfSignature) -> datetime | None:
    """Return the time that the signer states. Takes `/M` out, as pyHanko fails on an odd one."""
    time_text = signature.sig_object.get_and_apply("/M", str)
    signature.sig_object.pop("/M", None)
    moment: datetime | None = signature.self_reported_timestamp  # some tools give local time as UTC
    # Anybody may have written an `/M` that the signature does not cover.
    if (
        time_text
        and signature.evaluate_signature_coverage() >= SignatureCoverageLevel.ENTIRE_REVISION
    ):
        with suppress(PdfReadError, ValueError):
            moment = parse_pdf_date(_UTC.sub("Z", time_text), strict=False)
    return moment and moment.replace(tzinfo=moment.tzinfo or _LOCAL)


class _LenientRsaValidator(DefaultSignatureValidator):
    """Also accepts RSA signatures with stray parameters, or whose `DigestInfo` omits the NULL."""

    def validate_signature(
        self,
        signature: bytes,
        signed_data: bytes,
        public_key_info: keys.PublicKeyInfo,
        signature_algorithm: algos.SignedDigestAlgorithm,
        context: SignatureValidationContext = DEFAULT_VALIDATION_CONTEXT,
    ) -> None:
        """Raise InvalidSignature unless it is valid in the standard or the NULL-less form."""
        if signature_algorithm["algorithm"].native == "rsassa_pkcs1v15":
            signature_algorithm = algos.SignedDigestAlgorithm({"algorithm": "rsassa_pkcs1v15"})
        with suppress(InvalidSignature):
            super().validate_signature(
                signature, signed_data, public_key_info, signature_algorithm, context
            )
            return
        key = serialization.load_der_public_key(public_key_info.dump())
        name = context.contextual_md_algorithm
        if not (name and isinstance(key, rsa.RSAPublicKey)):
            raise InvalidSignature
        digest = signed_data if context.prehashed else hashlib.new(name, signed_data).digest()
        algorithm = core.Sequence(contents=algos.DigestAlgorithmId(name).dump())
        expected = core.Sequence(contents=algorithm.dump() + core.OctetString(digest).dump())
        if key.recover_data_from_signature(signature, padding.PKCS1v15(), None) != expected.dump():
            raise InvalidSignature
