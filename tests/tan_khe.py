"""The year of an invented commune, Tân Khê, which its clerk enters from the papers afterwards.

    with standing(postgres, year(postgres, template)) as stand:  # a copy; recorded once a run
        ...
    year(postgres, template, decided=False)  # stops before the proposals

`template` is the empty one of tests/conftest.py. On an empty `stand`, `record(stand)` does the same
without a copy; `propose` and `decide` go on from there, and `enter` puts any other act.

Each block has one flag (CO), and two Giấy khen (GK) from 85 points. `AWARDS` is the right result:
- TRUONG: letter 214 costs TK1 the flag, 94.5 against 95. A complaint lifts TK2 over HOASEN.
- THON: a party rating bars DONG, so TRUNG has the flag. HA has 84.5, so one GK stays empty.
"""

from contextlib import closing
from datetime import date

from ledger.acts.act import ACTIONS
from ledger.importing.season_files import init
from ledger.journal.journal import Receipt
from ledger.rulebook.tariffs import TARIFF_LINE
from tests.acts.conftest import Office, actor
from tests.conftest import Stand, built
from tests.opening import open_ledger

SEASON, FIRST = "2023", date(2023, 1, 1)
ADMIN, CLERK = actor("x-qt", "VHXH", "ADMIN"), actor("x-vhxh", "VHXH", "STANDING_BODY")
COUNCIL, INSPECTOR = actor("x-hd", "HD", "COUNCIL"), actor("x-tt", "TT", "INSPECTORATE")
RULES = """
id = "tan-khe"
title = "Quy chế chấm điểm, bình xét thi đua các khối thi đua xã Tân Khê"
valid_from = 2023-01-01
ties = ["COUNCIL"]
paper = { issuer = "UBND xã Tân Khê", number = "25", symbol = "QĐ-UBND", date = 2023-02-10, year = 2023, subject = "Quy chế chấm điểm, bình xét thi đua" }
names = { DISTRICT = "UBND xã Tân Khê", STANDING_BODY = "Phòng Văn hóa - Xã hội", PARTY = "Đảng ủy xã Tân Khê" }
scale = { clause = "2", total = "100.00" }
tariffs = [{ clause = "3", on = "REPRIMAND", points = "-2.00" }]
awards = [
  { clause = "5", code = "CO", name = "Cờ thi đua", granted_by = "DISTRICT", by_place = true, places = 1 },
  { clause = "5", code = "GK", name = "Giấy khen", granted_by = "DISTRICT", by_place = true, places = 2, threshold = "85.00" },
]
party_levels = [
  { clause = "6", code = "EXCELLENT", name = "Hoàn thành xuất sắc nhiệm vụ" },
  { clause = "6", code = "GOOD", name = "Hoàn thành tốt nhiệm vụ" },
  { clause = "6", code = "COMPLETED", name = "Hoàn thành nhiệm vụ", excludes = true },
  { clause = "6", code = "NOT_COMPLETED", name = "Không hoàn thành nhiệm vụ", excludes = true },
]
clauses = [
  { id = "2", cited = "Điều 2", about = ["criteria"] },
  { id = "3", cited = "Điều 3" },
  { id = "4", cited = "Điều 4", about = ["score"] },
  { id = "5", cited = "Điều 5", about = ["award"] },
  { id = "6", cited = "Điều 6", about = ["party"] },
]
"""
CRITERIA = {
    "Thực hiện nhiệm vụ chính trị": 50,
    "Chấp hành chủ trương, pháp luật": 20,
    "Tổ chức phong trào thi đua": 15,
    "Chế độ thông tin, báo cáo": 10,
    "Điểm thưởng": 5,
}
BLOCKS = {
    "TRUONG": ("Khối Trường học", "THCSTK", "03/BB-KTH", "11-26"),
    "THON": ("Khối Thôn", "TRUNG", "02/BB-KT", "11-27"),
}
"""Name, head, and the number and day of the minutes."""
UNITS = {
    "TRUONG": {
        "HOASEN": ("Trường Mầm non Hoa Sen", "48 19 14 10 3", "47 19 14 9 2"),
        "SONCA": ("Trường Mầm non Sơn Ca", "45 19 13 9 1", "44 18 13 9 0"),
        "TK1": ("Trường Tiểu học Tân Khê 1", "50 20 15 10 4", "49 20 14.5 10 3"),
        "TK2": ("Trường Tiểu học Tân Khê 2", "48 20 14 10 3", "47 19 14 9.5 1"),
        "KIMDONG": ("Trường Tiểu học Kim Đồng", "46 19 14 9 1", "46 19 14 9 1"),
        "THCSTK": ("Trường THCS Tân Khê", "49 20 15 10 3", "48 20 14 10 3"),
        "LELOI": ("Trường THCS Lê Lợi", "45 18 13 9 0", "43 18 12 9 0"),
    },
    "THON": {
        "DONG": ("Thôn Đông", "49 20 15 10 3", "48 20 14 10 3"),
        "DOAI": ("Thôn Đoài", "48 20 14 10 4", "47 20 14 9 4"),
        "TRUNG": ("Thôn Trung", "48 19 14 10 2", "47 19 14 10 2"),
        "THUONG": ("Thôn Thượng", "46 18 13 9 1", "45 18 13 9 1"),
        "HA": ("Thôn Hạ", "45 18 13 9 0", "44 18 13 9.5 0"),
        "BEN": ("Thôn Bến", "44 18 13 8 0", "44 18 13 8 0"),
        "CAUTRE": ("Thôn Cầu Tre", "44 18 12 8 0", "42 18 12 8 0"),
        "DONGMOI": ("Thôn Đồng Mới", "43 17 12 8 0", "41 17 12 8 0"),
        "GOSIM": ("Thôn Gò Sim", "42 17 12 8 0", "40 16 11 8 0"),
    },
}
"""Name, self-score and the block's score."""
RATINGS = {"THCSTK": "EXCELLENT", "TRUNG": "EXCELLENT", "DONG": "COMPLETED", "GOSIM": "COMPLETED"}
NOMINATED = {"TK1": "CO", "THCSTK": "GK", "HOASEN": "GK", "DONG": "CO", "DOAI": "GK", "TRUNG": "GK"}
AWARDS = {"THCSTK": "CO", "TK1": "GK", "TK2": "GK", "TRUNG": "CO", "DOAI": "GK"}


def year(postgres: str, template: str, *, decided: bool = True) -> str:
    """Return the name of a template with the year."""
    scored = built(postgres, template, "tan_khe", record)
    if not decided:
        return scored
    return built(postgres, scored, "tan_khe_decided", lambda s: (propose(s), decide(s)))


def enter(stand: Stand, act: str, day: str, whose: str | None = None, /, **given) -> Receipt:
    """Put an act dated MM-DD: the council (HD) its own, the clerk that of any other body."""
    if "season" in ACTIONS[act].parameters:
        given["season"] = SEASON
    by = COUNCIL if whose == COUNCIL.body else CLERK
    if whose and by is CLERK:
        given["on_behalf_of"] = whose
    return Office(stand).put(act, by, date.fromisoformat(f"{SEASON}-{day}"), **given)


def paper(kind: str, cited: str, day: str) -> dict[str, str]:
    number, _, symbol = cited.replace("-QĐ", "/QĐ").partition("/")
    dated = f"{SEASON}-{day}"
    return {"printed": f"{kind} số {cited}", "number": number, "symbol": symbol, "date": dated}


ISSUED = paper("Quyết định", "25/QĐ-UBND", "02-10")
MINUTES = paper("Biên bản", "05/BB-HĐTĐKT", "12-18")


def record(stand: Stand) -> None:
    """Record all that comes before the proposals."""
    found(stand)
    reprimand(stand)
    for block in BLOCKS:
        score(stand, block)
    ratings = [
        {"organisation": f"CB-{unit}", "level": RATINGS.get(unit, "GOOD")}
        for units in UNITS.values()
        for unit in units
    ]
    enter(
        stand, "party-rating.record-all", "12-04", "DU", ratings=ratings, status="OFFICIAL",
        rated_by="Đảng ủy xã Tân Khê", rated_by_body="DU", as_of=f"{SEASON}-12-04",
        document=paper("Quyết định", "58-QĐ/ĐU", "12-04"),
    )  # fmt: skip
    _verify(stand)
    enter(
        stand, "dispute.raise", "12-11", "TK2", cluster="TRUONG", code="KN19", kind="SCORE",
        unit="TK2", criterion="5", claimed="3", reason="Trường có hai giải cấp tỉnh",
        source=paper("Công văn", "19/CV-THTK2", "12-11"),
    )  # fmt: skip
    enter(
        stand, "dispute.decide", "12-18", "HD", dispute="KN19", document=MINUTES,
        effects=[{"unit": "TK2", "criterion": "5", "points": "2", "seen": "1"}],
        reasons="Giải còn lại thuộc năm trước", ballot={"members": 7, "votes_for": 7},
    )  # fmt: skip


def reprimand(stand: Stand) -> None:
    for unit, number, day in (("TK1", "214", "06-15"), ("THUONG", "371", "09-22")):
        letter = paper("Công văn", f"{number}/UBND-VP", day)
        month = f"{SEASON}-{day[:2]}"
        letters = [{"code": f"VB{number}", "document": letter, "kind": "PHE_BINH", "units": [unit]}]
        enter(stand, "reprimand.forward", day, batch=month, month=month, documents=letters)


def propose(stand: Stand, awards: dict[str, str] = AWARDS) -> None:
    lines = [{"unit": unit, "level": level} for unit, level in awards.items()]
    enter(stand, "award.propose-all", "12-18", "HD", lines=lines, document=MINUTES)


def decide(stand: Stand, awards: dict[str, str] = AWARDS) -> None:
    lines = [{"unit": unit, "level": level, "outcome": "GRANTED"} for unit, level in awards.items()]
    decision = paper("Quyết định", "412/QĐ-UBND", "12-25")
    enter(stand, "award.decide-all", "12-25", "UB", lines=lines, document=decision)


def found(stand: Stand, *, without_line: str = "", rules: str = RULES) -> None:
    with closing(open_ledger(stand.owner)) as owner:
        init(
            owner, person=ADMIN.person, body="VHXH", body_name="Phòng Văn hóa - Xã hội",
            council="HD", level="COMMUNE", from_day=FIRST,
        )  # fmt: skip

    def since(act: str, by=CLERK, /, **given) -> None:
        Office(stand).put(act, by, FIRST, from_day=FIRST, **given)

    since("role.grant", ADMIN, person=CLERK.person, body=CLERK.body, role=CLERK.role)
    since("body.register", code="UB", name="UBND xã Tân Khê", kind="DISTRICT")
    since("body.register", code="DU", name="Đảng ủy xã Tân Khê", kind="PARTY_COMMITTEE")
    since("body.register", code="TT", name="Thanh tra tỉnh", kind="INSPECTORATE")
    for who in (COUNCIL, INSPECTOR):
        since("role.grant", ADMIN, person=who.person, body=who.body, role=who.role)
    undated = {"printed": ISSUED["printed"]}  # it holds from the start of the year
    enter(stand, "regulation.issue", "01-01", text=rules, document=undated)
    enter(
        stand, "season.open", "01-01", code=SEASON, name=f"Năm thi đua {SEASON}", kind="CALENDAR",
        starts_on=FIRST, ends_on=f"{SEASON}-12-31", council="HD", regulation="tan-khe",
    )  # fmt: skip
    criteria = [
        {"code": str(n), "name": name, "max": most, "type": "graded", "scored_by": "SELF"}
        for n, (name, most) in enumerate(CRITERIA.items(), start=1)
    ]
    for block, (called, head, *_) in BLOCKS.items():
        since(
            "cluster.establish",
            code=block,
            name=called,
            kind="KHOI",
            council="HD",
            document=undated,
        )
        for unit, (name, _own, _agreed) in UNITS[block].items():
            since("unit.register", code=unit, name=name)
            since("cluster.admit", cluster=block, unit=unit, document=undated)
            since(
                "party-organisation.register",
                code=f"CB-{unit}",
                name=f"Chi bộ {name}",
                managed_by="DU",
            )
            since("party-organisation.cover", organisation=f"CB-{unit}", unit=unit)
        since(
            "cluster.assign-leadership",
            COUNCIL,
            cluster=block,
            unit=head,
            role="HEAD",
            season=SEASON,
        )
        enter(
            stand, "criteria.issue", "02-10", "UB", cluster=block, group="CHUNG", criteria=criteria,
            document=ISSUED, tariff_line=block != without_line,
        )  # fmt: skip


def score(stand: Stand, block: str) -> None:
    _, head, number, day = BLOCKS[block]
    minutes, units, changes = paper("Biên bản", number, day), UNITS[block], []
    for unit, (_, own, agreed) in units.items():
        lines = [{"criterion": str(n), "points": p} for n, p in enumerate(own.split(), start=1)]
        sheet = {"printed": "Tổng hợp điểm tự chấm"}
        enter(stand, "scorecard.submit", "11-18", unit, unit=unit, lines=lines, source=sheet)
        changes += (
            line | {"unit": unit, "seen": line["points"], "points": points}
            for line, points in zip(lines, agreed.split(), strict=True)
            if points != line["points"]
        )

    steps = dict.fromkeys(("opened", "completed", "agreed"), True)
    table = [
        {"unit": unit, "nominated": [NOMINATED[unit]] if unit in NOMINATED else [], **steps}
        for unit in units
    ]
    enter(
        stand, "cluster.adjust", day, head, cluster=block, source=minutes, lines=changes,
        table=table, reason="Khối thống nhất",
    )  # fmt: skip


def _verify(stand: Stand) -> None:
    lines = [
        {"unit": "DOAI", "criterion": "5", "seen": "4", "points": "1", "reason": "Mô hình chưa được công nhận"},
        {"unit": "TK1", "criterion": TARIFF_LINE, "seen": "0", "points": "-2", "reason": "Chậm báo cáo",
         "reprimands": [{"batch": f"{SEASON}-06", "document": "VB214"}]},
        {"unit": "THUONG", "criterion": TARIFF_LINE, "seen": "0", "points": "-2", "reason": "Để đổ rác sai quy định",
         "reprimands": [{"batch": f"{SEASON}-09", "document": "VB371"}]},
    ]  # fmt: skip
    enter(
        stand, "cluster.verify-scores", "12-08", cluster="THON", all_clusters=True, lines=lines,
        document=paper("Báo cáo", "41/BC-VHXH", "12-08"),
    )  # fmt: skip
