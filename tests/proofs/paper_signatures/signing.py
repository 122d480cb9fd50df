"""An authority of the tests' own, and papers that it signs."""

from datetime import UTC, datetime, timedelta
from functools import cache
from io import BytesIO
from types import SimpleNamespace

from asn1crypto import cms, crl
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    NoEncryption,
    PrivateFormat,
    pkcs7,
    pkcs12,
)
from pypdf import PdfWriter

from ledger.demo.authority import new_key_holder, signed_pdf, timestamp_service
from ledger.exports.documents.office import Letterhead, OfficeSettings, Particulars
from ledger.exports.documents.parts import Paragraph
from ledger.exports.documents.printing import render_pdf
from ledger.proofs.paper_signatures.trust import TrustItem

AT = datetime(2024, 12, 5, 3, tzinfo=UTC)
DAY = timedelta(days=1)
SIGNER, CITIZEN = "Trần Thị Ký", "001085012345"
LINE = "Quyết định số 12/QĐ-UBND ngày 05/12/2024"


@cache
def authority():
    root = new_key_holder("Gốc thử")
    issuer = new_key_holder("Nơi cấp thử", root, issues=True)
    return SimpleNamespace(
        root=root,
        issuer=issuer,
        clock=timestamp_service(root),
        person=new_key_holder(f"{SIGNER} (CCCD: {CITIZEN})", issuer),
        items=[TrustItem("ROOT", root.der, confirmed=True), TrustItem("ISSUER", issuer.der)],
    )


@cache
def paper(text="Tặng giấy khen.", number="12", day=AT.date()):
    office = OfficeSettings(name="UBND xã Thử", symbol="UBND", place="Thử")
    letter = Letterhead(office, Particulars(number=number, date=day), "QĐ", "")
    return render_pdf(letter.paper(title="Quyết định", about="", parts=(Paragraph(text),)), AT)


def sign(pdf=None, by=None, at=AT, **how):
    own = authority()
    return signed_pdf(pdf or paper(), by or own.person, at and (own.clock, at), **how)


def numbered(pdf, *digits):
    """As a clerk does it, and not from left to right."""
    for n, shown in reversed([*enumerate(digits)]):
        pdf = sign(pdf, shows=shown, box=(100 + 90 * n, 730, 135 + 90 * n, 745))
    return pdf


def saved_anew(pdf, change=lambda _: None, *, incremental=False):
    writer = PdfWriter(BytesIO(pdf), incremental=True) if incremental else PdfWriter(BytesIO(pdf))
    change(writer)
    writer.write(written := BytesIO())
    return written.getvalue()


def revocations(
    issuer, *revoked, on=AT - DAY, issued=AT + 30 * DAY, key=None, why=None, since=None, scope=None
):
    """`why` and `since` are each entry's reason and invalidity date; `scope` is a critical extension."""
    entries = []
    for one in revoked:
        entry = x509.RevokedCertificateBuilder(one.certificate.serial_number, on)
        if why:
            entry = entry.add_extension(x509.CRLReason(x509.ReasonFlags[why]), critical=False)
        if since:
            entry = entry.add_extension(x509.InvalidityDate(since), critical=False)
        entries.append(entry.build())
    listed = x509.CertificateRevocationListBuilder(
        issuer.certificate.subject, issued, issued + 7 * DAY, [], entries
    )
    if scope:
        listed = listed.add_extension(scope, critical=True)
    return TrustItem(
        "LIST", listed.sign(key or issuer.key, hashes.SHA256()).public_bytes(Encoding.DER)
    )


def bundle(*holders, lists=()):
    """Return a `.p7b` file."""
    content = {
        "version": "v1", "digest_algorithms": [], "signer_infos": [],
        "encap_content_info": {"content_type": "data"},
        "certificates": [one.for_pyhanko()[0] for one in holders] or None,
        "crls": [crl.CertificateList.load(one.der) for one in lists] or None,
    }  # fmt: skip
    return cms.ContentInfo({"content_type": "signed_data", "content": content}).dump()


@cache
def misnamed_root():
    return new_key_holder("G\ufffdc lạ")


@cache
def mistaken_files():
    """Return files that an administrator may take for certificates, and what each is told."""
    own, locked = authority().person, BestAvailableEncryption(b"x")
    envelope = pkcs7.PKCS7EnvelopeBuilder().set_data(b"x").add_recipient(own.certificate)
    key, secret = own.key.private_bytes, "khóa bí mật"
    return {
        "a.p7b": (envelope.encrypt(Encoding.DER, []), "đã được mã hóa"),
        "b.p7m": (envelope.encrypt(Encoding.PEM, []), "đã được mã hóa"),
        "c.pfx": (pkcs12.serialize_key_and_certificates(b"", own.key, own.certificate, None, locked), secret),
        "d.key": (key(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()), secret),
        "k.pem": (authority().root.certificate.public_bytes(Encoding.PEM) + key(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()), secret),
        "e.der": (key(Encoding.DER, PrivateFormat.PKCS8, locked), secret),
        "f.der": (key(Encoding.DER, PrivateFormat.TraditionalOpenSSL, NoEncryption()), secret),
        "g.p7b": (bundle(), "không chứa"),
        "h.crl": (b"", "không chứa"),
        "i.p7b": (bundle(authority().root)[:-9], "đã hỏng"),
        "j.cer": (paper(), "không phải"),
        "k.crt": (own.der, "của người ký"),
        "l.crt": (misnamed_root().der, "ký tự hỏng"),
        "m.crl": (revocations(misnamed_root()).der, "ký tự hỏng"),
    }  # fmt: skip
