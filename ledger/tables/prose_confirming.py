"""Let a person say what each name in a doubtful list gets (xác nhận danh sách), once per document.

Names are numbered, and what they may get has letters: the answer `1a,2d` gives the first name the
first award, and the second name the fourth. `0` records no row. A name that the ledger lacks is
edited by an answer of its own. Only a plain list of new units has preset ticks, which `co` accepts.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256
from typing import NamedTuple

from ledger.rulebook.regulation import AWARDS, PARTY_LEVELS
from ledger.tables.answers import Answers
from ledger.tables.candidates import YES
from ledger.tables.faults import FileFault
from ledger.tables.prose import abridged
from ledger.tables.prose_check import OfferedName, ProseCheck, check_prose
from ledger.tables.questions import NAMES, TICKS, FileQuestion, NameChoice, RowConfirmation, RowTick
from ledger.tables.sheets import Listed, Prose, Sheet, SheetRow, Sheets, letters

_ASKS = "Văn bản ghi gì cho từng đơn vị?"
_NEW_UNITS = "có đơn vị mới; hãy xem đã đủ và đúng tên chưa"
_BLANK = "tên khác, nếu còn thiếu"


class _Option(NamedTuple):
    """What a name may get: its words for a person, and the cells after the name in its row."""

    says: str
    cells: tuple[str, ...]


def is_of_one_unit(sheet: Sheet, units: Mapping[str, str]) -> bool:
    """Tell whether a letter's one row is beyond doubt, or it has no row and names no two units."""
    prose, listed = sheet.marks.prose, sheet.marks.listed
    check = check_prose(prose, listed, units) if prose and listed else ProseCheck()
    has_row = any(one.row for one in check.names)
    return not check.doubts if has_row else len({one.name for one in check.names}) <= 1


def confirmed(
    sheets: Sheets, answers: Answers, units: Mapping[str, str], awards: Mapping[str, str] = AWARDS
) -> tuple[Sheets, list[FileFault]]:
    """Return the sheets with the chosen rows, and the question if it is still open.

    `units` and `awards` have the ledger's names by code.
    """
    kept, faults = [], list[FileFault]()
    for sheet in sheets.sheets:
        prose, listed = sheet.marks.prose, sheet.marks.listed
        check = check_prose(prose, listed, units) if prose and listed else ProseCheck()
        has_new_units = listed == "units" and not all(one.is_known for one in check.names)
        if not (prose and listed and (check.doubts or has_new_units)):
            kept.append(sheet)
            continue
        choice = _Choice(sheet, prose, listed, check, answers, awards)
        if answers.preview:
            answers.preview.confirmations[choice.key] = choice.confirmation()
        if choice.is_open:
            faults.append(_question(sheets.file, choice.confirmation()))
        kept.append(choice.sheet())
    return replace(sheets, sheets=tuple(kept)), faults


class _Choice:
    """The names of one document, what each may get, and what a person has chosen so far."""

    def __init__(
        self,
        sheet: Sheet,
        prose: Prose,
        listed: Listed,
        check: ProseCheck,
        answers: Answers,
        awards: Mapping[str, str],
    ) -> None:
        self._sheet, self._prose, self._check = sheet, prose, check
        self._chosen = dict(answers.chosen)
        self._lines = dict(zip(prose.rows[::-1], sheet.rows[::-1], strict=False))
        stated = dict.fromkeys(value for own in check.values.values() for value in own)
        clause = next((one.clause for one in check.names), "")
        blank = OfferedName("", is_known=False, row=None, paragraph=-1, clause=clause, values=())
        blanks = [blank._replace(values=[value]) for value in stated]
        self._names = [*check.names, *blanks]
        self._options = [
            {
                f"{number}{letters(at).lower()}": option
                for at, option in enumerate(self._options_of(one, listed, awards))
            }
            for number, one in enumerate(self._names, 1)
        ]
        offered = [one.name for one in self._names], self._options
        self._digest = sha256(repr(offered).encode()).hexdigest()[:6]
        self.key = TICKS + self._digest
        self._preset = [
            code
            for one, options in zip(self._names, self._options, strict=True)
            for code, option in options.items()
            if not check.doubts and one.row and option.cells == self._cells_as_read(one)
        ]
        answer = self._chosen.get(self.key, YES)
        given = {code.strip().lower() for code in answer.split(",")}
        is_answer = given <= {"0"}.union(*self._options)
        self._ticked = given if is_answer else {*self._preset}
        self.is_open = not (is_answer or (answer == YES and self._preset))

    def _cells_as_read(self, one: OfferedName) -> tuple[str, ...]:
        """Return the cells after the name in the row that was read, if any was."""
        return tuple(map(str, (self._lines[one.row].cells or ())[2:])) if one.row else ()

    def _options_of(
        self, one: OfferedName, listed: Listed, awards: Mapping[str, str]
    ) -> list[_Option]:
        others = self._prose.other_cells
        if listed == "units":
            return [
                _Option(f"{cluster}: {lead.lower() or 'thành viên'}", (cluster, lead))
                for cluster in one.values
                for lead in ("", "Trưởng", "Phó")
            ]
        if listed in {"awards", "proposals"}:
            clause = self._cells_as_read(one)[-1:] or (abridged(one.clause),)
            return [_Option(award, (award, *others, *clause)) for award in awards.values()]
        values = PARTY_LEVELS.values() if listed == "ratings" else ("Phê bình", "Nhắc nhở")
        return [_Option(value, (value, *others)) for value in values]

    def _choices(self) -> Iterator[tuple[OfferedName, NameChoice]]:
        for number, (one, options) in enumerate(zip(self._names, self._options, strict=True), 1):
            key = "" if one.is_known else f"{NAMES}{self._digest}-{number}"
            ticks = [RowTick(code, o.says, code in self._ticked) for code, o in options.items()]
            yield one, NameChoice(number, self._chosen.get(key, one.name), one.name, key, ticks)

    def confirmation(self) -> RowConfirmation:
        """Return the text from its first list or name to its last, and then the blank names."""
        names = defaultdict[int, list[NameChoice]](list)
        for one, choice in self._choices():
            names[one.paragraph].append(choice)
        blanks = names.pop(-1, [])
        telling = [*names, *(at for at, values in self._check.values.items() if values)]
        shown = range(min(telling, default=0), max(telling, default=0) + 1)
        text = [(text, names[at]) for at, text in self._prose.paragraphs.items() if at in shown]
        doubts, preset = self._check.doubts or [_NEW_UNITS], ",".join(self._preset)
        return RowConfirmation(self.key, _ASKS, doubts, preset, [*text, ("", blanks)])

    def sheet(self) -> Sheet:
        """Return the sheet with a row for each tick. Corrections refer to the rows' numbers."""
        sheet, mistaken = self._sheet, self._check.mistaken
        text = sheet.rows[: len(sheet.rows) - len(self._prose.rows)]
        rows = [line for row, line in self._lines.items() if row.is_person and row not in mistaken]
        spare = sheet.rows[-1].number
        for (one, choice), options in zip(self._choices(), self._options, strict=True):
            own = self._lines[one.row].number if one.row else None
            for tick in choice.ticks:
                spare += 1
                if tick.is_ticked:
                    cells = str(choice.number), choice.name, *options[tick.code].cells
                    rows.append(SheetRow(own or spare, cells))
                    own = None
        return replace(sheet, rows=(*text, *sorted(rows, key=lambda row: row.number)))


def _question(file: str, confirmation: RowConfirmation) -> FileFault:
    """Return the confirmation as a command prints it."""
    lines, example = ["; ".join(confirmation.doubts)], list[str]()
    for text, names in confirmation.paragraphs:
        lines += [f"  «{abridged(text)}»"] if text else []
        for name in names:
            edit = f" (sửa tên: --choose {name.key}=TÊN)" if name.key else ""
            lines.append(f"    {name.number}. {name.name or _BLANK}{edit}")
            lines.append(f"       {' | '.join(f'{t.code} {t.says}' for t in name.ticks)}")
            example += [tick.code for tick in name.ticks[:1]]
    key = confirmation.key
    choices = (",".join(example[:2]), "ví dụ: mã của từng điều cần ghi"), ("0", "không ghi gì")
    option = " hoặc ".join(f"--choose {key}={value} ({says})" for value, says in choices)
    asked = FileQuestion(key, _ASKS, choices, option)
    return FileFault(file, 0, "", "\n".join(lines), accepts=option, question=key, asked=asked)
