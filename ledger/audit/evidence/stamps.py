"""Check the RFC 3161 timestamp of a bundle's checkpoint: its content, its time and its signer.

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
from ledger.audit.evidence.times import WRONG, moment
from ledger.proofs.merkle.reading import MalformedText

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
_CHAIN = 5
"""The longest certificate chain that is followed."""


@dataclass(frozen=True)
class Stamp:
    """The content of a timestamp and the data needed to verify it; `at` is in POSIX seconds."""

    at: int
    imprint: bytes
    info: bytes
    certificates: tuple[bytes, ...]
    digest: type[hashes.HashAlgorithm]
    attributes: bytes
    signature: bytes


def check_stamp(
    parts: dict[str, bytes], tree: Tree, roots: bytes | None, findings: BundleFindings
) -> None:
    """Report a timestamp that is for another note, older than the note, or not trusted.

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
    witness_times = tree.opened.witnessed if tree.opened is not None else {}
    if any(seconds > stamp.at + WRONG for seconds in witness_times.values()):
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
    findings.remark(STAMP, f"dấu thời gian lúc {moment(stamp.at)}, {says}")


def read_stamp(data: bytes) -> Stamp:
    """Parse a timestamp authority's response. Raises MalformedText if it has no timestamp."""
    (response,) = _items(data)
    status, token = _inside(response, _SEQUENCE, 2)
    if _inside(status, _SEQUENCE)[0][2:] not in _GRANTED:
        raise MalformedText(STAMP, "nơi cấp giờ đã từ chối")
    kind, signed_data = _inside(token, _SEQUENCE, 2)
    if _content(kind, _OID) != _SIGNED_DATA:
        raise MalformedText(STAMP, "không phải dữ liệu có chữ ký (CMS)")
    _, _, holder, *rest = _inside(_inside(signed_data, _PART_0, 1)[0], _SEQUENCE)
    kind, content = _inside(holder, _SEQUENCE, 2)
    if _content(kind, _OID) != _STAMP_INFO or not rest:
        raise MalformedText(STAMP, "không phải dấu thời gian")
    info = _content(_inside(content, _PART_0, 1)[0], _OCTETS)
    certificates = _inside(rest[0], _PART_0) if rest[0][0] == _PART_0 else []
    (signer,) = _inside(rest[-1], _SET, 1)
    _, _, digest, attributes, _, signature, *_ = _inside(signer, _SEQUENCE)
    _, _, imprint, _, time, *_ = _inside(info, _SEQUENCE)
    imprint_algorithm, imprint_hash = _inside(imprint, _SEQUENCE, 2)
    algorithm = _content(_inside(digest, _SEQUENCE)[0], _OID)
    if (
        _content(_inside(imprint_algorithm, _SEQUENCE)[0], _OID) != _SHA256
        or algorithm not in _DIGESTS
    ):
        raise MalformedText(STAMP, "thuật toán băm không được dùng")
    return Stamp(
        _instant(_content(time, _TIME)),
        _content(imprint_hash, _OCTETS),
        info,
        tuple(certificates),
        _DIGESTS[algorithm],
        attributes,
        _content(signature, _OCTETS),
    )


def _items(data: bytes) -> Iterator[bytes]:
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


def _content(value: bytes, tag: int) -> bytes:
    """Return the content of a DER value. Raises MalformedText if it has another tag."""
    if not value or value[0] != tag:
        raise MalformedText(STAMP, f"thiếu giá trị DER loại 0x{tag:02x}")
    size = 2 + (value[1] - 0x80 if value[1] > 0x80 else 0)  # noqa: PLR2004 — the long form
    return value[size:]


def _inside(value: bytes, tag: int, many: int | None = None) -> list[bytes]:
    """Return the DER values inside one: exactly `many` if that is given, else at least one."""
    values = list(_items(_content(value, tag)))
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
        attributes = [_inside(der, _SEQUENCE, 2) for der in _inside(stamp.attributes, _PART_0)]
        attributes_by_kind = {_content(kind, _OID): value for kind, value in attributes}
    except (ValueError, x509.InvalidVersion, Warning):  # where warnings are errors: a bad serial
        return None
    digest = hashes.Hash(stamp.digest())
    digest.update(stamp.info)
    if attributes_by_kind.get(_MESSAGE_DIGEST) != _singleton_set(
        _OCTETS, digest.finalize()
    ) or attributes_by_kind.get(_CONTENT_TYPE) != _singleton_set(_OID, _STAMP_INFO):
        return None
    # The signature covers the attributes tagged as a SET, not as `[0]` (RFC 5652, 5.4).
    message = bytes([_SET]) + stamp.attributes[1:]
    for signer in (*certificates, *anchors):
        if (
            _may_stamp(signer)
            and _is_stamp_signer(signer, stamp, message)
            and _leads_to(signer, certificates, anchors, stamp.at)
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


def _leads_to(
    certificate: x509.Certificate,
    intermediates: Sequence[x509.Certificate],
    anchors: Sequence[x509.Certificate],
    seconds: int,
) -> bool:
    """Return whether a chain valid at that time leads from a certificate to a trusted one."""
    when = datetime.fromtimestamp(seconds, UTC)
    for _ in range(_CHAIN):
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
