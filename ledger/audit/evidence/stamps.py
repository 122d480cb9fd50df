"""Check the RFC 3161 timestamp of a bundle's checkpoint: its content, its time and its signer.

A bundle is a set of files (`parts`) with which a score can be verified offline. Its checkpoint, or
"note", is the signed size and root hash of the log, which witnesses cosign.

DER is parsed strictly. Without trusted root certificates, only the content and the time are
compared, and the signer is not checked. (RFC 3161, 2.4.2; RFC 5652, 5.)
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from hashlib import sha256

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa

from ledger.audit.evidence.checkpoint_checks import CHECKPOINT, Tree
from ledger.audit.evidence.findings import TAMPERED, UNDECIDED, UNTRUSTED, BundleFindings
from ledger.audit.evidence.times import MAX_CLOCK_ERROR, format_posix_time
from ledger.proofs.merkle.strict_parsing import MalformedText

STAMP = "checkpoint.tsr"

_SEQUENCE, _SET, _OCTETS, _OID, _TIME = 0x30, 0x31, 0x04, 0x06, 0x18
_PART_0 = 0xA0
"""The DER tag of the context-specific field `[0]`."""
_SHA256 = bytes.fromhex("608648016503040201")
_DIGESTS: dict[bytes, type[hashes.HashAlgorithm]] = {
    _SHA256: hashes.SHA256,
    bytes.fromhex("608648016503040202"): hashes.SHA384,
    bytes.fromhex("608648016503040203"): hashes.SHA512,
}
_SIGNED_DATA = bytes.fromhex("2a864886f70d010702")
_STAMP_INFO = bytes.fromhex("2a864886f70d0109100104")
_CONTENT_TYPE = bytes.fromhex("2a864886f70d010903")
_MESSAGE_DIGEST = bytes.fromhex("2a864886f70d010904")
_INSTANT = re.compile(rb"\d{14}(?:\.\d{1,6})?Z")
_GRANTED = (b"\x00", b"\x01")
"""The response statuses "granted" and "grantedWithMods"."""
_MAX_CHAIN_LENGTH = 5
"""The longest certificate chain that is followed."""


@dataclass(frozen=True)
class Stamp:
    """A parsed timestamp; `issued_at` is in POSIX seconds, and `imprint` is the stamped SHA-256.

    `signature` covers `attributes`, which hold the `digest` hash of `info`, the DER TSTInfo.
    """

    issued_at: int
    imprint: bytes
    info: bytes
    certificates: tuple[bytes, ...]
    digest: type[hashes.HashAlgorithm]
    attributes: bytes
    signature: bytes


def check_stamp(
    parts: dict[str, bytes], tree: Tree, roots: bytes | None, findings: BundleFindings
) -> None:
    """Report a timestamp that is for another note, predates a cosignature, or is untrusted.

    `roots` are PEM certificates of authorities that the reader trusts.
    """
    if STAMP not in parts:
        if roots is not None:
            findings.add(UNDECIDED, STAMP, "gói không có dấu thời gian để kiểm bằng --tsa")
        return
    try:
        stamp = read_stamp(parts[STAMP])
    except ValueError as malformed:
        findings.add(TAMPERED, STAMP, f"không đọc được: {malformed}")
        return
    if stamp.imprint != sha256(parts[CHECKPOINT]).digest():
        findings.add(TAMPERED, STAMP, "là dấu trên một điểm kiểm khác")
    witness_times = tree.opened.cosigning_times if tree.opened is not None else {}
    if any(seconds > stamp.issued_at + MAX_CLOCK_ERROR for seconds in witness_times.values()):
        findings.add(TAMPERED, STAMP, "mang giờ sớm hơn chữ ký nhân chứng mà nó đóng dấu")
    if roots is None:
        says = "chưa kiểm chữ ký của nơi cấp: đưa chứng thư gốc vào bằng --tsa"
    elif not hasattr(x509.Certificate, "not_valid_before_utc"):
        findings.add(UNDECIDED, STAMP, "kiểm nơi cấp giờ cần cryptography 42 trở lên")
        return
    elif (authority := _trusted_authority(stamp, roots)) is None:
        findings.add(UNTRUSTED, STAMP, "không có chữ ký của nơi cấp giờ được tin cậy")
        return
    else:
        says = f"do {authority} cấp"
    findings.remark(STAMP, f"dấu thời gian lúc {format_posix_time(stamp.issued_at)}, {says}")


def read_stamp(data: bytes) -> Stamp:
    """Parse a timestamp authority's response. Raises MalformedText if it has no timestamp."""
    (response,) = _der_values(data)
    status, token = _der_children(response, _SEQUENCE, 2)
    if _der_children(status, _SEQUENCE)[0][2:] not in _GRANTED:
        raise MalformedText(STAMP, "nơi cấp giờ đã từ chối")
    kind, signed_data = _der_children(token, _SEQUENCE, 2)
    if _der_content(kind, _OID) != _SIGNED_DATA:
        raise MalformedText(STAMP, "không phải dữ liệu có chữ ký (CMS)")
    _, _, holder, *rest = _der_children(_der_children(signed_data, _PART_0, 1)[0], _SEQUENCE)
    kind, content = _der_children(holder, _SEQUENCE, 2)
    if _der_content(kind, _OID) != _STAMP_INFO or not rest:
        raise MalformedText(STAMP, "không phải dấu thời gian")
    info = _der_content(_der_children(content, _PART_0, 1)[0], _OCTETS)
    certificates = _der_children(rest[0], _PART_0) if rest[0][0] == _PART_0 else []
    (signer,) = _der_children(rest[-1], _SET, 1)
    _, _, digest, attributes, _, signature, *_ = _der_children(signer, _SEQUENCE)
    _, _, imprint, _, time, *_ = _der_children(info, _SEQUENCE)
    imprint_algorithm, imprint_hash = _der_children(imprint, _SEQUENCE, 2)
    algorithm = _der_content(_der_children(digest, _SEQUENCE)[0], _OID)
    if (
        _der_content(_der_children(imprint_algorithm, _SEQUENCE)[0], _OID) != _SHA256
        or algorithm not in _DIGESTS
    ):
        raise MalformedText(STAMP, "thuật toán băm không được dùng")
    return Stamp(
        _instant(_der_content(time, _TIME)),
        _der_content(imprint_hash, _OCTETS),
        info,
        tuple(certificates),
        _DIGESTS[algorithm],
        attributes,
        _der_content(signature, _OCTETS),
    )


def _der_values(data: bytes) -> Iterator[bytes]:
    """Yield consecutive DER values, each with its tag and length."""
    offset = 0
    while offset < len(data):
        head, size = data[offset : offset + 2], 2
        length = head[1] if len(head) == size else -1
        if length > 0x80:  # noqa: PLR2004 — the long form: so many bytes of length follow
            length_bytes = data[offset + 2 : offset + 2 + length - 0x80]
            size, length = size + len(length_bytes), int.from_bytes(length_bytes, "big")
        end = offset + size + length
        if length < 0 or data[offset + 1] == 0x80 or end > len(data):  # noqa: PLR2004 — as above
            raise MalformedText(STAMP, f"không phải DER, từ byte {offset}")
        yield data[offset:end]
        offset = end


def _der_content(value: bytes, tag: int) -> bytes:
    """Return the content of a DER value. Raises MalformedText if it has another tag."""
    if not value or value[0] != tag:
        raise MalformedText(STAMP, f"thiếu giá trị DER loại 0x{tag:02x}")
    size = 2 + (value[1] - 0x80 if value[1] > 0x80 else 0)  # noqa: PLR2004 — the long form
    return value[size:]


def _der_children(value: bytes, tag: int, many: int | None = None) -> list[bytes]:
    """Return the DER values inside one: exactly `many` if that is given, else at least one."""
    values = list(_der_values(_der_content(value, tag)))
    if not values or many not in {None, len(values)}:
        raise MalformedText(STAMP, f"giá trị DER có {len(values)} phần")
    return values


def _instant(text: bytes) -> int:
    if not _INSTANT.fullmatch(text):
        raise MalformedText(STAMP, "giờ không ở dạng chuẩn")
    try:
        naive_time = datetime.strptime(text[:14].decode("ascii"), "%Y%m%d%H%M%S")  # noqa: DTZ007 — below
    except ValueError:
        raise MalformedText(STAMP, "không phải một thời điểm có thật") from None
    return int(naive_time.replace(tzinfo=UTC).timestamp())


def _trusted_authority(stamp: Stamp, roots: bytes) -> str | None:
    """Return the authority that issued a timestamp; None if it is not trusted."""
    try:
        anchors = x509.load_pem_x509_certificates(roots)
        certificates = [x509.load_der_x509_certificate(der) for der in stamp.certificates]
        attributes = [
            _der_children(der, _SEQUENCE, 2) for der in _der_children(stamp.attributes, _PART_0)
        ]
        attributes_by_kind = {_der_content(kind, _OID): value for kind, value in attributes}
    except (ValueError, x509.InvalidVersion, Warning):  # where warnings are errors: a bad serial
        return None
    digest = hashes.Hash(stamp.digest())
    digest.update(stamp.info)
    if attributes_by_kind.get(_MESSAGE_DIGEST) != _singleton_set(_OCTETS, digest.finalize()):
        return None
    if attributes_by_kind.get(_CONTENT_TYPE) != _singleton_set(_OID, _STAMP_INFO):
        return None
    # The signature covers the attributes tagged as a SET, not as `[0]` (RFC 5652, 5.4).
    message = bytes([_SET]) + stamp.attributes[1:]
    for signer in (*certificates, *anchors):
        if (
            _may_stamp(signer)
            and _is_stamp_signer(signer, stamp, message)
            and _has_trusted_chain(signer, certificates, anchors, stamp.issued_at)
        ):
            return signer.subject.rfc4514_string()
    return None


def _singleton_set(tag: int, content: bytes) -> bytes:
    """Return a DER set of one short value."""
    return bytes([_SET, len(content) + 2, tag, len(content)]) + content


def _may_stamp(certificate: x509.Certificate) -> bool:
    """Return whether a certificate's only extended key usage is timestamping."""
    try:
        usage = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    except (
        x509.DuplicateExtension,
        x509.ExtensionNotFound,
        x509.UnsupportedGeneralNameType,
        ValueError,
    ):
        return False
    return list(usage) == [x509.ObjectIdentifier("1.3.6.1.5.5.7.3.8")]


def _is_stamp_signer(certificate: x509.Certificate, stamp: Stamp, message: bytes) -> bool:
    try:
        key = certificate.public_key()
        if isinstance(key, rsa.RSAPublicKey):
            key.verify(stamp.signature, message, padding.PKCS1v15(), stamp.digest())
        elif isinstance(key, ec.EllipticCurvePublicKey):
            key.verify(stamp.signature, message, ec.ECDSA(stamp.digest()))
        else:
            return False
    except (InvalidSignature, UnsupportedAlgorithm, ValueError):
        return False
    return True


def _has_trusted_chain(
    certificate: x509.Certificate,
    intermediates: Sequence[x509.Certificate],
    anchors: Sequence[x509.Certificate],
    seconds: int,
) -> bool:
    """Return whether a chain valid at that time leads from a certificate to a trusted one."""
    when = datetime.fromtimestamp(seconds, UTC)
    for _ in range(_MAX_CHAIN_LENGTH):
        if not certificate.not_valid_before_utc <= when <= certificate.not_valid_after_utc:
            return False
        if any(certificate == root or _is_issued_by(certificate, root) for root in anchors):
            return True
        above = next(
            (issuer for issuer in intermediates if _is_issued_by(certificate, issuer)), None
        )
        if above is None or above == certificate:
            return False
        certificate = above
    return False


def _is_issued_by(certificate: x509.Certificate, issuer: x509.Certificate) -> bool:
    try:
        certificate.verify_directly_issued_by(issuer)
    except (InvalidSignature, TypeError, UnsupportedAlgorithm, ValueError):
        return False
    return True
