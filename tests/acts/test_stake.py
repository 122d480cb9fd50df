"""The stake of a disagreement is what really follows when the council sets those points."""

from decimal import Decimal
from random import Random

import pytest

from ledger.questions.awarding.outcomes import cluster_outcomes
from ledger.questions.awarding.unit_result import unit_result
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.disagreements.stake import agenda_order
from ledger.questions.disagreements.stake_words import stake_answer, stake_question
from tests.acts.conftest import COUNCIL, HEAD, PAPER, STANDING, UNITS, A, member
from tests.seeds import rotating

B, C = UNITS[3:5]
FLAG = "Cờ thi đua của Chính phủ"


def limit(office, **places):
    quotas = [{"cluster": "C1", "level": level, "number": n} for level, n in places.items()]
    given = {"season": "2024", "quotas": quotas, "document": PAPER, "on_behalf_of": "UBQ"}
    office.put("guidance.issue", STANDING, **given)


def claim(office, code, unit, claimed, criterion="I.1", by=None):
    about = {"kind": "SCORE", "unit": unit, "criterion": criterion, "claimed": claimed}
    office.put(
        "dispute.raise", member(by or unit), season="2024", cluster="C1", code=code, reason="sai",
        **about,
    )  # fmt: skip


def scored(office, **points):
    for unit, own in points.items():
        office.agreed(unit, I_1=str(own))
        office.rated(unit)


def sheet(office, code="YK"):
    return hearing_sheet(office.stand.ledger, "2024", code)


def told(heard):
    return [
        (s.says, [(b.label, b.says) for b in s.bands]) for s in heard.stake.distinct_suppositions
    ]


def test_one_flag_tips_only_if_the_rival_wins_its_own_claim(office):
    scored(office, **{A: 370, B: 365})
    limit(office, GOV_FLAG=1)
    claim(office, "YK", A, "374")
    assert (
        stake_answer(sheet(office))
        == "Từ 370,00 đến 374,00 điểm, kết quả xét của các đơn vị không đổi."
    )
    claim(office, "RIVAL", B, "370.50")
    heard = sheet(office)
    assert stake_question(heard) == f"Suất {FLAG} về {A} hay {B}?"
    assert stake_answer(heard) == f"Trên 370,50 điểm thì về {A}."
    assert [(says, [label for label, _ in bands]) for says, bands in told(heard)] == [
        (f"Nếu {B} giữ 932,50 điểm", ["từ 370,00 đến 374,00 điểm"]),
        (f"Nếu {B} lên 938,00 điểm", ["dưới 370,50 điểm", "đúng 370,50 điểm", "trên 370,50 điểm"]),
    ]


def test_nothing_is_called_unchanged_while_the_unit_wins_in_one_supposition_only(office):
    scored(office, **{A: 370, B: 365})
    limit(office, GOV_FLAG=1)
    claim(office, "YK", A, "371")
    claim(office, "RIVAL", B, "380")
    claim(office, "OPEN", B, None, "I.2")
    heard = sheet(office)
    assert (heard.stake.tips, heard.stake.units) == ((), (A, B))
    assert stake_answer(heard) == (
        "Kết quả còn tùy các ý kiến khác đang chờ trong cụm, khối. Chưa tính 1 ý kiến không nêu điểm."
    )
    assert {one.dispute: one.worst for one in heard.stake.claims} == {"RIVAL": 380, "OPEN": None}


def test_the_agenda_begins_with_what_an_award_hangs_on(office):
    scored(office, **{A: 370, B: 369, C: 300})
    limit(office, GOV_FLAG=1)
    claim(office, "IDLE", C, "301")
    claim(office, "FLAG", B, "372")
    stakes = {code: sheet(office, code).stake for code in ("IDLE", "FLAG")}
    assert agenda_order(stakes) == ["FLAG", "IDLE"]


def test_a_disputed_rank_has_the_open_tie_at_stake(office):
    scored(office, **{A: 370, B: 370, C: 370})
    limit(office, GOV_FLAG=1)
    about = {"season": "2024", "cluster": "C1", "kind": "RANKING", "reason": "sai"}
    office.put("dispute.raise", member(B), code="YK", **about)
    heard = sheet(office)
    assert stake_answer(heard) == f"Nếu được xếp trước thì về {B}."
    assert {*heard.stake.suppositions[0].bands[0].holdings[0].tied} == {A, C}


def test_stake_answer_and_list_count_only_the_awards_asked_for(office):
    scored(office, **{A: 370, B: 365})
    limit(office, GOV_FLAG=1, CITY_FLAG=1, CITY_MERIT=1)
    claim(office, "YK", B, "374")
    assert sheet(office).stake.awards == ("GOV_FLAG", "CITY_FLAG")
    held = {"kind": "YEAREND", "chair": HEAD.body, "present": UNITS}
    office.put("meeting.hold", HEAD, season="2024", cluster="C1", meeting="TK", **held)
    ledger = office.stand.ledger
    before = ledger.journal.head()[0]
    office.put("award.nominate", HEAD, level="CITY_FLAG", meeting="TK", **office.of(B))
    assert sheet(office).stake.awards == ("CITY_FLAG",)
    passed = unit_result(ledger, "2024", A)
    assert (passed.by_rules, passed.stopped_at) == ("CITY_FLAG", "NOMINATION")
    assert passed.says.endswith("nhưng chưa được cụm, khối suy tôn")
    history = cluster_outcomes(ledger.reckoning(), "2024", "C1", ledger.today())[A]
    assert history.outcome.inside == ("CITY_FLAG",)
    assert all(step.position <= before for step in history.steps)


@pytest.mark.slow
@pytest.mark.parametrize("seed", rotating(range(200)))
def test_the_stake_agrees_with_recording_the_points_on_both_sides_of_each_tip(office, seed):
    rng, ledger = Random(seed), office.stand.ledger  # noqa: S311 — no secret
    near = rng.choice((332, 360))  # 332,50 points on I.1 reach the threshold of 900

    def figure():
        return near + Decimal(rng.randrange(-4, 7)) / 2

    units = rng.sample(UNITS, rng.randint(2, 4))
    own = {(unit, "I.1"): figure() for unit in units} | {(unit, "I.2"): 120 for unit in units}
    scored(office, **{unit: own[unit, "I.1"] for unit in units})
    limit(office, GOV_FLAG=1, CITY_FLAG=rng.randint(1, 2), CITY_MERIT=1)
    unit, claims = units[0], {}
    others = rng.sample([line for line in own if line != (unit, "I.1")], rng.randint(0, 3))
    for n, line in enumerate([(unit, "I.1"), *others]):
        claims[line] = own[line] - Decimal(rng.randint(1, 8)) / 2
        claims[line] += 5 * (line[1] == "I.1" and rng.random() < 0.7)
        claim(office, f"YK{n or ''}", line[0], claims[line], line[1], by=rng.choice(units))
    stake, now = sheet(office).stake, dict(own)

    def set_line(line, points):
        if now[line] != points:
            lines = [{"criterion": line[1], "points": points, "seen": now[line]}]
            given = {"lines": lines, "document": PAPER, "reason": "đã xem", **office.of(line[0])}
            office.put("scorecard.determine", COUNCIL, **given)
            now[line] = points

    ends = sorted((own[unit, "I.1"], claims[unit, "I.1"]))
    for supposed in stake.suppositions:
        for line in others:
            furthest = max if (line[0] == unit) == (supposed.case == "BEST") else min
            set_line(line, furthest(own[line], claims[line]))
        assert [supposed.bands[0].lowest, supposed.bands[-1].highest] == ends
        for band in supposed.bands:
            for points in {band.lowest, band.highest, figure().max(band.lowest).min(band.highest)}:
                set_line((unit, "I.1"), points)
                outcomes = cluster_outcomes(ledger.reckoning(), "2024", "C1", ledger.today())
                for held in (one for one in band.holdings if one.number):
                    inside = {u for u, h in outcomes.items() if held.award in h.outcome.inside}
                    tied = {u for u, h in outcomes.items() if held.award in h.outcome.tied}
                    assert ({*held.units}, {*held.tied}) == (inside, tied), (supposed.case, points)


def test_without_a_quota_or_a_rating_the_stake_names_no_contest_and_is_provisional(office):
    for unit in (A, B):
        office.agreed(unit, I_1="370")
    claim(office, "YK", A, "250")
    claim(office, "RIVAL", B, "250")
    heard = sheet(office)
    assert stake_question(heard).startswith(f"{A} có được xét")
    assert stake_answer(heard).endswith("Tạm tính: đơn vị chưa có xếp loại tổ chức đảng.")
    assert not any(" về " in says for _, bands in told(heard) for _, says in bands)
