"""Define the messages to and from the worker process that checks a PDF's digital signatures.

The worker gets a `TrustStore`, and answers with a `PdfReport`. A report contains no signer's
name. Instead, a `NameSpan` points to where the name is in the file. A "paper" is a document.
"""

from datetime import date, datetime
from typing import Literal

from msgspec import Struct

from ledger.kernel.bilingual import both

PaperVerdict = Literal[
    "BROKEN", "CHANGED", "EXPIRED", "UNREADABLE", "UNKNOWN_ISSUER", "VALID", "UNSIGNED"
]
"""A file gets the first of these that holds for one of its signatures."""

REPORT_VERSION = 4
"""Increment it when the same input would give another report, to invalidate stored reports."""
_HEADER_WITHIN = 1_024


class TrustStore(Struct, frozen=True):
    """The SHA-256 of each trusted root, and certificates and revocation lists as DER."""

    roots: frozenset[str]
    certificates: tuple[bytes, ...] = ()
    revocation_lists: tuple[bytes, ...] = ()


class NameSpan(Struct, frozen=True):
    """Where a name stands as hexadecimal digits, counted from the file's `%PDF-`."""

    start: int
    end: int
    encoding: str


class SignatureReport(Struct, frozen=True, kw_only=True):
    """The result of checking one signature.

    `office` is the organisation in the signer's certificate. `timestamped` means that a trusted
    service confirms `signed_at`. `digest` names the hash algorithm, and `root` is the SHA-256 of
    the root certificate. `missing_address` is where the `missing` issuer's certificate is offered.
    """

    verdict: PaperVerdict
    signer: NameSpan | None = None
    office: NameSpan | None = None
    issuer: NameSpan | None = None
    signed_at: datetime | None = None
    timestamped: bool = False
    digest: str | None = None
    root: str | None = None
    root_name: str | None = None
    """Not given where the signer is the root."""
    revoked: bool = False
    """The certificate was revoked: by the signing time, or later if that time is only claimed."""
    revoked_in_retrospect: bool = False
    """The certificate was revoked after signing, with an invalidity date at or before it."""
    revocation_checked: bool = False
    missing: NameSpan | None = None
    """The issuer at which the chain ends without a trusted root."""
    missing_address: str | None = None


class PaperHead(Struct, frozen=True):
    """A document's kind, number and date, from page 1. In «số 77/QĐ-UBND», `symbol` is QĐ-UBND."""

    kind: str | None = None
    number: str | None = None
    symbol: str | None = None
    day: date | None = None
    separator: str = "/"

    @property
    def line(self) -> str:
        """The document's name for a form; empty if both its number and its date are unknown."""
        number = f" số {self.number}{self.separator}{self.symbol}" if self.number else ""
        day = f" ngày {self.day:%d/%m/%Y}" if self.day else ""
        english = [self.number and f"{self.number}{self.separator}{self.symbol}", self.day]
        says = both(
            f"{self.kind or 'Văn bản'}{number}{day}",
            "Document: " + ", ".join(map(str, filter(None, english))),
        )
        return says if number or day else ""


class PdfReport(Struct, frozen=True):
    """What was read from a PDF. Pages count from 1."""

    verdict: PaperVerdict
    signatures: tuple[SignatureReport, ...] = ()
    head: PaperHead = PaperHead()
    pages: str = ""
    """A digest of what the pages show, apart from signatures."""
    made_by: str = ""
    """A digest of the programs that wrote the first revision."""
    changed_pages: tuple[int, ...] = ()
    covered_pages: tuple[int, ...] = ()
    """The pages on which the pictures of signatures are large enough to hide text."""


def from_header(file: bytes) -> bytes:
    """Return a PDF without stray bytes before its header; nothing if it is no PDF."""
    start = file.find(b"%PDF-", 0, _HEADER_WITHIN + len(b"%PDF-"))
    return file[start:] if start >= 0 else b""
