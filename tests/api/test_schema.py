"""The contract: what OpenAPI says is what is served, as schemathesis finds by trying."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.api.test_serving import served

SCHEMATHESIS = Path(sys.executable).with_name("schemathesis")
TRIED = "examples,coverage,fuzzing"


SHARES = 20
SELECTED = re.compile(r"Selected: (\d+)/(\d+)")


def tried(web, directory, paths, *options, config):
    """Let schemathesis try some paths of the application; what it printed, and its status."""
    token = web.people.token("p-truong")
    file = directory / "schemathesis.toml"
    file.write_text(config.replace("TOKEN", token))
    # Lists of thousands within each other make bodies of hundreds of megabytes. test_limits.py
    # tries these limits.
    description = directory / "openapi.json"
    large = r'"maxItems": \d{4,}'
    description.write_text(re.sub(large, '"x-limited": true', json.dumps(web.app.openapi())))
    chosen = f"^({'|'.join(map(re.escape, paths))})$"
    with served(web.app) as address:
        command = [
            SCHEMATHESIS, "--config-file", file, "run", description, "--url", address,
            "--phases", TRIED, "--generation-deterministic", "--no-color",
            "--include-path-regex", chosen, *options,
        ]  # fmt: skip
        fixed = os.environ | {"PYTHONHASHSEED": "0"}  # the order of sets must not pick its cases
        ran = subprocess.run(
            command, env=fixed, capture_output=True, text=True, cwd=directory, check=False
        )
    return ran.stdout + ran.stderr, ran.returncode


CONFIG = """
headers = { Authorization = "Bearer TOKEN" }
generation.database = "none"
output.sanitization.enabled = false

[checks]
# An act may be refused by a rule that no schema can say.
positive_data_acceptance.enabled = false
# Written for APIs that answer 406; ours are 400 for what is lacking, 401, 403.
missing_required_header.expected-statuses = [400, 401, 403, 404, 412, 415, 422]
"""
IN_THE_OFFICE = """
[parameters]
"path.season" = "2024"
"path.unit" = "PX03"
"path.cluster" = "C1"
"header.Acting-As" = "PX01:HEAD"
"""


OFFICES = {"anywhere": "", "office": IN_THE_OFFICE}


@pytest.mark.parametrize("run", [f"{o}-{n}" for o in OFFICES for n in range(SHARES)])
@pytest.mark.resting
def test_what_is_said_is_what_is_served(review, tmp_path, run, monkeypatch):
    # Nothing is recorded while it reads, so each reader that may wait would wait to the end.
    monkeypatch.setattr("api.routes.events.STOPPING.is_set", lambda: True)
    office, share = run.split("-")
    operations = review.app.openapi()["paths"]
    paths = sorted(operations)[int(share) :: SHARES]
    config = CONFIG + OFFICES[office]
    said, status = tried(review, tmp_path, paths, "--max-examples", "10", config=config)
    assert status == 0, said[-20_000:]
    assert int(SELECTED.search(said)[1]) == sum(len(operations[path]) for path in paths)
