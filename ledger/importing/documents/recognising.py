"""Recognise the kind of a file (nhận dạng tệp) by headings and title, without the ledger.

A kind is the name of the command (`act`) that imports the file's table. `UNIT_ACT` and
`CLUSTER_ACT` import the self-scores of one unit and of several. A letter has no table to import,
and so no kind; `manual_act` names the command whose form the clerk types for it. The result is a
`FileSummary`, a small summary that the inbox stores with the file.

The rules are heuristics, mostly on text without accents or punctuation: «bien ban» is minutes,
«quyet dinh» a decision, «v v» or «ve viec» starts a subject line, «de nghi» is to propose, «diem»
points and «tieu chi» a criterion. A `head` is the text above a table. A "layer" says whose points
a column has, the unit's or the reviewers'. `sheet.marks.listed` is the subject of a table that was
generated from a document's prose.
"""

import json
from collections.abc import Sequence
from datetime import date
from typing import NamedTuple, Self

from ledger.importing.documents import criteria, proposals, ratings, reprimands, results
from ledger.importing.documents.filled_form import FILE_KINDS
from ledger.importing.documents.minutes.council_minutes import is_council_minutes
from ledger.importing.documents.scores import reviews, verifications
from ledger.importing.documents.scores.self_scores import CLUSTER_ACT, UNIT_ACT
from ledger.importing.enrolment.unit_list import UNIT_LIST
from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.tables.cells import cell_text
from ledger.tables.file_table import whole_header
from ledger.tables.files.sheets import ListKind, Sheet, Sheets
from ledger.tables.headings import Header, header_of, is_figure, normalised_text, without_closing
from ledger.tables.paper_head import TableHead, paper_head
from ledger.tables.proposals import HEADINGS
from ledger.tables.scores.unit_columns import OWN_LAYER, REVIEW_LAYER, layers_in
from ledger.tables.summary.rows import read_summary

UNITS, DISAGREEMENT, POSITION = "unit-list", "dispute.raise", "dispute.state-position"
REGULATION = "regulation.issue"
RECORDING_ORDER = (
    UNITS, criteria.ACT, results.ACT, CLUSTER_ACT, UNIT_ACT, reprimands.ACT, reviews.ACT,
    ratings.UNIT_RATINGS_ACT, ratings.ACT, verifications.ACT, proposals.BALLOT, proposals.ACT,
    proposals.DECISION,
)  # fmt: skip
"""The kinds of files, in the order in which they can be recorded."""
KIND_LABELS = {
    act: FILE_KINDS[act].content_label if act in FILE_KINDS else "danh sách đơn vị"
    for act in RECORDING_ORDER
}
KIND_LABELS |= {CLUSTER_ACT: "điểm tự chấm", UNIT_ACT: "điểm tự chấm của riêng một đơn vị"}
KIND_LABELS[reviews.ACT] = "biên bản, điểm rà soát"
KIND_LABELS[ratings.ACT] += ", theo tên tổ chức đảng trong sổ"
_COMPLAINT = (
    # Matches a subject that contests points or asks for them to be looked at again.
    # Only the paper's own subject counts: minutes and answers quote that of a complaint.
    r"^(?:(?!\b(?:bang (?:tong hop|cham|diem)|"
    r"v v|ve viec|bien ban|bao cao|thong bao|quyet dinh|tra loi|giai quyet)\b).)*"
    r"\b(?:v v|ve viec|don|ban) (?:kien nghi|khieu nai|khong (?:nhat tri|dong y)"
    r"|(?:de nghi|xin) (?:(?:xem xet|xem|xet|cham|ra soat) lai|(?:xem xet )?dieu chinh)"
    r"|(?:de nghi |xin |(?<=don )|(?=.* de nghi ))phuc (?:tra|khao))"
    r"(?: (?:ve |voi |lai |xem xet |dieu chinh |ket qua )*diem\b(?! truong| tap ket)"
    r"|.* (?:(?:cham|tru|\d+) diem|diem (?:thi dua|cham|tieu chi|thuong|tru))\b)"
)
LETTER_PATTERNS = {
    DISAGREEMENT: ("kiến nghị về điểm", _COMPLAINT),  # first, as it may cite any of the others
    REGULATION: (
        "quyết định ban hành quy chế",
        r"^quyet dinh (?:(?!can cu|dieu 1|tang ).)*\b(?:ban hanh|quyet dinh) quy (?:che|dinh)\b",
    ),
    reprimands.ACT: ("văn bản phê bình, nhắc nhở", "(?:v v|ve viec) (?:phe binh|nhac nho)"),
    proposals.BALLOT: ("kết quả bỏ phiếu", "hoi dong.* bien ban .*phieu"),
    proposals.DECISION: (
        "quyết định khen thưởng",
        (
            r"(?:^|\bso qd .*)quyet dinh .* "  # a draft has no number yet
            "(?:tang (?:bo sung )?(?:.{4} khen|danh hieu|co thi dua)"
            "|(?:dieu 1|quyet dinh (?:v v|ve viec)) khen thuong)"
        ),
    ),
    proposals.ACT: ("tờ trình khen thưởng", "^to trinh .* (?:de nghi khen|tang .{4} khen)"),
    verifications.ACT: (
        "báo cáo thẩm định điểm",
        (
            "(?:bao cao|bien ban) (?:ve |viec |ket qua )*tham dinh "
            "(?:va thong bao |ket qua |cham )*(?:diem|thi dua)"
        ),
    ),
}
"""For each command typed by hand from a letter: the letter's label and the regex that finds it."""
_KIND_BY_SUBJECT: dict[ListKind, str] = {
    "units": UNITS, "ratings": ratings.UNIT_RATINGS_ACT, "awards": proposals.DECISION,
    "proposals": proposals.ACT, "reprimands": reprimands.ACT,
}  # fmt: skip
"""The kind of a table that was made from prose, by its subject."""
_SCORE_KINDS = criteria.ACT, UNIT_ACT, CLUSTER_ACT, reviews.ACT
_POINTS = re.compile(r"(?i)\d ?điểm\b")
_PARTY_WORDS = re.compile(r"\b(?:chi bo|dang bo|dang uy|co so dang|to chuc dang)\b")
_LETTERHEAD_CELLS = 2
_MAX_TEXTS, _MAX_TEXT_LENGTH = 60, 300
"""How many texts of a file, and how many characters of each, are stored for matching names."""


class FileSummary(NamedTuple):
    """A stored summary of a file, so that the inbox can describe it without parsing it again."""

    kind: str = ""
    head: TableHead = TableHead((), "", (), None, "", "")
    labels: Sequence[str] = ()
    """Titles of sheets and texts of the first rows, which may name units."""
    bundle: str = ""
    """An id shared by the files that are imported together; empty if it is imported alone."""
    fault: str = ""
    chosen: dict[str, str] | None = None
    """The scope (season, cluster, unit) that the clerk chose for the file, if any."""
    digest: str = ""
    has_rulings: bool = False
    """Whether it is the council's minutes, and speaks of disagreements."""
    typed_as: str = ""
    """The act whose form the clerk chose to fill in by hand for it."""

    @property
    def day(self) -> date | None:
        """Return its own day, or else that of the paper to which it is attached."""
        return self.head.day or printed_day(self.head.document)

    @property
    def manual_act(self) -> str:
        """Return the act whose form is filled in by hand for it; empty if none is known."""
        says = "" if self.kind else normalised_text(" ".join([self.head.paper, *self.head.lines]))
        proposes = re.search("(?<!khong )de nghi (?:tang|khen)", says) and is_council_minutes(
            self.head
        )
        matches = (act for act, (_, pattern) in LETTER_PATTERNS.items() if re.search(pattern, says))
        return next(matches, proposals.ACT if proposes else "")

    @property
    def recording_order(self) -> tuple[int, date, bool]:
        """Return the sort key for the order of recording: by command, then by date.

        A dispute sorts after the reviews dated on or before its own date.
        """
        act = self.kind or self.manual_act or (proposals.BALLOT if self.has_rulings else "")
        step = (REGULATION, *RECORDING_ORDER, "").index(reviews.ACT if act == DISAGREEMENT else act)
        if self.manual_act:
            return step, self.day or date.max, True
        by_day = (
            act in FILE_KINDS and FILE_KINDS[act].is_planned and act not in {UNIT_ACT, CLUSTER_ACT}
        )
        return step, (self.day if by_day else None) or date.min, False

    @property
    def json(self) -> str:
        """Return the summary serialised as JSON."""
        return json.dumps(self._asdict() | {"head": self.head._asdict()}, default=str)

    @classmethod
    def of(cls, text: str) -> Self:
        """Parse the JSON that `json` produced."""
        fields = json.loads(text)
        head = fields.pop("head")
        head["day"] = head["day"] and date.fromisoformat(head["day"])
        return cls(head=TableHead(**head), **fields)


def summarise_file(sheets: Sheets, drop: str) -> FileSummary:
    """Recognise and summarise a file by the first sheet that has a kind, else as a letter.

    One unit's self-score form gets the kind `CLUSTER_ACT`, and `drop` as its bundle id.
    """
    sheet_summaries = []
    for sheet in sheets.visible:
        head = paper_head(sheet)
        if subject := sheet.marks.listed:
            kind = _kind_of_prose_list(sheet, head, subject)
        else:
            kind = _guess_kind(sheet, head, sheets.file)
        if kind == ratings.UNIT_RATINGS_ACT and _is_of_grades(sheet):
            kind = ""
        head = head._replace(lines=[line[:_MAX_TEXT_LENGTH] for line in head.lines[:_MAX_TEXTS]])
        as_letter = FileSummary(head=head, has_rulings=proposals.has_rulings(sheet))
        sheet_summaries.append(as_letter)
        # A recognised letter with a table of units is no list for enrolment.
        is_letter_with_units = not subject and kind == UNITS and as_letter.manual_act
        if kind and not is_letter_with_units:
            return as_letter._replace(
                kind=CLUSTER_ACT if kind == UNIT_ACT else kind,
                labels=_labels(sheets, sheet),
                bundle=drop if kind == UNIT_ACT else "",
            )
    return sheet_summaries[0] if sheet_summaries else FileSummary()


def _kind_of_prose_list(sheet: Sheet, head: TableHead, subject: ListKind) -> str:
    """Return the kind of a table that was made from prose; empty if the file is a letter."""
    by_hand = FileSummary(head=head).manual_act
    if by_hand in {DISAGREEMENT, REGULATION}:  # these only speak of their lists
        return ""
    kind = _KIND_BY_SUBJECT[subject]
    # A letter that only blames one unit has a form of its own.
    has_single_row = sheet.marks.prose and len(sheet.marks.prose.rows) <= 1
    return "" if has_single_row and by_hand == kind == reprimands.ACT else kind


def _labels(sheets: Sheets, sheet: Sheet) -> list[str]:
    """Return the sheets' names and the first texts of `sheet`, shortened and without repeats."""
    cells = (cell_text(cell) for row in sheet.rows[:_MAX_TEXTS] for cell in row.cells or ())
    labels = [tab.name for tab in sheets.visible] + [text for text in cells if not is_figure(text)]
    return [*dict.fromkeys(label[:_MAX_TEXT_LENGTH] for label in labels if label)][:_MAX_TEXTS]


def _guess_kind(sheet: Sheet, head: TableHead, file: str) -> str:
    """Return the kind that `_table_kind` suggests, corrected by the type of document; or empty."""
    kind = _table_kind(sheet, normalised_text(" ".join([*head.lines, sheet.name, file])))
    if (by_hand := FileSummary(head=head).manual_act) == DISAGREEMENT:
        kind = ""
    elif not (_is_of_cluster_meeting(head) or _may_have_scores(sheet, head)):
        kind = "" if sheet.marks.is_prose or kind in _SCORE_KINDS else kind
    elif not any(is_figure(cell) for row in sheet.rows for cell in row.cells or ()):
        kind = _kind_without_figures(sheet, head, kind, by_hand)
    elif verifications.is_verification(sheet, head, is_review=kind == reviews.ACT):
        kind = verifications.ACT
    elif kind in {"", CLUSTER_ACT} and _is_of_cluster_meeting(head):
        kind = reviews.ACT
    if kind in {"", UNITS, proposals.ACT}:
        return _award_command(sheet, head) or kind
    return kind


def _kind_without_figures(sheet: Sheet, head: TableHead, kind: str, by_hand: str) -> str:
    """Correct the guessed `kind` of a sheet that may be about scores, but has no numeric cell."""
    is_letter = head.paper.startswith("Công văn") and "bien ban" not in normalised_text(head.title)
    only_mentions_scores = is_letter or by_hand == REGULATION
    if by_hand == verifications.ACT or (
        only_mentions_scores and kind in {reviews.ACT, CLUSTER_ACT}
    ):
        return ""
    if sheet.marks.is_prose and kind != reviews.ACT:  # the user types the missing table
        return reviews.ACT if not by_hand and _is_of_cluster_meeting(head) else ""
    return kind


def _is_of_grades(sheet: Sheet) -> bool:
    """Return whether a sheet lists emulation grades, which have the same names as Party ratings.

    Legal citations and recipients are ignored, because they may name the Party committee anyway.
    """
    rows = (" ".join(map(cell_text, row.cells or ())).strip() for row in sheet.rows[:_MAX_TEXTS])
    texts = map(normalised_text, without_closing([*rows]))
    says = " ".join(text for text in texts if not text.startswith(("can cu ", "xet ", "theo ")))
    # The table that is made from prose has our own heading, which proves nothing.
    says = says.replace("to chuc dang xep loai", "") if sheet.marks.listed else says
    return bool(re.search(r"\b(?:thi dua|xep hang)\b", says)) and not _PARTY_WORDS.search(says)


def _may_have_scores(sheet: Sheet, head: TableHead) -> bool:
    """Return whether a sheet is minutes, or has a table or a sentence that gives points."""
    rows = [[text for cell in row.cells or () if (text := cell_text(cell))] for row in sheet.rows]
    has_table = not sheet.marks.is_prose and any(
        len(cells) > _LETTERHEAD_CELLS or any(map(is_figure, cells)) for cells in rows
    )
    texts = (text for cells in rows for text in cells)
    return has_table or "bien ban" in normalised_text(head.title) or any(map(_POINTS.search, texts))


def _is_of_cluster_meeting(head: TableHead) -> bool:
    """Return whether a paper is a cluster's minutes on scores, or of its year's end."""
    says = normalised_text(" ".join(head.lines))
    on_scores = re.search("bien ban .*(?:thong nhat|(?<!tu )cham|dieu chinh(?: cac)?) diem", says)
    ends_year = re.search("bien ban (?:cuoc |hop |hoi nghi )*(?:tong ket|binh xet)", says)
    return bool(on_scores or ends_year) and normalised_text(head.issuer).startswith(
        ("cum ", "khoi ")
    )


def _award_command(sheet: Sheet, head: TableHead) -> str:
    """Return the ballot, proposal or decision command for a sheet that lists awards; else empty."""
    act = FileSummary(head=head).manual_act
    is_councils = normalised_text(head.issuer).startswith("hoi dong") and head.paper.startswith(
        "Biên bản"
    )
    if (
        is_councils
        and not act
        and any(normalised_text(line).endswith("de nghi") for line in head.lines)
    ):
        act = proposals.ACT
    needed_columns = {
        proposals.BALLOT: {"votes"},
        proposals.ACT: {"name"},
        proposals.DECISION: {"name"},
    }
    if act not in needed_columns:
        return ""
    revokes_awards = re.search("huy (?:bo|quyet)|thu hoi", normalised_text(" ".join(head.lines)))
    if revokes_awards:
        return ""
    header = header_of(sheet, HEADINGS, frozenset({"name"}), guess=True)
    return act if header and needed_columns[act] <= header.places.keys() else ""


def _table_kind(sheet: Sheet, above: str) -> str:
    """Return the kind of a sheet's table, or empty. `above` is its titles and names, normalised.

    A table of criteria is classified by its columns of numbers and the layers that they name. Any
    other table gets the first kind in `fits` that matches.
    """
    top = [
        normalised_text(" ".join(map(cell_text, row.cells or ())))
        for row in sheet.rows[:_MAX_TEXTS]
    ]
    is_minutes = "bien ban" in above and OWN_LAYER not in layers_in(above)
    if is_minutes and any(re.search("don vi .*tieu chi 1 .*tieu chi 2", row) for row in top):
        return reviews.ACT
    unit_header, score_header, criteria_header = (
        _header(sheet, act) for act in (UNITS, UNIT_ACT, criteria.ACT)
    )
    proposal_header = _header(sheet, proposals.ACT)
    if table := criteria_header or (not proposal_header and score_header):
        figure_columns = _columns_with_figures(sheet, table) - {
            column for name, column in table.places.items() if criteria_header or name == "number"
        }
        layers = layers_in(_headings_text(sheet, table, figure_columns)) or layers_in(above)
        # Without a column of scores, or with one that is nobody's, the table only defines criteria.
        if not figure_columns or (not layers and len(figure_columns) == 1 and "tieu chi" in above):
            return criteria.ACT
        if REVIEW_LAYER in layers:
            return reviews.ACT
        is_form = score_header and not unit_header and "points" not in score_header.rivals
        other_kind = CLUSTER_ACT if layers or unit_header else ""
        return UNIT_ACT if is_form else other_kind
    if proposal_header and any(
        summary.layer for summary in read_summary(Sheets("", (sheet,))) or ()
    ):
        return ""  # a summary of scores; its awards may be only the cluster's wish
    rating_header = _header(sheet, ratings.ACT)
    is_grouped = any(ratings.level_heading(row.cells or ()) for row in sheet.rows[:_MAX_TEXTS])
    is_grouped &= bool(_PARTY_WORDS.search(" ".join(top)))
    columns = normalised_text(" ".join(unit_header.headings)) if unit_header else ""
    is_other = re.search(r"(?<!du )\blich (?:truc|hop|cong tac|lam viec)|bien ban", above)
    fits = {
        results.ACT: _header(sheet, results.ACT) or re.search("cao thanh tich|nam truoc", above),
        proposals.ACT: proposal_header,
        reprimands.ACT: _header(sheet, reprimands.ACT),
        ratings.UNIT_RATINGS_ACT: is_grouped
        or (rating_header and rating_header.places.keys() & {"level", *PARTY_LEVELS}),
        reviews.ACT: REVIEW_LAYER in layers_in(f"{above} {columns}"),
        CLUSTER_ACT: OWN_LAYER in layers_in(above),
        UNITS: unit_header
        and not re.search("diem|cham|tieu chi|phieu", columns)
        and ("cluster" in unit_header.places or "danh sach" in above or not is_other),
    }
    return next((kind for kind, does in fits.items() if does), "")


def _columns_with_figures(sheet: Sheet, header: Header) -> set[int]:
    """Return the columns that have a number below the header."""
    rows = (row.cells or () for row in sheet.rows[header.last_row + 1 :])
    return {column for cells in rows for column, cell in enumerate(cells) if is_figure(cell)}


def _headings_text(sheet: Sheet, header: Header, columns: set[int]) -> str:
    """Return the text of some columns in the header and in the row just below it."""
    rows = (row.cells or () for row in sheet.rows[header.first_row : header.last_row + 2])
    headings = (cell for cells in rows for column, cell in enumerate(cells) if column in columns)
    return " ".join(map(cell_text, headings))


def _header(sheet: Sheet, kind: str) -> Header | None:
    """Return a sheet's header if it has all the columns that a kind needs."""
    return whole_header(sheet, UNIT_LIST.columns if kind == UNITS else FILE_KINDS[kind].columns)
