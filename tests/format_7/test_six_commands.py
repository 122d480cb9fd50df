"""The files and the six commands of «Your own data» in the README of 0.7.0 go on working."""

import csv
import shlex

from tests import server
from tests.format_1.conftest import Stored

COMMANDS = """\
init lan:PNV --from 2024-01-01 --clerk --body "DISTRICT=UBND quận Mẫu" \
    --body "OFFICE=Văn phòng quận Mẫu" --body "PARTY_COMMITTEE=Quận ủy Mẫu"
season load season --as lan:PNV:STANDING_BODY
record season/papers/adjustments.csv season/papers/awards.csv season/papers/party_ratings.csv \
    season/papers/reprimands.csv --as lan:PNV:STANDING_BODY
explain 2024 SEN I.2
eligibility 2024 SEN
feed standings --season 2024 --csv --live"""


def test_they_give_the_same_figures_and_awards(
    postgres, template, thidua, kept_in, tmp_path, monkeypatch
):
    monkeypatch.chdir(kept_in)
    with server.database(postgres, template) as owner:

        def run(line):
            status, said, complained = thidua(Stored(owner, tmp_path), *shlex.split(line))
            assert status == 0, said + complained
            return said

        run("keys new")  # only an embedded database gets them unasked
        *_, history, verdict, standings = map(run, COMMANDS.splitlines())
        awards = run("feed awards --season 2024 --csv --live")
    assert "440,50 → 432,50" in history
    assert "952,50" in verdict
    totals = {row["unit"]: row["figure"] for row in csv.DictReader(standings.splitlines())}
    assert totals == {"SEN": "952.50", "DAO": "930.00", "MAI": "905.00", "CUC": "860.00"}
    granted = {row["unit"]: row["level"] for row in csv.DictReader(awards.splitlines())}
    assert granted == {"SEN": "LOCAL_MERIT", "DAO": "LOCAL_MERIT"}
