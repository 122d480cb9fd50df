"""A correct year has no figure or author that its papers lack."""

from datetime import date
from decimal import Decimal

import pytest

from ledger import public
from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import request_of, values_for_model
from ledger.aggregates.criteria import CriteriaSet, CriteriaSetIssued
from ledger.aggregates.scorecard import CriterionAdjusted, Layer, Scorecard
from ledger.inspection.signals.query import signals
from ledger.questions.answer import event_view
from ledger.questions.plain_words import reword_plainly
from ledger.rulebook.tariffs import TARIFF_LINE
from tests import tan_khe
from tests.acts.conftest import Office, actor
from tests.conftest import standing
from tests.tan_khe import CLERK, SEASON, enter


@pytest.fixture
def commune(postgres, template):
    with standing(postgres, tan_khe.year(postgres, template, decided=False)) as stand:
        yield stand


def card(stand, unit):
    return stand.ledger.state(Scorecard, SEASON, unit)


def adjusted(stand, unit):
    return [r for r in card(stand, unit).past if isinstance(r.facts, CriterionAdjusted)]


def correct(stand, act, position, **right):
    wrong, action = stand.journal.at(position), ACTIONS[act]
    known = request_of(stand.ledger, action, [wrong])
    given = values_for_model(action.body, known) | {name: known[name] for name in action.parameters}
    given |= {"source": wrong.source, "corrects": {"position": position, "reason": "Gõ nhầm"}}
    enter(stand, act, f"{given.pop('on'):%m-%d}", wrong.on_behalf_of, **given | right)


def test_only_the_cut_that_no_tariff_explains_is_a_signal(commune):
    reprimanded = card(commune, "TK1")
    tally = reprimanded.summing.tally(reprimanded.figures(Layer.COUNCIL))
    assert (tally.base, tally.penalty) == (Decimal("96.5"), -2)
    tan_khe.propose(commune)
    tan_khe.decide(commune)
    assert public.findings_of_season(commune.ledger, SEASON).findings == ()
    signal, given_back = signals(commune.ledger, SEASON).signals
    assert (signal.strength, signal.units) == ("WEAK", ("DOAI", "TRUNG"))
    assert (given_back.signal, given_back.strength) == ("OVERTURNED", "WEAK")


def test_the_same_deduction_without_a_reprimand_is_a_signal(commune):
    line = {
        "unit": "THCSTK",
        "criterion": TARIFF_LINE,
        "seen": "0",
        "points": "-2",
        "reason": "Chậm",
    }
    enter(
        commune, "cluster.verify-scores", "12-19", cluster="TRUONG", lines=[line],
        document=tan_khe.paper("Công văn", "214/UBND-VP", "06-15"),
    )  # fmt: skip
    raised = [(s.signal, s.units[0]) for s in signals(commune.ledger, SEASON).signals]
    assert ("CROSSED", "THCSTK") in raised


@pytest.mark.resting
def test_the_tariff_is_a_signal_if_a_rival_verifies(stand):
    tan_khe.found(stand)
    tan_khe.reprimand(stand)
    tan_khe.score(stand, "TRUONG")
    office, verifier, day = (
        Office(stand),
        actor("x-2", "THCSTK", "STANDING_BODY"),
        date(2023, 12, 8),
    )
    enter(
        stand,
        "council.end-standing-body",
        "12-07",
        "HD",
        council="HD",
        body=CLERK.body,
        to_day="2023-12-07",
    )
    enter(
        stand, "council.name-standing-body", "12-08", "HD", council="HD", body="THCSTK",
        from_day=day,
    )  # fmt: skip
    office.put("role.grant", tan_khe.ADMIN, day, from_day=day, **dict(verifier))
    line = {"unit": "TK1", "criterion": TARIFF_LINE, "seen": "0", "points": "-2", "reason": "Chậm"}
    office.put(
        "cluster.verify-scores", verifier, day, season=SEASON, cluster="TRUONG",
        lines=[line | {"reprimands": [{"batch": "2023-06", "document": "VB214"}]}],
        document=tan_khe.paper("Báo cáo", "41/BC-VHXH", "12-08"),
    )  # fmt: skip
    raised = [(s.signal, s.units[0]) for s in signals(stand.ledger, SEASON).signals]
    assert ("CROSSED", "TK1") in raised


def test_a_meetings_figure_is_a_conflict_only_if_it_raises_the_chair(commune):
    assert not any(event_view(r).conflict for r in card(commune, "THCSTK").past)
    lowered = event_view(adjusted(commune, "THCSTK")[0])
    assert lowered.says == "Cuộc họp chấm tiêu chí 1: từ 49,00 thành 48,00 điểm"
    assert lowered.author.role_name.startswith("Cuộc họp, đứng tên")
    act = map(event_view, commune.journal.with_its_act(commune.journal.at(lowered.position)))
    theirs = {v.topic.split(".")[1] for v in act if v.author.role_name == lowered.author.role_name}
    assert theirs == {"criterion-adjusted", "scores-agreed", "nominated"}

    correct(commune, "scorecard.adjust", lowered.position, seen="49", points="50")
    raised = adjusted(commune, "THCSTK")[0].facts
    assert (raised.after, raised.by_meeting, raised.conflict) == (50, True, "OWN_UNIT")


@pytest.mark.resting
def test_every_kind_of_figure_in_minutes_is_the_meetings(stand, monkeypatch):
    monkeypatch.setitem(tan_khe.BLOCKS, "TRUONG", ("Khối Trường học", "TK1"))  # it is reprimanded
    tan_khe.found(stand)
    tan_khe.reprimand(stand)
    rows = stand.ledger.state(CriteriaSet, SEASON, "TRUONG", "CHUNG").sets[1].criteria
    enter(
        stand, "criteria.issue", "02-11", "UB", cluster="TRUONG", group="CHUNG", reason="Sửa",
        criteria=[dict(rows[0], scored_by="HEAD"), *rows[1:]], document=tan_khe.ISSUED,
    )  # fmt: skip
    row = {
        "first": [{"criterion": code, "points": "5"} for code in "12345"],
        "scores": [{"criterion": "1", "points": "4"}], "completed": True, "agreed": True,
    }  # fmt: skip
    cut = {"criterion": TARIFF_LINE, "seen": "0", "points": "-2"}
    cut |= {"batch": "2023-06", "document": "VB214"}
    table = [
        row | {"unit": "TK1", "opened": True, "reprimands": [cut]},
        row | {"unit": "TK2", "missing": "Không gửi", "unsent": True},
    ]
    minutes = tan_khe.paper("Biên bản", "03/BB", "11-26")
    enter(stand, "cluster.adjust", "11-26", "TK1", cluster="TRUONG", source=minutes, table=table)
    for unit, act, nth in (("TK1", "scorecard.submit", 0), ("TK2", "scorecard.enter", 1)):
        lines = [{"criterion": code, "points": "4"} for code in "12345"]
        correct(stand, act, card(stand, unit).past[nth].position, lines=lines)
    views = [event_view(r) for unit in ("TK1", "TK2") for r in card(stand, unit).past]
    assert not any(view.conflict for view in views)
    assert views[0].says.startswith("Đơn vị gửi điểm tự chấm: 5 tiêu chí")
    told = [v.says.partition(":")[0] for v in views if v.says.startswith("Cuộc họp")]
    assert [*map(reword_plainly, told)] == [
        "Cuộc họp chấm tiêu chí 1",
        "Cuộc họp áp dụng Công văn số 214/UBND-VP vào tiêu chí «Điểm trừ theo quy định»",
        "Cuộc họp chấm điểm đơn vị không gửi điểm tự chấm",
        "Cuộc họp chấm tiêu chí 1",
    ]


@pytest.mark.resting
def test_a_correction_of_the_criteria_gives_agreed_cards_the_line(postgres, template):
    with standing(postgres, template) as stand:
        tan_khe.found(stand, without_line="TRUONG")
        tan_khe.score(stand, "TRUONG")
        assert TARIFF_LINE not in card(stand, "TK1").leaves
        (issued,) = stand.journal.history(CriteriaSet.stream_id(SEASON, "TRUONG", "CHUNG"))
        correct(stand, "criteria.issue", issued.position, tariff_line=True)
        assert card(stand, "TK1").figure(TARIFF_LINE, Layer.AGREED) == 0
        assert card(stand, "TK1").total_and_missing(Layer.AGREED)[0] == Decimal("96.5")


def test_carried_criteria_name_their_first_issuer_and_paper(commune):
    table = commune.ledger.state(CriteriaSet, SEASON, "THON", "CHUNG").sets[1].criteria
    changed = [{"cluster": "THON", "group": "CHUNG", "criteria": table[:-1]}]
    for year, tables in ((2023, changed), (2024, [])):
        receipt = Office(commune).put(
            "season.open-next", CLERK, date(year, 12, 19), season=str(year), tables=tables
        )
        carried = [r for r in receipt.events if isinstance(r.facts, CriteriaSetIssued)]
        assert {r.facts.short_label for r in carried} == {"dùng tiếp bộ tiêu chí"}
        assert {(r.on_behalf_of, r.facts.words().partition(", cho ")[0]) for r in carried} == {
            (None, f"Dùng tiếp{how} bộ tiêu chí do UB ban hành theo Quyết định số 25/QĐ-UBND")
            for how in ("", ", có sửa,")
        }
