"""RFC 3161 timestamps of published checkpoints: proof that a note existed at a certain time.

A note is the signed text of a checkpoint of the transparency log. All of it is timestamped, with
the witnesses' cosignatures. The authority's answer is stored unchanged, for `openssl ts`.
"""

from collections.abc import Callable
from hashlib import sha256
from pathlib import Path

from cryptography import x509
from rfc3161_client import (
    HashAlgorithm,
    TimestampRequestBuilder,
    TimeStampResponse,
    VerificationError,
    VerifierBuilder,
    decode_timestamp_response,
)

from ledger.log.alarm import TimestampUnavailable
from ledger.log.web import OK, NoAnswer, send_request

EVERY_SECONDS = 3600
"""How often a checkpoint is timestamped while new ones are published."""

_PAUSE_SECONDS = 60  # pause after a failure, so that publishing is not delayed
_QUERY = "application/timestamp-query"
_GRANTED, _GRANTED_WITH_MODS = 0, 1
"""The two statuses with which an answer contains a token (RFC 3161, 2.4.2)."""
_GRANTED_DER = bytes.fromhex("3003020100")  # SEQUENCE { INTEGER 0 }: the status "granted"


class TimestampAuthority:
    """A time-stamping authority at an address."""

    def __init__(self, url: str, clock: Callable[[], float], roots: Path | None = None) -> None:
        """Take the address, a clock in seconds, and a PEM file with the trusted root certificates.

        Without it, the only check is that the answer belongs to our note and request.
        """
        self._url, self._clock = url, clock
        self._roots = [] if roots is None else x509.load_pem_x509_certificates(roots.read_bytes())
        self._not_before = 0.0
        self._last_failure: TimestampUnavailable | None = None

    def stamp(self, note: bytes) -> bytes | None:
        """Return the timestamp response for a note, in DER; None if none is due yet.

        Raises TimestampUnavailable if the authority gives none, or failed a short while ago.
        """
        if self._clock() < self._not_before:
            if self._last_failure:
                raise self._last_failure
            return None
        try:
            answer = self._request_stamp(note)
            self._last_failure = None
        except TimestampUnavailable as away:
            self._last_failure = away
            self._not_before = self._clock() + _PAUSE_SECONDS
            raise
        self._not_before = self._clock() + EVERY_SECONDS
        return answer

    def _request_stamp(self, note: bytes) -> bytes:
        request = TimestampRequestBuilder(note, HashAlgorithm.SHA256).build()
        try:
            answer = send_request(self._url, request.as_bytes(), {"Content-Type": _QUERY})
        except NoAnswer as away:
            raise TimestampUnavailable(f"không gặp được nơi cấp dấu thời gian: {away}") from None
        if answer.status != OK:
            raise TimestampUnavailable(f"nơi cấp dấu thời gian trả lời {answer.status}")
        try:
            response = decode_timestamp_response(_with_sorted_certificates(answer.body))
            self._check(response, note, request.nonce)
        except (ValueError, VerificationError) as error:
            raise TimestampUnavailable(f"dấu thời gian không dùng được: {error}") from None
        return answer.body

    def _check(self, response: TimeStampResponse, note: bytes, nonce: int | None) -> None:
        if response.status not in {_GRANTED, _GRANTED_WITH_MODS}:
            raise ValueError("; ".join(response.status_string) or f"trạng thái {response.status}")
        token_info = response.tst_info
        if token_info.message_imprint.message != sha256(note).digest() or token_info.nonce != nonce:
            raise ValueError("không phải cho câu hỏi này")
        if self._roots:
            verifier = VerifierBuilder(roots=self._roots, nonce=nonce).build()
            verifier.verify_message(_plainly_granted(response), note)


def _with_sorted_certificates(answer: bytes) -> bytes:
    """Return an answer with its certificates in DER order, which the library requires.

    OpenSSL writes them in the order of its chain (openssl#13142). No signature covers that set (RFC
    5652, 5.4), and its length does not change. Anything that is not such an answer is returned
    unchanged.
    """
    from asn1crypto.tsp import TimeStampResp  # noqa: PLC0415 — needed only once an hour

    try:
        signed_data = TimeStampResp.load(answer)["time_stamp_token"]["content"]
        certificates = [certificate.dump() for certificate in signed_data["certificates"]]
    except KeyError, TypeError, ValueError:
        return answer
    return answer.replace(b"".join(certificates), b"".join(sorted(certificates)), 1)


def _plainly_granted(response: TimeStampResponse) -> TimeStampResponse:
    """Return the same token with status 0, the only one that the library verifies.

    The status is not signed. What the authority may have modified is in the token, which is signed.
    """
    if response.status == _GRANTED:
        return response
    from asn1crypto.core import Sequence  # noqa: PLC0415 — few authorities give this status

    answer = Sequence(contents=_GRANTED_DER + response.time_stamp_token())
    return decode_timestamp_response(answer.dump())
