"""The whole year from the desk: a season runs from criteria to award decisions in a real browser.

Each official records what is theirs through the pages, on the day on which a season has it. The
oracle of the seeded seasons follows every act, and in the end both give the same answers.
"""

from datetime import date
from random import Random

import pytest

from ledger.acts import rehearsal
from tests.pages.clicks import from_menu
from tests.pages.conftest import application
from tests.pages.test_browser import address, browser
from tests.season.comparing import compare, compare_year
from tests.season.conftest import copied
from tests.season.following import follow, plain
from tests.season.officials import Offices
from tests.season.oracle import Put
from tests.season.playing import founding, step
from tests.season.world import bodies, led, party, peopled, season_opened

__all__ = ["address", "browser"]

pytestmark = [pytest.mark.slow, pytest.mark.browser]

CLUSTERS = {"C1": ["C1-1", "C1-2", "C1-3", "C1-4"], "C2": ["C2-1", "C2-2", "C2-3"]}
MOST = 150
"""Nobody clicks and types more often than this in the busiest month of the season."""

MODELS = "Đăng ký mô hình, chuyên đề thi đua"
ISSUE = "Ban hành bộ tiêu chí"
PROPOSE = "Báo cáo nội dung, thời gian cuộc họp"
CONCUR = "Thống nhất nội dung, thời gian cuộc họp"
ADOPT = "Thông qua quy chế, chương trình, kế hoạch; ký giao ước thi đua"
REPORT = "Báo cáo định kỳ kết quả thi đua của cụm, khối"

GUIDANCE = "Ban hành hướng dẫn khen thưởng hằng năm"
INSPECT = "Ghi nhận thanh tra, kiểm tra, kiểm toán"
RATINGS = "Ghi nhận xếp loại tổ chức đảng theo danh sách đơn vị"


def tree(*rows):
    """Return the fields of a table of criteria: code, group, name, maximum, type and scorer."""
    parts = ("code", "parent", "name", "max", "type", "scored_by")
    return [{p: v for p, v in zip(parts, row, strict=False) if v} for row in rows]


CRITERIA = {
    "C1": tree(
        ("I", "", "Phát triển kinh tế, xã hội"),
        ("I.1", "I", "Thu ngân sách trên địa bàn", "500", "quantitative", "SELF"),
        ("I.2", "I", "Cải cách hành chính", "300", "graded", "SELF"),
        ("II", "", "Công tác thi đua, khen thưởng"),
        ("II.1", "II", "Chấp hành chế độ báo cáo", "200", "graded", "STANDING_BODY"),
        ("III", "", "Điểm trừ"),
        ("III.1", "III", "Văn bản phê bình, nhắc nhở", "30", "penalty", "HEAD"),
    ),
    "C2": tree(("A", "", "Thực hiện nhiệm vụ được giao", "1000", "graded", "SELF")),
}


def paper(says, day, name="document"):
    return {f"{name}.printed": f"{says} ngày {day:%d/%m/%Y}"}


def reprimands(of, month, **fields):
    """The office forwards a month's reprimands, or says that there were none."""
    of.day(2024, month, 21)
    of("VP").meet(f"Chuyển văn bản.*tháng {month:02d}/2024", fields or {"nil": "1"})


def winter(of):
    reprimands(of, 1)
    of("C1-3").put(
        MODELS,
        {"kind": "MODEL", "title": "Tổ dân phố không rác", "sent_to": ["HEAD", "COUNCIL"]},
    )
    reprimands(of, 2)


def criteria(of):
    of.day(2024, 3, 1)
    for cluster, rows in CRITERIA.items():
        head = of(f"{cluster}-1", "HEAD")
        with head.doing(ISSUE):
            head.begin(ISSUE)
            table = head.page.locator("#criteria tbody tr")
            for n, row in enumerate(rows):
                if n:
                    head.click(f"#criteria tbody tr:nth-child({n}) button[value^='after:']")
                table.nth(n).wait_for()
                name = table.nth(n).get_attribute("id")
                head.fill({f"{name}.{part}": value for part, value in row.items()})
            head.fill({"bonus_inside": "1", **paper("Quyết định số 5/QĐ-CTĐ", of.today())})
            head.record()


def propose(of, kind, called, day):
    """The heads report a conference beforehand, and the standing body agrees to it."""
    for cluster in of.clusters:
        planned = {"kind": kind, "on_day": f"{day:%d/%m/%Y}", "content": "Theo kế hoạch năm"}
        of(f"{cluster}-1", "HEAD").put(PROPOSE, planned)
    for _ in of.clusters:
        of("PNV").meet(f"Cho ý kiến về nội dung, thời gian {called}", {})


def hold(of, duty):
    """The heads record a conference that was held, from their boards."""
    for cluster, units in of.clusters.items():
        head = of(f"{cluster}-1", "HEAD")
        with head.doing(duty):
            head.turn_to(duty)
            head.choose({})
            head.fill({"chair": units[0], "present": units})
            head.fill(paper("Biên bản số 7/BB-CTĐ", of.today(), "minutes"))
            head.record()


def spring(of):
    of.day(2024, 3, 4)
    propose(of, "SIGNING", "hội nghị ký giao ước thi đua", date(2024, 3, 20))
    of.day(2024, 3, 20)
    hold(of, "Hội nghị ký giao ước thi đua")
    for cluster, units in of.clusters.items():
        head = of(f"{cluster}-1", "HEAD")
        rules = {"kind": "REGULATION", "self_score_due": "06/12/2024"}
        head.meet("Thông qua quy chế", {**rules, **paper("Quy chế số 8/QC-CTĐ", of.today())})
        plan = {"kind": "PLAN", **paper("Kế hoạch số 9/KH-CTĐ", of.today())}
        head.meet("Thông qua kế hoạch", plan)
        pledge = {"kind": "PLEDGE", "signers": units}
        head.put(ADOPT, {**pledge, **paper("Giao ước số 10/GƯ-CTĐ", of.today())})


def summer(of):
    for month in range(3, 7):
        reprimands(of, month)
    of.day(2024, 7, 1)
    propose(of, "MIDYEAR", "hội nghị sơ kết", date(2024, 7, 15))
    of.day(2024, 7, 15)
    hold(of, "Hội nghị sơ kết")
    for cluster in of.clusters:
        half = {"period": "HALF_YEAR", **paper("Báo cáo số 11/BC-CTĐ", of.today())}
        of(f"{cluster}-1", "HEAD").put(REPORT, half)


def autumn(of):
    for month in range(7, 11):
        reprimands(of, month)
    reprimands(
        of, 11,
        **{
            "documents.0.document.printed": "Văn bản số 1205/UBND-VP ngày 12/11/2024",
            "documents.0.kind": "PHE_BINH", "documents.0.units": ["C1-2"], "on": "21/11/2024",
        },
    )  # fmt: skip


def guidance(of):
    """The district says how many awards there can be, and what a file holds."""
    of.day(2024, 11, 25)
    district = of("UBQ")
    with district.doing(GUIDANCE):
        district.turn_to(GUIDANCE)
        for cluster in ("C1", "C2"):
            for award in ("Cờ thi đua Thành phố", "Bằng khen của Chủ tịch UBND Thành phố"):
                district.fill_row(f"{cluster}: {award}", number="1")
        district.fill({"dossier_items.0.name": "Tờ trình", "dossier_deadline": "10/01/2025"})
        district.fill(paper("Hướng dẫn số 215/HD-UBND", of.today()))
        district.record()


def sign_out_and_in(of, official):
    """Let a session end while a form is being filled in; what was typed is sent afterwards."""
    other = of.tab(official.body)
    from_menu(other, "Đăng xuất")
    official.click(".bar button[value=check]")
    assert "vẫn còn trên trang này" in official.page.inner_text("main")
    of.sign_in(official.body)
    other.goto("/")
    other.wait_for_selector(".who > summary")
    other.close()
    official.click("button:text-is('Gửi tiếp')")
    official.confirm()


RATED = {
    "C1-1": "EXCELLENT", "C1-2": "EXCELLENT", "C1-3": "GOOD", "C1-4": "EXCELLENT",
    "C2-1": "EXCELLENT", "C2-2": "GOOD", "C2-3": "COMPLETED",
}  # fmt: skip


def ratings(of):
    """The heads name the day of the year-end conference; the party bodies rate."""
    propose(of, "YEAREND", "hội nghị tổng kết", date(2024, 12, 20))
    of.day(2024, 12, 2)
    party = of("BTC")
    with party.doing(RATINGS):
        party.turn_to("Cung cấp xếp loại")
        for unit, level in RATED.items():
            party.fill_row(unit, level=level)
        party.fill({"status": "OFFICIAL", "rated_by": "Quận ủy", "as_of": "30/11/2024"})
        party.fill(paper("Thông báo số 12-TB/QU", of.today()))
        sign_out_and_in(of, party)


SCORED = {
    "C1-1": ("480", "280", "190", "0"), "C1-2": ("470", "270", "185", "0"),
    "C1-3": ("450", "270", "180", "0"), "C1-4": ("460", "280", "190", "0"),
    "C2-1": ("930",), "C2-2": ("880",), "C2-3": ("860",),
}  # fmt: skip


def self_scores(of):
    """The units score themselves; the browser of one is closed before it has finished."""
    of.day(2024, 12, 4)
    for unit, points in SCORED.items():
        figures = {f"lines.{n}.points": given for n, given in enumerate(points)}
        if unit == "C1-3":
            with of(unit).doing("Gửi điểm tự chấm"):
                of(unit).turn_to("Gửi điểm tự chấm")
                of(unit).fill({"lines.0.points": figures.pop("lines.0.points")})
                of(unit).page.wait_for_selector("#saved >> text=Đã lưu nháp")
            of.close(unit)
        of(unit).meet("Gửi điểm tự chấm", figures)


def look_at(head, what):
    """Open what has to be looked at first on the sheet of the cluster's review."""
    head.to_board()
    head.to_room("Rà soát điểm")
    head.click(f".todo >> text={what}")


def reviews(of):
    """The heads review; the standing body scores what is given to it; a unit explains."""
    of.day(2024, 12, 9)
    heads = [of(f"{cluster}-1", "HEAD") for cluster in of.clusters]
    for head in heads:
        with head.doing("Mở rà soát phiếu"):
            look_at(head, "chưa mở rà soát")
            head.record()
    of("PNV").meet(
        "Chấm tiêu chí được giao", paper("Báo cáo số 5/BC-NV", of.today(), "documents.0")
    )
    head, unit = heads[0], of("C1-3")
    head.meet("Chấm tiêu chí được giao", {})
    with head.doing("Áp dụng văn bản phê bình"):
        look_at(head, "chưa áp dụng")
        head.choose({"criterion": "III.1"})
        head.fill({"amount": "20"})
        head.record()
    with head.doing("Yêu cầu giải trình"):
        head.to_room("Rà soát điểm")
        head.click("main >> text=I.2. Cải cách")
        head.click("tr:has([id='u-C1-3']) >> text=Yêu cầu giải trình")
        head.fill({"reason": "Đề nghị nêu rõ số hồ sơ trễ hạn"})
        head.record()
    unit.meet("Giải trình tiêu chí I.2", {"explanation": "Đã xử lý xong trước 30/11"})
    of.day(2024, 12, 10)
    with head.doing("Trả lời giải trình"):
        look_at(head, "chưa trả lời")
        assert "Đã xử lý xong trước 30/11" in head.page.inner_text("main")
        head.fill({"accepted": "0", "reason": "Biên bản lập sau ngày chốt số liệu"})
        head.record()
    with head.doing("Điều chỉnh điểm"):
        head.to_room("Rà soát điểm")
        head.click("main >> text=I.2. Cải cách")
        head.fill_in("tr:has([id='u-C1-3']) td.points", "240")
        head.fill_in("tr:has([id='u-C1-3']) td.why", "Ba hồ sơ trễ hạn")
        head.fill(paper("Biên bản rà soát số 4/BB-CTĐ", of.today(), "documents.0"))
        head.record()
    for head in heads:
        with head.doing("Hoàn thành rà soát"):
            look_at(head, "có thể hoàn thành")
            head.record()
        head.meet("Thông báo kết quả rà soát", {})


def preparatory(of):
    """A unit disagrees, the preparatory meetings agree the rest, and the council decides."""
    of.day(2024, 12, 11)
    claim = {"kind": "SCORE", "unit": "C1-3", "criterion": "I.2", "claimed": "270"}
    of("C1-3").put("Nêu ý kiến khác nhau", {**claim, "reason": "Đã xử lý xong trong tháng 11"})
    of.day(2024, 12, 17)
    for cluster in of.clusters:
        there = {"chair": f"{cluster}-1", "standing_body_present": "1"}
        minutes = paper("Biên bản họp trừ bị số 12/BB-CTĐ", of.today(), "minutes")
        of(f"{cluster}-1", "HEAD").meet("Họp trừ bị", {**there, **minutes})
    head = of("C1-1", "HEAD")
    with head.doing("Báo cáo Hội đồng về ý kiến khác nhau"):
        head.turn_to("Ý kiến khác nhau về điểm tiêu chí")
        head.click("main >> text=Báo cáo Hội đồng về ý kiến khác nhau")
        head.fill({"reason": "Chưa thống nhất được tại họp trừ bị"})
        head.record()


def council(of):
    """The council meets, votes on the disagreement and decides; the head tells the members."""
    of.day(2024, 12, 18)
    members = ["p-HD", "PNV", "VP", "TC", "TTR"]
    session = {"chair": "p-HD", "present": members[:4], "members": members}
    session |= {"absent_in_writing": members[4:]}
    minutes = paper("Biên bản phiên họp số 20/BB-HĐ", of.today(), "minutes")
    of("PNV").put("Ghi nhận cuộc họp đã tổ chức", {**session, **minutes})
    secretary, dispute = of("HD"), "Ý kiến khác nhau về điểm tiêu chí"
    with secretary.doing("Ghi kết quả biểu quyết của Hội đồng"):
        secretary.turn_to(dispute)
        votes = {f"votes.{n}.opinion": "AGAINST" if n == 2 else "FOR" for n in range(5)}
        secretary.fill(votes)
        secretary.click("text=Kiểm tra biểu quyết")
        secretary.confirm()
    with secretary.doing("Hội đồng giải quyết ý kiến khác nhau"):
        secretary.turn_to(dispute)
        secretary.fill_in("main p:has([id='effects.0.points'])", "255")
        secretary.fill({"reasons": "Hai hồ sơ đã xử lý xong"})
        decision = f"Quyết định số 30/QĐ-HĐTĐKT ngày {of.today():%d/%m/%Y}"
        secretary.fill_in("#decide p:has([id='document.printed'])", decision)
        secretary.click("text=Kiểm tra quyết định")
        secretary.confirm()
    head = of("C1-1", "HEAD")
    with head.doing("Thông báo quyết định của Hội đồng"):
        head.turn_to(dispute)
        head.click("main >> text=Thông báo quyết định của Hội đồng")
        head.record()


ASKED = ("CITY_FLAG", "CITY_MERIT")
"""For which award each cluster nominates its first and its second unit."""


def conferences(of):
    """The agreed scores are reported; an inspection begins; the conferences vote and nominate."""
    told = paper("Báo cáo số 14/BC-CTĐ", of.today())
    for cluster in of.clusters:
        of(f"{cluster}-1", "HEAD").meet("Báo cáo Thường trực Hội đồng kết quả", told)
    order = paper("Quyết định thanh tra số 40/QĐ-TTr", date(2024, 12, 16))
    of("TTR").put(INSPECT, {"signs_of_violation": "1", **order}, unit="C1-4")
    of.day(2024, 12, 20)
    for cluster, units in of.clusters.items():
        told = {
            "chair": units[0], "standing_body_present": "1", "council_observer": "1",
            "introduced.0.unit": units[1], "introduced.1.unit": units[2],
            **paper("Biên bản hội nghị tổng kết số 21/BB-CTĐ", of.today(), "minutes"),
        }  # fmt: skip
        for n, level in enumerate(ASKED):
            told |= {f"elected.{n}.level": level, f"elected.{n}.in_favour": f"{len(units)}"}
        of(f"{cluster}-1", "HEAD").meet("Hội nghị tổng kết", told)


def awards(of):
    """The council's side verifies, checks the files, votes, publishes and proposes; the city decides."""
    of.day(2024, 12, 23)
    office, secretary, city = of("PNV"), of("HD"), of("UBTP")
    for _ in of.clusters:
        minutes = paper("Biên bản thẩm định số 22/BB-HĐ", of.today())
        office.meet("Thẩm định điểm đã thống nhất", minutes)
    standards = {"standards": "Luật Thi đua, khen thưởng năm 2022, Điều 26"}
    for _ in of.clusters:
        office.meet("Nhận hồ sơ khen thưởng", {})
    for _ in of.clusters:
        found = paper("Báo cáo thẩm định số 23/BC-NV", of.today())
        office.meet("Thẩm định tiêu chuẩn theo luật", {**standards, **found})
    for _ in ASKED:
        votes = {f"results.{n}.in_favour": "5" for n in range(len(of.clusters))}
        count = paper("Biên bản kiểm phiếu số 24/BB-HĐ", of.today())
        office.meet("Ghi kết quả bỏ phiếu của Hội đồng", {"in_writing": "1", **votes, **count})
    for _ in of.clusters:
        days = {"first_day": "23/12/2024", "last_day": "05/01/2025"}
        told = paper("Thông báo số 25/TB-HĐ", of.today())
        office.meet("Công khai đơn vị được đề nghị", {**days, **told})
    of.day(2025, 1, 8)
    secretary.meet("Đề nghị khen thưởng", paper("Tờ trình số 26/TTr-HĐ", of.today()))
    of.day(2025, 1, 20)
    with city.doing("Quyết định khen thưởng"):
        city.turn_to("Quyết định Cờ thi đua Thành phố")
        city.click("main button[value='fill:lines:outcome:GRANTED']")
        city.fill(paper("Quyết định số 300/QĐ-UBND", of.today()))
        city.record()


STEPS = (
    winter, criteria, spring, summer, autumn, guidance, ratings, self_scores, reviews, preparatory,
    council, conferences, awards,
)  # fmt: skip


@pytest.fixture(scope="module")
def season(postgres, founded):
    """A season that was opened: its officials, two clusters with their leaders, party bodies."""
    with copied(postgres, founded) as stand:
        history = founding()
        acts = [*bodies(), *season_opened()]
        for cluster, units in CLUSTERS.items():
            acts += peopled(cluster, units)
            acts += [act for unit in units for act in party(f"TCD-{unit}", [unit])]
            acts += led(cluster, units, Random(0))  # noqa: S311 — no secret
        for act in acts:
            assert step(stand.ledger, history, act), act
        yield stand, history
        stand.check()


@pytest.fixture(scope="module")
def app(season):
    return application(season[0].ledger)


@pytest.fixture
def recorded(monkeypatch):
    """The acts that pages record, in order, each with its events."""
    acts, submit = [], rehearsal.put

    def put(ledger, name, path, body, *, by, **how):
        receipt = submit(ledger, name, path, body, by=by, **how)
        if isinstance(ledger.journal, rehearsal.PreviewCheckedJournal):
            given = plain(body.model_dump(exclude_unset=True, exclude={"on"}))
            who = (by.person, by.body, by.role.value)
            acts.append((Put(name, dict(path), given, who, ledger.today()), [*receipt.events]))
        return receipt

    monkeypatch.setattr(rehearsal, "put", put)
    return acts


def test_a_season_runs_from_criteria_to_award_decisions_through_the_pages(
    season, browser, address, recorded
):
    stand, history = season
    of = Offices(browser, address, stand.ledger, CLUSTERS)
    try:
        for part in STEPS:
            part(of)
    finally:
        of.end()
    for act, events in recorded:
        follow(history, act, events)
    assert len(history) == stand.ledger.journal.head()[0]  # nothing was recorded besides
    compare(stand.ledger, history)
    for on in (date(2024, 8, 1), date(2024, 12, 20), date(2025, 2, 1)):
        compare_year(stand.ledger, history, on)
    granted = {f["awarded"]: f["level"] for f in history if f["what"] == "award decided"}
    assert granted == {
        "C1-1": "CITY_FLAG", "C1-2": "CITY_MERIT", "C2-1": "CITY_FLAG", "C2-2": "CITY_MERIT",
    }  # fmt: skip
    assert of.complaints == []
    assert of.busiest < (MOST,), of.busiest
