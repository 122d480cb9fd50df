"""Every row of the printed summary adds up, under drawn tables of criteria."""

import re
from decimal import Decimal
from io import BytesIO
from random import Random

import docx
import pytest

from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.exports.documents.parts import WIDE_TEXT
from ledger.exports.documents.printing import render_pdf
from ledger.exports.documents.word import render_docx
from ledger.questions.scoring.scorecard import scorecard
from ledger.questions.scoring.standings import standings
from tests.acts.conftest import HEAD, PAPER, UNITS, member
from tests.regulations.ward import PROVINCE, SEASON, under

SCORED, GROUP = UNITS[:4], {"season": SEASON, "cluster": "C1", "group": "CHUNG"}
QUARTER = Decimal("0.25")
LIMITS = "Giới hạn, quy đổi"
PLAIN = str.maketrans(",\N{MINUS SIGN}", ".-")
OUTSIDE = {"bonus": "Điểm thưởng", "penalty": "Điểm trừ"}
RULES = PROVINCE.partition("[[cases]]")[0]
LIMITED = RULES.replace('highest = "110.00"', 'bonus_highest = "3"\npenalty_highest = "4"')
UNLIMITED = RULES.replace('"110.00"', '"200.00"')


def drawn_rows(random, code, most, kind, *, depth, capped):
    """Return a criterion, or a group with its rows, that gives at most `most` points."""
    row = {"code": code, "parent": code.rpartition(".")[0] or None, "name": f"Mục {code}"}
    if not depth or most < 2:
        return [row | {"max": str(most), "type": kind, "scored_by": "SELF"}]
    cap = capped and random.random() < 0.5
    first = random.randint(1, most - 1)
    rows = [row | ({"cap": str(most)} if cap else {"max": str(most)} if kind == "graded" else {})]
    for n, part in enumerate((first, most if cap else most - first), 1):
        inner = random.randrange(depth)
        rows += drawn_rows(random, f"{code}.{n}", part, kind, depth=inner, capped=capped)
    return rows


def drawn_table(random, parts, *, capped):
    """Return a hundred points in groups and lone criteria, with bonus and deductions of both forms."""
    ends = [0, *sorted(random.sample(range(1, 100), parts - 1)), 100]
    tops = [(f"N{n}", ends[n + 1] - ends[n], "graded") for n in range(parts)]
    tops += [("T1", 4, "bonus"), ("T2", 3, "bonus"), ("P1", 5, "penalty"), ("P2", 2, "penalty")]
    return [
        row
        for top in tops
        for row in drawn_rows(random, *top, depth=random.randrange(3), capped=capped)
    ]


def drawn_points(random, leaf):
    most = int(leaf["max"])
    points = Decimal(random.choice((most * 4, random.randint(most * 2, most * 4)))) / 4
    return -points if leaf["type"] == "penalty" else points


def read(table):
    """Yield each unit's figures in each printed layer, by the titles of their columns."""
    titles = [c.text.partition("\n")[0] for c in table.head[0].cells[2:] for _ in range(c.across)]
    layers = [cell.text for cell in table.head[1].cells]
    for row in table.rows:
        cells = [*zip(titles, layers, row.cells[2:], strict=False)]
        for layer in dict.fromkeys(layers) if row.cells[2].across == 1 else ():
            own = {title: cell.text for title, of, cell in cells if of == layer}
            figures = {t: Decimal(text.translate(PLAIN)) for t, text in own.items() if text != "—"}
            yield row.cells[1].text.split()[1], layer, figures


@pytest.mark.parametrize("seed", range(12))
def test_every_row_adds_up_in_every_layer_and_rows_go_by_rank(stand, office, seed):
    random, is_limited = Random(seed), seed % 2 == 1  # noqa: S311 — no secret
    criteria = drawn_table(random, (1, 3, 5, 6, 12, 40)[seed // 2], capped=is_limited)
    ward = under(stand, LIMITED if is_limited else UNLIMITED, criteria, not_applicable="RESCALE")
    leaves = {row["code"]: row for row in criteria if "type" in row}
    whole = [c for c, row in leaves.items() if row["type"] == "graded" and row["max"] != "100"]
    entered = {}
    for unit in SCORED:
        own = {code: drawn_points(random, leaf) for code, leaf in leaves.items()}
        if is_limited and unit == SCORED[0] and whole:
            ward.put(
                "criteria.mark-not-applicable",
                HEAD,
                unit=unit,
                criterion=whole[0],
                reason="Không được giao",
                **GROUP,
            )
            del own[whole[0]]
        lines = [{"criterion": code, "points": str(points)} for code, points in own.items()]
        ward.put("scorecard.submit", member(unit), lines=lines, **ward.of(unit))
        entered[unit, "TC"] = own
    for unit in SCORED[1:]:
        own, code = entered[unit, "TC"], random.choice([*leaves])
        ward.put("scorecard.open-review", HEAD, **ward.of(unit))
        ward.put(
            "scorecard.adjust", HEAD, criterion=code, points="0", seen=str(own[code]),
            reason="Thiếu hồ sơ", documents=[PAPER], **ward.of(unit),
        )  # fmt: skip
        entered[unit, "CC"] = own | {code: Decimal(0)}
    unitemised = {}
    for unit, code in zip(SCORED[2:], ("N0", "TONG-DIEM"), strict=True):
        # A paper lowers a whole group, or the total, by a quarter of a point.
        below = [p for c, p in entered[unit, "CC"].items() if c.startswith(f"{code}.")]
        seen = sum(below) if code == "N0" else scorecard(stand.ledger, SEASON, unit).figure
        if 0 < seen < 100:
            ward.put(
                "scorecard.adjust", HEAD, criterion=code, points=str(seen - QUARTER),
                seen=str(seen), reason="Theo báo cáo", documents=[PAPER], **ward.of(unit),
            )  # fmt: skip
            unitemised[unit, "CC"] = code

    drawing = DocumentBuilder(stand.ledger, SEASON, lambda _: OfficeSettings())
    paper = drawing.paper(PaperRequest(PaperKind.SUMMARY, "C1"))
    table, ranking = paper.parts[1], standings(stand.ledger, SEASON, "C1").rows
    totals = {(row.unit, "TC"): row.own for row in ranking}
    totals |= {(row.unit, "CC"): row.review for row in ranking}
    rows = [row for row in read(table) if row[2]]
    assert {unit for unit, layer, _ in rows if layer == "CC"} == {*SCORED[1:]}
    for unit, layer, figures in rows:
        assert figures.pop("Tổng điểm") == totals[unit, layer] == sum(figures.values())
        limits, expected = figures.pop(LIMITS, None), dict.fromkeys(figures, 0)
        assert is_limited or limits is None
        for code, points in entered[unit, layer].items():
            top, kind = code.partition(".")[0], leaves[code]["type"]
            expected[top if top in figures else OUTSIDE.get(kind, "Điểm các tiêu chí")] += points
        if code := unitemised.get((unit, layer)):
            title = "Điểm các tiêu chí" if code == "N0" else "Chưa chia theo tiêu chí"
            expected[code if code in figures else title] -= QUARTER
        assert figures == expected
    assert [row.cells[1].text.split()[1] for row in table.rows] == [row.unit for row in ranking]
    assert sum(filter(None, table.widths)) <= WIDE_TEXT - 24

    assert render_pdf(paper, drawing.recorded_at).startswith(b"%PDF-")
    word = docx.Document(BytesIO(render_docx(paper)))
    page, grid = word.sections[0], word.tables[1]
    room = page.page_width - page.left_margin - page.right_margin
    assert sum(column.width for column in grid.columns) == pytest.approx(room, rel=0.01)
    assert page.page_width > page.page_height
    assert [cell.text for cell in grid.rows[2].cells] == [c.text for c in table.rows[0].cells]
    assert not re.search(r"TRU-QD|TONG-DIEM|\._", repr(paper))
