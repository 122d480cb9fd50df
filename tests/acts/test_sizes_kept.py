"""A correction never resizes another act in silence."""

from datetime import date
from decimal import Decimal

import pytest

from ledger.acts.correcting import replaying
from ledger.acts.correcting.in_place import entry_at
from ledger.acts.correcting.requests import acts_that_record, request_of, values_for_model
from ledger.aggregates.scorecard import Layer, ReprimandApplied
from ledger.kernel.refusals import Refused
from ledger.questions.scoring.reprimands import reprimands
from ledger.questions.working_year.calendar import findings_of_season
from tests.acts.conftest import COUNCIL, HEAD, OFFICE, PAPER, STANDING, UNITS, A, lines, member

B = UNITS[3]
C1 = {"season": "2024", "cluster": "C1"}
BATCH = {"season": "2024", "batch": "2024-11"}
FOR_HEAD = {"on_behalf_of": HEAD.body, "source": {"printed": "Biên bản rà soát số 3/BB"}}


class Card:
    """A unit's card that the standing body types, with two reprimands to apply."""

    def __init__(self, office):
        self.office = office
        papers = [
            {"code": f"VB{n}", "kind": "PHE_BINH", "units": [A, B]}
            | {"document": {"printed": f"Công văn {n}/UBND-VP", "date": "2024-11-05"}}
            for n in (1, 2)
        ]
        office.put("reprimand.forward", OFFICE, month="2024-11", documents=papers, **BATCH)
        self.sheet("45")
        self.put("open-review")

    def put(self, act, **given):
        return self.office.put(f"scorecard.{act}", STANDING, **self.office.of(A) | FOR_HEAD | given)

    def mends(self, nth, **more):
        position = self.office.card(A).past[nth].position
        return {"corrects": {"position": position, "reason": "gõ nhầm", **more}}

    def sheet(self, points, **more):
        given = {"lines": lines(I_3=points), "on_behalf_of": A, "document": PAPER, "source": None}
        return self.put("submit", **given | more)

    def apply(self, n, amount=None, criterion="P.1", **more):
        paper = {"batch": "2024-11", "document": f"VB{n}"}
        return self.put("apply-reprimand", criterion=criterion, amount=amount, **paper, **more)

    def adjust(self, points, criterion="I.3"):
        given = {"criterion": criterion, "points": points, "seen": self.line(criterion)}
        return self.put("adjust", reason="thiếu", documents=[PAPER], **given)

    def withdraw(self, n, **more):
        given = {"code": f"VB{n}", "document": PAPER, "reason": "nhầm"}
        return self.office.put("reprimand.withdraw", OFFICE, **BATCH, **given, **more).position

    def reverse(self, n, amount=None, **more):
        given = {"withdrawal": self.withdraw(n), "amount": amount, "reason": "thu hồi"}
        return self.put("reverse-reprimand", **given, **more)

    def table(self, *rows, **more):
        cuts = [{"batch": "2024-11", "criterion": "I.3"} | row for row in rows]
        given = {"table": [{"unit": A, "reprimands": cuts}], "reason": "theo bảng"}
        return self.office.put("cluster.adjust", STANDING, **C1, **FOR_HEAD, **given, **more)

    def line(self, criterion="P.1"):
        return self.office.card(A).figure(criterion, Layer.COUNCIL)

    def costs(self):
        papers = reprimands(self.office.stand.ledger, "2024").papers
        return [p.points_lost for p in papers if p.unit == A]

    def moves(self):
        past = (vars(r.facts) for r in self.office.card(A).past)
        return [
            (e["before"], e["after"], e.get("amount"), e["total"]) for e in past if "after" in e
        ]

    def resized(self):
        found = findings_of_season(self.office.stand.ledger, "2024").findings
        return [f for f in found if f.finding == "REPRIMAND_RESIZED"]


@pytest.fixture
def card(office):
    yield Card(office)
    office.stand.check()


def named(receipt):
    return [says for says in receipt.notices if "trước là" in says]


def test_a_second_reprimand_keeps_its_size_when_the_first_is_corrected(card):
    card.apply(1, points="-15", seen="0")
    card.apply(2, "5")
    assert not named(card.apply(1, "5", **card.mends(2)))
    assert (card.line(), card.costs(), card.resized()) == (-10, [5, 5], [])


def test_a_second_reprimand_that_stated_its_points_keeps_them_and_is_named(card):
    card.apply(1, points="-15", seen="0")
    card.apply(2, points="-20", seen="-15")
    assert named(card.apply(1, "5", **card.mends(2)))
    assert (card.line(), card.costs(), card.resized()) == (-20, [5, 15], [])


def test_a_reprimand_keeps_its_size_when_the_self_score_is_corrected(card):
    card.apply(1, "5", "I.3")
    card.sheet("54", **card.mends(0))
    assert card.line("I.3") == 49


def test_a_reprimand_that_the_floor_cuts_short_is_named_and_gets_its_size_back(card):
    card.apply(1, "5")
    card.apply(2, "5")
    card.reverse(2, "5")
    typed = card.moves()
    applied, returned = named(card.apply(1, "28", **card.mends(2)))
    assert "tức giảm 2,00 điểm; trước là giảm 5,00 điểm" in applied
    assert "tức tăng 2,00 điểm; trước là tăng 5,00 điểm" in returned
    assert (card.line(), card.resized()) == (-28, [])
    card.apply(1, "5", **card.mends(2))
    assert card.moves() == typed


@pytest.mark.parametrize(
    ("returned", "right", "left"), [("5", "8", 0), ("5", "2", 0), ("3", "8", -5), ("3", "2", 0)]
)
def test_a_reversal_returns_all_if_it_did_and_never_more_than_is_held(card, returned, right, left):
    card.apply(1, "5")
    card.reverse(1, returned)
    typed = card.moves()
    card.apply(1, right, **card.mends(2))
    assert card.line() == left
    card.apply(1, "5", **card.mends(2))
    assert card.moves() == typed


def test_a_reversal_of_more_than_was_held_keeps_its_size(card):
    card.apply(1, "5", "I.3")
    card.reverse(1, points="47", seen="40")
    assert not named(card.sheet("54", **card.mends(0)))
    assert card.line("I.3") == 56


def test_a_reversal_follows_its_reprimand_to_another_line(card):
    card.apply(1, "5")
    card.reverse(1, "5")
    card.apply(1, "5", "I.3", **card.mends(2))
    assert [move[:2] for move in card.moves()] == [(45, 40), (40, 45)]


@pytest.mark.parametrize(("voided", "right"), [("42", "46"), ("55", "46"), ("42", "45")])
def test_a_remainder_before_a_reprimand_goes_and_is_named(card, office, voided, right):
    void = card.adjust(voided).position
    card.apply(1, "5", "I.3")
    office.put("event.declare-error", STANDING, position=void, reason="nhầm")
    typed = card.moves()
    receipt = card.sheet(right, document={"printed": "Báo cáo số 8/UBND"}, **card.mends(0))
    assert "của một việc đã bỏ" in "".join(receipt.notices)
    assert (card.line("I.3"), card.costs()) == (Decimal(right) - 5, [5, 0])
    undone = {"position": receipt.events[0].position, "reason": "nhầm", "along": "ACT"}
    office.put("event.declare-error", STANDING, **undone)
    assert card.moves() == typed


def test_a_carried_adjustment_takes_in_the_remainder_before_it(card, office):
    void = card.adjust("15", "II.4").position
    card.adjust("12", "II.4")
    office.put("event.declare-error", STANDING, position=void, reason="nhầm")
    assert named(card.sheet("46", **card.mends(0)))
    assert card.moves()[0][:2] == (20, 12)


def test_a_reprimand_that_the_self_score_included_is_named_when_that_rises(card):
    card.apply(1, "5", "I.3", included=True)
    assert "đã trừ theo văn bản chưa" in "".join(card.sheet("54", **card.mends(0)).notices)
    assert card.line("I.3") == 54


@pytest.mark.parametrize(("right", "rows_named"), [("54", 1), ("38", 2)])
def test_a_table_keeps_its_cell_and_its_resized_rows_are_named(card, right, rows_named):
    rows = ({"document": f"VB{n}", "amount": "5", "seen": seen} for n, seen in ((1, 45), (2, 40)))
    card.table(*rows)
    typed = card.moves()
    assert len(named(card.sheet(right, **card.mends(0, keep_size=True)))) == rows_named
    assert (card.line("I.3"), card.resized()) == (35, [])
    card.sheet("45", **card.mends(0))
    assert card.moves() == typed
    with pytest.raises(Refused, match="không nâng điểm"):
        card.sheet("34", **card.mends(0))


def test_a_table_that_gives_only_amounts_keeps_them(card):
    card.table({"document": "VB1", "amount": "5"}, {"document": "VB2", "amount": "5"})
    assert not named(card.sheet("54", **card.mends(0)))
    assert card.line("I.3") == 44


@pytest.mark.parametrize(("keep_size", "left"), [(None, 40), (False, 40), (True, 49)])
def test_a_single_adjustment_keeps_what_the_corrector_says(card, keep_size, left):
    card.adjust("40")
    receipt = card.sheet("54", **card.mends(0, keep_size=keep_size))
    assert (card.line("I.3"), len(named(receipt))) == (left, not keep_size)


def test_an_adjustment_of_a_table_keeps_its_figure_whatever_the_corrector_says(card, office):
    rows = [
        {"unit": A, "criterion": code, "points": "10", "seen": card.line(code)}
        for code in ("I.3", "II.4")
    ]
    office.put("cluster.adjust", STANDING, lines=rows, reason="theo bảng", **C1, **FOR_HEAD)
    assert named(card.sheet("54", **card.mends(0, keep_size=True)))
    assert card.line("I.3") == 10


@pytest.fixture
def stored(card, monkeypatch):
    """The second reprimand as earlier releases carried it: by its figure, and with no amount."""
    card.apply(1, points="-15", seen="0")
    card.apply(2, "5")
    with monkeypatch.context() as old:
        old.setattr(replaying, "deduction_figures", lambda e, _, before, __, **___: {"before": before, "after": e.after})  # fmt: skip
        card.apply(1, points="-5", seen="0", **card.mends(2))
    assert [move[:3] for move in card.moves()] == [(0, -5, None), (-5, -20, None)]
    return card


def test_a_stored_resized_reprimand_keeps_its_figures_and_is_a_finding_until_mended(stored):
    stored.sheet("54", **stored.mends(0))
    (finding,) = stored.resized()
    assert (stored.line(), finding.cured_on) == (-20, None)
    assert "ghi là trừ 5,00 điểm" in finding.says
    assert "thì trừ 15,00 điểm. Hãy «Sửa sai»" in finding.says
    assert finding.positions == (stored.office.card(A).past[3].position,)
    stored.apply(2, "5", **stored.mends(3))
    assert (stored.line(), stored.resized()) == (-10, [])


def test_that_finding_is_cured_when_all_the_points_come_back(stored):
    returned = stored.reverse(2, "15").position
    assert [f.cured_by for f in stored.resized()] == [(returned,)]


def sent_again(office, by, receipt):
    """Expect that the request read back from an entry corrects nothing in it."""
    ledger = office.stand.ledger
    events = entry_at(ledger, receipt.events[0].position, whole=True)
    action = acts_that_record(events)[0]
    known = request_of(ledger, action, events)
    for row in (known, *known.get("lines", ()), *known.get("effects", ())):
        row["seen"] = row.get("before")
    for row in (cut for unit in known.get("table", ()) for cut in unit.get("reprimands", ())):
        row["seen"] = row["before"]
    given = values_for_model(action.body, known) | {name: known[name] for name in action.parameters}
    corrects = {"position": events[0].position, "whole": True, "reason": "thử"}
    entered = FOR_HEAD if events[0].source else {}
    assert (
        "không khác gì"
        in office.refused(Refused, action.name, by, **given | entered, corrects=corrects).says
    )


def test_a_table_and_a_partial_withdrawal_are_read_back_whole(card, office):
    rows = {"document": "VB1", "amount": "5", "included": True}, {"document": "VB2", "amount": "2"}
    sent_again(office, STANDING, table := card.table(*rows))
    assert [(type(r.facts), r.facts.intended_deduction) for r in table.events] == [
        (ReprimandApplied, 5), (ReprimandApplied, 2),
    ]  # fmt: skip
    given = {"code": "VB1", "document": PAPER, "reason": "nhầm", "units": [B]}
    sent_again(office, OFFICE, office.put("reprimand.withdraw", OFFICE, **BATCH, **given))


def dispute(office):
    told = {"code": "YK1", "kind": "SCORE", "unit": A, "criterion": "I.3", "reason": "chưa đúng"}
    office.put("dispute.raise", member(A), **told, **C1)
    return {"season": "2024", "dispute": "YK1"}


def test_a_settlement_is_read_back_with_the_papers_that_it_names(card, office):
    card.apply(1, "5", "I.3")
    given = {"points": "47", "cited_numbers": "1/UBND-VP", "for_other": True, "documents": [PAPER]}
    settled = office.put("dispute.settle", HEAD, outcome="trả lại", **given, **dispute(office))
    sent_again(office, HEAD, settled)


@pytest.mark.parametrize("act", ["dispute.decide", "cluster.verify-scores"])
def test_a_decision_is_read_back_with_the_papers_of_each_unit(card, office, act):
    card.apply(1, "5", "I.3")
    card.put("complete-review")
    office.reviewed(B)
    cards = [{"unit": A}, {"unit": B}]
    met = {"meeting": office.prepared(), "cards": cards}
    office.put("cluster.agree-scores", HEAD, date(2024, 12, 21), **met, **C1)
    cut = {"unit": B, "criterion": "I.3", "points": "72", "seen": "75"}
    back = {"unit": A, "criterion": "I.3", "points": "47", "seen": "40"}
    cited = {"batch": "2024-11", "document": "VB2", "criterion": "I.3", "amount": "3"}
    returning = {"withdrawals": [card.withdraw(1, units=[A])], "for_other": True}
    if act == "dispute.decide":
        of = dispute(office)
        office.put("dispute.escalate", HEAD, reason="chưa thống nhất", **of)
        given = {"effects": [cut, back], "reprimands": [cited | {"unit": B}], "reasons": "đã xét"}
        by, given = COUNCIL, given | returning | of
    else:
        rows = [cut | {"reprimands": [cited]}, back | returning]
        by, given = COUNCIL, {"lines": [row | {"reason": "đã xét"} for row in rows], **C1}
    sent_again(office, by, office.put(act, by, document=PAPER, **given))


def test_a_row_whose_amount_alone_is_corrected_says_that_its_figure_stays(card):
    card.table({"document": "VB1", "amount": "15"})
    receipt = card.apply(1, "5", "I.3", points="30", seen="45", **card.mends(2))
    assert "hãy xóa số điểm còn lại" in "".join(receipt.notices)
