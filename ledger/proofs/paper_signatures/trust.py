"""Load the certificates and revocation lists against which PDF signatures are checked.

Three roots are trusted by their fingerprints. An administrator may add further items; an added
root is trusted only once it is confirmed.
"""

from base64 import b64decode
from collections.abc import Iterable
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Literal, NamedTuple

from asn1crypto import cms, core, crl, keys, pkcs12
from asn1crypto.x509 import Certificate
from cryptography import x509

from ledger.english.phrases import phrase
from ledger.kernel import patterns as re
from ledger.kernel.refusals import Refused
from ledger.proofs.paper_signatures.report import TrustStore

NAMED_ROOTS = {
    "f04ba4b459a7c9a1b971ad9b1cb833e695a80c79aea63b174b66a70edfe2fdb8": "Ban Cơ yếu, thế hệ 2",
    "f7bc89054cec7f12730d7b8cd3eb7955b163835087e5eb873edfb584763b3f90": "Ban Cơ yếu, năm 2010",
    "bac8bf609ab420a8ee1780d74f4de5c7f7184959d2a7375b0a75e4c29f0908e7": "Chứng thư gốc quốc gia",
}
"""The names of the built-in trusted roots, by the SHA-256 of their DER."""
ENDINGS = (".crt", ".cer", ".pem", ".der", ".p7b", ".crl")
_UNSUITABLE_ENDINGS = (".p7c", ".p7m", ".pfx", ".p12", ".key")
"""Extensions of unsuitable files; a folder's are read too, so they are not silently ignored."""
_PEM = re.compile(rb"-----BEGIN (?:CERTIFICATE|X509 CRL|PKCS7|CMS)-----([^-]+)")
_MALFORMED = (
    ValueError, TypeError, KeyError, AttributeError, RecursionError,
    x509.InvalidVersion, x509.DuplicateExtension, x509.UnsupportedGeneralNameType,
)  # fmt: skip
_EMPTY = phrase("không chứa chứng thư hay danh sách thu hồi nào")
_PRIVATE = phrase("chứa khóa bí mật, không được đưa cho ai")


class TrustItem(NamedTuple):
    """An authority's certificate or revocation list. `confirmed`: an added root that counts."""

    kind: Literal["ROOT", "ISSUER", "LIST"]
    der: bytes
    confirmed: bool = False

    @property
    def fingerprint(self) -> str:
        """Its SHA-256."""
        return sha256(self.der).hexdigest()

    @property
    def fault(self) -> str | None:
        """Why no verdict can use it, in Vietnamese."""
        return fault_of(
            (crl.CertificateList if self.kind == "LIST" else Certificate).load(self.der)
        )

    def has_fingerprint(self, text: str) -> bool:
        """Return whether a text is its fingerprint, in either case and with any separators."""
        return re.sub(r"[\W_]", "", text).lower() == self.fingerprint


def fault_of(item: Certificate | crl.CertificateList) -> str | None:
    """Return in Vietnamese why pyHanko cannot index an item; it would then fail on every paper."""
    try:
        _ = item.issuer.hashable, isinstance(item, Certificate) and item.subject.hashable
    except _MALFORMED:
        return phrase("có tên chứa ký tự hỏng")
    try:
        _ = isinstance(item, Certificate) and (item.public_key.sha1, item.key_identifier)
    except _MALFORMED:
        return phrase("có khóa hoặc phần mở rộng sổ không đọc được")
    return None


def trust_store(items: Iterable[TrustItem]) -> TrustStore:
    """Build the PDF reader's trust store from the built-in roots and the usable items."""
    items = [item for item in items if not item.fault]
    return TrustStore(
        frozenset({*NAMED_ROOTS, *(item.fingerprint for item in items if item.confirmed)}),
        tuple(item.der for item in items if item.kind != "LIST"),
        tuple(item.der for item in items if item.kind == "LIST"),
    )


def trust_items_in(name: str, file: bytes) -> list[TrustItem]:
    """Return the authorities' certificates and lists in a file of DER, PEM or PKCS #7.

    Signers' own certificates are left out, since they name persons. An item with a `fault` is
    returned only together with a usable one. Raises Refused, with the cause, if none is usable.
    """
    try:
        blocks = [b64decode(block) for block in _PEM.findall(file)] or [file]
        parts = [part for der in blocks for part in _unpack_bundle(der)]
        items = [*filter(None, map(_item, parts))]
        if b"PRIVATE KEY-----" in file:
            cause: str | None = _PRIVATE
        elif not all(item.fault for item in items):
            return items
        elif items:
            cause = items[0].fault
        else:
            cause = phrase("là chứng thư của người ký") if parts else _EMPTY
    except _MALFORMED:
        cause = _why_unreadable(file)
    raise Refused(
        phrase(
            "«{name}» {cause}; sổ nhận chứng thư và danh sách thu hồi của nơi cấp, trong tệp "
            "{endings}",
            name=name,
            cause=cause,
            endings=", ".join(ENDINGS),
        )
    )


def _unpack_bundle(der: bytes) -> list[bytes]:
    """Return the certificates and lists in a PKCS #7 bundle; anything else as it is."""
    if _content_type(der) != "signed_data":
        return [der]
    bundle = cms.ContentInfo.load(der)["content"]
    parts = *bundle["certificates"], *bundle["crls"]
    bodies = (part.chosen.contents for part in parts if part.name in {"certificate", "crl"})
    return [core.Sequence(contents=body).dump() for body in bodies]  # never encoded anew


def _content_type(der: bytes) -> str:
    with suppress(*_MALFORMED):
        return str(cms.ContentInfo.load(der)["content_type"].native)
    return ""


def _item(der: bytes) -> TrustItem | None:
    with suppress(ValueError):
        revocation_list = x509.load_der_x509_crl(der)
        _ = revocation_list.issuer, revocation_list.extensions  # these are parsed on first use
        return TrustItem("LIST", der)
    certificate = x509.load_der_x509_certificate(der)
    if any(
        isinstance(extension.value, x509.BasicConstraints) and extension.value.ca
        for extension in certificate.extensions
    ):
        return TrustItem("ROOT" if certificate.subject == certificate.issuer else "ISSUER", der)
    return None


def _why_unreadable(file: bytes) -> str:
    """Say in Vietnamese why a file did not parse: a private key, encrypted, invalid or empty."""
    if b"PRIVATE KEY-----" in file:
        return _PRIVATE
    for secret in pkcs12.Pfx, keys.PrivateKeyInfo, keys.EncryptedPrivateKeyInfo, keys.RSAPrivateKey:
        with suppress(*_MALFORMED):
            if [*secret.load(file).native]:
                return _PRIVATE
    with suppress(ValueError):
        kinds = map(_content_type, [file, *map(b64decode, _PEM.findall(file))])
        if any("enveloped" in kind or "encrypted" in kind for kind in kinds):
            return phrase("đã được mã hóa nên sổ không mở được")
    return phrase("không phải chứng thư hay danh sách thu hồi, hoặc đã hỏng") if file else _EMPTY


def items_of_folder(folder: Path | None) -> tuple[list[TrustItem], list[str]]:
    """Return a folder's trust items, and Vietnamese messages on what could not be read.

    A root counts as confirmed if the file that holds it is named after the root's fingerprint.
    """
    items: list[TrustItem] = []
    faults = []
    try:
        paths = sorted(folder.iterdir()) if folder else []
    except OSError:
        return [], [phrase("không mở được thư mục chứng thư {folder}", folder=folder)]
    for path in (path for path in paths if path.suffix.lower() in ENDINGS + _UNSUITABLE_ENDINGS):
        try:
            items += (
                item._replace(confirmed=item.kind == "ROOT" and item.has_fingerprint(path.stem))
                for item in trust_items_in(path.name, path.read_bytes())
            )
        except Refused as refused:
            faults.append(refused.says)
        except OSError:
            faults.append(phrase("không mở được «{name}»", name=path.name))
    return items, faults
