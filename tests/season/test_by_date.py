"""Law 15 on seeded years: shuffled documents and corrections give the account of date order."""

from collections.abc import Iterator
from difflib import unified_diff
from random import Random

import pytest

from ledger.aggregates.scorecard import Scorecard
from ledger.kernel.actors import Actor
from tests.season.by_date import Entry, Typist, account, shuffled
from tests.season.conftest import copied, name_of
from tests.season.dated_year import SIGNED_COPY, TYPED_ON, UNITS, DatedYear, setting_up
from tests.season.oracle_facts import SEASON
from tests.season.playing import told
from tests.season.verifying import figures_add_up

SEEDS = range(1, 31)
IN_CI = {1, 2, 3}


@pytest.fixture(scope="module")
def cluster(postgres: str, founded: str) -> Iterator[str]:
    """The name of a database with the cluster and its criteria, but no document of the year."""
    with copied(postgres, founded, TYPED_ON) as stand:
        for act in setting_up():
            events, _, _, says = told(stand.ledger, act)
            assert events, says
        clerk = Actor(person="p-PNV", body="PNV", role="STANDING_BODY")
        stand.ledger.keep_file(SIGNED_COPY, "text/plain", by=clerk, command="ban-da-ky")
        stand.ledger.close()
        yield name_of(stand.owner)


@pytest.mark.parametrize(
    "seed", [n if n in IN_CI else pytest.param(n, marks=pytest.mark.resting) for n in SEEDS]
)
def test_a_year_is_told_alike_whatever_the_order_of_typing_and_its_typos(postgres, cluster, seed):
    documents = DatedYear(seed).documents
    days = sorted({document.act.on for document in documents})
    with copied(postgres, cluster, TYPED_ON) as stand:
        typist = Typist(stand.ledger, documents)
        typist.type_all([*map(Entry, documents)])
        assert not typist.counts["typed again"], "\n".join(typist.log)
        by_date = account(stand.ledger, days)

    with copied(postgres, cluster, TYPED_ON) as stand:
        typist = Typist(stand.ledger, documents)
        typist.type_all(shuffled(documents, Random(seed)))  # noqa: S311 — no secret
        as_typed = account(stand.ledger, days)
        figures_add_up(stand.ledger, [Scorecard.stream_id(SEASON, unit) for unit in UNITS])

    assert typist.counts["typos corrected"]
    if by_date != as_typed:
        lines = unified_diff(by_date, as_typed, "by date", "as typed", n=0, lineterm="")
        pytest.fail("\n".join([*lines, "typed in this order:", *typist.log]), pytrace=False)
