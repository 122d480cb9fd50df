"""A verifier's findings and its exit code.

0 valid, 1 tampered, 2 undecided, 3 not trusted, 4 fork or rollback, 5 valid with lawful erasures.
If there are several, the most serious one counts: 4 > 1 > 3 > 2 > 5 > 0.
"""

import json
from dataclasses import dataclass, field
from typing import Any

SOUND, TAMPERED, UNDECIDED, UNTRUSTED, FORKED, ERASED = range(6)

GRAVEST_FIRST = (FORKED, TAMPERED, UNTRUSTED, UNDECIDED, ERASED, SOUND)

VERDICTS = {
    SOUND: "ĐÚNG: mọi phần đã trình đều được chứng thực",
    TAMPERED: "ĐÃ BỊ SỬA: có phần trái với nhật ký đã ký",
    UNDECIDED: "KHÔNG KẾT LUẬN ĐƯỢC: có phần không đọc được hoặc còn thiếu",
    UNTRUSTED: "KHÔNG ĐÁNG TIN: chữ ký hoặc nhân chứng không đủ theo chính sách",
    FORKED: "NHẬT KÝ RẼ NHÁNH HOẶC LÙI LẠI: có hai điểm kiểm đã ký mâu thuẫn nhau",
    ERASED: "ĐÚNG, có phần đã xóa theo quyết định được ghi trong sổ",
}


MAX_MESSAGE_LENGTH = 2_000
"""The longest message of a finding, in characters."""


@dataclass(frozen=True)
class BundleFinding:
    """A finding: its code, its place, and a message in Vietnamese. Code 0 is a remark.

    `notes` are signed notes that prove it; the reader should keep them.
    """

    code: int
    where: str
    says: str
    notes: tuple[str, ...] = ()

    def line(self) -> str:
        """Return it for people: one line, with its notes indented below."""
        mark = "·" if self.code == SOUND else str(self.code)
        note_lines = [f"    {line}".rstrip() for note in self.notes for line in note.split("\n")]
        return "\n".join([f"{mark} {self.where}: {self.says}", *note_lines])


def _plain(text: str) -> str:
    """Cut text to `MAX_MESSAGE_LENGTH`, and replace invisible and control characters."""
    return "".join(
        character if character.isprintable() else "\N{REPLACEMENT CHARACTER}"
        for character in text[:MAX_MESSAGE_LENGTH]
    )


@dataclass
class BundleFindings:
    """All findings, in the order of the checks."""

    found: list[BundleFinding] = field(default_factory=list)
    checked: list[tuple[int, list[Any]]] = field(default_factory=list, repr=False, compare=False)
    """For each bundle the position of its making, and its events; proven only if `code` says so."""

    def add(self, code: int, where: str, says: object, *notes: str) -> None:
        """Add a finding. Text from a bundle cannot end the line or change the writing direction."""
        self.found.append(BundleFinding(code, _plain(where), _plain(str(says)), notes))

    def remark(self, where: str, says: str) -> None:
        """Add a remark, which is not an error."""
        self.add(SOUND, where, says)

    @property
    def code(self) -> int:
        """Return the most serious code; 0 if there are no findings."""
        codes = {finding.code for finding in self.found}
        return next((code for code in GRAVEST_FIRST if code in codes), SOUND)

    def text(self) -> str:
        """Return a line for each finding, and the verdict."""
        lines = [finding.line() for finding in self.found]
        return "\n".join([*lines, f"KẾT LUẬN {self.code}: {VERDICTS[self.code]}", ""])

    def as_json(self, **more: object) -> str:
        """Return the findings and the verdict as one JSON object, with any further members."""
        report = {
            "code": self.code,
            "verdict": VERDICTS[self.code],
            "findings": [vars(finding) for finding in self.found],
        }
        return json.dumps(report | more, ensure_ascii=False, indent=1) + "\n"
