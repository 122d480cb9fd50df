"""Read the five tables of facts. Columns are named as in the feeds, with some aliases."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from functools import wraps

from ledger.kernel.bilingual import both
from ledger.office.flat_files.finding import NamedFiles, read_flat
from ledger.tables.answers import NOTHING_ANSWERED, Answers
from ledger.tables.cells import (
    BadCell,
    Reader,
    a_choice,
    a_code,
    a_criterion,
    a_day,
    a_text,
    code_as_shown,
    points,
)
from ledger.tables.file_table import Column, FileTable, Layout, spare
from ledger.tables.issued import code_meant
from ledger.tables.named_codes import accepting_names
from ledger.tables.sheets import Cell


def an_option(*codes: str, **other_words: str) -> Reader:
    """Return a reader of one of the codes, in any case, and with spaces or hyphens for «_».

    >>> an_option("NOT_COMPLETED")("Not completed", NOTHING_ANSWERED)
    'NOT_COMPLETED'
    """
    spelt = {code.casefold().replace("_", mark): code for code in codes for mark in " -"}
    choice = a_choice(*other_words, *codes, also=spelt)

    def option(cell: Cell, answers: Answers) -> str:
        chosen = str(choice(cell, answers))
        return other_words.get(chosen, chosen)

    return option


def a_criterion_among(codes: Collection[str]) -> Reader:
    """Return a reader of a criterion's code, which a spreadsheet may have turned into a number.

    >>> a_criterion_among(["1.2"])(1.2, NOTHING_ANSWERED)
    '1.2'
    """

    @wraps(a_criterion)
    def criterion(cell: Cell, _: Answers = NOTHING_ANSWERED) -> str:
        whole, comma, decimals = code_as_shown(cell).partition(",")
        if not (comma and whole.isdigit() and decimals.isdigit()):
            return code_meant(a_criterion(cell), codes)
        code = f"{whole}.{decimals}"
        if f"{code}0" in codes:
            raise BadCell(
                both(
                    f"có thể là {code} hoặc {code}0; hãy đặt kiểu ô là «Text»",
                    f"This number may be criterion {code} or {code}0. Format the cell as text.",
                )
            )
        return code

    return criterion


def with_readers(layout: Layout, **readers: Reader) -> Layout:
    """Return a layout in which the named columns have other readers."""
    columns = (c._replace(reader=readers.get(c.name, c.reader)) for c in layout.columns)
    return replace(layout, columns=tuple(columns))


UNIT_HEADINGS, CRITERION_HEADINGS = ("unit_id", "unit_code"), ("criterion_id", "criterion_code")
_UNIT = Column("unit", a_code, headings=UNIT_HEADINGS)
_DAY = Column("day", a_day, headings=("date", "on"))
_DOCUMENT = Column(
    "document",
    a_text,
    headings=("document_number", "document_no", "decision_number", "decision_no", "number"),
)
_REASON = spare("reason", a_text)
_LINE = (
    _UNIT,
    Column("criterion", a_criterion, headings=(*CRITERION_HEADINGS, "code")),
    Column("to_points", points, headings=("new_points", "points")),
    spare("from_points", points, "seen"),
    _DAY,
    _DOCUMENT,
    Column("reason", a_text),
    spare("reprimand", a_text),
    spare("itemises", a_choice("yes", "no")),
)

REPRIMANDS = Layout("reprimands.csv", (
    _UNIT,
    Column("kind", an_option("PHE_BINH", "NHAC_NHO", reprimand="PHE_BINH", reminder="NHAC_NHO")),
    Column("issued_on", a_day, headings=("date", "day")),
    _DOCUMENT,
    spare("subject", a_text),
    spare("sent_on", a_day),
    spare("withdrawn_on", a_day, "withdrawal_date", "withdrawn_date", "date_withdrawn"),
    spare("withdrawal", a_text, "withdrawal_document", "withdrawn_by"),
    spare("withdrawal_reason", a_text),
))  # fmt: skip
WITHDRAWALS = "withdrawals"
"""The kind of the second fact in a row of `reprimands.csv` that has `withdrawn_on`."""
ADJUSTMENTS = Layout("adjustments.csv", (*_LINE, spare("by", a_code, "adjusted_by", "author")))
COUNCIL = Layout("council_decisions.csv", (*_LINE, Column("file", a_text)))
RATINGS = Layout("party_ratings.csv", (
    _UNIT,
    Column("party_rating", an_option("EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED"),
           headings=("rating",)),
    _DAY,
    _DOCUMENT,
    _REASON,
    spare("status", a_choice("OFFICIAL", "PROVISIONAL")),
    spare("rated_by", a_text, "issued_by"),
))  # fmt: skip
AWARDS = Layout("awards.csv", (
    _UNIT,
    Column("level", a_code, headings=("award",)),
    Column("decided_on", a_day, headings=("decision_date", "date", "day")),
    _DOCUMENT,
    spare("status", a_choice("GRANTED", "REFUSED", "DEFERRED"), "outcome"),
    _REASON,
))  # fmt: skip
LAYOUTS = (REPRIMANDS, ADJUSTMENTS, COUNCIL, RATINGS, AWARDS)


def read_tables(
    files: NamedFiles,
    answers: Answers,
    *,
    units: Mapping[str, str],
    criteria: Collection[str],
    levels: Collection[str],
) -> list[FileTable]:
    """Return those of the five tables that a folder has, each with the faults of its cells.

    `units` are names by code. `criteria` and `levels` are the codes of criteria and awards.
    """
    readers = {"criterion": a_criterion_among(criteria), "level": an_option(*levels)}
    tables = []
    for layout in LAYOUTS:
        if layout.file in files:
            knowing = accepting_names(with_readers(layout, **readers), {"unit": units, "by": units})
            table = read_flat(knowing, files.content(layout.file), answers)
            tables.append(replace(table, layout=layout))
    return tables
