"""An office's four papers, each mistake that their readers could take in, and what a ledger holds."""

import csv
import io
import re
from datetime import date
from typing import NamedTuple

from ledger.aggregates.meeting import MeetingHeld
from ledger.aggregates.party_rating import PartyRatingRecorded
from ledger.aggregates.reprimand import ReprimandBatchForwarded
from ledger.aggregates.scorecard import CriterionAdjusted, ScoresAgreed
from ledger.importing.documents import FILE_KINDS, proposals, ratings, reprimands
from ledger.importing.documents.scores import reviews
from ledger.importing.season_files import init, season_load
from ledger.kernel.actors import Actor, Role
from ledger.kernel.events import standing
from ledger.questions.awarding.award_register import award_register
from ledger.questions.awarding.eligibility import eligibility
from ledger.questions.scoring.standings import standings
from tests.cli.issued import SEASON
from tests.server import CLONE

CLERK = Actor(person="lan", body="PNV", role=Role.STANDING_BODY)
UNITS = {"DAO": "Đào", "MAI": "Mai", "SEN": "Sen", "CUC": "Cúc"}
DAO, MAI, SEN, CUC = (f"UBND phường Mẫu {name}" for name in UNITS.values())
LINES = {"I.1": ("Thu ngân sách", 500), "I.2": ("Trật tự đô thị", 450), "II": ("Điểm thưởng", 50)}
OWN = {DAO: (480, 430, 20), MAI: (470, 425, 10), SEN: (490, 440.5, 30), CUC: (450, 410, 0)}
CUTS = {
    (SEN, "I.2"): (432.5, "Hai công trình vi phạm chưa xử lý xong"),
    (CUC, "I.2"): (405, "Bị phê bình tại văn bản 45/UBND-VP (trừ 5 điểm)"),
}


def _repeated(text, clusters):
    """Return a file with its lines about the first cluster repeated for others."""
    codes = re.compile(r"\b(?:C1|DAO|MAI|SEN|CUC|\d+(?=/UBND-VP|/BB))\b")
    lines = (
        re.sub(r"phường Mẫu(?: \w+)?", rf"\g<0> {n}", codes.sub(rf"\g<0>{n}", line))
        for n in clusters
        for line in text.splitlines(keepends=True)
    )
    return "".join(dict.fromkeys(lines))


def of_clusters(paper, end, count):
    """Yield the files of so many clusters: each has its own review, and they share the others."""
    numbers, text = range(1, count + 1), paper.content(end).decode()
    for some in ([n] for n in numbers) if paper.act == reviews.ACT else [numbers]:
        yield _repeated(text, some).encode()


def found(ledger, folder, clusters=0):
    """Record a season up to its self-scores; with `clusters`, of so many numbered ones."""
    for file in SEASON.glob("*.*"):
        text = file.read_text("utf-8")
        (folder / file.name).write_text(_repeated(text, range(1, clusters + 1)) or text, "utf-8")
    bodies = {
        "DISTRICT": "UBND quận Mẫu", "OFFICE": "Văn phòng quận Mẫu", "PARTY_COMMITTEE": "Quận ủy Mẫu",
        "PARTY_ORG_COMMITTEE": "Ban Tổ chức Quận ủy Mẫu",
    }  # fmt: skip
    init(ledger, person="lan", body="PNV", from_day=date(2024, 1, 1), is_clerk=True, bodies=bodies)
    season_load(ledger, folder, by=CLERK)


class Paper(NamedTuple):
    """A table under its heading. `wrong` has a mistake for each column, and `extra` is a row."""

    name: str
    act: str
    head: list[str]
    rows: list[dict]
    wrong: dict[str, list[tuple[int, str]]]
    wrong_head: dict[str, tuple[str, str]]
    extra: dict | None = None
    headings: dict[str, str] = {}  # noqa: RUF012
    answers: dict[str, str] = {}  # noqa: RUF012

    def content(self, end="\n"):
        called = {c.name: c.headings[0] for c in FILE_KINDS[self.act].columns} | self.headings
        columns = [*self.rows[0]]
        lines = [[line, *[""] * (len(columns) - 1)] for line in self.head]
        lines += [[called[c] for c in columns], *([row[c] for c in columns] for row in self.rows)]
        csv.writer(text := io.StringIO(), lineterminator=end).writerows(lines)
        return text.getvalue().encode()

    def mistakes(self):
        """Yield the name of each mistake, and the paper that has it."""
        for column in [*self.rows[0]]:
            for k, (n, value) in enumerate(self.wrong[column]):
                rows = with_cell(self, n, **{column: value}).rows
                answers = (
                    {"reason": "Theo biên bản"}
                    if column == "points" and not rows[n]["note"]
                    else {}
                )
                yield f"{column}-{k}", self._replace(rows=rows, answers=answers)
        for field, (right, wrong) in self.wrong_head.items():
            assert any(right in line for line in self.head), field
            yield f"head-{field}", reworded(self, right, wrong)
        if self.extra:
            yield "extra-row", self._replace(rows=[*self.rows, self.rows[-1] | self.extra])
        first = "unit" if "unit" in self.rows[0] else next(iter(self.rows[0]))
        kept = [row for row in self.rows if row[first] != self.rows[-1][first]]
        yield "lacking-row", self._replace(rows=kept)
        yield "saved-anew", self._replace(head=[*self.head, ""])


class KeptPaper(NamedTuple):
    """An office's file as it came, by its folder's first letters and its name."""

    folder: str
    name: str
    answers: dict[str, str] = {}  # noqa: RUF012

    def content(self, _end=None):
        (file,) = (CLONE / "tests/importing/season_files/kept").glob(f"{self.folder}*/{self.name}")
        return file.read_bytes()


def reworded(paper, *pairs):
    """Return a paper with other words in its heading."""
    for old, new in zip(pairs[::2], pairs[1::2], strict=True):
        paper = paper._replace(head=[line.replace(old, new) for line in paper.head])
    return paper


def with_cell(paper, row, **cells):
    return paper._replace(rows=[r | cells if n == row else r for n, r in enumerate(paper.rows)])


def _reviewed(unit, code, own):
    points, note = CUTS.get((unit, code), (own, ""))
    name, top = LINES[code]
    row = {"unit": unit, "number": code, "name": name, "max": top, "points": points}
    return row | {"bonus": "", "penalty": "", "measured": "", "evidence": "", "note": note}


_LISTED = ["printed", "date", "units", "kind", "subject", "issuer"]
_LEVELS = ["Hoàn thành tốt nhiệm vụ"] * 2 + ["Hoàn thành xuất sắc nhiệm vụ", "Hoàn thành nhiệm vụ"]
_RATED = [f"Đảng bộ phường Mẫu {name}" for name in UNITS.values()]
_MARKED = ["GOOD", "GOOD", "EXCELLENT", "COMPLETED"]
_MARKS = ["EXCELLENT", "GOOD", "COMPLETED", "NOT_COMPLETED"]

REPRIMANDS = Paper(
    "phe-binh.csv",
    reprimands.ACT,
    [
        "Văn phòng quận Mẫu", "Số: 55/VP-TH", "Mẫu, ngày 25 tháng 5 năm 2024",
        "DANH SÁCH VĂN BẢN PHÊ BÌNH, NHẮC NHỞ THÁNG 5 NĂM 2024",
    ],
    [
        dict(zip(_LISTED, (*row, "UBND quận Mẫu"), strict=True))
        for row in [
            ("45/UBND-VP", "21/05/2024", CUC, "Phê bình", "Chậm giải quyết hồ sơ"),
            ("41/UBND-VP", "16/05/2024", MAI, "Nhắc nhở", "Nộp báo cáo muộn"),
        ]
    ],
    {
        "printed": [(1, "14/UBND-VP")], "date": [(0, "12/05/2024"), (1, "06/05/2024")],
        "units": [(1, SEN), (1, f"{MAI}; {DAO}")], "kind": [(0, "Nhắc nhở"), (1, "Phê bình")],
        "subject": [(1, "Họp muộn")], "issuer": [(1, "UBND thành phố Hà Nội")],
    },
    {"listing": ("55/VP", "56/VP"), "on": ("ngày 25", "ngày 29"), "month": ("THÁNG 5", "THÁNG 6")},
    {"printed": "47/UBND-VP", "subject": "Việc khác"},
)  # fmt: skip
REVIEW = Paper(
    "ra-soat.csv",
    reviews.ACT,
    [
        DAO, "BIÊN BẢN HỌP THỐNG NHẤT ĐIỂM NĂM 2024", "(Kèm theo Biên bản số 09/BB-CTĐ ngày 13/12/2024)",
        f"Có mặt 3/4 đơn vị. Vắng: {CUC}.", f"Chủ trì: {DAO}.",
    ],
    [_reviewed(unit, *line) for unit, own in OWN.items() for line in zip(LINES, own, strict=True)],
    {
        "unit": [], "number": [], "name": [(7, "Trật tự và đô thị")], "max": [(7, "440")],
        "points": [(7, "423.5"), (7, "440.5"), (0, "400"), (10, "400")], "bonus": [(0, "không")],
        "penalty": [(0, "không")], "measured": [(0, "đạt")], "evidence": [(0, "Báo cáo số 3/BC-UBND")],
        "note": [(7, "Một công trình vi phạm")],
    },
    {
        "source.printed": ("số 09", "số 90"), "on": ("13/12", "12/12"),
        "source.issuer": (f"{DAO}", f"{MAI}"), "present": (f"3/4 đơn vị. Vắng: {CUC}", "4/4 đơn vị"),
        "chair": (f"Chủ trì: {DAO}", f"Chủ trì: {SEN}"), "unstated": (f"Chủ trì: {DAO}.", ""),
    },
    headings={"unit": "Đơn vị", "number": "Mã tiêu chí", "points": "Điểm cụm chấm"},
)  # fmt: skip
RATINGS = Paper(
    "xep-loai.csv",
    ratings.UNIT_RATINGS_ACT,
    [
        "Quận ủy Mẫu", "XẾP LOẠI TỔ CHỨC ĐẢNG NĂM 2024", "Tính đến ngày 30/11/2024",
        "(Kèm theo Quyết định số 88-QĐ/QU ngày 16/12/2024)",
    ],
    [{"organisation": name, "level": level} for name, level in zip(_RATED, _LEVELS, strict=True)][1:],
    {"organisation": [(0, _RATED[0])], "level": [(1, "Không hoàn thành nhiệm vụ")]},
    {
        "document.printed": ("số 88", "số 68"), "on": ("16/12", "14/12"), "as_of": ("30/11", "03/11"),
        "rated_by": ("Quận ủy Mẫu", "Ban Tổ chức Quận ủy Mẫu"),
    },
    {"organisation": _RATED[0]},
)  # fmt: skip
MARKED_RATINGS = RATINGS._replace(
    name="danh-dau.csv",
    rows=[
        {"organisation": name} | {mark: "x" * (mark == level) for mark in _MARKS}
        for name, level in zip(_RATED, _MARKED, strict=True)
    ][1:],
)
DECISION = Paper(
    "khen.csv",
    proposals.DECISION,
    [
        "UBND quận Mẫu", "Số: 120/QĐ-UBND", "Mẫu, ngày 19 tháng 12 năm 2024", "QUYẾT ĐỊNH",
        "Về việc tặng Giấy khen năm 2024",
    ],
    [
        {"name": name, "award": "Giấy khen", "position": "", "kind": "Tập thể", "votes": ""}
        | {"clause": ""}
        for name in (SEN, DAO)
    ],
    {
        "name": [(1, MAI)], "award": [(1, "Bằng khen")],
        "position": [(1, "Quận Mẫu")], "kind": [(1, "")], "votes": [(1, "9")],
        "clause": [(1, "Tặng Giấy khen năm 2024")],
    },
    {"document.printed": ("120", "210"), "on": ("ngày 19", "ngày 18")},
    {"name": MAI},
)  # fmt: skip
PAPERS = REPRIMANDS, REVIEW, RATINGS, DECISION


def mistakes():
    """Yield the name of each mistake, the right paper, and the wrong one."""
    for paper in PAPERS:
        for name, wrong in paper.mistakes():
            yield f"{paper.name[:-4]}-{name}", paper, wrong
    for mark in _MARKS:  # the mark stands in another column
        n = next(n for n, row in enumerate(MARKED_RATINGS.rows) if not row[mark])
        rows = [*MARKED_RATINGS.rows]
        rows[n] = rows[n] | {one: "x" * (one == mark) for one in _MARKS}
        yield f"danh-dau-{mark}", RATINGS, MARKED_RATINGS._replace(rows=rows)


def results(ledger):
    """Return the present totals, ranks, eligibility and awards."""
    verdicts = {unit: eligibility(ledger, "2024", unit) for unit in UNITS}
    awards = award_register(ledger, "2024").awards
    return {
        "ranks": [
            (r.unit, r.figure, r.rank, r.stage) for r in standings(ledger, "2024", "C1").rows
        ],
        "verdicts": {
            unit: (one.party_rating, [(v.requested, v.headline, v.award) for v in one.verdicts])
            for unit, one in verdicts.items()
        },
        "awards": {(a.unit, a.level) for a in awards if a.status == "GRANTED"},
    }


def entries(ledger):
    """Return what the four papers have entered and still stands, without files and codes."""

    def paper(d):
        return d and (d.number and d.number.lstrip("0"), d.symbol, d.date, d.issuer, d.subject)

    said = set()
    histories = ledger.journal.histories([*ledger.journal.below("")], whole=True)
    for r in (r for past in histories.values() for r in standing(past)):
        by = r.on, r.on_behalf_of
        match e := r.facts:
            case ReprimandBatchForwarded():
                said |= {
                    (
                        paper(d.document),
                        d.kind,
                        frozenset(d.units),
                        d.issued_by_district,
                        e.month,
                        *by,
                    )
                    for d in e.documents
                }
            case MeetingHeld():
                said.add((e.present, e.chair, e.assumed, paper(e.minutes), *by))
            case CriterionAdjusted() if e.before != e.after:
                said.add((r.stream, e.criterion, e.before, e.after, e.reason, *by))
            case ScoresAgreed():
                said.add((r.stream, e.total, paper(r.source), *by))
            case PartyRatingRecorded():
                said.add((e.covers, e.level, e.status, e.rated_by, e.as_of, paper(e.document), *by))
            case _ if r.topic.startswith("award.decided"):
                said.add((r.stream, e.level, e.outcome, paper(e.document), *by))
    return said
