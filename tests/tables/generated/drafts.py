"""Invent figures, and lay them out as offices do. Nothing here knows how the reader works."""

from dataclasses import dataclass, field
from decimal import Decimal
from functools import partial
from itertools import pairwise
from typing import NamedTuple

from tests.tables.generated.papers import Box, Habits, Page, typed

YEAR = 2024
MISTYPED, UNKNOWN = "mistyped cell", "unknown heading"
RIVAL, MISSPELT = "the figures that count stand in a further column", "misspelt in the ledger"
UNUSABLE = {"error value": "#N/A", "unseen sign": "{}\u202c", "too long": "{} " + "a" * 4001}
_BASE_ONLY = "total without bonus and penalty"
_ROMAN = ("I", "II", "III", "IV", "V", "VI", "VII")
_UNITS = (
    "UBND phường Mẫu Hưng", "UBND phường Mẫu Thành", "UBND xã Mẫu Hòa", "Xã Mẫu Một",
    "Văn phòng HĐND và UBND", "Phòng Kinh tế, Hạ tầng và Đô thị", "Phòng Văn hóa - Xã hội",
    "Trung tâm Phục vụ hành chính công", "Trường Tiểu học Mẫu Sơn", "Tổ dân phố số 1",
    "Tổ dân phố số 12", "Tổng công ty Mẫu Việt", "Công an xã Mẫu Lâm", "Ấp Mẫu Năm",
    "Trạm Y tế Mẫu Giang",
)  # fmt: skip
_NAMES = [
    f"{doing} {subject}"
    for doing in ("Công tác", "Tổng kết", "Kết quả", "Thủ trưởng đơn vị chỉ đạo", "Thực hiện")
    for subject in (
        "thu ngân sách", "cải cách hành chính", "thi đua, khen thưởng", "chuyển đổi số",
        "an ninh, trật tự", "Đề án 06", "văn hóa - xã hội", "giảm nghèo (theo kế hoạch)",
        "tiêm chủng đạt 95%", "quy chế dân chủ", "xây dựng Đảng",
    )
]  # fmt: skip
_HEADINGS = {
    "number": ("STT", "TT", "Mã", "Mục", "#"),
    "name": ("Nội dung", "Tiêu chuẩn thi đua", "Tiêu chí chấm điểm", "Nội dung tiêu chí"),
    "max": ("Điểm chuẩn", "Điểm tối đa", "Thang điểm", "Chuẩn", "Điểm chuẩn (Đc)", "Điểm\nchuẩn"),
    "bonus": ("Thưởng", "Điểm cộng"),
    "penalty": ("Trừ", "Điểm trừ"),
    "counted": ("Đơn vị tính", "Mức"),
    "points": ("Điểm tự chấm", "Điểm đơn vị tự chấm", "Điểm tự đánh giá", "Đơn vị tự chấm"),
    "review": ("Điểm thẩm định", "Cụm chấm", "Điểm (bộ phận) tham mưu", "Điểm đánh giá"),
    "note": ("Ghi chú", "Giải trình (nếu có)", "Minh chứng", "Căn cứ chấm điểm"),
    "unit": ("Đơn vị", "Tên đơn vị"),
    "code": ("Mã tiêu chí", "Mục"),
    "count": ("STT", "TT"),
    "cluster": ("Cụm thi đua", "Tên cụm", "Cụm, khối", "Cụm"),
    "members": ("Thành viên", "Đơn vị thành viên"),
    "HEAD": ("Cụm trưởng",),
    "DEPUTY": ("Cụm phó",),
    "role": ("Vai trò", "Ghi chú"),
    "phone": ("Số điện thoại",),
    "agreed": ("Điểm thống nhất",),
    "rank": ("Xếp thứ", "Xếp hạng"),
    "mean": ("Trung bình", "Bình quân"),
}
_STRANGE = {
    "name": "Phần việc", "max": "Định mức", "points": "Cơ sở đề xuất", "unit": "Nơi dự thi",
    "code": "Ký hiệu", "members": "Gồm có", "cluster": "Sinh hoạt tại",
}  # fmt: skip
_OF_VERIFICATIONS = (
    ("Điểm khối chấm", "Điểm thẩm định"), ("Cụm chấm", "Thẩm định"),
    ("Điểm thống nhất", "Thường trực thẩm định"), ("Khối đề nghị", "Điểm sau thẩm định"),
)  # fmt: skip
_NOTES = ("Chậm một ngày trừ 0,5 điểm", "Tổng điểm trừ không quá 2 điểm", "Văn phòng kiểm tra")


@dataclass(eq=False)
class Item:
    """A criterion; a group has no type."""

    path: tuple[int, ...]
    name: str
    max: Decimal
    type: str | None
    parent: Item | None

    @property
    def code(self):
        return ".".join((_ROMAN[self.path[0] - 1], *map(str, self.path[1:])))


class Planted(NamedTuple):
    """A spoilt cell: its column, some words of its row, and what it says now."""

    column: int
    label: str
    value: object


@dataclass
class Draft:
    """A file, what the ledger knows before it, and the `truth` that its author means."""

    habits: Habits
    kind: str
    scale: Decimal
    units: dict[str, str]
    items: list[Item] = field(default_factory=list)
    truth: dict = field(default_factory=dict)
    fault: str = ""
    planted: Planted | None = None
    raw: bytes = b""
    answer: str = ""
    """Words of the answer that its author gives, if asked."""
    agreed: dict = field(default_factory=dict)
    """The points that the ledger has before a verification, by unit and criterion."""

    @property
    def is_verification(self):
        return self.kind.startswith("verification")

    @property
    def is_review(self):
        return self.is_verification or self.kind.startswith("review")

    @property
    def file(self):
        return f"bang-{self.habits.number}.{self.habits.format}"

    @property
    def leaves(self):
        return [item for item in self.items if item.type]


def begun(seed, kind, faults, *, sound):
    """Return a draft with its units and, three times in ten, one of the faults of its kind."""
    habits = Habits(seed)
    units = {f"DV{n}": name for n, name in enumerate(habits.sample(_UNITS, habits.randint(2, 5)))}
    draft = Draft(habits, kind, Decimal(habits.pick("scale", 100, 100, 1000, 1000, 189)), units)
    if not sound and habits.has("spoilt", 0.3):
        faults = [UNKNOWN, "error value", *faults]
        faults += {"xlsx": ["struck row", "hidden row"], "docx": ["struck row"]}.get(
            habits.format, []
        )
        draft.fault = habits.pick("fault", *faults)
    if MISTYPED in faults:
        _invent_criteria(draft)
    return draft


def _invent_criteria(draft):
    habits = draft.habits
    names, depth = habits.sample(_NAMES, len(_NAMES)), habits.pick("levels", 1, 2, 2, 3)
    step = Decimal(5 if draft.scale == 1000 else "0.5")

    def divide(points, parent, parts):
        cuts = [0, *sorted(habits.sample(range(1, int(points / step)), parts - 1)), points / step]
        for n in range(1, parts + 1):
            path, most = (*(parent.path if parent else ()), n), (cuts[n] - cuts[n - 1]) * step
            draft.items.append(item := Item(path, names.pop(), most, "graded", parent))
            if len(path) < depth and most > 4 * step and habits.random() < 0.7:
                item.type = None
                divide(most, item, habits.randint(2, 3))

    divide(draft.scale, None, habits.randint(3, 4))
    for kind, name, cases in (
        ("bonus", "Điểm thưởng", ("Có mô hình mới", "Có sáng kiến được công nhận")),
        ("penalty", "Điểm trừ", ("Nộp báo cáo chậm", "Thủ trưởng đơn vị vắng họp")),
    ):
        if habits.has(f"with {kind}", 0.5):
            top = draft.items[-1].path[0] + 1
            draft.items.append(part := Item((top,), name, 10 * step, kind, None))
            if depth > 1 and habits.has(f"cases of {kind}", 0.5):
                part.type = None
                draft.items += [Item((top, n), cases[n - 1], 5 * step, kind, part) for n in (1, 2)]


def _scores(draft, unit=None, layer="points"):
    """Return the points by item, and their total under None. Those of a unit are the truth."""
    habits, points = draft.habits, {}
    for leaf in draft.leaves:
        some = Decimal(habits.choice((0, habits.randint(1, int(leaf.max * 2))))) / 4
        points[leaf] = {"graded": leaf.max - some, "bonus": some, "penalty": -some}[leaf.type]
    if unit:
        if habits.has("bonus within a criterion", 0.02):
            points[draft.leaves[0]] = draft.leaves[0].max + 2
        draft.truth |= {
            (layer, unit, leaf.code): figure
            for leaf, figure in points.items()
            if layer == "points" or _score(draft, points, leaf) not in {"", "-"}
        }  # a blank cell of a review leaves its line as it is
    for item in reversed(draft.items):
        points[item.parent] = points.get(item.parent, 0) + points[item]
    return points


def _layer(draft, unit, layer):
    """Return a unit's points in a layer. A review also tells the self-scores that it repeats."""
    wanted = "review" if draft.is_review else "points"
    if layer == ("rival" if draft.fault == RIVAL else wanted):
        return _scores(draft, unit, wanted)
    return _scores(draft, unit if draft.is_review and layer == "points" else None)


def _layers(draft, *, several):
    """Return the headings of the layers that a table has."""
    habits, wanted = draft.habits, "review" if draft.is_review else "points"
    names = habits.pick("layers", ("Tự chấm", "Thẩm định"), ("Điểm tự chấm", "Khối chấm"), ("ĐTC", "TĐ1", "TĐ2"))  # fmt: skip
    if draft.is_verification:
        names = habits.pick("verified", *_OF_VERIFICATIONS)
    layers = dict(zip(("points", "review", "agreed")[: 3 - draft.is_review], names, strict=False))
    layers = layers if several else {wanted: layers[wanted]}
    if draft.fault == RIVAL:
        rival = "Điểm phúc tra" if draft.is_review else "Trường chấm"
        layers["rival"] = draft.answer = habits.pick("rival", rival, "Sau điều chỉnh")
        layers[wanted] = habits.pick("beside the rival", layers[wanted], "Điểm đạt", "Điểm chấm")
    return layers


def _score(draft, points, item):
    habits, figure = draft.habits, points[item]
    if item is None:
        base = sum(points[leaf] for leaf in draft.leaves if leaf.type == "graded")
        return base if habits.has(_BASE_ONLY) else figure
    if item.type is None:
        return figure if habits.has("sums of groups", 0.7) else ""
    if item.type == "graded":
        is_out_of = habits.has("98/100", 0.05) and draft.fault != MISTYPED
        return f"{figure}/{item.max}".replace(".", ",") if is_out_of else figure
    if not figure:
        nothing = habits.pick("nothing", "", "0", "-", "không", "không trừ")
        return nothing if item.type == "penalty" else nothing.removesuffix(" trừ")
    if item.type == "bonus" and habits.has("plus sign"):
        return habits.choice(("+", "+ ")) + typed(figure, habits)
    return abs(figure) if habits.has("penalty without a minus", 0.4) else figure


def _number(habits, item):
    style = habits.pick(
        "numbering", "I 1 a", "I 1 a", "I 1 1.1", "I I.1 I.1.1", "1 1.1 1.1.1", "1 a a1",
        "1 a a.1", "A I 1", "Phần_I 1 a)",
    )  # fmt: skip
    level, n = len(item.path) - 1, item.path[-1]
    if level and item.type and habits.has("lines without numbers", 0.04):
        return Box(habits.pick("bullet", "", "-"))
    above, letter = "abcdef"[item.path[level - 1] - 1], "abcdef"[n - 1]
    text = {
        "I": _ROMAN[n - 1], "Phần_I": f"Phần {_ROMAN[n - 1]}", "1": str(n), "A": letter.upper(),
        "a": letter, "a)": f"{letter})", "a1": f"{above}{n}", "a.1": f"{above}.{n}",
        "1.1": f"{item.path[level - 1]}.{n}", "1.1.1": ".".join(map(str, item.path)),
        "I.1": item.code, "I.1.1": item.code,
    }[style.split()[level]]  # fmt: skip
    dot = "." if text[-1] != ")" and habits.has("dot after numbers") else ""
    return Box(text + dot, level=level if style == "I 1 a" else None)


def _with_total(draft):
    """Return the items with None where the total stands. Only a sum can betray a mistyped cell."""
    place = draft.habits.pick("total", "first", "last", "last" if draft.fault == MISTYPED else "")
    return {"first": [None, *draft.items], "last": [*draft.items, None], "": draft.items}[place]


def _criteria_down(draft, scores):
    """Return the first columns, and rows of criteria with the points of some further columns."""
    habits, rows = draft.habits, []
    is_joined = habits.has("number and words in one cell", 0.1)
    for item in _with_total(draft):
        row = {column: _score(draft, points, item) for column, points in scores.items()}
        rows.append(row)
        if item is None:
            label = habits.pick("total says", "Tổng cộng", "TỔNG ĐIỂM", "Cộng", "Tổng số điểm:")
            is_wide = not is_joined and habits.has("total over two columns")
            row |= {"number": Box(label, across=2)} if is_wide else {"name": label}
            row |= {"max": draft.scale, "label": label}
            continue
        number = _number(habits, item)
        name = (
            item.name.upper() if not item.parent and habits.has("parts in capitals") else item.name
        )
        row |= {"item": item, "label": name, "number": number, "name": name, "max": item.max}
        if is_joined and number.value.strip("-"):
            row["name"] = f"{number.value.rstrip('.)')}. {name}"
        if item.type == "penalty" and habits.has("maximum with a minus"):
            row["max"] = -item.max
        if item.type == "graded" and habits.random() < 0.4:
            row |= {"note": 'Báo cáo số 12/BC-UBND;\nđã "đạt"', "counted": "2 lần"}
            if habits.has("rows that explain"):
                rows += [{"name": note} for note in _NOTES]
                if habits.has("rate of deduction"):
                    rows[-3]["penalty"] = Decimal("-0.5")
    return ["name", "max"] if is_joined else ["number", "name", "max"], rows


def some_of(habits, *columns):
    return [column for column in columns if habits.has(f"column {column}", 0.35)]


def _printed(draft, scores):
    """Return columns, rows and merged headings of the table that is issued and then filled in."""
    habits, blocks = draft.habits, {}
    columns, rows = _criteria_down(draft, scores)
    if not draft.is_review and habits.has("columns of bonus and penalty"):
        columns += ["bonus", "penalty"]
        if habits.has("two header rows", 0.7):
            blocks = dict.fromkeys(columns[-3:], "ĐIỂM")
        for row in (
            rows
            if scores and "rival" not in scores and habits.has("points stand in them", 0.5)
            else ()
        ):
            if "item" in row and row["item"].type in {"bonus", "penalty"}:
                row[row["item"].type] = row.pop("points")
    columns += some_of(habits, "counted") + ([*scores] or some_of(habits, "points", "review"))
    return columns + some_of(habits, "note"), rows, blocks


def _criteria(draft):
    draft.truth = {
        item.name.casefold(): (item.max, item.type, item.parent and item.parent.name.casefold())
        for item in draft.items
    }
    columns, rows, blocks = _printed(draft, {})
    parts = [item for item in draft.items if item.name == "Điểm trừ" and not item.type]
    if parts and not draft.fault and draft.habits.has("deductions under a header of their own"):
        (row,) = (row for row in rows if row.get("item") is parts[0])
        row |= {"number": "TT", "name": "Nội dung vi phạm", "max": "Điểm trừ tối đa"}
        draft.truth["điểm trừ"] = "", None, None  # the header gives no maximum
    elif parts and not draft.fault and draft.habits.has("a part for bonus and deductions", 0.1):
        (row,) = (row for row in rows if row.get("item") is parts[0])
        row["name"] = row["name"].replace(row["label"], both := "điểm cộng, điểm trừ")
        draft.truth[both] = draft.truth.pop("điểm trừ")
        for case in (item for item in draft.items if item.parent is parts[0]):
            draft.truth[case.name.casefold()] = case.max, case.type, both
    return [page_of(draft, "BẢNG TIÊU CHÍ THI ĐUA", columns, rows, blocks, read=["max"])]


def unit_written(draft, code):
    name = draft.units[code]
    if draft.fault == "another unit" and code == "DV0":
        return draft.habits.pick("stranger", "UBND phường Mẫu Thạnh", "Tổng công ty Mẫu Lạ")
    if draft.fault == MISSPELT and code == "DV0":
        draft.units[code] = draft.answer = "Trường Tiểu học Kim Đông"
        name = "Trường Tiểu học Kim Đồng"
    way = draft.habits.pick("units", "whole", "whole", "in capitals", "short")
    if way == "short" and not draft.fault and draft.kind in {"ratings", "proposals", "reprimands"}:
        name = name.replace("Trường Tiểu học", "TH").replace("Tổ dân phố", "TDP")
    return {"whole": name, "in capitals": name.upper(), "short": name.removeprefix("UBND ")}[way]


def _forms(draft):
    habits, pages = draft.habits, []
    many = habits.format != "csv" and habits.has("a page for each unit")
    for n, unit in enumerate([*draft.units][: None if many else 1], 1):
        layers = _layers(draft, several=habits.has("both layers", 0.5))
        table = _printed(draft, {layer: _layer(draft, unit, layer) for layer in layers})
        called = layers if draft.is_review or "rival" in layers else {}
        if not called and habits.has("maximum is called «Điểm đạt»", 0.03):
            called = {"max": "Điểm đạt", "points": "Phường tự chấm"}
        read = ["review" if draft.is_review else "points"]
        page = page_of(draft, "BẢNG TỰ CHẤM ĐIỂM", *table, read=read, called=called)
        before = habits.pick("before the unit", "", "Đơn vị: ", "Đơn vị báo cáo: ")
        page.head.insert(habits.pick("unit in row", 0, 9), [before + unit_written(draft, unit)])
        page.name = f"Sheet{n}"
        pages.append(page)
    return pages


def _lines(draft):
    habits, rows = draft.habits, []
    layers = _layers(draft, several=habits.has("both layers", 0.35))
    by_code = draft.fault != "another unit" and habits.has("codes of units", 0.4)
    for unit in draft.units:
        scores, own = {layer: _layer(draft, unit, layer) for layer in layers}, []
        for item in _with_total(draft):
            if item and not item.type and not habits.has("sums of groups", 0.7):
                continue
            code = item.code + "." * habits.has("dot after numbers") if item else "Tổng cộng"
            row = {
                "unit": unit if by_code else unit_written(draft, unit),
                "code": code,
                "label": code,
            }
            row |= {layer: _score(draft, points, item) for layer, points in scores.items()}
            row |= {"item": item, "name": item.name, "max": item.max} if item else {}
            own.append(row | {"count": str(len(rows) + len(own) + 1)})
        if habits.format != "csv" and "row" not in draft.fault and habits.has("merged down"):
            _merge_down(own, "unit")
        else:
            as_above(draft, own, "unit")
        rows += own
    columns = [*some_of(habits, "count"), "unit", "code", *some_of(habits, "name", "max"), *layers]
    columns += some_of(habits, "note")
    called = {"unit": "Mã đơn vị"} if by_code else {}
    called |= layers if draft.is_review or "rival" in layers else {}
    title, read = ("ĐIỂM THẨM ĐỊNH", "review") if draft.is_review else ("ĐIỂM TỰ CHẤM", "points")
    return [page_of(draft, title, columns, rows, {}, read=[read], called=called)]


def _crossed(draft, names):
    """Return the headings, and those above them, of a column for each name in each layer."""
    shapes = ["layers over names", "names over layers"]
    shapes += ["names", "names", "layer over names"] * (draft.fault != RIVAL)
    shape = draft.habits.pick("header", *shapes)
    layers = _layers(draft, several="layers" in shape)
    if shape == "names over layers":
        called = {(key, layer): layers[layer] for key in names for layer in layers}
        return called, {column: names[column[0]] for column in called}
    called = {(key, layer): names[key] for layer in layers for key in names}
    return called, {column: layers[column[1]] for column in called if shape != "names"}


def _summary_title(draft):
    layer = " THẨM ĐỊNH" if draft.is_review else " TỰ CHẤM"
    return "BẢNG TỔNG HỢP ĐIỂM" + layer * draft.habits.has("layer in the title", 0.5)


def _wanted(draft, columns):
    return [c for c in columns if c[1] == ("review" if draft.is_review else "points")]


def _units_down(draft):
    habits, rows = draft.habits, []
    way = habits.pick("criteria", "{0.code}. {0.name}", "{0.code}", "{0.name}", "{0.name}\n({0.max} điểm)")  # fmt: skip
    items = [i for i in _with_total(draft) if not i or i.type or habits.has("sums of groups", 0.7)]
    called, blocks = _crossed(draft, {i: way.format(i) if i else "Tổng điểm" for i in items})
    if not blocks and habits.has("row of maxima"):
        rows.append({"unit": "Điểm chuẩn"} | {c: c[0].max for c in called if c[0]})
    for n, unit in enumerate(draft.units, 1):
        scores = {layer: _layer(draft, unit, layer) for layer in sorted({c[1] for c in called})}
        rows.append({(item, layer): _score(draft, scores[layer], item) for item, layer in called})
        rows[-1] |= {"count": str(n), "rank": str(n), "item": draft.leaves[0]}
        rows[-1] |= dict.fromkeys(("unit", "label"), unit_written(draft, unit))
    columns = [*some_of(habits, "count"), "unit", *called, *some_of(habits, "rank", "note")]
    read = [c for c in _wanted(draft, called) if c[0] and c[0].type == "graded"]
    return [page_of(draft, _summary_title(draft), columns, rows, blocks, read=read, called=called)]


def _units_across(draft):
    habits = draft.habits
    called, blocks = _crossed(draft, {unit: unit_written(draft, unit) for unit in draft.units})
    scores = {column: _layer(draft, *column) for column in called}
    scores |= {column: _scores(draft) for column in some_of(habits, "mean")}
    columns, rows = _criteria_down(draft, scores)
    columns += [*scores, *some_of(habits, "note")]
    title, read = _summary_title(draft), _wanted(draft, called)
    return [page_of(draft, title, columns, rows, blocks, read=read, called=called)]


def _units(draft):
    habits, rows = draft.habits, []
    names = habits.sample(_UNITS, len(_UNITS))
    shape = habits.pick("clusters", "in a column", "merged down", "in rows", "in rows", "one row each")  # fmt: skip
    leads = habits.pick("heads", "", "in a column", "{} ({})", "{} - {}")
    titles = {"HEAD": "Cụm trưởng", "DEPUTY": "Cụm phó"}
    for n in range(1, habits.randint(2, 3) + 1):
        cluster, own = habits.pick("cluster", "Cụm thi đua số {}", "Cụm {}").format(n), []
        for k, lead in enumerate([*titles, *[None] * habits.randint(1, 3)], 1):
            name, title = names.pop(), titles.get(lead, "")
            draft.truth[name] = (cluster.casefold(), lead if leads else None)
            written = leads.format(name, title) if lead and "{" in leads else name
            own.append({"count": Box(str(k), level=1), "unit": written, "role": title})
            own[-1] |= {"cluster": cluster, "label": name, "phone": f"0000 000 00{k}"}
        if shape == "one row each":
            members = [row["unit"] for row in own]
            row = {lead: members.pop(0) for lead in titles if leads == "in a column"}
            between = habits.pick("between units", "\n", "; ", ", ", "\n- ")
            text = "- " * ("-" in between) + between.join(members)
            if habits.has("units are counted"):
                text = f"{len(members):02} đơn vị:{' ' if between[0] in ',;' else between[0]}{text}"
            rows.append(row | {"count": str(n), "cluster": cluster, "members": text, "label": text})
            continue
        count = f"{len(own):02}" + "/15" * habits.has("out of all units")
        cluster += f" ({count} đơn vị)" * habits.has("units are counted")
        if shape == "in rows" and habits.has("cluster over two columns"):
            rows.append({"count": Box(f"{_ROMAN[n - 1]}. {cluster}", across=2)})
        elif shape == "in rows":
            rows.append({"count": Box(_ROMAN[n - 1], level=0), "unit": cluster.upper()})
        elif shape == "merged down" and "row" not in draft.fault:
            own[0]["cluster"] = cluster
            _merge_down(own, "cluster")
        else:
            as_above(draft, own, "cluster")
        rows += own
    if shape == "one row each":
        read, columns = "members", ["cluster", *[*titles] * (leads == "in a column"), "members"]
    else:
        read, columns = "unit", ["unit"] if shape == "in rows" else ["cluster", "unit"]
        columns += some_of(habits, "phone") + ["role"] * (leads == "in a column")
    if habits.has("total"):
        rows.append({"count": Box(f"Tổng cộng: {len(draft.truth)} đơn vị", across=2)})
    return [page_of(draft, "DANH SÁCH CÁC CỤM THI ĐUA", ["count", *columns], rows, {}, read=[read])]


_OF_FIGURES = (
    *[MISTYPED] * 4,
    "letter for a digit",
    "row twice",
    "last year",
    "unseen sign",
    "too long",
)
_OF_SCORES = (*_OF_FIGURES, "another unit", MISSPELT, RIVAL, RIVAL)
_LAYOUTS = {"sheets": _forms, "across": _units_across, "down": _units_down}
TABLES = {
    "units": (_units, ("unseen sign", "too long")),
    "criteria": (_criteria, (*_OF_FIGURES, "blank cell")),
    "scores, lines": (_lines, (*_OF_SCORES, "blank cell")),
    **{f"scores, {n}": (f, (*_OF_SCORES, "blank cell")) for n, f in _LAYOUTS.items()},
    **{f"review, {n}": (f, _OF_SCORES) for n, f in _LAYOUTS.items()},
    "review, lines": (_lines, _OF_SCORES),
}
"""What lays out each kind, and its own faults."""


def _verified(laid_out, draft):
    """Lay out a review as a verification. It means its units, and their lines that differ."""
    pages, written = laid_out(draft), draft.truth
    draft.agreed = {
        unit: {
            leaf.code: written.get(("points", unit, leaf.code), leaf.max * (leaf.type == "graded"))
            for leaf in draft.leaves
        }
        for unit in draft.units
    }
    verified = {key[1:]: figure for key, figure in written.items() if key[0] == "review"}
    draft.truth = {(unit, None): True for unit, _ in verified}
    draft.truth |= {(u, code): n for (u, code), n in verified.items() if n != draft.agreed[u][code]}
    return pages


def _verified_totals(draft):
    """Return one row for each unit. A total that lost points is recorded as stated."""
    _invent_criteria(draft)
    habits, rows = draft.habits, []
    called = _layers(draft, several=habits.has("both layers", 0.7))
    cut = max(draft.leaves, key=lambda leaf: leaf.max * (leaf.type == "graded"))
    for n, unit in enumerate(draft.units, 1):
        draft.agreed[unit] = {i.code: i.max * (i.type == "graded") for i in draft.leaves}
        lost = Decimal(habits.choice(("0", "0.5", "2")))
        stated = {(unit, "TONG-DIEM"): draft.scale - lost} if lost else {}
        draft.truth |= {(unit, None): True} | stated
        row = {"count": str(n), "rank": str(n), "item": cut, "note": "Nộp chậm" * bool(lost)}
        row |= dict.fromkeys(("unit", "label"), unit_written(draft, unit))
        rows.append(row | {"points": draft.scale, "review": draft.scale - lost})
    columns = [*some_of(habits, "count"), "unit", *called, *some_of(habits, "rank", "note")]
    title = "BẢNG TỔNG HỢP KẾT QUẢ THẨM ĐỊNH"
    return [page_of(draft, title, columns, rows, {}, read=["review"], called=called)]


VERIFICATIONS = {
    **{
        f"verification, {name}": (partial(_verified, laid_out), _OF_SCORES)
        for name, laid_out in (_LAYOUTS | {"lines": _lines}).items()
    },
    "verification, totals": (_verified_totals, (*_OF_FIGURES[4:], "another unit")),
}


def as_above(draft, rows, column):
    """Write what repeats the row above as this office does."""
    habits = draft.habits
    if "row" not in draft.fault and habits.has("as above", 0.4):
        sign = habits.pick("as above is", "-nt-", "nt", "Như trên", '"', "(nt)", "-//-", "n/t")
        for row, above in pairwise(rows[::-1]):
            if row.get(column) and row[column] == above.get(column):
                row[column] = sign


def _merge_down(rows, column):
    first, *_ = (row.pop(column) for row in rows)
    rows[0][column] = Box(first, down=len(rows))


def page_of(draft, title, columns, rows, blocks, *, read, called=()):
    """Return a table with its header, head and foot. A fault goes into a column that is `read`."""
    habits = draft.habits
    called = {c: habits.pick(f"{c} is", *_HEADINGS[c]) for c in columns if c in _HEADINGS} | dict(
        called
    )
    if draft.fault == UNKNOWN:
        column = habits.pick("unknown", *(c for c in columns if c in _STRANGE))
        called[column] = _STRANGE[column]
        draft.planted = Planted(columns.index(column), "", called[column])
    elif draft.fault == "last year":
        draft.truth = {}
    elif (
        draft.fault not in {"", "another unit", "another giver", RIVAL, MISSPELT}
        and not draft.planted
    ):
        _spoil(draft, columns, rows, habits.choice(read))
    page = Page("Sheet1", [], _header(habits, columns, called, blocks), [], [])
    for row in rows:
        cells = (row.get(column, "") for column in columns)
        page.body.append([cell if isinstance(cell, Box) else Box(cell) for cell in cells])
        page.hidden += page.body[-1:] if "hidden row" in row else []
        for box in page.body[-1]:
            box.struck = "struck row" in row
    return _with_head_and_foot(draft, page, title)


def _with_head_and_foot(draft, page, title):
    habits, gap = draft.habits, [""] * (len(page.header[0]) - 2)
    if habits.has("letterhead", 0.5):
        page.head += [
            [
                "UBND TỈNH MẪU",
                *gap,
                "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM\nĐộc lập - Tự do - Hạnh phúc",
            ],
            ["Số: 15/BC-UBND", *gap, f"Mẫu, ngày 05 tháng 01 năm {YEAR + 1}"],
        ]
    if draft.fault == "last year" or habits.has("title", 0.7):
        page.head += [[f"{title} NĂM {YEAR - (draft.fault == 'last year')}"], []]
    if habits.has("statutory head"):
        page.head += [["Biểu số 02"], ["(Kèm theo Quyết định số 45/QĐ-UBND ngày 20/01/2023)"]]
    if habits.format == "docx" and habits.has("paragraphs below"):
        page.foot += [["B. NHẬN XÉT"], ["1. Việc làm tốt: ......"], ["2. Việc chưa tốt: ......"]]
    if habits.has("legend"):
        page.foot += [["Ghi chú: (1) số liệu tính đến hết tháng 11."]]
    if habits.has("signatures", 0.5):
        left = habits.pick("left of the seal", "NGƯỜI LẬP BIỂU", "Nơi nhận:\n- Lưu: VT.")
        page.foot += [
            [],
            ["", *gap, f"Mẫu, ngày 10 tháng 12 năm {YEAR}"],
            [left, *gap, "THỦ TRƯỞNG ĐƠN VỊ"],
            ["(Ký, họ tên)", *gap, "(Ký, họ tên, đóng dấu)"],
        ]
    return page


def _header(habits, columns, called, blocks):
    case = str.upper if habits.has("headings in capitals") else str
    upper, lower = [Box(case(called[column])) for column in columns], [Box() for _ in columns]
    for at, column in enumerate(columns if blocks else ()):
        if block := blocks.get(column):
            under = [c for c in columns if blocks.get(c) == block]
            lower[at] = upper[at]
            upper[at] = Box(block, across=len(under)) if column == under[0] else Box()
        else:
            upper[at].down = 2
    rows = [upper, lower] if blocks else [upper]
    if habits.has("numbered columns", 0.15):
        counted = [*habits.pick("lettered", "", "AB"), *range(1, len(columns) + 1)]
        shape = habits.pick("column number", "{}", "({})")
        rows.append([Box(shape.format(n)) for n in counted[: len(columns)]])
    return rows


def _spoil(draft, columns, rows, column):
    habits, fault = draft.habits, draft.fault
    labelled = [row for row in rows if "label" in row]
    if not draft.items:
        fitting = [row for row in labelled if row.get(column)] or labelled
    elif fault == MISTYPED:
        fitting = [row for row in labelled if isinstance(row.get(column), Decimal) and row[column]]
        if draft.kind == "criteria" or habits.has(_BASE_ONLY):  # only a group's sum covers these
            summed = {row.get("item") for row in fitting} - {None}
            lone = [i for i in draft.leaves if i.type != "graded" and i.parent not in summed]
            fitting = [row for row in fitting if row.get("item") not in lone]
    else:
        types = {"graded"} if fault == "blank cell" else {"graded", "bonus", "penalty"}
        fitting = [row for row in rows if "item" in row and row["item"].type in types]
    row = habits.choice(fitting)
    if "row" in fault:
        copy = {c: cell.value if isinstance(cell, Box) else cell for c, cell in row.items()}
        old = row["item"].max / 5 if draft.items else row.get("old", "Xã Mẫu Cũ")
        rows.insert(rows.index(row) + habits.randint(0, 1), copy | {column: old, fault: True})
    elif fault == MISTYPED:
        right = row[column]
        swapped = Decimal(str(int(abs(right)))[::-1]) + abs(right) % 1
        slips = {right * 10, round(right / 10, 2), swapped.copy_sign(right), right - 1, right + 2}
        row[column] = habits.choice(sorted(s for s in slips - {right} if s * right > 0))
    elif fault in {"unseen sign", "too long"}:
        row[column] = UNUSABLE[fault].format(typed(row.get(column, ""), habits))
    else:
        error = habits.choice(("#REF!", "#VALUE!", "#N/A", "#DIV/0!"))
        row[column] = {"error value": error, "blank cell": "", "letter for a digit": "1O"}[fault]
    draft.planted = Planted(columns.index(column), row["label"], row.get(column))
