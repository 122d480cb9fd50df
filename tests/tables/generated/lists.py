"""Invent lists without points: ratings, proposals, reprimands and the results of earlier years."""

from tests.tables.generated.drafts import (
    MISSPELT,
    RIVAL,
    UNKNOWN,
    YEAR,
    as_above,
    page_of,
    some_of,
    unit_written,
)

_LEVELS = {
    "EXCELLENT": ("Hoàn thành xuất sắc nhiệm vụ", "HTXSNV"),
    "GOOD": ("Hoàn thành tốt nhiệm vụ", "HTTNV"),
    "COMPLETED": ("Hoàn thành nhiệm vụ", "HTNV"),
    "NOT_COMPLETED": ("Không hoàn thành nhiệm vụ", "Không HTNV"),
}
AWARDS = {
    "TITLE": "Tập thể lao động xuất sắc",
    "FLAG": "Cờ thi đua của UBND Thành phố",
    "MERIT": "Bằng khen của Chủ tịch UBND Thành phố",
    "LOCAL": "Giấy khen",
}
_OF_OTHERS = (
    "Bằng khen của Liên đoàn Lao động Thành phố", "Cờ thi đua của Công an Thành phố",
    "Giấy khen của Quận ủy", "Giấy khen Hội Chữ thập đỏ", "Giấy khen (Công an quận)",
)  # fmt: skip


def _listed(draft, title, called, rows, read, blocks=()):
    """Return a page with the columns that are `called`, between a count and a note."""
    for n, row in enumerate(rows, 1):
        row |= {"count": str(n), "label": ""}
    for column in called.keys() - _LEVELS.keys():
        as_above(draft, rows, column)
    columns = [*some_of(draft.habits, "count"), *called, *some_of(draft.habits, "note")]
    return page_of(draft, title, columns, rows, dict(blocks), read=[read], called=called)


def _several(habits, names):
    between = habits.pick("between several", "; ", "\n", ", ", " và ", "\n- ")
    return "- " * ("-" in between and len(names) > 1) + between.join(names)


def _none(habits):
    return habits.pick("none", "", "-", "Không", "không có", "0", "/")


def _ratings(draft):
    habits, rows = draft.habits, []
    way, is_marked = habits.has("abbreviated"), not draft.fault and habits.has("marks", 0.4)
    called = {"unit": habits.pick("party", "Tên chi bộ", "Tổ chức đảng", "Đơn vị")}
    if is_marked:
        called |= {level: names[way] for level, names in _LEVELS.items()}
    else:
        called["level"] = habits.pick("level is", "Xếp loại", "Kết quả xếp loại")
    if draft.fault == RIVAL:
        called["rival"] = draft.answer = "Cấp trên quyết định"
    for unit in draft.units:
        level, other = habits.sample([*_LEVELS], 2)
        name = habits.pick("before the unit", "", "Chi bộ ", "Đảng bộ ") + unit_written(draft, unit)
        right, wrong = _LEVELS[level][way], _LEVELS[other][way]
        rows.append(row := {"unit": name, "old": wrong, "level": _none(habits)})
        if draft.fault or unit != "DV1" or not habits.has("one is not rated"):
            draft.truth[unit, level] = True
            row |= dict.fromkeys(_LEVELS, habits.pick("no mark", "", "", "-", "0"))
            row |= {level: habits.pick("tick", "x", "X", "✓", "1"), "rival": right}
            row["level"] = wrong if "rival" in called else right
    blocks = (
        dict.fromkeys(_LEVELS, "Mức xếp loại")
        if is_marked and habits.has("two header rows")
        else {}
    )
    return [_listed(draft, "KẾT QUẢ XẾP LOẠI TỔ CHỨC ĐẢNG", called, rows, "level", blocks)]


def _awarded(draft, row):
    """Return some awards, the rows that have them, and the headings of their columns."""
    habits = draft.habits
    shape = habits.pick("awards", "a row each", "a row each", "in one cell", "in two columns")
    codes = habits.sample(["TITLE", habits.choice(("MERIT", "LOCAL"))], habits.randint(1, 2))
    names, called = [AWARDS[code] for code in codes], {"award": "Hình thức khen thưởng"}
    cells = [{"award": name} for name in names]
    if shape == "in one cell":
        cells = [{"award": _several(habits, names)}]
    elif shape == "in two columns":
        called = {"title": "Danh hiệu thi đua"} | called
        own = {"title" if code == "TITLE" else "award": AWARDS[code] for code in codes}
        cells = [dict.fromkeys(called, _none(habits)) | own]
    if draft.fault == RIVAL:
        called["rival"], cells[0]["rival"] = "Cấp trên tặng", AWARDS["FLAG"]
        codes.append("FLAG")
    return codes, [row | one | {"old": AWARDS["FLAG"]} for one in cells], called


def _proposals(draft):
    habits, rows = draft.habits, []
    for unit in draft.units:
        codes, own, called = _awarded(draft, {"unit": unit_written(draft, unit), "votes": "9/9"})
        if draft.fault == "another giver" and unit == "DV0":
            codes, own = [], [own[0] | {"title": "", "award": habits.pick("giver", *_OF_OTHERS)}]
        draft.truth |= {(unit, code): True for code in codes}
        rows += own
    called = {"unit": habits.pick("collective", "Tên tập thể", "Đơn vị")} | called
    called |= dict.fromkeys(some_of(habits, "votes"), "Số phiếu")
    return [_listed(draft, "DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG", called, rows, "award")]


def _reprimands(draft):
    habits, rows = draft.habits, []
    for n in range(habits.randint(2, 4)):
        kind, says = habits.choice((("PHE_BINH", "Phê bình"), ("NHAC_NHO", "Nhắc nhở")))
        units = habits.sample([*draft.units], habits.randint(1, 2))
        printed, day = f"{40 + n}/UBND-VP", habits.choice((5, 17))
        draft.truth |= {(printed, f"{day:02}/03/{YEAR}", kind, unit): True for unit in units}
        written = habits.pick("days", "{:02}/03/{}", "{}.3.{}", "ngày {} tháng 3 năm {}")
        row = {"printed": printed, "date": written.format(day, YEAR), "kind": says}
        row |= {"subject": f"{says} về việc nộp báo cáo chậm", "old": "9/UBND-VP"}
        names = [unit_written(draft, unit) for unit in units]
        names = names if habits.has("a row for each unit", 0.5) else [_several(habits, names)]
        rows += [row | {"unit": name} for name in names]
    called = {"printed": "Số, ký hiệu", "date": "Ngày ban hành", "subject": "Trích yếu"}
    called |= dict.fromkeys(some_of(habits, "kind"), "Hình thức") | {"unit": "Đơn vị"}
    return [_listed(draft, "DANH SÁCH VĂN BẢN PHÊ BÌNH, NHẮC NHỞ", called, rows, "printed")]


def _results(draft):
    habits, rows = draft.habits, []
    above = habits.pick("above the table", "", "", "year", "unit" * (draft.fault != UNKNOWN))
    for year in (YEAR,) if above == "year" else (YEAR - 2, YEAR - 1):
        paper = f"Quyết định số {year % 100}/QĐ-UBND ngày 28/12/{year}"
        for unit in ["DV0"] if above == "unit" else draft.units:
            row = {"unit": unit_written(draft, unit), "year": str(year), "document": paper}
            codes, own, called = _awarded(draft, row)
            draft.truth |= {(unit, str(year), "AWARD", AWARDS[code], paper): True for code in codes}
            rows += own
    if above != "unit" and habits.has("a person"):
        rows.append(row | {"unit": "Nguyễn Văn Mẫu", "award": "Chiến sĩ thi đua cơ sở"})
    called = {"unit": "Tên tập thể", "year": "Năm", **called, "document": "Quyết định"}
    called.pop(above, None)
    habits.drawn["title"] = above == "year"
    page = _listed(draft, "THÀNH TÍCH", called, rows, habits.pick("spoilt is", "award", "document"))
    page.head += [[f"Tên tập thể: {unit_written(draft, 'DV0')}"]] * (above == "unit")
    return [page]


_FAULTS = ("another unit", MISSPELT, "unseen sign", "too long")
LISTS = {
    "ratings": (_ratings, (*_FAULTS, "last year", "row twice", RIVAL)),
    "proposals": (_proposals, (*_FAULTS, "last year", RIVAL, *["another giver"] * 3)),
    "reprimands": (_reprimands, (*_FAULTS, "last year")),
    "earlier years": (_results, (*_FAULTS, RIVAL)),
}
