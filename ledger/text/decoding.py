"""Turn the bytes of a text file into text: Unicode, or Vietnamese in Windows-1258."""

from math import inf

from charset_normalizer import from_bytes

from ledger.kernel.bilingual import both
from ledger.text.damage import CONVERT_FONT_HINT, from_tcvn3, from_vni
from ledger.text.syllables import count_accented_words
from ledger.text.unreadable import UnreadableFile

UTF8 = both(
    "UTF-8 (trong Excel: «Lưu thành», kiểu «CSV UTF-8»)", "UTF-8 (in Excel, save as «CSV UTF-8»)"
)

_ENCODINGS = ["utf_8", "cp1258", "utf_16", "utf_16_le", "utf_16_be", "utf_32"]
_MOSTLY = 10
"""Windows-1258 is accepted if it gives at least this many valid words for each invalid one."""


def decode(raw: bytes) -> tuple[str, str | None]:
    """Return a file's text, and a remark if it is in the old code page Windows-1258.

    Raises UnreadableFile if it is not text, or its code page is not certain.
    """
    # No threshold: odd characters are reported later, with their cell.
    matches = from_bytes(raw, cp_isolation=_ENCODINGS, threshold=inf)
    # A short UTF-8 file with a few symbols can score better as UTF-16, which always has NULs.
    first = min(matches, key=lambda match: _ENCODINGS.index(match.encoding), default=None)
    match = matches.best() if 0 in raw else first
    if match is not None and match.encoding != "cp1258":
        return _require_no_nul(str(match).removeprefix("\ufeff")), None
    # Count the words with diacritics that can be Vietnamese, and those that cannot.
    good, bad = count_accented_words(text := str(match or ""))
    if good and bad * _MOSTLY <= good:
        return _require_no_nul(text), "tệp dùng bảng mã cũ Windows-1258, đã đọc đủ dấu"
    raise _unknown_encoding(raw)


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


def _unknown_encoding(raw: bytes) -> UnreadableFile:
    """Return the refusal of text that is neither Unicode nor Vietnamese in Windows-1258."""
    valid = raw[:-1].decode(errors="replace").partition("\ufffd")[0].encode()
    line, byte = valid.count(b"\n") + 1, raw[len(valid)]
    western_text = raw.decode("cp1252", "replace")
    for font, convert in (("TCVN3 (ABC)", from_tcvn3), ("VNI", from_vni)):
        good, bad = count_accented_words(convert(western_text))
        if good > bad * 2:
            return UnreadableFile(f"gõ bằng phông chữ cũ {font}", CONVERT_FONT_HINT, line)
    says = both(
        f"không phải UTF-8 (gặp byte 0x{byte:02X}), không rõ bảng mã",
        f"This is not UTF-8 (byte 0x{byte:02X}).",
    )
    return UnreadableFile(says, UTF8, line)
