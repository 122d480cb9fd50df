"""Recognise the kind of a file (nhận dạng tệp) by headings and title, without the ledger.

A kind is the name of the command (`act`) that imports the file's table. `ONE` and `MANY` are
the self-scores of one unit and of several. A letter has no table to import, and so no kind;
`by_hand` names the command whose form the clerk types for it. The result is a `FileGlance`,
a small summary that the inbox stores with the file.
"""

import json
from collections.abc import Sequence
from datetime import date
from typing import NamedTuple, Self

from ledger.importing.documents import criteria, proposals, ratings, reprimands, results
from ledger.importing.documents.filled_form import KINDS
from ledger.importing.documents.minutes.council_minutes import is_minutes
from ledger.importing.documents.scores import reviews, verifications
from ledger.importing.documents.scores.self_scores import MANY, ONE
from ledger.importing.enrolment.unit_list import UNIT_LIST
from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.rulebook.regulation import PARTY_LEVELS
from ledger.tables.cells import words
from ledger.tables.file_table import whole_header
from ledger.tables.files.sheets import Listed, Sheet, Sheets
from ledger.tables.headings import Header, header_of, is_figure, plain, without_closing
from ledger.tables.paper_head import TableHead, paper_head
from ledger.tables.proposals import HEADINGS
from ledger.tables.scores.unit_columns import OWN, REVIEWED, layers_in
from ledger.tables.summary.rows import read_summary

UNITS, DISAGREEMENT, POSITION = "unit-list", "dispute.raise", "dispute.state-position"
REGULATION = "regulation.issue"
ORDER = (
    UNITS, criteria.ACT, results.ACT, MANY, ONE, reprimands.ACT, reviews.ACT, ratings.OF_UNITS,
    ratings.ACT, verifications.ACT, proposals.BALLOT, proposals.ACT, proposals.DECISION,
)  # fmt: skip
"""The kinds of files, in the order in which they can be recorded."""
HOLDS = {act: KINDS[act].holds if act in KINDS else "danh sách đơn vị" for act in ORDER}
HOLDS |= {MANY: "điểm tự chấm", ONE: "điểm tự chấm của riêng một đơn vị"}
HOLDS[reviews.ACT] = "biên bản, điểm rà soát"
HOLDS[ratings.ACT] += ", theo tên tổ chức đảng trong sổ"
_COMPLAINT = (
    # Only the paper's own subject counts: minutes and answers quote that of a complaint.
    r"^(?:(?!\b(?:bang (?:tong hop|cham|diem)|"
    r"v v|ve viec|bien ban|bao cao|thong bao|quyet dinh|tra loi|giai quyet)\b).)*"
    r"\b(?:v v|ve viec|don|ban) (?:kien nghi|khieu nai|khong (?:nhat tri|dong y)"
    r"|(?:de nghi|xin) (?:(?:xem xet|xem|xet|cham|ra soat) lai|(?:xem xet )?dieu chinh)"
    r"|(?:de nghi |xin |(?<=don )|(?=.* de nghi ))phuc (?:tra|khao))"
    r"(?: (?:ve |voi |lai |xem xet |dieu chinh |ket qua )*diem\b(?! truong| tap ket)"
    r"|.* (?:(?:cham|tru|\d+) diem|diem (?:thi dua|cham|tieu chi|thuong|tru))\b)"
)
LETTERS = {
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
_OF_PROSE: dict[Listed, str] = {
    "units": UNITS, "ratings": ratings.OF_UNITS, "awards": proposals.DECISION,
    "proposals": proposals.ACT, "reprimands": reprimands.ACT,
}  # fmt: skip
"""The kind of a table that was made from prose, by its subject."""
_OF_SCORES = criteria.ACT, ONE, MANY, reviews.ACT
_POINTS = re.compile(r"(?i)\d ?điểm\b")
_OF_PARTY = re.compile(r"\b(?:chi bo|dang bo|dang uy|co so dang|to chuc dang)\b")
_LETTERHEAD_CELLS = 2
_TEXTS, _LETTERS = 60, 300
"""How many texts of a file, and how many characters of each, are stored for matching names."""


class FileGlance(NamedTuple):
    """A stored summary of a file, so that the inbox can describe it without parsing it again."""

    kind: str = ""
    head: TableHead = TableHead((), "", (), None, "", "")
    labels: Sequence[str] = ()
    """Titles of sheets and texts of the first rows, which may name units."""
    bundle: str = ""
    """The same in all files that are read together; empty if it is read alone."""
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
    def by_hand(self) -> str:
        """Return the act whose form is filled in by hand for it; empty if none is known."""
        says = "" if self.kind else plain(" ".join([self.head.paper, *self.head.lines]))
        proposes = re.search("(?<!khong )de nghi (?:tang|khen)", says) and is_minutes(self.head)
        matches = (act for act, (_, pattern) in LETTERS.items() if re.search(pattern, says))
        return next(matches, proposals.ACT if proposes else "")

    @property
    def turn(self) -> tuple[int, date, bool]:
        """Return the sort key for the order of recording: by command, then by date.

        A dispute sorts after the reviews dated on or before its own date.
        """
        act = self.kind or self.by_hand or (proposals.BALLOT if self.has_rulings else "")
        step = (REGULATION, *ORDER, "").index(reviews.ACT if act == DISAGREEMENT else act)
        if self.by_hand:
            return step, self.day or date.max, True
        by_day = act in KINDS and KINDS[act].is_planned and act not in {ONE, MANY}
        return step, (self.day if by_day else None) or date.min, False

    @property
    def written(self) -> str:
        """Return the summary serialised as JSON."""
        return json.dumps(self._asdict() | {"head": self.head._asdict()}, default=str)

    @classmethod
    def of(cls, text: str) -> Self:
        """Parse the JSON that `written` produced."""
        fields = json.loads(text)
        head = fields.pop("head")
        head["day"] = head["day"] and date.fromisoformat(head["day"])
        return cls(head=TableHead(**head), **fields)


def glance_at(sheets: Sheets, drop: str) -> FileGlance:
    """Recognise and summarise a file. A single unit's self-score form gets `drop` as its bundle."""
    unread = []
    for sheet in sheets.visible:
        head = paper_head(sheet)
        if subject := sheet.marks.listed:  # a complaint or a regulation only speaks of its lists
            by_hand = FileGlance(head=head).by_hand
            is_letter = by_hand in {DISAGREEMENT, REGULATION}
            # A letter that only blames one unit has a form of its own.
            is_of_one = sheet.marks.prose and len(sheet.marks.prose.rows) <= 1
            is_letter |= bool(is_of_one) and by_hand == _OF_PROSE[subject] == reprimands.ACT
            kind = "" if is_letter else _OF_PROSE[subject]
        else:
            kind = _guess_kind(sheet, head, sheets.file)
        if kind == ratings.OF_UNITS and _is_of_grades(sheet):
            kind = ""
        head = head._replace(lines=[line[:_LETTERS] for line in head.lines[:_TEXTS]])
        unread.append(FileGlance(head=head, has_rulings=proposals.has_rulings(sheet)))
        if kind and (subject or not (kind == UNITS and unread[-1].by_hand)):
            cells = (words(c) for row in sheet.rows[:_TEXTS] for c in row.cells or ())
            labels = [s.name for s in sheets.visible] + [c for c in cells if not is_figure(c)]
            return FileGlance(
                MANY if kind == ONE else kind,
                head,
                [*dict.fromkeys(label[:_LETTERS] for label in labels if label)][:_TEXTS],
                drop if kind == ONE else "",
                has_rulings=unread[-1].has_rulings,
            )
    return unread[0] if unread else FileGlance()


def _guess_kind(sheet: Sheet, head: TableHead, file: str) -> str:
    """Return the kind of a sheet by its headings and title; empty if it is of none."""
    kind = _kind(sheet, plain(" ".join([*head.lines, sheet.name, file])))
    if (by_hand := FileGlance(head=head).by_hand) == DISAGREEMENT:
        kind = ""
    elif not (_is_of_cluster_meeting(head) or _may_have_scores(sheet, head)):
        kind = "" if sheet.marks.is_prose or kind in _OF_SCORES else kind
    elif not any(is_figure(cell) for row in sheet.rows for cell in row.cells or ()):
        is_letter = head.paper.startswith("Công văn") and "bien ban" not in plain(head.title)
        is_prose = is_letter or by_hand == REGULATION
        if by_hand == verifications.ACT or (is_prose and kind in {reviews.ACT, MANY}):
            kind = ""
        elif sheet.marks.is_prose and kind != reviews.ACT:  # the user types the missing table
            kind = reviews.ACT if not by_hand and _is_of_cluster_meeting(head) else ""
    elif verifications.is_verification(sheet, head, is_review=kind == reviews.ACT):
        kind = verifications.ACT
    elif kind in {"", MANY} and _is_of_cluster_meeting(head):
        kind = reviews.ACT
    return (_step_to_award(sheet, head) if kind in {"", UNITS, proposals.ACT} else "") or kind


def _is_of_grades(sheet: Sheet) -> bool:
    """Return whether a sheet lists emulation grades, which have the same names as Party ratings.

    Legal citations and recipients are ignored, because they may name the Party committee anyway.
    """
    rows = (" ".join(map(words, row.cells or ())).strip() for row in sheet.rows[:_TEXTS])
    texts = map(plain, without_closing([*rows]))
    says = " ".join(text for text in texts if not text.startswith(("can cu ", "xet ", "theo ")))
    # The table that is made from prose has our own heading, which proves nothing.
    says = says.replace("to chuc dang xep loai", "") if sheet.marks.listed else says
    return bool(re.search(r"\b(?:thi dua|xep hang)\b", says)) and not _OF_PARTY.search(says)


def _may_have_scores(sheet: Sheet, head: TableHead) -> bool:
    """Return whether a sheet is minutes, or has a table or a sentence that gives points."""
    rows = [[text for cell in row.cells or () if (text := words(cell))] for row in sheet.rows]
    has_table = not sheet.marks.is_prose and any(
        len(cells) > _LETTERHEAD_CELLS or any(map(is_figure, cells)) for cells in rows
    )
    texts = (text for cells in rows for text in cells)
    return has_table or "bien ban" in plain(head.title) or any(map(_POINTS.search, texts))


def _is_of_cluster_meeting(head: TableHead) -> bool:
    """Return whether a paper is a cluster's minutes on scores, or of its year's end."""
    says = plain(" ".join(head.lines))
    on_scores = re.search("bien ban .*(?:thong nhat|(?<!tu )cham|dieu chinh(?: cac)?) diem", says)
    ends_year = re.search("bien ban (?:cuoc |hop |hoi nghi )*(?:tong ket|binh xet)", says)
    return bool(on_scores or ends_year) and plain(head.issuer).startswith(("cum ", "khoi "))


def _step_to_award(sheet: Sheet, head: TableHead) -> str:
    """Return the ballot, proposal or decision command for a sheet that lists awards; else empty."""
    act = FileGlance(head=head).by_hand
    is_councils = plain(head.issuer).startswith("hoi dong") and head.paper.startswith("Biên bản")
    if is_councils and not act and any(plain(line).endswith("de nghi") for line in head.lines):
        act = proposals.ACT
    needed_columns = {
        proposals.BALLOT: {"votes"},
        proposals.ACT: {"name"},
        proposals.DECISION: {"name"},
    }
    if act not in needed_columns or re.search(
        "huy (?:bo|quyet)|thu hoi", plain(" ".join(head.lines))
    ):
        return ""
    header = header_of(sheet, HEADINGS, frozenset({"name"}), guess=True)
    return act if header and needed_columns[act] <= header.places.keys() else ""


def _kind(sheet: Sheet, above: str) -> str:
    """Return the kind of a sheet's table; empty if it is of none."""
    top = [plain(" ".join(map(words, row.cells or ()))) for row in sheet.rows[:_TEXTS]]
    is_minutes = "bien ban" in above and OWN not in layers_in(above)
    if is_minutes and any(re.search("don vi .*tieu chi 1 .*tieu chi 2", row) for row in top):
        return reviews.ACT
    unit_header, score_header, criteria_header = (
        _header(sheet, act) for act in (UNITS, ONE, criteria.ACT)
    )
    proposal_header = _header(sheet, proposals.ACT)
    if table := criteria_header or (not proposal_header and score_header):
        headings = sheet.rows[table.first : table.last + 2]
        figure_columns = {
            column
            for row in sheet.rows[table.last + 1 :]
            for column, cell in enumerate(row.cells or ())
            if is_figure(cell)
        } - {column for name, column in table.places.items() if criteria_header or name == "number"}
        figure_headings = (
            cell
            for row in headings
            for column, cell in enumerate(row.cells or ())
            if column in figure_columns
        )
        layers = layers_in(" ".join(map(words, figure_headings))) or layers_in(above)
        if not figure_columns or (not layers and len(figure_columns) == 1 and "tieu chi" in above):
            return criteria.ACT
        if REVIEWED in layers:
            return reviews.ACT
        is_form = score_header and not unit_header and "points" not in score_header.rivals
        return ONE if is_form else MANY if layers or unit_header else ""
    if proposal_header and any(
        summary.layer for summary in read_summary(Sheets("", (sheet,))) or ()
    ):
        return ""  # a summary of scores; its awards may be only the cluster's wish
    rating_header = _header(sheet, ratings.ACT)
    is_grouped = any(ratings.level_heading(row.cells or ()) for row in sheet.rows[:_TEXTS])
    is_grouped &= bool(_OF_PARTY.search(" ".join(top)))
    columns = plain(" ".join(unit_header.headings)) if unit_header else ""
    is_other = re.search(r"(?<!du )\blich (?:truc|hop|cong tac|lam viec)|bien ban", above)
    fits = {
        results.ACT: _header(sheet, results.ACT) or re.search("cao thanh tich|nam truoc", above),
        proposals.ACT: proposal_header,
        reprimands.ACT: _header(sheet, reprimands.ACT),
        ratings.OF_UNITS: is_grouped
        or (rating_header and rating_header.places.keys() & {"level", *PARTY_LEVELS}),
        reviews.ACT: REVIEWED in layers_in(f"{above} {columns}"),
        MANY: OWN in layers_in(above),
        UNITS: unit_header
        and not re.search("diem|cham|tieu chi|phieu", columns)
        and ("cluster" in unit_header.places or "danh sach" in above or not is_other),
    }
    return next((kind for kind, does in fits.items() if does), "")


def _header(sheet: Sheet, kind: str) -> Header | None:
    """Return a sheet's header if it has all the columns that a kind needs."""
    return whole_header(sheet, UNIT_LIST.columns if kind == UNITS else KINDS[kind].columns)
