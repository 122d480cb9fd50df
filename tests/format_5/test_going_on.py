"""A ledger of format 5 takes new acts. The test changes `stored`, so it has a module to itself."""

import json
from decimal import Decimal

import pytest

from ledger.aggregates.dispute import Dispute
from ledger.exports.reporting.feed_requests import FeedRequest, read_page
from ledger.kernel.refusals import Conflict
from tests.acts.conftest import COUNCIL, HEAD, PAPER, Office
from tests.conftest import Stand
from tests.exports.reporting.reading import copied, fed
from tests.format_2.conftest import kept
from tests.format_4.conftest import expect_drafts_recorded
from tests.format_5.conftest import CORRECTED_CUT, LOG, OWN_DRAFT, SHARED_DRAFT


@pytest.mark.slow
@pytest.mark.parametrize("stored", ["upgraded", "ledger.backup"], indirect=True)
def test_its_drafts_its_correction_and_its_disagreement_go_on(
    stored, ledger, thidua, log_round, kept_in
):
    expect_drafts_recorded(ledger, SHARED_DRAFT, OWN_DRAFT)

    office = Office(Stand(stored.owner, "", ledger))
    office.put(
        "scorecard.adjust", HEAD, criterion="I.3", seen="75", points="60", reason="Thiếu minh chứng",
        documents=[PAPER], corrects={"position": CORRECTED_CUT, "reason": "Ghi nhầm lần nữa"},
        **office.of("PX04"),
    )  # fmt: skip
    assert office.total("PX04", "review") == Decimal("932.50")

    of = {"season": "2024", "dispute": "YK"}
    effect = {"unit": "PX05", "criterion": "I.2", "seen": "122", "points": "124"}
    office.put("dispute.escalate", HEAD, reason="Xem lại", **of)
    office.put(
        "dispute.decide", COUNCIL, effects=[effect], document=PAPER, reasons="Có căn cứ", **of
    )
    assert ledger.state(Dispute, "2024", "YK").round == 2
    assert office.total("PX05", "council") == Decimal("946.50")

    assert log_round(stored) == set()
    assert thidua(stored, "verify")[0] == 0

    assert thidua(stored, "reports", "run")[0] == 0
    assert copied(stored.owner, LOG) == fed(ledger)
    pages = json.loads(kept("answers.json", kept_in))
    for name in ("scores", "standings", "eligibility", "disagreements", "awards", "changes"):
        with pytest.raises(Conflict, match="đọc lại từ đầu"):  # its token names no definition
            read_page(ledger, FeedRequest(name, resume=pages[f"/v1/feeds/{name}"]["resume"]))
