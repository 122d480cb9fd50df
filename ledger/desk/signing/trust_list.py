"""Manage the trusted certificates (chứng thư tin cậy) by which signed documents are verified.

An item is a root certificate, an issuer's certificate, or a certificate revocation list
(«list»). The administrator can show, confirm and remove them.
"""

from datetime import UTC, datetime
from typing import NamedTuple

from cryptography import x509

from ledger.journal.beside.certificates import StoredTrustItem
from ledger.kernel.refusals import Refused
from ledger.ledger import Ledger
from ledger.proofs.paper_signatures.trust import NAMED_ROOTS, items_of_folder

_LAST_DAY = datetime(9999, 12, 31, tzinfo=UTC)
"""The cap on expiry times: «never» is this day's last second, which overflows in local time."""


class TrustLine(NamedTuple):
    """A certificate or a list. `lacks_issuer`: its issuer's certificate is not stored.

    `until` is the latest signing time that it can vouch for: a certificate's expiry, or the time at
    which a revocation list was issued.
    """

    stored: StoredTrustItem
    name: str
    issuer: str
    until: datetime
    lacks_issuer: bool = False

    @property
    def is_unconfirmed(self) -> bool:
        """Whether it is a root that counts only once its fingerprint is confirmed."""
        item = self.stored.item
        is_trusted = item.confirmed or item.fingerprint in NAMED_ROOTS
        return item.kind == "ROOT" and not is_trusted and not item.fault


def trust_lines(ledger: Ledger) -> list[TrustLine]:
    """Return roots, then issuers, then lists."""
    lines = [*map(_line, ledger.certificates.stored_items())]
    names = {line.name for line in lines if line.stored.item.kind != "LIST"}
    lines.sort(key=lambda line: ("ROOT", "ISSUER", "LIST").index(line.stored.item.kind))
    return [line._replace(lacks_issuer=line.issuer not in names) for line in lines]


def confirm_root(ledger: Ledger, fingerprint: str, typed_fingerprint: str, person: str) -> None:
    """Trust a stored root certificate. Raises Refused if the typed fingerprint does not match."""
    for item, _, _ in ledger.certificates.stored_items():
        is_that_root = item.kind == "ROOT" and item.fingerprint == fingerprint
        if is_that_root and item.has_fingerprint(typed_fingerprint):
            ledger.certificates.add([item._replace(confirmed=True)], person)
            return
    raise Refused(
        "dấu vân tay không khớp; cần đủ 64 ký tự của dấu SHA-256 do nơi cấp công bố. Đã chép đúng "
        "mà vẫn không khớp thì chứng thư có thể là giả"
    )


def remove_item(ledger: Ledger, fingerprint: str) -> None:
    """Remove a certificate or revocation list.

    Raises Refused if it is still in the server's certificate folder, which would bring it
    back.
    """
    if any(
        trust_item.fingerprint == fingerprint
        for trust_item in items_of_folder(ledger.certificates.folder)[0]
    ):
        raise Refused("tệp này còn trong thư mục chứng thư của máy chủ; hãy xóa ở đó trước")
    ledger.certificates.remove(fingerprint)


def _line(stored_item: StoredTrustItem) -> TrustLine:
    if stored_item.item.kind == "LIST":
        crl = x509.load_der_x509_crl(stored_item.item.der)
        name = _common_name(crl.issuer)
        return TrustLine(stored_item, name, name, crl.last_update_utc)
    certificate = x509.load_der_x509_certificate(stored_item.item.der)
    until = min(certificate.not_valid_after_utc, _LAST_DAY)
    return TrustLine(
        stored_item, _common_name(certificate.subject), _common_name(certificate.issuer), until
    )


def _common_name(name: x509.Name) -> str:
    common = name.get_attributes_for_oid(x509.NameOID.COMMON_NAME)
    return ", ".join(str(part.value) for part in common or name)
