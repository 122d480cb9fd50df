"""The walk through the API's guide, run with `curl` as a reader would, ends as the guide says."""

import json
import os
import re
import socket
import subprocess
import tempfile
from pathlib import Path

import pytest

from tests import server
from tests.interop.guide import API_WALK
from tests.interop.office import THIDUA

pytestmark = pytest.mark.slow


def test_the_walk_records_five_facts_and_a_disagreement_and_ends_with_the_flag():
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    script = "\n".join(re.findall(r"(?s)```sh\n(.*?)```", API_WALK))
    script = "trap 'kill $! || true; wait' ERR\n" + script.replace("PORT=8001", f"PORT={port}")
    with tempfile.TemporaryDirectory(dir=server.place()) as folder:
        Path(folder).chmod(0o711)  # the account that runs PostgreSQL for root must get through
        Path(folder, ".venv").symlink_to(THIDUA.parents[1])
        done = subprocess.run(
            ["/bin/bash", "-Eeuc", script + "wait"],
            cwd=folder,
            env={**os.environ, "HOME": folder, "TMPDIR": folder, "THIDUA_WORKERS": "1"},
            capture_output=True,
            text=True,
            check=False,
        )
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr
    answers = [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]
    *_, explanation, before, after, awards = answers

    steps = [[step["after"] for step in line["steps"]] for line in explanation["lines"]]
    assert steps == [["560.00", "530.00", "550.00"], ["370.00", "360.00"]]
    assert [
        (answer["points"], verdict["requested_met"])
        for answer in (before, after)
        for verdict in answer["verdicts"]
        if verdict["requested"] == "CITY_FLAG"
    ] == [("890.00", False), ("910.00", True)]
    assert [(row["unit"], row["level"], row["status"]) for row in awards["rows"]] == [
        ("PA", "CITY_FLAG", "GRANTED")
    ]
