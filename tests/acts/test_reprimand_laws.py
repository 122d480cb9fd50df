"""The laws of a reprimand's account on a ledger: by its acts, for all its readers.

A sequence of amounts is also played on a second unit, after a mistyped self-score or amount that is
corrected at the end.
"""

from datetime import date

import pytest

from ledger.inspection.signals.record import cluster_record
from ledger.questions.owed.debts import debts
from ledger.questions.reporting.feeds import feed
from ledger.questions.scoring.double_effect import double_effect
from ledger.questions.working_year.calendar import findings_of_unit
from tests.acts.conftest import COUNCIL, HEAD, HEAD_UNIT, OFFICE, PAPER, STANDING, UNITS, A, lines
from tests.acts.reprimanding import RECALL, agree, forward, paper, told
from tests.projections.reprimand_model import Model, after, check, costs, sequences

pytestmark = pytest.mark.clause("C.3-2")

TWIN, LINE, FIRST, TODAY = UNITS[3], "I.2", 120, date(2024, 12, 31)
NUMBERS = {"A": "12", "B": "13"}
FOR_HEAD = {"on_behalf_of": HEAD_UNIT, "represented": "HEAD", "source": PAPER}
"""A correction changes no act that another body typed itself, so the clerk types these."""
SIZED = {"applyA", "applyB", "includeA", "withdrawA", "reverseA"}
"""The steps that state no figure, so that a correction before them changes none of their requests."""


def put(office, unit, kind, asked):
    """Record a request of the model on a unit."""
    at, figures = office.of(unit), {n: str(asked[n]) for n in ("points", "seen") if n in asked}
    withdrawal = told(office, unit=unit)[0].withdrawal
    if kind == "withdraw":
        return office.put(
            "reprimand.withdraw", OFFICE, season="2024", batch="2024-11", code="A", units=[unit],
            document=RECALL, reason="nêu nhầm đơn vị",
        )  # fmt: skip
    if kind == "apply":
        own = {name: asked[name] for name in asked.keys() - {"paper"}}
        return office.put(
            "scorecard.apply-reprimand", STANDING, **FOR_HEAD, batch="2024-11", document=asked["paper"],
            criterion=LINE, **own, **at,
        )  # fmt: skip
    if kind == "reverse":
        return office.put(
            "scorecard.reverse-reprimand", STANDING, **FOR_HEAD, withdrawal=withdrawal, reason="đã thu hồi",
            **asked, **at,
        )  # fmt: skip
    if kind == "adjust":
        cited = "; ".join(f"{NUMBERS[code]}/UBND-VP" for code in asked.get("cites", ()))
        return office.put(
            "scorecard.adjust", HEAD, criterion=LINE, reason="rà soát", documents=[PAPER],
            cited_numbers=cited or None, for_other=asked.get("for_other", False), **figures, **at,
        )  # fmt: skip
    if not office.card(unit).determined:
        agree(office, unit)
    cited = [{"batch": "2024-11", "document": c, "amount": n} for c, n in asked["amounts"].items()]
    return office.put(
        "scorecard.determine", COUNCIL, document=PAPER, reason="xét lại", reprimands=cited,
        lines=[{"criterion": LINE, **figures}], withdrawals=[withdrawal] * ("answers" in asked),
        **at,
    )  # fmt: skip


def check_readers(office, views):
    """Hold law 7: feed, debts, findings, signals and the double effect tell the same accounts."""
    ledger, read = office.stand.ledger, office.stand.ledger.reckoning()
    rows = {row["code"]: row for row in feed(ledger, "reprimands").rows if row["unit"] == A}
    owed = {d.code for d in debts(read, "2024", TODAY) if d.unit == A}
    found = [
        f for f in findings_of_unit(ledger, "2024", A, valid_on=TODAY).findings if not f.cured_on
    ]
    signalled = {p.code: p for p in cluster_record(read, "2024", "C1", TODAY).units[A].reprimands}
    for view in views:
        for name in ("state", "points_lost", "points_least", "points_most", "points_returned"):
            assert str(rows[view.code][name]) == str(getattr(view, name))
        assert double_effect(ledger, "2024", A, "2024-11", view.code).lost == view.points_lost
        codes = {f.finding for f in found if view.document.printed in f.says}
        assert ("UNAPPLIED_REPRIMAND" in codes) == (view.state == "UNAPPLIED")
        assert view.withdrawal or bool(signalled[view.code].deductions) == bool(view.points_most)
        if view.code == "A":
            is_owed = view.state == "WITHDRAWN_UNANSWERED"
            assert ("WITHDRAWAL_UNANSWERED" in codes, "WITHDRAWAL_UNANSWERED" in owed) == (
                is_owed,
                is_owed,
            )
            assert view.points_most or not is_owed


def send(office, **given):
    office.put(
        "scorecard.submit", STANDING, on_behalf_of=TWIN, document=PAPER, **given, **office.of(TWIN)
    )


def begin(office, **scores):
    named = {"units": [A, TWIN]}
    forward(
        office,
        "2024-11",
        *(paper(c, n, f"2024-11-{n}", **named) for c, n in NUMBERS.items()),
        on=date(2024, 11, 22),
    )
    office.reviewing(A)
    send(office, lines=lines(**scores))
    office.put("scorecard.open-review", HEAD, **office.of(TWIN))


def requests(names):
    model = Model(FIRST, FIRST)
    for name in names:
        model, request = after(model, name)
        yield name, model, request


SEQUENCES = [
    pytest.param("-".join(names), marks=marks)
    for length, marks in (
        (3, pytest.mark.rotates(parts=23)),
        (4, pytest.mark.resting),
    )
    for names in sequences(Model(FIRST, FIRST), length)
]


@pytest.mark.parametrize("names", SEQUENCES)
def test_the_acts_keep_the_laws_and_all_readers_agree(office, names):
    begin(office)
    past = {}
    for name, model, request in requests(names.split("-")):
        earlier = told(office, unit=A)
        position = put(office, A, *request).position
        past[position] = views = told(office, unit=A)
        check(model, views, name, earlier)
        check_readers(office, views)
        assert {view.state for view in told(office, unit=TWIN)} == {"UNAPPLIED"}
    for position, views in past.items():
        assert costs(told(office, unit=A, as_of=position)) == costs(views)


def alike(office):
    states = [
        (
            office.card(unit).figures("COUNCIL")[LINE],
            [(v.state, *costs([v])[v.code]) for v in told(office, unit=unit)],
        )
        for unit in (A, TWIN)
    ]
    return states[0] == states[1]


BY_SIZE = [
    "-".join(names)
    for length in (1, 2, 3, 4)
    for names in sequences(Model(FIRST, FIRST), length)
    if {*names} <= SIZED
]


@pytest.mark.rotates(parts=9)
@pytest.mark.parametrize("names", BY_SIZE)
def test_a_corrected_self_score_gives_what_the_right_one_would_have(office, names):
    begin(office, I_2="102")
    for _, _, request in requests(names.split("-")):
        for unit in (A, TWIN):
            put(office, unit, *request)
    corrects = {"position": office.card(TWIN).submitted_at, "reason": "gõ nhầm"}
    send(office, lines=lines(), corrects=corrects)
    assert alike(office)


@pytest.mark.rotates(parts=4)
@pytest.mark.parametrize("names", [names for names in BY_SIZE if "applyA" in names])
def test_a_corrected_amount_gives_what_the_right_one_would_have(office, names):
    begin(office)
    for name, _, (kind, asked) in requests(names.split("-")):
        put(office, A, kind, asked)
        is_mistyped = name in {"applyA", "reverseA"}  # the form proposes to return all
        receipt = put(office, TWIN, kind, asked | {"amount": 15} if is_mistyped else asked)
        if name == "applyA":
            corrects = {"position": receipt.position, "reason": "gõ nhầm"}
    put(office, TWIN, "apply", {"paper": "A", "amount": 5, "corrects": corrects})
    assert alike(office)
