"""Read an official document's kind, number, symbol and date from the top of its first page.

In «Số: 12/TTr-SNV», 12 is the number and TTr-SNV the symbol. The layout is that of Nghị định
30/2020, annex I.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from datetime import date
from unicodedata import normalize

from ledger.proofs.paper_signatures.report import PaperHead

_KINDS = (
    "Quyết định", "Thông báo", "Báo cáo", "Biên bản", "Tờ trình", "Kế hoạch", "Hướng dẫn",
    "Kết luận", "Nghị quyết", "Nghị định", "Thông tư", "Chỉ thị", "Quy định", "Quy chế",
    "Chương trình", "Giấy mời", "Công điện",
)  # fmt: skip
_KIND = re.compile(rf"^ ?({'|'.join(_KINDS).upper()})\b", re.MULTILINE)
_BODY = re.compile(r"Căn c[ứ ]|Kính g[ử ]|Thực hiện|Thời gian|[Kk]èm theo")
"""Phrases that begin a document's body. Numbers and dates after them are not the document's own."""
_BODY_FIRST = re.compile(r"\A\s*Kính gửi.*?Tự do - Hạnh phúc\s+(?=Số ?:)", re.DOTALL)
"""Some files hold the head of a letter after its body."""
_HEAD_LETTERS = 700
_FIRST_YEAR = 2000
_BLANK = r"[\s.…_]*"
_NUMBER = re.compile(
    rf"\bS(?: ?ố ?:?| :){_BLANK}(\d+[a-zA-Z]?)?{_BLANK}([/-]) ?"
    r"((?:\d{4} ?/ ?)?[A-ZĐ]\w*[A-ZĐ]\w*(?:(?: ?[/&-] ?|\.)\w+)*)"
)
"""Number and symbol. If the «ố» of «Số» is in another font, it is extracted after the symbol."""
_DAY = re.compile(
    rf", ?ngày{_BLANK}(\d\d?)?{_BLANK}tháng{_BLANK}(\d\d?)?{_BLANK}năm{_BLANK}(2 ?0 ?\d ?\d)?"
)
_CITED = re.compile(r"(?:\bsố|V/v|[Vv]ề việc)[^\n]*$|\dh\d*$|\d:\d+$|giờ$|phút$|nay$")
"""Text which shows that the date after it is a cited document's or a meeting's."""


def parse_paper_head(text: str, signature_texts: Sequence[str] = ()) -> PaperHead:
    r"""Return the kind, number, symbol and day that the text of page 1 gives.

    `signature_texts` are the visible texts of the PDF's digital signatures, left to right.
    Clerks stamp the number and day onto the page as such signatures. These fill the blanks in the
    text if there is one for each.

    >>> parse_paper_head("Số:  /TTr - SNV Mẫu, ngày  tháng 3 năm 2026\nTỜ TRÌNH", ["12", "05"]).line
    'Tờ trình số 12/TTr-SNV ngày 05/03/2026'
    >>> parse_paper_head("Kính gửi: Sở\nĐộc lập - Tự do - Hạnh phúc\nSố: /VP\nV/v họp", ["7"]).line
    'Công văn số 7/VP'
    """
    text = re.sub(r"[^\S\n]+", " ", normalize("NFC", text).replace("Ð", "Đ").replace("–", "-"))
    text = _BODY_FIRST.sub("", text)
    text = _BODY.split(re.sub(r"\n\s+", "\n", text)[:_HEAD_LETTERS])[0]
    kind = _KIND.search(text)
    number_match = _NUMBER.search(text)
    full_numbers = [
        match
        for piece in signature_texts
        if (match := _NUMBER.fullmatch(f"Số: {piece.strip()}")) and match[1]
    ]
    # A signature shows the symbol too.
    if not number_match and len(full_numbers) == 1 and "Số:" in text:
        number_match = full_numbers[0]
    day_match = next(
        (d for d in _DAY.finditer(text) if not _CITED.search(text, 0, d.start())), None
    )
    parts = [
        number_match[1] if number_match else "",
        *(day_match.groups() if day_match else ("", "", "")),
    ]
    digits = [
        piece.strip() for piece in signature_texts if re.fullmatch(r"\s*\d+[a-zA-Z]?\s*", piece)
    ]
    # `parts` is number, day, month and year. None is a blank to fill; "" is absent altogether.
    if len(digits) == parts.count(None):
        parts = [digits.pop(0) if part is None else part for part in parts]
    elif {*parts} == {None} and len(digits) in {1, 3} and not digits[-1].startswith("20", 0, -2):
        parts[0] = digits[0]  # the number alone, or all but the year
    day = None
    with suppress(ValueError, OverflowError):
        day = date(*(int((part or "").replace(" ", "")) for part in reversed(parts[1:])))
    default_kind = "Công văn" if "V/v" in text else None
    return PaperHead(
        kind=kind[1].capitalize() if kind else default_kind,
        number=parts[0] or None,
        symbol=number_match[3].replace(" ", "").removesuffix("ố") if number_match else None,
        day=day if day and day.year >= _FIRST_YEAR else None,
        separator=number_match[2] if number_match else "/",
    )
