"""Validate the TOML file of a regulation (an office's scoring and award rules).

The check reports every fault at once, adds advisory notes, and runs the file's worked cases:
examples with expected answers, which test the rules.
"""

from hashlib import sha256
from typing import Any, NamedTuple, get_origin

from pydantic import ValidationError

from ledger.kernel.values import viet
from ledger.regulation_files.coherence import check_coherence
from ledger.regulation_files.faults import (
    FaultList,
    RegulationFault,
    TooManyFaultsError,
    printable,
)
from ledger.regulation_files.toml_reader import ParsedToml, parse_toml
from ledger.regulation_files.value_types import add_validation_errors, keys_of, valid_part_of_table
from ledger.regulation_files.worked_cases import CaseOutcome, run_worked_case
from ledger.rulebook.laws import undated_laws
from ledger.rulebook.regulation import Regulation
from ledger.rulebook.validity import newer_law_warnings
from ledger.rulebook.working_days import verified_years
from ledger.text.damage import typed_text_damage
from ledger.text.decoding import decode
from ledger.text.unreadable import UnreadableFile

MAX_FILE_BYTES = 1_000_000
"""The largest file, in bytes."""
_MOST_ROWS = {"clauses": 2_000, "cases": 500}
_MOST_OTHER_ROWS = 50
_SAVE_AS_UTF8_ADVICE = (
    "hãy lưu lại với bảng mã UTF-8 (trong Notepad: «Lưu thành», chọn Encoding là UTF-8)"
)
_LISTS = frozenset(
    key for key, field in keys_of(Regulation).items() if get_origin(field.annotation) is tuple
) - {"ties", "tie_criteria"}


class CheckedRegulation(NamedTuple):
    """The result of a check. `rules` is None if a fault lies outside the worked cases.

    `text` is the file as far as it could be decoded. `notes` are advice, and do not block
    issuing. A worked case that fails is in both `cases` and `faults`.
    """

    text: str
    rules: Regulation | None
    faults: tuple[RegulationFault, ...]
    notes: tuple[str, ...] = ()
    cases: tuple[CaseOutcome, ...] = ()

    @property
    def is_sound(self) -> bool:
        """Whether it can be issued."""
        return self.rules is not None and not self.faults


def check(raw: bytes | str) -> CheckedRegulation:
    """Return everything that is wrong with a file, in the order of its lines.

    >>> print(check(b'id = "a b"').faults[-1])
    dòng 1 («id = "a b"»): mã «a b» không dùng được; chỉ dùng chữ không dấu, số và dấu gạch, tối đa 64 ký tự
    """  # noqa: E501 — one line of output
    raw = raw.encode(errors="surrogatepass") if isinstance(raw, str) else raw
    faults = FaultList()
    file = ParsedToml({}, {})
    rules, outcomes, stop_notice = None, [], []
    text = _decode_file(raw, faults)
    try:
        if text.strip():
            file = parse_toml(text.removeprefix("\ufeff"), _LISTS, faults)
            _cut_to_limits(file.tables, faults)
            tables = valid_part_of_table(Regulation, file.tables, (), faults)
            check_coherence(tables, faults)
            if not faults.faults and (says := typed_text_damage(text)):
                faults.add(f"ghi chú trong tệp {says}")
            if all(fault.path[:1] == ("cases",) for fault in faults.faults):
                rules = _build_regulation(file.tables, sha256(raw).hexdigest(), faults)
            for index, table in enumerate(tables.get("cases", ())):
                if table is not None and (outcome := run_worked_case(table, index, rules, faults)):
                    outcomes.append(outcome)
    except TooManyFaultsError:
        stop_notice = [
            RegulationFault("việc kiểm tra dừng ở đây; hãy sửa các chỗ trên rồi kiểm tra lại")
        ]
    quoted_faults = _with_lines(faults.faults, file, text) if faults.faults else []
    notes = _notes(rules) if rules else ()
    return CheckedRegulation(text, rules, (*quoted_faults, *stop_notice), notes, tuple(outcomes))


def _with_lines(
    faults: list[RegulationFault], file: ParsedToml, text: str
) -> list[RegulationFault]:
    """Return the faults in the file's order, each with the number and text of its line."""
    lines = dict(enumerate(text.removeprefix("\ufeff").split("\n"), start=1))
    located_faults = (
        fault._replace(line=fault.line or file.line_of(fault.path)) for fault in faults
    )
    return [
        fault._replace(stands=printable(lines.get(fault.line, "").strip(), 100))
        for fault in sorted(located_faults, key=lambda fault: fault.line)
    ]


def _decode_file(raw: bytes, faults: FaultList) -> str:
    """Return the text. Only UTF-8 is issued, but another encoding is read for its other faults."""
    if len(raw) > MAX_FILE_BYTES:
        faults.add("tệp lớn hơn 1 MB; hãy bớt lời văn của các điều khoản")
        return ""
    if raw.startswith((b"PK\x03\x04", b"%PDF", b"\xd0\xcf\x11\xe0")):
        faults.add("đây là tệp Word, Excel hoặc PDF; cần tệp quy định dạng chữ (.toml)")
        return ""
    try:
        text, old_page = decode(raw)
    except UnreadableFile as unreadable:
        advice = unreadable.accepts if "phông" in unreadable.says else _SAVE_AS_UTF8_ADVICE
        faults.add(f"dòng {unreadable.line}: {unreadable.says}; {advice}")
        return ""
    if not text.strip():
        faults.add("tệp trống; hãy bắt đầu từ một quy định mẫu")
    elif old_page or b"\x00" in raw:
        faults.add(
            f"tệp dùng bảng mã {'Windows-1258' if old_page else 'UTF-16'}; {_SAVE_AS_UTF8_ADVICE}"
        )
    else:
        return raw.decode()  # with its BOM, which the digest covers
    return text


def _cut_to_limits(tables: dict[str, Any], faults: FaultList) -> None:
    for name in _LISTS:
        rows = tables.get(name)
        most = _MOST_ROWS.get(name, _MOST_OTHER_ROWS)
        if isinstance(rows, list) and len(rows) > most:
            faults.add(f"bảng «{name}» có {len(rows)} mục; chấp nhận tối đa {most}", name)
            tables[name] = []


def _build_regulation(tables: dict[str, Any], digest: str, faults: FaultList) -> Regulation | None:
    """Build the regulation as a ledger would. If the model refuses, add faults and return None."""
    if faults.faults:
        tables = {**tables, "cases": ()}
    try:
        return Regulation(**tables, digest=digest)
    except ValidationError as invalid:
        add_validation_errors(invalid, (), faults)
        return None


def _notes(rules: Regulation) -> tuple[str, ...]:
    """Return what the writer should know, although the file can be issued."""
    notes = [*newer_law_warnings(rules), *undated_laws(rules)]
    scale = rules.scale
    if not scale.bonus_inside and scale.highest is None and scale.total != "CRITERIA":
        notes.append(
            f"Điểm thưởng nằm ngoài thang điểm, nhưng tổng vẫn bị chặn ở {viet(scale.total)} điểm. "
            "Nếu văn bản cho tổng vượt thang, hãy ghi tổng điểm cao nhất."
        )
    if any(lead.working_days for lead in rules.leads):
        last = max(verified_years())
        if rules.valid_to is None or rules.valid_to.year > last:
            notes.append(
                f"Ngày làm việc sau năm {last} chưa có lịch nghỉ chính thức trong chương trình: "
                "hạn tính theo ngày làm việc của các năm đó chỉ là dự tính."
            )
    if not rules.cases:
        notes.append(
            "Chưa tính thử. Vài trường hợp tính tay từ văn bản giúp phát hiện chỗ ghi nhầm."
        )
    notes.append(
        "Quy định đã ban hành không sửa, không xóa được: đừng nêu tên người ở đâu trong đó."
    )
    return tuple(notes)
