"""Let a person confirm a doubtful list that was read from sentences (xác nhận danh sách).

A document may name units and their awards, ratings or reprimands in prose instead of a table. Rows
were already extracted from it and appended to its sheet; the person's answer replaces those rows.

There is one question per document. Names are numbered, and their options (such as awards) have
letters; a "tick" is one such pair. The answer `1a,2d` gives the first name the first award, and
the second name the fourth. `0` records no row. A name that the ledger lacks is edited by a
separate answer. Only a list of new units without other doubts has preset ticks, which the answer
`co` (yes) accepts.
"""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import replace
from hashlib import sha256
from itertools import count, product

from ledger.kernel.bilingual import join_messages
from ledger.rulebook.regulation import AWARDS, PARTY_LEVELS
from ledger.tables.answers import Answers
from ledger.tables.choice_questions import YES
from ledger.tables.faults import FileFault
from ledger.tables.files.sheets import ListKind, Prose, Sheet, SheetRow, Sheets, column_letters
from ledger.tables.prose_lists.prose import abridge
from ledger.tables.prose_lists.prose_check import OfferedName, check_prose
from ledger.tables.prose_lists.prose_clauses import VALUE_WORDS
from ledger.tables.questions import (
    NAME_EDIT_PREFIX,
    TICKS_PREFIX,
    FileQuestion,
    NameChoice,
    RowConfirmation,
    RowTick,
)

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
    has_new_units = subject == "units" and any(offer.row and not offer.is_known for offer in names)
    if not (doubts or has_new_units):
        return sheets, []
    # Answer keys contain this hash, so an answer applies only to the same names and awards.
    digest = sha256(repr((names, [*awards.values()])).encode()).hexdigest()[:6]
    # The extracted rows are the sheet's last rows, so pair them from the end.
    sheet_row_of = dict(zip(prose.rows[::-1], sheet.rows[::-1], strict=False))
    choices: list[NameChoice] = []
    preset: list[str] = []
    choices_by_paragraph = defaultdict[int | None, list[NameChoice]](list)
    for ordinal, offer in enumerate(names, 1):
        extracted_cells = (sheet_row_of[offer.row].cells or ()) if offer.row else ()
        cells_after_name = tuple(extracted_cells[2:])  # a row begins with its number and name
        ticks = [
            RowTick(f"{ordinal}{column_letters(index).lower()}", label, cells)
            for index, (label, cells) in enumerate(_options(offer, subject, prose, awards))
        ]
        if not doubts:
            preset += [tick.code for tick in ticks if tick.cells == cells_after_name]
        edit_key = "" if offer.is_known else f"{NAME_EDIT_PREFIX}{digest}-{ordinal}"
        edited_name = answers_by_key.get(edit_key, offer.name)
        choice = NameChoice(ordinal, edited_name, offer.name, edit_key, ticks)
        choices.append(choice)
        choices_by_paragraph[offer.paragraph].append(choice)

    key = TICKS_PREFIX + digest
    answer = answers_by_key.get(key, YES)
    answer_codes = {code.strip().lower() for code in answer.split(",")}
    valid_codes = {"0", *(tick.code for choice in choices for tick in choice.ticks)}
    has_valid_codes = answer_codes <= valid_codes
    ticked_codes = answer_codes if has_valid_codes else {*preset}
    # "There are new units; check that their names are complete and right."
    doubts = doubts or ["có đơn vị mới; hãy xem đã đủ và đúng tên chưa"]
    paragraphs = _shown_paragraphs(prose, subject, choices_by_paragraph)
    confirmation = RowConfirmation(key, _ASKS, doubts, preset, ticked_codes, paragraphs)
    if answers.preview:
        answers.preview.confirmations[key] = confirmation

    # Corrections refer to a row's number, so that does not depend on the other ticks.
    row_numbers = [sheet_row_of[offer.row].number if offer.row else None for offer in names]
    rows = _ticked_rows(choices, row_numbers, ticked_codes, sheet.rows[-1].number + 1)
    text_rows = sheet.rows[: len(sheet.rows) - len(prose.rows)]
    sheet = replace(sheet, rows=(*text_rows, *sorted(rows, key=lambda row: row.number)))
    is_confirmed = has_valid_codes or (answer == YES and preset)
    faults = [] if is_confirmed else [_question(sheets.file, confirmation)]
    return replace(sheets, sheets=(sheet, *sheets.sheets[1:])), faults


def _shown_paragraphs(
    prose: Prose, subject: ListKind, choices: defaultdict[int | None, list[NameChoice]]
) -> list[tuple[str, list[NameChoice]]]:
    """Return each paragraph after the preamble with its names, then the blanks for more names."""
    paragraphs: list[tuple[str, list[NameChoice]]] = []
    for number, text in prose.paragraphs.items():
        # The preamble ends at the first name, or word for an award, rating or the like.
        if paragraphs or choices[number] or VALUE_WORDS[subject].search(text):
            paragraphs.append((text, choices[number]))
    return [*paragraphs, ("", choices[None])]


def _ticked_rows(
    choices: list[NameChoice], row_numbers: list[int | None], codes: set[str], first_spare: int
) -> list[SheetRow]:
    """Return a row for each tick in `codes`. A name's first keeps its row number, if it has one."""
    rows: list[SheetRow] = []
    spare_numbers = count(first_spare)
    for choice, row_number in zip(choices, row_numbers, strict=True):
        unused_number = row_number
        for tick, spare_number in zip(choice.ticks, spare_numbers, strict=False):
            if tick.code in codes:
                cells = str(choice.number), choice.name, *tick.cells
                rows.append(SheetRow(unused_number or spare_number, cells))
                unused_number = None
    return rows


def _options(
    offer: OfferedName, subject: ListKind, prose: Prose, awards: Mapping[str, str]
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
    return FileFault(
        file, 0, "", join_messages("\n", lines), accepts=option, question=key, asked=question
    )
