"""Detect personal data in a cell, so that it is not recorded (ADR 14)."""

from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.text.names import is_collective

_ADDRESS = "ông|bà|đồng chí|đ/c"
_FAMILY = (
    "nguyễn|trần|lê|phạm|hoàng|huỳnh|phan|vũ|võ|đặng|bùi|đỗ|hồ|ngô|dương|lý|đinh|trịnh|đào|mai|cao"
    "|lương|lưu|tạ"
)
A_PERSON = re.compile(rf"(?:{_ADDRESS}|{_FAMILY})\b", re.IGNORECASE)
"""Begins the name of a person: a form of address, or a common family name."""
_CONTACT = re.compile(r"\S@\S|(?<![\d/.,-])(?:0|\+84)(?:[ .]?\d){9,10}\b")
_ADDRESSED = re.compile(rf"\b(?:{_ADDRESS})\W+(?=(\w))", re.IGNORECASE)
_NAMED = re.compile(rf"\b(?:{_FAMILY}|thị) (?=(\w))", re.IGNORECASE)
_ASIDE = re.compile(r"[(,:;]| [-–] ")
"""Punctuation that ends an organisation's name; that name itself may honour a person."""


def looks_personal(text: str) -> bool:
    """Return whether a text seems to have a person's name, e-mail address or phone number.

    >>> [*map(looks_personal, ("Lê Một", "Xã Mẫu (ông Một)", "mot@example.vn", "0900 000 001"))]
    [True, True, True, True]
    >>> looks_personal("Trường Sen (Nguyễn Văn An)"), looks_personal("Xã Mẫu, liên hệ Lê Một")
    (True, True)
    >>> [*map(looks_personal, ("Phường Nguyễn Trãi", "Hồ sơ đủ", "01.02.2026", "0,5"))]
    [False, False, False, False]
    """
    text = normalize("NFC", text)
    aside = "".join(_ASIDE.split(text, 1)[1:]) if is_collective(text) else text
    next_letters = _ADDRESSED.findall(text) + _NAMED.findall(aside)
    return bool(_CONTACT.search(text)) or any(map(str.isupper, next_letters))
