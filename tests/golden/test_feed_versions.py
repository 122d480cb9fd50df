"""The same events give a feed the same rows, until the version of its definition is raised.

`feed_rows.toml` has a digest of each feed's rows in some stored ledgers, which never change.
"""

import json
import tomllib
from datetime import date
from hashlib import sha256
from pathlib import Path

import pytest

from ledger.acts.act import ACTIONS
from ledger.acts.submitting import put
from ledger.kernel.actors import Actor, Role
from ledger.questions.reporting.feed_definitions.catalogue import FEEDS, VERSIONS
from ledger.questions.reporting.feeds import whole_feed
from tests.format_1.conftest import upgraded  # noqa: F401 — a fixture
from tests.format_2.conftest import _brought, opened

HERE = Path(__file__).parent
LATER_FORMATS = (4, 5, 6, 7, 8, 9)


def receive_complaint(ledger):
    """Give the feed `complaints` a row, since no stored ledger has one."""
    decided = next(r for r in ledger.journal.all() if r.topic == "award.decided.v1")
    unit = decided.stream.rpartition("/")[2]
    body = ACTIONS["complaint.receive"].body(
        code="KN1", unit=unit, complainant=unit, against=decided.position, known_on="2024-12-20",
        content="Khiếu nại", on="2024-12-22",
    )  # fmt: skip
    clerk = Actor(person="p-noi-vu", body="PNV", role=Role.STANDING_BODY)
    put(ledger, "complaint.receive", {"season": "2024"}, body, by=clerk)


@pytest.mark.slow
def test_rows_change_only_with_the_version_of_their_feed(upgraded, postgres, tmp_path):  # noqa: F811
    rows = {name: [] for name in FEEDS}

    def read(ledger):
        for name in FEEDS:
            with whole_feed(ledger, name, after=1) as whole:  # with the deleted rows
                rows[name] += whole.rows

    with opened(upgraded) as ledger:
        receive_complaint(ledger)
        read(ledger)
    for number in LATER_FORMATS:
        folder = tmp_path / str(number)
        folder.mkdir()
        with (
            _brought(postgres, HERE.parent / f"format_{number}", folder, "upgraded") as stored,
            opened(stored, date(2027, 1, 1)) as ledger,
        ):
            read(ledger)

    assert [name for name in FEEDS if not rows[name]] == []
    recorded = tomllib.loads((HERE / "feed_rows.toml").read_text())
    lines = []
    for name in FEEDS:
        digest = sha256(json.dumps(rows[name]).encode()).hexdigest()[:16]
        versions = recorded.get(name, {})
        if versions.get(f"v{VERSIONS[name]}") != digest:
            lines.append(f'{name}.v{len(versions) + 1} = "{digest}"')
    assert not lines, "\n".join(
        ["Rows have changed. Raise VERSIONS in catalogue.py, and add to feed_rows.toml:", *lines]
    )
