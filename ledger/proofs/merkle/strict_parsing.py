"""Strict parsing of small texts: every number and hash has exactly one valid form.

If one proof could be written in two ways, programs could disagree about which is valid. So a text
is accepted only if it equals what this program would write.
"""

import base64
import re

MAX_NUMBER = 2**63 - 1
"""The largest size, index or time (seconds) that any text may contain (63 bits)."""

MAX_TEXT_BYTES = 1_000_000
"""The longest text that is accepted, in bytes; real ones have a few thousand."""

HASH_BYTES = 32
"""The length of a SHA-256 hash."""

MAX_PROOF_HASHES = 63
"""The most hashes in a proof: a tree with a 63-bit size is not higher (C2SP tlog-witness)."""

_DECIMAL = re.compile(r"0|[1-9][0-9]{0,18}")
_CONTROL = re.compile(r"[\x00-\x09\x0b-\x1f]")


class MerkleError(ValueError):
    """Something in a transparency log is invalid or not trusted; the message says what."""


class MalformedText(MerkleError):
    """A text or file does not follow its format; `place` says where, in Vietnamese."""

    def __init__(self, place: str, reason: str) -> None:
        super().__init__(f"{place}: {reason}")
        self.place = place
        self.reason = reason


class NoteError(MerkleError):
    """A note is well-formed but not trusted: wrong key, signature or quorum."""


class ProofError(MerkleError):
    """A proof does not prove its claim, or is impossible for these sizes."""


def at_line(number: int) -> str:
    """Return the name of a line in error messages, counted from 1."""
    return f"dòng {number}"


def parse_lines(data: bytes | str, subject: str, first: int = 1) -> list[str]:
    """Return the lines of a text without their newlines; the last one must end in a newline too.

    `first` is the number of its first line in the file that people see. Raises
    MalformedText if the text is not UTF-8, too long or empty, or has an incomplete last
    line or a control character (including carriage return).
    """
    if len(data) > MAX_TEXT_BYTES:
        raise MalformedText(subject, f"dài quá {MAX_TEXT_BYTES} byte")
    raw_bytes = data if isinstance(data, bytes) else data.encode("utf-8", "surrogatepass")
    try:
        text = raw_bytes.decode("utf-8")
    except UnicodeDecodeError as error:
        line = raw_bytes.count(b"\n", 0, error.start) + first
        raise MalformedText(at_line(line), "không phải UTF-8") from None
    if match := _CONTROL.search(text):
        line = text.count("\n", 0, match.start()) + first
        character_name = "kết thúc dòng bằng CR" if match[0] == "\r" else f"U+{ord(match[0]):04X}"
        raise MalformedText(at_line(line), f"có ký tự điều khiển ({character_name})")
    if not text:
        raise MalformedText(subject, "trống")
    lines = text.split("\n")
    if lines.pop():
        raise MalformedText(at_line(len(lines) + first), "bị cắt: không có dấu xuống dòng ở cuối")
    return lines


def parse_decimal(text: str, place: str, most: int = MAX_NUMBER) -> int:
    """Return a decimal number without sign, spaces or leading zeros, at most `most`."""
    if not _DECIMAL.fullmatch(text):
        raise MalformedText(place, f"không phải số nguyên viết chuẩn: {quote_excerpt(text)}")
    number = int(text)
    if number > most:
        raise MalformedText(place, f"số quá lớn: {number}")
    return number


def parse_base64(text: str, place: str, length: int | None = None) -> bytes:
    """Return the bytes in standard base64 (RFC 4648, section 4), in its only canonical form.

    Raises MalformedText for another alphabet, missing padding, leftover bits, spaces, or a
    size other than `length` if that is given.
    """
    try:
        data = base64.b64decode(text, validate=True)
    except ValueError:
        raise MalformedText(place, f"base64 sai: {quote_excerpt(text)}") from None
    if base64_of(data) != text:
        raise MalformedText(place, f"base64 không ở dạng chuẩn: {quote_excerpt(text)}")
    if length is not None and len(data) != length:
        raise MalformedText(place, f"có {len(data)} byte, phải là {length}")
    return data


def parse_hashes(lines: list[str], first: int) -> tuple[bytes, ...]:
    """Return the hashes of a proof, one per line; `first` is the number of the first line."""
    if len(lines) > MAX_PROOF_HASHES:
        raise MalformedText(
            at_line(first + MAX_PROOF_HASHES), f"quá {MAX_PROOF_HASHES} giá trị băm"
        )
    return tuple(parse_base64(line, at_line(first + i), HASH_BYTES) for i, line in enumerate(lines))


def base64_of(data: bytes) -> str:
    """Return standard base64 with padding (RFC 4648, section 4)."""
    return base64.b64encode(data).decode("ascii")


def quote_excerpt(text: str) -> str:
    """Return the beginning of a text, quoted so that error messages can show it."""
    return repr(text if len(text) <= 40 else text[:40] + "…")  # noqa: PLR2004 - a glance
