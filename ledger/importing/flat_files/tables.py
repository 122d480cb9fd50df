"""Define and read the five flat tables of facts.

They are reprimands, adjustments, council decisions, party ratings and awards. Columns are
named as in the feeds, with English and Vietnamese aliases. A reader, such as `an_option`,
parses one cell or raises BadCell. A `Layout` is a file's name and its columns.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import wraps

from ledger.english import english
from ledger.importing.flat_files.table_discovery import NamedFiles, read_flat_table
from ledger.kernel.bilingual import both
from ledger.rulebook.regulation import AWARDS as AWARD_NAMES
from ledger.rulebook.regulation import Regulation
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
from ledger.tables.file_table import Column, FileTable, Layout, optional_column
from ledger.tables.files.sheets import Cell
from ledger.tables.headings import normalised_text
from ledger.tables.named_codes import accepting_names
from ledger.tables.scores.reference_data import match_code_ignoring_case


def an_option(*codes: str, names: Collection[tuple[str, str]] = (), **other_words: str) -> Reader:
    """Return a reader of one of the codes, in any case, and with spaces or hyphens for «_».

    `names` are pairs of a code and a name. A name that only one code has is accepted too.
    `other_words` maps further accepted words to their codes.

    >>> an_option("NOT_COMPLETED")("Not completed", NOTHING_ANSWERED)
    'NOT_COMPLETED'
    """
    by_name = _by_sole_name([(code, name.casefold()) for code, name in names])
    by_name |= {code.casefold().replace("_", " "): code for code in codes}
    spelt = {name.replace(" ", mark): code for name, code in by_name.items() for mark in " -_"}
    choice = a_choice(*other_words, *codes, also=spelt)

    def option(cell: Cell, answers: Answers) -> str:
        word = str(choice(cell, answers))
        return other_words.get(word, word)

    return option


def _by_sole_name(pairs: Collection[tuple[str, str]]) -> dict[str, str]:
    """Map names to codes, given (code, name) pairs. A name that several codes share is omitted."""
    counts = Counter(name for _, name in {*pairs})
    return {name: code for code, name in pairs if counts[name] == 1}


def a_criterion_among(codes: Collection[str], names: Collection[tuple[str, str]] = ()) -> Reader:
    """Return a reader of a criterion's code, which a spreadsheet may have turned into a number.

    `names` are pairs of a code and a name. A name stands for its code if no other code has it, and
    the code has no other name in another cluster.

    >>> a_criterion_among(["1.2"])(1.2, NOTHING_ANSWERED)
    '1.2'
    """
    pairs = {(code, normalised_text(name)) for code, name in names}
    counts = Counter(code for code, _ in pairs)
    by_name = {name: code for name, code in _by_sole_name(pairs).items() if counts[code] == 1}

    @wraps(a_criterion)
    def criterion(cell: Cell, _: Answers = NOTHING_ANSWERED) -> str:
        text = match_code_ignoring_case(code_as_shown(cell).rstrip("."), codes)
        if text not in codes and text[:1].isalpha() and normalised_text(cell) in by_name:
            return by_name[normalised_text(cell)]
        integer, comma, decimals = code_as_shown(cell).partition(",")
        if not (comma and integer.isdigit() and decimals.isdigit()):
            return match_code_ignoring_case(a_criterion(cell), codes)
        code = f"{integer}.{decimals}"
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


def day_headings(*verbs: str) -> tuple[str, ...]:
    """Return the headings of the day on which something was done, such as `rated_on`."""
    return tuple(f"{verb}_{word}" for verb in verbs for word in ("on", "at"))


ROLE_NAMES = (
    ("HEAD", "cluster head"), ("HEAD", "cụm trưởng"), ("HEAD", "khối trưởng"), ("HEAD", "trưởng"),
    ("DEPUTY", "deputy head"), ("DEPUTY", "cụm phó"), ("DEPUTY", "khối phó"), ("DEPUTY", "phó"),
)  # fmt: skip
_OUTCOMES = an_option("GRANTED", "REFUSED", "DEFERRED", names=(
    ("GRANTED", "approved"), ("GRANTED", "awarded"), ("DEFERRED", "postponed"),
    *(("REFUSED", word) for word in ("rejected", "denied", "declined", "not granted")),
    ("GRANTED", "tặng"), ("GRANTED", "được tặng"), ("REFUSED", "không tặng"),
))  # fmt: skip
_KINDS = an_option("PHE_BINH", "NHAC_NHO", reprimand="PHE_BINH", reminder="NHAC_NHO",
                   names=(("PHE_BINH", "phê bình"), ("NHAC_NHO", "nhắc nhở")))  # fmt: skip
_RATINGS = ("EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED")
UNIT_HEADINGS, CRITERION_HEADINGS = ("unit_id", "unit_code"), ("criterion_id", "criterion_code")
_UNIT = Column("unit", a_code, headings=UNIT_HEADINGS)
_DAY = Column(
    "day",
    a_day,
    headings=("date", "on", "decision_date", *day_headings("adjusted", "decided", "rated")),
)
_DOCUMENT = Column(
    "document",
    a_text,
    headings=("document_number", "document_no", "decision_number", "decision_no", "number"),
)
_REASON = optional_column("reason", a_text)
_NEW_POINTS = ("final_points", "adjusted_points", "new_score", "adjusted_score", "final_score")
_LINE = (
    _UNIT,
    Column("criterion", a_criterion, headings=(*CRITERION_HEADINGS, "code")),
    Column("to_points", points, headings=("new_points", *_NEW_POINTS, "points")),
    optional_column("from_points", points, "seen"),
    _DAY,
    _DOCUMENT,
    Column("reason", a_text),
    optional_column("reprimand", a_text),
    optional_column("itemises", a_choice("yes", "no")),
)

REPRIMANDS = Layout("reprimands.csv", (
    _UNIT,
    Column("kind", _KINDS),
    Column("issued_on", a_day, headings=("issued_at", "date", "day")),
    _DOCUMENT,
    optional_column("subject", a_text, "reason"),
    optional_column("sent_on", a_day),
    optional_column("withdrawn_on", a_day, "withdrawal_date", "withdrawn_date", "date_withdrawn"),
    optional_column("withdrawal", a_text, "withdrawal_document", "withdrawn_by"),
    optional_column("withdrawal_reason", a_text),
), significant_headings=(
    "issued_by", "issuer", "issuing_body", "Nơi ban hành", "Cơ quan ban hành",
))  # fmt: skip
WITHDRAWALS = "withdrawals"
"""The kind of the second fact in a row of `reprimands.csv` that has `withdrawn_on`."""
ADJUSTMENTS = Layout(
    "adjustments.csv", (*_LINE, optional_column("by", a_code, "adjusted_by", "author"))
)
COUNCIL = Layout("council_decisions.csv", (*_LINE, Column("file", a_text)))
RATINGS = Layout("party_ratings.csv", (
    _UNIT,
    Column("party_rating", an_option(*_RATINGS), headings=("rating",)),
    _DAY,
    _DOCUMENT,
    _REASON,
    optional_column("status", a_choice("OFFICIAL", "PROVISIONAL")),
    optional_column("rated_by", a_text, "issued_by"),
))  # fmt: skip
AWARDS = Layout("awards.csv", (
    _UNIT,
    Column("level", a_code, headings=("award",)),
    Column("decided_on", a_day, headings=("decision_date", "date", "day",
                                          *day_headings("decided", "awarded", "granted"))),
    _DOCUMENT,
    optional_column("status", _OUTCOMES, "outcome"),
    optional_column("reason", a_text, "note", "notes", "remarks", "remark"),
))  # fmt: skip
_IN_VIETNAMESE = {
    "unit": ("Đơn vị", "Mã đơn vị", "Tên đơn vị", "Đơn vị bị phê bình"),
    "criterion": ("Tiêu chí", "Mã tiêu chí"),
    "to_points": ("Điểm mới", "Điểm sau điều chỉnh", "Điểm cụm chấm"),
    "from_points": ("Điểm cũ", "Điểm trước điều chỉnh"),
    "day": (
        "Ngày",
        "Ngày điều chỉnh",
        "Ngày quyết định",
        "Ngày xếp loại",
        "Ngày họp",
        "Ngày văn bản",
    ),
    "issued_on": ("Ngày ban hành", "Ngày văn bản", "Ngày"),
    "decided_on": ("Ngày quyết định", "Ngày"),
    "withdrawn_on": ("Ngày thu hồi",),
    "withdrawal": ("Văn bản thu hồi",),
    "rated_by": ("Cơ quan xếp loại", "Nơi xếp loại"),
    "document": ("Số văn bản", "Văn bản", "Số quyết định", "Quyết định", "Số ký hiệu"),
    "reason": ("Lý do", "Lý do điều chỉnh"),
    "subject": ("Nội dung", "Trích yếu", "Lý do"),
    "by": ("Người điều chỉnh", "Đơn vị điều chỉnh"),
    "kind": ("Hình thức", "Loại"),
    "party_rating": ("Xếp loại", "Mức xếp loại", "Xếp loại Đảng bộ"),
    "level": ("Hình thức khen thưởng", "Khen thưởng"),
    "status": ("Kết quả", "Tình trạng"),
}
"""The Vietnamese headings of the tables of facts, by column."""


def with_aliases(layout: Layout, **aliases: tuple[str, ...]) -> Layout:
    """Return a layout in which the named columns have further headings."""
    columns = (c._replace(headings=c.headings + aliases.get(c.name, ())) for c in layout.columns)
    return replace(layout, columns=tuple(columns))


LAYOUTS = tuple(
    with_aliases(layout, **_IN_VIETNAMESE)
    for layout in (REPRIMANDS, ADJUSTMENTS, COUNCIL, RATINGS, AWARDS)
)


def read_tables(
    files: NamedFiles,
    answers: Answers,
    *,
    units: Mapping[str, str],
    criteria: Collection[tuple[str, str]],
    regulations: Sequence[Regulation],
    years: Sequence[int],
) -> list[FileTable]:
    """Return those of the five tables that a folder has, each with the faults of its cells.

    `units` are names by code, and `criteria` pairs of a code and a name.
    """
    levels = dict.fromkeys(code for rules in regulations for code in rules.rank)
    awards = [(a.code, n) for r in regulations for a in r.awards for n in (a.name, a.short) if n]
    awards += ((code, name) for code, name in AWARD_NAMES.items() if code in levels)
    ratings = [(p.code, p.name) for r in regulations for p in r.party_levels if p.code in _RATINGS]
    readers = {
        "criterion": a_criterion_among({code for code, _ in criteria}, criteria),
        "level": an_option(*levels, names=[*awards, *((c, english(n)) for c, n in awards)]),
        "party_rating": an_option(*_RATINGS, names=ratings),
    }
    tables = []
    for layout in LAYOUTS:
        if layout.file in files:
            full_layout = accepting_names(
                with_readers(layout, **readers), {"unit": units, "by": units}
            )
            table = read_flat_table(
                replace(full_layout, years=years), files.content(layout.file), answers
            )
            tables.append(replace(table, layout=layout))
    return tables
