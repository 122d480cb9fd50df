"""Let a person confirm the rows that were read from prose (xác nhận danh sách), once per document.

The answer is `co` for the preset ticks, or else the numbers of the rows to record, as in `1,2,4`.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256

from ledger.tables.answers import Answers
from ledger.tables.candidates import YES
from ledger.tables.faults import FileFault
from ledger.tables.prose_check import OfferedRow, ProseCheck, check_prose
from ledger.tables.questions import TICKS, FileQuestion, RowConfirmation, RowTick
from ledger.tables.sheets import Prose, Sheet, SheetRow, Sheets

_ASKS = "Ghi những dòng nào?"
_NOT_CHECKED = "hãy đối chiếu từng tên với văn bản"


def is_of_one_unit(sheet: Sheet, units: Mapping[str, str]) -> bool:
    """Tell whether a letter's one row is beyond doubt, or it has no row and names no two units."""
    doubts, candidates = _checked(sheet, units)
    has_row = any(one.row for one in candidates)
    return not doubts if has_row else len({one.name for one in candidates}) <= 1


def confirmed(
    sheets: Sheets, answers: Answers, units: Mapping[str, str]
) -> tuple[Sheets, list[FileFault]]:
    """Return the sheets with the ticked rows, and the question if it is still open.

    Until it is answered the preset ticks stand. A page that draws the preview's confirmation may
    ignore the question, since its button submits the ticks.
    """
    kept, faults = [], []
    for sheet in sheets.sheets:
        doubts, candidates = _checked(sheet, units)
        if not ((prose := sheet.marks.prose) and doubts):
            kept.append(sheet)
            continue
        key = TICKS + sha256(repr([one[:3] for one in candidates]).encode()).hexdigest()[:6]
        answer = _numbers(dict(answers.chosen).get(key, ""), candidates)
        ticked = _numbers(YES, candidates) or set() if answer is None else answer
        ticks = [
            RowTick(n, one.name, one.value, n in ticked, one.is_preset, one.row is not None)
            for n, one in enumerate(candidates, 1)
        ]
        if answers.preview:
            text = [*_highlighted(prose, candidates)]
            answers.preview.confirmations[key] = RowConfirmation(key, _ASKS, doubts, ticks, text)
        if answer is None:
            faults.append(_question(sheets.file, key, doubts, ticks))
        kept.append(_with_rows(sheet, prose, candidates, ticked))
    return replace(sheets, sheets=tuple(kept)), faults


def _checked(sheet: Sheet, units: Mapping[str, str]) -> ProseCheck:
    """Check a sheet's lists. Where the ledger's names cannot protect them, they are in doubt."""
    prose, listed = sheet.marks.prose, sheet.marks.listed
    if not (prose and listed):
        return ProseCheck((), ())
    check = check_prose(prose, listed, units)
    return check if units or check.doubts else check._replace(doubts=[_NOT_CHECKED])


def _numbers(answer: str, candidates: Sequence[OfferedRow]) -> set[int] | None:
    """Return the rows that an answer ticks; None if it is no answer. `0` stands for no row."""
    if answer == YES:
        return {n for n, one in enumerate(candidates, 1) if one.is_preset}
    given = {part.strip() for part in answer.split(",")}
    return {*map(int, given)} if given <= {*map(str, range(len(candidates) + 1))} else None


def _question(file: str, key: str, doubts: Sequence[str], ticks: Sequence[RowTick]) -> FileFault:
    """Return the confirmation as a command prints it."""
    rows = (f"  [{'x' if t.is_preset else ' '}] {t.number}. {t.name}: {t.value}" for t in ticks)
    example = ",".join(str(tick.number) for tick in ticks[:3])
    choices = (YES, "các dòng có dấu x"), (example, "ví dụ: số của từng dòng cần ghi")
    option = " hoặc ".join(f"--choose {key}={value} ({says})" for value, says in choices)
    says = "\n".join(["; ".join(doubts), *rows])
    asked = FileQuestion(key, _ASKS, choices, option)
    return FileFault(file, 0, "", says, accepts=option, question=key, asked=asked)


def _highlighted(prose: Prose, candidates: Sequence[OfferedRow]) -> Iterator[list[tuple[str, int]]]:
    """Yield each paragraph in pieces, with the number of the row that a piece names, or 0."""
    spans = defaultdict[int, list[tuple[int, int, int]]](list)
    for n, one in enumerate(candidates, 1):
        spans[one.paragraph] += [(*one.span, n)] if one.span else []
    for at, text in prose.paragraphs.items():
        pieces, done = list[tuple[str, int]](), 0
        for start, end, n in sorted(spans[at]):
            if start >= done:
                pieces += (text[done:start], 0), (text[start:end], n)
                done = end
        yield [*pieces, (text[done:], 0)]


def _with_rows(
    sheet: Sheet, prose: Prose, candidates: Sequence[OfferedRow], ticked: set[int]
) -> Sheet:
    """Return a sheet with the ticked rows. Each keeps its number, to which corrections refer."""
    first = len(sheet.rows) - len(prose.rows)
    text, table = sheet.rows[:first], sheet.rows[first:]
    unticked = {one.row for n, one in enumerate(candidates, 1) if n not in ticked}
    rows = [line for line, row in zip(table, prose.rows, strict=True) if row not in unticked]
    for n, one in enumerate(candidates, 1):
        if one.row is None and n in ticked:
            cells = str(n), one.name, one.value, *prose.other_cells
            rows.append(SheetRow(sheet.rows[-1].number + n, cells))
    return replace(sheet, rows=(*text, *rows))
