"""Find and read the five tables of facts. Columns are named as in the feeds, with some aliases."""

from pathlib import Path

from ledger.tables.answers import Answers
from ledger.tables.cells import a_choice, a_code, a_criterion, a_day, a_text, points
from ledger.tables.file_table import Column, FileTable, Layout, spare
from ledger.tables.table import read_table

_UNIT = Column("unit", a_code)
_DAY = Column("day", a_day, headings=("date", "on"))
_DOCUMENT = Column("document", a_text, headings=("document_number", "number"))
_REASON = spare("reason", a_text)
_LINE = (
    _UNIT,
    Column("criterion", a_criterion, headings=("code",)),
    Column("to_points", points, headings=("points",)),
    spare("from_points", points, "seen"),
    _DAY,
    _DOCUMENT,
    Column("reason", a_text),
    spare("reprimand", a_text),
    spare("itemises", a_choice("yes", "no")),
)
_KINDS = {"reprimand": "PHE_BINH", "reminder": "NHAC_NHO"}

REPRIMANDS = Layout("reprimands.csv", (
    _UNIT,
    Column("kind", a_choice("PHE_BINH", "NHAC_NHO", also=_KINDS)),
    Column("issued_on", a_day, headings=("date", "day")),
    _DOCUMENT,
    spare("subject", a_text),
    spare("sent_on", a_day),
))  # fmt: skip
ADJUSTMENTS = Layout("adjustments.csv", _LINE)
COUNCIL = Layout("council_decisions.csv", (*_LINE, Column("file", a_text)))
RATINGS = Layout("party_ratings.csv", (
    _UNIT,
    Column("party_rating", a_choice("EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED"),
           headings=("rating",)),
    _DAY,
    _DOCUMENT,
    _REASON,
    spare("status", a_choice("OFFICIAL", "PROVISIONAL")),
    spare("rated_by", a_text),
))  # fmt: skip
AWARDS = Layout("awards.csv", (
    _UNIT,
    Column("level", a_code, headings=("award",)),
    Column("decided_on", a_day, headings=("date", "day")),
    _DOCUMENT,
    spare("status", a_choice("GRANTED", "REFUSED", "DEFERRED"), "outcome"),
    _REASON,
))  # fmt: skip
LAYOUTS = (REPRIMANDS, ADJUSTMENTS, COUNCIL, RATINGS, AWARDS)
"""In the order in which the facts of one day are recorded."""


def read_tables(folder: Path, answers: Answers) -> list[FileTable]:
    """Return those of the five tables that a folder has, each with the faults of its cells."""
    return [
        read_table(layout, (folder / layout.file).read_bytes(), answers=answers)
        for layout in LAYOUTS
        if (folder / layout.file).is_file()
    ]
