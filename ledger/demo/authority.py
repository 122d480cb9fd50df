"""Demo: an invented certificate authority (nơi cấp chứng thư) for signing PDFs.

Tests and the benchmark use it too. Its keys are random and never saved, so nobody can sign
under its root once the process has ended.
"""

from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from io import BytesIO
from typing import NamedTuple

from asn1crypto.keys import PrivateKeyInfo
from asn1crypto.x509 import Certificate
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from pyhanko.pdf_utils.generic import DictionaryObject, StreamObject, pdf_name
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign import fields, signers
from pyhanko.sign.timestamps import DummyTimeStamper
from pyhanko.stamp import TextStampStyle
from pyhanko_certvalidator.registry import SimpleCertificateStore

_BEGINS, _ENDS = datetime(2020, 1, 1, tzinfo=UTC), datetime(2120, 1, 1, tzinfo=UTC)


class KeyHolder(NamedTuple):
    """A certificate with its key."""

    certificate: x509.Certificate
    key: rsa.RSAPrivateKey

    @property
    def der(self) -> bytes:
        """The certificate in DER encoding."""
        return self.certificate.public_bytes(Encoding.DER)

    def for_pyhanko(self) -> tuple[Certificate, PrivateKeyInfo]:
        """Return the certificate and the private key in the types that pyHanko takes."""
        key = self.key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())
        return Certificate.load(self.der), PrivateKeyInfo.load(key)


def new_key_holder(
    name: str,
    certifier: KeyHolder | None = None,
    *extensions: x509.ExtensionType,
    issues: bool = False,
    until: datetime = _ENDS,
) -> KeyHolder:
    """Create a key and a certificate signed by `certifier`, or else a self-signed root.

    With `issues`, it may certify others; a root always may.
    """
    key = rsa.generate_private_key(65_537, 2_048)
    issues = issues or certifier is None
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    issuer = certifier.certificate.subject if certifier else subject
    serial = x509.random_serial_number()
    builder = x509.CertificateBuilder(issuer, subject, key.public_key(), serial, _BEGINS, until)
    usage = x509.KeyUsage(
        digital_signature=True, content_commitment=True, key_encipherment=False,
        data_encipherment=False, key_agreement=False, key_cert_sign=issues, crl_sign=issues,
        encipher_only=False, decipher_only=False,
    )  # fmt: skip
    for extension in x509.BasicConstraints(ca=issues, path_length=None), usage, *extensions:
        builder = builder.add_extension(extension, critical=False)
    return KeyHolder(builder.sign(certifier.key if certifier else key, hashes.SHA256()), key)


def timestamp_service(root: KeyHolder) -> KeyHolder:
    """Create a key and a certificate for signing timestamps, issued by `root`."""
    stamping = x509.ExtendedKeyUsage([x509.oid.ExtendedKeyUsageOID.TIME_STAMPING])
    return new_key_holder("Dấu thời gian giả định", root, stamping)


def signed_pdf(
    pdf: bytes,
    holder: KeyHolder,
    stamp: tuple[KeyHolder, datetime] | None = None,
    *,
    shows: str = "",
    box: tuple[int, int, int, int] | None = None,
    digest: str = "sha256",
) -> bytes:
    """Return a PDF with one more signature, which `shows` a text in a `box` on page 1."""
    writer = IncrementalPdfFileWriter(BytesIO(pdf), strict=False)
    name, output = f"Signature{len(pdf)}", BytesIO()
    signer = signers.PdfSigner(
        signers.PdfSignatureMetadata(name, digest, subfilter=fields.SigSeedSubFilter.PADES),
        signers.SimpleSigner(*holder.for_pyhanko(), SimpleCertificateStore()),
        timestamper=stamp and DummyTimeStamper(*stamp[0].for_pyhanko(), fixed_dt=stamp[1]),
        stamp_style=TextStampStyle(stamp_text=shows, border_width=0),
        new_field_spec=fields.SigFieldSpec(name, box=box),
    )
    # pyHanko starts an event loop, which fails on a thread that already runs one.
    with ThreadPoolExecutor(1) as apart:
        apart.submit(signer.sign_pdf, writer, output=output, bytes_reserved=12_000).result()
    return output.getvalue()


def painted_over(pdf: bytes, other: bytes) -> bytes:
    """Return a PDF with an appended update that covers page 1 with that of another PDF."""
    writer = IncrementalPdfFileWriter(BytesIO(pdf), strict=False)
    output = BytesIO()
    cover = writer.import_page_as_xobject(PdfFileReader(BytesIO(other)))
    paint = StreamObject(stream_data=b"q 1 g 0 0 2000 2000 re f 0 g /Cover Do Q")
    resources = DictionaryObject(
        {pdf_name("/XObject"): DictionaryObject({pdf_name("/Cover"): cover})}
    )
    writer.add_stream_to_page(0, writer.add_object(paint), resources)
    writer.write(output)
    return output.getvalue()
