"""Explain the check of a PDF's digital signatures to officials (kết quả kiểm tra chữ ký số).

A `PdfReport` has the raw findings; here they become a verdict and notes. It gives the signers'
names as byte ranges of the file, which are decoded here. `NAMED_ROOTS` are the built-in trusted
root certificates; any other root was confirmed by the administrator. `phrase` builds Vietnamese
text that carries its English translation.
"""

from collections.abc import Iterator
from datetime import date
from hashlib import sha256

from pydantic import AwareDatetime

from ledger.english.phrases import phrase
from ledger.kernel import patterns as re
from ledger.kernel.bilingual import join_messages
from ledger.kernel.code_names import name_codes
from ledger.kernel.values import VIETNAM, Value, viet_day
from ledger.proofs.paper_signatures.report import (
    NameSpan,
    PaperVerdict,
    PdfReport,
    SignatureReport,
    from_header,
)
from ledger.proofs.paper_signatures.trust import NAMED_ROOTS

PAPER_VERDICTS: dict[PaperVerdict, str] = {
    "BROKEN": "Chữ ký không còn khớp với tệp",
    "CHANGED": "Nội dung đã đổi sau khi ký",
    "EXPIRED": "Chứng thư hết hạn hoặc bị thu hồi khi ký",
    "UNREADABLE": "Không đọc được",
    "UNKNOWN_ISSUER": "Chưa xác định được nơi cấp",
    "VALID": "Chữ ký số hợp lệ",
    "UNSIGNED": "Không có chữ ký số",
}
name_codes(PaperVerdict, PAPER_VERDICTS)
FAULTY = frozenset({"BROKEN", "CHANGED", "EXPIRED"})

_ADVICE = {
    "UNREADABLE": phrase(
        "Tệp hỏng, có mật khẩu, quá nặng, không phải PDF hoặc ký theo kiểu sổ không đọc được. Chưa "
        "kiểm tra được chữ ký."
    ),
    "BROKEN": phrase("Tệp đã bị lưu lại hoặc sửa sau khi ký. Hãy xin bản gốc."),
    "UNKNOWN_ISSUER": phrase("Tệp còn nguyên như khi ký, nhưng chưa xác minh được người ký."),
}
_CITIZEN_NUMBER = re.compile(
    r"[\s,(_-]*(?:(?:CCCD|CMND|CMT|MST)\W*)?\d(?:[ .-]?\d){8,}\)?", re.IGNORECASE
)
_NAME_LETTERS = 200


# Revocation counts as checked if each issuer has a revocation list made after the signing.
# `verified`: the chain ends at a trusted root. `digest` names the hash algorithm, such as "sha1".
class PaperSignature(Value):
    """One signature. Its names are only what it claims, unless `verified`.

    `timestamped`: a trusted service confirms `signed_at`; otherwise the signer stated it.
    `revocation_checked`: each issuer in its chain has a later list. `root` is a SHA-256.
    """

    verdict: PaperVerdict
    signer: str | None
    office: str | None
    issuer: str | None
    verified: bool
    signed_at: AwareDatetime | None
    timestamped: bool
    revocation_checked: bool
    digest: str | None
    root: str | None

    @property
    def who(self) -> str:
        """The signer with their office."""
        office = f" ({self.office})" if self.office and self.office != self.signer else ""
        return join_messages("", [self.signer or phrase("không rõ người ký"), office])

    @property
    def line(self) -> str:
        """Who signed and when, and whether that is only claimed."""
        parts = [
            phrase("Người ký: {who}" if self.verified else "Chưa xác minh: {who}", who=self.who)
        ]
        if self.signed_at:
            parts.append(
                phrase("lúc {at}" if self.timestamped else "lúc {at} (tự ghi)", at=self.signed_at)
            )
        return join_messages(", ", parts)


class FileSignatures(Value):
    """The verdict on a file, by today's certificates; `says` and `notes` are Vietnamese.

    `number`, `symbol` and `day` are read from page 1.
    """

    sha256: str
    verdict: PaperVerdict
    says: str
    revocation_checked: bool
    signatures: tuple[PaperSignature, ...]
    changed_pages: tuple[int, ...]
    notes: tuple[str, ...]
    number: str | None
    symbol: str | None
    day: date | None

    @property
    def signers(self) -> str:
        """Who signed on which day, each once; nobody unless all are verified."""
        if not all(signature.verified for signature in self.signatures):
            return ""
        return "; ".join(dict.fromkeys(map(_signer_and_day, self.signatures)))


def _signer_and_day(signature: PaperSignature) -> str:
    text = f"{signature.signer or signature.who} ký"
    if not signature.signed_at:
        return text
    text += f" ngày {viet_day(signature.signed_at.astimezone(VIETNAM))}"
    return text if signature.timestamped else f"{text} (ngày tự ghi)"


def verdict_on(file: bytes, report: PdfReport) -> FileSignatures:
    """Return the readable verdict for a report, taking the signers' names from the file."""
    pdf, signatures = from_header(file), report.signatures
    is_checked = bool(signatures) and all(signature.revocation_checked for signature in signatures)
    says, *notes = verdict_lines(file, report)
    return FileSignatures(
        sha256=sha256(file).hexdigest(),
        verdict=report.verdict,
        says=says,
        revocation_checked=is_checked,
        signatures=tuple(
            PaperSignature(
                verdict=signature.verdict,
                signer=_name(pdf, signature.signer),
                office=_name(pdf, signature.office),
                issuer=_name(pdf, signature.issuer),
                verified=signature.root is not None,
                signed_at=signature.signed_at,
                timestamped=signature.timestamped,
                revocation_checked=signature.revocation_checked,
                digest=signature.digest,
                root=signature.root,
            )
            for signature in signatures
        ),
        changed_pages=report.changed_pages,
        notes=tuple(notes),
        number=report.head.number,
        symbol=report.head.symbol,
        day=report.head.day,
    )


def verdict_lines(file: bytes, report: PdfReport) -> list[str]:
    """Return the verdict in words, followed by its notes. Each carries its English."""
    pdf = from_header(file)
    parts = [phrase(PAPER_VERDICTS[report.verdict])]
    if report.verdict == "VALID":
        parts += _caveats_of_valid_file(pdf, report)
    return [join_messages("", parts), *dict.fromkeys(_notes(pdf, report))]


def _caveats_of_valid_file(pdf: bytes, report: PdfReport) -> Iterator[str]:
    """Yield clauses on roots that are not built in, on revocation, and on hidden content."""
    signatures = report.signatures
    under_added_roots = (signature for signature in signatures if signature.root not in NAMED_ROOTS)
    if added_roots := sorted({_root(pdf, signature) for signature in under_added_roots}):
        yield phrase(" theo {roots}", roots=added_roots)  # "according to …"
    if any(signature.revoked for signature in signatures):
        yield phrase(", nhưng chứng thư nay đã bị thu hồi")  # "but it is now revoked"
    elif not (signatures and all(signature.revocation_checked for signature in signatures)):
        yield phrase(", chưa kiểm tra thu hồi")  # "revocation not checked"
    if report.covered_pages:  # a signature's picture may hide content on these pages
        yield phrase("; hình chữ ký có thể che nội dung")


def _notes(pdf: bytes, report: PdfReport) -> Iterator[str]:
    if report.verdict in _ADVICE:
        yield _ADVICE[report.verdict]
    if pages := ", ".join(map(str, report.changed_pages)):
        yield phrase("Trang {pages} khác với lúc ký. Hãy xin bản gốc để đối chiếu.", pages=pages)
    if pages := ", ".join(map(str, report.covered_pages)):
        yield phrase(
            "Hình chữ ký chiếm nhiều chỗ ở trang {pages} và có thể che chữ. Hãy mở tệp xem.",
            pages=pages,
        )
    for signature in report.signatures:
        yield from _notes_on(pdf, signature)


def _notes_on(pdf: bytes, signature: SignatureReport) -> Iterator[str]:
    if signature.verdict == "EXPIRED":
        yield _why_invalid_when_signed(signature)
    yield from _notes_on_trust_chain(pdf, signature)
    if signature.verdict == "VALID" and signature.revoked:  # it may have been signed after that
        yield phrase(
            "Chứng thư nay đã bị thu hồi; không xác minh được chữ ký có trước lúc thu hồi."
        )
    elif signature.root and not signature.revocation_checked:  # says which lists are needed
        yield phrase(
            "Để kiểm tra thu hồi, sổ cần danh sách của nơi cấp và của gốc, lập sau lúc ký."
        )
    if signature.verdict in {"VALID", "EXPIRED"} and not signature.timestamped:
        # Says that the signer stated the time, without a trusted timestamp.
        yield phrase("Có chữ ký không kèm dấu thời gian đáng tin: lúc ký là do người ký tự ghi.")
    if signature.digest == "sha1":  # "an old algorithm that many agencies still use"
        yield phrase("Có chữ ký dùng SHA-1, một thuật toán cũ mà nhiều cơ quan còn dùng.")


def _why_invalid_when_signed(signature: SignatureReport) -> str:
    if signature.revoked_in_retrospect:  # "compromised or invalid, according to a later list"
        state = phrase("đã lộ khóa hoặc mất hiệu lực, theo danh sách thu hồi lập sau đó")
    elif signature.revoked:
        state = phrase("đã bị thu hồi")
    else:  # "expired or not yet valid"
        state = phrase("đã hết hạn hoặc chưa có hiệu lực")
    return phrase("Khi ký, chứng thư của người ký hoặc của nơi cấp {state}.", state=state)


def _notes_on_trust_chain(pdf: bytes, signature: SignatureReport) -> Iterator[str]:
    """Say if the chain lacks a certificate, has no trusted root, or has a root not built in."""
    if missing := _name(pdf, signature.missing):  # the administrator must add or confirm it
        address_note = (
            phrase(" Địa chỉ ghi trong tệp: {address}", address=_plain(signature.missing_address))
            if signature.missing_address
            else ""
        )
        yield phrase(
            "Người quản trị chưa thêm hoặc chưa xác nhận chứng thư của «{missing}».{where}",
            missing=missing,
            where=address_note,
        )
    elif signature.verdict == "UNKNOWN_ISSUER":
        yield phrase(
            "Chứng thư này không dẫn về được một chứng thư gốc đã tin, hoặc không dùng để ký."
        )
    if signature.root and signature.root not in NAMED_ROOTS:
        yield phrase("Chứng thư gốc {root} do người quản trị xác nhận.", root=_root(pdf, signature))


def _root(pdf: bytes, signature: SignatureReport) -> str:
    """Return the root certificate's name in quotes; failing that the issuer's, or "unnamed"."""
    root_name = _CITIZEN_NUMBER.sub("", _plain(signature.root_name or ""))
    name = root_name or _name(pdf, signature.issuer)
    return f"«{name}»" if name else phrase("«chứng thư gốc không tên»")


def _name(pdf: bytes, span: NameSpan | None) -> str | None:
    """Decode the name at a span of the file, without any identity or tax number in it."""
    if span is None:
        return None
    name = bytes.fromhex(pdf[span.start : span.end].decode()).decode(span.encoding, "replace")
    return _CITIZEN_NUMBER.sub("", _plain(name)).strip(" -,_") or None


def _plain(text: str) -> str:
    """Return text from the file on one line, without control characters, and truncated."""
    return "".join(filter(str.isprintable, " ".join(text.split())))[:_NAME_LETTERS]
