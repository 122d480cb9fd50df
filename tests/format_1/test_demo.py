"""The demo of the first release is still a demo, in which visitors choose a person."""

from contextlib import closing

from ledger import demo
from ledger.operations.bootstrap import open_ledger


def test_the_demo_of_an_earlier_release_counts_as_the_demo(upgraded):
    with closing(open_ledger(upgraded.owner, None, pool=2)) as ledger:
        assert demo.has_only_demo_data(ledger)
