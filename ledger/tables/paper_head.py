"""Read a document's title, issuer, number and date from the text around its table.

That text is the "head" (phần đầu văn bản) of a "paper", an official document. It usually has a
letterhead with the issuer below its parent organisation, a number («Số: 15/QĐ-UBND»), a "dateline"
(«Hà Nội, ngày 5 tháng 12 năm 2024») and a title. Each is found by the words that it starts with.
Patterns without diacritics match `normalised_text`, which drops diacritics, case and punctuation.

A "body" is an organisation, and the "owner" is the unit (competing organisation) that the table is
about. `names` maps the units' codes to their names.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from itertools import takewhile
from typing import NamedTuple
from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.kernel.values import printed_day
from ledger.tables.cells import cell_text, typed_day
from ledger.tables.files.sheets import Cell, Sheet, SheetRow
from ledger.tables.headings import HEADER_SEARCH_ROWS, Header, is_figure, normalised_text
from ledger.text.names import Namesakes, is_collective, unit_in_head, unit_named

_DAY = re.compile(r"\bngay\b[ 0-9]*(?:thang\b[ 0-9]*)?nam 20\d\d")
_YEARS = re.compile(r"\b(?:nam(?: hoc| thi dua| cong tac)?|thang \d\d?) (20\d\d)(?: (20\d\d))?\b")
_ONLY_YEARS = re.compile(r"\b(20\d\d)(?: (20\d\d))?\b")
_CITES = re.compile(r"\b(?:kem theo|can cu)\b.*|^theo\b.*")
_TITLE = re.compile(r"(?i)((?:bảng|phiếu|danh sách|kết quả|báo cáo|biên bản|tổng hợp|tờ trình) .*)")
_ISSUER = re.compile(r"(?i)((?:ubnd|(?:ủy|uỷ) ban|hội đồng|ban|đảng bộ|\w+ (?:ủy|uỷ)) .*)")
_OFFICE = re.compile(
    _ISSUER.pattern
    + "|(?:(?:văn )?phòng|sở|thanh tra|trường|trạm|trung tâm|khối|cụm|thôn|tổ dân phố"
    "|chi (?:bộ|đoàn|hội)|công (?:an|đoàn)|đoàn|hội(?! nghị)) .*"
)
_BELOW_LETTERHEAD = re.compile(
    r"(?i)số(?: ?:| \d)|quyết định|biên bản|v/v|kính gửi|.*\bnăm 20\d\d$"
)
_NUMBER = re.compile(
    r"(?:(?:[^a-z]* )?S[ốỐ] ?: ?|(?:(?:[^a-z]* )?Số|SỐ) (?=\d+\w? ?[/-] ?(?:\d{4}/)?[A-ZĐ]{2}))"
    r"(\d+\w? ?[/-] ?\w[\w/&-]*).*"
)
"""A document number. Without a colon it needs letters such as QĐ, to exclude street addresses."""
_PAPERS = {
    "QĐ": "Quyết định", "BB": "Biên bản", "BC": "Báo cáo", "HD": "Hướng dẫn", "KH": "Kế hoạch",
    "TB": "Thông báo", "TTR": "Tờ trình", "NQ": "Nghị quyết", "BTH": "Bảng tổng hợp",
    "CV": "Công văn",
}  # fmt: skip
"""Kinds of papers by their symbols (Nghị định 30/2020, annex III); a letter has «V/v»."""
_DATELINE = re.compile(
    r"(?i)(?:(?!.*\b(?:theo|căn cứ) )[^/:]{1,40}, ?)?ngày(?: \w+:|:)? (\d.*\d)\.?"
)
_ATTACHED = re.compile(
    r"(?i).*\bkèm theo (?!(?:\w+ ){0,2}(?:tiền|này)\b|(?:\w+ )?thưởng)(\D+\d[^()]*)\)?\.?"
)
"""«Attached to <document>». Excludes prize money (tiền thưởng) and «this decision» (… này)."""
# The heading of a column that lists organisations, such as «Tên đơn vị».
_NAMES_BELOW = re.compile(
    r"(?:ten )?(?:don vi|tap the|to chuc|chi bo|dang bo)(?: co so| dang| ca nhan| chi bo| dang bo)*"
)
_OWNER = re.compile(r"(?i)(?:tên )?(?:đơn vị(?! tính)|tập thể)[^:]{0,20}: ?(\w.*)")
_SIGNER = re.compile(
    r"(?i)\(ký|nơi nhận|(?:người lập|\w+ trưởng|chủ tịch|chánh văn phòng)"
    r"(?: biểu| đơn vị)?(?:$|\s+\()"
)
_DRAFT = re.compile(
    r"(?i)(?:(?!căn cứ|theo |xét |điều \d|- )(?!.*[.;]$).*\b|\W*)(dự (?:thảo|kiến))\b.*"
)
"""The word for «draft» or «tentative» in a title or a label, but not in a sentence."""
_SIDE_BY_SIDE = 2
"""A letterhead has two columns; so have the signatures."""


class TableHead(NamedTuple):
    """The lines above a table, and what they say. What they do not say is empty, or None."""

    lines: Sequence[str]
    title: str
    years: Sequence[int]
    """The year that it is about; two for a school year."""
    day: date | None
    """The date in its own dateline, above or below the table; never that of `document`."""
    document: str
    """What it is attached to, such as «Quyết định số 15/QĐ-UBND ngày 20/01/2026»."""
    issuer: str
    """The lowest body of the letterhead; those above it are its parents."""

    @property
    def paper(self) -> str:
        """Return a citation of this document (kind, number, date); "" if it has no number."""
        if not (number := _first_match(_NUMBER, self.lines).replace(" ", "")):
            return ""
        kinds = (_PAPERS[part] for part in re.split("[/-]", number.upper()) if part in _PAPERS)
        kind = next(kinds, "Công văn" if "V/v" in " ".join(self.lines) else "Văn bản")
        return f"{kind} số {number}" + (f" ngày {self.day:%d/%m/%Y}" if self.day else "")

    @property
    def citation_and_day(self) -> tuple[str, date | None]:
        """Return this document's citation and date, or else those of its covering report.

        Any other kind of document to which it is attached has more likely issued the blank
        form.
        """
        if self.paper or self.day or not self.document.casefold().startswith("báo cáo"):
            return self.paper, self.day
        return self.document.partition(" của ")[0], printed_day(self.document)

    def unit_code(self, names: Mapping[str, str]) -> str | None:
        """Return the code of the only one of `names` that the head names exactly, or None."""
        return unit_in_head(self.lines, "", names)

    def owner_has_longer_name(self, names: Mapping[str, str]) -> bool:
        """Return whether the owner's name merely contains one of `names`.

        «Công đoàn phường Mẫu» is the trade union of the ward «phường Mẫu», not the ward.
        """
        owner = _first_match(_OWNER, self.lines[::-1]) or self.issuer
        parts = (owner, *re.split(r"(?i)[,;]| [-–] | (?:quận|huyện|thành phố|tỉnh) ", owner))
        is_whole = any(unit_named(part, names, keep_brackets=True) for part in parts)
        return not is_whole and bool(unit_in_head([owner], "", names))

    def owner(self, names: Mapping[str, str]) -> str:
        """Return the text that most likely names the unit, to ask about if `unit_code` fails."""
        namesakes = Namesakes(names)
        bottom_up = self.lines[::-1]
        parent = _first_match(_ISSUER, self.lines)
        bodies = (line for line in bottom_up if is_collective(line) and line != parent)
        candidates = [*filter(namesakes.similar_to, bottom_up), *bodies]
        if labelled_owner := _first_match(_OWNER, bottom_up):  # «Đơn vị: …» (unit: …)
            return labelled_owner
        if self.owner_has_longer_name(names):
            return self.issuer
        return candidates[0] if candidates else ""


def paper_head(sheet: Sheet, header: Header | None = None) -> TableHead:
    """Parse the text above `header`; without a header, the text above the first table-like row."""
    top = sheet.rows[:HEADER_SEARCH_ROWS]
    # A title such as «Thành tích năm 2024» can be mistaken for the header's first row; undo that.
    if header and header.first_row < header.last_row and len(_texts([top[header.first_row]])) == 1:
        header = header._replace(first_row=header.first_row + 1)
    cells = _texts(top[: header.first_row] if header else takewhile(_is_prose, top))
    lines = [" ".join(text.split()) for text in cells]
    title = _first_match(_TITLE, lines)
    # A table of two columns without figures looks like prose, but its rows name no issuer.
    rows_above_names = takewhile(lambda row: not _heads_names(row), top)
    letterhead_end = sum(len(_texts([row])) for row in rows_above_names)
    return TableHead(
        lines,
        title,
        years=next((span for line in (title, *lines) for span in years_in(line)), ()),
        day=_dateline_day(sheet, cells, lines),
        document=_first_match(_ATTACHED, lines),
        issuer=_issuer(cells[:letterhead_end]) or _first_match(_ISSUER, lines[:letterhead_end]),
    )


def _dateline_day(sheet: Sheet, cells: list[str], lines: list[str]) -> date | None:
    """Return a table's date. `cells` are the texts above it; `lines` has each on a single line."""
    # In Word, the text above a table may include the previous table's dateline and signatures.
    last_signer = max((n for n, line in enumerate(lines) if _SIGNER.match(line)), default=0)
    last_rows_upwards = sheet.rows[:-HEADER_SEARCH_ROWS:-1]
    texts_below = _texts(takewhile(_is_prose, last_rows_upwards))
    candidates = "\n".join(cells[last_signer:] + texts_below).split("\n")
    number_above = _first_match(_NUMBER, lines[:last_signer])
    if number_above and not _first_match(_NUMBER, lines[last_signer:]):
        candidates += lines  # the table is the annex of the paper that is signed above it
    return typed_day(_first_match(_DATELINE, (" ".join(line.split()) for line in candidates)))


def _heads_names(row: SheetRow) -> bool:
    """Return whether a row is the header of a list of bodies."""
    texts = _texts([row])
    is_label = ":" in "".join(texts) or any(map(_ISSUER.match, texts[1:]))
    return not is_label and any(_NAMES_BELOW.fullmatch(normalised_text(text)) for text in texts)


def _issuer(cells: Iterable[str]) -> str:
    """Return the last body above number and title; its name may take several lines of a cell."""
    issuer = ""
    for cell in cells:
        may_continue = False
        for line in (" ".join(line.split()) for line in cell[:500].split("\n")):
            if _TITLE.match(line) or (_BELOW_LETTERHEAD.match(line) and not _DATELINE.match(line)):
                return issuer
            if _OFFICE.match(line):
                issuer, may_continue = line, True
            elif may_continue and normalised_text(line):
                issuer += f" {line}"
    return issuer


def draft_word(lines: Iterable[str]) -> str:
    """Return «dự thảo» (draft) or «dự kiến» (tentative) if a title has it; otherwise ""."""
    return _first_match(_DRAFT, (" ".join(normalize("NFC", line).split()) for line in lines))


def prose_of(sheet: Sheet) -> list[str]:
    """Return the paragraphs around a table, and sentences that have a row in it to themselves."""
    rows = [_texts([row]) for row in sheet.rows]
    table = [index for index, texts in enumerate(rows) if any(map(is_figure, texts))] or [0]
    alone = (
        (index, " ".join(texts[0].split())) for index, texts in enumerate(rows) if len(texts) == 1
    )
    paragraphs = []
    for index, text in alone:
        is_prose = text.endswith(".") or not (table[0] <= index <= table[-1] or text.isupper())
        if is_prose and not is_dateline_or_signers([text]):
            paragraphs.append(text)
    return paragraphs


def is_dateline_or_signers(cells: Sequence[Cell]) -> bool:
    """Return whether a row has nothing but a dateline, or the titles of those who sign."""
    return all(
        _SIGNER.match(text) or _first_match(_DATELINE, [text])
        for text in _texts([SheetRow(0, cells)])
    )


def _texts(rows: Iterable[SheetRow]) -> list[str]:
    return [
        normalize("NFC", text) for row in rows for text in map(cell_text, row.cells or ()) if text
    ]


def _is_prose(row: SheetRow) -> bool:
    return len(texts := _texts([row])) <= _SIDE_BY_SIDE and not any(map(is_figure, texts))


def _first_match(pattern: re.Pattern[str], lines: Iterable[str]) -> str:
    return next((match[1] for line in lines if (match := pattern.fullmatch(line[:500]))), "")


def years_in(title: str, *, bare: bool = False) -> list[list[int]]:
    """Return the years that a title names; `bare`: also those without «năm» before them.

    The day on which a paper was signed and the papers that it cites are not its year.

    >>> years_in("Năm học 2023-2024 (kèm theo Kế hoạch năm 2022)"), years_in("Số 2023")
    ([[2023, 2024]], [])
    """
    if "20" not in title:
        return []
    text = _DAY.sub("", _CITES.sub("", normalised_text(title.replace("(", " ").replace(")", " "))))
    spans = (_ONLY_YEARS if bare else _YEARS).findall(text)
    return [[int(year) for year in span if year] for span in spans]


def other_year(spans: Sequence[Sequence[int]], years: Sequence[int]) -> str:
    """Return the first of `spans` as text if none is within the season's `years`; otherwise ""."""
    is_other = spans and not any({*span} <= {*years} for span in spans)
    return "-".join(map(str, spans[0])) if is_other else ""
