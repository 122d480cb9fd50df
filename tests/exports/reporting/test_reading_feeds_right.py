"""What the documentation tells a reader of `changes` and `eligibility` is true, and is told."""

import csv
import json
import os
import subprocess
import sys

from ledger.questions.reporting.feeds import feed
from tests.api.conftest import app, furnished, opening, people, review, web  # noqa: F401 — fixtures
from tests.api.office import CARD
from tests.log.trees import served
from tests.server import CLONE

HEAD = "p-truong:PX01:HEAD"
APPROVER = {"person": "p-thanhtra", "body": "TT", "role": "INSPECTOR"}


def test_the_example_joins_a_change_with_its_reason_until_that_is_erased(review, app, people):  # noqa: F811
    paper = {"printed": "Biên bản số 5/BB-CTĐ"}
    change = {"criterion": "I.1", "seen": "390", "points": "385", "documents": [paper]}
    review.done(review.post(f"{CARD}/adjustments", {**change, "reason": "thiếu minh chứng"}, HEAD))
    position = review.ledger.journal.head()[0]

    def joined(address):
        command = [sys.executable, CLONE / "examples/reporting/reasons.py", address, "2024"]
        env = os.environ | {"THIDUA_TOKEN": people.token("p-thanhtra")}
        return [*csv.reader(subprocess.check_output(command, env=env, text=True).splitlines())][1:]

    row = ["PX03", "I.1", "390.00", "385.00", str(position)]
    assert "thiếu minh chứng" not in str(feed(review.ledger, "changes").rows)
    with served(app) as address:
        assert joined(address) == [[*row, "thiếu minh chứng", paper["printed"]]]
        order = {
            "positions": [position],
            "document": paper,
            "law": "Luật Dữ liệu",
            "approver": APPROVER,
        }
        review.done(review.post("/v1/councils/HD/erasures", order, "p-hoidong:HD:COUNCIL"))
        assert joined(address) == [[*row, "(erased)", paper["printed"]]]


def test_the_schemas_lead_from_the_headline_to_requested_met():
    described = json.loads((CLONE / "api/openapi.json").read_text("utf-8"))
    schemas = described["components"]["schemas"].values()
    verdicts = [schema for schema in schemas if "requested_met" in schema.get("properties", ())]
    assert len(verdicts) >= 3
    for part in (*verdicts, described["paths"]["/v1/feeds/{feed}"]["get"]):
        assert "requested award itself" in json.dumps(part), part.get("title")
