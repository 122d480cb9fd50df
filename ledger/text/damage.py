"""Recognise Vietnamese letters that were lost or changed on the way (chữ bị hỏng).

Such text is never recorded: it is refused with the cause and the way to save the file correctly.
So is a cell that shows an error in place of a value.

Text in the old fonts TCVN3 and VNI is refused rather than converted: these fonts have no capitals
with tones, so names would change.
"""

import unicodedata

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.text.syllables import is_syllable, marked_words

SAVE_RIGHTLY = both(
    "lưu lại từ tệp gốc thành «CSV UTF-8» hoặc sổ tính .xlsx",
    "the original, saved as «CSV UTF-8» or .xlsx",
)
CONVERT = "chuyển bảng mã sang Unicode (trong Unikey: Ctrl+Shift+F6) rồi lưu lại"

UNCOMPUTED = "=…"
"""Stands for a formula whose value is not stored in the workbook."""

_ERROR = re.compile(r"#[A-Z][A-Z0-9/_]*[!?]|#N/A|Err:\d+|#{3,}")
_OLD_PAGE = re.compile(r"[\x00-\xff\u0152-\u0178\u0192\u02c6\u02dc\u2013-\u203a\u20ac\u2122]*")
"""All that text in an old font can have: the font shows Vietnamese letters in their place."""
_MICRO = re.compile(r"(?<=\d)\s*µ\w+")
_TCVN3 = dict(
    zip(
        "µ¸¶·¹¨»¾¼½Æ©ÇÊÈÉË®ÌÐÎÏÑªÒÕÓÔÖ×ÝØÜÞßãáâä«åèæçé¬êíëìîïóñòô\u00adõøö÷ùúýûüþ¡¢§£¤¥¦",
        "àáảãạăằắẳẵặâầấẩẫậđèéẻẽẹêềếểễệìíỉĩịòóỏõọôồốổỗộơờớởỡợùúủũụưừứửữựỳýỷỹỵĂÂĐÊÔƠƯ",
        strict=True,
    )
)
_TONES = "\u0301\u0300\u0309\u0303\u0323"
_VNI_MARKS = {
    **dict(zip("ùøûõï", _TONES, strict=True)),
    **dict(zip("âáàåãä", ("\u0302", *(f"\u0302{tone}" for tone in _TONES)), strict=True)),
    **dict(zip("êéèúüë", ("\u0306", *(f"\u0306{tone}" for tone in _TONES)), strict=True)),
}
_VNI_LETTERS = {"ñ": "đ", "ô": "ơ", "ö": "ư", "æ": "ỉ", "ó": "ĩ", "ò": "ị", "î": "ỵ"}
_VNI_MARK = re.compile("(?<=[aeouyôö])[ùøûõïâáàåãäêéèúüë]", re.IGNORECASE)

_WITHIN = re.compile(r"[^\W\d_]\?[^\W\d_]|(?<![^\s(«\"])\?[^\W\d_]")
_QUERY = re.compile(r"\?[\w.-]*=")
"""The question mark in an address; people often leave out `https://`."""
_AT_END = re.compile(r"(?<![^\W\d_])([^\W\d_]{1,3})\?(?= +[^\W\d_])")


def no_value(text: str) -> tuple[str, str] | None:
    """Return why a cell has no value although it is not blank, and what to do; None if it has one.

    >>> no_value("#REF!")[0], no_value("#1")
    ('là ô báo lỗi, không có giá trị', None)
    """
    if text == UNCOMPUTED:
        return both("là công thức chưa có kết quả", "This formula has no stored result."), both(
            "mở tệp bằng Excel hoặc LibreOffice rồi lưu lại",
            "the file, opened and saved in Excel or LibreOffice",
        )
    if _ERROR.fullmatch(text):
        return both(
            "là ô báo lỗi, không có giá trị", "This cell shows an error, not a value."
        ), both("sửa công thức, hoặc gõ thẳng giá trị vào ô", "a working formula, or a typed value")
    return None


def damage(text: str) -> tuple[str, str] | None:
    """Return what is wrong with the letters of a text, and how to correct it; None if nothing.

    >>> damage("UBND phu?ng M?u")[0]
    'mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ'
    >>> damage("UBND phêng MÉu")[0]
    'gõ bằng phông chữ cũ TCVN3 (ABC)'
    >>> damage("UBND phöôøng Maãu")[0]
    'gõ bằng phông chữ cũ VNI'
    >>> damage("Đã nộp chưa? Xem http://mau.vn/?so=12"), damage("Café «Mẫu» ½"), damage("58 µm")
    (None, None, None)
    >>> damage("Xem mau.vn/bao-cao?so=12, đã nộp")
    >>> damage("Đã nộp chưa?Rồi") or damage("H?I Đ?NG")[0]
    'mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ'
    """
    return no_value(text) or _letter_damage(text)


def _letter_damage(text: str) -> tuple[str, str] | None:
    if text.isascii() and "?" not in text:
        return None
    if "\ufffd" in text or ("?" in text and "://" not in text and _has_lost_letters(text)):
        return both(
            "mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ",
            "Question marks stand in place of letters with accents.",
        ), SAVE_RIGHTLY
    return _old_font(text) or _misread(text)


def damage_typed(text: str) -> str | None:
    """Return what is wrong with the letters of typed or pasted text, and what to do; or None.

    >>> damage_typed("Gõ nh?m điểm")
    'mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ; hãy gõ lại cho đủ dấu'
    """
    if not (problem := _letter_damage(text)):
        return None
    says, remedy = problem
    return f"{says}; {'hãy gõ lại cho đủ dấu' if remedy == SAVE_RIGHTLY else remedy}"


def _has_lost_letters(text: str) -> bool:
    """Return whether question marks stand for letters: in a word, or after no whole syllable."""
    text = _QUERY.sub(" ", text)
    inner_marks = (match[0] for match in _WITHIN.finditer(text))
    return any(not (mark[0].islower() and mark[-1].isupper()) for mark in inner_marks) or any(
        (not is_syllable(stem) and not stem.isupper()) or len(stem) == 1
        for stem in _AT_END.findall(text)
    )


def _old_font(text: str) -> tuple[str, str] | None:
    if not _OLD_PAGE.fullmatch(text):
        return None
    text = _MICRO.sub("", text)
    _, strange = marked_words(text)
    if not strange and not re.search("[\u00a1-\u00bf]", text):
        return None
    least = 1 if strange else 2  # a single sign, such as «½», could be a word
    for name, convert in (("TCVN3 (ABC)", from_tcvn3), ("VNI", from_vni)):
        good, bad = marked_words(convert(text))
        if good >= least and bad <= good and bad < max(strange, 1):
            return f"gõ bằng phông chữ cũ {name}", CONVERT
    return None


def _misread(text: str) -> tuple[str, str] | None:
    """Recognise UTF-8 that was read as Windows-1252, such as «phÆ°á»ng»."""
    for page in ("cp1252", "latin-1"):
        try:
            decoded_text = text.encode(page).decode()
        except UnicodeError:
            continue
        if marked_words(decoded_text)[0]:
            return both(
                "là UTF-8 đã mở nhầm bảng mã",
                "This is UTF-8 that was opened with another encoding.",
            ), SAVE_RIGHTLY
    return None


def from_tcvn3(text: str) -> str:
    """Return text typed in a TCVN3 font as Unicode; its capitals with tones are small letters.

    >>> from_tcvn3("Céng hßa x· héi")
    'Cộng hòa xã hội'
    """
    return "".join(_TCVN3.get(letter, letter) for letter in text)


def from_vni(text: str) -> str:
    """Return text typed in a VNI font as Unicode.

    >>> from_vni("Coäng hoøa xaõ hoäi, phöôøng ÑAÀU")
    'Cộng hòa xã hội, phường ĐẦU'
    """
    with_marks = _VNI_MARK.sub(lambda match: _VNI_MARKS[match[0].lower()], text)
    plain = "".join(
        _VNI_LETTERS.get(letter) or (_VNI_LETTERS.get(letter.lower(), "").upper() or letter)
        for letter in with_marks
    )
    return unicodedata.normalize("NFC", plain)
