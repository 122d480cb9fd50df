"""One comparison says who gains and loses, in a what-if, a hearing, a check and on the pages."""

import re
from decimal import Decimal
from html import unescape
from random import Random

import pytest

from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.disagreements.stake_words import stake_answer
from ledger.questions.scoring.standings import standings
from ledger.questions.supposing.previews import preview_awards
from ledger.questions.supposing.scenario import Scenario
from ledger.questions.supposing.what_if import what_if
from tests.acts.conftest import COUNCIL, DISTRICT, HEAD, PAPER, STANDING, UNITS, A, member
from tests.desk.conftest import at_desk  # noqa: F401 — a fixture

B, C, D = UNITS[3:6]
FLAG, MERIT, LOCAL = "CITY_FLAG", "CITY_MERIT", "LOCAL_MERIT"
CLUSTER = {"season": "2024", "cluster": "C1"}


def contest(office, points, unrated=(), **places):
    """Agree on some units' points of I.1, rate them, and issue the quota paper."""
    for unit, own in points.items():
        office.reviewed(unit, I_1=str(own))
        if unit not in unrated:
            office.rated(unit)
    cards = [{"unit": unit} for unit in points]
    office.put("cluster.agree-scores", HEAD, meeting=office.prepared(), cards=cards, **CLUSTER)
    if quotas := [{"cluster": "C1", "level": level, "number": n} for level, n in places.items()]:
        given = {"season": "2024", "quotas": quotas, "document": PAPER, "on_behalf_of": "UBQ"}
        office.put("guidance.issue", STANDING, **given)


def determine(office, unit, points, seen):
    lines = [{"criterion": "I.1", "points": points, "seen": seen}]
    given = {"lines": lines, "document": PAPER, "reason": "đã xem", **office.of(unit)}
    return office.put("scorecard.determine", COUNCIL, **given)


def supposed(office, **scenario):
    return what_if(office.stand.ledger, Scenario.model_validate({"season": "2024", **scenario}))


def table(office):
    return standings(office.stand.ledger, "2024", "C1")


def placed(rows):
    return [(r.unit, r.figure, r.rank, r.place.awards, tied_for(r.place)) for r in rows]


def tied_for(place):
    return place.gist.partition(";")[0] if place.tied else None


def text_of(client, path):
    answer = client.get(path)
    assert answer.status_code == 200, path
    return " ".join(re.sub(r"<[^>]+>", " ", answer.text.partition("<main")[2]).split())


@pytest.mark.parametrize("seed", range(6))
def test_a_what_if_equals_recording_the_same_events(office, seed):
    rng = Random(seed)  # noqa: S311 — no secret
    figures = [Decimal(n) for n in ("280", "332", "332.50", "340", "350")]  # 332,50 reach 900
    units = rng.sample(UNITS, 4)
    points = {unit: rng.choice(figures) for unit in units}
    numbered = [(FLAG, MERIT, LOCAL), (FLAG, LOCAL), (FLAG, MERIT)][seed % 3]
    contest(office, points, unrated=units[:1], **dict.fromkeys(numbered, 1))
    kinds = rng.sample(["SET_LINE", "SET_LINE", "SET_LINE", "RATE_PARTY", "FIND_SHORTCOMING"], 5)
    for kind in kinds:
        unit = units[0] if kind == "RATE_PARTY" else rng.choice(units)
        figure = rng.choice([one for one in figures if one != points[unit]])
        level = rng.choice(["EXCELLENT", "GOOD", "COMPLETED"])
        fields = {
            "SET_LINE": {"criterion": "I.1", "points": figure},
            "RATE_PARTY": {"level": level},
            "FIND_SHORTCOMING": {"shortcoming": "LIMITATION"},
        }
        before = table(office)
        told = supposed(office, decisions=[{"kind": kind, "unit": unit, **fields[kind]}])
        if kind == "SET_LINE":
            determine(office, unit, figure, points[unit])
            points[unit] = figure
        elif kind == "RATE_PARTY":
            office.rated(unit, level)
        else:
            found = {"code": "HC", "kind": "LIMITATION", "ground": "chậm", "document": PAPER}
            office.put("conduct.find-shortcoming", COUNCIL, **found, **office.of(unit))
        after, (cluster,) = table(office), told.clusters
        assert (cluster.before, cluster.places_before) == (before.rows, before.places)
        assert (placed(cluster.after), cluster.places_after) == (placed(after.rows), after.places)

        moved = {unit, *(row[0] for row in {*placed(before.rows)} ^ {*placed(after.rows)})}
        assert {one.unit for one in told.units if one.changed} == moved
        has = {row.unit: row.place.awards for row in after.rows}
        assert {one.unit: one.shift.after.awards for one in told.units} == has

        recorded = range(before.as_of.position + 1, after.as_of.position + 1)
        (undone,) = supposed(office, without=[*recorded]).clusters
        assert (undone.after, undone.places_after) == (before.rows, before.places)


def test_a_decision_moves_the_flag_and_only_those_whom_it_concerns(office):
    contest(office, {A: 370, B: 365, C: 300}, **{FLAG: 1, MERIT: 1, LOCAL: 1})
    decided = determine(office, B, 375, 365)
    told = supposed(office, without=[decided.position])
    assert {u.unit: (u.shift.gains, u.shift.loses) for u in told.units if u.changed} == {
        A: ((FLAG,), (MERIT,)),
        B: ((MERIT,), (FLAG,)),
    }
    warned = preview_awards(office.stand.ledger, decided.events)
    assert [(one.unit, one.after.split()[0]) for one in warned] == [(B, "Cờ"), (A, "Bằng")]
    quota = office.stand.journal.history("guidance/2024")[0]
    assert supposed(office, without=[quota.position]).clusters[0].places_after == ()


def test_no_unit_is_changed_because_places_became_provisional(office):
    contest(office, {A: 370, B: 365, C: 300}, **{FLAG: 1, MERIT: 1, LOCAL: 1})
    *_, last = (office.put("scorecard.verify", STANDING, **office.of(u)) for u in (A, B, C))
    office.granted(A)
    assert not table(office).rows[0].place.provisional
    rating = office.stand.journal.history(f"party-rating/2024/DB-{C}")[0]
    told = supposed(office, without=[rating.position, last.position])
    (first,) = (one for one in told.units if one.unit == A)
    assert (first.before.place.provisional, first.after.place.provisional) == (False, True)
    assert [one.unit for one in told.units if one.changed] == [C]


def test_a_tie_for_giay_khen_is_at_stake_and_its_order_is_shown(office):
    contest(office, {A: 370, B: 350, C: 350}, **{FLAG: 1, LOCAL: 1})
    office.put("dispute.raise", member(C), code="YK", kind="RANKING", reason="sai", **CLUSTER)
    ledger, matter = office.stand.ledger, {"season": "2024", "dispute": "YK"}
    heard = hearing_sheet(ledger, "2024", "YK")
    assert (heard.stake.awards, stake_answer(heard)) == (
        (LOCAL,),
        f"Nếu được xếp trước thì về {C}.",
    )
    assert heard.stake.suppositions[0].bands[0].says.endswith(f"{C} không có suất khen thưởng")

    office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **matter)
    decided = office.put(
        "dispute.decide", COUNCIL, order=[C, B], reasons="có sáng kiến", document=PAPER, **matter
    )
    ranks = [(A, 1), (C, 2), (B, 2)]
    assert [(row.unit, row.rank) for row in table(office).rows[:3]] == ranks
    assert [(p.unit, p.rank) for p in hearing_sheet(ledger, "2024", "YK").standings] == ranks
    told = supposed(office, without=[decided.events[0].position])
    reopened = {one.unit: one.shift.after.tied for one in told.units if one.changed}
    assert reopened == {B: (LOCAL,), C: (LOCAL,)}
    fall = {"kind": "SET_LINE", "unit": A, "criterion": "I.1", "points": 340}
    has = {one.unit: one.shift.after.awards for one in supposed(office, decisions=[fall]).units}
    assert (has[C], has[B]) == ((FLAG,), (LOCAL,))  # the order holds for the flag too


def test_a_tie_for_the_flag_takes_no_lower_award_from_a_unit_that_ranks_higher(office):
    contest(office, {A: 370, B: 350, C: 348}, unrated=[A], **{FLAG: 1, MERIT: 1})
    office.rated(A, "GOOD")
    about = {"kind": "SCORE", "unit": C, "criterion": "I.1", "claimed": "352", "reason": "sai"}
    office.put("dispute.raise", member(C), code="YK", **about, **CLUSTER)
    stake = hearing_sheet(office.stand.ledger, "2024", "YK").stake
    assert (stake.awards, stake.units) == ((FLAG,), (C, B))


def test_the_clusters_page_shows_grants_else_places(office, at_desk):  # noqa: F811
    contest(office, {A: 370, B: 365, C: 360, D: 355}, **{FLAG: 1, MERIT: 1, LOCAL: 1})
    client = at_desk(STANDING.person).client

    def page():
        whole = text_of(client, "/seasons/2024/clusters/C1/standings")
        return whole, whole.partition("Kết quả chấm điểm")[2].partition("Điều kiện xét từng")[0]

    whole, rows = page()
    assert "tạm dẫn đầu" in whole
    assert ("Đứng thứ 3, được xét Giấy khen" in rows, "Chính phủ" in rows) == (True, False)
    office.granted(A)
    office.granted(B, MERIT)
    given = {"outcome": "GRANTED", "level": LOCAL, "document": PAPER}
    office.put("award.decide", DISTRICT, **given, **office.of(C))
    whole, rows = page()
    assert [row.granted for row in table(office).rows[:4]] == [(FLAG,), (MERIT,), (LOCAL,), ()]
    assert re.findall("Đã tặng (Cờ|Bằng|Giấy)", rows) == ["Cờ", "Bằng", "Giấy"]
    assert re.findall(r"Đứng thứ \d, \w+ \w+", rows) == ["Đứng thứ 4, ngoài số"]
    assert ("tạm" in whole.lower(), "Chính phủ" in rows) == (False, False)


def test_each_total_of_a_hearing_leads_to_the_trial_of_its_own_figure(office, at_desk):  # noqa: F811
    contest(office, {A: 370, B: 365}, **{FLAG: 1, MERIT: 1})
    about = {"kind": "SCORE", "unit": B, "criterion": "I.1", "claimed": "374", "reason": "sai"}
    office.put("dispute.raise", member(B), code="YK", **about, **CLUSTER)
    client = at_desk(STANDING.person).client
    heard = client.get("/seasons/2024/disputes/YK/hearing").text
    links = re.findall(r'href="([^"]*what-if[^"]*)">([\d,]+)<', heard)
    trials = {total: text_of(client, unescape(link)) for link, total in links}
    assert "Không có gì thay đổi" in trials["932,50"]
    assert "932,50 → 941,50" in trials["941,50"]
    headline = (
        f"là 374,00 điểm: .*{B} 932,50 → 941,50 2 → 1 .*Bằng khen Thành phố → Cờ thi đua Thành phố"
    )
    assert re.search(headline, trials["941,50"])
    assert "không đổi" not in trials["941,50"]
    assert re.search(
        f"{A} 937,50 1 → 2 .*Cờ thi đua Thành phố → Bằng khen Thành phố", trials["941,50"]
    )
