"""Signed notes: a text and its signature lines (https://c2sp.org/signed-note, "Format").

Parsing a note does not verify it; `open_note` does, for the keys that the caller trusts.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Self

from ledger.proofs.merkle.cosignature import (
    COSIGNATURE,
    cosignature_blob,
    cosigned_message,
    read_blob,
)
from ledger.proofs.merkle.keys import ID_BYTES, SignerKey, VerifierKey, check_name
from ledger.proofs.merkle.strict_parsing import (
    MalformedText,
    NoteError,
    at_line,
    base64_of,
    parse_base64,
    parse_lines,
    quote_excerpt,
)

MAX_SIGNATURES = 100
"""The most signature lines that are accepted; the format requires this limit to be at least 16."""

Sign = Callable[[bytes], bytes]
"""Returns the Ed25519 signature (64 bytes) of a message."""

Verify = Callable[[bytes, bytes, bytes], bool]
"""Says whether a signature is valid for an Ed25519 public key and a message; never raises."""

_DASH = "— "


@dataclass(frozen=True, slots=True)
class SignatureLine:
    """A signature line: the name and id of the key that claims to have signed, and the bytes."""

    name: str
    key_id: bytes
    blob: bytes

    @classmethod
    def parse(cls, line: str, place: str = "dòng chữ ký") -> Self:
        """Return the signature in a line (without its newline)."""
        name, space, base64_text = line.removeprefix(_DASH).partition(" ")
        if not line.startswith(_DASH) or not space:
            raise MalformedText(place, f"không phải dòng chữ ký: {quote_excerpt(line)}")
        check_name(name, place)
        data = parse_base64(base64_text, place)
        if len(data) <= ID_BYTES:
            raise MalformedText(place, "chữ ký quá ngắn")
        return cls(name, data[:ID_BYTES], data[ID_BYTES:])

    def text(self) -> str:
        """Return the line, with its newline."""
        return f"{_DASH}{self.name} {base64_of(self.key_id + self.blob)}\n"

    def claims_key(self, key: VerifierKey | SignerKey) -> bool:
        """Return whether this claims to be made with that key: same name and same id."""
        return (self.name, self.key_id) == (key.name, key.key_id)

    def cosigned_at(self) -> int:
        """Return the time in a cosignature, in POSIX seconds."""
        return read_blob(self.blob)[0]


@dataclass(frozen=True, slots=True)
class Note:
    """A text that ends in a newline, and its signatures."""

    text: str
    signatures: tuple[SignatureLine, ...] = ()

    @classmethod
    def parse(cls, data: bytes | str, first: int = 1) -> Self:
        """Return the note in a file; `first` is the number of its first line.

        `bytes()` returns `data` again. Raises MalformedText for no blank line, no signature, over
        `MAX_SIGNATURES`, or a malformed line.
        """
        lines = parse_lines(data, "ghi chú có chữ ký", first)
        if "" not in lines[1:]:
            raise MalformedText(at_line(first + len(lines)), "thiếu dòng trống trước chữ ký")
        blank = len(lines) - 1 - lines[::-1].index("")
        signature_lines = lines[blank + 1 :]
        if not signature_lines:
            raise MalformedText(at_line(first + blank + 1), "không có chữ ký nào")
        if len(signature_lines) > MAX_SIGNATURES:
            raise MalformedText(at_line(first + blank + 1), f"quá {MAX_SIGNATURES} chữ ký")
        signatures = (
            SignatureLine.parse(line, at_line(number))
            for number, line in enumerate(signature_lines, start=first + blank + 1)
        )
        return cls("".join(f"{line}\n" for line in lines[:blank]), tuple(signatures))

    def full_text(self) -> str:
        """Return the note as text: the signed text, a blank line, the signatures."""
        return f"{self.text}\n{''.join(line.text() for line in self.signatures)}"

    def bytes(self) -> bytes:
        """Return the note as it is stored in a file."""
        return self.full_text().encode()

    def with_signatures(self, *new_signatures: SignatureLine) -> Self:
        """Return the note with further signatures added at the end."""
        return type(self)(self.text, (*self.signatures, *new_signatures))


def sign(text: str, key: SignerKey, sign_fn: Sign, at: int | None = None) -> SignatureLine:
    """Sign a text. `at` (POSIX seconds) must be given for a cosigning key, and only for one.

    Raises NoteError if that is violated, and MalformedText if no note can contain this text.
    """
    parse_lines(text, "văn bản cần ký")
    if (at is None) == (key.algorithm == COSIGNATURE):
        raise NoteError(f"khóa {key.name}: chỉ chữ ký đồng ký mới mang thời điểm")
    if at is None:
        return SignatureLine(key.name, key.key_id, sign_fn(text.encode()))
    signature = sign_fn(cosigned_message(text, at))
    return SignatureLine(key.name, key.key_id, cosignature_blob(at, signature))


def is_signed_with(text: str, line: SignatureLine, key: VerifierKey, verify: Verify) -> bool:
    """Return whether a signature line is a valid signature of this text by that key."""
    if not line.claims_key(key):
        return False
    if key.algorithm == COSIGNATURE:
        timestamp, signature = read_blob(line.blob)
        return verify(key.public, cosigned_message(text, timestamp), signature)
    return verify(key.public, text.encode(), line.blob)


def open_note(note: Note, keys: Iterable[VerifierKey], verify: Verify) -> tuple[SignatureLine, ...]:
    """Return the signatures made by known keys, in the note's order; unknown ones are ignored.

    Raises NoteError if a known key's signature is invalid, one key signed twice, or no
    known key signed.
    """
    trusted_keys: dict[tuple[str, bytes], VerifierKey] = {}
    for key in keys:
        if trusted_keys.setdefault((key.name, key.key_id), key) != key:
            raise NoteError(f"hai khóa khác nhau cùng tên {key.name} và cùng mã {key.key_id.hex()}")
    valid_lines: dict[tuple[str, bytes], SignatureLine] = {}
    for number, line in enumerate(note.signatures, start=1):
        identity = line.name, line.key_id
        if identity not in trusted_keys:
            continue
        if identity in valid_lines:
            raise NoteError(f"chữ ký thứ {number}: khóa {line.name} đã ký ở trên")
        if not is_signed_with(note.text, line, trusted_keys[identity], verify):
            raise NoteError(f"chữ ký thứ {number}: sai đối với khóa {line.name}")
        valid_lines[identity] = line
    if not valid_lines:
        raise NoteError("không có chữ ký nào của khóa được tin cậy")
    return tuple(valid_lines.values())
