"""Let a person confirm a doubtful list that was read from sentences (xác nhận danh sách).

There is one question per document. Names are numbered, and their options (such as awards) have
letters; a "tick" is one such pair. The answer `1a,2d` gives the first name the first award, and
the second name the fourth. `0` records no row. A name that the ledger lacks is edited by a
separate answer. Only a plain list of new units has preset ticks, which the answer `co` (yes)
accepts.
"""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import replace
from hashlib import sha256
from itertools import count, dropwhile, product

from ledger.rulebook.regulation import AWARDS, PARTY_LEVELS
from ledger.tables.answers import Answers
from ledger.tables.candidates import YES
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import Listed, Prose, Sheet, SheetRow, Sheets, letters
from ledger.tables.prose_lists.prose import abridge
from ledger.tables.prose_lists.prose_check import OfferedName, check_prose
from ledger.tables.prose_lists.prose_clauses import VALUE_WORDS
from ledger.tables.questions import NAMES, TICKS, FileQuestion, NameChoice, RowConfirmation, RowTick

_ASKS = "Văn bản ghi gì cho từng đơn vị?"


def is_of_one_unit(sheet: Sheet, units: Mapping[str, str]) -> bool:
    """Return whether a reprimand's rows are certain or, without rows, it has at most one name."""
    prose = sheet.marks.prose or Prose({}, ())
    doubts, names = check_prose(prose, "reprimands", units)
    return not doubts if prose.rows else len({offer.name for offer in names if offer.name}) <= 1


def confirm_prose_rows(
    sheets: Sheets, answers: Answers, units: Mapping[str, str], awards: Mapping[str, str] = AWARDS
) -> tuple[Sheets, list[FileFault]]:
    """Return the sheets with the chosen rows, and the question if it is still open."""
    sheet = sheets.sheets[0] if sheets.sheets else None
    answers_by_key = dict(answers.chosen)
    if not (sheet and (prose := sheet.marks.prose) and (subject := sheet.marks.listed)):
        return sheets, []
    doubts, names = check_prose(prose, subject, units)
    if not (
        doubts or (subject == "units" and any(offer.row and not offer.is_known for offer in names))
    ):
        return sheets, []
    digest = sha256(repr((names, [*awards.values()])).encode()).hexdigest()[:6]
    # The extracted rows are the sheet's last rows, so pair them from the end.
    lines = dict(zip(prose.rows[::-1], sheet.rows[::-1], strict=False))
    choices: list[NameChoice] = []
    preset: list[str] = []
    below = defaultdict[int | None, list[NameChoice]](list)
    for ordinal, offer in enumerate(names, 1):
        as_read = (lines[offer.row].cells or ())[2:] if offer.row else ()
        options = enumerate(_options(offer, subject, prose, awards))
        ticks = [
            RowTick(f"{ordinal}{letters(index).lower()}", *option) for index, option in options
        ]
        preset += [tick.code for tick in ticks if not doubts and tick.cells == tuple(as_read)]
        edit = "" if offer.is_known else f"{NAMES}{digest}-{ordinal}"
        choices.append(
            NameChoice(ordinal, answers_by_key.get(edit, offer.name), offer.name, edit, ticks)
        )
        below[offer.paragraph].append(choices[-1])

    answer = answers_by_key.get(key := TICKS + digest, YES)
    answer_codes = {code.strip().lower() for code in answer.split(",")}
    is_answer = answer_codes <= {"0", *(tick.code for choice in choices for tick in choice.ticks)}
    ticked_codes = answer_codes if is_answer else {*preset}
    doubts = doubts or ["có đơn vị mới; hãy xem đã đủ và đúng tên chưa"]
    paragraphs = ((text, below[paragraph]) for paragraph, text in prose.paragraphs.items())
    shown_paragraphs = dropwhile(
        lambda p: not (p[1] or VALUE_WORDS[subject].search(p[0])), paragraphs
    )
    confirmation = RowConfirmation(
        key, _ASKS, doubts, preset, ticked_codes, [*shown_paragraphs, ("", below[None])]
    )
    if answers.preview:
        answers.preview.confirmations[key] = confirmation

    # Corrections refer to a row's number, so that does not depend on the other ticks.
    rows: list[SheetRow] = []
    spare_numbers = count(sheet.rows[-1].number + 1)
    for offer, choice in zip(names, choices, strict=True):
        row_numbers = [lines[offer.row].number] if offer.row else []
        for tick, number in zip(choice.ticks, spare_numbers, strict=False):
            if tick.code in ticked_codes:
                cells = str(choice.number), choice.name, *tick.cells
                rows.append(SheetRow(row_numbers.pop() if row_numbers else number, cells))
    text = sheet.rows[: len(sheet.rows) - len(prose.rows)]
    sheet = replace(sheet, rows=(*text, *sorted(rows, key=lambda row: row.number)))
    faults = (
        [] if is_answer or (answer == YES and preset) else [_question(sheets.file, confirmation)]
    )
    return replace(sheets, sheets=(sheet, *sheets.sheets[1:])), faults


def _options(
    offer: OfferedName, subject: Listed, prose: Prose, awards: Mapping[str, str]
) -> list[tuple[str, tuple[str, ...]]]:
    """Return the options for a name, each as its label and the cells that follow the name."""
    if subject == "units":
        roles = product(offer.values, ("", "Trưởng", "Phó"))
        return [(f"{c}: {lead.lower() or 'thành viên'}", (c, lead)) for c, lead in roles]
    if subject in {"awards", "proposals"}:
        return [(a, (a, *prose.other_cells, abridge(offer.clause))) for a in awards.values()]
    values = PARTY_LEVELS.values() if subject == "ratings" else ("Phê bình", "Nhắc nhở")
    return [(value, (value, *prose.other_cells)) for value in values]


def _question(file: str, confirmation: RowConfirmation) -> FileFault:
    """Return the confirmation as a command prints it."""
    lines = ["; ".join(confirmation.doubts)]
    for text, names in confirmation.paragraphs:
        lines += [f"  «{abridge(text)}»"] if text else []
        for name in names:
            edit = f" (sửa tên: --choose {name.key}=TÊN)" if name.key else ""
            lines.append(f"    {name.number}. {name.name or 'tên khác, nếu còn thiếu'}{edit}")
            lines.append(f"       {' | '.join(f'{t.code} {t.says}' for t in name.ticks)}")
    key = confirmation.key
    choices = ("1a,2b", "ví dụ: mã của từng điều cần ghi"), ("0", "không ghi gì")
    option = " hoặc ".join(f"--choose {key}={value} ({says})" for value, says in choices)
    question = FileQuestion(key, _ASKS, choices, option)
    return FileFault(file, 0, "", "\n".join(lines), accepts=option, question=key, asked=question)
