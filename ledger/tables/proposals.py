"""Read a list of award proposals (danh sách đề nghị khen thưởng): nominee, award and votes.

Collectives (organisations) are matched to units by name. Persons are outside this ledger; they
are listed as left out. Every other row is a heading, an error, or reported as skipped. The
award, whose code is called a `level`, may come from a column, a heading between the rows, or
the text of the document (the "paper") above the table.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ledger.kernel import patterns as re
from ledger.rulebook.regulation import AWARDS
from ledger.tables.candidates import (
    NO,
    choose,
    with_chosen_columns,
    with_named_columns,
)
from ledger.tables.cells import a_text, words
from ledger.tables.faults import FileFault, printable_excerpt
from ledger.tables.file_table import Column
from ledger.tables.headings import find_header, plain
from ledger.tables.occasions import Occasion, occasion
from ledger.tables.outsiders import OUTSIDE, listed_unit
from ledger.tables.paper_head import is_signing, paper_head
from ledger.tables.prose_lists.prose import SOURCE
from ledger.tables.scores.printed_sums import LOOK_AGAIN
from ledger.tables.shorthand import AWARD_BEGINS, is_none, several
from ledger.tables.table import RowReading, SheetLayout, TableReading
from ledger.text.names import (
    is_collective,
    suggestion,
    unit_named,
    units_mentioned,
    without_own_place,
)

HEADINGS: Mapping[str, Sequence[str]] = {
    "name": (
        "Tên tập thể, cá nhân", "Tên tập thể", "Họ tên", "Họ và tên", "Tên đơn vị", "Đơn vị",
        "Tập thể, cá nhân", "Tên tập thể, cá nhân, hộ gia đình",
    ),
    "award": (
        "Danh hiệu, hình thức đề nghị", "Hình thức khen thưởng", "Danh hiệu thi đua", "Danh hiệu",
        "Danh hiệu, hình thức khen thưởng", "Đề nghị khen thưởng", "Hình thức, danh hiệu",
        "Đề nghị", "Danh hiệu thi đua, hình thức khen thưởng",
        "Hình thức khen thưởng, danh hiệu thi đua",
    ),
    "position": ("Chức vụ, đơn vị công tác", "Chức vụ", "Phân loại cán bộ", "Đơn vị công tác"),
    "kind": ("Phân loại khen thưởng", "Đối tượng", "Loại đối tượng", "Phân loại đối tượng"),
    "votes": ("Số phiếu đồng ý", "Số phiếu", "Phiếu đồng ý", "Kết quả bỏ phiếu"),
    "clause": (SOURCE,),
}  # fmt: skip

_VOTES = re.compile(r"([0-9]{1,4})(?:\s*/\s*([0-9]{1,4}))?(?:\s*phiếu)?")
_NEEDED = frozenset(("name", "award"))
COLUMNS = tuple(
    Column(
        name,
        a_text,
        name not in _NEEDED,
        headings=tuple(headings),
        above=name == "award",
        personal=name in {"name", "position"},
    )
    for name, headings in HEADINGS.items()
)
_NAME_HEADINGS = frozenset(map(plain, HEADINGS["name"]))
_SECTION = re.compile(
    r"(?:\w{1,3} )?(?:(?:doi voi|khen thuong|danh sach|ve|cac) )*(tap the|ca nhan)\b"
)
_AN_AWARD = re.compile(r"\b(?:co thi dua|(?:bang|giay) khen|danh hieu|chien si|huan chuong)\b")
_DENIED = re.compile(r"\b(?:khong|chua) (?:duoc |de nghi|xet|tang|dat|du )")
_GIVER = re.compile(r"\b(?:khen|thi dua) cua\b")
_GIVES = re.compile(
    r"(?i)(?!căn cứ |theo |xét đề ).*\b(?:tặng(?: thưởng)?|công nhận(?= danh hiệu| tập thể)) (.+?)"
    r"(?:,? (?:cho|đối với|vì|kèm theo) (.*)|[:.])?"
)
"""A sentence that grants something: what, and to whom."""
_MANY = re.compile(r"(?i)(?:\d+|các|những) ")
_FOR_MERITS = re.compile(r"(?i) (?:đã|vì|có thành tích) .*")
_NUMBERED = re.compile(r"(?:[IVX]+|[A-E]|\d)[.)] (.+?):?")
_A_TITLE = re.compile(r"\blao dong (?:tien tien|xuat sac)\b")
_FOR_PERSONS = re.compile(r"(?!.*\b(?:tap the|don vi)\b).*\b(?:ca nhan|ong|dong chi)\b")
_COUNTED = re.compile(r"tong (?:cong |so )?([0-9]{1,4}) tap the")
_COMMITTEE = re.compile(r"\b(?:ubnd|uy ban nhan dan)\b.*")
_AROUND = re.compile(
    r"^(?:[ivx]+|[a-e]) |\b(?:de nghi|danh (?:hieu|sach)|hinh thuc|khen thuong|tap the|ca nhan"
    r"|don vi|doi voi|cac|cap|cho|xet|nam(?: hoc)?|\d+)\b"
)
"""Words around the name of an award that do not make it another one."""
_SMALL = frozenset({"cua", "ubnd", "chu", "tich", "tang", "uy", "ban", "nhan", "dan"})


class Proposal(NamedTuple):
    """A collective proposed for an award, with the votes in favour and the number of voters."""

    unit: str
    level: str
    in_favour: int | None
    voters: int | None
    line: int


@dataclass(slots=True)
class ProposalList:
    """The proposals of a list, the persons left out, all errors, and what else was not read."""

    proposals: list[Proposal] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)
    faults: list[FileFault] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    occasions: dict[Proposal, Occasion] = field(default_factory=dict)
    """The reason that the document gives for each proposal."""


def settle_awards(table: TableReading) -> None:
    """Decide which column of each sheet holds the award, asking a person if it is unclear.

    «Danh hiệu» (title) and «Hình thức khen thưởng» (form of award) are both kept. A sheet
    is dropped if it names no award, or while its question is open.
    """
    parts = []
    for part in table.parts:
        header, rivals = part.header, part.header.rivals.get("award", ())
        if "award" not in header.places and not _granting_lines(part):
            header = with_named_columns(table, part.sheet, header, {"award"})
            if "award" not in header.places:
                continue
        headings = [plain(header.heading(index)).removesuffix(" thi dua") for index in rivals]
        if sorted(headings) == ["danh hieu", "hinh thuc khen thuong"]:
            header = header.with_place("title", rivals[headings.index("danh hieu")])
            header = header._replace(rivals={}, called={**header.called, "title": "Danh hiệu"})
        if chosen_header := with_chosen_columns(table, part.sheet, header, ["award"]):
            parts.append(part.with_header(chosen_header))
    table.parts = tuple(parts)


def _award_granted_in(line: str) -> str:
    """Return the award in a sentence or a numbered heading; the whole line if it has several."""
    text = plain(line)
    gives = _GIVES.fullmatch(line[:500])
    is_named = _AN_AWARD.search(text) or _A_TITLE.search(text)
    match = gives or (is_named and _NUMBERED.fullmatch(line))
    if not match or _DENIED.search(text):
        return ""
    return line if len({*_AN_AWARD.findall(text)} - {"danh hieu"}) > 1 else match[1]


def _granting_lines(part: SheetLayout) -> list[str]:
    """Return the lines above a table without a column of awards that may name its award.

    That is the heading or sentence that introduces it, or else every article that grants one.
    """
    lines = () if "award" in part.places else paper_head(part.sheet, part.header).lines
    for line in lines[::-1]:
        is_article = plain(line).startswith("dieu ")
        if _award_granted_in(line) and (line.endswith(":") or not is_article):
            return [line]
        if is_article or is_signing([line]):
            break
    granting = [line for line in lines if _award_granted_in(line)]
    return [line for line in granting if plain(line).startswith("dieu ")] or granting


def _award_of_paper(part: SheetLayout, units: Mapping[str, str], awards: Mapping[str, str]) -> str:
    """Return the award of a table's collectives, if the text above it leaves only one."""
    lines = _granting_lines(part)
    if lines[1:]:
        lines = [n for n in lines if not (_FOR_PERSONS.match(plain(n)) or _grantees(n, units))]
    grants = {
        award_named(award, "", awards) or award: award
        for award in map(_award_granted_in, lines[::-1])
    }
    return grants.popitem()[1] if len(grants) == 1 else ""


def _grantees(line: str, units: Mapping[str, str]) -> set[str]:
    """Return the units to which a sentence itself grants something."""
    gives = _GIVES.fullmatch(line[:500])
    whom = (gives and gives[2]) or ""
    if _MANY.match(whom):  # names may follow a colon; others only say whose collectives they are
        whom = whom.partition(":")[2]
    return units_mentioned(_FOR_MERITS.sub("", whom), units) if whom else set()


def name_prose_grants(
    table: TableReading,
    proposal_list: ProposalList,
    units: Mapping[str, str],
    awards: Mapping[str, str],
) -> None:
    """Remark on each award that a sentence grants but no row lists; only rows are recorded."""
    listed_awards = {(proposal.unit, proposal.level) for proposal in proposal_list.proposals}
    sheets = (s for s in table.sheets.visible if not s.marks.listed)  # those have their own check
    cells = (c for sheet in sheets for row in sheet.rows for c in row.cells or ())
    for line in (" ".join(words(cell).split()) for cell in cells):
        if (grantees := _grantees(line, units)) and not _FOR_PERSONS.match(plain(line)):
            award = _award_granted_in(line)
            level = award_named(award, "", awards)
            if award and (
                lacking := [units[u] for u in sorted(grantees) if (u, level) not in listed_awards]
            ):
                says = f"không ghi «{printable_excerpt(award)}» của {', '.join(lacking)}"
                table.remark(f"{says}, vì chỉ nêu trong câu văn, không có trong bảng, {LOOK_AGAIN}")


def proposals_in(
    table: TableReading,
    units: Mapping[str, str],
    awards: Mapping[str, str],
    bodies: Sequence[str] = (),
) -> ProposalList:
    """Return the proposals in the tables that were found; `bodies` has the ledger's names."""
    result = ProposalList(faults=table.faults, remarks=table.remarks)
    heads = [paper_head(sheet_part.sheet, sheet_part.header).lines for sheet_part in table.parts]
    paper = [line for lines in heads for line in lines]
    for sheet_part, lines in zip(table.parts, heads, strict=True):
        introducing = [line for line in lines if _award_granted_in(line)]
        introducing = introducing[-1:] if "".join(introducing[-1:]).endswith(":") else introducing
        collectives: set[str] = set()
        for part in _tables(sheet_part):
            of_paper = _award_of_paper(part, units, awards)
            listing = _List(table, units, bodies, result, awards, collectives, of_paper)
            for row in table.walk(part, sums=True, is_note=RowReading.is_signing):
                count_before = len(result.proposals)
                listing.read(row)
                for proposal in result.proposals[count_before:]:
                    cells = [words(cell) for cell in row.cells]
                    clause = row.text("clause")
                    above = [clause] if clause else [listing.award_above, *introducing]
                    result.occasions[proposal] = occasion(cells, above, paper)
    table.name_left_out()
    return result


def _tables(part: SheetLayout) -> Iterator[SheetLayout]:
    """Yield the tables on a sheet; that of the persons often has other columns."""
    sheet = part.sheet
    for index, row in enumerate(sheet.rows[part.last + 1 :], part.last + 1):
        is_named = _NAME_HEADINGS.intersection(map(plain, row.cells or ()))
        header = find_header([row], HEADINGS, _NEEDED) if is_named else None
        if header and header.places.keys() >= _NEEDED and row.number not in sheet.grid.ruled_rows:
            yield replace(part, sheet=replace(sheet, rows=sheet.rows[:index]))
            is_same = header.headings == part.header.headings
            part = SheetLayout.of(
                sheet, (part.header if is_same else header)._replace(first=index, last=index)
            )
            sheet.grid.took(row.number, "heading")
    yield part


@dataclass(slots=True)
class _List:
    """Reads one table row by row; headings between rows name the award, or begin the persons."""

    table: TableReading
    units: Mapping[str, str]
    bodies: Sequence[str]
    result: ProposalList
    awards: Mapping[str, str]
    collectives: set[str]
    of_paper: str
    """The award of all rows for which the table names none, until a heading names another."""
    section: str = ""
    """«tap the» (collectives) or «ca nhan» (persons), if a heading has said so."""
    award_above: str = ""

    def read(self, row: RowReading) -> None:
        """Read a row as a heading, a person or a collective, or say that it is none of these."""
        texts = [text for cell in row.cells if (text := words(cell))]
        name = row.text("name")
        award_cells = filter(None, map(row.text_unless_none, ("title", "award")))
        name = without_own_place(name, self.units, self.bodies)
        award = "; ".join(award_cells) or row.text("award") or row.text("title")
        if not row.is_usable():
            is_line = (name and award) or texts[0].isdigit()
            self.award_above = self.award_above if is_line else ""
        elif row.ruled == "line":
            self._read_nominee(row, name, award)
        elif row.ruled:
            self.award_above = " ".join(texts) if row.ruled == "group" else self.award_above
        elif not name and award_named(award, self.award_above, self.awards):
            self.table.fault(row, "name", "để trống")
        elif name and (award or self._is_listed(row, name)):
            self._read_nominee(row, name, award)
        else:
            self._read_heading(row, name or " ".join(texts))

    def _is_listed(self, row: RowReading, name: str) -> bool:
        """Return whether a row without an award is a nominee rather than a heading."""
        if unit_named(name, self.units):
            return True
        if _SECTION.match(plain(name)) or self._names_award(name):
            return False
        first = words((row.cells or [""])[0])
        return bool(first.isdigit() or is_collective(name) or row.text("position"))

    def _names_award(self, text: str) -> bool:
        matches = (plain(name) in plain(text) for name in self.awards.values())
        return bool(_AN_AWARD.search(plain(text)) or _A_TITLE.search(plain(text))) or any(matches)

    @property
    def _level_of_paper(self) -> str:
        return award_named(self.of_paper, "", self.awards) or ""

    def _read_heading(self, row: RowReading, text: str) -> None:
        section = _SECTION.match(plain(text))
        is_award = self._names_award(text)
        self.award_above = text
        if is_award and award_named(text, "", self.awards) != self._level_of_paper:
            self.of_paper = ""
        row.took("total" if _COUNTED.match(plain(text)) else "group")
        if section:
            self.section = section[1]
        elif total := _COUNTED.match(plain(text)):
            if int(total[1]) != len(self.collectives):
                says = f"ghi {total[1]} tập thể, đọc được {len(self.collectives)}"
                self.result.remarks.append(f"{self._line(row)} {says}")
        elif not is_award:
            self.table.leave_out(row, "không phải là một đề nghị")

    def _read_nominee(self, row: RowReading, name: str, award: str) -> None:
        """Read the row of a person or of a collective; a collective may have a workplace too."""
        unit = unit_named(name, self.units)
        stated_kind = plain(row.text("kind"))
        by_header = plain(row.part.header.heading(row.part.places["name"])).startswith("ho")
        kind = next((kind for kind in ("ca nhan", "tap the") if kind in stated_kind), None)
        if kind is None and (is_collective(name) or name == self.units.get(unit or "")):
            kind = "tap the"
        kind = kind or self.section or ("ca nhan" if by_header else None)
        kind = "tap the" if row.ruled else kind
        in_doubt = kind is None and row.text("position")
        if kind == "ca nhan" or (in_doubt and unit is None):
            self.result.left_out.append(name)
            row.took("out", "cá nhân")
            return
        if award and is_none(award):
            self.table.leave_out(row, "không đề nghị khen thưởng")
            return
        self.collectives.add(unit or name)
        if not (in_doubt or unit_named(name, self.units, keep_brackets=True)):
            fault = row.at("name", "không rõ là đơn vị nào trong sổ cái")
            if (unit := listed_unit(self.table, fault, name, self.units)) == "":
                row.took("out", OUTSIDE)
                return
        elif in_doubt:  # wards and schools are named after persons
            says = "không rõ là tập thể hay cá nhân"
            self.table.fault(row, "name", says, suggestion(name, self.units))
        each = [award] if _DENIED.search(plain(award)) else several(award, AWARD_BEGINS)
        if not each and self.of_paper and not self._names_award(self.award_above):
            each = [self.of_paper]
            self.table.remark(f"khen thưởng của cả bảng: {self.of_paper}")
        levels = [level for text in each or [self.award_above] if (level := self._level(row, text))]
        row.records("name", self.units.get(unit or ""))
        row.records("award", "; ".join(self.awards[level] for level in levels) or None)
        if unit and levels and not in_doubt:
            votes = self._votes(row)
            self.result.proposals += (Proposal(unit, level, *votes, row.number) for level in levels)

    def _level(self, row: RowReading, award: str) -> str | None:
        """Return the code of the award in a text, or None; ask if the match is only partial."""
        level = award_named(award, self.award_above, self.awards)
        if level is None:
            return self._chosen_level(row, award)
        name, is_headed = (
            self.awards[level],
            _distinctive_words(award) <= _distinctive_words(self.award_above),
        )
        texts = [award, self.award_above] if is_headed else [award]
        if not (longer_texts := [text for text in texts if says_more(text, name)]):
            return level
        fault = row.at("award", f"chỉ giống một phần với «{name}»")
        candidates = {level: "đúng", NO: "không, là khen thưởng khác; không ghi"}
        answer = choose(
            self.table, fault, f"«{longer_texts[0]}» có phải là «{name}» không?", candidates
        )
        if answer == NO:
            self.table.leave_out(
                row, f"«{printable_excerpt(longer_texts[0])}» không thuộc quy định này"
            )
        return level if answer == level else None

    def _chosen_level(self, row: RowReading, award: str) -> str | None:
        """Ask which award a text means, once for all its rows. A blank cell is an error."""
        says = "không rõ là hình thức khen thưởng nào"
        fault = row.at("award", says, ", ".join(self.awards.values()))
        if "award" in row.part.places and (not award or _DENIED.search(plain(award))):
            self.table.add(fault)
            return None
        subject = (
            f"«{printable_excerpt(award)}»"
            if award
            else f"Danh sách từ {self._line(row, first=True)}"
        )
        candidates = {**self.awards, NO: "khen thưởng khác; không ghi"}
        answer = choose(self.table, fault, f"{subject} là khen thưởng nào?", candidates)
        if answer == NO:
            self.table.leave_out(row, "khen thưởng không thuộc quy định này")
        return None if answer == NO else answer

    def _votes(self, row: RowReading) -> tuple[int | None, int | None]:
        text = row.text("votes")
        if votes := _VOTES.fullmatch(text):
            return int(votes[1]), int(votes[2]) if votes[2] else None
        if text:
            self.result.remarks.append(
                f"{self._line(row)}: không đọc được số phiếu «{printable_excerpt(text)}»"
            )
        return None, None

    def _line(self, row: RowReading, *, first: bool = False) -> str:
        sheet = row.part.sheet
        number = sheet.rows[row.part.last + 1].number if first else row.number
        return f"dòng {number}" + (f" của trang «{sheet.name}»" if sheet.name else "")


def award_named(award: str, above: str = "", awards: Mapping[str, str] = AWARDS) -> str | None:
    """Return the award that a cell means, with the help of the heading above it.

    >>> award_named("Cờ thi đua", "Cờ thi đua của UBND Thành phố"), award_named("Bằng khen")
    ('CITY_FLAG', 'CITY_MERIT')
    >>> award_named("Cờ thi đua") is None
    True
    >>> award_named("Không đề nghị Giấy khen"), award_named("Bằng khen, Giấy khen")
    (None, None)
    >>> award_named("Bằng khen", "Bằng khen của Thủ tướng Chính phủ") is None
    True
    """
    text = plain(award.replace("(", " "))
    kinds = {*_AN_AWARD.findall(text)} - {"danh hieu"}
    if _DENIED.search(text) or len(kinds) > 1:
        return None
    if _distinctive_words(award) <= _distinctive_words(above) and _GIVER.search(plain(above)):
        award = above  # the heading says whose award it is
    cell_words, all_words = _distinctive_words(award), _distinctive_words(f"{award} {above}")
    award_words = {code: _distinctive_words(name) for code, name in awards.items()}
    matches = [code for code, telling in award_words.items() if telling <= cell_words]
    matches = matches or [code for code, telling in award_words.items() if telling <= all_words]
    matches = [
        code
        for code in matches
        if not any(award_words[code] < award_words[other] for other in matches)
    ]
    likely = matches or [
        code for code, telling in award_words.items() if cell_words and cell_words <= telling
    ]
    return likely[0] if len(likely) == 1 else None


def says_more(wording: str, name: str) -> bool:
    """Return whether `wording` has words beyond `name` that suggest another issuer's award.

    The name of a People's Committee (UBND) does not count, unless `name` has another
    issuer.

    >>> [says_more(f"Giấy khen của {by}", "Giấy khen") for by in ("Quận ủy", "UBND quận Mẫu")]
    [True, False]
    """
    text, plain_name = (plain(phrase.replace("(", " ")) for phrase in (wording, name))
    if _COMMITTEE.search(plain_name) or " cua " not in plain_name:
        text = _COMMITTEE.sub("", text)
    return bool(
        {*_AROUND.sub(" ", text).split()} - {*plain_name.split(), "cua", "chu", "tich", "tang"}
    )


def _distinctive_words(text: str) -> set[str]:
    """Return the words that tell awards apart."""
    return set(plain(text).split()) - _SMALL
