"""Texts that lost their Vietnamese letters are refused wherever they stand in an act."""

import pytest

from ledger.kernel.refusals import Refused
from tests.acts.conftest import HEAD, PAPER, lines, member

CARD = {"season": "2024", "unit": "PX01"}
LOST = "mất chữ có dấu: dấu hỏi đứng ở chỗ của chữ; hãy gõ lại cho đủ dấu"


def test_every_damaged_text_of_a_self_score_is_named_and_nothing_is_recorded(office):
    first, *others = lines()
    evidence = [{"printed": "Báo cáo số 1/BC-UBND"}, {"printed": "K? ho?ch s? 5"}]
    notes = [{"criterion": "I.1", "note": "Ch? s? li?u c?a Chi c?c Thu?"}]
    answer = office.refused(
        Refused,
        "scorecard.submit",
        member("PX01"),
        **CARD,
        lines=[{**first, "evidence": evidence}, *others],
        notes=notes,
    )
    assert [(fault.path, fault.says) for fault in answer.errors] == [
        (("lines", 0, "evidence", 1, "printed"), LOST),
        (("notes", 0, "note"), LOST),
    ]


@pytest.mark.parametrize(
    ("reason", "says"),
    [
        ("Nộp ch?m báo cáo", LOST),
        ("Nép chËm b¸o c¸o", "gõ bằng phông chữ cũ TCVN3 (ABC)"),
        ("Ná»™p cháº­m bÃ¡o cÃ¡o", "là UTF-8 đã mở nhầm bảng mã"),
    ],
)
def test_a_damaged_reason_is_refused_and_the_same_words_in_whole_letters_are_taken(
    office, reason, says
):
    office.reviewing("PX01")
    change = {**CARD, "criterion": "I.1", "points": "370", "seen": "380", "documents": [PAPER]}
    answer = office.refused(Refused, "scorecard.adjust", HEAD, **change, reason=reason)
    assert [f.path for f in answer.errors] == [("reason",)], answer.errors
    said = answer.errors[0].says
    assert said.startswith(says)
    office.put("scorecard.adjust", HEAD, **change, reason="Nộp chậm báo cáo. Đã nhắc chưa? Rồi")
