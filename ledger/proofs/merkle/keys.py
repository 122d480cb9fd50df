"""Keys of signed notes as one line of text: C2SP signed-note, "Verifier keys".

https://c2sp.org/signed-note. The private key's format is that of Go's golang.org/x/mod/sumdb/note,
with the 32-byte Ed25519 seed after the type byte. Two Ed25519 types are supported: a note's own
signature (0x01) and a timestamped cosignature (0x04).
"""

import re
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Self

from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.strict_parsing import (
    MalformedText,
    NoteError,
    base64_of,
    parse_base64,
    quote_excerpt,
)

ED25519 = 0x01
"""The signature type of a plain Ed25519 signature over a note's text."""

ID_BYTES = 4
"""The length of a key id."""

_KEY_BYTES = 32
_FORBIDDEN_IN_NAME = re.compile(r"[+\x00-\x1f\x7f\ud800-\udfff]")
_PRIVATE = "PRIVATE+KEY+"
_ALGORITHMS = (ED25519, COSIGNATURE)
_ML_DSA_44 = 0x06
_ML_DSA_44_BYTES = 1312


def key_id(name: str, algorithm: int, public: bytes) -> bytes:
    """Return the 4 bytes that identify a key together with its name."""
    return sha256(name.encode() + b"\n" + bytes([algorithm]) + public).digest()[:ID_BYTES]


def check_name(name: str, place: str) -> None:
    """Refuse a key name that is empty, not UTF-8, or has spaces, plus or control characters."""
    if not name or _FORBIDDEN_IN_NAME.search(name) or any(map(str.isspace, name)):
        raise MalformedText(place, f"tên khóa không hợp lệ: {quote_excerpt(name)}")


@dataclass(frozen=True, slots=True)
class VerifierKey:
    """A public key with its name (vkey), as verifiers get it."""

    name: str
    key_id: bytes
    algorithm: int
    public: bytes

    @classmethod
    def of(cls, name: str, algorithm: int, public: bytes) -> Self:
        """Return the verifier key of a name and a 32-byte public key."""
        return cls(name, key_id(name, algorithm, public), algorithm, public)

    @classmethod
    def parse(cls, text: str, place: str = "khóa công khai") -> Self:
        """Parse a key line. Raises MalformedText if it is invalid or has a wrong key id."""
        name, claimed_id, algorithm, public = _parse_key_line(text, place)
        if key_id(name, algorithm, public) != claimed_id:
            raise MalformedText(place, f"mã khóa {claimed_id.hex()} không phải của khóa này")
        return cls(name, claimed_id, algorithm, public)

    def text(self) -> str:
        """Return the key as one line, without a newline."""
        return _key_line(self.name, self.key_id, self.algorithm, self.public)


@dataclass(frozen=True, slots=True)
class SignerKey:
    """A private key with its name; only `text` reveals its seed."""

    name: str
    key_id: bytes
    algorithm: int
    seed: bytes = field(repr=False)

    @classmethod
    def of(cls, name: str, algorithm: int, seed: bytes, public: bytes) -> Self:
        """Return the signer key of a name, a 32-byte seed, and the matching public key."""
        return cls(name, key_id(name, algorithm, public), algorithm, seed)

    @classmethod
    def parse(cls, text: str, place: str = "khóa bí mật") -> Self:
        """Return the key in a line; `verifier` checks whether its id is the right one.

        Error messages never quote the line.
        """
        if not text.startswith(_PRIVATE):
            raise MalformedText(place, f"không bắt đầu bằng {_PRIVATE}")
        try:
            return cls(*_parse_key_line(text.removeprefix(_PRIVATE), place))
        except MalformedText:
            raise MalformedText(place, "không phải một dòng khóa ký hợp lệ") from None

    def text(self) -> str:
        """Return the key as one line, without a newline: a secret."""
        return _PRIVATE + _key_line(self.name, self.key_id, self.algorithm, self.seed)

    def verifier(self, public: bytes) -> VerifierKey:
        """Return the public key. Raises NoteError if the id does not match name and key."""
        verifier_key = VerifierKey.of(self.name, self.algorithm, public)
        if verifier_key.key_id != self.key_id:
            raise NoteError(f"khóa bí mật của {self.name}: mã khóa không phải của khóa này")
        return verifier_key


def describe_unsupported_key(text: str, place: str = "khóa công khai") -> str | None:
    """Return a description of a well-formed key whose signature type is not supported here.

    Return None if its type is supported or the text is not a key. Raises MalformedText for
    an ML-DSA-44 key with a wrong length or id.
    """
    try:
        name, claimed_id, data = _split_key_line(text, place)
    except MalformedText:
        return None
    if not data[1:] or data[0] in _ALGORITHMS:
        return None
    if data[0] != _ML_DSA_44:
        return f"{name} (loại chữ ký 0x{data[0]:02x})"
    if len(data) != 1 + _ML_DSA_44_BYTES:
        raise MalformedText(place, f"khóa có {len(data) - 1} byte, phải là {_ML_DSA_44_BYTES}")
    if key_id(name, data[0], data[1:]) != claimed_id:
        raise MalformedText(place, f"mã khóa {claimed_id.hex()} không phải của khóa này")
    return f"{name} (ML-DSA-44)"


def _parse_key_line(text: str, place: str) -> tuple[str, bytes, int, bytes]:
    """Return name, id, signature type and key material of a line `name+id+base64`."""
    name, claimed_id, data = _split_key_line(text, place)
    if not data or data[0] not in _ALGORITHMS:
        raise MalformedText(place, f"loại chữ ký chưa được hỗ trợ: 0x{data[:1].hex() or '--'}")
    if len(data) != 1 + _KEY_BYTES:
        raise MalformedText(place, f"khóa có {len(data) - 1} byte, phải là {_KEY_BYTES}")
    return name, claimed_id, data[0], data[1:]


def _split_key_line(text: str, place: str) -> tuple[str, bytes, bytes]:
    """Return name, id, and the signature type with the key material."""
    name, _, rest = text.partition("+")
    id_text, _, material = rest.partition("+")
    check_name(name, place)
    id_ascii = id_text.encode("ascii", "replace")
    if len(id_text) != 2 * ID_BYTES or id_ascii.strip(b"0123456789abcdef"):
        raise MalformedText(place, f"mã khóa phải là 8 chữ số hex thường: {quote_excerpt(id_text)}")
    return name, bytes.fromhex(id_text), parse_base64(material, place)


def _key_line(name: str, id_bytes: bytes, algorithm: int, material: bytes) -> str:
    """Return `name+id+base64`."""
    return f"{name}+{id_bytes.hex()}+{base64_of(bytes([algorithm]) + material)}"
