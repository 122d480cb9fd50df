"""An order of format 6 named a settlement, and not the adjustment that has its words."""

from ledger.aggregates.erasure_register import ErasureOrdered, ErasureRegister
from ledger.journal.journal import Mandate
from tests.acts.conftest import COUNCIL, INSPECTOR, PAPER, Office
from tests.acts.typed_words import stored_words
from tests.conftest import Stand
from tests.format_2.conftest import opened, own  # noqa: F401 — a fixture
from tests.format_6.conftest import SETTLEMENT, SETTLEMENT_WORD, TODAY


def test_the_copy_is_listed_until_a_further_order_names_it(own, thidua):  # noqa: F811
    order = {"law": "Điều 14", "document": PAPER, "approver": INSPECTOR}
    old, by = ErasureOrdered(positions=(SETTLEMENT.last,), **order), Mandate(by=COUNCIL, on=TODAY)
    with opened(own, TODAY) as ledger:
        ledger.journal.decide(ErasureRegister, "erasure/HD", lambda _: old, under=by)
        status, listed, remarks = thidua(own, "erasure", "reapply")
        assert f"có thể còn ở sự kiện số {SETTLEMENT.first};" in listed
        assert (status, "bị khóa" in remarks, "WAL" in remarks) == (0, True, True)
        assert stored_words(own.owner, SETTLEMENT_WORD) == {SETTLEMENT_WORD: {"ledger.erasable"}}
        receipt = Office(Stand(own.owner, "", ledger)).put(
            "erasure.order", COUNCIL, council="HD", positions=[SETTLEMENT.first], **order
        )
    assert not receipt.notices
    assert not stored_words(own.owner, SETTLEMENT_WORD)
