"""Print a season's score changes as CSV, each with its reason and the titles of its documents.

The feed `changes` has no reason, because a reason can be erased by law. So this joins the feed's
`event` with the `position` in `/v1/events`. Run it again rather than keep its output: a copy does
not notice an erasure. The journal needs a token or an acting pass, not a reading pass.

THIDUA_TOKEN=… python reasons.py http://127.0.0.1:8000 2024
"""

import json
import os
import sys
from collections.abc import Iterator
from typing import Any

import httpx2

from ledger.public import csv_lines

ADDRESS, SEASON = sys.argv[1:]
HEADERS = {"Authorization": f"Bearer {os.environ['THIDUA_TOKEN']}"}
COLUMNS = ("unit", "criterion", "from_points", "to_points", "event")


def get(path: str, **query: str | int) -> bytes:
    """Return the body of an answer."""
    answer = httpx2.get(ADDRESS + path, params=query, headers=HEADERS, timeout=60)
    return answer.raise_for_status().content


def scorecard_events() -> Iterator[dict[str, Any]]:
    """Yield the events of the season's scorecards, page by page."""
    after = 0
    while after is not None:
        prefix = f"scorecard/{SEASON}/"
        page = json.loads(get("/v1/events", stream_prefix=prefix, after=after, limit=1000))
        yield from page["events"]
        after = page["next"]


# The feed is read first, so that the journal has every event that it names.
changes = get("/v1/feeds/changes", season=SEASON, format="jsonl").splitlines()
events = {event["position"]: event for event in scorecard_events()}
rows = [[*COLUMNS, "reason", "documents"]]
for change in map(json.loads, changes):
    event = events[change["event"]]
    reason = "(erased)" if event["erased"] else event["reason"]
    titles = "; ".join(document["printed"] for document in event["documents"])
    rows.append([*(change[column] for column in COLUMNS), reason, titles])
sys.stdout.writelines(csv_lines(rows))  # a reason such as «=1+1» must not become a formula
