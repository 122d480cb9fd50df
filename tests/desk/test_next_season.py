"""The next season is opened from this one in one act, and both are worked on side by side."""

from datetime import date

import pytest

from ledger.aggregates.cluster import Cluster
from ledger.desk.signing import letterheads
from ledger.exports.documents.office import OfficeSettings
from ledger.kernel.refusals import Refused
from ledger.questions.organising.directory import season_listed, units_in_season
from tests.acts.conftest import (
    ADMIN,
    CITY,
    DEPUTY_UNIT,
    FIRST,
    HEAD,
    HEAD_UNIT,
    PAPER,
    STANDING,
    UNITS,
    A,
    actor,
    lines,
    member,
)
from tests.pages.clerk import Clerk
from tests.regulations.ward import PROVINCE, SCHOOLS, WARD, under

OPEN_NEXT = "Mở năm sau từ năm nay"
ACT = "season.open-next"
B, LAST = UNITS[3], UNITS[-1]


@pytest.fixture
def seated(at_desk):
    return lambda who: Clerk(at_desk(who.person).client)


def introduce(office, season: str, for_season: str) -> None:
    """Hold the year-end conference, which introduces A as head and B as deputy."""
    office.put(
        "cluster.hold-conference", HEAD, season=season, cluster="C1", meeting="TK", chair=HEAD_UNIT,
        attendance=[{"unit": unit, "came": ["OTHER"]} for unit in UNITS], for_season=for_season,
        introduced=[{"unit": A, "role": "HEAD"}, {"unit": B, "role": "DEPUTY"}],
    )  # fmt: skip


def record(clerk: Clerk, typed: dict | None = None) -> str:
    checked = clerk.press("Kiểm tra và ghi", typed)
    assert checked.startswith("Kiểm tra trước khi ghi"), checked
    assert clerk.press("Ghi vào sổ").startswith("Đã ghi vào sổ")
    return checked


def topics(receipt) -> list[str]:
    return [event.topic.removesuffix(".v1").partition(".")[2] for event in receipt.events]


@pytest.mark.resting
def test_a_ward_goes_into_next_year_in_three_clicks_and_both_heads_work(office, seated):
    ward = under(office.stand, WARD)
    introduce(ward, "2026", "2027")
    letterheads.save(office.stand.ledger, "HD", OfficeSettings(signer="Nguyễn Văn Mẫu"), STANDING)
    clerk = seated(STANDING)
    clerk.open("/")
    assert clerk.address(OPEN_NEXT).endswith("/seasons/2026/next-season")
    assert "dùng tiếp như năm nay, người ký là Nguyễn Văn Mẫu" in clerk.click(OPEN_NEXT)
    checked = record(clerk)
    assert "Mở Năm thi đua 2027" in checked
    assert clerk.page.root.one("h1").text.endswith(OPEN_NEXT)  # for all units, so it names none
    assert "chép từ bộ tiêu chí chung của Cụm thi đua số 1" in checked
    assert "dài hơn nhiệm kỳ" not in checked
    (cluster,) = season_listed(office.stand.ledger, "2027").clusters
    assert (cluster.head, cluster.deputy, cluster.members) == (A, B, len(UNITS))
    assert OPEN_NEXT not in clerk.open("/seasons/2026") + clerk.open("/")
    assert "Năm sau đã được mở" in clerk.open("/desk/PNV:STANDING_BODY/seasons/2026/next-season")

    incoming = seated(member(A))
    incoming.open(f"/desk/{A}:HEAD/work", "Bộ tiêu chí")
    incoming.open(f"/desk/{A}:HEAD/work", "Rà soát điểm")
    assert incoming.page.response.url.path.endswith("/seasons/2027/clusters/C1/review")
    incoming.open("/")
    for link in {link for link in incoming.page.links if link.startswith("/seasons/")}:
        incoming.open(link)
    for season, head in (("2027", actor(f"n-{A}", A, "HEAD")), ("2026", HEAD)):
        ward.put("scorecard.submit", member(LAST), season=season, unit=LAST, lines=lines())
        ward.put("scorecard.open-review", head, season=season, unit=LAST)
    outgoing = seated(HEAD)
    outgoing.open(f"/desk/{HEAD_UNIT}:HEAD", "Ủy quyền cho cụm phó")
    outgoing.record({
        "deputy": f"Phường {DEPUTY_UNIT}", "scope": "Nộp hồ sơ", "from_day": "26/12/2026",
        "to_day": "31/12/2026", "document.printed": "Giấy ủy quyền số 1",
    })  # fmt: skip
    own = seated(member(LAST))
    own.open("/", "Phiếu chấm điểm")
    own.open("/", "Điều kiện xét khen thưởng")


def test_each_part_can_be_changed_under_a_shipped_regulation(office, seated):
    ledger = office.stand.ledger
    ledger.today = lambda: date(2024, 12, 26)
    office.put(
        "cluster.establish", CITY, code="C2", name="Cụm hai", kind="CUM", council="HD",
        from_day=FIRST, document=PAPER,
    )  # fmt: skip
    clerk, before = seated(STANDING), ledger.journal.head()[0]
    sheet = clerk.open("/seasons/2024", OPEN_NEXT)
    assert "không còn áp dụng từ ngày 01/07/2025" in sheet
    assert f"Chưa giới thiệu ai; năm nay là Phường {HEAD_UNIT}" in sheet
    faults = clerk.press("Kiểm tra và ghi", {
        "members.6.cluster": "Cụm hai", "clusters.0.name": "Cụm một",
        "clusters.0.head": f"Phường {LAST}", "clusters.1.head": f"Phường {LAST}",
        "clusters.1.criteria_of": "Cụm thi đua số 1",
    })  # fmt: skip
    assert "phải dẫn quyết định của cơ quan có thẩm quyền" in faults
    assert f"{LAST} không phải là thành viên của Cụm thi đua số 1" in faults
    assert ledger.journal.head()[0] == before
    checked = record(clerk, {"clusters.0.head": f"Phường {A}", "document.printed": "QĐ 9/QĐ-UBND"})
    assert f"{LAST} chỉ nhận việc được từ ngày 01/01/2025" in checked
    assert units_in_season(ledger, "2024") == {"C1": UNITS}
    assert units_in_season(ledger, "2025") == {"C1": UNITS[:-1], "C2": (LAST,)}
    assert [(c.name, c.head) for c in season_listed(ledger, "2025").clusters] == [
        ("Cụm một", A), ("Cụm hai", LAST),
    ]  # fmt: skip
    behalf = {(e.stream, e.topic): e.on_behalf_of for e in ledger.journal.since(before)}
    assert behalf["cluster/C2", "cluster.member-admitted.v1"] == "TP"
    assert behalf["criteria/2025/C2/CHUNG", "criteria.set-issued.v1"] is None
    early = seated(member(LAST)).client.get(f"/desk/{LAST}:HEAD/seasons/2025/clusters/C2/review")
    assert early.status_code == 403
    assert "bắt đầu từ ngày 01/01/2025" in early.text

    office.refused(Refused, ACT, STANDING, season="2024")
    receipt = office.put(ACT, STANDING, season="2025")
    assert season_listed(ledger, "2026").regulation == "sau-2025-07"
    assert any("năm sau theo quy định khác" in says for says in receipt.notices)


@pytest.mark.resting
def test_criteria_are_changed_on_the_sheet_before_they_are_recorded(office, seated):
    under(office.stand, WARD)
    clerk, journal = seated(STANDING), office.stand.journal
    clerk.open("/seasons/2026", OPEN_NEXT)
    clerk.press("Sửa tiêu chí của")
    clerk.press("Thôi sửa")
    assert not clerk.named(".max")
    clerk.press("Sửa tiêu chí của")
    [name] = clerk.named(".1024.name")
    most = name.replace(".name", ".max")
    before = clerk.page.main.one("input", name=most).attributes["value"]
    assert "còn chỗ phải sửa" in clerk.press("Kiểm tra và ghi", {name: "Việc mới", most: "1"})
    record(clerk, {most: before})
    old, new = (
        journal.history(f"criteria/{year}/C1/CHUNG")[-1].facts.criteria for year in (2026, 2027)
    )
    assert new == (old[0].model_copy(update={"name": "Việc mới"}), *old[1:])
    table = {"cluster": "C1", "group": "KHAC", "criteria": [one.model_dump() for one in old]}
    assert (
        "không chép" in office.refused(Refused, ACT, STANDING, season="2027", tables=[table]).says
    )


@pytest.mark.parametrize("head", [A, HEAD_UNIT])
def test_a_delegation_without_a_season_is_for_the_one_that_its_units_lead(office, head):
    ward = under(office.stand, WARD)
    row = {"cluster": "C1", "head": head, "deputy": B}
    ward.put(ACT, STANDING, season="2026", clusters=[row])
    terms = {
        "cluster": "C1", "scope": "Nộp hồ sơ", "from_day": "2026-12-26", "to_day": "2026-12-31",
        "document": PAPER,
    }  # fmt: skip
    (granted,) = ward.put("cluster.delegate", HEAD, deputy=DEPUTY_UNIT, **terms).events
    assert granted.facts.season == "2026"
    ending = {"delegation": granted.position, "to_day": "2026-12-27"}
    ward.put("cluster.end-delegation", HEAD, cluster="C1", **ending)
    incoming = actor(member(head).person, head, "HEAD")
    assert ward.put("cluster.delegate", incoming, deputy=B, **terms).events[0].facts.season is None


def test_a_school_year_follows_a_school_year(office, seated):
    under(office.stand, SCHOOLS, criteria=None)
    office.stand.ledger.today = lambda: date(2027, 8, 10)
    early = office.refused(Refused, ACT, STANDING, season="2026", starts_on="2027-07-31")
    assert [fault.path for fault in early.errors] == [("starts_on",)]
    office.put(ACT, STANDING, season="2026")
    later = season_listed(office.stand.ledger, "2027")
    assert (later.kind, later.starts_on, later.ends_on) == (
        "SCHOOL", date(2027, 8, 1), date(2028, 7, 31),
    )  # fmt: skip
    state = Cluster.folded("cluster/C1", office.stand.journal.history("cluster/C1"))
    assert state.holder("HEAD", later.starts_on, "2027") == HEAD_UNIT
    clerk = seated(STANDING)
    assert "Năm học 2027-2028, xếp theo" in clerk.open("/seasons/2027/clusters/C1/standings")
    assert "năm học 2027-2028" in clerk.page.root.one("title").text
    assert clerk.address("Năm học 2027-2028") == "/seasons/2027"


def test_without_heads_the_standing_body_keeps_the_criteria(office, seated):
    under(office.stand, WARD + "\n[scoring]\nreview = false\n")
    clerk = seated(STANDING)
    assert "Trưởng" not in clerk.open("/seasons/2026", OPEN_NEXT)
    receipt = office.put(ACT, STANDING, season="2026")
    assert topics(receipt) == ["opened", "regulation-adopted", "set-issued"]
    assert (receipt.events[-1].on_behalf_of, receipt.notices) == (None, ())


def test_a_successor_is_adopted_and_criteria_that_do_not_fit_it_are_left(office):
    under(office.stand, WARD)
    text = PROVINCE.replace("valid_from = 2026-01-01", "valid_from = 2027-01-01")
    text = f'replaces = "vi-du-phuong-2026"\n{text}'
    office.put("regulation.issue", ADMIN, text=text, document=PAPER)
    receipt = office.put(ACT, STANDING, season="2026")
    assert receipt.events[1].facts.regulation == "vi-du-khoi-so-2026"
    assert "set-issued" not in topics(receipt)
    assert any("chưa chép bộ tiêu chí" in says for says in receipt.notices)
