"""A disagreement on a group of criteria or on the total, from raising to decision."""

import re
from datetime import date
from decimal import Decimal

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.correcting.requests import request_of
from ledger.acts.disagreements.council_decisions import Decided
from ledger.aggregates.dispute import Dispute
from ledger.exports.documents.document_builder import DocumentBuilder, PaperRequest
from ledger.exports.documents.kinds import PaperKind
from ledger.exports.documents.office import OfficeSettings
from ledger.journal.journal import Cut
from ledger.kernel.refusals import OutOfRange, Refused
from ledger.questions.disagreements.dispute import hearing_file
from ledger.questions.disagreements.dispute_list import disputes
from ledger.questions.disagreements.hearing import prepare_hearing, reproduce_hearing
from ledger.questions.disagreements.hearing_sheet import hearing_sheet
from ledger.questions.owed.debts import debts
from ledger.rulebook.tariffs import TARIFF_LINE
from ledger.rulebook.total_line import TOTAL_LINE
from tests.acts.by_groups import HEAD, MINUTES, SEN, agree, review, self_scored, total
from tests.api.office import People, Web, application
from tests.conftest import standing
from tests.desk.test_recording import confirm
from tests.exports.documents.test_papers import texts
from tests.tan_khe import CLERK, COUNCIL, SEASON, enter, paper

LETTER, DECISION = paper("Đơn", "01/Đ", "11-22"), paper("Thông báo", "09/TB-HĐTĐKT", "12-10")
AT = f"/seasons/{SEASON}/disputes/KN"
INTERNAL = re.compile(rf".{{0,60}}(?:\._|{TOTAL_LINE}).{{0,30}}")
CASES = [("II", "28", "28.5", "30"), ("III", "15", "14.5", "15"), (TOTAL_LINE, "92", "93", "100")]
"""What is disputed, its points, the claim and its maximum. No paper states III or the total."""


@pytest.fixture
def stand(postgres, template):
    with standing(postgres, self_scored(postgres, template)) as stand:
        stand.ledger.today = lambda: date(int(SEASON), 12, 10)
        yield stand


def complain(stand, criterion, claimed, code="KN"):
    enter(
        stand, "dispute.raise", "11-22", SEN, cluster="THON", code=code, kind="SCORE", unit=SEN,
        criterion=criterion, claimed=claimed, reason="Thôn đã nộp đúng hạn", source=LETTER,
    )  # fmt: skip


def decide(stand, criterion, seen, points, **more):
    effects = [{"unit": SEN, "criterion": criterion, "seen": seen, "points": points, **more}]
    return enter(
        stand, "dispute.decide", "12-10", "HD", dispute="KN", effects=effects, document=DECISION,
        reasons="Đã xem sổ văn bản đến",
    )  # fmt: skip


def outcome(stand):
    [row] = disputes(stand.ledger, SEASON, code="KN").disputes
    return stand.ledger.state(Dispute, SEASON, "KN").outcome, row.decided


def printed(stand, kind, about="KN"):
    drawing = DocumentBuilder(stand.ledger, SEASON, lambda _: OfficeSettings())
    return " ".join(texts(drawing.paper(PaperRequest(kind, about))))


def shown(stand, browser, *kinds):
    """Return the text of the disagreement's pages, and of some of its documents."""
    lists = ("disputes", "matters", "findings", "signals", "outcomes", "changes?cluster=THON")
    pages = [f"{AT}/hearing", f"{AT}/hearing-file", f"{AT}/what-if"]
    pages += (f"/seasons/{SEASON}/{name}" for name in lists)
    pages += ("/desk/HD:COUNCIL", f"/desk/HD:COUNCIL/seasons/{SEASON}/session")
    said = [browser.read(path).main.text for path in pages]
    return " ".join([*said, *(printed(stand, kind) for kind in kinds)])


@pytest.mark.parametrize(("code", "now", "claimed", "most"), CASES)
@pytest.mark.resting
def test_it_runs_from_raising_to_decision(stand, at_desk, code, now, claimed, most):
    now, claimed, council = Decimal(now), Decimal(claimed), at_desk(COUNCIL.person)
    review(stand)
    complain(stand, code, claimed)
    view = {"dispute": "KN", "statement": "Giữ như báo cáo", "source": MINUTES}
    with pytest.raises(OutOfRange):
        enter(stand, "dispute.state-position", "11-23", "DOAI", points=Decimal(most) + 1, **view)
    enter(stand, "dispute.state-position", "11-23", "DOAI", points=now, **view)
    agree(stand, **{SEN: [code]})
    enter(stand, "dispute.escalate", "11-26", dispute="KN", reason="Chưa thống nhất")

    sheet = hearing_sheet(stand.ledger, SEASON, "KN")
    assert (sheet.matter.figure, sheet.line.agreed, sheet.line.max) == (now, now, Decimal(most))
    totals = {one.points: one.total for one in sheet.consequences.options}
    assert totals == {now: 92, claimed: 92 + claimed - now}
    assert bool(sheet.stake.awards) == (claimed > now)  # it ties with DOAI at 92.5
    assert sheet.sides[0].statements[0].points == {"II": 28.5, "III": 15, TOTAL_LINE: 94.5}[code]
    frozen = hearing_file(stand.ledger, SEASON, "KN")
    slip = council.read(f"/desk/HD:COUNCIL/acts/dispute.decide?season={SEASON}&dispute=KN")
    assert slip.main.one("input", name="effects.0.criterion", value=code)
    assert frozen.reproduced
    assert sum(line.agreed or 0 for line in frozen.file.card.lines) == 92
    before = shown(stand, council, PaperKind.DISAGREEMENT_REPORT, PaperKind.HEARING_PAPER)
    assert "chưa chia theo tiêu chí" in before.casefold()

    typed = {
        "o.season": SEASON, "o.dispute": "KN", "effects.0._": "unit criterion",
        "effects.0.unit": SEN, "effects.0.criterion": code, "effects.0.points": str(claimed),
        "reasons": "Đã xem hồ sơ", "document.printed": "Thông báo số 09/TB-HĐTĐKT",
    }  # fmt: skip
    check = council.send("/desk/HD:COUNCIL/acts/dispute.decide", **typed)
    receipt = confirm(council, check, _sure="1")
    assert (total(stand, SEN), outcome(stand)) == (92 + claimed - now, ("ACCEPTED", claimed))
    owed = debts(stand.ledger.reckoning(), SEASON, stand.ledger.today(), ["THON"])
    assert "UNAPPLIED_POINTS" not in {debt.code for debt in owed}
    after = shown(stand, council, PaperKind.DISPUTE_DECISION, PaperKind.DISPUTE_NOTICE)
    result = printed(stand, PaperKind.RESULT_STATEMENT, SEN)
    assert (
        INTERNAL.findall(f"{before} {check.main.text} {receipt.main.text} {after} {result}") == []
    )


@pytest.mark.parametrize(("code", "claimed"), [("II", "28.5"), (TOTAL_LINE, "92.5")])
def test_the_desk_raises_it_and_the_cluster_settles_it(stand, at_desk, code, claimed):
    review(stand)
    clerk, desk = at_desk(CLERK.person), "/desk/VHXH:STANDING_BODY/acts"
    form = clerk.read(f"{desk}/dispute.raise?season={SEASON}&cluster=THON").main
    assert form.one("select", name="criterion").all("option", value=code)
    typed = {
        "o.season": SEASON, "o.cluster": "THON", "code": "KN", "kind": "SCORE", "unit": SEN,
        "criterion": code, "claimed": claimed, "reason": "Trừ chưa đúng", "on": f"22/11/{SEASON}",
        "on_behalf_of": f"{SEN}:MEMBER", "source.printed": "Đơn kiến nghị",
    }  # fmt: skip
    check = clerk.send(f"{desk}/dispute.raise", **typed)
    assert INTERNAL.findall(check.main.text + confirm(clerk, check).main.text) == []
    enter(
        stand, "dispute.settle", "11-25", HEAD, dispute="KN", outcome="Đồng ý với thôn",
        points=claimed, documents=[MINUTES], source=MINUTES,
    )  # fmt: skip
    assert total(stand, SEN) == Decimal("92.5")


@pytest.mark.parametrize(
    "disputed", [(TARIFF_LINE, "0"), (TARIFF_LINE, None), (TOTAL_LINE, "93"), (TOTAL_LINE, None)]
)
def test_a_deduction_that_is_cancelled_after_a_review_by_groups_gives_93(stand, disputed):
    review(stand)
    complain(stand, *disputed)
    agree(stand)
    decide(stand, TARIFF_LINE, "-1", "0")
    assert total(stand, SEN) == 93
    assert outcome(stand) == ("ACCEPTED", 93 if TOTAL_LINE in disputed else 0)


@pytest.mark.parametrize(("answer", "expected"), [("1", "92"), ("0", "91.5")])
@pytest.mark.resting
def test_a_decision_below_a_difference_says_whether_it_itemises(stand, at_desk, answer, expected):
    review(stand)
    complain(stand, "II.2", "9.5")
    slip = f"/desk/VHXH:STANDING_BODY/acts/dispute.settle?season={SEASON}&dispute=KN"
    assert at_desk(CLERK.person).read(slip).main.one("input", name="itemises", value=answer)
    agree(stand)
    enter(stand, "dispute.escalate", "11-26", dispute="KN", reason="Chưa thống nhất")
    with pytest.raises(Refused, match="chưa chia theo tiêu chí"):
        decide(stand, "II.2", "10", "9.5")
    council = at_desk(COUNCIL.person)
    assert council.read(f"{AT}/hearing").main.one("input", name="effects.0.itemises", value=answer)
    typed = {
        "o.season": SEASON, "o.dispute": "KN", "effects.0._": "unit criterion",
        "effects.0.unit": SEN, "effects.0.criterion": "II.2", "effects.0.points": "9,5",
        "effects.0.itemises": answer, "reasons": "Đã xem", "document.printed": "Thông báo số 09",
    }  # fmt: skip
    confirm(council, council.send("/desk/HD:COUNCIL/acts/dispute.decide", **typed), _sure="1")
    assert (total(stand, SEN), outcome(stand)) == (Decimal(expected), ("ACCEPTED", 9.5))
    assert ("đã tính trong" in printed(stand, PaperKind.DISPUTE_DECISION)) == (answer == "1")

    at = stand.ledger.state(Dispute, SEASON, "KN").result
    events = stand.ledger.journal.events_at(range(at, council.recorded + 1))
    [line] = request_of(stand.ledger, ACTIONS["dispute.decide"], events)["effects"]
    line = {name: line.get(name) for name in Decided.model_fields} | {"seen": "10"}
    enter(
        stand, "dispute.decide", "12-10", "HD", dispute="KN", effects=[line], document=DECISION,
        reasons="Đã xem", corrects={"position": at, "reason": "Sai số văn bản", "whole": True},
    )  # fmt: skip
    assert total(stand, SEN) == Decimal(expected)


def test_a_program_raises_and_decides_it_over_http(stand):
    people = People()
    web = Web(stand, people, application(people))

    def post(path, by, **body):
        response = web.post(f"/v1{path}", body, f"{by.person}:{by.body}:{by.role}")
        assert response.status_code == 201, response.text

    review(stand)
    agree(stand)
    post(
        f"/seasons/{SEASON}/clusters/THON/disputes", CLERK, code="KN", kind="SCORE", unit=SEN,
        criterion="II", claimed="28.5", reason="Trừ chưa đúng", on_behalf_of=SEN, source=LETTER,
    )  # fmt: skip
    sheet = web.get(f"/v1{AT}/hearing", CLERK.person).json()
    assert [one["total"] for one in sheet["consequences"]["options"]] == ["92.00", "92.50"]
    line = {"unit": SEN, "criterion": "II.1", "seen": "8.5", "points": "9", "itemises": False}
    post(f"{AT}/decisions", COUNCIL, effects=[line], document=DECISION, reasons="Đã xem hồ sơ")
    assert (total(stand, SEN), outcome(stand)) == (92.5, ("ACCEPTED", 28.5))


@pytest.mark.parametrize(("claimed", "ruled"), [("93", "OTHERWISE"), ("92.5", "ACCEPTED")])
def test_the_parts_of_a_disputed_total_count_in_its_file_and_its_outcome(stand, claimed, ruled):
    review(stand)
    complain(stand, TOTAL_LINE, claimed)
    agree(stand)
    enter(stand, "dispute.escalate", "11-26", dispute="KN", reason="Chưa thống nhất")
    frozen = hearing_file(stand.ledger, SEASON, "KN")
    assert frozen.reproduced
    assert "II" in {step.criterion for step in frozen.file.steps}
    _check_file_sealed_without_parts(stand)

    decide(stand, "II", "28", "28.5")
    assert outcome(stand)[0] == ruled
    assert hearing_sheet(stand.ledger, SEASON, "KN").ruling.is_partial == (ruled == "OTHERWISE")


def _check_file_sealed_without_parts(stand):
    journal, stream = stand.ledger.journal, Dispute.stream_id(SEASON, "KN")
    frozen = journal.history(stream)[-1].facts
    read = stand.ledger.reckoning(Cut(frozen.escalated - 1)).histories
    earlier = prepare_hearing(stream, read, with_parts=False)
    assert not any(step.criterion for step in earlier.file.steps)
    sealed = frozen.model_copy(update={"file": earlier.file, "sha256": earlier.sha256})
    assert reproduce_hearing(stream, sealed, stand.ledger.reckoning).sha256 == earlier.sha256
