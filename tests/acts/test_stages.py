"""Acts say in which stages of a scorecard they are possible, and their decisions agree."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.rehearsal import rehearse
from ledger.aggregates.scorecard import CardStage, Scorecard
from ledger.kernel.refusals import LedgerError, WrongStage
from tests.acts.conftest import COUNCIL, HEAD, PAPER, A, lines, member

WHY = {"criterion": "I.3", "reason": "thiếu"}
BODIES = {
    "scorecard.submit": (member(A), {"lines": lines()}),
    "scorecard.miss": (HEAD, {"reason": "không gửi"}),
    "scorecard.return": (HEAD, {"reason": "thiếu"}),
    "scorecard.open-review": (HEAD, {}),
    "scorecard.adjust": (HEAD, {**WHY, "points": "70", "seen": "75", "documents": [PAPER]}),
    "scorecard.request-explanation": (HEAD, WHY),
    "scorecard.explain": (member(A), {"criterion": "I.3", "explanation": "đủ"}),
    "scorecard.answer-explanation": (HEAD, {"explanation": 1, "accepted": True}),
    "scorecard.complete-review": (HEAD, {}),
    "scorecard.verify": (COUNCIL, {}),
}
REACHED = {
    CardStage.EMPTY: lambda _: None,
    CardStage.SUBMITTED: lambda office: office.submitted(A),
    CardStage.REVIEW: lambda office: office.reviewing(A),
    CardStage.REVIEWED: lambda office: office.reviewed(A),
    CardStage.VERIFIED: lambda office: office.verified(A),
}


@pytest.mark.parametrize("stage", REACHED)
def test_an_act_is_refused_for_the_stage_of_the_card_exactly_outside_its_own_stages(office, stage):
    REACHED[stage](office)
    ledger = office.stand.ledger
    stream = f"scorecard/2024/{A}"
    card = Scorecard.folded(stream, ledger.journal.history(stream))
    assert card.stage is stage
    refused = set()
    for act, (by, given) in BODIES.items():
        body = ACTIONS[act].body.model_validate(given)
        try:
            rehearse(ledger, act, office.of(A), body, by=by)
        except LedgerError as answer:
            if any(
                card.describe_stage() in fault.says for fault in answer.errors
            ) or card.describe_stage() in str(answer.says):
                refused.add(act)
            assert isinstance(answer, WrongStage) == (act in refused), act  # noqa: PT017
    assert refused == {act for act in BODIES if stage not in ACTIONS[act].stages}
