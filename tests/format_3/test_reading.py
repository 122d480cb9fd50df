"""The mistakes that the release left standing break no page, paper or feed of today."""

from random import Random

import pytest

from ledger.kernel.events import EnteredInError
from tests.format_3.conftest import TODAY, opened
from tests.pages.reading import Read
from tests.season.readers import Addresses, Readers


@pytest.mark.slow
def test_every_route_answers(own):
    with opened(own, TODAY) as ledger:
        errors = [
            r.facts.position for r in ledger.journal.all() if isinstance(r.facts, EnteredInError)
        ]
        readers = Readers(ledger)
        addresses = Addresses(ledger, Random(0), ledger.journal.events_at(errors))  # noqa: S311 — no secret
        answered = {
            address: readers.get(*read).status_code
            for read in addresses.every()
            for address in read[1:]
        }
        assert {address: status for address, status in answered.items() if status >= 500} == {}
        assert sum(status == 200 for status in answered.values()) > len(answered) / 2
        table = Read(readers.get("q-02", "/seasons/2024/clusters/C1/standings")).main
        assert "PX07" in table.text
