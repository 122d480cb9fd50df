"""Load all feeds into `thidua.duckdb` with dlt; a later run fetches only what has changed.

After a restore, or an upgrade that changes a feed, the ledger answers 409 and all is loaded anew.

pip install "dlt[duckdb]"
SO=https://… KHOA=thidua_… python pipeline.py              # schema `feeds`
SO=https://… KHOA=thidua_… python pipeline.py 2024-12-15   # schema `feeds_2024_12_15`
"""

import json
import os
import sys
from collections.abc import Iterator
from http import HTTPStatus
from typing import Any

import dlt
from dlt.pipeline.exceptions import PipelineStepFailed
from dlt.sources.helpers import requests

os.environ["RUNTIME__DLTHUB_TELEMETRY"] = "false"
FEEDS, AUTH = f"{os.environ['SO']}/v1/feeds", ("x", os.environ["KHOA"])
DAY = sys.argv[1] if sys.argv[1:] else None
TYPES = {"string": "text", "integer": "bigint", "number": "decimal", "boolean": "bool"}


def rows(name: str) -> Iterator[Any]:
    """Yield the rows since the last run. dlt stores the token together with them."""
    state = dlt.current.resource_state()
    asked = {"format": "jsonl", "as_of": DAY, "resume": state.get("resume")}
    answer = requests.get(f"{FEEDS}/{name}", params=asked, auth=AUTH)
    state["resume"] = answer.headers.get("Ledger-Resume")
    yield [*map(json.loads, answer.content.splitlines())] or dlt.mark.materialize_table_schema()


def tables() -> Iterator[Any]:
    """Yield a dlt resource for each feed."""
    for feed in requests.get(f"{FEEDS}/datapackage.json", auth=AUTH).json()["resources"]:
        name, key, fields = feed["name"], feed["schema"]["primaryKey"], feed["schema"]["fields"]
        columns: Any = {f["name"]: {"data_type": TYPES.get(f["type"], f["type"])} for f in fields}
        columns.get("deleted", {})["hard_delete"] = True
        table = dlt.resource(rows(name), name=name, columns=columns, primary_key=key)
        yield table.apply_hints(write_disposition="merge" if feed["incremental"] else "replace")


def is_conflict(error: BaseException | None) -> bool:
    """Return whether an error was caused by a token that the ledger no longer accepts."""
    if isinstance(error, requests.HTTPError) and error.response is not None:
        return error.response.status_code == HTTPStatus.CONFLICT
    return error is not None and is_conflict(error.__cause__)


dataset = f"feeds_{DAY.replace('-', '_')}" if DAY else "feeds"
database = dlt.destinations.duckdb("thidua.duckdb")
pipeline = dlt.pipeline(dataset, ".pipelines", destination=database, dataset_name=dataset)
try:
    print(pipeline.run([*tables()]))
except PipelineStepFailed as failure:
    if not is_conflict(failure):
        raise
    print(pipeline.run([*tables()], refresh="drop_data"))  # empties the tables, forgets the tokens
