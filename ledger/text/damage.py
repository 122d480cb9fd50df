"""Recognise Vietnamese letters that a wrong encoding has lost or changed (chữ bị hỏng).

Such text is never recorded: it is refused with the cause and the way to save the file correctly.
So is a spreadsheet cell that shows an error in place of a value. Three kinds of damage are found:
"?" in place of accented letters, UTF-8 read as Windows-1252, and text typed in the old fonts TCVN3
and VNI, which draw Vietnamese letters in place of Western characters. The last two are detected by
undoing the damage, and counting the words that then are possible Vietnamese syllables.

Text in the old fonts is refused rather than converted: these fonts have no capitals with tones, so
names would change.
"""

import unicodedata

from ledger.kernel import patterns as re
from ledger.kernel.bilingual import both
from ledger.text.syllables import count_accented_words, is_syllable

SAVE_AS_UTF8_HINT = both(
    "lưu lại từ tệp gốc thành «CSV UTF-8» hoặc sổ tính .xlsx",
    "the original, saved as «CSV UTF-8» or .xlsx",
)
CONVERT_FONT_HINT = "chuyển bảng mã sang Unicode (trong Unikey: Ctrl+Shift+F6) rồi lưu lại"
"""In English: convert the encoding to Unicode with the program Unikey, and save again."""

UNCOMPUTED = "=…"
"""Stands for a formula whose value is not stored in the workbook."""

_ERROR = re.compile(r"#[A-Z][A-Z0-9/_]*[!?]|#N/A|Err:\d+|#{3,}")
_OLD_PAGE = re.compile(r"[\x00-\xff\u0152-\u0178\u0192\u02c6\u02dc\u2013-\u203a\u20ac\u2122]*")
"""Matches text within about the range of Windows-1252, as all text in an old font is."""
_MICRO = re.compile(r"(?<=\d)\s*µ\w+")
"""A unit such as "58 µm", whose µ must not be taken for TCVN3's "à"."""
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
"""A question mark inside a word, or at its start."""
_QUERY = re.compile(r"\?[\w.-]*=")
"""The question mark in an address; people often leave out `https://`."""
_AT_END = re.compile(r"(?<![^\W\d_])([^\W\d_]{1,3})\?(?= +[^\W\d_])")
"""A word of up to three letters that ends in a question mark and is followed by another word."""


def missing_value_problem(text: str) -> tuple[str, str] | None:
    """Return why a cell has no value although it is not blank, and what to do; None if it has one.

    >>> missing_value_problem("#REF!")[0], missing_value_problem("#1")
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


def text_damage(text: str) -> tuple[str, str] | None:
    """Return the problem and remedy for damaged letters or a cell without a value; or None.

    >>> text_damage("UBND phu?ng M?u")[0]
    'mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ'
    >>> text_damage("UBND phêng MÉu")[0]
    'gõ bằng phông chữ cũ TCVN3 (ABC)'
    >>> text_damage("UBND phöôøng Maãu")[0]
    'gõ bằng phông chữ cũ VNI'
    >>> text_damage("Đã nộp chưa? Xem http://mau.vn/?so=12")
    >>> text_damage("Café «Mẫu» ½"), text_damage("58 µm")
    (None, None)
    >>> text_damage("Xem mau.vn/bao-cao?so=12, đã nộp")
    >>> text_damage("Đã nộp chưa?Rồi") or text_damage("H?I Đ?NG")[0]
    'mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ'
    """
    return missing_value_problem(text) or _letter_damage(text)


def _letter_damage(text: str) -> tuple[str, str] | None:
    if text.isascii() and "?" not in text:
        return None
    if "\ufffd" in text or ("?" in text and "://" not in text and _has_lost_letters(text)):
        return both(
            "mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ",
            "Question marks stand in place of letters with accents.",
        ), SAVE_AS_UTF8_HINT
    return _old_font(text) or _misread(text)


def typed_text_damage(text: str) -> str | None:
    """Return what is wrong with the letters of typed or pasted text, and what to do; or None.

    >>> typed_text_damage("Gõ nh?m điểm")
    'mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ; hãy gõ lại cho đủ dấu'
    """
    if not (problem := _letter_damage(text)):
        return None
    says, remedy = problem
    # Typed text has no file to save again, so that remedy becomes «retype it with all accents».
    return f"{says}; {'hãy gõ lại cho đủ dấu' if remedy == SAVE_AS_UTF8_HINT else remedy}"


def _has_lost_letters(text: str) -> bool:
    """Return whether question marks stand for letters: in a word, or after no whole syllable."""
    text = _QUERY.sub(" ", text)
    # Between a small letter and a capital, "?" is a real question mark without its space.
    inner_marks = (match[0] for match in _WITHIN.finditer(text))
    if any(not (mark[0].islower() and mark[-1].isupper()) for mark in inner_marks):
        return True
    # A real question may end in a whole syllable or an abbreviation, but hardly in one letter.
    return any(
        (not is_syllable(stem) and not stem.isupper()) or len(stem) == 1
        for stem in _AT_END.findall(text)
    )


def _old_font(text: str) -> tuple[str, str] | None:
    """Return the problem and remedy if converting from an old font makes the text Vietnamese."""
    if not _OLD_PAGE.fullmatch(text):
        return None
    text = _MICRO.sub("", text)
    _, invalid_before = count_accented_words(text)  # accented words that cannot be Vietnamese
    has_symbols = re.search("[\u00a1-\u00bf]", text)  # TCVN3 draws letters for many of these
    if not invalid_before and not has_symbols:
        return None
    fewest_valid = 1 if invalid_before else 2  # a single sign, such as «½», could be a word
    for font, convert in (("TCVN3 (ABC)", from_tcvn3), ("VNI", from_vni)):
        valid_after, invalid_after = count_accented_words(convert(text))
        is_improved = invalid_after == 0 or invalid_after < invalid_before
        if is_improved and valid_after >= max(fewest_valid, invalid_after):
            return f"gõ bằng phông chữ cũ {font}", CONVERT_FONT_HINT  # «typed in the old font»
    return None


def _misread(text: str) -> tuple[str, str] | None:
    """Recognise UTF-8 that was read as Windows-1252, such as «phÆ°á»ng»."""
    for page in ("cp1252", "latin-1"):
        try:
            decoded_text = text.encode(page).decode()
        except UnicodeError:
            continue
        vietnamese_words, _ = count_accented_words(decoded_text)
        if vietnamese_words:
            return both(
                "là UTF-8 đã mở nhầm bảng mã",
                "This is UTF-8 that was opened with another encoding.",
            ), SAVE_AS_UTF8_HINT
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
