"""Load all feeds into `thidua.duckdb` with dlt; a later run fetches only what has changed.

pip install "dlt[duckdb]"
SO=https://… KHOA=thidua_… python pipeline.py              # schema `feeds`
SO=https://… KHOA=thidua_… python pipeline.py 2024-12-15   # schema `feeds_2024_12_15`
"""

import json
import os
import sys
from collections.abc import Iterator
from typing import Any

import dlt
from dlt.sources.helpers import requests

os.environ["RUNTIME__DLTHUB_TELEMETRY"] = "false"
FEEDS, AUTH = f"{os.environ['SO']}/v1/feeds", ("x", os.environ["KHOA"])
STRICT = {"Prefer": "handling=strict"}  # refuse a misspelt parameter
DAY = sys.argv[1] if sys.argv[1:] else None
TYPES = {"string": "text", "integer": "bigint", "number": "decimal", "boolean": "bool"}


def rows(name: str) -> Iterator[Any]:
    """Yield the rows since the last run. dlt stores the token together with them."""
    state = dlt.current.resource_state()
    asked = {"format": "jsonl", "as_of": DAY, "resume": state.get("resume")}
    answer = requests.get(f"{FEEDS}/{name}", params=asked, auth=AUTH, headers=STRICT)
    state["resume"] = answer.headers.get("Ledger-Resume")
    yield [*map(json.loads, answer.content.splitlines())] or dlt.mark.materialize_table_schema()


tables = []
for feed in requests.get(f"{FEEDS}/datapackage.json", auth=AUTH).json()["resources"]:
    name, schema = feed["name"], feed["schema"]
    columns: Any = {
        f["name"]: {"data_type": TYPES.get(f["type"], f["type"])} for f in schema["fields"]
    }
    columns.get("deleted", {})["hard_delete"] = True
    table = dlt.resource(rows(name), name=name, columns=columns, primary_key=schema["primaryKey"])
    tables.append(
        table.apply_hints(write_disposition="merge" if feed["incremental"] else "replace")
    )

dataset = f"feeds_{DAY.replace('-', '_')}" if DAY else "feeds"
database = dlt.destinations.duckdb("thidua.duckdb")
print(dlt.pipeline(dataset, ".pipelines", destination=database, dataset_name=dataset).run(tables))
