"""Trust policies: which logs, which witnesses, and how many of them (C2SP tlog-policy).

https://c2sp.org/tlog-policy. The lines are `log`, `witness`, `group` and `quorum`. Names and
comments are arbitrary bytes and are preserved even if they are not UTF-8.

A key with an unsupported signature type, such as ML-DSA-44, is skipped; its witness counts as one
that never cosigns.
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Self

from ledger.proofs.merkle.checkpoint import Checkpoint
from ledger.proofs.merkle.cosignature import COSIGNATURE
from ledger.proofs.merkle.keys import ED25519, VerifierKey, describe_unsupported_key
from ledger.proofs.merkle.note import Note, SignatureLine, Verify, open_note
from ledger.proofs.merkle.strict_parsing import (
    MAX_TEXT_BYTES,
    MalformedText,
    NoteError,
    at_line,
    parse_decimal,
    quote_excerpt,
)

NO_QUORUM = "none"
"""The quorum that needs no witness."""

_FORBIDDEN_CHARACTER = re.compile(r"[^\t\x20-\x7e\x80-\U0010ffff]")
_SPACE = re.compile(r"[ \t]+")


@dataclass(frozen=True, slots=True)
class Group:
    """A threshold: so many of these witnesses or groups must cosign."""

    threshold: int
    members: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class AcceptedCheckpoint:
    """A checkpoint that a policy accepts, and its cosigners."""

    checkpoint: Checkpoint
    log: SignatureLine
    cosigning_times: Mapping[str, int]
    """When each witness, by its name in the policy, cosigned it, in POSIX seconds."""


@dataclass(frozen=True, slots=True)
class Policy:
    """The logs and witnesses that somebody trusts."""

    logs: tuple[VerifierKey, ...]
    witnesses: Mapping[str, VerifierKey]
    groups: Mapping[str, Group]
    quorum: str
    urls: Mapping[str, str] = field(default_factory=dict)
    """Addresses, by a witness's name in the policy or by the text of a log's verifier key."""
    comments: tuple[tuple[int, str], ...] = ()
    """Comment lines by line number, from the # on; other programs ignore them."""
    skipped: Mapping[int, str] = field(default_factory=dict)
    """The unsupported keys, by line number."""

    @classmethod
    def parse(cls, data: bytes | str) -> Self:
        """Parse a policy file. Raises MalformedText for anything that tlog-policy forbids."""
        attributes = vars(_PolicyParser.of(data))
        return cls(**{name: attributes[name] for name in cls.__slots__})

    def warnings(self) -> tuple[str, ...]:
        """Return a Vietnamese warning for each skipped key, and for an unreachable quorum."""
        lines = [
            f"chính sách nhân chứng, {at_line(number)}: bỏ qua khóa {key}, vì chương trình này "
            "chưa kiểm được loại chữ ký đó; bên giữ khóa được tính là vắng mặt"
            for number, key in self.skipped.items()
        ]
        if not self.satisfied_by(self.witnesses):
            lines.append(
                "chính sách nhân chứng: các nhân chứng còn lại không đủ cho "
                f"{printable(self.quorum)}, nên không điểm kiểm nào được công nhận; hãy thêm nhân "
                "chứng có khóa Ed25519 hoặc sửa dòng quorum"
            )
        return tuple(lines)

    def satisfied_by(self, cosigners: Collection[str]) -> bool:
        """Return whether these witnesses (by their names in the policy) form a quorum."""
        return self.quorum == NO_QUORUM or self._is_satisfied(self.quorum, frozenset(cosigners))

    def _is_satisfied(self, name: str, cosigners: frozenset[str]) -> bool:
        """Return whether a witness or group is satisfied by the witnesses that have cosigned."""
        group = self.groups.get(name)
        if group is None:
            return name in cosigners
        return (
            sum(self._is_satisfied(member, cosigners) for member in group.members)
            >= group.threshold
        )

    def open(self, note: Note, verify: Verify) -> AcceptedCheckpoint:
        """Return the checkpoint in a note that a listed log signed and a quorum cosigned.

        Raises NoteError if no listed log with that origin signed it, a known key's signature is
        invalid, or the quorum is not reached.
        """
        checkpoint = Checkpoint.parse(note.text)
        logs = [key for key in self.logs if key.name == checkpoint.origin]
        if not logs:
            raise NoteError(f"chính sách không có nhật ký {quote_excerpt(checkpoint.origin)}")
        valid_lines = open_note(note, [*logs, *self.witnesses.values()], verify)
        log = next((line for line in valid_lines if any(map(line.claims_key, logs))), None)
        if log is None:
            raise NoteError(f"nhật ký {checkpoint.origin} không ký điểm kiểm này")
        cosigning_times = {
            name: line.cosigned_at()
            for name, key in self.witnesses.items()
            for line in valid_lines
            if line.claims_key(key)
        }
        if not self.satisfied_by(cosigning_times):
            cosigners = ", ".join(map(printable, cosigning_times)) or "không ai"
            raise NoteError(
                f"chưa đủ nhân chứng theo {printable(self.quorum)}: {cosigners} đồng ký"
            )
        return AcceptedCheckpoint(checkpoint, log, cosigning_times)


class _PolicyParser:
    """The part of a policy that has been parsed so far, with the attributes of `Policy`."""

    def __init__(self) -> None:
        self.logs: tuple[VerifierKey, ...] = ()
        self.witnesses: dict[str, VerifierKey] = {}
        self.groups: dict[str, Group] = {}
        self.quorum = ""
        self.urls: dict[str, str] = {}
        self.comments: tuple[tuple[int, str], ...] = ()
        self.skipped: dict[int, str] = {}
        self._skipped_witnesses: set[str] = set()

    @classmethod
    def of(cls, data: bytes | str) -> Self:
        """Parse all lines."""
        if len(data) > MAX_TEXT_BYTES:
            raise MalformedText("chính sách", f"dài quá {MAX_TEXT_BYTES} byte")
        text = data if isinstance(data, str) else data.decode("utf-8", "surrogateescape")
        *lines, rest = text.split("\n")
        if rest:
            raise MalformedText(at_line(len(lines) + 1), "bị cắt: không có dấu xuống dòng ở cuối")
        reading = cls()
        for number, line in enumerate(lines, start=1):
            if match := _FORBIDDEN_CHARACTER.search(line):
                raise MalformedText(at_line(number), f"ký tự không hợp lệ U+{ord(match[0]):04X}")
            reading.parse_line(line.strip(" \t"), number)
        if not reading.quorum:
            raise MalformedText("chính sách", "thiếu dòng quorum")
        return reading

    def parse_line(self, line: str, number: int) -> None:
        """Parse one line."""
        place = at_line(number)
        match _SPACE.split(line):
            case [""]:
                pass
            case [first, *_] if first.startswith("#"):
                self.comments += ((number, line),)
            case ["log", vkey, *url] if len(url) <= 1:
                if not self._skips(vkey, number):
                    self._log(vkey, url, place)
            case ["witness", name, vkey, *url] if len(url) <= 1:
                self._require_unused(name, place)
                if self._skips(vkey, number):
                    self._skipped_witnesses.add(name)
                else:
                    self._witness(name, vkey, url, place)
            case ["group", name, needed, *members] if members:
                self._group(name, needed, members, place)
            case ["quorum", name]:
                self._quorum(name, place)
            case _:
                raise MalformedText(place, f"không phải dòng chính sách: {printable(line)}")

    def _skips(self, vkey: str, number: int) -> bool:
        """Return whether a key is unsupported, and record that it is skipped."""
        key = describe_unsupported_key(vkey, at_line(number))
        if key is not None:
            self.skipped[number] = key
        return key is not None

    def _log(self, vkey: str, url: list[str], place: str) -> None:
        key = _key(vkey, ED25519, place)
        if any(key.public == other.public for other in self.logs):
            raise MalformedText(place, f"khóa của nhật ký {key.name} đã có ở trên")
        self.logs += (key,)
        if url:
            self.urls[key.text()] = url[0]

    def _witness(self, name: str, vkey: str, url: list[str], place: str) -> None:
        key = _key(vkey, COSIGNATURE, place)
        if any(key.public == other.public for other in self.witnesses.values()):
            raise MalformedText(place, f"khóa của nhân chứng {key.name} đã có ở trên")
        self.witnesses[name] = key
        if url:
            self.urls[name] = url[0]

    def _group(self, name: str, threshold_text: str, members: list[str], place: str) -> None:
        self._require_unused(name, place)
        grouped_names = {member for group in self.groups.values() for member in group.members}
        for member in members:
            self._require_defined(member, place)
            if member in grouped_names:
                raise MalformedText(place, f"{printable(member)} đã thuộc một nhóm")
            grouped_names.add(member)
        match threshold_text:
            case "all":
                threshold = len(members)
            case "any":
                threshold = 1
            case _:
                threshold = parse_decimal(threshold_text, place, len(members))
        if threshold == 0:
            raise MalformedText(place, "một nhóm cần ít nhất một thành viên đồng ký")
        self.groups[name] = Group(threshold, tuple(members))

    def _quorum(self, name: str, place: str) -> None:
        if self.quorum:
            raise MalformedText(place, "đã có dòng quorum ở trên")
        if name != NO_QUORUM:
            self._require_defined(name, place)
        self.quorum = name

    def _names(self) -> set[str]:
        """Return the names of all witnesses and groups defined so far."""
        return {*self.witnesses, *self.groups, *self._skipped_witnesses}

    def _require_unused(self, name: str, place: str) -> None:
        """Refuse a name that is already defined or reserved."""
        if name == NO_QUORUM or name in self._names():
            raise MalformedText(place, f"tên đã được dùng: {printable(name)}")

    def _require_defined(self, name: str, place: str) -> None:
        """Refuse a name that no earlier line defines."""
        if name not in self._names():
            raise MalformedText(place, f"chưa có nhân chứng hay nhóm {printable(name)} ở trên")


def _key(vkey: str, algorithm: int, place: str) -> VerifierKey:
    """Return a key of the type that its line requires."""
    key = VerifierKey.parse(vkey, place)
    if key.algorithm != algorithm:
        raise MalformedText(place, f"khóa {key.name} có loại 0x{key.algorithm:02x}")
    return key


def printable(name: str) -> str:
    """Return a name for display: invalid UTF-8 is replaced, and it is cut to 100 characters."""
    return name.encode("utf-8", "surrogateescape").decode("utf-8", "replace")[:100]
