"""Invent summaries (bảng tổng hợp), and plant faults. Nothing here knows how they are checked."""

from copy import deepcopy
from dataclasses import dataclass, field, replace
from decimal import Decimal
from itertools import groupby, product
from typing import NamedTuple

from tests.tables.generated.papers import Box, Habits, Page, saved

FAULTS = ("sum", "maximum", "rank", "twice", "passed over", "threshold", "number", "changed")
LAYOUTS = ("A", "B", "C", "D", "E", "groups and totals", "groups under layers")
_ROMAN = ("I", "II", "III", "IV", "V")
_UNITS = [
    *(
        f"{kind} Mẫu {name}"
        for kind, names in (
            ("UBND phường", "Hưng Thành Phú Quang Yên"), ("Xã", "Hòa Một Lâm Giang Cộng Đông"),
            ("Trường Tiểu học", "Sơn Hải An"), ("Trường THCS", "Sơn Hải"), ("Công an xã", "Lâm Bình"),
        )
        for name in names.split()
    ),
    "Văn phòng HĐND và UBND", "Phòng Kinh tế, Hạ tầng và Đô thị", "Phòng Văn hóa - Xã hội",
    "Trung tâm Phục vụ hành chính công", "Tổ dân phố số 1", "Tổ dân phố số 12", "Tổ dân phố số 2",
    "Tổng công ty Mẫu Việt", "Ấp Mẫu Năm", "Trạm Y tế Mẫu Giang", "Thanh tra", "Hội Chữ thập đỏ",
    "Ban Quản lý cụm công nghiệp", "Khối phố 3",
]  # fmt: skip
_CLUSTERS = (
    ("Cụm thi đua 1", "Cụm thi đua 2", "Cụm thi đua 3"),
    ("Cụm số 1", "Cụm số 2", "Cụm số 3"),
    ("Khối Kinh tế", "Khối Văn hóa - Xã hội", "Khối Nội chính"),
)
_GROUPS = (
    ("Thực hiện nhiệm vụ chính trị", "Xây dựng Đảng, hệ thống chính trị",
     "Công tác thi đua, khen thưởng", "Cải cách hành chính"),
    ("Kinh tế", "Văn hóa - xã hội", "Quốc phòng, an ninh", "Chuyển đổi số"),
    ("Tiêu chí 1", "Tiêu chí 2", "Tiêu chí 3", "Tiêu chí 4"),
    ("Nhóm I", "Nhóm II", "Nhóm III", "Nhóm IV"),
    ("I", "II", "III", "IV"),
    ("TC1", "TC2", "TC3", "TC4"),
    ("I. Kết quả thực hiện nhiệm vụ", "II. Chấp hành chủ trương, pháp luật",
     "III. Tổ chức phong trào thi đua", "IV. Chế độ thông tin, báo cáo"),
)  # fmt: skip
_SHARES = ((60, 40), (50, 30, 20), (60, 20, 20), (40, 30, 20, 10), (25, 25, 25, 25))
_LAYERS = (
    ("Tự chấm", "Thẩm định"), ("Điểm tự chấm", "Điểm cụm chấm"), ("Đơn vị tự chấm", "Khối chấm"),
    ("Điểm tự chấm", "Điểm thống nhất"), ("Tự đánh giá", "Hội đồng chấm"),
    ("Tự chấm", "Cụm chấm", "Hội đồng thẩm định"),
)  # fmt: skip
_HEADINGS = {
    "count": ("STT", "TT", "Số TT"),
    "unit": ("Đơn vị", "Tên đơn vị", "Tên cơ quan, đơn vị", "Đơn vị thành viên", "Tập thể"),
    "cluster": ("Cụm", "Cụm thi đua", "Khối thi đua", "Cụm, khối"),
    "bonus": ("Điểm thưởng", "Điểm cộng", "Thưởng"),
    "penalty": ("Điểm trừ", "Trừ", "Điểm bị trừ"),
    "total": ("Tổng", "Tổng điểm", "Tổng cộng", "Cộng", "Tổng số điểm"),
    "rank": ("Xếp hạng", "Thứ hạng", "Xếp thứ", "Hạng", "Vị trí"),
    "award": ("Đề nghị khen thưởng", "Hình thức khen thưởng", "Đề xuất khen thưởng", "Đề nghị"),
}
_LADDERS = (
    ("Cờ thi đua", "Bằng khen"), ("Cờ thi đua", "Bằng khen", "Giấy khen"), ("Giấy khen",),
    ("Bằng khen", "Giấy khen"), ("Cờ thi đua của UBND tỉnh", "Bằng khen của Chủ tịch UBND tỉnh"),
)  # fmt: skip
_ADDINGS = {
    "all": lambda base, bonus, penalty, _scale: base + bonus - penalty,
    "cut to the scale": lambda base, bonus, penalty, scale: min(scale, base + bonus - penalty),
    "no bonus": lambda base, _bonus, penalty, _scale: base - penalty,
    "no penalty": lambda base, bonus, _penalty, _scale: base + bonus,
    "groups alone": lambda base, *_: base,
}
_TIES = ("1, 1, 3", "1, 1, 2")


class Column(NamedTuple):
    """Its key in a unit's cells, such as "rank" or (layer, "bonus"), and its one or two headings."""

    key: object
    heading: str
    under: str = ""
    most: Decimal | None = None


@dataclass(eq=False)
class Unit:
    cluster: str
    cells: dict


@dataclass
class Summary:
    """A table and what its author means. Layers are numbered from the self-score, which is 0."""

    habits: Habits
    layout: str
    scale: Decimal
    maxima: list[Decimal]
    layers: tuple[str, ...]
    extras: tuple[str, ...]
    ladder: dict[str, tuple[Decimal, int]] = field(default_factory=dict)
    """Each award's threshold and number in a cluster, the highest first."""
    units: list[Unit] = field(default_factory=list)
    columns: list[Column] = field(default_factory=list)
    fault: str = ""
    planted: list[tuple[Unit, object]] = field(default_factory=list)
    """The cells to be told, by unit and key."""
    following: list[tuple[Unit, object]] = field(default_factory=list)
    """The cells that may be told with them."""
    avoided: int = 0
    """How often a planted fault was taken back, as another usual convention made it right."""
    is_typed: bool = False
    """Whether the ladder is typed for the check."""
    files: list[tuple[str, bytes]] = field(default_factory=list)

    @property
    def keys(self):
        return [column.key for column in self.columns]

    @property
    def clusters(self):
        return [[*own] for _, own in groupby(self.units, lambda unit: unit.cluster)]

    @property
    def shape(self):
        """Return how clusters are set apart."""
        if self.layout in "CD":
            return {"C": "merged column", "D": "rows"}[self.layout]
        apart = "column" if self.habits.format == "csv" else "pages"
        return self.habits.pick("clusters", "one", "one", "rows", "merged column", "column", apart)

    @property
    def is_whole(self):
        return self.shape != "pages" and self.habits.has("ranked as a whole", 0.3)

    def total(self, unit):
        return unit.cells[len(self.layers) - 1, "total"]


def drafted(seed):
    """Return a summary with its files. Two in five are sound; the others have one fault."""
    fault = "" if seed % 5 < 2 else FAULTS[seed // 5 % len(FAULTS)]
    avoided = 0
    for attempt in range(200):
        summary = _invented(Habits(f"summary {seed} {attempt}"))
        earlier = replace(summary, units=deepcopy(summary.units))
        is_planted = not fault or _PLANT[fault](summary)
        avoided += summary.avoided
        if is_planted:
            break
    assert is_planted, f"no table can have the fault «{fault}»"
    habits, summary.fault, summary.avoided = summary.habits, fault, avoided
    is_second = fault == "changed" or (not fault and habits.has("handed in twice", 0.2))
    for n, version in enumerate([earlier, summary] if is_second else [summary], 1):
        summary.files.append(
            (f"tong-hop-{seed}-{n}.{habits.format}", saved(_pages(version), habits))
        )
    return summary


def _invented(habits):
    layout, scale = habits.pick("layout", *LAYOUTS), Decimal(habits.pick("scale", 100, 1000))
    has_groups = layout not in "ACDE" or (layout == "E" and habits.has("groups", 0.5))
    shares = habits.pick("shares", *_SHARES) if has_groups else (100,)
    layers = {
        "B": ("ĐTC", "TĐ1", "TĐ2") if habits.has("short layers", 0.5) else None,
        "C": ("Xã chấm", "Tỉnh chấm"), "D": ("Điểm",), "E": ("Điểm tự chấm", "Điểm cấp trên chấm"),
    }.get(layout) or habits.pick("layers", *_LAYERS)  # fmt: skip
    extras = {"A": (), "C": ("bonus",), "D": habits.pick("D has", (), ("bonus",)), "E": ()}.get(
        layout, habits.pick("extras", (), ("bonus",), ("bonus", "penalty"), ("bonus", "penalty"))
    )
    summary = Summary(habits, layout, scale, [scale * s / 100 for s in shares], layers, extras)
    if habits.has("awards", 0.7):
        for n, award in enumerate(habits.pick("ladder", *_LADDERS)):
            summary.ladder[award] = (scale * (90 - 2 * n) / 100, min(n + 1, 2))
        summary.is_typed = habits.has("thresholds typed", 0.5)
    names = habits.sample(_UNITS, len(_UNITS))
    clusters = 1 if summary.shape == "one" else habits.randint(2, 3)
    for cluster in habits.pick("names of clusters", *_CLUSTERS)[:clusters]:
        own = [Unit(cluster, _scored(summary)) for _ in range(habits.randint(3, 10))]
        if habits.has("ties", 0.5):
            first, second = habits.sample(own, 2)
            second.cells = {**first.cells}
        for unit in own:
            unit.cells["unit"] = names.pop()
        summary.units += own
    summary.columns = _columns(summary)
    _reckon(summary)
    if layout == "E" or (layout != "C" and habits.has("in the order of ranks")):
        clusters = (sorted(own, key=lambda u: u.cells["rank"]) for own in summary.clusters)
        summary.units = [unit for own in clusters for unit in own]
    return summary


def _scored(summary):
    """Return the points of a unit in each layer; a reviewer mostly keeps them, or cuts."""
    habits, cells = summary.habits, {}
    step = Decimal(habits.pick("step", "1", "0.5", "0.5", "0.25", "0.1"))

    def some(most):
        return step * habits.randint(0, int(most / step))

    for layer in range(len(summary.layers)):
        for n, most in enumerate(summary.maxima):
            before = cells[layer - 1, n] if layer else most - some(most * 16 / 100)
            change = habits.choice((0, 0, -1, -1, 1)) * some(summary.scale / 50) if layer else 0
            cells[layer, n] = min(most, before + change)
        for extra in summary.extras:
            fresh = some(summary.scale / 20) * habits.randint(0, 1)
            is_kept = layer and habits.random() < 0.7
            cells[layer, extra] = cells[layer - 1, extra] if is_kept else fresh
    return cells


def _added(summary, unit, layer, way):
    base = sum(unit.cells[layer, n] for n in range(len(summary.maxima)))
    extras = (unit.cells.get((layer, extra), 0) for extra in ("bonus", "penalty"))
    return _ADDINGS[way](base, *extras, summary.scale)


def _reckon(summary):
    """Fill in what follows from the points: totals, ranks and awards."""
    habits = summary.habits
    way = "cut to the scale" if habits.has("totals cut to the scale", 0.15) else "all"
    for unit, layer in product(summary.units, range(len(summary.layers))):
        unit.cells[layer, "total"] = _added(summary, unit, layer, way)
    for own in [summary.units] if summary.is_whole else summary.clusters:
        _rank(summary, own)
    is_whole = summary.is_whole and habits.has("awards as a whole", 0.5)
    for own in [summary.units] if is_whole else summary.clusters:
        seats = [award for award, (_, number) in summary.ladder.items() for _ in range(number)]
        for unit in sorted(own, key=lambda unit: unit.cells["rank"]):
            seats = [award for award in seats if summary.ladder[award][0] <= summary.total(unit)]
            unit.cells["award"] = seats.pop(0) if seats else ""


def _rank(summary, units):
    ties = summary.habits.pick("ties as", *_TIES)
    is_decided = summary.habits.has("ties of the first cluster are decided")
    merits = {
        unit: (-summary.total(unit), n * (is_decided and unit.cluster == summary.units[0].cluster))
        for n, unit in enumerate(units)
    }
    counted = sorted({*merits.values()} if ties == "1, 1, 2" else merits.values())
    for unit, merit in merits.items():
        unit.cells["rank"] = counted.index(merit) + 1


def _columns(summary):
    habits, layout = summary.habits, summary.layout
    named = {key: habits.pick(f"heading of {key}", *ways) for key, ways in _HEADINGS.items()}
    named["unit"] = {"C": "Tên xã, phường", "D": "Tên quận, huyện"}.get(layout, named["unit"])
    plain = {key: Column(key, heading) for key, heading in named.items()}
    before = [plain["count"]] if layout not in "BC" or habits.has("numbered", 0.5) else []
    before = [plain["rank"], Column("code", "Mã đơn vị")] if layout == "E" else before
    before += [plain["cluster"]] if "column" in summary.shape else []
    after = [Column("share", habits.pick("share", "Tỷ lệ", "Tỷ lệ (%)"))] if layout == "A" else []
    after += [Column("gap", "Chênh lệch"), Column("grade", "Xếp loại")] if layout == "E" else []
    after += (
        [plain["rank"]] if layout in "AD" or (layout != "E" and habits.has("ranks", 0.8)) else []
    )
    if summary.ladder and habits.has("crosses", 0.3):
        top = named["award"] if habits.has("crosses under one heading", 0.6) else ""
        after += [Column(("award", award), award, top) for award in summary.ladder]
    elif summary.ladder:
        after.append(plain["award"])
    after += [Column("state", "Trạng thái")] if layout == "A" else []
    after += [Column("note", "Ghi chú")] if habits.has("notes", 0.4) else []
    return [*before, plain["unit"], *_figure_columns(summary, named), *after]


def _figure_columns(summary, named):
    habits, layout, layers = summary.habits, summary.layout, [*enumerate(summary.layers)]
    groups = zip(habits.pick("groups are", *_GROUPS), summary.maxima, strict=False)
    parts = [(n, *group) for n, group in enumerate(groups)]
    parts += [(extra, named[extra], summary.scale / 20) for extra in summary.extras[:1]]
    parts += [(extra, named[extra], None) for extra in summary.extras[1:]]
    most = None if summary.extras else summary.scale
    totals = [Column((n, "total"), layer, most=most) for n, layer in layers]
    if layout == "B":
        parts.append(("total", named["total"], most))
        columns = [Column((n, k), layer, name, m) for k, name, m in parts for n, layer in layers]
        if habits.has("one total", 0.3):
            columns[-len(layers) :] = [totals[-1]._replace(heading=named["total"])]
        return columns
    if layout == "C":
        whose = [*enumerate(("xã", "tỉnh"))]
        return [
            *(c for n, who in whose for c in (
                Column((n, 0), summary.layers[n], most=summary.scale),
                Column((n, "bonus"), f"Điểm thưởng {who}"),
            )),
            *(Column((n, "total"), f"Tổng điểm {who} chấm") for n, who in whose),
        ]  # fmt: skip
    if layout == "D" and summary.extras:
        base = Column((0, 0), "Điểm", most=summary.scale)
        totals = [base, Column((0, "bonus"), named["bonus"]), Column((0, "total"), named["total"])]
    if layout == "groups under layers":
        parts.append(("total", named["total"], most))
        return [Column((n, k), name, layer, m) for n, layer in layers for k, name, m in parts]
    if len(summary.maxima) == 1:
        return totals
    of = habits.pick("groups are of layer", 0, len(layers) - 1)
    top = habits.pick("over the groups", "", "", "Điểm theo nhóm tiêu chí", "Nội dung chấm điểm")
    columns = [Column((of, k), name, top if isinstance(k, int) else "", m) for k, name, m in parts]
    if layout != "E" and habits.has("totals under one heading"):
        totals = [total._replace(under="Tổng điểm") for total in totals]
    elif layout != "E" and of and habits.has("self-score first", 0.5):
        return [*totals[:-1], *columns, totals[-1]._replace(heading=named["total"])]
    return [*columns, *totals]


def _maxima_stand(summary):
    return summary.habits.pick("maxima", "", "({})", "({} điểm)", "\n(tối đa {} điểm)", "row")


def _header(summary):
    """Return one or two rows of headings, and perhaps a row of maxima or of column numbers."""
    habits, columns, way = summary.habits, summary.columns, _maxima_stand(summary)

    def with_most(heading, most):
        heading = heading.upper() if habits.has("capitals", 0.15) else heading
        return (
            f"{heading} {way.format(f'{most.normalize():f}')}" if most and "{" in way else heading
        )

    deep, is_above = any(column.under for column in columns), summary.layout == "B"
    top, below = [], []
    for under, (*own,) in groupby(columns, lambda column: column.under):
        if under:
            top += [Box(with_most(under, is_above and own[0].most), across=len(own))]
            top += [Box() for _ in own[1:]]
            below += [Box(with_most(c.heading, not is_above and c.most)) for c in own]
        else:
            top += [Box(with_most(c.heading, c.most), down=1 + deep) for c in own]
            below += [Box() for _ in own]
    rows = [top, below] if deep else [top]
    if habits.has("columns numbered", 0.15):
        form = habits.pick("as", "{}", "({})")
        rows.append([Box(form.format(n)) for n in range(1, len(columns) + 1)])
    if way == "row":
        label = habits.pick("row of maxima", "Điểm tối đa", "Điểm chuẩn", "Thang điểm")
        rows.append([Box(label if c.key == "unit" else c.most or "") for c in columns])
    return rows


def _cell(summary, unit, key, count):
    habits, cells, total = summary.habits, unit.cells, summary.total(unit)
    part = key[1] if isinstance(key, tuple) else None
    if part in summary.ladder:
        return habits.pick("cross", "x", "X", "✓") if cells["award"] == part else ""
    if part in summary.extras and not cells[key]:
        return habits.pick("nothing", "", "", "-", Decimal(0))
    if part == "penalty" and habits.has("penalties with a minus"):
        return -cells[key]
    share = total * 100 / summary.scale
    return {
        "count": str(count), "code": f"DV{_UNITS.index(cells['unit']):03}", "cluster": unit.cluster,
        "rank": str(cells["rank"]), "gap": total - cells[0, "total"], "state": "Đã thẩm định",
        "share": f"{share:.1f}%".replace(".", ",") if habits.has("%", 0.5) else round(share, 1),
        "grade": "Xuất sắc" if share >= 90 else "Tốt", "note": "Cụm trưởng" if count == 1 else "",
        "award": cells["award"] or habits.pick("no award", "", "", "-", "Không"),
    }.get(key, cells.get(key))  # fmt: skip


def _pages(summary):
    habits, keys, pages = summary.habits, summary.keys, []
    for n, own in enumerate(summary.clusters):
        if not pages or summary.shape == "pages":
            pages.append(_page(summary, own[0].cluster))
        body = pages[-1].body
        if summary.shape == "rows":
            body.append(_cluster_row(summary, _ROMAN[n], own[0].cluster))
        before = 0 if habits.has("numbered anew", 0.5) else summary.units.index(own[0])
        for count, unit in enumerate(own, before + 1):
            body.append([Box(_cell(summary, unit, key, count)) for key in keys])
            if summary.shape == "merged column":
                name = unit.cluster + (f"\n({len(own)} đơn vị)" if summary.layout == "C" else "")
                body[-1][keys.index("cluster")] = (
                    Box(name, down=len(own)) if unit is own[0] else Box()
                )
        if summary.shape == "pages" or own[-1] is summary.units[-1]:
            body += _last_rows(summary, own if summary.shape == "pages" else summary.units)
    return pages


def _cluster_row(summary, number, name):
    row, keys = [Box() for _ in summary.keys], summary.keys
    if keys[0] == "count" and summary.habits.has("cluster under the units' heading", 0.5):
        row[0], row[keys.index("unit")] = Box(number), Box(name)
    else:
        row[0] = Box(f"{number}. {name}", across=len(row))
    return row


def _last_rows(summary, units):
    label = summary.habits.pick("last row", "", "", "", "Tổng cộng", "Điểm trung bình", "Bình quân")

    def cell(key):
        if not (isinstance(key, tuple) and key in units[0].cells):
            return label if key == "unit" else ""
        whole = sum(unit.cells[key] for unit in units)
        return whole if label == "Tổng cộng" else round(whole / len(units), 2)

    return [[Box(cell(key)) for key in summary.keys]] if label else []


def _page(summary, cluster):
    habits, own = summary.habits, summary.shape in {"pages", "one"}
    title = habits.pick(
        "title", "BẢNG TỔNG HỢP ĐIỂM THI ĐUA NĂM 2024", "KẾT QUẢ CHẤM ĐIỂM, XẾP HẠNG THI ĐUA",
        "Bảng tổng hợp kết quả chấm điểm và đề nghị khen thưởng năm 2024",
    )  # fmt: skip
    head = [["ỦY BAN NHÂN DÂN TỈNH MẪU", "", "", "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM"]]
    head = [
        *(head if habits.has("letterhead", 0.5) else []),
        [title],
        *([[cluster]] if own else []),
    ]
    head += (
        [["(Kèm theo Tờ trình số 12/TTr-CTĐ ngày 20/12/2024)"]] if habits.has("enclosed") else []
    )
    head += [[""]] if habits.has("blank row", 0.5) else []
    foot = [["Ghi chú: ĐTC là điểm tự chấm; TĐ là điểm thẩm định."]] if habits.has("legend") else []
    if habits.has("signatures", 0.6):
        foot += [
            [""], ["", "", "", "Mẫu Sơn, ngày 20 tháng 12 năm 2024"],
            ["", "NGƯỜI LẬP BIỂU", "", "CỤM TRƯỞNG"], ["", "(Ký, họ tên)", "", "(Ký, đóng dấu)"],
        ]  # fmt: skip
    is_bare = not own and habits.has("no title", 0.1)
    return Page(cluster if own else "Tổng hợp", [] if is_bare else head, _header(summary), [], foot)


def _slip(summary):
    return summary.habits.choice((-1, 1)) * Decimal(summary.habits.choice(("0.5", "1", "2", "10")))


def _wrong_sum(summary):
    keys, unit = summary.keys, summary.habits.choice(summary.units)
    layers = [n for n in range(len(summary.layers)) if (n, 0) in keys and (n, "total") in keys]
    if not layers:
        return False
    key = (layer := summary.habits.choice(layers), "total")
    forgotten = _added(summary, unit, layer, summary.habits.choice([*_ADDINGS]))
    unit.cells[key] = forgotten if forgotten != unit.cells[key] else forgotten + _slip(summary)
    summary.planted, summary.following = [(unit, key)], [(unit, "rank")]
    summary.avoided = any(
        all(
            u.cells[n, "total"] == _added(summary, u, n, way) for u in summary.units for n in layers
        )
        for way in _ADDINGS
    )
    return not summary.avoided


def _above_maximum(summary):
    columns = [c for c in summary.columns if c.most and c.key[1] != "total"]
    if not (columns and _maxima_stand(summary)):
        return False
    column, unit = summary.habits.choice(columns), summary.habits.choice(summary.units)
    unit.cells[column.key] = column.most + abs(_slip(summary))
    _reckon(summary)
    summary.planted = [(unit, column.key)]
    summary.following = [(unit, (column.key[0], "total"))]
    return True


def _wrong_rank(summary):
    first, second = summary.habits.sample(summary.habits.choice(summary.clusters), 2)
    if "rank" not in summary.keys:
        return False
    if summary.habits.has("ranks swapped", 0.5):
        first.cells["rank"], second.cells["rank"] = second.cells["rank"], first.cells["rank"]
        summary.planted = [(first, "rank"), (second, "rank")]
    else:
        first.cells["rank"] += 1 if first.cells["rank"] == 1 else summary.habits.choice((-1, 1))
        summary.planted = [(first, "rank")]
    tied = [u for u in summary.units if summary.total(u) == summary.total(first)]
    summary.following = [(unit, "rank") for unit in tied]
    summary.avoided = any(
        all(_is_in_order(summary, own, ties) for own in groups)
        for groups, ties in product(([summary.units], summary.clusters), _TIES)
    )
    summary.avoided |= any(_may_have_lost_a_tie(summary, unit) for unit, _ in summary.planted)
    return not summary.avoided


def _may_have_lost_a_tie(summary, unit):
    """Tell whether a unit stands right behind an equal one, which is no fault of its cell."""
    rivals = (u for u in summary.units if summary.is_whole or u.cluster == unit.cluster)
    ranks = [u.cells["rank"] for u in rivals if summary.total(u) == summary.total(unit)]
    return min(ranks) < unit.cells["rank"] < min(ranks) + len(ranks)


def _is_in_order(summary, units, ties):
    """Tell whether ranks follow the totals without a gap; any tie may have been decided."""
    ranked = sorted((-summary.total(unit), unit.cells["rank"]) for unit in units)
    counted = [*dict.fromkeys(ranked)] if ties == "1, 1, 2" else ranked
    return all(one[1] == counted.index(one) + 1 for one in ranked)


def _unit_twice(summary):
    first, second = sorted(summary.habits.sample(summary.units, 2), key=summary.units.index)
    second.cells["unit"] = first.cells["unit"]
    summary.planted = [(second, "unit")]
    return True


def _award(summary, unit, award):
    """Give an award, and plant its cell. Other awards of the cluster may be told with it."""
    unit.cells["award"] = award
    summary.planted = [(unit, "award" if "award" in summary.keys else ("award", award))]
    keys = ["award", *(("award", name) for name in summary.ladder)]
    summary.following = [
        (u, key) for u in summary.units if u.cluster == unit.cluster for key in keys
    ]
    return True


def _passing_over(summary):
    own = summary.habits.choice(summary.clusters)
    pairs = [(a, b) for a, b in product(own, own) if a.cells["award"] and not b.cells["award"]]
    if not pairs:
        return False
    better, worse = summary.habits.choice(pairs)
    summary.avoided = summary.total(better) == summary.total(worse)
    award, better.cells["award"] = better.cells["award"], ""
    return not summary.avoided and _award(summary, worse, award)


def _next_in_line(summary, *, is_below):
    """Give the lowest award to the best unit without one: below its threshold, or one too many."""
    if not summary.is_typed:
        return False
    award, (threshold, number) = [*summary.ladder.items()][-1]
    for own in summary.clusters:
        unit = max((u for u in own if not u.cells["award"]), key=summary.total, default=None)
        is_full = sum(u.cells["award"] == award for u in own) == number
        if unit and (summary.total(unit) < threshold) == is_below and is_full != is_below:
            is_tied = any(u.cells["award"] and summary.total(u) == summary.total(unit) for u in own)
            if not is_tied:  # else either of the two is the one too many
                return _award(summary, unit, award)
    return False


def _changed(summary):
    before = {unit: {**unit.cells} for unit in summary.units}
    unit, layer = (
        summary.habits.choice(summary.units),
        summary.habits.randrange(len(summary.layers)),
    )
    unit.cells[layer, summary.habits.randrange(len(summary.maxima))] -= abs(_slip(summary))
    _reckon(summary)
    figures = [key for key in summary.keys if isinstance(key, tuple) and key in unit.cells]
    summary.planted = [(unit, key) for key in figures if unit.cells[key] != before[unit][key]]
    summary.following = [(unit, "gap"), (unit, "share"), (unit, "grade")]
    for other, was in before.items():
        summary.following += [(other, k) for k in ("rank", "award") if other.cells[k] != was[k]]
        if other.cells["award"] != was["award"]:
            summary.following += [(other, ("award", name)) for name in summary.ladder]
    return bool(summary.planted)


_PLANT = dict(zip(FAULTS, (
    _wrong_sum, _above_maximum, _wrong_rank, _unit_twice, _passing_over,
    lambda summary: _next_in_line(summary, is_below=True),
    lambda summary: _next_in_line(summary, is_below=False), _changed,
), strict=True))  # fmt: skip
