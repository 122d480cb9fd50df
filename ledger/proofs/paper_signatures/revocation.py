"""Decide from revocation lists (CRLs, danh sách thu hồi) when a certificate was out of force.

pyHanko's validator judges each list: its signer, its scope and its entry. What several lists
mean for a moment in the past is decided here, because pyHanko would decide it wrongly:

* Lists never go stale. pyHanko ignores a lapsed list's entries and distrusts every later signature.
* A certificate is out of force from its `invalidityDate`, if that is earlier (RFC 5280 §5.3.2).
* A hold ends when its list lapses, or with a newer list that was issued before the signing.
* A time service's earlier stamps hold only if the stated reason leaves its key safe.
* "Checked" needs a list issued between the signature and the certificate's end, because expired
  certificates drop off lists.
* An entry also counts in a delta list or outside a list's scope, but silence there clears nobody.
* Only the issuer's own lists count. pyHanko lets a sibling authority's list clear a certificate.

pyHanko is given a list cut down to one entry, because it needs seconds to search a long one.
"""

import re
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from asn1crypto import core, crl
from asn1crypto.x509 import Certificate
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.errors import CRLValidationError, RevokedError
from pyhanko_certvalidator.path import ValidationPath
from pyhanko_certvalidator.policy_decl import NO_REVOCATION, CertRevTrustPolicy, FreshnessReqType
from pyhanko_certvalidator.revinfo.validate_crl import verify_crl
from pyhanko_certvalidator.sig_validate import DefaultSignatureValidator

_NEVER_STALE = CertRevTrustPolicy(
    NO_REVOCATION,
    freshness=timedelta(days=100 * 365),
    freshness_req_type=FreshnessReqType.MAX_DIFF_REVOCATION_VALIDATION,
)
_KEY_IS_SAFE = {"unspecified", "affiliation_changed", "superseded", "cessation_of_operation"}
"""Revoked for one of these stated reasons, a time service's earlier stamps hold (RFC 3161 §4)."""
_ENTRY = rb"\x30(?:[\x00-\x7f]|\x81.|\x82..)%s[\x17\x18]"
"""How an entry begins in DER: a sequence, the serial number, a time."""
_UNUSABLE = (CRLValidationError, ValueError, TypeError, NotImplementedError, OverflowError)


class _CrlStatement(NamedTuple):
    """What one list says of a certificate. `revoked` is None if the list alone cannot tell."""

    der: bytes
    issued: datetime
    lapses: datetime
    revoked: bool | None
    revoked_on: datetime
    since: datetime
    reason: str | None
    has_entry: bool


class _CertificateStatus(NamedTuple):
    """What the lists say of one certificate."""

    path: ValidationPath
    listings: Sequence[_CrlStatement]

    def is_revoked(self, moment: datetime, *, only_if_key_unsafe: bool = False) -> bool:
        """Return whether the certificate was revoked or on hold at `moment`.

        `only_if_key_unsafe` ignores revocations whose stated reason is in `_KEY_IS_SAFE`.
        """
        for listing in self.listings:
            if not (listing.revoked and listing.since <= moment):
                continue
            if only_if_key_unsafe and listing.reason in _KEY_IS_SAFE:
                continue
            if not (listing.reason == "certificate_hold" and self._may_be_lifted(listing, moment)):
                return True
        return False

    def is_revoked_in_retrospect(self, moment: datetime) -> bool:
        """Return whether a later revocation reaches back to a time."""
        return any(listing.since <= moment < listing.revoked_on for listing in self.listings)

    async def is_covered(self, moment: datetime) -> bool:
        """Return whether the lists are recent enough to show a revocation up to `moment`."""
        later = [
            listing
            for listing in self.listings
            if moment <= listing.issued <= self.path.last.not_valid_after
        ]
        # Ignore lists whose entry for it does not revoke it, as for a lifted hold.
        later = [listing for listing in later if listing.revoked or not listing.has_entry]
        if any(listing.revoked is not None for listing in later):
            return True
        # Lists that are each for some reasons may cover all of them together.
        excerpts = [_Excerpt(listing.der, self.path.last) for listing in later]
        return await _is_revoked_by(self.path, excerpts) is False

    def _may_be_lifted(self, hold: _CrlStatement, moment: datetime) -> bool:
        return hold.lapses < moment or any(
            listing.revoked is False and hold.issued < listing.issued <= moment
            for listing in self.listings
        )


class Revocations:
    """The lists that a ledger has. Each is read once for a certificate."""

    def __init__(self, lists: Sequence[bytes]) -> None:
        self._lists, self._cache = lists, dict[tuple[bytes, ...], _CertificateStatus]()

    async def statuses_along(self, path: ValidationPath) -> list[_CertificateStatus]:
        """Return the revocation status of each certificate below the root of a valid path."""
        if not path.pkix_len:
            return []
        above = await self.statuses_along(path.copy_and_drop_leaf()) if path.pkix_len > 1 else []
        key = tuple(certificate.sha256 for certificate in path.iter_certs(include_root=True))
        if key not in self._cache:
            issuer_lists = (der for der in self._lists if _issuer(der) == path.last.issuer)
            self._cache[key] = _CertificateStatus(
                path, [await _listing(der, path) for der in issuer_lists]
            )
        return [*above, self._cache[key]]


def _issuer(der: bytes) -> object:
    return crl.CertificateList.load(der).issuer


async def _listing(der: bytes, path: ValidationPath) -> _CrlStatement:
    excerpt = _Excerpt(der, path.last)
    tbs = excerpt.data["tbs_cert_list"]
    is_revoked = await _is_revoked_by(path, [excerpt])
    revoked_on = since = issued_at = tbs["this_update"].native
    reason = None
    if is_revoked:
        entry = tbs["revoked_certificates"][0]
        revoked_on, invalid = entry["revocation_date"].native, entry.invalidity_date_value
        since = min(revoked_on, invalid.native) if invalid else revoked_on  # RFC 5280 §5.3.2
        reason = entry.crl_reason_value and entry.crl_reason_value.native
    lapses = tbs["next_update"].native or issued_at
    return _CrlStatement(
        der, issued_at, lapses, is_revoked, revoked_on, since, reason, excerpt.has_entry
    )


class _ListWithEntry(crl.CertificateList):  # type: ignore[misc]
    """A list with its delta and scope extensions hidden, so that pyHanko honours its entry."""

    delta_crl_indicator_value = issuing_distribution_point_value = None


class _CertificateForAnyList(Certificate):  # type: ignore[misc]
    """A certificate with its distribution points hidden, so that any list of its issuer applies."""

    crl_distribution_points_value = None


class _Excerpt:
    """A list without the entries of other certificates, and the bytes that its issuer signed."""

    def __init__(self, der: bytes, certificate: Certificate) -> None:
        serial = re.escape(certificate["tbs_certificate"]["serial_number"].dump())
        entries = crl.CertificateList.load(der)["tbs_cert_list"]["revoked_certificates"].contents
        entry = re.search(_ENTRY % serial, entries, re.DOTALL)
        self.has_entry = entry is not None
        self.data = (_ListWithEntry if entry else crl.CertificateList).load(der)
        tbs = self.data["tbs_cert_list"]
        self.signed: bytes = core.Sequence(contents=tbs.contents).dump()
        tbs["revoked_certificates"] = entry and [
            crl.RevokedCertificate.load(entries[entry.start() :])
        ]


class _WholeListValidator(DefaultSignatureValidator):
    """Checks the signature of an excerpt against its whole list."""

    def __init__(self, excerpts: Sequence[_Excerpt]) -> None:
        self._signed = {excerpt.data.signature: excerpt.signed for excerpt in excerpts}

    def validate_signature(self, signature: bytes, **arguments: Any) -> None:  # type: ignore[override]  # noqa: ANN401
        """Raise InvalidSignature unless the issuer signed that list."""
        arguments["signed_data"] = self._signed[signature]
        super().validate_signature(signature, **arguments)


async def _is_revoked_by(path: ValidationPath, excerpts: Sequence[_Excerpt]) -> bool | None:
    """Return whether lists revoke the end of a path, at any time; None if they cannot tell."""
    root, *_ = issuers = [*path.iter_certs(include_root=True)][:-1]
    context = ValidationContext(
        trust_roots=[root],
        other_certs=issuers[-1:],
        crls=[excerpt.data for excerpt in excerpts],
        allow_fetching=False,
        revinfo_policy=_NEVER_STALE,
        signature_validator=_WholeListValidator(excerpts),
    )
    context.record_validation(issuers[-1], path)  # valid at signing, though it may have expired
    is_listed = any(excerpt.has_entry for excerpt in excerpts)
    certificate = _CertificateForAnyList.load(path.last.dump()) if is_listed else path.last
    try:
        await verify_crl(certificate, path, context, use_deltas=False)
    except RevokedError:
        return True
    except _UNUSABLE:
        return None
    return False
