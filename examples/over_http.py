"""Record the story through the HTTP API, then audit it: `make example-http`."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import httpx2

from examples.district import CLERK, district
from examples.story import STORY

THIDUA = Path(sys.executable).with_name("thidua")
CARD = "/v1/seasons/2024/units/PA"


def thidua(*words: str) -> str:
    """Run a command on the throw-away ledger, and return what it prints."""
    done = subprocess.run([THIDUA, *words], env=environment, capture_output=True, check=False)
    if done.returncode:
        raise SystemExit((done.stdout + done.stderr).decode())
    return done.stdout.decode()


@contextmanager
def served() -> Iterator[httpx2.Client]:
    """Run `thidua serve` on a free port, and yield a client of it."""
    log = settings.data / "service.log"
    with (
        log.open("w") as errors,
        subprocess.Popen(
            [THIDUA, "serve"], env=environment, stdout=subprocess.PIPE, stderr=errors
        ) as service,
    ):
        try:
            if not (ready := service.stdout and service.stdout.readline().decode()):
                raise SystemExit(f"The service did not start: {log.read_text()}")
            with httpx2.Client(base_url=ready.split()[-1], timeout=60, trust_env=False) as client:
                yield client
        finally:
            service.terminate()


def ask(address: str) -> Any:
    """Return the answer to a question."""
    print(f"   GET {address}")
    signed_in = {"Authorization": f"Bearer {tokens[CLERK.person]}"}
    return http.get(address, headers=signed_in).raise_for_status().json()


print("An invented district, in a throw-away ledger behind `thidua serve`.")
with district() as settings:
    environment = {"THIDUA_DATA": str(settings.data), "PORT": "0", "THIDUA_WORKERS": "1"}
    environment["THIDUA_PG_BIN"] = str(settings.pg_bin or "")
    with served() as http:
        persons = sorted({step.by.person for step in STORY})
        tokens = dict(zip(persons, thidua("token", *persons).split(), strict=True))
        paths = http.get("/openapi.json").json()["paths"]
        routes = {of["post"]["operationId"]: path for path, of in paths.items() if "post" in of}

        print("\n1. What happens")
        positions = {}
        for number, step in enumerate(STORY):
            address = routes[step.act].format(**step.path)
            headers = {
                "Authorization": f"Bearer {tokens[step.by.person]}",
                "Acting-As": f"{step.by.body}:{step.by.role}",
                "Idempotency-Key": f"story-{number}",
            }
            wait = {"wait": "witnessed"} if step is STORY[-1] else {}
            answer = http.post(address, json=step.body, headers=headers, params=wait)
            if answer.is_error:
                raise SystemExit(f"{step.act}: {answer.json()['detail']}")
            positions[step.act] = answer.json()["position"]
            print(f"   #{positions[step.act]}  {step.says}\n        POST {address}")

        print("\n2. Why is the score what it is?")
        for line in ask(f"{CARD}/scorecard/explanation")["lines"]:
            print(f"   {line['criterion']}. {line['name']}")
            for change in line["steps"]:
                row = "   #{position}  {on}  {0:>6} -> {after}  {by[person]:<8}"
                row += "{documents[0][printed]}, clause {clause}"
                print(row.format(change["before"] or "", **change))

        print("\n3. What was known before the council decided, and what is known now?")
        for as_of in f"?as_of={positions['dispute.escalate']}", "":
            known = ask(f"{CARD}/eligibility{as_of}")
            flag = next(v for v in known["verdicts"] if v["requested"] == "CITY_FLAG")
            may = "may" if flag["requested_met"] else "may not"
            print(f"        {known['points']} points: the ward {may} get the flag.")

        print("\n4. Rebuild the read models, and read the feed of awards\n   $ thidua rebuild")
        thidua("rebuild")
        for award in ask("/v1/feeds/awards")["rows"]:
            print("   {unit}: {level} {status} at {points} points, by {document}".format(**award))

        print("\n5. Has anybody rewritten it?\n   $ thidua verify")
        thidua("verify")
        print("   No. Events, signatures, the log and the read models agree.")
