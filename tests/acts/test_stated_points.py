"""The points that a cluster's document states stay when the self-score below them is corrected."""

from datetime import date
from decimal import Decimal
from random import Random

import pytest

from ledger.aggregates.scorecard import Layer
from ledger.aggregates.scorecard.movements import is_self_score_restatement
from ledger.inspection.signals.record import season_record
from ledger.kernel.refusals import Refused
from ledger.questions.inspecting.overrides import changes_in
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import HEAD_UNIT, OWN, PAPER, STANDING, A, lines

FOR_HEAD = {"on_behalf_of": HEAD_UNIT, "source": {"printed": "Bảng rà soát ngày 05/12/2024"}}
REVIEWED = date(2024, 12, 5)
STATED = {"I.1": "380", "I.3": "75", "II.1": "170", "I": "575", "TONG-DIEM": "947.5"}


def send(office, unit=A, answer=None, **points):
    """Record a self-score, or correct the one that the unit has."""
    given = {"lines": lines(**points), "on_behalf_of": unit, "document": PAPER}
    if position := office.card(unit).submitted_at:
        given["corrects"] = {"position": position, "reason": "gõ nhầm", "keep_stated": answer}
    return office.put("scorecard.submit", STANDING, date(2024, 12, 2), **office.of(unit), **given)


def review(office, unit=A, cuts=(), **more):
    rows = [
        {"unit": unit, "criterion": code, "seen": STATED[code], "points": Decimal(STATED[code]) - 9}
        for code in cuts
    ]
    table = [{"unit": unit, "opened": True, "completed": True}]
    return office.put(
        "cluster.adjust", STANDING, REVIEWED, season="2024", cluster="C1", lines=rows, table=table,
        reason="Thiếu minh chứng", **FOR_HEAD, **more,
    )  # fmt: skip


def total(office, unit=A):
    return office.card(unit).total_and_missing(Layer.COUNCIL)[0]


def kept(office, unit=A):
    return [r for r in office.card(unit).past if is_self_score_restatement(r.facts)]


@pytest.mark.parametrize("seed", range(6))
def test_correcting_a_self_score_preserves_the_total_of_a_completed_table(office, seed):
    draw = Random(seed)  # noqa: S311 — seeded draws are no secrets
    send(office)
    review(office, cuts=[*STATED][seed : seed + 1] + draw.sample(["II.1"], seed < 2))
    stated = total(office)
    for _ in range(3):
        codes = draw.sample(["I.1", "I.2", "I.3", "II.1", "III.1"], 2)
        points = {
            code: str(Decimal(OWN[code]) - draw.randrange(1, 300) / Decimal(100)) for code in codes
        }
        send(office, **points)
        assert total(office) == stated
    send(office)
    assert (total(office), kept(office)) == (stated, [])
    office.stand.check()


@pytest.mark.parametrize("own", ["378.5", "381.5"])
@pytest.mark.parametrize("unit", [A, HEAD_UNIT])
def test_a_kept_figure_is_neither_a_raise_nor_a_cut(office, unit, own):
    def findings():
        return [one.finding for one in findings_of_season(office.stand.ledger, "2024").findings]

    send(office, unit)
    review(office, unit)
    before = findings()
    receipt = send(office, unit, I_1=own)
    (event,), reckoning = kept(office, unit), office.stand.ledger.reckoning()
    assert "I.1 giữ nguyên 380" in " ".join(receipt.notices)
    assert event.facts.words().startswith("Giữ nguyên tiêu chí I.1: 380")
    assert (event.whose, event.on, event.facts.conflict) == (HEAD_UNIT, REVIEWED, None)
    record = season_record(reckoning, "2024", date(2024, 12, 31), [unit])
    assert record.clusters["C1"].units[unit].changes == ()
    assert event not in [link.event for o in changes_in(reckoning, "2024") for link in o.links]
    assert findings() == before


def test_a_kept_figure_stays_when_its_table_is_corrected(office):
    send(office)
    review(office, cuts=["I.1"])
    send(office, I_3="73")
    cut = next(r for r in office.card(A).past if vars(r.facts).get("criterion") == "I.1")
    office.put(
        "scorecard.adjust", STANDING, REVIEWED, **office.of(A), **FOR_HEAD, criterion="I.1",
        seen="380", points="370", reason="Thiếu minh chứng", documents=[FOR_HEAD["source"]],
        corrects={"position": cut.position, "reason": "gõ nhầm"},
    )  # fmt: skip
    assert (total(office), len(kept(office))) == (Decimal("937.5"), 1)
    send(office, answer=False, I_3="74")
    assert (total(office), kept(office)) == (Decimal("936.5"), [])


@pytest.mark.parametrize(("answer", "points"), [(True, "947.5"), (False, "949")])
def test_the_ledger_asks_whether_a_document_that_is_no_table_states_a_figure(
    office, answer, points
):
    send(office)
    for step in ("open", "complete"):
        office.put(f"scorecard.{step}-review", STANDING, REVIEWED, **office.of(A), **FOR_HEAD)
    with pytest.raises(Refused, match="có ghi I") as asked:
        send(office, I_1="381.5")
    assert asked.value.errors[0].path == ("corrects", "keep_stated")
    send(office, answer=answer, I_1="381.5")
    assert total(office) == Decimal(points)
