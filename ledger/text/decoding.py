"""Turn the bytes of a text file into text: Unicode, or Vietnamese in Windows-1258."""

import codecs
from contextlib import suppress

from ledger.kernel.bilingual import both
from ledger.text.damage import CONVERT_FONT_HINT, from_tcvn3, from_vni
from ledger.text.syllables import count_accented_words
from ledger.text.unreadable import UnreadableFile

UTF8 = both(
    "UTF-8 (trong Excel: «Lưu thành», kiểu «CSV UTF-8»)", "UTF-8 (in Excel, save as «CSV UTF-8»)"
)

_BYTE_ORDER_MARKS = {
    "UTF-32": (codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE),  # first: one begins like that of UTF-16
    "UTF-16": (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE),
    "UTF-8": (codecs.BOM_UTF8,),
}
_FONT_SAMPLE = 100_000
"""So many bytes on each side of a bad one are searched for an old font."""
_MOSTLY = 10
"""Windows-1258 is accepted if it gives at least this many valid words for each invalid one."""


def decode(raw: bytes) -> tuple[str, str | None]:
    """Return a file's text, and a remark if it is in the old code page Windows-1258.

    A file is UTF-8 unless its byte order mark says otherwise. Raises UnreadableFile if it is not
    text, or its code page is not certain.
    """
    marked_encoding = next(
        (name for name, mark in _BYTE_ORDER_MARKS.items() if raw.startswith(mark)), None
    )
    encoding = marked_encoding or "UTF-8"
    try:
        return _require_no_nul(raw.decode(encoding).removeprefix("\ufeff")), None
    except UnicodeDecodeError as error:
        refusal = _bad_byte_error(raw, encoding, error.start)
    if not marked_encoding:
        with suppress(UnicodeDecodeError):
            # Count the words with diacritics that can be Vietnamese, and those that cannot.
            good, bad = count_accented_words(text := raw.decode("cp1258"))
            if good and bad * _MOSTLY <= good:
                return _require_no_nul(text), "tệp dùng bảng mã cũ Windows-1258, đã đọc đủ dấu"
    raise refusal


def _require_no_nul(text: str) -> str:
    if "\x00" in text:
        line = text[: text.index("\x00")].count("\n") + 1
        raise UnreadableFile(
            both(
                "có ký tự U+0000; tệp không phải văn bản",
                "This is no text file: it has the character U+0000.",
            ),
            UTF8,
            line,
        )
    return text


def _bad_byte_error(raw: bytes, encoding: str, offset: int) -> UnreadableFile:
    """Return the refusal of a file whose byte at `offset` is the first that `encoding` rejects."""
    before = raw[:offset].decode(encoding)
    line = before.count("\n") + before.count("\r") - before.count("\r\n") + 1
    sample = raw[max(offset - _FONT_SAMPLE, 0) : offset + _FONT_SAMPLE]
    western_text = sample.decode("cp1252", "replace")
    for font, convert in (("TCVN3 (ABC)", from_tcvn3), ("VNI", from_vni)):
        good, bad = count_accented_words(convert(western_text))
        if good > bad * 2 and 0 not in sample:  # UTF-16 has NULs, and no old font
            return UnreadableFile(f"gõ bằng phông chữ cũ {font}", CONVERT_FONT_HINT, line)
    says = both(
        f"không phải {encoding} (gặp byte 0x{raw[offset]:02X}), không rõ bảng mã",
        f"This is not {encoding} (byte 0x{raw[offset]:02X}).",
    )
    return UnreadableFile(says, UTF8, line)
