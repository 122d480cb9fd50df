"""Ways to move an award in the demo's running season, and what the signals say of each."""

from decimal import Decimal

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.acts.submitting import put
from ledger.aggregates.scorecard import CriterionAdjusted, Layer, Scorecard, ScoresAgreed
from ledger.demo.persons import CLERK, OFFICER, as_leader, as_member
from ledger.demo.places import RUNNING_SEASON
from ledger.demo.running import OFFICES
from ledger.demo.story import HEAD, A, D, E
from ledger.inspection.signals.query import signals, signals_of_preview
from tests.demo.whole import whole_demo

PAPER = {"printed": "Biên bản số 5/BB"}


@pytest.fixture
def ledger(postgres, template):
    with whole_demo(postgres, template) as known:
        yield known


def act(ledger, name, by, *path, **body):
    """Record an act, and return the signals of which its check page warns."""
    action = ACTIONS[name]
    asked = dict(zip(action.parameters, path, strict=True)), action.body.model_validate(body)
    warned = signals_of_preview(ledger, rehearse(ledger, name, *asked, by=by).events)
    put(ledger, name, *asked, by=by)
    return warned


def adjust(ledger, unit, criterion, points):
    seen = ledger.state(Scorecard, RUNNING_SEASON, unit).figures(Layer.REVIEW)[criterion]
    return act(
        ledger, "scorecard.adjust", HEAD, RUNNING_SEASON, unit, criterion=criterion, seen=seen,
        points=points, reason="Theo minh chứng", documents=[PAPER], with_deputy=True,
    )  # fmt: skip


def by_key(ledger):
    return {signal.key: signal for signal in signals(ledger, RUNNING_SEASON).signals}


@pytest.mark.parametrize("by", [HEAD, CLERK.actor()], ids=["head", "standing body"])
@pytest.mark.resting
def test_a_cut_that_is_declared_an_error_after_the_notice_is_strong(ledger, by):
    history = ledger.journal.history(Scorecard.stream_id(RUNNING_SEASON, A))
    (cut,) = (r.position for r in history if type(r.facts) is CriterionAdjusted)
    if by == HEAD:  # the agreement locks the card against the head
        (agreed,) = (r.position for r in history if type(r.facts) is ScoresAgreed)
        assert not act(ledger, "event.declare-error", CLERK.actor(), str(agreed), reason="Chưa họp")
    warned = act(ledger, "event.declare-error", by, str(cut), reason="Ghi nhầm")
    signal, *others = by_key(ledger).values()
    assert (signal.signal, signal.strength) == ("OVERRIDE", "STRONG")
    assert ledger.journal.history(history[0].stream)[-1].position in signal.positions
    assert [warning.key for warning in warned] == [signal.key]
    assert f"CROSSED~{A}" not in {other.key for other in others}


@pytest.mark.resting
def test_a_card_that_is_returned_and_sent_again_past_a_threshold_is_strong(ledger):
    card = ledger.state(Scorecard, RUNNING_SEASON, E)
    (sent,) = (r.facts for r in card.past if r.position == card.submitted_at)
    lines, left = [], Decimal(25)
    for line in sent.lines:
        more = min(left, line.max - line.points) if line.type == "graded" else 0
        lines.append({"criterion": line.criterion, "points": line.points + more})
        left -= more
    act(ledger, "scorecard.return", HEAD, RUNNING_SEASON, E, reason="Xem lại")
    warned = act(ledger, "scorecard.submit", as_member(E), RUNNING_SEASON, E, lines=lines)
    signal = by_key(ledger)[f"CROSSED~{E}"]
    assert (signal.strength, signal.points, warned) == ("STRONG", 25, (signal,))
    assert signal.says.endswith("từ 860,50 lên 885,50, đạt mốc 880.")


@pytest.mark.resting
def test_a_nomination_past_eligible_units_is_strong_and_one_of_the_first_is_none(ledger):
    head, meeting = as_leader(OFFICES.head), "TONG-KET-PB"
    units = [unit.code for unit in OFFICES.members]
    act(
        ledger, "meeting.hold", head, RUNNING_SEASON, meeting, kind="YEAREND", cluster=OFFICES.code,
        chair=OFFICES.head, present=units, standing_body_present=True, minutes=PAPER,
    )  # fmt: skip
    total = {
        u: ledger.state(Scorecard, RUNNING_SEASON, u).total_and_missing(Layer.AGREED)[0]
        for u in units
    }
    first, *_, fifth = sorted(units, key=total.get, reverse=True)[:5]
    nominating = {"level": "CO-TP", "meeting": meeting}
    (warned,) = act(ledger, "award.nominate", head, RUNNING_SEASON, fifth, **nominating)
    assert warned == by_key(ledger)[f"PASSED_OVER~{OFFICES.code}~CO-TP"]
    assert (warned.units[:2], len(warned.units)) == ((fifth, first), 4)
    assert "bỏ qua 3 đơn vị đủ điều kiện" in warned.says
    assert not act(ledger, "award.nominate", head, RUNNING_SEASON, first, **nominating)
    assert first not in by_key(ledger)[warned.key].units
    last = min(units, key=total.get)
    raised = act(ledger, "award.nominate", head, RUNNING_SEASON, last, **nominating)
    assert f"AWARD_AGAINST_RULES~{last}~CO-TP" in {signal.key for signal in raised}


@pytest.mark.resting
def test_a_typo_and_its_correction_count_as_their_net(ledger):
    before = by_key(ledger)
    lines = ledger.state(Scorecard, RUNNING_SEASON, D).figures(Layer.REVIEW)
    line = max(lines, key=lines.get)
    assert adjust(ledger, D, line, 11)
    assert not adjust(ledger, D, line, lines[line] - 1)
    after = by_key(ledger)
    assert all(signal.points <= 1 for key, signal in after.items() if key not in before)
    assert not any(s.strength == "STRONG" for key, s in after.items() if key not in before)


@pytest.mark.resting
def test_a_change_without_a_reason_quotes_the_totals_of_its_time(ledger):
    lines = ledger.state(Scorecard, RUNNING_SEASON, D).figures(Layer.REVIEW)
    total = ledger.state(Scorecard, RUNNING_SEASON, D).total_and_missing(Layer.REVIEW)[0]
    adjust(ledger, D, "I.3", lines["I.3"] - (total - 929))
    signal = by_key(ledger)[f"UNEXPLAINED~{D}"]
    totals = [str(figure.value) for figure in signal.figures if figure.part in {"BEFORE", "AFTER"}]
    assert totals == ["940.50", "939.50"]
    assert "930,00" not in signal.says


@pytest.mark.resting
def test_nothing_is_at_stake_that_a_party_rating_closes(ledger):
    (spared,) = (s for s in by_key(ledger).values() if s.signal == "UNEVEN")
    before, after = (f.value for f in spared.figures if f.part in {"BEFORE", "AFTER"})
    assert (before < 930 <= after, spared.stake) == (True, "PLACE")


@pytest.mark.parametrize(("price", "raised"), [(5, []), (15, [("STRONG", 15)])])
@pytest.mark.resting
def test_a_reprimand_after_the_notice_is_no_signal_at_its_usual_price(ledger, price, raised):
    month, named = f"{ledger.today():%Y-%m}", {"kind": "PHE_BINH", "units": [D]}
    papers = [
        {"code": n, "document": {"printed": f"Văn bản số {n}", "date": ledger.today()}, **named}
        for n in "78"
    ]
    act(
        ledger,
        "reprimand.forward",
        OFFICER.actor(),
        RUNNING_SEASON,
        month,
        month=month,
        documents=papers,
    )
    for paper, seen, cost in (("7", 0, 5), ("8", -5, price)):
        act(
            ledger, "scorecard.apply-reprimand", HEAD, RUNNING_SEASON, D, batch=month, document=paper,
            criterion="P.1", points=seen - cost, seen=seen, with_deputy=True,
        )  # fmt: skip
    assert ledger.state(Scorecard, RUNNING_SEASON, D).total_and_missing(Layer.REVIEW)[0] < 930
    crossed = (s for s in by_key(ledger).values() if s.signal == "CROSSED" and D in s.units)
    assert [(s.strength, s.points) for s in crossed if not s.routine] == raised
