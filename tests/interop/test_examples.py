"""The story of `examples/`, run as `make example` runs it."""

import os
import re
import subprocess
import sys

import pytest

from examples.story import STORY
from ledger.acts.act import ACTIONS
from ledger.aggregates import KINDS
from ledger.kernel.events import TOPICS
from tests.server import CLONE


@pytest.mark.database
@pytest.mark.parametrize("way", ["in_python", pytest.param("over_http", marks=pytest.mark.slow)])
def test_the_story_is_told_and_touches_no_configured_ledger(way, tmp_path):
    real = {"THIDUA_DATA": str(tmp_path / "so"), "DATABASE_URL": f"host={tmp_path} dbname=so"}
    told = subprocess.run(
        [sys.executable, "-m", f"examples.{way}"], cwd=CLONE, env=os.environ | real,
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert (told.returncode, told.stderr, [*tmp_path.iterdir()]) == (0, "", [])
    for words in (
        "560.00 -> 530.00  head    Review note 4, clause B.II.2",
        "370.00 -> 360.00  head    Reprimand 412, clause C.3-2",
        "530.00 -> 550.00  council Decision 5, clause A.I.3",
        "890.00 points: the ward may not get the flag",
        "910.00 points: the ward may get the flag",
        "PA: CITY_FLAG GRANTED at 910.00 points",
    ):
        assert words in told.stdout


def test_the_examples_use_the_public_api_only():
    source = "".join(file.read_text("utf-8") for file in (CLONE / "examples").glob("*.py"))
    assert {*re.findall(r"(?m)^(?:from|import) ((?:ledger|api)\S*)", source)} == {"ledger.public"}


def test_the_main_events_have_their_routes_and_aggregates():
    rows = re.findall(
        r"\| `(\S+)` \| `(\w+)` \| \[`(\w+)`",
        (CLONE / "docs/architecture.md").read_text("utf-8"),
    )
    acts = {ACTIONS[step.act].path: step.act for step in STORY}
    topics = {event.__name__: topic for topic, event in TOPICS.items()}
    assert len(rows) == 6
    for path, event, aggregate in rows:
        noun = acts[f"seasons/{{season}}/{path}"].partition(".")[0]
        assert topics[event].startswith(f"{noun}.")
        assert [state.__name__ for kind, state in KINDS.items() if kind.startswith(noun)] == [
            aggregate
        ]
