"""A draft of format 2 follows criteria that are issued again after the upgrade."""

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.questions.scoring.criteria_source import criteria_source
from tests.format_2.conftest import opened, seated
from tests.format_2.test_stored_work import SELF_SCORE, TYPED, by_line
from tests.pages.conftest import application


@pytest.mark.slow
def test_its_figures_follow_their_lines_when_a_new_one_takes_a_code(own):
    place = {"season": "2024", "cluster": "C1", "group": "CHUNG"}
    with opened(own) as ledger:
        issued = criteria_source(ledger, *place.values()).issued
        rows = {row.code: row for row in issued.criteria}
        half = rows["I.3"].model_copy(update={"max": rows["I.3"].max / 2})
        rows["I.3"] = half.model_copy(update={"name": "Chuyển đổi số"})
        criteria = [*rows.values(), half.model_copy(update={"code": "I.4"})]
        body = ACTIONS["criteria.issue"].body(
            criteria=criteria, bonus_inside=issued.bonus_inside, reason="thêm một tiêu chí"
        )
        head = Actor(person="n-PX02", body="PX02", role=Role.HEAD)
        put(ledger, "criteria.issue", place, body, by=head)
        page = seated(application(ledger, demo=False), ledger, "n-van-thu").read(SELF_SCORE)
    assert by_line(page, "criterion") == TYPED | {"I.3": "", "I.4": TYPED["I.3"]}
