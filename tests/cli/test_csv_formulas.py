"""However a feed is asked for as a table, no cell of it is a formula."""

import csv
import os
import subprocess
import sys

from tests.api.office import ADJUSTED, CARD, HEAD
from tests.log.trees import served
from tests.server import CLONE

CLERK, COUNCIL, CITY = "p-thuongtruc:TT:STANDING_BODY", "p-hoidong:HD:COUNCIL", "p-tp:TP:CITY"


def test_a_name_is_no_formula_in_any_table_and_exact_in_json(thidua, review):
    renamed = {"name": "=1+1", "from_day": "2024-06-01", "document": {"printed": "QĐ 9/QĐ-UBND"}}
    review.done(review.post("/v1/units/PX03/names", renamed, CLERK))
    assert ",'=1+1," in review.get("/v1/feeds/units", Accept="text/csv").text
    assert "\t'=1+1\t" in thidua(review, "feed", "units")[1]
    assert '"=1+1"' in review.get("/v1/feeds/units?format=jsonl").text


def test_the_example_prints_no_reason_as_a_formula(review, people):
    review.done(review.post(f"{CARD}/adjustments", {**ADJUSTED, "reason": "=1+1"}, HEAD))
    with served(review.client.app) as address:
        command = [sys.executable, CLONE / "examples/reporting/reasons.py", address, "2024"]
        env = os.environ | {"THIDUA_TOKEN": people.token("p-thanhtra")}
        printed = subprocess.check_output(command, env=env, text=True)
    assert [row["reason"] for row in csv.DictReader(printed.splitlines())] == ["'=1+1"]
