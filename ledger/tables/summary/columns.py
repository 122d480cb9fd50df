"""Classify each column of a summary (bảng tổng hợp): a total, a group, a rank, an award.

A summary has one row of points per unit. A "layer" is a stage of scoring (see `LAYERS`), a
"group" is a group of criteria, and a "block" is a merged heading above several columns. A
"ruling" is a person's correction of a heading. `header.places` holds column indexes, but the
kind `place` means a possible rank; `most` is a maximum.

`summary_columns` finds the header by known headings, applies rulings, and extends it by the rows
of subheadings or maxima below. It then classifies each numeric ("figure") column by its heading,
its cells and its position; a `part` is the points of one group. Most patterns match lower case
without diacritics. `header.rivals` has all the indexes of a column that several headings fit.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from decimal import Decimal
from itertools import pairwise
from typing import Literal, NamedTuple, get_args
from unicodedata import normalize

from ledger.kernel import patterns as re
from ledger.tables.answers import Answers
from ledger.tables.cells import BadCell, cell_text, points
from ledger.tables.choice_questions import column_texts
from ledger.tables.files.sheets import Cell, Sheet, SheetRow, column_letters, width_of
from ledger.tables.grids import IGNORED
from ledger.tables.headings import (
    HEADER_SEARCH_ROWS,
    Header,
    find_header,
    is_figure,
    normalised_text,
    with_numbering_rows,
)
from ledger.tables.shorthand import AWARD_BEGINS
from ledger.tables.summary.contents import (
    guess_header_and_unit_column,
    has_figures,
    looks_like_ranks,
)

HeadingMeanings = Mapping[re.Pattern[str], str]
"""Maps a pattern for a normalised heading to its meaning: a layer, `sum`, or a column name."""
FigureKind = Literal[
    "total", "subtotal", "part", "bonus", "penalty", "percent", "maximum", "place", "other"
]
"""A `place` may be a rank; `other` figures are no part of a total unless the rows show it."""

LAYERS: Mapping[str, tuple[str, ...]] = {
    "own": (
        "đtc", "tự chấm", "điểm tự chấm", "xã chấm", "đơn vị tự chấm", "điểm đơn vị tự chấm",
        "tự đánh giá", "điểm tự đánh giá", "đơn vị tự đánh giá", "phường tự chấm",
    ),
    "review": (
        "tđ1", "thẩm định", "điểm thẩm định", "cụm chấm", "cụm thẩm định", "điểm cụm chấm",
        "khối chấm", "điểm khối chấm", "khối thẩm định", "điểm rà soát",
    ),
    "agreed": ("tđ2", "thống nhất", "điểm thống nhất", "sau giải trình"),
    "council": ("hội đồng", "hội đồng chấm", "cấp trên chấm", "điểm cấp trên chấm", "tỉnh chấm"),
}  # fmt: skip
"""The layers of a scorecard, and what summaries call them."""
REASON = "reason"
WITH_REASONS: HeadingMeanings = {re.compile("(?:ly do|ghi chu).*"): REASON}
NUMBERING = frozenset(map(normalised_text, ("STT", "TT", "Số TT", "Số thứ tự", "Mã", "Mã đơn vị")))

_MOST_ROWS_BELOW = 3
_NEEDED = frozenset(("unit", "sum"))
_TOTAL_OF = "(?:tong (?:so |cong )?)?(?:diem )?(?:cua |do )?"
_CLUSTER = "(?:cum|khoi|cum khoi|khoi cum)(?: thi dua| truong)?"
_EVERY_COLUMN = {
    f"{_TOTAL_OF}(?:(?:don vi |truong |xa |phuong )?tu (?:cham|danh gia)|xa cham)(?: diem)?": "own",
    f"(?:tong )?diem (?:cua )?{_CLUSTER}|{_TOTAL_OF}(?:cham cheo|{_CLUSTER} (?:cham|danh gia)"
    f"|(?:sau |{_CLUSTER} )?(?:ra soat|tham dinh))(?: diem)?": "review",
    f"{_TOTAL_OF}(?:{_CLUSTER} |sau )?thong nhat": "agreed",
    f"{_TOTAL_OF}(?:hoi dong|(?:hoi dong|cap tren|tinh) (?:cham|tham dinh|danh gia))": "council",
    "cong|tong (?:so )?diem (?:dat|thi dua|chung|cuoi|sau|chinh thuc).*"
    "|diem (?:tong|cuoi cung|chinh thuc|sau cung|dat|thi dua).*": "sum",
    "(?:ten )?(?:cac )?(?:co quan |don vi |tap the |truong |xa |phuong |thon |to dan pho )*"
    "(?:co quan|don vi|tap the|truong|xa|phuong|thon|to dan pho)(?: thi dua| thanh vien)?": "unit",
    f"(?:ten |thuoc )?{_CLUSTER}(?<!truong)": "cluster",
    "(?:xep thu|(?:xep )?(?:thu )?hang|vi thu|vi tri)(?: trong .*| chung| toan .*)?": "rank",
    "(?:(?:de nghi|de xuat|du kien|suy ton|binh xet|hinh thuc|danh hieu|khen thuong|khen)"
    r"(?: thi dua)?\b ?)+": "award",
    "(?:(?:de nghi|de xuat|du kien|ket qua) )?xep loai(?: thi dua)?": "grade",
}
WHOLE_TABLE: HeadingMeanings = {
    **{re.compile(h): c for h, c in _EVERY_COLUMN.items()},
    **WITH_REASONS,
}
"""All columns that the check of a summary reads."""

_TOTALS = ("Tổng điểm", "Tổng", "Tổng cộng", "Điểm", "Tổng số điểm", "Điểm đạt được")
_KNOWN = {
    "unit": ("Đơn vị", "Tên đơn vị", "Tên xã, phường", "Tên quận, huyện", "Tên"),
    "sum": (*_TOTALS, *(name for names in LAYERS.values() for name in names)),
    "rank": ("Xếp thứ", "Thứ hạng", "Xếp hạng", "Hạng", "Vị thứ"),
}
_WHOLE = dict.fromkeys(map(normalised_text, _TOTALS))
_BY_WORDS = {normalised_text(name): layer for layer, names in LAYERS.items() for name in names}
_A_KIND = r"(?:\w{1,3} )?(?:tổng )?"
_KINDS: Mapping[FigureKind, re.Pattern[str]] = {
    "bonus": re.compile(
        f"{_A_KIND}(?:(?:điểm (?:thưởng|cộng|khuyến khích))\\b.*|(?:diem )?thuong|thưởng)"
    ),
    "penalty": re.compile(
        f"{_A_KIND}(?:điểm (?:bị )?(?:trừ|phạt)\\b.*|(?:diem )?tru|trừ(?: điểm)?)"
    ),
    "percent": re.compile("t[ỷỉyi] l[ệe](?: đạt| điểm| phần trăm)?|chỉ số"),
}
"""These match headings with diacritics: «điểm cộng» (bonus) is not «điểm công tác» (work)."""
_A_MAXIMUM = re.compile("(?:tong )?(?:diem (?:chuan|(?:chuan )?toi da)|thang diem|toi da)")
_LIKE_A_MAXIMUM = re.compile(r"\b(?:toi da|diem chuan|thang diem|max|maximum)\b")
_LIKE_A_TOTAL = re.compile(
    r"(?<!trong )(?<!tren )(?<!voi )\b(?:tong|total|sum|overall|score)\b"
    r"|^(?:diem )?ket qua(?: \w+){0,2}$"
)
_NO_PART = re.compile("so khac|chenh lech.*|so (?:phieu|nguoi|lao dong).*|.* nam truoc")
_A_PLACE = re.compile(
    r"(?i)(?<![^\W_])(?:rank(?:ing)?|hạng(?! mục)|^thứ$|xếp thứ|vị thứ|vị trí)(?![^\W_])"
)
_WEIGHT = re.compile(
    r"(?i)(?:hệ số|trọng số|\bhs|\b[x×]|\((?=[\d., ]+%\))):? ?(\d+(?:[.,]\d+)?) ?(%?)"
)
_MOST = re.compile(
    r"(?i)(?:tối đa|chuẩn|thang điểm) ?[:=]? ?(\d[\d.,]*)|(?<![\w.,])(\d[\d.,]*) ?(?:điểm|đ)\b"
)
_NUMBERED = re.compile(r"(?i)(?:tiêu (?:chí|chuẩn)|nhóm|mục|phần)(?: số)? \d[\d.]*")
_IN_BRACKETS = re.compile(r".*\((?!20\d\d)(\d[\d.,]*)\)")
_A_RANK = re.compile(r"(?:dong )?(?:thu |hang )?([0-9]{1,4})(?: 0{1,2}|st|nd|rd|th)?")
_RANK_WORDS = {
    word: str(n)
    for counted in ("nhat nhi ba tu", "i ii iii iv v vi vii viii ix x")
    for n, word in enumerate(counted.split(), 1)
}
_AN_AWARD = re.compile(AWARD_BEGINS, re.IGNORECASE)
_READ_AS = {  # the label of each meaning, which the preview shows and a ruling chooses
    "unit": "Đơn vị", "cluster": "Cụm, khối", "part": "Điểm một nhóm", "bonus": "Điểm thưởng",
    "penalty": "Điểm trừ", "own": "Tổng tự chấm", "review": "Tổng cụm, khối chấm",
    "council": "Tổng Hội đồng chấm", "total": "Tổng điểm", "rank": "Xếp hạng",
    "grade": "Xếp loại", "award": "Đề nghị khen thưởng", REASON: "Ghi chú",
    "agreed": "Tổng thống nhất", "subtotal": "Tổng một nhóm", "percent": "Tỷ lệ",
    "maximum": "Điểm tối đa", "place": "Hạng theo một cột", "other": "Số khác",
}  # fmt: skip
_RULED_KINDS: Mapping[str, FigureKind] = {_READ_AS[kind]: kind for kind in get_args(FigureKind)}


class FigureColumn(NamedTuple):
    """A column with figures. `group` is what it scores, and empty for a total of the whole card."""

    column_index: int
    kind: FigureKind
    group: str
    layer: str | None
    maximum: Decimal | None
    block: str
    """The heading above its own, if that is no layer."""
    name: str
    """What the table calls it, in quotes."""
    weight: Decimal = Decimal(1)
    heading_above: str = ""
    """The heading above its own, whatever that is."""

    @property
    def is_called_maximum(self) -> bool:
        """Whether its heading suggests that its cells are maxima."""
        return self.kind == "maximum" or bool(
            not self.maximum and _LIKE_A_MAXIMUM.search(normalised_text(self.group))
        )

    @property
    def is_called_total(self) -> bool:
        """Whether its heading suggests that it is made of other columns."""
        is_score = self.kind in {"part", "other"} and not self.is_called_maximum
        is_called = is_score and any(
            _LIKE_A_TOTAL.search(normalised_text(heading))
            for heading in (self.group, self.heading_above)
        )
        return self.kind in {"total", "subtotal"} or bool(is_called)


class SummaryColumns(NamedTuple):
    """The header of a summary, and its numeric columns by index."""

    header: Header
    sums: Mapping[int, tuple[str, str | None]]
    """Maps each column that is comparable with a scorecard's sums to its group and layer."""
    figures: dict[int, FigureColumn]

    def indexes_of(self, column: str) -> tuple[int, ...]:
        """Return the places of all columns whose headings mean this one."""
        places = self.header.places
        return self.header.rivals.get(column, (places[column],) if column in places else ())

    def note_in_preview(self, sheet: Sheet) -> None:
        """Note for the preview which rows are the header, and what each column was taken for."""
        grid, header = sheet.grid, self.header
        grid.header_rows = tuple(
            row.number for row in sheet.rows[header.first_row : header.last_row + 1]
        )
        grid.meanings = {
            index: says for name, says in _READ_AS.items() for index in self.indexes_of(name)
        }
        for index, column in self.figures.items():
            meaning = (column.layer or "total") if column.kind == "total" else column.kind
            grid.meanings[index] = _READ_AS[meaning]


def one_line(*cells: Cell) -> str:
    """Return the words of some cells on one line, with their accents composed."""
    return normalize("NFC", " ".join(" ".join(map(cell_text, cells)).split()))


def summary_columns(
    sheet: Sheet, extra_columns: HeadingMeanings | None = None, *, guess: bool = False
) -> SummaryColumns | None:
    """Classify the columns of a sheet with units and sums; None if it has no such header.

    `extra_columns` adds headings to recognise. Without it, the sheet must have a rank or
    several layers of points. With `guess`, no heading need be known.
    """
    known_headings, layers = _headings_and_layers(sheet, extra_columns or {})
    header = find_header(sheet.rows, known_headings, _NEEDED)
    if guess and not (header and header.places.keys() >= _NEEDED):
        header = _guess_header(sheet, known_headings) or header
    if extra_columns is WHOLE_TABLE:
        sheet.grid.offered = dict.fromkeys(_READ_AS.values())
        if sheet.grid.ruled_columns:
            header = _apply_column_rulings(sheet, known_headings, header)
    if header is None or "unit" not in header.places:
        return None
    header, maxima = _with_rows_below(sheet, header, layers)
    sums = dict(_sums(header, layers))
    layered_sums = sum(bool(layer) for _, layer in sums.values())
    is_summary = extra_columns or "rank" in header.places or layered_sums > 1
    if not (guess or (sums and is_summary)):
        return None
    figure_rows = (
        index for index, row in enumerate(sheet.rows) if any(map(is_figure, row.cells or ()))
    )
    last_table_row = max([header.last_row, *figure_rows])
    sheet = replace(sheet, rows=sheet.rows[: last_table_row + 1])  # without the signatures
    columns = SummaryColumns(_with_crossed_awards(sheet, header), sums, {})
    maxima = _bracketed_maxima(sheet, header) | maxima
    return columns._replace(
        figures={c.column_index: c for c in _figure_columns(sheet, columns, layers, maxima)}
    )


def _headings_and_layers(
    sheet: Sheet, extra_columns: HeadingMeanings
) -> tuple[dict[str, tuple[str, ...]], dict[str, str | None]]:
    """Return the headings of each column, and the layer of each sum's normalised heading.

    Both include the sheet's texts that match `extra_columns`.
    """
    known_headings = {**_KNOWN}
    layers = dict[str, str | None](_BY_WORDS | _WHOLE)
    rows = sheet.rows[:HEADER_SEARCH_ROWS] if extra_columns else ()
    texts = {cell for row in rows for cell in row.cells or () if isinstance(cell, str)}
    for text in sorted({*texts, *sheet.grid.ruled_columns.values()}):
        plain_text = normalised_text(text)
        meanings = (name for form, name in extra_columns.items() if form.fullmatch(plain_text))
        meaning = next(meanings, "")
        if meaning in {*LAYERS, "sum"}:
            layers[plain_text] = meaning if meaning in LAYERS else None
            meaning = "sum"
        if meaning:
            known_headings[meaning] = (*known_headings.get(meaning, ()), text)
    return known_headings, layers


def _guess_header(sheet: Sheet, known_headings: Mapping[str, tuple[str, ...]]) -> Header | None:
    """Return the header above the figures, with whichever of its headings are known."""
    if not (corner := guess_header_and_unit_column(sheet)):
        return None
    first, unit = corner
    header_cells = dict(enumerate(map(cell_text, sheet.rows[first].cells or ())))
    headings = [header_cells.get(index, "") for index in range(width_of(sheet.rows))]
    top = SheetRow(0, [*headings[:unit], _READ_AS["unit"], *headings[unit + 1 :]])
    header = find_header([top, *sheet.rows[first + 1 :][:4]], known_headings, frozenset({"unit"}))
    header = header if header and not header.first_row else Header(0, 0, {}, headings)
    header = header.with_place("unit", unit)._replace(
        first_row=first, last_row=first + header.last_row
    )
    return with_numbering_rows(header, sheet.rows)


def _apply_column_rulings(
    sheet: Sheet, known_headings: Mapping[str, tuple[str, ...]], header: Header | None
) -> Header | None:
    """Return the header with the headings that a person gave its columns."""
    rulings = sheet.grid.ruled_columns
    wide_rows = (
        row_index
        for row_index, row in enumerate(sheet.rows)
        if sum(map(bool, row.cells or ())) > len(_NEEDED)
    )
    header = header or Header(first := next(wide_rows, 0), first, {}, [])
    old_headings = dict(enumerate(header.headings))
    headings = [
        rulings.get(index, old_headings.get(index, "")) for index in range(width_of(sheet.rows))
    ]
    for index, says in rulings.items():
        if says == _READ_AS["part"] and old_headings.get(index):
            headings[index] = f"{says}: {old_headings[index]}"
    new_header = find_header([SheetRow(0, headings)], known_headings, _NEEDED) or Header(
        0, 0, {}, headings
    )
    units = [index for index, says in rulings.items() if says == _READ_AS["unit"]]
    units += (
        index for name, index in header.places.items() if name == "unit" and index not in rulings
    )
    new_header = new_header.with_place("unit", units[0]) if units else new_header
    blocks = {index: block for index, block in header.blocks.items() if index not in rulings}
    return new_header._replace(first_row=header.first_row, last_row=header.last_row, blocks=blocks)


def _sums(
    header: Header, layers: Mapping[str, str | None]
) -> Iterator[tuple[int, tuple[str, str | None]]]:
    """Yield the columns with sums; a merged heading above one names its group."""
    for index, heading in enumerate(map(normalised_text, header.headings)):
        group = one_line(header.blocks.get(index, ""))
        plain_group = normalised_text(group)
        # In `layers`, None marks the heading of a total that names no layer. Group "" is the total.
        if layer := layers.get(heading):  # a layer, under a group or under «total»
            is_under_total = plain_group in layers and layers[plain_group] is None
            yield index, ("" if is_under_total else group, layer)
        elif heading in layers and (not group or plain_group in layers):  # «total», under no group
            yield index, ("", layers.get(plain_group))


def _with_rows_below(
    sheet: Sheet, header: Header, layers: Mapping[str, str | None]
) -> tuple[Header, dict[int, Decimal | None]]:
    """Return the header extended by rows of subheadings or maxima, and those maxima by index."""
    maxima: dict[int, Decimal | None] = {}
    unit_at = min(header.rivals.get("unit", (header.places["unit"],)))
    for _ in range(_MOST_ROWS_BELOW):
        cells = next((row.cells for row in sheet.rows[header.last_row + 1 :][:1]), None) or ()
        begins = normalised_text(one_line(*cells[: unit_at + 1]))
        texts = dict(enumerate(map(cell_text, cells)))
        is_worded = not begins and not all(map(is_figure, filter(None, texts.values())))
        if not (is_worded or _A_MAXIMUM.fullmatch(begins)):
            break
        headings, blocks = dict(enumerate(header.headings)), {**header.blocks}
        for index, text in texts.items():
            is_divided = texts.get(index + 1) and not header.heading(index + 1)
            if most := maximum_in(one_line(text)) or _figure(one_line(text.strip("()%"))):
                maxima[index] = most
            is_heading = index > unit_at and normalised_text(text) and not is_figure(one_line(text))
            if is_heading and (is_divided or normalised_text(header.heading(index)) not in layers):
                blocks[index] = next(filter(None, map(header.heading, range(index, -1, -1))), "")
                headings[index] = text
        heading_list = [headings.get(index, "") for index in range(max(headings) + 1)]
        header = header._replace(last_row=header.last_row + 1, headings=heading_list, blocks=blocks)
        header = with_numbering_rows(header, sheet.rows)
    return header, maxima


def _with_crossed_awards(sheet: Sheet, header: Header) -> Header:
    """Return the header with all award columns, including tick columns headed by an award's name.

    A rank column that holds words becomes the grade; an award column with numbers is
    points.
    """
    awards = {
        index
        for index, heading in enumerate(header.headings)
        if "award" in {_means(heading), _means(header.blocks.get(index, ""))}
        or (
            _AN_AWARD.match(one_line(heading))
            and not any(map(is_figure, column_texts(sheet, header, index)))
        )
    }
    cells = {index: column_texts(sheet, header, index) for index in awards}
    with_points = {
        index for index in awards if has_figures(cells[index]) and {*cells[index]} - {"", "0", "1"}
    }
    rivals = {"award": tuple(sorted(awards - with_points))} if awards else {}
    ranks = column_texts(sheet, header, header.places["rank"]) if "rank" in header.places else ()
    if any(ranks) and "rank" not in header.rivals and not any(map(rank_in, ranks)):
        header = header.with_place("grade", header.places["rank"])
    return header._replace(rivals={**header.rivals, **rivals})


def _means(heading: str) -> str:
    return next(
        (means for h, means in WHOLE_TABLE.items() if h.fullmatch(normalised_text(heading))), ""
    )


def _figure_columns(
    sheet: Sheet,
    columns: SummaryColumns,
    layers: Mapping[str, str | None],
    maxima: Mapping[int, Decimal | None],
) -> Iterator[FigureColumn]:
    """Yield the totals, and the other columns with figures."""
    header, sums = columns.header, columns.sums
    text_columns = {
        index for name in {*header.places, "award"} - {"sum"} for index in columns.indexes_of(name)
    }
    groups = {group for group, _ in sums.values()}
    for index, raw_heading in enumerate(header.headings):
        heading, block = one_line(raw_heading), one_line(header.blocks.get(index, ""))
        layer = layers.get(normalised_text(heading)) or layers.get(normalised_text(block))
        group = block if normalised_text(heading) in layers else heading
        most = maximum_in(f"{heading} {block}")
        accented_text = " ".join(re.findall(r"\w+", re.sub(r"\(.*?\)", " ", group.casefold())))
        kinds = (kind for kind, says in _KINDS.items() if says.fullmatch(accented_text))
        kind: FigureKind = next(kinds, "part")
        is_whole_sum = index in sums and not sums[index][0]  # a sum that names no group
        is_sum_of_only_group = index in sums and kind == "part" and groups == {group}
        if is_whole_sum or is_sum_of_only_group:
            kind, group = "total", ""
        elif normalised_text(heading) in layers:
            if kind == "part" and not layer:  # a plain «total» under a group's heading
                kind = "subtotal"
        elif index in text_columns or heading == IGNORED or normalised_text(heading) in NUMBERING:
            continue
        else:
            cells = column_texts(sheet, header, index)
            most = maximum_in(heading)
            is_rank_heading = _A_PLACE.search(heading)
            if is_rank_heading:
                cells = [*map(_rank_in_digits, cells)]
            precedes_scores = index < min([header.places["unit"], *sums])
            is_label = precedes_scores and not is_rank_heading
            # A column whose heading states a maximum is kept, wherever it is and whatever it holds.
            if not most and (is_label or not _holds_figures(cells, kind)):
                continue
            if kind == "part" and most is None:
                kind = _kind(heading, cells, is_after=index > max(sums, default=index))
            is_last = text_columns.issuperset(range(index + 1, len(header.headings)))
            if kind == "penalty" and is_last and not sums and accented_text.startswith("tổng"):
                kind, group = "total", ""  # a table of nothing but deductions
        kind = _RULED_KINDS.get(sheet.grid.ruled_columns.get(index, ""), kind)
        name = header.quoted_heading(index) if heading else f"cột {column_letters(index)}"
        yield FigureColumn(
            index,
            kind,
            group,
            layer,
            maximum=maxima.get(index, most),
            block="" if normalised_text(block) in layers else block,
            name=name,
            weight=_weight(heading),
            heading_above=block,
        )


def _rank_in_digits(text: str) -> str:
    """Return «2» for a rank such as «Nhì» (second) or «2nd»; leave other texts as they are."""
    return f"{rank_in(text) or text}" if text[-1:].isalpha() else text


def _holds_figures(cells: Sequence[str], kind: FigureKind) -> bool:
    """Return whether most cells are figures; one is enough for a bonus, penalty or percentage."""
    return has_figures(cells) or (kind != "part" and any(map(is_figure, cells)))


def _kind(heading: str, cells: Sequence[str], *, is_after: bool) -> FigureKind:
    """Classify a column that is no total, bonus or penalty; `is_after`: it follows the sums."""
    if _A_MAXIMUM.fullmatch(normalised_text(heading)):
        return "maximum"
    if _A_PLACE.search(heading) or looks_like_ranks(cells):
        # A zero, a signed number or a fraction cannot be a rank.
        has_non_rank = any(re.match(r"0$|[-+−]\d|\d+[.,]\d[1-9]", cell) for cell in cells)
        return "other" if has_non_rank else "place"
    if is_after:
        has_percent_sign = "%" in heading or any(cell.endswith("%") for cell in cells)
        # In a heading such as «Survey (30%)», the percentage is a weight.
        return "percent" if has_percent_sign and _weight(heading) == 1 else "other"
    return "part" if heading and not _NO_PART.fullmatch(normalised_text(heading)) else "other"


def _weight(heading: str) -> Decimal:
    """Return the weight that a heading states.

    >>> _weight("Học (hệ số 2)"), _weight("Khảo sát (30%)"), _weight("Nhóm 2")
    (Decimal('2.00'), Decimal('0.30'), Decimal('1'))
    """
    match = _WEIGHT.search(heading)
    weight = match and _figure(match[1])
    return weight / (100 if match[2] else 1) if match and weight else Decimal(1)


def rank_in(text: str) -> Decimal | None:
    """Parse a rank written in digits, words or Roman numerals; None if the text is no rank.

    >>> rank_in("Thứ 2"), rank_in("Nhì"), rank_in("3/15"), rank_in("Tốt")
    (Decimal('2'), Decimal('2'), Decimal('3'), None)
    """
    plain_text = " ".join(
        _RANK_WORDS.get(word, word) for word in normalised_text(text.partition("/")[0]).split()
    )
    return Decimal(rank[1]) if (rank := _A_RANK.fullmatch(plain_text)) else None


def _bracketed_maxima(sheet: Sheet, header: Header) -> dict[int, Decimal | None]:
    """Return the maxima that end headings, as in «Kinh tế (60)».

    Consecutive numbers only label the columns; a number that most rows exceed is no maximum.
    """
    texts = (one_line(header.blocks.get(index, ""), h) for index, h in enumerate(header.headings))
    ends = {index: end[1] for index, text in enumerate(texts) if (end := _IN_BRACKETS.match(text))}
    maxima = {index: most for index, end in ends.items() if (most := _figure(end))}
    if {after - before for before, after in pairwise(maxima.values())} == {1}:
        return {}
    below = sheet.rows[header.last_row + 1 :] if maxima else ()
    half = sum(any(map(is_figure, row.cells or ())) for row in below) / 2
    return {
        index: most
        for index, most in maxima.items()
        if sum((_figure(text) or 0) > most for text in column_texts(sheet, header, index)) <= half
    }


def maximum_in(heading: str) -> Decimal | None:
    """Return the maximum that a heading states.

    >>> tuple(map(maximum_in, ["I. Thu (1.000 điểm)", "Thưởng, tối đa 2,5", "Tiêu chuẩn 2 (3)"]))
    (Decimal('1000.00'), Decimal('2.50'), None)
    """
    matches = _MOST.findall(_NUMBERED.sub("", heading))
    return next((_figure("".join(groups).rstrip(".,")) for groups in matches), None)


def _figure(cell: Cell) -> Decimal | None:
    with suppress(BadCell):
        return abs(points(cell, Answers(decimal=",")))
    return None
